# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whole maintenances as their operator sees them: to the end, to a failure, and cut short by Ansible."""

from __future__ import annotations

import json
import re
import shlex

import pytest

from lab.clients.pinned import PinnedWriter
from lab.runners import ctrl_c
from lab.runners.playbooks import Workspace
from lab.transcripts import sites
from lab.transcripts.screen import TextFile, transcript
from lab.transcripts.situations import FAILOVER, LOGIN, POSTCHECK, ROLLING

pytestmark = pytest.mark.timeout(1200)

CUT_SHORT = "Ansible has ended the run before its last task."
CTRL_C = shlex.join(["python", "-I", ctrl_c.__file__])
MOVED = "192.0.2.21:6379 (redis-1) -> 192.0.2.22:6379 (redis-2)"


@pytest.fixture
def site():
    with Workspace() as workspace, sites.healthy(workspace) as running:
        ssh = workspace.folder / "ssh"
        ssh.write_text("#!/bin/sh\necho No route to host >&2\nexit 255\n")
        ssh.chmod(0o700)
        lost = {"raw": "true", "vars": {"ansible_connection": "ssh", "ansible_ssh_executable": str(ssh)}}
        write_tasks(running, "work.yml", lost)
        yield running


def write_tasks(site, name, *tasks):
    (site.workspace.folder / name).write_text(json.dumps(tasks))


def printed(label, output):
    (text,) = re.findall(rf"^{label} +(.*)$", output, re.MULTILINE)
    return text


def test_green_rolling_maintenance(site, snapshot):
    command = f"{LOGIN} {ROLLING}"
    status, output = site.type(command)
    assert transcript(command, status, output, with_tasks=True) == snapshot(extension_class=TextFile)
    progress = re.findall(r"^ +\d+\.\d s  ", output, re.MULTILINE)
    assert len(output.splitlines()) - len(progress[3:]) <= 160, output


def test_failed_rolling_maintenance(site, snapshot):
    site.restarter.refuses.add(site.deployment.master().host)
    command = f"{LOGIN} {ROLLING}"
    status, output = site.type(command)
    assert transcript(command, status, output, with_tasks=True) == snapshot(extension_class=TextFile)
    *others, last = re.split(r"^TASK ", output, flags=re.MULTILINE)
    assert ["it does not start" in it for it in (*others, last)] == [False] * len(others) + [True], output


def test_rolling_maintenance_that_is_cut_short_shows_commands_that_work(site):
    old = site.deployment.master()
    status, lost = site.type(f"{LOGIN} {ROLLING.replace('restart', 'work.yml')} -e rolling_hosts=redis-1")
    assert (status, "UNREACHABLE" in lost) == (4, True), lost

    # The plan cannot know which file this includes.
    write_tasks(
        site, "work.yml", {"set_fact": {"name_at_run_time": "play"}}, {"include_tasks": "{{ name_at_run_time }}.yml"}
    )
    write_tasks(site, "play.yml", {"hosts": "all", "tasks": []})
    status, rejected = site.type(f"{LOGIN} {printed('resume', lost)}")
    assert (status, "conflicting action statements" in rejected) == (4, True), rejected

    write_tasks(site, "play.yml", {"raw": f"{CTRL_C} $LAB_PID; sleep 600"})
    status, interrupted = site.type(f"{LOGIN} LAB_PID=$$ exec {printed('resume', rejected)}")
    assert status != 0, interrupted

    for output in (lost, rejected, interrupted):
        summary = output.partition(CUT_SHORT)[2]
        assert MOVED in summary, output
        assert "0 of 1 hosts are done.\n1 move.\nNo acknowledged write was lost in the switchovers" in summary
        assert printed("outcome", summary) == "stopped at redis-1"
        assert sites.PASSWORD not in output

    write_tasks(site, "play.yml", {"debug": {}})
    status, done = site.type(f"{LOGIN} {printed('resume', rejected)}")
    assert (status, "Every host is done: redis-1.\n1 move." in done, CUT_SHORT in done) == (0, True, False), done
    status, back = site.type(f"{LOGIN} {printed('failback', lost)}")
    assert (status, site.deployment.master()) == (0, old), back


def test_ctrl_c_just_after_a_switchover_was_shown_keeps_its_result(site):
    """A client that stays on the old master keeps the drain watching for some seconds after its result."""
    command = f"{ROLLING} -e rolling_hosts=redis-1"
    started = shlex.quote(f"echo $$ >pid; exec {command}")
    on_line = f'case $line in *"nothing lost") {CTRL_C} "$(cat pid)"; cat ;; esac'
    with PinnedWriter(site.deployment.master()):
        _status, interrupted = site.type(
            f"{LOGIN} PYTHONUNBUFFERED=1 bash -c {started} 2>&1 | while read -r line; do {on_line}; done"
        )
    assert "changed: [redis-1 -> localhost]" not in interrupted, "the drain had not ended"
    assert "1 move.\nNo acknowledged write was lost" in interrupted.partition(CUT_SHORT)[2], interrupted
    status, resumed = site.type(f"{LOGIN} {command}")
    assert (status, "1 move.\nNo acknowledged write was lost." in resumed) == (0, True), resumed


def test_window_by_hand_has_a_short_report_and_a_postcheck_with_a_saved_baseline(site):
    save = {"copy": {"content": "{{ {'postcheck_baseline': precheck_result.snapshot} | to_json }}", "dest": "{{ to }}"}}
    write_tasks(site, "save.yml", save)
    hook = f"-e failover_before_tasks=save.yml -e to={site.workspace.folder}/before.json"
    status, output = site.type(f"{LOGIN} {FAILOVER} {hook}")
    (report,) = site.workspace.folder.glob("reports/*.md")
    text = re.sub(r"```mermaid.*?```", "", report.read_text(), flags=re.DOTALL)
    assert (status, len(text.split()) <= 700) == (0, True), f"{len(text.split())} words:\n{text}\n{output}"
    assert "sentinel_votes" in report.with_suffix(".html").read_text()
    status, output = site.type(f"{LOGIN} {POSTCHECK} -e @before.json -v")
    assert (status, "history_kept" in output, "mymaster has passed the post-check." in output) == (0, True, True), (
        output
    )


def test_failover_shows_its_summary_once_even_if_the_last_hook_loses_its_host(site):
    old = site.deployment.master()
    status, lost = site.type(f"{LOGIN} {FAILOVER} -e failover_after_tasks=work.yml")
    assert (status, CUT_SHORT in lost) == (4, True), lost
    write_tasks(site, "work.yml", {"debug": {}})
    site.deployment.wait_ready()
    status, back = site.type(f"{LOGIN} {printed('failback', lost)}")
    assert (status, site.deployment.master(), CUT_SHORT in back) == (0, old, False), back
    assert ("Run failover_after_tasks" in back, bool(printed("failback", back))) == (True, True)
