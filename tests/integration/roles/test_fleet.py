# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One play moves the masters of five deployments in one inventory, and writes one report. It also works if AWX cuts the job into slices."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.runners.manual_pages import documented_command
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.runners.prompt import paused_at_confirmation

PLAYBOOKS = CHECKOUT / "playbooks"
HOSTS = ("127.0.0.2", "127.0.0.3")
NAMES = ("shop", "search", "mail-1", "wiki", "chat")
COMMAND = "ansible-playbook redis_ha.sentinel.fleet -i deployments.yml"
ALL = "[all:vars]\nfailover_precheck=false\nfailover_postcheck=false\nreport_title=CHG0031337\n"
UNCHECKED = {"failover_precheck": False, "failover_postcheck": False}
"""Other tests cover the checks before and after the move of a single deployment."""

pytestmark = pytest.mark.timeout(1800)
Fleet = Mapping[str, Deployment]


@pytest.fixture(scope="module")
def fleet() -> Iterator[Fleet]:
    with ExitStack() as stack, ThreadPoolExecutor() as pool:
        made = {name: Deployment(replicas=1, sentinels=3, down_after_ms=2000, host=HOSTS) for name in NAMES}
        list(pool.map(Deployment.start, made.values()))
        for deployment in made.values():
            stack.callback(deployment.stop)
            deployment.ask_every_second()
        yield made


def inventory(fleet: Fleet, names: tuple[str, ...] = NAMES, **more: str) -> str:
    rows = [
        f"{name} redis_ha_sentinels={','.join(fleet[name].sentinel_addresses)} redis_ha_master_name=mymaster {more.get(name, '')}"
        for name in names
    ]
    return "[deployments]\n" + "\n".join(rows) + "\n"


def as_typed(workspace: Workspace, ending: str, inventory: str, hosts: Mapping[str, str] | None = None) -> PlaybookRun:
    """Run the command of docs/guides/fleet.md with this ending, and with other hosts in place of the page's. Further variables stand in the inventory."""
    command = documented_command(f"{COMMAND} {ending}")
    for shown, host in (hosts or {}).items():
        assert shown in command
        command = command.replace(shown, host)
    return workspace.run_typed(command, inventory=inventory + ALL)


def run(workspace: Workspace, inventory: str, **given: object) -> PlaybookRun:
    return workspace.run("fleet.yml", {**UNCHECKED, **given}, project=PLAYBOOKS, inventory=inventory)


@pytest.mark.ci
def test_fleet_switches_other_deployments_when_one_is_refused(fleet: Fleet, workspace: Workspace) -> None:
    old = {name: fleet[name].master().address for name in NAMES}
    asked = inventory(fleet, wiki="failover_expected_master=127.0.0.1:1")
    moved = as_typed(workspace, "-e fleet_role=failover --forks 10", asked)
    assert moved.status == "failed", "one of them has failed"
    now = {name: fleet[name].master().address for name in NAMES}
    assert {name for name in NAMES if now[name] == old[name]} == {"wiki"}

    # The refusal of one master does not stop the task, and each deployment has its row.
    told = {entry["deployment"]: entry for name, entry in moved.artifacts.items() if name != "redis_ha_report"}
    assert set(told) == set(NAMES)
    for name in NAMES:
        (row,) = told[name]["masters"]
        assert (row["outcome"], row["old_master"]) == ("refused" if name == "wiki" else "switched", old[name])
        assert (row["new_master"], row["lossless"]) == (
            (now[name], True) if name != "wiki" else (row["new_master"], None)
        )

    said = moved.result("Show the result of each deployment")["msg"]
    assert said[0].startswith(
        "5 deployments, 5 masters: 4 switched, 1 refused. Failed: wiki. No acknowledged write was lost."
    )
    (page,) = (path for path in workspace.reports.glob("fleet-*.html") if not any(name in path.name for name in NAMES))
    text = page.read_text()
    assert "CHG0031337" in text
    for name in NAMES:
        assert now[name] in text
        own = workspace.reports / f"{page.stem}-{name}.html"
        assert own.exists(), "each has its own report beside it"
        assert f'href="{own.name}"' in text


def test_deployment_set_to_precheck_is_not_switched_when_first_is_set_to_failover(
    fleet: Fleet, workspace: Workspace
) -> None:
    old = {name: fleet[name].master() for name in ("shop", "wiki")}
    hosts = inventory(fleet, tuple(old), shop="fleet_role=failover", wiki="fleet_role=precheck")
    # A survey's blank answer does not hide the inventory's value.
    ran = run(workspace, hosts, fleet_role="")
    assert ran.message.startswith("wiki has another fleet_role than the first deployment"), ran.stdout
    assert [name for name in old if fleet[name].master() is not old[name]] == ["shop"]
    assert ran.artifacts["redis_ha_fleet_of_shop"]["masters"][0]["outcome"] == "switched"


@pytest.mark.parametrize(("first", "second", "check"), [("precheck", "failover", False), ("failover", "drain", True)])
def test_read_only_fleet_run_only_warns_about_differing_fleet_role(
    fleet: Fleet, workspace: Workspace, first: str, second: str, check: bool
) -> None:
    old = {name: fleet[name].master() for name in ("search", "chat")}
    hosts = inventory(fleet, tuple(old), search=f"fleet_role={first}", chat=f"fleet_role={second}")
    ran = workspace.run("fleet.yml", {"fleet_role": ""}, project=PLAYBOOKS, inventory=hosts, check=check)
    assert ran.succeeded, ran.stdout
    assert "chat has another fleet_role" in ran.stdout
    assert {name: fleet[name].master() for name in old} == old
    assert [entry["role"] for name, entry in ran.artifacts.items() if "_fleet_of_" in name] == [first] * 2 * (not check)


def test_one_confirmation_covers_all_deployments_of_batch(fleet: Fleet, workspace: Workspace, tmp_path: Path) -> None:
    old = {name: fleet[name].master() for name in ("shop", "wiki")}
    hosts = tmp_path / "deployments.ini"
    hosts.write_text(inventory(fleet, tuple(old)))
    given = {**UNCHECKED, "fleet_role": "failover"}
    with paused_at_confirmation(workspace, "redis_ha.sentinel.fleet", given, inventory=str(hosts)) as asked:
        assert all(master.address in asked.before for master in old.values())
    assert asked.status == 0, asked.after
    assert all(fleet[name].master() is not old[name] for name in old)


def test_fleet_drain_changes_only_selected_deployments(fleet: Fleet, workspace: Workspace) -> None:
    old = {name: fleet[name].master() for name in NAMES}
    hosts = {"192.0.2.21": old["shop"].host, "198.51.100.21": old["search"].host}
    assert len(set(hosts.values())) == 1, "the other host of each is left to move to"
    drained = as_typed(workspace, "-e fleet_role=drain", inventory(fleet), hosts)
    assert drained.succeeded, drained.stdout
    assert {name for name in NAMES if fleet[name].master() is not old[name]} == {"shop", "search"}


def test_failed_batch_stops_its_job_slice_and_fleet_report_merges_all_slices(
    fleet: Fleet, workspace: Workspace, tmp_path: Path
) -> None:
    """AWX gives each slice some hosts of the inventory. The next node of the workflow gets what all slices have handed on."""
    leave = {"wiki": f"drain_hosts={fleet['wiki'].master().host}"}
    # `lost` names no Sentinels. If the play did not refuse that, it would look for them on this machine.
    first = inventory(fleet, ("wiki",), **leave) + "lost redis_ha_master_name=mymaster\n" + inventory(fleet, ("shop",))
    stopped = run(workspace, first, fleet_serial="2,100%", fleet_role="drain")
    assert stopped.message == "lost has no Sentinels of its own. Give it the variable redis_ha_sentinels."
    said = stopped.result("Show the result of each deployment")["msg"]
    assert "1 switched. Failed: lost. No result, perhaps not begun: shop." in said[0]

    mail = inventory(fleet, ("mail-1",))
    master = fleet["mail-1"].master().address
    planned = as_typed(workspace, "-e fleet_role=failover --check", mail)
    assert planned.succeeded, planned.stdout
    assert fleet["mail-1"].master().address == master
    checked = as_typed(workspace, "-e fleet_role=precheck", f"{mail}[deployments:vars]\nfleet_report=false\n")
    assert checked.succeeded, checked.stdout
    handed_on = {**stopped.artifacts, **checked.artifacts}
    assert len(handed_on.keys() - {"redis_ha_report"}) == 3

    given = {**handed_on, "report_directory": str(tmp_path), "report_name": "whole", "report_formats": ""}
    whole = workspace.run("fleet_report.yml", given, inventory=first + mail)
    assert whole.message.startswith(
        "4 deployments, 2 masters: 1 switched, 1 fit. Failed: lost. No result, perhaps not begun: shop."
    )
    assert (tmp_path / "whole.md").exists(), "a blank answer means both formats"
    page = (tmp_path / "whole.html").read_text()
    assert all(name in page for name in ("wiki", "lost", "shop", "mail-1"))
    chosen = {**checked.artifacts, "report_directory": str(tmp_path), "fleet_hosts": "shop,mail-*"}
    assert (
        "No result, perhaps not begun: shop."
        in workspace.run("fleet_report.yml", chosen, inventory=first + mail).message
    )


@pytest.mark.parametrize("serial", ["1", "2,1"], ids=["alone in a later batch", "beside one that goes on"])
def test_unreachable_host_in_hook_fails_deployment_and_stops_later_batches(
    fleet: Fleet, workspace: Workspace, tmp_path: Path, serial: str
) -> None:
    """No rescue sees an unreachable host, and Ansible runs no further task for it."""
    hook = tmp_path / "hook.yml"
    hook.write_text("- ansible.builtin.ping:\n  when: inventory_hostname == 'search'\n")
    names = ("shop", "search", "chat")
    old = {name: fleet[name].master() for name in names}
    # Nothing listens on port 1.
    hosts = inventory(fleet, names, search="ansible_connection=ssh ansible_host=127.0.0.1 ansible_port=1")
    stopped = run(
        workspace,
        hosts,
        fleet_role="failover",
        fleet_serial=serial,
        failover_after_tasks=str(hook),
        report_name="all",
        report_formats="",
    )
    moved = {name for name in names if fleet[name].master() is not old[name]}
    assert stopped.status == "failed"
    assert "Failed: search. No result, perhaps not begun: chat." in (workspace.reports / "all.html").read_text(), moved
    assert (workspace.reports / "all.md").exists(), "a blank answer means both formats"
    assert moved == {"shop", "search"}
    assert "left no result" in stopped.artifacts["redis_ha_fleet_of_search"]["failure"]
    assert not stopped.artifacts["redis_ha_fleet_of_shop"]["failure"]
