# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the inventory host that a server runs on.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .text import listed

ADDRESS = "redis_ha_address"
"""The host variable for the address that Sentinel shows.

It is needed if that is neither the host's name nor its ``ansible_host``.
"""


def host_addresses(
    hostvars: Mapping[str, Mapping[str, Any]], servers: Iterable[str] | None = None, shared: bool = False
) -> dict[str, list[str]]:
    """Map each inventory host to the names and addresses that Sentinel may report for it, most reliable first.

    An ``ansible_host`` may be a port forward on another machine. So a host that has a ``redis_ha_address`` does not get
    an ``ansible_host`` that is the address of another host.

    Args:
        hostvars: The variables of each host of the inventory.
        servers: If given, only the hosts that these ``host:port`` name are looked at.
        shared: Return only the ``ansible_host`` of each such host, if another host has it as any of its addresses. It
            need not be a port forward: the two hosts may be one machine.
    """
    named = None if servers is None else {server.rpartition(":")[0] for server in servers}
    hosts = {str(name): hostvars[name] for name in hostvars if named is None or name in named}
    announced = {name: listed(values.get(ADDRESS)) for name, values in hosts.items()}
    ssh = {name: listed(values.get("ansible_host")) for name, values in hosts.items()}
    own = {name: announced[name] or ssh[name] for name in hosts}
    taken = {address for name in hosts for address in (*own[name], name)}
    if shared:
        logins = Counter(address for addresses in ssh.values() for address in addresses)
        extra = {name: [it for it in ssh[name] if it not in (*own[name], name)] for name in hosts}
        found = {name: [it for it in extra[name] if it in taken or logins[it] > 1] for name in hosts}
        return {name: addresses for name, addresses in found.items() if addresses}
    return {
        name: list(dict.fromkeys([*own[name], *(address for address in ssh[name] if address not in taken), name]))
        for name in hosts
    }


def host_part(address: str) -> str:
    """Return the host of ``host:port`` in the form in which hosts are compared: without brackets, in lower case."""
    return address.rpartition(":")[0].strip("[]").lower()


def hosts_of(address: str, hosts: Mapping[str, Iterable[str]]) -> list[str]:
    """Return the inventory hosts that have the address of a server.

    More than one is a mistake, or a machine with several names.

    Args:
        address: The server as ``host:port``.
        hosts: What ``host_addresses`` returned.
    """
    wanted = host_part(address)
    return [name for name, known in hosts.items() if wanted in {text.strip("[]").lower() for text in known}]


def host_of(address: str, hosts: Mapping[str, Iterable[str]]) -> str:
    """Return the first inventory host that has the address of the server ``host:port``, or "" if none has.

    ``hosts`` is the result of :func:`host_addresses`.
    """
    return next(iter(hosts_of(address, hosts)), "")


def as_listed(address: str, servers: Collection[str], hosts: Mapping[str, Iterable[str]]) -> str:
    """Translate ``inventory_name:port`` to the matching address in ``servers``, the addresses that Sentinel reports.

    Return ``address`` unchanged if it is already in ``servers`` or matches none. ``hosts`` is the result of
    :func:`host_addresses`.
    """
    name, _colon, port = address.rpartition(":")
    on_port = [server for server in servers if server.endswith(f":{port}")]
    # The order of the host's addresses decides, so redis_ha_address wins over ansible_host.
    meant = (server for known in hosts.get(name, ()) for server in on_port if hosts_of(server, {name: [known]}))
    return address if address in servers else next(meant, address)
