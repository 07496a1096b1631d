# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the nodes and Sentinels on the hosts that the user names.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from .._model.address import Address
from .._model.finding import CRITICAL, Check, refuse
from .._model.snapshot import Snapshot

NAME_THE_HOST = (
    "Name the host as Sentinel shows it, or use a host of the inventory (-i) whose ansible_host or redis_ha_address "
    "is one of the hosts listed here."
)


def servers_on(snapshot: Snapshot, hosts: Iterable[str]) -> list[Address]:
    """Return the nodes and Sentinels of a master that are on one of these hosts."""
    wanted = tuple(hosts)
    return [address for address in snapshot.servers if snapshot.on_host(address, wanted)]


def require_known_hosts(snapshots: Collection[Snapshot], hosts: Sequence[str], option: str) -> tuple[str, ...]:
    """Fail unless one of ``hosts`` runs a node or Sentinel. Return the hosts that run neither.

    One match is enough, because the caller may pass all addresses of a single host. ``option`` is the name to show in
    the error.

    Raises:
        RefusedError: No host has a server. After a typo, the user might otherwise shut down an undrained host.
    """
    unknown = tuple(host for host in hosts if not any(servers_on(snapshot, (host,)) for snapshot in snapshots))
    if not snapshots or not hosts or len(unknown) < len(hosts):
        return unknown
    known = sorted({address.host for snapshot in snapshots for address in snapshot.servers})
    masters = next(iter(snapshots)).master_name if len(snapshots) == 1 else f"the {len(snapshots)} masters"
    raise refuse(
        [
            Check(
                "hosts_unknown",
                CRITICAL,
                f"{option}: no server of {masters} is on {', '.join(hosts)}; the servers are on {', '.join(known)}",
                NAME_THE_HOST,
            )
        ]
    )
