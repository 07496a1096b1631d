# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads from the inventory what ``--limit`` selects, and chooses the hosts on which a playbook then runs.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.inventory.manager import split_host_pattern

from ...module_utils._input.inventory_names import entries_in
from ...module_utils._input.lists import trimmed
from ...module_utils._model.address import DEFAULT_SENTINEL_PORT
from .._common.host_match import ADDRESS, LOOPBACK_HOSTS
from . import catalog
from .delegates import candidates
from .inventory import CONTROLLER, Inventory
from .play_vars import lent_selection, write_borrowed_variables
from .resolver import OptionError, Resolver
from .selection import OFFLINE_PLAYBOOKS, SELECTION, SelectedHost, select
from .variables import Variables, evaluate

NO_HOST = "!all"
SENTINELS = ("sentinels", "redis_ha_sentinels")
SINGLE_MASTER_PLAYBOOKS = ("status", "precheck", "postcheck", "failover", "drill", "recover")
"""The playbooks that use a ``master_name`` set in the inventory."""


def play_hosts(play_vars: Mapping[str, Any], among: Sequence[str] | None = None) -> list[str]:
    """Return the patterns for the ``hosts`` of a playbook; none if the limit matches nothing.

    Args:
        play_vars: The variables of the play. Ansible has already applied the limit to its ``ansible_play_hosts_all``.
        among: For a run over many deployments (a fleet), the inventory hosts that represent them.
    """
    limit, selected = play_vars.get("ansible_limit"), play_vars["ansible_play_hosts_all"]
    if among is not None:
        # The slice of a job in AWX may have none of the selected deployments.
        is_empty = (
            limit and not set(among) & {*selected, *_named_controller(limit)} and "awx_workflow_job_id" not in play_vars
        )
        return [] if is_empty else ["all"]
    if not limit:
        return [CONTROLLER]
    return ["all", CONTROLLER] if selected or _named_controller(limit) else []


def chosen_hosts(play_vars: Mapping[str, Any], templar: Any) -> list[str]:
    """Return host patterns for the hosts that the playbook's first play chose from ``--limit``.

    If ``--start-at-task`` skipped that play, the hosts are chosen now.
    """
    if play_vars.get("ansible_limit") and play_vars.get("hostvars") is not None and not _registered(play_vars):
        hosts = [*play_vars["ansible_play_hosts_all"], *_named_controller(play_vars["ansible_limit"])]
        limit = Limit(templar, play_vars, list(dict.fromkeys(hosts)))
        selection = limit.choose()
        # The variables of a play include the defaults of its roles, which localhost may override.
        defaults = {name: value for role in catalog.ROLES for name, value in catalog.role_defaults(role).items()}
        set_by_the_play = [name for name in play_vars if name not in defaults or play_vars[name] != defaults[name]]
        write_borrowed_variables(limit.borrowed(selection["chosen"], set_by_the_play), selection)
    if _has_nothing_to_do(play_vars):
        return [NO_HOST]
    return [_as_pattern(host) for host in _chosen(play_vars)] or play_hosts(play_vars)


def rolling_plan(play_vars: Mapping[str, Any]) -> dict[str, list[Any]]:
    """Return the play keywords for the rolling maintenance that was just planned.

    ``found`` has the hosts to look at, and ``hosts`` and ``serial`` those to maintain, which are none in a dry run.
    """
    if _has_nothing_to_do(play_vars):
        return {"found": [NO_HOST], "hosts": [NO_HOST], "serial": [1]}
    host = next(iter(_chosen(play_vars)), CONTROLLER)
    variables = play_vars["hostvars"].raw_get(host) if "hostvars" in play_vars else {}
    plan = variables.get("rolling_plan", {})
    order = () if variables.get("__rolling_guard", {}).get("check_mode", True) else plan.get("order", ())
    hosts = {"found": plan.get("hosts", ()), "hosts": order}
    patterns = {keyword: [*map(_as_pattern, names)] or [NO_HOST] for keyword, names in hosts.items()}
    return {**patterns, "serial": plan.get("serial") or [1]}


def tied_to_ungrouped(play_vars: Mapping[str, Any]) -> list[str]:
    """Return the hosts that would lose the variables of ``ungrouped``, such as their login, if they joined a group."""
    return list(play_vars["groups"]["ungrouped"]) if Inventory(play_vars).has_variables("ungrouped") else []


def _has_nothing_to_do(play_vars: Mapping[str, Any]) -> bool:
    """Return whether the playbook's first play has found that the limit has none of the hosts to maintain."""
    if not play_vars.get("ansible_limit") or play_vars.get("hostvars") is None:
        return False
    return any(selection.get("is_idle") for selection in _registered(play_vars))


def _chosen(play_vars: Mapping[str, Any]) -> Collection[str]:
    if not play_vars.get("ansible_limit") or play_vars.get("hostvars") is None:
        return ()
    selections = _registered(play_vars) or [lent_selection() or {}]
    return next(filter(None, (selection.get("chosen") for selection in selections)), ())


def _registered(play_vars: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the registered results of the task that chooses hosts from ``--limit``; empty if it never ran.

    If a result has chosen hosts, only the first such result is returned. Otherwise the list has the results of the
    hosts on which ``when`` skipped the task.
    """
    found = []
    for host in (*play_vars["ansible_play_hosts_all"], CONTROLLER):
        if selection := play_vars["hostvars"].raw_get(host).get(SELECTION):
            if selection.get("chosen"):
                return [selection]
            found.append(selection)
    return found


def _named_controller(limit: str) -> set[str]:
    """Return ``{"localhost"}`` if ``--limit`` names localhost, otherwise an empty set.

    This needs its own check, because the implicit localhost is in no group.
    """
    names = [
        name
        for pattern in split_host_pattern(limit)
        for name in (Path(pattern[1:]).read_text("utf-8").split() if pattern.startswith("@") else [pattern])
    ]
    return {CONTROLLER} if LOOPBACK_HOSTS & set(names) else set()


def _as_pattern(host: str) -> str:
    """Return a pattern that matches one host, even if its name has a colon, a bracket or a star."""
    return (
        host
        if re.fullmatch(r"[\w.-]+", host)
        else "~" + re.sub(r"\W", lambda found: f"\\U{ord(found[0]):08x}", host) + "$"
    )


class Limit:
    """Resolves ``--limit`` to the hosts on which a playbook runs, one for each deployment.

    Args:
        templar: The templar of the task.
        play_vars: The variables of the play, without those of a host.
        hosts: The hosts of the limit.
        failed: Those of them that have failed in an earlier play, and on which Ansible runs no task.
    """

    def __init__(
        self, templar: Any, play_vars: Mapping[str, Any], hosts: Sequence[str], failed: Collection[str] = ()
    ) -> None:
        self._failed = failed
        self._templar, self._play_vars, self._playbook = templar, play_vars, str(play_vars["redis_ha_playbook"])
        self._inventory = Inventory(play_vars)
        self._selected = [name for name in hosts if name != CONTROLLER and name in play_vars["groups"]["all"]]
        self._controller = [name for name in hosts if name not in self._selected][:1]
        self._role = next(iter(catalog.PLAYBOOKS[self._playbook].roles), "")
        self._cached_borrowed = functools.cache(self._inventory.borrowed)
        self._cached_inventory_sentinels = functools.cache(self._sentinels_in_inventory)
        self._cached_with_inventory_addresses = functools.cache(self._with_inventory_addresses)
        self._cached_is_shared = functools.cache(self._group_uses_sentinels_outside_limit)

    def choose(self) -> dict[str, Any]:
        """Choose the hosts on which the playbook runs from those that ``--limit`` matches.

        In the result, ``limit`` lists the matched hosts, and ``chosen`` maps each chosen host to its deployment. Only
        the playbook ``status`` gets more than one host.
        """
        if not self._selected or self._playbook in OFFLINE_PLAYBOOKS:
            return {"limit": [], "chosen": dict.fromkeys(self._controller or self._selected[:1], False)}
        selections = select([self._describe_host(name) for name in self._selected], self._failed)
        chosen = {
            selection.hosts[0]: selection for selection in selections[: None if self._playbook == "status" else 1]
        }
        # Later plays may read the results from localhost.
        if self._controller and len(selections) == 1 and self._has_same_options_as_localhost(selections[0].hosts[0]):
            chosen = {self._controller[0]: selections[0]}
        return {"limit": self._selected, "chosen": {name: asdict(selection) for name, selection in chosen.items()}}

    def borrowed(self, hosts: Iterable[str], set_by_the_play: Collection[str]) -> dict[str, dict[str, Any]]:
        """Map each host on which the playbook runs to the variables that it inherits from localhost.

        Under ``--limit`` a playbook runs on a selected host instead of localhost, but still needs localhost's
        variables. The names in ``set_by_the_play`` are left out.
        """
        return {
            host: {name: value for name, value in self._cached_borrowed(host).items() if name not in set_by_the_play}
            for host in (self._selected if self._playbook == "rolling_maintenance" else hosts)
        }

    def _variables_of(self, host: str, without_extra: Collection[str] = ()) -> dict[str, Any]:
        borrowed = self._cached_borrowed(host) if host in self._selected else {}
        return {**borrowed, **self._inventory.variables(host, without_extra)}

    def _variable_resolver_for(self, host: str) -> Resolver:
        """Return a variable resolver for one host.

        Its inventory variables override the play's, because those include the role defaults.
        """
        own = self._variables_of(host)
        given = {
            name: self._play_vars[name]
            for name in (*SENTINELS, "master_name", "redis_ha_master_name")
            if name in self._play_vars
        }
        merged = {**self._play_vars, **own, **given}
        return Resolver(Variables(self._templar.copy_with_new_env(available_variables=merged), merged), self._playbook)

    def _collection_variables_of(self, host: str) -> set[str]:
        return self._variables_of(host).keys() & (catalog.all_names() - {ADDRESS})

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
            # The validation task reports the invalid variable later.
            return SelectedHost(host, ("unknown",))
        places, count = {place for place, _port in servers}, len(self._collection_variables_of(host))
        sentinels = tuple(sorted(f"{place}:{port}" for place, port in servers))
        if places <= LOOPBACK_HOSTS and delegates != [CONTROLLER]:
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
            own = self._variables_of(host, without_extra=SENTINELS)
            templar = self._templar.copy_with_new_env(available_variables={**self._play_vars, **own})
            return self._parse_sentinels(
                next(filter(None, (evaluate(templar, own.get(name)) for name in SENTINELS)), "")
            )
        except AnsibleError:
            return frozenset()

    def _has_own_sentinels(self, host: str) -> bool:
        """Return whether a host's Sentinel list is set on the host itself or by a group entirely within ``--limit``.

        It is not if the host inherits the list from localhost or a wider group.
        """
        defined = self._cached_inventory_sentinels(host)
        variables = self._variables_of(host, without_extra=SENTINELS)
        name = next(name for name in SENTINELS if variables.get(name))
        if name in self._inventory.set_on_host(host):
            return True
        return defined != self._cached_inventory_sentinels(CONTROLLER) and not any(
            self._cached_is_shared(group, defined) for group in variables["group_names"]
        )

    def _with_inventory_addresses(self, servers: frozenset[tuple[str, int]]) -> set[tuple[str, int]]:
        """Return ``servers`` plus the addresses of those given by inventory hostname, so that both forms match."""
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
    """Return a variable's value, or its raw template if it cannot be evaluated yet.

    An example is a ``report_name`` that refers to the role's results.
    """
    try:
        return variables.value(name)
    except OptionError:
        return str(variables.raw(name))
