# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts a process that outlives the module or the task that starts it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from typing import Callable


def detach(work: Callable[[], None]) -> int:
    """Call ``work`` in a fork without a terminal, and return its process id. It has none of the caller's threads."""
    if pid := os.fork():
        return pid
    try:
        # Ansible and SSH wait until the output is closed. Ctrl-C and a hang-up reach only the old session.
        os.setsid()
        os.chdir("/")
        for stream in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), stream)
        work()
    finally:
        os._exit(0)
