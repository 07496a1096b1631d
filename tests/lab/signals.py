# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets a signal end the program only where the program waits. So nothing that it does or undoes is cut short."""

from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Iterator

_ENDS = (signal.SIGINT, signal.SIGTERM)
_asked: list[int] = []
_waiting = False


def install_signal_handlers() -> None:
    """From now on, let Ctrl-C, SIGTERM and a lost terminal end the program only within `interruptible`, and only once."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, _hear)


@contextlib.contextmanager
def interruptible() -> Iterator[None]:
    """Mark a block in which the program waits. A signal ends the program there, even if it came earlier. Code that cleans up must not use it."""
    global _waiting
    _waiting = True
    try:
        if _asked:
            raise SystemExit(128 + _asked[0])
        yield
    finally:
        _waiting = False


def wait_for_stop_signal() -> None:
    """Wait for Ctrl-C or SIGTERM. After that, neither of them is heard any more, so nothing disturbs the clean-up.

    `signal.pause` and `signal.sigwait` would not do: they sleep on if the kernel gives the signal to another thread.
    """
    for number in _ENDS:
        signal.signal(number, _hear)
    while not _asked:
        time.sleep(0.1)


def _hear(number: int, _frame: object) -> None:
    global _waiting
    _asked.append(number)
    if _waiting:
        _waiting = False
        raise SystemExit(128 + number)
