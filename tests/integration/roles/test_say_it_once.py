# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a new user reads when something is wrong: the cause, once, and a remedy that works on their nodes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, find_server
from lab.faults.unwritable_config import unwritable_files
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.runners.remedies import follow_remedy, strip_slow_save_warnings
from lab.servers.certificates import make_certificates


def options(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster", **more}


@pytest.fixture(scope="module")
def without_files() -> Iterator[Deployment]:
    """Nodes that are started as `redis-server --include FILE`, and so have no file to rewrite."""
    server = find_server("redis-7.0")
    with Deployment(replace(server, argv=(*server.argv, "--include")), sentinel_server=server) as started:
        started.ask_every_second()
        yield started


def test_remedies_work_on_nodes_without_config_file(without_files: Deployment) -> None:
    def remedies() -> dict[str, str]:
        checks = run_module("health_check", **options(without_files))["checks"]
        return {check["name"]: check["remedy"] for check in checks if check["status"] != "ok"}

    without_files.wait_ready()
    replica = without_files.replicas()[0]
    replica.command("CONFIG", "SET", "maxclients", "500")
    found = remedies()
    follow_remedy(found["takeover_settings"], replica)
    follow_remedy(found["persistence"], *without_files.nodes())
    assert "start-up arguments" in found["persistence"]
    assert remedies().keys() == {"config_file"}


def test_missing_config_files_are_reported_once(without_files: Deployment, workspace: Workspace) -> None:
    without_files.wait_ready()
    run = workspace.run("failover.yml", options(without_files))
    assert run.succeeded, run.stdout
    screen = strip_slow_save_warnings(run.stdout)
    assert screen.count("configuration file") == screen.count("have no configuration file") == 1, run.stdout
    assert sum("no configuration file" in note for note in run.result("Move the master")["notes"]) == 1


def test_avoiding_the_only_host_suggests_a_target_that_works(deployment: Deployment) -> None:
    deployment.wait_ready()
    refused = run_module("failover", **options(deployment, avoid=[deployment.master().host]))
    assert (refused["error"], "fewer hosts" in refused["msg"]) == ("avoid_leaves_nobody", False)
    (target,) = re.findall(r"target=(\S+)", refused["msg"])
    assert run_module("failover", **options(deployment, target=target))["outcome"] == "switched"
    assert deployment.master().address == target


def test_refused_forget_shows_cause_in_last_error_and_error_code_in_summary(
    deployment: Deployment, workspace: Workspace
) -> None:
    """The transcripts have a refusal of each other playbook."""
    deployment.wait_ready()
    run = workspace.run("forget.yml", options(deployment, master_name="mymastr"))
    assert "'mymastr'" in run.message, run.stdout
    assert "outcome   refused (error code master_unknown)" in run.stdout, run.stdout
    assert run.artifacts["redis_ha_forget"]["error"] == "master_unknown"


@pytest.mark.parametrize("playbook", ["precheck", "status"])
def test_passed_checks_are_listed_only_in_verbose_mode(
    deployment: Deployment, workspace: Workspace, playbook: str
) -> None:
    deployment.wait_ready()
    variables = " ".join(f"-e {name}={value}" for name, value in options(deployment).items())
    brief, verbose = (
        workspace.run_typed(f"ansible-playbook redis_ha.sentinel.{playbook} {variables} {flag}", inventory="").stdout
        for flag in ("", "-v")
    )
    assert (" checks passed" in brief, "no_tilt" in brief) == (True, False), brief
    assert re.search(r"ok +\d+ checks: ", verbose), verbose


@pytest.mark.ci
def test_a_sentinel_that_cannot_save_is_reported_once(deployment: Deployment, workspace: Workspace) -> None:
    deployment.wait_ready()
    with unwritable_files(deployment, deployment.sentinels):
        run = workspace.run("failover.yml", options(deployment))
    screen = strip_slow_save_warnings(run.stdout)
    assert run.succeeded, run.stdout
    assert [
        screen.count(f"Sentinel {it} did not confirm that it can save") for it in deployment.sentinel_addresses
    ] == [1, 1, 1], run.stdout
    was_slow = screen.split() != run.stdout.split()
    pointer = "see 2 warnings above" if was_slow else "see 1 warning above"
    assert screen.count("SENTINEL FLUSHCONFIG") == screen.count(pointer) == 1, run.stdout


@pytest.mark.ci
def test_plaintext_connection_to_tls_servers_fails_listing_all_needed_tls_options(
    workspace: Workspace, tmp_path: Path
) -> None:
    made = make_certificates(tmp_path)
    needed = {
        "tls": True,
        "ca_certs": made.ca,
        "client_cert_file": made.client.cert,
        "client_key_file": made.client.key,
    }
    with Deployment("redis-7.0", tls=made) as deployment:
        message = workspace.run("redis_ha.sentinel.status", options(deployment)).message
        assert not re.search("Start it|address_map|delegate_to", message), message
        given = {name: str(value) for name, value in needed.items() if name in message}
        assert run_module("failover", check_mode=True, **options(deployment, **given))["outcome"] == "planned"
        of_nodes = run_module(
            "failover", check_mode=True, **options(deployment, **{**given, "tls": False}, sentinel_tls=True)
        )
    assert of_nodes["remedy"].startswith(message[message.index("Set tls=true") :]), of_nodes["msg"]
