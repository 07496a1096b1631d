# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps for what a restart has dropped: unsaved values of the nodes, and edits that a Sentinel has erased.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from ....module_utils._host.comparison import UNSAVED
from ....module_utils._host.directives import USER
from ....module_utils._model.abridged import abridged
from ....module_utils._model.settings_table import MATTERS
from ..._common.results import Result
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..differences import HOW_TO_SAVE_A_USER, as_typed
from ..pending_edits import Difference
from .turn import Turn

_WAIVER = "takeover_settings"
_NEEDS = {"maxmemory-policy": "maxmemory", "replica-ignore-maxmemory": "maxmemory", "appendfsync": "appendonly"}
"""A setting -> another one without which it has no effect."""


def harmful_drops(unsaved: Sequence[Difference], values: Mapping[str, str]) -> list[Difference]:
    """Return the ``unsaved`` settings that a restart has replaced by a worse value from the file.

    If the node now has other ``values`` than the file had, the maintenance or a command line has set those.
    """

    def is_harmful(name: str, runs: str, saved: str) -> bool:
        has_effect = values.get(_NEEDS.get(name, "")) not in ("0", "no")
        # The table of losses has the persistence.
        is_judged = name in MATTERS and name not in ("appendonly", "save")
        return is_judged and has_effect and values.get(name) == saved and MATTERS[name].harms(runs, saved)

    known = (it for it in unsaved if it.kind == UNSAVED and it.runs and it.saved)
    return [it for it in known if is_harmful(it.name, it.runs.strip('"'), it.saved.strip('"'))]


def locked_out(
    unsaved: Sequence[Difference], values: Mapping[str, str], of_master: Mapping[str, str], connected: Collection[str]
) -> list[str]:
    """Return the ``connected`` users whose unsaved login the master has, and a restarted node has not."""

    def is_lost(name: str) -> bool:
        wanted, has = set(of_master.get(name, "").split()), set(values.get(name, "").split())
        return "on" in wanted and not (wanted <= has or (has == {"on", "nopass"} and name != f"{USER}default"))

    names = (it.name for it in unsaved if it.kind == UNSAVED and it.name.startswith(USER))
    return [name[len(USER) :] for name in names if name[len(USER) :] in connected and is_lost(name)]


def dropped_values(
    turn: Turn, running: Result, master_of: Mapping[str, str], connected: Mapping[str, Collection[str]]
) -> str:
    """Return why the run must stop for the unsaved values that the nodes of the batch have dropped; empty if it need not."""
    settings, users = dict[str, list[Difference]](), dict[str, list[str]]()
    for node, master in master_of.items():
        unsaved = turn.record.differences.get(node, ())
        values, of_master = (running.get(it, {}).get("values", {}) for it in (node, master))
        settings[node] = [] if _WAIVER in turn.batch.waivers else harmful_drops(unsaved, values)
        users[node] = locked_out(unsaved, values, of_master, connected.get(node, ())) if values else []
    said = []
    if dropped := dict.fromkeys(it for them in settings.values() for it in them):
        lines = ", ".join(f"'{it.name} {as_typed(it.name, it.runs)}'" for it in dropped)
        said += [
            f"{abridged(it for it in settings if settings[it])} has dropped values that were set with CONFIG SET and "
            f"are not in its files, so {'; '.join(dict.fromkeys(MATTERS[it.name].consequence for it in dropped))}. To keep them, "
            f"add these lines to the end of each node's redis.conf: {lines}. If you meant that, add {_WAIVER} to waivers."
        ]
    if names := dict.fromkeys(it for them in users.values() for it in them):
        said += [
            f"{abridged(it for it in users if users[it])} has dropped the unsaved login of the user {abridged(names)}, "
            f"with which clients are logged in. Save that user on each node. {HOW_TO_SAVE_A_USER}. No waiver applies "
            "while those clients are connected."
        ]
    return " ".join(said)


def restore_sentinel_edits(turn: Turn) -> None:
    """Give each restarted Sentinel the edits that were pending in its file. It erases them at every switchover."""
    running = turn.seen.running if turn.seen else {}
    restarted = [it.address for it in turn.record.servers if it.restarted and it.address in turn.batch.servers]
    for sentinel in restarted:
        edits = (
            it for it in turn.record.differences.get(sentinel, ()) if running.get(sentinel, {}).get(it.name) == it.runs
        )
        if commands := [[*it.name.split(), it.saved] for it in edits]:
            done = turn.run_module("wait_for_servers", {"_sentinel_set": {sentinel: commands}})
            typed = "; ".join(f"SENTINEL SET {shlex.join(it)}" for it in commands)
            why = parse(TaskResult, done).failure(final_key="settled")
            turn.stop_if("edits", why and f"Sentinel {sentinel} has erased an edit of its file. Send it {typed}. {why}")
            turn.show([f"Sentinel {sentinel} had erased an edit of its file, so the run has sent it {typed}."])
            # The later steps judge the new values. If the operator then takes one back, a resumed run must not resend it.
            turn.topology(_abilities=list(turn.batch.servers), _running=list(turn.batch.servers))
            left = {server: it for server, it in turn.record.differences.items() if server != sentinel}
            turn.record = replace(turn.record, differences=left)
