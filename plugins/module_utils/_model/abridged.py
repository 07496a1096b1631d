# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shortens long lists for messages.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from typing import TypeVar

_KeyT = TypeVar("_KeyT", bound=Hashable)


def abridged(items: Iterable[object], most: int = 8, separator: str = ", ") -> str:
    """Join the first ``most`` items and count the rest, as in ``a, b and 3 more``.

    Pass ``"; "`` as ``separator`` if the items contain commas.
    """
    texts = [str(item) for item in items]
    more = f"{separator.strip(', ')} and {len(texts) - most} more" if texts[most:] else ""
    return separator.join(texts[:most]) + more


def grouped(pairs: Iterable[tuple[str, _KeyT]]) -> dict[_KeyT, list[str]]:
    """Gather the names that have the same thing to say, so that a message says it once."""
    found: dict[_KeyT, list[str]] = {}
    for name, key in pairs:
        found.setdefault(key, []).append(name)
    return found
