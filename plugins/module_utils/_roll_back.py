# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a demoted master the master again, and finds out whether that has cost writes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.module_utils._ask import (
    FAST_ANSWER_S,
    Look,
    applied,
    has_restarted,
    is_young,
    look,
    replication,
    rivals,
    role,
    sentinels_in_words,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._errors import (
    FailoverError,
    LinkError,
    ReplyError,
    failure,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan import Plan
from ansible_collections.redis_ha.sentinel.plugins.module_utils._replies import Address, Position, Replication
from ansible_collections.redis_ha.sentinel.plugins.module_utils._run import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._steps import ROLLED_BACK


def roll_back(run: Run, plan: Plan, seen: Look, at_risk: Position | None = None) -> None:
    """Make the old master a master again. Call this only if no Sentinel was told to fail over, or none can still act on it.

    This host or the old master may stand still at any moment, and Sentinel may fail over meanwhile. So if the last look is no longer young,
    the Sentinels are asked again, before the order and after it.

    Args:
        run: The run.
        plan: The move that is given up.
        seen: The last look at the Sentinels. It showed no failover.
        at_risk: The position up to which the old master has acknowledged writes, if a replica may lack some of them.

    Raises:
        UnknownOutcomeError: The old master could not be reached or has refused, or a Sentinel has failed over.
        IncompleteError: The old master is the master again, and may have lost writes.
    """
    client = run.fleet.node(plan.old_master)
    try:
        # The node may have closed the connection, and an order is sent only once. So a question comes first: it reconnects if necessary.
        client.ask("ROLE")
        # A copy may be on its way, so there is no time to wait for a Sentinel that was silent before.
        seen = seen if is_young(run, seen) else look(run, of=seen.said)
        _require_no_rival(run, plan, seen, at_risk)
        client.order("REPLICAOF", "NO", "ONE")
    except (LinkError, ReplyError) as error:
        raise _failed(run, plan, error, at_risk) from error
    run.timeline.add(ROLLED_BACK, plan.old_master, f"{plan.old_master} is the master again")
    if not is_young(run, seen):
        _give_way(run, plan, look(run))
    if why := _why_not_kept(run, plan, at_risk):
        raise writes_lost(run, plan, why)


def writes_lost(run: Run, plan: Plan, why: str) -> FailoverError:
    """Record that the old master is the master again and may have lost writes. Return the error that says so."""
    run.record.new_master = plan.old_master
    run.record.loss = f"{plan.old_master} is the master again, but {why}"
    return failure("writes_lost", run.record.loss)


def _failed(run: Run, plan: Plan, error: LinkError | ReplyError, at_risk: Position | None) -> FailoverError:
    message = f"{plan.old_master} could not be made a master again: {error.message}"
    if "is loading" in error.message:
        message = run.record.loss = f"{message}; its data are being replaced, and writes that only it had are lost"
    elif at_risk is not None:
        message += "; if it copies its replica, writes that only it has are lost"
    return failure("roll_back_failed", message, if_left_alone=plan.if_left_alone)


def _others_named(run: Run, plan: Plan, seen: Look) -> list[Address]:
    """The nodes that Sentinels name in place of the old master. The node of the highest epoch comes first."""
    newest_first = sorted(seen.said.values(), key=lambda said: -said.entry.config_epoch)
    names = dict.fromkeys(said.named for said in newest_first)
    return [name for name in names if name is not None and not run.same_now(name, plan.old_master)]


def _require_no_rival(run: Run, plan: Plan, seen: Look, at_risk: Position | None) -> None:
    found = rivals(run, seen, plan.old_master)
    if not found:
        return
    message = f"{sentinels_in_words(found)}; {plan.old_master} stays a replica"
    if at_risk is not None:
        chosen = _others_named(run, plan, seen) or (plan.replica_to_promote, *plan.siblings)
        answers = applied(run, chosen, FAST_ANSWER_S)
        lacking = [str(node) for node, it in answers.items() if not (isinstance(it, Replication) and it.holds(at_risk))]
        if lacking:
            message = run.record.loss = f"{message}, and its last writes may be missing on {', '.join(lacking)}"
    raise failure("promotion_in_doubt", message)


def _give_way(run: Run, plan: Plan, seen: Look) -> None:
    """Demote the old master again if Sentinel has promoted another node. Sentinel would leave two masters for about ten seconds.

    Raises:
        UnknownOutcomeError: A Sentinel has begun or made a failover.
    """
    found = rivals(run, seen, plan.old_master)
    if not found:
        return
    message = run.record.loss = (
        f"{plan.old_master} was made a master again, but {sentinels_in_words(found)}; the last writes to {plan.old_master} may be lost"
    )
    master = next((name for name in _others_named(run, plan, seen) if role(run, name) == "master"), None)
    if master is not None:
        try:
            run.fleet.node(plan.old_master).order("REPLICAOF", master.host, master.port)
            message += f"; it follows {master} now"
        except (LinkError, ReplyError) as error:
            message += f"; it could not be told to follow {master} ({error.message})"
    raise failure("promotion_in_doubt", message)


def _why_not_kept(run: Run, plan: Plan, at_risk: Position | None) -> str:
    """Why the old master may lack what it had acknowledged, or an empty text. As a replica it may have copied a node that had less."""
    if at_risk is None:
        return "it has restarted, perhaps without its last writes" if has_restarted(run, plan.old_master) else ""
    try:
        if replication(run, plan.old_master).continues(at_risk):
            return ""
    except (LinkError, ReplyError) as error:
        return f"it does not say whether it has kept its last writes ({error.message})"
    return (
        f"it no longer has all that it had at offset {at_risk}: it has copied {plan.replica_to_promote}, or restarted"
    )
