# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Protects the data if a server crashes while a replica is being promoted.

If it is the replica, the Sentinel that leads waits for ``failover-timeout``, three minutes unless it is set, and there
is no master. If the replica comes back meanwhile, it may have lost its data. Then the others would copy what it has.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.error_translation import ClosedError
from ..._client.pool import Message
from ..._model.address import CLOSED_PORT, Address
from ..._model.errors import ErrorKind, LinkError, RefusedError, ServerError, failure
from ..._model.hello import LATEST_HELLO_MS
from ..._model.identity import is_own_replica
from ..._model.replies import Position, Replication, parse_info
from ..._plan.plan import Plan
from ..._plan.unfinished import GIVES_UP_MS
from ..commands.failover_timeout import lowered_failover_timeout
from ..context import Run
from ..queries.crashes import has_crashed, has_restarted, refuses_connection, why_data_are_in_doubt
from ..queries.nodes import FAST_ANSWER_S, replication, replications, role
from ..queries.sentinels import poll_sentinels, replicas_shown
from ..values import TriggerChecks
from .restart_fence import fence_if_restarted

NOTICED_S = 2.0
"""How long a Sentinel may take to show what its timers have noticed. Its ticks and pings take a second."""
CRASH_POLL_S = 0.25
FOLLOW_POLL_S = 0.02
KEEP_ATTEMPTS = 2
CRASH_ROUND_TRIPS = 15
"""About how many round trips the run needs to prove a crash, fence that node, and begin to end the leader's failover."""


def check_for_crash(run: Run, plan: Plan, checks: TriggerChecks, run_id: str | ServerError | None) -> None:
    """Judge what the replica answered during the trigger, and protect the old master at the first sign of a crash."""
    replica = plan.replica_to_promote
    if _suggests_crash(run, replica, run_id):
        checks.must_stop_leader = run.allowance_ms(CRASH_ROUND_TRIPS) > LATEST_HELLO_MS
        if not checks.must_stop_leader:
            keep_data(run, plan.old_master)
            run_id = run.pool.exchange(message_to_nodes(run, plan, checks))[replica]
    checks.ineligible = why_ineligible(run, replica, run_id)


def message_to_nodes(
    run: Run, plan: Plan, checks: TriggerChecks, once: bool = False
) -> dict[Address, Message[str | None]]:
    """Return the message that a node gets while the leader gets its own. Usually it asks for the replica's ``run_id``.

    After a sign of a crash, a new connection to the replica would delay the hello. The old master is then made to
    follow itself instead, so that it cannot copy an empty node. After a false alarm, the step ``settle`` repoints it.
    """
    replica, old = plan.replica_to_promote, plan.old_master
    if checks.must_stop_leader:
        return {old: Message(run.pool.node(old), [order_to_follow_itself(run, old)], str, FAST_ANSWER_S, once=True)}
    question = Message(
        run.pool.node(replica),
        [("INFO", "server")],
        lambda replies: parse_info(replies[0]).get("run_id"),
        FAST_ANSWER_S,
        once,
    )
    return {replica: question}


def _suggests_crash(run: Run, replica: Address, run_id: str | ServerError | None) -> bool:
    """Return whether the replica has closed or refused the connection, or has restarted. A timeout does not count."""
    if isinstance(run_id, LinkError):
        return isinstance(run_id, ClosedError) or run_id.kind == ErrorKind.REFUSED
    return not isinstance(run_id, ServerError) and run_id != run.run_id_of(replica)


def why_ineligible(run: Run, replica: Address, run_id: str | ServerError | None) -> str:
    if isinstance(run_id, ServerError):
        return f"{replica} could not be queried before its promotion"
    return f"{replica} has restarted" if run_id != run.run_id_of(replica) else ""


def make_leader_give_up(run: Run, plan: Plan, replica: Address, leader: Address, usual_ms: int) -> bool:
    """Make a Sentinel abort its failover to a crashed replica, by briefly lowering its ``failover-timeout``.

    Args:
        run: The run.
        plan: The plan of the switchover.
        replica: The replica that the Sentinel promotes.
        leader: The Sentinel that runs the failover.
        usual_ms: The ``failover-timeout`` of this Sentinel.

    Returns:
        Whether the Sentinel has aborted the failover.
    """
    # The data come first: the leader may be slow, or may refuse the lower timeout.
    keep_data(run, plan.old_master)
    fence_if_restarted(run, replica)
    if _is_promoted_with_everything(run, plan, replica):
        return False
    try:
        with lowered_failover_timeout(run, leader, usual_ms, GIVES_UP_MS):
            return _wait_until_given_up(run, plan, replica, leader)
    except RefusedError as error:
        run.record.note_failed_promotion(
            f"{replica} seems to have crashed while Sentinel {leader} promoted it; this run tried to end that"
            f" failover with a short timeout, but {error.message}"
        )
    return False


def _wait_until_given_up(run: Run, plan: Plan, replica: Address, leader: Address) -> bool:
    for _waited_s in run.polling_loop(FOLLOW_POLL_S, GIVES_UP_MS / 1000 + NOTICED_S, strict=True):
        fence_if_restarted(run, replica)
        if role(run, replica) == "master":
            if _is_promoted_with_everything(run, plan, replica):
                return False
            demote_if_restarted(run, replica, plan.old_master)
        poll = poll_sentinels(run, of=(leader,))
        if leader in poll.replies and leader not in poll.in_progress():
            if not run.same_now(poll.replies[leader].reported, plan.old_master):
                return False  # It has seen the replica as a master before that was told to follow the old one.
            run.record.note_failed_promotion(
                f"{replica} seems to have crashed while Sentinel {leader} promoted it; this run made {leader} give up"
                " that failover"
            )
            return True
    return False


def _is_promoted_with_everything(run: Run, plan: Plan, replica: Address) -> bool:
    """Return whether a restarted replica is now a master and has all of the old master's data.

    Clients may already be writing to such a node, so it must not be demoted.
    """
    new, old = replications(run, (replica, plan.old_master), FAST_ANSWER_S).values()
    if not (isinstance(new, Replication) and isinstance(old, Replication) and new.is_master):
        return False
    # An old master that follows it already has its replid. That may be a copy of nothing, so the replid before it
    # counts.
    ended = Position(old.replid2, old.second_offset - 1) if old.replid == new.replid else old.position
    return ended.offset > 0 and new.continues(ended)


def keep_data_if_crashed(run: Run, plan: Plan) -> bool:
    """Return whether the replica to promote has crashed, and if so stop the demoted master from syncing with it.

    Otherwise the replica could restart empty, and a full resync would erase the demoted master's data.
    """
    ended = has_crashed(run, plan.replica_to_promote)
    if ended:
        keep_data(run, plan.old_master)
    return ended


def keep_data(run: Run, old_master: Address) -> None:
    """Protect the demoted master's data by making it a replica of itself.

    It then stays a replica, but cannot resync from a crashed node that restarts empty.

    If somebody has made it a master again, it stays one.
    """
    why = ""
    for _attempt in range(KEEP_ATTEMPTS):
        try:
            now = replication(run, old_master, FAST_ANSWER_S)
            if not now.is_master and not is_own_replica(run.snapshot, old_master, now.master):
                run.pool.node(old_master).execute_once(*order_to_follow_itself(run, old_master))
        except ServerError as error:
            why = error.message
        else:
            return
    run.note(
        f"this run tried to stop replication on the old master {old_master}, but that was not confirmed ({why}). A"
        f" full resync from a restarted node may overwrite the data on {old_master}"
    )


def order_to_follow_itself(run: Run, address: Address) -> tuple[object, ...]:
    """Return the command that makes a node a replica of itself. With TLS it names ``CLOSED_PORT``, or it would hang."""
    node = run.snapshot.node(address)
    uses_tls = run.pool.options.node_access.tls or (node is not None and node.setting("tls-replication") == "yes")
    return ("REPLICAOF", address.host, CLOSED_PORT if uses_tls else address.port)


def spare_last_copy(run: Run, plan: Plan, master: Address, final: Position) -> None:
    """Detach the old master and fail the run if the new master has restarted and may have lost data.

    For example, the new master restarts empty. A resync would then erase the last copy of the data, on the old master.
    The run continues if the new master has every write, or if that resync has already happened.

    A server that has loaded all its data may have a new replication id, too. So the run cannot tell how much is
    missing, and a person decides.

    Args:
        run: The run.
        plan: The plan of the switchover.
        master: The new master.
        final: The old master's last replication id and offset as a master.

    Raises:
        IncompleteError: The old master may have the last copy of the data.
    """
    why_in_doubt = why_data_are_in_doubt(run, plan, master)
    if not why_in_doubt:
        return
    old_master = plan.old_master
    new = replications(run, (master,), FAST_ANSWER_S)[master]
    if isinstance(new, Replication) and new.holds(final):
        return
    keep_data(run, old_master)
    old = replications(run, (old_master,), FAST_ANSWER_S)[old_master]
    # A resumed run may have read ``final`` after that resync, which gives the old master the new one's replication id.
    new_replid = new.replid if isinstance(new, Replication) else None
    if isinstance(old, Replication) and (not old.holds(final) or old.replid == new_replid):
        return
    kept = isinstance(old, Replication) and is_own_replica(run.snapshot, old_master, old.master)
    state = (
        "still has its data, and was made a replica of itself to prevent a resync"
        if kept
        else "may lose its own data in a full resync at any moment"
    )
    run.record.deny_lossless(why_in_doubt)
    raise failure("new_master_restarted", f"{why_in_doubt}; {old_master} {state}", old_master=old_master, master=master)


def demote_if_restarted(run: Run, replica: Address, master: Address) -> None:
    """Repoint ``replica`` to ``master`` if it has restarted in the master role.

    Otherwise Sentinel or a proxy would treat it as promoted, although it may have lost its data.
    """
    if role(run, replica) == "master" and has_restarted(run, replica):
        run.record.may_have_lost(
            f"{replica} has restarted and was seen as a master: any writes that it accepted in that role are lost when"
            " it resyncs"
        )
        run.demoted_after_restart += (replica,)
        master = run.snapshot.address_to_send(master)
        try:
            run.pool.node(replica).execute_once("REPLICAOF", master.host, master.port)
        except ServerError as error:
            run.note(f"{replica} did not confirm that it follows {master}: {error.message}")


def stays_demoted(run: Run, replica: Address) -> bool:
    """Return whether this run has demoted ``replica`` after a restart, and does not see it as a master again."""
    return (
        any(run.same_now(replica, demoted) for demoted in run.demoted_after_restart) and role(run, replica) != "master"
    )


def has_restarted_as_master(run: Run, plan: Plan) -> bool:
    """Return whether the replica to promote has crashed and is now a master. The old master then stops syncing."""
    return role(run, plan.replica_to_promote) == "master" and has_certainly_crashed(run, plan)


def has_certainly_crashed(run: Run, plan: Plan) -> bool:
    """Return whether the replica to promote has certainly crashed, as opposed to being slow or cut off.

    A stalled process could still run its promotion later. So the only proof is a new ``run_id``, or a refused
    connection while every Sentinel sees the replica as down. Sentinel notices that at its next tick, or after
    ``down-after-milliseconds`` at the latest; one that does not answer is asked once more.

    The replica may restart empty during this wait, so the old master is first stopped from syncing with it. Always
    return ``False`` for a node that was already a master when the run began.
    """
    candidate = plan.replica_to_promote
    known = run.snapshot.node(candidate)
    if known is None or known.is_master:
        return False
    if not keep_data_if_crashed(run, plan):
        return False
    deadline_s = run.clock.now_s() + plan.down_after_ms / 1000 + NOTICED_S
    may_ask_again = True
    for wait in run.polling_loop(CRASH_POLL_S):
        if not refuses_connection(run.pool.node(candidate)):
            break
        shown = replicas_shown(run, run.sentinels)
        down = [any(row.down and run.same_now(row.address, candidate) for row in rows) for rows in shown.values()]
        one_is_silent = len(down) < len(run.sentinels)
        if all(down) and not one_is_silent:
            return True
        if one_is_silent and may_ask_again:
            may_ask_again = False
        elif one_is_silent or run.clock.now_s() >= deadline_s:
            return False
        wait.pending = f"{candidate} does not answer, and not every Sentinel has reported it down"
    return has_restarted(run, candidate) is True
