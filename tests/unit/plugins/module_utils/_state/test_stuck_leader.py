# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a Sentinel that waits for a dead new master leaves the others unable to replace it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.stuck_leader import stuck_leader
from unit.builders import L0, L1, L2, NAME, OM, R, master_entry


@pytest.mark.parametrize(
    ("state", "others", "flags", "quorum", "is_stuck"),
    [
        ("reconf_slaves", [L1], {"s_down"}, 2, True),
        ("reconf_slaves", [L1], {"s_down", "o_down"}, 1, True),
        ("reconf_slaves", [L1], {"s_down", "o_down"}, 2, False),
        ("reconf_slaves", [L1, L2], {"s_down"}, 2, False),
        ("reconf_slaves", [L1], set(), 2, False),
        ("wait_promotion", [L1], {"s_down"}, 2, False),
    ],
    ids=["no quorum", "no majority", "one is only hidden", "enough", "the node lives", "nobody is promoted"],
)
def test_leader_is_reported_stuck_only_if_other_sentinels_cannot_replace_dead_master(
    state: str, others: list, flags: set[str], quorum: int, is_stuck: bool
) -> None:
    entry = replace(master_entry(), quorum=quorum, known_peers=2, last_ok_ping_ms=6000)
    replies = {it: (replace(entry, address=R, flags=frozenset(flags)), R) for it in others}
    check = stuck_leader(Snapshot(NAME, (), ()), {L0: (replace(entry, address=OM, failover_state=state), R), **replies})
    assert (check is not None) is is_stuck
    assert check is None or f"recover -a 'sentinels={L0},{L1}" in check.remedy


def test_leader_is_not_reported_stuck_if_sdown_new_master_still_answers_pings() -> None:
    """A Sentinel that has missed the last failovers still monitors the promoted node, and flags it for having been a replica."""
    leader = master_entry(address=OM, failover_state="reconf_slaves")
    behind = master_entry(address=R, flags=frozenset({"s_down"}), role_reported="slave", last_ok_ping_ms=400)
    assert stuck_leader(Snapshot(NAME, (), ()), {L0: (leader, R), L1: (behind, R)}) is None
