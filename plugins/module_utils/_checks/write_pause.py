# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether writes can be paused safely, and for long enough.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.profile import SEARCH_MODULES
from .._model.snapshot import NodeView
from .._model.wording import joined
from .context import CheckContext
from .spec import CheckSpec

MIN_DOWN_AFTER_MS = 2_000
"""The lowest ``down-after-milliseconds`` that leaves time for the default ``catch_up_timeout`` of 1 s.

The write pause may last only half of ``down-after-milliseconds``.
"""

HARMLESS_MODULES = frozenset(
    {"vectorset", "lua", "rejson", "json", "bf", "search", "searchlight", "timeseries", "ldap"}
)
"""The lower-case names of modules that do not write during a write pause.

``vectorset`` does after ``VADD``, but a switchover then rejects writes instead of pausing them.
"""


@CheckSpec(
    "modules",
    "No loaded module [may write during the write pause](#modules-and-the-write-pause).",
    before=350,
    statuses=(WARNING,),
)
def check_modules(context: CheckContext) -> list[Check]:
    unknown = [node.address for node in context.nodes if node.modules is None]
    doubtful = {
        node.address: strange
        for node in context.nodes
        if (strange := [name for name in node.modules or () if _writes_by_itself(context, node, name)])
    }
    if doubtful:
        text = "; ".join(f"{joined(names)} on {address}" for address, names in doubtful.items())
        return [
            finding(
                WARNING,
                f"loaded modules that may write in the background: {text}",
                "Make sure that each module writes only when a client asks it to. Most versions of the server abort"
                " if a module writes from a timer or a thread while writes are paused.",
            )
        ]
    master = context.master
    if master is not None and master.unpausable_commands and not master.may_be_paused:
        commands = joined(master.unpausable_commands)
        return [ok(f"the master has run {commands}, so during a switchover it rejects writes instead of pausing them")]
    if unknown:
        return [not_known(f"MODULE LIST could not be read on {joined(unknown)}")]
    return [ok("no module that may write in the background was found")]


def _writes_by_itself(context: CheckContext, node: NodeView, module: str) -> bool:
    # RediSearch drops a TEMPORARY index from a timer. Valkey's module of the same name has no such index.
    if module.lower() in SEARCH_MODULES and node.product == "redis":
        profile = context.master.profile if context.master else None
        return profile is not None and any(command.startswith("ft.") for command in profile.commands)
    return module.lower() not in HARMLESS_MODULES


@CheckSpec(
    "pause_budget",
    "`down-after-milliseconds` is at least 2000. A lower value leaves the replicas little time to catch up. At 1000"
    " or less, Sentinel may also replace a new master before it has connected to it.",
    before=360,
    statuses=(WARNING,),
)
def check_pause_budget(context: CheckContext) -> list[Check]:
    if not context.snapshot.monitoring_sentinels:
        return []
    down_after_ms = context.snapshot.down_after_ms
    budget_ms = down_after_ms // 2
    if down_after_ms >= MIN_DOWN_AFTER_MS:
        return [
            ok(
                f"down-after-milliseconds leaves the replicas up to {budget_ms} ms to catch up in a switchover",
            )
        ]
    return [
        finding(
            WARNING,
            f"down-after-milliseconds is {down_after_ms}: a switchover is aborted if the replicas need more than"
            f" {budget_ms} ms to catch up",
            f"Raise down-after-milliseconds to {MIN_DOWN_AFTER_MS} or more (SENTINEL SET on every Sentinel): under"
            " load, a replica may need longer.",
        )
    ]
