# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``recheck``: the last poll of Sentinels and candidates before writes stop.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._checks.sentinels import sentinels_wanted
from ..._model.address import Address
from ..._model.errors import ServerError, failure
from ..._model.replies import parse_role
from ..._model.steps import RECHECK
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.make_master import order_for
from ..context import Run
from ..queries.crashes import checked_master
from ..queries.nodes import FAST_ANSWER_S, replications
from ..queries.other_runs import check_lock
from ..queries.sentinels import note_connection_ids, poll_sentinels, sentinels_missing
from ..values import SentinelPoll


def recheck(run: Run, plan: Plan, leader: Address) -> SentinelPoll:
    """Repeat the essential checks right before writes are stopped.

    The master must still be a master and not have restarted. The candidate replicas and the leading Sentinel must
    answer. There must be no Sentinel in TILT, no failover and no other run. This also lists the connections that the
    promotion will close.

    Returns:
        What the Sentinels said.

    Raises:
        RefusedError: Something has changed.
    """
    with run.step(RECHECK):
        client = run.pool.node(plan.old_master)
        try:
            run.clients = check_lock(run, run.pool.lock(plan.old_master))
            role = parse_role(client.query("ROLE"))
            _ask_candidates(run, plan)
            if plan.promotion == PromotedBy.MODULE:
                run.prepared_orders[plan.replica_to_promote] = order_for(run, plan.replica_to_promote)
        except ServerError as error:
            raise failure("node_unreachable", str(error)) from error
        if not role.is_master:
            raise failure("master_changed", f"{plan.old_master} is no longer a master")
        run.checked_replid = checked_master(run, plan.old_master).replid
        note_connection_ids(run, plan.leaders)
        return refuse_if_disturbed(run, plan, leader)


def _ask_candidates(run: Run, plan: Plan) -> None:
    """Raise ``ServerError`` if a replica that must catch up is unreachable, so that writes are not paused in vain."""
    answers = replications(run, (plan.replica_to_promote, *plan.other_candidates), FAST_ANSWER_S)
    for answer in answers.values():
        if isinstance(answer, ServerError):
            raise answer


def refuse_if_late(run: Run) -> None:
    """Raise ``RefusedError`` if the deadline ``not_after`` has passed."""
    latest_s = run.request.not_after_s
    if latest_s is not None and run.clock.wall_s() > latest_s:
        raise failure("too_late", f"it is past not_after ({run.request.not_after})")


def refuse_if_disturbed(run: Run, plan: Plan, leader: Address) -> SentinelPoll:
    """Check, right before a switchover starts, that enough Sentinels answer and that no failover is in progress.

    ``leader``, the Sentinel that will run the failover, must be among them. Return the Sentinels' replies.

    Raises:
        RefusedError: Too few Sentinels answer, or one is in TILT, runs a failover, or reports another master. Also
            raised if the user has cancelled the run, or the ``not_after`` deadline has passed.
    """
    run.stop_if_requested()
    refuse_if_late(run)
    poll = poll_sentinels(run, tilt=True)
    if poll.unreachable:
        poll = poll_sentinels(run, tilt=True)
    wanted = sentinels_wanted(run.snapshot, run.request.min_sentinels)
    if leader in poll.unreachable or len(poll.replies) < wanted:
        raise sentinels_missing(poll)
    for address, reply in poll.replies.items():
        if reply.tilt:
            raise failure("tilt", f"Sentinel {address} has gone into TILT")
        if reply.entry.failover_in_progress:
            raise failure("failover_started", f"Sentinel {address} has a failover in progress")
        if not run.snapshot.same(reply.entry.address, plan.old_master):
            raise failure("master_changed", f"Sentinel {address} now reports {reply.entry.address} as the master")
    return poll
