# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Saves the roles of the nodes in their configuration files, so that they keep them after a restart.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..._checks.commands import may
from ..._client.connection import NO_FILE, Client
from ..._model.address import Address
from ..._model.errors import LinkError, ReplyError, ServerError
from ..._model.notes import ROLE_NOT_SAVED, warning
from ..context import Run

NOT_REWRITTEN = "rewrite_config is false, so this run has rewritten no node's configuration file: a node that restarts takes the role that its file has"


def rewrite(run: Run, client: Client) -> None:
    """Send CONFIG REWRITE to a node, unless the caller forbids it. If the node refuses, the result says so.

    A server that was started without a configuration file has none to rewrite. That is only a note.

    Raises:
        LinkError: The node cannot be asked.
    """
    if not run.request.rewrite_config:
        run.note(NOT_REWRITTEN)
        return
    record, address = run.record, client.address
    try:
        client.query("CONFIG", "REWRITE")
    except ReplyError as error:
        if NO_FILE not in error.message:
            why = f"CONFIG REWRITE failed ({error.message}); after a restart it has its old settings and role"
            record.not_saved(address, why, is_refused=True)
            return
        run.note(_without_file(address))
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
        try:
            run.pool.node(address).query("CONFIG", "REWRITE")
        except ServerError as error:
            if NO_FILE in error.message:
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
