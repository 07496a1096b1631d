# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin guard: refuses unknown variables and waivers, and says how the request was understood, and whether to plan only. It asks no server."""

from __future__ import annotations

import importlib
import pkgutil
import re
from collections.abc import Collection
from pathlib import Path
from typing import Any

from ansible.module_utils.common.yaml import yaml_load
from ansible.plugins.action import ActionBase
from ansible.utils.vars import load_extra_vars

from ..plugin_utils._common.host_match import ADDRESS
from ..plugin_utils._common.text import listed
from ..plugin_utils._common.variables import (
    CHECKS,
    WAITED_FOR,
    Known,
    examine,
    refusal,
    refusal_of_misplaced,
    refusal_of_module_defaults,
    understood,
    unknown_waivers,
)

ALL_MODULES = "group/redis_ha.sentinel.all"
"""The key of ``module_defaults`` for all modules of this collection. The roles set it, too, which replaces what the play has set."""
FILTERS = "ansible_collections.redis_ha.sentinel.plugins.filter"
COLLECTION = Path(__file__).resolve().parents[2]
ROLES = ("precheck", "failover", "postcheck", "report", "drain", "drill", "rolling", "move_back", "fleet")
PLAYBOOK_VARIABLES = ("options", "failover", "drain", "drill")
"""The files in which the playbooks set the variables of the roles from options with shorter names."""
SHORT = re.compile(r"\{\{ (\w+) \| default\(")
"""How a value in these files begins. The group is the shorter name."""
SHARED = frozenset(
    {
        # The play itself uses these two: the hosts, and how many of them run at once.
        *("fleet_hosts", "fleet_serial"),
        *("redis_ha_master_name", "redis_ha_min_sentinels", "redis_ha_max_lag_bytes"),
        *("redis_ha_delegate_to", "redis_ha_run_once", "redis_ha_python_interpreter", "redis_ha_playbook"),
        ADDRESS,
    }
)
"""Variables that are valid although no role has them as an option of its own."""


def load_filters() -> None:
    """Load all filters of this collection, and what they import.

    Ansible starts a process for each task, and what is imported there is lost when it ends. Modules that are imported here, in the parent
    process, are imported only once.
    """
    for found in pkgutil.iter_modules(importlib.import_module(FILTERS).__path__):
        importlib.import_module(f"{FILTERS}.{found.name}")


# This line runs when Ansible loads the plugin, before it starts the process of the task. Every role begins with this plugin.
load_filters()


def _read(path: str) -> Any:
    """The content of a YAML file of this collection. Ansible's own loader takes several times as long, because it notes where each value stands."""
    return yaml_load((COLLECTION / path).read_bytes())


class ActionModule(ActionBase):
    """Checks the names of variables. Only an action plugin can tell extra variables from others."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _VALID_ARGS = frozenset({"request", "waivers", "playbook"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check the names of all variables, not their values."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        variables = task_vars or {}
        options = self._options()
        others = listed(self._templar.template(variables.get("redis_ha_other_variables", ())))
        plain = self._plain_names() if self._task.args.get("playbook") else frozenset()
        known = Known(frozenset(options) | SHARED, plain, frozenset(others))
        findings = examine(variables, load_extra_vars(self._loader), known, self._variables_of_the_play())
        refused = (*findings.refused, *self._waivers())
        if refused:
            return {**result, "failed": True, "error": "name_unknown", "msg": refusal(refused)}
        if findings.misplaced:
            return {
                **result,
                "failed": True,
                "error": "name_misplaced",
                "msg": refusal_of_misplaced(findings.misplaced),
            }
        if unused := self._unused_module_defaults(variables):
            return {**result, "failed": True, "error": "name_misplaced", "msg": refusal_of_module_defaults(unused)}
        for warning in findings.warnings:
            self._display.warning(warning)
        if request := self._task.args.get("request"):
            defaults = {name[len("failover_") :]: rules.get("default") for name, rules in options.items()}
            result["msg"] = understood(request, defaults)
            result["_ansible_verbose_always"] = True
        return {**result, "changed": False, "check_mode": self._is_check_mode(variables)}

    def _is_check_mode(self, variables: dict[str, Any]) -> bool:
        """Whether the role may only plan.

        The variable ``ansible_check_mode`` tells only of the command line. The task has inherited the keyword ``check_mode`` of its role, block or play.
        """
        return bool(self._task.check_mode or variables.get("ansible_check_mode"))

    def _variables_of_the_play(self) -> Collection[str]:
        """The names of the variables that the play sets. ``import_playbook`` with ``vars`` adds to them."""
        parent: Any = self._task
        while parent is not None and getattr(parent, "_play", None) is None:
            parent = getattr(parent, "_parent", None)
        return parent._play.get_vars() if parent is not None else ()

    def _unused_module_defaults(self, variables: dict[str, Any]) -> set[str]:
        """The options that the play sets for all modules of this collection, and that no variable gives to the roles."""
        given = [values for defaults in self._task.module_defaults or () if (values := defaults.get(ALL_MODULES))]
        # The value may be one template for all options.
        given = [self._templar.template(values) if isinstance(values, str) else values for values in given]
        return {
            name
            for values in given
            for name, value in values.items()
            # What a role has set comes from these variables. Ansible up to 2.18 has already replaced a variable that is not set by its mark for that.
            if f"redis_ha_{name}" not in {*variables, *re.findall(r"\w+", str(value))}
            and not str(value).startswith("__omit_place_holder__")
        }

    def _waivers(self) -> tuple[str, ...]:
        return unknown_waivers(listed(self._task.args.get("waivers")), CHECKS | WAITED_FOR)

    def _options(self) -> dict[str, dict[str, Any]]:
        """The variables of all roles, as their argument specifications have them."""
        found: dict[str, dict[str, Any]] = {}
        for role in ROLES:
            specs = _read(f"roles/{role}/meta/argument_specs.yml")
            found.update(specs["argument_specs"]["main"]["options"])
        return found

    def _plain_names(self) -> frozenset[str]:
        """The short names by which the playbooks take options."""
        names: set[str] = set()
        for file in PLAYBOOK_VARIABLES:
            variables = _read(f"playbooks/vars/{file}.yml")
            names |= {match[1] for match in map(SHORT.match, map(str, variables.values())) if match}
        return frozenset(names)
