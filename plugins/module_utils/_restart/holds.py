# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets a held second master save its data, and ends its hold once its host has a copy of that file.

A hold must not outlast the run: Sentinel cannot promote a held node, and waits for it in each failover.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from .._client.config_file import has_no_file, rewrite_config
from .._client.connection import Client
from .._client.pool import ConnectionPool
from .._client.views import ask_node_and_settings
from .._model.address import parse_address
from .._model.errors import ReplyError, ServerError
from .._model.hold import PLACEHOLDER_AUTH, is_held
from .._model.replies import parse_info
from .._recover.settings import release_commands
from .._state.saving import is_broken_by_rewrite

_SERVES = "replica-serve-stale-data"
_POLL_S = 0.2


def save(client: Client, timeout_s: float) -> dict[str, Any]:
    """Let a held node write its dump file. Return the facts that identify this file on its host, or the ``fault``.

    Return nothing unless the node shows a hold. A node that does not answer may never have been held.
    """
    if not _shows_hold(client):
        return {}
    try:
        names = ("dir", "dbfilename", "rdb-del-sync-files", _SERVES)
        folder, name, is_deleted, serves = (
            "".join(reply[1:]) for reply in client.query_many([("CONFIG", "GET", setting) for setting in names])
        )
        if is_deleted == "yes":
            return {"fault": "its rdb-del-sync-files asks that no data stay on disk"}
        _save_now(client, serves == "yes", timeout_s)
        info = parse_info(client.query("INFO"))
    except ServerError as error:
        return {"fault": error.message}
    found = {"pid": info["process_id"], "saved_s": int(info["rdb_last_save_time"])}
    return {"run_id": info["run_id"], "file": f"{folder}/{name}", **found}


def _save_now(client: Client, serves_stale_data: bool, timeout_s: float) -> None:
    """Send ``SAVE``, once no other save is running. The node has only stale data now, so it may block."""
    commands: list[tuple[object, ...]] = [("SAVE",)]
    if not serves_stale_data:
        # It would answer MASTERDOWN. The three commands go out in one write, so no client is served in between.
        commands = [("CONFIG", "SET", _SERVES, "yes"), *commands, ("CONFIG", "SET", _SERVES, "no")]
    deadline_s = time.monotonic() + timeout_s
    while True:
        try:
            client.query_many(commands, timeout_s)
            return
        except ReplyError as error:
            if "already in progress" not in error.message or time.monotonic() > deadline_s:
                raise
        time.sleep(_POLL_S)


def _shows_hold(client: Client) -> bool:
    with suppress(ServerError):
        return is_held(ask_node_and_settings(client))
    return False


def end_holds(pool: ConnectionPool, rewrite: bool, run_ids: Mapping[str, str]) -> dict[str, Any]:
    """Let these nodes replicate again. Return the ``faults`` by node; that of a released node is empty.

    ``unsaved`` has the error of each released node that could not take the hold out of its file.
    """
    ends = {node: _release(pool.node(parse_address(node)), run_id, rewrite) for node, run_id in run_ids.items()}
    faults = {node: fault for node, (fault, _unsaved) in ends.items()}
    unsaved = {node: error for node, (_fault, error) in ends.items() if error}
    return {"faults": faults, "unsaved": unsaved, "changed": not all(faults.values())}


def _release(client: Client, run_id: str, rewrite: bool) -> tuple[str, str]:
    try:
        node = ask_node_and_settings(client)
        if node.run_id != run_id or node.is_master:
            return "it has restarted or become a master since it saved them", ""
        has_placeholder = PLACEHOLDER_AUTH in client.query("CONFIG", "GET", "masterauth")
        commands = release_commands(node, has_placeholder) if is_held(node) else []
        # Its demotion has written the hold into its file.
        if rewrite and not is_broken_by_rewrite(node):
            refusal = rewrite_config(client, *commands)
            return "", refusal.message if refusal and not has_no_file(refusal) else ""
        client.query_many(commands)
    except ServerError as error:
        return error.message, ""
    return "", ""
