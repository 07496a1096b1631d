# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A server on loopback whose replies drip, never end, or are garbled. The module refuses each of them in time, in 512 MB, and says why."""

from __future__ import annotations

import contextlib
import itertools
import json
import signal
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

import pytest

from lab.checkout import COLLECTIONS
from lab.runners.modules import MODULES, PYTHON, environment_of_modules, run_module
from lab.servers.certificates import make_certificates

Reply = Callable[[], Iterable[bytes]]
MOST_MEMORY_BYTES = 512 * 10**6


def drips(beginning: bytes) -> Iterator[bytes]:
    yield beginning
    while True:
        time.sleep(0.1)
        yield b"x"


def endless(beginning: bytes, piece: bytes) -> Reply:
    return lambda: itertools.chain([beginning], itertools.repeat(piece))


def bulk(*words: str) -> bytes:
    return b"".join(b"$%d\r\n%s\r\n" % (len(word.encode()), word.encode()) for word in words)


def sentinel_with_port(port: str) -> Reply:
    """The replies to the first questions that a Sentinel is asked."""
    first = bulk("sentinel_masters:1\r\n", "0" * 40) + b"*4\r\n" + bulk("ip", "127.0.0.1", "port", port)
    return lambda: [first + b"*2\r\n" + bulk("127.0.0.1", port) + b"*0\r\n*0\r\n" + b"+OK\r\n" * 20]


CASES: dict[str, tuple[Reply, str]] = {
    "a line drips": (lambda: drips(b"+"), "the reply timed out"),
    "a text drips": (lambda: drips(b"$100000\r\n"), "the reply timed out"),
    "a line never ends": (endless(b"+", b"x" * 2**16), "a line of more than 64 KiB"),
    "a text never ends": (endless(b"$99999999999\r\n", b"x" * 2**16), "longer than 64 MiB"),
    "a list never ends": (endless(b"*99999999999\r\n", b":1\r\n" * 2**14), "more than 200,000 elements"),
    "a list of texts never ends": (endless(b"*100000\r\n", bulk("x" * 2**19)), "longer than 8 MiB"),
    "lists are nested": (endless(b"", b"*1\r\n" * 2**14), "nested more than 16 deep"),
    "a length is garbled": (lambda: [b"$1x\r\n"], "not in the protocol of Redis: '$1x'"),
    "a web server": (lambda: [b"HTTP/1.1 400 Bad Request\r\n"], "not in the protocol of Redis: 'HTTP/1.1 400"),
    "a number for a text": (lambda: [b":1\r\n" * 20], "its reply to INFO has an unexpected format"),
    "a port is a word": (sentinel_with_port("abc"), "has 'abc' for a port"),
    "a port is too high": (sentinel_with_port("9" * 30), "for a port"),
}


@contextlib.contextmanager
def serving(reply: Reply, tls: ssl.SSLContext | None = None) -> Iterator[tuple[str, threading.Event]]:
    """Answer the first bytes of each connection with the reply. Yield the address, and an event that is set when something was asked."""
    asked = threading.Event()

    def talk(plain: socket.socket) -> None:
        with contextlib.suppress(OSError), plain, tls.wrap_socket(plain, server_side=True) if tls else plain as opened:
            opened.recv(2**16)
            asked.set()
            for piece in reply():
                opened.sendall(piece)
            while opened.recv(2**16):
                pass

    def accept(listening: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=talk, args=(listening.accept()[0],), daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listening:
        threading.Thread(target=accept, args=(listening,), daemon=True).start()
        yield f"127.0.0.1:{listening.getsockname()[1]}", asked
        listening.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def limited_failover(folder: Path, **options: Any) -> Iterator[subprocess.Popen[str]]:
    """Start the module with limited memory."""
    file = folder / "arguments.json"
    file.write_text(json.dumps({"ANSIBLE_MODULE_ARGS": {"master_name": "mymaster", **options}}))
    with subprocess.Popen(
        ["prlimit", f"--data={MOST_MEMORY_BYTES}", PYTHON, "-m", f"{MODULES}.failover", str(file)],
        env=environment_of_modules(COLLECTIONS),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def assert_refused(result: dict[str, Any], why: str) -> None:
    assert (result["failed"], result["changed"], result["error"]) == (True, False, "sentinel_unreachable"), result
    assert why in result["msg"]
    assert "exception" not in result


@pytest.mark.parametrize("case", CASES)
def test_slow_endless_or_malformed_reply_causes_refusal_with_reason(case: str) -> None:
    reply, why = CASES[case]
    with serving(reply) as (address, _asked):
        timeout_s = 0.5 if "drips" in case else 30
        result = run_module("failover", sentinels=[address], master_name="mymaster", connect_timeout=timeout_s)
    assert_refused(result, why)
    assert ("check the host, the port" in result["remedy"]) == ("drips" not in case)


def test_slowly_trickling_auth_reply_times_out() -> None:
    with serving(lambda: drips(b"+")) as (address, _asked):
        options = {"sentinel_password": "secret-word", "connect_timeout": 0.5}
        assert_refused(run_module("topology_info", sentinels=[address], master_name="mymaster", **options), "timed out")


@pytest.mark.parametrize("case", ["a text drips", "a list of texts never ends"])
def test_reply_time_and_size_limits_apply_over_tls(case: str, tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificates.server.cert, certificates.server.key)
    reply, why = CASES[case]
    with serving(reply, context) as (address, _asked):
        options = {"tls": True, "ca_certs": str(certificates.ca), "connect_timeout": 3 if "drips" in case else 30}
        assert_refused(run_module("failover", sentinels=[address], master_name="mymaster", **options), why)


@pytest.mark.parametrize(
    ("reply", "why"),
    [CASES["a list of texts never ends"], (endless(b"$67000000\r\n", b"x" * 2**16), "not in the protocol of Redis")],
    ids=["lists", "the longest texts"],
)
def test_endless_replies_from_many_servers_use_under_512_mb_of_memory(reply: Reply, why: str, tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        addresses = [stack.enter_context(serving(reply))[0] for _server in range(9)]
        output, errors = stack.enter_context(
            limited_failover(tmp_path, sentinels=addresses, connect_timeout=60)
        ).communicate(timeout=120)
    assert "MemoryError" not in output + errors
    assert_refused(json.loads(output), why)


def test_sigterm_during_slowly_trickling_reply_still_returns_result(tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        address, asked = stack.enter_context(serving(lambda: drips(b"+")))
        process = stack.enter_context(limited_failover(tmp_path, sentinels=[address], connect_timeout=2))
        assert asked.wait(60)
        process.send_signal(signal.SIGTERM)
        result = json.loads(process.communicate(timeout=60)[0])
    assert (result["outcome"], result["changed"]) == ("refused", False)
