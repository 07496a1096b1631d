# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guard that the manual recommends never lets a play take down the master's host."""

from __future__ import annotations

import pytest

from lab.sites.user_plays import LEAVE, NEXT, play, role_task

pytestmark = pytest.mark.timeout(900)
ASK = {
    "name": "Check that the master is not on this host",
    "redis_ha.sentinel.failover": {
        "sentinels": "{{ redis_ha_sentinels }}",
        "master_name": "{{ redis_ha_master_name }}",
        "avoid": LEAVE,
    },
    "check_mode": True,
    "changed_when": False,
    "delegate_to": "localhost",
    "become": False,
    "register": "dry_run",
}
GUARD = ["dry_run.outcome | default('') == 'unchanged'", "failover_result | default({}) is not failed"]
NOT_READY = {"precheck_min_fit_replicas": 3, "precheck_patience": 0}
# A host keeps its result for the next play. So none follows a result that would hide its own.
CALLS = {
    "include skipped": (role_task("failover", "include_role", when=False), ["east1"]),
    "skipped": (role_task("failover", when=False), ["east1"]),
    "skipped on the master's host": (role_task("failover", when="inventory_hostname == 'east1'"), ["east1"]),
    "failure ignored": (role_task("failover", ignore_errors=True, vars=NOT_READY), []),
    "check mode": (role_task("failover", check_mode=True), ["east1"]),
    "failure rescued": ({"block": [role_task("failover", vars=NOT_READY)], "rescue": [{"debug": {}}]}, []),
    "moved": (role_task("failover"), ["east1", "east2"]),
}


def test_documented_when_condition_never_lets_play_patch_master_host(own):
    guarded = [ASK, {**NEXT, "when": GUARD}]
    ended = own.run(
        *(play(name=name, vars={"failover_avoid": LEAVE}, tasks=[call, *guarded]) for name, (call, _) in CALLS.items())
    )
    assert ended.status == 0
    for name, (_call, patched) in CALLS.items():
        assert ended.of_play(name).went_on == dict.fromkeys(patched, "slave"), name
