# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The edits that a Sentinel has erased from its file.

A Sentinel reports four options, and the run restores those. Of any other line, its host can only tell that it is gone.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ....module_utils._input.secrets import printable
from ..._common.results import Result
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..file_answers import Answer, NodeFile
from ..kinds import kind_of
from .groups import MasterGroup
from .overwritten import not_saved, overwritten_files, save_again, saved_again
from .reachable_files import sentinel_files
from .turn import Turn


def files_of_sentinels(turn: Turn, groups: Iterable[MasterGroup]) -> list[NodeFile]:
    """Return the files of the Sentinels on the hosts that the run can reach. Each look at them renews their notes."""
    edits = turn.batch.edits
    files = sentinel_files(groups, turn.batch.hosts, edits.mounts, turn.record.began_at)
    return [file for file in files if file.host in edits.hosts or file.address in edits.sentinels]


def judge_before_restart(turn: Turn, files: Sequence[NodeFile], answers: Sequence[Answer], running: Result) -> None:
    """Note the edits that are gone since the plan, and let no Sentinel restart from a file that was overwritten since."""
    note_erased(turn, answers)
    overwritten = overwritten_files(files, answers)
    causes = save_again(overwritten, turn.run_module, turn.files, running)
    if saved := [file for file in overwritten if file not in causes]:
        turn.show([f"Warning: {sentence}" for sentence in saved_again(saved)])
    turn.stop_if("look", " ".join(not_saved(causes)))


def note_erased(turn: Turn, answers: Sequence[Answer]) -> None:
    """Record the erased edits, for which the run fails at its end. If something else may have changed the lines, warn."""
    kind = kind_of(turn.record.maintenance)
    has_hooks = turn.options["before_tasks"] or turn.options["after_tasks"]
    if has_hooks or not (kind.only_restarts or kind.reboots):
        if warnings := possibly_erased(answers):
            turn.show([f"Warning: {warning}" for warning in warnings])
        return
    erased = dict(turn.record.erased)
    for address, seen in (pair for answer in answers for pair in answer.comparisons.items()):
        if seen.erased:
            erased[address] = tuple(sorted({*erased.get(address, ()), *seen.erased}))
    turn.record = replace(turn.record, erased=erased)


def possibly_erased(answers: Iterable[Answer]) -> list[str]:
    """Name the lines that have changed, if the operator, the user's tasks or a new version may have done that."""
    return [
        f"On {answer.item.host}, {printable(', '.join(seen.erased))} in sentinel.conf has changed since the maintenance "
        "began. If Sentinel has erased an edit, make it again, and restart only that Sentinel."
        for answer in answers
        for seen in answer.comparisons.values()
        if seen.erased
    ]


def restore_sentinel_edits(turn: Turn) -> None:
    """Give each restarted Sentinel the edits that were pending in its file. It erases them at every switchover."""
    running = turn.seen.running if turn.seen else {}
    restarted = [
        server.address for server in turn.record.servers if server.restarted and server.address in turn.batch.servers
    ]
    for sentinel in restarted:
        edits = (
            edit
            for edit in turn.record.differences.get(sentinel, ())
            if running.get(sentinel, {}).get(edit.name) == edit.runs
        )
        if commands := [[*edit.name.split(), edit.saved] for edit in edits]:
            done = turn.run_module("wait_for_servers", {"_sentinel_set": {sentinel: commands}})
            typed = "; ".join(f"SENTINEL SET {shlex.join(command)}" for command in commands)
            why = parse(TaskResult, done).failure(final_key="settled")
            turn.stop_if("edits", why and f"Sentinel {sentinel} has erased an edit of its file. Send it {typed}. {why}")
            turn.show([f"Sentinel {sentinel} had erased an edit of its file, so the run has sent it {typed}."])
            # The later steps judge the new values. If the operator then takes one back, a resumed run must not resend it.
            turn.topology(_abilities=list(turn.batch.servers), _running=list(turn.batch.servers))
            left = {
                server: differences for server, differences in turn.record.differences.items() if server != sentinel
            }
            turn.record = replace(turn.record, differences=left)
