# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host's turn starts no module that would only repeat a query."""

from __future__ import annotations

import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import HOSTS, Visit, asked, at, state, with_files

QUIET = {"topology": {"masters": with_files()}, "sound": ["shop"], "edits": {"hosts": list(HOSTS)}}
STEPS = ("check", "copy_without_hook", "drain")


def test_host_without_a_master_is_asked_once_before_its_maintenance():
    done = Visit(at(["redis-2"], **QUIET), STEPS, cordon=False)
    assert ([it for it in done.calls if it != "store"], done.state["is_drained"]) == (["topology_info"], True)


@pytest.mark.parametrize(
    ("host", "seen", "options"),
    [
        pytest.param("redis-1", {}, {}, id="it has the master"),
        pytest.param("redis-2", {}, {"cordon": True}, id="it is to be cordoned"),
        pytest.param("redis-2", {}, {"before_tasks": "own.yml"}, id="the user's tasks come between"),
        pytest.param("redis-2", {"sound": []}, {}, id="there may be something to repair"),
        pytest.param("redis-2", {"edits": {}}, {}, id="the run cannot write the role into the file"),
        pytest.param(
            "redis-2",
            {"state": {**json.loads(state([])), "in_hand": ["redis-2"]}},
            {},
            id="an earlier run has begun it",
        ),
    ],
)
def test_drain_runs_if_it_may_have_work(host, seen, options):
    assert "drain" in Visit(at([host], **{**QUIET, **seen}), STEPS, **{"cordon": False, **options}).calls


@pytest.mark.parametrize(("warning", "sound"), [("persistence", ["shop"]), ("no_steering", [])])
def test_master_is_sound_if_its_only_findings_may_be_deliberate(warning, sound):
    health = [{"item": "shop", "checks": [{"name": warning, "status": "warning"}]}]
    assert plan(asked(with_files(), health=health))["sound"] == sound
