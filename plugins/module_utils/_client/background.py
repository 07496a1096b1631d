# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts a process that outlives the module or the task that starts it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import threading
from glob import glob
from typing import Callable

from .clock import Clock
from .polling import polling_loop


def detach(work: Callable[[], None]) -> int:
    """Call ``work`` in a fork without a terminal, and return the process id. The fork lacks the caller's threads."""
    await_ended_threads()
    if pid := os.fork():
        return pid
    try:
        # Ansible and SSH wait until the output is closed. Ctrl-C and a hang-up reach only the old session.
        os.setsid()
        for stream in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), stream)
        work()
    finally:
        os._exit(0)


def await_ended_threads() -> None:
    """Wait until Linux no longer lists the threads that Python has joined.

    Before Python 3.13, ``join`` returns while OpenSSL still cleans up after the thread, under a lock. A fork at that
    moment inherits the lock, and its threads would wait for ever at their first TLS connection.
    """
    # The limit is for threads that a library has started outside Python, which never end.
    for _waited_s in polling_loop(Clock(), 0.001, 1.0):
        if len(glob("/proc/self/task/*")) <= threading.active_count():
            return
