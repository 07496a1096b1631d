# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Per-host facts from hooks, and `module_defaults`, in a user's own play."""

from __future__ import annotations

import pytest

from lab.own_plays import play, role_task

pytestmark = pytest.mark.timeout(900)
exhaustive = pytest.mark.exhaustive


@pytest.mark.parametrize("run_once", [True, pytest.param(False, marks=exhaustive)])
def test_each_host_keeps_the_fact_that_a_hook_has_delegated_to_it(own, run_once):
    for_each_host = {"loop": "{{ ansible_play_batch }}", "delegate_to": "{{ item }}", "delegate_facts": True}
    hook = [{"set_fact": {"old": "{{ item }}", "new": "{{ item }}"}, **for_each_host}, {"set_fact": {"shared": "all"}}]
    own.write("hook.yml", hook)
    ended = own.run(
        play(
            {"set_fact": {"old": "unset"}},
            role_task("failover"),
            {"debug": {"msg": "HAS {{ inventory_hostname }} {{ old }} {{ new }} {{ shared }}"}},
            hosts="east",
            vars={"failover_after_tasks": "hook.yml", "redis_ha_run_once": run_once},
        )
    )
    assert ended.shown("HAS") == [f"{host} {host} {host} all" for host in ("east1", "east2", "east3")]
