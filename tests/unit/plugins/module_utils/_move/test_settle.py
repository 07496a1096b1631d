# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica that only the module cannot reach does not spoil a move."""

from __future__ import annotations

import pytest
from unit.builders import R, S
from unit.runs import masters, run
from unit.world import World


@pytest.mark.parametrize("priority", [0, 200])
@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_switchover_succeeds_with_replica_unreachable_only_from_module(promotion: str, priority: int) -> None:
    world = World(1, priorities={S: priority})
    world.cut_off.add(S)
    result = run(world, promotion=promotion)
    (row,) = (it for it in result["replicas"] if it["host"] == S.host)
    is_left = promotion == "program"
    assert (result["outcome"], result["lossless"], masters(world)) == ("switched", True, [R])
    assert (row["excused"], row["following"]) == (is_left, not is_left)
    assert any("Sentinel should repoint it about" in note for note in result["notes"]) is is_left
