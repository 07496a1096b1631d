# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Long lists, as part of a message.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable


def abridged(items: Iterable[object], most: int = 8, separator: str = ", ") -> str:
    """The first items, and how many more there are. Items that hold commas need the ``separator`` ``"; "``."""
    texts = [str(item) for item in items]
    more = f"{separator.strip(', ')} and {len(texts) - most} more" if texts[most:] else ""
    return separator.join(texts[:most]) + more
