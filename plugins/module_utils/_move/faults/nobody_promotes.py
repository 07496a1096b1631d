# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides what becomes of the demoted master if no Sentinel promotes a replica.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..._model.address import Address
from ..._model.errors import FailoverError, failure
from ..._model.replies import Replication
from ..._model.strategy import Strategy
from ..._plan.plan import Plan
from ..context import Run
from ..queries.crashes import has_restarted, has_sentinel_crashed
from ..queries.nodes import FAST_ANSWER_S, replica_roles, replications, role
from ..queries.sentinels import concurrent_failovers, poll_sentinels
from ..values import Demotion
from .crash import demote_if_restarted
from .rollback import roll_back


def roll_back_if_safe(
    run: Run, plan: Plan, triggered: Sequence[Address], candidate_was_master: bool, dead: bool
) -> FailoverError:
    """Restore the old master after Sentinel failed to promote a replica, unless that could create two masters.

    Return the error to raise, which describes the outcome. ``triggered`` are the Sentinels that were told to fail over.

    There is no rollback if the replica to promote was ever a master (``candidate_was_master``), or if a Sentinel
    reports another master or runs a failover. ``dead`` says that this replica crashed during the run. Its role is then
    ignored, even if it restarted as a master, because no Sentinel has sent clients to it.
    """
    poll = poll_sentinels(run)
    may_act = concurrent_failovers(run, poll, plan.old_master)
    # A silent Sentinel that this run has not told does not count: if it leads somebody else's failover, that loses no
    # more than without this run.
    # If the old master stayed a replica because of it, no node would take writes for half a minute.
    silent = [
        address for address in triggered if address in poll.unreachable and not has_sentinel_crashed(run, address)
    ]
    may_act.update(dict.fromkeys(silent, "does not answer"))
    promoted = _promoted_ones(run, plan, bool(triggered) or candidate_was_master, dead)
    if candidate_was_master and not promoted:
        promoted = [f"{plan.replica_to_promote} was a master earlier, and may have accepted writes"]
    if may_act or promoted:
        reasons = [f"Sentinel {address} {text}" for address, text in may_act.items()]
        replica = plan.strategy == Strategy.FENCED and role(run, plan.old_master) == "replica"
        stays = f"; {plan.old_master} stays a replica" if replica else ""
        return failure("promotion_in_doubt", "; ".join([*reasons, *promoted]) + stays)
    detail = "; ".join(run.record.promotion_failures) or "no Sentinel was seen to carry out SENTINEL FAILOVER"
    if plan.strategy != Strategy.FENCED:
        return failure("trigger_refused", detail)
    if dead:
        demote_if_restarted(run, plan.replica_to_promote, plan.old_master)
    roll_back(run, plan, poll)
    if dead:
        # It may have come back only now.
        demote_if_restarted(run, plan.replica_to_promote, plan.old_master)
    return failure("trigger_refused", f"{detail}; {plan.old_master} is the master again")


def _promoted_ones(run: Run, plan: Plan, may_be_silent: bool, dead: bool) -> list[str]:
    """Return a message for each replica that is, or may be, a master by now.

    With ``may_be_silent``, the replica to promote is also listed if it is unreachable, since it may have been promoted.
    ``dead`` says that this replica has certainly crashed, and leaves it out.
    """
    roles = replica_roles(run, plan)
    if dead:
        del roles[plan.replica_to_promote]
    found = [f"{address} is a master" for address, node_role in roles.items() if node_role == "master"]
    if may_be_silent and not dead and roles[plan.replica_to_promote] is None:
        found.append(f"{plan.replica_to_promote} cannot be queried, and may have become a master")
    return found


def has_lost_data(run: Run, plan: Plan, demotion: Demotion) -> bool:
    """Return whether the old master has lost writes by resyncing from a replica that restarted.

    It must not be promoted again then, because the intact replicas would resync from it and lose those writes too.
    """
    reply = replications(run, (plan.old_master,), FAST_ANSWER_S)[plan.old_master]
    replaced = isinstance(reply, Replication) and not reply.is_master and not reply.holds(demotion.final)
    return replaced and any(has_restarted(run, replica) for replica in demotion.caught_up)
