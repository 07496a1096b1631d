# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Connections to a node on plain sockets, which hide nothing of what the server does to them."""

from __future__ import annotations

import select
import socket
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from io import RawIOBase
from typing import Self

from lab.servers.deployment import Deployment
from lab.servers.process import Process


@contextmanager
def connection(node: Process, *setup: str) -> Iterator[socket.socket]:
    """A connection that has run these commands, each of which answers OK."""
    with socket.create_connection((node.host, node.port), timeout=60) as opened:
        for command in setup:
            assert send_command(opened, command) == b"+OK\r\n"
        yield opened


def send_command(opened: socket.socket, command: str) -> bytes:
    """Send a command, and return its whole reply. It is empty if the server has closed the connection."""
    with suppress(ConnectionError):
        opened.sendall(f"{command}\r\n".encode())
        with opened.makefile("rb", buffering=0) as stream:
            return _reply(stream)
    return b""


def _reply(stream: RawIOBase) -> bytes:
    """Read one reply, and no byte more. Before Redis 7.0, even a short one may arrive in several pieces."""
    head = stream.readline()
    if head.startswith((b"*", b"%", b">")):
        items = int(head[1:]) * (2 if head.startswith(b"%") else 1)
        return head + b"".join(_reply(stream) for _item in range(items))
    if head.startswith(b"$") and int(head[1:]) >= 0:
        return head + b"".join(stream.read(1) or b"" for _byte in range(int(head[1:]) + 2))
    return head


def send_blocking_command(deployment: Deployment, node: Process, opened: socket.socket, command: str) -> None:
    """Send a command, and wait until it waits."""

    def blocked() -> int:
        with node.client() as client:
            return sum("b" in row["flags"] for row in client.client_list())

    before = blocked()
    opened.sendall(f"{command}\r\n".encode())
    deployment.wait_for(lambda: blocked() > before, 30, f"{command} to wait")


def read_until_closed(opened: socket.socket) -> bytes:
    """Everything that the server sends until it closes the connection."""
    return b"".join(iter(lambda: opened.recv(1000), b""))


def is_closed(opened: socket.socket) -> bool:
    """Whether the server has closed the connection by now, and nothing is left to read."""
    try:
        return bool(select.select([opened], [], [], 0)[0]) and not opened.recv(1, socket.MSG_PEEK)
    except ConnectionError:
        return True


class RoleCachingClient:
    """A client that behaves as StackExchange.Redis does: it stays connected to every node, and asks for its role only when it connects."""

    def __init__(self, nodes: Sequence[Process]) -> None:
        self._nodes = nodes
        self._connections: dict[Process, tuple[socket.socket, bool]] = {}

    def __enter__(self) -> Self:
        self.masters()
        return self

    def __exit__(self, *_: object) -> None:
        for opened, _is_master in self._connections.values():
            opened.close()

    def masters(self) -> list[Process]:
        """Connect again where a connection was closed. Return the nodes that this client takes for masters."""
        for node in self._nodes:
            if node in self._connections and is_closed(self._connections[node][0]):
                self._connections.pop(node)[0].close()
            if node not in self._connections and node.alive:
                opened = socket.create_connection((node.host, node.port), timeout=60)
                self._connections[node] = opened, b"\r\nmaster\r\n" in send_command(opened, "ROLE")
        return [node for node, (_opened, is_master) in self._connections.items() if is_master]

    def can_write(self) -> bool:
        """Whether it knows one master, and that takes a write."""
        masters = self.masters()
        return len(masters) == 1 and send_command(self._connections[masters[0]][0], "INCR counter").startswith(b":")
