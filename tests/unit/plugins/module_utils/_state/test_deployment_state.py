# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who takes writes, and whether the Sentinels know it."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.deployment_state import deployment_state
from unit.builders import OM, R, S, master_entry, master_node, replica_node, snapshot, snapshot_with
from unit.situations import dead, nodes, settings, unreachable, views, with_view

DATA = {"db0": "keys=1"}
SILENT = master_entry(last_ok_ping_ms=9000)
DEMOTED = replica_node(OM, link={"master": R}, role=Role("replica", 1000, R, "connected"))
PROMOTED = master_node(R, link={"replid": "b" * 40, "replid2": "a" * 40, "second_offset": 901}, info=DATA)
FOLLOWED = {**DATA, "sync_full": "2"}

SITUATIONS: dict[str, tuple[Snapshot, str, str]] = {
    "healthy": (snapshot(), "working", f"{OM} is the master"),
    "a replica is dead": (snapshot_with(unreachable(R)), "working", f"{OM} is the master"),
    "cannot save": (
        snapshot_with(master_node(info={"rdb_last_bgsave_status": "err"})),
        "refusing_writes",
        f"The master {OM} refuses writes: its last BGSAVE has failed",
    ),
    "too few replicas": (
        snapshot_with(master_node(link={"good_replicas": 2}, config=settings(min_replicas_to_write="3"))),
        "refusing_writes",
        f"The master {OM} refuses writes: 2 of the 3 replicas",
    ),
    "failover": (
        snapshot(with_view(1, master=master_entry(flags=frozenset({"master", "failover_in_progress"})))),
        "failing_over",
        "Sentinel 10.0.0.2:26379 leads a failover",
    ),
    "cut off": (snapshot_with(unreachable(OM)), "master_unreachable", f"The master {OM} cannot be reached from here"),
    "dead": (
        snapshot(views(master=SILENT), nodes(unreachable(OM))),
        "master_dead",
        f"No node takes writes: the master {OM} does not answer (Connection refused), and no Sentinel that answers has reached it for 9 s",
    ),
    "loading": (
        snapshot_with(
            master_node(link={"replid": "c" * 40}, info={"loading": "1"}),
            *(replica_node(it, link={"link_up": False}, info=DATA) for it in (R, S)),
        ),
        "master_loading",
        f"No node takes writes: the master {OM} has restarted and is loading",
    ),
    "demoted": (
        snapshot_with(DEMOTED),
        "no_master",
        f"No master was found: the Sentinels report {OM}, which is a replica of {R}",
    ),
    "demoted, cut off": (
        snapshot_with(DEMOTED, unreachable(R)),
        "master_unreachable",
        f"The Sentinels report {OM}, a replica",
    ),
    "Sentinels reset": (
        snapshot(views(replicas=()), [DEMOTED]),
        "sentinels_wrong",
        f"{R} is a master, but the Sentinels report {OM}",
    ),
    "one Sentinel wrong": (
        snapshot(with_view(0, current=R)),
        "sentinels_wrong",
        f"{OM} is a master, but some Sentinels report {R}",
    ),
    "promoted by hand": (
        snapshot(views(master=SILENT), nodes(unreachable(OM), PROMOTED)),
        "sentinels_wrong",
        f"{R} is a master",
    ),
    "split": (snapshot_with(PROMOTED), "two_masters", f"Two nodes are masters: {OM}, {R}. The Sentinels report {OM}"),
    "power cut": (
        snapshot_with(*(master_node(it, link={"replid": it.host[-1] * 40}, info=DATA) for it in (OM, R, S))),
        "two_masters",
        "3 nodes are masters",
    ),
    "a stranger": (
        snapshot_with(master_node(info=FOLLOWED), master_node(R, link={"replid": "c" * 40}, info=DATA)),
        "working",
        f"{OM} is the master",
    ),
    "no Sentinel": (
        snapshot(map(dead, views()), []),
        "unknown",
        "No Sentinel that answers knows a master named 'mymaster'",
    ),
}


@pytest.mark.parametrize("name", SITUATIONS)
def test_deployment_state_is_classified_with_matching_headline(name: str) -> None:
    seen, situation, headline = SITUATIONS[name]
    state = deployment_state(seen)
    assert (state.situation, state.headline[: len(headline)]) == (situation, headline)
