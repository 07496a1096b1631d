# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a person sees at the terminal while a run goes on, and when."""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, Self

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.steps import STEPS

from lab import Deployment
from lab.machine_load import slowdown_factor
from lab.runners.ad_hoc import ad_hoc_command
from lab.runners.modules import PYTHON
from lab.runners.playbooks import Workspace

MAX_SILENCE_S = 3.0
TOLD = ("discover    Query", "discover    still running")
# A line that tells of a step. Before the first step a line says only that the run is at work, and does not match.
STEP = re.compile(rf" *\d+\.\d+ s +({'|'.join(step.name for step in STEPS)}) +(.+)")


@dataclass(frozen=True)
class Line:
    """A line, and when it appeared on the terminal, in seconds from the start of the command."""

    at_s: float
    text: str


@dataclass(frozen=True)
class Shown:
    """All that a command has shown."""

    lines: tuple[Line, ...]
    ended_at_s: float
    code: int

    @property
    def text(self) -> str:
        return "\n".join(line.text for line in self.lines)

    @property
    def told(self) -> list[Line]:
        """The lines that tell of a step."""
        return [line for line in self.lines if STEP.fullmatch(line.text)]

    @property
    def steps(self) -> list[str]:
        """The names of the steps on these lines, in their order."""
        return [match[1] for line in self.lines if (match := STEP.fullmatch(line.text))]

    @property
    def longest_silence_s(self) -> float:
        """The longest time without a new line, from the first line that tells of a step to the end of the command."""
        moments = [line.at_s for line in self.lines if line.at_s >= self.told[0].at_s]
        return max(later - earlier for earlier, later in pairwise((*moments, self.ended_at_s)))

    def first(self, part: str) -> Line:
        return next(line for line in self.lines if part in line.text)


def at_a_terminal(command: Sequence[str], environment: Mapping[str, str]) -> Shown:
    """Run a command to its end at a terminal of its own, and return what it showed."""
    began_s = time.monotonic()
    screen, terminal = os.openpty()
    process = subprocess.Popen(
        command, env=dict(environment), stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal
    )
    os.close(terminal)
    lines, begun = [], b""
    try:
        while data := _read(screen):
            *whole, begun = (begun + data).split(b"\n")
            now_s = time.monotonic() - began_s
            lines += [Line(now_s, text.decode().rstrip("\r")) for text in whole]
        code = process.wait(timeout=100)
    finally:
        os.close(screen)
        process.kill()
        process.wait()
    return Shown(tuple(lines), time.monotonic() - began_s, code)


def _read(screen: int) -> bytes:
    """The new output on a terminal, or nothing once every program has closed the terminal."""
    try:
        return os.read(screen, 65536)
    except OSError:
        return b""


def ad_hoc(workspace: Workspace, arguments: Mapping[str, Any], *more: str) -> Shown:
    return at_a_terminal([*ad_hoc_command("failover", arguments), *more], {**os.environ, **workspace.environment()})


class SilentSentinel:
    """A server that answers nothing, so a run hangs. Once a text was shown, it closes all connections, and the run ends."""

    def __init__(self, until: str) -> None:
        self._socket = socket.create_server(("127.0.0.1", 0))
        self._until = until
        port = self._socket.getsockname()[1]
        self.options = {"sentinels": f"127.0.0.1:{port}", "master_name": "mymaster", "connect_timeout": 60}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._socket.close()

    def see(self, shown: str) -> None:
        """Look at what was shown next."""
        if self._until in shown:
            self._socket.close()


def test_switchover_prints_each_step_live_on_terminal() -> None:
    """The strategy `plain` takes eleven seconds and mostly waits. No other run takes as long unless something is wrong."""
    with Workspace(pipelining=False) as workspace, Deployment() as deployment:
        arguments = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        shown = ad_hoc(workspace, {**arguments, "strategy": "plain", "accept_loss": True})
        assert shown.code == 0, shown.text
        order = list(dict.fromkeys(shown.steps))
        assert order[:2] == ["discover", "plan"]
        assert order[-1] == "settle"
        assert order.index("trigger") < order.index("promote") < order.index("settle")
        assert "still waiting: " in shown.text
        result = shown.first("localhost | CHANGED")
        assert result.at_s - shown.first(" s  settle ").at_s > 2.0, "it was shown while it lasted"
        assert all(line.at_s <= result.at_s for line in shown.told)
        assert shown.longest_silence_s <= MAX_SILENCE_S * slowdown_factor(), shown.text
        assert not list((workspace.home / "ansible").glob("tmp/*")), "the file is gone"

        planned = ad_hoc(workspace, arguments, "--check")
        assert list(dict.fromkeys(planned.steps)) == ["discover", "plan"]


def test_awx_job_streams_progress_while_task_runs() -> None:
    """The events that carry the lines arrive while the task runs, before the event that ends it."""
    came: list[dict[str, Any]] = []

    def hear(event: dict[str, Any]) -> None:
        came.append(event)
        silent.see(event.get("stdout", ""))

    with Workspace() as workspace, SilentSentinel(TOLD[-1]) as silent:
        play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"redis_ha.sentinel.failover": silent.options}]}
        (workspace.folder / "play.yml").write_text(json.dumps([play]))
        run = workspace.run(
            "play.yml",
            {},
            project=workspace.folder,
            inventory=f"localhost ansible_connection=local ansible_python_interpreter={PYTHON}\n",
            on_event=hear,
        )
    assert run.status == "failed"
    assert "the reply timed out" not in run.message, "the lines had come before the time was up"
    told = [part for event in came for part in TOLD if part in event.get("stdout", "")]
    assert tuple(dict.fromkeys(told)) == TOLD, run.stdout
