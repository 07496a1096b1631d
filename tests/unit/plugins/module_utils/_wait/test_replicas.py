# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How far replicas have come, and how long it is worth waiting for them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, SentinelView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.deadline import Verdict
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.replicas import (
    ReplicasWait,
    gave_up,
    replication_progress,
    unknown_master_result,
)
from unit.builders import L0, L1, L2, OM, R, S, master_entry, master_node, replica_node, sentinel_view, snapshot
from unit.situations import unreachable

LAG = 1000
SYNCING = {"link_up": False, "sync_in_progress": True}


def progress_of(node: NodeView, master: NodeView | None = None, sentinels: list[SentinelView] | None = None) -> Any:
    return replication_progress(snapshot(sentinels, [master or master_node(), node, replica_node(S)]), LAG)


def saving_for(address: Address, **info: str) -> NodeView:
    attached = (AttachedReplica(address, "wait_bgsave", 0, 0),)
    return master_node(link={"attached": attached}, info={"loading": "0", **info})


STATES: list[tuple[str, NodeView, NodeView | None, str, tuple[int | None, int | None, float | None]]] = [
    ("in_sync", replica_node(R), None, f"follows {OM}, 0 bytes behind", (None, None, None)),
    (
        "catching_up",
        replica_node(R, link={"applied_offset": 1000}),
        master_node(link={"offset": 2_001_000}),
        "is 2000000 bytes behind the master, 1000 are allowed",
        (None, None, None),
    ),
    (
        "unreachable",
        unreachable(R),
        None,
        "cannot be reached from here (Connection refused), but Sentinel 10.0.0.1:26379 reaches it",
        (None, None, None),
    ),
    ("is_master", master_node(R), None, "is a second master", (None, None, None)),
    (
        "loading",
        replica_node(R, info={"loading": "1", "loading_loaded_bytes": "250", "loading_total_bytes": "1000"}),
        None,
        "is loading its data: 250 of 1,000 bytes (25 %)",
        (250, 1000, 25.0),
    ),
    (
        "loading",
        replica_node(R, info={"loading": "0", "async_loading": "1"}),
        None,
        "is loading its data",
        (None, None, None),
    ),
    (
        "full_sync",
        replica_node(R, link={**SYNCING, "sync_read_bytes": 600, "sync_total_bytes": 800}),
        None,
        "is in a full synchronization: 600 of 800 bytes (75 %) received",
        (600, 800, 75.0),
    ),
    (
        "full_sync",
        replica_node(R, link={**SYNCING, "sync_read_bytes": 600, "sync_total_bytes": 0}),
        None,
        "is in a full synchronization: 600 bytes received",
        (600, None, None),
    ),
    (
        "full_sync",
        replica_node(R, link={**SYNCING, "sync_read_bytes": 0, "sync_total_bytes": -1, "sync_left_bytes": 5000}),
        None,
        "is in a full synchronization: 5,000 bytes left",
        (None, None, None),
    ),
    (
        "waiting_for_snapshot",
        replica_node(R, link=SYNCING),
        saving_for(R, current_save_keys_processed="3", current_save_keys_total="12"),
        "waits until the master has saved its data: 3 of 12 keys (25 %)",
        (None, None, None),
    ),
    (
        "waiting_for_snapshot",
        replica_node(R, link=SYNCING),
        saving_for(R),
        "waits until the master has saved its data",
        (None, None, None),
    ),
    (
        "full_sync",
        replica_node(R, link={**SYNCING, "sync_read_bytes": 5000, "sync_total_bytes": 0}),
        saving_for(R, current_save_keys_processed="3", current_save_keys_total="12"),
        "is in a full synchronization: 5,000 bytes received, 3 of 12 keys (25 %)",
        (5000, None, None),
    ),
    (
        "full_sync",
        replica_node(R, link={**SYNCING, "sync_read_bytes": 5000, "sync_total_bytes": 0}),
        saving_for(R),
        "is in a full synchronization: 5,000 bytes received",
        (5000, None, None),
    ),
    (
        "connecting",
        replica_node(R, role=Role("replica", 1000, OM, "handshake"), link={"link_up": False}),
        None,
        f"has no link to {OM}, and is connecting (handshake)",
        (None, None, None),
    ),
    (
        "link_down",
        replica_node(R, role=Role("replica", 1000, OM, "connect"), link={"link_up": False, "link_down_s": 7}),
        None,
        f"has no link to {OM} for 7 s",
        (None, None, None),
    ),
    (
        "link_down",
        replica_node(R, link={"replid": "e" * 40}),
        None,
        f"reports its link to {OM} as up, but its replication id differs from the master's, so the link may be dead",
        (None, None, None),
    ),
    (
        "follows_another",
        replica_node(R, link={**SYNCING, "master": S, "sync_read_bytes": 1, "sync_total_bytes": 4}),
        None,
        f"follows {S}, not the master, and is in a full synchronization: 1 of 4 bytes (25 %) received",
        (1, 4, 25.0),
    ),
]


@pytest.mark.parametrize(
    ("state", "node", "master", "detail", "amounts"), STATES, ids=lambda it: it if isinstance(it, str) else ""
)
def test_progress_reports_state_detail_and_transferred_bytes_per_replica(
    state: str,
    node: NodeView,
    master: NodeView | None,
    detail: str,
    amounts: tuple[int | None, int | None, float | None],
) -> None:
    progress = progress_of(node, master)
    row = progress.as_result()["replicas"][0]
    assert (row["host"], row["state"], row["detail"]) == (R.host, state, detail)
    assert (row["received_bytes"], row["total_bytes"], row["percent"]) == amounts
    assert row["in_sync"] is (state == "in_sync") is progress.settled
    assert bool(row["remedy"]) is (state != "in_sync")
    told = [check.detail for check in progress.unsettled if check.name == "replica_in_sync" and str(R) in check.detail]
    assert told == ([] if progress.settled else [f"replica {R} {detail}"])


def test_exempted_replica_is_reported_but_not_awaited() -> None:
    seen = snapshot(nodes=[master_node(), unreachable(R), replica_node(S)])
    progress = replication_progress(seen, LAG, [R])
    assert progress.settled
    assert progress.as_result()["replicas"][0]["excused"]


@pytest.mark.parametrize(
    ("sentinels", "master", "name", "detail"),
    [
        (
            [sentinel_view(L0), sentinel_view(L1, current=R), sentinel_view(L2)],
            master_node(),
            "master_settled",
            f"{OM} is a master, but some Sentinels report {R}",
        ),
        (
            None,
            unreachable(OM),
            "master_settled",
            f"The master {OM} cannot be reached from here (Connection refused), but Sentinel 10.0.0.1:26379 reaches it",
        ),
        (
            None,
            replica_node(OM),
            "master_settled",
            f"No master was found: the Sentinels report {OM}, which is a replica of {OM}",
        ),
        (
            [
                sentinel_view(
                    L0,
                    master=master_entry(
                        flags=frozenset({"master", "failover_in_progress"}), failover_state="reconf_slaves"
                    ),
                ),
                sentinel_view(L1),
                sentinel_view(L2),
            ],
            master_node(),
            "sentinel_agrees",
            f"Sentinel {L0}: its failover has not finished (reconf_slaves)",
        ),
        (
            [sentinel_view(L0), sentinel_view(L1, master=None, current=None), sentinel_view(L2)],
            master_node(),
            "sentinel_agrees",
            f"Sentinel {L1}: does not know this master",
        ),
    ],
)
def test_wait_also_requires_reachable_master_and_agreeing_sentinels(
    sentinels: list[SentinelView] | None, master: NodeView, name: str, detail: str
) -> None:
    unsettled = progress_of(replica_node(R), master, sentinels).unsettled
    assert (unsettled[0].name, unsettled[0].detail) == (name, detail)
    assert unsettled[0].remedy


def test_unreachable_sentinel_is_reported_but_not_awaited() -> None:
    down = SentinelView(L2, error="Connection refused", error_code="unreachable")
    progress = progress_of(replica_node(R), sentinels=[sentinel_view(L0), sentinel_view(L1), down])
    assert progress.settled
    assert [row["state"] for row in progress.sentinels] == ["agreed", "agreed", "unreachable"]


def test_wait_fails_if_no_sentinel_knows_master() -> None:
    views = [replace(sentinel_view(address), master=None, current=None) for address in (L0, L1)]
    result = replication_progress(snapshot(views, []), LAG).as_result()
    said = unknown_master_result(result)
    assert said["failed"]
    assert said["error"] == "master_unknown"
    assert said["msg"].startswith("No Sentinel that answers knows a master named 'mymaster' (Sentinel ")


# ---- the watch -----------------------------------------------------------------------------------------------------


def look(node: NodeView, master: NodeView | None = None) -> Mapping[str, Any]:
    found: Mapping[str, Any] = progress_of(node, master).as_result()
    return found


def received(read: int) -> NodeView:
    return replica_node(R, link={**SYNCING, "sync_read_bytes": read, "sync_total_bytes": 100})


def test_wait_ends_when_replicas_are_in_sync_and_logs_only_changed_state() -> None:
    watch = ReplicasWait(timeout_s=100, stall_timeout_s=10)
    assert watch.assess(5.0, look(received(0)))[0] == Verdict.WAIT
    verdict, lines = watch.assess(7.5, look(replica_node(R)))
    assert verdict == Verdict.SETTLED
    assert lines == [f"    2.5 s  {R!s:<22} {'in_sync':<20} follows {OM}, 0 bytes behind"]


def test_wait_continues_until_timeout_while_sync_makes_progress() -> None:
    watch = ReplicasWait(timeout_s=30, stall_timeout_s=10)
    verdicts = [watch.assess(float(second), look(received(second)))[0] for second in range(0, 31, 5)]
    assert verdicts == [Verdict.WAIT] * 6 + [Verdict.TIMED_OUT]


def test_wait_gives_up_after_stall_timeout_without_progress() -> None:
    watch = ReplicasWait(timeout_s=100, stall_timeout_s=10)
    verdicts = [watch.assess(float(second), look(unreachable(R)))[0] for second in (0, 5, 9, 10)]
    assert verdicts == [Verdict.WAIT, Verdict.WAIT, Verdict.WAIT, Verdict.STALLED]


def test_running_bgsave_on_master_counts_as_progress() -> None:
    watch = ReplicasWait(timeout_s=100, stall_timeout_s=10)
    for second in range(0, 60, 5):
        master = saving_for(R, rdb_current_bgsave_time_sec=str(second))
        assert watch.assess(float(second), look(replica_node(R, link=SYNCING), master))[0] == Verdict.WAIT


def test_sync_progress_is_logged_at_report_interval() -> None:
    watch = ReplicasWait(timeout_s=100, stall_timeout_s=50, report_interval_s=10)
    told = {second: watch.assess(float(second), look(received(second)))[1] for second in range(0, 31, 2)}
    assert [second for second, lines in told.items() if lines] == [0, 10, 20, 30]
    assert "20 of 100 bytes (20 %)" in told[20][0]


def test_replica_without_progress_is_still_logged_periodically() -> None:
    watch = ReplicasWait(timeout_s=100, stall_timeout_s=50)
    told = {second: watch.assess(float(second), look(unreachable(R)))[1] for second in range(6)}
    assert [second for second, lines in told.items() if lines] == [0, 2, 4]


def test_in_sync_replica_is_logged_only_once() -> None:
    watch = ReplicasWait(timeout_s=100, stall_timeout_s=50)
    told = [watch.assess(float(second), look(replica_node(R)))[1] for second in range(6)]
    assert sum(str(R) in line for lines in told for line in lines) == 1


def test_failed_wait_reports_pending_replica_and_remedy() -> None:
    said = gave_up(Verdict.STALLED, look(unreachable(R)), 12.3)
    assert (said["failed"], said["error"]) == (True, "replicas_stalled")
    assert said["msg"] == (
        f"Gave up after 12 s: no progress within stall_timeout. Not ready: replica {R}"
        f" cannot be reached from here (Connection refused), but Sentinel 10.0.0.1:26379 reaches it. {said['remedy']}"
    )
    assert said["remedy"].startswith("Check its bind")
    assert gave_up(Verdict.TIMED_OUT, look(unreachable(R)), 12.3)["error"] == "replicas_timeout"
