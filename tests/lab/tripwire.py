# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A proxy between a module and its servers that strikes at a chosen order. The module is told of it by `address_map`, and runs unchanged."""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Callable, Iterable
from pathlib import Path

from lab.distance import Distance, Link, Tap
from lab.errors import LabError
from lab.orders import Transactions, changes


class Tripwire(Distance, Tap):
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
        self._transactions = Transactions()

    def request(self, link: Link, data: bytes) -> bool:
        """Strike if this is the chosen order. Return whether the message is still to be passed on."""
        order = "; ".join(" ".join(command) for command in changes(self._transactions.run_by(link, data)))
        if not order or not self._armed():
            return True
        self.orders += 1
        if self.struck or not (self._at in order if isinstance(self._at, str) else self._at == self.orders):
            return True
        self.struck = True
        if self._instead:
            self._instead()
            return True
        # On a busy machine the module may have given up this link, or /proc/net/tcp may skip its row.
        pid = _sender([link]) or _sender(self._links)
        if pid is None:
            raise LabError("the module has closed its connections before it could be killed")
        os.kill(pid, signal.SIGKILL)
        if self._delivered:
            link.to_server.sink.sendall(data)
        # This thread carries all traffic, so nothing that the module has sent since then reaches a server.
        self._close_links()
        return False


def _sender(links: Iterable[Link]) -> int | None:
    """The id of a process at the client's end of one of the links."""
    ports = []
    for near in (link.to_client.sink for link in links):
        # A link that was closed or reset has no peer.
        with contextlib.suppress(OSError):
            ports.append([f"{near.getpeername()[1]:04X}", f"{near.getsockname()[1]:04X}"])
    rows = (line.split() for line in Path("/proc/net/tcp").read_text().splitlines()[1:])
    names = {f"socket:[{row[9]}]" for row in rows if [end[-4:] for end in row[1:3]] in ports}
    # The module is one of the youngest processes.
    for pid in sorted((int(name) for name in os.listdir("/proc") if name.isdecimal()), reverse=True):
        if names & _open_files(pid):
            return pid
    return None


def _open_files(pid: int) -> set[str]:
    found = set()
    # A process may end, close a file, or belong to somebody else.
    with contextlib.suppress(OSError):
        for path in Path(f"/proc/{pid}/fd").iterdir():
            with contextlib.suppress(OSError):
                found.add(os.readlink(path))
    return found
