# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads replies within a deadline and a size limit.

The parsers of redis-py have neither: their timeout begins anew with each byte, and they keep all that comes. So
redis-py connects, logs in and sends, and this module reads RESP2 from its socket, with or without hiredis. This module
is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
import re
import socket
import ssl
import threading
import time
from typing import Any, Callable

# redis_py.py reports a missing redis-py, before any connection is made.
with contextlib.suppress(ImportError):
    from redis import exceptions as redis_errors

MAX_REPLY_BYTES = 64 * 2**20
"""The longest reply is that of ``CLIENT LIST``. This is enough for more than 100,000 clients."""
MAX_LIST_BYTES = 8 * 2**20
MAX_LINE_BYTES = 64 * 2**10
REPLY_NOT_ENDED = "the reply did not end in time"
MAX_ELEMENTS = 200_000
"""``SENTINEL MASTERS`` has about 40 elements and 1 KiB for each master."""
MAX_DEPTH = 16
LARGE_REPLY_BYTES = 2**20
LARGE_REPLY_ELEMENTS = 20_000
_CHUNK_BYTES = 64 * 2**10
_SHORT_TEXT = re.compile(rb"\$([0-9]{1,3})\r\n")

_large_replies = threading.BoundedSemaphore(2)
"""Servers are asked in parallel.

Only two large replies are read at a time, so the memory does not grow with the number of servers.
"""


class Reader:
    """Reads the replies that come on one socket.

    Args:
        opened: The socket, with or without TLS.
        parse_error: Makes the exception for an error of the server.
    """

    def __init__(self, opened: socket.socket, parse_error: Callable[[str], Exception]) -> None:
        self.socket = opened
        self._parse_error = parse_error
        self._received = bytearray()
        self._deadline_s = 0.0
        self._bytes = self._elements = 0
        self._is_large = False

    def can_read(self, timeout_s: float | None) -> bool:
        """Return whether reply data is available, waiting up to ``timeout_s`` for it.

        Raises:
            redis.ConnectionError: The connection has ended.
        """
        return bool(self._received) or self._receive(timeout_s)

    def read(self, timeout_s: float) -> Any:
        """Read one complete reply within ``timeout_s``. An error reply is returned, not raised.

        Raises:
            redis.TimeoutError: The reply is not complete in time.
            redis.InvalidResponse: The reply is beyond a limit, or is not RESP2.
            redis.ConnectionError: The connection has ended, or the server's error says that it is of no use.
        """
        self._deadline_s = time.monotonic() + timeout_s
        self._bytes = self._elements = 0
        try:
            return self._value(depth=0)
        except BaseException:
            # The error may be kept for long, and its traceback keeps this reader.
            self._received.clear()
            raise
        finally:
            if self._is_large:
                self._is_large = False
                _large_replies.release()

    def _value(self, depth: int) -> Any:
        line = self._line()
        kind = line[:1]
        if kind == b"$":
            return self._bulk(_length(line))
        if kind == b"*":
            return self._array(_length(line), depth + 1)
        if kind == b"+":
            return line[1:].decode(errors="replace")
        if kind == b":":
            return _integer(line)
        error = self._parse_error(line[1:].decode(errors="replace"))
        if isinstance(error, redis_errors.ConnectionError):
            raise error
        return error

    def _line(self) -> bytearray:
        received = self._received
        while True:
            if received and received[0] not in b"$*+:-":
                raise _not_resp(received)
            end = received.find(b"\r\n", 0, MAX_LINE_BYTES)
            if end >= 0:
                break
            if len(received) >= MAX_LINE_BYTES:
                raise _beyond_limit(f"has a line of more than {MAX_LINE_BYTES // 2**10} KiB")
            self._receive_in_time()
        self._count(size_bytes=end + 2)
        line = received[:end]
        del received[: end + 2]
        return line

    def _bulk(self, length: int) -> str | None:
        if length < 0:
            return None
        self._count(size_bytes=length + 2)
        received = self._received
        while len(received) < length + 2:
            self._receive_in_time()
        if received[length : length + 2] != b"\r\n":
            raise _not_resp(received[length : length + 40])
        with memoryview(received) as view:
            text = str(view[:length], "utf-8", "replace")
        del received[: length + 2]
        return text

    def _array(self, length: int, depth: int) -> list[Any] | None:
        if length < 0:
            return None
        if depth > MAX_DEPTH:
            raise _beyond_limit(f"is nested more than {MAX_DEPTH} deep")
        self._count(elements=length)
        values: list[Any] = []
        while len(values) < length:
            values += self._read_short_strings(length - len(values)) or [self._value(depth)]
        return values

    def _read_short_strings(self, most: int) -> list[str]:
        """Parse up to ``most`` short bulk strings that are already complete in the buffer.

        This is a fast path: each poll of a Sentinel returns about forty of them, while writes are paused.
        """
        received, start = self._received, 0
        texts: list[str] = []
        while len(texts) < most and (header := _SHORT_TEXT.match(received, start)):
            end = header.end() + int(header[1])
            if not received.startswith(b"\r\n", end):
                break
            texts.append(received[header.end() : end].decode(errors="replace"))
            start = end + 2
        self._count(size_bytes=start)
        del received[:start]
        return texts

    def _count(self, size_bytes: int = 0, elements: int = 0) -> None:
        """Add the size from a RESP header to the current reply's total, and raise an error if the reply is too large.

        This happens before the data is received. For a large reply the call may block, since only two threads may read
        large replies at a time.
        """
        self._bytes += size_bytes
        self._elements += elements
        if self._bytes <= LARGE_REPLY_BYTES and self._elements <= LARGE_REPLY_ELEMENTS:
            return
        most_bytes = MAX_LIST_BYTES if self._elements else MAX_REPLY_BYTES
        if self._bytes > most_bytes:
            raise _beyond_limit(f"is longer than {most_bytes // 2**20} MiB")
        if self._elements > MAX_ELEMENTS:
            raise _beyond_limit(f"has more than {MAX_ELEMENTS:,} elements")
        self._is_large = self._is_large or _large_replies.acquire(timeout=self._left_s())
        if not self._is_large:
            raise redis_errors.TimeoutError("the reply was not read in time")

    def _left_s(self) -> float:
        # What has arrived is read even after the deadline: this host may have stalled.
        return max(0.0, self._deadline_s - time.monotonic())

    def _receive_in_time(self) -> None:
        if not self._receive(self._left_s()):
            raise redis_errors.TimeoutError(REPLY_NOT_ENDED)

    def _receive(self, timeout_s: float | None) -> bool:
        """Receive some bytes. Return whether any came within the time."""
        usual_s = self.socket.gettimeout()
        try:
            self.socket.settimeout(timeout_s)
            try:
                chunk = self.socket.recv(_CHUNK_BYTES)
            finally:
                self.socket.settimeout(usual_s)
        except OSError as error:
            if _is_no_data_yet(error):
                return False
            raise redis_errors.ConnectionError(f"Error while reading from socket: {error.args}") from error
        if not chunk:
            raise redis_errors.ConnectionError("Connection closed by server.")
        self._received += chunk
        return True


def _is_no_data_yet(error: OSError) -> bool:
    """Return whether a socket error only means that no data has arrived yet.

    A timeout with an ``errno`` does not: it comes from the kernel, and the connection is dead.
    """
    timed_out = isinstance(error, socket.timeout) and error.errno is None
    return timed_out or isinstance(error, (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError))


def _integer(line: bytearray) -> int:
    digits = line[2:] if line[1:2] == b"-" else line[1:]
    if not digits.isdigit() or len(digits) > 20:
        raise _not_resp(line)
    return int(line[1:])


def _length(line: bytearray) -> int:
    length = _integer(line)
    if length < -1:
        raise _not_resp(line)
    return length


def _beyond_limit(excess: str) -> Exception:
    error: Exception = redis_errors.InvalidResponse(f"its reply {excess}, which is this collection's limit")
    return error


def _not_resp(received: bytearray) -> Exception:
    shown = repr(bytes(received[:40]).partition(b"\r\n")[0])[1:]
    error: Exception = redis_errors.InvalidResponse(f"its reply is not in the protocol of Redis: {shown}")
    return error


class _BoundedReads:
    """A mixin that replaces a redis-py connection's read methods, to limit the time and size of each reply.

    The timeout of the socket is the time for one whole reply.
    """

    _sock: Any
    _parser: Any
    disconnect: Callable[[], None]
    _reader: Reader | None = None

    def can_read(self, timeout: float | None = 0) -> bool:
        return self._reader_of_socket().can_read(timeout)

    def read_response(self, *_arguments: object, **_options: object) -> Any:
        reader = self._reader_of_socket()
        try:
            reply = reader.read(reader.socket.gettimeout() or 0.0)
        except BaseException:
            # The rest of this reply must not be taken for the next one.
            self._reader = None
            self.disconnect()
            raise
        if isinstance(reply, Exception):
            raise reply
        return reply

    def _reader_of_socket(self) -> Reader:
        if self._sock is None:
            raise redis_errors.ConnectionError("Connection closed by server.")
        if self._reader is None or self._reader.socket is not self._sock:
            self._reader = Reader(self._sock, self._parser.parse_error)
        return self._reader


@functools.cache
def with_bounded_reads(kind: Any) -> Any:
    """Return a subclass of the redis-py connection class ``kind`` that limits the time and size of each reply."""
    return type(kind.__name__, (_BoundedReads, kind), {})
