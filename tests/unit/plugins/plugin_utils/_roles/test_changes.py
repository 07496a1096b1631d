# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run makes no change that its approved plan lacks."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.changes import (
    pinned_moves,
    planned_changes,
    review,
)

MOVE = {"name": "m", "outcome": "planned", "old_master": "a:1", "planned_master": "b:1", "strategy": "fenced"}
DRAIN = {"masters": [MOVE, {"name": "stays", "outcome": "unchanged", "old_master": "b:2"}]}
STORED = {
    "cordon": (
        {"nodes": [{"address": "a:1", "cordoned": True}, {"address": "a:2", "cordoned": False}]},
        ["cordon a:1", "uncordon a:2"],
    ),
    "forget": ({"forgotten": [{"address": "a:1"}, {"address": "a:1"}]}, ["forget a:1"]),
    "move_back": ({"planned": [MOVE]}, ["move m from a:1 to b:1"]),
    "rolling": ({"order": ["one", "two"]}, ["maintain one", "maintain two"]),
    "replace_host": (
        {"nodes": [{"master_name": "m", "old": "a:1", "new": "b:1", "is_master": True}], "sentinels": ["a:2"]},
        ["replace a:1 with b:1", "move m from a:1", "forget a:2"],
    ),
    "recover": (
        {"planned": [{"name": "m", "new_master": {"host": "b", "port": 1}, "discarded": ["c:1"], "kept": ["d:1"]}]},
        ["make b:1 the master of m", "overwrite c:1", "keep d:1 held"],
    ),
}
"""Role -> a plan, and its changes as AWX stores them."""


def window(role, plan, options=None, **approval):
    return {"role": role, "plan": plan, "guard": {"options": options or {}, "approval": approval}}


@pytest.mark.parametrize("role", STORED)
def test_change_missing_from_approved_plan_is_refused(role):
    plan, changes = STORED[role]
    assert planned_changes(window(role, plan)) == changes
    for approved in (None, changes, [*changes, "forget z:1"]):
        assert not review(window(role, plan, changes=approved), {})["refusal"]
    for change in changes:
        others = [other for other in changes if other != change]
        assert change in review(window(role, plan, changes=others), {})["refusal"]
        assert change in review(window(role, plan), {"changes": others})["refusal"]


def test_reboot_is_refused_when_only_restart_was_approved():
    plan = {"order": ["one"]}
    approved = planned_changes(window("rolling", plan, {"maintenance_tasks": "restart"}))
    assert approved == ["maintain one", "use maintenance_tasks=restart"]
    assert "reboot" in review(window("rolling", plan, {"maintenance_tasks": "reboot"}, changes=approved), {})["refusal"]


@pytest.mark.parametrize(
    ("masters", "is_refused"),
    [({"m": "a:1"}, False), ({"m": "a:2"}, True), ({}, True), ({"m": "a:1", "stays": "a:3"}, True)],
)
def test_drain_is_refused_unless_masters_match_approved_plan(masters, is_refused):
    reviewed = review(window("drain", DRAIN, masters=masters), {})
    assert (bool(reviewed["refusal"]), reviewed["error"]) == (is_refused, "expected_master_mismatch")


def test_planned_target_is_pinned_for_fenced_but_not_plain_strategy():
    assert pinned_moves(DRAIN) == {"masters": {"m": "a:1"}, "targets": {"m": "b:1"}}
    assert pinned_moves({**MOVE, "strategy": "plain"}) == {"masters": {"m": "a:1"}, "targets": {}}
    assert pinned_moves({**MOVE, "planned_master": "a:1"}) == {"masters": {}, "targets": {}}


@pytest.mark.parametrize(
    ("growing", "later_count", "is_refused"), [([], 5, False), ([], 6, True), (["c:1"], 5005, False)]
)
def test_recovery_losing_more_writes_than_approved_is_refused_unless_plan_warned(growing, later_count, is_refused):
    def plan(count, growing):
        (master,) = STORED["recover"][0]["planned"]
        return {"planned": [{**master, "nodes": [{"address": "c:1", "write_count": count}], "growing": growing}]}

    for approved, expected in (
        (planned_changes(window("recover", plan(5, growing))), is_refused),
        (STORED["recover"][1], False),
        # A plan that was stored before an upgrade has this wording, and would lose its limit if the wording changed.
        ([*STORED["recover"][1], "lose no more writes than c:1=5"], later_count > 5),
    ):
        assert bool(review(window("recover", plan(later_count, []), changes=approved), {})["refusal"]) is expected
