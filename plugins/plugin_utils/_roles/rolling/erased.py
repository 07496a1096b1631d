# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step for the edits that a Sentinel has erased from its file.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import shlex
from dataclasses import replace

from ..._records.parser import parse
from ..._records.task import TaskResult
from .turn import Turn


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
