# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After restarts, recover holds no more nodes than it must, names the restart, and prints no command that loses writes unsaid."""

from __future__ import annotations

import re

import pytest

from lab import Deployment
from lab.faults import broken_deployments
from lab.faults.broken_deployments import write_keys
from lab.faults.node_faults import block_sentinel_role_changes
from lab.faults.outages import (
    APPEND_ONLY,
    SLOW_SYNC,
    assert_fully_recovered,
    assert_next_failover_loses_nothing,
    config_set_lines,
    deployment_with_default_timers,
    kill_master_and_await_failover,
    master_status,
    on_every_version,
    printed_recover_options,
    recover,
    run_printed_recover,
    stop,
)
from lab.runners.manual_pages import code_blocks, replace_example_addresses
from lab.servers.files import delete_snapshot, edit_config_file
from lab.servers.queries import info, keys_of, sentinel_master_entry

SNAPSHOTS = ["save 3600 1"]
with_either_files = pytest.mark.parametrize("files", [APPEND_ONLY, SNAPSHOTS], ids=["append-only", "snapshots"])


def let_it_age(deployment: Deployment) -> None:
    """Until the master has run for some seconds, its restart looks like the first start of the deployment."""
    deployment.wait_for(
        lambda: int(sentinel_master_entry(deployment.sentinels[0])["role-reported-time"]) > 5000, 30, "some age"
    )


@on_every_version
@with_either_files
def test_recover_keeps_master_when_restarted_replicas_still_have_deleted_keys(spec: str, files: list[str]) -> None:
    with deployment_with_default_timers(spec, node_config=files) as deployment:
        a, b, c = deployment.nodes()
        jobs = write_keys(deployment, a, "job", [b, c], count=2000)
        stop(b, c)
        a.command("DEL", *jobs)
        keys = write_keys(deployment, a, "result", count=50)
        a.stop()
        edit_config_file(a, add=SLOW_SYNC)
        for node in (a, b, c):
            node.start()
        keys |= write_keys(deployment, a, "later")
        assert master_status(deployment)["state"]["detail"] == ""
        result = recover(deployment)
        assert result["suggested_target"] in (None, a.address), result
        if result.get("failed"):
            assert (printed_recover_options(result["remedy"])[0]["target"], len(result["held"])) == (a.address, 1), (
                result
            )
            assert f"For the current master {a.address}" in result["remedy"]
        else:
            assert (result["outcome"], result["held"]) == ("unchanged", []), result
        assert (deployment.master(), keys_of(a)) == (a, keys)


@on_every_version
def test_recover_during_master_reboot_refuses_and_leaves_replicas_free_to_resync(
    spec: str,
) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY, down_after_ms=120_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c])
        b.stop()
        keys |= write_keys(deployment, a, "second", [c])
        c.stop()
        keys |= write_keys(deployment, a, "last", count=99)
        a.stop()
        for node in (b, c):
            node.start()
        refused = recover(deployment)
        assert (refused["outcome"], refused["held"]) == ("refused", []), refused
        assert refused["remedy"].startswith(f"First start {a.address}")
        assert f"To promote {c.address}, giving up writes that only {a.address} has: ansible" in refused["remedy"]
        assert any(note.startswith(f"Start {a.address} with") for note in refused["notes"])
        a.start()
        assert_fully_recovered(deployment, a, keys)


@pytest.mark.parametrize("spec", ["redis-6.2", "redis-7.0", "valkey-9.1"])
def test_recover_keeps_all_data_of_two_nodes_when_restarted_master_loads_slowly(spec: str) -> None:
    with deployment_with_default_timers(spec, replicas=1, node_config=[*SNAPSHOTS, "rdbcompression no"]) as deployment:
        a, b = deployment.nodes()
        # A node that loads answers after every two megabytes, and sleeps after each key.
        keys = write_keys(deployment, a, "key", [b], count=15, size=2**21)
        a.stop()
        edit_config_file(a, add=["key-load-delay 300000"])
        a.launch()
        deployment.wait_for(lambda: info(a)["loading"], 30, "the master to load")
        result = recover(deployment)
        assert (result.get("failed"), result["held"]) == (None, []), result
        a.command("CONFIG", "SET", "key-load-delay", 0, timeout_s=30)
        master = deployment.master()
        assert_fully_recovered(deployment, master, keys)


@on_every_version
@pytest.mark.ci
def test_recover_does_not_promote_only_replica_over_master_loading_newer_rdb(spec: str) -> None:
    with deployment_with_default_timers(spec, replicas=1, node_config=[*SNAPSHOTS, "rdbcompression no"]) as deployment:
        a, b = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b], count=15, size=2**21)
        config_set_lines(b, ["masterauth wrong"])
        b.command("CLIENT", "KILL", "TYPE", "master")
        keys |= write_keys(deployment, a, "missed", count=1)
        a.stop()
        edit_config_file(a, add=["key-load-delay 300000"])
        a.launch()
        b.command("CONFIG", "SET", "masterauth", "")
        deployment.wait_for(lambda: info(a)["loading"], 30, "the master to load")
        result = recover(deployment)
        assert (deployment.master(), keys_of(a), result["held"]) == (a, keys, []), result


@on_every_version
def test_recover_does_not_promote_long_disconnected_replica_over_loading_master(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=[*SNAPSHOTS, "rdbcompression no"]) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c], count=15, size=2**21)
        for replica in (b, c):
            config_set_lines(replica, ["masterauth wrong"])
            replica.command("CLIENT", "KILL", "TYPE", "master")
        keys |= write_keys(deployment, a, "missed", count=1)
        deployment.wait_for(lambda: info(c)["master_link_down_since_seconds"] > 13, 30, "the links to be old")
        a.stop()
        edit_config_file(a, add=["key-load-delay 300000"])
        a.launch()
        for replica in (b, c):
            replica.command("CONFIG", "SET", "masterauth", "")
        deployment.wait_for(lambda: info(a)["loading"], 30, "the master to load")
        result = recover(deployment)
        assert (deployment.master(), keys_of(a)) == (a, keys), result


@on_every_version
def test_recover_after_empty_master_restart_protects_one_replica_and_lets_other_resync(spec: str) -> None:
    with deployment_with_default_timers(spec) as deployment:
        a, b, c = deployment.nodes()
        old = write_keys(deployment, a, "cached", [b, c], count=200)
        a.stop()
        delete_snapshot(a)
        edit_config_file(a, add=SLOW_SYNC)
        a.start()
        write_keys(deployment, a, "new", count=5)
        (held,) = map(deployment.process, recover(deployment)["held"])
        assert_next_failover_loses_nothing(deployment, a, [b if held is c else c])
        assert keys_of(held) == old


@pytest.mark.parametrize("deleted", [0, 40])
def test_recover_protects_replica_with_deletions_missing_from_masters_rdb(deleted: int) -> None:
    with deployment_with_default_timers("redis-7.0", node_config=SNAPSHOTS) as deployment:
        a, b, c = deployment.nodes()
        keys = sorted(write_keys(deployment, a, "saved", [b, c], count=100))
        a.command("SAVE")
        a.command("DEL", "absent", *keys[:deleted])
        a.command("PUBLISH", "channel", "no write")
        assert a.command("WAIT", 2, 10_000) == 2
        a.kill()
        edit_config_file(a, add=SLOW_SYNC)
        a.start()
        write_keys(deployment, a, "new", count=50)
        result = recover(deployment)
        held = [node for node in (b, c) if node.address in result["held"]]
        assert [keys_of(node) for node in held] == [set(keys[deleted:])] * bool(deleted), result
        assert result["error"] == ("target_needed" if deleted else None), result


@on_every_version
def test_master_restart_from_stale_rdb_is_reported_before_and_after_replicas_resync(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=SNAPSHOTS) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "saved", [b, c], count=200)
        a.command("SAVE")
        write_keys(deployment, a, "not saved", [b, c], count=50)
        let_it_age(deployment)
        assert "restarted" not in recover(deployment)["msg"]
        a.kill()
        edit_config_file(a, add=SLOW_SYNC)
        a.start()
        keys |= write_keys(deployment, a, "new")
        assert "The restart was" in master_status(deployment)["state"]["detail"]
        refused = recover(deployment, check_mode=True)
        assert refused["msg"].startswith(f"{a.address} restarted "), refused
        config_set_lines(a, ["repl-diskless-sync-delay 0"])
        assert_fully_recovered(deployment, a, keys)
        deployment.wait_for(lambda: master_status(deployment)["replicas_in_sync"] == 2, 30, "the replicas")
        said = [it["detail"] for it in master_status(deployment)["findings"] if it["name"] == "master_role"]
        # Before Redis 7.0, status cannot tell this from a clean restart.
        assert bool(said) == broken_deployments.keeps_replid_on_restart(deployment)
        for text in (*said, recover(deployment)["msg"]):
            assert (f"{a.address} restarted " in text, "lacks any write that it had not saved" in text) == (True, True)


@on_every_version
def test_status_does_not_warn_of_a_restart_from_an_append_only_file(spec: str) -> None:
    with deployment_with_default_timers(spec, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        let_it_age(deployment)
        assert "restarted" not in str(master_status(deployment)["findings"])
        a.restart()
        assert_fully_recovered(deployment, a, keys)
        assert "restarted" not in str(master_status(deployment)["findings"])
        assert f"{a.address} restarted " in recover(deployment)["msg"]


@on_every_version
@with_either_files
def test_keys_that_were_flushed_after_a_failover_stay_deleted(spec: str, files: list[str]) -> None:
    with deployment_with_default_timers(spec, node_config=[*files, *SNAPSHOTS]) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "key", [b, c], count=200)
        a.command("SAVE")
        new = kill_master_and_await_failover(deployment, a)
        block_sentinel_role_changes(deployment)
        new.command("FLUSHALL")
        a.start()
        result = recover(deployment)
        assert (result.get("failed"), result["held"], result["new_master"]["port"]) == (None, [], new.port), result
        assert keys_of(new) == set()


def test_master_down_runbook_example_matches_real_output() -> None:
    def plain(text: str) -> str:
        return re.sub(r"\b[0-9a-f]{8}\b|\d[\d.]*", "0", " ".join(text.replace(" brief=true", "").split()))

    def assert_shown(shown: str, *said: str) -> None:
        assert [
            part for part in shown.replace("...", "").splitlines() if plain(part) not in plain(" ".join(said))
        ] == []

    looked, refusal, kept, _hold = (
        it.text for it in code_blocks() if (it.page, it.language) == ("docs/runbooks/master-down.md", "text")
    )
    with deployment_with_default_timers(node_config=APPEND_ONLY, down_after_ms=120_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b, c], count=500)
        b.stop()
        keys |= write_keys(deployment, a, "second", [c])
        stop(c, a)
        for node in (b, c):
            node.start()
        assert_shown(
            looked,
            *deployment.wait_for(
                lambda: (it := master_status(deployment)["state"])["remedy"] and it.values(), 30, "the advice"
            ),
        )
        refused = recover(deployment)
        assert_shown(refusal, *refused["table"], refused["msg"])
        assert_shown(kept, run_printed_recover(replace_example_addresses(deployment, refusal))["msg"])
        assert run_printed_recover(replace_example_addresses(deployment, kept.replace("-h 192.0.2.22", "")))[
            "discarded"
        ] == [b.address]
        assert_fully_recovered(deployment, c, keys)
