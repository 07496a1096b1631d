# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which value of a fact the hosts a, b and c have after a hook has run on a."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import hook_variables
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.delegated_facts import fact_targets


class TaggedInt(int):
    """Like a number that ansible-core 2.19 has read from a file."""


def to(host: str, more: str = "") -> str:
    return f"- {{set_fact: {{x: _}}, delegate_to: '{host}', delegate_facts: true, {more}}}\n"


PLAIN, ROLE, LOOP = "- set_fact: {x: _}\n", "- include_role: {name: r}\n", to("{{ item }}", "with_items: _")
# The hook's file, the earlier values, what the hook sets, and the final values.
CASES = {
    "one exception": (PLAIN + to("b"), [5, 5, 5], [10, 0], [10, 0, 10]),
    "the exception moves on": (PLAIN + to("{{ old }}"), [False, True, False], [True, False], [True, False, True]),
    "exceptions in a loop": (PLAIN + LOOP, [5, 5, 5], [10, 0], [10, 0, 10]),
    "an exception to a role": (ROLE + to("b"), [5, 5, 5], [10, 0], [10, 0, 10]),
    "an exception in a role": (ROLE, [TaggedInt(5)] * 3, [10, 0], [10, 0, 10]),
    "an unchanged exception": (PLAIN + to("b") + to("c"), [5, 5, 5], [10, 0, 5], [10, 0, 5]),
    "a default, then each host": (PLAIN + LOOP, [False, True, False], [True, False, False], [True, False, False]),
    "each host without a default": (LOOP, [5, 5, 5], [10, 0, 5], [10, 0, 5]),
    "each host in a role": (ROLE + to("localhost"), [3, 3, 3], [1, 2, 3], [1, 2, 3]),
    "a copy for the controller": (ROLE + to("localhost"), [], [True], [True, True, True]),
    "a flag for the first host": (ROLE + to("a"), [], [True], [True, None, None]),
}


@pytest.mark.parametrize("case", CASES)
def test_hosts_get_the_first_hosts_fact_unless_the_hook_gave_them_their_own(case, tmp_path, monkeypatch):
    text, earlier, set_by_hook, final = CASES[case]
    facts = {host: {} for host in "abc"}

    def set_facts(values):
        for host, value in zip(facts, values, strict=False):
            facts[host]["x"] = value

    inventory = Mock(set_by_tasks=facts.get, variables=lambda host, **_options: facts[host])
    monkeypatch.setattr(hook_variables, "Inventory", lambda _variables: inventory)
    monkeypatch.setattr(hook_variables.constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    variables = {
        "inventory_hostname": "a",
        "ansible_play_batch": list(facts),
        "hostvars": Mock(raw_get=facts.get),
        "__window_batch": {"has_hooks": True, "is_once": True},
    }
    (tmp_path / "hook.yml").write_text(text)
    targets = fact_targets(DataLoader(), [str(tmp_path / "hook.yml")])
    set_facts(earlier)
    hook_variables.remember(variables, None)
    set_facts(set_by_hook)
    hook_variables.note_changes(variables)
    for host, name, value in hook_variables.set_for_some(variables, "a", targets):
        facts[host][name] = value
    for_all = hook_variables.set_by_hooks(variables, "a", targets)
    assert [(it | for_all).get("x") for it in facts.values()] == final
