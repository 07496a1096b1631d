# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raises ``replica-priority`` for a time, and restores it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from ..._client.config_file import read_role_changes
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import AbortedError, RefusedError, ReplyError, ServerError, failure
from ..._model.notes import warning
from ..._model.role_changes import RoleChanges
from ..._plan.plan import PriorityOverride
from ..context import Run
from .config_files import may_save, rewrite


@contextmanager
def priority_overrides(run: Run) -> Iterator[PriorityOverrides]:
    """Yield a tracker for ``replica-priority`` changes, and undo the changes if the ``with`` block fails.

    The exception is a failure with an unknown outcome and no new master yet. Sentinel may then still pick a replica to
    promote, so the changes stay to keep it from picking a wrong one, and the next run undoes them. On success, the
    block itself restores the priorities, in ``settle``.
    """
    raised = PriorityOverrides(run)
    try:
        yield raised
    except (RefusedError, AbortedError):
        raised.restore()
        raise
    except BaseException:
        if run.record.moved:
            raised.restore()
        else:
            raised.leave()
        raise


class PriorityOverrides:
    """Replicas whose ``replica-priority`` number this run has raised, so that Sentinel does not choose them."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._raised: list[PriorityOverride] = []
        self._changes_before: dict[Address, RoleChanges] = {}

    def raise_all(self, overrides: Sequence[PriorityOverride]) -> None:
        """Raise the ``replica-priority`` number of these replicas, so that Sentinel ranks them last.

        Raises:
            RefusedError: A priority could not be raised.
        """
        for override in overrides:
            client = self._run.pool.node(override.address)
            try:
                self._changes_before[override.address] = read_role_changes(client)
                self._raised.append(override)
                client.execute_once("CONFIG", "SET", "replica-priority", override.raised)
            except ServerError as error:
                if isinstance(error, ReplyError) and override in self._raised:
                    self._raised.remove(override)  # The node has refused, so its priority is not raised.
                problem = (
                    f"{override.address} did not confirm replica-priority {override.raised}, which was meant to make"
                    f" Sentinel rank this replica last: {error.message}"
                )
                if not override.is_precaution:
                    raise failure("steering_failed", problem) from error
                self._run.note(problem)
                continue
            self._run.timeline.add(EntryKind.PRIORITY_RAISED, override.address, f"replica-priority {override.raised}")

    def restore(self, is_last_try: bool = True) -> None:
        """Restore each ``replica-priority``, also in any configuration file that may have the raised value.

        A replica that fails is reported after the last try, and otherwise left for the next: it may be restarting.
        """
        raised, self._raised = self._raised, []
        for override in raised:
            try:
                self._restore(override)
            except ServerError as error:
                if not is_last_try:
                    self._raised.append(override)
                    continue
                self._run.record.setting_not_restored()
                self._run.left_or_noted(
                    f"{override.address}: set replica-priority back to {override.priority}, or let the next run do"
                    f" that; this run's attempt was not confirmed ({error.message})"
                )
                continue
            self._run.timeline.add(
                EntryKind.PRIORITY_RESTORED, override.address, f"replica-priority {override.priority}"
            )

    def _restore(self, override: PriorityOverride) -> None:
        client = self._run.pool.node(override.address)
        setting = ("CONFIG", "SET", "replica-priority", override.priority)
        if not self._run.record.moved:
            client.query(*setting)
            # Asked only now, so that no rewrite by a Sentinel can come in between.
            if read_role_changes(client) == self._changes_before[override.address]:
                return
        rewrite(self._run, client, setting)
        if not may_save(self._run, override.address):
            self._warn_if_saved_by_sentinel(override, read_role_changes(client))

    def _warn_if_saved_by_sentinel(self, override: PriorityOverride, now: RoleChanges) -> None:
        before = self._changes_before[override.address]
        if now.by_sentinels > before.by_sentinels and (now.rewrites is None or now.rewrites != before.rewrites):
            self._run.note(
                warning(
                    f"Sentinel may have saved the temporary replica-priority {override.raised} in the configuration"
                    f" file of {override.address}, which this run does not rewrite.",
                    f"If the file has that value, change it to {override.priority}.",
                )
            )

    def leave(self) -> None:
        """Tell the user that the ``replica-priority`` changes stay in place until the next run restores them."""
        if self._raised:
            raised = ", ".join(f"{override.address} (normally {override.priority})" for override in self._raised)
            self._run.note(
                f"this run has not restored replica-priority on {raised}, because Sentinel may still choose a replica,"
                f" and should prefer {self._run.record.new_master}; the next run restores the setting"
            )
