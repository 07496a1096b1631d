# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The workflow for many deployments runs the plan that was approved, in job slices."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import pytest

from lab import Deployment, Process
from lab.awx.jobs import Workflow
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace

HOSTS = ("127.0.0.2", "127.0.0.3")
QUICK = "[all:vars]\nfailover_precheck=false\nfailover_postcheck=false\nreport_name=window\n"
"""All slices get one name for their reports, as they do when they start in the same second."""

pytestmark = pytest.mark.timeout(1800)
Fleet = Mapping[str, Deployment]


@pytest.fixture(scope="module")
def fleet() -> Iterator[Fleet]:
    options = {"replicas": 1, "sentinels": 2, "down_after_ms": 10_000, "host": HOSTS}
    with Deployment(**options) as shop, Deployment(**options) as mail:
        shop.ask_every_second()
        mail.ask_every_second()
        yield {"shop": shop, "mail": mail}


def inventory(fleet: Fleet, *names: str) -> str:
    rows = (
        f"{name} redis_ha_sentinels={fleet[name].sentinel_addresses[0]} redis_ha_master_name=mymaster\n"
        for name in names
    )
    return f"[deployments]\n{''.join(rows)}{QUICK}"


def move(deployment: Deployment, target: Process) -> None:
    """Move the master, as somebody does while an approval waits."""
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "target": target.address}
    deployment.wait_for(lambda: not run_module("failover", **asked).get("failed"), 60, "the switchover")
    deployment.wait_ready()


def test_job_slices_report_separately_and_refuse_only_master_changed_since_plan(
    fleet: Fleet, workspace: Workspace
) -> None:
    planned = {name: deployment.replicas()[0] for name, deployment in fleet.items()}
    workflow = Workflow("Sentinel deployments", workspace, {}, fleet_role="failover", not_after="2h")
    (plan,) = workflow.run("plan", inventory(fleet, "shop", "mail"))
    assert plan.succeeded, plan.stdout
    move(fleet["mail"], planned["mail"])

    shop, mail = workflow.run("act", inventory(fleet, "shop"), inventory(fleet, "mail"))
    assert (shop.status, mail.status) == ("successful", "failed"), shop.stdout + mail.stdout
    assert {name: deployment.master() for name, deployment in fleet.items()} == planned
    for job, name in ((4713, "shop"), (4714, "mail")):
        assert name in (workspace.reports / f"window-job{job}.md").read_text()

    (report,) = workflow.run("report", inventory(fleet, "shop", "mail"))
    assert report.message.startswith("2 deployments, 2 masters: 1 switched, 1 refused. Failed: mail.")


def test_drain_does_not_switch_master_missing_from_approved_plan(fleet: Fleet, workspace: Workspace) -> None:
    """shop's master is on the host when the plan is made. mail's arrives afterwards."""
    nodes = {name: {node.host: node for node in deployment.nodes()} for name, deployment in fleet.items()}
    left, other = HOSTS
    move(fleet["shop"], nodes["shop"][left])
    move(fleet["mail"], nodes["mail"][other])
    workflow = Workflow("Sentinel deployments", workspace, {}, fleet_role="drain", drain_hosts=left)
    (plan,) = workflow.run("plan", inventory(fleet, "shop", "mail"))
    assert plan.succeeded, plan.stdout
    move(fleet["mail"], nodes["mail"][left])

    (act,) = workflow.run("act", inventory(fleet, "shop", "mail"))
    assert (fleet["shop"].master().host, fleet["mail"].master().host) == (other, left), act.stdout
    assert "approved plan" in act.artifacts["redis_ha_fleet_of_mail"]["failure"]
