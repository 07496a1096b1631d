# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The role `precheck` and its playbook name all that is wrong at once, with what to do, and change nothing."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, Process
from lab.runners.playbooks import Workspace

PROJECT = Path(__file__).parent / "project"


def answers(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"sentinels": ",".join(deployment.sentinel_addresses), "master_name": "mymaster", **more}


def test_precheck_passes_healthy_deployment_and_exports_expected_master(
    deployment: Deployment, workspace: Workspace
) -> None:
    run = workspace.run("precheck.yml", answers(deployment))
    assert run.succeeded, run.stdout
    assert run.artifacts == {
        "expected_master": deployment.master().address,
        "redis_ha_precheck": {
            "master_name": "mymaster",
            "healthy": True,
            "master": deployment.master().address,
            "failed": [],
            "waived": [],
            "warnings": ["persistence"],
        },
    }
    assert "changed=0 " in run.stdout


def test_precheck_works_in_check_mode_despite_broken_inventory_python_interpreter(
    deployment: Deployment, workspace: Workspace
) -> None:
    inventory = (
        "localhost ansible_connection=local ansible_python_interpreter=/nonexistent/python "
        f"redis_ha_sentinels={deployment.sentinel_addresses[0]} redis_ha_master_name=mymaster\n"
    )
    run = workspace.run("precheck.yml", {}, project=PROJECT, inventory=inventory, check=True)
    assert run.succeeded, run.stdout
    assert run.result("Run the pre-check of")["healthy"]


@pytest.fixture
def broken(deployment: Deployment, seen_down: Callable[[Deployment, Process], bool]) -> Iterator[Deployment]:
    """One Sentinel and one replica are down, and the others know it."""
    sentinel, replica = deployment.sentinels[2], deployment.replicas()[0]
    sentinel.kill()
    replica.kill()
    deployment.wait_for(lambda: seen_down(deployment, replica), 20, "Sentinel to see the replica down")
    yield deployment
    sentinel.start()
    replica.start()
    deployment.wait_ready()


def test_precheck_reports_all_failures_at_once_and_accepts_waivers_by_name(
    broken: Deployment, workspace: Workspace
) -> None:
    wanted = answers(broken, precheck_min_fit_replicas=2, precheck_patience=0)
    refused = workspace.run("precheck.yml", wanted)
    assert refused.status == "failed"
    told = " ".join(refused.message.split())
    assert told.startswith("mymaster is not ready for a switchover: 2 of ")
    assert (
        f"FAILED sentinels_reachable: 2 of the 3 known Sentinels answer, 3 are required; Sentinel {broken.sentinels[2].address}"
        in told
    )
    assert "FAILED fit_replicas: 1 of 2 replicas is eligible, 2 are required" in told
    assert told.count("What to do: ") == 2
    assert refused.artifacts["redis_ha_precheck"]["failed"] == ["sentinels_reachable", "fit_replicas"]

    names = "sentinels_reachable, fit_replicas,no_tilt"
    waived = workspace.run("precheck.yml", {**wanted, "precheck_waivers": names})
    assert waived.succeeded, waived.stdout
    shown = waived.result("Show the result of the pre-check")["msg"]
    assert [line.split()[1] for line in shown if line.startswith("waived ")] == [
        "sentinels_reachable:",
        "fit_replicas:",
    ]
    assert "note     unused waivers: no_tilt" in shown
    assert waived.artifacts["redis_ha_precheck"]["waived"] == ["sentinels_reachable", "fit_replicas"]
