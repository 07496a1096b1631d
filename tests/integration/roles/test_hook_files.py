# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files and roles that a hook names."""

from __future__ import annotations

import pytest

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
