# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A proxy between a module and its servers that strikes at a chosen order. The module is told of it by `address_map`, and runs unchanged."""

from __future__ import annotations

import contextlib
import os
import signal
import socket
import struct
from collections.abc import Callable, Iterable
from pathlib import Path

from lab.errors import LabError
from lab.faults.latency import LatencyProxy, ProxiedConnection, TrafficHook
from lab.faults.write_commands import TransactionTracker, mutating_commands

_NETLINK_SOCK_DIAG, _SOCK_DIAG_BY_FAMILY, _NLM_F_REQUEST = 4, 20, 1
_HEADER = struct.Struct("=IHH8x")
_REQUEST = struct.Struct("!BB2xiHH16s16s4xq")
_REPLY = struct.Struct("=68xI")


class CommandFaultProxy(LatencyProxy, TrafficHook):
    """Kills the module at an order, or does something else there. It strikes once. An order is a message that changes something on a server.

    Args:
        servers: The servers behind the proxy, each as ``host:port``. To kill the module, give all: what it sends to others is not held back.
        at: The number of the order, from 1, or words that stand in it. ``None`` only counts.
        delivered: Whether the server still gets the order at which the module is killed.
        instead: What to do before the order passes. The module then stays alive.
        armed: Orders count only while this returns true.

    Attributes:
        orders: How many orders were sent.
        struck: Whether the chosen order has come.
    """

    def __init__(
        self,
        servers: Iterable[str],
        at: int | str | None,
        *,
        delivered: bool = False,
        instead: Callable[[], object] | None = None,
        armed: Callable[[], bool] = lambda: True,
    ) -> None:
        super().__init__(servers, 0)
        self.tap = self
        self.orders = 0
        self.struck = False
        self._at, self._delivered, self._instead, self._armed = at, delivered, instead, armed
        self._transactions = TransactionTracker()

    def request(self, link: ProxiedConnection, data: bytes) -> bool:
        """Strike if this is the chosen order. Return whether the message is still to be passed on."""
        order = "; ".join(" ".join(command) for command in mutating_commands(self._transactions.run_by(link, data)))
        if not order or not self._armed():
            return True
        self.orders += 1
        if self.struck or not (self._at in order if isinstance(self._at, str) else self._at == self.orders):
            return True
        self.struck = True
        if self._instead:
            self._instead()
            return True
        # On a busy machine the module may have given up this link.
        pid = _sender([link]) or _sender(self._links)
        if pid is None:
            raise LabError("the module has closed its connections before it could be killed")
        os.kill(pid, signal.SIGKILL)
        if self._delivered:
            link.to_server.sink.sendall(data)
        # This thread carries all traffic, so nothing that the module has sent since then reaches a server.
        self._close_links()
        return False


def _sender(links: Iterable[ProxiedConnection]) -> int | None:
    """The id of a process at the client's end of one of the links."""
    names = set()
    for link in links:
        # A link that was closed or reset has no peer.
        with contextlib.suppress(OSError):
            names.add(f"socket:[{_inode_of_peer(link.to_client.sink)}]")
    # The module gives up within seconds, so begin with the youngest process. Process ids wrap around.
    newest = int(Path("/proc/loadavg").read_text().split()[-1])
    pids = [int(name) for name in os.listdir("/proc") if name.isdecimal()]
    return next((pid for pid in sorted(pids, key=lambda it: (it > newest, -it)) if names & _open_files(pid)), None)


def _inode_of_peer(near: socket.socket) -> int:
    """The inode of the other end of a connection on loopback, or 0 if that is closed. See sock_diag(7).

    /proc/net/tcp has it too, but on a busy machine that has thousands of rows, and may skip some.
    """
    (peer_host, peer_port), (host, port) = near.getpeername(), near.getsockname()
    ends = (peer_port, port, socket.inet_aton(peer_host), socket.inet_aton(host))
    request = _REQUEST.pack(socket.AF_INET, socket.IPPROTO_TCP, -1, *ends, -1)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, _NETLINK_SOCK_DIAG) as kernel:
        kernel.send(_HEADER.pack(_HEADER.size + len(request), _SOCK_DIAG_BY_FAMILY, _NLM_F_REQUEST) + request)
        reply = kernel.recv(4096)
    is_found = _HEADER.unpack_from(reply)[1] == _SOCK_DIAG_BY_FAMILY
    return _REPLY.unpack_from(reply, _HEADER.size)[0] if is_found else 0


def _open_files(pid: int) -> set[str]:
    found = set()
    # A process may end, close a file, or belong to somebody else.
    with contextlib.suppress(OSError):
        for path in Path(f"/proc/{pid}/fd").iterdir():
            with contextlib.suppress(OSError):
                found.add(os.readlink(path))
    return found
