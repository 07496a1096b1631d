# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin guard: reads a role's options, rejects invalid or ignored ones, and detects check mode."""

from __future__ import annotations

import contextlib
import importlib
import re
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils._input.inventory_names import entries_in
from ..module_utils._input.lists import InputError, trimmed
from ..module_utils._input.secrets import printable
from ..module_utils._model.abridged import abridged
from ..plugin_utils._action.locating import LocatingAction, cause_of
from ..plugin_utils._action.window import WindowAction
from ..plugin_utils._common.display import FULL_VERBOSITY, quiet, show
from ..plugin_utils._common.play import play_of
from ..plugin_utils._common.text import listed
from ..plugin_utils._common.variables import CHECK_ROLES
from ..plugin_utils._guard.catalog import CHANGING, PLAYBOOKS, all_names, defaults, own_specs, own_templates
from ..plugin_utils._guard.entry import RUN_FILE, Entry, with_earlier_results
from ..plugin_utils._guard.ignored_guards import would_be_broken
from ..plugin_utils._guard.inventory import Inventory
from ..plugin_utils._guard.limit import Limit
from ..plugin_utils._guard.main import Admitted, Asked, GuardError, admit, selection_of
from ..plugin_utils._guard.names import refusal, refusal_of_module_defaults
from ..plugin_utils._guard.options import Reader
from ..plugin_utils._guard.other_hosts import OtherHosts
from ..plugin_utils._guard.play_vars import write_borrowed_variables
from ..plugin_utils._guard.request_line import understood
from ..plugin_utils._guard.resolver import OptionError, resolver_of
from ..plugin_utils._guard.selection import foreign_deployment, unverified
from ..plugin_utils._guard.variables import Variables, evaluate
from ..plugin_utils._roles.batch import refused
from ..plugin_utils._roles.rolling.groups import RefusalError
from ..plugin_utils._roles.rolling.reach import failed_hosts_message, hosts_to_skip

ALL_MODULES = "group/redis_ha.sentinel.all"
"""The key of ``module_defaults`` for all modules of this collection.

The roles set it, too, which replaces what the play has set.
"""
FILTERS = "ansible_collections.redis_ha.sentinel.plugins.filter.main"
BEGAN = "__redis_ha_began_s"
"""The variable in which a role passes its start time to the roles that it runs."""
SHOW_THE_REQUEST = ("failover", "drain")
HARMLESS_BESIDE_OTHERS = (*CHECK_ROLES, "cordon")
"""The roles that several hosts may run at once for one deployment."""


# Ansible forks for each task, and what a task imports or caches is lost when it ends. These lines run once, in the
# parent process, when Ansible loads this plugin, with which every role begins.
importlib.import_module(FILTERS)
all_names()
defaults()
own_templates()


def _has_moved_a_master(task_vars: Mapping[str, Any]) -> bool:
    """Return whether the role failover has already moved a master for any host of this play."""
    hosts = map(task_vars["hostvars"].raw_get, task_vars["ansible_play_hosts_all"])
    return any(variables.get("__failover_move", {}).get("changed") for variables in hosts)


def _begins_a_change(role: object, found: Mapping[str, Any], task_vars: Mapping[str, Any]) -> bool:
    """Return whether this host now begins a run that must end with a summary, even if Ansible cuts it short."""
    if found.get("failed") or found.get("check_mode") or role == "fleet" or role not in CHANGING.values():
        return False
    # A rolling maintenance checks its variables again in each play.
    is_first_play = role == "rolling" and not {"__rolling_start", "__rolling_guard"} & task_vars.keys()
    return is_first_play or found.get("next_tasks") == RUN_FILE


class ActionModule(LocatingAction):
    """Validates the user's variables before a role or playbook starts, and returns them as options.

    This is an action plugin because a module cannot tell extra variables from others.
    """

    _requires_connection = False
    _VALID_ARGS = frozenset({"role", "connection", "request", "waivers", "playbook", "enters", "selects"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Validate the variables, and return the role's options or an error.

        With the task argument ``selects``, choose instead the hosts of ``--limit`` on which the playbook runs.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        task_vars = task_vars or {}
        found = self._select(task_vars) if self._task.args.get("selects") else self._check(task_vars)
        if self._task.args.get("role") == "rolling" and "__rolling_stage" in task_vars:
            # Otherwise the user's task file would begin the maintenance anew. The role's rescue still needs the options.
            msg = "Your tasks have included a file of the role rolling, such as main.yml. Give your file another name."
            found |= {"failed": True, "msg": msg}
        if _begins_a_change(role := self._task.args.get("role"), found, task_vars):
            WindowAction.beside(self, task_vars, {"role": role, "guard": found}).note_moves()
        return quiet({**result, "changed": False, **found}, self._display.verbosity)

    def _select(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        play = play_of(self._task)
        hosts, play_vars = task_vars["ansible_play_hosts_all"], Inventory(task_vars).variables(None, play=play)
        failed = set(hosts) - set(task_vars["ansible_play_hosts"])
        limit = Limit(self._templar, play_vars, hosts, failed)
        selection = limit.choose()
        write_borrowed_variables(limit.borrowed(selection["chosen"], play.get_vars()))
        if play_vars["redis_ha_playbook"] == "rolling_maintenance":
            selection |= self._end_of_maintenance(task_vars, selection, failed)
        return selection

    def _end_of_maintenance(
        self, task_vars: dict[str, Any], selection: Mapping[str, Any], failed: set[str]
    ) -> dict[str, Any]:
        """Return the keys of the result that end a rolling maintenance before it asks a server; none if it goes on."""
        ((host, deployment),) = selection["chosen"].items()
        rivals = deployment["rivals"] if deployment else []
        try:
            skipped = [self._hosts_to_skip(task_vars, name) for name in (host, *rivals)]
        except RefusalError as refusal:
            return {"failed": True, "msg": printable(f"{refusal} Nothing was done.")}
        if all(skipped):
            names = dict.fromkeys(name for hosts in skipped for name in hosts)
            line = f"Skipped, because --limit has no host of rolling_hosts: {abridged(names)}."
            show(self._display, line)
            return {"is_idle": True, "msg": line}
        if host in failed:
            hosts = [name for name in selection["limit"] if name in failed]
            return {"failed": True, "msg": f"{failed_hosts_message(hosts)} Nothing was done."}
        return {}

    def _hosts_to_skip(self, task_vars: dict[str, Any], host: str) -> list[str]:
        """Return ``rolling_hosts`` if, by the variables of ``host``, the limit leaves the maintenance nothing to do."""
        inventory = Inventory(task_vars)
        merged = {**inventory.borrowed(host), **inventory.variables(host, play=play_of(self._task))}
        variables = Variables(self._templar.copy_with_new_env(available_variables=merged), merged)
        try:
            maintenance, asked = variables.value("rolling_maintenance_tasks"), variables.value("rolling_hosts")
            return hosts_to_skip(trimmed(maintenance), asked, task_vars["groups"], task_vars["ansible_play_hosts_all"])
        except (OptionError, InputError):
            # The role's first task reports the invalid variable.
            return []

    def _check(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        task_vars = with_earlier_results(task_vars, str(self._task.args.get("role", "")))
        self._templar.available_variables = task_vars
        entry = Entry(self._task, self._templar, task_vars)
        asked = self._read_arguments(task_vars, entry)
        try:
            variables = Variables(self._templar, task_vars, self._task)
            admitted = admit(variables, asked)
            if unused := self._unused_module_defaults(task_vars):
                raise GuardError("name_misplaced", refusal_of_module_defaults(unused))
            way = entry.next_step(resolver_of(variables), admitted, asked)
            self._verify_limit_in_deployment(variables, task_vars)
            self._verify_own_deployment(variables, task_vars, entry, asked)
            if not entry.has_company:
                self._verify_ignored_guards(variables, task_vars, admitted, asked)
                self._let_target_override_default_avoid(variables, task_vars, admitted, asked)
        except GuardError as error:
            if asked.playbook or not self._task.args.get("enters"):
                return {"failed": True, "error": error.code, "msg": printable(str(error))}
            return {
                **entry.next_step_after_refusal(),
                "refusal": refused(asked.role, error.code, printable(str(error))),
            }
        for warning in (*admitted.warnings, *entry.warnings(resolver_of(variables))):
            self._display.warning(printable(warning))
        found = {**admitted.roles, **way, "check_mode": asked.check_mode, "began_s": asked.began_s}
        # set_fact cannot be made quiet, and with -v a result would fill the screen.
        found["hides_results"] = bool(self._task.no_log) or 0 < self._display.verbosity < FULL_VERBOSITY
        is_final = asked.role in SHOW_THE_REQUEST and not entry.has_company
        if request := self._task.args.get("request") or (is_final and admitted.roles["options"]):
            usual = {name: rules["default"] for name, rules in own_specs(asked.role or "failover").items()}
            found["msg"] = understood(request, usual)
            if not self._task.no_log:
                show(self._display, found["msg"])
        return found

    def _verify_limit_in_deployment(self, variables: Variables, task_vars: dict[str, Any]) -> None:
        """Raise :class:`GuardError` unless a host of ``--limit`` belongs to the deployment that the run would act on.

        The Sentinels are queried only if the inventory does not already prove it.
        """
        selection = selection_of(variables)
        if not selection or selection.is_proven:
            return
        answer = self.locate(variables, task_vars, selection.hosts, selection.master_name)
        if answer.get("failed"):
            raise GuardError(answer.get("error", "limit_foreign"), unverified(selection, cause_of(answer)))
        if not answer["found"]:
            raise GuardError("limit_foreign", foreign_deployment(selection, answer["server_hosts"]))

    def _verify_own_deployment(
        self, variables: Variables, task_vars: dict[str, Any], entry: Entry, asked: Asked
    ) -> None:
        """Raise :class:`GuardError` if another host may run this role on the same master at the same time.

        With the strategy ``free``, for example, db1 could move the master to db2 just as db2 is shut down.
        """
        if not entry.is_free or asked.check_mode or asked.role in HARMLESS_BESIDE_OTHERS:
            return
        hosts = OtherHosts(self._task, self._templar, task_vars)
        own = hosts.own_route()
        others = {host: route.sentinels for host, route in hosts.routes() if route.master_name == own.master_name}
        rivals = [host for host, sentinels in others.items() if sentinels & own.sentinels]
        if others and not rivals:
            places = {place for sentinels in others.values() for place, _port in sentinels}
            servers = self.servers_on(variables, task_vars, own.master_name, sorted(places))
            known = {
                (place, server["port"])
                for server in servers
                if server["role"] == "sentinel"
                for place in server["asked"]
            }
            rivals = [host for host, sentinels in others.items() if sentinels & known]
        if rivals:
            raise GuardError(
                "option_unsupported",
                f"Nothing was changed: with the strategy {play_of(self._task).strategy} the hosts do not wait for "
                f"each other, and {rivals[0]} may also run the role {asked.role} for the same deployment. Give the "
                "play strategy: linear, or serial: 1.",
            )

    def _verify_ignored_guards(
        self, variables: Variables, task_vars: dict[str, Any], admitted: Admitted, asked: Asked
    ) -> None:
        """Raise :class:`GuardError` if the run could violate a safety option given under a name the role ignores.

        An example is ``-e avoid=db2`` in a user's play, where the role reads only ``failover_avoid``.
        """
        options = admitted.roles.get("options", {})
        master_name = options.get("master_name", "")

        def locate(hosts: Sequence[str]) -> list[dict[str, Any]]:
            servers = self.servers_on(variables, task_vars, master_name, hosts)
            return [{key: server[key] for key in ("role", "host", "port")} for server in servers]

        # expected_master says where the master was when the run began. A later batch finds it elsewhere.
        broken = [
            f"{sentence}, and {how}"
            for short, sentence in admitted.ignored_guards.items()
            if not (short == "expected_master" and _has_moved_a_master(task_vars))
            and (how := would_be_broken(short, variables.value(short), options, asked.began_s, locate))
        ]
        if broken:
            raise GuardError("name_misplaced", refusal(broken, "Nothing was changed"))

    def _let_target_override_default_avoid(
        self, variables: Variables, task_vars: dict[str, Any], admitted: Admitted, asked: Asked
    ) -> None:
        """Drop an ``avoid`` from ``module_defaults`` if ``failover_target`` names a node on another host.

        With both options, the module moves the master only if it is on a host to avoid. A default must not cancel
        the move that the role was asked for, but it still keeps the master off those hosts.
        """
        options = admitted.roles.get("options", {})
        if asked.role != "failover" or not (options["target"] and options["avoid"]):
            return
        inherited = Reader(resolver_of(variables)).options_from_module_defaults()
        if "avoid" not in inherited or "target" in inherited:
            return
        # If the Sentinels cannot be queried, the pre-check reports that, with the failure hook and the report.
        with contextlib.suppress(GuardError):
            targets, avoided = (
                {server["host"] for server in self.servers_on(variables, task_vars, options["master_name"], hosts)}
                for hosts in ([entry.host for entry in entries_in(options["target"])], options["avoid"])
            )
            if not targets & avoided:
                options["avoid"] = []

    def _read_arguments(self, task_vars: dict[str, Any], entry: Entry) -> Asked:
        args = self._task.args
        playbook = args.get("playbook", evaluate(self._templar, task_vars.get("redis_ha_playbook")) or False)
        return Asked(
            role=str(args.get("role", "")),
            playbook=str(playbook) if str(playbook) in PLAYBOOKS else boolean(playbook, strict=False),
            connection=boolean(args.get("connection", False)),
            waivers=listed(args.get("waivers")),
            began_s=float(self._templar.template(task_vars.get(BEGAN, 0.0)) or time.time()),
            check_mode=self._is_check_mode(task_vars),
            joined=None if entry.has_company else entry.joined.get("options", {}),
        )

    def _is_check_mode(self, variables: dict[str, Any]) -> bool:
        """Return whether check mode is on, through ``--check`` or the keyword ``check_mode``.

        ``ansible_check_mode`` reflects only the command line. The task inherits the keyword from its role, block or
        play.
        """
        return bool(self._task.check_mode or variables.get("ansible_check_mode"))

    def _unused_module_defaults(self, variables: dict[str, Any]) -> set[str]:
        """Return the options in the play's ``module_defaults`` for our action group that the roles would ignore.

        These are the options without a matching ``redis_ha_*`` variable.
        """
        given = [values for defaults in self._task.module_defaults or () if (values := defaults.get(ALL_MODULES))]
        # The value may be one template for all options.
        given = [self._templar.template(values) if isinstance(values, str) else values for values in given]
        return {
            name
            for values in given
            for name, value in values.items()
            # The roles' own module_defaults come from these variables. Up to ansible-core 2.18, an unset one has
            # already been replaced by the omit placeholder.
            if f"redis_ha_{name}" not in {*variables, *re.findall(r"\w+", str(value))}
            and not str(value).startswith("__omit_place_holder__")
        }
