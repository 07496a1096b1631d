# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Describes JSON data by how it differs from earlier data.

The patch of an object has only the keys that differ, and null for a key that is gone, as in a JSON merge patch (RFC 7396).
The patch of a list names every element, but one that the earlier list has is replaced by its index there.
"""

from __future__ import annotations

import json
from typing import Any


def _text(value: Any) -> str:
    """What is compared. Python itself takes 1 and True for equal."""
    return json.dumps(value, sort_keys=True)


def _patch(earlier: Any, later: Any) -> Any:
    if isinstance(earlier, dict) and isinstance(later, dict):
        return {
            key: _patch(earlier.get(key), later.get(key))
            for key in earlier | later
            if _text(earlier.get(key)) != _text(later.get(key))
        }
    if isinstance(earlier, list) and isinstance(later, list):
        indexes = {_text(element): index for index, element in enumerate(earlier)}
        return [indexes.get(_text(element), element) for element in later]
    return later


def apply_patch(earlier: Any, patch: Any) -> Any:
    """The data that a patch makes of the earlier data."""
    if isinstance(earlier, dict) and isinstance(patch, dict):
        changed = {key: apply_patch(earlier.get(key), value) for key, value in patch.items()}
        return {key: value for key, value in (earlier | changed).items() if value is not None}
    if isinstance(earlier, list) and isinstance(patch, list):
        return [earlier[element] if type(element) is int else element for element in patch]
    return patch


def make_patch(earlier: dict[str, Any], later: dict[str, Any]) -> dict[str, Any]:
    """The patch that turns the earlier data into the later.

    Raises:
        ValueError: No patch does so, because of a null in an object or a whole number in a list.
    """
    patch: dict[str, Any] = _patch(earlier, later)
    try:
        is_exact = _text(apply_patch(earlier, patch)) == _text(later)
    except IndexError:
        is_exact = False
    if not is_exact:
        raise ValueError("a patch cannot keep a null in an object, or a whole number in a list")
    return patch
