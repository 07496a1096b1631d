# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The connections of one deployment, and the subscriptions to the events of its Sentinels.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import socket
import threading
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Any, Callable

from .._model.address import Address
from .._model.errors import LinkError, ReplyError
from .._model.replies import Event, parse_event
from .connection import Access, Client, ConnectionOptions, Key, Value, open_connection

# connection.py reports a missing redis-py, before any pool is made.
with contextlib.suppress(ImportError):
    from redis import exceptions as redis_errors


def _is_message(reply: Any, kind: str, length: int) -> bool:
    is_text = isinstance(reply, list) and all(isinstance(word, str) for word in reply)
    return is_text and len(reply) == length and reply[0] == kind


class Listener:
    """A thread that passes every event of one Sentinel to ``on_event``, with its arrival time in monotonic seconds."""

    def __init__(self, address: Address, connection: Any, on_event: Callable[[Address, float, Event], None]) -> None:
        self._address = address
        self._connection = connection
        self._on_event = on_event
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._listen, name=f"events of {address}", daemon=True)

    def start(self) -> None:
        """Subscribe, wait for the confirmation, and start the thread that listens.

        Raises:
            LinkError: The Sentinel cannot be reached, or does not permit the subscription. A failover also works without events.
        """
        try:
            self._connection.connect()
            self._connection.send_command("PSUBSCRIBE", "*")
            self._connection.read_response()
        except (redis_errors.RedisError, OSError) as error:
            self._connection.disconnect()
            raise LinkError(str(self._address), f"it sends no events: {error}") from error
        self._thread.start()

    def stop(self) -> None:
        """Stop listening, and wait until the thread has ended."""
        self._stop.set()
        if self._thread.is_alive():
            self._thread.join()

    def _listen(self) -> None:
        try:
            while not self._stop.is_set():
                if self._connection.can_read(0.1):
                    message = self._connection.read_response()
                    if _is_message(message, "pmessage", 4):
                        self._on_event(self._address, time.monotonic(), parse_event(message[2], message[3]))
        except (redis_errors.RedisError, OSError):
            self._on_event(
                self._address, time.monotonic(), Event("events-lost", "the Sentinel closed the connection", "", None)
            )
        finally:
            self._connection.disconnect()


class Fleet:
    """The clients of one deployment, by the address that Sentinel announces. Call ``close`` at the end."""

    def __init__(self, options: ConnectionOptions) -> None:
        self.options = options
        self._clients: dict[tuple[str, Address], Client] = {}
        self._listeners: list[Listener] = []
        self._resolved: dict[str, str] = {}
        self._pool = ThreadPoolExecutor(max_workers=16, thread_name_prefix="asks")

    def with_node_access(self, access: Access) -> Fleet:
        """A second fleet for the same deployment that logs in to the nodes with another ``Access``. It needs its own ``close``."""
        return Fleet(replace(self.options, node_access=access))

    def another(self) -> Fleet:
        """A second fleet with its own connections, for another thread. It shares the resolved names, and needs its own ``close``."""
        fleet = Fleet(self.options)
        fleet._resolved = self._resolved
        return fleet

    def sentinel(self, address: Address) -> Client:
        """The client of the Sentinel that is announced as ``address``."""
        return self._client("sentinel", address, self.options.sentinel_access)

    def node(self, address: Address) -> Client:
        """The client of the data node that is announced as ``address``."""
        return self._client("node", address, self.options.node_access)

    def lock(self, address: Address) -> Client:
        """A separate connection to a data node that only holds the lock.

        It carries no orders, so it is always closed normally (see ``Client._take_back``). The server therefore learns of its end,
        even after a network failure: the lock is gone as soon as the network works again.
        """
        return self._client("lock", address, self.options.node_access)

    def _client(self, kind: str, address: Address, access: Access) -> Client:
        if (kind, address) not in self._clients:
            endpoint = self.options.reachable(address)
            timeout_s = self.options.connect_timeout_s
            renamed = {} if kind == "sentinel" else self.options.renamed_commands
            self._clients[kind, address] = Client(
                address, lambda: open_connection(endpoint, access, timeout_s), timeout_s, access, renamed
            )
        return self._clients[kind, address]

    def listen(self, address: Address, on_event: Callable[[Address, float, Event], None]) -> None:
        """Pass every event of a Sentinel to ``on_event`` until the fleet is closed.

        Raises:
            LinkError: The Sentinel cannot be reached, or does not permit the subscription.
        """
        options = self.options
        connection = open_connection(options.reachable(address), options.sentinel_access, options.connect_timeout_s)
        listener = Listener(address, connection, on_event)
        listener.start()
        self._listeners.append(listener)

    def hear(self, address: Address, channel: str, seconds: float, is_enough: Callable[[str], bool]) -> None:
        """Pass every message on a channel of a node to ``is_enough``, until that returns true or the time is up.

        Raises:
            LinkError: The node cannot be reached, or does not permit the subscription.
        """
        options = self.options
        connection = open_connection(options.reachable(address), options.node_access, options.connect_timeout_s)
        deadline_s = time.monotonic() + seconds
        try:
            connection.connect()
            connection.send_command(options.renamed_commands.get("SUBSCRIBE", "SUBSCRIBE"), channel)
            connection.read_response()
            while (left_s := deadline_s - time.monotonic()) > 0:
                if connection.can_read(left_s):
                    message = connection.read_response()
                    if _is_message(message, "message", 3) and is_enough(message[2]):
                        return
        except (redis_errors.RedisError, OSError) as error:
            raise LinkError(str(address), f"it cannot be listened to: {error}") from error
        finally:
            connection.disconnect()

    def endpoint(self, address: Address) -> Address:
        """The IP address and port at which this host reaches a server. Two names of one server give the same result."""
        reached = self.options.reachable(address)
        return Address(self.resolve(reached.host), reached.port)

    def resolve(self, host: str) -> str:
        """The IP address of a host, as this host resolves it. If it cannot be resolved, the name itself in lower case."""
        if host not in self._resolved:
            try:
                self._resolved[host] = str(socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)[0][4][0])
            # An impossible host name, for example one with two dots in a row, raises UnicodeError (module encodings.idna).
            except (OSError, UnicodeError):
                self._resolved[host] = host.lower()
        return self._resolved[host]

    def gather(self, keys: Iterable[Key], ask: Callable[[Key], Value]) -> dict[Key, Value | LinkError | ReplyError]:
        """Ask several servers side by side. Return the answer or the error of each."""

        def attempt(key: Key) -> Value | LinkError | ReplyError:
            try:
                return ask(key)
            except (LinkError, ReplyError) as error:
                return error

        asked = list(keys)
        if len(asked) == 1:
            return {asked[0]: attempt(asked[0])}
        futures = {key: self._pool.submit(attempt, key) for key in asked}
        return {key: future.result() for key, future in futures.items()}

    def close_nodes(self) -> None:
        """Close the connections to data nodes, including the locks. The connections to Sentinels stay open."""
        for kind, address in list(self._clients):
            if kind != "sentinel":
                self._clients.pop((kind, address)).close()

    def close(self) -> None:
        """Close every connection and end every thread."""
        for listener in self._listeners:
            listener.stop()
        self._pool.shutdown(wait=True)
        for client in self._clients.values():
            client.close()
