# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out which server is meant when another host names a loopback address. That is never a server on this host.

For example, a Sentinel on the master's host monitors 127.0.0.1:6379, and the controller has a Redis of its own there.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from .._model.address import Address
from .._model.snapshot import SentinelView, is_loopback
from .connection import Client
from .pool import ConnectionPool


def locate_listed(pool: ConnectionPool, views: Sequence[SentinelView]) -> None:
    """Tell the pool where the servers are that these Sentinels list at loopback addresses.

    Sentinels on several hosts may list the same address. One that has it as the master decides, then one that has had
    an answer from it, then one on this host.
    """
    rows = [(view, row) for view in views for row in (view.master, *view.replicas, *view.peers) if row]
    doubtful = [(view, row) for view, row in rows if _may_be_elsewhere(pool, row.address)]
    here = {view.address for view in views if doubtful and _is_here(pool, pool.sentinel(view.address))}
    real = {row.run_id: row.address for _view, row in rows if row.run_id and not is_loopback(row.address.host)}
    real |= {view.run_id: view.address for view in views if view.run_id and not is_loopback(view.address.host)}
    for view, row in sorted(
        doubtful,
        key=lambda listing: (listing[1] is listing[0].master, bool(listing[1].run_id), listing[0].address in here),
    ):
        found = row.address if view.address in here else real.get(row.run_id)
        pool.loopbacks[row.address] = found or Address(pool.resolve(view.address.host), row.address.port)


def unlocated_peers(pool: ConnectionPool, views: Sequence[SentinelView]) -> list[SentinelView]:
    """Return the Sentinels that cannot be asked, because their peers know them by an address that leads to themselves.

    A Sentinel announces 127.0.0.1 if it monitors that address, and has no ``announce-ip``.
    """
    known = {view.run_id for view in views}
    addresses = {
        peer.address
        for view in views
        for peer in view.peers
        if peer.run_id not in known and pool.loopbacks.get(peer.address, peer.address) != peer.address
        if any(
            pool.endpoint(peer.address) == pool.endpoint(other.address) and other.address != peer.address
            for other in views
        )
    }
    why = "its peers know it only by this loopback address; give it a sentinel announce-ip"
    return [SentinelView(address, why, "unreachable") for address in sorted(addresses)]


def locate_linked(pool: ConnectionPool, node: Address, links: Iterable[Address]) -> None:
    """Tell the pool where the loopback addresses lead that a node shows as its master or as its replicas."""
    for address in links:
        if _may_be_elsewhere(pool, address) and not is_loopback(node.host) and not _is_here(pool, pool.node(node)):
            pool.loopbacks.setdefault(address, Address(node.host, address.port))


def real_addresses_first(pool: ConnectionPool, addresses: Sequence[Address]) -> list[Address]:
    """Order the addresses of a deployment's nodes so that each node is known by one that other hosts can use.

    A deployment that lives wholly on loopback keeps its addresses.
    """
    real = [address for address in addresses if not is_loopback(address.host)]
    return [
        *real,
        *(
            pool.loopbacks.get(address, address) if real else address
            for address in addresses
            if is_loopback(address.host)
        ),
    ]


def _may_be_elsewhere(pool: ConnectionPool, address: Address) -> bool:
    """Return whether this is a loopback address about which the options say nothing."""
    options = pool.options
    return is_loopback(address.host) and options.reachable(address) == address and address not in options.sentinels


def _is_here(pool: ConnectionPool, client: Client) -> bool:
    return is_loopback(pool.endpoint(client.address).host) or client.is_local
