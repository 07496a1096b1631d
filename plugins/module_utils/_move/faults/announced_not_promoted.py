# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Recovers when a Sentinel already reports a replica as the master, but its promotion is not confirmed.

The hello has ended the leader's failover, so no Sentinel will promote anybody for half a minute. The state arises if
the promotion fails, if the leader accepts the hello late, or if a run is killed between the two.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ReplyError, ServerError, failure
from ..._model.hello import routes_to
from ..._model.replies import Replication
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.hello import announce_anew, publish_hello
from ..commands.make_master import make_master
from ..commands.replicaof import repoint_if_safe
from ..context import Run
from ..queries.crashes import has_crashed, has_restarted, has_sentinel_crashed
from ..queries.nodes import FAST_ANSWER_S, replica_roles, replications, role
from ..queries.sentinels import SENTINEL_ANSWER_S, leader_events, poll_sentinels
from ..values import Demotion, LedFailover, Promotion, SentinelPoll
from .crash import keep_data_if_crashed
from .cut_off import raise_if_cut_off
from .overdue_master import is_overdue, reset_role_timers

POLL_S = 0.02
EVENTS_WAIT_S = 1.0
"""How long to wait for the events that show what a leader did before it accepted the hello.

Without them, the roles of the nodes decide.
"""
MAX_REFUSALS = 2
SILENT_REPLICA_S = 3.0
"""How long to wait for a replica that nobody has told to become a master, before the hello is withdrawn."""


@dataclass
class _Attempts:
    """Tracks the retries of ``REPLICAOF NO ONE`` on one replica.

    Attributes:
        node: The node.
        may_have_arrived: Whether the command may have reached the node at least once.
        refusals: How often the node has replied with an error.
    """

    node: Address
    may_have_arrived: bool
    refusals: int = 0


def after_late_hello(run: Run, plan: Plan, demotion: Demotion, led: LedFailover, epoch: int) -> Promotion | None:
    """Finish the promotion when this run's announcement of the new master reached the failover's Sentinel late.

    That Sentinel (``led.leader``) may already have sent ``REPLICAOF NO ONE`` to a replica of its own choice. To avoid
    two masters, that replica is then promoted instead of the planned one. ``epoch`` is the announcement's epoch. Return
    ``None`` if the replica cannot be promoted.
    """
    ordered = _ordered_by(run, led)
    if ordered is None:
        run.record.explain_promotion(
            f"this run announced the new master to Sentinel {led.leader}, which was not seen to promote a replica"
        )
    return promote_announced(run, plan, demotion, led.leader, epoch, ordered)


def has_ended_by_hello(run: Run, plan: Plan, led: LedFailover, poll: SentinelPoll) -> bool:
    """Return whether the leading Sentinel's failover is over, after this run announced the new master to it.

    It is over if a Sentinel has accepted the announcement, or if the leader has crashed.
    """
    at_rest = [reply for reply in poll.replies.values() if not reply.entry.failover_in_progress]
    if led.accepted or any(run.same_now(reply.reported, plan.replica_to_promote) for reply in at_rest):
        return True
    return led.leader in poll.unreachable and has_sentinel_crashed(run, led.leader)


def _ordered_by(run: Run, led: LedFailover) -> Address | None:
    """Return the replica to which the leading Sentinel sent ``REPLICAOF NO ONE``, or ``None`` if its events show none.

    Events arrive in order, so this first waits briefly for the ``+switch-master`` that ends the failover.
    """
    deadline_s = run.clock.now_s() + EVENTS_WAIT_S
    while not leader_events(run, led, "+switch-master") and run.clock.now_s() < deadline_s:
        if has_sentinel_crashed(run, led.leader):
            break
        run.timeline.wait_for_event(POLL_S)
    return next(iter(leader_events(run, led, "+failover-state-wait-promotion")), None)


def promote_announced(
    run: Run,
    plan: Plan,
    demotion: Demotion,
    leader: Address,
    epoch: int,
    ordered: Address | None = None,
    tried: bool = False,
    is_untouched: bool = False,
) -> Promotion | None:
    """Finish a promotion that was already announced, so that exactly one replica is master and Sentinel reports it.

    Args:
        run: The run.
        plan: The plan of the switchover.
        demotion: The demotion of the old master.
        leader: The Sentinel whose failover this run ended by announcing the new master to it.
        epoch: The epoch of that announcement.
        ordered: The replica to which ``leader`` had already sent ``REPLICAOF NO ONE``, if any.
        tried: Whether this run has already sent ``REPLICAOF NO ONE``.
        is_untouched: Whether it is proven that neither ``leader`` nor a run has sent that.

    Returns:
        ``None`` if the replica cannot become a master. The Sentinels report the old master again then, which is still a
        replica.

    Raises:
        UnknownOutcomeError: The replica does not answer, so it may be a master. Or the Sentinels could not be
            corrected.
    """
    run.pool.release_events()
    attempts = _Attempts(_as_planned(run, plan, ordered), may_have_arrived=tried or ordered is not None)
    for wait in run.polling_loop(POLL_S, run.request.timeout_s, strict=True):
        crashed = has_crashed(run, attempts.node) and not _is_followed(run, plan, demotion, attempts.node)
        if crashed or attempts.refusals >= MAX_REFUSALS:
            _give_up(run, plan, attempts, epoch, crashed)
            return None
        poll = poll_sentinels(run)
        if (later := _later_master(run, plan, poll, epoch)) is not None:
            return Promotion(later, PromotedBy.SENTINEL, leader)
        if _is_about_to_be_replaced(run, plan, poll):
            epoch = reset_role_timers(run, plan.replica_to_promote, poll)
            continue
        master = None if poll.undecided() else _find_or_promote_master(run, plan, demotion, attempts)
        if master is not None:
            run.announced_not_promoted = None if tried or master == plan.replica_to_promote else plan.replica_to_promote
            by = PromotedBy.MODULE if ordered is None and master == plan.replica_to_promote else PromotedBy.SENTINEL
            return Promotion(master, by, leader, *_announce_to_all(run, plan, master, epoch, poll), for_leader=True)
        if is_untouched and wait.waited_s > SILENT_REPLICA_S and _may_withdraw(attempts, poll):
            _withdraw(run, plan, epoch, f"{attempts.node} stopped answering before its promotion was sent")
            run.announced_not_promoted = attempts.node
            return None
        wait.pending = f"{plan.replica_to_promote} was announced as the master, but no node is seen in that role yet"
    raise_if_cut_off(run, plan, is_demoted=True)
    raise failure(
        "promotion_timeout",
        f"{plan.replica_to_promote} was announced to Sentinel as the master, but {attempts.node} was not seen as a"
        f" master within {run.request.timeout_s:g} s",
    )


def _may_withdraw(attempts: _Attempts, poll: SentinelPoll) -> bool:
    """Return whether this run has sent no promotion, and every Sentinel is seen not to be about to send one."""
    return not (attempts.may_have_arrived or poll.unreachable or poll.undecided())


def _is_about_to_be_replaced(run: Run, plan: Plan, poll: SentinelPoll) -> bool:
    """Return whether Sentinel might fail over just after a promotion now, and there is still time to prevent that."""
    if not is_overdue(run, poll) or poll.undecided():
        return False
    roles = replica_roles(run, plan)
    return roles[plan.replica_to_promote] == "replica" and "master" not in (*roles.values(), role(run, plan.old_master))


def _as_planned(run: Run, plan: Plan, ordered: Address | None) -> Address:
    """Return the replica to promote: Sentinel's choice (``ordered``) if there is one, or else the planned replica.

    A node may be known by both host name and IP address, so the form that ``plan`` uses is preferred.
    """
    known = (replica for replica in (plan.replica_to_promote, *plan.others) if run.same_now(replica, ordered))
    return next(known, ordered or plan.replica_to_promote)


def _is_followed(run: Run, plan: Plan, demotion: Demotion, node: Address) -> bool:
    """Return whether the old master's replication state proves that ``node`` was promoted.

    The proof is a working link to ``node`` with a new replication id. This works even if ``node`` is unreachable from
    here.
    """
    old = replications(run, (plan.old_master,), FAST_ANSWER_S)[plan.old_master]
    linked = isinstance(old, Replication) and old.link_up and run.same_now(old.master, node)
    return linked and isinstance(old, Replication) and old.continues(demotion.final) and not has_restarted(run, node)


def _later_master(run: Run, plan: Plan, poll: SentinelPoll, epoch: int) -> Address | None:
    """Return the master chosen by a failover newer than ``epoch``, or ``None`` if the poll shows no such failover.

    Raises:
        UnknownOutcomeError: That failover has led back to the old master.
    """
    others = [
        (reply.entry.config_epoch, reply.reported)
        for reply in poll.replies.values()
        if reply.entry.config_epoch > epoch
    ]
    _epoch, named = max(others, key=lambda epoch_and_master: epoch_and_master[0], default=(0, None))
    if run.same_now(named, plan.old_master):
        raise failure(
            "promotion_in_doubt",
            f"{plan.replica_to_promote} was not seen as a master, and a Sentinel reports {plan.old_master} as the"
            " master again, with a newer epoch",
        )
    return named


def _find_or_promote_master(run: Run, plan: Plan, demotion: Demotion, attempts: _Attempts) -> Address | None:
    """Return the replica that has become master, after trying to promote ``attempts.node`` if none has.

    Return ``None`` if no promotion is confirmed yet.

    Raises:
        UnknownOutcomeError: The old master is a master again.
    """
    node = attempts.node
    nodes = tuple(dict.fromkeys((node, plan.replica_to_promote, *plan.others, plan.old_master)))
    answers = {
        address: reply
        for address, reply in replications(run, nodes, FAST_ANSWER_S).items()
        if isinstance(reply, Replication)
    }
    masters = [
        address for address, reply in answers.items() if reply.is_master and _is_ours(run, demotion, address, reply)
    ]
    if masters[:1] == [plan.old_master]:
        raise failure(
            "promotion_in_doubt",
            f"{plan.replica_to_promote} was announced to Sentinel as the master, but {plan.old_master} is a master"
            f" again, so the run gave up promoting {node}",
        )
    if not masters and (_promote(run, attempts) if node in answers else _is_followed(run, plan, demotion, node)):
        masters = [node]
    if masters:
        run.timeline.add(EntryKind.PROMOTED, masters[0], f"{masters[0]} is a master")
    return masters[0] if masters else None


def _is_ours(run: Run, demotion: Demotion, address: Address, master: Replication) -> bool:
    """Return whether the master at ``address`` is a promoted replica that holds this deployment's data.

    A node that restarted as master is not, nor is an unrelated server that took over a dead replica's address.
    """
    return master.replid2 == demotion.final.replid or has_restarted(run, address) is False


def _promote(run: Run, attempts: _Attempts) -> bool:
    """Promote ``attempts.node`` unless it may have restarted, and return whether it confirmed.

    This is safe to retry.
    """
    if has_restarted(run, attempts.node) is not False:
        return False
    attempts.may_have_arrived = True
    try:
        make_master(run, attempts.node, SENTINEL_ANSWER_S)
    except ServerError as error:
        attempts.refusals += isinstance(error, ReplyError)
        run.note(f"{attempts.node} did not confirm its promotion: {error.message}")
        return False
    return True


def _announce_to_all(
    run: Run, plan: Plan, master: Address, epoch: int, poll: SentinelPoll
) -> tuple[int, tuple[Address, ...]]:
    """Announce ``master`` to the Sentinels. Return the epoch used, and the Sentinels that now report ``master``.

    The planned replica was already announced with ``epoch``, so any other node is announced with the next epoch.
    """
    if master == plan.replica_to_promote:
        named = [address for address, reply in poll.replies.items() if run.same_now(reply.reported, master)]
        routes = {
            sentinel: route
            for sentinel, route in routes_to(run.snapshot, master).items()
            if sentinel in poll.replies and sentinel not in named
        }
        return epoch, (*named, *publish_hello(run, routes, epoch, master))
    epoch, accepted = announce_anew(run, master, epoch)
    if not accepted:
        raise failure(
            "promotion_in_doubt",
            f"{master} is a master, but a Sentinel may still report {plan.replica_to_promote} as the master",
        )
    return epoch, accepted


def _give_up(run: Run, plan: Plan, attempts: _Attempts, epoch: int, crashed: bool) -> None:
    """Point the Sentinels back to the old master, because the replica has crashed or refuses to be promoted."""
    keep_data_if_crashed(run, plan)
    node = attempts.node
    why = f"{node} seems to have crashed during its promotion" if crashed else f"{node} refuses to be promoted"
    _withdraw(run, plan, epoch, why)
    if crashed and attempts.may_have_arrived:
        run.record.may_have_lost(f"{why}: if it took writes as a master, they may be lost")


def withdraw_demoted(run: Run, plan: Plan, winner: Address) -> None:
    """Point Sentinels and replicas back to the old master, after a failover to a replica that this run has demoted.

    A leader that saw the restarted replica as a master completes its failover, and does not notice the demotion.
    """
    poll = poll_sentinels(run)
    epoch = max(
        (reply.entry.config_epoch for reply in poll.replies.values() if run.same_now(reply.reported, winner)), default=0
    )
    if poll.in_progress():
        # A hello that names the old master would not end the failover, and the leader would use its epoch for winner.
        epoch, _accepted = announce_anew(run, winner, epoch)
    _withdraw(run, replace(plan, new_master=winner), epoch, f"{winner} restarted while Sentinel promoted it")
    for replica in (plan.replica_to_promote, *plan.others):
        repoint_if_safe(run, plan, replica, plan.old_master)


def _withdraw(run: Run, plan: Plan, epoch: int, why: str) -> None:
    """Replace the hello of ``epoch`` by one that names the old master."""
    if not announce_anew(run, plan.old_master, epoch)[1]:
        raise failure(
            "promotion_in_doubt", f"{why}, and a Sentinel may still report {plan.replica_to_promote} as the master"
        )
    run.record.note_failed_promotion(f"{why}, so this run pointed the Sentinels back to {plan.old_master}")
