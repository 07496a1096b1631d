# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps a replica that has restarted from taking writes while a Sentinel may still promote it.

The leader does not notice the restart, and may send its order at any tick. Clients behind a proxy would write to the
node at once, and those writes are lost when the old master becomes the master again. The fence is one by settings: a
pause would also hold up the leader's order, which could then run after the rollback.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from ..._model.address import Address
from ..._model.errors import ReplyError, ServerError
from ..commands.config_files import save_role
from ..commands.fence import fencing_commands, read_fence_settings, restoring_commands, settings_in_words
from ..context import Run
from ..queries.crashes import has_restarted
from ..values import FenceSettings


def fence_if_restarted(run: Run, replica: Address) -> bool:
    """Block writes on a replica with ``min-replicas-to-write`` if it has restarted during the run.

    Return whether this call is the first to see the restart.
    """
    if any(run.same_now(replica, fenced) for fenced in run.restart_fences) or not has_restarted(run, replica):
        return False
    client = run.pool.node(replica)
    run.restart_fences[replica] = ()
    try:
        # Store the old values first: CONFIG SET may take effect even if its reply is lost.
        run.restart_fences[replica] = settings = read_fence_settings(client)
        client.query_many(fencing_commands(settings))
    except ServerError as error:
        if isinstance(error, ReplyError) and error.prefix == "NOPERM":
            run.restart_fences[replica] = ()
        run.note(
            f"{replica} has restarted, and did not confirm the min-replicas-to-write that would keep it from taking"
            f" writes: {error.message}"
        )
    return True


@contextmanager
def restart_fences_lifted_afterwards(run: Run) -> Iterator[None]:
    """Restore ``min-replicas-*`` on restarted replicas whose writes were blocked, however the ``with`` block ends.

    If that fails, the result says so, and the next run restores the settings.
    """
    try:
        yield
    finally:
        while run.restart_fences:
            replica, settings = run.restart_fences.popitem()
            if settings:
                _lift(run, replica, settings)


def _lift(run: Run, replica: Address, settings: FenceSettings) -> None:
    try:
        run.pool.node(replica).query_many(restoring_commands(settings))
    except ServerError as error:
        run.record.setting_not_restored()
        run.left(
            f"set {settings_in_words(settings)} on {replica}, because this run's attempt to restore these settings was"
            f" not confirmed: {error.message}"
        )
    else:
        # Sentinel's order rewrites the file, with the fence in it.
        save_role(run, replica)
