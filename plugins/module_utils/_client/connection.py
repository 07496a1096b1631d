# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes the clients of Sentinels and nodes from the options. Only this module builds connections.

redis-py by itself repeats a command after a lost connection (ten times in 8.x). A lost reply would then send
``SENTINEL FAILOVER`` twice. So the retries of redis-py are off. ``ask`` sends commands that may be repeated, and ``order``
sends commands that may not. The protocol is always RESP2. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
import inspect
import socket
import ssl
import struct
import sys
import time
import traceback
from collections.abc import Hashable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Callable, TypeVar

from .._model.address import Address, parse_address
from .._model.errors import AuthError, LinkError, ReplyError, TlsError
from .._model.reply_forms import why_garbled
from .bounded_reads import with_bounded_reads
from .tls import refusal

try:
    import redis
    from redis import exceptions as redis_errors
    from redis.connection import Connection, SSLConnection

    REDIS_IMPORT_ERROR = None
except ImportError:
    REDIS_IMPORT_ERROR = traceback.format_exc()

MINIMUM_REDIS_PY = (3, 5)
"""Debian 11 ships 3.5.3. Older versions cannot send a user name."""
MINIMUM_SINCE_PYTHON_3_12 = (4, 3, 4)
"""redis-py 3.5 imports distutils, which Python 3.12 no longer has. This is the oldest version that is tested there."""
SHORTEST_WAIT_S = 0.001
"""How long a read waits at least, in seconds. So an answer that has arrived is read even if this host stood still until the time was up."""

Key = TypeVar("Key", bound=Hashable)
Value = TypeVar("Value")
Reply = Any
Receive = Callable[[], list[Reply]]


@dataclass(frozen=True)
class Tls:
    """How TLS connections are made. Paths are those of the host that runs the module."""

    validate_certs: bool = True
    ca_certs: str | None = None
    client_cert_file: str | None = None
    client_key_file: str | None = None


@dataclass(frozen=True)
class Access:
    """How to log in to one kind of server: to the Sentinels, or to the data nodes."""

    username: str | None = None
    password: str | None = field(default=None, repr=False)
    tls: Tls | None = None


@dataclass(frozen=True)
class ConnectionOptions:
    """Everything that is needed to reach a deployment.

    ``address_map`` maps a ``host:port`` or a ``host``, as Sentinel announces it, to the ``host:port`` or ``host`` that this host can reach.
    An IPv6 address has brackets, except for an announced one without a port.
    ``renamed_commands`` maps a command, in capitals, to its name on the nodes (``rename-command``).
    """

    sentinels: tuple[Address, ...]
    sentinel_access: Access = Access()
    node_access: Access = Access()
    connect_timeout_s: float = 3.0
    address_map: Mapping[str, str] = field(default_factory=dict)
    renamed_commands: Mapping[str, str] = field(default_factory=dict)

    def reachable(self, address: Address) -> Address:
        """The address at which this host reaches the server that Sentinel announces as ``address``."""
        reached = self.address_map.get(str(address), self.address_map.get(address.host))
        return address if reached is None else parse_address(reached, address.port)

    def reachable_host(self, host: str) -> str:
        """The host at which this host reaches the servers that Sentinel announces on ``host``."""
        reached = self.address_map.get(host)
        return host if reached is None else parse_address(reached, 1).host


def redis_py_to_install(python: tuple[int, ...] = sys.version_info[:2]) -> str:
    """The oldest version of redis-py that works with this version of Python, for example ``3.5``."""
    return ".".join(map(str, MINIMUM_REDIS_PY if python < (3, 12) else MINIMUM_SINCE_PYTHON_3_12))


def redis_py_version() -> tuple[int, ...]:
    """The version of redis-py. Parts that are not numbers are left out."""
    return tuple(int(part) for part in redis.__version__.split(".")[:3] if part.isdigit())


def open_connection(address: Address, access: Access, timeout_s: float) -> Any:
    """A redis-py connection that is not connected yet."""
    options: dict[str, Any] = {
        "host": address.host,
        "port": address.port,
        "username": access.username,
        "password": access.password,
        "socket_timeout": timeout_s,
        "socket_connect_timeout": timeout_s,
        "socket_keepalive": True,
        "decode_responses": True,
        "encoding_errors": "replace",
    }
    kind: Any = Connection
    if access.tls is not None:
        kind = SSLConnection
        options.update(
            ssl_cert_reqs="required" if access.tls.validate_certs else "none",
            ssl_check_hostname=access.tls.validate_certs,
            ssl_ca_certs=access.tls.ca_certs,
            ssl_certfile=access.tls.client_cert_file,
            ssl_keyfile=access.tls.client_key_file,
        )
    accepted = _accepted_options(kind)
    if "retry" in accepted:
        from redis.backoff import NoBackoff
        from redis.retry import Retry

        options["retry"] = Retry(NoBackoff(), 0)
    if "protocol" in accepted:
        options["protocol"] = 2
    if "driver_info" in accepted:
        options["driver_info"] = None
    elif "lib_name" in accepted:
        options.update(lib_name=None, lib_version=None)
    connection = with_bounded_reads(kind)(**options)
    if "driver_info" in accepted:
        # redis-py 7.2.0 to 7.4.0 take None for their default, and would send CLIENT SETINFO: one more round trip, and an entry in ACL LOG.
        connection.driver_info = None
    return connection


@functools.cache
def _accepted_options(kind: Any) -> set[str]:
    """The options that a connection class of redis-py accepts. The answer is cached, because finding it takes longer than connecting."""
    accepted: set[str] = set()
    for ancestor in kind.__mro__[:-1]:
        accepted.update(inspect.signature(ancestor.__init__).parameters)
    return accepted


def _causes(error: BaseException | None) -> Iterable[BaseException]:
    seen: set[int] = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def is_refused(error: LinkError) -> bool:
    """Whether nobody listens at the address: the process of the server has ended. A host that is gone, or stands still, does not answer at all."""
    return any(isinstance(cause, ConnectionRefusedError) for cause in _causes(error))


def _is_closed(causes: Iterable[BaseException]) -> bool:
    """Whether the server closed a connection that was open."""
    return any(
        isinstance(cause, (ConnectionResetError, BrokenPipeError)) or "closed by server" in str(cause)
        for cause in causes
    )


_PREFIXES = {
    "NoPermissionError": "NOPERM",
    "ReadOnlyError": "READONLY",
    "BusyLoadingError": "LOADING",
    "ExecAbortError": "EXECABORT",
    "MasterDownError": "MASTERDOWN",
    "AuthenticationError": "NOAUTH",
    "AuthenticationWrongNumberOfArgsError": "NOAUTH",
}


def _reply_error(address: Address, user: str, error: BaseException) -> ReplyError:
    """The error of a server as a ``ReplyError``.

    redis-py removes the first word of the errors that it knows; it is put back here. Servers before 7.2 do not name the user,
    so the name is filled in.
    """
    text = str(error).replace("this user has no permissions", f"user {user} has no permissions")
    first, _space, rest = text.partition(" ")
    prefix = _PREFIXES.get(type(error).__name__)
    if first.isupper() and first.isalpha() and len(first) > 2:
        return ReplyError(str(address), first, rest)
    return ReplyError(str(address), prefix or "ERR", text)


def raise_first_error(replies: Iterable[Reply]) -> None:
    """Raise the first reply that is an error of the server."""
    for reply in replies:
        if isinstance(reply, ReplyError):
            raise reply


def _executed(replies: list[Reply]) -> list[Reply]:
    """The results of a transaction, from the replies to its commands and to EXEC."""
    raise_first_error(replies)
    results: list[Reply] = replies[-1]
    return results


class Client:
    """One connection to one server. The first command opens it.

    Args:
        address: The name of the server in messages and results.
        open_connection: Makes a redis-py connection that is not connected yet.
        timeout_s: How long a connection, and then an answer, may take, in seconds. If a call gives a limit of its own, that holds for both together.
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
        """Whether a command can be sent without waiting for a connection."""
        return self._connection is not None and not self._unread

    def ask(self, *command: object, timeout_s: float | None = None) -> Reply:
        """Send a command that may arrive twice: a question, or a setting.

        If the server had closed the connection, the command is sent once more. Sentinel closes every connection of a node whose role it changes.

        Raises:
            LinkError: The server cannot be reached or does not answer in time.
            ReplyError: The server answers with an error.
        """
        return self.ask_many([command], timeout_s)[0]

    def ask_many(
        self, commands: list[tuple[object, ...]], timeout_s: float | None = None, keep_errors: bool = False
    ) -> list[Reply]:
        """Send several commands at once, as ``ask`` does. With ``keep_errors`` the replies contain the errors, and none is raised."""
        replies = self.send(commands, timeout_s, once=False)()
        if not keep_errors:
            raise_first_error(replies)
        return replies

    def send(self, commands: list[tuple[object, ...]], timeout_s: float | None, once: bool) -> Receive:
        """Send commands without waiting. Return the function that reads their replies, which may be errors of the server.

        Args:
            commands: The commands. They go out in one write.
            timeout_s: How long it may take from now until the last reply.
            once: Whether they are sent as by ``order``, and not as by ``ask``.

        Raises:
            LinkError: The server cannot be reached. The function raises it, too.
        """
        may_repeat = not once and self.is_connected
        deadline_s = self._deadline_s(timeout_s)
        try:
            receive = self._send(commands, deadline_s, once)
        except _ClosedError:
            if not may_repeat:
                raise
            return self._send(commands, deadline_s, once)

        def receive_or_repeat() -> list[Reply]:
            try:
                return receive()
            except _ClosedError:
                return self._exchange(commands, deadline_s, once)

        return receive_or_repeat if may_repeat else receive

    def order(self, *command: object, timeout_s: float | None = None) -> Reply:
        """Send a command that changes something. It is sent once and never repeated. It is not sent if connecting takes longer than ``timeout_s``.

        Raises:
            LinkError: The server cannot be reached or does not answer in time. ``sent`` tells whether it may have received the command.
            ReplyError: The server refused the command.
        """
        return self.order_many([command], timeout_s)[0]

    def order_many(self, commands: list[tuple[object, ...]], timeout_s: float | None = None) -> list[Reply]:
        """Send several commands at once, as ``order`` does: for example a change, and questions about its effect."""
        replies = self._exchange(commands, self._deadline_s(timeout_s))
        raise_first_error(replies)
        return replies

    def transact(self, *commands: tuple[object, ...], timeout_s: float | None = None) -> list[Reply]:
        """Run commands in one MULTI/EXEC, and return their replies. The transaction is sent once and never repeated.

        Raises:
            LinkError: The server cannot be reached or does not answer in time. ``sent`` tells whether it may have received the command.
            ReplyError: The first error of the server. If it refused a command inside MULTI, no command ran.
        """
        deadline_s = self._deadline_s(timeout_s)
        self._begin(deadline_s)
        results = _executed(self._exchange([*commands, ("EXEC",)], deadline_s))
        raise_first_error(results)
        return results

    def open_transaction(self) -> int:
        """Send MULTI ahead of time, so that ``commit`` takes one round trip. Nothing else may be sent in between; ``close`` ends the transaction.

        Returns:
            The id of the connection. Once the server has closed the connection of this id, a transaction that is held up can no longer run.

        Raises:
            LinkError, ReplyError: No transaction is open.
        """
        try:
            connection_id, _ok = self.ask_many([("CLIENT", "ID"), ("MULTI",)])
        except ReplyError:
            self.close()
            raise
        return int(connection_id)

    def commit(self, *commands: tuple[object, ...], timeout_s: float | None = None) -> Receive:
        """Send the commands of the open transaction, and EXEC. Return the function that reads their results, which may be errors of the server.

        Raises:
            LinkError: The server cannot be reached. The function raises it, too. It raises ``ReplyError`` if no command ran.
        """
        if not self.is_connected:
            # On a new connection the commands would run one by one.
            raise LinkError(str(self.address), "the connection of the transaction is closed", sent=False)
        receive = self.send([*commands, ("EXEC",)], timeout_s, once=True)
        return lambda: _executed(receive())

    def refusals(self, commands: Mapping[str, tuple[object, ...]]) -> dict[str, ReplyError]:
        """The commands that this server would refuse, by name: they are renamed, disabled, or not permitted to the collection's user.

        The commands are sent inside MULTI, where every version checks a command and does not run it. DISCARD then drops them.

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
        """Send MULTI alone, and wait for the reply. If it went out with the commands and were refused, they would run one by one."""
        raise_first_error(self._exchange([("MULTI",)], deadline_s))

    def set_name(self, name: str) -> None:
        """Name this connection in ``CLIENT LIST``. If this client has to reconnect, the new connection gets the same name."""
        self.ask("CLIENT", "SETNAME", name)
        self._name = name

    def close(self) -> None:
        """Close the connection. The next command opens a new one."""
        connection, self._connection, self._unread = self._connection, None, False
        self.connection_id = None
        if connection is not None:
            connection.disconnect()

    def _take_back(self) -> None:
        """Let the operating system drop everything that it has not delivered yet, when this connection is closed.

        Otherwise the system would deliver the command once the network works again: a failover that was given up minutes ago.
        The price is that the server may not learn that this connection has ended.
        """
        opened = getattr(self._connection, "_sock", None)
        if opened is not None:
            with contextlib.suppress(OSError):
                opened.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    def _deadline_s(self, timeout_s: float | None) -> float | None:
        return None if timeout_s is None else self._now_s() + timeout_s

    def _left_s(self, deadline_s: float | None) -> float:
        """How long to wait until the deadline, in seconds. Without a deadline, as long as any connection or answer may take."""
        return self._timeout_s if deadline_s is None else max(SHORTEST_WAIT_S, deadline_s - self._now_s())

    def _connect(self, deadline_s: float | None) -> Any:
        if self._connection is not None:
            return self._connection
        connection = self._open_connection()
        # ``socket_timeout`` is the limit of the login and, in older versions of redis-py, of the TLS handshake.
        connection.socket_connect_timeout = connection.socket_timeout = min(self._left_s(deadline_s), self._timeout_s)
        try:
            connection.connect()
            if self._name is not None:
                connection.send_command(*self._as_called(("CLIENT", "SETNAME", self._name)))
                connection.read_response()
        except (redis_errors.RedisError, OSError) as error:
            connection.disconnect()
            raise self._link_error(error, sent=False) from error
        self._connection = connection
        # The server has already answered the login, or the command that names the connection.
        self._answered = self._access.password is not None or self._name is not None
        if deadline_s is not None and self._now_s() > deadline_s:
            # The connection stays open for the next command.
            raise LinkError(str(self.address), "no connection in time", sent=False)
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
            called = [self._as_called(command) for command in commands]
            connection.send_packed_command(connection.pack_commands(called), check_health=False)
        except (redis_errors.RedisError, OSError) as error:
            raise self._broken(error, once) from error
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
            raise self._broken(error, once) from error
        self._unread = False
        return replies

    def _broken(self, error: BaseException, once: bool) -> LinkError:
        """Close a connection that has failed after something may have been sent. Return the error to raise."""
        if once:
            self._take_back()
        self.close()
        return self._link_error(error, sent=True)

    def _as_called(self, command: tuple[object, ...]) -> tuple[object, ...]:
        """The command with the name that this server uses for it."""
        return (self._renamed.get(str(command[0]).upper(), command[0]), *command[1:])

    def _read(self, connection: Any) -> Reply:
        try:
            reply = connection.read_response()
        except (redis_errors.ResponseError, redis_errors.AuthenticationError) as error:
            refused = _reply_error(self.address, self._user, error)
            if refused.prefix == "NOAUTH":
                raise redis_errors.AuthenticationError(refused.message) from error
            if refused.prefix == "DENIED" and "protected mode" in refused.message:
                # The server closes the connection next, and that error would hide the cause.
                raise redis_errors.AuthenticationError("it is in protected mode") from error
            return refused
        if isinstance(reply, list):
            return [
                _reply_error(self.address, self._user, item) if isinstance(item, Exception) else item for item in reply
            ]
        return reply

    def _link_error(self, error: BaseException, sent: bool) -> LinkError:
        name = str(self.address)
        causes = list(_causes(error))
        # Once the server has answered, the handshake is over. A TLS error then only means that the connection ended.
        handshake = self._access.tls is not None and not (sent and self._answered)
        known = (
            _login_error(name, causes, self._access)
            or (_handshake_error(name, causes) if handshake else None)
            or _network_error(name, causes, sent)
        )
        if known is not None:
            return known
        said = next((cause.strerror for cause in causes if isinstance(cause, OSError) and cause.strerror), str(error))
        if not self._answered and _is_closed(causes):
            if handshake:
                return TlsError(name, f"the TLS handshake failed: {refusal(error)}", sent)
            said = f"it closes the connection without an answer ({said}); if it speaks TLS only, set tls"
        return (_ClosedError if sent else LinkError)(name, said, sent)


def _login_error(name: str, causes: Iterable[BaseException], access: Access) -> LinkError | None:
    """The error for a server that refuses the login or takes no more connections. ``None`` if the cause is another one."""
    if any("max number of clients" in str(cause) for cause in causes):
        return _FullError(name, "it has as many connections as its maxclients allows", sent=False)
    for cause in causes:
        if isinstance(cause, (redis_errors.AuthenticationError, redis_errors.ResponseError)):
            return AuthError(name, f"it refuses the login: {str(cause).rstrip('.')}{_stray_blanks(access)}", sent=False)
    return None


def _stray_blanks(access: Access) -> str:
    """What to add to a refused login if a file or a paste has left blanks around the user or the password. They may belong to it, so they are sent."""
    for what, text in (("password", access.password), ("user name", access.username)):
        if text and text != text.strip():
            blank = "a line break" if text != text.strip("\r\n") else "a blank"
            return f" (the {what} that was given begins or ends with {blank}; take it out, for example with the filter trim)"
    return ""


def _handshake_error(name: str, causes: Iterable[BaseException]) -> LinkError | None:
    for cause in causes:
        if isinstance(cause, ssl.SSLError) and not isinstance(cause, TimeoutError):
            return TlsError(name, f"the TLS handshake failed: {refusal(cause)}", sent=False)
    return None


def _network_error(name: str, causes: Iterable[BaseException], sent: bool) -> LinkError | None:
    if any(isinstance(cause, (redis_errors.TimeoutError, socket.timeout)) for cause in causes):
        return LinkError(name, "it does not answer in time" if sent else "no connection in time", sent)
    for cause in causes:
        if isinstance(cause, socket.gaierror):
            return LinkError(name, f"the name cannot be resolved: {cause.strerror}", sent=False)
    return None


class _ClosedError(LinkError):
    """The server closed a connection that was open."""


class _FullError(LinkError):
    """The server has reached its ``maxclients``. It closes a further connection without reading what was sent."""

    code = "clients"
