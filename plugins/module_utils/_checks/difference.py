# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One difference between a master and a replica, with its weight, and differences as a check.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import IntEnum
from typing import NamedTuple

from .._model.abridged import abridged
from .._model.address import Address
from .._model.finding import Check, Status
from .._model.profile import Profile
from .._model.snapshot import NodeView

LONGEST_TEXT = 120
MOST_NAMED = 5
"""A sentence names this many differences. The table of the check has up to ``MOST_ROWS``."""
MOST_ROWS = 50


class Weight(IntEnum):
    """How much a difference counts."""

    SLIGHT = 1
    """A warning. It decides only between replicas that are equal otherwise."""
    HARMFUL = 2
    """A warning. Applications may be worse off, so another replica is preferred whatever its priority."""
    CRITICAL = 3
    """The servers show that it will hurt. The replica is promoted only if the check is waived."""
    LOSS = 4
    """The replica lacks data. It is promoted only with ``accept_loss``."""


class Difference(NamedTuple):
    """One row of the table. ``check`` is the name of the check that it belongs to, and ``remedy`` what to do on the replica, unless it says otherwise."""

    check: str
    weight: Weight
    setting: str
    master: str
    replica: str
    consequence: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.setting} (master: {self.master}, replica: {self.replica}): {self.consequence}"


class Pair(NamedTuple):
    """A master and one of its replicas, each with its profile."""

    master: NodeView
    replica: NodeView
    of_master: Profile
    of_replica: Profile

    @property
    def same_series(self) -> bool:
        return self.master.product == self.replica.product and self.master.same_series(self.replica)

    def values(self, setting: str) -> tuple[str, str]:
        """A setting of the master and of the replica; empty where it is not known."""
        return (self.of_master.settings or {}).get(setting, ""), (self.of_replica.settings or {}).get(setting, "")


def counter(node: NodeView, name: str) -> int:
    """A number of ``INFO``; 0 if the node does not tell it."""
    value = node.info.get(name, "")
    return int(value) if value.isdecimal() else 0


def shown(text: str) -> str:
    """Text of a server, fit for a message: printable, short, and visible if it is empty."""
    printable = "".join(letter if letter.isprintable() else "?" for letter in text[:LONGEST_TEXT])
    return (printable + "..." if len(text) > LONGEST_TEXT else printable) or '""'


def described(differences: Sequence[Difference]) -> str:
    """The first differences, as part of a sentence."""
    return abridged(differences, MOST_NAMED, "; ")


def as_check(replica: Address, differences: Sequence[Difference], status: Status, override: str = "") -> Check:
    """The check for differences of one replica that belong to one check. ``override`` says how to move all the same."""
    remedies = dict.fromkeys(it.remedy for it in differences[:MOST_NAMED])
    # A setting can also be wrong on both nodes.
    verb = "has a problem with" if all(it.master == it.replica for it in differences) else "differs from the master in"
    return Check(
        differences[0].check,
        status,
        f"{replica} {verb} {described(differences)}",
        " ".join([*remedies, override]).strip(),
        tuple(
            {"setting": it.setting, "master": it.master, "replica": it.replica, "consequence": it.consequence}
            for it in differences[:MOST_ROWS]
        ),
    ).about(replica)
