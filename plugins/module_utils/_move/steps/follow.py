# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``follow``: repoints the other replicas to the new master, one at a time if they need a full resync.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.replies import Replication
from ..._model.steps import FOLLOW
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.config_files import save_role
from ..commands.disconnect_clients import disconnect_stranded_if_due
from ..commands.replicaof import let_follow, repoint_if_safe, unsafe_to_repoint
from ..context import Run, each
from ..queries.nodes import FAST_ANSWER_S, replication, role, why_not_following
from ..queries.outage import ask_again_if_refusing, ask_if_writable
from ..queries.sentinels import is_reported, poll_sentinels
from ..queries.settling import was_down
from ..values import Promotion

FULL_SYNC_POLL_S = 0.1


def follow(run: Run, plan: Plan, promotion: Promotion) -> list[Address]:
    """Repoint the replicas that can resync partially to the new master, and save the roles with ``CONFIG REWRITE``.

    Returns:
        The replicas that need a full resync. They are left to :func:`follow_in_turn`, so that nothing else waits for
        them.
    """
    with run.step(FOLLOW):
        ask_if_writable(run, promotion.master)
        if promotion.by == PromotedBy.MODULE or promotion.for_leader:
            # If Sentinel promotes, its transaction also writes the file.
            save_role(run, promotion.master)
        rest = [
            address
            for address in dict.fromkeys((plan.replica_to_promote, *plan.other_candidates, *plan.lagging, *plan.others))
            if not run.same_now(address, promotion.master) and not run.same_now(address, plan.old_master)
        ]
        before = run.pool.gather(rest, lambda address: replication(run, address, timeout_s=FAST_ANSWER_S))
        known = {address: answer for address, answer in before.items() if isinstance(answer, Replication)}
        for address, answer in before.items():
            # A replica that Sentinel cannot reach either gets its note at the end.
            if not isinstance(answer, Replication) and not was_down(run, address):
                run.note(
                    f"{address} could not be told to follow {promotion.master} ({answer.message}); Sentinel should"
                    " reconfigure it later"
                )
        for address, text in unsafe_to_repoint(run, plan, promotion.master, known).items():
            run.note(f"{address} was not told to follow {promotion.master}: {text}")
            del known[address]
        quick, slow = _split_by_resync_kind(run, promotion.master, known)
        run.pool.gather(quick, lambda address: let_follow(run, address, known[address], promotion.master))
        ask_again_if_refusing(run, promotion.master)
        return slow


def follow_in_turn(run: Run, plan: Plan, costly: Sequence[Address], master: Address, deadline_s: float) -> None:
    """Repoint the replicas that need a full resync (``costly``) to the new master, one at a time to limit its load.

    A resync may take minutes, so each replica's role is checked again before its turn. Stop at the deadline, or when
    ``master`` has become a replica or no Sentinel reports it any more. Replicas that are left over are reported at the
    end of the run.
    """
    if not costly:
        return
    with run.step(FOLLOW):
        for address in costly:
            if run.clock.now_s() >= deadline_s or role(run, master) == "replica":
                return
            if not is_reported(run, poll_sentinels(run), master):
                return
            if repoint_if_safe(run, plan, address, master):
                _wait_linked(run, address, master, deadline_s)


def _split_by_resync_kind(
    run: Run, master: Address, known: Mapping[Address, Replication]
) -> tuple[list[Address], list[Address]]:
    """Split the nodes into those that can resync partially from ``master``, and those that may need a full resync.

    If the master cannot be queried, all are in the first list.
    """
    try:
        new = replication(run, master, timeout_s=FAST_ANSWER_S)
    except ServerError:
        return list(known), []
    quick = [address for address, state in known.items() if _resynchronizes_partially(state, new)]
    return quick, [address for address in known if address not in quick]


def _resynchronizes_partially(replica: Replication, master: Replication) -> bool:
    shares_replid = replica.replid == master.replid or (
        replica.replid == master.replid2 and replica.applied_offset <= master.second_offset
    )
    return shares_replid and replica.applied_offset + 1 >= master.backlog_first_offset


def _wait_linked(run: Run, address: Address, master: Address, deadline_s: float) -> None:
    """Wait until a replica has finished its full resync from ``master``, or until the deadline.

    Stop early if another failover has changed the role of either node, because the resync would then never finish.
    """
    for wait in run.polling_loop(FULL_SYNC_POLL_S, deadline_s=deadline_s, strict=True):
        try:
            answer = replication(run, address, timeout_s=1.0)
        except ServerError:
            return
        missing = why_not_following(run, address, answer, master, None)
        if not missing or not run.same_now(answer.master, master) or role(run, master) == "replica":
            return
        ask_again_if_refusing(run, master)
        disconnect_stranded_if_due(run)
        wait.pending = each({address: missing})
