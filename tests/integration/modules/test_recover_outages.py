# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module recover beside Sentinels that act: neither a run, nor a refusal, nor its advice loses a write that some node had."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import threading
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment
from lab.faults.broken_deployments import point_at_dead_master, start_as_master_or_replica, write_keys
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.node_faults import NO_ROLE_CHANGES, allow_sentinel_role_changes
from lab.faults.outages import (
    APPEND_ONLY,
    SLOW_SYNC,
    assert_fully_recovered,
    assert_is_writable_master,
    config_set_lines,
    deployment_with_default_timers,
    load_slowly,
    make_split_brain,
    module_arguments,
    on_every_version,
    printed_recover_options,
    recover,
    run_printed_recover,
    sorted_addresses,
    stop,
    wait_for_rejected_sync,
    wait_until_sentinels_cannot_reach_master,
)
from lab.runners.modules import RunningModule, run_module
from lab.servers.binaries import find_server
from lab.servers.certificates import make_certificates
from lab.servers.files import delete_snapshot, edit_config_file
from lab.servers.queries import NAME, config_get, info, keys_of, reported_master


@on_every_version
@pytest.mark.ci
def test_recover_protects_manually_promoted_master_from_resync_even_when_refusing(spec: str) -> None:
    with deployment_with_default_timers(spec, sentinel_master_config=NO_ROLE_CHANGES) as deployment:
        a, b, c = deployment.nodes()
        common = write_keys(deployment, a, "common", [b, c])
        a.command("SAVE")
        a.kill()
        b.command("REPLICAOF", "NO", "ONE")
        c.command("REPLICAOF", b.host, b.port)
        of_b = common | write_keys(deployment, b, "b", [c], count=300)
        a.start()
        of_a = common | write_keys(deployment, a, "a", count=2)

        looked = recover(deployment, check_mode=True)
        assert (looked["changed"], looked["endangered"], config_get(b, "masteruser")) == (False, [b.address], ""), (
            looked
        )
        refused = run_printed_recover(looked["remedy"])
        assert (refused["error"], refused["outcome"], refused["changed"]) == ("target_needed", "refused", True), refused
        assert (refused["held"], refused["suggested_target"]) == ([b.address], b.address)
        allow_sentinel_role_changes(deployment)
        wait_for_rejected_sync(deployment, b)
        assert keys_of(b) == of_b

        result = run_printed_recover(refused["remedy"])
        assert (result["outcome"], result["discarded"], result["lossless"]) == ("switched", [], False), result
        assert result["held"] == result["kept"] == [a.address]
        assert_is_writable_master(deployment, b, of_b)
        a.command("SAVE")
        a.restart()
        wait_for_rejected_sync(deployment, a)
        assert (keys_of(a), config_get(a, "replica-priority")) == (of_a, "0")
        again = recover(deployment, accept_loss=True)
        assert (again["outcome"], again["changed"], again["held"]) == ("unchanged", False, [a.address]), again
        assert run_printed_recover(again["msg"], -1)["discarded"] == [a.address]
        assert_fully_recovered(deployment, b, of_b)


@on_every_version
def test_recover_protects_newer_replica_from_resync_after_sentinel_promotes_stale_one(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "first", [b, c])
        b.stop()
        write_keys(deployment, a, "second", [c], count=200)
        keys = keys_of(c)
        stop(c, a)
        edit_config_file(b, add=[*SLOW_SYNC, "replica-priority 10"])
        b.start()
        c.start()
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 5000, "failover-timeout", 30_000)
        deployment.wait_for(lambda: info(b)["connected_slaves"] == 1, 120, "Sentinel to promote the older replica")

        refused = recover(deployment)
        assert (refused["held"], refused["suggested_target"]) == ([c.address], c.address), refused
        config_set_lines(b, ["repl-diskless-sync-delay 0"])
        wait_for_rejected_sync(deployment, c)
        result = run_printed_recover(refused["remedy"])
        assert result["outcome"] == "switched", result
        assert_is_writable_master(deployment, c, keys)


@on_every_version
def test_recover_prevents_loading_replicas_from_resyncing_with_empty_master(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c], count=500)
        stop(b, c, a)
        delete_snapshot(a)
        edit_config_file(a, ["appendonly"])
        a.start()
        before = [config_get(a, name) for name in ("repl-diskless-sync", "repl-diskless-sync-delay")]
        load_slowly(deployment, b, c)
        result = recover(deployment)
        assert (result["outcome"], result["certainty"], result["held"]) == ("switched", "proved", []), result
        assert_fully_recovered(deployment, deployment.master(), keys)
        assert [config_get(a, name) for name in ("repl-diskless-sync", "repl-diskless-sync-delay")] == before


@on_every_version
def test_a_master_that_loads_its_append_only_file_is_waited_for(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        old = write_keys(deployment, a, "first", [b, c])
        for replica in (b, c):
            point_at_dead_master(replica)
        keys = old | write_keys(deployment, a, "second", count=500)
        a.stop()
        for replica in (b, c):
            replica.command("REPLICAOF", a.host, a.port)
        load_slowly(deployment, a)
        result = recover(deployment)
        assert (result["outcome"], result["held"]) == ("unchanged", []), result
        assert_fully_recovered(deployment, a, keys)


@on_every_version
@pytest.mark.parametrize("password", [None, "secret"])
def test_recover_does_not_replace_briefly_frozen_master(spec: str, password: str | None) -> None:
    with deployment_with_default_timers(spec, **(with_password(password) if password else {})) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.pause()
        stall = threading.Timer(10, a.resume)
        stall.start()
        result = recover(deployment, redis_password=password)
        stall.join()
        assert (result["outcome"], result["changed"]) == ("unchanged", False), result
        assert_is_writable_master(deployment, a, keys)


def with_password(password: str) -> dict[str, Any]:
    return {
        "node_config": [f"requirepass {password}", f"masterauth {password}", "masteruser default"],
        "sentinel_master_config": [f"sentinel auth-pass {{name}} {password}"],
        "node_auth": (None, password),
    }


@on_every_version
def test_recover_refuses_stale_replica_that_boots_first_and_advises_safe_node_startup(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY, down_after_ms=120_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        c.stop()
        keys |= write_keys(deployment, a, "second", [b], count=900)
        stop(b, a)
        c.start()
        refused = recover(deployment, target=c.address, keep_diverged=True)
        assert (refused["error"], info(c)["role"]) == ("loss_not_accepted", "slave"), refused
        for node in (a, b):
            assert node.address in refused["remedy"]
            edit_config_file(node, add=re.findall(r"`(master\w+ \S+)`", refused["remedy"]))
            node.start()
        wait_for_rejected_sync(deployment, b)
        result = recover(deployment)
        result = run_printed_recover(result["remedy"]) if result["error"] else result
        assert (result["outcome"], set(result["held"]) - {c.address}) == ("switched", set()), result
        assert_is_writable_master(deployment, a, keys)


@on_every_version
@pytest.mark.parametrize("prefix", ["new", "key"], ids=["new keys", "changed keys"])
def test_recover_suggests_live_master_when_replicas_follow_dead_address(spec: str, prefix: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c], count=200)
        for replica in (b, c):
            point_at_dead_master(replica)
        a.restart()
        keys |= write_keys(deployment, a, prefix, count=200, size=2)
        refused = recover(deployment)
        assert (refused["error"], refused["suggested_target"]) == ("target_needed", a.address), refused
        assert run_printed_recover(refused["remedy"])["outcome"] == "switched"
        assert_is_writable_master(deployment, a, keys)


@on_every_version
def test_recover_suggests_node_with_full_data_over_rebuilt_master_with_replica(spec: str) -> None:
    with deployment_with_default_timers(spec) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c], count=500)
        a.kill()
        b.command("REPLICAOF", "NO", "ONE")
        delete_snapshot(a)
        a.start()
        few = write_keys(deployment, a, "rebuilt", [c], count=3)
        refused = recover(deployment)
        assert (refused["suggested_target"], refused["held"]) == (b.address, [b.address]), refused
        assert {3, 500} in [{pair["only_here"], pair["only_there"]} for pair in refused["comparison"]["pairs"]]
        assert run_printed_recover(refused["remedy"])["kept"] == sorted_addresses(a, c)
        assert_is_writable_master(deployment, b, keys)
        wait_for_rejected_sync(deployment, a)
        assert keys_of(a) == few


@on_every_version
@pytest.mark.parametrize("is_equal", [True, False])
def test_recover_after_power_cut_requires_target_only_when_node_data_differs(spec: str, is_equal: bool) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c], count=10)
        b.stop()
        for size in () if is_equal else range(2, 22):
            write_keys(deployment, a, "key", count=10, size=size)
        stop(a, c)
        for node in (b, c, a):
            start_as_master_or_replica(node, None)
        result = recover(deployment)
        if is_equal:
            assert (result["outcome"], result["certainty"], result["discarded"]) == ("switched", "proved", []), result
            assert_fully_recovered(deployment, a, keys)
        else:
            assert (result["error"], result["certainty"], result["suggested_target"]) == (
                "target_needed",
                "unknown",
                None,
            )
            assert sorted(pair["different"] for pair in result["comparison"]["pairs"]) == [0, 10, 10]
            assert [options["target"] for options in printed_recover_options(result["remedy"])] == [
                a.address,
                *sorted_addresses(b, c),
            ]


def test_recover_does_not_mistake_serving_full_resync_for_new_writes() -> None:
    with deployment_with_default_timers() as deployment:
        a, b, c = deployment.nodes()
        old = write_keys(deployment, a, "first", [b, c])
        b.command("SAVE")
        keys = old | write_keys(deployment, a, "second", [b, c])
        b.kill()
        edit_config_file(b, add=["repl-diskless-sync yes"])
        start_as_master_or_replica(b, None)
        c.command("REPLICAOF", b.host, b.port)
        deployment.wait_for(lambda: keys_of(c) == old and info(b)["rdb_last_bgsave_time_sec"] >= 0, 30, "the copy")
        b.command("PUBLISH", "lab", "no write")
        result = recover(deployment)
        assert (result["outcome"], result["comparison"]) == ("switched", None), result
        assert_fully_recovered(deployment, a, keys)


@on_every_version
@pytest.mark.parametrize("files", [APPEND_ONLY, []], ids=["append-only", "snapshot"])
def test_recover_does_not_interrupt_normal_full_resync_even_if_master_deleted_all_keys(
    spec: str, files: list[str]
) -> None:
    with deployment_with_default_timers(spec, node_config=[*files, "repl-backlog-size 16kb"]) as deployment:
        a, b, c = deployment.nodes()

        def assert_unchanged() -> None:
            result = recover(deployment)
            assert (result["outcome"], result["changed"], result["held"]) == ("unchanged", False, []), result
            assert (result["comparison"], config_get(c, "masteruser")) == (None, "")

        keys = write_keys(deployment, a, "key", [b, c], count=500)
        assert_unchanged()
        c.command("SAVE")
        c.stop()
        keys |= write_keys(deployment, a, "beyond the backlog", [b], count=3000)
        config_set_lines(a, SLOW_SYNC)
        c.start()
        deployment.wait_for(lambda: "wait_bgsave" in str(info(a)), 30, "the replica to wait")
        assert_unchanged()
        a.command("DEL", *keys)
        assert_unchanged()


def test_first_recover_refusal_names_all_dead_and_empty_nodes() -> None:
    with deployment_with_default_timers() as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "key", [b, c])
        for process in (a, b, *deployment.sentinels[1:]):
            process.kill()
        c.come_back_empty()
        refused = recover(deployment)
        assert refused["error"] == "sentinels_missing"
        assert all(node.address in refused["msg"].removesuffix(refused["remedy"]) for node in (a, b, c))
        assert run_printed_recover(refused["remedy"])["outcome"] == "switched"


@pytest.mark.parametrize("has_snapshot", [False, True])
def test_recover_after_manual_promotion_does_not_report_lossless(has_snapshot: bool) -> None:
    with deployment_with_default_timers() as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "first", [b, c])
        a.command("SAVE")
        write_keys(deployment, a, "second", [b, c])
        for replica in (c, b):
            point_at_dead_master(replica)
        write_keys(deployment, a, "lost", count=100)
        a.kill()
        if not has_snapshot:
            delete_snapshot(a)
        b.command("REPLICAOF", "NO", "ONE")
        c.command("REPLICAOF", b.host, b.port)
        start_as_master_or_replica(a, b)
        write_keys(deployment, b, "third", [a, c])
        result = recover(deployment)
        assert (result["outcome"], result["lossless"]) == ("switched", False), result


def paste(line: str, **environment: str) -> subprocess.CompletedProcess[bytes]:
    """Run a line in a shell that finds the lab's redis-cli."""
    script = f'redis-cli() {{ {shlex.join(find_server().cli_argv or ())} "$@"; }}; {line}'
    return subprocess.run(["bash", "-c", script], env={**os.environ, **environment}, capture_output=True, check=False)


@pytest.mark.parametrize("cause", ["dead nodes", "holds"])
def test_recover_fails_with_remedy_while_min_replicas_to_write_blocks_writes(cause: str) -> None:
    with deployment_with_default_timers() as deployment:
        a, b, c = deployment.nodes()
        make_split_brain(deployment)
        for node in (a, b, c):
            config_set_lines(node, ["min-replicas-to-write 1"])
        master, dead, error = (a, [c], "target_needed") if cause == "holds" else (c, [a, b], "recovery_unfinished")
        stop(*dead)
        for _run in range(2):
            result = recover(deployment)
            assert result["error"] == error, result
            assert "min-replicas-to-write" in result["msg"].split(". ")[0]
        with pytest.raises(redis.ResponseError, match="NOREPLICAS"):
            master.command("SET", "key", 1)
        paste(re.findall(r"redis-cli -h \S+ -p \d+ CONFIG SET min-replicas-to-write \d+", result["remedy"])[0])
        assert master.command("SET", "key", 1)


def test_recover_protects_master_given_in_nodes_option_but_unknown_to_sentinels() -> None:
    with deployment_with_default_timers() as deployment, Deployment(replicas=0, sentinels=0) as other:
        write_keys(deployment, deployment.master(), "key")
        write_keys(other, other.master(), "other")
        result = recover(deployment, nodes=other.addresses)
        assert (result["error"], result["held"]) == ("target_needed", other.addresses), result


def test_recover_lists_nodes_and_protects_diverged_data_with_all_sentinels_down() -> None:
    with deployment_with_default_timers() as deployment, Deployment(replicas=1, sentinels=0) as other:
        a, b, c = deployment.nodes()
        stop(*deployment.sentinels)
        write_keys(deployment, a, "common", [b, c])
        assert recover(deployment, nodes=sorted_addresses(a, b, c))["changed"] is False
        _of_a, of_b = make_split_brain(deployment)
        write_keys(other, other.master(), "other")
        mixed = recover(deployment, nodes=[*sorted_addresses(a, b, c), *other.addresses])
        assert (mixed["error"], mixed["changed"]) == ("foreign_node", False), mixed
        refused = recover(deployment, nodes=sorted_addresses(a, b, c))
        assert (refused["error"], refused["held"], len(refused["nodes"])) == (
            "sentinel_unreachable",
            sorted_addresses(a, b),
            3,
        )
        for sentinel in deployment.sentinels:
            sentinel.start()
        wait_for_rejected_sync(deployment, b)
        assert run_printed_recover(run_printed_recover(refused["remedy"])["remedy"])["outcome"] == "switched"
        assert_is_writable_master(deployment, b, of_b)


def test_printed_backup_command_and_resync_protection_work_with_password_and_tls(tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    with deployment_with_default_timers(tls=certificates, **with_password("secret")) as deployment:
        a, b, _c = deployment.nodes()
        make_split_brain(deployment)
        files = certificates.client_options()
        login = {"redis_password": "secret", "tls": True, "ca_certs": files["ssl_ca_certs"]}
        login |= {"client_cert_file": files["ssl_certfile"], "client_key_file": files["ssl_keyfile"]}
        refused = recover(deployment, **login)
        assert (refused["held"], config_get(b, "masterauth"), len(refused["nodes"])) == ([b.address], "secret", 3), (
            refused
        )
        for row in refused["nodes"]:
            node = deployment.process(row["address"])
            assert paste(row["save_command"], REDIS_PASSWORD="").returncode != 0
            paste(row["save_command"], REDIS_PASSWORD="secret")
            deployment.wait_for(lambda node=node: info(node)["rdb_changes_since_last_save"] == 0, 30, "the save")
        assert recover(deployment, **login, target=a.address, accept_loss=True)["outcome"] == "switched"
        assert (config_get(b, "masteruser"), config_get(b, "masterauth")) == ("default", "secret")


@on_every_version
def test_plan_only_recover_does_not_block_sentinel_failover(spec: str) -> None:
    with deployment_with_default_timers(
        spec, node_config=["min-replicas-to-write 1"], failover_timeout_ms=20_000
    ) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.kill()
        planned = recover(deployment, _plan_only=True)
        assert (planned["outcome"], planned["changed"], planned["held"]) == ("planned", False, []), planned
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 5000)
        deployment.wait_for(lambda: info(deployment.master()).get("min_slaves_good_slaves") == 1, 120, "the failover")
        keys |= write_keys(deployment, deployment.master(), "later", [b, c])
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_aborts_running_full_resync_that_would_erase_diverged_data() -> None:
    with deployment_with_default_timers() as deployment:
        a, b, _c = deployment.nodes()
        _of_a, of_b = make_split_brain(deployment)
        config_set_lines(a, ["repl-diskless-sync yes", "rdb-key-save-delay 500000"])
        b.command("REPLICAOF", a.host, a.port)
        deployment.wait_for(lambda: info(b)["master_sync_in_progress"], 30, "the transfer")
        assert recover(deployment)["held"] == [b.address]
        wait_for_rejected_sync(deployment, b)
        assert keys_of(b) == of_b


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("ends_the_hold", [False, True])
def test_rerun_after_recover_killed_at_any_command_reports_all_nodes_held_against_resync(ends_the_hold: bool) -> None:
    for number in range(1, 50):
        with deployment_with_default_timers(sentinel_master_config=NO_ROLE_CHANGES) as deployment:
            a, b, c = deployment.nodes()
            of_a, of_b = make_split_brain(deployment)
            options = {"target": b.address, "keep_diverged": True}
            if ends_the_hold:
                recover(deployment, **options)
                options = {"target": b.address, "accept_loss": True}
            with (
                CommandFaultProxy(deployment.addresses, number) as wire,
                RunningModule(
                    "recover", **module_arguments(deployment, address_map=wire.address_map, **options)
                ) as running,
            ):
                running.process.communicate(timeout=120)
            if number > 1:
                allow_sentinel_role_changes(deployment)
            result = recover(deployment, **options)
            assert result["outcome"] in ("switched", "unchanged"), (number, result)
            assert result["held"] == sorted_addresses(*(node for node in (a, b, c) if config_get(node, "masteruser")))
            assert_is_writable_master(deployment, b, of_b)
            if ends_the_hold:
                assert_fully_recovered(deployment, b, of_b)
            else:
                wait_for_rejected_sync(deployment, a)
                assert (keys_of(a), config_get(a, "replica-priority"), result["held"]) == (
                    of_a,
                    "0",
                    sorted_addresses(a, c),
                )
        if not wire.struck:
            break
    assert 2 < number < 49


@pytest.mark.ci
def test_recover_finishes_killed_run_of_earlier_release() -> None:
    """That run had judged and marked the first node, and promoted the second one, which then forgot their common history."""
    with deployment_with_default_timers() as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        stop(c)
        for _promotion in range(2):
            for node in (a, b):
                node.command("REPLICAOF", node.host, node.port)
            b.command("REPLICAOF", "NO", "ONE")
        config_set_lines(
            a, ["min-replicas-max-lag 1000000010", "min-replicas-to-write 2000000000", "replica-priority 1000000100"]
        )
        keys |= write_keys(deployment, b, "second")
        result = recover(deployment)
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, b, keys)


def test_recover_advises_starting_nodes_with_resync_blocked_when_master_may_be_stale() -> None:
    with deployment_with_default_timers(node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        c.stop()
        keys |= write_keys(deployment, a, "second", [b], count=100)
        stop(b, a)
        c.start()
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 5000, "failover-timeout", 10_000)
        deployment.wait_for(
            lambda: set(map(reported_master, deployment.sentinels)) == {c.address}, 120, "the promotion"
        )
        result = recover(deployment)
        assert (result["outcome"], result["certainty"]) == ("unchanged", "unknown"), result
        checks = run_module("health_check", **module_arguments(deployment))["checks"]
        remedies = [check["remedy"] for check in checks if check["name"] == "known_replicas"]
        assert ["master-down.md" in remedy for remedy in remedies] == [True, True], checks
        edit_config_file(a, add=re.findall(r"`(master\w+ \S+)`", result["msg"]))
        a.start()
        wait_for_rejected_sync(deployment, a)
        assert run_printed_recover(recover(deployment)["remedy"])["outcome"] == "switched"
        assert_is_writable_master(deployment, a, keys)


@on_every_version
def test_sentinel_failover_after_recover_refusal_promotes_replica_with_latest_writes(spec: str) -> None:
    with deployment_with_default_timers(spec, failover_timeout_ms=20_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        a.command("SAVE")
        old = keys | write_keys(deployment, a, "not saved", [b, c], count=5)
        edit_config_file(a, add=SLOW_SYNC)
        a.restart()
        keys |= write_keys(deployment, a, "second")
        (held,) = map(deployment.process, recover(deployment)["held"])
        free = b if held is c else c
        config_set_lines(a, ["repl-diskless-sync-delay 0"])
        keys |= write_keys(deployment, a, "third", [free])
        a.kill()
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 5000)
        deployment.wait_for(
            lambda: set(map(reported_master, deployment.sentinels)) == {free.address}, 120, "the failover"
        )
        assert (keys_of(free), keys_of(held)) == (keys, old)


def test_remedy_of_refused_plain_failover_keeps_writes_of_manually_promoted_replica() -> None:
    with deployment_with_default_timers(down_after_ms=120_000, sentinel_master_config=NO_ROLE_CHANGES) as deployment:
        a, b, c = deployment.nodes()
        common = write_keys(deployment, a, "common", [b, c])
        a.kill()
        b.command("REPLICAOF", "NO", "ONE")
        of_b = common | write_keys(deployment, b, "b")
        wait_until_sentinels_cannot_reach_master(deployment)
        refused = run_module("failover", **module_arguments(deployment, strategy="plain", expected_master=a.address))
        assert (refused["error"], "recover" in refused["remedy"]) == ("two_masters", True), refused
        result = recover(deployment)
        assert result["new_master"]["port"] == b.port, result
        deployment.wait_for(lambda: keys_of(c) == of_b, 60, "the other replica to have every write")
