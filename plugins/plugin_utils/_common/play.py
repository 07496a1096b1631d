# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the play of a task.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any


def play_of(task: Any) -> Any:
    """Return the play that a task belongs to. ansible-core 2.14 lacks ``Task.get_play``."""
    if hasattr(task, "get_play"):
        return task.get_play()
    parent = task._parent
    while not hasattr(parent, "_play"):
        parent = parent._parent
    return parent._play
