# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The controller's part of the lock of a rolling maintenance. ``_client/rolling_lock.py`` has the module's part.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import os
import random
import socket
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, Callable

from ansible import constants

from ...module_utils._client.background import detach
from ...module_utils._client.rolling_lock import LEASE_S, Claim
from ...module_utils._model.rolling_lock import FREE_AFTER_S

_PREFIX = "redis_ha_lock_"
Ask = Callable[[Claim], "dict[str, Any]"]


def take(ask: Ask, maintained: Sequence[str], show: Callable[[str], None]) -> dict[str, Any]:
    """Take or keep the lock, and mark the ``maintained`` servers in place of the earlier ones.

    ``ask`` runs topology_info with a claim. Return its result, which has failed if another run keeps the lock.
    """
    earlier, turn, machine = _claims(), time.time_ns(), socket.gethostname()
    # Ansible's temporary folder has a random name, and all tasks of a run share it.
    file = Path(constants.DEFAULT_LOCAL_TMP, f"{_PREFIX}{turn}")
    run = hashlib.sha256(os.fsencode(f"{machine} {file.parent}")).hexdigest()[:16]
    claim = Claim(run, turn, maintained, bool(maintained or not earlier), machine, os.getppid(), str(file))
    file.touch()
    result = _wait_out_others(ask, claim, show)
    lock = result.pop("_lock", None)
    for path in earlier if lock else [file]:
        path.unlink()
    if lock and lock["is_leased"]:
        detach(lambda: _renew(ask, replace(claim, is_checked=False, groups=lock["groups"])))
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


def _renew(ask: Ask, claim: Claim) -> None:
    """Repeat the claim while it stands. If the delegate has gone, the next one takes over."""
    time.sleep(LEASE_S / 4)
    while claim.stands():
        ask(claim)
        time.sleep(LEASE_S / 4)
