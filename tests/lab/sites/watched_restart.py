# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restarts a node between the two calls of `wait_for_servers` that a rolling maintenance makes, without Ansible."""

from __future__ import annotations

import contextlib
import os
import re
import shlex
import signal
import socket
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Self

from lab.runners.modules import run_in_subprocess, run_module
from lab.servers.deployment import Deployment
from lab.servers.process import Process


def forget_role(node: Process, keeps_data: bool = False) -> None:
    """Make a stopped node start as a master, by default as an empty one."""
    text = node.config_path.read_text()
    node.config_path.write_text(re.sub(r"(?m)^replicaof .*\n", "", text))
    if not keeps_data:
        (line,) = (it for it in text.splitlines() if it.startswith("dir "))
        (Path(shlex.split(line)[1]) / "dump.rdb").unlink(missing_ok=True)


def watcher_pids(file: str) -> list[int]:
    """Return the processes that have a watcher's file open, even if it is deleted."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if file and any(str(it.readlink()).startswith(file) for it in (process / "fd").iterdir()):
                found.append(int(process.name))
    return found


class Watch:
    """The lock and the watch over some nodes. `options` go to the modules. Both end with the `with` block.

    Attributes:
        started: The result of the first call.
    """

    def __init__(self, deployment: Deployment, *nodes: Process, is_gated: bool = False, **options: Any) -> None:
        self._deployment = deployment
        self._options = {"sentinels": deployment.sentinel_addresses, **options}
        self._nodes = {
            name: them
            for name in deployment.master_names
            if (them := [it.address for it in deployment.nodes(name) if it in nodes])
        }
        self._gated = [it.address for it in nodes if is_gated]

    def __enter__(self) -> Self:
        handle, self._claim_file = tempfile.mkstemp(prefix="redis_ha_lock_")
        os.close(handle)
        claim = {"run": "lab", "turn": 1, "maintained": [], "is_checked": False, "file": self._claim_file}
        claim |= {"controller": socket.gethostname(), "pid": os.getpid()}
        connection = {key: it for key, it in self._options.items() if key not in ("timeout", "rewrite_config")}
        run_in_subprocess("topology_info", _lock=claim, **connection)
        asked = {"nodes": self._nodes, "gated": self._gated, "unsaved": self._gated, "roleless": [], "run": "lab"}
        self.started = run_in_subprocess("wait_for_servers", _watch=asked, **self._options)
        self.file = self.started["watcher_file"]
        return self

    def __exit__(self, *_: object) -> None:
        self.unlock()
        self.kill()
        if self.file:
            Path(self.file).unlink(missing_ok=True)

    @property
    def is_running(self) -> bool:
        return bool(watcher_pids(self.file))

    def unlock(self) -> None:
        """Give up the lock, as a run does that has ended."""
        Path(self._claim_file).unlink(missing_ok=True)

    def kill(self, number: signal.Signals = signal.SIGKILL) -> None:
        for pid in watcher_pids(self.file):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        """Let the watcher lose every race."""
        self.kill(signal.SIGSTOP)
        yield
        self.kill(signal.SIGCONT)

    def verify(self) -> dict[str, Any]:
        """Poll as the role does, until the nodes are back or the module fails. Return the last result."""
        expected = {name: {"nodes": them} for name, them in self._nodes.items()}
        asked = {"expected": expected, "demote": True, "_watch": {"nodes": self._nodes, "file": self.file}}

        def poll() -> dict[str, Any]:
            result = run_module("wait_for_servers", **asked, **self._options)
            return result if result["settled"] or result.get("failed") else {}

        return self._deployment.wait_for(poll, 60, "the nodes to be back")
