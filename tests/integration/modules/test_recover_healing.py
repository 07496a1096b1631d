# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A nervous operator runs recover after an ordinary event, and walks away. The deployment heals, and the next failover loses nothing."""

from __future__ import annotations

from contextlib import ExitStack
from pathlib import Path

import pytest

from lab import Deployment, Process
from lab.faults import broken_deployments
from lab.faults.broken_deployments import write_keys
from lab.faults.node_faults import NO_ROLE_CHANGES, blackhole_address
from lab.faults.outages import (
    APPEND_ONLY,
    SLOW_SYNC,
    VERSIONS,
    assert_fully_recovered,
    assert_next_failover_loses_nothing,
    config_set_lines,
    deployment_with_default_timers,
    kill_master_and_await_failover,
    load_slowly,
    make_split_brain,
    on_every_version,
    printed_recover_options,
    recover,
    run_printed_recover,
    sorted_addresses,
    stop,
)
from lab.runners.modules import run_module
from lab.runners.remedies import message_words_without_commands
from lab.servers.certificates import make_certificates
from lab.servers.files import delete_snapshot, edit_config_file
from lab.servers.queries import NAME, config_get, info, keys_of, reported_master


@on_every_version
def test_recover_does_not_replace_unreachable_master_before_sentinels_mark_it_down(spec: str) -> None:
    with deployment_with_default_timers(spec, down_after_ms=120_000) as deployment, blackhole_address() as nowhere:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.pause()
        options = {"address_map": {a.address: nowhere}, "connect_timeout": 1}
        result = recover(deployment, timeout=15, **options)
        status = run_module("status_info", sentinels=deployment.sentinel_addresses, **options)["masters"][NAME]
        a.resume()
        assert (result["error"], result["changed"]) == ("master_heard", False), result
        assert "strategy=plain" not in str(status)
        assert_fully_recovered(deployment, a, keys)


@on_every_version
def test_accept_loss_replaces_possibly_partitioned_master_only_after_replicas_restarted(spec: str) -> None:
    with (
        deployment_with_default_timers(spec, node_config=APPEND_ONLY, down_after_ms=600_000) as deployment,
        blackhole_address() as nowhere,
    ):
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        options = {"address_map": {a.address: nowhere}, "connect_timeout": 1, "timeout": 5}
        a.kill()
        assert recover(deployment, accept_loss=True, **options)["error"] == "master_heard"
        for node in (b, c):
            node.restart()
        assert recover(deployment, **options)["error"] == "master_heard"
        result = recover(deployment, accept_loss=True, **{**options, "timeout": 60})
        assert (result["outcome"], result["lossless"], keys_of(deployment.master())) == ("switched", False, keys), (
            result
        )


@on_every_version
@pytest.mark.parametrize("kind", ["job queue", "unreadable", "min-replicas", "loading"])
def test_recover_keeps_master_that_restarted_from_aof(spec: str, kind: str) -> None:
    """Keys that may not be read stand for more keys than the comparison can read in time."""
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        jobs = write_keys(deployment, a, "job", [b, c], count=2000)
        more = {"min-replicas": ["min-replicas-to-write 1"], "unreadable": ["rename-command SCAN HIDDEN"]}
        a.stop()
        edit_config_file(a, add=[*SLOW_SYNC, *more.get(kind, [])])
        if kind == "loading":
            load_slowly(deployment, a)
        else:
            a.start()
        if kind in ("job queue", "unreadable"):
            a.command("DEL", *sorted(jobs)[:1990])
            write_keys(deployment, a, "new job")
        result = recover(deployment)
        assert (result["outcome"], result["changed"], result["held"]) == ("unchanged", kind == "loading", []), result
        assert_next_failover_loses_nothing(deployment, a, [b, c])


@on_every_version
def test_recover_after_forced_failover_blocks_resync_of_only_diverged_old_master(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "first", [b, c])
        deployment.sentinels[0].command("SENTINEL", "FAILOVER", NAME)
        deployment.wait_for(
            lambda: a.address not in set(map(reported_master, deployment.sentinels)), 60, "the promotion"
        )
        new = deployment.process(reported_master(deployment.sentinels[0]))
        write_keys(deployment, a, "too late")
        of_a = keys_of(a)
        refused = recover(deployment)
        assert (refused["held"], config_get(a, "replica-priority")) == ([a.address], "0"), refused
        assert (printed_recover_options(refused["remedy"])[0]["target"], "accept_loss" in refused["msg"]) == (
            new.address,
            False,
        )
        assert len(message_words_without_commands(refused)) <= 70
        deployment.wait_for(lambda: info(a)["role"] == "slave", 60, "Sentinel to demote the old master")
        assert recover(deployment)["held"] == [a.address]
        assert_next_failover_loses_nothing(deployment, new, [b if new is c else c])
        assert keys_of(a) == of_a


@pytest.mark.parametrize(
    ("spec", "is_restricted", "has_tls"),
    [
        *((spec, is_restricted, False) for spec in VERSIONS for is_restricted in (False, True)),
        # These are Debian's builds. The servers from Python packages have no TLS.
        *((spec, True, True) for spec in ("redis-6.0", "redis-7.0", "redis-8.0", "valkey-9.1")),
    ],
)
def test_recover_lets_returning_old_master_without_new_writes_rejoin(
    spec: str, is_restricted: bool, has_tls: bool, tmp_path: Path
) -> None:
    certificates = make_certificates(tmp_path) if has_tls else None
    # Redis 6.0 counts ROLE as a read.
    user = "user failover on >secret +@all -@read -@scripting +role"
    with deployment_with_default_timers(
        spec, replicas=1, node_config=[*APPEND_ONLY, user], tls=certificates
    ) as deployment:
        a, b = deployment.nodes()
        login = {"redis_username": "failover", "redis_password": "secret"} if is_restricted else {}
        if certificates:
            files = certificates.client_options()
            login |= {"tls": True, "ca_certs": files["ssl_ca_certs"]}
            login |= {"client_cert_file": files["ssl_certfile"], "client_key_file": files["ssl_keyfile"]}
        write_keys(deployment, a, "first", [b])
        assert kill_master_and_await_failover(deployment, a) is b
        write_keys(deployment, b, "second", count=500)
        a.start()
        result = recover(deployment, **login)
        assert (result["outcome"], result["changed"], printed_recover_options(result["msg"])) == (
            "unchanged",
            False,
            [],
        ), result
        assert_next_failover_loses_nothing(deployment, b, [a])


def test_recover_leaves_restarted_replica_unchanged_after_resetstat_on_master() -> None:
    with deployment_with_default_timers(node_config=lambda place: APPEND_ONLY * (place.index > 0)) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        c.stop()
        a.command("DEL", *sorted(keys)[:5])
        a.command("CONFIG", "RESETSTAT")
        config_set_lines(a, SLOW_SYNC)
        c.start()
        result = recover(deployment)
        assert (result["outcome"], result["changed"]) == ("unchanged", False), result


@on_every_version
def test_recover_protects_replica_when_emptied_master_has_same_keys_with_new_values(spec: str) -> None:
    with deployment_with_default_timers(spec, replicas=1) as deployment:
        a, b = deployment.nodes()
        write_keys(deployment, a, "key", [b], size=50)
        b.command("SAVE")
        stop(a, b)
        delete_snapshot(a)
        edit_config_file(a, add=SLOW_SYNC)
        a.start()
        write_keys(deployment, a, "key")
        b.start()
        refused = recover(deployment)
        assert (refused["held"], refused["msg"].startswith(f"{a.address} has no replica")) == ([b.address], True), (
            refused
        )


def restart_master_empty(deployment: Deployment, *settings: str, noticed_after_s: int = 0):
    """Return the master, and the 200 keys that only its replicas still have. They may notice the restart late."""
    a, b, c = deployment.nodes()
    keys = write_keys(deployment, a, "key", [b, c], count=200)
    late = (b, c) if noticed_after_s else ()
    for replica in late:
        replica.pause()
    a.kill()
    delete_snapshot(a)
    edit_config_file(a, add=[*SLOW_SYNC, *settings])
    a.start()
    deployment.wait_for(lambda: info(a)["uptime_in_seconds"] >= noticed_after_s, 30, "the master to age")
    for replica in late:
        replica.resume()
    deployment.wait_for(lambda: {info(it)["master_link_status"] for it in (b, c)} == {"down"}, 30, "the links to close")
    return a, keys


@pytest.mark.parametrize("noticed_after_s", [0, 1, pytest.param(5, marks=pytest.mark.ci)])
def test_recover_protects_replica_data_when_master_restarts_empty_and_takes_writes(noticed_after_s: int) -> None:
    with deployment_with_default_timers() as deployment:
        a, keys = restart_master_empty(deployment, "appendonly yes", noticed_after_s=noticed_after_s)
        for _request in range(100):
            a.command("INCR", "rate")
            a.command("EXPIRE", "rate", 600)
        refused = recover(deployment)
        assert (refused["outcome"], refused["error"]) == ("refused", "target_needed"), refused
        assert keys_of(deployment.process(refused["held"][0])) == keys


def test_recover_refusal_urges_action_when_emptied_master_takes_new_writes() -> None:
    with deployment_with_default_timers() as deployment:
        a, keys = restart_master_empty(deployment)
        write_keys(deployment, a, "new", count=5)
        refused = recover(deployment, brief=True)
        assert len(refused["nodes"]) == 3
        assert f"{a.address} has only 5 keys, against 200" in refused["msg"], refused
        assert ("Act now" in refused["msg"], len(message_words_without_commands(refused)) <= 70) == (True, True), (
            refused
        )
        assert (
            keys_of(deployment.process("{host}:{port}".format(**run_printed_recover(refused["remedy"])["new_master"])))
            == keys
        )


@on_every_version
def test_recover_after_staggered_reboot_protects_newer_data_of_late_returning_master(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "key", [b, c])
        stop(b, c)
        write_keys(deployment, a, "last")
        keys = keys_of(a)
        stop(a)
        for node in (b, c):
            edit_config_file(node, add=SLOW_SYNC)
            node.start()
        refused = recover(deployment)
        assert (refused["error"], "Sentinel may promote" in refused["msg"]) == ("loss_not_accepted", True), refused
        assert len(message_words_without_commands(refused)) <= 70, refused
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", NAME, "down-after-milliseconds", 5000)

        def promoted() -> Process | None:
            addresses = set(map(reported_master, deployment.sentinels))
            return next((node for node in (b, c) if addresses == {node.address}), None)

        deployment.wait_for(promoted, 120, "Sentinel to promote a replica")
        write_keys(deployment, promoted(), "new")
        # The failover has not ended: it waits for the other replica's full synchronization.
        result = recover(deployment)
        assert (result["outcome"], result["held"], printed_recover_options(result["msg"])) == ("unchanged", [], []), (
            result
        )
        assert f"Start {a.address} with" in result["msg"]
        a.start()
        assert (recover(deployment)["held"], keys_of(a)) == ([a.address], keys)


def test_recover_on_redis_6_0_warns_that_rdb_save_defeats_resync_protection() -> None:
    with deployment_with_default_timers("redis-6.0", node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "key", [b, c], count=500)
        stop(b, c, a)
        delete_snapshot(a)
        edit_config_file(a, ["appendonly"], ["save 3600 1"])
        a.start()
        load_slowly(deployment, b, c)
        result = recover(deployment)
        assert any(note.startswith("warning") and "CONFIG SET save" in note for note in result["notes"]), result


def test_nodes_option_finds_node_held_against_resync_after_sentinel_reset() -> None:
    with deployment_with_default_timers(sentinel_master_config=NO_ROLE_CHANGES) as deployment:
        a, b, _c = deployment.nodes()
        make_split_brain(deployment)
        kept = recover(deployment, target=a.address, keep_diverged=True)
        assert any("address in the option nodes" in note for note in kept["notes"]), kept
        broken_deployments.reset_sentinels(deployment, a.host, a.port)
        found = recover(deployment, nodes=[b.address])
        assert found["held"] == [b.address], found
        assert run_printed_recover(found["msg"])["held"] == []


@pytest.mark.parametrize("spec", ["redis-7.0", "redis-8.2", "valkey-9.1"])
def test_data_comparison_preserves_key_idle_times_or_warns(spec: str) -> None:
    with deployment_with_default_timers(
        spec, node_config=["maxmemory-policy allkeys-lru"], sentinel_master_config=NO_ROLE_CHANGES
    ) as deployment:
        a = deployment.master()
        make_split_brain(deployment)
        deployment.wait_for(lambda: a.command("OBJECT", "IDLETIME", "common:0") >= 4, 30, "the key to be idle")
        result = recover(deployment, check_mode=True)
        is_noted = any("recently used" in note for note in result["notes"])
        assert (result["comparison"]["complete"], is_noted) == (True, spec == "redis-7.0")
        assert is_noted or a.command("OBJECT", "IDLETIME", "common:0") >= 4


def test_recover_detects_and_merges_separate_masters_each_with_own_sentinel() -> None:
    with ExitStack() as stack:
        parts = [stack.enter_context(Deployment(replicas=0, sentinels=1)) for _host in range(3)]
        nodes = [part.master() for part in parts]
        keys = [write_keys(part, part.master(), "key") for part in parts]
        refused = recover(parts[0], nodes=sorted_addresses(*nodes))
        assert (refused["error"], refused["changed"]) == ("foreign_node", False), refused
        everybody = [address for part in parts for address in part.sentinel_addresses]
        result = recover(parts[0], nodes=sorted_addresses(*nodes), sentinels=everybody)
        assert result["outcome"] == "switched", result
        assert [keys_of(node) for node in nodes] == keys


def test_documented_removal_of_another_deployments_master_keeps_its_data() -> None:
    with deployment_with_default_timers("redis-7.0", sentinel_master_config=NO_ROLE_CHANGES) as deployment:
        a, b, c = deployment.nodes()
        ours = write_keys(deployment, a, "ours", [b, c])
        c.kill()
        broken_deployments.start_as_master_or_replica(c, None)
        c.command("FLUSHALL")
        c.command("DEBUG", "CHANGE-REPL-ID")
        theirs = write_keys(deployment, c, "theirs")
        assert recover(deployment)["error"] == "foreign_node"
        forget = {"sentinels": deployment.sentinel_addresses, "servers": [c.address]}
        assert run_module("forget", **forget)["error"] == "node_held"

        c.command("SAVE")
        c.stop()
        forgotten = run_module("forget", **forget)
        assert not forgotten.get("failed"), forgotten
        c.start()
        for name, value in (("replica-priority", 100), ("masterauth", ""), ("masteruser", "")):
            c.command("CONFIG", "SET", name, value)
        assert (info(c)["role"], keys_of(c), keys_of(a)) == ("master", theirs, ours)
        assert c.address not in str(deployment.sentinels[0].command("SENTINEL", "REPLICAS", NAME))
