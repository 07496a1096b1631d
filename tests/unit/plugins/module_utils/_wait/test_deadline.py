# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a wait concludes from several polls: resyncs that start over, and logins that are worth a test."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.deadline import ATTEMPTS, REPEATED, Verdict
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.replicas import ReplicasWait, replication_progress
from unit.builders import R, S, master_node, replica_node, snapshot_with

SYNCING = {"link_up": False, "sync_in_progress": True}
Poll = dict[str, Any]


def receiving(address: Address, read: int) -> NodeView:
    return replica_node(address, link={**SYNCING, "sync_read_bytes": read})


def loading(address: Address, loaded: int, is_resync: bool = True) -> NodeView:
    link = {"link_up": False, "sync_in_progress": is_resync}
    return replica_node(address, link=link, info={"loading": "1", "loading_loaded_bytes": str(loaded)})


def unlinked(address: Address) -> NodeView:
    return replica_node(address, link={"link_up": False})


def poll(full: int, *nodes: NodeView, served: tuple[Address, ...] = (), excused: tuple[Address, ...] = ()) -> Poll:
    """One poll of a master that has begun ``full`` resyncs, and saves its data for ``served``."""
    attached = tuple(AttachedReplica(address, "wait_bgsave", 0, 0) for address in served)
    master = master_node(link={"attached": attached}, info={"loading": "0", "sync_full": str(full)})
    return replication_progress(snapshot_with(master, *nodes), 0, excused).as_result()


def waiting(full: int, *served: Address) -> Poll:
    return poll(full, *(receiving(address, 0) for address in served), served=served)


def repeating(*polls: Poll) -> list[str]:
    wait = ReplicasWait(3600, 300)
    lines = [line for second, it in enumerate(polls) for line in wait.assess(second, it)[1]]
    return [line.split()[2] for line in lines if REPEATED in line]


def end_of(poll_at: Callable[[int], Poll]) -> tuple[Verdict, int]:
    wait = ReplicasWait(3600, 300)
    verdicts = ((wait.assess(second, poll_at(second))[0], second) for second in range(0, 3602, 2))
    return next(it for it in verdicts if it[0] != Verdict.WAIT)


SEQUENCES = {
    "fewer bytes": ([poll(1, receiving(R, 90)), poll(2, receiving(R, 10))], [R]),
    "from the load back to the transfer": ([poll(1, loading(R, 10)), poll(2, receiving(R, 90))], [R]),
    "no link in between": ([poll(1, loading(R, 90)), poll(1, unlinked(R)), poll(2, loading(R, 10))], [R]),
    "always waiting for the save": ([waiting(1, R), waiting(2, R)], [R]),
    "two at once": ([waiting(2, R, S), waiting(4, R, S)], [R, S]),
    "only the other one": (
        [poll(2, loading(R, 5), receiving(S, 90)), poll(3, loading(R, 5), receiving(S, 10))],
        [S],
    ),
    "one resync": ([waiting(1, R), waiting(1, R), poll(1, receiving(R, 90)), poll(1, loading(R, 10))], []),
    "its own file, and then one resync": ([poll(0, loading(R, 90, is_resync=False)), waiting(1, R)], []),
    "another joins the save": ([waiting(1, R), waiting(2, R, S)], []),
    "a backup during the transfer": ([poll(1, receiving(R, 10)), poll(2, receiving(R, 90))], []),
    "the master answered before the replica asked": ([poll(0, receiving(R, 0)), waiting(1, R)], []),
    "excused": ([poll(1, receiving(R, 90), excused=(R,)), poll(2, receiving(R, 10), excused=(R,))], []),
    "a masked number": ([poll(1, receiving(R, 90)), {**waiting(2, R), ATTEMPTS: {str(R): [2, 1, 0, "****"]}}], []),
}


@pytest.mark.parametrize(("polls", "expected"), SEQUENCES.values(), ids=SEQUENCES)
def test_only_replica_whose_own_resync_starts_over_is_named(polls: list[Poll], expected: list[Address]) -> None:
    assert repeating(*polls) == [str(address) for address in expected]


def in_cycles(second: int, cycle_s: int, *others: NodeView) -> Poll:
    return poll(1 + second // cycle_s, receiving(R, 1 + second % cycle_s), *others)


def test_repeated_resyncs_stall_one_try_after_stall_timeout() -> None:
    assert end_of(lambda second: in_cycles(second, 20)) == (Verdict.STALLED, 20 + 300 + 20)


@pytest.mark.parametrize("failed", [0, 1, 2])
def test_resync_of_ten_minutes_is_not_cut_even_if_earlier_ones_got_as_far(failed: int) -> None:
    done_s = 600 * (failed + 1)
    assert end_of(lambda s: in_cycles(s, 600) if s < done_s else poll(failed + 1)) == (Verdict.SETTLED, done_s)


def test_repeated_resyncs_do_not_cut_another_replica_that_advances() -> None:
    verdict, second = end_of(lambda s: in_cycles(s, 20, loading(S, 1 + s)) if s < 600 else in_cycles(s, 20))
    assert (verdict, second) == (Verdict.STALLED, 600 + 300 + 20)


def test_second_resync_that_stands_still_stalls() -> None:
    assert end_of(lambda second: in_cycles(min(second, 30), 20)) == (Verdict.STALLED, 30 + 300)


def test_advice_is_repeated_every_30_s_and_ends_with_its_cause() -> None:
    wait = ReplicasWait(3600, 300)
    shown = [s for s in range(100) if any(REPEATED in line for line in wait.assess(s, in_cycles(s, 20))[1])]
    assert shown == [20, 50, 80]
    failure = {"msg": "Gave up.", "remedy": "Wait."}
    assert wait.with_advice(failure) == {"msg": f"{R} {REPEATED} Gave up.", "remedy": f"{R} {REPEATED} Wait."}
    wait.assess(100, poll(5, unlinked(S)))
    assert wait.with_advice(failure) == failure


@pytest.mark.parametrize(
    ("earlier", "later", "expected"),
    [
        (poll(0, unlinked(R)), poll(0, unlinked(R)), [str(R)]),
        (poll(0, loading(R, 1, is_resync=False)), poll(0, unlinked(R)), []),
        (poll(1, unlinked(R), served=(R,)), poll(1, unlinked(R), served=(R,)), []),
    ],
    ids=["never linked", "has just loaded its file", "waits for the next save"],
)
def test_login_is_tested_only_after_10_s_without_contact(earlier: Poll, later: Poll, expected: list[str]) -> None:
    wait = ReplicasWait(3600, 300)
    for second in (0, 9):
        wait.assess(second, earlier)
        assert wait.unlinked == []
    wait.assess(10, later)
    assert wait.unlinked == expected
