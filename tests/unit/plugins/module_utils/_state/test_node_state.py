# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The one state of a node, for each thing that can be wrong with it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.condition import Condition
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_state import node_state
from unit.builders import OM, R, S, master_entry, master_node, replica_entry, replica_node, snapshot, snapshot_with
from unit.situations import nodes, unreachable, views

DOWN = {"link_up": False}
DATA = {"db0": "keys=1"}
BGSAVE_FAILED = {"rdb_last_bgsave_status": "err"}
SPLIT = {"replid": "b" * 40, "replid2": "a" * 40, "second_offset": 901}


@pytest.mark.parametrize(
    ("changed", "condition", "cause"),
    [
        ([], "in_sync", f"follows {OM}, 0 bytes behind"),
        ([replica_node(R, link={"applied_offset": 0})], "behind", "is 1000 bytes behind the master, 500 are allowed"),
        ([replica_node(R, info=BGSAVE_FAILED)], "cannot_save", "cannot save: its last BGSAVE has failed"),
        ([replica_node(R, info=BGSAVE_FAILED, config={"save": ""})], "in_sync", "follows"),
        ([replica_node(R, info={"aof_enabled": "1", "aof_last_write_status": "err"})], "cannot_save", "append-only"),
        ([replica_node(R, link=DOWN, info={"loading": "1", "loading_loaded_bytes": "5"})], "loading", "data: 5 bytes"),
        ([replica_node(R, link={**DOWN, "sync_in_progress": True})], "syncing", "0 bytes received"),
        ([replica_node(R, link={**DOWN, "link_down_s": 7})], "link_down", f"has no link to {OM} for 7 s"),
        ([replica_node(R, link={"replid": "c" * 40})], "link_down", "replication id differs from the master"),
        ([replica_node(R, link=DOWN, role=Role("replica", 0, OM, "handshake"))], "connecting", "(handshake)"),
        ([replica_node(R, link=DOWN), master_node(password_set=True)], "cannot_log_in", "has no masterauth"),
        ([replica_node(R, link=DOWN, version=(6, 2, 9), compatible_version=(6, 2, 9))], "cannot_read_format", "6.2.9"),
        ([replica_node(R, link={**DOWN, "sync_in_progress": True}, version=(6, 2, 9))], "cannot_read_format", "6.2.9"),
        ([replica_node(R, link=DOWN, info={"loading": "1"}, version=(6, 2, 9))], "loading", "is loading"),
        ([replica_node(R, link={"master": S})], "follows_another", f"follows {S}, not the master"),
        ([replica_node(R, link={**DOWN, "master": R, "replid": "c" * 40}, info=DATA)], "follows_another", "itself"),
        ([master_node(R, link=SPLIT, info=DATA)], "second_master", "is a second master"),
        ([master_node(R, link={"replid": "c" * 40}, info=DATA)], "foreign", "another deployment"),
        ([unreachable(R, "auth", "WRONGPASS")], "no_access", "cannot be queried: WRONGPASS"),
        ([unreachable(R)], "unreachable", "but Sentinel 10.0.0.1:26379 reaches it"),
    ],
)
def test_replica_state_is_classified_with_cause(changed: list[NodeView], condition: str, cause: str) -> None:
    state = node_state(snapshot_with(*changed), R, 500)
    assert (state.condition, state.in_sync) == (condition, condition in ("in_sync", "cannot_save"))
    assert cause in state.cause


def test_second_master_with_unknown_replicas_is_classified_as_foreign() -> None:
    stranger = AttachedReplica(replace(R, host="10.9.9.9"), "online", 1000, 0)
    seen = snapshot_with(master_node(R, link={**SPLIT, "attached": (stranger,)}, info=DATA))
    assert node_state(seen, R).condition == Condition.FOREIGN


def silent_master(silence_ms: int, last_io_s: int) -> Snapshot:
    linked = replica_node(R, info={"master_last_io_seconds_ago": str(last_io_s)})
    return snapshot(views(master=master_entry(last_ok_ping_ms=silence_ms)), nodes(unreachable(OM), linked))


@pytest.mark.parametrize(
    ("silence_ms", "last_io_s", "master", "replica"),
    [
        (900, 0, "unreachable", "in_sync"),
        (6000, 5, "dead", "link_down"),
        (6000, 1, "unreachable", "in_sync"),
        (60000, 9, "unreachable", "in_sync"),
        (60000, 30, "dead", "link_down"),
    ],
)
def test_unreachable_master_counts_as_dead_unless_sentinel_or_replica_reaches_it(
    silence_ms: int, last_io_s: int, master: str, replica: str
) -> None:
    seen = silent_master(silence_ms, last_io_s)
    assert (node_state(seen, OM).condition, node_state(seen, R).condition) == (master, replica)


@pytest.mark.parametrize(("priority", "offset", "in_sync"), [(0, 990, True), (0, 1, False), (100, 990, False)])
def test_sync_state_of_unreachable_priority_0_replica_is_read_from_master(
    priority: int, offset: int, in_sync: bool
) -> None:
    master = master_node(link={"attached": (AttachedReplica(R, "online", offset, 0),)})
    seen = snapshot(views(replicas=(replica_entry(R, priority=priority),)), [master, unreachable(R)])
    state = node_state(seen, R, 500)
    assert (state.condition, state.in_sync, state.lag_bytes) == (Condition.UNREACHABLE, in_sync, 1000 - offset)


def test_loaded_bytes_count_as_progress_but_link_downtime_does_not() -> None:
    def progress(node: NodeView) -> str:
        return node_state(snapshot_with(node), R).progress

    assert len({progress(replica_node(R, info={"loading": "1", "loading_loaded_bytes": it})) for it in "12"}) == 2
    assert len({progress(replica_node(R, link={**DOWN, "link_down_s": it})) for it in (1, 2)}) == 1


@pytest.mark.parametrize(
    ("age_ms", "kind", "said"),
    [
        (300, ErrorKind.OTHER, "but Sentinel 10.0.0.1:26379 reaches it"),
        (300, ErrorKind.NO_CONTACT, "but Sentinel 10.0.0.1:26379 reached it just before"),
        (
            2400,
            ErrorKind.NO_CONTACT,
            "and Sentinel 10.0.0.1:26379 has had no answer from it for 2 s or more, but does not see it down yet",
        ),
    ],
)
def test_unreachable_master_message_says_when_sentinel_last_reached_it(age_ms: int, kind: ErrorKind, said: str) -> None:
    seen = snapshot(
        views(master=master_entry(last_ok_ping_ms=age_ms)), nodes(replace(unreachable(OM), error_kind=kind))
    )
    assert node_state(seen, OM).cause.endswith(said)


@pytest.mark.parametrize(("lost", "said"), [(R, f"it replicates from node {OM}"), (OM, f"replica {R} reaches it")])
def test_node_that_only_another_node_reaches_is_described_by_the_direction_of_their_link(lost, said: str) -> None:
    master = master_node(link={"attached": (AttachedReplica(R, "online", 1000, 0),)})
    answering = [it for it in (master, replica_node(R, info={"master_last_io_seconds_ago": "0"})) if it.address != lost]
    silent = views(master=master_entry(last_ok_ping_ms=9000), replicas=(replica_entry(R, last_ok_ping_ms=9000),))
    assert node_state(snapshot(silent, [*answering, unreachable(lost)]), lost).cause.endswith(said)
