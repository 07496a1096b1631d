# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the play of a task, and how it runs its hosts.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def play_of(task: Any) -> Any:
    """Return the play that a task belongs to. ansible-core 2.14 lacks ``Task.get_play``."""
    if hasattr(task, "get_play"):
        return task.get_play()
    parent = task._parent
    while not hasattr(parent, "_play"):
        parent = parent._parent
    return parent._play


def runs_freely(task: Any, task_vars: Mapping[str, Any]) -> bool:
    """Return whether several hosts can reach a task at different times (strategy ``free`` or ``host_pinned``).

    With one host or ``serial: 1`` they cannot. ``ansible_play_batch`` is not used, because it shrinks as hosts fail.
    """
    hosts, play = len(task_vars.get("ansible_play_hosts_all", ())), play_of(task) if "hostvars" in task_vars else None
    if hosts <= 1 or play is None or not str(play.strategy).endswith(("free", "host_pinned")):
        return False
    sizes = [
        max(1, int(size[:-1]) * hosts // 100) if size.endswith("%") else int(size) for size in map(str, play.serial)
    ]
    return set(sizes) != {1}
