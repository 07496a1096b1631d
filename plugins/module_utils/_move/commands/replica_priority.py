# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raises ``replica-priority`` for a time, and restores it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import AbortedError, LinkError, RefusedError, ReplyError, ServerError, failure
from ..._plan.plan import PriorityOverride
from ..context import Run
from .config_files import rewrite


@contextmanager
def raised_priorities(run: Run) -> Iterator[Raised]:
    """Put the raised priorities back if the ``with`` block ends with an error, unless Sentinel may still have to choose by them.

    If the run ends in doubt and no replica is promoted, Sentinel may still choose. Then the priorities stay, and the next run puts them back.
    After a move without an error, the step ``settle`` has already put them back.
    """
    raised = Raised(run)
    try:
        yield raised
    except (RefusedError, AbortedError):
        raised.lower()
        raised.rewrite()
        raise
    except BaseException:
        if run.record.moved:
            raised.lower()
            raised.rewrite()
        else:
            raised.leave()
        raise


class Raised:
    """Replicas whose ``replica-priority`` number this run has raised, so that Sentinel does not choose them."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._raised: list[PriorityOverride] = []
        self._lowered: list[Address] = []

    def raise_all(self, steering: Sequence[PriorityOverride]) -> None:
        """Raise the priorities of these replicas.

        Raises:
            RefusedError: A priority could not be raised.
        """
        for steer in steering:
            self._raised.append(steer)
            try:
                self._run.pool.node(steer.address).execute_once("CONFIG", "SET", "replica-priority", steer.raised)
            except ServerError as error:
                if isinstance(error, ReplyError):
                    self._raised.remove(steer)  # The node has refused, so its priority is not raised.
                raise failure(
                    "steering_failed", f"{steer.address}: its replica-priority could not be raised: {error.message}"
                ) from error
            self._run.timeline.add(EntryKind.PRIORITY_RAISED, steer.address, f"replica-priority {steer.raised}")

    def lower(self) -> None:
        """Put the priorities back. :meth:`rewrite` writes the files later, when Sentinel has reconfigured the nodes and written them, too."""
        raised, self._raised = self._raised, []
        for steer in raised:
            try:
                self._run.pool.node(steer.address).query("CONFIG", "SET", "replica-priority", steer.priority)
            except ServerError as error:
                self._run.record.setting_not_restored()
                self._run.left_or_noted(
                    f"{steer.address}: set replica-priority back to {steer.priority} ({error.message}); the next run does it"
                )
                continue
            self._lowered.append(steer.address)
            self._run.timeline.add(EntryKind.PRIORITY_RESTORED, steer.address, f"replica-priority {steer.priority}")

    def rewrite(self) -> None:
        """Write the configuration files of the nodes whose priorities were put back."""
        lowered, self._lowered = self._lowered, []
        for address in lowered:
            try:
                rewrite(self._run, self._run.pool.node(address))
            except LinkError as error:
                self._run.left_or_noted(
                    f"{address}: CONFIG REWRITE ({error.message}); its file may have the raised replica-priority"
                )

    def leave(self) -> None:
        """Leave the priorities raised, and add a note about it."""
        if self._raised:
            raised = ", ".join(str(steer.address) for steer in self._raised)
            self._run.note(
                f"replica-priority of {raised} stays raised, so that Sentinel chooses {self._run.record.new_master}; the next run puts it back"
            )
