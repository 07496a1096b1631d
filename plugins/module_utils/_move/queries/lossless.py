# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides after a promotion whether the new master is proved to have every acknowledged write.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.profile import unflagged_writes
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.profile import SEARCH_MODULES
from ..._model.replies import Replication
from ..._model.snapshot import runs_older_version
from ..._model.strategy import PromotedBy
from ..._state.eligibility import skipped_writes
from ..context import Run
from ..record import why_two_masters
from ..values import Demotion, Promotion
from .crashes import has_restarted
from .nodes import FAST_ANSWER_S, replications
from .sentinels import is_third_master


def record_promotion(run: Run, promotion: Promotion, demotion: Demotion | None) -> None:
    """Record which node is the master now, and whether it has every acknowledged write."""
    record = run.record
    if not run.same_now(promotion.master, record.new_master):
        promoter = "Sentinel" if promotion.by == PromotedBy.SENTINEL else "this run"
        run.note(f"{promoter} promoted {promotion.master} instead of {record.new_master}")
    record.promoted(promotion, demoted_first=demotion is not None)
    if demotion is None:
        return
    if runs_older_version(run.snapshot, promotion.master, record.old_master):
        record.deny_lossless(
            f"{promotion.master} runs a version that may not know every command of {record.old_master},"
            " and a replica silently skips such commands"
        )
    elif skipped := skipped_writes(run.snapshot.node(promotion.master)):
        record.deny_lossless(f"{promotion.master} may lack writes: as a replica {skipped}")
    elif promotion.by == PromotedBy.SENTINEL and (source := _restarted_source(run, promotion.master, demotion)):
        record.deny_lossless(
            f"{promotion.master} may lack writes: {source} has restarted, and may have passed on old data in a full"
            " resync"
        )
    elif any(run.same_now(promotion.master, replica) for replica in demotion.caught_up):
        record.prove_lossless(demotion.proof)
    else:
        chosen = (
            f"Sentinel chose {promotion.master}, which"
            if promotion.by == PromotedBy.SENTINEL
            else str(promotion.master)
        )
        record.deny_lossless(f"{chosen} was not seen to have everything that the old master acknowledged")


def notice_other_masters(run: Run) -> None:
    """Set ``lossless`` to false if the run has seen a third node as a master, and has not checked it for writes.

    For example, the leader of a killed run promoted another replica, and died. If Sentinel demotes that node before
    this run does, nothing shows afterwards what clients wrote to it.
    """
    record = run.record
    if not record.lossless or record.new_master is None:
        return
    for address in sorted(record.seen_masters - record.strangers):
        if is_third_master(run, address, record.new_master):
            record.deny_lossless(why_two_masters(address))
            return


def notice_unflagged_writes(run: Run, old_master: Address) -> None:
    """Set ``lossless`` to false unless the old master's counts show that no write has bypassed fence and demotion.

    A replica acknowledges a write that is flagged read-only, and no offset shows that. The counts include replicated
    calls, so only unchanged ones prove anything. A run that finishes another's switchover has none to compare with.
    """
    node = run.snapshot.node(old_master)
    if not run.record.lossless or node is None:
        return
    before = node.unflagged_writes
    if not before and node.modules is not None and SEARCH_MODULES.isdisjoint(node.modules):
        return
    client = run.pool.node(old_master)
    try:
        now = unflagged_writes(client, client.query("INFO", "commandstats"), node.profile)
    except ServerError:
        now = {}
    if names := sorted(name.upper() for name in {*before, *now} if before.get(name) != now.get(name)):
        run.record.deny_lossless(
            f"{old_master} has run {', '.join(names)}, and this run cannot tell whether all calls came before its"
            " demotion. RediSearch 2 accepts such writes even on a replica, so check the dictionaries and aliases on"
            " the new master"
        )


def _restarted_source(run: Run, master: Address, demotion: Demotion) -> Address | None:
    """Find a restarted replica whose stale data may have reached the new master, or return ``None``.

    For example, the planned replica restarts empty, the demoted master resyncs from it, and passes the empty data set
    on to the replica that Sentinel then promotes.
    """
    reply = replications(run, (master,), FAST_ANSWER_S)[master]
    if isinstance(reply, Replication) and reply.continues(demotion.final):
        return None
    return next(
        (
            replica
            for replica in demotion.caught_up
            if not run.same_now(replica, master) and has_restarted(run, replica)
        ),
        None,
    )
