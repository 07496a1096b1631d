# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that wait: for append-only files before a restart, and for the servers after it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from dataclasses import replace

from ....module_utils._model.restart_loops import IS_LOOPING
from ..._common.results import Result
from ..._records.health import Topology
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..kinds import kind_of
from . import watch
from .aof import Files, timeout_message, unfinished_files, waiting_line
from .batch import plan_takedown
from .obstacles import failed_checks
from .takedown import replaced_sentinels
from .turn import Turn

REPORT_INTERVAL_S = 10.0
"""How often a wait repeats its progress line."""
ASK_HOST_AFTER_S = 20.0
"""How long a wait may see no progress before the hosts are asked why."""


def wait_for_aof(turn: Turn) -> None:
    """Wait for append-only files once more, because a former master may have needed a full resync."""
    if (_enable_aof(turn) or turn.plan.moves) and await_aof(turn, turn.topology(), "drain"):
        names = ", ".join(group.name for group in turn.groups(turn.topology()) if group.master_on(turn.batch.hosts))
        moved_back = f"the master of {names} moved back to this host during the wait for an append-only file"
        turn.stop_if("drain", names and moved_back)


def _enable_aof(turn: Turn) -> bool:
    """Turn on the append-only files that the restarts will load. A node that starts without that file starts empty."""
    nodes = turn.progress.without_aof if kind_of(turn.record.maintenance).compares else ()
    for node in nodes:
        turn.show([f"{node}: turns on its append-only file before the restart"])
        asked = {"_config_set": [{"node": node, "name": "appendonly", "value": "yes"}]}
        why = parse(TaskResult, turn.run_module("wait_for_servers", asked)).failure(final_key="settled")
        turn.stop_if("drain", why and f"CONFIG SET appendonly yes has failed, so {node} was not restarted: {why}")
    return bool(nodes)


def start_watcher(turn: Turn) -> None:
    """Start the watcher that demotes a node if it returns as a second master. Stop if clients would outrun it."""
    asked = watch.request(turn.plan.nodes, turn.batch.edits, turn.options["rewrite_config"], turn.batch.waivers)
    if asked["nodes"]:
        arguments = {**turn.role_options("rewrite_config", "timeout"), "_watch": asked}
        if (started := turn.run_module("wait_for_servers", arguments)).get("is_unlocked"):
            _lock_and_check_again(turn)
            started = turn.run_module("wait_for_servers", arguments)
        turn.stop_if("watch", parse(TaskResult, started).failure(final_key="settled"))
        turn.stop_if("watch", watch.refusal(started))
        turn.progress.watcher = {"nodes": asked["nodes"], "file": started.get("watcher_file", "")}
    elif turn.options["before_tasks"]:
        # No watcher has looked for the lock, and the user's tasks may have taken long.
        _lock_and_check_again(turn)
    turn.progress.down_since_s = time.time()


def _lock_and_check_again(turn: Turn) -> None:
    """Take a lock that has lapsed. Another run may have changed the deployment meanwhile."""
    topology = turn.topology(_lock={"maintained": list(turn.batch.servers)})
    turn.stop_if("watch", topology.failure(final_key="masters"))
    turn.stop_if("watch", plan_takedown(turn.batch, turn.record, topology.masters, ()).refusal)


def verify(turn: Turn) -> None:
    """Wait until every server is back and in sync, then post-check each master with a node on the hosts.

    If the wait sees no progress for ``ASK_HOST_AFTER_S``, the role asks the hosts why, and ``verify_again`` goes on.
    """
    if any(restart.dependents for restart in turn.restarts.values()):
        # The wait may be interrupted.
        turn.save(turn.with_dependents(turn.record))
    wait = _wait(turn, turn.options["timeout"], min(ASK_HOST_AFTER_S, turn.options["stall_timeout"]))
    is_late = wait.get("error") == "servers_stalled" and not wait.get(IS_LOOPING)
    if is_late and turn.options["stall_timeout"] > ASK_HOST_AFTER_S:
        turn.progress.late_s = wait["waited_ms"] / 1000
        turn.progress.silent = tuple(row["server"] for row in wait["missing"] if row["silent"])
    else:
        _judge(turn, wait)


def verify_again(turn: Turn) -> None:
    """Go on with ``verify``, unless a host shows that a server which does not answer will not come back."""
    if lost := [server for why in turn.whys for server in why.given_up if server in turn.progress.silent]:
        turn.stop_if("wait", f"{', '.join(lost)} will not come back without help")
    left_s = max(1.0, turn.options["timeout"] - turn.progress.late_s)
    _judge(turn, _wait(turn, left_s, max(1.0, turn.options["stall_timeout"] - ASK_HOST_AFTER_S)))


def _wait(turn: Turn, timeout_s: float, stall_timeout_s: float) -> Result:
    limits = {"timeout": timeout_s, "stall_timeout": stall_timeout_s}
    limits |= turn.role_options("rewrite_config", "max_lag_bytes", "poll_interval")
    awaited = {"expected": turn.plan.expected, "demote": True, "_watch": dict(turn.progress.watcher)}
    wait = turn.run_module("wait_for_servers", {**limits, **awaited})
    turn.progress.doubts = {**turn.progress.doubts, **watch.doubts(wait)}
    return wait


def _judge(turn: Turn, wait: Result) -> None:
    turn.show(watch.lines(wait))
    turn.note_failure("maintenance", watch.lost_masters(turn.progress.doubts.get("lost_masters", ())))
    turn.stop_if("wait", parse(TaskResult, wait).failure(final_key="settled"))
    turn.progress.down_since_s, turn.record = 0.0, replace(turn.record, dependents={})
    if turn.options["postcheck"]:
        health = turn.check_health(turn.plan.touched, "after")
        # The user's last tasks may still make the Sentinels forget an old id.
        groups = turn.batch.groups({result.item: result.snapshot for result in health}, turn.record)
        waivers = list(turn.batch.waivers)
        if replaced_sentinels(groups):
            waivers.append("sentinels_reachable")
        failed = (f"{result.item}: {text}" for result in health for text in failed_checks(result, waivers))
        turn.stop_if("postcheck", "; ".join(failed))
    turn.stop_if(turn.progress.stage, turn.progress.failure)
    if turn.options["after_tasks"]:
        # The user's last tasks may move a master back to the hosts.
        turn.topology(_lock={"maintained": []})


def await_aof(turn: Turn, topology: Topology, stage: str) -> bool:
    """Wait until each node that is about to be stopped or promoted has completed its append-only file.

    Return whether there was anything to wait for. Stop in ``stage`` after the role's ``timeout``.
    """
    began_s, next_line_s = time.monotonic(), 0.0
    files = Files().after(topology)
    while nodes := unfinished_files(topology, turn.plan, files.complete):
        waited_s = time.monotonic() - began_s
        if waited_s >= next_line_s:
            turn.show([waiting_line(nodes, waited_s)])
            next_line_s = waited_s + REPORT_INTERVAL_S
        if waited_s >= turn.options["timeout"]:
            turn.stop_if(stage, timeout_message(nodes, waited_s))
        time.sleep(turn.options["poll_interval"])
        # A poll that has failed does not show that the file is complete.
        polled = turn.topology()
        topology = polled if "masters" in polled.raw else topology
        files = files.after(topology)
    return next_line_s > 0
