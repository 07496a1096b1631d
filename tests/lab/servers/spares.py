# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Servers that an operator has started beside a deployment, and what its Sentinels list."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack
from typing import Self

from lab.servers.binaries import find_server
from lab.servers.deployment import Deployment
from lab.servers.ports import PortReservation
from lab.servers.process import Process, Role, ServerLogin


class SpareServers(ExitStack):
    """Starts empty nodes and further Sentinels, and ends them with the `with` block."""

    def __init__(self, deployment: Deployment) -> None:
        super().__init__()
        self._deployment = deployment

    def __enter__(self) -> Self:
        return self

    def node(self, host: str = "127.0.0.1", server: str = "", lines: Sequence[str] = (), port: int = 0) -> Process:
        """An empty master. It may have the port of a node on another host."""
        return self._start("node", host, server, ['save ""', "repl-diskless-sync-delay 0", *lines], port)

    def sentinel(self, host: str, server: str = "") -> Process:
        """A Sentinel that monitors every master of the deployment. Returns when all Sentinels know each other."""
        deployment, lines = self._deployment, []
        for name in deployment.master_names:
            master = deployment.master(name)
            lines.append(f"sentinel monitor {name} {master.host} {master.port} {deployment.quorum}")
            lines.append(f"sentinel down-after-milliseconds {name} {deployment.down_after_ms}")
        new = self._start("sentinel", host, server, lines)
        new.command("SENTINEL", "DEBUG", "info-period", "1000", "tilt-trigger", "20000")
        old = [it for it in deployment.sentinels if it.alive]

        def have_met() -> bool:
            return all(
                new.address in listed_by_sentinel(it, name) and it.address in listed_by_sentinel(new, name)
                for it in old
                for name in deployment.master_names
            )

        deployment.wait_for(have_met, 30, "the new Sentinel")
        return new

    def lone_sentinel(self, lines: Sequence[str]) -> Process:
        """A Sentinel that monitors only what these lines say."""
        return self._start("sentinel", "127.0.0.1", "", lines)

    def _start(self, role: Role, host: str, server: str, lines: Sequence[str], port: int = 0) -> Process:
        ports = PortReservation((host,))
        self.callback(ports.release)
        port, program = port or ports.take(None), find_server(server) if server else self._deployment.server
        data = self._deployment.folder / f"spare-{port}.data"
        data.mkdir()
        source = [f"bind-source-addr {host}"] if host != "127.0.0.1" else []
        config = "\n".join([f"bind {host}", *source, f"port {port}", "protected-mode no", f"dir {data}", *lines, ""])
        process = Process(
            program, role, f"spare-{port}", host, port, data.parent, config, ServerLogin(None, None, None)
        )
        self.callback(process.kill)
        process.launch()
        process.wait_up()
        return process


def listed_by_sentinel(
    sentinel: Process, name: str = "mymaster", kinds: Sequence[str] = ("REPLICAS", "SENTINELS")
) -> set[str]:
    """The addresses that a Sentinel lists for a master."""
    rows = [row for kind in kinds for row in sentinel.command("SENTINEL", kind, name)]
    fields = [row if isinstance(row, dict) else dict(zip(row[::2], row[1::2], strict=True)) for row in rows]
    return {f"{it['ip']}:{it['port']}" for it in fields}
