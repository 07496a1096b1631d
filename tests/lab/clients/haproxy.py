# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Debian's HAProxy in front of the nodes, and an application behind it that knows nothing of Sentinel.

HAProxy is unpacked into the folder of the servers at its first use. It needs no root, and no service is started on the machine.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Self

from lab.hosts.commands import wait_until
from lab.hosts.site import Site
from lab.servers.binaries import cache_folder, download_packages, install_lock, server_environment
from lab.servers.deployment import Deployment
from lab.servers.ports import PortReservation

AS_IN_CHARTS = "check inter 1s fall 1 rise 1"
"""Connections that are open stay at a node that is no master any more.

A check of a replica waits in vain for `role:master` for one interval. So HAProxy needs up to two seconds to follow a move.
"""
AS_ADVISED = "check inter 100ms fall 1 rise 1 on-marked-down shutdown-sessions"

_CONFIG = """\
global
  maxconn 200
  nbthread 1
  stats socket {folder}/socket
defaults
  mode tcp
  timeout connect 1s
  timeout client 1h
  timeout server 1h
frontend redis
  bind 127.0.0.1:{port}
  default_backend master
backend master
  option tcp-check
  tcp-check connect
  tcp-check send PING\\r\\n
  tcp-check expect string +PONG
  tcp-check send info\\ replication\\r\\n
  tcp-check expect string role:master
  tcp-check send QUIT\\r\\n
  tcp-check expect string +OK
{servers}"""
_STATUS_COLUMN = 17


def haproxy_argv() -> tuple[str, ...]:
    """The command that starts HAProxy of Debian 12. It is installed if it is missing.

    Raises:
        NotAvailableError: The package cannot be downloaded.
    """
    folder = cache_folder() / ".haproxy"
    with install_lock("haproxy"):
        if not folder.is_dir():
            _install(folder)
    return (str(next(folder.glob("ld-linux*.so.*"))), "--library-path", str(folder), str(folder / "haproxy"))


def _install(folder: Path) -> None:
    with tempfile.TemporaryDirectory(dir=folder.parent, prefix=".haproxy-") as work:
        root, kept = Path(work) / "root", Path(work) / "kept"
        kept.mkdir()
        for archive in download_packages("bookworm", "haproxy", Path(work)):
            if archive.name.startswith(("haproxy", "lib", "zlib")) and "perl" not in archive.name:
                subprocess.run(["dpkg", "-x", str(archive), str(root)], check=True)
        for pattern in ("lib/*-linux-gnu*/*.so*", "usr/lib/*-linux-gnu*/*.so*", "usr/sbin/haproxy"):
            for file in root.glob(pattern):
                shutil.copy2(file, kept / file.name, follow_symlinks=False)
        kept.rename(folder)


class Haproxy:
    """Leads connections to the node of a deployment that says `role:master`. This context manager starts and ends it.

    It ends with the thread that has started it, at the latest.

    Args:
        deployment: Its nodes have no password. It may also be on real hosts.
        check: What stands behind the address in each `server` line.
        name: The master. Without it, the first one.
    """

    def __init__(self, deployment: Deployment | Site, check: str = AS_IN_CHARTS, name: str | None = None) -> None:
        self._deployment = deployment
        self._check = check
        self._name = name
        self._stack = contextlib.ExitStack()
        self.host, self.port = "127.0.0.1", 0

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            self._folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="redis-ha-lab-")))
            self.port = stack.enter_context(PortReservation()).take()
            servers = "".join(f"  server {number} {it} {self._check}\n" for number, it in enumerate(self._nodes()))
            config = self._folder / "haproxy.cfg"
            config.write_text(_CONFIG.format(folder=self._folder, port=self.port, servers=servers))
            process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", "--", *haproxy_argv(), "-db", "-q", "-f", str(config)],
                stdin=subprocess.DEVNULL,
                env=server_environment(),
            )
            stack.callback(process.wait)
            stack.callback(process.kill)
            self.wait_ready()
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def wait_ready(self) -> None:
        """Wait until the master is up for HAProxy, every other node is down, and none is about to change."""

        def is_ready() -> bool:
            return self._states() == {
                number: "UP" if it else "DOWN" for number, it in enumerate(self._nodes().values())
            }

        if isinstance(self._deployment, Site):
            wait_until(is_ready, "HAProxy to find the master")
        else:
            self._deployment.wait_for(is_ready, 30, "HAProxy to find the master")

    def _nodes(self) -> dict[str, bool]:
        """Return the address of each node, and whether it is the master."""
        where, master = self._deployment, self._deployment.master(self._name)
        if isinstance(where, Site):
            return {f"{host.address}:{where.layout.nodes[0].port}": host is master for host in where.hosts}
        return {node.address: node is master for node in where.nodes(self._name)}

    def _states(self) -> dict[int, str]:
        try:
            with socket.socket(socket.AF_UNIX) as connection, connection.makefile() as answer:
                connection.connect(str(self._folder / "socket"))
                connection.sendall(b"show stat -1 4 -1\n")
                rows = [line.split(",") for line in answer if "," in line and not line.startswith("#")]
        except OSError:
            return {}
        return {int(row[1]): row[_STATUS_COLUMN] for row in rows}


class PersistentClient:
    """An application that repeats one command, and connects anew only when its connection closes. An error leaves it where it is.

    Args:
        host: Where it connects.
        port: Where it connects.
        commands: What it sends each time, in one piece. Each must be answered in one line. Without it, it increments `key`.
        every_s: The pause between two attempts.

    Attributes:
        succeeded_s: When each attempt without an error was answered, in monotonic seconds.
        refused: How many attempts were answered with an error.
        closed_at_s: When its connection was last closed.
        connections: How often it has connected and got an answer.
    """

    def __init__(self, host: str, port: int, commands: Sequence[str] = (), every_s: float = 0.01) -> None:
        self.key = f"staying-{os.getpid()}-{id(self)}"
        self.succeeded_s: list[float] = []
        self.refused = self.connections = 0
        self.closed_at_s = 0.0
        self._address = (host, port)
        self._commands = commands or (f"INCR {self.key}",)
        self._every_s = every_s
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._work, daemon=True)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        self._thread.join()

    def succeeded_since(self, moment_s: float) -> bool:
        """Whether an attempt has succeeded after a moment, in monotonic seconds."""
        return bool(self.succeeded_s) and self.succeeded_s[-1] > moment_s

    def longest_pause_s(self, since_s: float) -> float:
        """The longest time between two successes, of those that ended after a moment."""
        times_s = list(self.succeeded_s)
        return max(later - earlier for earlier, later in itertools.pairwise(times_s) if later > since_s)

    def _work(self) -> None:
        while not self._stop.wait(self._every_s):
            with contextlib.suppress(OSError), socket.create_connection(self._address, timeout=20) as connection:
                self._use(connection)
            if not self._stop.is_set():
                self.closed_at_s = time.monotonic()

    def _use(self, connection: socket.socket) -> None:
        is_new = True
        with connection.makefile("rb") as answers:
            while not self._stop.is_set():
                connection.sendall("".join(f"{command}\r\n" for command in self._commands).encode())
                lines = [answers.readline() for _command in self._commands]
                if not all(lines):
                    return
                self.connections, is_new = self.connections + is_new, False
                if any(line.startswith(b"-") for line in lines):
                    self.refused += 1
                else:
                    self.succeeded_s.append(time.monotonic())
                self._stop.wait(self._every_s)
