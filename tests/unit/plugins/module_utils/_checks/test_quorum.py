# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the Sentinels have quorum and majority, and why not."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import SentinelView
from unit.builders import L0, L1, L2, master_entry
from unit.situations import (
    Case,
    before,
    views,
    with_view,
)

DOWN = frozenset({"master", "s_down"})
NO_QUORUM = {"quorum_ok": False, "quorum_detail": "1 usable Sentinels. Not enough available Sentinels"}
APART = "Every Sentinel answers this run, so check the network between them, and their passwords (sentinel-user, sentinel-pass)."


CASES = [
    Case("quorum", "quorum", before(), "ok", ("no Sentinel reports a lack of quorum or majority",), ""),
    Case(
        "two Sentinels",
        "quorum",
        before(views(master=master_entry(known_peers=1, quorum=1))[:2]),
        "warning",
        ("a failover needs all 2 Sentinels: if one of them fails, Sentinel cannot replace a dead master",),
        "Add a third Sentinel, on another host.",
    ),
    Case(
        "a quorum of all",
        "quorum",
        before(views(master=master_entry(quorum=3))),
        "warning",
        ("a failover needs all 3 Sentinels: if one of them fails, Sentinel cannot replace a dead master",),
        "Run SENTINEL SET mymaster quorum 2 on every Sentinel.",
    ),
    Case(
        "no quorum",
        "quorum",
        before([*views(**NO_QUORUM)[:1], *(SentinelView(it, "no", "unreachable") for it in (L1, L2))]),
        "critical",
        ("Sentinel 10.0.0.1:26379: 1 usable Sentinels. Not enough available Sentinels",),
        "Start the Sentinels that are down, or fix the network between them: an automatic failover needs both the quorum and a majority.",
    ),
    Case(
        "all answer, but not each other",
        "quorum",
        before(views(**NO_QUORUM)),
        "critical",
        (f"Sentinels {L0}, {L1}, {L2}: 1 usable Sentinels. Not enough available Sentinels",),
        APART,
    ),
    Case(
        "the same before Redis 7.0",
        "quorum",
        before(views(**NO_QUORUM, version=(6, 2, 5))),
        "critical",
        (f"Sentinels {L0}, {L1}, {L2}: 1 usable Sentinels. Not enough available Sentinels",),
        f"{APART} Before Redis 7.0, a Sentinel connects from the first address of its bind, so 127.0.0.1 must not come first.",
    ),
    Case(
        "one alone does not get into the master",
        "quorum",
        before(with_view(1, quorum_ok=False, quorum_detail="NOQUORUM", master=master_entry(flags=DOWN))),
        "critical",
        ("Sentinel 10.0.0.2:26379: NOQUORUM (it sees the master down, but others do not)",),
        "Sentinel 10.0.0.2:26379 may be unable to reach the master or log in to it, and Sentinels discover each"
        " other through the master. Check this Sentinel's auth-user and auth-pass (SENTINEL SET mymaster auth-pass PASSWORD), then its network.",
    ),
    Case(
        "a quorum that no number of votes reaches",
        "quorum",
        before(with_view(1, quorum_ok=False, quorum_detail="NOQUORUM", master=master_entry(quorum=5))),
        "critical",
        ("Sentinel 10.0.0.2:26379: NOQUORUM (the quorum is 5, and there are 3 Sentinels)",),
        "That quorum cannot be reached: SENTINEL SET mymaster quorum 2 on every Sentinel, or add Sentinels.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_reports_quorum_that_is_unmet_or_needs_every_sentinel(case: Case) -> None:
    case.verify()
