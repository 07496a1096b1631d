# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Refuses a plan if nodes could not log in to the new master, or Sentinel could not coordinate them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._checks.permissions import FOR_COORDINATED, sentinel_user_check
from ..._checks.replication_login import failed_logins
from ..._client.logins import coordination_refused, try_logins
from ..._model.finding import refuse
from ..._model.strategy import Strategy
from ..._plan.plan import Plan
from ..context import Run


def check_logins(run: Run, plan: Plan) -> None:
    logins = try_logins(run.pool, (plan.old_master, *plan.other_candidates), [plan.replica_to_promote])
    if failed := failed_logins(run.snapshot, logins):
        raise refuse(failed)
    if plan.strategy == Strategy.COORDINATED:
        refused = coordination_refused(run.pool, run.snapshot, (plan.old_master, plan.replica_to_promote))
        if refused:
            raise refuse(
                [sentinel_user_check(*where, commands, FOR_COORDINATED) for where, commands in refused.items()]
            )
