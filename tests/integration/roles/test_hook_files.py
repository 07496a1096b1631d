# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files and roles that a hook names."""

from __future__ import annotations

import re

import pytest
import yaml

from lab.sites.user_plays import play, role_task

pytestmark = pytest.mark.timeout(900)
FAILOVER = "ansible-playbook -i hosts redis_ha.sentinel.failover --limit east"


def say(label, text):
    return {"debug": {"msg": f"{label} {text}"}}


def test_hook_gets_the_users_files_under_everyday_names(own):
    names = ["end", "move", "plan", "run", "select", "snapshot_before"]
    for name in names:
        own.write(f"hooks/{name}.yml", [say("OWN", name)])
    hook = [*({"include_tasks": f"{name}.yml"} for name in names), {"include_vars": "none.yml"}, say("HAS", "{{ a }}")]
    own.write("hooks/before.yml", yaml.safe_dump(hook))
    own.write("hooks/vars/none.yml", {"a": "own"})
    ended = own.type(f"{FAILOVER} -e failover_before_tasks=hooks/before.yml")
    assert (ended.status, ended.moves, ended.shown("OWN"), ended.shown("HAS")) == (0, 1, names, ["own"])
    assert "may fail" not in ended.text


LOOKUP = """
from ansible.plugins.lookup import LookupBase

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options):
        return [term.upper() for term in terms]
"""


def test_hook_loops_over_a_lookup_of_the_role_that_it_imports(own):
    own.write("roles/own/lookup_plugins/loud.py", LOOKUP)
    loop = {"ansible.builtin.debug": {"msg": "OWN {{ item }}"}, "with_loud": ["a"]}
    own.write("before.yml", [{"import_role": {"name": "own"}}, loop])
    ended = own.type(f"{FAILOVER} -e failover_before_tasks=before.yml", ANSIBLE_ROLES_PATH="roles")
    assert (ended.status, ended.moves, ended.shown("OWN")) == (0, 1, ["A"])


SITE = (
    *("templates/above.j2", "files/above.txt", "files/above.sh", "vars/above.yml", "loose.yml"),
    *("hooks/templates/beside.j2", "hooks/files/beside.sh", "hooks/vars/beside.yml", "hooks/near.yml"),
    *("tasks/usual.yml", "roles/own/tasks/main.yml"),
)
COPY = {"dest": "/nowhere/copy"}
NAMED = {
    "above.j2": {"template": {"src": "above.j2", **COPY}},
    "templates/above.j2": {"template": {"src": "templates/above.j2", **COPY}},
    "../templates/above.j2": {"template": {"src": "../templates/above.j2", **COPY}},
    "beside.j2": {"template": {"src": "beside.j2", **COPY}},
    "above.txt": {"copy": {"src": "above.txt", **COPY}},
    "above.sh": {"script": "above.sh --all"},
    "beside.sh": {"script": "beside.sh --all"},
    "above.yml": {"include_vars": "above.yml"},
    "beside.yml": {"include_vars": {"file": "beside.yml"}},
    "loose.yml": {"include_tasks": "loose.yml"},
    "near.yml": {"include_tasks": "near.yml"},
    "usual.yml": {"include_tasks": "usual.yml"},
    "roles/own": {"include_role": {"name": "roles/own"}},
    "own": {"include_role": {"name": "own"}},  # The last, because older versions of Ansible end the run here.
}
ONLY_BESIDE_A_PLAY = {"above.j2", "templates/above.j2", "above.txt", "above.sh", "above.yml", "loose.yml", "own"}


def test_plan_warns_of_exactly_the_names_that_ansible_does_not_find(own):
    for path in SITE:
        own.write(path, "{}" if "vars/" in path else "[]")
    # In check mode, the modules look for their source and change nothing.
    hook = [{"block": [task], "rescue": [say("LOST", name)], "check_mode": True} for name, task in NAMED.items()]
    # Older versions of Ansible do not know from which file a task in JSON comes.
    own.write("hooks/all.yml", yaml.safe_dump(hook))
    planned = own.type(f"{FAILOVER} -e failover_after_tasks=hooks/all.yml --check")
    assert set(re.findall(r"needs (?:the role )?(\S+), which was not found", planned.text)) == ONLY_BESIDE_A_PLAY
    assert planned.status == 0
    assert f"Ansible looks in {own.workspace.folder}/hooks/templates, {own.workspace.folder}/hooks." in planned.text
    ended = own.type(f"{FAILOVER} -e failover_after_tasks=hooks/all.yml")
    assert {*ended.shown("LOST"), *re.findall(r"the role '(\w+)' was not found", ended.text)} == ONLY_BESIDE_A_PLAY

    ended = own.run(play(role_task("failover"), hosts="east1", vars={"failover_after_tasks": "hooks/all.yml"}))
    assert (ended.status, ended.shown("LOST"), "may fail" in ended.text) == (0, [], False)


def test_plan_warns_of_exactly_the_names_for_which_ansible_takes_a_file_of_the_collection(own):
    own.write("hooks/main.yml", [say("OWN", "imported")])
    own.write("hooks/vars/main.yml", {"a": "own"})
    own.write("hooks/cordon.yml", [say("OWN", "included")])
    hook = [{"import_tasks": "main.yml"}, {"include_vars": "main.yml"}, say("HAS", "{{ a | default('none') }}")]
    own.write("hooks/before.yml", [*hook, {"include_tasks": "cordon.yml"}])
    ended = own.type(f"{FAILOVER} -e failover_before_tasks=hooks/before.yml")
    assert (ended.shown("OWN"), ended.shown("HAS")) == (["imported"], ["none"])
    hidden = re.findall(r"names (\S+), for which Ansible takes the collection's", ended.text)
    assert hidden == ["main.yml", "cordon.yml"]


CORDON = role_task("cordon", "include_role", vars={"cordon_hosts": ["east1"]})
RESULTS = say(
    "HAS",
    "{{ failover_result.outcome }} {{ failover_result.new_master.host }} {{ precheck_result.checks is defined }} "
    "{{ postcheck_result.checks is defined }} {{ (report_files.html | basename).split('-')[0] }}",
)


def test_role_in_a_hook_leaves_the_results_and_the_summary_alone(own):
    own.write("hook.yml", [CORDON])
    given = {"failover_after_tasks": "hook.yml", "failover_target": "east3"}
    ended = own.run(play(role_task("failover"), RESULTS, hosts="east2", vars=given))
    assert (ended.status, ended.shown("HAS")) == (0, ["switched 127.0.0.33 True True mymaster"])
    assert "Ansible has ended the run" not in ended.text
    assert ended.text.count("mymaster was moved from") == 1


def test_role_in_the_failure_hook_does_not_make_the_run_green(own):
    own.write("hook.yml", [CORDON, {"include_tasks": "page.yml"}])
    own.write("page.yml", [say("OWN", "paged")])
    own.write("veto.yml", [{"fail": {"msg": "Not today."}}])
    given = {"failover_before_tasks": "veto.yml", "failover_failure_tasks": "hook.yml"}
    ended = own.run(play(role_task("failover"), hosts="east2", vars=given))
    assert (ended.status, ended.moves, ended.went_on, ended.shown("OWN")) == (2, 0, {}, ["paged"])
    assert "Not today." in ended.text.partition("TASK [redis_ha.sentinel.failover : Show the result]")[2]


@pytest.mark.parametrize(("hook", "hosts"), [("before", "east2"), ("after", "east1,east2")])
def test_hook_moves_another_master_with_the_same_role(own, hook, hosts):
    west = {"redis_ha_sentinels": own.west.sentinel_addresses[0], "failover_target": "west3"}
    inner = {**west, "failover_before_tasks": "", "failover_after_tasks": "inner.yml" * (hook == "before")}
    own.write("inner.yml", [{"debug": {}}])
    own.write("hook.yml", [role_task("failover", "include_role", vars=inner)])
    given = {f"failover_{hook}_tasks": "hook.yml", "failover_target": "east3"}
    ended = own.run(play(role_task("failover"), RESULTS, hosts=hosts, vars=given))
    assert (ended.status, set(ended.shown("HAS"))) == (0, {"switched 127.0.0.33 True True mymaster"})
    assert (own.east.master().host, own.west.master().host) == ("127.0.0.33", "127.0.0.43")
    assert "Ansible has ended the run" not in ended.text


def test_role_in_a_hook_keeps_the_report_of_a_deployment_in_a_fleet(own):
    own.write("hook.yml", [CORDON])
    given = {"failover_after_tasks": "hook.yml", "failover_target": "east3", "fleet_role": "failover"}
    ended = own.run(play(role_task("fleet"), hosts="east2", vars=given))
    assert ended.status == 0
    (report,) = own.workspace.folder.glob("reports/fleet-*-east2.md")
    assert "was moved from" in report.read_text()
