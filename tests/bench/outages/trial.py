# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One outage on real servers: with an operator who runs `recover` and does what it prints, or with nobody."""

from __future__ import annotations

import json
import shutil
import time
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

import redis

from bench.outages.oracle import MOST_COMMANDS, Record, Run, Verdict, Writes, judge
from bench.outages.plans import Plan
from bench.outages.stage import Stage, deployment_of, overwrites_s, writes_of
from lab import LabError
from lab.broken import NAME
from lab.modules import run_module
from lab.sickness import all_printed

REACTION_S = 0.5
"""A node that drops its data within this time after the operator's arrival could not have been held."""


def try_plan(plan: Plan, evidence: Path, *, is_control: bool = False) -> Verdict:
    """Play an outage, and leave its logs and results in a folder."""
    shutil.rmtree(evidence, ignore_errors=True)
    evidence.mkdir(parents=True)
    try:
        with deployment_of(plan) as deployment:
            try:
                record = _observe(Stage(deployment, plan), plan, is_control)
            finally:
                for process in deployment.processes:
                    shutil.copy(process.log_path, evidence)
    except (LabError, redis.RedisError) as error:
        return Verdict(findings=[("broken trial", str(error))])
    (evidence / "record.json").write_text(json.dumps(asdict(record), default=sorted))
    return judge(record, plan.watch_s)


def _readable(stage: Stage) -> dict[str, Writes]:
    return {node.address: writes for node in stage.nodes if (writes := writes_of(node)) is not None}


def _first_options(stage: Stage) -> dict[str, Any]:
    return {
        "sentinels": stage.deployment.sentinel_addresses,
        "master_name": NAME,
        "nodes": [node.address for node in stage.nodes],
    }


def _observe(stage: Stage, plan: Plan, is_control: bool) -> Record:
    with stage.application.writing():
        # This run also loads the module, which must not take time between the oracle's first look and the module's.
        if not is_control and (healthy := run_module("recover", **_first_options(stage)))["changed"]:
            raise LabError(f"a healthy deployment was changed: {healthy['msg']}")
        stage.play()
        looked_s, first, arrived_s = time.time(), _readable(stage), time.time()
        runs = [] if is_control else _operate(stage, first, plan, arrived_s)
        time.sleep(plan.watch_s)
    is_restored = stage.application.write()
    stage.application.connect(None)
    running = [node for node in stage.nodes if node.alive]
    (last,) = stage.deployment.wait_for(
        lambda: len(found := _readable(stage)) == len(running) and [found], 60, "the nodes to load"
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
    runs[:1] = [replace(run, before=first) for run in runs[:1]]
    return Record(first, doomed, last, acknowledged_s, is_restored, runs)


def _operate(stage: Stage, before: dict[str, Writes], plan: Plan, arrived_s: float) -> list[Run]:
    """Run `recover` with the hosts of the inventory, and after a failure the command that it prints. Unless it suggests a target, any may be taken."""
    options, random = _first_options(stage), Random(plan.seed)
    runs: list[Run] = []
    while len(runs) < MOST_COMMANDS:
        result = run_module("recover", timeout_s=600, **options)
        ended_s, after = time.time() - arrived_s, _readable(stage)
        runs.append(Run(options, result, before, after, _held(stage), ended_s))
        if not result.get("failed") or (result["new_master"] and result.get("kept")):
            break
        offered = [printed for _module, printed in all_printed(result["remedy"])] or [options]
        offered = offered[:1] if result.get("suggested_target") else offered
        options = random.choice([printed for printed in offered if printed.keys() == offered[0].keys()])
        time.sleep(plan.reading_s)
        before = _readable(stage)
    return runs


def _held(stage: Stage) -> list[str]:
    """No node of these deployments has a `masteruser` of its own."""
    running = [node for node in stage.nodes if node.alive and not node.paused]
    wait_for = stage.deployment.wait_for
    return [
        node.address
        for node in running
        if wait_for(partial(node.command, "CONFIG", "GET", "masteruser"), 60, "an answer")[1]
    ]
