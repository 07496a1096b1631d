# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files that tasks name, if no template can be evaluated before the run."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.task_sources import Sources

FILES = {
    "files/a.conf": "",
    "files/b.acl": "",
    "more.yml": "- copy: {src: b.acl, dest: /b}",
    "outer/meta/main.yml": "dependencies: [inner]",
    "inner/tasks/main.yml": "- copy: {src: a.conf, dest: /a}",
}


def undefined(**_variables):
    raise AnsibleError("a fact is undefined")


@pytest.mark.parametrize(
    ("task", "named"),
    [
        ("copy: {src: a.conf, dest: /a}", {"files/a.conf"}),
        ("copy: {src: a.conf, dest: /a, remote_src: true}", set()),
        ("copy: {src: '{{ fact }}.acl', dest: /a}", {"files/b.acl"}),
        ("{copy: {src: '{{ item }}', dest: /a}, loop: '{{ fact }}'}", {"files/a.conf", "files/b.acl"}),
        ("block: [include_tasks: more.yml]", {"more.yml", "files/b.acl"}),
        ("include_role: {name: outer}", {"outer", "inner", "inner/tasks/main.yml", "files/a.conf"}),
    ],
)
def test_tasks_name_their_files_by_a_plain_name_or_a_pattern(tmp_path, monkeypatch, task, named):
    monkeypatch.chdir(tmp_path)
    for name, text in {**FILES, "own.yml": f"- {task}"}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    found = Sources(SimpleNamespace(copy_with_new_env=undefined), {}).of_file(str(tmp_path / "own.yml"), [])
    assert {str(Path(it).relative_to(tmp_path)) for it in found} == {"own.yml", *named}
