# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""`forget` makes real Sentinels forget what is gone, one at a time, and refuses where a reset would do harm."""

import re

import pytest

from lab import Deployment
from lab.background import BackgroundThread
from lab.runners.modules import RunningModule, run_module
from lab.servers.binaries import known_specs, specs_to_test
from lab.servers.spares import SpareServers, listed_by_sentinel

A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
PATIENT = {"down_after_ms": 20000}


def forget(deployment, **options):
    return run_module("forget", sentinels=deployment.sentinel_addresses[:1], timeout_s=280, **options)


def resets(sentinel):
    """The names of the masters that were reset there, in their order."""
    return re.findall(r"\+reset-master master (\S+)", sentinel.log_text())


def kill_replica(deployment, name=None):
    replica, master = deployment.replicas(name)[-1], deployment.master(name)
    replica.kill()
    left = len(deployment.replicas(name))
    deployment.wait_for(lambda: len(master.command("ROLE")[2]) == left, 30, "the master to drop the replica")
    return replica


class Lacking(BackgroundThread):
    """Counts how many Sentinels lack a living replica at one moment. It asks twice, so that two resets in a row do not look like two at once."""

    def __init__(self, sentinels, living):
        super().__init__()
        self.sentinels, self.living, self.most = sentinels, living, 0

    def now(self):
        return {
            it
            for it in self.sentinels
            if any(not want <= listed_by_sentinel(it, name) for name, want in self.living.items())
        }

    def work(self):
        while not self.over.wait(0.1):
            first = self.now()
            self.most = max(self.most, len(first & self.now()) if len(first) > 1 else len(first))


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_forget_removes_dead_servers_by_resetting_one_sentinel_at_a_time(server):
    """With Sentinel's own periods. One name is a pattern that matches a master which has nothing to forget."""
    names = ("ca*", "cache")
    with Deployment(server, masters=names, sentinels=4, quorum=2, **PATIENT) as deployment:
        *staying, dead_sentinel = deployment.sentinels
        dead = kill_replica(deployment, "ca*")
        dead_sentinel.kill()
        options = {"master_name": "ca*", "servers": f"{dead.address}, {dead_sentinel.address}"}
        deployment.wait_for(lambda: not forget(deployment, check_mode=True, **options).get("failed"), 30, "a plan")
        planned = forget(deployment, check_mode=True, diff=True, **options)
        assert planned["changed"]
        assert planned["diff"]["before"].count(": listed\n") == 6
        assert not any(map(resets, staying))

        living = {"ca*": {deployment.replicas("ca*")[0].address}}
        with Lacking(staying, living) as lacking:
            result = forget(deployment, **options)
        assert not result.get("failed"), result
        assert lacking.most <= 1
        assert result["forgotten"] == planned["forgotten"]
        assert [(it["kind"], it["address"]) for it in result["forgotten"]] == [
            ("replica", dead.address),
            ("sentinel", dead_sentinel.address),
        ]
        for sentinel in staying:
            assert resets(sentinel) == ["ca*"]
            assert listed_by_sentinel(sentinel, "ca*") == living["ca*"] | {
                it.address for it in staying if it is not sentinel
            }
            assert not re.search(rf"ca\* \S+ {dead.port}\b", sentinel.config_path.read_text())
        assert forget(deployment, **options)["changed"] is False


@pytest.mark.parametrize("count", [3, 50])
def test_forget_waits_for_rediscovery_once_per_sentinel_not_per_master(count):
    names = [f"m{number}" for number in range(count)]
    with Deployment("redis-7.0", masters=names, host=(A, B, C), **PATIENT) as deployment:
        for name in names:
            kill_replica(deployment, name)
        deployment.sentinels[2].kill()
        deployment.wait_for(lambda: not forget(deployment, servers=C, check_mode=True).get("failed"), 30, "a plan")
        result = forget(deployment, servers=C)
        assert not result.get("failed"), result
        assert len(result["forgotten"]) == 2 * count
        assert sum("has rediscovered all" in line for line in result["progress"]) == 2
        for sentinel in deployment.sentinels[:2]:
            assert sorted(resets(sentinel)) == sorted(names)
            assert not any(it.startswith(C) for name in names for it in listed_by_sentinel(sentinel, name))


@pytest.fixture
def quick():
    with Deployment("redis-7.0", replicas=3, **PATIENT) as deployment:
        deployment.ask_every_second()
        yield deployment


@pytest.mark.ci
def test_unsafe_or_invalid_forget_is_refused_without_sentinel_reset(quick):
    away, dead = kill_replica(quick), kill_replica(quick)
    both = [away.address, dead.address]
    for options, code, words in (
        ({"servers": [quick.master().address]}, "server_in_use", "is the master"),
        ({"servers": [*both, quick.replicas()[0].address]}, "server_in_use", "is a replica"),
        ({"servers": [*both, quick.sentinel_addresses[1]]}, "server_in_use", "is a Sentinel"),
        ({"servers": [dead.address]}, "server_away", away.address),
        ({"servers": both, "master_name": "other"}, "master_unknown", "other"),
        ({"servers": both, "master_name": " "}, "option_invalid", "master_name"),
        ({"servers": ""}, "option_invalid", "servers is empty"),
        ({"servers": "10.0.0.0/8"}, "option_invalid", "servers"),
        ({"dead_for": 0}, "option_invalid", "dead_for"),
    ):
        result = forget(quick, **options)
        assert (result["error"], result["changed"]) == (code, False), result
        assert words in result["msg"]
        assert result["remedy"]
    assert forget(quick, dead_for=86400)["changed"] is False

    with quick.master().client() as holder:
        holder.client_setname("redis_ha.sentinel:failover")
        assert forget(quick, servers=both)["error"] == "another_run"
    quick.sentinels[2].command("ACL", "SETUSER", "default", "-sentinel|reset")
    assert forget(quick, servers=both)["error"] == "sentinel_not_permitted"

    for sentinel in quick.sentinels[1:]:
        sentinel.kill()
    everything = [*both, *quick.sentinel_addresses[1:]]
    quick.wait_for(lambda: forget(quick, servers=everything)["error"] == "too_few_sentinels", 30, "the refusal")
    quick.master().kill()
    assert forget(quick, servers=everything)["error"] in ("node_unreachable", "master_unstable")
    assert not any(map(resets, quick.sentinels))


def test_rerun_finishes_killed_forget_without_resetting_any_sentinel_twice(quick):
    dead = kill_replica(quick)
    living = {"mymaster": {it.address for it in quick.replicas()}}
    first = min(quick.sentinels, key=lambda it: it.port)
    options = {"sentinels": [first.address], "dead_for": 1}
    quick.wait_for(lambda: run_module("forget", check_mode=True, **options)["changed"], 30, "a second of silence")
    with Lacking(quick.sentinels, living) as lacking:
        with RunningModule("forget", **options):
            quick.wait_for(lambda: resets(first), 60, "the first reset")
        result = run_module("forget", **options)
    assert not result.get("failed"), result
    assert lacking.most <= 1
    assert [resets(it) for it in quick.sentinels] == [["mymaster"]] * 3
    assert not any(dead.address in listed_by_sentinel(it) for it in quick.sentinels)


@pytest.mark.ci
def test_forget_removes_stale_address_of_replica_listed_twice():
    with Deployment("redis-7.0", replicas=1, node_config=["bind 127.0.0.1 127.0.0.9"], **PATIENT) as deployment:
        deployment.ask_every_second()
        (replica,) = deployment.replicas()
        second = f"127.0.0.9:{replica.port}"
        replica.command("CONFIG", "SET", "replica-announce-ip", "127.0.0.9")
        replica.command("CLIENT", "KILL", "TYPE", "master")

        def is_doubled():
            planned = forget(deployment, check_mode=True, diff=True)
            return planned["changed"] and planned["diff"]["before"].count("listed") == 3

        deployment.wait_for(is_doubled, 30, "both addresses in every Sentinel")
        result = forget(deployment, servers=[replica.address])
        assert [it["address"] for it in result["forgotten"]] == [replica.address], result
        assert [listed_by_sentinel(it, kinds=["REPLICAS"]) for it in deployment.sentinels] == [{second}] * 3


@pytest.mark.parametrize("done", [1, 0, 2, 3])
def test_master_death_during_forget_stops_resets_and_failover_stays_possible(done):
    """Sentinel fails over, unless it elects the one that was just reset. Then the remedy of the result does it."""
    with Deployment("redis-7.0", down_after_ms=5000) as deployment:
        dead, master = kill_replica(deployment), deployment.master()
        (replica,) = deployment.replicas()
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        with RunningModule("forget", servers=[dead.address], **options) as running:
            deployment.wait_for(lambda: sum(map(bool, map(resets, deployment.sentinels))) >= done, 90, "the resets")
            master.kill()
            result = running.result()
        reset = [it for it in deployment.sentinels if resets(it)]
        assert len(reset) <= done + 1
        assert result["changed"] is bool(reset)
        assert result.get("failed") or len(reset) == 3, result
        assert (
            sum(replica.address not in listed_by_sentinel(it) for it in deployment.sentinels) <= 1
            or replica.command("ROLE")[0] == "master"
        )

        def is_promoted():
            if any("-failover-abort-no-good-slave" in it.log_text() for it in deployment.sentinels):
                run_module("failover", **options)
            return replica.command("ROLE")[0] == "master"

        deployment.wait_for(is_promoted, 150, "a new master")


def test_failover_replaces_dead_master_although_reset_sentinel_knows_no_replicas():
    """The exception, made on purpose: no Sentinel may start a failover by itself, and the first has lost its replicas."""
    with Deployment("redis-7.0", replicas=1, down_after_ms=5000, quorum=2) as deployment:
        master, (replica,) = deployment.master(), deployment.replicas()
        blind, *others = deployment.sentinels
        for sentinel in others:
            sentinel.command("SENTINEL", "SET", "mymaster", "quorum", "4")
        master.kill()
        blind.command("SENTINEL", "RESET", "mymaster")
        deployment.wait_for(lambda: "-failover-abort-no-good-slave" in blind.log_text(), 60, "the failed failover")
        for sentinel in others:
            sentinel.command("SENTINEL", "SET", "mymaster", "quorum", "2")
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        deployment.wait_for(lambda: not run_module("failover", check_mode=True, **options).get("failed"), 15, "a plan")
        result = run_module("failover", **options)
        assert result["outcome"] == "switched", result
        assert replica.command("ROLE")[0] == "master"


def test_forget_removes_node_of_another_deployment_without_reconfiguring_it(quick):
    with SpareServers(quick) as spares:
        stranger, other_master = quick.replicas()[0], spares.node()
        other_master.command("SET", "their", "data")
        stranger.command("REPLICAOF", other_master.host, other_master.port)
        quick.wait_for(lambda: stranger.command("ROLE")[3] == "connected", 30, "the link to the other master")
        result = forget(quick, servers=[stranger.address])
        assert [it["address"] for it in result["forgotten"]] == [stranger.address], result
        assert (stranger.command("ROLE")[2], stranger.command("GET", "their")) == (other_master.port, "data")


def test_forget_removes_stale_run_id_of_restarted_sentinel():
    with Deployment("redis-6.0", **PATIENT) as deployment:
        *others, renewed = deployment.sentinels
        renewed.kill()
        renewed.config_path.write_text(re.sub(r"sentinel myid .*\n", "", renewed.config_path.read_text()))
        renewed.start()
        deployment.wait_for(lambda: all("127.0.0.1:0" in listed_by_sentinel(it) for it in others), 30, "the old run id")
        result = forget(deployment)
        assert [it["address"] for it in result["forgotten"]] == ["127.0.0.1:0"], result
        assert not any("127.0.0.1:0" in listed_by_sentinel(it) for it in others)
