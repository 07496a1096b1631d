# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Represents differences between a master and a replica, and turns them into findings.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import IntEnum
from typing import NamedTuple

from .._model.abridged import abridged
from .._model.address import Address
from .._model.finding import CRITICAL, Check, Status
from .._model.profile import Profile
from .._model.snapshot import NodeView

MAX_TEXT_LENGTH = 120
MAX_NAMED = 5
"""A message names at most this many differences. The finding's table lists up to ``MAX_ROWS``."""
MAX_ROWS = 50


class Weight(IntEnum):
    """The severity of a difference between a replica and its master."""

    SLIGHT = 1
    """A warning. It decides only between replicas that are equal otherwise."""
    HARMFUL = 2
    """A warning. Applications may be worse off, so another replica is preferred whatever its priority."""
    CRITICAL = 3
    """The servers' current state proves that a promotion would do harm, so it requires a waiver."""
    LOSS = 4
    """The replica lacks data, or would lose some. It is promoted only with ``accept_loss``."""


class ReplicaDifference(NamedTuple):
    """One way in which a replica differs from its master.

    ``check`` names the check that reports it. ``remedy`` applies to the replica unless it names another node.
    ``prevents_failback`` says that the switchover works, but that its failback is certain to be refused.
    ``waived_by`` is another check whose waiver also accepts this difference.
    """

    check: str
    weight: Weight
    setting: str
    master: str
    replica: str
    consequence: str
    remedy: str
    prevents_failback: bool = False
    waived_by: str = ""

    def __str__(self) -> str:
        return f"{self.setting} (master: {self.master}, replica: {self.replica}): {self.consequence}"


class Pair(NamedTuple):
    """A master and one of its replicas, each with its profile (settings, users, modules and usage).

    Attributes:
        loopback_remedy: What to do if the master must not announce its address, because other hosts cannot use it.
    """

    master: NodeView
    replica: NodeView
    of_master: Profile
    of_replica: Profile
    loopback_remedy: str = ""

    @property
    def same_series(self) -> bool:
        return self.master.product == self.replica.product and self.master.same_series(self.replica)

    def values(self, setting: str) -> tuple[str, str]:
        """Return a setting's value on the master and on the replica. An unknown value is an empty string."""
        return (self.of_master.settings or {}).get(setting, ""), (self.of_replica.settings or {}).get(setting, "")


def counter(node: NodeView, name: str) -> int:
    """Return a numeric ``INFO`` field, or 0 if the node does not report it."""
    value = node.info.get(name, "")
    return int(value) if value.isdecimal() else 0


def shown(text: str) -> str:
    """Return text from a server, truncated and with unprintable characters replaced, for use in a message.

    Empty text is shown as a pair of quotes.
    """
    printable = "".join(letter if letter.isprintable() else "?" for letter in text[:MAX_TEXT_LENGTH])
    return (printable + "..." if len(text) > MAX_TEXT_LENGTH else printable) or '""'


def described(differences: Sequence[ReplicaDifference]) -> str:
    """List the first few differences for use in a message."""
    return abridged(differences, MAX_NAMED, "; ")


def as_check(replica: Address, differences: Sequence[ReplicaDifference], status: Status, override: str = "") -> Check:
    """Combine a replica's differences, which all belong to the same check, into one finding.

    ``override`` is appended to the remedy, and tells the user how to switch over anyway.
    """
    remedies = dict.fromkeys(difference.remedy for difference in differences[:MAX_NAMED])
    # A setting can also be wrong on both nodes.
    verb = (
        "has a problem with"
        if all(difference.master == difference.replica for difference in differences)
        else "differs from the master in"
    )
    other_waivers = {difference.waived_by for difference in differences if difference.weight >= Weight.CRITICAL}
    return Check(
        differences[0].check,
        status,
        f"{replica} {verb} {described(differences)}",
        " ".join([*remedies, override]).strip(),
        tuple(
            {
                "setting": difference.setting,
                "master": difference.master,
                "replica": difference.replica,
                "consequence": difference.consequence,
            }
            for difference in differences[:MAX_ROWS]
        ),
        waived_by=other_waivers.pop() if status == CRITICAL and len(other_waivers) == 1 else "",
    ).about(replica)
