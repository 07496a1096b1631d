# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out what became of a demotion that got no answer.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib

from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, LinkError, ServerError, failure
from ..._model.identity import has_copied
from ..._model.replies import Position, Replication
from ..._plan.plan import Plan
from ..commands.fence import Fence, LeaseExpiredError
from ..context import Run
from ..queries.crashes import has_restarted, record_restart
from ..queries.nodes import replication
from ..values import SentinelPoll
from .rollback import roll_back, writes_lost

DOUBT_WAIT_S = 3.0
"""How long to keep querying the old master's role after the connection was lost during its demotion."""
DOUBT_POLL_S = 0.05


def position_after_doubt(run: Run, plan: Plan, fence: Fence, poll: SentinelPoll, doubt: LinkError) -> Position | None:
    """Find out whether a demotion that got no reply took effect, and return the old master's final offset if so.

    ``doubt`` is the connection error that came instead of the reply. Return ``None`` if the node was demoted but has
    restarted since, because its offset then only reflects what it loaded from disk.

    Raises:
        LeaseExpiredError: The demotion was delayed until ``CLIENT PAUSE`` timed out, and has been cancelled.
        AbortedError: The demotion did not take effect, and no longer can.
        UnknownOutcomeError: It is still unknown whether the demotion ran.
    """
    run.timeline.add(EntryKind.DEMOTION_IN_DOUBT, plan.old_master, str(doubt))
    held_up = not fence.stands
    found = _role_after_doubt(run, plan, fence, doubt)
    if found.is_master:
        restarted = has_restarted(run, plan.old_master)
        if held_up and restarted is False:
            raise LeaseExpiredError from doubt
        if restarted:
            record_restart(run, plan.old_master)
        why = f"; {run.record.loss}" if restarted else ""
        raise failure("demotion_lost", f"{doubt}{why}") from doubt
    if not run.same_now(found.master, plan.replica_to_promote):
        raise demotion_in_doubt(
            plan,
            f"{plan.old_master} did not confirm its demotion, and now follows {found.master}"
            f" instead of {plan.replica_to_promote}",
        ) from doubt
    fence.forget()
    if has_restarted(run, plan.old_master):
        return None
    _require_no_copy(run, plan, found, poll)
    return found.position


def demotion_in_doubt(plan: Plan, message: str) -> FailoverError:
    return failure("demotion_in_doubt", message, if_left_alone=plan.if_left_alone)


def _role_after_doubt(run: Run, plan: Plan, fence: Fence, doubt: LinkError) -> Replication:
    """Cancel a demotion that got no reply, then return the old master's ``INFO replication``.

    Cancelling comes first, because a delayed ``REPLICAOF`` could otherwise still run after the node has reported
    "master".
    """
    for wait in run.polling_loop(DOUBT_POLL_S, DOUBT_WAIT_S):
        with contextlib.suppress(ServerError):
            fence.revoke()
            return replication(run, plan.old_master, timeout_s=0.5)
        wait.pending = f"{plan.old_master} did not report whether it is still a master"
    raise demotion_in_doubt(
        plan,
        f"{plan.old_master} did not confirm its demotion ({doubt.message});"
        f" it is not known whether {plan.old_master} is "
        "still a master, or will stay one",
    ) from doubt


def _require_no_copy(run: Run, plan: Plan, now: Replication, poll: SentinelPoll) -> None:
    """Roll back and fail if the old master has done a full resync since a demotion that got no reply.

    After a full resync it shows the replica's offset, which hides any writes that only the old master had.

    Raises:
        IncompleteError: The old master's ``INFO replication`` (``now``) shows such a resync.
    """
    before = run.snapshot.node(plan.old_master)
    if (
        before is not None
        and before.replication is not None
        and has_copied(now, before.replication.backlog_first_offset)
    ):
        copied = (
            f"seems to have done a full resync from {plan.replica_to_promote}, and may have lost writes after offset"
            f" {now.position}"
        )
        # That is so even if the roll-back fails.
        run.record.may_have_lost(f"{plan.old_master} {copied}")
        roll_back(run, plan, poll)
        raise writes_lost(run, plan, f"it {copied}")
