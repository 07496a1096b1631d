# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads from the inventory what ``--limit`` selects, and prepares the hosts on which a playbook then runs.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._input.inventory_names import entries_in
from ...module_utils._input.lists import trimmed
from ...module_utils._model.address import DEFAULT_SENTINEL_PORT
from .._common.host_match import ADDRESS
from .._common.variables import INVENTORY_VARIABLES, ROLE_RESULTS
from . import catalog
from .delegates import CONTROLLER, candidates
from .inventory import Inventory, with_hostvars
from .resolver import OptionError, Resolver
from .selection import OFFLINE_PLAYBOOKS, SELECTION, SelectedHost, select
from .variables import Variables, evaluate

SENTINELS = ("sentinels", "redis_ha_sentinels")
BORROWED = "__redis_ha_borrowed"
"""The host variable that lists the variables copied to a host from localhost."""
SINGLE_MASTER_PLAYBOOKS = ("status", "precheck", "failover", "drill", "recover")
"""The playbooks that use a ``master_name`` set in the inventory."""
_LOOPBACK_HOSTS = frozenset({"127.0.0.1", "::1", "localhost"})
_VARIABLES_NOT_COPIED_FROM_LOCALHOST = frozenset({ADDRESS, *INVENTORY_VARIABLES, *ROLE_RESULTS})

_PLAYBOOKS_WITH_HOOKS = ("failover", "replace_host")


def play_hosts(templar: Any, play_vars: Mapping[str, Any], playbook: str, pattern: str = "") -> list[str]:
    """The hosts on which a playbook runs; none if the limit matches nothing. ``pattern`` names the deployments of a fleet."""
    play_vars = with_hostvars(play_vars)
    inventory = Inventory(play_vars)
    if playbook in _PLAYBOOKS_WITH_HOOKS:
        # Hooks need redis-py on the controller. A variable of the play would also reach the hosts that they delegate to.
        inventory.inline(CONTROLLER).setdefault("ansible_python_interpreter", play_vars["ansible_playbook_python"])
    if not play_vars.get("ansible_limit"):
        return [pattern or CONTROLLER]
    if pattern:
        # The slice of a job in AWX may have none of the selected deployments.
        return [pattern] if inventory.selected(pattern) or "awx_workflow_job_id" in play_vars else []
    if playbook in OFFLINE_PLAYBOOKS:
        return inventory.selected(CONTROLLER) or inventory.selected("all")[:1]
    return Limit(templar, play_vars, playbook).play_hosts()


class Limit:
    """Resolves ``--limit`` to the hosts on which a playbook runs, one for each deployment.

    Args:
        templar: The templar of the lookup.
        play_vars: The variables of the play, which has no host yet.
        playbook: The name of the playbook.
    """

    def __init__(self, templar: Any, play_vars: Mapping[str, Any], playbook: str) -> None:
        self._templar, self._play_vars, self._playbook = templar, play_vars, playbook
        self._inventory = Inventory(play_vars)
        self._selected = [name for name in self._inventory.selected("all") if name != CONTROLLER]
        self._role = next(iter(catalog.PLAYBOOKS[playbook].roles), "")
        self._cached_inventory_sentinels = functools.cache(self._sentinels_in_inventory)
        self._cached_with_inventory_addresses = functools.cache(self._with_inventory_addresses)
        self._cached_is_shared = functools.cache(self._group_uses_sentinels_outside_limit)

    def play_hosts(self) -> list[str]:
        """The hosts of the play; none if the limit matches nothing. Sets ``SELECTION`` on each, and copies localhost's variables as fallbacks."""
        controller = self._inventory.selected(CONTROLLER)
        if not self._selected:
            return controller
        for name in self._selected:
            self._copy_localhost_variables(name)
        selections = select([self._describe_host(name) for name in self._selected])
        chosen = {
            selection.hosts[0]: selection for selection in selections[: None if self._playbook == "status" else 1]
        }
        # Later plays may read the results from localhost.
        if controller and len(selections) == 1 and self._has_same_options_as_localhost(selections[0].hosts[0]):
            chosen = {CONTROLLER: selections[0]}
        for name, selection in chosen.items():
            self._inventory.inline(name)[SELECTION] = asdict(selection)
        if self._playbook != "rolling_maintenance":
            for name in set(self._selected) - chosen.keys():
                self._remove_copied_variables(name)
        return list(chosen)

    @functools.cached_property
    def _localhost_variables(self) -> Mapping[str, Any]:
        return self._inventory.variables(CONTROLLER)

    def _copy_localhost_variables(self, host: str) -> None:
        """Copy the variables of localhost that a host lacks to that host, so that templates and hooks see them too."""
        self._remove_copied_variables(host)
        lacking = (
            self._localhost_variables.keys()
            - self._inventory.variables(host).keys()
            - _VARIABLES_NOT_COPIED_FROM_LOCALHOST
        )
        names = [name for name in lacking if not name.startswith(("ansible_", "discovered_", "__"))]
        self._inventory.inline(host).update(
            {BORROWED: names, **{name: self._localhost_variables[name] for name in names}}
        )

    def _remove_copied_variables(self, host: str) -> None:
        inline = self._inventory.inline(host)
        for name in inline.pop(BORROWED, ()):
            del inline[name]

    def _variable_resolver_for(self, host: str) -> Resolver:
        """A variable resolver for one host. Its inventory variables override the play's, because those include the role defaults."""
        own = self._inventory.variables(host)
        given = {
            name: self._play_vars[name]
            for name in (*SENTINELS, "master_name", "redis_ha_master_name")
            if name in self._play_vars
        }
        merged = {**self._play_vars, **own, **given}
        return Resolver(Variables(self._templar.copy_with_new_env(available_variables=merged), merged), self._playbook)

    def _collection_variables_of(self, host: str) -> set[str]:
        return self._inventory.variables(host).keys() & (catalog.all_names() - {ADDRESS})

    def _has_same_options_as_localhost(self, host: str) -> bool:
        there, here = self._variable_resolver_for(host).variables, self._variable_resolver_for(CONTROLLER).variables
        return all(
            _value_or_raw_template(there, name) == _value_or_raw_template(here, name)
            for name in self._collection_variables_of(host)
        )

    def _describe_host(self, host: str) -> SelectedHost:
        resolver = self._variable_resolver_for(host)
        try:
            servers = self._parse_sentinels(resolver.find("redis_ha_sentinels").value)
            master_name = self._master_name(resolver)
            delegates = candidates(resolver, self._role)
        except OptionError:
            # The guard names the variable.
            return SelectedHost(host, ("unknown",))
        places, count = {place for place, _port in servers}, len(self._collection_variables_of(host))
        sentinels = tuple(sorted(f"{place}:{port}" for place, port in servers))
        if places <= _LOOPBACK_HOSTS and delegates != [CONTROLLER]:
            # Each delegate has its own loopback, so the address says nothing about the deployment.
            return SelectedHost(
                host,
                (*sentinels, *sorted(delegates)),
                master_name,
                host in delegates and set(delegates) <= set(self._selected),
                option_count=count,
            )
        is_sentinel = bool(places & {host, *self._inventory.addresses(host, self._templar)})
        agrees = bool(
            self._cached_with_inventory_addresses(self._cached_inventory_sentinels(host))
            & self._cached_with_inventory_addresses(servers)
        )
        return SelectedHost(
            host,
            sentinels,
            master_name,
            is_sentinel,
            agrees and self._has_own_sentinels(host),
            count,
            bool(self._cached_inventory_sentinels(host)) and not agrees,
        )

    def _master_name(self, resolver: Resolver) -> str:
        if self._playbook not in SINGLE_MASTER_PLAYBOOKS:
            return ""
        names = sorted((f"{self._role}_master_name", "redis_ha_master_name"), key=resolver.is_extra, reverse=True)
        return next((trimmed(value) for name in names if (value := resolver.find(name).value) is not None), "")

    def _parse_sentinels(self, value: Any) -> frozenset[tuple[str, int]]:
        groups = self._play_vars["groups"]
        return frozenset(
            (str(host), entry.port or DEFAULT_SENTINEL_PORT)
            for entry in entries_in(value or "")
            for host in groups.get(entry.host) or [entry.host]
        )

    def _sentinels_in_inventory(self, host: str) -> frozenset[tuple[str, int]]:
        try:
            own = self._inventory.variables(host, without_extra=SENTINELS)
            templar = self._templar.copy_with_new_env(available_variables={**self._play_vars, **own})
            return self._parse_sentinels(
                next(filter(None, (evaluate(templar, own.get(name)) for name in SENTINELS)), "")
            )
        except AnsibleError:
            return frozenset()

    def _has_own_sentinels(self, host: str) -> bool:
        """Whether a host's Sentinels are set on the host or within ``--limit``, rather than inherited from localhost or a wider group."""
        defined = self._cached_inventory_sentinels(host)
        variables = self._inventory.variables(host, without_extra=SENTINELS)
        name = next(name for name in SENTINELS if variables.get(name))
        if name in self._inventory.set_on_host(host) and name not in variables[BORROWED]:
            return True
        return defined != self._cached_inventory_sentinels(CONTROLLER) and not any(
            self._cached_is_shared(group, defined) for group in variables["group_names"]
        )

    def _with_inventory_addresses(self, servers: frozenset[tuple[str, int]]) -> set[tuple[str, int]]:
        """The servers, plus the addresses of those given by inventory hostname, so that both forms compare as equal."""
        named = [(host, port) for host, port in servers if host in self._play_vars["groups"]["all"]]
        return {
            *servers,
            *((address, port) for host, port in named for address in self._inventory.addresses(host, self._templar)),
        }

    def _group_uses_sentinels_outside_limit(self, group: str, defined: frozenset[tuple[str, int]]) -> bool:
        return any(
            self._cached_inventory_sentinels(host) == defined
            for host in set(self._play_vars["groups"][group]) - set(self._selected)
        )


def _value_or_raw_template(variables: Any, name: str) -> Any:
    """A variable's value, or its raw template if that cannot be evaluated yet, such as a ``report_name`` that uses results."""
    try:
        return variables.value(name)
    except OptionError:
        return str(variables.raw(name))
