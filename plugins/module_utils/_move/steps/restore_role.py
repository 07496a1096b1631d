# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``finish`` for a master that follows itself, which needs no failover.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.errors import FailoverError, failure
from ..._model.steps import FINISH
from ..._plan.plan import Plan
from ..commands.hello import forget_second_rows
from ..context import Run
from ..faults.nobody_promotes import roll_back_if_safe


def restore_role(run: Run, plan: Plan) -> FailoverError:
    """Make a master that follows itself the master again, if that is safe. Return the error with which the run ends."""
    with run.step(FINISH):
        run.record.note_failed_promotion(f"{plan.old_master} followed itself, so there was no switchover to finish")
        error = roll_back_if_safe(run, plan, (), candidate_was_master=False, dead=False)
        if error.code != "trigger_refused":
            return error
        run.record.add_repair(f"{plan.old_master} was made the master again")
        forget_second_rows(run, plan.old_master)
    return failure(error.code, error.message, remedy="Nothing was moved. Run again to move the master.")
