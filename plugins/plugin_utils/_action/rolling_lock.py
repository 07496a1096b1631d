# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The controller's part of the lock of a rolling maintenance. ``_client/rolling_lock.py`` has the module's part.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import hashlib
import multiprocessing
import os
import random
import signal
import socket
import sys
import threading
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, Callable

from ansible import constants

from ...module_utils._client.background import detach
from ...module_utils._client.clock import Clock
from ...module_utils._client.polling import polling_loop
from ...module_utils._client.rolling_lock import LEASE_S, Claim
from ...module_utils._model.rolling_lock import FREE_AFTER_S

_PREFIX = "redis_ha_lock_"
Ask = Callable[[Claim], "dict[str, Any]"]
Renew = Callable[[Claim], None]
SESSION_S = 45.0
"""How long one renewal holds the lock at most. A delegate does not notice that the controller's machine has died."""


def run_name() -> str:
    """Return this run's name in the lock. Ansible's temporary folder has a random name, and all tasks share it."""
    return hashlib.sha256(os.fsencode(f"{socket.gethostname()} {Path(constants.DEFAULT_LOCAL_TMP)}")).hexdigest()[:16]


def take(ask: Ask, renew: Renew, maintained: Sequence[str], show: Callable[[str], None]) -> dict[str, Any]:
    """Take or keep the lock, and mark the ``maintained`` servers in place of the earlier ones.

    ``ask`` runs topology_info with a claim, and ``renew`` does so in a background process. Return the result of
    ``ask``, which has failed if another run keeps the lock.
    """
    earlier, turn = _claims(), time.time_ns()
    file = Path(constants.DEFAULT_LOCAL_TMP, f"{_PREFIX}{turn}")
    # A task outlives a killed run, and then has another parent.
    pid = getattr(multiprocessing.parent_process(), "pid", os.getpid())
    claim = Claim(run_name(), turn, maintained, bool(maintained or not earlier), socket.gethostname(), pid, str(file))
    file.touch()
    result = _wait_out_others(functools.partial(_with_ample_lease, ask), claim, show)
    lock = result.pop("_lock", None)
    for path in earlier if lock else [file]:
        path.unlink()
    if lock and lock["is_leased"]:
        detach(lambda: _keep_renewing(renew, replace(claim, groups=lock["groups"], lease_s=SESSION_S)))
    return result


def release() -> None:
    """Give up the lock, if this run has it."""
    for path in _claims():
        path.unlink()


def _claims() -> list[Path]:
    return list(Path(constants.DEFAULT_LOCAL_TMP).glob(f"{_PREFIX}*"))


def _wait_out_others(ask: Ask, claim: Claim, show: Callable[[str], None]) -> dict[str, Any]:
    result = ask(claim)
    if result.get("error") == "another_maintenance":
        show(f"Another rolling maintenance holds the lock. If it was killed, the lock ends within {FREE_AFTER_S} s.")
    # A server counts idle time in whole seconds.
    end_s, is_last = time.monotonic() + FREE_AFTER_S + 1, False
    while result.get("error") == "another_maintenance" and not is_last:
        # Two runs that began together have both stepped back, and must not meet again.
        time.sleep(random.uniform(0.5, 2))
        is_last = time.monotonic() >= end_s
        result = ask(claim)
    return result


def _with_ample_lease(ask: Ask, claim: Claim) -> dict[str, Any]:
    """Ask, and if the delegate is slow, again for a lease that lasts until the first renewal has arrived."""
    began_s = time.monotonic()
    result = ask(claim)
    took_s = time.monotonic() - began_s
    is_short = result.get("_lock", {}).get("is_leased") and took_s > LEASE_S / 2
    return ask(replace(claim, lease_s=LEASE_S + 2 * took_s)) if is_short else result


def _keep_renewing(renew: Renew, claim: Claim) -> None:
    """Start overlapping sessions while the claim stands. If the delegate has gone, the next one takes over."""
    time.sleep(LEASE_S / 4)
    while claim.stands():
        newest = detach(lambda: _run_session(renew, claim))
        for _waited_s in polling_loop(Clock(), 1.0, SESSION_S / 3):
            if os.waitpid(-1, os.WNOHANG)[0] == newest or not claim.stands():
                break


def _run_session(renew: Renew, claim: Claim) -> None:
    """Renew the claim, and hang up as soon as it no longer stands."""

    def hang_up() -> None:
        while claim.stands():
            time.sleep(0.1)
        # The group has the SSH client.
        os.killpg(0, signal.SIGTERM)

    # The exception lets Ansible remove the module from the delegate, and is not taken for a lost connection.
    signal.signal(signal.SIGTERM, lambda _number, _frame: sys.exit())
    threading.Thread(target=hang_up, daemon=True).start()
    renew(claim)
