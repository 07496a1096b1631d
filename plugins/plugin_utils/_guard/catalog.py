# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables that the roles and playbooks have, and which of them each playbook follows.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import re
from pathlib import Path
from typing import Any

from ansible.module_utils.common.yaml import yaml_load

from ...module_utils._ansible.answers import BRIEF
from ...module_utils._ansible.argspec import DRAIN, FAILOVER, HEALTH, MARKER, SERVERS, WAIT, WATCH
from ...module_utils._ansible.connection_options import CONNECTION
from .._common.host_match import ADDRESS

COLLECTION = Path(__file__).resolve().parents[3]
ROLES = (
    "precheck",
    "failover",
    "postcheck",
    "report",
    "drain",
    "drill",
    "rolling",
    "move_back",
    "replace_host",
    "fleet",
)

CHANGING = {
    "failover": "failover",
    "drain": "drain",
    "drill": "drill",
    "move_back": "move_back",
    "replace_host": "replace_host",
    "rolling_maintenance": "rolling",
    "fleet": "fleet",
}
"""The playbooks that may change something, each with its role."""

RUNS = {
    "failover": ("precheck", "postcheck", "report"),
    "drill": ("precheck", "postcheck", "report"),
    "drain": ("report",),
    "move_back": ("report",),
    "replace_host": ("report",),
    "rolling": ("move_back", "report"),
    "fleet": ("report",),
}
"""The roles that a role runs."""

OF_EVERY_ROLE = (
    *("master_name", "min_sentinels", "max_lag_bytes", "waivers", "rewrite_config"),
    *("delegate_to", "run_once", "python_interpreter"),
)
"""A role that has one of these options takes it from ``redis_ha_NAME``, unless its own variable is set."""

OF_THE_REPORT_ON_ONE = frozenset(
    f"report_{name}" for name in ("result", "before", "after", "drill", "master_name", "failure", "run_once")
)
"""Variables that only the report on one master has."""

OF_THE_FLEET_PLAY = ("fleet_hosts", "fleet_serial")
SHARED = frozenset(
    {
        *(f"redis_ha_{name}" for name in OF_EVERY_ROLE),
        *OF_THE_FLEET_PLAY,
        "redis_ha_playbook",
        "redis_ha_fail_on",
        ADDRESS,
    }
)
"""Variables that are valid although no role has them as an option of its own."""

CONNECTION_VARIABLES = tuple(f"redis_ha_{name}" for name in CONNECTION)
MODULE_OPTIONS = frozenset({*CONNECTION, *FAILOVER, *DRAIN, *HEALTH, *WAIT, *MARKER, *SERVERS, *WATCH, *BRIEF})

_SHORT_NAME = re.compile(r"\{\{ (\w+) \| default\(")
"""How a value in the files of ``playbooks/vars`` begins. The group is the short name."""


@functools.cache
def _read(path: str) -> Any:
    """The content of a YAML file of this collection. Ansible's own loader takes several times as long, because it notes where each value stands."""
    return yaml_load((COLLECTION / path).read_bytes())


def specs(role: str) -> dict[str, dict[str, Any]]:
    """The variables of a role, as its argument specification has them."""
    found: dict[str, dict[str, Any]] = _read(f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"][
        "options"
    ]
    return found


def own_specs(role: str) -> dict[str, dict[str, Any]]:
    """The variables that begin with the name of a role, without that prefix."""
    return {name[len(role) + 1 :]: rules for name, rules in specs(role).items() if name.startswith(f"{role}_")}


def role_variables() -> frozenset[str]:
    """The variables of all roles."""
    return frozenset(name for role in ROLES for name in specs(role)) | SHARED


def short_names(playbook: str = "") -> dict[str, str]:
    """Variable -> the short name by which a playbook takes it. Without a playbook, those of all playbooks."""
    if playbook:
        files = _read(f"playbooks/{playbook}.yml")[0].get("vars_files", ())
    else:
        files = [f"vars/{path.name}" for path in sorted((COLLECTION / "playbooks" / "vars").glob("*.yml"))]
    templates = {name: str(text) for file in files for name, text in _read(f"playbooks/{file}").items()}
    return {name: found[1] for name, text in templates.items() if (found := _SHORT_NAME.match(text))}


def is_playbook(name: object) -> bool:
    """Whether the collection has a playbook of this name."""
    return isinstance(name, str) and name.isidentifier() and (COLLECTION / "playbooks" / f"{name}.yml").is_file()


def followed(playbook: str, fleet_role: str = "") -> frozenset[str] | None:
    """The variables and short names that a playbook follows. ``None`` if it only looks: then it accepts those of all playbooks.

    Args:
        playbook: Its name.
        fleet_role: The role that the playbook ``fleet`` runs for each deployment.
    """
    acting = fleet_role if playbook == "fleet" else CHANGING.get(playbook, "")
    if acting not in CHANGING.values():
        return None
    roles = {CHANGING[playbook], acting}
    inner = {name for role in roles for name in RUNS.get(role, ())}
    names = {name for role in roles | inner for name in specs(role)}
    # The checks are about the master that is moved.
    names -= {"precheck_master_name", "postcheck_master_name"}
    if acting not in ("failover", "drill"):
        names -= OF_THE_REPORT_ON_ONE
    names |= {f"redis_ha_{name}" for name in OF_EVERY_ROLE if f"{acting}_{name}" in names}
    names |= {"redis_ha_master_name"} if acting == "drain" else set()
    names |= {"redis_ha_playbook", ADDRESS, *(OF_THE_FLEET_PLAY if playbook == "fleet" else ())}
    return frozenset(names | {short for name, short in short_names(playbook).items() if name in names})
