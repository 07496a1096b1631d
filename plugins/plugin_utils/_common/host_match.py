# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the inventory host that a server runs on.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, Callable

from ...module_utils._input.inventory_names import is_address
from ...module_utils._model.abridged import abridged
from .text import listed

ADDRESS = "redis_ha_address"
"""The host variable for the address that Sentinel shows.

It is needed if that is neither the host's name nor its ``ansible_host``.
"""
SSH_PORT = "22"
LOOPBACK_HOSTS = frozenset({"127.0.0.1", "::1", "localhost"})

LookUp = Callable[[Sequence[str]], Mapping[str, Sequence[str]]]
"""A function that maps host names to their IP addresses, and leaves out those that it cannot resolve."""


def no_dns(_names: Sequence[str]) -> dict[str, list[str]]:
    """Resolve no name."""
    return {}


def host_addresses(
    hostvars: Mapping[str, Mapping[str, Any]], servers: Iterable[str] | None = None, shared: bool = False
) -> dict[str, list[str]]:
    """Map each inventory host to the names and addresses that Sentinel may report for it, most reliable first.

    An ``ansible_host`` may be a port forward on another machine. So a host that has a ``redis_ha_address`` does not get
    an ``ansible_host`` that is the address of another host.

    Args:
        hostvars: The variables of each host of the inventory.
        servers: If given, only the hosts that these ``host:port`` name are looked at.
        shared: Return only the ``ansible_host`` of each such host, if another host has it as any of its addresses, and
            its SSH port does not show a port forward. The two hosts may then be one machine.
    """
    named = None if servers is None else {server.rpartition(":")[0] for server in servers}
    hosts = {str(name): hostvars[name] for name in hostvars if named is None or name in named}
    announced = {name: listed(values.get(ADDRESS)) for name, values in hosts.items()}
    ssh = {name: listed(values.get("ansible_host")) for name, values in hosts.items()}
    own = {name: announced[name] or ssh[name] for name in hosts}
    taken = {address for name in hosts for address in (*own[name], name)}
    if shared:
        return _shared_logins(hosts, {name: [*own[name], name] for name in hosts}, ssh)
    return {
        name: list(dict.fromkeys([*own[name], *(address for address in ssh[name] if address not in taken), name]))
        for name in hosts
    }


def resolved_hosts(
    hosts: Mapping[str, Sequence[str]], servers: Iterable[str], look_up: LookUp
) -> dict[str, tuple[str, ...]]:
    """Return the inventory hosts on which only DNS finds one of ``servers``, each with that server's address added.

    Only a host's most reliable address is resolved: if it has an ``ansible_host``, its name may belong to another
    machine in DNS. Nor does 127.0.0.1 count, which means the controller here and the server's own host to Sentinel.

    Args:
        hosts: What ``host_addresses`` returned. Their names are looked up in this order.
        servers: The servers as ``host:port``.
        look_up: Asks DNS.
    """
    places = sorted({host_part(server) for server in servers} - LOOPBACK_HOSTS)
    own = {host: known[0].strip("[]").lower() for host, known in hosts.items() if known and places}
    names = [
        name for name in dict.fromkeys([*places, *own.values()]) if not (is_address(name) or name in LOOPBACK_HOSTS)
    ]
    found = look_up(names) if names and own else {}
    ips = {name: {name, *found.get(name, ())} - LOOPBACK_HOSTS for name in (*places, *own.values())}
    more = {host: [place for place in places if place != name and ips[place] & ips[name]] for host, name in own.items()}
    return {host: (*hosts[host], *more[host]) for host in own if more[host]}


def _shared_logins(
    hostvars: Mapping[str, Mapping[str, Any]], own: Mapping[str, list[str]], ssh: Mapping[str, Iterable[str]]
) -> dict[str, list[str]]:
    """Return the addresses in ``ssh`` that are not a host's ``own``, and may make it one machine with another host."""
    users: dict[str, set[str]] = {}
    for name in hostvars:
        for address in (*own[name], *ssh[name]):
            users.setdefault(address, set()).add(name)
    port_of = functools.cache(lambda name: ssh_port(hostvars[name].get))
    found: dict[str, list[str]] = {}
    for address, names in users.items():
        logins = {name for name in names if len(names) > 1 and address not in own[name]}
        forwarded = {name for name in logins if is_port_forward(port_of(name), map(port_of, names - {name}))}
        if len(names - forwarded) > 1:
            for name in sorted(logins - forwarded):
                found.setdefault(name, []).append(address)
    return found


def ssh_port(variable: Callable[[str], object]) -> str:
    """Return the SSH port that the inventory gives a host. ``variable`` returns the value of one of its variables."""
    return str(variable("ansible_ssh_port") or variable("ansible_port") or SSH_PORT)


def is_port_forward(port: str, other_ports: Iterable[str]) -> bool:
    """Return whether a host's SSH port shows that its ``ansible_host`` is another machine, which forwards that port.

    ``other_ports`` are those of the other hosts with that address. Without any, the host may just use an unusual port.
    """
    if port == SSH_PORT:
        return False
    others = set(other_ports)
    return bool(others) and port not in others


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


def beyond_limit(hosts: Sequence[str]) -> str:
    """Return the warning for a run that may promote or demote nodes on ``hosts``, which ``--limit`` leaves out."""
    return f"--limit only selects the deployment. It does not keep the nodes on {abridged(hosts)} from changing roles."
