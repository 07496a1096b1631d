# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether a Sentinel is in TILT, or has been.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import OK, WARNING, Check, finding, ok, refusal
from .._model.snapshot import Snapshot
from .._model.wording import with_verb
from .context import CheckContext
from .spec import CheckSpec, Required


@CheckSpec(
    "no_tilt",
    "No Sentinel is in TILT mode, in which it takes no action for 30 s after a clock jump or a stall. From Redis 8.2 "
    "and Valkey 9 on, it also warns if one has been in TILT since the baseline.",
    before=70,
    after=70,
    codes=("tilt",),
    required=Required.ALWAYS,
    refuses_at=45,
)
def check_no_tilt(context: CheckContext) -> list[Check]:
    now = check_tilt(context.snapshot)
    totals = context.baseline.tilt_totals if context.baseline else {}
    again = [
        view.address
        for view in context.snapshot.reachable_sentinels
        for address, total in totals.items()
        if context.snapshot.same(address, view.address) and view.tilt_total > total
    ]
    if not again or any(check.status != OK for check in now):
        return now
    return [
        finding(
            WARNING,
            f"{with_verb(again, 'has', 'have', 'Sentinel')} been in TILT since the baseline",
            "Check for an overloaded or suspended host: a Sentinel in TILT does nothing for 30 s.",
        )
    ]


def check_tilt(snapshot: Snapshot) -> list[Check]:
    """Check that no Sentinel is in TILT mode, in which it accepts SENTINEL FAILOVER but does nothing for 30 s."""
    tilted = [view.address for view in snapshot.reachable_sentinels if view.tilt]
    if not tilted:
        return [ok("no reachable Sentinel is in TILT")]
    return [
        refusal(
            "tilt",
            f"{with_verb(tilted, 'is', 'are', 'Sentinel')} in TILT, which follows a clock jump or a stall of two"
            " seconds or more",
            "Wait 30 s: a Sentinel leaves TILT by itself. If TILT comes back, check for an overloaded or suspended"
            " host.",
        )
    ]
