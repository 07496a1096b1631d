# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets a node write its configuration file.

``CONFIG REWRITE`` replaces every setting in the file with the running value, and so undoes an edit that waits for a
restart. Whoever sends it must have a reason, and must report a change. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.errors import ReplyError, ServerError
from .._model.role_changes import RoleChanges, parse_role_changes
from .connection import NO_FILE, Client, raise_first_error


def rewrite_config(
    client: Client, *first: tuple[object, ...], once: bool = False, timeout_s: float | None = None
) -> ReplyError | None:
    """Send ``CONFIG REWRITE``, and return the node's error reply, or ``None`` if the node has written its file.

    Args:
        client: The node's client.
        first: Commands whose effect is to be saved. All go out in one write, so that a killed run cannot leave them
            unsaved.
        once: Never send the commands again, even if the server has closed the connection.
        timeout_s: How long to wait for the replies, if not as long as usual.

    Raises:
        LinkError: The node cannot be asked.
        ReplyError: It refuses one of ``first``.
    """
    *replies, rewritten = client.send([*first, ("CONFIG", "REWRITE")], timeout_s, once)()
    raise_first_error(replies)
    return rewritten if isinstance(rewritten, ReplyError) else None


def has_no_file(refusal: ServerError) -> bool:
    """Return whether a node refuses ``CONFIG REWRITE`` because it was started without a configuration file."""
    return NO_FILE in refusal.message


def read_role_changes(client: Client) -> RoleChanges:
    """Query how often a node has changed its role, and how often it has run ``CONFIG REWRITE``.

    Raises:
        ServerError: The node cannot be asked.
    """
    return parse_role_changes(client.query("INFO", "commandstats"))
