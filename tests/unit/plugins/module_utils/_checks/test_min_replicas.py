# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether `min-replicas-to-write` lets a master take writes, now and after a move."""

from __future__ import annotations

import pytest
from unit.builders import R, S, master_node, replica_node
from unit.situations import (
    Case,
    after,
    before,
    case_after,
    new_master,
    nodes,
    nodes_after,
    settings,
)

CASES = [
    Case(
        "it can be met",
        "min_replicas",
        before(nodes=nodes(replica_node(R, config=settings(min_replicas_to_write="2")))),
        "ok",
        ("no problem was found with min-replicas-to-write, now or after a switchover",),
        "",
    ),
    Case(
        "the setting cannot be read",
        "min_replicas",
        before(nodes=nodes(replica_node(R, config={}))),
        "ok",
        ("not known: min-replicas-to-write could not be read on 10.0.0.2:6379",),
    ),
    Case(
        "switched off by max-lag",
        "min_replicas",
        before(nodes=nodes(replica_node(R, config=settings(min_replicas_to_write="9", min_replicas_max_lag="0")))),
        "ok",
        ("no problem was found with min-replicas-to-write, now or after a switchover",),
    ),
    Case(
        "one replica could not meet it",
        "min_replicas",
        before(nodes=nodes(replica_node(R, config=settings(min_replicas_to_write="3")))),
        "warning",
        (
            "if promoted, each replica named here would refuse writes because of its min-replicas-to-write: 10.0.0.2:6379 demands 3 replicas and would have 2",
        ),
        "Fix or attach replicas, or on every node CONFIG SET min-replicas-to-write to the number of replicas that"
        " the new master would have, and CONFIG REWRITE.",
    ),
    Case(
        "no replica could meet it",
        "min_replicas",
        before(
            nodes=nodes(
                replica_node(R, config=settings(min_replicas_to_write="3")),
                replica_node(S, config=settings(min_replicas_to_write="3")),
            )
        ),
        "critical",
        (
            "if promoted, each replica named here would refuse writes because of its min-replicas-to-write: 10.0.0.2:6379 demands 3 replicas and would have 2; "
            "10.0.0.3:6379 demands 3 replicas and would have 2",
        ),
    ),
    Case(
        "the master refuses writes now",
        "min_replicas",
        before(
            nodes=nodes(master_node(config=settings(min_replicas_to_write="2"), info={"min_slaves_good_slaves": "1"}))
        ),
        "critical",
        (
            "the master 10.0.0.1:6379 refuses writes: 1 of the 2 replicas that min-replicas-to-write demands are in sync",
        ),
        "Fix or attach replicas, or send the master CONFIG SET min-replicas-to-write 1.",
    ),
    Case(
        "under our fence it is what was set before",
        "min_replicas",
        before(
            nodes=nodes(
                master_node(
                    config=settings(min_replicas_to_write="2000000001", min_replicas_max_lag="1000000010"),
                    info={"min_slaves_good_slaves": "2"},
                )
            )
        ),
        "ok",
        ("no problem was found with min-replicas-to-write, now or after a switchover",),
    ),
    case_after(id="met", name="min_replicas", context=after(), status="ok", details=("min-replicas-to-write is met",)),
    case_after(
        id="not met",
        name="min_replicas",
        context=after(
            nodes=nodes_after(
                new_master(
                    config={"min-replicas-to-write": "2", "min-replicas-max-lag": "10"},
                    info={"min_slaves_good_slaves": "1"},
                )
            )
        ),
        status="critical",
        details=(
            "the master 10.0.0.2:6379 refuses writes: 1 of the 2 replicas that min-replicas-to-write demands are in sync",
        ),
        remedy="Fix or attach replicas, or send the master CONFIG SET min-replicas-to-write 1.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_reports_min_replicas_to_write_that_cannot_be_met(case: Case) -> None:
    case.verify()
