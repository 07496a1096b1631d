# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the names of variables and waivers that a person gives: find the unknown ones, and suggest what was meant.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field

from .._common.spelling import is_one_typo, nearest
from .._common.variables import ARTIFACTS, DEPLOYMENT_ARTIFACT_PREFIX, INVENTORY_VARIABLES, ROLE_RESULTS
from .approval import PLAN_PREFIX

PREFIXES = (
    "redis_ha_",
    "failover_",
    "precheck_",
    "postcheck_",
    "report_",
    "drain_",
    "drill_",
    "rolling_",
    "move_back_",
    "replace_host_",
    "recover_",
    "cordon_",
    "forget_",
    "fleet_",
)
"""The prefixes of this collection's variables."""

INTERNAL = re.compile(
    r"__(redis_ha|failover|precheck|postcheck|report|history|status|drain|drill|rolling|"
    r"move_back|replace_host|recover|cordon|forget|fleet|window)_"
)
"""The prefixes of variables that only the roles and playbooks themselves may set."""

NO_CONTACT = "No server was contacted"
"""How the refusal of a variable begins."""

FOREIGN_PREFIXES = ("ansible_", "awx_", "tower_", "vault_")
"""The prefixes of variables that Ansible and AWX set, and the usual one of those in a vault."""

STORED_LOGIN = re.compile(r"\w+_(?<!redis_ha_)(redis|sentinel)_(password|username)|\w+_(password|username)_\w+")
"""Names under which a site keeps its logins, such as ``prod_sentinel_password`` or ``sentinel_password_vault``."""

NOT_SET_BY_HAND = INVENTORY_VARIABLES | ARTIFACTS
"""Variables that the collection sets itself. They are valid, but never suggested as the correction of a typo."""

RESERVED_BY_ANSIBLE = {
    name: (f"failover_{name}, or the variable of this playbook's role, such as drain_{name} or rolling_move_{name}")
    for name in ("strategy", "timeout")
}
"""Option -> the name to give it by. Ansible reserves the option's own name, and would ignore it."""

DRY_RUN = ("dry_run", "dryrun", "check", "noop")
"""What other programs call check mode. Whoever gives one of these believes that nothing will be changed."""

CUT_OFF = "_raw_params"
"""The extra variable in which Ansible stores the text after a space in ``-e "name=one two"``."""


@dataclass(frozen=True)
class Known:
    """The valid variable names, against which the user's variables are checked for typos.

    Attributes:
        roles: Variables of the roles. They may be set anywhere.
        plain: Options that the playbooks of this collection take by their short names; empty in any other play.
        others: Names that belong to something else, as the caller has declared.
        words: The option names without any prefix. A variable made of one of our prefixes and such a name is assumed to
            be meant for this collection.
        idle: The prefixes of the roles that do not run. A name that only resembles one of their variables does no harm.
    """

    roles: frozenset[str]
    plain: frozenset[str] = frozenset()
    others: frozenset[str] = frozenset()
    words: frozenset[str] = frozenset()
    idle: tuple[str, ...] = ()

    @functools.cached_property
    def running(self) -> frozenset[str]:
        """The variable names of the roles that this run uses, plus the shared ``redis_ha_*`` names."""
        return frozenset(name for name in self.roles if not name.startswith(self.idle))

    def is_unrelated(self, name: str) -> bool:
        """Return whether ``name`` has the prefix of the role cordon, forget or recover while that role is not running.

        Such a variable is assumed to be the user's own, not a typo.
        """
        return name.startswith(self.idle) and name.startswith(("cordon_", "forget_", "recover_"))


@dataclass(frozen=True)
class Findings:
    """The errors and warnings about unknown or misspelt variable names.

    Attributes:
        refused: The reasons to refuse the run, one sentence each.
        warnings: Names that may be misspelt or may belong to something else, one sentence each.
    """

    refused: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()


@dataclass
class _Found:
    refused: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def examine(names: Iterable[str], extra: Collection[str], known: Known) -> Findings:
    """Look for unknown or misspelt variable names, and return the errors and warnings about them.

    Args:
        names: All variables of the host on which the play runs.
        extra: The variables from the command line or a survey.
        known: The valid names.
    """
    found = _Found()
    for name in sorted({*names, *extra}):
        if name not in known.others and not name.startswith(FOREIGN_PREFIXES) and not _is_user_variable(name, known):
            _examine_one(name, name in extra, known, found)
    return Findings(tuple(found.refused), tuple(found.warnings))


def _is_user_variable(name: str, known: Known) -> bool:
    is_login = bool(STORED_LOGIN.fullmatch(name)) and not any(is_one_typo(name, meant) for meant in known.roles)
    return is_login or known.is_unrelated(name)


def _examine_one(name: str, is_extra: bool, known: Known, found: _Found) -> None:
    if (
        name in known.roles
        or name in known.plain
        or name in NOT_SET_BY_HAND
        or name.startswith((DEPLOYMENT_ARTIFACT_PREFIX, PLAN_PREFIX))
    ):
        return
    if name in ROLE_RESULTS or INTERNAL.match(name):
        if is_extra:
            found.refused.append(f"{name} is set by the roles themselves, and cannot be an extra variable")
        return
    if name.startswith(PREFIXES):
        _examine_prefixed(name, is_extra, known, found)
        return
    if meant := next((meant for meant in known.running if is_one_typo(name, meant)), ""):
        found.refused.append(_unknown(name, meant))
        return
    if known.plain:
        _examine_plain(name, is_extra, known, found)


def _examine_prefixed(name: str, is_extra: bool, known: Known, found: _Found) -> None:
    """Add an error or a warning to ``found`` for an unknown variable that has one of the collection's prefixes.

    A likely typo is an error. Anything else is a warning, because the user may have variables such as
    ``report_output``.
    """
    has_our_word = any(name.removeprefix(prefix) in known.words for prefix in PREFIXES)
    is_near = nearest(name, known.roles) in known.running
    if is_near or (is_extra and (has_our_word or nearest(name, known.plain))):
        found.refused.append(_unknown(name, nearest(name, known.roles | known.plain, 0.6)))
    else:
        found.warnings.append(
            f"The variable {name} is not used by this collection. If it belongs to something else, "
            "put its name into redis_ha_other_variables."
        )


def _examine_plain(name: str, is_extra: bool, known: Known, found: _Found) -> None:
    if name in RESERVED_BY_ANSIBLE:
        if is_extra:
            found.refused.append(f"{name} is reserved by Ansible; use {RESERVED_BY_ANSIBLE[name]}")
        return
    if is_extra:
        if meant := nearest(name, known.plain):
            found.refused.append(_unknown(name, meant))
    elif meant := next((meant for meant in sorted(known.plain) if len(meant) > 3 and is_one_typo(name, meant)), ""):
        found.warnings.append(f"The variable {name} is not used by this collection. Did you mean {meant}?")


def _unknown(name: str, meant: str) -> str:
    return f"{name} is unknown" + (f"; did you mean {meant}?" if meant else "")


def unknown_waivers(waivers: Collection[str]) -> tuple[str, ...]:
    """Return an error message for each waiver that names no health check, with a suggestion if one is similar."""
    if not waivers:
        return ()
    # Ansible compiles all that it imports. The checks would be a third of that, and most runs have no waiver.
    from ...module_utils._checks.registry import WAIVABLE

    return tuple(
        f"the waiver {name} is not the name of a check"
        + (f"; did you mean {meant}?" if (meant := nearest(name, WAIVABLE, 0.6)) else "")
        for name in waivers
        if name not in WAIVABLE
    )


def refusal(sentences: Iterable[str], so_far: str = NO_CONTACT) -> str:
    """Join errors about variable names into one message. ``so_far`` opens it, and says how far the run got."""
    reasons = "; ".join(sentences)
    return (
        f"{so_far}: {reasons}{'' if reasons.endswith('?') else '.'} "
        "If a name belongs to something else, put it into redis_ha_other_variables."
    )


def not_followed(said: Iterable[str], followed: Collection[str], known: Known, playbook: str) -> tuple[str, ...]:
    """Return an error message for each given option of the collection that this playbook would ignore.

    ``said`` names the extra variables that were given a meaningful value, ``followed`` the variables that the playbook
    uses, and ``known`` all valid names. ``playbook`` is how the messages refer to the playbook.
    """
    options = (known.roles | known.plain | known.words) - known.others - RESERVED_BY_ANSIBLE.keys()
    return tuple(
        f"{name} is not an option of {playbook}{_suggest_alternatives(name, followed)}"
        for name in sorted(said)
        if name in options and name not in followed
    )


def _suggest_alternatives(name: str, followed: Collection[str]) -> str:
    word = next((name.removeprefix(prefix) for prefix in PREFIXES if name.startswith(prefix)), name)
    prefixed = (prefix + infix + word for prefix in PREFIXES for infix in ("", "move_"))
    meant = [other for other in (word, *prefixed) if other in followed]
    return f", which has {' and '.join(meant)}" if meant else ""


def refusal_of_module_defaults(options: Collection[str]) -> str:
    """Return the error message for ``options`` that the play sets in ``module_defaults`` but a role would ignore."""
    return (
        f"No server was contacted: module_defaults of the play set {', '.join(sorted(options))}, which the roles do "
        f"not use. Set {', '.join(f'redis_ha_{name}' for name in sorted(options))}, too."
    )
