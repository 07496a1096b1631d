# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``settle``: waits until all replicas and Sentinels use the new master, or records which do not.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError
from ..._model.steps import SETTLE
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.plan import Action, Plan
from ..._state.commands import is_reachable
from ..commands.config_files import NOT_REWRITTEN, has_never_saved, save_other_roles, try_to_save_roles
from ..commands.disconnect_clients import disconnect_stranded_if_due, wait_until_clients_left, watch_old_master
from ..commands.replica_priority import PriorityOverrides
from ..commands.replicaof import repoint_if_safe
from ..context import Run, each
from ..faults.later_failover import epoch_of_move, later_failover, moved_on_error, moved_on_since
from ..faults.no_master import restore_reported_master
from ..faults.second_master import demote_again, notice_second_master
from ..faults.split_brain import (
    RESOLVE_FOR_S,
    Resolution,
    SplitBrain,
    find_split,
    record_split,
    resolve_split,
    split_error,
)
from ..queries.crashes import has_restarted, why_data_are_in_doubt
from ..queries.outage import notice_stuck_leader
from ..queries.sentinels import DEAD_SERVER_WAIT_S, SENTINEL_POLL_S, STAYS_WAIT_S, is_reported, poll_sentinels, stays
from ..queries.sentinels_work import notice_unsaved_sentinels, wait_for_answers
from ..queries.settling import (
    NodeStates,
    is_loading_now,
    is_out_of_reach,
    notice_silence,
    poll_nodes,
    record_replicas,
    unsettled_sentinels,
    was_down,
)
from ..values import SentinelPoll

RESOLVE_WITHIN_S = STAYS_WAIT_S + RESOLVE_FOR_S
"""How long the module tries to make Sentinels agree that report two masters. After that it gives up."""
SETTLE_POLL_S = 0.01
LONGEST_SETTLE_POLL_S = 0.1
POLL_PART_OF_WAIT = 0.05
"""The pause between two polls is this part of the time that was waited, within the two limits above.

A full resync may take minutes, and each poll asks every server.
"""

REPORT_LOCKOUT_AFTER_S = 2.5
"""When to report that no replica connects to a new master that needs one for writes. A replica tries once a second."""

MAX_REPLICAOF_ATTEMPTS = 3
"""The maximum number of times that ``REPLICAOF`` is sent to one node here, since a command may be lost."""


@dataclass
class _Settling(NodeStates):
    """The state of the final wait, until all replicas and Sentinels use the new master.

    Attributes:
        orders_sent: How often ``REPLICAOF`` was retried on each node.
        promoted_again: Whether the new master was made a master once more.
        split: The split of the Sentinels, if the last poll showed one: some report another master with the epoch of
            this move.
        split_since_s: Since when there is a split, in monotonic seconds.
        resolve_at_s: When to try next to make the Sentinels agree, in monotonic seconds.
        gave_up: Whether the wait has ended with something left to do.
        has_reported_lockout: Whether the user was told that no replica connects to the new master.
        resolution: The result of the last attempt to make the Sentinels agree.
    """

    orders_sent: Counter[Address] = field(default_factory=Counter)
    promoted_again: bool = False
    split: SplitBrain | None = None
    split_since_s: float = 0.0
    resolve_at_s: float = 0.0
    gave_up: bool = False
    has_reported_lockout: bool = False
    resolution: Resolution = field(
        default_factory=lambda: Resolution(None, "the wait ended before this run could try to make them agree")
    )


def settle(run: Run, plan: Plan, raised: PriorityOverrides | None = None, deadline_s: float | None = None) -> None:
    """Finish a switchover: restore each ``replica-priority``, and wait until the deployment is stable.

    Stable means that no failover is in progress, and that every replica and Sentinel uses the new master.

    Args:
        run: The run.
        plan: The plan of the run.
        raised: The priorities to restore.
        deadline_s: When to give up, in monotonic seconds. ``None`` means: the option ``timeout``, counted from now.

    Raises:
        IncompleteError: Sentinel has failed over again in the meantime.
        UnknownOutcomeError: Sentinels still report two masters.
    """
    master = run.record.new_master or plan.replica_to_promote
    raised = raised or PriorityOverrides(run)
    with run.step(SETTLE):
        raised.restore(is_last_try=False)
        latest_s = run.clock.now_s() + run.request.timeout_s if deadline_s is None else deadline_s
        while True:
            waiting = _waiting(run, plan, master)
            ended = _wait_for_servers_and_clients(run, plan, master, waiting, latest_s)
            if ended is None:
                _save_roles(run, plan, master, waiting)
                ended = _verify_sentinels(run, plan, master, waiting, latest_s)
            if not isinstance(ended, Address):
                break
            master = ended
            run.record.sentinel_prevailed(master)
        raised.restore()
        record_replicas(run, master, waiting)
        _notice_restart(run, plan, master, waiting)
        if ended is not None:
            raise ended
        unsettled = "; ".join(run.record.unsettled)
        run.timeline.add(EntryKind.NOT_SETTLED if unsettled else EntryKind.SETTLED, master, unsettled)


def _verify_sentinels(
    run: Run, plan: Plan, master: Address, waiting: _Settling, deadline_s: float
) -> FailoverError | Address | None:
    """Check that the Sentinels have saved and reached ``master``. Return the same as :func:`_wait_settled`."""
    notice_unsaved_sentinels(run)
    # A dead or demoted new master has already been recorded as unfinished work.
    if master in waiting.unsettled(master):
        return None
    if not wait_for_answers(run, master, lambda: disconnect_stranded_if_due(run)):
        return None
    if waiting.gave_up or run.record.unseen_remedy:
        # The time for waiting is over, but the result must still name the right master.
        return moved_on_since(run, master)
    # Sentinel may need a second to connect. With a down-after that short, it replaces a healthy master.
    return _wait_settled(run, plan, master, waiting, max(deadline_s, run.clock.now_s() + DEAD_SERVER_WAIT_S))


def _save_roles(run: Run, plan: Plan, master: Address, waiting: _Settling) -> None:
    """Send ``CONFIG REWRITE`` to nodes whose role was changed by an interrupted run or by somebody else's failover.

    If the files so far were all read-only, the other nodes show whether the whole deployment is built that way.
    """
    following = [
        *(waiting.masters & {master}),
        *(address for address in waiting.wanted if waiting.states.get(address) == ""),
    ]
    if not run.request.rewrite_config:
        run.note(NOT_REWRITTEN)
    elif plan.action == Action.JOIN or run.record.demoted_first or run.record.has_only_read_only_files:
        save_other_roles(run, following)
    elif plan.strategy != Strategy.FENCED and has_never_saved(run, master):
        # Sentinel has sent the rewrites, and ignores their errors.
        try_to_save_roles(run, following)


def _wait_for_servers_and_clients(
    run: Run, plan: Plan, master: Address, waiting: _Settling, deadline_s: float
) -> FailoverError | Address | None:
    """Wait until all replicas and Sentinels use ``master``, and clients have stopped returning to the old master.

    Return an error after a later failover or an unresolved split brain, the surviving master's address if a split brain
    was resolved in favour of another node, and otherwise ``None``.
    """
    ended = _wait_settled(run, plan, master, waiting, deadline_s)
    if ended is None and waiting.states.get(plan.old_master) == "":
        watch_old_master(run, plan.old_master)
    while ended is None and wait_until_clients_left(run) and not waiting.gave_up:
        # Seconds have passed, and the result must be true when the run ends.
        ended = _wait_settled(run, plan, master, waiting, max(deadline_s, run.clock.now_s() + DEAD_SERVER_WAIT_S))
    return ended


def _waiting(run: Run, plan: Plan, master: Address) -> _Settling:
    wanted = tuple(
        dict.fromkeys(
            address
            for address in (*plan.others, plan.old_master, plan.new_master)
            if address and not run.snapshot.same(address, master)
        )
    )
    remote = tuple(address for address in wanted if is_out_of_reach(run, address))
    asked = tuple(
        address
        for address in (master, *wanted)
        if address not in remote and (plan.strategy == Strategy.FENCED or is_reachable(run.snapshot, address))
    )
    return _Settling(
        wanted,
        asked,
        ignored=tuple(address for address in wanted if was_down(run, address)),
        unasked=tuple(address for address in wanted if address not in asked),
        # If Sentinel leads the failover to its end, it tells every replica at once.
        left_to_sentinel=remote if run.record.promotion == PromotedBy.MODULE else (),
    )


def _wait_settled(
    run: Run, plan: Plan, master: Address, waiting: _Settling, deadline_s: float
) -> FailoverError | Address | None:
    """Wait until every replica follows ``master`` and every Sentinel reports it, or until the deadline.

    Returns:
        An error after a later failover or an unresolved split brain. The surviving master's address if a split brain
        was resolved in favour of another node. Otherwise ``None``, also after a timeout, which is recorded as
        unfinished work.
    """
    counted_from_s = run.clock.now_s()
    epoch = 0
    for wait in run.polling_loop(_poll_interval_s):
        kept = _resolve_split_brain(run, waiting)
        if kept is not None and not run.same_now(kept, master):
            return kept
        poll_nodes(run, master, waiting)
        poll = poll_sentinels(run)
        notice_silence(run, master, waiting, poll)
        notice_second_master(run, master, poll)
        epoch = epoch_of_move(run, poll, master, epoch)
        moved_on = later_failover(run, poll, master, epoch)
        if moved_on is not None:
            return moved_on_error(run, master, *moved_on)
        _notice_split(run, master, waiting, poll, epoch)
        _promote_again(run, master, waiting, poll)
        _repoint_unled_replicas(run, plan, master, waiting, poll)
        disconnect_stranded_if_due(run)
        sentinels = unsettled_sentinels(run, poll, master, epoch)
        nodes = waiting.unsettled(master)
        if not sentinels and waiting.demoted is None and run.record.agreed_at_s is None:
            run.record.agreed(run.clock.now_s())
        if not nodes and not sentinels and run.record.refusal is None:
            return None
        limit_s = 0.0 if notice_stuck_leader(run, poll) else _wait_limit_s(run, waiting, poll, epoch, nodes, sentinels)
        now_s = run.clock.now_s()
        if math.isinf(limit_s) and run.record.refusal is not None:
            # A replica counts for the master a little later than it calls its link up.
            counted_from_s = now_s
        _report_lockout(run, waiting)
        if now_s >= min(deadline_s, counted_from_s + limit_s):
            break
        wait.pending = _describe_unsettled(nodes, sentinels)
    waiting.gave_up = True
    _leave(run, master, nodes, sentinels)
    return None if waiting.split is None else split_error(run, waiting.split, waiting.resolution)


def _report_lockout(run: Run, waiting: _Settling) -> None:
    """Tell the user once if writes fail because no replica connects. The wait goes on, since one may still do so."""
    since_s, outage = waiting.locked_out_since_s, run.record.refusal
    if since_s is None or outage is None or waiting.has_reported_lockout:
        return
    if run.clock.now_s() >= since_s + REPORT_LOCKOUT_AFTER_S:
        waiting.has_reported_lockout = True
        run.timeline.add(EntryKind.WAITING, detail=f"{outage.message}. {outage.remedy}")


def _poll_interval_s(waited_s: float) -> float:
    return min(max(SETTLE_POLL_S, POLL_PART_OF_WAIT * waited_s), LONGEST_SETTLE_POLL_S)


def _wait_limit_s(
    run: Run,
    waiting: _Settling,
    poll: SentinelPoll,
    epoch: int,
    nodes: Mapping[Address, str],
    sentinels: Mapping[Address, str],
) -> float:
    """Return the total time to wait for the ``nodes`` and ``sentinels`` that do not use the new master yet.

    The limit is short if all of them are unreachable or stuck on another master. It is infinite while any of them may
    still switch by itself, so that only the caller's deadline applies.
    """
    staying = {address for address, reply in poll.replies.items() if stays(run, reply.entry, epoch)}
    if waiting.split is not None:
        too_late = run.clock.now_s() > waiting.split_since_s + RESOLVE_WITHIN_S
        given_up = too_late or not run.record.demoted_first
        staying = staying | set(waiting.split.others) if given_up else staying - set(waiting.split.others)
    if not (set(nodes) <= waiting.dead and set(sentinels) <= {*poll.unreachable, *staying}):
        return math.inf
    only_staying = not nodes and set(sentinels) <= staying and run.record.refusal is None
    return STAYS_WAIT_S if only_staying else DEAD_SERVER_WAIT_S


def _promote_again(run: Run, master: Address, waiting: _Settling, poll: SentinelPoll) -> None:
    """Promote the new master again, at most once, if a competing failover has demoted it and left no master at all.

    Two Sentinels that promote different replicas may make each a replica of the other. No node would then accept writes
    until Sentinel's next failover, half a minute later.
    """
    if waiting.demoted is None:
        return
    if not waiting.promoted_again and has_restarted(run, master):
        why = f"{master} has restarted, as a replica of {waiting.demoted.master}"
        run.record.deny_lossless(f"{why}: writes that it had acknowledged before that may be lost")
        return
    demoted = f"{master} has become a replica of {waiting.demoted.master}, perhaps through another failover"
    run.record.deny_lossless(f"{demoted}: writes that {master} had acknowledged before that may be lost")
    waiting.promoted_again = waiting.promoted_again or restore_reported_master(run, poll, master, demoted)


def _notice_split(run: Run, master: Address, waiting: _Settling, poll: SentinelPoll, epoch: int) -> None:
    """Record in ``waiting`` whether Sentinels report different masters for the same ``epoch``, and since when."""
    split = find_split(run, poll, master, epoch)
    if split is not None and waiting.split is None:
        waiting.split_since_s = run.clock.now_s()
        waiting.resolve_at_s = waiting.split_since_s + STAYS_WAIT_S
        record_split(run, split)
    waiting.split = split


def _resolve_split_brain(run: Run, waiting: _Settling) -> Address | None:
    """Try to resolve a lasting split brain among the Sentinels, and return the master that they now agree on.

    Return ``None`` if there is no split brain, no attempt is due, or the attempt fails.
    """
    now_s = run.clock.now_s()
    if waiting.split is None or not waiting.resolve_at_s <= now_s <= waiting.split_since_s + RESOLVE_WITHIN_S:
        return None
    waiting.resolve_at_s = now_s + SENTINEL_POLL_S
    waiting.resolution = resolve_split(run, waiting.split)
    if waiting.resolution.master is not None:
        run.record.agreed(run.clock.now_s())
    return waiting.resolution.master


def _leave(run: Run, master: Address, nodes: Mapping[Address, str], sentinels: Mapping[Address, str]) -> None:
    """Record as work for the operator the ``nodes`` and ``sentinels`` that still do not use the new ``master``.

    Both map an address to its problem. Also record it if ``master`` rejects writes for lack of replicas.
    """
    if run.record.refusal is not None:
        run.left(f"{master}: it needs more replicas for its min-replicas-to-write")
    for address, text in nodes.items():
        run.left(f"{address}: {text}")
    for address, text in sentinels.items():
        run.left(f"Sentinel {address}: {text}")


def _repoint_unled_replicas(run: Run, plan: Plan, master: Address, waiting: _Settling, poll: SentinelPoll) -> None:
    """Send ``REPLICAOF`` to nodes that Sentinel would point to the new master only after ``failover-timeout``.

    That happens in four cases:

    - The module did the promotion, and a replica that was unreachable then is back.
    - The run waited for an existing failover, which skips a master that an interrupted run had demoted.
    - Sentinel promoted an unplanned replica, so the old master still replicates from the planned one.
    - Resolving a split brain ended the Sentinels' failovers before they had repointed any node.

    Nothing is sent while another failover may still replace the new master.
    """
    nobody_leads = (plan.action == Action.JOIN or run.record.demoted_first) and not poll.in_progress()
    stays_master = is_reported(run, poll, master) and waiting.split is None and waiting.demoted is None
    if stays_master and (run.record.promotion == PromotedBy.MODULE or nobody_leads):
        strays = waiting.masters - {master} if run.record.split_was_resolved else set()
        for address in waiting.behind | strays:
            if _use_replicaof_attempt(run, address, waiting):
                repoint_if_safe(run, plan, address, master)
    is_back = {master, plan.old_master} <= waiting.masters and not run.same_now(master, plan.old_master)
    if stays_master and is_back and run.record.demoted_first and not poll.undecided():
        # Sentinel would let it take writes for another eight seconds or more.
        _demote_again(run, plan, master, waiting)


def _demote_again(run: Run, plan: Plan, master: Address, waiting: _Settling) -> None:
    if _use_replicaof_attempt(run, plan.old_master, waiting):
        demote_again(run, plan, master)


def _use_replicaof_attempt(run: Run, address: Address, waiting: _Settling) -> bool:
    """Return whether ``REPLICAOF`` may be sent to a node again, and if so use up one of its limited attempts.

    A node that is loading would reject the command, so it keeps its attempts until it has finished.
    """
    may_get_one = waiting.orders_sent[address] < MAX_REPLICAOF_ATTEMPTS and not is_loading_now(run, address)
    waiting.orders_sent[address] += may_get_one
    return may_get_one


def _describe_unsettled(nodes: Mapping[Address, str], sentinels: Mapping[Address, str]) -> str:
    return "; ".join(filter(None, (each(nodes), each(sentinels, "Sentinel "))))


def _notice_restart(run: Run, plan: Plan, master: Address, waiting: _Settling) -> None:
    """Record whether the new master may have lost its data in a restart."""
    # A master that was away when the run began may answer now. If no node answered, this host cannot reach them.
    can_ask = master in waiting.asked or plan.old_master in waiting.asked
    if can_ask and (why := why_data_are_in_doubt(run, plan, master)):
        run.record.new_master_restarted(why)
