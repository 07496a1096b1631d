# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps and hooks of docs/guides/deployments.md keep applications writing during a rolling maintenance."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.runners.manual_pages import code_blocks
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.sites.host_maintenance import RESTART, DowntimeTracker, Restarter, shorten_sentinel_info_period

pytestmark = pytest.mark.timeout(1200)
PAGE = "docs/guides/deployments.md"
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


def roll(workspace: Workspace, folder: Path, check: bool = False, **given: Any) -> PlaybookRun:
    inventory = "".join(
        f"redis-{number} ansible_host={host} ansible_connection=local ansible_python_interpreter={workspace.python}\n"
        for number, host in enumerate(HOSTS, 1)
    )
    given |= {"rolling_state_file": str(folder / "state.json"), "rolling_poll_interval": 0.5}
    return workspace.run(
        "rolling_maintenance.yml", given, project=CHECKOUT / "playbooks", inventory=inventory, check=check
    )


def test_documented_min_replicas_steps_keep_single_replica_master_writable(
    workspace: Workspace, tmp_path: Path
) -> None:
    lower, restore = re.findall(
        r"both nodes `(CONFIG SET [^`]+)` and `(CONFIG REWRITE)`", (CHECKOUT / PAGE).read_text()
    )
    with (
        Deployment(host=HOSTS, replicas=1, node_config=["min-replicas-to-write 1"]) as pair,
        DowntimeTracker(pair) as away,
        Restarter(pair, away) as restarter,
    ):

        def send(commands: tuple[str, ...]) -> None:
            for node in pair.nodes():
                for command in commands:
                    node.command(*command.split())

        shorten_sentinel_info_period(pair.sentinels)
        given = {"sentinels": pair.sentinel_addresses, "rolling_min_replicas": 0, "rolling_hosts": "redis-1"}
        given |= {"rolling_maintenance_tasks": str(RESTART), "restarter": restarter.url}
        planned = roll(workspace, tmp_path, check=True, **given)
        assert not planned.succeeded, planned.stdout
        assert "mymaster would refuse writes while a node is down, because fewer replicas" in planned.message

        send(lower)
        done = roll(workspace, tmp_path, **given)
        assert done.succeeded, done.stdout
        assert "min-replicas-to-write" not in done.stdout
        (replica,) = pair.replicas()
        replica.stop()
        assert pair.master().command("SET", "alone", 1)
        replica.start()
        send(restore)
        assert all("min-replicas-to-write 1" in node.config_path.read_text() for node in pair.nodes())


def test_documented_hooks_drain_master_monitored_by_separate_sentinel_group(
    workspace: Workspace, tmp_path: Path
) -> None:
    hooks = {}
    for block in (it for it in code_blocks() if it.page == PAGE):
        file, variable = re.findall(r"^# (\S+), as (\w+)", block.text)[0]
        (tmp_path / file).write_text(block.text)
        hooks[variable] = str(tmp_path / file)
    with (
        Deployment(host=HOSTS) as ours,
        Deployment(host=HOSTS, masters=("other",)) as other,
        DowntimeTracker(other) as away,
        Restarter(other, away) as restarter,
    ):
        shorten_sentinel_info_period([*ours.sentinels, *other.sentinels])
        first = other.master()
        given = {"rolling_hosts": "redis-1", "rolling_maintenance_tasks": str(RESTART), "restarter": restarter.url}
        both = roll(workspace, tmp_path, sentinels=ours.sentinel_addresses + other.sentinel_addresses, **given)
        assert f"drain that host once with each set ({PAGE}#several-masters)" in both.message

        run = roll(
            workspace,
            tmp_path,
            sentinels=ours.sentinel_addresses,
            other_sentinels=other.sentinel_addresses,
            **given,
            **hooks,
        )
        assert run.succeeded, run.stdout
        assert restarter.started_with[first] == other.master().port, "it was a replica when its host went down"
        assert first.command("INFO", "replication")["master_link_status"] == "up"
