# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbook `drain` shows the plan, moves the masters, looks again, and hands the result on."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.state_file import Record

from bench.light_writers import LightWriters
from lab import Deployment
from lab.faults.command_proxy import CommandFaultProxy
from lab.runners.playbooks import Workspace

A, B = "127.0.0.2", "127.0.0.3"
NAMES = ("cache-0", "cache-1")


@pytest.fixture(scope="module")
def two_hosts() -> Iterator[Deployment]:
    with Deployment("redis-7.0", masters=NAMES, replicas=1, sentinels=3, host=(A, B)) as running:
        yield running


def test_drain_playbook_plans_in_check_mode_then_switches_masters_and_exports_result(
    two_hosts: Deployment, workspace: Workspace
) -> None:
    answers = {"sentinels": ",".join(two_hosts.sentinel_addresses), "drain_hosts": A}
    old = {name: two_hosts.master(name).address for name in NAMES}
    planned = workspace.run("drain.yml", answers, check=True)
    assert planned.succeeded, planned.stdout
    assert planned.artifacts["redis_ha_drain"]["counts"] == {"planned": 2}
    assert {name: two_hosts.master(name).address for name in NAMES} == old

    moved = workspace.run("drain.yml", answers)
    assert moved.succeeded, moved.stdout
    new = {name: two_hosts.master(name).address for name in NAMES}
    assert {address.rpartition(":")[0] for address in new.values()} == {B}
    artifact = dict(moved.artifacts["redis_ha_drain"])
    assert all(address in artifact["way_back"] for address in old.values())
    assert artifact["report_files"].keys() == {"html", "markdown"}
    del artifact["way_back"], artifact["report_files"]
    assert artifact == {
        "changed": True,
        "counts": {"switched": 2},
        "left": [],
        "not_asked_for": [],
        "error": None,
        "moved": {name: {"old_master": old[name], "new_master": new[name]} for name in NAMES},
    }
    assert "nothing lost" in moved.stdout
    kinds = [event["event"] for event in moved.events]
    told = [
        place for place, event in enumerate(moved.events) if re.search(r"s  [12] of 2 .* nothing lost", event["stdout"])
    ]
    assert [kinds[place] for place in told[:2]] == ["verbose", "verbose"], "each was shown when it had ended"


def test_drain_playbook_fails_when_masters_remain_on_host(two_hosts: Deployment, workspace: Workspace) -> None:
    run = workspace.run("drain.yml", {"sentinels": two_hosts.sentinel_addresses[0], "drain_hosts": f"{A},{B}"})
    assert run.status == "failed"
    assert "refused" in run.message
    assert "is on a host to avoid" in run.message
    before_the_error = run.stdout.rpartition("TASK [")[0]
    assert before_the_error.count("Drain fewer hosts") == run.message.count("Drain fewer hosts") == len(NAMES)
    assert run.artifacts["redis_ha_drain"]["left"] == list(NAMES)


END = """\
- name: End a maintenance
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Give back
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: redis_ha_end
"""


def test_rolling_maintenance_exports_result_even_when_failback_fails(
    two_hosts: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    state = Record(
        hosts=("redis-1",), done=("redis-1",), masters={"gone": f"{A}:6379"}, began_at="then", ended_at="now"
    )
    (tmp_path / "state.json").write_text(json.dumps(state.as_result()))
    (tmp_path / "end.yml").write_text(END)
    given = {
        "redis_ha_sentinels": two_hosts.sentinel_addresses[0],
        "rolling_state_file": str(tmp_path / "state.json"),
        "rolling_give_back": True,
    }
    run = workspace.run("end.yml", given, project=tmp_path)
    assert run.message == "No reachable Sentinel knows a master called gone. No master was moved back."
    assert run.artifacts["redis_ha_rolling"]["done"] == ["redis-1"]
    assert run.artifacts["redis_ha_move_back"] == {}


@pytest.mark.timed
def test_rerun_finishes_drain_killed_at_promotion_without_losing_writes(
    two_hosts: Deployment, workspace: Workspace
) -> None:
    """The module is killed at the first promotion, before the other Sentinels have been told. That is the worst moment."""
    host = two_hosts.master(NAMES[0]).host
    answers = {"sentinels": ",".join(two_hosts.sentinel_addresses), "drain_hosts": host}
    with LightWriters(two_hosts.sentinel_addresses, NAMES, pause_ms=20.0) as writers:
        with CommandFaultProxy(two_hosts.addresses, "REPLICAOF NO ONE", delivered=True) as wire:
            killed = workspace.run("drain.yml", {**answers, "redis_ha_address_map": wire.address_map})
        assert killed.status == "failed"
        assert killed.message.endswith(
            "Run it again to finish any half-done switchover, and to move the other masters."
        )
        assert wire.struck, "it was killed there"
        again = workspace.run("drain.yml", answers)
        written = writers.end()
    assert again.succeeded, again.stdout
    assert host not in {two_hosts.master(name).host for name in NAMES}
    for name in NAMES:
        with two_hosts.master(name).client() as client:
            assert written[name].lost(client) == 0
