# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A target that was left in the inventory never lets a play take down the master's host."""

from __future__ import annotations

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.sites.user_plays import LEAVE, play, role_task

pytestmark = pytest.mark.timeout(900)
TARGETS = {"failover_target": "east2", "drain_targets": {"mymaster": "east2"}}
"""The master is on east2 already."""


def test_play_stops_at_host_whose_master_is_the_target_and_goes_on_without_that_target(own):
    leave = role_task("failover", vars={"failover_avoid": LEAVE})
    own.write("group_vars/east.json", TARGETS)
    ended = own.run(play(leave, hosts="east2"))
    assert (ended.status, ended.went_on, ended.moves) == (2, {}, 0)
    assert "is on a host to avoid. Name a target on another host, or set no target." in ended.text
    own.write("group_vars/east.json", {})
    ended = own.run(play(leave, hosts="east2"))
    assert (ended.status, ended.went_on) == (0, {"east2": "slave"})


def test_target_that_is_the_master_is_accepted_unless_its_host_is_to_go_down(own):
    own.write("group_vars/east.json", TARGETS)
    ended = own.run(
        play(role_task("failover", vars={"failover_avoid": LEAVE}), hosts="east1"),
        play(role_task("drain", vars={"drain_hosts": LEAVE, "drain_avoid": ["east2"]}), hosts="east3"),
        play(role_task("failover"), hosts="east2"),
    )
    assert (ended.status, ended.moves) == (0, 0)
    assert ended.went_on == {"east1": "slave", "east3": "slave", "east2": "master"}


def test_target_on_an_avoided_host_gets_a_warning_whose_remedy_ends_it():
    with Deployment(host=("127.0.0.2", "127.0.0.3", "127.0.0.4")) as deployment:
        target = deployment.replicas()[0]
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "avoid": [target.host]}
        warned, followed = (run_module("failover", **asked, **more) for more in ({"target": target.address}, {}))
    assert (warned["outcome"], followed["outcome"]) == ("unchanged", "unchanged")
    assert [any("leave out the target" in it for it in result["notes"]) for result in (warned, followed)] == [
        True,
        False,
    ]
    (warning,) = (note for note in warned["notes"] if f"not moved to the target {target.address}" in note)
    assert warning.startswith("warning: ")
