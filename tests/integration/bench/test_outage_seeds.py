# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Some seeds of `make outages`. In these no overwrite is under way when the operator arrives, so a busy machine changes nothing."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from bench.outages.__main__ import said
from bench.outages.plans import plan_of
from bench.outages.trial import try_plan
from lab import find_server

SEEDS = {1: "two_hosts_die", 20: "two_hosts_die", 76: "promotion_by_hand"}
DOWN_AFTER_MS = 300_000


@pytest.mark.timeout(300)
@pytest.mark.parametrize(("seed", "is_control"), [*((seed, False) for seed in SEEDS), (1, True)])
def test_only_the_operator_restores_writes_and_none_is_lost(seed: int, is_control: bool, tmp_path: Path) -> None:
    plan = replace(plan_of(seed, [find_server().name]), down_after_ms=DOWN_AFTER_MS, reading_s=0, watch_s=3)
    assert plan.kind == SEEDS[seed]
    verdict = try_plan(plan, tmp_path, is_control=is_control)
    assert verdict.findings == [], said(plan, verdict)
    assert (verdict.lost, verdict.unstoppable, verdict.accepted, verdict.is_restored) == (0, 0, 0, not is_control)
