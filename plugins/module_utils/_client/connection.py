# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One connection to a Sentinel or a node.

``query`` sends commands that may be repeated, and ``execute_once`` sends commands that may not.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
import re
import socket
import ssl
import struct
import time
from collections.abc import Hashable, Iterable, Mapping
from typing import Any, Callable, TypeVar

from .._model.address import Address
from .._model.errors import LinkError, ReplyError
from .._model.reply_forms import why_garbled
from .._model.snapshot import Expiry, is_loopback
from .certificate import parse_expiry
from .error_translation import ClosedError, link_error, reply_error
from .options import Access
from .redis_py import connect

# redis_py.py reports a missing redis-py, before any connection is made.
with contextlib.suppress(ImportError):
    from redis import exceptions as redis_errors

SHORTEST_WAIT_S = 0.001
"""The minimum timeout of a read, so that a reply that has arrived is read even if this host stalled too long."""

KILL_CLIENTS = (("CLIENT", "KILL", "TYPE", "normal"), ("CLIENT", "KILL", "TYPE", "pubsub"))
"""The commands by which Sentinel disconnects the clients of a node.

They spare the sender and the links of replication.
"""

NO_FILE = "without a config file"
"""Part of the error that ``CONFIG REWRITE`` returns on a server without a configuration file."""

Key = TypeVar("Key", bound=Hashable)
Value = TypeVar("Value")
Reply = Any
Receive = Callable[[], list[Reply]]


def as_pattern(master_name: str) -> str:
    """Escape the glob characters in a master name, so that ``SENTINEL RESET`` matches only that master."""
    return re.sub(r"([*?\[\]\\])", r"\\\1", master_name)


def raise_first_error(replies: Iterable[Reply]) -> None:
    """Raise the first reply that is an error of the server."""
    for reply in replies:
        if isinstance(reply, ReplyError):
            raise reply


def _exec_results(replies: list[Reply]) -> list[Reply]:
    """Return the reply to EXEC, the last of ``replies``.

    Raise ``ReplyError`` if it or a queued command was rejected.
    """
    raise_first_error(replies)
    results: list[Reply] = replies[-1]
    return results


class Client:
    """One connection to one server. The first command opens it.

    Args:
        address: The name of the server in messages and results.
        open_connection: Makes a redis-py connection that is not connected yet.
        timeout_s: How long a connection, and then an answer, may take, in seconds. If a call gives a limit of its own,
            that holds for both together.
        access: How the connection logs in. Here it only serves the texts of errors.
        renamed: The server's name of each renamed command, by the usual name in capitals.
        now_s: The clock that measures how long a command takes, in seconds.
    """

    def __init__(
        self,
        address: Address,
        open_connection: Callable[[], Any],
        timeout_s: float,
        access: Access | None = None,
        renamed: Mapping[str, str] | None = None,
        now_s: Callable[[], float] = time.monotonic,
    ) -> None:
        self.address = address
        self._now_s = now_s
        self._open_connection = open_connection
        self._timeout_s = timeout_s
        self._access = access or Access()
        self._renamed = renamed or {}
        self._user = self._access.username or "default"
        self._connection: Any = None
        self._answered = False
        self._unread = False
        self.connection_id: int | None = None
        """The server's id of the open connection, if a caller has asked for it and noted it here."""
        self._name: str | None = None

    @property
    def is_connected(self) -> bool:
        """Return whether a command can be sent without waiting for a connection."""
        return self._connection is not None and not self._unread

    @property
    def certificate(self) -> Expiry | None:
        """Return the expiry of the server's TLS certificate, or ``None`` if there is no open TLS connection."""
        opened = getattr(self._connection, "_sock", None)
        der = opened.getpeercert(binary_form=True) if isinstance(opened, ssl.SSLSocket) else None
        return parse_expiry(der, time.time()) if der else None

    @property
    def is_local(self) -> bool:
        """Return whether the connected server is on the host that runs this module."""
        opened = getattr(self._connection, "_sock", None)
        with contextlib.suppress(OSError):
            if isinstance(opened, socket.socket):
                peer = opened.getpeername()[0]
                return is_loopback(peer) or bool(peer == opened.getsockname()[0])
        return False

    def query(self, *command: object, timeout_s: float | None = None) -> Reply:
        """Send an idempotent command, such as ``INFO`` or ``CONFIG SET``, and return its reply.

        If the server had closed the connection, the command is sent once more. Sentinel closes every connection of a
        node whose role it changes.

        Raises:
            LinkError: The server cannot be reached or does not answer in time.
            ReplyError: The server answers with an error.
        """
        return self.query_many([command], timeout_s)[0]

    def query_many(
        self, commands: list[tuple[object, ...]], timeout_s: float | None = None, keep_errors: bool = False
    ) -> list[Reply]:
        """Send idempotent commands in one pipeline, and return their replies. Retry once on a closed connection.

        With ``keep_errors``, error replies are returned in the list instead of being raised.
        """
        replies = self.send(commands, timeout_s, once=False)()
        if not keep_errors:
            raise_first_error(replies)
        return replies

    def send(self, commands: list[tuple[object, ...]], timeout_s: float | None, once: bool) -> Receive:
        """Send commands without waiting.

        Return the function that reads their replies, which may be errors of the server.

        Args:
            commands: The commands. They go out in one write.
            timeout_s: How long it may take from now until the last reply.
            once: Never send them again, even if the server has closed the connection.

        Raises:
            LinkError: The server cannot be reached. The returned function can raise this too.
        """
        may_repeat = not once and self.is_connected
        deadline_s = self._deadline_s(timeout_s)
        try:
            receive = self._send(commands, deadline_s, once)
        except ClosedError:
            if not may_repeat:
                raise
            return self._send(commands, deadline_s, once)

        def receive_or_repeat() -> list[Reply]:
            try:
                return receive()
            except ClosedError:
                return self._exchange(commands, deadline_s, once)

        return receive_or_repeat if may_repeat else receive

    def execute_once(self, *command: object, timeout_s: float | None = None) -> Reply:
        """Send a command that must not run twice, and return its reply.

        It is never retried, and is not sent at all if connecting takes longer than ``timeout_s``.

        Raises:
            LinkError: The server cannot be reached or does not answer in time. ``sent`` tells whether it may have
                received the command.
            ReplyError: The server refused the command.
        """
        return self.execute_many_once([command], timeout_s)[0]

    def execute_many_once(self, commands: list[tuple[object, ...]], timeout_s: float | None = None) -> list[Reply]:
        """Send commands in one pipeline that is never retried, and return their replies. Raise the first error.

        A typical use is a change followed by queries about its effect.
        """
        replies = self._exchange(commands, self._deadline_s(timeout_s))
        raise_first_error(replies)
        return replies

    def transact(self, *commands: tuple[object, ...], timeout_s: float | None = None) -> list[Reply]:
        """Run commands in one MULTI/EXEC, and return their replies. The transaction is sent once and never repeated.

        Raises:
            LinkError: The server cannot be reached or does not answer in time. ``sent`` tells whether it may have
                received the command.
            ReplyError: The first error of the server. If it refused a command inside MULTI, no command ran.
        """
        deadline_s = self._deadline_s(timeout_s)
        self._begin(deadline_s)
        results = _exec_results(self._exchange([*commands, ("EXEC",)], deadline_s))
        raise_first_error(results)
        return results

    def open_transaction(self) -> int:
        """Send MULTI ahead of time, so that ``commit`` takes one round trip.

        Nothing else may be sent in between; ``close`` ends the transaction.

        Returns:
            The id of the connection. Once the server has closed the connection of this id, a transaction that is held
            up can no longer run.

        Raises:
            ServerError: No transaction is open.
        """
        try:
            connection_id, _ok = self.query_many([("CLIENT", "ID"), ("MULTI",)])
        except ReplyError:
            self.close()
            raise
        return int(connection_id)

    def commit(self, *commands: tuple[object, ...], timeout_s: float | None = None) -> Receive:
        """Send the commands of the open transaction, and EXEC.

        Return the function that reads their results, which may be errors of the server.

        Raises:
            LinkError: The server cannot be reached. The returned function can raise this too, and raises ``ReplyError``
                if no command ran.
        """
        if not self.is_connected:
            # On a new connection the commands would run one by one.
            raise LinkError(str(self.address), "the connection closed after MULTI, so EXEC was not sent", sent=False)
        receive = self.send([*commands, ("EXEC",)], timeout_s, once=True)
        return lambda: _exec_results(receive())

    def refusals(self, commands: Mapping[str, tuple[object, ...]]) -> dict[str, ReplyError]:
        """Test which commands the server would reject, and return their errors under the keys of ``commands``.

        A command is rejected if it is renamed, disabled, or not permitted to the collection's user.

        The commands are sent inside MULTI, where every version checks a command and does not run it. DISCARD then drops
        them.

        Raises:
            LinkError: The server cannot be asked.
        """
        try:
            self._begin(None)
        except ReplyError as refused:
            return {"MULTI": refused}
        replies = self._exchange([*commands.values(), ("DISCARD",)], None)
        found = {name: reply for name, reply in zip([*commands, "DISCARD"], replies) if isinstance(reply, ReplyError)}
        if "DISCARD" in found:
            # Only the end of the connection can end this MULTI.
            self.close()
        self._begin(None)
        (executed,) = self._exchange([("EXEC",)], None)
        if isinstance(executed, ReplyError):
            found["EXEC"] = executed
            self.close()
        return found

    def _begin(self, deadline_s: float | None) -> None:
        """Send MULTI alone, and wait for the reply.

        If it went out with the commands and were refused, they would run one by one.
        """
        raise_first_error(self._exchange([("MULTI",)], deadline_s))

    def set_name(self, name: str) -> None:
        """Name this connection in ``CLIENT LIST``.

        If this client has to reconnect, the new connection gets the same name.
        """
        self.query("CLIENT", "SETNAME", name)
        self._name = name

    def wait_until_closed(self, timeout_s: float) -> None:
        """Return as soon as the server closes this open and idle connection, or after ``timeout_s``."""
        with contextlib.suppress(redis_errors.RedisError, OSError):
            self._connection.can_read(timeout_s)

    def close(self) -> None:
        """Close the connection. The next command opens a new one."""
        connection, self._connection, self._unread = self._connection, None, False
        self.connection_id = None
        if connection is not None:
            connection.disconnect()

    def _discard_unsent_on_close(self) -> None:
        """Set ``SO_LINGER`` to 0, so that closing the socket discards data that has not been delivered yet.

        Otherwise the kernel would deliver the command once the network recovers, and could start a failover that we
        gave up minutes ago. The price is that the server may not learn that this connection has ended.
        """
        opened = getattr(self._connection, "_sock", None)
        if opened is not None:
            with contextlib.suppress(OSError):
                opened.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    def _deadline_s(self, timeout_s: float | None) -> float | None:
        return None if timeout_s is None else self._now_s() + timeout_s

    def _left_s(self, deadline_s: float | None) -> float:
        """Return the seconds left until the deadline, or the client's default timeout if there is no deadline."""
        return self._timeout_s if deadline_s is None else max(SHORTEST_WAIT_S, deadline_s - self._now_s())

    def _connect(self, deadline_s: float | None) -> Any:
        if self._connection is not None:
            return self._connection
        connection = self._open_connection()
        # ``socket_timeout`` is the limit of the login and, in older versions of redis-py, of the TLS handshake.
        connection.socket_connect_timeout = connection.socket_timeout = min(self._left_s(deadline_s), self._timeout_s)
        try:
            connect(connection)
            if self._name is not None:
                connection.send_command(*self._apply_rename(("CLIENT", "SETNAME", self._name)))
                connection.read_response()
        except (redis_errors.RedisError, OSError) as error:
            connection.disconnect()
            raise self._link_error(error, sent=False) from error
        self._connection = connection
        # The server has already answered the login, or the command that names the connection.
        self._answered = self._access.password is not None or self._name is not None
        if deadline_s is not None and self._now_s() > deadline_s:
            # The connection stays open for the next command.
            raise LinkError(str(self.address), "the connection timed out", sent=False)
        return connection

    def _exchange(self, commands: list[tuple[object, ...]], deadline_s: float | None, once: bool = True) -> list[Reply]:
        return self._send(commands, deadline_s, once)()

    def _send(self, commands: list[tuple[object, ...]], deadline_s: float | None, once: bool) -> Receive:
        if self._unread:
            # The replies that nobody has read would be taken for the replies to these commands.
            self.close()
        connection = self._connect(deadline_s)
        if deadline_s is None:
            deadline_s = self._now_s() + self._timeout_s
        try:
            called = [self._apply_rename(command) for command in commands]
            connection.send_packed_command(connection.pack_commands(called), check_health=False)
        except (redis_errors.RedisError, OSError) as error:
            raise self._close_after_error(error, once) from error
        self._unread = True
        return functools.partial(self._receive, connection, commands, deadline_s, once)

    def _receive(
        self, connection: Any, commands: list[tuple[object, ...]], deadline_s: float, once: bool
    ) -> list[Reply]:
        replies = []
        try:
            for command in commands:
                if not connection.can_read(self._left_s(deadline_s)):
                    raise redis_errors.TimeoutError(f"no answer to {command[0]} in time")
                # The rest of a long answer may come later. redis-py waits for it as long as the socket does.
                connection._sock.settimeout(self._left_s(deadline_s))
                replies.append(self._read(connection))
                if garbled := why_garbled(command, replies[-1]):
                    raise redis_errors.InvalidResponse(garbled)
                self._answered = True
        except (redis_errors.RedisError, OSError) as error:
            raise self._close_after_error(error, once) from error
        self._unread = False
        return replies

    def _close_after_error(self, error: BaseException, once: bool) -> LinkError:
        """Close the connection after ``error``, and return a ``LinkError`` saying that the command may have run.

        ``once`` marks a command that must not be repeated. Its undelivered bytes are discarded, so that it cannot reach
        the server later.
        """
        if once:
            self._discard_unsent_on_close()
        self.close()
        return self._link_error(error, sent=True)

    def _apply_rename(self, command: tuple[object, ...]) -> tuple[object, ...]:
        """Return the command with its name replaced as the option ``renamed_commands`` says."""
        return (self._renamed.get(str(command[0]).upper(), command[0]), *command[1:])

    def _read(self, connection: Any) -> Reply:
        try:
            reply = connection.read_response()
        except (redis_errors.ResponseError, redis_errors.AuthenticationError) as error:
            refused = reply_error(self.address, self._user, error)
            if refused.prefix == "NOAUTH":
                raise redis_errors.AuthenticationError(refused.message) from error
            if refused.prefix == "DENIED" and "protected mode" in refused.message:
                # The server closes the connection next, and that error would hide the cause.
                raise redis_errors.AuthenticationError("it is in protected mode") from error
            return refused
        if isinstance(reply, list):
            return [
                reply_error(self.address, self._user, item) if isinstance(item, Exception) else item for item in reply
            ]
        return reply

    def _link_error(self, error: BaseException, sent: bool) -> LinkError:
        return link_error(self.address, self._access, error, sent, self._answered)
