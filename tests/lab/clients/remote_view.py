# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A server as a client on another host sees it."""

from __future__ import annotations

import select
import socket
from contextlib import suppress

from lab.background import BackgroundThread
from lab.servers.process import Process


class RemoteClientProxy(BackgroundThread):
    """Passes connections on to a server from 127.0.0.2, which Redis 7.0 takes for another host."""

    def __init__(self, server: Process) -> None:
        super().__init__()
        self._server = (server.host, server.port)
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"

    def work(self) -> None:
        with self._listener:
            while not self.over.is_set():
                if select.select([self._listener], [], [], 0.05)[0]:
                    near = self._listener.accept()[0]
                    with near, socket.create_connection(self._server, source_address=("127.0.0.2", 0)) as far:
                        self._pass_on(far, near)

    @staticmethod
    def _pass_on(far: socket.socket, near: socket.socket) -> None:
        """The server speaks first, and closes."""
        far.settimeout(10)
        near.settimeout(10)
        with suppress(OSError):
            while data := far.recv(4096):
                near.sendall(data)
            near.shutdown(socket.SHUT_WR)
            while near.recv(4096):
                pass
