# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every playbook that changes something is a maintenance window: a plan to confirm, a deadline, a verdict, a report, the history, the failback."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest

from bench.light_writers import LightWriters
from lab import Deployment
from lab.runners.playbooks import Workspace

pytestmark = pytest.mark.timeout(1800)
HOSTS = A, B, C = "127.0.0.2", "127.0.0.3", "127.0.0.4"
NAMES = tuple(f"cache-{number}" for number in range(12))
LONG_AGO = "2020-01-01T00:00:00Z"


@pytest.fixture(scope="module")
def two_masters():
    with Deployment("redis-7.0", masters=NAMES[:2], host=HOSTS) as running:
        running.ask_every_second()
        yield running


@pytest.fixture
def workspace():
    with Workspace() as made:
        yield made


def places(deployment):
    return {name: deployment.master(name).address for name in deployment.master_names}


def host_of(address):
    return address.rpartition(":")[0]


def history(path):
    return [json.loads(line) for line in path.read_text().splitlines()]


def report_text(workspace, kind):
    (page,) = workspace.reports.glob(f"{kind}-*.html")
    assert page.with_suffix(".md").stat().st_size > 0
    return page.read_text()


def inventory(workspace):
    return "[nodes]\n" + "".join(
        f"{it} ansible_connection=local ansible_python_interpreter={workspace.python}\n" for it in HOSTS
    )


@pytest.mark.smoke
def test_drain_under_load_reports_no_loss_and_prints_working_failback(workspace, tmp_path):
    with Deployment("redis-7.0", masters=NAMES, replicas=1, host=(A, B)) as deployment:
        deployment.ask_every_second()
        before, record = places(deployment), tmp_path / "moves.jsonl"
        answers = {"sentinels": deployment.sentinel_addresses[0], "drain_hosts": A, "history_file": str(record)}
        with LightWriters(deployment.sentinel_addresses, NAMES, pause_ms=20.0) as writers:
            run = workspace.run("drain.yml", answers)
            assert run.succeeded, run.stdout
            assert {host_of(place) for place in places(deployment).values()} == {B}
            (command,) = re.findall(r"^failback +(.*?)\r?$", run.stdout, re.MULTILINE)
            status, output = workspace.type(command)
            written = writers.end()
        assert status == 0, output
        assert places(deployment) == before
        for name in NAMES:
            with deployment.master(name).client() as client:
                assert written[name].lost(client) == 0
    verdict = r"12 moves\. No acknowledged write was lost\. The longest write pause was [\d.]+ ms\."
    assert re.search(verdict, run.stdout)
    assert re.search(verdict, output)
    exported = run.artifacts["redis_ha_drain"]
    assert (exported["counts"], exported["report_files"].keys()) == ({"switched": 12}, {"html", "markdown"})
    assert all(place in exported["way_back"] for place in before.values())
    told = [event["event"] for event in run.events if re.search(r"\d of 12 .* nothing lost", event["stdout"])]
    assert told[:2] == ["verbose", "verbose"], "each was shown when it had ended"
    page = report_text(workspace, "drain")
    assert re.search(verdict, page)
    assert all(f"<b>{name}</b>" in page for name in NAMES)
    assert {(line["master_name"], line["role"], line["lossless"]) for line in history(record)} == {
        (it, role, True) for it in NAMES for role in ("drain", "move_back")
    }


def test_drain_honors_avoid_option_and_takes_master_name_only_from_extra_vars(two_masters, workspace):
    first, second = two_masters.master_names
    before = places(two_masters)
    own = host_of(before[first])
    avoided, wanted = (host for host in HOSTS if host != own)
    assert host_of(before[second]) == own
    answers = {"sentinels": two_masters.sentinel_addresses[0], "drain_hosts": own, "avoid": avoided}
    named = f"localhost ansible_connection=local redis_ha_master_name={first} master_name={first}\n"
    planned = workspace.run("drain.yml", answers, inventory=named, check=True)
    assert planned.artifacts["redis_ha_drain"]["counts"] == {"planned": 2}

    run = workspace.run("drain.yml", {**answers, "master_name": second}, inventory=named)
    assert run.succeeded, run.stdout
    assert (places(two_masters)[first], host_of(places(two_masters)[second])) == (before[first], wanted)
    assert f"These masters were not selected, and may still be on the hosts: {first}." in run.stdout
    warning = f"[WARNING]: The drain is limited to {second}. These masters stay on the hosts: {first}."
    assert warning in " ".join(run.stdout.split())
    assert run.artifacts["redis_ha_drain"]["not_asked_for"] == run.result("Save the result")["not_asked_for"] == [first]


def asking_for_a_change(playbook, deployment, tmp_path):
    """The answers with which a playbook would change something."""
    name, place = next(iter(places(deployment).items()))
    (tmp_path / "touch.yml").write_text(json.dumps([{"command": f"touch {tmp_path}/touched"}]))
    own = {
        "drain": {"drain_hosts": host_of(place)},
        "move_back": {"move_back_targets": {name: deployment.replicas(name)[0].address}},
        "rolling_maintenance": {
            "rolling_maintenance_tasks": str(tmp_path / "touch.yml"),
            "rolling_state_file": str(tmp_path / "state"),
        },
        "drill": {
            "master_name": name,
            "expected_master": place,
            "drill": True,
            "drill_stop_command": f"touch {tmp_path}/touched",
        },
    }
    return {
        "sentinels": deployment.sentinel_addresses[0],
        "history_file": str(tmp_path / "moves.jsonl"),
        **own[playbook],
    }


LATE = {"not_after": LONG_AGO}, "past not_after"
UNCONFIRMED = {"confirm": "y"}, "needs an interactive terminal, and there is none where AWX or ansible-runner runs"


@pytest.mark.parametrize(
    ("playbook", "guard", "said"),
    [
        pytest.param("drain", *UNCONFIRMED, id="confirm-drain"),
        pytest.param("move_back", *LATE, id="late-move_back"),
        pytest.param("rolling_maintenance", *LATE, id="late-rolling_maintenance"),
        pytest.param("drill", *LATE, id="late-drill"),
    ],
)
def test_missed_deadline_or_confirmation_stops_playbook_with_report_and_history_entry(
    two_masters, workspace, tmp_path, playbook, guard, said
):
    before, role = places(two_masters), playbook.removesuffix("_maintenance")
    answers = {**asking_for_a_change(playbook, two_masters, tmp_path), **guard}
    run = workspace.run(f"{playbook}.yml", answers, inventory=inventory(workspace))
    assert run.status == "failed"
    assert said in run.message
    assert places(two_masters) == before
    assert not (tmp_path / "touched").exists()
    assert said in report_text(workspace, role)
    lines = history(tmp_path / "moves.jsonl")
    assert {line["role"] for line in lines} == {role}
    assert {line["outcome"] for line in lines} <= {"refused", "not_begun"}
    assert "evaluated_to" not in run.stdout


def test_rolling_maintenance_finishes_current_host_at_deadline_and_resumes_later(two_masters, workspace, tmp_path):
    """The maintenance of the first host puts the clock of the others forward, beyond the window."""
    state, record, log = tmp_path / "state", tmp_path / "moves.jsonl", tmp_path / "log"
    others = "{{ groups.nodes | difference([inventory_hostname]) if not_after is defined else [] }}"
    forward = {
        "set_fact": {"__rolling_now": "2099-01-01T00:00:00Z"},
        "delegate_facts": True,
        "delegate_to": "{{ item }}",
    }
    work = [{"shell": f"echo {{{{ inventory_hostname }}}} >> {log}"}, {**forward, "loop": others}]
    (tmp_path / "work.yml").write_text(json.dumps(work))
    before = places(two_masters)
    answers = {
        "sentinels": two_masters.sentinel_addresses[0],
        "history_file": str(record),
        "rolling_state_file": str(state),
    }
    answers |= {"rolling_maintenance_tasks": str(tmp_path / "work.yml"), "rolling_postcheck": False}
    late = workspace.run("rolling_maintenance.yml", {**answers, "not_after": "2h"}, inventory=inventory(workspace))
    assert "it is past not_after" in late.message
    assert len(log.read_text().split()) == 1
    assert "1 of 3 hosts are done" in report_text(workspace, "rolling")

    stored = json.loads(state.read_text())
    run = workspace.run(
        "rolling_maintenance.yml",
        {**answers, "rolling_give_back": True, "report_name": "all"},
        inventory=inventory(workspace),
    )
    assert run.succeeded, run.stdout
    assert sorted(log.read_text().split()) == list(HOSTS)
    assert places(two_masters) == before
    assert f"resumes the maintenance that was begun at {stored['began_at']}" in run.stdout
    moves = [line for line in history(record) if line["outcome"] == "switched"]
    assert re.search(
        rf"Every host is done: .*\.\s+{len(moves)} moves\.\s+No acknowledged write was lost\.",
        run.stdout,
    )
    assert (workspace.reports / "all.html").read_text().count('fill="var(--tone)"') == len(HOSTS)
    assert not {"changed", "failed"} & json.loads(state.read_text()).keys()


def test_fleet_history_names_each_deployment_even_when_precheck_fails(two_masters, workspace, tmp_path):
    sentinel = two_masters.sentinel_addresses[0]
    hosts = "".join(
        f"{it} redis_ha_sentinels={sentinel} redis_ha_master_name={name}\n"
        for it, name in zip(("shop", "mail"), NAMES, strict=False)
    )
    answers = {"fleet_role": "failover", "precheck_min_fit_replicas": 9, "history_file": str(tmp_path / "moves.jsonl")}
    run = workspace.run("fleet.yml", answers, inventory=f"[deployments]\n{hosts}")
    assert run.status == "failed"
    lines = history(tmp_path / "moves.jsonl")
    assert {(line["deployment"], line["error"]) for line in lines} == {
        ("shop", "precheck_failed"),
        ("mail", "precheck_failed"),
    }
    assert all(Path(line["report_files"]["html"]).is_file() for line in lines)
    assert (
        "DEPLOYMENT"
        in workspace.type(
            f"ansible-playbook redis_ha.sentinel.history -e history_file={shlex.quote(answers['history_file'])}"
        )[1]
    )
