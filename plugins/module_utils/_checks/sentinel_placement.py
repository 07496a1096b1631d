# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether Sentinel could replace a master whose whole host has failed.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.finding import WARNING, Check, finding, ok
from .._model.identity import own_nodes
from .._model.snapshot import Snapshot
from .._state.election import votes_needed
from .spec import CheckSpec

PLACEMENT = "sentinel_placement"


@CheckSpec(
    PLACEMENT,
    "No host that has or may get the master has so many Sentinels that its loss stops failover. Quiet if all nodes "
    "are on one host, or for a host with one of several Sentinels. Hosts are told apart by address.",
    before=900,
    statuses=(WARNING,),
).of_snapshot
def check_sentinel_placement(snapshot: Snapshot) -> list[Check]:
    by_host = {
        node.address.host: node.address
        for node in own_nodes(snapshot)
        if node.is_master or node.replication is None or node.replication.priority != 0
    }
    found = [check for address in by_host.values() for check in check_host_of_master(snapshot, address)]
    return found or [ok("no problem was found with how the Sentinels are spread over the nodes' hosts")]


def check_host_of_master(snapshot: Snapshot, master: Address) -> list[Check]:
    """Warn if losing this master's host would also take down too many Sentinels for a failover."""
    host = (master.host,)
    if not snapshot.monitoring_sentinels or all(snapshot.on_host(node.address, host) for node in own_nodes(snapshot)):
        return []
    # A Sentinel may have been asked on loopback. The others know its real address.
    sentinels = [snapshot.listed(view) or view.address for view in snapshot.present_sentinels]
    there = sum(snapshot.on_host(address, host) for address in sentinels)
    left, needed = len(sentinels) - there, votes_needed(snapshot)
    # If the loss of any one of several Sentinels stops failover, the check `quorum` says so.
    if left >= needed or there < min(2, len(sentinels)):
        return []
    return [
        finding(
            WARNING,
            f"with the master on {master.host}, the loss of that host stops failover: {left} of {len(sentinels)}"
            f" Sentinels would be left, and a failover needs {needed}",
            "Run at least three Sentinels, each on a host of its own (docs/guides/replace-host.md). To accept the "
            f"risk, add {PLACEMENT} to waivers.",
        )
    ]
