# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the playbooks print and record when Ctrl-C ends them. test_halfway.py has the rolling maintenance."""

from __future__ import annotations

import json
import re
import shlex

import pytest

from lab.clients.pinned import PinnedWriter
from lab.runners import ctrl_c
from lab.runners.playbooks import Workspace
from lab.transcripts import sites
from lab.transcripts.situations import (
    DRAIN,
    DRILL,
    FAILOVER,
    FLEET,
    LOGIN,
    MOVE_BACK,
    PLAY,
    RECOVER,
    REPLACE_HOST,
    ROLLING,
)

pytestmark = pytest.mark.timeout(1200)

CUT_SHORT = "Ansible has ended the run before its last task."
CTRL_C = shlex.join(["python", "-I", ctrl_c.__file__])
HISTORY = "-e history_file=moves.jsonl"


@pytest.fixture
def site():
    with Workspace() as workspace, sites.healthy(workspace) as running:
        yield running


def interrupt(site, command, words):
    """Press Ctrl-C at the first line that has these words. Return what Ansible prints as it exits."""
    started = shlex.quote(f"echo $$ >pid; exec {command} {HISTORY}")
    on_line = f'echo "$line"; case $line in *"{words}"*) {CTRL_C} "$(cat pid)"; cat ;; esac'
    _status, output = site.type(
        f"{LOGIN} PYTHONUNBUFFERED=1 bash -c {started} 2>&1 | while read -r line; do {on_line}; done"
    )
    assert (output.count(CUT_SHORT), sites.PASSWORD in output) == (1, False), output
    return output.partition(CUT_SHORT)[2]


def printed(label, output):
    (text,) = re.findall(rf"^{label} +(.*)$", output, re.MULTILINE)
    return text


def history(site):
    return list(map(json.loads, (site.workspace.folder / "moves.jsonl").read_text().splitlines()))


def outcomes(site):
    return [(line["outcome"], line["lossless"]) for line in history(site)]


@pytest.mark.ci
def test_ctrl_c_after_the_promotion_names_both_nodes_and_resuming_moves_nothing(site):
    old = site.deployment.master()
    # A client that stays on the old master keeps the module watching for some seconds after the promotion.
    with PinnedWriter(old):
        summary = interrupt(site, FAILOVER, " is a master")
    assert "192.0.2.21:6379" in summary, summary
    assert ("has been promoted since" in summary, "nothing lost" in summary) == (True, False), summary
    assert outcomes(site) == [("stopped", None)]
    site.deployment.wait_ready()
    new = site.deployment.master()
    status, resumed = site.type(f"{LOGIN} {printed('resume', summary)}")
    assert (status, site.deployment.master(), new is old) == (0, new, False), resumed
    assert outcomes(site) == [("stopped", None), ("switched", False), ("unchanged", None)]
    status, back = site.type(f"{LOGIN} {printed('failback', summary)}")
    assert (status, site.deployment.master()) == (0, old), back


@pytest.mark.parametrize(
    ("command", "words"),
    [(FAILOVER, "Run the post-check of"), (DRAIN, "Verify that the hosts")],
    ids=["failover", "drain"],
)
def test_ctrl_c_after_the_result_records_the_switchover_once(site, command, words):
    summary = interrupt(site, command, words)
    assert "No acknowledged write was lost." in summary, summary
    assert outcomes(site) == [("switched", True), ("stopped", None)]
    new = site.deployment.master()
    status, resumed = site.type(f"{LOGIN} {printed('resume', summary)}")
    assert (status, site.deployment.master(), CUT_SHORT in resumed) == (0, new, False), resumed
    assert [outcome for outcome, _lossless in outcomes(site)].count("switched") == 1


def test_ctrl_c_before_any_change_leaves_last_lines_and_a_line_in_the_history(site):
    commands = {
        "failover": FAILOVER,
        "drain": DRAIN,
        "move_back": MOVE_BACK,
        "drill": DRILL.removesuffix(" --check"),
        "recover": RECOVER,
        "cordon": f"{PLAY}.cordon -i inventory -e cordon_hosts=redis-2",
        "forget": f"{PLAY}.forget -i inventory -e forget_servers=127.0.0.5:6379",
        "replace_host": REPLACE_HOST,
    }
    cases = [(role, command, "Reset the results of checks") for role, command in commands.items()]
    cases += [("rolling", ROLLING, "Query the Sentinels")]
    cases += [("failover", f"{FLEET} -e fleet_role=failover", "Reset the results of checks")]
    for count, (role, command, words) in enumerate(cases, 1):
        summary = interrupt(site, command, words)
        lines = history(site)
        assert (len(lines), lines[-1]["role"], lines[-1]["stage"]) == (count, role, "cut_short"), summary
        assert printed("outcome", summary) == "stopped"
        assert printed("check" if role == "drill" or "fleet" in command else "resume", summary).startswith(PLAY)
    status, shown = site.type(f"{LOGIN} {printed('check', summary)}")
    assert (status, "mymaster" in shown) == (0, True), shown
    table = site.type(f"{PLAY}.history {HISTORY} -e master_name=mymaster")[1]
    assert table.count("cut_short") == len(cases), table
