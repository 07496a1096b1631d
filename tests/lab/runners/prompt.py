# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a playbook with `confirm` on a terminal, so that a test can act while the operator thinks."""

from __future__ import annotations

import contextlib
import json
import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import pexpect

from lab.errors import LabError
from lab.runners.playbooks import Workspace


@dataclass
class PromptedRun:
    """What a playbook has printed before and after its prompt, and its exit status."""

    before: str
    after: str = ""
    status: int | None = None


@contextlib.contextmanager
def paused_at_confirmation(
    workspace: Workspace, playbook: str, variables: Mapping[str, Any], answer: str = "yes", inventory: str = ""
) -> Iterator[PromptedRun]:
    """Run a playbook up to its prompt. When the block ends, answer, and wait for the end of the run."""
    hosts = ["-i", inventory] if inventory else []
    line = shlex.join(["ansible-playbook", playbook, *hosts, "-e", json.dumps({**variables, "confirm": True})])
    with pexpect.spawn(
        "/bin/sh", ["-c", line], env=workspace.environment(), cwd=workspace.folder, encoding="utf-8", timeout=800
    ) as terminal:
        if terminal.expect(["Type yes to go on", pexpect.EOF]):
            raise LabError(f"the playbook has not asked:\n{terminal.before}")
        run = PromptedRun(str(terminal.before))
        yield run
        # Ansible prints the prompt first, and then drops what has been typed so far. So the answer may be needed again.
        terminal.send(f"{answer}\r")
        while terminal.expect(["TASK ", pexpect.TIMEOUT], timeout=5):
            terminal.send(f"{answer}\r")
        terminal.expect(pexpect.EOF)
        run.after = str(terminal.before)
    run.status = terminal.exitstatus
