# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shortens long lists for messages.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable


def abridged(items: Iterable[object], most: int = 8, separator: str = ", ") -> str:
    """Join the first ``most`` items and count the rest, as in ``a, b and 3 more``.

    Pass ``"; "`` as ``separator`` if the items contain commas.
    """
    texts = [str(item) for item in items]
    more = f"{separator.strip(', ')} and {len(texts) - most} more" if texts[most:] else ""
    return separator.join(texts[:most]) + more
