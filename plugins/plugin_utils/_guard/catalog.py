# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of the variables of roles and playbooks: short name, shared name, the role's name, and default.

Types and defaults come from the argument specifications of the roles. ``make generate`` writes the defaults of the
roles and the variables of the playbooks from this table. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible.module_utils.common.yaml import yaml_load

from ...module_utils._ansible.answers import BRIEF
from ...module_utils._ansible.argspec import DRAIN, FAILOVER, HEALTH, MARKER, SERVERS, WAIT, WATCH
from ...module_utils._ansible.connection_options import CONNECTION, OPTIONS
from ...module_utils._model.move_options import MOVE_OPTIONS
from .._common.host_match import ADDRESS
from .._common.variables import REQUIRED_VARIABLES

COLLECTION = Path(__file__).resolve().parents[3]


@dataclass(frozen=True)
class Role:
    """A role of the collection.

    Attributes:
        runs: The roles that it runs.
        short: The options that a playbook takes by their own names, without the role's prefix.
        renamed: Option -> its short name, where the two differ.
        move: Maps each switchover option of the modules to the role's name for it. Empty if the role moves no master.
    """

    runs: tuple[str, ...] = ()
    short: tuple[str, ...] = ()
    renamed: Mapping[str, str] = field(default_factory=dict)
    move: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Playbook:
    """A playbook of the collection.

    Attributes:
        roles: The roles whose options the playbook accepts without a prefix (``target`` for ``failover_target``). The
            playbook runs the first role.
        only_looks: Whether the playbook is read-only. Such a playbook tolerates the options of all other playbooks.
        own: Options that no role has, with their defaults. Their variables are ``redis_ha_NAME``.
        words: Module options that this playbook accepts only with the role's prefix, and rejects without the prefix.
            Other playbooks ignore the bare names.
    """

    roles: tuple[str, ...] = ()
    only_looks: bool = False
    own: Mapping[str, Any] = field(default_factory=dict)
    words: tuple[str, ...] = ()


_WINDOW = ("not_after", "confirm", "history_file")
_CHECKED = ("precheck", "postcheck", "report")

_PREFIXED_MOVE_OPTIONS = ("strategy", "timeout", "accept_loss")
"""Switchover options that do not automatically get a short name (one without the role's prefix).

Ansible reserves ``strategy`` and ``timeout``. And an ``accept_loss`` that the inventory sets for an emergency failover
must not allow a routine maintenance to lose writes.
"""
_SHARED_BY_MOVES = tuple(name for name, option in MOVE_OPTIONS.items() if option.is_shared)
_MOVE_SHORT_NAMES = (
    *(name for name in MOVE_OPTIONS if name not in ("prefer", *_PREFIXED_MOVE_OPTIONS, *_SHARED_BY_MOVES, *_WINDOW)),
    *_WINDOW,
)
_TARGET_CHOICE_OPTIONS = ("avoid", "prefer", "accept_loss")


def _move_option_names(without: tuple[str, ...] = (), prefix: str = "") -> dict[str, str]:
    """Map each switchover option of the modules, except those in ``without``, to a role's name for that option.

    ``prefix`` avoids clashes: with ``move_``, the modules' ``timeout`` becomes ``move_timeout``, which leaves
    ``timeout`` to the role itself. The result is meant for ``Role.move``.
    """
    return {
        name: prefix + name if name in _PREFIXED_MOVE_OPTIONS else name for name in MOVE_OPTIONS if name not in without
    }


ROLES = {
    "precheck": Role(),
    "failover": Role(
        _CHECKED,
        ("target", "expected_master", *_TARGET_CHOICE_OPTIONS, *_MOVE_SHORT_NAMES, "save_roles"),
        move=_move_option_names(),
    ),
    "postcheck": Role(),
    "report": Role(),
    "drain": Role(("report",), (*_TARGET_CHOICE_OPTIONS, *_MOVE_SHORT_NAMES), move=_move_option_names()),
    # These four choose the new master themselves. A rolling maintenance finishes the current host after its deadline.
    "drill": Role(
        _CHECKED,
        ("expected_master", *_MOVE_SHORT_NAMES),
        {"allowed": "drill"},
        _move_option_names(("prefer",), "move_"),
    ),
    "rolling": Role(
        ("move_back", "report"), _MOVE_SHORT_NAMES, move=_move_option_names(("prefer", "not_after"), "move_")
    ),
    "move_back": Role(("report",), _MOVE_SHORT_NAMES, move=_move_option_names(("prefer",))),
    "replace_host": Role(("report",), _MOVE_SHORT_NAMES, move=_move_option_names(("prefer",), "move_")),
    "recover": Role(("report",), ("nodes", "target", "keep_diverged", "accept_loss", "confirm", "history_file")),
    "cordon": Role(("report",), _WINDOW),
    "forget": Role(("report",), _WINDOW),
    "fleet": Role(("report",)),
}

PLAYBOOKS = {
    "status": Playbook(only_looks=True, own={"fail_on": "never"}),
    "history": Playbook(("failover",), only_looks=True),
    "precheck": Playbook(("precheck",), only_looks=True),
    "postcheck": Playbook(("postcheck",), only_looks=True),
    "failover": Playbook(("failover",)),
    "drain": Playbook(("drain",)),
    "drill": Playbook(("drill",)),
    "move_back": Playbook(("move_back",)),
    "replace_host": Playbook(("replace_host",)),
    "recover": Playbook(("recover",)),
    "cordon": Playbook(("cordon",), words=("state", "hosts")),
    "forget": Playbook(("forget",), words=("servers", "dead_for")),
    "rolling_maintenance": Playbook(("rolling",)),
    "fleet": Playbook(("fleet", "failover", "drain")),
    "fleet_report": Playbook(("fleet",), only_looks=True),
}

CHANGING = {name: playbook.roles[0] for name, playbook in PLAYBOOKS.items() if not playbook.only_looks}
"""The playbooks that may change something, each with its role."""

COMMON_PLAYBOOK_OPTIONS = ("master_name", *_SHARED_BY_MOVES)
"""Options that every playbook accepts without the ``redis_ha_`` prefix, like the connection options."""
COMMON_ROLE_OPTIONS = (*COMMON_PLAYBOOK_OPTIONS, "delegate_to", "run_once", "python_interpreter")
"""A role that has one of these options takes it from ``redis_ha_NAME``, unless its own variable is set."""

SINGLE_REPORT_VARIABLES = frozenset(
    f"report_{name}" for name in ("result", "before", "after", "drill", "master_name", "failure", "run_once")
)
"""Variables that only the report on one master has."""

FLEET_PLAY_VARIABLES = ("fleet_hosts", "fleet_serial")
SHARED = frozenset(
    {
        *(f"redis_ha_{name}" for name in COMMON_ROLE_OPTIONS),
        *(f"redis_ha_{name}" for playbook in PLAYBOOKS.values() for name in playbook.own),
        *FLEET_PLAY_VARIABLES,
        "redis_ha_playbook",
        ADDRESS,
        REQUIRED_VARIABLES,
    }
)
"""Variables that are valid although no role has them as an option of its own."""

MODULE_OPTIONS = frozenset({*CONNECTION, *FAILOVER, *DRAIN, *HEALTH, *WAIT, *MARKER, *SERVERS, *WATCH, *BRIEF})

_EMPTY: dict[str, Any] = {"list": [], "dict": {}, "str": "", "path": ""}


@functools.cache
def specs(role: str) -> dict[str, dict[str, Any]]:
    """Load the variables of a role from its ``meta/argument_specs.yml``, as a map from name to specification."""
    # Ansible's own loader takes several times as long, because it notes where each value stands.
    read = yaml_load((COLLECTION / f"roles/{role}/meta/argument_specs.yml").read_bytes())
    found: dict[str, dict[str, Any]] = read["argument_specs"]["main"]["options"]
    return found


@functools.cache
def own_specs(role: str) -> dict[str, dict[str, Any]]:
    """Return the specifications of a role's ``ROLE_*`` variables, keyed by the name without that prefix.

    Each is given a ``default``. The YAML file omits empty defaults, because Ansible's validation accepts null only for
    an option without a default.
    """
    prefix = f"{role}_"
    return {
        name.removeprefix(prefix): {"default": _EMPTY.get(rules["type"]), **rules}
        for name, rules in specs(role).items()
        if name.startswith(prefix)
    }


def move_options(role: str, options: Mapping[str, Any]) -> dict[str, Any]:
    """Translate a role's switchover options into arguments for the modules ``failover`` and ``drain``.

    Where the module has no default, the role uses 0 or an empty string for "not set". Such options are omitted.
    """
    values = {name: options[own_name] for name, own_name in ROLES[role].move.items()}
    return {name: value for name, value in values.items() if value or MOVE_OPTIONS[name].default is not None}


@functools.cache
def role_variables() -> frozenset[str]:
    """Return the names of the variables of all roles, including the shared ``redis_ha_*`` variables."""
    return frozenset(name for role in ROLES for name in specs(role)) | SHARED


@functools.cache
def short_names(playbook: str = "") -> dict[str, str]:
    """Map variables to the short names that a playbook accepts, such as ``failover_target`` to ``target``.

    An empty ``playbook`` means all playbooks.
    """
    if not playbook:
        return {name: short for each in PLAYBOOKS for name, short in short_names(each).items()}
    names = {
        f"redis_ha_{option}": option for option in (*COMMON_PLAYBOOK_OPTIONS, *CONNECTION, *PLAYBOOKS[playbook].own)
    }
    for role in PLAYBOOKS[playbook].roles:
        names |= {f"{role}_{option}": option for option in ROLES[role].short}
        names |= {f"{role}_{option}": short for option, short in ROLES[role].renamed.items()}
    return names


@functools.cache
def all_names() -> frozenset[str]:
    """Every name by which an option of the collection can be given."""
    return role_variables() | MODULE_OPTIONS | set(short_names().values())


@functools.cache
def defaults() -> dict[str, Any]:
    """Return the default of each variable. For connection options, an environment variable overrides this default."""
    shared = {option: own_specs("failover")[option]["default"] for option in COMMON_ROLE_OPTIONS}
    shared |= {name: _EMPTY[option.type] if option.can_be_empty else option.default for name, option in OPTIONS.items()}
    shared |= {name: default for playbook in PLAYBOOKS.values() for name, default in playbook.own.items()}
    own = {f"{role}_{option}": rules["default"] for role in ROLES for option, rules in own_specs(role).items()}
    return {**own, **{f"redis_ha_{option}": default for option, default in shared.items()}}


def stand_in(variable: str) -> str:
    """Return the Jinja template that a playbook assigns to ``variable``, which looks up its effective value.

    This lets a hook read ``failover_target`` even if the operator passed the short name ``target``.
    """
    return f"{{{{ lookup('redis_ha.sentinel.variable', '{variable}') }}}}"


def role_defaults(role: str) -> dict[str, Any]:
    """Return the contents of a role's generated defaults file.

    An option that several roles share defaults to its ``redis_ha_*`` variable. Other required options get no default.
    """
    found = {}
    for option, rules in own_specs(role).items():
        if option in COMMON_ROLE_OPTIONS and option != "waivers" and role != "report":
            found[f"{role}_{option}"] = _shared_default_template(option, rules)
        # Unlike an empty list, an unset rolling_services or rolling_packages lets the role ask each host.
        elif not rules.get("required") and option not in ("services", "packages"):
            found[f"{role}_{option}"] = rules["default"]
    return found


def _shared_default_template(option: str, rules: Mapping[str, Any]) -> str:
    default = repr(rules["default"]) if isinstance(rules["default"], str) else json.dumps(rules["default"])
    return f"{{{{ redis_ha_{option} | default({default}) }}}}"


@functools.cache
def own_templates() -> dict[str, str]:
    """Map variables to the templates that the collection's own role defaults and playbooks assign to them.

    A variable that still has this value was not set by the operator.
    """
    of_roles = {name: value for role in ROLES for name, value in role_defaults(role).items()}
    templates = {name: value for name, value in of_roles.items() if str(value).startswith("{{")}
    return {**templates, **{name: stand_in(name) for name in short_names()}}


def followed(playbook: str, fleet_role: str = "") -> frozenset[str] | None:
    """Return the variables and short names that have an effect on a playbook.

    Return ``None`` for a read-only playbook, which tolerates the options of all playbooks. ``fleet_role`` is the role
    that the playbook ``fleet`` runs for each deployment.
    """
    acting = fleet_role if playbook == "fleet" else CHANGING.get(playbook, "")
    if acting not in CHANGING.values():
        return None
    roles = {CHANGING[playbook], acting}
    inner = {name for role in roles for name in ROLES[role].runs}
    names = {name for role in roles | inner for name in specs(role)}
    # The checks are about the master that is moved.
    names -= {"precheck_master_name", "postcheck_master_name"}
    if acting not in ("failover", "drill"):
        names -= SINGLE_REPORT_VARIABLES
    names |= {f"redis_ha_{name}" for name in COMMON_ROLE_OPTIONS if f"{acting}_{name}" in names}
    if acting == "drain":
        names |= {"redis_ha_master_name"}
    names |= {"redis_ha_playbook", ADDRESS, REQUIRED_VARIABLES, *(FLEET_PLAY_VARIABLES if playbook == "fleet" else ())}
    return frozenset(names | {short for name, short in short_names(playbook).items() if name in names})
