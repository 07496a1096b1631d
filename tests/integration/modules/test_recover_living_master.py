# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module recover must not replace a master that would have come back with all its writes."""

from __future__ import annotations

import time
from typing import Any

import pytest

from lab import Deployment
from lab.faults.broken_deployments import write_keys
from lab.faults.command_proxy import CommandFaultProxy
from lab.faults.outages import (
    APPEND_ONLY,
    assert_fully_recovered,
    deployment_with_default_timers,
    module_arguments,
    printed_recover_options,
    recover,
    run_printed_recover,
    shorten_down_after,
    wait_until_module_polls,
)
from lab.runners.modules import RunningModule
from lab.servers.queries import info, sentinel_master_entry


def wait_until_seen_down(deployment: Deployment) -> None:
    """Wait until the two Sentinels on the replicas' hosts see the master down."""
    shorten_down_after(deployment, 4000)
    deployment.wait_for(
        lambda: all("s_down" in sentinel_master_entry(it)["flags"] for it in deployment.sentinels[1:]), 60, "s_down"
    )


def cut_off_first_host(deployment: Deployment) -> None:
    """Make the master time out, and take one Sentinel away."""
    deployment.sentinels[0].kill()
    deployment.nodes()[0].pause()
    wait_until_seen_down(deployment)


def test_recover_without_quorum_replaces_frozen_master_only_after_confirmation() -> None:
    with deployment_with_default_timers(quorum=3) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        cut_off_first_host(deployment)
        refused = recover(deployment, connect_timeout=2)
        assert (refused["error"], refused["changed"], refused["held"]) == ("master_heard", False, []), refused
        assert "cannot elect a leader" in refused["msg"]
        assert f"giving up writes that only {a.address}" in refused["remedy"]
        assert [info(it)["master_port"] for it in (b, c)] == [a.port, a.port]

        result = run_printed_recover(refused["remedy"])
        assert result["outcome"] == "switched", result
        a.kill()
        assert_fully_recovered(
            deployment, deployment.process(printed_recover_options(refused["remedy"])[0]["target"]), keys
        )


@pytest.mark.parametrize("confirmation", [{"accept_loss": True}, {"min_sentinels": 2}], ids=str)
def test_accept_loss_or_min_sentinels_lets_recover_replace_frozen_master(confirmation: dict[str, Any]) -> None:
    with deployment_with_default_timers(quorum=3) as deployment:
        a, b, c = deployment.nodes()
        write_keys(deployment, a, "key", [b, c])
        cut_off_first_host(deployment)
        result = recover(deployment, connect_timeout=2, **confirmation)
        assert result["outcome"] == "switched", result


def test_recover_without_quorum_waits_for_crashed_master_to_restart() -> None:
    with deployment_with_default_timers(quorum=3, node_config=APPEND_ONLY) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        deployment.sentinels[0].kill()
        a.kill()
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running)
            a.start()
            result = running.result()
        assert (result["outcome"], result["changed"]) == ("unchanged", False), result
        assert any("gets time to come back (waiting for up to" in line for line in result["progress"]), result
        assert_fully_recovered(deployment, a, keys)


def test_recover_waits_for_slow_master_restart_when_down_after_is_within_timeout() -> None:
    with deployment_with_default_timers(node_config=APPEND_ONLY, down_after_ms=120_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.kill()
        with RunningModule("recover", **module_arguments(deployment, timeout=180)) as running:
            # The length of the outage is the input: more than the 30 s that any restart gets.
            time.sleep(38)
            a.start()
            keys |= write_keys(deployment, a, "afterwards")
            result = running.result()
        assert (result["outcome"], result["held"]) == ("unchanged", []), result
        assert_fully_recovered(deployment, a, keys)


@pytest.mark.parametrize(
    "lines",
    [APPEND_ONLY, ["repl-diskless-sync yes", "repl-diskless-sync-delay 5"]],
    ids=["append-only", "delayed resync"],
)
def test_recover_killed_before_promotion_leaves_replicas_following_old_master(lines: list[str]) -> None:
    with deployment_with_default_timers(node_config=lines, down_after_ms=300_000) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "key", [b, c])
        a.command("SAVE")
        a.kill()
        with (
            CommandFaultProxy([b.address, c.address, *deployment.sentinel_addresses], "NO ONE") as wire,
            RunningModule(
                "recover", **module_arguments(deployment, target=b.address, address_map=wire.address_map)
            ) as running,
        ):
            running.process.communicate(timeout=120)
        assert wire.struck
        assert [info(it)["master_port"] for it in (b, c)] == [a.port, a.port]
        a.start()
        assert_fully_recovered(deployment, a, keys | write_keys(deployment, a, "afterwards", [b, c]))
