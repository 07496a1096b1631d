# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replaces inventory hosts and groups in a module's options with addresses. Other values cause no queries.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping, Sequence
from contextlib import closing
from typing import Any, Callable

from .._client.options import ConnectionOptions
from .._client.pool import ConnectionPool
from .._client.snapshots import ask_sentinels, watched_masters
from .._input.addresses import Entry
from .._input.inventory_names import Evidence, InventoryNames, entries_in, is_address
from .._input.lists import trimmed
from .._model.address import DEFAULT_SENTINEL_PORT, Address
from .._model.errors import FailoverError, LinkError, ServerError
from .argspec import NAMING_OPTIONS
from .read_connection import connection_options

HOST_OPTIONS = frozenset({"hosts", "avoid", "prefer"})
"""The options in which a name stands for a whole host, with all its addresses.

In the others it stands for one address.
"""


def with_addresses(
    params: Mapping[str, Any],
    names: InventoryNames,
    connect: Callable[[ConnectionOptions], ConnectionPool] = ConnectionPool,
) -> dict[str, Any]:
    """Return the module's options with inventory host and group names replaced by addresses.

    Raises:
        RefusedError: An option of the connection cannot be used.
    """
    found = dict(params)
    with closing(connect(connection_options(found))) as pool:
        evidence = Evidence(functools.partial(_sentinel_answers, pool), functools.partial(_is_known, pool))
        found["sentinels"] = names.replaced(found["sentinels"], evidence)
    if any(entry.host in names.hosts for entry in entries_in(found["sentinels"])):
        with closing(connect(connection_options(found))) as pool:
            found["sentinels"] = _sentinels_as_announced(
                pool, found["sentinels"], names, trimmed(found.get("master_name"))
            )
    with closing(connect(connection_options(found))) as pool:
        servers = functools.cache(lambda: _servers_if_known(pool, trimmed(found.get("master_name"))))
        listed = functools.cache(lambda: {host for _role, server in servers() for host in _hosts_of(pool, server)})
        nodes = functools.cache(
            lambda: {host for role, server in servers() if role != "sentinel" for host in _hosts_of(pool, server)}
        )
        evidence = Evidence(
            lambda entry: bool(_spellings(pool, entry.host) & listed()), functools.partial(_is_known, pool)
        )
        of_host = functools.partial(_all_spellings, pool)
        whole = Evidence(
            lambda entry: bool(of_host(entry.host) & listed()),
            evidence.is_known,
            of_host,
            lambda entry: bool(of_host(entry.host) & nodes()),
        )
        for option in (found.keys() & NAMING_OPTIONS) - {"sentinels"}:
            found[option] = names.replaced(found[option], whole if option in HOST_OPTIONS else evidence)
    return found


def _sentinels_as_announced(pool: ConnectionPool, sentinels: Any, names: InventoryNames, master_name: str) -> Any:
    """Replace each Sentinel's inventory name by the address under which its peers list it.

    DNS may resolve the name to a loopback or management address, and the Sentinel would then be counted twice.
    """
    try:
        of_each = ask_sentinels(pool, [master_name] if master_name else watched_masters(pool))
    except FailoverError:
        return sentinels
    views = [view for views in of_each.values() for view in views if view.reachable]
    peers = {spelling for view in views for peer in view.peers for spelling in _spellings(pool, peer.address.host)}
    working = {address for view in views for address in names.hosts.get(view.address.host, ())}

    def is_announced(entry: Entry) -> bool:
        # A name that works is never given up for an address that does not, as with a certificate for the name.
        return bool(_spellings(pool, entry.host) & peers) and (
            entry.host not in working or _sentinel_error(pool, entry) is None
        )

    return names.replaced(sentinels, Evidence(is_announced, lambda _host: True))


def _is_known(pool: ConnectionPool, host: str) -> bool:
    is_mapped = any(key == host or key.startswith(f"{host}:") for key in pool.options.address_map)
    return is_mapped or is_address(pool.resolve(host))


def _sentinel_answers(pool: ConnectionPool, entry: Entry) -> bool:
    """Return whether a Sentinel is reachable at this address. A login, TLS or command error counts as reachable."""
    return _is_known(pool, entry.host) and getattr(_sentinel_error(pool, entry), "code", "") != LinkError.code


def _sentinel_error(pool: ConnectionPool, entry: Entry) -> ServerError | None:
    try:
        pool.sentinel(Address(entry.host, entry.port or DEFAULT_SENTINEL_PORT)).query("INFO", "server")
    except ServerError as error:
        return error
    return None


def _spellings(pool: ConnectionPool, host: str) -> set[str]:
    return {host.lower(), pool.resolve(pool.options.reachable_host(host))}


def _all_spellings(pool: ConnectionPool, host: str) -> set[str]:
    """Return a host's name in lower case and all its IP addresses, after applying ``address_map``."""
    return {host.lower(), *pool.ip_addresses(pool.options.reachable_host(host))}


def locate_hosts(
    pool: ConnectionPool, addresses: Sequence[str], master_name: str
) -> tuple[list[dict[str, Any]], list[str]]:
    """Ask the Sentinels which nodes and Sentinels run on the hosts in ``addresses``.

    Return those servers as rows for the module ``locate_hosts``, and the hosts of all listed servers. If ``addresses``
    is empty, nothing is queried and both lists are empty.

    Raises:
        RefusedError: No Sentinel can be asked.
    """
    if not addresses:
        return [], []
    watched = watched_masters(pool)
    # The run itself refuses an unknown master, and lists the known ones.
    listed = _listed_servers(pool, [master_name] if master_name in watched else watched)
    spellings = {address: _all_spellings(pool, address) for address in addresses}
    servers = [
        {"role": role, "host": server.host, "port": server.port, "asked": asked}
        for role, server in sorted(listed)
        if (asked := [address for address in spellings if spellings[address] & _hosts_of(pool, server)])
    ]
    return servers, sorted({host for _role, server in listed for host in _hosts_of(pool, server)})


def _servers_if_known(pool: ConnectionPool, master_name: str) -> set[tuple[str, Address]]:
    """Return all servers that the Sentinels list, each with its role.

    Empty if they cannot be queried; the module reports that later.
    """
    try:
        return _listed_servers(pool, [master_name] if master_name else watched_masters(pool))
    except FailoverError:
        return set()


def _listed_servers(pool: ConnectionPool, master_names: Sequence[str]) -> set[tuple[str, Address]]:
    """Return all servers that the Sentinels list, each with its role."""
    of_each = ask_sentinels(pool, master_names)
    views = [view for views in of_each.values() for view in views if view.reachable]
    servers = {("replica", entry.address) for view in views for entry in view.replicas}
    servers |= {
        ("sentinel", address) for view in views for address in (view.address, *(peer.address for peer in view.peers))
    }
    return servers | {("master", view.current) for view in views if view.current}


def _hosts_of(pool: ConnectionPool, server: Address) -> set[str]:
    """Return the host of a server, by name and by each IP address."""
    return {server.host.lower(), *(endpoint.host for endpoint in pool.endpoints(server))}
