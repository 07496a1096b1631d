# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Per-host facts from hooks in a user's own play."""

from __future__ import annotations

import pytest

from lab.releases.plays import show_variables_task, variables_read
from lab.sites.user_plays import play, role_task

pytestmark = pytest.mark.timeout(900)


def for_each(hosts, **facts):
    return {"set_fact": facts, "loop": hosts, "delegate_to": "{{ item }}", "delegate_facts": True}


BATCH = "{{ ansible_play_batch }}"
EARLIER = {
    "old": "unset",
    "is_master": "{{ inventory_hostname == 'east2' }}",
    "is_leader": False,
    "has_run": False,
    "kind": "outdated",
}
HOOK = [
    for_each(BATCH, old="{{ item }}", new="{{ item }}"),
    for_each(BATCH, is_master="{{ item == 'east1' }}", is_leader="{{ item == 'east1' }}"),
    for_each(["east1", "east2"], of_play="{{ item }}", partly="{{ item }}"),
    for_each(["east1"], is_first=True),
    {"set_fact": {"shared": "all", "has_run": True, "kind": "usual"}},
    for_each(["east2"], kind="special"),
]
ON_EACH_HOST = {
    "old": "east1 east2 east3",
    "new": "east1 east2 east3",
    # On east3 the hook sets false to false, which does not show as a change.
    "is_master": "True False False",
    # Only the hook's file shows that this is set for each host, because it changes only on the first.
    "is_leader": "True False False",
    # A delegated fact is filled in only on hosts without a value.
    "of_play": "east1 east2 default",
    "partly": "east1 east2 east1",
    "is_first": "True - -",
    "shared": "all all all",
    "has_run": "True True True",
    "kind": "usual special usual",
}


@pytest.mark.parametrize("run_once", [pytest.param(True, marks=pytest.mark.ci), False])
def test_facts_that_a_hook_delegates_stay_on_their_hosts_and_shared_ones_replace_old_values(own, run_once):
    own.write("hook.yml", HOOK)
    shown = show_variables_task(**{name: f"{name} | default('-')" for name in ON_EACH_HOST})
    given = {"failover_after_tasks": "hook.yml", "redis_ha_run_once": run_once, "of_play": "default"}
    read = variables_read(own.run(play({"set_fact": EARLIER}, role_task("failover"), shown, hosts="east", vars=given)))
    assert {name: " ".join(of_host[name] for of_host in read.values()) for name in ON_EACH_HOST} == ON_EACH_HOST
