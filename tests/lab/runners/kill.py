# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ends a run of Ansible as a power cut of the controller would."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path


def kill_with_descendants(pid: int) -> None:
    """Kill a process and all below it. Its process group would not do: a worker has its own, and would finish its task."""
    for member in list(_stopped_family(pid)):
        with suppress(ProcessLookupError):
            os.kill(member, signal.SIGKILL)


def _stopped_family(pid: int) -> Iterator[int]:
    """Yield a process and its descendants, each stopped before its children are listed."""
    with suppress(ProcessLookupError, FileNotFoundError):
        os.kill(pid, signal.SIGSTOP)
        yield pid
        for file in list(Path(f"/proc/{pid}/task").glob("*/children")):
            for child in file.read_text().split():
                yield from _stopped_family(int(child))
