# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A resumed run sees a change in each file that the user's tasks read, and none in what a run leaves in the project."""

import json
import os
import subprocess
import sys

import pytest

# Ansible's loader of collections would change the process of the tests.
READER = """
import json, os, sys
from types import SimpleNamespace
from ansible.plugins import loader
getattr(loader, "init_plugin_loader", list)()
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action import task_variables
task_variables.Inventory = lambda _variables: SimpleNamespace(set_by_tasks=lambda _host: {}, extra={})
for line in sys.stdin:
    project, more = json.loads(line)
    os.chdir(project)
    known = {"inventory_hostname": "a", "playbook_dir": project, "ansible_search_path": [], "ansible_facts": {}, **more}
    variables = SimpleNamespace(all=known, extra=frozenset(), raw=known.get, value=known.get)
    given = task_variables.given_to_tasks(variables, Templar(DataLoader(), known), f"{project}/work.yml")
    print(json.dumps(given), flush=True)
"""
COPY = "- copy: {src: users.acl, dest: /a}\n"
ROLE = "- include_role: {name: roles/outer}"
OTHERS = {
    "rolling.json": "{}",
    "run.log": "",
    "reports/last.md": "",
    "inventory.yml": "all: {}",
    "site.yml": "- hosts: all",
    "certificates/b.crt": "",
    "roles/other/tasks/main.yml": "",
}
FORMS = {
    "a plain name": (COPY, "users.acl", {}),
    "a name with brackets": ("- copy: {src: 'a[1].acl'}", "a[1].acl", {}),
    "an item": ("- {copy: {src: '{{ item }}'}, loop: [users.acl]}", "files/users.acl", {}),
    "an item beside the tasks": ("- {copy: 'src={{ item }} dest=/a', with_items: [[users.acl]]}", "users.acl", {}),
    "an item of a variable": ("- {copy: {src: '{{ item.src }}'}, loop: '{{ wanted }}'}", "private/key", {}),
    "an item of a pattern": ("- {copy: {src: '{{ item }}'}, with_fileglob: conf/*.conf}", "conf/a.conf", {}),
    "an item of a result": ("- {copy: {src: '{{ item }}'}, loop: '{{ found.files }}'}", "files/deep/key", {}),
    "an item of an include": (
        "- {include_tasks: one.yml, loop: [users.acl], loop_control: {loop_var: each}}",
        "users.acl",
        {"one.yml": "- copy: {src: '{{ each }}'}"},
    ),
    "an item with an ending": ("- {template: {src: '{{ item }}.j2'}, loop: [redis]}", "templates/redis.j2", {}),
    "the playbook's folder": ("- copy: {src: '{{ playbook_dir }}/files/users.acl'}", "files/users.acl", {}),
    "the host's name": ("- copy: {src: 'certificates/{{ inventory_hostname }}.crt'}", "certificates/a.crt", {}),
    "a variable of a block": ("- {block: [{script: '{{ it }} --now'}], vars: {it: fix.sh}}", "fix.sh", {}),
    "a variable that a task changes": ("- copy: {src: '{{ flavour }}.acl'}", "files/full.acl", {"slim.acl": ""}),
    "a fact": ("- unarchive: {src: 'built/{{ ansible_architecture }}.tgz'}", "built/arm.tgz", {}),
    "a condition": ("- copy: {src: '{% if ansible_fips %}a{% else %}b{% endif %}.acl'}", "b.acl", {}),
    "tasks by a fact": ("- include_tasks: '{{ ansible_os_family }}.yml'", "Debian.yml", {}),
    "their source": ("- include_tasks: '{{ ansible_os_family }}.yml'", "users.acl", {"Debian.yml": COPY}),
    "after a malformed task": (f"- 1\n- {{copy: a, shell: b}}\n- copy: {{src: '{{{{'}}\n{COPY}", "users.acl", {}),
    "a role by an item": ("- {include_role: {name: 'roles/{{ item }}'}, loop: [inner]}", "roles/inner/files/a", {}),
    "a dependency": (ROLE, "roles/inner/files/a", {"roles/outer/meta/main.yml": "dependencies: [inner]"}),
    "dependencies in a circle": (
        ROLE,
        "roles/inner/files/a",
        {
            "roles/outer/meta/main.yml": "dependencies: [{role: inner, port: 1}]",
            "roles/inner/meta/main.yml": "dependencies: [outer]",
        },
    ),
    "a role of a role": (ROLE, "roles/inner/files/a", {"roles/outer/tasks/a.yml": "- import_role: {name: inner}"}),
    "a role's source outside it": (ROLE, "files/users.acl", {"roles/outer/tasks/main.yml": COPY}),
    "a role of a collection": ("- include_role: {name: our.own.inner}", "COLLECTION/roles/inner/files/a", {}),
}


@pytest.fixture(scope="module")
def collections(tmp_path_factory):
    folder = tmp_path_factory.mktemp("collections")
    (folder / "ansible_collections/our/own").mkdir(parents=True)
    return folder


@pytest.fixture(scope="module")
def given(collections):
    path = os.pathsep.join([*filter(None, [os.environ.get("ANSIBLE_COLLECTIONS_PATH")]), str(collections)])
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(
        [sys.executable, "-c", READER], env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": path}, **pipes
    ) as process:

        def call(project, **variables):
            variables |= {"wanted": [{"src": "private/key", "dest": "/"}], "flavour": "slim"}
            print(json.dumps([str(project), variables]), file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        yield call


def write(project, files):
    for name, text in files.items():
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        (project / name).write_text(text)


@pytest.mark.parametrize("form", FORMS)
def test_corrected_source_is_seen_and_no_other_file(form, given, collections, tmp_path):
    tasks, source, further = FORMS[form]
    source = source.replace("COLLECTION", str(collections / "ansible_collections/our/own"))
    write(tmp_path, {**OTHERS, **further, "work.yml": tasks, source: "# wrong"})
    first = given(tmp_path)
    write(tmp_path, {name: f"{text}\n# more" for name, text in OTHERS.items()})
    assert given(tmp_path) == first
    write(tmp_path, {source: "# right"})
    assert given(tmp_path) != first


def test_fact_that_only_the_resumed_run_finds_in_the_cache_is_no_change(given, tmp_path):
    write(tmp_path, {"work.yml": "- include_tasks: '{{ ansible_os_family }}.yml'", "Debian.yml": "", "RedHat.yml": ""})
    assert given(tmp_path) == given(tmp_path, ansible_os_family="Debian", ansible_facts={"os_family": "Debian"})
