# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One outage on real servers: with an operator, or as the control, in which no module runs."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Sequence
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path

import redis

from bench.outages.network import in_own_network
from bench.outages.operators import Operator
from bench.outages.oracle import Record, Run, Verdict, Writes, judge
from bench.outages.plans import Plan
from bench.outages.stage import Stage, deployment_of, overwrites_s
from lab import LabError
from lab.runners.modules import run_module

REACTION_S = 0.5
"""A node that drops its data within this time after the operator's arrival could not have been held."""
FAILOVER_S = 20.0
"""How long the trial goes on after the master's death."""
REJOIN_S = 12.0
"""The least time between the operator's last command and that death, in which replicas can synchronize."""


def try_plan(plan: Plan, evidence: Path, *, is_control: bool = False, collections: Path | None = None) -> Verdict:
    """Play an outage, and leave its logs and results in a folder. `collections` has another release of the modules."""
    shutil.rmtree(evidence, ignore_errors=True)
    evidence.mkdir(parents=True)
    play = partial(_play, plan, evidence, is_control, collections)
    try:
        record = in_own_network(play) if plan.hosts else play()
    except (LabError, redis.RedisError) as error:
        return Verdict(findings=[("broken trial", str(error))])
    (evidence / "record.json").write_text(json.dumps(asdict(record), default=sorted))
    return judge(record, plan)


def _play(plan: Plan, evidence: Path, is_control: bool, collections: Path | None) -> Record:
    run = partial(run_module, timeout_s=600, **({"collections": collections} if collections else {}))
    with deployment_of(plan) as deployment:
        try:
            stage = Stage(deployment, plan)
            return _observe(stage, plan, None if is_control else Operator(stage, plan, run, evidence))
        finally:
            for process in deployment.processes:
                shutil.copy(process.log_path, evidence)


def _observe(stage: Stage, plan: Plan, operator: Operator | None) -> Record:
    if operator and (complaint := operator.complaint_when_healthy()):
        raise LabError(complaint)
    stage.fill()
    with stage.application.writing():
        stage.play(plan.steps)
        looked_s, first, arrived_s = time.time(), stage.readable(), time.time()
        is_abandoned = _attend(stage, plan, operator, first, arrived_s)
        calm_until_s = max(time.time() + min(REJOIN_S, plan.watch_s), arrived_s + plan.watch_s)
        has_fallen = bool(operator) and _falls_after_green_run(stage, plan, operator.runs)
        time.sleep(max(0.0, calm_until_s - time.time()))
        died_s = time.time() - arrived_s
        # A control that leaves a host down would meet a second death with fewer servers than the operator.
        if not plan.needs_no_help:
            stage.kill_master()
            time.sleep(FAILOVER_S)
    running = [node for node in stage.nodes if node.alive]
    (last,) = stage.deployment.wait_for(
        lambda: len(found := stage.readable()) == len(running) and [found], 60, "the nodes to load"
    )
    doomed = []
    for node in running:
        was_loading = node.address not in first and node in stage.booted_s
        if was_loading:
            first[node.address] = stage.writes_at_boot(node)
        since_s = stage.booted_s[node] if was_loading else looked_s
        if any(since_s <= at_s <= arrived_s + REACTION_S for at_s in overwrites_s(node)):
            doomed.append(node.address)
    acknowledged_s = {number: at_s - arrived_s for number, at_s in stage.application.acknowledged_s.items()}
    runs = operator.runs if operator else []
    if plan.operator != "reads status":
        runs[:1] = [replace(run, before=first) for run in runs[:1]]
    serving, periods_s = stage.serving(), _periods_s(plan, died_s)
    address = serving.address if serving else None
    return Record(first, doomed, last, acknowledged_s, address, periods_s, runs, is_abandoned, has_fallen)


def _falls_after_green_run(stage: Stage, plan: Plan, runs: Sequence[Run]) -> bool:
    """Watch the master that a green `recover` has left. Return whether it is demoted, or none serves in the end."""
    if not runs or runs[-1].result.get("outcome") not in ("switched", "unchanged"):
        return False
    master, end_s = stage.serving(), time.time() + plan.stays_s
    while time.time() < end_s:
        if master and stage.deployment.roles()[master] == "slave":
            return True
        time.sleep(0.5)
    return stage.serving() is None


def _periods_s(plan: Plan, died_s: float) -> list[tuple[float, float]]:
    """When the time without writes is counted."""
    first, second = (0.0, plan.watch_s), (died_s, died_s + FAILOVER_S)
    if plan.needs_no_help:
        return [first]
    # A control that repairs knows the cure without looking, so no operator can be as quick.
    return [second] if plan.repair else [first, second]


def _attend(stage: Stage, plan: Plan, operator: Operator | None, first: dict[str, Writes], arrived_s: float) -> bool:
    """Play what follows the arrival. Return whether an operator has left no master, so that the plan's repair was needed."""
    meanwhile = stage.begin(plan.meanwhile)
    if operator:
        operator.work(first, arrived_s, meanwhile)
    meanwhile.result()
    is_abandoned = bool(operator and plan.repair and not stage.serving())
    if is_abandoned or not operator:
        stage.play(plan.repair)
    return is_abandoned
