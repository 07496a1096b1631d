# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists and plurals for messages.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

ACTION_WORDS = {
    "nothing": "leave the master where it is",
    "repair": "only make repairs",
    "join": "wait for the failover in progress",
    "finish": "complete an unfinished switchover",
}
"""How "a run would" continues, for each action of a plan that starts no switchover."""


def joined(items: Iterable[object]) -> str:
    """Join several things with commas."""
    return ", ".join(str(item) for item in items)


def counted(number: int, noun: str) -> str:
    """Format a number with its noun, for example ``1 replica`` or ``2 replicas``."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def with_verb(items: Collection[object], singular: str, plural: str, noun: str = "") -> str:
    """Join items and add the verb that agrees with them, for example ``Sentinel A is`` or ``Sentinels A, B are``."""
    is_one = len(items) == 1
    return f"{noun}{'s' if noun and not is_one else ''} {joined(items)} {singular if is_one else plural}".lstrip()
