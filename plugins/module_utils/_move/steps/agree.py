# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``agree``: waits until every Sentinel reports the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.steps import AGREE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..context import Run, each
from ..faults.later_failover import moved_on_error
from ..faults.split_brain import RESOLVE_FOR_S, Resolution, find_split, record_split, resolve_split, split_error
from ..faults.stalled_leader import announce_for_leader, end_for_crashed_replica, has_forgotten_failover
from ..queries.nodes import role
from ..queries.sentinels import (
    DEAD_SERVER_WAIT_S,
    LEADER_SILENCE_S,
    PROMOTION_POLL_S,
    SENTINEL_POLL_S,
    STAYS_WAIT_S,
    Dissent,
    dissenting_sentinels,
    is_third_master,
    poll_sentinels,
    stays,
)
from ..values import Demotion, LedFailover, Promotion, SentinelPoll

AGREE_POLL_S = 0.004
MAX_AGREE_WAIT_S = 30.0
SILENT_S = 1.0
"""After this time without an answer, the leader may be dead. One that is alive has told the others by then."""


def agree(run: Run, promotion: Promotion) -> Promotion:
    """Wait until every Sentinel reports the new master.

    A late Sentinel only gets a note here. The final step, ``settle``, decides whether that fails the run.

    Returns:
        ``promotion``, updated to name the surviving master if a split brain was resolved in favour of another node.

    Raises:
        UnknownOutcomeError: Sentinels of one epoch still report two masters.
        IncompleteError: Sentinel has failed over again in the meantime.
    """
    behind = [address for address in run.sentinels if address not in promotion.reported_by]
    dissents: dict[Address, Dissent] = {}
    if behind:
        with run.step(AGREE):
            dissents = _wait_agreed(run, promotion, behind)
            kept = _resolve_split_brain(run, promotion, dissents) if dissents else None
            if kept is not None:
                promotion = _with_master(run, promotion, kept)
                dissents = dissenting_sentinels(run, kept, run.sentinels)
    if not dissents:
        run.record.agreed(run.clock.now_s())
        asked = "" if len(run.sentinels) >= len(run.snapshot.present_sentinels) else " that was asked"
        run.timeline.add(EntryKind.AGREED, promotion.master, f"every Sentinel{asked} reports {promotion.master}")
    for address, text in dissents.items():
        run.note(f"Sentinel {address} did not report {promotion.master} in time: {text}")
    return promotion


def _with_master(run: Run, promotion: Promotion, kept: Address) -> Promotion:
    """Update the promotion and the run's record to name ``kept``, the master that survived a split brain."""
    if run.same_now(kept, promotion.master):
        return promotion
    run.record.sentinel_prevailed(kept)
    return replace(promotion, master=kept, by=PromotedBy.SENTINEL)


def _wait_agreed(run: Run, promotion: Promotion, behind: Sequence[Address]) -> dict[Address, Dissent]:
    for wait in run.polling_loop(AGREE_POLL_S):
        dissents = dissenting_sentinels(run, promotion.master, behind)
        behind = list(dissents)
        is_late = wait.waited_s >= min(run.request.timeout_s, MAX_AGREE_WAIT_S)
        if not dissents or is_late or _is_waiting_pointless(run, promotion, dissents, wait.waited_s):
            break
        wait.pending = each(dissents, "Sentinel ")
    return dissents


def _is_waiting_pointless(run: Run, promotion: Promotion, dissents: Mapping[Address, Dissent], waited_s: float) -> bool:
    """Return whether to stop waiting for the Sentinels in ``dissents`` to report the new master.

    Waiting is pointless once each of them has been unreachable for a while, or has settled on another master.
    """
    naming = [address for address, dissent in dissents.items() if dissent.answers]
    if waited_s < (STAYS_WAIT_S if len(naming) == len(dissents) else DEAD_SERVER_WAIT_S):
        return False
    if not naming:
        return True
    poll = poll_sentinels(run)
    if _has_moved_on(run, promotion, poll):
        return True
    split = find_split(run, poll, promotion.master, _epoch_of(run, promotion, poll))
    apart = split.others if split else {}
    answers = {address: poll.replies[address] for address in naming if address in poll.replies}
    return all(address in apart or stays(run, reply.entry, promotion.epoch) for address, reply in answers.items())


def _has_moved_on(run: Run, promotion: Promotion, poll: SentinelPoll) -> bool:
    """Return whether another failover has won: every Sentinel reports neither our new master nor the old one.

    Return ``False`` while a Sentinel is unreachable or may still promote a replica.
    """
    at_rest = not poll.unreachable and not poll.undecided()
    return at_rest and all(is_third_master(run, reply.reported, promotion.master) for reply in poll.replies.values())


def _epoch_of(run: Run, promotion: Promotion, poll: SentinelPoll) -> int:
    """Return the epoch of the Sentinels that report the new master."""
    ours = [
        reply.entry.config_epoch for reply in poll.replies.values() if run.same_now(reply.reported, promotion.master)
    ]
    return max(ours, default=promotion.epoch or 0)


def _resolve_split_brain(run: Run, promotion: Promotion, dissents: Mapping[Address, Dissent]) -> Address | None:
    """Resolve a split brain, if Sentinels report different masters for the same epoch.

    A Sentinel that reports another master of a later epoch is right, and is left as it is.

    Returns:
        The master that all Sentinels report now. ``None`` if they had not reported two.

    Raises:
        UnknownOutcomeError: They still report two masters.
        IncompleteError: Sentinel has failed over again in the meantime.
    """
    tried: Resolution | None = None
    for _waited_s in run.polling_loop(SENTINEL_POLL_S, RESOLVE_FOR_S):
        poll = poll_sentinels(run)
        ours = _epoch_of(run, promotion, poll)
        _raise_if_moved_on(run, promotion.master, ours, poll, dissents)
        split = find_split(run, poll, promotion.master, ours)
        if split is None:
            return None if tried is None else tried.should_be or promotion.master
        if tried is None:
            record_split(run, split)
        tried = resolve_split(run, split)
        if tried.master is not None:
            return tried.master
        error = split_error(run, split, tried)
        if not run.record.demoted_first:
            break
    raise error


def _raise_if_moved_on(
    run: Run, master: Address, epoch: int, poll: SentinelPoll, dissents: Mapping[Address, Dissent]
) -> None:
    for address, reply in poll.replies.items():
        # While a Sentinel leads a failover, its row shows the old address together with the new epoch.
        later = address in dissents and reply.entry.config_epoch > epoch and not reply.entry.failover_in_progress
        if later and reply.reported is not None and is_third_master(run, reply.reported, master):
            raise moved_on_error(run, master, reply.reported, reply.entry.config_epoch)


def wait_for_leaders_hello(
    run: Run, plan: Plan, led: LedFailover, promotion: Promotion, demotion: Demotion | None
) -> bool:
    """Wait until the Sentinel running the failover has told a peer about the new master, usually within a second.

    If the new master crashes before that Sentinel sees the promotion, make the Sentinel abort. If that Sentinel becomes
    unreachable or has dropped its failover, announce the new master to the other Sentinels directly.

    Returns:
        ``False`` if the failover was aborted, and otherwise ``True``, even after a timeout.
    """
    if demotion is None or promotion.reported_by:
        return True
    heard_s = run.clock.now_s()
    deadline_s = heard_s + LEADER_SILENCE_S
    with run.step(AGREE):
        for _waited_s in run.polling_loop(PROMOTION_POLL_S, deadline_s=deadline_s, strict=True):
            poll = poll_sentinels(run)
            if _has_spread(run, led.leader, promotion.master, poll):
                return True
            reply = poll.replies.get(led.leader)
            if reply is not None:
                heard_s = poll.sent_at_s
                if role(run, promotion.master) is None and end_for_crashed_replica(run, plan, led, poll, demotion):
                    return False
            is_silent = reply is None and run.clock.now_s() - heard_s > SILENT_S
            if is_silent or has_forgotten_failover(run, plan, led, poll):
                announce_for_leader(run, plan, led)
                return True
    run.note(
        f"{LEADER_SILENCE_S:g} s after the promotion, Sentinel {led.leader} was not yet seen to have announced"
        f" {promotion.master} as the master"
    )
    return True


def _has_spread(run: Run, leader: Address, master: Address, poll: SentinelPoll) -> bool:
    """Return whether a Sentinel other than ``leader`` reports the new master.

    If only the leader is reachable, return whether the leader reports it.
    """
    others = [reply for address, reply in poll.replies.items() if address != leader]
    return any(run.same_now(reply.reported, master) for reply in others or poll.replies.values())
