# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which facts the files of a hook set host by host."""

from __future__ import annotations

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.delegated_facts import (
    delegated_facts,
    fact_targets,
)

DELEGATED = "- {set_fact: {a: 1}, delegate_to: h, delegate_facts: true}\n"
HOOKS = {
    "delegated": (DELEGATED + "- set_fact: {b: 1}", {"a"}),
    "also set for all": (DELEGATED + "- set_fact: {a: 2}", set()),
    "also registered": (DELEGATED + "- {command: id, register: a}", set()),
    "to nobody": ("- {set_fact: {a: 1}, delegate_facts: true}", set()),
    "to itself": ("- {set_fact: {a: 1}, delegate_to: '{{ inventory_hostname }}', delegate_facts: true}", set()),
    "to another host": ("- {set_fact: {a: 1}, delegate_to: localhost, delegate_facts: true}", set()),
    "to any host": ("- {set_fact: {a: 1}, delegate_to: '{{ master }}', delegate_facts: true}", {"a"}),
    "turned off": ("- {set_fact: {a: 1}, delegate_to: h, delegate_facts: 'no'}", set()),
    "in one line": (
        "- ansible.builtin.set_fact: a={{ x == y }} b=2\n  delegate_to: h\n  delegate_facts: yes",
        {"a", "b"},
    ),
    "in a block": (
        "- {block: [set_fact: {a: 1}], always: [set_fact: {b: 1}], delegate_to: h, delegate_facts: true}",
        {"a", "b"},
    ),
    "included": ("- include_tasks: {file: other.yml}", {"a"}),
    "includes itself": (DELEGATED + "- import_tasks: ./hook.yml", {"a"}),
    "included by a template": ("- include_tasks: '{{ name }}'", set()),
    "empty": ("", set()),
    "no tasks": ("[7, null]", set()),
    "malformed": ("- {", set()),
}


@pytest.mark.parametrize(("text", "names"), HOOKS.values(), ids=HOOKS)
def test_only_facts_that_are_always_delegated_are_found(tmp_path, text, names):
    (tmp_path / "hook.yml").write_text(text)
    (tmp_path / "other.yml").write_text(DELEGATED)
    assert delegated_facts(fact_targets(DataLoader(), [str(tmp_path / "hook.yml")]), "h") == names
