# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Saves the roles of the nodes in their configuration files, so that they keep them after a restart.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..._checks.commands import may
from ..._client.config_file import has_no_file, rewrite_config
from ..._client.connection import Client
from ..._model.address import Address
from ..._model.errors import LinkError, ServerError
from ..._model.notes import ROLE_NOT_SAVED, warning
from ..context import Run

NOT_REWRITTEN = "rewrite_config is false, so this run has rewritten no node's configuration file: a node that restarts takes the role that its file has"


def rewrite(run: Run, client: Client, *first: tuple[object, ...]) -> None:
    """Send CONFIG REWRITE to a node, unless the caller forbids it. If the node refuses, the result says so.

    The commands ``first`` go out before it, in the same write. A server that was started without a configuration file has none to rewrite. That is only a note.

    Raises:
        LinkError: The node cannot be asked.
        ReplyError: It refuses one of ``first``.
    """
    if not run.request.rewrite_config:
        if first:
            client.query_many(list(first))
        run.note(NOT_REWRITTEN)
        return
    record, address = run.record, client.address
    refusal = rewrite_config(client, *first)
    if refusal is None:
        record.file_rewritten()
    elif has_no_file(refusal):
        run.note(_without_file(address))
    else:
        why = f"CONFIG REWRITE failed ({refusal.message}); after a restart it has its old settings and role"
        record.not_saved(address, why, is_refused=True)
        return
    record.now_saved(address)


def save_role(run: Run, address: Address) -> None:
    """Rewrite the file of a node. If that fails, it is left to do, until a later attempt succeeds."""
    try:
        rewrite(run, run.pool.node(address))
    except LinkError as error:
        run.record.not_saved(address, f"CONFIG REWRITE ({error.message}); after a restart it has its old role")


def save_other_roles(run: Run, addresses: Iterable[Address]) -> None:
    """Rewrite the files that this run has not written yet. Whoever changed these roles may have been interrupted before it saved them."""
    for address in _unsaved(run, addresses):
        save_role(run, address)


def try_to_save_roles(run: Run, addresses: Iterable[Address]) -> None:
    """The same in a run that has changed no role. The files may be right already, so a failure is only a warning."""
    for address in _unsaved(run, addresses):
        error: ServerError | None
        try:
            error = rewrite_config(run.pool.node(address))
        except LinkError as lost:
            error = lost
        if error is None:
            run.record.file_rewritten()
            run.record.add_repair(f"{address}: its role was saved with CONFIG REWRITE")
        elif has_no_file(error):
            run.note(_without_file(address))
        else:
            advice = "If its configuration file is read-only on purpose, set rewrite_config to false"
            run.note(warning(f"{address} {ROLE_NOT_SAVED}: CONFIG REWRITE failed ({error.message}). {advice}"))


def _unsaved(run: Run, addresses: Iterable[Address]) -> list[Address]:
    done = run.record.saved | set(run.record.unwritable)
    unsaved = [it for it in addresses if not any(run.snapshot.same(it, other) for other in done)]
    return [it for it in unsaved if may(run.snapshot.node(it), ("CONFIG REWRITE",))]


def _without_file(address: Address) -> str:
    return f"{address} has no configuration file: after a restart it does not know its role"
