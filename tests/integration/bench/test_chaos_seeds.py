# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Some seeds of `make chaos`: after one fault nothing is lost, no two nodes take writes, and the results are true."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from bench.chaos.__main__ import said
from bench.chaos.plans import Fault, Plan, plan_of
from bench.chaos.trial import try_plan
from lab import find_server
from lab.checkout import COLLECTIONS

SEEDS = {
    4: "kill_module after order 6",
    13: "stop_module 1.5 s after order 3+2",
    16: "cut after order 3",
    43: "kill_module before order 3",
    113: "kill_module before order 5",
    143: "restart master after order 1",
    149: "kill_module after order 4",
    179: "restart target before order 1",
    272: "restart sentinel-2 after order 1",
}
_DOWN_AFTER_MS = 30_000
"""So long that a busy machine adds no fault of its own."""


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.ci
def test_switchover_with_one_injected_fault_causes_no_data_loss_or_split_brain(seed: int, tmp_path: Path) -> None:
    plan = plan_of(seed)
    assert [str(fault) for fault in plan.faults] == [SEEDS[seed]]
    keeps_the_promise(plan, tmp_path)


def test_rerun_removes_temporary_replica_priority_left_in_config_by_killed_run(tmp_path: Path) -> None:
    # Meanwhile Sentinel makes the other replica follow, and saves its file.
    late = Fault("stop_module", "SENTINEL FAILOVER", delivered=True, seconds=3)
    killed = Fault("kill_module", "CONFIG SET replica-priority", delivered=True)
    keeps_the_promise(Plan("priority", "", (late, killed), promotion="sentinel"), tmp_path)


def keeps_the_promise(plan: Plan, tmp_path: Path) -> None:
    plan = replace(plan, sibling_preferred=True, unattended=False, down_after_ms=_DOWN_AFTER_MS, tilt=False)
    verdict = try_plan(replace(plan, server=find_server().name), COLLECTIONS, tmp_path)

    assert verdict.seen == [], said(verdict)
    assert verdict.fired
    assert verdict.acknowledged
