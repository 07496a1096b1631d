# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes one Sentinel the leader of a failover, with ``SENTINEL FAILOVER``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Callable

from ..._client.connection import raise_first_error
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, LinkError, ReplyError, ServerError, failure
from ..._model.replies import Replication
from ..._model.steps import TRIGGER
from ..._model.strategy import Strategy
from ..._plan.plan import Plan
from ..context import Run
from ..queries import FAST_ANSWER_S, SENTINEL_ANSWER_S, Look, applied, is_young, look, replication, rivals, role
from .demote import Demotion

TRIGGER_ANSWER_S = 2.0
LOOK_AROUND_S = 0.25
LEADER_SILENCE_S = 3.0
"""A leader that is alive orders the promotion within 0.3 s. After ten times as long without an action it will not act any more."""
STANDS_S = 3.0
"""How long after the demotion an old master that does not answer is taken for a replica. The lock keeps other runs away from it, and no person is
as quick. Waiting for its answer would leave writes stopped until Sentinel promotes by itself, half a minute later."""


@dataclass(frozen=True)
class LedFailover:
    """A Sentinel leads a failover.

    Attributes:
        leader: The Sentinel.
        sent_at_s: When the order to fail over was sent to it, in monotonic seconds.
        ours: Whether it is certain that this order began the failover. If not, somebody else may have begun it.
        hello_epoch: The epoch of the hello that this run has sent to it. ``None`` if it has sent none.
        accepted: Whether it has answered that it has accepted this hello.
    """

    leader: Address
    sent_at_s: float
    ours: bool = True
    hello_epoch: int | None = None
    accepted: bool = False


def note_connection_ids(run: Run, leaders: Sequence[Address]) -> None:
    """Ask Sentinels for the ids of this run's connections, so that an order that is held up can be revoked. A Sentinel need not permit that."""
    clients = {address: run.pool.sentinel(address) for address in leaders}
    questions = {
        address: Message(client, [("CLIENT", "ID")], lambda replies: int(replies[0]), SENTINEL_ANSWER_S)
        for address, client in clients.items()
    }
    for address, answer in run.pool.exchange(questions).items():
        clients[address].connection_id = answer if isinstance(answer, int) else None


def _recent_look(run: Run, plan: Plan, seen: Look | None, demotion: Demotion | None) -> Look:
    """A look that is recent enough to act on: ``seen``, or a new one. Before a new look, the old master is asked whether it is still a replica.

    Raises:
        UnknownOutcomeError: The old master is a master again, or does not say what it is.
    """
    if seen is not None and is_young(run, seen):
        return seen
    if demotion is None:
        return look(run)
    old_master = require_replica(run, plan, demotion)
    seen = look(run)
    # If the candidate is a master already, its writes move the offset of the old master, too.
    if old_master is not None and not demotion.candidate_is_master:
        _require_no_own_writes(run, plan, demotion, old_master, seen)
    return seen


def require_replica(run: Run, plan: Plan, demotion: Demotion) -> Replication | None:
    """See that the old master is still a replica. If it takes writes, a failover to another node would lose them.

    Returns:
        What it says. ``None`` if it does not answer, and the demotion is at most ``STANDS_S`` ago.

    Raises:
        UnknownOutcomeError: Somebody has made it a master since, or it does not answer and the demotion is longer ago.
    """
    old_master = plan.old_master
    surely_stands = run.clock.now_s() - demotion.seen.sent_at_s <= STANDS_S
    try:
        now = replication(run, old_master, FAST_ANSWER_S if surely_stands else None)
    except ServerError as error:
        if surely_stands:
            return None
        raise _nobody_told(f"{old_master} does not say whether it is still a replica ({error.message})") from error
    if now.is_master:
        raise _nobody_told(f"somebody has made {old_master} a master again")
    return now


def _require_no_own_writes(run: Run, plan: Plan, demotion: Demotion, old_master: Replication, seen: Look) -> None:
    """See that the old master has got nothing since its demotion, except from the new master of a failover that the look shows.

    A node draws a new replication id each time that it is promoted. So a master that has the present id of the old master has begun that history.
    If the history before it is the one that ended with the demotion, the old master has begun none of its own.

    Raises:
        UnknownOutcomeError: Its offset has gone on for another reason.
    """
    if old_master.offset <= demotion.final.offset:
        return
    answers = applied(run, demotion.holders, FAST_ANSWER_S).values()
    of_masters = [it.replid for it in answers if isinstance(it, Replication) and it.is_master]
    only_followed = old_master.replid in of_masters and old_master.continues(demotion.final)
    if not (only_followed and rivals(run, seen, plan.old_master)):
        why = "has been a master again since it was demoted, or somebody has promoted another node"
        raise _nobody_told(f"{plan.old_master} {why}: it went on to {old_master.position}")


def _nobody_told(why: str) -> FailoverError:
    return failure("promotion_in_doubt", f"{why}; no Sentinel was told to fail over after that")


def trigger_failover(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    seen: Look | None,
    demotion: Demotion | None,
    meanwhile: Callable[[Address], None] = lambda _leader: None,
) -> LedFailover | None:
    """Tell Sentinels to fail over, one after the other, until one takes the order. ``None`` if certainly none of them has taken it.

    ``meanwhile`` is called with each of these Sentinels while the order is on its way. It must not ask that Sentinel.
    """
    led = _tell_to_fail_over(run, plan, leaders, seen, demotion, meanwhile)
    if led is not None:
        run.record.leader = led.leader
    return led


def _tell_to_fail_over(
    run: Run,
    plan: Plan,
    leaders: Sequence[Address],
    seen: Look | None,
    demotion: Demotion | None,
    meanwhile: Callable[[Address], None],
) -> LedFailover | None:
    words = ("COORDINATED",) if plan.strategy == Strategy.COORDINATED else ()
    with run.step(TRIGGER):
        for leader in leaders:
            seen = _recent_look(run, plan, seen, demotion)
            if (rival := _rival(run, plan, seen)) is not None:
                return rival
            sent_at_s, connection_id = run.clock.now_s(), run.pool.sentinel(leader).connection_id
            try:
                order = ("SENTINEL", "FAILOVER", run.request.master_name, *words)
                receive = run.pool.sentinel(leader).send([order], TRIGGER_ANSWER_S, once=True)
                meanwhile(leader)
                raise_first_error(receive())
            except ReplyError as error:
                run.timeline.add(EntryKind.TRIGGER_REFUSED, leader, f"{error.prefix} {error.message}")
                if error.prefix == "INPROG":
                    return LedFailover(leader, sent_at_s, ours=False)
                run.note(f"Sentinel {leader} refused the failover: {error.prefix} {error.message}")
                continue
            except LinkError as error:
                run.timeline.add(
                    EntryKind.TRIGGER_IN_DOUBT if error.sent else EntryKind.TRIGGER_NOT_REACHED, leader, error.message
                )
                if error.sent and not _certainly_not_taken(run, plan, leader, connection_id):
                    return LedFailover(leader, sent_at_s, ours=False)
                seen = None
                continue
            run.record.leader = leader
            run.timeline.add(EntryKind.TRIGGERED, leader, f"Sentinel {leader} leads the failover", at_s=sent_at_s)
            return LedFailover(leader, sent_at_s)
    return None


def _rival(run: Run, plan: Plan, seen: Look) -> LedFailover | None:
    """A failover that somebody else has begun, or has finished. A second one would lead away from its new master. ``None`` if there is none."""
    found = rivals(run, seen, plan.old_master)
    for address, text in found.items():
        run.timeline.add(EntryKind.CONCURRENT_FAILOVER_SEEN, address, text)
    first = next(iter(found), None)
    return None if first is None else LedFailover(first, run.clock.now_s(), ours=False)


def _is_revoked(run: Run, leader: Address, connection_id: int | None) -> bool:
    """Let a Sentinel close the connection on which an order may still arrive. Return whether it has."""
    if connection_id is None:
        return False
    try:
        run.pool.sentinel(leader).query("CLIENT", "KILL", "ID", connection_id, timeout_s=SENTINEL_ANSWER_S)
    except ServerError:
        return False
    return True


def _certainly_not_taken(run: Run, plan: Plan, leader: Address, connection_id: int | None) -> bool:
    """Whether an order whose answer was lost has no effect, now or later. That is so if it is revoked, and the Sentinel has not begun.

    If it cannot be revoked, the Sentinel must answer and do nothing for 3 s. One that does not answer may still receive the order.
    """
    deadline_s = run.clock.now_s() + LEADER_SILENCE_S
    revoked = False
    while True:
        revoked = revoked or _is_revoked(run, leader, connection_id)
        seen = look(run)
        said = seen.said.get(leader)
        begun = said is not None and said.entry.failover_in_progress
        if begun or rivals(run, seen, plan.old_master) or role(run, plan.replica_to_promote) == "master":
            return False
        if run.clock.now_s() >= deadline_s or (revoked and said is not None):
            return said is not None
        run.clock.sleep(LOOK_AROUND_S)
