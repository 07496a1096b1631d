# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbook `status` and its module, and the short answers, as a person at a terminal gets them."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.limits import MAX_REPLICAS

from lab import Deployment
from lab.faults import broken_deployments
from lab.runners.ad_hoc import ad_hoc_command, read_results
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.servers.ports import PortReservation
from lab.servers.queries import keys_of, reported_master

NAMES = ("cache", "queue", "{{7*7}}")


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    with Deployment(masters=NAMES, replicas=2) as running:
        yield running


def typed(*command: str) -> tuple[int, str]:
    """The exit status of a command, and all that it has printed."""
    with Workspace() as workspace:
        ran = subprocess.run(
            command,
            env={**os.environ, **workspace.environment()},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=800,
            check=False,
        )
    return ran.returncode, ran.stdout


def playbook(deployment: Deployment, name: str, more: str) -> tuple[int, str]:
    given = f"sentinels={deployment.sentinel_addresses[0]} {more}"
    return typed("ansible-playbook", f"redis_ha.sentinel.{name}", "-e", given)


def row_of(output: str, name: str) -> list[str]:
    (line,) = re.findall(rf"^{re.escape(name)}  .*", output, re.MULTILINE)
    return re.split("  +", line)


@pytest.mark.smoke
def test_status_prints_one_row_per_healthy_master(deployment: Deployment) -> None:
    code, output = playbook(deployment, "status", "fail_on=warning")
    assert code == 0, output
    for name in NAMES:
        _name, master, in_sync, _lag, sentinels, promoted, status = row_of(output, name)
        assert (master, in_sync, sentinels, status) == (deployment.master(name).address, "2 of 2", "3 of 3", "ok")
        assert promoted in [replica.address for replica in deployment.replicas(name)]
    assert len(output.splitlines()) <= len(NAMES) + 25, output


def test_status_prints_one_working_recover_command_for_dead_master():
    with broken_deployments.deployment_with_passive_sentinels() as sick, Workspace() as workspace:
        state = broken_deployments.master_and_two_sentinels_are_dead(sick)
        sentinels = ",".join(sick.sentinel_addresses)
        sick.wait_for(
            lambda: (
                "recover" in run_module("status_info", sentinels=sentinels)["masters"]["mymaster"]["state"]["remedy"]
            ),
            30,
            "the master to count as dead",
        )
        _code, output = workspace.type(f"ansible-playbook redis_ha.sentinel.status -e sentinels={sentinels}")
        (line,) = [it for it in output.splitlines() if "redis_ha.sentinel.recover" in it]
        code, output = workspace.type(line)
        assert code == 2, "a minority of Sentinels needs accept_loss, which only recover itself offers"
        (offer,) = [row for row in output.splitlines() if row.lstrip().startswith("ansible-playbook")]
        code, output = workspace.type(offer)
        assert code == 0, output
        assert reported_master(sick.sentinels[0]) == state.master.address
        assert keys_of(state.master) == state.keys


def test_status_with_master_name_shows_details_of_only_that_master(deployment: Deployment) -> None:
    code, output = playbook(deployment, "status", "master_name=queue")
    assert code == 0, output
    assert all(process.address in output for process in (*deployment.nodes("queue"), *deployment.sentinels))
    assert f"would be promoted: {row_of(output, 'queue')[5]}; the write pause would be about" in output
    assert "cache" not in output


def test_status_agrees_with_health_check_and_dry_run_and_honors_fail_on(deployment: Deployment) -> None:
    ask = {"sentinels": deployment.sentinel_addresses}
    # Only a login that is tried shows this fault.
    deployment.master("queue").command("CONFIG", "SET", "masterauth", "wrong-password")
    deployment.replicas("cache")[0].command("CONFIG", "SET", "replica-read-only", "no")
    try:
        found = run_module("status_info", **ask)
        assert not found.get("failed"), found
        assert [found["masters"][name]["status"] for name in NAMES] == ["warning", "critical", "ok"]
        assert [bool(found["masters"][name]["details"]) for name in NAMES] == [True, True, False]
        for name, row in found["masters"].items():
            checks = run_module("health_check", **ask, master_name=name, patience=0, brief=True)["checks"]
            # status_info has no waivers, so it leaves out what the operator may have chosen on purpose.
            expected = [it["name"] for it in checks if it["name"] not in ("persistence", "sentinel_placement")]
            assert sorted(it["name"] for it in row["findings"]) == sorted(expected)
            plan = run_module("failover", **ask, master_name=name, check_mode=True)
            promoted = "{host}:{port}".format(**plan["new_master"]) if plan["outcome"] == "planned" else None
            assert row["would_promote"] == promoted
        failed = [
            run_module("status_info", **ask, master_name="cache", fail_on=level).get("error")
            for level in ("critical", "warning")
        ]
        assert failed == [None, "not_well"]
        code, output = playbook(deployment, "status", "fail_on=critical")
        assert code == 2, output
        assert row_of(output, "queue")[5] == "-"
        assert output.index("What to do: ") < output.index("Export the result") < output.index("3 masters: 1 critical")
    finally:
        deployment.master("queue").command("CONFIG", "SET", "masterauth", "")
        deployment.replicas("cache")[0].command("CONFIG", "SET", "replica-read-only", "yes")


def test_fail_on_is_rejected_with_invalid_value(deployment: Deployment) -> None:
    code, output = playbook(deployment, "status", "fail_on=critcal")
    assert (code, "must be one of: never, critical, warning" in output) == (2, True), output


def test_brief_switchover_output_fits_in_30_lines(deployment: Deployment) -> None:
    old = deployment.master("cache").address
    options = {"sentinels": deployment.sentinel_addresses, "master_name": "cache", "brief": True}
    code, output = typed(*ad_hoc_command("failover", options))
    assert code == 0, output
    (result,) = read_results(output)
    assert result["msg"].startswith(
        f"cache was moved from {old} to {deployment.master('cache').address}; writes paused"
    )
    assert result["msg"].endswith("; no write was lost.")
    assert not {"timeline", "plan"} & set(result)
    # On a slow machine a line says every few seconds that the run goes on.
    assert len([line for line in output.splitlines() if not re.search("still waiting|at work", line)]) <= 30, output
    deployment.wait_ready()


def test_awx_status_job_fails_on_dead_master_and_still_exports_artifacts() -> None:
    # Sentinel waits for so long that it leaves the dead master where it is.
    with Workspace() as workspace, Deployment(replicas=1, sentinels=1, down_after_ms=600000) as small:
        master = small.master()
        master.kill()
        small.wait_for(
            lambda: (
                run_module("status_info", sentinels=small.sentinel_addresses)["masters"]["mymaster"]["state"]["name"]
                == "master_dead"
            ),
            60,
            "the master to count as dead",
        )
        run = workspace.run(
            "status.yml", {"sentinels": small.sentinel_addresses, "fail_on": "critical", "awx_job_id": 7}
        )
    assert run.status == "failed"
    assert f"{master.address}  cannot be queried" in run.stdout
    assert "mymaster: In AWX, launch the workflow Sentinel recovery." in run.stdout
    assert "link up" not in run.stdout
    exported = dict(run.artifacts["redis_ha_status"])
    assert master.address in exported.pop("headline")
    assert exported == {
        "masters": {"mymaster": master.address},
        "healthy": [],
        "unhealthy": ["mymaster"],
    }


def test_failover_health_check_and_status_refuse_too_many_replicas() -> None:
    with PortReservation() as ports, Deployment(replicas=1, sentinels=1) as small:
        (sentinel,) = small.sentinels
        sentinel.stop()
        with sentinel.config_path.open("a") as file:
            file.writelines(
                f"sentinel known-replica mymaster 127.0.0.1 {ports.take()}\n" for _each in range(MAX_REPLICAS)
            )
        sentinel.start()
        named = {"master_name": "mymaster"}
        for name, options in (("failover", named), ("health_check", named), ("status_info", {})):
            result = run_module(name, sentinels=small.sentinel_addresses, **options)
            assert (result["error"], result["changed"]) == ("too_many_servers", False), result
            assert f"{MAX_REPLICAS + 1} replicas are listed for mymaster" in result["msg"]
