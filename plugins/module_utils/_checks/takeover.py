# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica can take over from the master: one comparison of data, users, replication, modules and settings.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import NamedTuple

from .._model.address import Address
from .._model.snapshot import Snapshot
from .compare_data import compare_data
from .compare_settings import compare_modules, compare_replication, compare_settings
from .compare_users import compare_users
from .difference import Difference, Pair, Weight, as_check, described
from .names import MODULES, SETTINGS, TAKEOVER_CHECKS, USERS
from .result import CRITICAL, Check

COMPARISONS = (compare_data, compare_users, compare_replication, compare_modules, compare_settings)

NEEDED = {USERS: ("users", "ACL LIST"), MODULES: ("modules", "MODULE LIST"), SETTINGS: ("settings", "CONFIG GET")}
"""Check -> the part of a profile that it compares, and the command that shows it."""


class Comparison(NamedTuple):
    """A replica beside the master.

    Attributes:
        address: The replica.
        differences: The differences, the heaviest first.
        unread: For each check that could not compare: why not.
        made: Whether both nodes could be asked. If not, nothing is known.
    """

    address: Address
    differences: tuple[Difference, ...] = ()
    unread: tuple[tuple[str, str], ...] = ()
    made: bool = False

    def at_least(self, weight: Weight) -> list[Difference]:
        return [it for it in self.differences if it.weight >= weight]

    @property
    def harm(self) -> tuple[int, ...]:
        """How bad it would be as a master, for sorting. Slight differences do not count."""
        return tuple(len(self.at_least(it)) for it in (Weight.LOSS, Weight.CRITICAL, Weight.HARMFUL))

    @property
    def loss(self) -> str:
        """Why it is known to lack data; empty if it is not."""
        lost = self.at_least(Weight.LOSS)
        return f"{self.address} lacked data before the move: {described(lost)}" if lost else ""

    def obstacles(self, waivers: Collection[str] = (), accept_loss: bool = False) -> list[Check]:
        """The failed checks that keep it from being promoted. No waiver accepts a loss."""
        standing = [
            it
            for it in self.at_least(Weight.CRITICAL)
            if not (accept_loss if it.weight == Weight.LOSS else it.check in waivers)
        ]
        return [as_check(self.address, rows, CRITICAL, way_out(rows)) for rows in by_check(standing)]


def by_check(differences: Collection[Difference]) -> list[list[Difference]]:
    """The differences of each check that has some."""
    return [rows for name in TAKEOVER_CHECKS if (rows := [it for it in differences if it.check == name])]


def way_out(differences: list[Difference]) -> str:
    """How to move in spite of the critical differences of one check."""
    if differences[0].weight == Weight.LOSS:
        return "Only if these data do not matter, set accept_loss to true."
    return f"To move all the same, add {differences[0].check} to waivers."


def compare(snapshot: Snapshot, address: Address) -> Comparison:
    """Compare a replica with the master. Nothing is compared with a master that is down: any replica is better than none."""
    master, replica = snapshot.node(snapshot.master_address), snapshot.node(address)
    if master is None or replica is None or master.profile is None or replica.profile is None:
        return Comparison(address)
    if not master.is_master or replica.is_master or snapshot.master_is_down:
        return Comparison(address)
    pair = Pair(master, replica, master.profile, replica.profile)
    found = sorted((it for function in COMPARISONS for it in function(pair)), key=lambda it: -it.weight)
    # A setting that two comparisons name stands once, with the greater weight.
    heaviest: dict[str, Difference] = {}
    for difference in found:
        heaviest.setdefault(difference.setting, difference)
    return Comparison(address, tuple(heaviest.values()), tuple(_unread(pair)), made=True)


def _unread(pair: Pair) -> Iterable[tuple[str, str]]:
    for name, (part, command) in NEEDED.items():
        if getattr(pair.of_master, part) is None or getattr(pair.of_replica, part) is None:
            yield name, f"the {part} were not compared, because {command} is refused (docs/permissions.md)"
