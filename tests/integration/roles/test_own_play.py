# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The roles and playbooks as guests in the plays of a user: they do what the play says or refuse, and leave its variables alone."""

from __future__ import annotations

import re

import pytest
import yaml

from lab.runners.manual_pages import code_blocks, replace_example_addresses
from lab.sites.user_plays import LEAVE, NEXT, play, playbook, role_task

pytestmark = pytest.mark.timeout(900)
NOT_READY = {"precheck_min_fit_replicas": 3, "precheck_patience": 0}
REPLICAS = {"east1": "slave", "east2": "slave"}
AS_BEFORE = {"east1": "slave", "east2": "master"}
VETO = [{"fail": {"msg": "not today"}}]


def show(label, *expressions):
    return {"debug": {"msg": " ".join([label, *(f"{{{{ {expression} }}}}" for expression in expressions)])}}


# ---- gates -----------------------------------------------------------------------------------------------------------


GATES = {
    "pre-check": (NOT_READY, "east1,east2", "precheck_failed"),
    "deadline": ({"failover_not_after": "2020-01-01T00:00:00Z"}, "east2", "too_late"),
    "hook": ({"failover_before_tasks": "veto.yml"}, "east1,east2", "vetoed"),
    "option on one host": ({"failover_not_after": "0300"}, "east2", "option_invalid"),
    "confirmation": ({"failover_confirm": True}, "east2", "not_confirmed"),
    "option": ({"failover_not_after": "0300"}, "east1,east2", "option_invalid"),
    "pre-check on one host": (NOT_READY, "east2", "precheck_failed"),
}


def test_ignore_errors_continues_play_but_does_not_bypass_switchover_refusal(own):
    own.write("veto.yml", VETO)
    call = role_task("failover", ignore_errors=True)
    # A later include that is skipped must leave the result alone.
    skipped = role_task("failover", "include_role", when=False)
    told = show("RESULT", "failover_result is succeeded", "failover_result.error")
    ended = own.run(
        *(play(call, skipped, told, name=name, hosts=hosts, vars=gate) for name, (gate, hosts, _) in GATES.items())
    )
    assert (ended.status, ended.moves) == (0, 0)
    for name, (_gate, hosts, error) in GATES.items():
        part = ended.of_play(name)
        assert part.went_on == {host: AS_BEFORE[host] for host in hosts.split(",")}, name
        assert part.shown("RESULT") == [f"False {error}"] * len(part.went_on), name


def test_unreachable_host_in_before_hook_stops_all_hosts_despite_ignore_unreachable(own):
    own.write("ssh", "#!/bin/sh\nexit 255\n").chmod(0o755)
    own.write(
        "hook.yml",
        [
            {
                "command": "true",
                "delegate_to": "away",
                "vars": {"ansible_connection": "ssh", "ansible_ssh_executable": f"{own.workspace.folder}/ssh"},
            }
        ],
    )
    ended = own.run(play(role_task("failover"), ignore_unreachable=True, vars={"failover_before_tasks": "hook.yml"}))
    assert (ended.status != 0, ended.moves, ended.went_on, "leader_lost" in ended.text) == (True, 0, {}, True)


def test_start_at_task_does_not_bypass_precheck(own):
    ended = own.run(play(role_task("failover"), vars=NOT_READY), words="--start-at-task 'Move the master'")
    assert (ended.status, ended.moves, ended.went_on, "fit_replicas" in ended.text) == (2, 0, {}, True)


# ---- every host counts -----------------------------------------------------------------------------------------------


@pytest.mark.ci
def test_one_switchover_moves_master_off_all_hosts_of_serial_batch(own):
    own.write("hook.yml", [show("HOOK", "1")])
    told = show("RESULT", "failover_result.msg is search('was moved')", "report_files.html is file")
    given = {"failover_avoid": LEAVE, "failover_before_tasks": "hook.yml"}
    ended = own.run(play(role_task("failover"), told, serial=2, vars=given))
    assert (ended.status, ended.moves, ended.went_on, ended.shown("RESULT")) == (0, 1, REPLICAS, ["True True"] * 2)
    assert (ended.text.count("changed=1"), ended.text.count("changed=0"), ended.shown("HOOK")) == (1, 1, ["1"])


def test_free_strategy_is_refused_when_hosts_use_different_sentinels_of_one_deployment(own):
    given = {"redis_ha_sentinels": "{{ own_sentinel }}", "redis_ha_run_once": False, "failover_avoid": LEAVE}
    ended = own.run(play(role_task("failover"), strategy="free", vars=given))
    assert (ended.status, ended.moves, ended.went_on, "for the same deployment" in ended.text) == (2, 0, {}, True)


def test_play_with_multiple_deployments_is_refused_and_names_run_once(own):
    both = play(role_task("failover"), hosts="east1,east2,west1,west2", vars={"failover_avoid": LEAVE})
    ended = own.run(both)
    assert (ended.status, ended.moves, ended.went_on, "redis_ha_run_once: false" in ended.text) == (2, 0, {}, True)


def test_hosts_with_different_connection_settings_switch_shared_master_once(own):
    variables = {"redis_ha_sentinels": "{{ own_sentinel }}", "redis_ha_delegate_to": "{{ inventory_hostname }}"}
    ended = own.run(play(role_task("failover"), vars={**variables, "failover_avoid": LEAVE}))
    assert (ended.status, ended.moves, ended.went_on) == (0, 1, REPLICAS)


def test_skipped_roles_and_playbooks_print_no_warnings_or_errors(own):
    roles = (role_task(name, when=False) for name in ("failover", "drain", "precheck", "drill", "report"))
    ended = own.run({**playbook("rolling_maintenance"), "when": False}, play(*roles), words="--limit east")
    assert (ended.status, ended.went_on) == (0, AS_BEFORE)
    assert not re.search(r"WARNING|ERROR|undefined", ended.text)


def test_run_once_include_shares_result_and_failure_with_all_hosts(own):
    once = role_task("failover", "include_role", run_once=True)
    assert own.run(play(once, vars=NOT_READY)).went_on == {}
    assert own.run(play(once, show("RESULT", "failover_result.outcome"))).shown("RESULT") == ["switched"] * 2


def test_run_once_include_is_refused_when_avoid_option_differs_per_host(own):
    call = role_task("failover", "include_role", vars={"failover_avoid": LEAVE})
    ended = own.run(play({**call, "run_once": True}))
    assert (ended.status, ended.went_on, "Remove run_once" in ended.text) == (2, {}, True)
    assert own.run(play(call)).went_on == REPLICAS


def test_when_condition_on_current_master_is_refused_or_warned_except_on_include_role(own):
    master = "{{ lookup('redis_ha.sentinel.master', 'mymaster', sentinels=redis_ha_sentinels, result='parts') }}"
    variables = {"master": master, "failover_avoid": LEAVE, "drain_hosts": LEAVE}
    keywords = {"when": "master.host == redis_ha_address", "vars": variables}
    ended = own.run(play(role_task("drain", **keywords), hosts="east2"))
    assert (ended.status, ended.moves, "on include_role" in ended.text) == (2, 0, True)
    ended = own.run(play(role_task("failover", "include_role", **keywords), hosts="east2"))
    assert (ended.went_on, "Run the post-check" in ended.text) == ({"east2": "slave"}, True)
    ended = own.run(play(role_task("failover", **keywords), hosts=f"east{own.east.master().host[-1]}"))
    assert (ended.status, ended.moves, "on include_role" in ended.text) == (0, 1, True)


def test_module_in_included_tasks_switches_once_under_free_strategy(own):
    own.write(
        "move.yml", [{"redis_ha.sentinel.failover": {"sentinels": "{{ own_sentinel }}", "master_name": "mymaster"}}]
    )
    late = {"command": "sleep {{ 2 * (inventory_hostname == 'east2') }}"}
    ended = own.run(play(late, {"include_tasks": "move.yml"}, strategy="free"))
    assert (ended.status, ended.moves) == (0, 1)


# ---- the user's variables --------------------------------------------------------------------------------------------


@pytest.mark.ci
def test_playbook_does_not_leak_localhost_variables_into_later_plays(own):
    own.write("host_vars/localhost", {"colour": "red", "precheck_min_fit_replicas": "{{ wanted }}", "wanted": 2})
    own.write("roles/paint/defaults/main.yml", {"colour": "green"})
    own.write("roles/paint/tasks/main.yml", [show("COLOUR", "colour", "wanted is defined")])
    plays = (playbook("precheck"), play(hosts="all", roles=["paint"]))
    assert own.run(*plays, words="--limit west").shown("COLOUR") == ["green False"] * 3


def test_limited_playbook_falls_back_to_localhost_variables_and_failure_stops_later_plays(own):
    own.write("hook.yml", [show("HOOK", "ticket", "teams[1]", "retries + 1")])
    lent = {
        "ticket": "CHG-{{ inventory_hostname }}",
        "teams": ["a", "b"],
        "retries": 1,
        "failover_failure_tasks": "hook.yml",
    }
    own.write("host_vars/localhost", {**lent, **NOT_READY})
    ended = own.run(playbook("failover"), play(hosts="all"), words="--limit west")
    assert (ended.status, ended.moves, ended.went_on, ended.shown("HOOK")) == (2, 0, {}, ["CHG-west1 b 2"])


def test_a_later_play_on_localhost_keeps_the_python_of_the_inventory(own):
    own.write("controller", "localhost\n")
    own.write("group_vars/all", {"ansible_python_interpreter": "/site/python"})
    own.write("hook.yml", [{"command": "true"}])
    move = playbook(
        "failover", sentinels=own.east.sentinel_addresses[0], master_name="mymaster", failover_after_tasks="hook.yml"
    )
    later = {"hosts": "localhost", "gather_facts": False, "tasks": [show("PYTHON", "ansible_python_interpreter")]}
    ended = own.run(move, later, words="-i controller")
    assert (ended.status, ended.moves, ended.shown("PYTHON")) == (0, 1, ["/site/python"])


def test_a_hook_can_call_a_module_though_the_python_of_localhost_lacks_redis_py(own):
    bare = own.write("bare-python", f'#!/bin/sh\nexec {own.workspace.python} -S "$@"\n')
    bare.chmod(0o755)
    own.write("controller", f"localhost ansible_python_interpreter={bare}\n")
    call = {"redis_ha.sentinel.topology_info": {"sentinels": "{{ redis_ha_sentinels }}"}}
    own.write("hook.yml", [call, show("PYTHON", "failover_python_interpreter == ansible_playbook_python")])
    move = playbook(
        "failover", sentinels=own.east.sentinel_addresses[0], master_name="mymaster", failover_after_tasks="hook.yml"
    )
    ended = own.run(move, words="-i controller")
    assert (ended.status, ended.moves, ended.shown("PYTHON")) == (0, 1, ["True"])


def test_failback_role_warns_about_module_defaults_that_it_does_not_apply(own):
    defaults = {"accept_loss": True, "timeout": 60}
    back = {"move_back_targets": {"mymaster": own.east.nodes()[0].address}}
    ended = own.run(
        play(role_task("move_back"), hosts="east1", vars=back, module_defaults={"redis_ha.sentinel.drain": defaults})
    )
    assert (ended.moves, ended.status, "module_defaults of the play" in ended.text) == (1, 0, True)


def test_failback_with_nothing_to_move_draws_no_deprecation_warning(own):
    back = {"move_back_targets": {"mymaster": own.east.master().address}}
    ended = own.run(play(role_task("move_back"), show("CHANGED", "move_back_result is changed"), vars=back))
    assert (ended.status, ended.shown("CHANGED"), "DEPRECATION" in ended.text) == (0, ["False"] * 2, False), ended.text


def failover_with_defaults(defaults, hosts="east1", **keywords):
    return play(
        role_task("failover"), hosts=hosts, module_defaults={"redis_ha.sentinel.failover": defaults}, **keywords
    )


def test_switchover_honors_per_host_avoid_option_from_module_defaults(own):
    ended = own.run(failover_with_defaults({"avoid": LEAVE}, hosts="east1,east2"))
    assert (ended.status, ended.moves, ended.went_on) == (0, 1, REPLICAS)


DEFAULTS = {
    "plain": ({"target": "east3"}, {}, False, "target east3;"),
    "one template": ("{{ {'target': 'east3'} }}", {}, False, "target east3;"),
    "omitted": ({"target": "{{ nowhere | default(omit) }}"}, {}, False, "target not set;"),
    "guard": ({"expected_master": "127.0.0.31:1"}, {}, True, "expected_master 127.0.0.31:1"),
    "overridden": ({"target": "east3"}, {"failover_target": "east1"}, False, "target east1;"),
    "no value": ({"avoid": "{{ nowhere }}"}, {}, True, "undefined"),
}


def test_role_uses_module_defaults_unless_role_variable_overrides_them(own):
    tasks = [{"block": [role_task("failover")], "rescue": [show("RESCUED", "1")]}]
    plays = (
        failover_with_defaults(defaults, name=name, vars=variables, tasks=tasks)
        for name, (defaults, variables, *_) in DEFAULTS.items()
    )
    ended = own.run(*plays, words="--check")
    assert ended.status == 0
    for name, (*_, fails, said) in DEFAULTS.items():
        part = ended.of_play(name)
        assert (bool(part.shown("RESCUED")), said in part.text) == (fails, True), name


def workflow_job(own, plays, artifacts=None, check=False):
    own.write("site.yml", plays)
    given = {"awx_job_id": 1, "awx_workflow_job_id": 1, "redis_ha_run_once": False, **(artifacts or {})}
    hosts = (own.workspace.folder / "hosts").read_text()
    return own.workspace.run("site.yml", given, project=own.workspace.folder, inventory=hosts, check=check)


def test_each_deployment_of_play_is_checked_against_its_own_approved_plan(own):
    plays = [play(role_task("failover"), hosts="east1,east2,west1")]
    approved = workflow_job(own, plays, check=True).artifacts
    moves = {plan["moves"][0]["master"]: plan["moves"][0] for plan in approved.values()}
    east, west = own.east.master(), own.west.master()
    assert set(moves) == {east.address, west.address}
    assert own.run(play(role_task("failover"), hosts="west1")).moves == 1
    west = own.west.master()
    ran = workflow_job(own, plays, approved)
    assert (ran.status, own.west.master()) == ("failed", west)
    assert own.east.master().address == moves[east.address]["target"]
    assert list(ran.artifacts.values()) == [{}], "only the plan that was carried out is used up"


def test_approved_plan_allows_later_batch_after_earlier_batch_switched_master(own):
    plays = [play(role_task("failover"), hosts="east2,east1", serial=1, vars={"failover_avoid": LEAVE})]
    approved = workflow_job(own, plays, check=True).artifacts
    assert len(approved) == 1
    ran = workflow_job(own, plays, approved)
    assert ran.succeeded, ran.stdout
    assert own.east.master() is not own.east.nodes()[0]


def test_playbook_tolerates_unrelated_variables_and_templates_other_hosts_at_most_once(own):
    address = (
        f"{{{{ lookup('pipe', 'echo ' ~ inventory_hostname ~ ' >>{own.workspace.folder}/asked; echo 192.0.2.1') }}}}"
    )
    own.write(
        "others", {"web": {"hosts": {f"web{number}": {} for number in range(20)}, "vars": {"ansible_host": address}}}
    )
    own.write("group_vars/all", {"client_libraries": ["libpq-dev"]})
    ended = own.run(playbook("failover"), words="-i others --limit east")
    asked = (own.workspace.folder / "asked").read_text().split()
    assert (ended.status, ended.moves, len(asked)) == (0, 1, len(set(asked)))


def test_a_second_rolling_maintenance_leaves_the_hosts_of_the_first_alone(own):
    own.write("work.yml", [show("WORK", "inventory_hostname")])
    plays = [
        playbook(
            "rolling_maintenance",
            sentinels=deployment.sentinel_addresses[0],
            rolling_hosts=host,
            rolling_state_file=host,
            rolling_maintenance_tasks="work.yml",
        )
        for host, deployment in (("west1", own.west), ("east1", own.east))
    ]
    ended = own.run(*plays)
    assert (ended.status, ended.shown("WORK")) == (0, ["east1", "west1"])


def test_password_in_drill_command_is_masked_in_output_and_reports(own):
    secret = "hush-4711"
    failing = "sh -c 'echo wrong password {{ redis_ha_redis_password }} >&2; exit 1'"
    commands = {
        "drill_stop_command": failing,
        "drill_start_command": failing,
        "drill_stop_timeout": 2,
        "drill_become": False,
    }
    own.write("group_vars/east", {**commands, "redis_ha_redis_password": secret, "redis_ha_redis_username": "default"})
    ended = own.type(
        f"ansible-playbook -i hosts redis_ha.sentinel.drill --limit east -e drill=true -e expected_master={own.east.master().address} -vvv"
    )
    reports = [path.read_text() for path in own.workspace.reports.iterdir()]
    assert (ended.status, len(reports)) == (2, 2)
    assert [("wrong password ***" in text.replace("\\", ""), secret in text) for text in (ended.text, *reports)] == [
        (True, False)
    ] * 3


# ---- the page --------------------------------------------------------------------------------------------------------


def of_the_page(own, name, group):
    """A play of docs/guides/own-play.md, with `NEXT` in place of its patch."""
    texts = [block.text for block in code_blocks() if block.page == "docs/guides/own-play.md"]
    ((found,),) = (yaml.safe_load(text) for text in texts if text.startswith(f"- name: {name}"))
    own.write("group_vars/east.yml", replace_example_addresses(own.east, texts[0]))
    tasks = [NEXT if task["name"] == NEXT["name"] else task for task in found.get("tasks", [NEXT])]
    return {**found, "hosts": group, "gather_facts": False, "tasks": tasks}


def test_a_patching_play_of_the_page_never_patches_the_master(own):
    ended = own.run(of_the_page(own, "Patch hosts that have several masters", "east"))
    assert (ended.status, ended.went_on) == (0, {**REPLICAS, "east3": "slave"})
    assert ended.text.count("Run the post-check of mymaster") >= 3


def test_documented_play_patches_master_host_last_with_one_switchover(own):
    find = of_the_page(own, "Find the host of the master", "east")
    ended = own.run(find, of_the_page(own, "Patch the hosts of mymaster", "patch_first:patch_last"))
    assert (ended.status, ended.moves, list(ended.went_on)) == (0, 1, ["east1", "east3", "east2"])
    assert set(ended.went_on.values()) == {"slave"}
    assert ended.text.count("Run the post-check of mymaster") >= 3


def test_documented_patch_play_reports_refused_drain_and_skips_patching(own):
    ended = own.run(
        of_the_page(own, "Patch hosts that have several masters", "east2"), words="-e drain_min_sentinels=4"
    )
    assert (ended.status, ended.moves, ended.went_on, "east2 was not patched: " in ended.text) == (2, 0, {}, True)


def test_documented_play_switches_no_master_unless_all_deployments_pass_precheck(own):
    both = of_the_page(own, "Leave the first host of every deployment", "east,west")
    both["vars"]["failover_avoid"] = both["vars"]["failover_avoid"].replace("1$", "2$")
    own.write("group_vars/west", NOT_READY)
    refused = own.run(both)
    own.write("group_vars/west", {})
    moved = own.run(both)
    assert (refused.status, refused.moves, moved.status, moved.moves) == (2, 0, 0, 2)
    assert (moved.went_on["east2"], moved.went_on["west2"]) == ("slave", "slave")
