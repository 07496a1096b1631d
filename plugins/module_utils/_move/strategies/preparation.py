# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps before every strategy: discover and plan.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace

from ..._model.errors import failure
from ..._model.hints import ACCEPT_LOSS
from ..._plan.plan import Action, Plan
from ..._plan.ranking import may_lack_aof
from ..context import Run
from ..steps.discover import discover, take_new_snapshot
from ..steps.plan import make_plan
from ..steps.recheck import refuse_if_late

AOF_POLL_S = 1.0


def prepare(run: Run, listen: bool) -> Plan:
    """Take a snapshot of all Sentinels and nodes, and return the plan for the user's request.

    Args:
        run: The run. It gets its snapshot here.
        listen: Also subscribe to the events of the Sentinels.

    Raises:
        RefusedError: A check has failed. Every reason is named.
    """
    began_s = run.clock.now_s()
    discover(run, listen)
    return make_plan(run, began_s)


def plan_after_first_aof(run: Run, plan: Plan) -> Plan:
    """Wait until the replica to promote has written its append-only file, and return a new plan.

    Raises:
        RefusedError: The file is not complete within ``timeout``, the master has moved, or a check has failed.
    """
    with (run.shared.step_aside or nullcontext)():
        run.shared = replace(run.shared, snapshot=None)
        for wait in run.polling_loop(AOF_POLL_S, run.request.timeout_s):
            run.stop_if_requested()
            refuse_if_late(run)
            began_s, run.snapshot = run.clock.now_s(), take_new_snapshot(run)
            is_same_master = run.snapshot.same(run.snapshot.master_address, plan.old_master)
            if not (is_same_master and may_lack_aof(run.snapshot, plan.replica_to_promote)):
                plan = make_plan(run, began_s)
                if plan.action == Action.MOVE and not is_same_master:
                    raise failure("master_changed", f"{plan.old_master} has become the master during the wait")
                if not plan.awaits_aof:
                    return plan
            wait.pending = f"{plan.new_master} is writing its append-only file"
    raise failure(
        "loss_not_accepted",
        f"{plan.new_master} has not finished its append-only file within {run.request.timeout_s:g} s. If it crashed as"
        " the master before that, it would restart with old data, and its replicas would copy it",
        remedy="Run again when its INFO shows aof_rewrite_in_progress:0 and aof_rewrite_scheduled:0. If the rewrite"
        f" fails, its log says why. {ACCEPT_LOSS}",
    )
