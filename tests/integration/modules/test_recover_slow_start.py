# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A master that is started as `status` advises keeps its writes, however long it loads."""

from __future__ import annotations

import re

import pytest

from lab import Deployment
from lab.faults.broken_deployments import write_keys
from lab.faults.node_faults import fill_with_keys, finish_loading, restart_and_load_slowly
from lab.faults.outages import (
    assert_fully_recovered,
    deployment_with_default_timers,
    master_status,
    module_arguments,
    recover,
    run_printed_recover,
    stop,
    wait_until_module_polls,
    wait_until_sentinels_cannot_reach_master,
)
from lab.runners.modules import RunningModule
from lab.servers.files import edit_config_file
from lab.servers.queries import NAME, info, keys_of

SNAPSHOTS = {"node_config": ["save 3600 1", "rdbcompression no"], "down_after_ms": 300_000}


def start_master_last(deployment: Deployment) -> set[str]:
    """All nodes shut down and return, the master last. It is started as advised, and loads. Return its keys."""
    a, b, c = deployment.nodes()
    fill_with_keys(deployment)
    stop(b, c)
    write_keys(deployment, a, "last", count=200)
    keys = keys_of(a)
    a.stop()
    b.start()
    c.start()
    wait_until_sentinels_cannot_reach_master(deployment)
    edit_config_file(a, add=re.findall(r"`([^`]+)`", master_status(deployment)["state"]["remedy"]))
    restart_and_load_slowly(deployment, a)
    return keys


def let_sentinel_try_failover(deployment: Deployment) -> None:
    """Only one Sentinel sees the master down, so that the vote cannot be tied."""
    leader = deployment.sentinels[0]
    leader.command("SENTINEL", "SET", NAME, "quorum", 1, "down-after-milliseconds", 3000)
    deployment.wait_for(lambda: re.search("no-good-slave|promoted-slave", leader.log_text()), 90, "the attempt")
    assert [info(node)["role"] for node in deployment.nodes()] == ["slave"] * 3


@pytest.mark.parametrize("spec", ["redis-7.0", "valkey-9.1"])
def test_recover_keeps_stale_replicas_from_promotion_while_master_loads(spec: str) -> None:
    with deployment_with_default_timers(spec, **SNAPSHOTS) as deployment:
        a, keys = deployment.nodes()[0], start_master_last(deployment)
        with RunningModule("recover", **module_arguments(deployment)) as running:
            wait_until_module_polls(deployment, running, polls=12)
            let_sentinel_try_failover(deployment)
            finish_loading(a)
            result = running.result()
        assert (result["outcome"], result["discarded"]) == ("switched", []), result
        assert_fully_recovered(deployment, a, keys)


@pytest.mark.ci
def test_stale_replicas_stay_held_when_loading_outlasts_timeout() -> None:
    with deployment_with_default_timers("redis-7.0", **SNAPSHOTS) as deployment:
        a, keys = deployment.nodes()[0], start_master_last(deployment)
        refused = recover(deployment, timeout=5)
        assert refused["msg"].startswith("Sentinel can promote no replica"), refused
        let_sentinel_try_failover(deployment)
        finish_loading(a)
        assert len(recover(deployment, _plan_only=True)["held"]) == 3, "an approval may take long"
        result = run_printed_recover(refused["msg"])
        assert result["outcome"] == "switched", result
        assert_fully_recovered(deployment, a, keys)
