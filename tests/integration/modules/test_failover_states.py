# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deployments in a bad state, on real servers: the move is refused with the reason, or made with a note."""

from __future__ import annotations

import subprocess
import sys
import venv
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.checkout import COLLECTIONS
from lab.faults.latency import LatencyProxy
from lab.runners.modules import run_module


@pytest.fixture
def deployment() -> Iterator[Deployment]:
    with Deployment(replicas=2, sentinels=3, down_after_ms=2000) as running:
        yield running


def fail_over(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module(
        "failover",
        **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options},
    )


def row(sentinel: Process, *command: str) -> dict[str, str]:
    reply = sentinel.command("SENTINEL", *command)
    return dict(zip(reply[::2], reply[1::2], strict=True))


def replica_rows(sentinel: Process) -> list[dict[str, str]]:
    return [
        dict(zip(reply[::2], reply[1::2], strict=True))
        for reply in sentinel.command("SENTINEL", "REPLICAS", "mymaster")
    ]


def flags(sentinel: Process, address: str) -> str:
    return next((it["flags"] for it in replica_rows(sentinel) if f"{it['ip']}:{it['port']}" == address), "")


def shown_priorities(sentinel: Process) -> set[str]:
    return {it["slave-priority"] for it in replica_rows(sentinel)}


def test_stopped_sentinel_blocks_switchover_unless_min_sentinels_is_lowered(deployment: Deployment) -> None:
    deployment.sentinels[2].stop()
    result = fail_over(deployment, sentinels=deployment.sentinel_addresses[:1])
    assert (result["outcome"], result["error"]) == ("refused", "sentinels_missing")
    assert deployment.sentinels[2].address in result["msg"]
    result = fail_over(deployment, sentinels=deployment.sentinel_addresses[:1], min_sentinels=2)
    assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
    assert deployment.sentinels[2].address in " ".join(result["notes"])


@pytest.mark.smoke
def test_switchover_refuses_without_quorum(deployment: Deployment) -> None:
    for sentinel in deployment.sentinels[1:]:
        sentinel.stop()
    deployment.wait_for(
        lambda: "NOQUORUM" in _answer(deployment.sentinels[0], "SENTINEL", "CKQUORUM", "mymaster"),
        10,
        "quorum to be lost",
    )
    result = fail_over(deployment, sentinels=deployment.sentinel_addresses[:1], min_sentinels=1)
    assert (result["outcome"], result["error"]) == ("refused", "no_quorum")


def _answer(process: Process, *command: str) -> str:
    try:
        return str(process.command(*command))
    except redis.ResponseError as error:
        return str(error)


def test_switchover_refuses_while_sentinel_is_in_tilt(deployment: Deployment) -> None:
    sentinel = deployment.sentinels[1]
    # A Sentinel goes into TILT if two of its ticks are further apart than this. They are at least 52 ms apart.
    sentinel.command("SENTINEL", "DEBUG", "tilt-trigger", "1")
    deployment.wait_for(lambda: sentinel.client().info("sentinel")["sentinel_tilt"] == 1, 5, "TILT")
    result = fail_over(deployment)
    assert (result["outcome"], result["error"]) == ("refused", "tilt")
    assert sentinel.address in result["msg"]


def test_switchover_refuses_when_sentinels_report_different_masters(deployment: Deployment) -> None:
    """The caller mixes up the Sentinels of two deployments whose masters have the same name."""
    with Deployment(replicas=1, sentinels=1) as other:
        result = fail_over(deployment, sentinels=[deployment.sentinel_addresses[0], other.sentinel_addresses[0]])
        assert (result["outcome"], result["error"]) == ("refused", "sentinels_disagree"), str(result)
        assert deployment.master().address in result["msg"]
        assert other.master().address in result["msg"]


def test_switchover_refuses_master_without_replicas() -> None:
    with Deployment(replicas=0, sentinels=3) as alone:
        result = fail_over(alone)
    assert (result["outcome"], result["error"]) == ("refused", "no_replica")


def test_dead_replica_is_refused_as_target_and_skipped_by_automatic_choice(deployment: Deployment) -> None:
    target, other = deployment.replicas()
    target.kill()
    deployment.wait_for(lambda: "s_down" in flags(deployment.sentinels[0], target.address), 10, "Sentinel to notice")
    result = fail_over(deployment, target=target.address)
    assert (result["outcome"], result["error"]) == ("refused", "target_down"), str(result)
    assert target.address in result["msg"]
    result = fail_over(deployment)
    assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
    assert result["new_master"] == {"host": other.host, "port": other.port}
    assert any(target.address in note and "down before" in note for note in result["notes"])


def test_switchover_refuses_target_that_replicates_from_another_replica(deployment: Deployment) -> None:
    target, other = deployment.replicas()
    target.command("REPLICAOF", other.host, str(other.port))
    result = fail_over(deployment, target=target.address)
    assert (result["outcome"], result["error"]) == ("refused", "target_chained"), str(result)


@pytest.mark.smoke
def test_switchover_refuses_lagging_target() -> None:
    """The replica has a link to the master and answers INFO, but it is paused and does not read what the master sends."""
    # The pause also holds up Sentinel's hellos, and all that it sends after them. After down-after-milliseconds the replica would count as down.
    with Deployment(replicas=1, sentinels=1, down_after_ms=60_000) as patient:
        target = patient.replicas()[0]
        # A paused replica does not apply what its master sends (CLIENT PAUSE does not exempt the master's link).
        target.command("CLIENT", "PAUSE", "60000", "WRITE")
        patient.master().command("SET", "ballast", "x" * 4_000_000)
        result = fail_over(patient, target=target.address, max_lag_bytes=1_000_000)
        assert (result["outcome"], result["error"]) == ("refused", "target_lagging"), str(result)
        result = fail_over(patient, target=target.address, max_lag_bytes=10_000_000, catch_up_timeout=0.3)
        assert (result["outcome"], result["error"], result["phase"]) == ("refused", "target_lagging", "probe"), str(
            result
        )


def test_switchover_refuses_when_replicaof_is_renamed() -> None:
    with Deployment(replicas=1, sentinels=1, node_config=["rename-command REPLICAOF moved-away"]) as renamed:
        result = fail_over(renamed, strategy="fenced")
    assert (result["outcome"], result["error"]) == ("refused", "command_unavailable"), str(result)
    assert "refuses REPLICAOF" in result["msg"]


@pytest.mark.ci
def test_dead_master_not_yet_marked_down_fails_over_with_plain_strategy_and_expected_master() -> None:
    """That this host cannot reach it is no reason to lose writes. That no Sentinel has reached it for three seconds is one."""
    with Deployment(replicas=2, sentinels=3, down_after_ms=60_000) as patient:
        old_master = patient.master()
        old_master.kill()
        refused = fail_over(patient)
        assert (refused["outcome"], refused["error"]) == ("refused", "node_unreachable"), str(refused)
        assert "accept_loss" not in refused["remedy"], "the command is refused while a Sentinel hears the master"
        patient.wait_for(
            lambda: all(int(row(it, "MASTER", "mymaster")["last-ok-ping-reply"]) > 3000 for it in patient.sentinels),
            20,
            "all Sentinels to have heard nothing for three seconds",
        )
        # During those three seconds, a Sentinel that is just reconnecting can count as reaching the master.
        refused = fail_over(patient)
        assert (refused["outcome"], refused["error"]) == ("refused", "node_unreachable"), str(refused)
        assert f"expected_master={old_master.address} strategy=plain" in refused["remedy"]
        assert "accept_loss" not in refused["remedy"]
        result = fail_over(patient, strategy="plain", expected_master=old_master.address)
        assert (result["outcome"], result["strategy"], result["lossless"]) == ("switched", "plain", False), str(result)
        assert patient.master() is not old_master


@pytest.mark.ci
def test_dead_master_gets_plain_failover_after_sentinel_gave_up() -> None:
    """After a failover that came to nothing, Sentinel begins none for two minutes (twice failover-timeout)."""
    with Deployment(replicas=2, sentinels=1, down_after_ms=2000, node_config=["replica-priority 0"]) as stuck:
        sentinel, old_master = stuck.sentinels[0], stuck.master()
        old_master.kill()
        stuck.wait_for(lambda: "-failover-abort-no-good-slave" in sentinel.log_text(), 30, "Sentinel to give up")
        for replica in stuck.replicas():
            replica.command("CONFIG", "SET", "replica-priority", "100")
        stuck.wait_for(lambda: shown_priorities(sentinel) == {"100"}, 30, "Sentinel to see the priorities")
        result = fail_over(stuck)
        assert (result["outcome"], result["strategy"], result["lossless"]) == ("switched", "plain", False), str(result)
        assert stuck.master() is not old_master


@pytest.mark.ci
def test_a_master_that_comes_back_empty_as_a_replica_does_not_overwrite_the_others() -> None:
    """Its configuration file still reports the old master, as a file that is made from a template does."""
    with Deployment(replicas=2, sentinels=3, down_after_ms=5000) as deployment:
        old = deployment.master()
        assert fail_over(deployment)["outcome"] == "switched"
        deployment.wait_ready()
        crashed = deployment.master()
        with crashed.client() as client:
            client.mset({f"key-{number}": number for number in range(100)})
            assert client.wait(2, 5000) == 2
        crashed.kill()
        with crashed.config_path.open("a") as config:
            config.write(f"replicaof {old.host} {old.port}\n")
        crashed.start()

        result = fail_over(deployment)
        assert (result["outcome"], result["error"]) == ("refused", "master_is_replica"), result["msg"]
        assert "may have come back without its data" in result["msg"]
        assert "-m redis_ha.sentinel.recover" in result["remedy"]
        assert fail_over(deployment, strategy="plain", accept_loss=True)["outcome"] == "switched"
        deployment.wait_ready()
        assert deployment.master() is not crashed
        assert deployment.master().command("DBSIZE") == 100


def test_switchover_aborts_and_keeps_data_when_replica_restarts_empty_during_promotion() -> None:
    """By itself Sentinel would wait for it until failover-timeout is over, and then take it with what it has."""
    with Deployment(replicas=1, sentinels=3, down_after_ms=5000) as deployment, ThreadPoolExecutor(1) as pool:
        old, replica = deployment.master(), deployment.replicas()[0]
        with old.client() as client:
            client.mset({f"key-{number}": number for number in range(100)})
            assert client.wait(1, 5000) == 1

        def is_waited_for() -> bool:
            rows = (row(sentinel, "MASTER", "mymaster") for sentinel in deployment.sentinels)
            return any(it.get("failover-state") == "wait_promotion" for it in rows)

        def crash() -> None:
            deployment.wait_for(is_waited_for, 60, "a Sentinel to promote the replica")
            replica.come_back_empty()

        crashed = pool.submit(crash)
        result = fail_over(deployment, promotion="sentinel")
        crashed.result()
        assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused"), str(result)
        deployment.wait_ready(60)
        assert deployment.master() is old
        assert (old.command("DBSIZE"), replica.command("DBSIZE")) == (100, 100)


@pytest.mark.ci
def test_promoting_replica_that_skipped_replicated_commands_requires_accept_loss() -> None:
    """It skips the command and counts its bytes, so that its offset is that of the master."""
    disabled = 'rename-command HINCRBY ""'
    with Deployment(replicas=1, node_config=lambda place: [disabled] if place.index else []) as deployment:
        old = deployment.master()
        assert old.command("HINCRBY", "hash", "field", 1) == 1
        replica = deployment.replicas()[0]
        deployment.wait_for(
            lambda: replica.client().info("stats")["unexpected_error_replies"], 20, "the skipped command"
        )
        assert fail_over(deployment)["outcome"] == "refused", "a loss that is known before the fence needs accept_loss"
        result = fail_over(deployment, accept_loss=True)
        assert (result["outcome"], result["lossless"]) == ("switched", False)
        assert "skipped commands (master: 0, replica: 1)" in result["lossless_reason"]
        assert deployment.master().command("EXISTS", "hash") == 0


@pytest.mark.ci
def test_plain_strategy_requires_accept_loss_and_reports_possible_loss(deployment: Deployment) -> None:
    old_master = deployment.master().address
    refused = fail_over(deployment, strategy="plain")
    assert (refused["outcome"], refused["error"], refused["changed"]) == ("refused", "loss_not_accepted", False)
    assert deployment.master().address == old_master
    result = fail_over(deployment, strategy="plain", accept_loss=True)
    assert (result["outcome"], result["changed"], result["lossless"]) == ("switched", True, False), str(result)
    assert "leaves the old master writable" in result["lossless_reason"]
    assert deployment.master().address != old_master, "and it waits until the old master follows"


@pytest.mark.ci
def test_strategy_coordinated_restores_the_failover_timeout() -> None:
    with Deployment("valkey-9.1", replicas=2, sentinels=3) as valkey:
        result = fail_over(valkey, strategy="coordinated")
        assert (result["outcome"], result["strategy"]) == ("switched", "coordinated"), str(result)
        for sentinel in valkey.sentinels:
            assert row(sentinel, "MASTER", "mymaster")["failover-timeout"] == "60000"


def test_switchover_refuses_just_killed_master_and_sentinel_fails_over() -> None:
    """It cannot hand over. After a coordinated failover that failed, the Sentinels moved it only after 125 s, twice failover-timeout."""
    with Deployment("valkey-9.1", replicas=2, sentinels=3, down_after_ms=8000) as valkey:
        old_master = valkey.master()
        old_master.kill()
        result = fail_over(valkey)
        assert (result["outcome"], result["error"], result["changed"]) == ("refused", "node_unreachable", False), result
        assert ("Do not start it yet" in result["msg"], "coordinated" in result["msg"]) == (True, False), result["msg"]
        assert valkey.wait_for(valkey.master, 40, "Sentinel to move the master") is not old_master


def test_sentinel_shows_coordinated_failover_flag_until_failover_ends() -> None:
    """A run that joins such a failover knows by the flag that no interrupted run has demoted the old master."""

    def flags(sentinel: Process) -> set[str]:
        return set(row(sentinel, "MASTER", "mymaster")["flags"].split(","))

    with Deployment("valkey-9.1", replicas=2, sentinels=3) as valkey:
        old_master, leader = valkey.master(), valkey.sentinels[0]
        leader.command("SENTINEL", "FAILOVER", "mymaster", "COORDINATED")
        assert flags(leader) >= {"failover_in_progress", "coordinated_failover"}
        valkey.wait_for(lambda: "failover_in_progress" not in flags(leader), 60, "the failover to end")
        assert "coordinated_failover" not in flags(leader)
        assert valkey.master() is not old_master


def test_promotion_is_left_to_sentinel_when_module_host_has_high_latency(deployment: Deployment) -> None:
    """It would promote too late, and Sentinel might choose another replica than the target. Then writes stood still twice."""
    target = max(replica.address for replica in deployment.replicas())
    with LatencyProxy([process.address for process in deployment.processes], round_trip_ms=110) as distance:
        far = distance.address_map
        sentinels = [far[address] for address in deployment.sentinel_addresses]

        def move(down_after_ms: int) -> dict[str, Any]:
            for sentinel in deployment.sentinels:
                sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", str(down_after_ms))
            return run_module("failover", sentinels=sentinels, master_name="mymaster", address_map=far, target=target)

        # The lease of the pause is a quarter of down-after-milliseconds. It has to last for four round trips.
        refused, result = move(1000), move(5000)
    assert (refused["outcome"], refused["error"], refused["fenced_at"]) == ("refused", "too_far", None), str(refused)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(result)
    assert "this host's latency is too high" in result["promotion_reason"]
    assert deployment.master().address == target
    assert not any("made a second move" in note for note in result["notes"])


@pytest.mark.smoke
def test_switchover_to_named_target_is_idempotent(deployment: Deployment) -> None:
    old_master = deployment.master().address
    target = deployment.replicas()[1].address
    result = fail_over(deployment, target=target, expected_master=old_master)
    assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
    assert deployment.master().address == target
    again = fail_over(deployment, target=target, expected_master=old_master)
    assert (again["outcome"], again["changed"]) == ("unchanged", False), again


def test_switchover_refuses_when_redis_py_is_missing_or_too_old(tmp_path: Path) -> None:
    venv.create(tmp_path / "bare", with_pip=False)
    python = str(tmp_path / "bare" / "bin" / "python")
    base = next(path for path in sys.path if path.endswith("site-packages"))
    ansible_only = tmp_path / "ansible_only"
    ansible_only.mkdir()
    (ansible_only / "ansible").symlink_to(Path(base) / "ansible")
    environment = {"PYTHONPATH": f"{COLLECTIONS}:{ansible_only}"}
    result = run_module("failover", master_name="mymaster", python=python, environment=environment)
    assert (result["error"], result["outcome"]) == ("library_missing", "refused"), str(result)
    subprocess.run(
        [sys.executable, "-m", "pip", "install", "-q", "--no-deps", "--target", str(ansible_only), "redis==3.4.1"],
        check=True,
    )
    result = run_module("failover", master_name="mymaster", python=python, environment=environment)
    if sys.version_info < (3, 12):
        assert (result["error"], result["outcome"]) == ("library_too_old", "refused"), str(result)
        assert "3.4.1 is too old, 3.5 or later" in result["msg"]
    else:
        # redis-py 3.4 needs distutils, which Python 3.12 no longer has. So it cannot be imported, and does not tell its version.
        assert (result["error"], result["outcome"]) == ("library_missing", "refused"), str(result)
        imported = subprocess.run(
            [python, "-c", "import redis"], env=environment, capture_output=True, text=True, check=False
        )
        assert "No module named 'distutils'" in imported.stderr


def test_error_names_leader_sentinel_stuck_waiting_for_dead_new_master() -> None:
    """A replica cannot log in to the new master, so the leader's failover goes on. The quorum needs all three Sentinels."""
    with Deployment(quorum=3, down_after_ms=3000) as running:
        leader, *others = running.sentinels
        promoted, straggler = running.replicas()
        straggler.command("CONFIG", "SET", "replica-priority", "0", "masterauth", "wrong")
        running.ask_every_second()
        running.wait_for(lambda: "0" in shown_priorities(leader), 30, "the leader to see the priority")
        leader.command("SENTINEL", "FAILOVER", "mymaster")

        def entries() -> list[dict[str, str]]:
            return [row(it, "MASTER", "mymaster") for it in others]

        running.wait_for(lambda: {it["port"] for it in entries()} == {str(promoted.port)}, 30, "the hello")
        promoted.kill()
        running.wait_for(lambda: all("s_down" in it["flags"] for it in entries()), 30, "the new master to be down")
        result = fail_over(running, timeout=20)
        assert result["failed"], str(result)
        assert f"The new master {promoted.address} is seen down, and Sentinel {leader.address} stays" in result["msg"]
