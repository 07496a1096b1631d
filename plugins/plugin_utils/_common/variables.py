# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the names of variables and waivers that a person gives: find the unknown ones, and suggest what was meant.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .text import listed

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
    "fleet_",
)
"""The prefixes of this collection's variables."""

INTERNAL = re.compile(
    r"__(redis_ha|failover|precheck|postcheck|report|history|status|drain|drill|rolling|move_back|fleet)_"
)
"""The prefixes of variables that only the roles and playbooks themselves may set."""

FOREIGN_PREFIXES = ("ansible_", "awx_", "tower_")
"""The prefixes of variables that Ansible and AWX set."""

ROLE_RESULTS = frozenset(
    {
        *("precheck_result", "postcheck_result", "postcheck_wait", "postcheck_marker_result"),
        *("failover_plan", "failover_result", "failover_failure"),
        *("report_files", "report_headline"),
        *("drill_result", "rolling_plan", "rolling_result", "move_back_result"),
        *("drain_plan", "drain_result"),
        "fleet_result",
    }
)
"""Variables in which the roles leave their results. Extra variables of these names are refused, because they would hide the results."""

INVENTORY_VARIABLES = frozenset(
    {
        *(
            "redis_ha_servers",
            "redis_ha_deployments",
            "redis_ha_master_of",
            "redis_ha_replica_of",
            "redis_ha_sentinel_of",
        ),
        *("redis_ha_endpoint", "redis_ha_port", "redis_ha_role", "redis_ha_product", "redis_ha_version"),
        "redis_ha_lag_bytes",
    }
)
"""Variables that the inventory plugin gives to hosts."""

HANDED_ON = frozenset(
    {
        *("redis_ha_failover", "redis_ha_precheck", "redis_ha_status"),
        *("redis_ha_drain", "redis_ha_drill", "redis_ha_rolling", "redis_ha_move_back"),
    }
)
"""Variables in which one job hands on its results. The next job gets them among its extra variables."""

NOT_SET_BY_HAND = INVENTORY_VARIABLES | HANDED_ON
"""Variables that are valid, but that nobody means who has misspelt another one."""

HANDED_ON_BY_A_DEPLOYMENT = "redis_ha_fleet_of_"
"""The prefix of the variable in which one deployment of a fleet hands on its result."""

RESERVED_BY_ANSIBLE = {name: f"failover_{name}, or drain_{name} for a drain" for name in ("strategy", "timeout")}
"""Option -> the name to give it by. Ansible reserves the option's own name, and would ignore it."""

UNNOTICED = frozenset({"validate_certs"})
"""Options of the playbooks that an inventory may set for another program, and whose effect nobody would notice."""

CHECKS = frozenset(
    (
        "baseline_read",
        "clocks",
        "config_file",
        "fit_replicas",
        "foreign_nodes",
        "hidden_replicas",
        "history_kept",
        "known_replicas",
        "known_sentinels",
        "master_moved",
        "master_role",
        "master_seen",
        "min_replicas",
        "modules",
        "move_possible",
        "no_chain",
        "no_failover",
        "no_fence",
        "no_pause",
        "no_steering",
        "no_tilt",
        "node_config_writable",
        "node_permissions",
        "nodes_reachable",
        "old_master",
        "one_address",
        "one_master",
        "other_names",
        "pause_budget",
        "priorities_restored",
        "quorum",
        "replica",
        "replica_follows",
        "replication_login",
        "resynchronised",
        "sentinel_config_writable",
        "sentinel_ids",
        "sentinel_permissions",
        "sentinel_settings",
        "sentinel_user",
        "sentinels_agree",
        "sentinels_reachable",
    )
)
"""The names of all checks of health_check. A waiver names a check by the same name."""

WAITED_FOR = frozenset({"marker", "master_settled", "replica_in_sync", "sentinel_agrees"})
"""What the role postcheck waits for. It can be waived like a check."""

SIMILAR = 0.85
"""How similar two names must be (0 to 1, difflib) for one to count as a misspelling of the other."""


@dataclass(frozen=True)
class Known:
    """The valid names.

    Attributes:
        roles: Variables of the roles. They may be set anywhere.
        plain: Options that the playbooks of this collection take by their short names; empty in any other play.
        others: Names that belong to something else, as the caller has declared.
    """

    roles: frozenset[str]
    plain: frozenset[str] = frozenset()
    others: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Findings:
    """What is wrong with the names that were given.

    Attributes:
        refused: The reasons to refuse the run, one sentence each.
        warnings: Names that may be misspelt or may belong to something else, one sentence each.
        misplaced: Options that count although nobody gave them for this run, and whose effect nobody would notice.
    """

    refused: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()
    misplaced: tuple[str, ...] = ()


@dataclass
class _Found:
    refused: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def one_slip(typed: str, meant: str) -> bool:
    """Whether two names differ by one typing error: a letter is missing, added or wrong, or two letters are swapped."""
    if typed == meant or abs(len(typed) - len(meant)) > 1:
        return False
    start = 0
    while start < min(len(typed), len(meant)) and typed[start] == meant[start]:
        start += 1
    rest, wanted = typed[start:], meant[start:]
    return (
        rest[1:] == wanted
        or rest == wanted[1:]
        or (bool(rest) and bool(wanted) and rest[1:] == wanted[1:])
        or (len(rest) > 1 and rest[:2] == wanted[1::-1] and rest[2:] == wanted[2:])
    )


def nearest(typed: str, known: Iterable[str], similar: float = SIMILAR) -> str:
    """The known name that was probably meant; empty if none is similar enough."""
    names = sorted(known)
    slips = [name for name in names if one_slip(typed, name)]
    if slips:
        return slips[0]
    close = difflib.get_close_matches(typed, names, 1, similar)
    return close[0] if close else ""


def examine(names: Iterable[str], extra: Collection[str], known: Known, of_play: Collection[str] = ()) -> Findings:
    """Compare the names of variables with the valid ones.

    Args:
        names: All variables of the host on which the play runs.
        extra: The variables from the command line or a survey.
        known: The valid names.
        of_play: The variables that the play itself sets.
    """
    found = _Found()
    for name in sorted({*names, *extra}):
        if name not in known.others and not name.startswith(FOREIGN_PREFIXES):
            _examine_one(name, name in extra, known, found)
    misplaced = (known.plain & UNNOTICED).intersection(names) - {*extra, *of_play}
    return Findings(tuple(found.refused), tuple(found.warnings), tuple(sorted(misplaced)))


def _examine_one(name: str, is_extra: bool, known: Known, found: _Found) -> None:
    if (
        name in known.roles
        or name in known.plain
        or name in NOT_SET_BY_HAND
        or name.startswith(HANDED_ON_BY_A_DEPLOYMENT)
    ):
        return
    if name in ROLE_RESULTS or INTERNAL.match(name):
        if is_extra:
            found.refused.append(f"{name} is a result of the roles and cannot be set")
        return
    if name.startswith(PREFIXES):
        _examine_prefixed(name, is_extra, known, found)
        return
    if meant := next((meant for meant in known.roles if one_slip(name, meant)), ""):
        found.refused.append(_unknown(name, meant))
        return
    if known.plain:
        _examine_plain(name, is_extra, known, found)


def _examine_prefixed(name: str, is_extra: bool, known: Known, found: _Found) -> None:
    """Judge an unknown name with a prefix of this collection. Other roles and tasks may have variables such as ``report_output``."""
    if is_extra or name.startswith("redis_ha_") or nearest(name, known.roles):
        found.refused.append(_unknown(name, nearest(name, known.roles, 0.6)))
    else:
        found.warnings.append(
            f"The variable {name} is not used. If it belongs to something else, put its name into redis_ha_other_variables."
        )


def _examine_plain(name: str, is_extra: bool, known: Known, found: _Found) -> None:
    if name in RESERVED_BY_ANSIBLE:
        if is_extra:
            found.refused.append(f"{name} is reserved by Ansible; use {RESERVED_BY_ANSIBLE[name]}")
        return
    if is_extra:
        if meant := nearest(name, known.plain):
            found.refused.append(_unknown(name, meant))
    elif meant := next((meant for meant in sorted(known.plain) if len(meant) > 3 and one_slip(name, meant)), ""):
        found.warnings.append(f"The variable {name} is not used. If {meant} is meant, correct it.")


def _unknown(name: str, meant: str) -> str:
    return f"{name} is unknown" + (f"; did you mean {meant}?" if meant else "")


def unknown_waivers(waivers: Iterable[str], known: Collection[str] = CHECKS) -> tuple[str, ...]:
    """One sentence for each waiver that is not the name of a check."""
    return tuple(
        f"the waiver {name} is not the name of a check"
        + (f"; did you mean {meant}?" if (meant := nearest(name, known, 0.6)) else "")
        for name in waivers
        if name not in known
    )


def refusal(sentences: Iterable[str]) -> str:
    """The message with which a run is refused before it begins."""
    reasons = "; ".join(sentences)
    return (
        f"Nothing was asked of any server: {reasons}{'' if reasons.endswith('?') else '.'} "
        "If a name belongs to something else, put it into redis_ha_other_variables."
    )


def refusal_of_misplaced(names: Collection[str]) -> str:
    """The message with which a playbook is refused if the inventory sets options whose effect nobody would notice."""
    return (
        f"Nothing was asked of any server: the inventory sets {', '.join(sorted(names))}, perhaps for another program, and it would count here, too. "
        f"Say what is meant with {' '.join(f'-e {name}=true' for name in sorted(names))} or false, or rename the variable of the inventory."
    )


def refusal_of_module_defaults(options: Collection[str]) -> str:
    """The message with which a role is refused if the play sets options of the modules that the role would not use."""
    return (
        f"Nothing was asked of any server: module_defaults of the play set {', '.join(sorted(options))}, which the roles do not use. "
        f"Set {', '.join(f'redis_ha_{name}' for name in sorted(options))}, too."
    )


def understood(request: Mapping[str, Any], defaults: Mapping[str, Any]) -> str:
    """One line that says what was understood of a request.

    Args:
        request: The options of the move as they were given.
        defaults: The default of each option. An option with another value is named in the line, too.
    """
    said = [
        f"target {request.get('target') or 'any'}",
        f"away from {', '.join(listed(request.get('avoid'))) or 'no host'}",
        f"expected {request.get('expected_master') or 'any'}",
    ]
    always = {"master_name", "target", "avoid", "expected_master"}
    for name, value in request.items():
        if name not in always and _text(value) != _text(defaults.get(name)):
            said.append(f"{name} {_text(value)}")
    return f"{request.get('master_name', '')}: {'; '.join(said)}"


def _text(value: Any) -> str:
    if isinstance(value, bool) or str(value).lower() in ("true", "false", "yes", "no"):
        return "yes" if str(value).lower() in ("true", "yes") else "no"
    if isinstance(value, (int, float)) or re.fullmatch(r"\d+(\.\d+)?", str(value)):
        return f"{float(value):g}" if float(value) < 1e6 else str(int(float(value)))
    if isinstance(value, Mapping):
        return ", ".join(f"{key}={value[key]}" for key in value)
    return ", ".join(listed(value)) if isinstance(value, (list, tuple)) else str(value or "")
