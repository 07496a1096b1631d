# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One outage on real servers: with an operator who runs `recover` and does what it prints, or with nobody."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Callable
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Any

import redis

from bench.outages.oracle import MOST_COMMANDS, Record, Run, Verdict, Writes, judge
from bench.outages.plans import Plan
from bench.outages.stage import Stage, deployment_of, overwrites_s, writes_of
from lab import LabError
from lab.broken import NAME
from lab.modules import run_module
from lab.sickness import all_printed, dropping_packets

REACTION_S = 0.5
"""A node that drops its data within this time after the operator's arrival could not have been held."""
FAILOVER_S = 20.0
"""How long the trial goes on after the master's death."""
REJOIN_S = 12.0
"""The least time between the operator's last command and that death, in which replicas can synchronize."""


def try_plan(plan: Plan, evidence: Path, *, is_control: bool = False, collections: Path | None = None) -> Verdict:
    """Play an outage, and leave its logs and results in a folder. `collections` has another release of `recover`."""
    shutil.rmtree(evidence, ignore_errors=True)
    evidence.mkdir(parents=True)
    recover = partial(run_module, "recover", timeout_s=600, **({"collections": collections} if collections else {}))
    try:
        with deployment_of(plan) as deployment:
            try:
                record = _observe(Stage(deployment, plan), plan, None if is_control else recover)
            finally:
                for process in deployment.processes:
                    shutil.copy(process.log_path, evidence)
    except (LabError, redis.RedisError) as error:
        return Verdict(findings=[("broken trial", str(error))])
    (evidence / "record.json").write_text(json.dumps(asdict(record), default=sorted))
    return judge(record, plan)


def _readable(stage: Stage) -> dict[str, Writes]:
    return {node.address: writes for node in stage.nodes if (writes := writes_of(node)) is not None}


def _first_options(stage: Stage) -> dict[str, Any]:
    return {
        "sentinels": stage.deployment.sentinel_addresses,
        "master_name": NAME,
        "nodes": [node.address for node in stage.nodes],
    }


def _observe(stage: Stage, plan: Plan, recover: Callable[..., dict[str, Any]] | None) -> Record:
    # This run also loads the module, which must not take time between the oracle's first look and the module's.
    if recover and (healthy := recover(**_first_options(stage)))["changed"]:
        raise LabError(f"a healthy deployment was changed: {healthy['msg']}")
    stage.fill()
    with stage.application.writing():
        stage.play(plan.steps)
        looked_s, first, arrived_s = time.time(), _readable(stage), time.time()
        meanwhile = stage.begin(plan.meanwhile)
        runs = _operate(stage, recover, first, plan, arrived_s) if recover else []
        meanwhile.result()
        time.sleep(max(min(REJOIN_S, plan.watch_s), arrived_s + plan.watch_s - time.time()))
        died_s = time.time() - arrived_s
        stage.kill_master()
        time.sleep(FAILOVER_S)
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
    serving, periods_s = stage.serving(), [(0.0, plan.watch_s), (died_s, died_s + FAILOVER_S)]
    return Record(first, doomed, last, acknowledged_s, serving.address if serving else None, periods_s, runs)


def _operate(
    stage: Stage, recover: Callable[..., dict[str, Any]], before: dict[str, Writes], plan: Plan, arrived_s: float
) -> list[Run]:
    """Run `recover` with the hosts of the inventory. An operator who follows then pastes the first command of each result."""
    options = {**_first_options(stage), "_plan_only": plan.operator == "declines"}
    runs: list[Run] = []
    while len(runs) < MOST_COMMANDS:
        with dropping_packets() as nowhere:
            result = recover(
                **options,
                **({"address_map": {stage.isolated.address: nowhere}, "timeout": 25} if stage.isolated else {}),
            )
        ended_s, after = time.time() - arrived_s, _readable(stage)
        # No node of these deployments has a `masteruser` of its own.
        users, priorities = _settings(stage, "masteruser"), _settings(stage, "replica-priority")
        held = [node for node, user in users.items() if user]
        runs.append(
            Run(options, result, before, after, held, ended_s, [node for node in held if priorities[node] != "0"])
        )
        if plan.operator != "follows" or not (result.get("failed") or held):
            break
        # That refusal offers its command only for a master that is known to be down, so the operator just tries again.
        if result.get("error") != "master_heard":
            options = next((printed for _module, printed in all_printed(result["msg"])), options)
        time.sleep(plan.reading_s if result.get("failed") else 0)
        before = _readable(stage)
    return runs


def _settings(stage: Stage, name: str) -> dict[str, str]:
    running = [node for node in stage.nodes if node.alive and not node.paused]
    wait_for = stage.deployment.wait_for
    return {
        node.address: wait_for(partial(node.command, "CONFIG", "GET", name), 60, "an answer")[1] for node in running
    }
