# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resolves ambiguous option values, such as a target without a port, by querying the Sentinels if necessary.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.sentinels import check_master_known, check_sentinels_reachable
from .._client.pool import ConnectionPool
from .._client.snapshots import take_snapshot, watched_masters
from .._input.lists import words
from .._model.address import Address
from .._model.finding import critical, refuse
from .read_options import invalid


def find_server(pool: ConnectionPool, master_name: str, host: str) -> Address:
    """Resolve a ``target`` without a port to the only replica on that host, or to the master if no replica is there.

    Raises:
        RefusedError: No Sentinel knows the master, or the host has no node of it, or several replicas.
    """
    snapshot = take_snapshot(pool, master_name, hosts=(host,))
    if not snapshot.monitoring_sentinels:
        raise refuse(critical([*check_sentinels_reachable(snapshot, None), *check_master_known(snapshot)]))
    listed = {snapshot.identity(node.address): node.address for node in snapshot.nodes}
    there = [address for address in listed.values() if snapshot.on_host(address, (host,))]
    found = [address for address in there if not snapshot.same(address, snapshot.master_address)] or there
    if len(found) == 1:
        return found[0]
    cause = (
        f"has no port, and {len(found)} replicas of {master_name} are on that host"
        if found
        else f"is not the host of any known node of {master_name}"
    )
    choices = ", ".join(map(str, sorted(found or listed.values())))
    raise invalid(f"the target {host} {cause}: write one of {choices}")


def master_names(pool: ConnectionPool, given: tuple[str, ...]) -> tuple[str, ...]:
    """Return the given master names, with entries such as ``a b`` or ``a;b`` split into several names.

    An entry stays whole if the Sentinels monitor a master of exactly that name.

    Raises:
        RefusedError: No Sentinel answers, or an entry has separators alone.
    """
    if all(words(name) == (name,) for name in given):
        return given
    watched = watched_masters(pool)
    found = (part for name in given for part in ((name,) if name in watched else words(name) or (name,)))
    return tuple(dict.fromkeys(found))
