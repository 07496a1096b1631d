# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A drain that is killed, and a failback that fails. test_window.py has the drain that succeeds."""

from __future__ import annotations

import json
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
    # The plan, which this play leaves out, always stores them.
    stored = {**state.as_result(), "sentinels": list(two_hosts.sentinel_addresses)}
    (tmp_path / "state.json").write_text(json.dumps(stored))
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
