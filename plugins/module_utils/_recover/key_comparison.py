# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of comparing the keys of nodes. It has counts only, so that no key name or value reaches the output.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from .._model.address import Address


@dataclass(frozen=True)
class KeyDifference:
    """How many keys of two nodes are equal, differ, or exist on one only.

    A key that is about to expire may be counted twice.

    Attributes:
        only_here: Keys that only the first node has.
        only_there: Keys that only the second node has.
        different: Keys of both with another type, value or expiry.
        same: Keys of both that are equal.
        unknown: Keys of both that cannot be judged: their elements are too large to read, or a module stores them
            differently.
    """

    only_here: int = 0
    only_there: int = 0
    different: int = 0
    same: int = 0
    unknown: int = 0


@dataclass(frozen=True)
class KeyComparison:
    """The result of comparing the keys of several nodes, pair by pair.

    Attributes:
        nodes: The nodes that were read.
        differences: The counts for each pair of nodes. A pair is stored in one order only.
        is_complete: Whether every key of these nodes was read in time.
        covered_percent: How many of their keys were read.
        unread: The nodes that could not be read, each with the reason.
        changed: The nodes whose data may have changed while they were read.
    """

    nodes: tuple[Address, ...] = ()
    differences: Mapping[tuple[Address, Address], KeyDifference] = field(default_factory=dict)
    is_complete: bool = False
    covered_percent: int = 0
    unread: Mapping[Address, str] = field(default_factory=dict)
    changed: frozenset[Address] = frozenset()

    def between(self, here: Address, there: Address) -> KeyDifference | None:
        """Return the counts of equal and differing keys for two nodes, or ``None`` if either was not read."""
        if mirrored := self.differences.get((there, here)):
            return replace(mirrored, only_here=mirrored.only_there, only_there=mirrored.only_here)
        return self.differences.get((here, there))

    def proves_equal(self, here: Address, there: Address) -> bool:
        """Return whether all keys of two nodes were read and are equal, and neither node changed meanwhile."""
        found = self.between(here, there)
        is_alike = found is not None and found == KeyDifference(same=found.same)
        return is_alike and self.is_complete and self.changed.isdisjoint((here, there))

    def as_result(self) -> dict[str, Any]:
        pairs = [
            {"here": str(here), "there": str(there), **asdict(found), "equal": self.proves_equal(here, there)}
            for (here, there), found in self.differences.items()
        ]
        return {
            "complete": self.is_complete,
            "covered_percent": self.covered_percent,
            "pairs": pairs,
            "unread": [{"address": str(address), "reason": reason} for address, reason in self.unread.items()],
            "changed": [str(address) for address in sorted(self.changed)],
        }


def comparison_lines(result: Mapping[str, Any]) -> list[str]:
    """Format the result of a comparison as lines for the terminal."""
    lines = [_format_node_pair_differences(pair) for pair in result["pairs"]]
    if lines and not result["complete"]:
        lines.append(f"only {result['covered_percent']} % of the keys were compared in time, so the rest may differ")
    lines += [f"{address} may have changed during the comparison" for address in result["changed"]]
    return lines + [f"{row['address']} was not compared: {row['reason']}" for row in result["unread"]]


def _format_node_pair_differences(pair: Mapping[str, Any]) -> str:
    here, there = pair["here"], pair["there"]
    if pair["equal"]:
        return f"{here} and {there} have equal data"
    unknown = f", {pair['unknown']} not comparable" if pair["unknown"] else ""
    return (
        f"keys: {pair['only_here']} only on {here}, {pair['only_there']} only on {there}, {pair['different']}"
        f" different, {pair['same']} equal{unknown}"
    )
