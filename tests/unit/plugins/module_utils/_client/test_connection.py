# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clients against a small server on loopback. A test makes the server close, hang, refuse, or speak another protocol."""

from __future__ import annotations

import contextlib
import errno
import importlib.util
import os
import select
import socket
import ssl
import struct
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client import redis_py
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.connection import Client
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.tls import Tls, unusable_file
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import (
    AuthError,
    ErrorKind,
    LinkError,
    RefusedError,
    ReplyError,
    TlsError,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Event

from lab.servers.certificates import make_certificates

CLOSE = "close"
HANG = "hang"
OPEN = Access()


class Server:
    """A server that keeps the commands that it gets, and answers each with the next entry of a script.

    An answer is raw bytes, ``CLOSE`` or ``HANG``. The script may also be a function that makes the answer from the command.
    """

    def __init__(self, script: list[Any] | Callable[[list[str]], Any]) -> None:
        self.commands: list[list[str]] = []
        self.connections = 0
        self._script = script
        self._open: list[socket.socket] = []
        self._socket = socket.create_server(("127.0.0.1", 0))
        self.address = Address(*self._socket.getsockname())
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._socket.shutdown(socket.SHUT_RDWR)
        self._socket.close()
        self._thread.join(5)
        for connection in self._open:
            connection.close()

    def _serve(self) -> None:
        while True:
            try:
                connection, _peer = self._socket.accept()
            except OSError:
                return
            self.connections += 1
            self._open.append(connection)
            self._talk(connection)

    def _talk(self, connection: socket.socket) -> None:
        # The server talks to one connection at a time. When this one hangs or closes, the next has its turn.
        stream = connection.makefile("rb")
        while True:
            try:
                count = stream.readline()
                if not count:
                    return
                if not count.startswith(b"*"):
                    connection.close()
                    return
                words = [stream.read(int(stream.readline()[1:]) + 2)[:-2].decode() for _word in range(int(count[1:]))]
            except (OSError, ValueError):
                return
            self.commands.append(words)
            answer = self._script(words) if callable(self._script) else self._script.pop(0)
            if answer == HANG:
                return
            if answer == CLOSE:
                connection.shutdown(socket.SHUT_RDWR)
                return
            connection.sendall(answer)


@contextmanager
def serving(*script: Any, answer: Callable[[list[str]], Any] | None = None) -> Iterator[Server]:
    server = Server(answer or list(script))
    try:
        yield server
    finally:
        server.stop()


def said(*words: str) -> bytes:
    """A list of words, as a server sends it."""
    return f"*{len(words)}\r\n".encode() + b"".join(f"${len(word)}\r\n{word}\r\n".encode() for word in words)


@contextmanager
def client(address: Address, access: Access = OPEN, timeout_s: float = 2.0) -> Iterator[Client]:
    pool = ConnectionPool(ConnectionOptions((address,), node_access=access, connect_timeout_s=timeout_s))
    try:
        yield pool.node(address)
    finally:
        pool.close()


# ---- sent once, sent twice -----------------------------------------------------------------------------------------


@pytest.mark.parametrize("code", [errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.ENETUNREACH])
@pytest.mark.parametrize(("has_ipv4", "kind"), [(True, ErrorKind.REFUSED), (False, ErrorKind.OTHER)])
def test_unusable_ipv6_address_does_not_mask_ipv4_connection_refused(monkeypatch, code, has_ipv4, kind) -> None:
    class WithoutIpv6(socket.socket):
        def __init__(self, family: int = socket.AF_INET, *more: Any) -> None:
            if family == socket.AF_INET6:
                raise OSError(code, os.strerror(code))
            super().__init__(family, *more)

    def look_up(_host: str, port: int, family: int = 0, *_more: Any, **_options: Any) -> list[Any]:
        known = [*[(socket.AF_INET, "127.0.0.1")] * has_ipv4, (socket.AF_INET6, "::1")]
        return [(it, socket.SOCK_STREAM, 0, "", (ip, port)) for it, ip in known if family in (0, it)]

    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        monkeypatch.setattr(socket, "socket", WithoutIpv6)
        monkeypatch.setattr(socket, "getaddrinfo", look_up)
        with client(Address("localhost", closed.getsockname()[1])) as it, pytest.raises(LinkError) as caught:
            it.query("PING")
    kind = ErrorKind.NO_ROUTE if code == errno.ENETUNREACH and not has_ipv4 else kind
    assert (caught.value.kind, os.strerror(code) in caught.value.message) == (kind, not has_ipv4)


def test_client_decodes_replies_on_one_connection_without_handshake_commands() -> None:
    with (
        serving(b"+PONG\r\n", b"$2\r\nhi\r\n", b":7\r\n", b"*2\r\n$1\r\na\r\n*-1\r\n") as server,
        client(server.address) as it,
    ):
        assert it.query("PING") == "PONG"
        assert it.query("GET", "k") == "hi"
        assert it.execute_once("INCR", "k") == 7
        assert it.query("X") == ["a", None]
        assert server.connections == 1
        assert server.commands == [["PING"], ["GET", "k"], ["INCR", "k"], ["X"]], "and nothing else, no HELLO, no name"


def test_mutating_command_is_not_resent_when_reused_connection_closes() -> None:
    with serving(b"+PONG\r\n", CLOSE, b"+OK\r\n") as server, client(server.address) as it:
        it.query("PING")
        with pytest.raises(LinkError) as caught:
            it.execute_once("SENTINEL", "FAILOVER", "mymaster")
        assert caught.value.sent
        assert server.commands.count(["SENTINEL", "FAILOVER", "mymaster"]) == 1


def test_mutating_command_is_not_resent_when_new_connection_closes() -> None:
    with serving(CLOSE, b"+OK\r\n") as server, client(server.address) as it:
        with pytest.raises(LinkError) as caught:
            it.execute_once("SENTINEL", "FAILOVER", "mymaster")
        assert caught.value.sent
        assert len(server.commands) == 1


def test_mutating_command_is_not_resent_after_reply_timeout() -> None:
    with serving(b"+PONG\r\n", HANG, b"+OK\r\n") as server, client(server.address) as it:
        it.query("PING")
        began_s = time.monotonic()
        with pytest.raises(LinkError, match="the reply timed out") as caught:
            it.execute_once("SENTINEL", "FAILOVER", "mymaster", timeout_s=0.2)
        assert 0.2 <= time.monotonic() - began_s < 3.0
        assert caught.value.sent
    assert len(server.commands) == 2


def test_unsent_bytes_of_timed_out_command_are_discarded() -> None:
    """Otherwise the system would send the rest as soon as it can, and Sentinel would begin a failover that was given up."""
    order = ("SENTINEL", "FAILOVER", "x" * 60_000)
    with socket.create_server(("127.0.0.1", 0)) as listening:
        listening.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        with client(Address(*listening.getsockname())) as it:
            with pytest.raises(LinkError, match="the reply timed out") as caught:
                it.execute_once(*order, timeout_s=0.2)
            assert caught.value.sent
            assert received_by(listening) < 60_000


def received_by(listening: socket.socket) -> int:
    """The number of bytes that arrive on a connection."""
    server, _peer = listening.accept()
    count = 0
    with server, contextlib.suppress(OSError):
        while arrived := server.recv(4096):
            count += len(arrived)
    return count


def test_transaction_is_not_resent_when_connection_closes() -> None:
    with serving(b"+PONG\r\n", b"+OK\r\n", b"+QUEUED\r\n", CLOSE, b"+OK\r\n") as server, client(server.address) as it:
        it.query("PING")
        with pytest.raises(LinkError) as caught:
            it.transact(("REPLICAOF", "h", 1))
        assert caught.value.sent
        assert server.commands.count(["REPLICAOF", "h", "1"]) == 1


def test_query_is_retried_when_reused_connection_closes() -> None:
    with serving(b"+PONG\r\n", CLOSE, b"+PONG\r\n") as server, client(server.address) as it:
        it.query("PING")
        assert it.query("PING") == "PONG"
        assert len(server.commands) == 3


def test_query_is_retried_at_most_once() -> None:
    with serving(b"+PONG\r\n", CLOSE, CLOSE, b"+PONG\r\n") as server, client(server.address) as it:
        it.query("PING")
        with pytest.raises(LinkError):
            it.query("PING")
        assert len(server.commands) == 3


def test_query_is_not_retried_when_new_connection_closes() -> None:
    with serving(CLOSE, b"+PONG\r\n") as server, client(server.address) as it:
        with pytest.raises(LinkError):
            it.query("PING")
        assert len(server.commands) == 1


def test_query_is_not_retried_after_reply_timeout() -> None:
    with serving(b"+PONG\r\n", HANG, b"+PONG\r\n") as server, client(server.address) as it:
        it.query("PING")
        with pytest.raises(LinkError, match="timed out"):
            it.query("PING", timeout_s=0.2)
    assert len(server.commands) == 2


def test_query_after_reply_timeout_uses_new_connection() -> None:
    with serving(HANG, b"+second\r\n") as server, client(server.address) as it:
        with pytest.raises(LinkError):
            it.query("FIRST", timeout_s=0.1)
        assert it.query("SECOND") == "second"
        assert server.connections == 2


# ---- time limits ---------------------------------------------------------------------------------------------------


@contextmanager
def frozen() -> Iterator[Address]:
    """A server whose process is stopped: the system accepts connections for it, and nobody answers."""
    with socket.create_server(("127.0.0.1", 0)) as listening:
        yield Address(*listening.getsockname())


@pytest.mark.parametrize(
    "access", [OPEN, Access("ops", "hidden"), Access(tls=Tls(False))], ids=["plain", "password", "tls"]
)
def test_query_timeout_on_frozen_server_also_covers_auth_and_tls_handshake(access: Access) -> None:
    with frozen() as address, client(address, access, timeout_s=20.0) as it:
        for _time in range(2):
            began_s = time.monotonic()
            with pytest.raises(LinkError, match="timed out"):
                it.query("PING", timeout_s=0.2)
            assert 0.2 <= time.monotonic() - began_s < 10.0


def test_query_times_out_on_incomplete_reply() -> None:
    with serving(b"$100\r\nonly the beginn") as server, client(server.address, timeout_s=20.0) as it:
        began_s = time.monotonic()
        with pytest.raises(LinkError, match="the reply timed out"):
            it.query("INFO", timeout_s=0.2)
        assert time.monotonic() - began_s < 10.0


def test_command_is_not_sent_after_slow_dns_exceeds_timeout_and_connection_stays_usable(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The name of the server takes longer to resolve than the order may take."""

    def slowly(*about: Any, **more: Any) -> Any:
        time.sleep(0.3)
        return resolve(*about, **more)

    resolve = socket.getaddrinfo
    monkeypatch.setattr(socket, "getaddrinfo", slowly)
    with serving(b"+PONG\r\n") as server, client(server.address) as it:
        with pytest.raises(LinkError, match="the connection timed out") as caught:
            it.execute_once("REPLICAOF", "NO", "ONE", timeout_s=0.2)
        assert not caught.value.sent
        assert it.query("PING") == "PONG"
        assert (server.connections, server.commands) == (1, [["PING"]])


def test_short_timeout_of_first_query_does_not_apply_to_later_queries() -> None:
    """The second answer comes in two parts. The pause between them is longer than the time that the first question had."""

    def answer(words: list[str]) -> bytes:
        if words[0] == "PING":
            return b"+PONG\r\n"
        server._open[0].sendall(b"$4\r\nin")
        time.sleep(1.3)
        return b"fo\r\n"

    with serving(answer=answer) as server, client(server.address, timeout_s=20.0) as it:
        assert it.query("PING", timeout_s=1.0) == "PONG"
        assert it.query("INFO") == "info"


# ---- errors --------------------------------------------------------------------------------------------------------


def test_refused_connection_reports_unreachable_and_command_not_sent() -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        address = Address(*taken.getsockname())
    with client(address) as it, pytest.raises(LinkError, match="refused") as caught:
        it.execute_once("SENTINEL", "FAILOVER", "mymaster")
    assert (caught.value.sent, caught.value.code) == (False, "unreachable")


def test_unresolvable_host_reports_dns_error_and_command_not_sent() -> None:
    with (
        client(Address("no-such-host.invalid", 1)) as it,
        pytest.raises(LinkError, match="cannot be resolved") as caught,
    ):
        it.query("PING")
    assert not caught.value.sent


@pytest.mark.parametrize(
    ("line", "prefix", "message"),
    [
        (b"-ERR unknown command\r\n", "ERR", "unknown command"),
        (b"-NOGOODSLAVE No suitable replica to promote\r\n", "NOGOODSLAVE", "No suitable replica to promote"),
        (b"-INPROG Failover already in progress\r\n", "INPROG", "Failover already in progress"),
        # Servers before 7.2 do not name the user.
        (b"-NOPERM this user has no permissions\r\n", "NOPERM", "user default has no permissions"),
        (b"-NOPERM User ops has no permissions\r\n", "NOPERM", "User ops has no permissions"),
        (b"-READONLY You can't write against a read only replica.\r\n", "READONLY", "You can't write"),
        (b"-MASTERDOWN Link with MASTER is down\r\n", "MASTERDOWN", "Link with MASTER is down"),
        (b"-NOQUORUM 1 usable Sentinels.\r\n", "NOQUORUM", "1 usable"),
        (b"-EXECABORT Transaction discarded because of previous errors.\r\n", "EXECABORT", "Transaction discarded"),
        (b"-NOREPLICAS Not enough good replicas to write.\r\n", "NOREPLICAS", "Not enough"),
    ],
)
def test_error_reply_is_split_into_prefix_and_message(line: bytes, prefix: str, message: str) -> None:
    with serving(line) as server, client(server.address) as it:
        with pytest.raises(ReplyError) as caught:
            it.execute_once("X")
        assert caught.value.prefix == prefix
        assert caught.value.message.startswith(message)
        assert caught.value.address == str(server.address)


def test_loading_reply_raises_and_next_command_reconnects() -> None:
    """redis-py closes the connection at -LOADING. It must not open another one by itself, because that one would not have the client's name."""
    loading = b"-LOADING Redis is loading the dataset in memory\r\n"
    with serving(loading, loading) as server, client(server.address) as it:
        with pytest.raises(LinkError, match="loading"):
            it.execute_once("X")
        with pytest.raises(LinkError, match="loading"):
            it.execute_once("X")
        assert server.connections == 2


def test_connection_is_reused_after_error_reply() -> None:
    with serving(b"-ERR no\r\n", b"+PONG\r\n") as server, client(server.address) as it:
        with pytest.raises(ReplyError):
            it.query("PING")
        assert it.query("PING") == "PONG"
        assert server.connections == 1


@pytest.mark.parametrize("line", [b"-NOAUTH Authentication required.\r\n"])
def test_noauth_reply_raises_auth_error(line: bytes) -> None:
    with serving(line) as server, client(server.address) as it:
        with pytest.raises(AuthError) as caught:
            it.execute_once("PING")
        assert (caught.value.code, caught.value.sent) == ("auth", False)
        assert caught.value.message == "it asks for a password, and none was given"


@pytest.mark.parametrize(
    ("message", "sentence"),
    [("it is so", "it is so. Do this."), ("it is so.", "it is so. Do this."), ("is it?", "is it? Do this.")],
)
def test_error_message_and_remedy_are_joined_with_correct_punctuation(message: str, sentence: str) -> None:
    assert RefusedError("code", message, "Do this.").sentence == sentence


@pytest.mark.parametrize(
    "line",
    [
        b"-WRONGPASS invalid username-password pair or user is disabled.\r\n",
        b"-ERR Client sent AUTH, but no password is set\r\n",
        b"-ERR invalid password\r\n",
    ],
)
def test_rejected_password_raises_auth_error_without_leaking_password(line: bytes) -> None:
    with serving(answer=lambda _words: line) as server, client(server.address, Access("ops", "hidden")) as it:
        with pytest.raises(AuthError) as caught:
            it.query("PING")
        assert "hidden" not in str(caught.value)
        assert server.commands[0] == ["AUTH", "ops", "hidden"]
        assert ["PING"] not in server.commands


def test_password_without_username_sends_single_argument_auth() -> None:
    with serving(b"+OK\r\n", b"+PONG\r\n") as server, client(server.address, Access(None, "hidden")) as it:
        assert it.query("PING") == "PONG"
        assert server.commands[0] == ["AUTH", "hidden"]


@pytest.mark.parametrize("validate", [True, False])
def test_tls_connection_to_plaintext_server_fails_before_sending_command(validate: bool) -> None:
    with serving(b"+PONG\r\n") as server, client(server.address, Access(tls=Tls(validate))) as it:
        with pytest.raises(LinkError) as caught:
            it.execute_once("PING")
        assert not caught.value.sent


@pytest.mark.parametrize(
    ("shown", "trusted", "text"),
    [
        ("server", None, "not signed by a trusted CA"),
        ("server", "other_ca", "not signed by a trusted CA"),
        ("expired", "ca", "its certificate has expired"),
        ("wrong_name", "ca", "its certificate does not cover this address"),
    ],
)
def test_invalid_server_certificate_raises_tls_error_with_reason(
    shown: str, trusted: str | None, text: str, certificates: Any
) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    pair = getattr(certificates, shown)
    context.load_cert_chain(pair.cert, pair.key)
    refused: list[BaseException] = []

    def serve() -> None:
        connection, _peer = listener.accept()
        try:
            context.wrap_socket(connection, server_side=True).recv(1)
        except OSError as error:
            refused.append(error)
        connection.close()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        access = Access(tls=Tls(True, str(getattr(certificates, trusted)) if trusted else None))
        with client(Address(*listener.getsockname()), access) as it, pytest.raises(TlsError, match=text) as caught:
            it.execute_once("PING")
        thread.join(5)
    assert (caught.value.code, caught.value.sent) == ("tls", False)
    assert refused


@contextmanager
def serving_tls(
    certificates: Any, *connections: list[bytes], wants_certificate: bool = False, read: threading.Event | None = None
) -> Iterator[Address]:
    """Serve one connection after the other. Each gets its lines as answers to whatever it sends, and is then closed without a TLS alert."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificates.server.cert, certificates.server.key)
    if wants_certificate:
        context.load_verify_locations(certificates.ca)
        context.verify_mode = ssl.CERT_REQUIRED

    def serve() -> None:
        for answers in connections:
            connection, _peer = listener.accept()
            with context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False) as secured:
                try:
                    secured.do_handshake()
                except ssl.SSLError:
                    # Read what came after the handshake. Unread data would end the connection with a reset, which may overtake the alert.
                    while os.read(secured.fileno(), 1000):
                        pass
                    continue
                for answer in answers:
                    secured.recv(1000)
                    secured.sendall(answer)
                if answers is not connections[-1]:
                    # Close with a reset, as if the server was killed. The client must have read the answers by then.
                    secured.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                    (read or threading.Event()).wait(5)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        yield Address(*listener.getsockname())
        thread.join(5)
        assert not thread.is_alive()


def test_query_reconnects_after_tls_connection_reset(certificates: Any) -> None:
    """Sentinel closes the connections of a node whose role it changes. The error that TLS gives then is no failed handshake."""
    access, read = Access(tls=Tls(True, str(certificates.ca))), threading.Event()
    answers = [b"+PONG\r\n"], [b"+PONG\r\n"]
    with serving_tls(certificates, *answers, read=read) as address, client(address, access) as it:
        assert it.query("PING") == "PONG"
        read.set()
        # The next command is sent only after the end of the connection has arrived here.
        wait_until_readable(it)
        assert it.query("PING") == "PONG"


def test_command_with_lost_reply_over_tls_is_reported_as_possibly_executed(certificates: Any) -> None:
    access = Access(tls=Tls(True, str(certificates.ca)))
    with serving_tls(certificates, [b"+PONG\r\n", b""]) as address, client(address, access) as it:
        assert it.query("PING") == "PONG"
        with pytest.raises(LinkError) as caught:
            it.execute_once("REPLICAOF", "h", 1)
    assert (caught.value.code, caught.value.sent) == ("unreachable", True)


def wait_until_readable(it: Client) -> None:
    select.select([it._connection._sock], [], [], 5)


@pytest.mark.parametrize("pair", [None, "expired", "foreign"])
@pytest.mark.parametrize("password", [None, "hidden"])
def test_missing_or_rejected_client_certificate_raises_tls_error(
    pair: str | None, password: str | None, certificates: Any, tmp_path: Path
) -> None:
    foreign = make_certificates(tmp_path).client
    shown = foreign if pair == "foreign" else getattr(certificates, pair) if pair else None
    files = (str(shown.cert), str(shown.key)) if shown else (None, None)
    access = Access(password=password, tls=Tls(True, str(certificates.ca), *files))
    refused = pytest.raises(TlsError, match="it rejects the client certificate, or requires one")
    with (
        serving_tls(certificates, [], wants_certificate=True) as address,
        client(address, access) as it,
        refused as caught,
    ):
        it.execute_once("PING")
    assert not caught.value.sent


def test_close_right_after_tls_handshake_is_reported_as_client_certificate_problem(certificates: Any) -> None:
    access = Access(tls=Tls(True, str(certificates.ca)))
    with serving_tls(certificates, [b""]) as address, client(address, access) as it:
        with pytest.raises(TlsError) as caught:
            it.execute_once("PING")
        assert "it closed the connection; perhaps it rejects the client certificate" in caught.value.message


def test_refused_connection_with_tls_is_not_reported_as_tls_error(certificates: Any) -> None:
    access = Access(tls=Tls(True, str(certificates.ca)))
    with client(Address("127.0.0.1", 1), access) as it, pytest.raises(LinkError, match="Connection refused") as caught:
        it.execute_once("PING")
    assert (type(caught.value), caught.value.sent) == (LinkError, False)


def test_immediate_close_of_plaintext_connection_suggests_enabling_tls() -> None:
    refused = pytest.raises(LinkError, match=r"it closes the connection without an answer, so it may accept only TLS")
    with refused, serving(CLOSE) as server, client(server.address) as it:
        it.execute_once("PING")


@pytest.mark.parametrize(
    ("given", "wrong"),
    [
        ({}, ""),
        ({"ca_certs": "/nowhere"}, "ca_certs=/nowhere cannot be read: No such file or directory"),
        ({"client_key_file": "/nowhere"}, "client_key_file=/nowhere cannot be read: No such file or directory"),
        ({"ca_certs": "server.key"}, "ca_certs=server.key holds no certificate in PEM form that can be loaded"),
        ({"client_key_file": "server.key"}, "client_key_file=server.key is not the key of client_cert_file=client.crt"),
        (
            {"client_cert_file": "client.key"},
            "client_cert_file=client.key and client_key_file=client.key cannot be loaded as a certificate and key in PEM form without a passphrase",
        ),
    ],
)
def test_unusable_certificate_or_key_file_is_reported_with_reason(
    given: dict[str, str], wrong: str, certificates: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(certificates.ca.parent)
    usable = {"ca_certs": "ca.crt", "client_cert_file": "client.crt", "client_key_file": "client.key"}
    assert unusable_file(**{**usable, **given}) == wrong


def test_tls_file_check_passes_when_no_files_are_configured() -> None:
    assert unusable_file(None, None, None) == ""


@pytest.fixture(scope="module")
def certificates(tmp_path_factory: pytest.TempPathFactory) -> Any:
    return make_certificates(tmp_path_factory.mktemp("certificates"))


# ---- transactions --------------------------------------------------------------------------------------------------


def test_transaction_returns_reply_of_each_command() -> None:
    lines = {"MULTI": b"+OK\r\n", "EXEC": b"*2\r\n$4\r\ninfo\r\n+OK\r\n"}
    with serving(answer=lambda words: lines.get(words[0], b"+QUEUED\r\n")) as server, client(server.address) as it:
        assert it.transact(("INFO",), ("CLIENT", "UNPAUSE")) == ["info", "OK"]
        assert server.commands == [["MULTI"], ["INFO"], ["CLIENT", "UNPAUSE"], ["EXEC"]]


def test_transaction_raises_queueing_error_instead_of_execabort() -> None:
    lines = {"MULTI": b"+OK\r\n", "REPLICAOF": b"-NOPERM no\r\n", "EXEC": b"-EXECABORT Transaction discarded\r\n"}
    with serving(answer=lambda words: lines.get(words[0], b"+QUEUED\r\n")) as server, client(server.address) as it:
        with pytest.raises(ReplyError) as caught:
            it.transact(("REPLICAOF", "h", 1), ("CLIENT", "UNPAUSE"))
        assert caught.value.prefix == "NOPERM"


def test_transaction_raises_error_contained_in_exec_reply() -> None:
    lines = {"MULTI": b"+OK\r\n", "EXEC": b"*2\r\n-ERR not while failing over\r\n+OK\r\n"}
    with (
        serving(answer=lambda words: lines.get(words[0], b"+QUEUED\r\n")) as server,
        client(server.address) as it,
        pytest.raises(ReplyError, match="not while failing over"),
    ):
        it.transact(("REPLICAOF", "h", 1), ("CLIENT", "UNPAUSE"))


def test_transaction_sends_no_commands_if_multi_is_refused() -> None:
    with serving(answer=lambda words: b"-NOPERM no\r\n" if words[0] == "MULTI" else b"+OK\r\n") as server:
        with client(server.address) as it, pytest.raises(ReplyError):
            it.transact(("REPLICAOF", "h", 1))
        assert ["REPLICAOF", "h", "1"] not in server.commands


TRIED = {"CONFIG": ("CONFIG", "REWRITE"), "REPLICAOF": ("REPLICAOF", "NO", "ONE")}


def refusals(**lines: bytes) -> tuple[dict[str, str], list[list[str]]]:
    """The commands that a server with these answers is found to refuse, and what it was sent."""
    known = {"MULTI": b"+OK\r\n", "DISCARD": b"+OK\r\n", "EXEC": b"*0\r\n", **lines}
    with serving(answer=lambda words: known.get(words[0], b"+QUEUED\r\n")) as server, client(server.address) as it:
        found = {name: error.prefix for name, error in it.refusals(TRIED).items()}
        return found, server.commands


def test_permission_probe_finds_denied_commands_without_executing_any() -> None:
    found, sent = refusals(CONFIG=b"-NOPERM no\r\n")
    assert found == {"CONFIG": "NOPERM"}
    assert [words[0] for words in sent] == ["MULTI", "CONFIG", "REPLICAOF", "DISCARD", "MULTI", "EXEC"]


def test_permission_probe_sends_no_commands_if_multi_is_refused() -> None:
    found, sent = refusals(MULTI=b"-NOPERM no\r\n")
    assert found == {"MULTI": "NOPERM"}
    assert sent == [["MULTI"]], "without it the commands would run"


def test_permission_probe_drops_connection_if_discard_is_refused() -> None:
    known = {"MULTI": b"+OK\r\n", "DISCARD": b"-NOPERM no\r\n", "EXEC": b"*0\r\n"}
    with serving(answer=lambda words: known.get(words[0], b"+QUEUED\r\n")) as server, client(server.address) as it:
        assert it.refusals(TRIED).keys() == {"DISCARD"}
        assert server.connections == 2, "EXEC on the first one would run them"


def test_permission_probe_drops_connection_if_exec_is_refused() -> None:
    known = {"MULTI": b"+OK\r\n", "DISCARD": b"+OK\r\n", "EXEC": b"-NOPERM no\r\n"}
    with serving(answer=lambda words: known.get(words[0], b"+QUEUED\r\n")) as server, client(server.address) as it:
        assert it.refusals(TRIED).keys() == {"EXEC"}
        it.query("PING")
        assert server.connections == 2, "the first one is still in MULTI"


def test_pipelined_queries_return_errors_in_position_with_keep_errors() -> None:
    with serving(b"+a\r\n", b"-ERR b\r\n", b"+c\r\n") as server, client(server.address) as it:
        first, second, third = it.query_many([("A",), ("B",), ("C",)], keep_errors=True)
        assert (first, third) == ("a", "c")
        assert isinstance(second, ReplyError)


def test_client_name_is_set_again_after_reconnect() -> None:
    script = [b"+OK\r\n", CLOSE, b"+OK\r\n", b"+PONG\r\n"]
    with serving(*script) as server, client(server.address) as it:
        it.set_name("ours")
        assert it.query("PING") == "PONG"
        assert server.commands[2] == ["CLIENT", "SETNAME", "ours"]


# ---- pool ---------------------------------------------------------------------------------------------------------

MAP = {
    "10.0.0.1:6379": "127.0.0.1:7001",
    "10.0.0.2": "db2.example",
    "10.0.0.3:6379": "db3",
    "::1": "10.9.9.9",
    "[::2]:1": "[::3]:2",
}


@pytest.mark.parametrize(
    ("announced", "reached"),
    [
        (Address("10.0.0.1", 6379), Address("127.0.0.1", 7001)),
        (Address("10.0.0.1", 26379), Address("10.0.0.1", 26379)),
        (Address("10.0.0.2", 6379), Address("db2.example", 6379)),
        (Address("10.0.0.3", 6379), Address("db3", 6379)),
        (Address("10.0.0.3", 6380), Address("10.0.0.3", 6380)),
        (Address("::1", 6379), Address("10.9.9.9", 6379)),
        (Address("::2", 1), Address("::3", 2)),
        (Address("10.0.0.9", 6379), Address("10.0.0.9", 6379)),
    ],
)
def test_address_map_translates_announced_address_to_reachable_address(announced: Address, reached: Address) -> None:
    assert ConnectionOptions((), address_map=MAP).reachable(announced) == reached


def test_endpoint_resolves_host_name_to_ip_or_lowercases_unresolvable_name() -> None:
    pool = ConnectionPool(ConnectionOptions(()))
    try:
        assert pool.endpoint(Address("127.0.0.1", 1)) == pool.endpoint(Address("127.0.0.1", 1))
        assert pool.endpoint(Address("localhost", 1)).host in ("127.0.0.1", "::1")
        assert pool.endpoint(Address("No-Such-Host.invalid", 1)) == Address("no-such-host.invalid", 1)
    finally:
        pool.close()


def test_pool_queries_servers_in_parallel_and_isolates_failures() -> None:
    """Two servers answer only when both were asked. The third one does not answer, which is the business of nobody else."""
    both_asked = threading.Barrier(2, timeout=10)

    def answer(_words: list[str]) -> bytes:
        both_asked.wait()
        return b"+PONG\r\n"

    with serving(answer=answer) as one, serving(answer=answer) as other, serving(CLOSE) as third:
        pool = ConnectionPool(ConnectionOptions((), connect_timeout_s=20.0))
        try:
            answers = pool.gather(
                [one.address, other.address, third.address], lambda address: pool.node(address).query("PING")
            )
        finally:
            pool.close()
    assert (answers[one.address], answers[other.address]) == ("PONG", "PONG")
    assert isinstance(answers[third.address], LinkError)


def test_sentinel_event_listener_forwards_events_and_reports_lost_connection() -> None:
    confirmation = b"*3\r\n$10\r\npsubscribe\r\n$1\r\n*\r\n:1\r\n"
    event = b"*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n$5\r\n+tilt\r\n$18\r\n#tilt mode entered\r\n"
    heard: list[tuple[Address, Event]] = []
    arrived = threading.Event()

    def hear(address: Address, _at_s: float, it: Event) -> None:
        heard.append((address, it))
        if it.channel == "events-lost":
            arrived.set()

    with serving(confirmation + event) as server:
        pool = ConnectionPool(ConnectionOptions((server.address,)))
        try:
            pool.listen(server.address, hear)
            server._open[0].shutdown(socket.SHUT_WR)
            assert arrived.wait(3)
        finally:
            pool.close()
        assert [(address, it.channel) for address, it in heard] == [
            (server.address, "+tilt"),
            (server.address, "events-lost"),
        ]


def test_denied_sentinel_event_subscription_raises_error() -> None:
    with serving(b"-NOPERM no\r\n") as server:
        pool = ConnectionPool(ConnectionOptions((server.address,)))
        try:
            with pytest.raises(LinkError, match="subscribing to its events failed"):
                pool.listen(server.address, lambda *_: None)
        finally:
            pool.close()


def test_renamed_commands_apply_to_data_nodes_but_not_sentinels() -> None:
    with serving(answer=lambda words: said() if "GET" in words else b"+OK\r\n") as server:
        pool = ConnectionPool(
            ConnectionOptions((), renamed_commands={"CONFIG": "ADMINCONFIG", "CLIENT": "ADMINCLIENT"})
        )
        try:
            pool.node(server.address).set_name("mine")
            pool.node(server.address).query("CONFIG", "GET", "CONFIG")
            pool.node(server.address).close()
            pool.node(server.address).execute_once("PING")
            pool.node(server.address).close()
            pool.sentinel(server.address).query("CONFIG", "GET", "x")
        finally:
            pool.close()
    assert server.commands == [
        ["ADMINCLIENT", "SETNAME", "mine"],
        ["ADMINCONFIG", "GET", "CONFIG"],
        ["ADMINCLIENT", "SETNAME", "mine"],
        ["PING"],
        ["CONFIG", "GET", "x"],
    ]


def test_maxclients_rejection_has_dedicated_error_code() -> None:
    with serving(b"-ERR max number of clients reached\r\n") as server:
        pool = ConnectionPool(ConnectionOptions(()))
        try:
            with pytest.raises(LinkError) as failure:
                pool.node(server.address).query("INFO")
        finally:
            pool.close()
    assert (failure.value.code, failure.value.sent) == ("clients", False)
    assert "maxclients" in failure.value.message


def test_channel_subscription_ends_when_stop_condition_is_met() -> None:
    heard: list[str] = []

    def is_enough(text: str) -> bool:
        heard.append(text)
        return text == "one"

    hello = b"*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n" + said("message", "c", "one") + said("message", "c", "two")
    with serving(hello, HANG) as server:
        pool = ConnectionPool(ConnectionOptions(()))
        try:
            pool.hear(server.address, "c", 5.0, is_enough)
            began_s = time.monotonic()
            with pytest.raises(LinkError):
                pool.hear(Address("127.0.0.1", 1), "c", 5.0, lambda _text: True)
        finally:
            pool.close()
    assert heard == ["one"]
    assert time.monotonic() - began_s < 4


def test_event_listener_ignores_pong_and_stops_quietly_when_pool_closes() -> None:
    heard: list[str] = []
    arrived = threading.Event()

    def hear(_address: Address, _at_s: float, it: Event) -> None:
        heard.append(it.channel)
        arrived.set()

    confirmation = b"*3\r\n$10\r\npsubscribe\r\n$1\r\n*\r\n:1\r\n"
    with serving(confirmation + said("pong", "") + said("pmessage", "*", "+tilt", "#tilt mode entered")) as server:
        pool = ConnectionPool(ConnectionOptions((server.address,)))
        pool.listen(server.address, hear)
        assert arrived.wait(3)
        pool.close()
        assert not [thread for thread in threading.enumerate() if thread.name == f"events of {server.address}"]
    assert heard == ["+tilt"], "that we closed the connection is no news"


def test_channel_subscription_lasts_until_timeout_if_stop_condition_is_not_met() -> None:
    heard: list[str] = []

    def is_never_enough(text: str) -> bool:
        heard.append(text)
        return False

    hello = b"*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n" + said("pong", "") + said("message", "c", "one")
    with serving(hello, HANG) as server:
        pool = ConnectionPool(ConnectionOptions(()))
        began_s = time.monotonic()
        try:
            pool.hear(server.address, "c", 0.3, is_never_enough)
        finally:
            pool.close()
    assert heard == ["one"]
    assert time.monotonic() - began_s >= 0.3


def test_closing_node_connections_keeps_sentinel_connections_open() -> None:
    with serving(answer=lambda _words: b"+PONG\r\n") as node, serving(answer=lambda _words: b"+PONG\r\n") as sentinel:
        pool = ConnectionPool(ConnectionOptions(()))
        try:
            for _time in range(2):
                pool.node(node.address).query("PING")
                pool.node(node.address).close()
                pool.lock(node.address).query("PING")
                pool.sentinel(sentinel.address).query("PING")
                pool.close_nodes()
        finally:
            pool.close()
    assert (node.connections, sentinel.connections) == (4, 1)


def test_derived_pool_authenticates_with_its_own_node_credentials() -> None:
    with serving(answer=lambda _words: b"+OK\r\n") as server:
        pool = ConnectionPool(ConnectionOptions((), node_access=Access("ops", "ours")))
        replica = pool.with_node_access(Access("repl", "theirs"))
        try:
            replica.node(server.address).query("PING")
            pool.node(server.address)
        finally:
            replica.close()
            pool.close()
    assert server.commands == [["AUTH", "repl", "theirs"], ["PING"]]


# ---- versions of redis-py ------------------------------------------------------------------------------------------


class OldConnection:
    """A connection of redis-py 3.5. It takes no retry and no protocol, and tells no server what it is."""

    def __init__(self, **options: Any) -> None:
        self.options = options


class LaterConnection(OldConnection):
    """A connection of redis-py 5. It tells the server its name, unless the name is empty."""

    def __init__(self, lib_name: str = "redis-py", lib_version: str = "5", **options: Any) -> None:
        super().__init__(lib_name=lib_name, lib_version=lib_version, **options)


@pytest.mark.parametrize(
    ("kind", "names"),
    [(OldConnection, {}), (LaterConnection, {"lib_name": None, "lib_version": None})],
    ids=["3.5", "5.0"],
)
def test_connection_gets_only_arguments_supported_by_redis_py_version(
    kind: Any, names: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(redis_py, "Connection", kind)
    made = redis_py.open_connection(Address("10.0.0.1", 6379), Access("ops", "hidden"), 3.0)
    told = {name: value for name, value in made.options.items() if name not in OF_EVERY_VERSION}
    assert told == names
    assert (made.options["username"], made.options["socket_timeout"]) == ("ops", 3.0)


OF_EVERY_VERSION = {
    *("host", "port", "username", "password", "socket_timeout", "socket_connect_timeout", "socket_keepalive"),
    *("decode_responses", "encoding_errors"),
}


def test_import_without_redis_py_succeeds_and_records_import_error(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in sys.modules if name.partition(".")[0] == "redis"]:
        monkeypatch.delitem(sys.modules, name)
    monkeypatch.setitem(sys.modules, "redis", None)
    spec = importlib.util.spec_from_file_location(f"{redis_py.__name__}_without_redis", str(redis_py.__file__))
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    monkeypatch.setitem(sys.modules, f"{redis_py.__name__}_without_redis", module)
    spec.loader.exec_module(module)
    assert "ModuleNotFoundError" in module.REDIS_IMPORT_ERROR
    assert redis_py.REDIS_IMPORT_ERROR is None
