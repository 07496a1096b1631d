# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The master that a majority of the Sentinels reports; if there is none, what each Sentinel said.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ...module_utils._model.address import Address
from ...module_utils._model.snapshot import SentinelView, is_loopback


@dataclass(frozen=True)
class Agreement:
    """How the Sentinels of a master voted.

    ``master`` is the address that a majority names, spelled as the first of them spells it; ``None`` where there is no
    majority.
    """

    master_name: str
    master: Address | None
    named_by: int
    asked: int
    answered: int
    knowing: int
    said: tuple[str, ...]

    @property
    def needed(self) -> int:
        return self.asked // 2 + 1

    @property
    def reason(self) -> str:
        """The error message for when no majority agrees on a master, including each Sentinel's answer."""
        return f"{self._summary}. {'; '.join(self.said)}."

    @property
    def _summary(self) -> str:
        if not self.answered:
            return f"Every Sentinel query failed for the master {self.master_name}"
        if not self.knowing:
            return f"No reachable Sentinel knows a master called {self.master_name}"
        return (
            f"No majority of the Sentinels reports one master of {self.master_name}: at most {self.named_by} of "
            f"{self.asked} report the same address, and {self.needed} are needed"
        )


def agreement(master_name: str, views: Sequence[SentinelView], identity: Callable[[Address], Address]) -> Agreement:
    """Count which master address each Sentinel reports, and find the address that has a majority, if any.

    A Sentinel that answers but does not know the master does not watch it, and is not counted. A Sentinel that does not
    answer is counted, because it may watch the master.

    Args:
        master_name: The name of the master.
        views: What each Sentinel says.
        identity: Returns one and the same address for every spelling of it.
    """
    voters = [view for view in views if view.master is not None or not view.reachable]
    votes: dict[Address, list[Address]] = {}
    for view in voters:
        if view.current is not None:
            votes.setdefault(identity(view.current), []).append(view.current)
    most = max(votes.values(), key=len, default=[])
    return Agreement(
        master_name=master_name,
        master=min(most, key=lambda address: is_loopback(address.host)) if len(most) > len(voters) // 2 else None,
        named_by=len(most),
        asked=len(voters),
        answered=sum(view.reachable for view in views),
        knowing=sum(view.master is not None for view in views),
        said=tuple(f"Sentinel {view.address}: {_answer(view)}" for view in views),
    )


def _answer(view: SentinelView) -> str:
    if not view.reachable:
        return view.error.rstrip(".")
    return str(view.current) if view.current is not None else "no such master"
