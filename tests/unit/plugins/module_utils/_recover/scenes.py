# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the evidence of a recovery, for tables in which one condition decides each row."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import (
    parse_master_entry,
    parse_replica_entries,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, SentinelView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.evidence import Compared, Evidence
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.key_comparison import (
    KeyComparison,
    KeyDifference,
)
from unit.plugins.module_utils._recover.test_choice import PROMOTED, A

GONE = Address("192.0.2.9", 6379)
"""A node that answers in no scene."""
LOADED = {"rdb_last_load_keys_loaded": 5}
RESUMED = PROMOTED | LOADED
"""A master that has restarted from a snapshot of offset 100, and so has a new replication id."""
UNWRITTEN = {"rdb_changes_since_last_save": 0, "rdb_saves": 0, **PROMOTED}
"""A node with the replication id of a promoted master, which has had no write."""
JUST_STARTED = {"repl_backlog_active": 0}
"""A node that has had no replication link since it started."""
JUST_CUT_OFF = {"master_link_down_since_seconds": 10}
"""A replica that lost its link 40 seconds after it and its master started."""


def scene(*nodes, reports=A, lists=(), epoch=0, failing_over=False, keys=(), complete=True, own_holds=()):
    """The evidence about these nodes.

    The one Sentinel `reports` a master, or is missing if that is None, and `lists` replicas. `keys` has the counts from comparing the first node
    with the second, then with the third.
    """
    sentinels = ()
    if reports:
        flags = ["master", *["s_down"] * all(node.address != reports for node in nodes)]
        flags += ["failover_in_progress"] * failing_over
        entry = ["ip", reports.host, "port", reports.port, "flags", ",".join(flags), "config-epoch", epoch]
        replicas = parse_replica_entries([["ip", it.host, "port", it.port, "flags", "slave"] for it in lists])
        master = parse_master_entry(entry)
        sentinels = (SentinelView(Address(A.host, 26379), master=master, current=reports, replicas=replicas),)
    pairs = zip(nodes[1:], keys, strict=False)
    differences = {(nodes[0].address, other.address): KeyDifference(**counts) for other, counts in pairs}
    read = {node.address: node for node in nodes[: len(keys) + 1] if keys}
    compared = Compared(KeyComparison(tuple(read), differences, is_complete=complete), read)
    return Evidence(Snapshot("mymaster", sentinels, nodes), nodes, compared, own_holds=frozenset(own_holds))


def with_silent_servers(known):
    """The same evidence, with a further node and a further Sentinel that do not answer."""
    sentinels = (SentinelView(Address(GONE.host, 26379), error="refused"), *known.snapshot.sentinels)
    return replace(known, snapshot=Snapshot("mymaster", sentinels, (*known.nodes, NodeView(GONE, error="refused"))))


def without_uptime(node):
    return replace(node, info={name: value for name, value in node.info.items() if name != "uptime_in_seconds"})


def addresses(nodes):
    return [node.address for node in nodes]
