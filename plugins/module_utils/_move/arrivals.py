# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Looks on the new master for the clients that wrote to the old one.

A client that was disconnected before any of its writes was refused leaves no trace on the old master. Nothing there
shows whether it asks Sentinel, or comes back by a DNS name or a proxy that has not switched yet. This module is private
to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from .._client.clients import other_connections
from .._client.connection import Client
from .._model.address import Address
from .._model.errors import ServerError
from .._model.libraries import ACTIVE_S, library_of, with_libraries
from .._model.refusals import MAY_WRITE, clients_in_words, may_write, writers
from .._model.release import may_close_early
from .._model.replies import ClientRow
from .._plan.clients import HANDSHAKE_COMMANDS
from .publishers import ANSWER_S

RECENT_WRITE_S = 60
"""A connection that has been idle for longer does not count as a writer."""
MOST_LISTED_AGAIN = 1000
"""With more connections than this, repeating ``CLIENT LIST`` would slow the new master down."""
_OWN_COMMANDS = ("client", "config", "replicaof", "slaveof")
"""What this run may have sent last on another connection. A drain has several, and not all of them have a name."""

Key = tuple[str, str, str]
"""The host, user and library of a connection."""


class Arrivals:
    """Tells which of the old master's writers have not connected to the new master yet.

    Args:
        master: The new master.
        rows: The old master's ``CLIENT LIST`` from before the switchover.
        libraries: The option ``client_libraries``.
        by_library: Whether both masters show a connection's library, or neither does.
    """

    def __init__(
        self, master: Address, rows: Sequence[ClientRow], libraries: Sequence[str] = (), by_library: bool = True
    ) -> None:
        self.master = master
        self.is_cheap = len(rows) <= MOST_LISTED_AGAIN
        self._by_library = by_library and any(row.library for row in rows)
        self._writers = [row for row in writers(rows, MAY_WRITE) if row.idle_s <= RECENT_WRITE_S or row.is_blocked]
        named = {row.id: row for row in with_libraries(rows, libraries)}
        # The libraries that the demotion closes reconnect at once. Others may do so only for their next command.
        eager = {row.id for row in named.values() if may_close_early(row)}
        soon = {row for row in self._writers if row.idle_s <= ACTIVE_S or row.is_blocked or row.id in eager}
        soon.update(row for row in rows if row.id in eager and row.idle_s <= ACTIVE_S)
        self._expected = Counter(map(self._key, soon))
        self._slow = {self._key(row) for row in soon if library_of(named[row.id]).asks_slowly}
        self._seen: Counter[Key] | None = None

    @property
    def are_awaited(self) -> bool:
        """Return whether connections are missing that should be opened again within a fraction of a second."""
        return bool(self._expected - (self._seen or Counter()))

    @property
    def unseen(self) -> list[ClientRow]:
        """Return the writers of whose host, user and library no connection was seen on the new master."""
        return [row for row in self._writers if self._key(row) not in (self._seen or ())]

    def look(self, master: Client) -> None:
        """List the new master's connections, if any are missing. It raises no error."""
        if (self.are_awaited or self.unseen) and (found := self._connections(master)) is not None:
            self._seen = found | (self._seen or Counter())

    def advice(self, old_master: Client) -> str:
        """Return what to do about the writers that were not seen, or an empty string if none is known to be missing."""
        missing = self.unseen if self._seen is not None else []
        if self._slow.intersection(map(self._key, missing)):
            # Those that have not come back by now are still asking Sentinel.
            asking = self._slow.difference(self._connections(old_master) or ())
            missing = [row for row in missing if self._key(row) not in asking]
        if not missing:
            return ""
        return (
            f"{old_master.address} had writers that were not seen on the new master yet ({clients_in_words(missing)})."
            " Those that ask Sentinel need nothing. If others get READONLY, wait until their DNS name or proxy leads"
            f" to {self.master}, and then send CLIENT KILL TYPE normal to {old_master.address}"
        )

    def _connections(self, node: Client) -> Counter[Key] | None:
        """Count the connections that applications may write on. Return ``None`` if the node does not tell."""
        try:
            rows = other_connections(node, ANSWER_S)[1]
        except ServerError:
            return None  # The run reports that it does not know who has arrived.
        # Neither a health check nor this run names a library.
        return Counter(self._key(row) for row in rows if may_write(row) and (row.library or _is_traffic(row.command)))

    def _key(self, row: ClientRow) -> Key:
        return row.host, row.user, row.library if self._by_library else ""


def _is_traffic(command: str) -> bool:
    return command not in HANDSHAKE_COMMANDS and command.partition("|")[0] not in _OWN_COMMANDS
