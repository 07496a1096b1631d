# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files and roles that a hook names."""

from __future__ import annotations

import re

import pytest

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
    own.write("hooks/before.yml", hook)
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
    "own": {"include_role": {"name": "own"}},
    "roles/own": {"include_role": {"name": "roles/own"}},
}
ONLY_BESIDE_A_PLAY = {"above.j2", "templates/above.j2", "above.txt", "above.sh", "above.yml", "loose.yml", "own"}


def test_plan_warns_of_exactly_the_names_that_ansible_does_not_find(own):
    for path in SITE:
        own.write(path, "{}" if "vars/" in path else "[]")
    # In check mode, the modules look for their source and change nothing.
    hook = [{"block": [task], "rescue": [say("LOST", name)], "check_mode": True} for name, task in NAMED.items()]
    own.write("hooks/all.yml", hook)
    planned = own.type(f"{FAILOVER} -e failover_after_tasks=hooks/all.yml --check")
    assert set(re.findall(r"needs (?:the role )?(\S+), which was not found", planned.text)) == ONLY_BESIDE_A_PLAY
    assert planned.status == 0
    assert f"Ansible looks in {own.workspace.folder}/hooks/templates, {own.workspace.folder}/hooks." in planned.text
    ended = own.type(f"{FAILOVER} -e failover_after_tasks=hooks/all.yml")
    assert set(ended.shown("LOST")) == ONLY_BESIDE_A_PLAY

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
    hidden = re.findall(r"for which Ansible takes the collection's \S+/(\w+/\w+\.yml)", ended.text)
    assert set(hidden) == {"vars/main.yml", "playbooks/cordon.yml"}
