# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The command of docs/guides/drill.md freezes the master through systemd and sudo, and times each part of Sentinel's failover."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.drill import PARTS as DRILL_PARTS

from lab.hosts.layouts import OWN_UNITS
from lab.hosts.site import Site
from lab.runners.manual_pages import documented_command
from lab.runners.playbooks import PlaybookRun

PARTS = ("detected", "agreed", "elected", "promoted", "named", "followed")
DOWN_AFTER_MS = 3000


def plan_warnings(run: PlaybookRun) -> list[str]:
    return [line for line in run.result("Show the plan")["msg"] if line.startswith("warning")]


@pytest.mark.ci
def test_drill_times_each_sentinel_failover_phase_and_fails_back(workspace):
    with Site(workspace, sentinel_config=[f"sentinel down-after-milliseconds mymaster {DOWN_AFTER_MS}"]) as site:
        old = f"{site.a.address}:6379"
        names = {f"{host.address}:6379": host.name for host in site.hosts}
        command = site.with_own_addresses(documented_command("ansible-playbook redis_ha.sentinel.drill"))
        assert f"expected_master={old}" in shlex.split(command)
        before = site.processes()

        run = site.run_typed(f"{command} -e postcheck_poll_interval=0.5")

        assert run.succeeded, run.stdout
        assert not plan_warnings(run)
        assert run.result("Try a harmless command")["facts"]["systemd"]
        assert site.master() is site.a
        site.wait_until_healthy()
        assert site.processes()["redis-a", 6379].started_s == before["redis-a", 6379].started_s

    found = run.artifacts["redis_ha_drill"]
    assert (found["proven"], found["given_back"], found["error"]) == (True, True, None)
    assert found["old_master"] == old != found["new_master"]
    times_ms = [found["figures_ms"][part] for part in PARTS]
    assert times_ms == sorted(times_ms), "the parts are in the order in which Sentinel takes them"
    # Sentinel pings the master once a second, and calls it down when it has not answered for down-after-milliseconds.
    assert times_ms[0] >= DOWN_AFTER_MS - 1000
    assert found["write_gap_ms"] == found["figures_ms"]["named"]
    assert found["planned"]["what"] == "the move back"
    assert found["planned"]["write_gap_ms"] < found["write_gap_ms"]
    said = run.result("Write the report and the history")["msg"]
    assert said[0] == f"mymaster: Sentinel moved the master by itself from {old} to {found['new_master']}"
    assert any("for comparison, the move back: write pause" in line for line in said)
    page = Path(found["report_files"]["html"]).read_text()
    new = f"{found['new_master']} ({names[found['new_master']]})"
    assert f"Sentinel moved mymaster by itself from {old} (redis-a) to {new}." in page
    rows = re.findall(
        r'<td>([^<]+)</td><td class="number" [^>]+>([^<]+)</td><td class="number" [^>]+>([^<]+)</td>', page
    )
    assert [label for label, *_figures in rows[:3]] == [text for _part, text in DRILL_PARTS[:3]]
    assert [planned for _label, _automatic, planned in rows[:3]] == ["none is needed"] * 3
    assert all(planned.endswith(" ms") for _label, _automatic, planned in rows[3:]), rows


def test_drill_names_the_masters_own_unit_and_the_printed_values_work(workspace):
    config = [f"sentinel down-after-milliseconds mymaster {DOWN_AFTER_MS}"]
    with Site(workspace, OWN_UNITS, sentinel_config=config) as site:
        command = documented_command("ansible-playbook redis_ha.sentinel.drill")

        failed = site.run_typed(f"{command} -e drill_stop_timeout=2")
        (warning,) = plan_warnings(failed)
        assert "On redis-a, the unit redis-server is not running. The master runs in the unit store" in warning
        values = warning.partition("so set: ")[2]
        assert failed.artifacts["redis_ha_drill"]["error"] == "master_not_stopped"
        assert failed.message.endswith(values)
        assert "may still be stopped" not in failed.message

        site.a.run("echo 'port 6390' >>/etc/redis/redis.conf; systemctl start redis-server")
        refused = site.run_typed(command)
        assert refused.message.startswith("The drill would disrupt the wrong server."), refused.stdout
        assert not refused.artifacts["redis_ha_drill"]["changed"]
        (warning,) = plan_warnings(refused)
        assert "the unit redis-server runs another server than the master" in warning
        assert warning.endswith(values)
        assert values in refused.stdout, "the screen shows them ready to paste"

        run = site.run_typed(f"{command} {values} -e postcheck_poll_interval=0.5")
        assert run.succeeded, run.stdout
        assert not plan_warnings(run)
        assert (run.artifacts["redis_ha_drill"]["proven"], site.master()) == (True, site.a)
