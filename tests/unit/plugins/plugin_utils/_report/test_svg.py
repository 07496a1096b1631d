# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The timeline, the messages and the states show only what the events say, and everything is inside its SVG."""

from __future__ import annotations

from itertools import combinations, pairwise

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import ENTRY_KINDS, EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.steps import SETTLE, STEER, STEPS, TRIGGER
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.lanes import (
    STAGES,
    Trace,
    WriteStop,
    trace,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.sequence import (
    MAX_MESSAGES,
    MESSAGES,
    NOTE,
    SequenceDiagram,
    sequence_diagram,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.sequence_svg import WIDTH, draw_sequence
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.states import state_diagram
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.timeline_svg import (
    NARROW,
    WIDE,
    Style,
    draw,
    moment,
    short_names,
    shorten,
)
from unit.report_runs import (
    ABORTED,
    EVERY_KIND,
    IN_DOUBT,
    INCOMPLETE,
    JOINED,
    LEADER,
    NEW,
    OLD,
    OTHER,
    PLAIN,
    ROLLED_BACK_RUN,
    SECOND,
    SWITCHED,
    THIRD,
    Result,
    Script,
    plan,
    replica,
)
from unit.report_shapes import SHAPES

TRIED = (
    *("switched", "plain", "coordinated", "joined", "incomplete", "unheard", "aborted", "rolled_back", "in_doubt"),
    *("hostile", "long_names", "crowded", "late"),
)


def test_every_timeline_entry_kind_has_sequence_diagram_message():
    assert set(MESSAGES) == set(ENTRY_KINDS)


def test_every_switchover_step_maps_to_timeline_stage() -> None:
    assert set(STAGES) == {step.name for step in STEPS}


def traced(result: Result) -> Trace:
    found = trace(read_run(result))
    assert found is not None
    return found


def states(result: Result, address: str) -> list[tuple[str, float]]:
    """Each state of a server, and when it began."""
    lane = traced(result).lane(address)
    assert lane is not None
    return [(segment.state, segment.start_ms) for segment in lane.segments]


def said(result: Result) -> SequenceDiagram:
    return sequence_diagram(read_run(result), traced(result))


def lines(result: Result) -> list[str]:
    sequence = said(result)
    return [f"{sequence.between(message)}: {message.full_text}" for message in sequence.messages]


# ---- lanes -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("kind", SHAPES)
def test_timeline_is_drawn_only_for_attempted_switchovers(kind: str) -> None:
    assert (trace(read_run(SHAPES[kind])) is not None) is (kind in TRIED)


@pytest.mark.parametrize("kind", TRIED)
def test_timeline_lanes_have_no_gaps_between_segments(kind: str) -> None:
    found = traced(SHAPES[kind])
    for lane in found.lanes:
        assert lane.segments[-1].end_ms == found.end_ms
        for one, other in pairwise(lane.segments):
            assert one.end_ms == other.start_ms
            assert one.state != other.state


def test_timeline_of_fenced_switchover_shows_server_states_and_write_pause() -> None:
    assert states(SWITCHED, OLD) == [("master", 0.0), ("stopped", 1036.4), ("replica", 1038.1)]
    assert states(SWITCHED, NEW) == [("replica", 0.0), ("promoting", 1039.3), ("master", 1040.2)]
    assert states(SWITCHED, OTHER) == [("replica", 0.0), ("redirected", 1050.1)]
    assert states(SWITCHED, LEADER) == [("names_old", 0.0), ("names_new", 1042.7)]
    assert states(SWITCHED, SECOND) == [("names_old", 0.0), ("names_new", 1047.3)]
    assert states(SWITCHED, THIRD) == [("names_old", 0.0), ("names_new", 1047.5)]
    found = traced(SWITCHED)
    assert found.stops == (WriteStop(1036.4, 1048.4),)
    assert found.stops[0].end_ms == pytest.approx(1036.4 + SWITCHED["write_gap_ms"])
    assert (found.zero_ms, found.agreed_ms) == (1036.4, 1048.4)
    assert [(mark.label, round(mark.at_ms - found.zero_ms, 1)) for mark in found.marks] == [
        ("fence", 0),
        ("catch up", 0.8),
        ("demote", 1.7),
        ("trigger", 2.9),
        ("promote", 3.8),
        ("announce", 7.0),
        ("agree", 12.0),
    ]


def test_timeline_shows_sentinel_that_missed_announcement_still_on_old_master() -> None:
    unheard = SHAPES["unheard"]
    assert [state for state, _at_ms in states(unheard, SECOND)] == ["names_old", "names_new"]
    assert [state for state, _at_ms in states(unheard, THIRD)] == ["names_old"]
    assert traced(unheard).stops == (WriteStop(1036.4, None),)


def test_timeline_of_fenced_switchover_never_shows_split_brain() -> None:
    for result in (SWITCHED, INCOMPLETE, ABORTED, ROLLED_BACK_RUN):
        masters = [
            segment
            for lane in traced(result).lanes
            for segment in lane.segments
            if segment.state in ("master", "stopped", "stray")
        ]
        for one in masters:
            assert all(
                other.start_ms >= one.end_ms or other.end_ms <= one.start_ms for other in masters if other != one
            )


def test_timeline_of_plain_sentinel_failover_shows_split_brain() -> None:
    assert states(PLAIN, OLD) == [("master", 0.0), ("stray", 227.1), ("replica", 10315.3)]
    assert traced(PLAIN).stops == ()


def test_timeline_of_externally_started_failover_is_built_from_sentinel_events() -> None:
    assert states(JOINED, NEW) == [("replica", 0.0), ("master", 421.7)]
    assert traced(JOINED).zero_means == "the run begins"


def test_timeline_shows_write_pause_ending_after_abort_or_rollback() -> None:
    assert states(ABORTED, OLD)[-1] == ("stopped", 10057.6)
    assert traced(ABORTED).stops == (WriteStop(10057.6, 11062.6),)
    assert states(ABORTED, OTHER) == [("replica", 0.0), ("down", 6202.2)]
    assert traced(ROLLED_BACK_RUN).stops == (WriteStop(20.3, 24.0),)


def test_timeline_of_unknown_outcome_shows_no_promotion_or_end_of_write_pause() -> None:
    assert traced(IN_DOUBT).stops == (WriteStop(20.3, None),)
    assert traced(IN_DOUBT).promoted_ms is None


def test_timeline_handles_promotion_of_unplanned_replica() -> None:
    other = Script().begin(0.5, TRIGGER).say(1, EntryKind.TRIGGERED, LEADER).say(9, EntryKind.PROMOTED, OTHER).result()
    result = {**PLAIN, "timeline": other, "new_master": {"host": "192.0.2.23", "port": 6379}}
    assert [state for state, _at_ms in states(result, NEW)] == ["replica", "promoting"]
    found = traced(result)
    assert found.promoted_ms == 9.0


def test_timeline_shows_already_down_replica_as_down_from_start() -> None:
    result = {**SWITCHED, "replicas": [replica(OTHER, following=False, excused=True)]}
    assert states(result, OTHER)[0] == ("down", 0.0)


# ---- the SVG -----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("style", [WIDE, NARROW], ids=lambda style: style.name)
@pytest.mark.parametrize("kind", TRIED)
def test_timeline_elements_stay_within_svg_bounds(kind: str, style: Style) -> None:
    svg = draw(traced(SHAPES[kind]), style)
    bars = [each for row in svg.rows for each in row.bars]
    assert bars
    for each in bars:
        assert style.names_width <= each.x <= each.x + each.width <= style.width
    for panel in svg.panels:
        assert panel.width > 20
        assert all(panel.x <= tick.x <= panel.x + panel.width for tick in panel.ticks)
        assert all(b.x - a.x > 40 for a, b in pairwise(panel.ticks))
    for one, other in pairwise(svg.panels):
        assert one.x + one.width < other.x
        assert one.end_ms == other.start_ms
    if svg.stop is not None:
        assert style.names_width <= svg.stop.x <= svg.stop.x + svg.stop.width <= style.width
    for flag in svg.flags:
        assert style.names_width <= flag.x <= flag.end_x <= style.width
        assert flag.y < svg.lanes_top


@pytest.mark.parametrize("style", [WIDE, NARROW], ids=lambda style: style.name)
@pytest.mark.parametrize("kind", TRIED)
def test_step_labels_do_not_overlap_other_labels_or_marker_lines(kind: str, style: Style) -> None:
    flags = draw(traced(SHAPES[kind]), style).flags
    for one, other in combinations(flags, 2):
        if one.y == other.y:
            assert one.end_x < other.x
        # The line of each moment begins beside its name and goes down, so it must not cross a name below.
        assert not (other.y < one.y and one.x < other.x < one.end_x)


@pytest.mark.parametrize("style", [WIDE, NARROW], ids=lambda style: style.name)
def test_zoomed_panel_labels_each_switchover_step_in_milliseconds(style: Style) -> None:
    svg = draw(traced(SWITCHED), style)
    assert [flag.label for flag in svg.flags] == [
        *("fence 0", "catch up +0.8 ms", "demote +1.7 ms", "trigger +2.9 ms", "promote +3.8 ms"),
        *("announce +7.0 ms", "agree +12 ms"),
    ]
    close_up = next(panel for panel in svg.panels if panel.close_up)
    assert close_up.end_ms - close_up.start_ms < 15
    assert all(after.x - before.x > 8 for before, after in pairwise(svg.flags))


def test_short_write_pause_is_zoomed_to_over_one_third_of_svg_width() -> None:
    """The write stop is a ninetieth of the run, and more than a third of the SVG."""
    svg = draw(traced(SWITCHED), WIDE)
    assert [panel.close_up for panel in svg.panels] == [False, True, False]
    assert SWITCHED["write_gap_ms"] / SWITCHED["timeline"][-1]["at_ms"] < 1 / 90
    assert svg.stop is not None
    assert svg.stop.width > WIDE.width / 3
    assert svg.stop.label == "write pause: 12 ms"


def test_timeline_of_short_run_has_at_most_two_panels() -> None:
    assert len(draw(traced(ROLLED_BACK_RUN), WIDE).panels) <= 2


def test_legend_lists_exactly_states_drawn_in_timeline() -> None:
    shown = {each.state for row in draw(traced(PLAIN), WIDE).rows if row.kind != "program" for each in row.bars}
    assert {item.state for item in draw(traced(PLAIN), WIDE).legend} == shown


def test_host_labels_drop_domain_unless_ambiguous() -> None:
    nodes = ["a1.x.example.com:6379", "a2.x.example.com:6379", "a2.x.example.com:26379", "[2001:db8::1]:6379"]
    assert list(short_names(nodes).values()) == ["a1:6379", "a2:6379", "a2:26379", "[2001:db8::1]:6379"]
    same = ["redis.eu.example.com:6379", "redis.us.example.com:6379"]
    assert list(short_names(same).values()) == same
    assert list(short_names([OLD, NEW]).values()) == [OLD, NEW]
    assert shorten("redis-production-node-17:6379", 16) == "redis…de-17:6379"


@pytest.mark.parametrize(("ms", "text"), [(0, "0"), (-9630.0, "\u22129.63 s"), (1.94, "+1.9 ms"), (0.01, "0")])
def test_time_offsets_are_formatted_with_sign_and_unit(ms: float, text: str) -> None:
    assert moment(ms) == text


# ---- messages and states ---------------------------------------------------------------------------------------------


def test_sequence_diagram_lists_fenced_switchover_messages_in_order() -> None:
    assert lines(SWITCHED) == [
        "this run → replica: CONFIG SET replica-priority: ranked last",
        "this run → master before: CLIENT PAUSE … WRITE",
        "master before → clients: writes wait",
        "master after → this run: has applied every write",
        "this run → master before: REPLICAOF, and the fence is lifted",
        "master before → clients: READONLY: look for the master",
        "Sentinel, leads: begins the failover",
        "this run → Sentinel, leads: SENTINEL FAILOVER",
        "this run → master after: REPLICAOF NO ONE",
        "master after → this run: ROLE: master",
        "this run → Sentinel, leads: PUBLISH hello: the new master",
        "Sentinel, leads → clients: names the new master",
        f"this run → Sentinel {SECOND}: PUBLISH hello: the new master",
        f"this run → Sentinel {THIRD}: PUBLISH hello: the new master",
        "Sentinel, leads → clients: the Sentinels report the new master",
        "this run → replica: REPLICAOF the new master",
        "this run → master before: CONFIG REWRITE, CLIENT KILL",
        "master before → clients: connections closed",
        "this run → replica: CONFIG SET replica-priority: as it was",
        "master after: the replicas follow it",
    ]


def test_sequence_diagram_shows_min_replicas_to_write_fence_as_refused_writes() -> None:
    told = lines({**SWITCHED, "plan": plan(fence="min_replicas")})
    assert "this run → master before: CONFIG SET min-replicas-to-write" in told
    assert "master before → clients: writes are refused" in told


def test_sequence_diagram_of_aborted_failover_ends_with_rollback_or_unpause() -> None:
    told = lines(ROLLED_BACK_RUN)
    assert any(line.startswith("Sentinel, leads → this run: refused: ") for line in told)
    assert told[-2] == "this run → master before: REPLICAOF NO ONE: the master again"
    assert lines(ABORTED)[-2:] == [
        "this run → master before: CLIENT UNPAUSE",
        "master before → clients: writes continue",
    ]


def test_sequence_diagram_shows_sentinel_demoting_old_master_in_plain_failover() -> None:
    assert f"Sentinel {SECOND} → master before: SLAVEOF the new master" in lines(PLAIN)


def test_sequence_diagram_shows_reachable_again_only_after_sdown() -> None:
    up = (
        Script()
        .begin(0.5, TRIGGER)
        .say(1, EntryKind.TRIGGERED, LEADER)
        .hear(f"""
            2 | {LEADER} | -sdown | master orders 192.0.2.21 6379
            3 | {LEADER} | +sdown | slave {OTHER} 192.0.2.23 6379 @ orders 192.0.2.21 6379
            4 | {LEADER} | -sdown | slave {OTHER} 192.0.2.23 6379 @ orders 192.0.2.21 6379
        """)
        .result()
    )
    assert lines({**SWITCHED, "timeline": up})[1:] == [
        f"Sentinel, leads: does not reach {OTHER}",
        f"Sentinel, leads: reaches again {OTHER}",
    ]


def many(replicas: int, sentinels: int) -> Result:
    """A switch with many replicas and Sentinels."""
    more = [f"192.0.2.{30 + number}:6379" for number in range(replicas)]
    script = Script().begin(1049.0, STEER)
    for address in more:
        script.say(1049.0, EntryKind.PRIORITY_RAISED, address)
    for number in range(sentinels):
        script.hear(f"1049.1 | 192.0.2.{60 + number}:26379 | +elected-leader | master orders 192.0.2.21 6379")
    timeline = [*SWITCHED["timeline"], *script.result()]
    return {**SWITCHED, "timeline": timeline, "replicas": [replica(it) for it in more]}


def test_sequence_diagram_merges_many_servers_into_shared_columns() -> None:
    sequence = said(many(9, 7))
    assert len(sequence.participants) <= 9
    assert [it.name for it in sequence.participants if it.key in ("replicas", "Sentinels")] == ["10 more", "9 more"]
    merged = [message.full_text for message in sequence.messages if message.times > 1]
    assert "CONFIG SET replica-priority: ranked last (9 times)" in merged


def test_long_sequence_diagram_is_truncated_with_count_of_omitted_messages() -> None:
    script = Script().begin(0.0, SETTLE)
    for number in range(100):
        script.say(float(number), EntryKind.NOT_SETTLED, OTHER, f"number {number}")
    noise = script.result()
    sequence = said({**SWITCHED, "timeline": noise + SWITCHED["timeline"]})
    assert len(sequence.messages) == MAX_MESSAGES
    assert sequence.left_out == 100 + len(lines(SWITCHED)) - MAX_MESSAGES


@pytest.mark.parametrize("kind", TRIED)
def test_sequence_arrows_stay_within_diagram_bounds(kind: str) -> None:
    diagram = draw_sequence(said(SHAPES[kind]))
    places = [column.x for column in diagram.columns]
    assert places == sorted(places)
    for arrow in diagram.arrows:
        assert 0 <= min(arrow.x, arrow.end_x) <= max(arrow.x, arrow.end_x) <= WIDTH
        assert arrow.y < diagram.height
        if arrow.kind != NOTE:
            assert arrow.x in places
            assert arrow.end_x in places
    heights = [arrow.y for arrow in diagram.arrows]
    assert all(below - above >= 20 for above, below in pairwise(heights))


def test_state_diagram_shows_switchover_states_in_order() -> None:
    gone = state_diagram(read_run(SWITCHED), traced(SWITCHED))
    assert [state.key for state in gone.outer_states] == ["Ready", "ReadyAgain"]
    assert [state.key for state in gone.inner_states] == ["WritesWait", "Demoted", "Triggered", "Promoted"]
    assert gone.promoting_ms == pytest.approx(SWITCHED["write_gap_ms"])
    assert gone.steps[-1].source == "Promoting"
    assert gone.steps[-1].text == "after 12 ms"


def test_state_diagram_ends_in_state_matching_outcome() -> None:
    ends = {
        kind: state_diagram(read_run(SHAPES[kind]), traced(SHAPES[kind])).states[-1]
        for kind in TRIED
        if kind in EVERY_KIND
    }
    assert {kind: (state.key, state.title) for kind, state in ends.items()} == {
        "switched": ("ReadyAgain", "Ready"),
        "plain": ("ReadyAgain", "Ready"),
        "coordinated": ("ReadyAgain", "Ready"),
        "joined": ("ReadyAgain", "Ready"),
        "incomplete": ("ReadyAgain", "Ready, work left"),
        "unheard": ("ReadyAgain", "Ready, work left"),
        "aborted": ("NotMoved", "Not moved"),
        "rolled_back": ("NotMoved", "Not moved"),
        "in_doubt": ("NotKnown", "Not known"),
    }
