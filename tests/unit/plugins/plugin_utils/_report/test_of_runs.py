# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reports of whole runs in the model. They are made from the module's own timeline, and must show what was true in the model."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.lanes import (
    MASTER,
    REPLICA,
    STOPPED,
    Trace,
    trace,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import ParsedRun, read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.render import render
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.sequence import sequence_diagram
from unit.builders import L0, L1, NAME, OM, R
from unit.faults import Fault
from unit.runs import masters, run
from unit.world import World


def reported(world: World, **request: Any) -> tuple[ParsedRun, Trace]:
    told = read_run(run(world, **request), master_name=NAME)
    traced = trace(told)
    assert traced is not None
    return told, traced


def states(traced: Trace, address: Address) -> list[str]:
    lane = traced.lane(str(address))
    assert lane is not None
    return [segment.state for segment in lane.segments]


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_switchover_report_shows_role_changes_and_write_pause(promotion: str) -> None:
    world = World(1)
    told, traced = reported(world, promotion=promotion)
    assert states(traced, OM)[0] == MASTER
    assert STOPPED in states(traced, OM)
    assert states(traced, R)[-1] == MASTER
    assert masters(world) == [R]
    (stop,) = traced.stops
    assert stop.end_ms is not None
    assert stop.end_ms - stop.start_ms == pytest.approx(told.write_gap_ms, abs=0.3)
    assert told.moved
    assert sequence_diagram(told, traced).messages


def test_report_of_rolled_back_failover_shows_aborted_without_promotion() -> None:
    world = World(1)
    world.faults.append(Fault("refuse", f"SENTINEL FAILOVER {NAME}", times=9, error="NOGOODSLAVE none"))
    told, traced = reported(world)
    assert masters(world) == [OM]
    assert states(traced, OM) == [MASTER, STOPPED, REPLICA], "it is the master again where the run ends"
    assert MASTER not in states(traced, R)
    assert not told.moved
    assert told.outcome == "aborted"


def test_report_of_catch_up_timeout_shows_ended_write_pause_and_no_switchover() -> None:
    world = World(1)
    world.faults.append(Fault("run", "CLIENT PAUSE 1250", OM, action=lambda: setattr(world.nodes[R], "stuck", True)))
    told, traced = reported(world, catch_up_timeout_s=0.5)
    (stop,) = traced.stops
    assert stop.end_ms is not None
    assert 500 <= stop.end_ms - stop.start_ms <= 600
    assert states(traced, OM) == [MASTER, STOPPED]
    assert set(states(traced, R)) <= {REPLICA}
    assert not told.moved


def leader_dies(world: World) -> None:
    world.faults.append(Fault("die_before", "PUBLISH __sentinel__:hello 10.0.0.", L0))


def rival_begins(world: World) -> None:
    world.faults.append(Fault("run", "CLIENT PAUSE 1250", OM, action=lambda: world.start_failover(world.sentinels[L1])))


@pytest.mark.parametrize("disturb", [leader_dies, rival_begins])
def test_report_renders_after_leader_sentinel_crash_or_concurrent_failover(disturb: Callable[[World], None]) -> None:
    world = World(1)
    disturb(world)
    told, _traced = reported(world)
    pages = render(told)
    assert "<svg" in pages.html
    assert pages.markdown.startswith("#")
    assert str(OM) in pages.markdown


def test_announcement_without_promotion_is_not_reported_as_switchover() -> None:
    world = World(1)
    world.faults.append(Fault("refuse", "REPLICAOF NO ONE", R, alone=True, times=9))
    result = run(world, target=R)
    assert "announced" in [entry["kind"] for entry in result["timeline"]]
    assert (result["outcome"], read_run(result).moved) == ("aborted", False)
