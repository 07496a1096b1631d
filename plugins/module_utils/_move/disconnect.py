# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sends the clients of a demoted master away. Some libraries look for the new master only when their connection is closed.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._client.connection import Client
from .._model.replies import ClientRow, parse_client_list
from .context import LOCK_NAME, Run
from .queries import FAST_ANSWER_S

DISCONNECT_POLL_S = 0.003
MOST_DISCONNECT_WAIT_S = 0.06
"""How long, at most, the connections of the old master stay open once every Sentinel names the new master.

A client that asked a Sentinel right before that moment may be about to send a write to the old master, on a new connection. It must get its
-READONLY before the connection is closed. Otherwise it cannot know what became of the write.
"""
NEW_CONNECTION_AGE_S = 1


def close_connections(run: Run, client: Client) -> None:
    """Close the connections of all clients of a demoted master, as Sentinel does. Call this when the Sentinels name the new master.

    Raises:
        LinkError: The node cannot be asked.
        ReplyError: The node refuses.
    """
    _let_the_new_ones_go(run, client)
    client.transact(("CLIENT", "KILL", "TYPE", "normal"), ("CLIENT", "KILL", "TYPE", "pubsub"))


def _let_the_new_ones_go(run: Run, client: Client) -> None:
    """Wait until the old master has no new clients. A client whose write is refused closes its connection, and asks a Sentinel for the master.

    The ids of connections grow. A connection with a lower id than the program's own was there before the run.
    """
    deadline_s = run.clock.now_s() + MOST_DISCONNECT_WAIT_S
    looks_without = 0
    while looks_without < 2 and run.clock.now_s() < deadline_s:
        own, listing = client.ask_many([("CLIENT", "ID"), ("CLIENT", "LIST")], timeout_s=FAST_ANSWER_S)
        new = [row for row in parse_client_list(listing) if _came_lately(row, own)]
        looks_without = 0 if new else looks_without + 1
        run.clock.sleep(DISCONNECT_POLL_S)


def _came_lately(row: ClientRow, own: int) -> bool:
    """Whether a connection may belong to a client that has just asked a Sentinel, and not to this program or a Sentinel."""
    ordinary = row.is_ordinary and not row.is_sentinel and row.name != LOCK_NAME
    return ordinary and row.id > own and row.age_s <= NEW_CONNECTION_AGE_S
