# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Assigns servers to inventory hosts, also where several hosts have the same address.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from ..._common.host_match import hosts_of


@dataclass(frozen=True)
class Machines:
    """What the inventory says about the machines.

    Attributes:
        hosts: Inventory host -> its addresses, as ``host_addresses`` returns them.
        named: The hosts to maintain.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host. Either the two are one
            machine, or the other host forwards a port. The inventory does not say which.
    """

    hosts: Mapping[str, Iterable[str]]
    named: Sequence[str]
    shared: Mapping[str, Iterable[str]]

    def assign(self, servers: Sequence[str]) -> dict[str, str]:
        """Map the nodes, or the Sentinels, of one master to their inventory hosts; to "" if no host has the address.

        If a machine has several names, one that is to be maintained gets its servers. A shared ``ansible_host`` counts
        for a host that has none of ``servers`` at its other addresses.
        """
        owners = {server: hosts_of(server, self.hosts) for server in servers}
        with_server = {host for hosts in owners.values() for host in hosts}
        found = {}
        for server in servers:
            hosts = [*owners[server], *(host for host in hosts_of(server, self.shared) if host not in with_server)]
            found[server] = min(hosts, key=lambda host: host not in self.named, default="")
        return found

    def aliases(self, host: str, node_hosts: Collection[str]) -> tuple[str, ...]:
        """Return the other inventory hosts that may be the same machine as ``host``.

        ``node_hosts`` has the hosts of all nodes of one master. If they are all reached through one address, that is a
        gateway and not their machine.
        """
        others = (other for other in self.hosts if other != host and self._may_be_one(host, other))
        return tuple(
            other for other in others if not all(self._may_be_one(node_host, other) for node_host in node_hosts)
        )

    def _may_be_one(self, first: str, second: str) -> bool:
        return first == second or any(
            address in (*self.hosts.get(other, ()), *self.shared.get(other, ()))
            for host, other in ((first, second), (second, first))
            for address in self.shared.get(host, ())
        )
