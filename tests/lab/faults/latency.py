# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Puts servers at a distance: each gets a second address on loopback, whose traffic takes its time in both directions.

One thread carries everything. It waits with `select`, because `epoll` and `poll` round a time-out up to a whole millisecond.
"""

from __future__ import annotations

import contextlib
import math
import select
import socket
import time
from collections import deque
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Self

from lab.clients.recorder_writer import parse_address
from lab.servers.ports import PortReservation

_CHUNK_BYTES = 65_536
_SEND_TIMEOUT_S = 30.0


class DelayedStream:
    """One direction of a connection. Pieces arrive in their order, and an empty one stands for the end of the connection."""

    def __init__(self, sink: socket.socket) -> None:
        self.sink = sink
        self.pieces: deque[tuple[float, bytes]] = deque()
        self.held_until_s = 0.0

    @property
    def due_s(self) -> float:
        """When the next piece arrives."""
        return max(self.pieces[0][0], self.held_until_s) if self.pieces else math.inf


class ProxiedConnection:
    """A connection from a client to a server."""

    def __init__(self, server: str, near: socket.socket, far: socket.socket) -> None:
        self.server = server
        self.to_server, self.to_client = DelayedStream(far), DelayedStream(near)
        self.sources = {near: self.to_server, far: self.to_client}
        self.closed = False
        self.split: tuple[Callable[[bytes], int], float] | None = None
        """Finds where the client's next message is split, and how many seconds later its rest arrives."""

    def close(self) -> None:
        """Close both ends, and drop what is on its way."""
        self.closed = True
        self.sources.clear()
        for way in (self.to_server, self.to_client):
            way.pieces.clear()
            way.sink.close()


class TrafficHook:
    """Sees the traffic, in the thread that carries it. It may hold or close a link. This one lets everything pass."""

    def request(self, link: ProxiedConnection, data: bytes) -> bool:
        """Return whether this message of the client goes on to the server."""
        return True

    def reply(self, link: ProxiedConnection) -> None:
        """The server has sent something, which the client has not got yet."""


class LatencyProxy:
    """Second addresses for servers, as a context manager.

    Args:
        servers: The addresses of the servers, each as ``host:port``.
        round_trip_ms: How long a question and its answer take on the way, in milliseconds.
        far: The servers at that distance, if not all.

    Attributes:
        address_map: For each server the address by which it is far away.
        tap: What sees the traffic.
    """

    def __init__(self, servers: Iterable[str], round_trip_ms: float, far: Iterable[str] | None = None) -> None:
        self.address_map: dict[str, str] = {}
        self.tap = TrafficHook()
        self._servers = tuple(servers)
        self._one_way_s = dict.fromkeys(self._servers if far is None else far, round_trip_ms / 2000)
        self._ports = PortReservation()
        self._listeners: dict[socket.socket, str] = {}
        self._links: list[ProxiedConnection] = []
        self._calls: deque[Callable[[], object]] = deque()
        self._woken, self._waker = socket.socketpair()
        self._thread = ThreadPoolExecutor(1)
        self._ended = False

    def __enter__(self) -> Self:
        for server in self._servers:
            self.address_map[server] = f"127.0.0.1:{self._ports.take()}"
            self._listen(server)
        self._carrying = self._thread.submit(self._carry)
        return self

    def __exit__(self, *_error: object) -> None:
        self._ended = True
        self._waker.send(b".")
        self._thread.shutdown()
        self._close_links()
        for end in (*self._listeners, self._woken, self._waker):
            end.close()
        self._ports.release()
        self._carrying.result()

    def refuse(self, server: str) -> None:
        """Refuse new connections to a server, as its host does while the process is dead."""
        self._call(lambda: self._stop_listening(server))

    def admit(self, server: str) -> None:
        """Accept connections to a server again."""
        self._call(lambda: self._listen(server))

    def redirect(self, server: str, other: str) -> None:
        """Lead new connections for a server to another one, as a DNS name does that has changed. Open ones stay."""
        self._call(lambda: self._listeners.update({it: other for it, its in self._listeners.items() if its == server}))

    def close_links(self) -> None:
        """Close every connection, and drop what is on its way."""
        self._call(self._close_links)

    def _call(self, call: Callable[[], object]) -> None:
        self._calls.append(call)
        self._waker.send(b".")

    def _listen(self, server: str) -> None:
        if server not in self._listeners.values():
            self._listeners[socket.create_server(parse_address(self.address_map[server]))] = server

    def _stop_listening(self, server: str) -> None:
        for listener in [listener for listener, its in self._listeners.items() if its == server]:
            del self._listeners[listener]
            listener.close()

    def _close_links(self) -> None:
        for link in self._links:
            link.close()

    def _carry(self) -> None:
        while not self._ended:
            self._turn()

    def _turn(self) -> None:
        while self._calls:
            self._calls.popleft()()
        self._links = [link for link in self._links if not link.closed]
        sources = {source: link for link in self._links for source in link.sources}
        due_s = min((way.due_s for link in self._links for way in (link.to_server, link.to_client)), default=math.inf)
        wait_s = None if due_s == math.inf else max(0.0, due_s - time.monotonic())
        for ready in select.select([self._woken, *self._listeners, *sources], [], [], wait_s)[0]:
            if ready is self._woken:
                ready.recv(_CHUNK_BYTES)
            elif ready in self._listeners:
                self._accept(ready)
            elif not sources[ready].closed:
                self._read(sources[ready], ready)
        for link in self._links:
            _deliver(link)

    def _accept(self, listener: socket.socket) -> None:
        near, server = listener.accept()[0], self._listeners[listener]
        try:
            far = socket.create_connection(parse_address(server), _SEND_TIMEOUT_S)
        except OSError:
            near.close()
            return
        near.settimeout(_SEND_TIMEOUT_S)
        for end in (near, far):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        link = ProxiedConnection(server, near, far)
        # On a network the handshake takes a round trip before the first message can leave.
        link.to_server.held_until_s = time.monotonic() + 3 * self._one_way_s.get(server, 0.0)
        self._links.append(link)

    def _read(self, link: ProxiedConnection, source: socket.socket) -> None:
        way, data = link.sources[source], b""
        with contextlib.suppress(OSError):
            data = source.recv(_CHUNK_BYTES)
        arrives_s = time.monotonic() + self._one_way_s.get(link.server, 0.0)
        if not data:
            del link.sources[source]
        elif way is link.to_client:
            self.tap.reply(link)
        elif not self.tap.request(link, data):
            return
        if not link.closed:
            way.pieces.extend(_pieces(link, data, arrives_s))
            _deliver(link)


def _pieces(link: ProxiedConnection, data: bytes, arrives_s: float) -> list[tuple[float, bytes]]:
    if link.split is None:
        return [(arrives_s, data)]
    (find, delay_s), link.split = link.split, None
    offset = find(data)
    return [piece for piece in ((arrives_s, data[:offset]), (arrives_s + delay_s, data[offset:])) if piece[1]]


def _deliver(link: ProxiedConnection) -> None:
    for way in (link.to_server, link.to_client):
        while way.due_s <= time.monotonic():
            data = way.pieces.popleft()[1]
            if not data:
                link.close()
                return
            # If that end is gone, what it has sent before is still on its way, and so is its end.
            with contextlib.suppress(OSError):
                way.sink.sendall(data)
