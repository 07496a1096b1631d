# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks the Sentinels which servers are on some hosts of the inventory, before a role begins.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from typing import Any

from .._guard.inventory import Inventory
from .._guard.main import GuardError
from .._guard.resolver import resolver_of
from .._guard.variables import Variables
from .delegation import PROBE
from .installed import ModuleAction


def cause_of(answer: Mapping[str, Any]) -> str:
    """Return the error message and the remedy of a failed ``locate_hosts`` result as one string."""
    return f"{answer.get('msg', '')} {answer.get('remedy', '')}".strip()


class LocatingAction(ModuleAction):
    """Runs the module ``locate_hosts`` with the connection of a role."""

    def servers_on(
        self, variables: Variables, task_vars: dict[str, Any], master_name: str, hosts: Sequence[str]
    ) -> list[dict[str, Any]]:
        """Return the nodes and Sentinels of ``master_name`` that run on the given inventory hosts or groups.

        Each server's key ``asked`` lists the hosts that matched it. Raises :class:`GuardError` if the query fails.
        """
        hosts = [member for host in hosts for member in task_vars["groups"].get(host) or [host]]
        answer = self.locate(variables, task_vars, hosts, master_name)
        if answer.get("failed"):
            raise GuardError(answer.get("error", "option_unsupported"), f"Nothing was changed: {cause_of(answer)}")
        addresses = {host: set(self._addresses(host, task_vars)) for host in hosts}
        return [
            {**server, "asked": [host for host in hosts if addresses[host] & set(server["asked"])]}
            for server in answer["servers"]
        ]

    def _addresses(self, host: str, task_vars: dict[str, Any]) -> list[str]:
        is_known = host in task_vars["hostvars"]
        return [host, *(Inventory(task_vars).addresses(host, self._templar) if is_known else ())]

    def locate(
        self, variables: Variables, task_vars: dict[str, Any], hosts: Sequence[str], master_name: str
    ) -> dict[str, Any]:
        """Run the module ``locate_hosts`` to find the servers on ``hosts``, and return its result even if it failed."""
        own_args = self._task.args
        self._task.args = {
            **resolver_of(variables).connection(os.environ),
            "addresses": [address for host in hosts for address in self._addresses(host, task_vars)],
            "master_name": master_name,
        }
        try:
            self._export_names(task_vars)
            return self.run_module(PROBE, task_vars)
        finally:
            self._task.args = own_args
