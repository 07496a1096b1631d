# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module recover during a restart of the master, beside Sentinels that act. It must lose no more than doing nothing."""

from __future__ import annotations

import signal

import pytest

from lab.faults import outages
from lab.faults.broken_deployments import write_keys
from lab.faults.outages import (
    APPEND_ONLY,
    assert_fully_recovered,
    cut_replication_link,
    deployment_with_default_timers,
    module_arguments,
    on_every_version,
    run_printed_recover,
    shorten_down_after,
    wait_until_module_polls,
)
from lab.runners.modules import RunningModule, run_module
from lab.runners.remedies import first_printed_command
from lab.servers.files import delete_snapshot
from lab.servers.queries import NAME, config_get, info, keys_of, reported_master, sentinel_master_entry


@on_every_version
@pytest.mark.parametrize("files", [APPEND_ONLY, ["save 3600 1"]], ids=["aof", "rdb"])
def test_a_master_whose_host_reboots_is_not_replaced(spec: str, files: list[str]) -> None:
    """The host is silent at first, and then refuses connections until Redis has started."""
    with deployment_with_default_timers(spec, node_config=files, down_after_ms=120_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.command("SAVE")
        a.pause()
        with RunningModule("recover", **module_arguments(deployment, connect_timeout=1)) as running:
            deployment.wait_for(
                lambda: int(sentinel_master_entry(deployment.sentinels[0])["last-ok-ping-reply"]) > 3000,
                30,
                "silence",
            )
            a.kill()
            wait_until_module_polls(deployment, running, polls=20)
            a.start()
            keys |= write_keys(deployment, a, "afterwards")
            result = running.result()
        assert (result["outcome"], result["held"]) == ("unchanged", []), result
        assert result["msg"].startswith(f"The master {a.address} is back")
        assert_fully_recovered(deployment, a, keys)


@on_every_version
def test_recover_waits_for_restarting_master_instead_of_promoting_stale_replica(spec: str) -> None:
    with deployment_with_default_timers(spec, replicas=1, node_config=APPEND_ONLY, down_after_ms=120_000) as deployment:
        a, b = deployment.nodes()
        keys = write_keys(deployment, a, "first", [b])
        cut_replication_link(deployment, b, 6)
        keys |= write_keys(deployment, a, "missed")
        a.kill()
        b.command("CONFIG", "SET", "masterauth", "")
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            a.start()
            result = running.result()
        assert (result["outcome"], result["held"]) == ("unchanged", []), result
        assert_fully_recovered(deployment, a, keys)


def test_status_does_not_report_replica_as_stale_because_one_sentinel_times_out() -> None:
    with deployment_with_default_timers(replicas=1, down_after_ms=120_000) as deployment:
        a, b = deployment.nodes()
        write_keys(deployment, a, "first", [b])
        deployment.sentinels[2].pause()
        a.kill()
        deployment.wait_for(lambda: info(b).get("master_link_down_since_seconds", 0) >= 4, 30, "silence")
        status = run_module("status_info", **module_arguments(deployment, connect_timeout=6))["masters"][NAME]
        assert "Sentinel should replace the master after" in status["state"]["remedy"], status


def test_plain_failover_to_stale_replica_is_refused_and_not_suggested_by_status() -> None:
    with deployment_with_default_timers(replicas=1, down_after_ms=120_000) as deployment:
        a, b = deployment.nodes()
        write_keys(deployment, a, "first", [b])
        cut_replication_link(deployment, b, 6)
        a.kill()
        deployment.wait_for(
            lambda: all(int(sentinel_master_entry(it)["last-ok-ping-reply"]) > 3500 for it in deployment.sentinels),
            30,
            "silence",
        )
        remedy = run_module("status_info", **module_arguments(deployment))["masters"][NAME]["state"]["remedy"]
        assert (first_printed_command(remedy)[0], "strategy=plain" in remedy) == ("recover", False)
        refused = run_module("failover", **module_arguments(deployment, strategy="plain", expected_master=a.address))
        assert (refused["error"], info(b)["role"]) == ("loss_not_accepted", "slave"), refused


@on_every_version
@pytest.mark.smoke
def test_recover_lets_sentinel_fail_over_dead_master_first(spec: str) -> None:
    with deployment_with_default_timers(spec, down_after_ms=120_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.kill()
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            shorten_down_after(deployment)
            result = running.result()
        # If the Sentinels split their votes, the run goes on by itself.
        was_elected = any("+promoted-slave" in sentinel.log_text() for sentinel in deployment.sentinels)
        assert (result["outcome"], result["held"]) == ("unchanged" if was_elected else "switched", []), result
        assert result["msg"].startswith(f"The master has changed from {a.address}") is was_elected
        assert_fully_recovered(deployment, deployment.master(), keys)


def test_recover_command_printed_by_status_replaces_dead_master_despite_long_down_after() -> None:
    with deployment_with_default_timers(down_after_ms=600_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.kill()

        def remedy() -> str:
            return str(run_module("status_info", **module_arguments(deployment))["masters"][NAME]["state"]["remedy"])

        result = run_printed_recover(deployment.wait_for(remedy, 30, "the advice"))
        assert (result["outcome"], reported_master(deployment.sentinels[0]) != a.address) == ("switched", True), result
        assert_fully_recovered(deployment, deployment.master(), keys)


@on_every_version
def test_recover_promotes_replica_when_awaited_master_restarts_empty(spec: str) -> None:
    with deployment_with_default_timers(spec, replicas=1, down_after_ms=120_000) as deployment:
        a, b = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b])
        a.kill()
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            delete_snapshot(a)
            a.start()
            assert running.result()["outcome"] == "switched"
        assert_fully_recovered(deployment, b, keys)


@pytest.mark.parametrize("sentinels", [3, 1])
def test_a_master_that_returns_after_the_promotion_is_demoted_and_keeps_its_writes(sentinels: int) -> None:
    with deployment_with_default_timers(
        sentinels=sentinels, node_config=APPEND_ONLY, down_after_ms=120_000
    ) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "first", [b, c])
        for replica in (b, c):
            cut_replication_link(deployment, replica, 0)
        write_keys(deployment, a, "not replicated")
        keys = keys_of(a)
        a.kill()
        with RunningModule("recover", **module_arguments(deployment, target=b.address)) as running:
            # The run waits for the link of the other replica.
            deployment.wait_for(lambda: info(c)["master_port"] == b.port, 60, "the promotion")
            a.start()
            # Sentinel would not wait for that link before it makes the old master copy the new one.
            deployment.wait_for(lambda: "hold" in config_get(a, "masteruser"), 30, "the hold")
            c.command("CONFIG", "SET", "masterauth", "")
            result = running.result()
        assert (result["outcome"], result["held"], result["silent"]) == ("incomplete", [a.address], []), result
        assert not any("does not answer" in note for note in result["notes"]), result
        assert (deployment.master(), keys_of(a)) == (b, keys)
        b.command("CONFIG", "SET", "masterauth", "")
        overwritten = run_module("recover", **outages.printed_recover_options(result["msg"])[-1])
        assert overwritten["discarded"] == [a.address], overwritten
        assert_fully_recovered(deployment, b, keys_of(b))


def test_cancelled_recover_unblocks_replicas_and_rerun_with_target_skips_wait() -> None:
    with deployment_with_default_timers(down_after_ms=600_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.kill()
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            running.process.send_signal(signal.SIGINT)
            cancelled = running.result()
        assert (cancelled["error"], config_get(b, "masteruser"), config_get(c, "masteruser")) == ("interrupted", "", "")
        (target,) = (line.rpartition("target=")[2] for line in cancelled["progress"] if "target=" in line)
        assert run_module("recover", **module_arguments(deployment, target=target, timeout=20))["outcome"] == "switched"
        assert_fully_recovered(deployment, deployment.process(target), keys)
