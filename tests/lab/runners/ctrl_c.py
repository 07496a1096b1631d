# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Presses Ctrl-C on a run of Ansible, at a moment at which Ansible can take it.

Ansible ignores a Ctrl-C that comes while it forks a worker. And it hangs for good if one ends a worker that is just
handing over a result or a line, because that worker has the lock of their queue. Neither happens while all are asleep.

A shell can run this file with the process id.
"""

from __future__ import annotations

import contextlib
import os
import signal
import sys
import time
from pathlib import Path


def press(pid: int) -> None:
    """Send SIGINT to the process `pid` of Ansible, which passes it on to its workers."""
    # The states are read one after the other, so a single look could miss that one thread has woken another.
    while _is_busy(pid) or _is_busy(pid):
        time.sleep(0.005)
    os.kill(pid, signal.SIGINT)


def _is_busy(pid: int) -> bool:
    """Return whether a thread of this process, or of a child, runs or waits for its turn."""
    for path in Path("/proc").glob("[0-9]*/task/*/stat"):
        with contextlib.suppress(OSError):
            state, parent = path.read_bytes().rpartition(b") ")[2].split()[:2]
            if state in b"RD" and pid in (int(path.parts[2]), int(parent)):
                return True
    return False


if __name__ == "__main__":
    press(int(sys.argv[1]))
