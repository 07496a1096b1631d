# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whatever moves a master takes the options of a move."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import Deployment
from lab.releases.records import HOSTS, inventory_for_examples
from lab.runners.playbooks import Workspace

ASKED = {"catch_up_timeout": 5, "promotion": "sentinel", "disconnect_clients": "late"}
SHOW_ARGUMENTS = {"ANSIBLE_INJECT_INVOCATION": "true"}


@pytest.fixture
def deployment() -> Iterator[Deployment]:
    with Deployment(host=HOSTS, down_after_ms=10_000) as started:
        started.ask_every_second()
        yield started


def test_rolling_maintenance_passes_switchover_options_to_drain_and_failback(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    (tmp_path / "tasks.yml").write_text(json.dumps([{"shell": f"cp {tmp_path}/state.json {tmp_path}/drained.json"}]))
    master = deployment.master()
    given = {
        "sentinels": deployment.sentinel_addresses,
        "rolling_hosts": next(
            row.split()[0] for row in inventory_for_examples(workspace).splitlines() if master.host in row
        ),
        "rolling_maintenance_tasks": str(tmp_path / "tasks.yml"),
        "rolling_state_file": str(tmp_path / "state.json"),
        "rolling_give_back": True,
        "rolling_move_timeout": 77,
    }
    run = workspace.run(
        "rolling_maintenance.yml",
        {**given, **ASKED},
        inventory=inventory_for_examples(workspace),
        environment=SHOW_ARGUMENTS,
    )
    assert run.succeeded, run.stdout
    assert deployment.master() is master
    (back,) = (moved for task in run.results("Move the masters") for moved in task.get("results", ()))
    assert back["invocation"]["module_args"].items() >= {**ASKED, "timeout": 77}.items()
    # The module repeats in its failback command the options that it was given.
    (away,) = json.loads((tmp_path / "drained.json").read_text())["moves"]
    assert all(f"{name}={value}" in away["way_back"] for name, value in {**ASKED, "timeout": 77}.items()), away
