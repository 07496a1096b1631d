# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A resumed run repeats a finished host for a variable that the user has changed, and not for one that varies by itself."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.task_variables import contents, steady_values


def given(run, **raw):
    """What the tasks get from `wanted`, if each template evaluates to something else in each `run`."""
    variables = SimpleNamespace(raw=raw.get, value=lambda name: run if "{{" in str(raw[name]) else raw[name])
    return steady_values(variables, ["wanted"], raw.keys())


@pytest.mark.parametrize(
    "template",
    [
        "{{ base | union(['curl']) }}",
        "{{ base|ansible.builtin.symmetric_difference([]) }}",
        "dump-{{ now() }}-{{ base }}",
        "{{ lookup('pipe', 'date +%s') }}{{ base }}",
    ],
)
def test_variable_that_varies_by_itself_counts_by_its_inputs(template):
    raw = {"wanted": {"key": "{{ inner }}"}, "inner": template, "base": ["redis"], "other": 1}
    assert given(1, **raw) == given(2, **raw | {"other": 2})
    assert given(1, **raw) != given(1, **raw | {"base": ["valkey"]})


@pytest.mark.parametrize("wanted", ["{{ lookup('env', 'IMAGE') }}", ["allkeys-random", "{{ wanted }}"]])
def test_other_template_counts_by_its_value(wanted):
    assert given(1, wanted=wanted) != given(2, wanted=wanted)


@pytest.mark.parametrize(
    ("text", "place", "counts"),
    [
        ("{%- include 'part.conf' %}", "tasks/templates/part.conf", True),
        ('{% from "lib/macros" import line %}', "templates/lib/macros", True),
        ("{{ lookup('ansible.builtin.file', 'cert.pem') }}", "files/cert.pem", True),
        ("{{ query('file', 'PROJECT/private/key') }}", "private/key", True),
        ("src: '{{ playbook_dir }}/conf/redis.conf.j2'", "conf/redis.conf.j2", True),
        ("{{ lookup('file', 'certs/' ~ inventory_hostname ~ '.pem') }}", "certs/a.pem", True),
        ("{{ lookup('file', inventory_dir + '/files/users.acl') }}", "files/users.acl", True),
        ("{{ lookup('file', inventory_dir ~ '/' ~ name) }}", "progress.log", False),
        ("dest: PROJECT/progress.log", "progress.log", False),
    ],
)
def test_file_that_the_tasks_read_on_the_controller_counts_and_may_name_itself(tmp_path, text, place, counts):
    text = text.replace("PROJECT", str(tmp_path))
    for path, content in ((tmp_path / "tasks/main.yml", text), (tmp_path / place, f"read {text}")):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    found = contents([str(tmp_path / "tasks/main.yml")], [str(tmp_path)])
    assert list(map(bytes.decode, found)) == [text, *[f"read {text}"] * counts]
