# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Per-host facts from hooks, and `module_defaults`, in a user's own play."""

from __future__ import annotations

import pytest

from lab.runners.modules import run_module
from lab.sites.user_plays import play, role_task

pytestmark = pytest.mark.timeout(900)


@pytest.mark.parametrize("run_once", [True, False])
def test_facts_delegated_by_hook_keep_their_per_host_values(own, run_once):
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


@pytest.mark.parametrize("run_once", [pytest.param(True, marks=pytest.mark.ci), False])
def test_delegated_fact_is_filled_in_only_on_hosts_without_a_value(own, run_once):
    """On east3 the hook sets false to false, which does not show as a change."""
    delegated = {"delegate_to": "{{ item }}", "delegate_facts": True}
    hook = [
        {"set_fact": {"is_master": "{{ item == 'east1' }}"}, "loop": "{{ ansible_play_batch }}", **delegated},
        {"set_fact": {"of_play": "{{ item }}", "new": "{{ item }}"}, "loop": ["east1", "east2"], **delegated},
    ]
    own.write("hook.yml", hook)
    ended = own.run(
        play(
            {"set_fact": {"is_master": "{{ inventory_hostname == 'east2' }}"}},
            role_task("failover"),
            {"debug": {"msg": "HAS {{ inventory_hostname }} {{ is_master }} {{ of_play }} {{ new }}"}},
            hosts="east",
            vars={"failover_after_tasks": "hook.yml", "redis_ha_run_once": run_once, "of_play": "default"},
        )
    )
    assert ended.shown("HAS") == ["east1 True east1 east1", "east2 False east2 east2", "east3 False default east1"]


@pytest.mark.parametrize("run_once", [True, False])
def test_flag_of_first_host_stays_there_and_shared_fact_replaces_old_values(own, run_once):
    """Only the hook's file shows that `is_master` is set for each host, because it changes only on the first."""
    delegated = {"delegate_to": "{{ item }}", "delegate_facts": True}
    hook = [
        {"set_fact": {"is_master": "{{ item == 'east1' }}"}, "loop": "{{ ansible_play_batch }}", **delegated},
        {"set_fact": {"is_first": True}, "loop": ["east1"], **delegated},
        {"set_fact": {"has_run": True, "kind": "usual"}},
        {"set_fact": {"kind": "special"}, "loop": ["east2"], **delegated},
    ]
    own.write("hook.yml", hook)
    shown = "{{ inventory_hostname }} {{ is_master }} {{ is_first | default('-') }} {{ has_run }} {{ kind }}"
    ended = own.run(
        play(
            {"set_fact": {"is_master": False, "has_run": False, "kind": "outdated"}},
            role_task("failover"),
            {"debug": {"msg": f"HAS {shown}"}},
            hosts="east",
            vars={"failover_after_tasks": "hook.yml", "redis_ha_run_once": run_once},
        )
    )
    assert ended.shown("HAS") == [
        "east1 True True True usual",
        "east2 False - True special",
        "east3 False - True usual",
    ]


@pytest.mark.parametrize(
    ("avoid", "status", "master"),
    [(["east3"], 0, 0), (["east2", "127.0.0.31"], 2, 1)],
    ids=["another host", "the target's host"],
)
def test_avoid_in_module_defaults_blocks_switchover_only_to_avoided_hosts(own, avoid, status, master):
    defaults = {"redis_ha.sentinel.failover": {"avoid": avoid}}
    ended = own.run(
        play(role_task("failover"), hosts="east1", module_defaults=defaults, vars={"failover_target": "east1"})
    )
    assert (ended.status, own.east.master()) == (status, own.east.nodes()[master])


def test_module_warns_when_avoid_option_makes_switchover_to_target_a_no_op(own):
    target, master, other = own.east.nodes()
    asked = {"sentinels": own.east.sentinel_addresses, "master_name": "mymaster", "target": target.address}
    result = run_module("failover", **asked, avoid=[other.host])
    assert (result["outcome"], own.east.master()) == ("unchanged", master)
    warnings = [note for note in result["notes"] if note.startswith("warning: ")]
    assert f"not moved to the target {target.address}" in " ".join(warnings)
    run_module("failover", **asked)
    assert own.east.master() is target
