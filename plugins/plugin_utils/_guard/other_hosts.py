# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the variables of the play's other hosts when they do not enter a role together with this one.

That happens with the strategy ``free``, and when the role's include has ``run_once``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible.errors import AnsibleError

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._input.inventory_names import entries_in
from ...module_utils._input.lists import trimmed
from ...module_utils._model.address import DEFAULT_SENTINEL_PORT
from .._common.host_match import LOOPBACK_HOSTS
from .._common.play import play_of
from .._common.variables import JOINED_OPTIONS
from .delegates import candidates, setting
from .inventory import CONTROLLER, Inventory
from .resolver import OptionError, resolver_of
from .variables import Variables, evaluate


class Route(NamedTuple):
    """The master name and the Sentinels, as (host, port), that one host's variables specify."""

    master_name: str
    sentinels: frozenset[tuple[str, int]]


class OtherHosts:
    """Reads the variables of the play's other hosts, to find conflicts before this host starts a role."""

    def __init__(self, task: Any, templar: Any, task_vars: Mapping[str, Any]) -> None:
        self._task, self._templar, self._variables = task, templar, task_vars
        self._role = str(task.args["role"])

    def run_once_error(self) -> str:
        """Return an error message if ``run_once`` on the role's include would drop another host's options; else "".

        For example, db1 and db2 each set ``drain_hosts`` to themselves. Only db1 enters the role, so db2 would go into
        maintenance without being drained.
        """
        if not any(evaluate(self._templar, include.run_once) for include in self._includes()):
            return ""
        names = [name for option in JOINED_OPTIONS if (name := f"{self._role}_{option}") in self._variables]
        for host in self._variables["ansible_play_batch"]:
            theirs, templar = self._variables_and_templar_of(host)
            for name in names:
                # If the variable is undefined for a host, that host has no request to lose.
                with contextlib.suppress(AnsibleError):
                    own = evaluate(self._templar, self._variables[name])
                    if evaluate(templar, theirs.get(name)) not in (own, None, []):
                        return (
                            f"{host} has its own {name}, but never reaches the role. "
                            "Remove run_once from the include: the role acts once anyway."
                        )
        return ""

    def own_route(self) -> Route:
        """Return the master name and the Sentinels that this host's variables specify."""
        return self._route(self._variables, self._templar)

    def routes(self) -> Iterator[tuple[str, Route]]:
        """Yield every other host of the play that may run the role, with its master name and Sentinels.

        ``ansible_play_batch`` is not used, because it lacks hosts that have just failed validation.
        """
        for host in self._variables["ansible_play_hosts_all"]:
            if host != self._variables["inventory_hostname"]:
                theirs, templar = self._variables_and_templar_of(host)
                # A host whose variables are invalid moves nothing.
                with contextlib.suppress(OptionError):
                    if self._may_meet_the_conditions(templar):
                        yield host, self._route(theirs, templar)

    def _variables_and_templar_of(self, host: str) -> tuple[dict[str, Any], Any]:
        theirs = Inventory(self._variables).variables(host, play=play_of(self._task), task=self._task)
        return theirs, self._templar.copy_with_new_env(available_variables=theirs)

    def _includes(self) -> Iterator[Any]:
        include = self._task.get_first_parent_include()
        while include:
            if not include.statically_loaded:
                yield include
            include = include.get_first_parent_include()

    def _may_meet_the_conditions(self, templar: Any) -> bool:
        for condition in (condition for task in (self._task, *self._includes()) for condition in task.when):
            # The host may not yet have registered what a condition reads.
            with contextlib.suppress(AnsibleError):
                if not _evaluate_condition(templar, condition):
                    return False
        return True

    def _route(self, variables: Mapping[str, Any], templar: Any) -> Route:
        resolver = resolver_of(Variables(templar, variables, self._task))
        given = resolver.find("redis_ha_sentinels").value or os.environ.get(OPTIONS["sentinels"].environment)
        # Each delegate has its own loopback.
        delegates = [host for host in candidates(resolver, self._role) if host != CONTROLLER]
        sentinels = frozenset(
            (str(host), entry.port or DEFAULT_SENTINEL_PORT)
            for entry in entries_in(given or "127.0.0.1")
            for host in (entry.host in LOOPBACK_HOSTS and delegates)
            or variables["groups"].get(entry.host)
            or [entry.host]
        )
        name = setting(resolver, self._role, "master_name").value if self._role in _OF_ONE_MASTER else ""
        return Route(trimmed(name), sentinels)


_OF_ONE_MASTER = ("failover", "drill")
"""The roles that act on a single master, even if the Sentinels monitor several."""


def _evaluate_condition(templar: Any, condition: Any) -> bool:
    # ansible-core 2.19 has brought this method, and evaluates no template that a plugin has put together.
    if hasattr(templar, "evaluate_conditional"):
        return bool(templar.evaluate_conditional(condition))
    return bool(templar.template(f"{{% if {condition} %}}yes{{% endif %}}"))
