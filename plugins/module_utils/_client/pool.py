# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The connections of one deployment.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
import socket
import time
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Callable, Generic

from .._model.address import Address
from .._model.errors import LinkError, ServerError
from .._model.replies import Event
from .connection import Client, Key, Receive, Reply, Value, raise_first_error
from .listener import Listener, is_message
from .options import Access, ConnectionOptions
from .redis_py import open_connection

# redis_py.py reports a missing redis-py, before any pool is made.
with contextlib.suppress(ImportError):
    from redis import exceptions as redis_errors


@dataclass(frozen=True)
class Message(Generic[Value]):
    """Commands for one server that go out in one write.

    Attributes:
        client: The connection.
        commands: The commands.
        parse: Makes the answer from their replies.
        timeout_s: How long the replies may take.
        once: Whether the commands must never be repeated (``Client.execute_once``).
    """

    client: Client
    commands: list[tuple[object, ...]]
    parse: Callable[[list[Reply]], Value]
    timeout_s: float
    once: bool = False

    def send(self) -> Receive:
        return self.client.send(self.commands, self.timeout_s, self.once)

    def answer(self, receive: Receive) -> Value:
        replies = receive()
        raise_first_error(replies)
        return self.parse(replies)


def _attempt(ask: Callable[[Key], Value], key: Key) -> Value | ServerError:
    try:
        return ask(key)
    except ServerError as error:
        return error


class ConnectionPool:
    """The clients of one deployment, by the address that Sentinel announces. Call ``close`` at the end."""

    def __init__(self, options: ConnectionOptions) -> None:
        self.options = options
        self._clients: dict[tuple[str, Address], Client] = {}
        self._listeners: list[Listener] = []
        self._resolved: dict[str, tuple[str, ...]] = {}
        self.loopbacks: dict[Address, Address] = {}
        """Where each loopback address leads that a server has named. ``loopback.py`` fills it."""
        self._pool = ThreadPoolExecutor(max_workers=16, thread_name_prefix="asks")

    def with_node_access(self, access: Access) -> ConnectionPool:
        """Return a second pool for the same deployment that connects to the data nodes with the login in ``access``.

        The caller must close the new pool separately.
        """
        pool = ConnectionPool(replace(self.options, node_access=access))
        pool.loopbacks = self.loopbacks
        return pool

    def another(self) -> ConnectionPool:
        """Return a second pool with its own connections, for another thread.

        It shares the resolved names, and needs its own ``close``.
        """
        pool = ConnectionPool(self.options)
        pool._resolved, pool.loopbacks = self._resolved, self.loopbacks
        return pool

    def sentinel(self, address: Address) -> Client:
        """Return the client of the Sentinel that is announced as ``address``."""
        return self._client("sentinel", address, self.options.sentinel_access)

    def node(self, address: Address) -> Client:
        """Return the client of the data node that is announced as ``address``."""
        return self._client("node", address, self.options.node_access)

    def lock(self, address: Address) -> Client:
        """Return a separate connection to a node, used only to hold the lock against concurrent runs.

        It sends no commands that change the node, so it is always closed normally (see
        ``Client._discard_unsent_on_close``). Even after a network failure the server learns of the close, which frees
        the lock as soon as the network recovers.
        """
        return self._client("lock", address, self.options.node_access)

    def spare(self, address: Address) -> Client:
        """Return a second connection to a data node.

        A transaction can stay open on it while other commands go over the first.
        """
        return self._client("spare", address, self.options.node_access)

    def before_login(self, address: Address, timeout_s: float) -> tuple[Client, list[tuple[object, ...]]]:
        """Return a new client of a data node, which the caller must close, and the command with which it logs in.

        Sending that in one write with the first commands saves a round trip.
        """
        access, endpoint = self.options.node_access, self.reachable(address)
        opener = functools.partial(open_connection, endpoint, Access(tls=access.tls), timeout_s)
        login = ("AUTH", *filter(None, [access.username]), access.password or "")
        client = Client(address, opener, timeout_s, access, self.options.renamed_commands)
        return client, [login] if access.username or access.password else []

    def _client(self, kind: str, address: Address, access: Access) -> Client:
        if (kind, address) not in self._clients:
            endpoint = self.reachable(address)
            timeout_s = self.options.connect_timeout_s
            renamed = {} if kind == "sentinel" else self.options.renamed_commands
            self._clients[kind, address] = Client(
                address, lambda: open_connection(endpoint, access, timeout_s), timeout_s, access, renamed
            )
        return self._clients[kind, address]

    def listen(self, address: Address, on_event: Callable[[Address, float, Event], None]) -> None:
        """Pass every event of a Sentinel to ``on_event`` until the pool is closed.

        Raises:
            LinkError: The Sentinel cannot be reached, or does not permit the subscription.
        """
        options = self.options
        connection = open_connection(self.reachable(address), options.sentinel_access, options.connect_timeout_s)
        listener = Listener(address, connection, on_event)
        listener.start()
        self._listeners.append(listener)

    def hold_events(self) -> None:
        """Suspend the Sentinel event threads until ``release_events``, so that they use no CPU in the write pause."""
        for listener in self._listeners:
            listener.hold()

    def release_events(self) -> None:
        """Let the threads that ``hold_events`` has suspended go on."""
        for listener in self._listeners:
            listener.release()

    def read_events(self, address: Address, timeout_s: float) -> bool:
        """Wait in the calling thread for a Sentinel's events, and pass them to the callback given to ``listen``.

        Return ``False`` at once unless ``hold_events`` has suspended that Sentinel's listener thread.
        """
        return any(listener.read(timeout_s) for listener in self._listeners if listener.address == address)

    def hear(self, address: Address, channel: str, seconds: float, is_enough: Callable[[str], bool]) -> None:
        """Subscribe to a node's channel, and pass each message to ``is_enough`` until it returns true or time is up.

        Raises:
            LinkError: The node cannot be reached, or does not permit the subscription.
        """
        options = self.options
        connection = open_connection(self.reachable(address), options.node_access, options.connect_timeout_s)
        deadline_s = time.monotonic() + seconds
        try:
            connection.connect()
            connection.send_command(options.renamed_commands.get("SUBSCRIBE", "SUBSCRIBE"), channel)
            connection.read_response()
            while (left_s := deadline_s - time.monotonic()) > 0:
                if connection.can_read(left_s):
                    message = connection.read_response()
                    if is_message(message, "message", 3) and is_enough(message[2]):
                        return
        except (redis_errors.RedisError, OSError) as error:
            raise LinkError(str(address), f"subscribing to it failed: {error}") from error
        finally:
            connection.disconnect()

    def reachable(self, address: Address) -> Address:
        """Translate an address that a server announces to the one to connect to."""
        return self.options.reachable(self.loopbacks.get(address, address))

    def endpoint(self, address: Address) -> Address:
        """Return the IP address and port at which this host reaches a server.

        Two names of one server give the same result.
        """
        reached = self.reachable(address)
        return Address(self.resolve(reached.host), reached.port)

    def endpoints(self, address: Address) -> list[Address]:
        """Return all IP addresses of a server, each with its port, after applying ``address_map``."""
        reached = self.reachable(address)
        return [Address(ip, reached.port) for ip in self.ip_addresses(reached.host)]

    def resolve(self, host: str) -> str:
        """Return a host's first IP address, or its name in lower case if it cannot be resolved."""
        return self.ip_addresses(host)[0]

    def ip_addresses(self, host: str) -> tuple[str, ...]:
        """Return all IP addresses of a host, or just its name in lower case if it cannot be resolved."""
        if host not in self._resolved:
            try:
                found = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
                self._resolved[host] = tuple(dict.fromkeys(str(row[4][0]) for row in found))
            # An impossible host name, for example one with two dots in a row, raises UnicodeError (module
            # encodings.idna).
            except (OSError, UnicodeError):
                self._resolved[host] = (host.lower(),)
        return self._resolved[host]

    def gather(self, keys: Iterable[Key], ask: Callable[[Key], Value]) -> dict[Key, Value | ServerError]:
        """Call ``ask`` for all keys in parallel. Map each key to the return value, or to the ``ServerError`` raised."""
        asked = list(keys)
        if len(asked) == 1:
            return {asked[0]: _attempt(ask, asked[0])}
        futures = {key: self._pool.submit(_attempt, ask, key) for key in asked}
        return {key: future.result() for key, future in futures.items()}

    def exchange(self, messages: Mapping[Key, Message[Value]]) -> dict[Key, Value | ServerError]:
        """Send each message's commands to its server, in the given order, and only then read all the replies.

        Return the parsed reply or the ``ServerError`` under each message's key.

        This takes one round trip and no thread. Only servers without an open connection are queried in threads, because
        connecting blocks.
        """
        sent = {
            key: _attempt(Message.send, message) for key, message in messages.items() if message.client.is_connected
        }
        others = [key for key in messages if key not in sent]
        answers = self.gather(others, lambda key: messages[key].answer(messages[key].send()))
        answers.update({key: outcome for key, outcome in sent.items() if isinstance(outcome, ServerError)})
        waiting = {key: outcome for key, outcome in sent.items() if callable(outcome)}
        answers.update(self._read_each(waiting, lambda key: messages[key].answer(waiting[key])))
        return {key: answers[key] for key in messages}

    def _read_each(self, keys: Iterable[Key], read: Callable[[Key], Value]) -> dict[Key, Value | ServerError]:
        """Call ``read`` for each key in turn. Map each key to the return value, or to the ``ServerError`` raised.

        Timeouts count from when the commands were sent, so two unresponsive servers take no longer than one.
        """
        return {key: _attempt(read, key) for key in keys}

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
