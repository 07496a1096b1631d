# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""With an unreachable master, `status` and `recover` act only on proof, and their advice loses nothing."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import redis

from lab import Deployment, Process
from lab.faults.broken_deployments import write_keys
from lab.faults.latency import LatencyProxy
from lab.faults.node_faults import NO_ROLE_CHANGES
from lab.faults.outages import (
    APPEND_ONLY,
    SLOW_SYNC,
    assert_fully_recovered,
    cut_replication_link,
    deployment_with_default_timers,
    kill_master_and_await_failover,
    kill_master_of_equal_replicas,
    make_split_brain,
    master_status,
    module_arguments,
    on_every_version,
    printed_recover_options,
    recover,
    run_printed_recover,
    shorten_down_after,
    wait_for_rejected_sync,
    wait_until_module_polls,
    wait_until_sentinels_cannot_reach_master,
)
from lab.runners.modules import RunningModule
from lab.runners.remedies import message_words_without_commands
from lab.servers.certificates import make_certificates
from lab.servers.files import delete_snapshot, edit_config_file
from lab.servers.queries import info, keys_of, sentinel_master_entry


def kill_master_after_its_links(deployment: Deployment) -> tuple[set[str], set[str]]:
    """The replicas lose their links, and later the master dies. Return their keys, and the master's."""
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "saved", [b, c])
    a.command("SAVE")
    keys |= write_keys(deployment, a, "replicated", [b, c])
    cut_replication_link(deployment, b, 0)
    cut_replication_link(deployment, c, 7)
    missed = write_keys(deployment, a, "missed")
    deployment.wait_for(
        lambda: int(sentinel_master_entry(deployment.sentinels[1])["last-ok-ping-reply"]) < 1000, 30, "a ping"
    )
    a.kill()
    for replica in (b, c):
        replica.command("CONFIG", "SET", "masterauth", "")
    return keys, keys | missed


def start_as_advised(node: Process, advice: str) -> None:
    edit_config_file(node, add=re.findall(r"`([^`]+)`", advice))
    node.start()


@on_every_version
@pytest.mark.ci
def test_status_and_recover_advise_restarting_dead_master_with_unreplicated_writes(spec: str) -> None:
    with deployment_with_default_timers(spec, quorum=3, node_config=APPEND_ONLY) as deployment:
        a, b, _c = deployment.nodes()
        deployment.sentinels[0].kill()
        _replicated, keys = kill_master_after_its_links(deployment)
        wait_until_sentinels_cannot_reach_master(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        refusals = [recover(deployment, check_mode=True), recover(deployment, timeout=5, min_sentinels=2)]
        assert [(it["error"], it["changed"]) for it in refusals] == [("loss_not_accepted", False)] * 2, refusals
        for text in (advice, *(it["msg"] for it in refusals)):
            assert re.search(rf"may lack its last \d+ s of writes\. CHECK FIRST .* start {a.address} as it is", text), (
                text
            )
        assert f"giving up writes that only {a.address}" in refusals[1]["remedy"]
        assert (len(message_words_without_commands(refusals[1])) <= 70, info(b)["role"]) == (True, "slave")
        start_as_advised(a, advice)
        assert run_printed_recover(advice)["outcome"] == "unchanged"
        assert_fully_recovered(deployment, a, keys)


@on_every_version
@pytest.mark.parametrize("newest", [pytest.param("replicas", marks=pytest.mark.ci), "snapshot"])
def test_advised_restart_of_rdb_only_master_lets_recover_keep_newest_data(spec: str, newest: str) -> None:
    with deployment_with_default_timers(spec, quorum=3) as deployment:
        a, b, c = deployment.nodes()
        deployment.sentinels[0].kill()
        if newest == "snapshot":
            write_keys(deployment, a, "replicated", [b, c])
            cut_replication_link(deployment, b, 0)
            cut_replication_link(deployment, c, 7)
            write_keys(deployment, a, "missed")
            a.command("SAVE")
            keys = keys_of(a)
            a.kill()
            for replica in (b, c):
                replica.command("CONFIG", "SET", "masterauth", "")
        else:
            keys, _lost = kill_master_after_its_links(deployment)
        wait_until_sentinels_cannot_reach_master(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        start = re.search(rf"Start {a.address} with `replicaof .* in the configuration", advice)[0]
        assert start in recover(deployment, check_mode=True)["msg"]
        start_as_advised(a, start)
        result = run_printed_recover(advice)
        assert (result["outcome"], result["discarded"]) == ("switched", []), result
        assert (deployment.master() is a) == (newest == "snapshot")
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_refuses_stale_replica_and_warns_that_sentinel_will_promote_it() -> None:
    with deployment_with_default_timers(node_config=APPEND_ONLY, down_after_ms=300_000) as deployment:
        a, _b, _c = deployment.nodes()
        _replicated, keys = kill_master_after_its_links(deployment)
        wait_until_sentinels_cannot_reach_master(deployment)
        assert "Sentinel may promote a replica" in master_status(deployment)["state"]["remedy"]
        refused = recover(deployment, timeout=5)
        assert (refused["error"], refused["changed"]) == ("loss_not_accepted", False), refused
        assert "Hurry, Sentinel may promote" in refused["msg"]
        (said, *_later) = (line for line in refused["progress"] if "may promote a stale replica" in line)
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            start_as_advised(a, said)
            result = running.result()
        while result["error"] or result["held"]:
            assert printed_recover_options(result["msg"])[0]["target"] == a.address, result
            result = run_printed_recover(result["msg"])
        assert_fully_recovered(deployment, a, keys)


@pytest.mark.ci
def test_advised_master_restart_keeps_data_when_only_replicas_have_aof() -> None:
    with deployment_with_default_timers(
        node_config=lambda place: APPEND_ONLY if place.index else [], down_after_ms=300_000
    ) as deployment:
        a, b, c = deployment.nodes()
        replicated, _lost = kill_master_after_its_links(deployment)
        delete_snapshot(a)
        wait_until_sentinels_cannot_reach_master(deployment)
        advice = master_status(deployment)["state"]["remedy"]
        start_as_advised(a, advice)
        wait_for_rejected_sync(deployment, a)
        assert (keys_of(b), keys_of(c)) == (replicated, replicated)
        assert run_printed_recover(advice)["outcome"] == "switched"
        assert_fully_recovered(deployment, deployment.master(), replicated)


@pytest.mark.ci
def test_recover_refuses_stale_target_and_suggests_up_to_date_replica_first() -> None:
    with deployment_with_default_timers(down_after_ms=300_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        cut_replication_link(deployment, c, 0)
        keys |= write_keys(deployment, a, "second", [b], count=200)
        a.kill()
        c.command("CONFIG", "SET", "masterauth", "")
        refused = recover(deployment, target=c.address)
        assert [options["target"] for options in printed_recover_options(refused["remedy"])] == [
            b.address,
            c.address,
        ], refused
        assert run_printed_recover(refused["remedy"])["outcome"] == "switched"
        assert_fully_recovered(deployment, b, keys)


@pytest.mark.ci
def test_a_replaced_master_is_started_as_a_replica() -> None:
    with deployment_with_default_timers() as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        new = kill_master_and_await_failover(deployment, a)
        remedies = deployment.wait_for(
            lambda: {it["remedy"] for it in master_status(deployment)["findings"] if "Add `replicaof" in it["remedy"]},
            30,
            "the advice",
        )
        assert not [it for it in master_status(deployment)["findings"] if it["remedy"].startswith("Start it")]
        start_as_advised(a, remedies.pop())
        with pytest.raises(redis.ReadOnlyError):
            a.command("SET", "lost", 1)
        assert_fully_recovered(deployment, new, keys)


@pytest.mark.ci
def test_recover_needs_accept_loss_for_dead_master_behind_forwarded_tls_port(tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    files = certificates.client_options()
    login = {"tls": True, "ca_certs": files["ssl_ca_certs"]}
    login |= {"client_cert_file": files["ssl_certfile"], "client_key_file": files["ssl_keyfile"]}
    with (
        deployment_with_default_timers(tls=certificates, quorum=3) as deployment,
        LatencyProxy(deployment.addresses, 0) as forwarded,
    ):
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        login["address_map"] = forwarded.address_map
        deployment.sentinels[0].kill()
        a.kill()
        wait_until_sentinels_cannot_reach_master(deployment)
        refused = recover(deployment, **login, check_mode=True)
        assert (refused["error"], "certificate" in refused["msg"]) == ("master_heard", False), refused
        assert "certificate" not in master_status(deployment, **login)["state"]["detail"]
        result = recover(deployment, **login, target=b.address, accept_loss=True)
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, b, keys)


@pytest.mark.ci
def test_without_a_quorum_the_wait_for_a_dead_master_fits_into_the_timeout() -> None:
    with deployment_with_default_timers(quorum=3) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        deployment.sentinels[0].kill()
        a.kill()
        shorten_down_after(deployment)
        result = recover(deployment, timeout=25)
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, deployment.master(), keys)


@pytest.mark.parametrize("decision", [pytest.param("start", marks=pytest.mark.ci), "give up"])
def test_replicas_are_not_taken_for_current_after_all_sentinels_have_restarted(decision: str) -> None:
    with deployment_with_default_timers(down_after_ms=300_000) as deployment:
        a, b, c = deployment.nodes()
        replicated = write_keys(deployment, a, "replicated", [b, c])
        for replica in (b, c):
            cut_replication_link(deployment, replica, 0)
        keys = replicated | write_keys(deployment, a, "missed")
        a.command("SAVE")
        a.stop()
        for replica in (b, c):
            replica.command("CONFIG", "SET", "masterauth", "")
        for sentinel in deployment.sentinels:
            sentinel.restart()
        wait_until_sentinels_cannot_reach_master(deployment)
        refusals = [recover(deployment, check_mode=True), recover(deployment, timeout=5)]
        assert [(it["error"], it["held"]) for it in refusals] == [("loss_not_accepted", [])] * 2, refusals
        advice = master_status(deployment)["state"]["remedy"]
        start = re.search(rf"Start {a.address} with `replicaof .* in the configuration", advice)[0]
        for text in (advice, *(it["msg"] for it in refusals)):
            assert text.index("when the master stopped") < text.index(start) < text.index("ansible localhost"), text
        if decision == "start":
            start_as_advised(a, start)
        result = run_printed_recover(advice if decision == "start" else refusals[1]["remedy"])
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, deployment.master(), keys if decision == "start" else replicated)


@pytest.mark.parametrize("small", [1, 2])
def test_recover_passes_over_a_replica_that_would_evict_keys_or_else_says_so(small: int) -> None:
    with deployment_with_default_timers("redis-7.0", down_after_ms=300_000) as deployment:
        a, *replicas = deployment.nodes()
        keys = write_keys(deployment, a, "key", replicas)
        first, second = sorted(replicas, key=lambda node: node.port)
        for replica in (first, second)[:small]:
            replica.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", 1000)
        kill_master_of_equal_replicas(deployment)
        result = recover(deployment, accept_loss=True)
        assert result["outcome"] == "switched", result
        assert (keys_of(deployment.master()) == keys, "above its maxmemory" in str(result["notes"])) == (
            (small == 1, small == 2)
        )


@pytest.mark.ci
def test_recover_preserves_function_library_when_keyless_master_restarts_empty() -> None:
    with deployment_with_default_timers("redis-7.0") as deployment:
        a, b, c = deployment.nodes()
        a.command("FUNCTION", "LOAD", "#!lua name=jobs\nredis.register_function('one', function() return 1 end)")
        deployment.wait_for(lambda: all(info(it)["number_of_libraries"] for it in (b, c)), 30, "the library")
        a.kill()
        delete_snapshot(a)
        edit_config_file(a, add=SLOW_SYNC)
        a.start()
        deployment.wait_for(lambda: info(a)["connected_slaves"] == 2, 30, "the replicas to ask for a full resync")
        assert "This is urgent" in master_status(deployment)["state"]["remedy"]
        result = recover(deployment)
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, deployment.master(), set())
        assert [info(node)["number_of_libraries"] for node in (a, b, c)] == [1, 1, 1]


def test_brief_recover_refusal_shows_cause_node_table_and_remedy_in_last_40_lines() -> None:
    with deployment_with_default_timers(sentinel_master_config=NO_ROLE_CHANGES) as deployment:
        make_split_brain(deployment)
        refused = recover(deployment, brief=True)
        # This is how Ansible prints the result of an ad-hoc command.
        screen = "\n".join(json.dumps(refused, indent=4, sort_keys=True).splitlines()[-40:])
        cause = refused["msg"].removesuffix(refused["remedy"]).strip()
        assert [text for text in (cause, refused["remedy"], *refused["table"]) if text not in screen] == []
        for node in deployment.nodes():
            node.command("ACL", "SETUSER", "operator", "on", ">secret", "+@all", "-role")
        denied = recover(deployment, redis_username="operator", redis_password="secret")
        assert (denied["error"], denied["msg"].count("NOPERM")) == ("node_not_permitted", 1), denied
        assert all(node.address in denied["msg"] for node in deployment.nodes())


def test_status_names_tilt_that_prevents_the_failover_and_recover_steps_in() -> None:
    with deployment_with_default_timers("redis-7.0", down_after_ms=5000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        dead, tilted, alert = deployment.sentinels
        # Two ticks are always further apart than this, so each begins TILT anew.
        tilted.command("SENTINEL", "DEBUG", "tilt-trigger", "1")
        deployment.wait_for(lambda: tilted.client().info("sentinel")["sentinel_tilt"], 30, "TILT")
        dead.kill()
        a.kill()
        deployment.wait_for(lambda: "s_down" in sentinel_master_entry(alert)["flags"], 60, "the master to be down")
        remedy = master_status(deployment)["state"]["remedy"]
        assert (f"while Sentinel {tilted.address} is in TILT" in remedy, "Wait:" in remedy) == (True, False), remedy
        result = recover(deployment, timeout=20)
        assert result["outcome"] == "switched", result
        assert keys_of(deployment.master()) == keys
