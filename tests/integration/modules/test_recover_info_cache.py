# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""In an outage, `status` and `recover` judge by the last `INFO` that Sentinel got from the master."""

from __future__ import annotations

import re

import pytest

from bench.outages.network import ADDRESSES, NAMES, in_own_network, require_namespaces, resolve, set_firewall
from bench.outages.reading import orders_in
from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.faults.broken_deployments import write_keys
from lab.faults.node_faults import (
    fill_with_keys,
    finish_loading,
    make_bgsave_fail,
    restart_and_load_slowly,
    save_snapshot,
)
from lab.faults.outages import (
    APPEND_ONLY,
    assert_fully_recovered,
    crashing_before_fsync,
    deployment_with_default_timers,
    kill_master_of_lagging_replicas,
    master_status,
    module_arguments,
    on_every_version,
    printed_recover_options,
    recover,
    run_printed_recover,
    slow_down_saving,
    wait_for_aof_rewrites,
    wait_for_sentinel_info_cache,
    wait_until_module_polls,
    wait_until_sentinels_cannot_reach_master,
)
from lab.runners.modules import RunningModule, run_module
from lab.servers.binaries import known_specs
from lab.servers.files import edit_config_file
from lab.servers.queries import NAME, info, keys_of

BEHIND = r"at least 12,\d{3},\d{3} bytes behind"
PATIENT = {"down_after_ms": 300_000}


@pytest.mark.parametrize(
    "spec", [pytest.param(it, marks=pytest.mark.ci if it == "redis-7.0" else ()) for it in known_specs()]
)
def test_recover_refuses_replicas_below_cached_offset(spec: str) -> None:
    with deployment_with_default_timers(spec, quorum=3, node_config=APPEND_ONLY) as deployment:
        a = deployment.nodes()[0]
        deployment.sentinels[0].kill()
        keys = kill_master_of_lagging_replicas(deployment)
        advice, refused = master_status(deployment)["state"]["remedy"], recover(deployment, timeout=5)
        assert (refused["error"], refused["changed"]) == ("loss_not_accepted", False), refused
        for text in (advice, refused["msg"]):
            assert re.search(rf"{BEHIND} the master\. CHECK FIRST .* start {a.address} as it is", text), text
        a.start()
        assert_fully_recovered(deployment, a, keys)


def test_printed_command_promotes_lagging_replica_and_names_gap() -> None:
    with deployment_with_default_timers(**PATIENT) as deployment:
        kill_master_of_lagging_replicas(deployment)
        plain = run_module("failover", **module_arguments(deployment, strategy="plain"))
        assert (plain["error"], bool(re.search(BEHIND, plain["msg"]))) == ("loss_not_accepted", True), plain
        result = run_printed_recover(recover(deployment, timeout=5)["remedy"])
        assert (result["outcome"], bool(re.search(BEHIND, result["lossless_reason"]))) == ("switched", True), result


def test_status_advises_starting_master_before_sentinel_promotes_lagging_replica() -> None:
    with deployment_with_default_timers(node_config=APPEND_ONLY, **PATIENT) as deployment:
        a, keys = deployment.nodes()[0], kill_master_of_lagging_replicas(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        assert "only if redis.conf has appendonly yes and the append-only file exists, omit replicaof" in advice
        edit_config_file(a, add=[line for line in orders_in(advice).start_with if not line.startswith("replicaof")])
        a.start()
        result = run_printed_recover(advice)
        while result["error"] or result["held"]:
            assert printed_recover_options(result["msg"])[0]["target"] == a.address, result
            result = run_printed_recover(result["msg"])
        assert_fully_recovered(deployment, a, keys)


@pytest.mark.parametrize("quorum", [2, 3])
def test_following_status_after_host_crash_keeps_writes_that_append_only_file_lacks(quorum: int) -> None:
    with deployment_with_default_timers(quorum=quorum, node_config=APPEND_ONLY, **PATIENT) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "synced", [b, c])
        with crashing_before_fsync(deployment, a):
            keys |= write_keys(deployment, a, "unsynced")
        deployment.sentinels[0].kill()
        wait_until_sentinels_cannot_reach_master(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        assert advice.startswith("Wait" if quorum == 2 else "If the master's host has crashed, leave the master down")
        # With equal timers, both Sentinels could vote for themselves.
        for sentinel, after_ms in zip(deployment.sentinels[1:], (2000, 8000), strict=True):
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", after_ms)
        result = run_printed_recover(advice)
        assert not result["error"], result
        assert_fully_recovered(deployment, deployment.master(), keys)


@pytest.mark.parametrize("has_aof", [True, False])
def test_advice_rests_on_append_only_file_of_master_not_of_replicas(has_aof: bool) -> None:
    with deployment_with_default_timers(
        quorum=3, node_config=lambda place: APPEND_ONLY * (has_aof == (place.index == 0)), **PATIENT
    ) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        deployment.sentinels[0].kill()
        a.kill()
        wait_until_sentinels_cannot_reach_master(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        assert orders_in(advice).start_with == (() if has_aof else None), advice
        planned = recover(deployment, _plan_only=True)
        assert (planned["held"], "No node is protected from a resync" in planned["msg"]) == ([], True), planned
        assert f"keep {a.address} stopped" in planned["msg"]
        if has_aof:
            a.start()
            assert_fully_recovered(deployment, a, keys)


@pytest.mark.parametrize("is_first", [True, False])
def test_master_that_died_rewriting_its_file_is_started_without_loss(is_first: bool) -> None:
    with deployment_with_default_timers(
        "redis-7.0", quorum=3, node_config=lambda place: APPEND_ONLY * (is_first == (place.index > 0))
    ) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        slow_down_saving(a, 8)
        a.command(*(("CONFIG", "SET", "appendonly", "yes") if is_first else ("BGREWRITEAOF",)))
        deployment.sentinels[0].kill()
        wait_for_sentinel_info_cache(deployment, lambda fields: fields["aof_rewrite_in_progress"] == "1")
        a.kill()
        wait_until_sentinels_cannot_reach_master(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        assert "was last seen rewriting its append-only file" in advice
        edit_config_file(a, add=[*APPEND_ONLY, *orders_in(advice).start_with])
        a.start()
        assert keys_of(a) == (set() if is_first else keys)
        assert run_printed_recover(advice)["outcome"] == "switched"
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_info_cache_is_read_only_in_outage_and_missing_acl_permission_gets_note() -> None:
    page = (CHECKOUT / "docs/reference/permissions.md").read_text()
    rules = re.search(r"^user failover (.*sentinel\|ckquorum.*)", page, re.MULTILINE)[1]
    users = [f"user new {rules}", f"user old {rules.replace(' +sentinel|info-cache', '')}"]
    new, old = ({"sentinel_username": name, "sentinel_password": "PASSWORD"} for name in ("new", "old"))
    with deployment_with_default_timers("redis-7.0", sentinel_config=users, **PATIENT) as deployment:
        master_status(deployment, **old)
        assert recover(deployment, **old)["outcome"] == "unchanged"
        assert "info-cache" not in str([it.command("ACL", "LOG") for it in deployment.sentinels])
        kill_master_of_lagging_replicas(deployment)
        assert recover(deployment, **new, check_mode=True)["error"] == "loss_not_accepted"
        planned = recover(deployment, **old, check_mode=True)
        assert (planned["outcome"], "+sentinel|info-cache" in str(planned["notes"])) == ("planned", True), planned
        assert "info-cache" in str(deployment.sentinels[0].command("ACL", "LOG"))


def shut_down_slowly_and_recover() -> None:
    with deployment_with_default_timers(
        "redis-7.0", quorum=3, host=ADDRESSES, down_after_ms=5000, node_config=["save 3600 1"]
    ) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        deployment.sentinels[0].stop()
        slow_down_saving(a, 6)
        a.stop()
        set_firewall(f"-d {a.host} -j DROP")
        deployment.wait_for(lambda: all(it.command("ROLE")[3] == "connecting" for it in (b, c)), 30, "the attempts")
        advice = master_status(deployment, connect_timeout=1)["state"]["remedy"]
        result = recover(deployment, connect_timeout=1, min_sentinels=2, timeout=30)
        assert result["outcome"] == "switched", result
        assert not re.search(r"\d s (of writes|before the)|behind", advice + result["msg"]), (advice, result)
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_promotes_after_slow_clean_shutdown_and_names_no_gap() -> None:
    require_namespaces()
    in_own_network(shut_down_slowly_and_recover)


def recover_without_ipv6_route() -> None:
    resolve(NAMES, f"2001:db8::1 {NAMES[0]}")
    with deployment_with_default_timers("redis-7.0", quorum=3, host=ADDRESSES) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        deployment.sentinels[0].kill()
        a.kill()
        wait_until_sentinels_cannot_reach_master(deployment)
        result = recover(deployment, address_map={a.address: f"{NAMES[0]}:{a.port}"}, timeout=16)
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_sees_closed_port_without_ipv6_route() -> None:
    require_namespaces()
    in_own_network(recover_without_ipv6_route)


def wait_behind_rejected_port() -> None:
    with deployment_with_default_timers("redis-7.0", quorum=3, host=ADDRESSES) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "key", [b, c])
        deployment.sentinels[0].kill()
        set_firewall(f"-d {a.host} -p tcp --dport {a.port} -j REJECT --reject-with tcp-reset")
        wait_until_sentinels_cannot_reach_master(deployment)
        assert "Rule out a firewall" in master_status(deployment)["state"]["remedy"]
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            set_firewall()
            result = running.result()
        assert (result["outcome"], "Rule out a firewall" in str(result["progress"])) == ("unchanged", True), result


def test_recover_cautions_against_firewall_while_it_waits() -> None:
    require_namespaces()
    in_own_network(wait_behind_rejected_port)


def crash_and_load(deployment: Deployment, master: Process, seconds: int) -> None:
    restart_and_load_slowly(deployment, master)
    run_id = info(master)["run_id"]
    wait_for_sentinel_info_cache(
        deployment, lambda it: it["run_id"] == run_id and int(it["uptime_in_seconds"]) >= seconds
    )


@pytest.mark.parametrize("starts", [1, 2])
def test_master_that_died_loading_is_replaced_only_by_printed_command(starts: int) -> None:
    with deployment_with_default_timers("redis-7.0", quorum=3) as deployment:
        a = deployment.nodes()[0]
        fill_with_keys(deployment)
        save_snapshot(a)
        keys = keys_of(a)
        deployment.sentinels[0].kill()
        for _start in range(starts):
            crash_and_load(deployment, a, 7)
        a.kill()
        wait_until_sentinels_cannot_reach_master(deployment)
        assert "last seen loading" in master_status(deployment)["state"]["detail"]
        refused = recover(deployment, timeout=5)["msg"]
        assert ("last seen loading" in refused, len(printed_recover_options(refused))) == (True, 1), refused
        result = run_printed_recover(refused)
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, deployment.master(), keys)


@pytest.mark.parametrize("has_aof", [True, False])
def test_recover_names_crash_loop_and_prints_command_that_goes_on(has_aof: bool) -> None:
    with deployment_with_default_timers("redis-7.0", node_config=APPEND_ONLY * has_aof, **PATIENT) as deployment:
        a = deployment.nodes()[0]
        fill_with_keys(deployment)
        save_snapshot(a)
        a.command("BGREWRITEAOF")
        wait_for_aof_rewrites(deployment)
        keys = keys_of(a)
        crash_and_load(deployment, a, 13)
        crash_and_load(deployment, a, 1)
        with RunningModule("recover", **module_arguments(deployment, timeout=60)) as running:
            while running.process.poll() is None:
                crash_and_load(deployment, a, 4)
            refused = running.result()
        assert (refused["error"], "last seen loading" in refused["msg"]) == ("loss_not_accepted", True), refused
        a.kill()
        result = run_printed_recover(refused["remedy"])
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_gives_up_on_master_that_stays_dead_for_a_while_between_its_starts() -> None:
    with deployment_with_default_timers("redis-7.0", node_config=APPEND_ONLY, quorum=3) as deployment:
        a = deployment.nodes()[0]
        fill_with_keys(deployment)
        a.command("CONFIG", "SET", "rdbcompression", "no")
        a.command("BGREWRITEAOF")
        wait_for_aof_rewrites(deployment)
        keys = keys_of(a)
        deployment.sentinels[0].kill()
        crash_and_load(deployment, a, 7)
        with RunningModule("recover", **module_arguments(deployment, timeout=600)) as running:
            for _restart in range(2):
                wait_until_module_polls(deployment, running)
                crash_and_load(deployment, a, 3)
            wait_until_module_polls(deployment, running)
            a.kill()
            refused = running.result(60)
        assert ("2 times during" in refused["msg"], "keep it stopped" in refused["remedy"]) == (True, True), refused
        assert run_printed_recover(refused["remedy"])["outcome"] == "switched"
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_waits_for_master_that_loads_after_two_restarts() -> None:
    with deployment_with_default_timers("redis-7.0", node_config=APPEND_ONLY, **PATIENT) as deployment:
        a = deployment.nodes()[0]
        fill_with_keys(deployment)
        a.command("CONFIG", "SET", "rdbcompression", "no")
        a.command("BGREWRITEAOF")
        wait_for_aof_rewrites(deployment)
        keys = keys_of(a)
        restart_and_load_slowly(deployment, a)
        with RunningModule("recover", **module_arguments(deployment)) as running:
            for _restart in range(2):
                wait_until_module_polls(deployment, running)
                restart_and_load_slowly(deployment, a)
            wait_until_module_polls(deployment, running)
            finish_loading(a)
            result = running.result()
        assert (result["error"], "restarted repeatedly" in str(result["notes"])) == (None, True), result
        assert_fully_recovered(deployment, a, keys)


@on_every_version
def test_recover_names_why_running_master_fails_clients(spec: str) -> None:
    with deployment_with_default_timers(spec, **PATIENT) as deployment:
        a = deployment.nodes()[0]
        assert "refuses writes" not in str(recover(deployment))
        with a.client() as kept:
            kept.config_set("maxclients", 1)
            full = recover(deployment)
            kept.config_set("maxclients", 1000)
        assert ("maxclients" in full["msg"], "replicaof" in str(full)) == (True, False), full
        a.command("CONFIG", "SET", "maxmemory", 1)
        assert "refuses writes: it is above its maxmemory" in recover(deployment)["msg"]
        a.command("CONFIG", "SET", "maxmemory", 0)
        make_bgsave_fail(deployment, a)
        result = recover(deployment)
        assert (result["error"], "refuses writes: its last BGSAVE has failed" in result["msg"]) == (None, True), result
