# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps before every strategy: discover and plan.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._plan.plan import Plan
from ..context import Run
from ..steps.discover import discover
from ..steps.plan import make_plan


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
