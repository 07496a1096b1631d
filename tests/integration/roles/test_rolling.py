# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rolling maintenance under write load restarts every server and loses nothing. If a run stops, the next one goes on from there."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from bench.light_writers import LightWriters
from lab import Deployment, find_server
from lab.checkout import CHECKOUT
from lab.runners.manual_pages import documented_command, replace_example_addresses
from lab.runners.modules import run_module
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.replica_priority import priority
from lab.servers.web_server import Answer, HttpRequest, WebServer
from lab.sites.host_maintenance import (
    RESTART,
    DowntimeTracker,
    Restarter,
    fake_service_managers,
    shorten_sentinel_info_period,
)

COMMAND = "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=restart"
PLAYBOOKS = CHECKOUT / "playbooks"
HOSTS = tuple(f"127.0.0.{number}" for number in range(1, 6))
NAMES = ("shop", "cart", "user")
UNREACHABLE = {"ansible_connection": "ssh", "ansible_port": 1}
BATCH = {"rolling_hosts": "redis-4,redis-5", "rolling_serial": 2}


@pytest.fixture(scope="module")
def fleet() -> Iterator[Deployment]:
    with Deployment(
        masters=NAMES, replicas=2, sentinels=5, host=HOSTS, mixed=True, down_after_ms=5000, failover_timeout_ms=20_000
    ) as started:
        shorten_sentinel_info_period(started.sentinels)
        yield started


def inventory(workspace: Workspace) -> str:
    return "".join(
        f"redis-{number} ansible_host={host} ansible_connection=local ansible_python_interpreter={workspace.python}\n"
        for number, host in enumerate(HOSTS, 1)
    )


def roll(workspace: Workspace, fleet: Deployment, restarter: str, state: Path, **more: Any) -> PlaybookRun:
    given = {
        # The run also takes away the host of this Sentinel.
        "sentinels": fleet.sentinel_addresses[0],
        "rolling_maintenance_tasks": str(RESTART),
        "rolling_state_file": str(state),
        "rolling_poll_interval": 0.5,
        "restarter": restarter,
        **more,
    }
    return workspace.run("rolling_maintenance.yml", given, project=PLAYBOOKS, inventory=inventory(workspace))


def roll_as_typed(
    workspace: Workspace, fleet: Deployment, restarter: str, state: Path, ending: str = "", more: str = ""
) -> PlaybookRun:
    """Run the command of docs/guides/rolling-maintenance.md. Here nobody has to become root, and a stand-in takes the place of the service manager."""
    managers = state.parent / "managers"
    managers.mkdir(exist_ok=True)
    hosts = fake_service_managers(managers, restarter, HOSTS)
    rows = (
        f"redis-{number} ansible_host={host} ansible_connection=local ansible_python_interpreter={hosts[host]}\n"
        for number, host in enumerate(HOSTS, 1)
    )
    variables = f"ansible_become=false\nrolling_state_file={state}\nrolling_poll_interval=0.5\n{more}"
    return workspace.run_typed(
        replace_example_addresses(fleet, documented_command(f"{COMMAND}{ending}")),
        inventory=f"{''.join(rows)}[all:vars]\n{variables}",
        environment={"ANSIBLE_LIBRARY": str(managers)},
    )


def masters(fleet: Deployment) -> dict[str, str]:
    return {name: fleet.master(name).address for name in NAMES}


@pytest.mark.timeout(2400)
def test_failed_rolling_restart_resumes_and_restarts_each_host_once_without_loss(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    """The hosts redis-1 and redis-3 have a master, and redis-5 has none. The scenario `rolling_maintenance` restarts all hosts of its fleet."""
    state = tmp_path / "state.json"
    chosen = ["redis-1", "redis-3", "redis-5"]
    only = f"rolling_hosts={chosen}\n"
    before = masters(fleet)
    there = [process for process in fleet.processes if process.host in (HOSTS[0], HOSTS[2], HOSTS[4])]
    pids = {process.address: process.pid for process in there}
    with (
        DowntimeTracker(fleet) as away,
        Restarter(fleet, away) as restarter,
        LightWriters(fleet.sentinel_addresses, NAMES, pause_ms=20.0) as writers,
    ):
        restarter.refuses.add(HOSTS[0])
        first = roll_as_typed(workspace, fleet, restarter.url, state, more=only)
        assert first.status == "failed"
        assert restarter.restarted == [HOSTS[4]], "the host without a master comes first"
        restarter.refuses.clear()
        second = roll_as_typed(workspace, fleet, restarter.url, state, more=f"{only}rolling_give_back=true\n")
        written = writers.end()

    assert "Stopped at redis-1, during the maintenance itself: redis-1: " in first.message
    assert "Done: redis-5. Left: redis-1, redis-3." in first.message
    found = first.artifacts["redis_ha_rolling"]
    assert (found["stage"], found["done"]) == ("maintenance", ["redis-5"])
    assert second.succeeded, second.stdout
    assert second.artifacts["redis_ha_rolling"]["ended_at"]

    assert sorted(restarter.restarted) == sorted({process.host for process in there}), "what was done is not done again"
    assert all(process.pid != pids[process.address] for process in there)
    for node in (node for name in NAMES for node in fleet.replicas(name) if node in there):
        assert "Full resync from master" in node.log_text(), "nothing was kept on disk: each had to be filled anew"
    assert away.seen == {process.address for process in there if process.role == "node"}
    assert set(away.most.values()) == {1}, "never more than one node of a master is away"
    assert masters(fleet) == before, "each host has its masters back, also those that left it in the first run"
    for name in NAMES:
        with fleet.master(name).client() as client:
            assert written[name].lost(client) == 0
        print(f"{name}: {len(written[name].acknowledged)} written, longest gap {written[name].longest_gap_s():.3f} s")
    assert state.stat().st_mode & 0o777 == 0o600
    assert json.loads(state.read_text())["masters"] == before
    fleet.wait_ready()
    move_back_as_typed(fleet, workspace, state)
    assert masters(fleet) == before


def move_back_as_typed(fleet: Deployment, workspace: Workspace, state: Path) -> None:
    """Move a master elsewhere, and run the command of docs/guides/rolling-maintenance.md that moves it back."""
    name = NAMES[0]
    sentinels = fleet.sentinel_addresses
    moved = run_module("failover", sentinels=sentinels, master_name=name, expected_master=fleet.master(name).address)
    assert moved["outcome"] == "switched", moved
    fleet.wait_ready()
    shutil.copy(state, workspace.home / ".redis_ha_rolling.json")
    command = replace_example_addresses(fleet, documented_command("ansible-playbook redis_ha.sentinel.move_back"))
    run = workspace.run_typed(command, inventory=inventory(workspace))
    assert run.succeeded, run.stdout
    (back,) = run.artifacts["redis_ha_move_back"]["results"]
    (master,) = back["masters"]
    assert (master["name"], master["lossless"]) == (name, True), "what is in its place stays"


def test_rolling_maintenance_fails_when_limit_excludes_requested_hosts(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    given = {"sentinels": fleet.sentinel_addresses[0], "rolling_maintenance_tasks": "restart"}
    limited = workspace.run(
        "rolling_maintenance.yml",
        {**given, "rolling_hosts": "redis-4", "rolling_state_file": str(tmp_path / "state.json")},
        project=PLAYBOOKS,
        inventory=f"localhost ansible_connection=local\n{inventory(workspace)}",
        options="--limit localhost",
    )
    assert limited.status == "failed"
    assert limited.message.startswith("Done: none. Left: redis-4. The play did not finish the remaining hosts,")


@pytest.mark.smoke
def test_rolling_maintenance_stops_at_host_whose_servers_stay_down_and_resumes_there(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    only = {"rolling_hosts": "redis-5", "rolling_stall_timeout": 3, "rolling_postcheck": False}
    there = [process for process in fleet.processes if process.host == HOSTS[4]]
    with DowntimeTracker(fleet) as away, Restarter(fleet, away) as restarter:
        restarter.keeps_down.add(HOSTS[4])
        stopped = roll(workspace, fleet, restarter.url, tmp_path / "state.json", **only)
        assert stopped.message.startswith("Stopped at redis-5, while waiting for its servers: ")
        silent = (
            f"{process.address} {words}"
            for process in there
            for words in ("does not answer", "is a Sentinel that cannot be queried")
        )
        assert any(words in stopped.message for words in silent)
        assert "Done: none. Left: redis-5. Fix the error and rerun to resume at this host." in stopped.message
        restarter.keeps_down.clear()
        for process in there:
            process.start()
        shorten_sentinel_info_period([process for process in there if process.role == "sentinel"])
        fleet.wait_ready()
        again = roll(workspace, fleet, restarter.url, tmp_path / "state.json", **only)
    assert again.succeeded, again.stdout
    assert restarter.restarted == [HOSTS[4]]
    fleet.wait_ready()


def test_host_stays_cordoned_until_its_maintenance_and_its_handlers_succeed(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    work = tmp_path / "work.yml"
    there = [node for name in NAMES for node in fleet.nodes(name) if node.host == HOSTS[0]]
    only = {"rolling_hosts": "redis-1", "rolling_cordon": True, "rolling_maintenance_tasks": str(work)}
    only["rolling_give_back"] = True
    before = masters(fleet)
    handler = {"name": "restart", "fail": {"msg": "the new configuration is not valid"}}
    work.write_text(json.dumps([notifying_role(tmp_path, handler)]))
    assert roll(workspace, fleet, "", tmp_path / "state.json", **only).message.startswith(
        "Stopped at redis-1, during the maintenance itself: redis-1: the new configuration is not valid."
    )
    assert json.loads((tmp_path / "state.json").read_text())["done"] == []
    assert {priority(node) for node in there} == {2_000_000_100}
    work.write_text("- ansible.builtin.debug:\n")
    again = roll(workspace, fleet, "", tmp_path / "state.json", **only)
    assert again.succeeded, again.stdout
    assert {priority(node) for node in there} == {100}
    assert masters(fleet) == before
    fleet.wait_ready()


def test_rolling_maintenance_refuses_unreadable_state_file(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    """The tests may run as root, who can read every file. So a folder stands for the file."""
    run = roll(workspace, fleet, "http://127.0.0.1:1", tmp_path)
    # The role keeps the refusal for its report, and then fails with it.
    assert run.failures[1:] == [
        "The state file exists and cannot be read, so the finished hosts are not known. Run as the user who owns it, or name another file. "
        f"The state file is {tmp_path}. Nothing was done."
    ]


def test_rolling_check_mode_prints_host_order_and_changes_nothing(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    state = tmp_path / "state.json"
    run = roll_as_typed(workspace, fleet, "http://127.0.0.1:1", state, " --check")
    assert run.succeeded, run.stdout
    assert order_said_by(run) == ["redis-4", "redis-5", "redis-1", "redis-2", "redis-3"]
    assert not run.results("Restart the services")
    assert not state.exists()


def test_rolling_maintenance_runs_with_another_strategy_and_prints_no_terminal_escape_of_a_name(workspace, tmp_path):
    name, environment = "x\x1b]0;y\x07", {"ANSIBLE_STRATEGY": "free"}
    given = {"rolling_maintenance_tasks": "restart", "rolling_services": [], "rolling_hosts": "redis-1"}
    with Deployment(host=HOSTS[:3], down_after_ms=15_000) as three:
        master = three.master()
        for sentinel in three.sentinels:
            sentinel.command("SENTINEL", "REMOVE", "mymaster")
        for sentinel in three.sentinels:
            sentinel.command("SENTINEL", "MONITOR", name, master.host, master.port, 2)
        shorten_sentinel_info_period(three.sentinels)
        given |= {"sentinels": three.sentinel_addresses, "rolling_state_file": str(tmp_path / "state.json")}

        def has_settled():
            status = run_module("status_info", sentinels=three.sentinel_addresses)
            return (status["status"], status["masters"][name]["sentinels"]) == ("ok", 3)

        three.wait_for(has_settled, 60, "the new name")
        hosts = f"{inventory(workspace)}[all:vars]\nansible_become=false\n"
        run = workspace.run("rolling_maintenance.yml", given, inventory=hosts, environment=environment)
    assert (run.succeeded, "1 move." in run.stdout) == (True, True), run.stdout
    assert not re.findall(r".*(?:\x07|\x1b\]).*", run.stdout)


def order_said_by(run: PlaybookRun) -> list[str]:
    return re.findall(r"^ *\d+\. (\S+):", "\n".join(run.result("Show the order of the hosts")["msg"]), re.MULTILINE)


@pytest.fixture
def five() -> Iterator[Deployment]:
    """Only Sentinels are on redis-4 and redis-5, so they can be one batch."""
    with Deployment(replicas=2, sentinels=5, host=HOSTS, down_after_ms=15_000) as started:
        yield started


def notifying_role(folder: Path, handler: dict[str, Any]) -> dict[str, Any]:
    """Write a role that notifies this handler, and return the task that includes it."""
    for kind, task in (("tasks", {"command": "true", "notify": handler["name"]}), ("handlers", handler)):
        (folder / "configure" / kind).mkdir(parents=True)
        (folder / "configure" / kind / "main.yml").write_text(json.dumps([task]))
    return {"include_role": {"name": str(folder / "configure")}}


def test_per_host_hooks_run_in_order_and_hook_failure_stops_whole_batch_and_its_handlers(
    five: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    notifying = notifying_role(tmp_path, {"name": "Hook handler", "debug": {}})
    for stage in ("before", "maintenance", "after", "failure"):
        task = {"name": f"Hook {stage}", "fail" if stage == "after" else "debug": {"msg": "{{ inventory_hostname }}"}}
        (tmp_path / f"{stage}.yml").write_text(json.dumps([*[notifying] * (stage == "after"), {**task, "loop": [1]}]))
    hosts = inventory(workspace).rstrip()
    hosts += f" rolling_before_tasks={tmp_path}/before.yml rolling_after_tasks={tmp_path}/after.yml\n"
    given: dict[str, Any] = {
        f"rolling_{stage}_tasks": f"{tmp_path}/{stage}.yml" for stage in ("maintenance", "failure")
    }
    given |= {**BATCH, "rolling_state_file": f"{tmp_path}/state"}
    run = workspace.run("rolling_maintenance.yml", {**given, "sentinels": five.sentinel_addresses}, inventory=hosts)
    assert "Hook handler" not in run.stdout
    hooks = [name.removeprefix("Hook ") for name in run.tasks() if name.startswith("Hook ")]
    assert hooks == ["before", "maintenance", "maintenance", "after", "failure", "failure"], run.stdout
    stopped = run.artifacts["redis_ha_rolling"]
    assert (run.status, stopped["stage"], stopped["left"]) == ("failed", "after", ["redis-4", "redis-5"])
    assert "redis-5: redis-5" in stopped["msg"], "Ansible itself says only that an item has failed"


@pytest.mark.timeout(900)
def test_waiver_allows_upgrading_last_old_version_replica_that_skips_writes(
    workspace: Workspace, tmp_path: Path
) -> None:
    newer = find_server("redis-7.0")
    with Deployment("redis-6.0", sentinel_server=newer, replicas=1, host=HOSTS[:3], down_after_ms=20_000) as mixed:
        shorten_sentinel_info_period(mixed.sentinels)
        old, upgraded = mixed.nodes()
        for node in (old, upgraded):
            # From 7.0 on, a replica no longer connects from the address that it listens on.
            node.config_path.write_text(f"{node.config_path.read_text()}\nreplica-announce-ip {node.host}\n")
        upgraded.restart(newer)
        mixed.wait_ready(60)
        # A ping between the catch-up and the demotion would force a full sync, which the old version cannot read.
        old.command("CONFIG", "SET", "repl-ping-replica-period", 3600)
        assert run_module("failover", sentinels=mixed.sentinel_addresses, master_name="mymaster")["lossless"]
        mixed.wait_ready(60)
        upgraded.command("SET", "session", "kept", "EX", 900)

        def upgrade(_asked: HttpRequest) -> Answer:
            old.restart(newer)
            old.come_back_empty()
            # The user that Redis 6.0 has written into the file gets no channels from 7.0, and Sentinel needs one.
            old.command("ACL", "SETUSER", "default", "allchannels")
            return 200, b""

        given = {"rolling_hosts": "redis-1", "rolling_min_replicas": 0, "waivers": "takeover_data"}
        with WebServer(upgrade) as upgrader:
            run = roll(workspace, mixed, upgrader.url, tmp_path / "state", **given)
        assert run.succeeded, run.stdout
        assert (mixed.master(), old.command("GET", "session")) == (upgraded, "kept")


def test_each_step_is_shown_once_where_it_happens(workspace: Workspace, tmp_path: Path) -> None:
    given: dict[str, Any] = {"rolling_hosts": "redis-1", "rolling_cordon": True}
    for stage in ("before", "maintenance", "after"):
        task = {"name": f"Hook {stage}", "debug": {"var": "group_names"}}
        (tmp_path / f"{stage}_part.yml").write_text(json.dumps([task]))
        (tmp_path / f"{stage}.yml").write_text(json.dumps([{"import_tasks": f"{stage}_part.yml"}]))
        given[f"rolling_{stage}_tasks"] = f"{tmp_path}/{stage}.yml"
    with Deployment(replicas=2, host=HOSTS[:3], down_after_ms=15_000) as three:
        shorten_sentinel_info_period(three.sentinels)
        run = roll(workspace, three, "", tmp_path / "state.json", **given)
    assert run.succeeded, run.stdout
    steps = (
        "Check that the deployment can do without the host",
        "Hook before",
        "Cordon the host, and move any master off it",
        "Hook maintenance",
        "Wait until every server is back, and run the post-check",
        "Hook after",
        "Compare the servers with what they were, and record the host as done",
    )
    assert tuple(re.findall(rf"^TASK \[.* : ({'|'.join(steps)})\]", run.stdout, re.MULTILINE)) == steps
    assert [run.result(it)["changed"] for it in ("Show the order", "Cordon the host")] == [False, True]
    assert run.result("Hook before")["group_names"] == ["redis_ha_rolling_now"]


def test_failed_step_sends_the_whole_batch_to_its_failure_tasks_and_resumes_without_the_named_sentinel(
    five: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    (tmp_path / "failure.yml").write_text(json.dumps([{"name": "Hook", "debug": {"var": "rolling_result.stage"}}]))
    given = {**BATCH, "sentinels": five.sentinel_addresses[4], "rolling_failure_tasks": f"{tmp_path}/failure.yml"}
    with DowntimeTracker(five) as away, Restarter(five, away) as restarter:
        restarter.keeps_down.add(HOSTS[4])
        run = roll(workspace, five, restarter.url, tmp_path / "state.json", **given, rolling_stall_timeout=2)
        assert [it["rolling_result.stage"] for it in run.results("Hook")] == ["wait", "wait"], run.stdout
        assert run.message.startswith("Stopped at redis-4, redis-5, while waiting for its servers: ")
        restarter.keeps_down.clear()
        resumed = roll(workspace, five, restarter.url, tmp_path / "state.json", **given)
    assert resumed.succeeded, resumed.stdout


@pytest.mark.parametrize(
    ("task", "said"),
    [
        ({"raw": "true", "vars": UNREACHABLE}, "because a host became unreachable or left the play: redis-5."),
        ({"command": "{{ ansible_playbook_python }} -c {{ raise_quorum | quote }}"}, "now has a quorum for mymaster"),
    ],
    ids=["unreachable", "harmed"],
)
def test_batch_stops_for_its_second_host(
    task: dict[str, Any], said: str, five: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    (tmp_path / "work.yml").write_text(json.dumps([{**task, "when": "inventory_hostname == 'redis-5'"}]))
    client = f"redis.Redis({HOSTS[4]!r}, {five.sentinels[4].port})"
    given = {"raise_quorum": f"import redis; {client}.sentinel_set('mymaster', 'quorum', 5)", **BATCH}
    run = roll(workspace, five, "", tmp_path / "state.json", rolling_maintenance_tasks=f"{tmp_path}/work.yml", **given)
    assert (said in run.message, "Done: none." in run.message) == (True, True), run.stdout


def test_hook_that_gets_the_roles_main_yml_stops_but_gets_the_users_host_yml(
    fleet: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    for name in ("host", "main"):
        (tmp_path / f"{name}.yml").write_text("- {name: Own task, debug: {}}\n")
    (tmp_path / "before.yml").write_text("- include_tasks: host.yml\n- include_tasks: main.yml\n")
    given = {"rolling_hosts": "redis-5", "rolling_before_tasks": str(tmp_path / "before.yml")}
    run = roll(workspace, fleet, "http://127.0.0.1:1", tmp_path / "state.json", **given)
    assert run.message.startswith("Stopped at redis-5, in rolling_before_tasks: redis-5: Your tasks have included")
    assert len(run.results("Own task")) == 1
