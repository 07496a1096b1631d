# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks ``takeover_*`` of ``health_check``: each replica that may be promoted, compared with the master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.difference import Weight, as_check
from .._checks.eligibility import assess_replicas
from .._checks.names import DATA, MODULES, REPLICATION, SETTINGS, TAKEOVER_CHECKS, USERS
from .._checks.result import CRITICAL, OK, WARNING, Check
from .._checks.takeover import Comparison, by_check, compare, way_out
from .context import UNKNOWN, CheckContext

ALIKE = {
    DATA: "nothing shows that a replica has other data than the master",
    USERS: "the replicas have the users of the master",
    REPLICATION: "the master could follow each replica",
    MODULES: "the replicas have the modules of the master",
    SETTINGS: "the replicas have the settings of the master",
}


def check_takeover(s: CheckContext) -> list[Check]:
    """One check for each replica and kind of difference. They are critical only if no replica will do, and only for the one that lacks the least."""
    replicas = [it for it in assess_replicas(s.snapshot, s.thresholds.max_lag_bytes) if it.priority != 0]
    compared = {it.address: compare(s.snapshot, it.address) for it in replicas}
    best = min((compared[it.address] for it in replicas if it.fit), key=lambda it: it.harm, default=None)
    found = [check for it in compared.values() for check in _checks(it, it is best)]
    made = [it for it in compared.values() if it.made]
    return [
        check for name in TAKEOVER_CHECKS for check in [it for it in found if it.name == name] or [_alike(name, made)]
    ]


def _checks(comparison: Comparison, is_best: bool) -> list[Check]:
    return [
        as_check(comparison.address, rows, CRITICAL, way_out(rows))
        if is_best and rows[0].weight >= Weight.CRITICAL
        else as_check(comparison.address, rows, WARNING)
        for rows in by_check(comparison.differences)
    ]


def _alike(name: str, made: list[Comparison]) -> Check:
    if not made:
        return Check(name, OK, f"{UNKNOWN}no replica could be compared with the master")
    unread = next((why for it in made for check, why in it.unread if check == name), "")
    return Check(name, OK, UNKNOWN + unread if unread else ALIKE[name])
