# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the replicas have the time of the master."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from unit.builders import R, S, master_node, replica_node
from unit.situations import Case, before

Offset = tuple[int, int]


def with_clocks(first: Offset | None, second: Offset | None, master: Offset | None = (0, 0)) -> list[NodeView]:
    return [
        master_node(clock_offset_ms=master),
        replica_node(R, clock_offset_ms=first),
        replica_node(S, clock_offset_ms=second),
    ]


CASES = [
    Case(
        "slow replicas",
        "clocks",
        before(nodes=with_clocks((0, 2500), (-2500, 0))),
        "ok",
        ("no replica's clock was seen to differ from the master's by a second or more",),
    ),
    Case(
        "a slow master",
        "clocks",
        before(nodes=with_clocks((0, 0), (0, 0), (-2500, 0))),
        "ok",
        ("no replica's clock was seen to differ from the master's by a second or more",),
    ),
    Case(
        "clocks nearly agree",
        "clocks",
        before(nodes=with_clocks((999, 999), (-999, -999))),
        "ok",
        ("no replica's clock was seen to differ from the master's by a second or more",),
    ),
    Case(
        "clocks differ",
        "clocks",
        before(nodes=with_clocks((90_000, 90_020), (-1020, -1000))),
        "warning",
        (
            "the clock of 10.0.0.2:6379 is 90.0 s ahead of the master's: if it is promoted, existing keys with a TTL expire that much too early",
            "the clock of 10.0.0.3:6379 is 1.0 s behind the master's: if it is promoted, existing keys with a TTL expire that much too late",
        ),
    ),
    Case(
        "a clock cannot be read",
        "clocks",
        before(nodes=with_clocks((0, 0), None)),
        "ok",
        ("not known: the time of 10.0.0.3:6379 cannot be compared with the master's",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_warns_of_clock_skew_between_replica_and_master(case: Case) -> None:
    case.verify()
