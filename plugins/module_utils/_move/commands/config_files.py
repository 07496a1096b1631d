# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Saves the roles of the nodes in their configuration files, so that they keep them after a restart.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..._checks.config_files import nodes_without_file
from ..._client.config_file import has_no_file, rewrite_config
from ..._client.connection import Client, raise_first_error
from ..._client.users import LIST_TIMEOUT_S
from ..._model.address import Address
from ..._model.errors import LinkError, ServerError
from ..._model.notes import ROLE_SAVED, no_config_file, not_saved_warning, rewrite_left_out, warning
from ..._model.profile import has_only_failed_rewrites
from ..._state.commands import may
from ..._state.saving import is_broken_by_rewrite, is_slow_to_rewrite
from ..context import Run

NOT_REWRITTEN = (
    "rewrite_config is false, so this run has rewritten no node's configuration file:"
    " a node that restarts takes the role that its file has"
)
LONGEST_USUAL_REWRITE_S = 0.1
"""A shorter rewrite cannot be told from a slow network or a busy controller, and clients are still reconnecting."""


def may_save(run: Run, address: Address) -> bool:
    """Return whether ``rewrite_config`` is set, and the node would still start after ``CONFIG REWRITE``."""
    return run.request.rewrite_config and not is_broken_by_rewrite(run.snapshot.node(address))


def rewrite(run: Run, client: Client, *first: tuple[object, ...], once: bool = False) -> None:
    """Send ``CONFIG REWRITE`` to a node, unless :func:`may_save` rules that out.

    ``first`` are extra commands that are always sent, ahead of the rewrite in the same pipeline. With ``once``, they
    are not sent again if the connection closes. A rejected rewrite is recorded as unfinished work for the operator. A
    server without a configuration file only causes a note.

    Raises:
        LinkError: The node cannot be queried.
        ReplyError: It refuses one of ``first``.
    """
    if not may_save(run, client.address):
        if first:
            raise_first_error(client.send(list(first), None, once)())
        run.note(rewrite_left_out(client.address) if run.request.rewrite_config else NOT_REWRITTEN)
        return
    record, address = run.record, client.address
    timeout_s = LIST_TIMEOUT_S if is_slow_to_rewrite(run.snapshot.node(address)) else None
    sent_s = run.clock.now_s()
    refusal = rewrite_config(client, *first, once=once, timeout_s=timeout_s)
    _record_blocked_writes(run, address, sent_s)
    if refusal is None:
        record.file_rewritten()
    elif has_no_file(refusal):
        _note_missing_file(run, address)
    else:
        record.rewrite_refused(address, refusal.message)
        return
    record.now_saved(address)


def _record_blocked_writes(run: Run, address: Address, sent_s: float) -> None:
    """Count a slow rewrite that has just ended on the new master as a part of the write pause.

    A node serves no client while it rewrites its file, which takes long with many users or on a busy disk.
    """
    ended_s = run.clock.now_s() - run.round_trips.new_master_ms / 1000
    is_slow = ended_s - sent_s > LONGEST_USUAL_REWRITE_S
    if is_slow and run.record.moved and run.same_now(address, run.record.new_master):
        run.record.new_master_blocked(sent_s, ended_s)


def save_role(run: Run, address: Address) -> None:
    """Persist a node's role with ``CONFIG REWRITE``.

    A failure is recorded as unfinished work until a retry succeeds.
    """
    try:
        rewrite(run, run.pool.node(address))
    except LinkError as error:
        run.record.not_saved(address, _not_confirmed(error))


def save_other_roles(run: Run, addresses: Iterable[Address]) -> None:
    """Send ``CONFIG REWRITE`` to those of the nodes whose configuration this run has not saved yet.

    Whoever changed these roles may have been interrupted before it saved them.
    """
    for address in _unsaved(run, addresses):
        save_role(run, address)


def try_to_save_roles(run: Run, addresses: Iterable[Address]) -> None:
    """Send ``CONFIG REWRITE`` to these nodes as a precaution, in a run that has changed no role itself.

    The files may be right already, so a failure is only a warning.
    """
    errors: dict[Address, str] = {}
    for address in _unsaved(run, addresses):
        if not may_save(run, address):
            run.note(rewrite_left_out(address))
            continue
        try:
            error = rewrite_config(run.pool.node(address))
        except LinkError as lost:
            run.record.may_not_be_saved(address)
            run.note(warning(f"{address}: {_not_confirmed(lost)}.", "Run again when that node answers."))
            continue
        if error is None:
            run.record.file_rewritten()
            run.record.add_repair(f"{address}: {ROLE_SAVED}")
        elif has_no_file(error):
            _note_missing_file(run, address)
        else:
            errors[address] = error.message
            run.record.may_not_be_saved(address)
    if errors:
        run.note(not_saved_warning(errors))


def has_never_saved(run: Run, address: Address) -> bool:
    """Return whether a node's statistics show that every ``CONFIG REWRITE`` has failed."""
    try:
        return has_only_failed_rewrites(run.pool.node(address).query("INFO", "commandstats"))
    except ServerError:
        return False


def _not_confirmed(error: LinkError) -> str:
    return f"CONFIG REWRITE was not confirmed ({error.message}), so a restart may bring back its old role"


def _unsaved(run: Run, addresses: Iterable[Address]) -> list[Address]:
    done = run.record.saved | set(run.record.unwritable)
    unsaved = [address for address in addresses if not any(run.snapshot.same(address, other) for other in done)]
    return [address for address in unsaved if may(run.snapshot.node(address), ("CONFIG REWRITE",))]


def _note_missing_file(run: Run, address: Address) -> None:
    """Tell the user that ``address`` has no configuration file. Nodes known to have none share a single note."""
    known = nodes_without_file(run.snapshot)
    run.note(no_config_file(known if any(run.snapshot.same(address, node) for node in known) else [address]))
