# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A demoted master stays in the chain of replication: it serves the other replicas, and it takes a full copy from its own replica."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import pytest
import redis
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.faults import crash

from lab import Deployment, Process
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.modules import run_module
from lab.servers.binaries import specs_to_test


@pytest.fixture(params=specs_to_test("redis-7.0"))
def deployment(request: pytest.FixtureRequest) -> Iterator[Deployment]:
    with Deployment(request.param, down_after_ms=20_000) as running:
        yield running


@pytest.fixture
def copying() -> Iterator[Deployment]:
    """Servers whose demoted master takes a copy from its replica. Before 7.0 it drops its replicas first, so they refuse to give one."""
    with Deployment("redis-7.0", down_after_ms=20_000) as running:
        yield running


def options(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **more}


def history(node: Process) -> str:
    return str(node.client().info("replication")["master_replid"])


def write_ahead(master: Process, replicas: list[Process]) -> None:
    """Let the master acknowledge a write that its replicas do not apply. Under a fence this waits until the pause has ended."""
    for replica in replicas:
        replica.command("CLIENT", "PAUSE", "60000", "WRITE")
    with redis.Redis(master.host, master.port, socket_timeout=60) as client:
        client.set("late", "acknowledged")


def break_the_fence(master: Process, replicas: list[Process]) -> None:
    master.command("CLIENT", "UNPAUSE")
    write_ahead(master, replicas)


def delay_copies(node: Process) -> None:
    """Since Redis 7.0 a master waits for 5 s before it sends a full copy. The lab does not, unless it is told to. This outlasts a restart."""
    node.command("CONFIG", "SET", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", "600")
    node.command("CONFIG", "REWRITE")


def let_go(replicas: list[Process]) -> None:
    for replica in replicas:
        replica.command("CLIENT", "UNPAUSE")


def wait_for_a_promotion(deployment: Deployment, old_master: Process) -> None:
    """Only the Sentinels are asked, because a promotion closes the connections of a node."""

    def names_another(sentinel: Process) -> bool:
        return int(sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")[1]) != old_master.port

    deployment.wait_for(lambda: any(map(names_another, deployment.sentinels)), 120, "a promotion")


def wait_until_overwritten(deployment: Deployment, master: Process) -> None:
    def overwritten() -> bool:
        with suppress(redis.BusyLoadingError):
            return master.command("GET", "late") is None
        return False

    deployment.wait_for(overwritten, 60, "the old master to copy its replica")


def wait_for_two_replicas(deployment: Deployment, master: Process) -> None:
    def are_linked() -> bool:
        attached = master.command("INFO", "replication")["connected_slaves"]
        roles = [node.command("ROLE") for node in deployment.nodes() if node is not master]
        return attached == len(roles) and all(role[3] == "connected" for role in roles)

    deployment.wait_for(are_linked, 60, "the replicas' links")


def test_a_failback_right_after_a_switchover_is_not_refused(deployment: Deployment) -> None:
    """The Sentinels have not reconnected to the old master yet."""
    old, new = deployment.master(), deployment.replicas()[0]
    for target in (new, old, new):
        result = run_module("failover", **options(deployment, target=target.address))
        assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)


@pytest.mark.smoke
def test_write_acknowledged_after_client_pause_expires_survives_switchover(copying: Deployment) -> None:
    master, replicas = copying.master(), copying.replicas()
    result = run_failover_with_hooks(
        {"demote": lambda _run: write_ahead(master, replicas), "fence_lifted": lambda _run: let_go(replicas)},
        options(copying),
    )
    assert result["outcome"] == "switched", str(result)
    assert "rolled_back" not in [entry["kind"] for entry in result["timeline"]]
    assert copying.master().command("GET", "late") == "acknowledged"


@pytest.mark.ci
def test_late_write_erased_by_full_resync_is_reported_as_lost(copying: Deployment) -> None:
    """Somebody ends the pause, which no clock shows. Then this host stands still until the copy has come."""
    master, replicas = copying.master(), copying.replicas()
    result = run_failover_with_hooks(
        {
            "demote": lambda _run: break_the_fence(master, replicas),
            "late_writes": lambda _run: wait_until_overwritten(copying, master),
        },
        options(copying),
    )
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "writes_lost", False), str(result)
    assert copying.master() is master


@pytest.mark.ci
def test_rerun_does_not_report_lossless_after_old_master_did_full_resync(copying: Deployment) -> None:
    master, replicas = copying.master(), copying.replicas()
    copying.wait_for(lambda: master.client().info()["uptime_in_seconds"] > 2, 30, "the master not to seem restarted")
    write_ahead(master, replicas)
    master.command("REPLICAOF", replicas[0].host, replicas[0].port)
    wait_until_overwritten(copying, master)
    let_go(replicas)
    # The replicas now do a full resync from the old master. Meanwhile, a run would rightly roll back.
    wait_for_two_replicas(copying, master)
    result = run_module("failover", **options(copying))
    assert (result["outcome"], result["lossless"]) == ("switched", False), str(result)
    assert any("done a full resync from" in note for note in result["notes"]), str(result)


@pytest.mark.ci
def test_rollback_is_skipped_when_manual_failover_has_promoted_replica(copying: Deployment) -> None:
    """This host stands still before its roll-back. An operator does not wait for it."""
    master, replicas = copying.master(), copying.replicas()

    def fail_over_by_hand(_run: object) -> None:
        let_go(replicas)
        leader = copying.sentinels[0]
        leader.command("SENTINEL", "FAILOVER", "mymaster")
        wait_for_a_promotion(copying, master)

    result = run_failover_with_hooks(
        {"demote": lambda _run: break_the_fence(master, replicas), "late_writes": fail_over_by_hand}, options(copying)
    )
    assert (result["outcome"], result["error"]) == ("unknown", "promotion_in_doubt"), str(result)
    assert master.command("ROLE")[0] == "slave"


def test_switchover_joins_manual_failover_started_right_after_demotion(deployment: Deployment) -> None:
    """This host stands still. The old master gets the writes of the new one meanwhile, so its offset goes on."""
    master = deployment.master()

    def fail_over_by_hand(_run: object) -> None:
        before = history(master)
        deployment.sentinels[-1].command("SENTINEL", "FAILOVER", "mymaster")
        wait_for_a_promotion(deployment, master)
        ended = master.client().info("replication")["master_repl_offset"]

        def has_gone_on() -> bool:
            return history(master) != before and master.client().info("replication")["master_repl_offset"] > ended

        # The hellos of the Sentinels are replicated, too.
        deployment.wait_for(has_gone_on, 60, "the old master to get something from the new one")

    result = run_failover_with_hooks({"demoted": fail_over_by_hand}, options(deployment))
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(result)
    assert "triggered" not in [entry["kind"] for entry in result["timeline"]]


def test_new_master_demoted_by_concurrent_failover_is_promoted_again(copying: Deployment) -> None:
    """Two leaders have made each of two replicas follow the other. The run must not wait for a copy that cannot come."""
    replicas = copying.replicas()

    def lead_each_to_the_other(run: Run) -> None:
        new_master, other = sorted(replicas, key=lambda replica: replica.address != str(run.record.new_master))
        # A replica without a link serves no copy. So the two never synchronize, however slowly these orders come.
        new_master.command("REPLICAOF", new_master.host, 1)
        other.command("REPLICAOF", "NO", "ONE")
        other.command("REPLICAOF", new_master.host, new_master.port)
        new_master.command("REPLICAOF", other.host, other.port)

    result = run_failover_with_hooks({"follow": lead_each_to_the_other}, options(copying))
    assert (result["outcome"], result["lossless"]) == ("switched", False), str(result)
    assert "perhaps through another failover" in result["lossless_reason"]
    assert copying.master().port == result["new_master"]["port"]


@pytest.mark.ci
def test_old_master_replaced_by_sentinel_during_write_pause_is_demoted() -> None:
    """The module runs on the machine of the master, and that machine is frozen."""
    # After a tied vote the Sentinels wait for twice failover-timeout.
    with Deployment(failover_timeout_ms=10_000) as running:
        master = running.master()

        def freeze(_run: object) -> None:
            master.pause()
            wait_for_a_promotion(running, master)
            master.resume()

        with redis.Redis(master.host, master.port, client_name="application") as application:
            application.ping()
            result = run_failover_with_hooks({"catch_up": freeze}, options(running))
            assert "application" not in master.command("CLIENT", "LIST"), str(result)
        assert (result["error"], result["lossless"]) == ("rival_won", False), str(result)
        assert master.command("ROLE")[0] == "slave"
        assert "\nreplicaof " in master.config_path.read_text()


@pytest.mark.smoke
def test_a_new_master_that_comes_back_empty_does_not_overwrite_the_old_master() -> None:
    with Deployment(replicas=1, down_after_ms=20_000) as deployment:
        old, (new,) = deployment.master(), deployment.replicas()
        old.command("SET", "early", "acknowledged")
        delay_copies(new)

        def crash(_run: Run) -> None:
            wait_for_a_promotion(deployment, old)
            new.come_back_empty()

        result = run_failover_with_hooks({"promoted": crash}, options(deployment, promotion="sentinel"))
        assert (result["error"], result["lossless"]) == ("new_master_restarted", False), str(result)
        assert (new.command("ROLE")[0], new.command("DBSIZE")) == ("master", 0)
        assert not run_failover_with_hooks({}, options(deployment, target=new.address))["repaired"]
        assert old.command("ROLE")[:3] == ["slave", old.host, old.port]
        assert old.command("GET", "early") == "acknowledged"
        assert old.command("SAVE"), "its data can be saved"


@pytest.mark.ci
def test_resumed_switchover_detects_new_master_restarted_from_stale_rdb() -> None:
    """A replica keeps the file of its first copy, even if it saves nothing. With that file it seems to go on with the history of the old master."""
    with Deployment(replicas=1, down_after_ms=20_000) as deployment:
        old, (new,) = deployment.master(), deployment.replicas()
        old.command("SET", "early", "acknowledged")
        # A run on the host of the replica came this far. Then that host went down.
        old.command("REPLICAOF", new.host, new.port)
        new.command("REPLICAOF", "NO", "ONE")
        delay_copies(new)
        new.kill()
        new.start()

        result = run_failover_with_hooks({}, options(deployment))
        assert (result["error"], result["lossless"]) == ("new_master_restarted", False), str(result)
        assert (new.command("GET", "early"), old.command("GET", "early")) == (None, "acknowledged")
        assert run_failover_with_hooks({}, options(deployment))["error"] == "last_copy"


@pytest.mark.parametrize("is_written_to", [False, True], ids=["idle", "written to"])
@pytest.mark.ci
def test_replica_promoted_after_empty_restart_does_not_overwrite_old_master(
    copying: Deployment, is_written_to: bool
) -> None:
    """The run cannot raise the priority of a replica that does not answer. The Sentinels have not missed it yet."""
    copying.ask_every_second()
    old, (away, other) = copying.master(), copying.replicas()
    old.command("SET", "early", "acknowledged")
    other.command("CONFIG", "SET", "replica-priority", "200")
    delay_copies(old)
    delay_copies(away)
    away.kill()

    def is_found_again() -> bool:
        run_id = away.client().info("server")["run_id"]
        return all(run_id in str(it.command("SENTINEL", "REPLICAS", "mymaster")) for it in copying.sentinels)

    def come_back(_run: Run) -> None:
        away.come_back_empty()
        copying.wait_for(is_found_again, 30, "the Sentinels to find the replica again")

    def write(_run: Run) -> None:
        """With its first replica it forgets where its replid began. Then its offset passes that of the old master."""
        copying.wait_for(lambda: away.client().info("replication")["connected_slaves"], 30, "a replica to connect")
        away.command("SET", "late", "x" * 1_000_000)

    moments = {"fence": come_back, **({"agree": write} if is_written_to else {})}

    def move_if_passed_over():
        """A Sentinel lists a dead replica as connected until it notices, and during each attempt to reconnect. The run is then refused."""
        result = run_failover_with_hooks(moments, options(copying, promotion="sentinel"))
        return None if (result["phase"], result["error"]) == ("check", "node_unreachable") else result

    result = copying.wait_for(move_if_passed_over, 3, "the Sentinels to list the replica as disconnected")
    assert (result["error"], result["lossless"]) == ("new_master_restarted", False), str(result)
    assert (away.command("ROLE")[0], away.command("EXISTS", "early")) == ("master", 0)
    assert old.command("GET", "early") == "acknowledged"


def test_run_rolls_back_if_sentinel_accepts_the_restarted_target_that_the_run_demotes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The leader must see the promotion after the run has noticed the restart, so the test delivers the leader's order."""
    with Deployment("redis-7.0", down_after_ms=30_000) as deployment:
        deployment.ask_every_second()
        old, target, other = deployment.nodes()
        old.command("SET", "early", "acknowledged")
        lower_timeout = crash.lowered_failover_timeout

        def is_found_again() -> bool:
            run_id = target.client().info("server")["run_id"]
            return all(run_id in str(it.command("SENTINEL", "REPLICAS", "mymaster")) for it in deployment.sentinels)

        def restart(_run: Run) -> None:
            target.come_back_empty()
            target.command("ACL", "SETUSER", "default", "-slaveof")
            deployment.wait_for(is_found_again, 30, "the Sentinels to find the replica again")

        def stall_until_promoted(*arguments: Any) -> Any:
            target.command("REPLICAOF", "NO", "ONE")
            target.command("ACL", "SETUSER", "default", "+slaveof")
            wait_for_a_promotion(deployment, old)
            return lower_timeout(*arguments)

        monkeypatch.setattr(crash, "lowered_failover_timeout", stall_until_promoted)
        asked = options(deployment, target=target.address)
        result = run_failover_with_hooks({"trigger": restart}, {**asked, "promotion": "sentinel", "timeout": 30})
        assert (result["outcome"], result["error"]) == ("aborted", "trigger_refused"), str(result)
        assert f"pointed the Sentinels back to {old.address}" in result["msg"]
        assert old.command("ROLE")[0] == "master"
        assert [it.command("ROLE")[2] for it in (target, other)] == [old.port] * 2
        deployment.wait_ready(60)
        assert deployment.master() is old
        assert run_failover_with_hooks({}, asked)["outcome"] == "switched"
        assert target.command("GET", "early") == "acknowledged"


def test_second_master_appearing_after_promotion_is_demoted(deployment: Deployment) -> None:
    target, sibling = deployment.replicas()

    def promote_the_other(_run: object) -> None:
        deployment.wait_for(lambda: history(sibling) == history(target), 30, "the new history to reach both")
        deployment.replicas()[-1].command("REPLICAOF", "NO", "ONE")

    result = run_failover_with_hooks({"follow": promote_the_other}, options(deployment))
    assert "stray_demoted" in [entry["kind"] for entry in result["timeline"]], str(result)


def test_switchover_is_not_reported_lossless_when_crashed_master_restarted_as_replica(deployment: Deployment) -> None:
    """It has crashed, and somebody has moved the master by hand. The other replica still follows it, so it looks like a demoted master."""
    master, (promoted, other) = deployment.master(), deployment.replicas()
    master.command("SAVE")
    master.kill()
    promoted.command("REPLICAOF", "NO", "ONE")
    master.config_path.write_text(f"{master.config_path.read_text()}replicaof {promoted.host} {promoted.port}\n")
    master.start()
    deployment.wait_for(lambda: history(other) == history(promoted), 30, "the new history to reach the other replica")
    result = run_module("failover", **options(deployment))
    assert (result["outcome"], result["lossless"]) == ("switched", False), str(result)
