# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Some seeds of `make outages`. They are judged without a control, so a busy machine changes nothing."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from bench.outages.__main__ import said
from bench.outages.network import require_namespaces
from bench.outages.plans import plan_of
from bench.outages.trial import try_plan
from lab import find_server

SEEDS = {13: "master_restarts", 28: "promotion_by_hand"}


@pytest.mark.timeout(300)
@pytest.mark.parametrize("seed", [13, 28])
def test_deployment_has_working_master_after_seeded_outage_and_next_failover(seed: int, tmp_path: Path) -> None:
    plan = replace(plan_of(seed, [find_server().name]), reading_s=0, watch_s=12, stays_s=12)
    assert plan.kind == SEEDS[seed]
    verdict = try_plan(plan, tmp_path)
    assert (verdict.findings, verdict.is_restored) == ([], True), said(plan, verdict)
    assert not (plan.heals and verdict.lost_early)


@pytest.mark.timeout(400)
@pytest.mark.parametrize(("seed", "kind"), [(11, "links_lost_long_ago"), (65, "name_stops_resolving")])
def test_following_status_advice_after_outage_keeps_unreplicated_writes(seed: int, kind: str, tmp_path: Path) -> None:
    plan = plan_of(seed, [find_server().name])
    assert (plan.kind, plan.operator) == (kind, "reads status")
    if plan.hosts:
        require_namespaces()
    verdict = try_plan(plan, tmp_path)
    assert (verdict.findings, verdict.is_restored, verdict.lost_early) == ([], True, 0), said(plan, verdict)


@pytest.mark.timeout(400)
def test_recovered_master_stays_although_a_sentinel_once_monitored_it_as_loopback(tmp_path: Path) -> None:
    plan = plan_of(152, [find_server().name])
    assert plan.kind == "sentinel_monitored_loopback"
    require_namespaces()
    verdict = try_plan(plan, tmp_path)
    assert (verdict.findings, verdict.answers[-1]) == ([], "switched"), said(plan, verdict)
