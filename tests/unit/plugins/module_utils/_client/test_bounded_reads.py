# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The reader of replies on a pair of sockets. tests/integration/modules/test_bad_replies.py has the whole module against servers that misbehave."""

from __future__ import annotations

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.bounded_reads import Reader
from redis import exceptions


@contextmanager
def reading(*pieces: bytes) -> Iterator[Reader]:
    """A reader whose server sends these pieces, and then nothing."""
    ours, theirs = socket.socketpair()

    def send() -> None:
        with suppress(OSError):
            for piece in pieces:
                theirs.sendall(piece)

    thread = threading.Thread(target=send)
    with theirs:
        with ours:
            ours.settimeout(7)
            thread.start()
            yield Reader(ours, exceptions.ResponseError)
        thread.join()


def test_all_resp_reply_types_are_parsed_when_sent_byte_by_byte() -> None:
    sent = b"*7\r\n+OK\r\n:-12\r\n$4\r\na\r\n\xff\r\n$0\r\n\r\n$-1\r\n*-1\r\n*1\r\n*0\r\n-ERR no\r\n"
    with reading(*(bytes([byte]) for byte in sent)) as reader:
        assert reader.read(60) == ["OK", -12, "a\r\n\ufffd", "", None, None, [[]]]
        assert str(reader.read(60)) == "ERR no"
        assert not reader.can_read(0)
        assert reader.socket.gettimeout() == 7


def test_consecutive_large_replies_are_read_completely() -> None:
    with reading(*[b"$2000000\r\n" + b"x" * 2_000_000 + b"\r\n"] * 3) as reader:
        assert [len(reader.read(60)) for _reply in range(3)] == [2_000_000] * 3


def test_a_reply_that_has_arrived_is_read_after_the_deadline() -> None:
    with reading(b"+OK\r\n") as reader:
        assert reader.can_read(60)
        assert reader.read(0) == "OK"


@pytest.mark.parametrize("begun", [b"+O", b"$5\r\nab", b"*2\r\n:1\r\n"])
def test_incomplete_reply_times_out(begun: bytes) -> None:
    with reading(begun) as reader, pytest.raises(exceptions.TimeoutError):
        reader.read(0.02)


@pytest.mark.parametrize(
    ("sent", "why"),
    [
        (b"+" + b"x" * 2**16, "a line of more than 64 KiB"),
        (b"$%d\r\n" % 2**26, "longer than 64 MiB"),
        (b"*1\r\n$%d\r\n" % 2**23, "longer than 8 MiB"),
        (b"*200001\r\n", "more than 200,000 elements"),
        (b"*1\r\n" * 17, "nested more than 16 deep"),
        (b"$-2\r\n", "not in the protocol"),
        (b":1_0\r\n", "not in the protocol"),
        (b"$1\r\nabc\r\n", "not in the protocol"),
        (b"\x1b[2J", r"not in the protocol of Redis: '\\x1b"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_oversized_or_malformed_reply_is_rejected_without_waiting_for_rest(sent: bytes, why: str) -> None:
    with reading(sent) as reader, pytest.raises(exceptions.InvalidResponse, match=why):
        reader.read(60)
