# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What clients see of a move, beside what they see of `SENTINEL FAILOVER`. docs/internals/protocol.md must list each difference."""

from __future__ import annotations

import re
import socket
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass

import pytest

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.clients.raw_sockets import connection, send_blocking_command, send_command
from lab.runners.modules import run_module
from lab.servers.binaries import specs_to_test

KINDS = ("idle", "reading", "subscribed", "blocked", "tracking")
PARTS = ("the old master", "the new master", "another replica")
OPEN, CLOSED = "open", "closed"
PAGE = (CHECKOUT / "docs/internals/protocol.md").read_text()
SECTION = PAGE.partition("## Differences from Sentinel's own failover\n")[2].partition("\n## ")[0]
ROWS = [[cell.strip() for cell in line.strip("|").split("|")] for line in SECTION.splitlines() if line[:2] == "| "][1:]


@dataclass
class Seen:
    """The fate of each connection, by its kind and the part of its node; and the channels on which any Sentinel has published."""

    fates: dict[tuple[str, str], str]
    events: set[str]


def differences(theirs: Seen, ours: Seen) -> set[tuple[str, str, str]]:
    """Each as its subject, what Sentinel's failover does, and what the move does."""
    fates = {(f"{kind}, {part}", fate, ours.fates[kind, part]) for (kind, part), fate in theirs.fates.items()}
    events = {
        (event, *("published" if event in it.events else "absent" for it in (theirs, ours)))
        for event in theirs.events | ours.events
    }
    return {it for it in fates | events if it[1] != it[2]}


def listed() -> set[tuple[str, str, str]]:
    found = set()
    for subject, theirs, ours, _why in ROWS:
        connections = [f"{kind}, {part}" for kind in KINDS for part in PARTS if kind in subject and part in subject]
        found |= {(it, theirs, ours) for it in (*connections, *re.findall(r"`([+-][a-z-]+)`", subject))}
    return found


def received(opened: socket.socket) -> tuple[bytes, bool]:
    """What a connection gets until the server has answered a PING, and whether the server closes it instead."""
    got = b""
    with suppress(ConnectionError):
        opened.sendall(b"PING\r\n")
    with suppress(ConnectionError):
        while b"pong" not in got.lower() and (more := opened.recv(65_536)):
            got += more
    return got, b"pong" not in got.lower()


def fate_of(opened: socket.socket, errors: bytes = b"") -> str:
    got, is_closed = received(opened)
    error = re.search(rb"^-[A-Z]+", errors + got, re.MULTILINE)
    return error[0].decode() if error else CLOSED if is_closed else OPEN


@contextmanager
def reading(opened: socket.socket) -> Iterator[Callable[[], str]]:
    """Read again and again. Yield the function that ends that, and returns the connection's fate."""
    ended, errors = threading.Event(), []

    def read() -> None:
        while not ended.wait(0.005) and (reply := send_command(opened, "GET key")):
            errors.extend([reply] * reply.startswith(b"-"))

    def end() -> None:
        ended.set()
        thread.join()

    thread = threading.Thread(target=read)
    thread.start()
    try:
        yield lambda: (end(), fate_of(opened, b"".join(errors)))[1]
    finally:
        end()


def hold_connections(deployment: Deployment, node: Process, stack: ExitStack) -> dict[str, Callable[[], str]]:
    """Open a connection of each kind. Return for each the function that tells its fate."""
    opened = {kind: stack.enter_context(connection(node, "SELECT 0")) for kind in KINDS}
    send_command(opened["subscribed"], "SUBSCRIBE news")
    send_blocking_command(deployment, node, opened["blocked"], "XREAD BLOCK 0 STREAMS events $")
    for command in ("HELLO 3", "CLIENT TRACKING ON", "GET key"):
        assert not send_command(opened["tracking"], command).startswith(b"-")
    fates = {kind: lambda it=it: fate_of(it) for kind, it in opened.items()}
    return {**fates, "reading": stack.enter_context(reading(opened["reading"]))}


def watch(server: str, move: Callable[[Deployment], None]) -> Seen:
    with Deployment(server) as deployment, ExitStack() as stack:
        old = deployment.master()
        held = {node: hold_connections(deployment, node, stack) for node in deployment.nodes()}
        listeners = [stack.enter_context(connection(sentinel)) for sentinel in deployment.sentinels]
        for listener in listeners:
            send_command(listener, "PSUBSCRIBE *")
        move(deployment)
        deployment.wait_ready(60)
        new = deployment.master()
        # A blocked read that is still open answers the PING only after this.
        new.command("XADD", "events", "*", "end", "1")
        parts = {**dict.fromkeys(held, PARTS[2]), old: PARTS[0], new: PARTS[1]}
        fates = {(kind, parts[node]): fate() for node, of_node in held.items() for kind, fate in of_node.items()}
        heard = b"".join(received(listener)[0] for listener in listeners).decode()
        return Seen(fates, set(re.findall(r"pmessage\r\n\$1\r\n\*\r\n\$\d+\r\n(\S+)", heard)))


def by_sentinel(deployment: Deployment) -> None:
    old = deployment.master()
    deployment.sentinels[0].command("SENTINEL", "FAILOVER", "mymaster")
    deployment.wait_for(lambda: deployment.master() is not old, 60, "the demotion of the old master")


def by_module(deployment: Deployment) -> None:
    result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
    assert (result["outcome"], result["promotion"]) == ("switched", "program"), result


@pytest.mark.timed
@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "redis-8.2", "valkey-9.1"))
def test_docs_list_every_client_visible_difference_from_sentinel_failover(server: str) -> None:
    theirs, ours = watch(server, by_sentinel), watch(server, by_module)
    found = differences(theirs, ours)
    assert found - listed() == set()
    # Which events a Sentinel publishes depends on its timer. What happens to connections does not, so the page lists no more of that.
    assert {it for it in listed() if it[1] == CLOSED} <= found
    assert "+switch-master" in ours.events
