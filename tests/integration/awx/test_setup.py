# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""awx/setup.yml makes every object in AWX, and each refers to the right others. The modules of awx.awx are real; a stand-in plays AWX."""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterator
from typing import Any

import pytest

from lab.awx.fake_api import FakeAwx, require_awx_modules
from lab.awx.jobs import TEMPLATES
from lab.checkout import CHECKOUT
from lab.runners.manual_pages import documented_command
from lab.runners.playbooks import PlaybookRun, Workspace

# The playbook has many tasks, and each of them starts a module.
pytestmark = pytest.mark.timeout(1200)
NAME = "Redis and Valkey under Sentinel"
WINDOW, ROLLING = "Sentinel maintenance window", "Sentinel rolling maintenance"
ON_HOSTS = {ROLLING, "Sentinel drill", "Sentinel failback"}
ON_DEPLOYMENTS = {"Sentinel deployments", "Sentinel deployments report"}
ONLY_THE_PROJECT: dict[str, Any] = {"job_templates": [], "deployments_job_templates": [], "workflows": []}


@pytest.fixture
def awx(request: pytest.FixtureRequest) -> Iterator[FakeAwx]:
    require_awx_modules()
    prefix = getattr(request, "param", "/api/")
    with FakeAwx(prefix, organizations=["Default"], inventories=["Hosts", "Deployments"]) as it:
        it.make(
            "job_templates", {"name": "Sentinel status", "organization": it.named("organizations")["Default"]["id"]}
        )
        for name, kind in {"Root": "Machine", "Admin": "Machine", "Git": "SCM", "Registry": "Registry"}.items():
            it.make("credentials", {"name": name, "credential_type": kind})
        for team in ("Operators", "Approvers"):
            it.make("teams", {"name": team, "organization": it.named("organizations")["Default"]["id"]})
        yield it


def try_to_set_up(workspace: Workspace, awx: FakeAwx, **more: Any) -> PlaybookRun:
    """Run the command of docs/guides/awx.md, with further variables, which get the prefix `awx_setup_`."""
    given = json.dumps({f"awx_setup_{name}": value for name, value in more.items()})
    command = f"{documented_command('ansible-playbook awx/setup.yml')} -e '{given}'"
    return workspace.run_typed(command, inventory="", folder=CHECKOUT, environment=awx.environment)


def set_up(workspace: Workspace, awx: FakeAwx, **more: Any) -> PlaybookRun:
    """At no moment may a launch of a new workflow run only a part of it, or its nodes in another order."""
    earlier = awx.named("workflow_job_templates")
    run = try_to_set_up(workspace, awx, **more)
    assert run.succeeded, run.stdout
    for new in awx.launches.keys() - earlier.keys():
        assert awx.launches[new] == {(), tuple(awx.launch(new))}
    return run


# The other tests have the usual prefix of the API.
@pytest.mark.parametrize("awx", ["/api/controller/"], indirect=True)
def test_documented_setup_command_creates_awx_objects_for_one_deployment(awx: FakeAwx, workspace: Workspace) -> None:
    status, by_hand = awx.named("job_templates")["Sentinel status"], [awx.named("credentials")["Root"]["id"]]
    awx.belonging[status["url"], "credentials"] = list(by_hand)
    set_up(workspace, awx)
    (project,) = awx.named("projects").values()
    (image,) = awx.named("execution_environments").values()
    inventory = awx.named("inventories")[NAME]
    assert (project["scm_url"], image["image"]) == (
        "https://git.example/redis-window.git",
        "images.example/redis-ha-ee",
    )
    assert project["scm_update_on_launch"] is False, "a job must start while Git is down"
    assert len(awx.named("credential_types")) == 4
    (host,) = awx.named("hosts").values()
    assert (host["name"], host["inventory"]) == ("localhost", inventory["id"])

    templates = awx.named("job_templates")
    assert not (ON_HOSTS | ON_DEPLOYMENTS) & set(templates)
    for template in templates.values():
        made_of = (template["project"], template["inventory"], template["execution_environment"])
        assert made_of == (project["id"], inventory["id"], image["id"])
        survey = CHECKOUT / "awx" / "surveys" / f"{template['playbook'].removesuffix('.yml')}.json"
        assert awx.surveys[template["url"]] == json.loads(survey.read_text())
    assert awx.launch("Sentinel maintenance window") == [
        "Sentinel failover --check",
        "Move the master",
        "Sentinel failover",
    ]
    assert awx.launch("Sentinel recovery") == ["Sentinel hold and plan", "Recover the master", "Sentinel recover"]
    assert json.loads(templates["Sentinel hold and plan"]["extra_vars"]) == {"recover_plan_only": True}
    assert [name for name, template in templates.items() if not template["ask_limit_on_launch"]] == ["Sentinel history"]
    assert awx.belonging[status["url"], "credentials"] == by_hand, "setup.yml was given no credentials"


def test_setup_with_all_inventories_and_credentials_is_idempotent(awx: FakeAwx, workspace: Workspace) -> None:
    awx.make("credentials", {"name": "Sentinel", "credential_type": "Other"})
    more: dict[str, Any] = {
        "hosts_inventory": "Hosts",
        "deployments_inventory": "Deployments",
        "credentials": ["Sentinel"],
        "hosts_credentials": ["Root"],
        "project_credential": "Git",
        "image_credential": "Registry",
    }
    set_up(workspace, awx, **more)
    for name, template in awx.named("job_templates").items():
        inventory = "Hosts" if name in ON_HOSTS else "Deployments" if name in ON_DEPLOYMENTS else NAME
        assert template["inventory"] == awx.named("inventories")[inventory]["id"]
        assert attached(awx, name) == ({"Sentinel", "Root"} if name in ON_HOSTS else {"Sentinel"})
    for kind, credential in (("projects", "Git"), ("execution_environments", "Registry")):
        assert awx.named(kind)[NAME]["credential"] == awx.named("credentials")[credential]["id"]
    assert awx.launch(f"{ROLLING} window") == [f"{ROLLING} --check", "Maintain the hosts", ROLLING]
    deployments = "Sentinel deployments"
    ways = [f"{deployments} --check", "Act on every deployment", deployments, f"{deployments} report"]
    assert awx.launch(deployments) == ways

    updates = len(awx.items["project_updates"])
    again = set_up(workspace, awx, **more)
    told = [event["event_data"] for event in again.events if event["event"] == "runner_on_ok"]
    assert [it["task"] for it in told if it["res"].get("changed")] == []
    assert len(awx.items["project_updates"]) == updates + 1, "nothing else fetches a new version"


def test_setup_rerun_keeps_approvals_and_user_added_workflow_nodes_and_credentials(
    awx: FakeAwx, workspace: Workspace
) -> None:
    """AWX holds the workflow of an earlier release, to which a user has added two nodes. Only the templates of the workflows are set up."""
    organization = awx.named("organizations")["Default"]["id"]
    jobs = {
        name: awx.make("job_templates", {"name": name, "organization": organization})
        for name in ("Sentinel precheck", "Sentinel failover", ROLLING, "Silence alerts", "Page somebody")
    }
    approval = awx.make("workflow_approval_templates", {"name": "Move the master"})
    workflow = awx.make("workflow_job_templates", {"name": WINDOW, "organization": organization})
    chain = {"precheck": "Sentinel precheck", "approval": "", "own": "Silence alerts", "failover": "Sentinel failover"}
    nodes = {
        identifier: awx.make(
            "workflow_job_template_nodes",
            {
                "identifier": identifier,
                "workflow_job_template": workflow["id"],
                "unified_job_template": jobs.get(name, approval)["id"],
            },
        )
        for identifier, name in {**chain, "page": "Page somebody"}.items()
    }
    nodes["approval"]["related"]["unified_job_template"] = approval["url"]
    for parent, child in itertools.pairwise(chain):
        nodes[parent]["success_nodes"].append(nodes[child]["id"])
    nodes["failover"]["success_nodes"].append(nodes["page"]["id"])
    awx.make("credentials", {"name": "Sentinel", "credential_type": "Other"})
    awx.belonging[jobs[ROLLING]["url"], "credentials"] = [
        awx.named("credentials")[it]["id"] for it in ("Sentinel", "Root")
    ]

    few = {"job_templates": [TEMPLATES["Sentinel failover"]], "hosts_job_templates": [TEMPLATES[ROLLING]]}
    run = set_up(workspace, awx, **few, hosts_inventory="Hosts", hosts_credentials=["Admin"])

    kept = ["Sentinel failover --check", "Move the master", "Silence alerts", "Sentinel failover", "Page somebody"]
    assert awx.launch(WINDOW) == kept
    assert awx.launches[WINDOW] == {("Sentinel precheck", *kept[1:]), tuple(kept)}, "it is whole at every moment"
    # AWX denies a waiting approval when its node or its template is deleted.
    assert awx.items["workflow_job_template_nodes"][nodes["approval"]["id"]]["unified_job_template"] == approval["id"]
    assert awx.items["workflow_approval_templates"][approval["id"]]["timeout"] == 14400
    assert awx.launch(f"{ROLLING} window") == [f"{ROLLING} --check", "Maintain the hosts", ROLLING]
    assert attached(awx, ROLLING) == {"Sentinel", "Admin"}
    assert awx.named("projects")[NAME]["scm_update_on_launch"] is False
    assert jobs["Sentinel failover"]["description"].startswith("Launch it to move")
    assert workflow["description"].startswith("Launch it to move")
    assert awx.roles_of("Operators") == awx.roles_of("Approvers") == set(), "no team was named"
    assert "has no Galaxy credential" in run.stdout


def test_the_teams_get_their_roles_and_an_administrator_of_the_organization_can_rerun(
    awx: FakeAwx, workspace: Workspace
) -> None:
    galaxy = awx.make("credentials", {"name": "Ansible Galaxy", "credential_type": "Galaxy"})
    awx.belonging[awx.named("organizations")["Default"]["url"], "galaxy_credentials"] = [galaxy["id"]]
    of_nodes = ("Sentinel failover", "Sentinel hold and plan", "Sentinel recover")
    more: dict[str, Any] = {
        "job_templates": [TEMPLATES[name] for name in ("Sentinel status", *of_nodes)],
        "operators_team": "Operators",
        "approvers_team": "Approvers",
        "approval_timeout_s": "3600",
    }
    assert "no Galaxy credential" not in set_up(workspace, awx, **more).stdout
    workflows = awx.named("workflow_job_templates")
    assert workflows.keys() == {"Sentinel switchover", WINDOW, "Sentinel recovery"}
    assert awx.launch("Sentinel switchover") == awx.launch(WINDOW)
    plans = {("read", name) for name in of_nodes}
    assert awx.roles_of("Operators") == plans | {("execute", name) for name in (*workflows, "Sentinel status")}
    assert awx.roles_of("Approvers") == plans | {("approval", name) for name in workflows}
    templates = {**awx.named("job_templates"), **workflows}
    in_turn = {name for name, it in templates.items() if not it.get("allow_simultaneous")}
    assert in_turn == {"Sentinel status", "Sentinel failover"}, "no approval and no recovery blocks another deployment"

    awx.is_system_administrator = False
    again = set_up(workspace, awx, **more)
    assert ("changed=0" in again.stdout, "encrypted data" in again.stdout) == (True, False), again.stdout


@pytest.mark.parametrize(
    ("more", "cause"), [({}, "only a system administrator"), ({"approvers_team": "Aprovers"}, "has no team Aprovers")]
)
def test_setup_without_admin_rights_or_with_unknown_team_fails_before_any_change(
    more: dict[str, str], cause: str, awx: FakeAwx, workspace: Workspace
) -> None:
    awx.is_system_administrator, before = False, json.dumps(awx.items)
    run = try_to_set_up(workspace, awx, **more)
    assert (run.succeeded, cause in run.stdout, json.dumps(awx.items)) == (False, True, before), run.stdout


@pytest.mark.parametrize(
    ("more", "cause"),
    [
        ({"organization": "Defualt"}, "has no organization Defualt"),
        ({"credentials": ["Rot"], "project_credential": "Gti"}, "has no credential Rot"),
        ({"credentials": "Root"}, "are lists"),
        ({"credentials": ["Root", "Admin"]}, "Root and Admin have the same type"),
        ({"project_credential": "Git"}, "more than one credential named Git"),
        ({"hosts_inventory": "Host"}, "has no inventory Host"),
        ({"approval_timeout_s": "4h"}, "a number of seconds, not 4h"),
        ({"deployments_inventory": "Deployments", "slices": "two"}, "a number of jobs, not two"),
        ({"name": "Taken"}, "Choose another awx_setup_name"),
    ],
)
def test_setup_with_bad_input_fails_with_one_error_before_any_change(
    more: dict[str, Any], cause: str, awx: FakeAwx, workspace: Workspace
) -> None:
    awx.make("credentials", {"name": "Git", "credential_type": "SCM"})
    awx.make("inventories", {"name": "Taken", "organization": awx.make("organizations", {"name": "Other"})["id"]})
    before = json.dumps(awx.items)
    run = try_to_set_up(workspace, awx, **more)
    assert (run.stdout.count("fatal:"), cause in run.stdout, json.dumps(awx.items)) == (1, True, before), run.stdout


def test_setup_accepts_credential_ids_multiple_vaults_and_unused_credential_names(
    awx: FakeAwx, workspace: Workspace
) -> None:
    for name in ("Vault 1", "Vault 2"):
        awx.make("credentials", {"name": name, "credential_type": "Vault", "kind": "vault"})
    git = awx.named("credentials")["Git"]["id"]
    more = {"credentials": ["Vault 1", "Vault 2"], "hosts_credentials": ["Unused"], "deployments_inventory": NAME}
    set_up(workspace, awx, **more, project_credential=str(git), **ONLY_THE_PROJECT)
    assert awx.named("projects")[NAME]["credential"] == git


def test_setup_restores_previous_branch_when_project_update_fails(awx: FakeAwx, workspace: Workspace) -> None:
    awx.missing_branches = {""}
    assert "No job can start" in try_to_set_up(workspace, awx).stdout
    assert "No job can start" in try_to_set_up(workspace, awx).stdout, "the earlier settings fail, too"

    awx.missing_branches = {"mian"}
    run = try_to_set_up(workspace, awx, project_branch="mian")
    project = awx.named("projects")[NAME]
    assert (run.succeeded, project["scm_branch"], project["status"]) == (False, "", "successful")
    assert "keeps its earlier repository and branch" in run.stdout


def test_setup_rerun_restores_missing_workflow_link_and_keeps_machine_credential(
    awx: FakeAwx, workspace: Workspace
) -> None:
    few = {"job_templates": [TEMPLATES["Sentinel failover"]], "hosts_job_templates": [TEMPLATES[ROLLING]]}
    assert (
        "WARNING: no credential"
        not in set_up(workspace, awx, **few, hosts_inventory="Hosts", hosts_credentials=["Root"]).stdout
    )
    passwords, authorities, *_others = (it["id"] for it in awx.named("credential_types").values())
    awx.make("credentials", {"name": "Sentinel", "credential_type": passwords})
    old = awx.make("credentials", {"name": "Old CA", "credential_type": authorities})
    awx.belonging[awx.named("job_templates")[ROLLING]["url"], "credentials"].append(old["id"])
    nodes = {it["identifier"]: it for it in awx.nodes_of(WINDOW).values()}
    own = awx.make(
        "workflow_job_template_nodes",
        {"identifier": "own", "workflow_job_template": nodes["approval"]["workflow_job_template"]},
    )
    nodes["approval"]["success_nodes"][:] = [own["id"]]

    warned = set_up(workspace, awx, **few, hosts_inventory="Hosts")
    assert "no credential for the servers is attached to Sentinel failover," in warned.stdout
    mended = set_up(workspace, awx, **few, hosts_inventory="Hosts", credentials=["Sentinel"])
    assert "WARNING: no credential" not in mended.stdout
    assert set(nodes["approval"]["success_nodes"]) == {own["id"], nodes["failover"]["id"]}
    assert attached(awx, ROLLING) == {"Sentinel", "Root"}


def attached(awx: FakeAwx, template: str) -> set[str]:
    """The names of the credentials of a job template."""
    ids = awx.belonging[awx.named("job_templates")[template]["url"], "credentials"]
    return {awx.items["credentials"][it]["name"] for it in ids}
