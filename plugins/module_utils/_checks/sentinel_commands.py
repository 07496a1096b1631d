# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that every node knows the commands with which Sentinel changes its role.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.wording import NODE, joined
from .context import CheckContext
from .spec import CheckSpec


@CheckSpec(
    "sentinel_commands",
    "No node has disabled `SLAVEOF`, without which Sentinel cannot promote it. If it is only renamed, Sentinel may know "
    "the new name: no command shows that, so the result is `not known` unless `renamed_commands` has the name.",
    before=345,
    statuses=(WARNING,),
)
def check_sentinel_commands(context: CheckContext) -> list[Check]:
    found = context.probes.slaveof
    checks = [
        finding(
            WARNING,
            f"{NODE} {address}: it has disabled SLAVEOF, so Sentinel cannot promote it if the master dies",
            "Remove rename-command SLAVEOF from the file of every node, and run a rolling restart.",
        )
        for address, state in found.items()
        if state == "disabled"
    ]
    if checks:
        return checks
    if renamed := [address for address, state in found.items() if state == "renamed"]:
        return [not_known(f"whether each Sentinel has the name that SLAVEOF has on {joined(renamed)} (rename-command)")]
    if not found or None in found.values():
        return [not_known("whether the nodes have SLAVEOF, because COMMAND is refused (docs/reference/permissions.md)")]
    return [ok("every reachable node has SLAVEOF, with which Sentinel changes its role")]
