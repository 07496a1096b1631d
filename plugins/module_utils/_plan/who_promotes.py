# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides who promotes the replica: the module, or Sentinel.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from .._model.address import Address
from .._model.errors import failure
from .._model.hello import NoRoute, routes_to
from .._model.request import Request
from .._model.snapshot import SentinelView, Snapshot
from .._model.strategy import PromotedBy, Promoter


def find_promoter(
    snapshot: Snapshot,
    request: Request,
    candidate: Address,
    leaders: list[SentinelView],
    unsubscribed: Collection[Address],
) -> Promoter:
    """Decide whether the module or Sentinel promotes the replica ``candidate``, and enforce the ``promotion`` option.

    ``leaders`` are the Sentinels that could run the failover, and ``unsubscribed`` those whose events we cannot
    receive.

    Raises:
        RefusedError: The caller wants the module to promote, and the module cannot.
    """
    addresses = [view.address for view in leaders]
    promoter = choose_promoter(snapshot, candidate, addresses, request.promotion, unsubscribed)
    if request.promotion == PromotedBy.MODULE and promoter.by != PromotedBy.MODULE:
        raise failure("news_closed", f"the module cannot tell the Sentinels of a promotion: {promoter.reason}")
    return promoter


def choose_promoter(
    snapshot: Snapshot,
    candidate: Address,
    leaders: Sequence[Address],
    wish: str,
    unsubscribed: Collection[Address] = (),
) -> Promoter:
    """Decide whether the module promotes the replica and notifies the Sentinels, or leaves both to Sentinel.

    Args:
        snapshot: The state of all Sentinels and nodes.
        candidate: The replica to promote.
        leaders: The Sentinels that could run the failover, in the order in which the user listed them.
        wish: The ``promotion`` option: ``auto``, ``program`` (this module) or ``sentinel``.
        unsubscribed: Sentinels that send us no events. The epoch of their failover could not be read.

    Returns:
        Who promotes, and why. This is Sentinel whenever the module cannot promote, even if ``wish`` is ``program``.
    """
    # The first Sentinel leads last: redis-py asks it for SENTINEL MASTERS, where a leader shows the old address until
    # its failover is over.
    by_sentinel = (*leaders[1:], *leaders[:1]) if leaders[:1] == [snapshot.sentinels[0].address] else tuple(leaders)
    if wish == PromotedBy.SENTINEL:
        return Promoter(PromotedBy.SENTINEL, "promotion: sentinel is set", by_sentinel)
    scripted = scripted_sentinels(snapshot)
    if scripted and wish != PromotedBy.MODULE:
        reason = (
            f"Sentinel {scripted[0]} has a client-reconfig-script, which gets the role argument 'leader' only if"
            " Sentinel promotes"
        )
        return Promoter(PromotedBy.SENTINEL, reason, by_sentinel)
    closed = ""
    for leader in leaders:
        closed = _closed(snapshot, candidate, leader, unsubscribed)
        if not closed:
            first = [leader, *(other for other in leaders if other != leader)]
            eligible = tuple(other for other in first if not _closed(snapshot, candidate, other, unsubscribed))
            return Promoter(PromotedBy.MODULE, f"the module can notify Sentinel {leader} and the others", eligible)
    return Promoter(PromotedBy.SENTINEL, closed or "no Sentinel is eligible to lead the failover", by_sentinel)


def scripted_sentinels(snapshot: Snapshot) -> list[Address]:
    """Return the Sentinels that have a ``client-reconfig-script`` for this master."""
    return [
        view.address for view in snapshot.monitoring_sentinels if view.master and view.master.client_reconfig_script
    ]


def _closed(snapshot: Snapshot, candidate: Address, leader: Address, unsubscribed: Collection[Address]) -> str:
    """Explain why the module could not announce ``candidate`` as the new master in a failover led by ``leader``.

    Return an empty string if it could. The announcement is a hello message, which every reachable Sentinel must get.
    """
    routes = routes_to(snapshot, candidate, leader)
    closed = next((route.message for route in routes.values() if isinstance(route, NoRoute)), "")
    if leader not in unsubscribed:
        return closed
    return (
        f"the module could not subscribe to the events of Sentinel {leader}, so it cannot read the epoch of a failover"
        + (closed and f"; and {closed}")
    )
