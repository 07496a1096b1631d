# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clients whose servers are functions: a command goes in, an answer comes out."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.connection import Client, Receive
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError

Answer = Callable[[Sequence[object]], Any]
"""Answers a command. It returns an error of the server, and raises an error of the connection."""
Exchange = tuple[Address, list[tuple[object, ...]]]


class ScriptedClient(Client):
    """A client whose server is a function, or does not exist.

    Args:
        address: The address of the server.
        answer: The function that answers; ``None`` if no server is there.
        exchanges: The list that records what was sent to which server.
        closed: The list that records which clients were closed.
    """

    def __init__(
        self, address: Address, answer: Answer | None, exchanges: list[Exchange], closed: list[Address]
    ) -> None:
        super().__init__(address, lambda: None, 3.0)
        self._answer = answer
        self._exchanges = exchanges
        self._closed = closed

    def _send(self, commands: list[tuple[object, ...]], deadline_s: float | None, once: bool) -> Receive:
        if self._answer is None:
            raise LinkError(str(self.address), "Connection refused", sent=False)
        self._exchanges.append((self.address, commands))
        replies = [self._answer(command) for command in commands]
        return lambda: replies

    def close(self) -> None:
        self._closed.append(self.address)


class ScriptedFleet(ConnectionPool):
    """A pool of servers that are functions.

    Args:
        given: The Sentinels that the caller names.
        servers: The function that answers for each server. If it is missing or ``None``, no server is there. It may
            change.
    """

    def __init__(self, given: Iterable[Address], servers: dict[Address, Answer | None], **options: Any) -> None:
        super().__init__(ConnectionOptions(tuple(given), **options))
        self.servers = servers
        self.exchanges: list[Exchange] = []
        self.closed: list[Address] = []

    def answer(self, address: Address) -> Answer | None:
        """The function that answers for a server."""
        return self.servers.get(address)

    def sentinel(self, address: Address) -> Client:
        return ScriptedClient(address, self.answer(address), self.exchanges, self.closed)

    def node(self, address: Address) -> Client:
        return ScriptedClient(address, self.answer(address), self.exchanges, self.closed)

    def with_node_access(self, access: Access) -> ConnectionPool:
        raise NotImplementedError

    def asked(self, address: Address) -> int:
        """How often something was sent to a server."""
        return sum(server == address for server, _commands in self.exchanges)

    def sent(self, address: Address) -> list[tuple[object, ...]]:
        """The commands that were sent to a server, oldest first."""
        return [command for server, commands in self.exchanges if server == address for command in commands]
