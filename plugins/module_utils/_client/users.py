# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads a node's ACL users without stalling it.

Before Redis 7.2, a node works out each user's rules from its command table, and serves no client meanwhile. That takes
one or two milliseconds for each user.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import threading
from typing import Any

from .._model.profile import RULES_AS_GIVEN, as_acl_line
from .._model.snapshot import NodeView
from .connection import Client

USERS_AT_ONCE = 16
LIST_TIMEOUT_S = 60.0
"""A node that needs seconds for ``ACL LIST`` is busy with our question, and not unreachable."""

_turns: dict[str, threading.Lock] = {}
"""A lock for each replication id, so that ``ACL LIST`` never stalls a master and its replicas together."""


def read_users(client: Client, node: NodeView) -> list[str] | None:
    """Return the lines of a node's ``ACL LIST``, or ``None`` if it does not tell its users.

    Raises:
        LinkError: The node cannot be asked.
    """
    if node.compatible_version >= RULES_AS_GIVEN:
        return _list_all(client)
    (names,) = client.query_many([("ACL", "USERS")], keep_errors=True)
    if isinstance(names, list) and len(names) <= USERS_AT_ONCE:
        return _list_all(client)
    if isinstance(names, list) and (lines := _in_batches(client, names, node)):
        return lines
    link = node.replication
    # The replicas of a dead master do not wait for each other, because a failover may be waiting for them.
    if link is None or not (link.is_master or link.link_up):
        return _list_all(client, LIST_TIMEOUT_S)
    with _turns.setdefault(link.replid, threading.Lock()):
        return _list_all(client, LIST_TIMEOUT_S)


def _list_all(client: Client, timeout_s: float | None = None) -> list[str] | None:
    (lines,) = client.query_many([("ACL", "LIST")], timeout_s, keep_errors=True)
    return list(map(str, lines)) if isinstance(lines, list) else None


def _in_batches(client: Client, names: list[Any], node: NodeView) -> list[str] | None:
    """Return ``None`` if ``ACL GETUSER`` is refused, or if a user has been deleted meanwhile."""
    lines = []
    for start in range(0, len(names), USERS_AT_ONCE):
        batch = names[start : start + USERS_AT_ONCE]
        replies = client.query_many([("ACL", "GETUSER", name) for name in batch], keep_errors=True)
        if not all(isinstance(reply, list) for reply in replies):
            return None
        lines += [as_acl_line(name, reply, node.compatible_version) for name, reply in zip(batch, replies)]
    return lines
