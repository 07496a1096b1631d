# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps before and after the maintenance of a batch: the hosts that are taken down together.

roles/rolling/vars/main.yml gives their order.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Callable

from ..._common.results import Result
from . import before_and_after, copies, save_lines, sentinel_edits, stop, switchovers, waits
from .groups import RefusalError
from .state_file import explain
from .turn import StopError, Turn

STEPS: Mapping[str, Callable[[Turn], None]] = {
    "copy_to_finish": copies.copy_to_finish,
    "finish": switchovers.finish,
    "put_back": copies.put_back,
    "check": switchovers.check,
    "copy_without_hook": copies.copy_without_hook,
    "copy_to_drain": copies.copy_to_drain,
    "drain": switchovers.drain,
    "put_back_with_role": copies.put_back_with_role,
    "join_save_lines": save_lines.join_save_lines,
    "wait_for_aof": waits.wait_for_aof,
    "watch": waits.start_watcher,
    "verify": waits.verify,
    "verify_again": waits.verify_again,
    "prove": before_and_after.prove,
    "restore_sentinel_edits": sentinel_edits.restore_sentinel_edits,
    "check_folders": before_and_after.check_folders,
    "check_takeover": before_and_after.check_takeover,
    "copy_to_uncordon": copies.copy_to_uncordon,
    "uncordon": switchovers.uncordon,
    "release": before_and_after.release,
}
"""The name of a step in the role's tasks -> its function."""
BEFORE_THE_MAINTENANCE = ("check", "copy_to_drain", "put_back_with_role", "wait_for_aof")
"""The steps whose topologies show which nodes are the masters before the hosts go down."""
ALWAYS = ("copy_to_finish", "finish", "put_back", "prove")
"""The steps that also run after a failure. For example, a switchover that is left half done keeps blocking writes."""


class Steps(Turn):
    """What the action rolling_steps does with a batch."""

    def run(self, step: str) -> None:
        """Run one step. Raise ``StopError`` if it fails, or if anything before it has failed."""
        if step not in ALWAYS:
            self.stop_if(self.progress.stage, self.progress.failure)
        try:
            STEPS[step](self)
            if step in BEFORE_THE_MAINTENANCE:
                self.note_run_ids()
        except StopError:
            if step in ("verify", "verify_again"):
                # The run does not get to ``prove``, but its summary must tell of a master that has restarted.
                before_and_after.note_restarts(self, self.topology())
            raise
        except RefusalError as refusal:
            self.stop_if("look", explain(refusal, self.batch.state_path))

    def note_hosts(self, lost: Sequence[str], task_failures: Mapping[str, Mapping[str, str]]) -> None:
        """Note the hosts that Ansible has ``lost``, and the messages of the failed tasks, by host and stage."""
        self.note_failure("lost", ", ".join(lost))
        for stage in ("before", "maintenance", "after"):
            failed = (f"{host}: {by_stage[stage]}" for host, by_stage in task_failures.items() if by_stage.get(stage))
            self.note_failure(stage, "; ".join(failed))

    def with_shown_move(self, row: Result) -> dict[str, Any]:
        """Return the state with the result of a switchover whose drain is still running."""
        return switchovers.with_shown_move(self, row)

    def save_held(self) -> None:
        """Let each node that is held for its writes save its data."""
        stop.save_held(self)

    def record_stop(self) -> dict[str, Any]:
        """Write to the state file where the run has stopped, and return the role's result."""
        return stop.record_stop(self)
