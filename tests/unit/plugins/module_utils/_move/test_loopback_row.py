# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A switchover to a node that the Sentinel on its host lists as 127.0.0.1, as after it has monitored that address."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from redis import exceptions
from unit.builders import L0, L1, L2, R
from unit.runs import assert_truthful, masters, run
from unit.world import World

LOOPBACK = Address("127.0.0.1", R.port)


def world_with_loopback_row() -> World:
    world = World(1)
    world.announced[LOOPBACK] = R
    world.sentinels[L0].spelling[R] = LOOPBACK
    return world


def test_every_server_is_told_the_real_address_and_the_master_stays() -> None:
    world = world_with_loopback_row()
    assert run(world, check_mode=True, target=R)["plan"]["leaders"] == [str(L1), str(L2)]
    result = run(world, target=R)
    assert_truthful(world, result)
    assert (result["outcome"], result["new_master"]) == ("switched", R.as_result())
    world.advance(30)
    assert (masters(world), {it.shown(it.master) for it in world.sentinels.values()}) == ([R], {R})


def test_master_follows_itself_if_the_reset_is_refused_and_the_run_warns_of_that(monkeypatch) -> None:
    def refuse() -> None:
        raise exceptions.NoPermissionError("no permission")

    world = world_with_loopback_row()
    monkeypatch.setattr(world.sentinels[L0], "reset", refuse)
    assert "send it SENTINEL RESET mymaster at once" in str(run(world, target=R)["notes"])
    world.advance(10)
    assert masters(world) == []
