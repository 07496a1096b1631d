# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Looks up many host names on the controller, within a time limit.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import socket
import threading
import time
from collections import deque
from collections.abc import Sequence
from pathlib import Path

from ansible import constants

from .files import replace_file

TIME_LIMIT_S = 10.0
"""The time for all names together. A resolver waits 5 s for a dead name server before it asks the next."""
_THREADS = 32


def look_up(names: Sequence[str]) -> dict[str, list[str]]:
    """Map names to their IP addresses, asking in the given order. Those without an answer in time are left out.

    The answer is kept until Ansible ends. Each task of a role asks again, and all must see the same hosts.
    """
    path = Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_dns_{hashlib.sha256(json.dumps(names).encode()).hexdigest()}")
    if not path.exists():
        replace_file(path, json.dumps(_ask(names)), 0o600)
    found: dict[str, list[str]] = json.loads(path.read_text("utf-8"))
    return found


def _ask(names: Sequence[str]) -> dict[str, list[str]]:
    waiting, deadline_s = deque(names), time.monotonic() + TIME_LIMIT_S
    found: dict[str, list[str]] = {}

    def work() -> None:
        while waiting and time.monotonic() < deadline_s:
            # Another thread may have taken the last name. An impossible name raises UnicodeError.
            with contextlib.suppress(IndexError, OSError, UnicodeError):
                name = waiting.popleft()
                found[name] = [str(row[4][0]) for row in socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)]

    # A look-up cannot be cancelled, and a ThreadPoolExecutor would wait for it when the process ends.
    threads = [threading.Thread(target=work, daemon=True) for _name in names[:_THREADS]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0.0, deadline_s - time.monotonic()))
    return found.copy()
