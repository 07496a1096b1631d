# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each condition by which replication ids and offsets prove that no write is missing, with a case in which it alone decides."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.history import Histories
from unit.plugins.module_utils._recover.scenes import GONE, JUST_STARTED, UNWRITTEN
from unit.plugins.module_utils._recover.test_choice import EMPTY, LINKED, PROMOTED, UNRELATED, A, B, C, node

WRITABLE = node(B, A, config={"replica-read-only": "no"})
PROMOTED_NEXT = {"master_replid": "third", "master_replid2": PROMOTED["master_replid"], "second_repl_offset": 201}
BEHIND, AHEAD = node(A, GONE), node(B, GONE, offset=200, **PROMOTED)
LACKING = {
    "a master behind the fork": ([node(A, offset=50), node(B, **PROMOTED)], "has 50 bytes"),
    "a writable replica": ([node(A), WRITABLE], "replica-read-only no"),
    "that is linked": ([node(A), node(B, A, config={"replica-read-only": "no"}, **LINKED)], ""),
    "both are empty": ([node(A, keys=0), node(B, commands=["del"], **EMPTY)], ""),
    "an empty master with another history": ([node(A, keys=0), node(B, **UNRELATED)], "has keys"),
    "ahead": ([BEHIND, AHEAD], "has 100 bytes"),
    "but its master has had no write": ([BEHIND, AHEAD, node(C, offset=150, **UNWRITTEN)], ""),
    "but a replica that is as far has had none": ([BEHIND, AHEAD, node(C, GONE, offset=200, **UNWRITTEN)], ""),
    "a replica that is behind proves nothing": (
        [BEHIND, AHEAD, node(C, GONE, offset=150, **UNWRITTEN)],
        "has 100 bytes",
    ),
    "nor does another master": ([BEHIND, AHEAD, node(C, **UNWRITTEN | {"master_replid": "third"})], "has 100 bytes"),
    "two promotions later, the earlier fork counts": (
        [node(A, offset=500), node(B, offset=200, **PROMOTED_NEXT), node(C, GONE, offset=200, **PROMOTED)],
        "has 100 bytes",
    ),
    "promoted": ([BEHIND, node(B, **PROMOTED)], ""),
    "promoted without a backlog": ([BEHIND, node(B, **PROMOTED, **JUST_STARTED)], "has no replication backlog"),
    "a replica without a backlog": ([BEHIND, node(B, GONE, **JUST_STARTED)], ""),
}


@pytest.mark.parametrize(("nodes", "why"), LACKING.values(), ids=LACKING)
def test_replids_and_offsets_explain_why_node_may_lack_writes_of_another(nodes, why):
    found = Histories(nodes).why_lacking(*nodes[:2])
    assert why in found
    assert bool(found) is bool(why)


def test_a_node_has_all_its_own_writes():
    assert Histories([WRITABLE]).why_lacking(WRITABLE, WRITABLE) == ""


def test_histories_stay_comparable_after_second_promotion_overwrites_replid2():
    master = node(B, offset=200, **PROMOTED_NEXT)
    assert "cannot be compared" in Histories([master, BEHIND]).why_lacking(master, BEHIND)
    assert Histories([master, BEHIND], earlier=[AHEAD]).why_lacking(master, BEHIND) == ""


def test_replicas_at_same_offset_before_promotion_point_match_despite_different_replids():
    nodes = [node(A, GONE, offset=80), node(B, C, offset=80, master_replid="new"), node(C, **UNWRITTEN)]
    assert Histories(nodes).why_lacking(*nodes[:2]) == ""
