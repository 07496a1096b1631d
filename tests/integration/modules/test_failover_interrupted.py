# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module, a server or the network fails half-way: no acknowledged write is lost, and the next run puts it right."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.clients.recorder import Recorder, Recording
from lab.faults.interrupted_run import Disturbance, fail_over_by_hand, run_failover_with_hooks
from lab.machine_load import slowdown_factor
from lab.runners.modules import RunningModule, run_module

DOWN_AFTER_MS = 2000
FAILOVER_TIMEOUT_MS = 10_000
"""The time after which Sentinel itself makes a replica follow the new master, if nobody else has done so."""
FINISHED_S = 30
"""How long a run may take that finishes an interrupted one, in seconds.

It waits for nobody, so even on a busy machine it needs only a small part of its `timeout` of 120 s.
`make chaos CHAOS_ARGS=--kills` measures it."""
PAUSE_MS = 20.0
"""The pause of each of the four writers between two writes. So one of them writes every five milliseconds."""
BACKOFF_MS = 100.0
"""The pause of a writer after a failed write. A deployment may have no master for half a minute, and all writes fail until then."""
WRITING_S = 290.0
"""How long the writers write at most. They must outlast a run that waits for its whole `timeout` of 120 s, or its result is never judged."""
LEFT_OVER = {"min-replicas-to-write": "0", "min-replicas-max-lag": "10", "replica-priority": "100"}


@pytest.fixture
def deployment(request: pytest.FixtureRequest) -> Iterator[Deployment]:
    server = getattr(request, "param", None)
    with Deployment(
        server, replicas=2, sentinels=3, down_after_ms=DOWN_AFTER_MS, failover_timeout_ms=FAILOVER_TIMEOUT_MS
    ) as running:
        # The Sentinels then show a raised priority sooner.
        running.ask_every_second()
        yield running


def options(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **more}


@contextmanager
def disturbed_run(
    deployment: Deployment, disturbance: Mapping[str, Any], **more: Any
) -> Iterator[subprocess.Popen[str]]:
    """Run the failover, and disturb it at a step. ``lab.faults.interrupted_run`` describes the disturbances."""
    arguments = [json.dumps(disturbance), json.dumps(options(deployment, **more))]
    process = subprocess.Popen(
        [sys.executable, str(CHECKOUT / "tests/lab/faults/interrupted_run.py"), *arguments],
        env={**os.environ, "PYTHONPATH": f"{CHECKOUT / 'tests'}:{COLLECTIONS}", "PYTHONSAFEPATH": "1"},
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        yield process
    finally:
        if process.poll() is None:
            process.kill()
        process.communicate()


def result_of(process: subprocess.Popen[str], timeout_s: float = 240) -> dict[str, Any]:
    """Wait for the end of a disturbed run and return its result. The disturbance must have happened."""
    output, _errors = process.communicate(timeout=timeout_s)
    assert process.returncode == 0, output
    result: dict[str, Any] = json.loads(output)
    return result


@contextmanager
def writers(deployment: Deployment) -> Iterator[Recorder]:
    nodes = [node.address for node in deployment.nodes()]
    with Recorder(
        deployment.sentinel_addresses,
        "mymaster",
        nodes=nodes,
        pause_ms=PAUSE_MS,
        backoff_ms=BACKOFF_MS,
        max_s=WRITING_S,
    ) as recorder:
        recorder.wait_until_all_write()
        yield recorder


def recording_after(deployment: Deployment, recorder: Recorder) -> Recording:
    recorder.wait_until_all_write()
    deployment.wait_ready(timeout_s=60)
    return recorder.finish(deployment.master().address)


def assert_nothing_left(deployment: Deployment) -> None:
    """Check that no node has a fence or a raised priority, and that every Sentinel has its own failover-timeout again."""
    for node in deployment.nodes():
        client = node.client()
        for name, value in LEFT_OVER.items():
            assert client.config_get(name)[name] == value, (node.address, name)
        assert "1000000100" not in node.config_path.read_text(), node.address
    for sentinel in deployment.sentinels:
        assert row_of(sentinel)["failover-timeout"] == str(FAILOVER_TIMEOUT_MS)


# One step for each state in which the servers can be left. `make chaos CHAOS_ARGS=--kills` kills the module at every message that changes something.
@pytest.mark.parametrize("step", ["lock", "fence", "demote"])
@pytest.mark.smoke
def test_run_killed_before_demotion_loses_no_writes_and_rerun_cleans_up(deployment: Deployment, step: str) -> None:
    old_master = deployment.master().address
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": step, "signal": "KILL"}) as process:
            assert process.wait(timeout=240) == -signal.SIGKILL
        # A pause that the killed run has left ends by itself, and the writers go on.
        recorder.wait_until_all_write()
        assert deployment.master().address == old_master
        result = run_module("failover", **options(deployment))
        if result["outcome"] == "unchanged":
            assert result["repaired"]
            assert result["changed"]
            assert deployment.master().address == old_master
            result = run_module("failover", **options(deployment))
        assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
        recording = recording_after(deployment, recorder)
    assert (recording.writes_lost, recording.unknown) == (0, 0)
    assert_nothing_left(deployment)


def test_rerun_restores_replica_priority_left_by_killed_run(deployment: Deployment) -> None:
    target, sibling = deployment.replicas()
    with disturbed_run(
        deployment, {"step": "priority_raised", "signal": "KILL"}, target=target.address, promotion="sentinel"
    ) as process:
        assert process.wait(timeout=240) == -signal.SIGKILL
    assert sibling.command("CONFIG", "GET", "replica-priority") == ["replica-priority", "1000000100"]
    result = run_module("failover", **options(deployment))
    assert (result["outcome"], result["changed"], result["lossless"]) == ("unchanged", True, None), str(result)
    assert result["repaired"]
    assert_nothing_left(deployment)


@pytest.mark.parametrize("step", ["demoted", "announce", "announced", "promoted", "follow", "disconnect"])
@pytest.mark.smoke
def test_rerun_finishes_switchover_killed_after_demotion_without_failing_back(
    deployment: Deployment, step: str
) -> None:
    finished_by_the_next_run(deployment, step)


@pytest.mark.parametrize("step", ["trigger", "promoted", "agreed"])
def test_rerun_finishes_switchover_killed_while_sentinel_promotes_without_failing_back(
    deployment: Deployment, step: str
) -> None:
    finished_by_the_next_run(deployment, step, promotion="sentinel")


def finished_by_the_next_run(deployment: Deployment, step: str, **more: Any) -> None:
    old_master = deployment.master().address
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": step, "signal": "KILL"}, **more) as process:
            assert process.wait(timeout=240) == -signal.SIGKILL
        no_master = all(node.command("ROLE")[0] != "master" for node in deployment.nodes())
        began_s = time.monotonic()
        # A repeated command names the master that it means to move. If that master was moved already, the new one stays where it is.
        result = run_module("failover", **options(deployment, expected_master=old_master, **more))
        took_s = time.monotonic() - began_s
        if step in ("demoted", "trigger") or (step == "announced" and no_master):
            assert result["outcome"] == "switched", str(result)
        else:
            finished = result["outcome"] in {"switched", "unchanged"} or result["error"] == "expected_master_mismatch"
            assert finished, str(result)
        assert took_s < FINISHED_S * slowdown_factor(), "finishing is a matter of seconds"
        recording = recording_after(deployment, recorder)
    assert deployment.master().address != old_master
    assert recording.writes_lost == 0
    assert_nothing_left(deployment)


def prefer(deployment: Deployment, replica: Process) -> None:
    """Let every Sentinel prefer this replica for a promotion."""
    replica.command("CONFIG", "SET", "replica-priority", "1")
    deployment.wait_for(lambda: _all_show_priority(deployment, replica, "1"), 30, "the Sentinels to see the priority")


def test_rerun_after_kill_accepts_other_replica_promoted_by_sentinel(
    deployment: Deployment,
) -> None:
    """The killed run had demoted the old master. The leader would tell it to follow only after failover-timeout. The next run does so at once."""
    old_master, (target, preferred) = deployment.master(), deployment.replicas()
    prefer(deployment, preferred)
    with writers(deployment) as recorder:
        with disturbed_run(
            deployment, {"step": "triggered", "signal": "KILL"}, target=target.address, promotion="program"
        ) as process:
            assert process.wait(timeout=240) == -signal.SIGKILL
        deployment.wait_for(lambda: any(_is_leading(it) for it in deployment.sentinels), 10, "the leader to go on")
        result = run_module("failover", **options(deployment))
        # The run joins the failover of the leader, or begins after its end.
        assert result["outcome"] in ("switched", "unchanged"), str(result)
        assert deployment.master() is preferred, str(result)
        followed = dict(zip(("role", "host", "port"), old_master.command("ROLE")[:3], strict=True))
        assert (followed["role"], followed["port"]) == ("slave", preferred.port)
        assert result["phases_ms"].get("settle", 0) < FAILOVER_TIMEOUT_MS, "it did not wait for Sentinel to do it"
        recording = recording_after(deployment, recorder)
    assert recording.writes_lost == 0


def test_suspended_run_switches_again_to_target_after_sentinel_promotes_other_replica(
    deployment: Deployment,
) -> None:
    """The caller asked for one move to `target`. The run was stopped for too long, so it needs two moves to get there."""
    old_master, (target, preferred) = deployment.master(), deployment.replicas()
    prefer(deployment, preferred)
    with writers(deployment) as recorder:
        with disturbed_run(
            deployment,
            {"step": "triggered", "signal": "STOP"},
            target=target.address,
            expected_master=old_master.address,
            # With `auto`, a busy host would make Sentinel choose the target.
            promotion="program",
        ) as process:
            deployment.wait_for(lambda: _is_stopped(process.pid), 60, "the run to suspend itself")
            deployment.wait_for(lambda: deployment.master() is preferred, 30, "Sentinel to promote")
            process.send_signal(signal.SIGCONT)
            result = result_of(process)
        assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
        assert [result[name]["port"] for name in ("old_master", "new_master")] == [old_master.port, target.port]
        assert [entry["subject"] for entry in result["timeline"] if entry["kind"] == "goes_on"] == [preferred.address]
        recording = recording_after(deployment, recorder)
    assert deployment.master() is target
    assert recording.writes_lost == 0
    preferred.command("CONFIG", "SET", "replica-priority", "100")
    assert_nothing_left(deployment)


def _all_show_priority(deployment: Deployment, replica: Process, priority: str) -> bool:
    for sentinel in deployment.sentinels:
        rows = [
            dict(zip(row[::2], row[1::2], strict=True)) for row in sentinel.command("SENTINEL", "REPLICAS", "mymaster")
        ]
        if not any(int(row["port"]) == replica.port and row["slave-priority"] == priority for row in rows):
            return False
    return True


@pytest.mark.timeout(400)
def test_sentinel_fails_over_without_loss_when_run_is_killed_after_demotion(deployment: Deployment) -> None:
    old_master = deployment.master().address
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": "trigger", "signal": "KILL"}) as process:
            assert process.wait(timeout=240) == -signal.SIGKILL
        # Sentinel needs 2 s (down-after-milliseconds), 20 s until a master that has turned replica counts as down, 10 s until INFO shows it, and the
        # time of the election.
        deployment.wait_for(lambda: deployment.master().address != old_master, 60, "a new master")
        recording = recording_after(deployment, recorder)
    assert recording.writes_lost == 0
    run_module("failover", **options(deployment))
    assert_nothing_left(deployment)


@pytest.mark.parametrize("deployment", ["redis-6.0"], indirect=True)
@pytest.mark.parametrize("step", ["catch_up", "demote"])
@pytest.mark.smoke
def test_rerun_lifts_min_replicas_write_block_of_killed_run_and_switches_over(
    deployment: Deployment, step: str
) -> None:
    old_master = deployment.master()
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": step, "signal": "KILL"}) as process:
            assert process.wait(timeout=240) == -signal.SIGKILL
        assert old_master.command("CONFIG", "GET", "min-replicas-to-write") == ["min-replicas-to-write", "2000000000"]
        result = run_module("failover", **options(deployment))
        assert result["outcome"] == "switched", str(result)
        assert result["repaired"]
        recording = recording_after(deployment, recorder)
    assert recording.writes_lost == 0
    assert_nothing_left(deployment)


def test_run_suspended_until_client_pause_expires_loses_no_writes(deployment: Deployment) -> None:
    """The module is stopped for longer than the lease of the pause. Writes have gone on meanwhile, and the demotion must not lose them."""
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": "demote", "signal": "STOP"}) as process:
            deployment.wait_for(lambda: _is_stopped(process.pid), 60, "the run to suspend itself")
            # The writers can go on only when the pause has ended by itself.
            recorder.wait_until_all_write()
            process.send_signal(signal.SIGCONT)
            result = result_of(process)
        assert result["outcome"] in {"switched", "aborted"}, str(result)
        assert result["lossless"] is (True if result["outcome"] == "switched" else None)
        recording = recording_after(deployment, recorder)
    assert recording.writes_lost == 0
    assert_nothing_left(deployment)


def _is_stopped(pid: int) -> bool:
    with open(f"/proc/{pid}/stat", encoding="ascii") as file:
        return file.read().rpartition(")")[2].split()[0] == "T"


@pytest.mark.smoke
def test_second_concurrent_switchover_is_refused_and_first_completes(deployment: Deployment) -> None:
    with disturbed_run(deployment, {"step": "recheck", "signal": "STOP"}) as process:
        deployment.wait_for(lambda: _is_stopped(process.pid), 60, "the run to suspend itself")
        second = run_module("failover", **options(deployment))
        assert (second["outcome"], second["error"]) == ("refused", "another_run"), str(second)
        process.send_signal(signal.SIGCONT)
        first = result_of(process)
    assert (first["outcome"], first["lossless"]) == ("switched", True), str(first)


def test_switchover_aborts_and_resumes_writes_when_replicas_miss_catch_up_timeout(deployment: Deployment) -> None:
    """The replicas freeze between the steps probe and fence. Writes go on after `catch_up_timeout`, and nothing is moved."""
    old_master = deployment.master().address
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": "fence", "signal": "STOP"}, catch_up_timeout=0.5) as process:
            deployment.wait_for(lambda: _is_stopped(process.pid), 60, "the run to suspend itself")
            target = deployment.replicas()
            for replica in target:
                replica.pause()
            process.send_signal(signal.SIGCONT)
            result = result_of(process)
        for replica in target:
            replica.resume()
        recorder.wait_until_all_write()
        recording = recording_after(deployment, recorder)
    assert (result["outcome"], result["error"], result["changed"]) == ("aborted", "catch_up_timeout", False), str(
        result
    )
    assert deployment.master().address == old_master
    assert recording.writes_lost == 0
    stopped_s = recorder.stopped_s(result, until="fence_lifted")
    assert stopped_s < DOWN_AFTER_MS / 1000 * slowdown_factor(), (
        "writes continue before Sentinel would call the master down"
    )
    assert_nothing_left(deployment)


def old_master_of(result: Mapping[str, Any]) -> str:
    """The master from which the disturbed run moved. An earlier run that was not disturbed in time may have moved the master before."""
    return "{host}:{port}".format(**result["old_master"])


def sentinels_by_pid(deployment: Deployment) -> dict[str, int]:
    return {sentinel.address: sentinel.pid for sentinel in deployment.sentinels}


@pytest.mark.parametrize(("name", "step"), [("KILL", "announce"), ("STOP", "announce")])
@pytest.mark.timeout(400)
def test_losing_leader_sentinel_before_new_master_is_announced_loses_no_writes(
    deployment: Deployment, name: str, step: str
) -> None:
    """If its process has ended, the module promotes and tells the others, and writes continue.

    If it only stands still, it may yet order the promotion of another replica. Then nobody is told, and the others fail over once they see the master
    down.
    """
    leader = deployment.sentinels[0]
    disturbance = {"step": step, "signal": name, "leader": sentinels_by_pid(deployment)}
    with writers(deployment) as recorder:
        with disturbed_run(deployment, disturbance) as process:
            result = result_of(process)
        assert (result["outcome"], result["changed"]) == ("incomplete", True), str(result)
        assert leader.address in result["msg"]
        announced = any(entry["kind"] == "announced" for entry in result["timeline"])
        # A host that is too slow for the hello triggers another Sentinel in place of one that has ended.
        triggers = [entry for entry in result["timeline"] if entry["kind"] == "triggered"]
        # On a still slower host the leader has promoted before it is lost, and then anybody may tell the others.
        events = {entry["kind"] for entry in result["timeline"] if entry["who"] == f"sentinel {leader.address}"}
        if "+failover-state-wait-promotion" not in events:
            assert (announced or len(triggers) == 2) == (name == "KILL"), str(result)
        if name == "KILL":
            leader.start()
        else:
            leader.resume()
        recording = recording_after(deployment, recorder)
    assert deployment.master().address != old_master_of(result)
    assert recording.writes_lost == 0
    if name == "KILL":
        assert recording.longest_gap_s < 10, "by themselves the others fail over after 20 s and more"


@pytest.mark.parametrize("name", ["KILL", "STOP"])
@pytest.mark.smoke
def test_losing_leader_sentinel_after_new_master_is_announced_loses_no_writes(
    deployment: Deployment, name: str
) -> None:
    """The module tells the other Sentinels itself, so nothing waits for the leader."""
    leader = deployment.sentinels[0]
    disturbance = {"step": "announced", "signal": name, "leader": sentinels_by_pid(deployment)}
    with writers(deployment) as recorder:
        with disturbed_run(deployment, disturbance) as process:
            result = result_of(process)
        assert result["promotion"] == "program"
        assert (result["outcome"], result["lossless"]) == ("incomplete", True), str(result)
        assert leader.address in result["msg"]
        assert deployment.master().address != old_master_of(result)
        if name == "KILL":
            leader.start()
        else:
            leader.resume()
        recording = recording_after(deployment, recorder)
    assert recording.writes_lost == 0


@pytest.mark.parametrize("name", ["KILL", "STOP"])
@pytest.mark.timeout(400)
def test_losing_leader_sentinel_right_after_failover_command_loses_no_writes(deployment: Deployment, name: str) -> None:
    """A leader promotes in its third tick, at least 104 ms after the order to fail over. This one is gone by then."""
    old_master = deployment.master().address
    disturbance = {"step": "triggered", "signal": name, "leader": sentinels_by_pid(deployment)}
    with writers(deployment) as recorder:
        with disturbed_run(deployment, disturbance, promotion="sentinel") as process:
            result = result_of(process)
        assert result["outcome"] == "incomplete", str(result)
        leader = next(it for it in deployment.sentinels if f"Sentinel {it.address}: " in result["msg"])
        assert deployment.master().address != old_master
        if name == "KILL":
            leader.start()
        else:
            leader.resume()
        recording = recording_after(deployment, recorder)
    assert recording.writes_lost == 0


@pytest.mark.parametrize("moment", ["crash-after-election", "crash-after-promotion"])
def test_leader_sentinel_crash_during_promotion_loses_no_writes(moment: str) -> None:
    """Sentinel has a command for such tests. The leader exits before it promotes, or after the promotion but before it tells the others."""
    with Deployment(
        replicas=1, sentinels=3, down_after_ms=DOWN_AFTER_MS, failover_timeout_ms=FAILOVER_TIMEOUT_MS
    ) as deployment:
        deployment.ask_every_second()
        old_master = deployment.master().address
        leader = deployment.sentinels[1]
        leader.command("SENTINEL", "SIMULATE-FAILURE", moment)
        with writers(deployment) as recorder:
            result = run_module("failover", **options(deployment, promotion="sentinel"))
            assert result["outcome"] == "incomplete", str(result)
            assert leader.address in result["msg"]
            assert not leader.alive
            leader.start()
            recording = recording_after(deployment, recorder)
    assert deployment_moved(result, old_master)
    assert recording.writes_lost == 0


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_switchover_does_not_wait_for_leader_sentinel_to_leave_tilt(promotion: str) -> None:
    with Deployment(replicas=2, sentinels=3, down_after_ms=10_000) as deployment:

        def stand_still(run: Any) -> None:
            leader = next(it for it in deployment.sentinels if it.address == str(run.record.leader))
            leader.pause()
            # A Sentinel goes into TILT if two of its ticks are more than two seconds apart.
            timers.append(threading.Timer(2.5, leader.resume))
            timers[0].start()

        timers: list[threading.Timer] = []
        with writers(deployment) as recorder:
            result = run_failover_with_hooks({"triggered": stand_still}, options(deployment, promotion=promotion))
            timers[0].join()
            recorder.wait_until_all_write()
            recording = recorder.finish(deployment.master().address)
    assert (result["outcome"], result["lossless"], recording.writes_lost) == ("switched", True, 0), str(result)
    assert "-tilt" not in [entry["kind"] for entry in result["timeline"]], (
        "the run has not waited for the end of the TILT"
    )


@pytest.mark.timed
def test_module_promotes_before_leader_sentinel_reaches_simulated_crash() -> None:
    """The leader would crash in its third tick. The module is done before that."""
    with Deployment(replicas=1, sentinels=3, down_after_ms=2000) as deployment:
        leader = deployment.sentinels[0]
        leader.command("SENTINEL", "SIMULATE-FAILURE", "crash-after-election", "crash-after-promotion")
        with writers(deployment) as recorder:
            result = run_module("failover", **options(deployment))
            assert leader.alive, str(result)
            recording = recording_after(deployment, recorder)
    assert (result["outcome"], result["leader"]) == ("switched", leader.address), str(result)
    assert (recording.writes_lost, recording.unknown) == (0, 0)


def test_switchover_refuses_when_manual_failover_happens_before_write_pause(deployment: Deployment) -> None:
    old, rival = deployment.master(), deployment.sentinels[2]
    struck = []

    def has_promoted() -> bool:
        if not _names(rival, old):
            return True
        if not _is_leading(rival):
            fail_over_by_hand(rival.address, "mymaster")
        return False

    def fail_over(_run: object) -> None:
        struck.append(deployment.wait_for(has_promoted, 60, "the operator's failover"))

    result = run_failover_with_hooks({"probe": fail_over}, options(deployment))
    assert struck, str(result)
    assert (result["outcome"], result["changed"], result["lossless"]) == ("refused", False, None), str(result)
    assert "fence_raised" not in {entry["kind"] for entry in result["timeline"]}


@pytest.mark.parametrize("step", ["demote", "trigger"])
def test_result_is_accurate_when_manual_failover_races_with_demotion(deployment: Deployment, step: str) -> None:
    """Whichever failover wins, all Sentinels agree in the end, nothing is lost, and the result is true."""
    fails_over_beside_an_operator(deployment, step)


@pytest.mark.parametrize("step", ["triggered", "promoted", "announced"])
def test_result_is_accurate_when_manual_failover_races_with_promotion(deployment: Deployment, step: str) -> None:
    """The operator's failover takes the epoch of the run. The run tells no Sentinel that would then report another master than the others for ever.

    If the Sentinels come to name two masters by themselves, the result says so.
    """
    fails_over_beside_an_operator(deployment, step)


def named_for_ever(deployment: Deployment) -> dict[str, str]:
    """The master that each Sentinel reports, if they report two masters in one epoch; otherwise nothing.

    This happens when two Sentinels begin a failover in the same epoch and choose two masters. Sentinel never resolves it by itself.
    """
    rows = {sentinel.address: row_of(sentinel) for sentinel in deployment.sentinels}
    named = {address: f"{row['ip']}:{row['port']}" for address, row in rows.items()}
    epochs = {row["config-epoch"] for row in rows.values()}
    at_rest = not any("failover_in_progress" in row["flags"] for row in rows.values())
    return named if at_rest and len(epochs) == 1 and len(set(named.values())) == 2 else {}


def assert_split_is_told(named: dict[str, str], result: dict[str, Any]) -> None:
    """Check that the result names the Sentinel that stands alone, and the master that this Sentinel reports."""
    assert result["outcome"] in ("unknown", "incomplete"), str(result)
    assert result["lossless"] is False, str(result)
    ((alone, other),) = [(address, name) for address, name in named.items() if list(named.values()).count(name) == 1]
    assert re.search(rf"Sentinel {alone}:? (it )?reports {other}", result["msg"]), str(result)


def row_of(sentinel: Process) -> dict[str, str]:
    """The fields that a Sentinel shows of the master."""
    fields = sentinel.command("SENTINEL", "MASTER", "mymaster")
    return dict(zip(fields[::2], fields[1::2], strict=True))


def fails_over_beside_an_operator(deployment: Deployment, step: str) -> None:
    """The Sentinels' timers decide this race. Each way in which it can end has one right result."""
    rival = deployment.sentinels[2]
    with writers(deployment) as recorder:
        with disturbed_run(deployment, {"step": step, "rival": rival.address}) as process:
            result = result_of(process)
        # pytest shows this if the test fails before it has judged the result.
        print(result)
        if result["error"] in ("sentinels_split", "left_to_do") and (named := named_for_ever(deployment)):
            assert_split_is_told(named, result)
        else:
            assert_one_master_is_told(deployment, result, recording_after(deployment, recorder))


def assert_one_master_is_told(deployment: Deployment, result: dict[str, Any], recording: Recording) -> None:
    """Check that the Sentinels agree, and that the result says who has moved the master, and whether writes may be lost."""
    master = deployment.master()
    assert all(_names(sentinel, master) for sentinel in deployment.sentinels)
    assert not (result["lossless"] and recording.writes_lost), str(result)
    if not result["changed"]:
        # The operator's failover has no fence, and may lose writes.
        assert result["lossless"] is None, str(result)
        is_fenced = "fence_raised" in {entry["kind"] for entry in result["timeline"]}
        assert result["outcome"] == "aborted" or (result["outcome"], is_fenced) == ("refused", False), str(result)
    elif result["error"] == "moved_on":
        # The operator's failover came second. It may have led back to the old master.
        assert (result["outcome"], result["lossless"]) == ("incomplete", False), str(result)
    else:
        assert result["outcome"] == ("incomplete" if result["error"] else "switched"), str(result)
        assert result["new_master"]["port"] == master.port, str(result)
        assert master.address != old_master_of(result)
    if result["error"] == "rival_won":
        # The operator's failover came first. The run has not left the old master writable beside the new one.
        assert result["lossless"] is False, str(result)
        assert (
            f"{old_master_of(result)} was a second master; this run made it follow {master.address}" in result["notes"]
        )


@pytest.mark.parametrize("led_away", [False, True], ids=["", "no node is a master"])
def test_switchover_reconciles_sentinels_reporting_different_masters_in_same_epoch(
    deployment: Deployment, led_away: bool
) -> None:
    """One Sentinel hears of another new master, in the same epoch, before the module tells it of its own. By itself it would keep that other master.

    With `led_away` each of the two new masters has become a replica of the other, so no node takes writes. Sentinel by itself would fail over again
    half a minute later.
    """
    before = max(int(row_of(sentinel)["config-epoch"]) for sentinel in deployment.sentinels)
    misled = deployment.sentinels[2]
    in_time: list[bool] = []
    actions = {
        "announced": lambda run: in_time.append(Disturbance("announced", misled=misled.address).strike(run)),
        "promoted": lambda run: (
            any(in_time) and Disturbance("promoted", misled=misled.address, led_away=led_away).strike(run)
        ),
    }
    with writers(deployment) as recorder:
        deadline_s = time.monotonic() + 60
        while not any(in_time):
            # On a slow host Sentinel promotes, and the run sends no hello.
            assert time.monotonic() < deadline_s
            deployment.wait_ready()
            result = run_failover_with_hooks(actions, options(deployment))
        rows = [row_of(sentinel) for sentinel in deployment.sentinels]
        master = deployment.master()
        recording = recording_after(deployment, recorder)
    assert (result["outcome"], result["promotion"]) == ("switched", "program"), str(result)
    assert result["lossless"] is False
    assert "reported two masters" in result["lossless_reason"]
    assert any(misled.address in note for note in result["notes"]), str(result)
    again = [entry for entry in result["timeline"] if entry["kind"] == "promoted" and "again" in entry["detail"]]
    assert len(again) == led_away
    assert result["new_master"]["port"] == master.port == deployment.master().port
    assert {int(row["port"]) for row in rows} == {master.port}
    (epoch,) = {int(row["config-epoch"]) for row in rows}
    assert epoch >= before + 2, "that of the move, and the next one"
    assert "replicaof" not in master.config_path.read_text(), "after a restart it is a master"
    assert recording.writes_lost == 0, "nobody wrote to the other one"


def deployment_moved(result: dict[str, Any], old_master: str) -> bool:
    new_master = result["new_master"]
    return bool(result["changed"]) and f"{new_master['host']}:{new_master['port']}" != old_master


def test_switchover_joins_running_sentinel_failover_and_does_not_report_lossless(deployment: Deployment) -> None:
    old_master = deployment.master().address
    leader = deployment.sentinels[1]
    # The run is ready to look when the failover begins. Else the failover might be over by then.
    with disturbed_run(deployment, {"step": "discover", "signal": "STOP"}) as process:
        deployment.wait_for(lambda: _is_stopped(process.pid), 60, "the run to suspend itself")
        leader.command("SENTINEL", "FAILOVER", "mymaster")
        process.send_signal(signal.SIGCONT)
        result = result_of(process)
    assert result["outcome"] == "switched", str(result)
    assert result["lossless"] is False
    assert leader.address in result["lossless_reason"]
    assert deployment.master().address != old_master


def test_sigterm_before_write_pause_cancels_switchover_and_restores_priorities(deployment: Deployment) -> None:
    target, _sibling = deployment.replicas()
    # The run waits until the Sentinels have seen the raised priority. They now look only every ten seconds, so there is time to end the run.
    for sentinel in deployment.sentinels:
        sentinel.command("SENTINEL", "DEBUG", "info-period", "10000")
    with RunningModule("failover", **options(deployment, target=target.address, promotion="sentinel")) as running:
        deployment.wait_for(
            lambda: any(
                replica.client().config_get("replica-priority")["replica-priority"] != "100"
                for replica in deployment.replicas()
            ),
            20,
            "the run to steer",
        )
        running.process.terminate()
        result = running.result()
    assert (result["outcome"], result["error"]) == ("refused", "interrupted")
    assert_nothing_left(deployment)


def test_switchover_followed_by_second_failover_is_not_reported_lossless(deployment: Deployment) -> None:
    old_master = deployment.master()
    target, other_replica = deployment.replicas()
    # Sentinel must not choose this replica in the second failover.
    other_replica.command("CONFIG", "SET", "replica-priority", "200")
    sentinels = deployment.sentinels
    # The module is stopped before it has seen that all has settled, so it misses the second failover.
    with disturbed_run(deployment, {"step": "settle", "signal": "STOP"}, target=target.address) as process:
        deployment.wait_for(lambda: _is_stopped(process.pid), 60, "the run to suspend itself")
        deployment.wait_for(
            lambda: all(_names(each, target) and not _is_leading(each) for each in sentinels),
            60,
            "the end of the failover",
        )
        deployment.wait_for(lambda: _moved_by(sentinels[0], old_master, sentinels), 90, "a second failover")
        process.send_signal(signal.SIGCONT)
        result = result_of(process)
    assert (result["outcome"], result["error"]) == ("incomplete", "moved_on"), result["msg"]
    assert result["changed"]
    assert result["msg"].startswith(
        f"the master was moved to {target.address}, and another failover has since chosen {old_master.address} (epoch"
    )
    assert not result["lossless"]
    assert f"the last writes that {target.address} acknowledged may be lost" in result["lossless_reason"]


def _moved_by(leader: Process, master: Process, sentinels: Sequence[Process]) -> bool:
    """Whether every Sentinel reports `master`, and no failover goes on.

    If no Sentinel reports it, `leader` is told to fail over. So a failover that was given up is begun again.
    """
    if any(_is_leading(each) for each in sentinels):
        return False
    if all(_names(each, master) for each in sentinels):
        return True
    if not any(_names(each, master) for each in sentinels):
        _fails_over(leader)
    return False


def _names(sentinel: Process, node: Process) -> bool:
    return bool(sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster") == [node.host, str(node.port)])


def _is_leading(sentinel: Process) -> bool:
    return "failover_in_progress" in row_of(sentinel)["flags"]


def _fails_over(sentinel: Process) -> bool:
    try:
        return bool(sentinel.command("SENTINEL", "FAILOVER", "mymaster") == "OK")
    except redis.ResponseError:
        return False
