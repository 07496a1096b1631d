# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The role `failover` and its playbook do everything around the move, and tell the truth about it, however it ends."""

from __future__ import annotations

import re
import resource
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pexpect
import pytest

from lab import Deployment
from lab.faults.command_proxy import CommandFaultProxy
from lab.runners.manual_pages import code_blocks, documented_command, replace_example_addresses
from lab.runners.playbooks import PlaybookRun, Workspace

# These tests run many playbooks one after the other. The long time limit lets them start early, so that nothing waits for them at the end.
pytestmark = pytest.mark.timeout(1200)
PROJECT = Path(__file__).parent / "project"
TASKS, SKIPPED = 13, 3
"""The most tasks that a normal run may show, and the most of them that may be skipped."""
LONGEST_LINE = 2000
"""The most characters that a line may have with -v."""

TRIGGER = "SENTINEL FAILOVER mymaster"
"""The command that begins the failover. By then the old master is a replica. No other replica was told yet to follow the new master."""
FAREWELL = "CLIENT KILL TYPE normal"
"""The command that sends clients away from the old master. By then the new master is a master."""
AGAIN = "The module is run once more"


def answers(deployment: Deployment, **more: Any) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster", **more}


def handlers(**more: Any) -> dict[str, Any]:
    return {f"failover_{when}_tasks": str(PROJECT / f"{when}.yml") for when in ("before", "after", "failure")} | more


def summary(run: PlaybookRun) -> dict[str, Any]:
    found: dict[str, Any] = run.artifacts["redis_ha_failover"]
    return found


def report_of(run: PlaybookRun) -> str:
    files = summary(run)["report_files"]
    assert Path(files["markdown"]).stat().st_size > 0
    return Path(files["html"]).read_text()


def command_line(workspace: Workspace, variables: dict[str, Any]) -> list[str]:
    """`ansible-playbook redis_ha.sentinel.failover` with variables, as a person types it."""
    program = str(Path(workspace.environment()["PATH"].split(":")[0]) / "ansible-playbook")
    return [program, "redis_ha.sentinel.failover", "-e", " ".join(f"{key}={value}" for key, value in variables.items())]


@pytest.mark.smoke
def test_playbook_switches_master_with_concise_output(deployment: Deployment) -> None:
    with Workspace(pipelining=False) as workspace:
        move_and_show(deployment, workspace)


def move_and_show(deployment: Deployment, workspace: Workspace) -> None:
    """Move the master as a user does, and check what is shown."""
    old = deployment.master()
    variables = answers(deployment, report_directory=workspace.reports)
    began_s, used_before = time.monotonic(), resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(
        [*command_line(workspace, variables), "-v"],
        env=workspace.environment(),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=800,
        check=False,
    )
    seconds = time.monotonic() - began_s
    assert done.returncode == 0, done.stdout
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu_s = used.ru_utime + used.ru_stime - used_before.ru_utime - used_before.ru_stime
    # This figure means something on an idle machine only. Beside other tests the run takes longer.
    print(f"playbook failover: {seconds:.1f} s, of them {cpu_s:.1f} s on a processor")
    new = deployment.master()
    assert new is not old
    (report,) = workspace.reports.glob("*.html")
    assert new.address in report.read_text()
    lines = done.stdout.splitlines()
    assert sum(line.startswith("TASK [") for line in lines) <= TASKS
    assert sum(line.startswith("skipping: ") for line in lines) <= SKIPPED
    assert max(map(len, lines)) <= LONGEST_LINE
    end = done.stdout[done.stdout.index("Write the report and the history") :]
    assert end.index("was moved from") < end.index("No acknowledged write was lost") < end.index("report    "), end


@contextmanager
def patient_sentinels(deployment: Deployment) -> Iterator[None]:
    """Keep the Sentinels from failing over by themselves, so that the second run has to finish what the killed one has left."""
    try:
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "120000")
        yield
    finally:
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", str(deployment.down_after_ms))


@pytest.mark.parametrize(
    ("moment", "outcome"),
    [(TRIGGER, "switched"), (FAREWELL, "unchanged")],
    ids=["before the trigger", "after the promotion"],
)
def test_role_retries_killed_module_once_without_second_switchover(
    moment: str, outcome: str, deployment: Deployment, workspace: Workspace
) -> None:
    old = deployment.master()
    given = answers(deployment)
    with patient_sentinels(deployment), CommandFaultProxy(deployment.addresses, moment) as wire:
        given["redis_ha_address_map"] = reached_at = dict(wire.address_map)
        if moment == FAREWELL:
            # The target has another name than the Sentinels know, so only the module can tell that the master is there.
            target = deployment.replicas()[0]
            given["target"] = f"localhost:{target.port}"
            reached_at[given["target"]] = reached_at[target.address]
        run = workspace.run("failover.yml", given)
    assert run.succeeded, run.stdout
    assert wire.struck, "nothing was killed"
    assert run.stdout.count(AGAIN) == 1
    # If the killed run had moved the master, the second one has only looked.
    assert run.result("Move the master")["msg"].startswith("The first run ended without") is (outcome == "unchanged")
    new = deployment.wait_for(deployment.master, 10, "one master")
    assert new is not old
    found = summary(run)
    assert (found["outcome"], found["error"], found["changed"]) == ("switched", None, True)
    # If the second run promoted, the module says whether it can show that nothing was lost. If the first one did, nobody can show it.
    assert outcome == "switched" or found["lossless"] is False
    assert (found["old_master"], found["new_master"]) == (old.address, new.address)
    assert any("the result of the second run" in line for line in run.result("Write the report and the history")["msg"])
    assert "the result of the second run" in report_of(run)
    deployment.wait_ready(60)


HOST = "localhost"
"""The name that every node announces, and also the password of all nodes. So Ansible masks this name wherever it stands in a result."""


def test_result_stays_correct_when_ansible_masks_hostname_equal_to_password(
    masked: Deployment, workspace: Workspace
) -> None:
    old = masked.master()
    given = answers(masked, sentinels=f"127.0.0.1:{masked.sentinels[0].port}", redis_ha_redis_password=HOST)
    with CommandFaultProxy(masked.addresses, FAREWELL) as wire:
        run = workspace.run("failover.yml", {**given, "redis_ha_address_map": wire.address_map})
    assert run.succeeded, run.stdout
    new = masked.wait_for(masked.master, 10, "one master")
    assert new is not old
    found = summary(run)
    # A run that was killed after the promotion has left no proof that nothing was lost.
    assert (found["outcome"], found["error"], found["lossless"]) == ("switched", None, False)
    for end, node in (("old_master", old), ("new_master", new)):
        assert found[end].endswith(f":{node.port}")
        assert HOST not in found[end], "nothing was masked, and this proves nothing"
    said = "\n".join(run.result("Write the report and the history")["msg"])
    assert f":{old.port} to " in said
    assert "the result of the second run" in said
    assert wire.struck
    # A command with a masked address could not be run, so none is shown.
    assert found["way_back"] is None
    assert not [shown for shown in run.results("Show the result of the pre-check") if "FAILED" in str(shown)]
    assert "switched" in report_of(run).lower()
    masked.wait_ready(60)


@pytest.fixture(scope="module")
def masked() -> Iterator[Deployment]:
    with Deployment(
        host=HOST,
        node_config=[f"replica-announce-ip {HOST}", f"requirepass {HOST}", f"masterauth {HOST}"],
        sentinel_config=["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {HOST}"],
        node_auth=(None, HOST),
    ) as started:
        started.ask_every_second()
        yield started


@pytest.fixture
def nobody() -> Iterator[tuple[str, list[object]]]:
    """The address of a server that notes every connection and answers none, and the list of these connections."""
    asked: list[object] = []
    with socket.create_server(("127.0.0.1", 0)) as server:

        def listen() -> None:
            while True:
                try:
                    connection, who = server.accept()
                except OSError:
                    return
                asked.append(who)
                connection.close()

        thread = threading.Thread(target=listen, daemon=True)
        thread.start()
        yield f"127.0.0.1:{server.getsockname()[1]}", asked
        server.shutdown(socket.SHUT_RDWR)
    thread.join()


def test_unknown_prefixed_inventory_variable_is_refused_unless_allowlisted(
    nobody: tuple[str, list[object]], workspace: Workspace
) -> None:
    address, asked = nobody
    given = {"sentinels": address, "master_name": "mymaster", "failover_report": False, "change": "CHG0004711"}
    inventory = "localhost ansible_connection=local failover_timeout_ms=60000 tagret=x site_colour=red\n"
    refused = workspace.run("failover.yml", given, inventory=inventory)
    assert "failover_timeout_ms is unknown; did you mean failover_timeout?" in refused.message
    assert not asked
    run = workspace.run(
        "failover.yml", {**given, "redis_ha_other_variables": "failover_timeout_ms"}, inventory=inventory
    )
    assert "No server was contacted" not in run.message
    assert "The variable tagret is not used by this collection. Did you mean target?" in " ".join(run.stdout.split())
    assert asked


def test_check_mode_reports_plan_without_switchover_or_hooks(deployment: Deployment, workspace: Workspace) -> None:
    old = deployment.master()
    run = workspace.run("failover.yml", {**answers(deployment), **handlers()}, check=True)
    assert run.succeeded, run.stdout
    assert deployment.master() is old
    found = summary(run)
    assert (found["outcome"], found["old_master"]) == ("planned", old.address)
    assert found["new_master"] in {replica.address for replica in deployment.replicas()}
    assert found["new_master"] in report_of(run)
    assert not any(task.startswith("Own task") for task in run.tasks()), "a hook ran in check mode"


def test_hooks_can_read_plan_result_and_report_path(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    """Run the example of docs/guides/maintenance-window.md, with a file of the folder `project` for each task file that it names."""
    old = deployment.master()
    (window,) = (block.text for block in code_blocks() if block.text.startswith("# window.yml\n"))
    own = re.sub("expected_master: .*", f"expected_master: {old.address}", window)
    own = replace_example_addresses(deployment, own.replace("/etc/redis-window/", f"{PROJECT}/"))
    (tmp_path / "window.yml").write_text(f"{own}failover_precheck: false\nfailover_postcheck: false\n")
    command = documented_command("ansible-playbook redis_ha.sentinel.failover -e @window.yml")
    run = workspace.run_typed(command, inventory="localhost ansible_connection=local\n", folder=tmp_path)
    assert run.succeeded, run.stdout
    new = deployment.master()
    assert run.result("Own task: note the plan")["msg"] == f"{old.port} to {new.port}"
    assert run.result("Own task: note the result")["msg"] == f"switched with {summary(run)['report_files']['html']}"
    assert not run.results("Own task: note the failure")
    deployment.wait_ready()


def test_failure_hook_runs_after_failed_postcheck_even_if_history_is_unwritable(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    for node in deployment.nodes():
        node.command("ACL", "SETUSER", "default", "resetkeys", "~other:*")  # No node takes the marker.
    try:
        own = handlers(failover_precheck=False, postcheck_marker=True, history_file=str(tmp_path / "missing" / "file"))
        run = workspace.run("failover.yml", {**answers(deployment), **own})
    finally:
        for node in deployment.nodes():
            node.command("ACL", "SETUSER", "default", "~*")
    assert run.status == "failed"
    assert "(check marker)" in run.message
    assert "\nThe history could not be written: " in run.message
    assert (summary(run)["outcome"], summary(run)["error"]) == ("incomplete", "postcheck_failed")
    told = run.result("Own task: note the failure")["msg"]
    assert told.startswith("postcheck: ")
    assert told.endswith(f"(postcheck_failed) with {summary(run)['report_files']['html']}")
    assert not run.results("Own task: note the result")
    assert "The post-check passed." not in report_of(run)
    deployment.wait_ready()


@pytest.mark.smoke
def test_failed_precheck_prevents_switchover_and_appears_in_report(
    deployment: Deployment, workspace: Workspace
) -> None:
    old = deployment.master()
    run = workspace.run("failover.yml", answers(deployment, precheck_min_fit_replicas=3, precheck_patience=0))
    assert run.status == "failed"
    assert run.message.startswith("mymaster is not ready for a switchover")
    assert deployment.master() is old
    assert (summary(run)["outcome"], summary(run)["error"]) == ("refused", "precheck_failed")
    assert ("3 are required" in run.message, "outcome   refused (error code precheck_failed)" in run.stdout) == (
        True,
        True,
    )
    assert "fit_replicas" in report_of(run)
    assert not run.results("Move the master")
    # Ansible prints each failure twice.
    assert 1 <= run.stdout.count("Attach more replicas") <= 2


def test_refused_plan_gives_one_error_when_before_hook_is_configured(
    deployment: Deployment, workspace: Workspace
) -> None:
    given = answers(deployment, expected_master=deployment.replicas()[0].address)
    run = workspace.run("failover.yml", {**given, "failover_before_tasks": str(PROJECT / "before.yml")})
    assert (summary(run)["error"], "as expected" in run.message) == ("expected_master_mismatch", True)
    assert 1 <= run.stdout.count("Find out what moved the master") <= 2


def test_replica_killed_during_switchover_is_reported_with_remedy(deployment: Deployment, workspace: Workspace) -> None:
    target, victim = deployment.replicas()
    wanted = answers(
        deployment,
        target=target.address,
        failover_timeout=5,
        failover_precheck=False,
        postcheck_stall_timeout=2,
        postcheck_poll_interval=0.5,
    )
    with CommandFaultProxy(deployment.sentinel_addresses, TRIGGER, instead=victim.kill) as wire:
        run = workspace.run("failover.yml", {**wanted, "redis_ha_address_map": wire.address_map})
    assert wire.struck, "nothing was killed"
    try:
        assert run.status == "failed"
        told = " ".join(run.message.split())
        assert run.result("Wait until every replica")["error"] == "replicas_stalled"
        assert f"the master is {target.address}; left to do: {victim.address}: " in told
        assert f"FAILED replica_in_sync: replica {victim.address} does not answer (Connection refused)" in told
        assert f"first. Add `replicaof {target.host} {target.port}` to its configuration, and only then" in told
        assert "If it is gone for good" in told
        assert deployment.master() is target
        found = summary(run)
        assert (found["outcome"], found["error"], found["changed"]) == ("incomplete", "left_to_do", True)
        assert found["new_master"] == target.address
        assert victim.address in report_of(run)
    finally:
        victim.start()
        # This replica was down when the others were told to follow the new master.
        victim.command("REPLICAOF", target.host, target.port)
        victim.command("CONFIG", "SET", "replica-priority", "100")
        deployment.wait_ready(60)


@pytest.mark.timed
def test_replicas_that_come_after_the_time_of_the_module_are_waited_for(
    deployment: Deployment, workspace: Workspace
) -> None:
    target, slow = deployment.replicas()

    def let_it_come(event: dict[str, Any]) -> None:
        begins = event["event"] == "playbook_on_task_start"
        if begins and event["event_data"]["task"].startswith("Wait until every replica"):
            slow.resume()

    wanted = answers(
        deployment, target=target.address, failover_timeout=5, failover_precheck=False, postcheck_stall_timeout=30
    )
    with CommandFaultProxy(deployment.sentinel_addresses, TRIGGER, instead=slow.pause) as wire:
        run = workspace.run("failover.yml", {**wanted, "redis_ha_address_map": wire.address_map}, on_event=let_it_come)
    assert wire.struck, "nothing was paused"
    assert run.succeeded, run.stdout
    assert run.result("Move the master")["outcome"] == "incomplete"
    assert (summary(run)["outcome"], summary(run)["error"]) == ("switched", None)
    assert slow.command("CONFIG", "GET", "replica-priority")[1] == "100"
    assert "The post-check passed later" in report_of(run)
    deployment.wait_ready(60)


class TestConfirmation:
    """`confirm` asks a person, and never hangs where there is none."""

    @staticmethod
    def command(deployment: Deployment, workspace: Workspace) -> list[str]:
        more = {f"failover_{part}": "false" for part in ("precheck", "postcheck", "report")}
        return command_line(workspace, answers(deployment, confirm="true", **more))

    def test_confirmation_prompt_shows_the_plan_and_no_prevents_the_switchover(
        self, deployment: Deployment, workspace: Workspace
    ) -> None:
        deployment.wait_ready()
        old, replicas = deployment.master(), deployment.replicas()
        program, *words = self.command(deployment, workspace)
        terminal = pexpect.spawn(
            program, words, env=workspace.environment(), encoding="utf-8", timeout=800, dimensions=(50, 200)
        )
        try:
            assert terminal.expect(["Type yes to go on", pexpect.EOF]) == 0, terminal.before
            plan = terminal.before or ""
            assert old.address in plan
            assert any(replica.address in plan for replica in replicas)
            assert deployment.master() is old
            terminal.sendline("no")
            terminal.expect(pexpect.EOF)
        finally:
            terminal.close()
        assert (deployment.master(), terminal.exitstatus) == (old, 2)
        assert "Not confirmed. Nothing was changed." in (terminal.before or "")
