# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps up to the demotion, as one attempt: fence, catch up, demote. Whatever fails, the fence is lifted.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.errors import AbortedError, FailoverError, LinkError, failure
from ..._plan.fence import FenceKind
from ..._plan.plan import Plan
from ..._state.saving import how_to_rewrite
from ..commands.config_files import rewrite
from ..commands.disconnect_clients import FencedClients
from ..commands.fence import fence_of
from ..context import Run
from ..faults.concurrent_failover import successor, yield_if_replaced
from ..queries.crashes import has_restarted, record_restart
from ..queries.nodes import role
from ..queries.sentinels import poll_sentinels
from ..steps.catch_up import catch_up
from ..steps.demote import demote
from ..steps.raise_fence import raise_fence
from ..values import Demotion

FENCE_ATTEMPTS = 3
"""The maximum number of attempts to stop writes and demote, if writes slip through or the pause expires."""


def stop_and_demote(run: Run, plan: Plan, attempt: int) -> Demotion | None:
    """Stop writes, wait for the replicas to catch up, and make the old master follow the replica to promote.

    Args:
        run: The run.
        plan: The plan of the switchover.
        attempt: The number of this attempt, from 1 to ``FENCE_ATTEMPTS``.

    Returns:
        The completed demotion, or ``None`` if the caller should retry because writes may have slipped through after
        they were stopped. In that case the demotion was skipped or rolled back.

    Raises:
        AbortedError: Nothing was moved; the old master is the master.
        UnknownOutcomeError: It is not known whether the old master is still a master, or Sentinel has replaced it.
        IncompleteError: The old master is the master again, and may have lost writes. Or somebody else has moved the
            master.
    """
    fence = fence_of(run.pool.node(plan.old_master), run.pool.spare(plan.old_master), plan, run.clock)
    run.end_held_pause = fence.end_held_pause
    clients = FencedClients(run, plan, fence)
    began_s = run.clock.now_s()
    try:
        raise_fence(run, plan, fence)
        demotion = demote(run, plan, fence, *catch_up(run, plan, fence, clients))
    except FailoverError as error:
        fence.lift_if_up()
        if plan.fence == FenceKind.MIN_REPLICAS and error.code != "fence_left":
            _take_fence_out_of_file(run, plan)
        if isinstance(error, AbortedError) or error.code == "demotion_in_doubt":
            _yield_after_a_stall(run, plan, began_s)
        _notice_restart(run, plan, error)
        raise
    except BaseException:
        fence.lift_if_up()
        raise
    finally:
        fence.close()
    if demotion is not None:
        return demotion
    run.end_held_pause()
    _yield_after_a_stall(run, plan, began_s)
    if attempt < FENCE_ATTEMPTS:
        return None
    if not fence.demoted:
        raise failure(
            "fence_lapsed",
            f"the write pause on {plan.old_master} (CLIENT PAUSE for {plan.lease_ms} ms) left too little time for the"
            f" demotion, in the last of {FENCE_ATTEMPTS} attempts",
        )
    raise failure(
        "late_writes",
        f"in the last of {FENCE_ATTEMPTS} attempts, a replica was not seen to have every write that {plan.old_master}"
        f" had acknowledged; {plan.old_master} is the master again",
        remedy=_late_writes_remedy(run, plan) if plan.fence == FenceKind.MIN_REPLICAS else "",
    )


def _late_writes_remedy(run: Run, plan: Plan) -> str:
    """Return the remedy after a fence by settings. The usual one is about a ``CLIENT PAUSE`` that has expired."""
    node = run.snapshot.node(plan.old_master)
    scripts = (
        " Or a script kept writing: this run blocked writes with min-replicas-to-write, which does not stop scripts"
        " before Redis 6.2.6."
        if node is not None and node.compatible_version < (6, 2, 6)
        else ""
    )
    return (
        f"The switchover was rolled back. The replica may have been slow or unreachable.{scripts} Check the replica,"
        " and run again at a quieter time."
    )


def _notice_restart(run: Run, plan: Plan, error: FailoverError) -> None:
    """Record possible data loss if an attempt was aborted and the old master turns out to have restarted.

    Otherwise the result would only say that the master did not move.
    """
    if isinstance(error, AbortedError) and not run.record.loss and has_restarted(run, plan.old_master):
        record_restart(run, plan.old_master)


def _take_fence_out_of_file(run: Run, plan: Plan) -> None:
    """Send ``CONFIG REWRITE`` to the old master if Sentinel demoted it while this run was blocking writes.

    Sentinel may have saved the raised ``min-replicas-to-write`` to the file, and a restart would bring it back.
    """
    if role(run, plan.old_master) != "replica" or successor(run, plan.old_master, poll_sentinels(run)) is None:
        return
    try:
        rewrite(run, run.pool.node(plan.old_master))
    except LinkError as error:
        run.left(
            f"{plan.old_master}: send {how_to_rewrite(run.snapshot.node(plan.old_master))}, because its configuration"
            " file may still have the min-replicas-to-write with which this run blocked writes, and the run's own"
            f" rewrite was not confirmed ({error.message})"
        )


def _yield_after_a_stall(run: Run, plan: Plan, began_s: float) -> None:
    """Check whether Sentinel replaced the old master during an attempt that outlasted ``down-after-milliseconds``.

    The master may have stalled for that long. If it was replaced, demote it and raise ``UnknownOutcomeError``.
    """
    if 1000 * (run.clock.now_s() - began_s) > plan.down_after_ms and role(run, plan.old_master) == "master":
        yield_if_replaced(run, plan.old_master)
