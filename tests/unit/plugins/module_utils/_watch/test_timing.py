# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When each part of an automatic failover came about, computed from what was seen of it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import parse_event
from ansible_collections.redis_ha.sentinel.plugins.module_utils._watch.timing import (
    RETURN_WITHIN_S,
    LastAnswer,
    NodeSample,
    Watched,
    WatchState,
    figures_ms,
    is_write_pause_worth_watching,
    missing_bytes,
    new_master,
    stopped_s,
    timeline_of,
    verdict,
    writable_s,
    write_gap_ms,
)

OLD, NEW, OTHER = (Address("192.0.2.21", 6379), Address("192.0.2.22", 6379), Address("192.0.2.23", 6379))
S1, S2 = Address("192.0.2.11", 26379), Address("192.0.2.12", 26379)
ABOUT = f"master shop {OLD.host} {OLD.port}"


def follows(at_s: float, master: Address, link_up: bool = True) -> NodeSample:
    return NodeSample(at_s, True, False, master, link_up)


def whole() -> Watched:
    """A whole failover. The old master is silent from 10.0 s on. All replicas follow the new one at 16.6 s."""
    return Watched(
        master_name="shop",
        old_master=OLD,
        began_s=9.0,
        states={
            OLD: (NodeSample(9.0, True, True), NodeSample(10.0, False)),
            NEW: (follows(9.0, OLD), NodeSample(15.5, True, True)),
            OTHER: (follows(9.0, OLD), follows(16.5, NEW, False), follows(16.6, NEW)),
        },
        last_answers={OLD: LastAnswer(10.0, 700), NEW: LastAnswer(17.0, 690), OTHER: LastAnswer(17.0, 690)},
        named={S1: ((9.0, OLD), (16.0, NEW)), S2: ((9.0, OLD), (16.4, NEW))},
        events=(
            (S1, 9.5, parse_event("+sdown", f"slave x {OTHER.host} {OTHER.port} @ shop {OLD.host} {OLD.port}")),
            (S1, 15.0, parse_event("+sdown", "master cart 192.0.2.31 6379")),
            (S2, 15.1, parse_event("+sdown", ABOUT)),
            (S1, 15.2, parse_event("+sdown", ABOUT)),
            (S1, 15.3, parse_event("+odown", f"{ABOUT} #quorum 2/2")),
            (S1, 15.4, parse_event("+elected-leader", ABOUT)),
        ),
        replid_ended_at=680,
        waited_for=frozenset({NEW, OTHER}),
        asked=frozenset({S1, S2}),
    )


def pause_ms(seen: Watched) -> float | None:
    return write_gap_ms(figures_ms(seen, 10.0), 10.0, writable_s(seen, new_master(seen)))


def lacking_replicas(*later: NodeSample) -> Watched:
    """A whole failover to a master whose ``min-replicas-to-write`` is not met at first."""
    rows = (follows(9.0, OLD), NodeSample(15.5, True, True, lacks_replicas=True), *later)
    return replace(whole(), states={**whole().states, NEW: rows})


@pytest.mark.parametrize(("met_s", "expected_ms"), [(16.0, 6400.0), (26.0, 16000.0)])
def test_the_write_pause_lasts_until_the_new_master_accepts_writes(met_s: float, expected_ms: float) -> None:
    seen = lacking_replicas(NodeSample(met_s, True, True))
    assert pause_ms(seen) == expected_ms
    assert not is_write_pause_worth_watching(seen, NEW, 0.0)


def test_watch_finishes_without_write_gap_value_if_new_master_still_refuses_writes() -> None:
    assert pause_ms(lacking_replicas()) is None
    assert verdict(lacking_replicas(), 17.0, 60, 300) == WatchState.DONE


def test_watch_of_ongoing_write_outage_is_extended_only_if_old_master_returns() -> None:
    away = lacking_replicas()
    back = replace(away, states={**away.states, OLD: (*away.states[OLD], follows(18.0, NEW, False))})
    assert is_write_pause_worth_watching(away, NEW, RETURN_WITHIN_S - 1)
    assert not is_write_pause_worth_watching(away, NEW, RETURN_WITHIN_S)
    assert is_write_pause_worth_watching(back, NEW, RETURN_WITHIN_S)


def test_failover_phases_are_timed_from_last_reply_of_old_master() -> None:
    assert figures_ms(whole(), 10.0) == {
        "detected": 5100.0,
        "agreed": 5300.0,
        "elected": 5400.0,
        "promoted": 5500.0,
        "named": 6400.0,
        "followed": 6600.0,
    }
    assert pause_ms(whole()) == 6400.0
    assert verdict(whole(), 17.0, 60, 300) == WatchState.DONE


def test_unfinished_failover_phases_have_no_timing() -> None:
    late = replace(whole(), named={S1: ((9.0, OLD), (16.0, NEW)), S2: ((9.0, OLD),)})
    assert set(figures_ms(late, 10.0)) == {"detected", "agreed", "elected"}
    assert new_master(late) is None
    assert pause_ms(late) is None


def test_replica_reconnect_time_ignores_link_that_dropped_again() -> None:
    rows = (*whole().states[OTHER], follows(16.7, NEW, False), follows(16.9, NEW))
    again = replace(whole(), states={**whole().states, OTHER: rows})
    assert figures_ms(again, 10.0)["followed"] == 6900.0
    lost = replace(whole(), states={**whole().states, OTHER: rows[:-1]})
    assert "followed" not in figures_ms(lost, 10.0)


def test_sentinel_that_went_down_with_master_is_not_awaited() -> None:
    assert new_master(replace(whole(), named={**whole().named, S2: ((9.0, OLD),)}, asked=frozenset({S1}))) == NEW


ANSWERING = replace(whole(), states={OLD: (NodeSample(9.0, True, True),)}, named={}, events=())
SILENT = replace(ANSWERING, states={OLD: (NodeSample(9.0, True, True), NodeSample(10.0, False))})
BACK = replace(ANSWERING, states={OLD: (*SILENT.states[OLD], NodeSample(12.0, True, True))})
BACK_AFTERWARDS = replace(whole(), states={**whole().states, OLD: (*whole().states[OLD], follows(16.9, NEW))})


@pytest.mark.parametrize(
    ("seen", "now_s", "expected"),
    [
        (ANSWERING, 20.0, WatchState.WAIT),
        (ANSWERING, 70.0, WatchState.NOT_STOPPED),
        (SILENT, 70.0, WatchState.WAIT),
        (SILENT, 311.0, WatchState.TIMED_OUT),
        (BACK, 13.0, WatchState.CAME_BACK),
        (BACK_AFTERWARDS, 17.0, WatchState.DONE),
    ],
    ids=["answers", "never stops", "silent", "nobody moves it", "back before anybody moved it", "back as a replica"],
)
def test_watch_state_reflects_master_outage_return_and_timeouts(seen: Watched, now_s: float, expected: str) -> None:
    assert verdict(seen, now_s, 60, 300) == expected


def test_master_stop_time_is_last_reply_before_outage() -> None:
    assert stopped_s(ANSWERING) is None
    assert stopped_s(whole()) == 10.0


def test_master_stop_time_ignores_later_outage_as_replica() -> None:
    """A replica that drops its old data for a full synchronization may be silent for seconds."""
    again = (*BACK_AFTERWARDS.states[OLD], NodeSample(17.0, False))
    assert stopped_s(replace(BACK_AFTERWARDS, states={**BACK_AFTERWARDS.states, OLD: again})) == 10.0


def test_lost_bytes_are_computed_only_if_promotion_offset_is_known() -> None:
    assert missing_bytes(whole()) == 20
    assert missing_bytes(replace(whole(), replid_ended_at=705)) == 0
    assert missing_bytes(replace(whole(), replid_ended_at=None)) is None


def test_timeline_is_chronological_and_excludes_other_masters() -> None:
    told = timeline_of(whole(), 10.0)
    assert [row["at_ms"] for row in told] == sorted(row["at_ms"] for row in told)
    assert told[0] == {"at_ms": 0.0, "who": f"node {OLD}", "what": "does not answer"}
    assert {"at_ms": 5500.0, "who": f"node {NEW}", "what": "is master"} in told
    assert not any("cart" in row["what"] for row in told)
