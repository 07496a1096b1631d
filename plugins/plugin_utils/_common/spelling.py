# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the name that a misspelt one was probably meant to be.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import difflib
from collections.abc import Collection, Iterable

from ...module_utils._input.inventory_names import is_address

SIMILAR = 0.85
"""How similar two names must be (0 to 1, difflib) for one to count as a misspelling of the other."""


def is_one_typo(typed: str, meant: str) -> bool:
    """Return whether two names differ by one typo: a missing, added or wrong letter, or two swapped letters."""
    if typed == meant or abs(len(typed) - len(meant)) > 1:
        return False
    start = 0
    while start < min(len(typed), len(meant)) and typed[start] == meant[start]:
        start += 1
    rest, wanted = typed[start:], meant[start:]
    return (
        rest[1:] == wanted
        or rest == wanted[1:]
        or (bool(rest) and bool(wanted) and rest[1:] == wanted[1:])
        or (len(rest) > 1 and rest[:2] == wanted[1::-1] and rest[2:] == wanted[2:])
    )


def nearest(typed: str, known: Iterable[str], similar: float = SIMILAR) -> str:
    """Return the known name that was probably meant; empty if none is similar enough.

    ``similar`` is the minimum ``difflib`` similarity to ``typed``, from 0 to 1. A name that is one typo away always
    matches.
    """
    names = sorted(known)
    typos = [name for name in names if is_one_typo(typed, name)]
    if typos:
        return typos[0]
    close = difflib.get_close_matches(typed, names, 1, similar)
    return close[0] if close else ""


def misspelt_host(typed: str, inventory: Collection[str]) -> str:
    """Return a sentence with the inventory's nearest name; empty if ``typed`` is in the inventory, or none is near."""
    if typed in inventory or is_address(typed):
        return ""
    with_domain = (name for name in inventory if name.startswith(f"{typed}."))
    meant = next(with_domain, "") or nearest(typed, inventory)
    return meant and f"The inventory has no host {typed}; the nearest name is {meant}."
