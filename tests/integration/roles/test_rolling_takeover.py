# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rolling maintenance with replicas that cannot take over, and with Sentinels outside the inventory."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from lab import Deployment
from lab.releases.records import HOSTS, inventory_for_examples
from lab.runners.modules import run_module
from lab.servers.replica_priority import priority
from lab.sites.host_maintenance import shorten_sentinel_info_period

pytestmark = pytest.mark.timeout(1500)
TOO_SMALL, ENOUGH = 2_000_000, 200_000_000


@pytest.fixture
def three():
    with Deployment(host=HOSTS, down_after_ms=30_000) as started:
        shorten_sentinel_info_period(started.sentinels)
        started.master().command("SETRANGE", "data", 2 * TOO_SMALL, "x")
        started.wait_for(lambda: all(it.command("DBSIZE") for it in started.nodes()), 60, "the data to replicate")
        yield started


@pytest.fixture
def roll(workspace, tmp_path):
    """A function that runs a maintenance which sets maxmemory."""

    def run(deployment, maxmemory, **more):
        connect = "exec 3<>/dev/tcp/{{ inventory_hostname }}/{{ node_ports[inventory_hostname] }}"
        task = {"raw": f"bash -c '{connect}; echo CONFIG SET maxmemory {maxmemory} >&3; head -n 1 <&3'"}
        (tmp_path / "set.yml").write_text(json.dumps([task]))
        given = {
            "sentinels": deployment.sentinel_addresses,
            "rolling_maintenance_tasks": str(tmp_path / "set.yml"),
            "rolling_state_file": str(tmp_path / "state.json"),
            "node_ports": {node.host: node.port for node in deployment.nodes()},
            "ansible_become": False,
        }
        return workspace.run("rolling_maintenance.yml", {**given, **more}, inventory=inventory_for_examples(workspace))

    return run


def limits(deployment):
    return [node.command("INFO")["maxmemory"] for node in deployment.nodes()]


def cordoned(deployment):
    return [priority(node) > 100 for node in deployment.nodes()]


@pytest.mark.parametrize("phase", ["before", "after"])
def test_one_run_for_many_masters_finds_what_health_check_finds_for_each(phase):
    def findings(result):
        blockers = [(it["address"], it["error"]) for it in result.get("promotion_blockers", ())]
        checks = [(it["name"], it["status"]) for it in result.get("checks", ())]
        return (checks, blockers, result["snapshot"]["master"]) if checks else result["msg"].partition(". ")[0]

    with Deployment(masters=("well", "small", "dead"), down_after_ms=120_000) as fleet:
        fleet.master("small").command("SETRANGE", "data", 2 * TOO_SMALL, "x")
        small = fleet.replicas("small")[0]
        fleet.wait_for(lambda: all(it.command("DBSIZE") for it in fleet.nodes("small")), 60, "the data to replicate")
        small.command("CONFIG", "SET", "maxmemory", TOO_SMALL)
        fleet.replicas("dead")[0].kill()
        names, given = [*fleet.master_names, "unknown"], {"sentinels": fleet.sentinel_addresses}
        each = [findings(run_module("health_check", **given, master_name=it, phase=phase)) for it in names]
        many = run_module("status_info", **given, _health={"master_names": names, "phase": phase, "patience_s": 3})
    assert list(map(findings, many["health"])) == each
    assert (each[1][1], each[2][0] != each[0][0]) == ([(small.address, "target_too_small")], True)


def test_rollout_of_too_low_maxmemory_stops_after_first_replica_until_it_is_corrected(three, roll):
    for _attempt in range(2):
        stopped = roll(three, TOO_SMALL)
        assert (stopped.status, limits(three)) == ("failed", [0, TOO_SMALL, 0]), stopped.stdout
        assert stopped.artifacts["redis_ha_rolling"]["stage"] == "takeover"
        assert f"its maxmemory is {TOO_SMALL} bytes" in stopped.message
        assert cordoned(three) == [False, True, False]
    corrected = roll(three, ENOUGH)
    assert (corrected.succeeded, limits(three)) == (True, [ENOUGH] * 3), corrected.stdout
    assert cordoned(three) == [False] * 3


def test_corrected_rerun_repairs_too_low_maxmemory_on_all_replicas(three, roll):
    waived = roll(three, TOO_SMALL, waivers="fit_replicas")
    assert (waived.status, limits(three)) == ("failed", [0, TOO_SMALL, TOO_SMALL]), waived.stdout
    assert "Warning: a replica of mymaster cannot take over" in waived.stdout
    corrected = roll(three, ENOUGH)
    assert (corrected.succeeded, limits(three)) == (True, [ENOUGH] * 3), corrected.stdout
    assert three.master().command("DBSIZE") == 1


class SentinelsApart(Deployment):
    """A deployment whose Sentinels are on the hosts after those of the nodes."""

    def _new_place(self, name, index, offset):
        place = super()._new_place(name, index, offset)
        return place if name else replace(place, host=self._hosts[len(HOSTS) + index])


def test_a_dead_sentinel_outside_the_inventory_only_causes_a_warning(roll):
    with SentinelsApart(host=(*HOSTS, "127.0.0.5", "127.0.0.6", "127.0.0.7"), down_after_ms=30_000) as apart:
        shorten_sentinel_info_period(apart.sentinels)
        apart.sentinels[2].stop()
        run = roll(apart, ENOUGH, min_sentinels=2, rolling_hosts=HOSTS[0])
        assert (run.succeeded, limits(apart)) == (True, [ENOUGH, 0, 0]), run.stdout
        assert "Warning: a Sentinel is unreachable" in run.stdout
