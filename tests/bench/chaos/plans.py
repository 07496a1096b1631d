# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""From a seed to the plan of a trial: which faults strike, and at which message. Pure."""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import dataclass, replace

SERVERS = ("redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")
DOWN_AFTER_MS = 5000
NODES = ("master", "target", "sibling")
SENTINELS = ("sentinel-0", "sentinel-1", "sentinel-2")
RECEIVER = "receiver"
"""The server to which the chosen message goes."""
ORDERS = 12
"""About as many messages of a switchover change something. A trial that has fewer is repeated with an earlier one."""

FAULTS = {
    "kill_module": "the module is killed",
    "stop_module": "the module stands still",
    "cut": "the connection is closed",
    "drop": "the connection goes silent",
    "delay": "the connection holds everything up",
    "split": "the connection holds up a message from its first order on, or else what follows that order",
    "stop": "a server stands still",
    "kill": "a server is killed, and stays away until there is a master",
    "restart": "a server is killed, and starts again at once",
    "wipe": "a node is killed, and starts again without its data",
    "rival": "an operator sends SENTINEL FAILOVER, and from then on the servers may stutter",
}
_SINGLE = {"kill_module": 5, "stop_module": 2, "cut": 2, "drop": 1, "delay": 2, "stop": 3, "kill": 2, "restart": 3}
_STALLS = ("stop_module", "delay", "stop")
_SHORT_S = (0.03, 0.08, 0.15, 0.4, 1.0, 1.5, 2.3)
"""Below half of ``down-after-milliseconds``. The last one sends a Sentinel into TILT."""
_LONG_S = (3.0, 4.0, 7.0, 9.0)
_ROUND_TRIPS_MS = (20, 40, 60, 80, 80, 150)
_STUTTERS_S = (0.0, 0.05, 0.15, 0.4)


@dataclass(frozen=True)
class Fault:
    """What goes wrong, and when.

    An order is a message that changes something. The fence is the first. So a moment keeps its meaning if polls are added or repeated.

    Attributes:
        name: One of `FAULTS`.
        order: The number of an order, or words that stand in it.
        later: How many messages of any kind after that order the fault strikes; 0 for the order itself.
        delivered: Whether that message reaches its server first.
        victim: The server that is hit, if one is.
        seconds: How long a stall lasts. For a rival, the longest stutter.
    """

    name: str
    order: int | str
    later: int = 0
    delivered: bool = False
    victim: str = ""
    seconds: float = 0.0

    def __str__(self) -> str:
        what = " ".join(filter(None, (self.name, self.victim, f"{self.seconds:g} s" if self.seconds else "")))
        return f"{what} {'after' if self.delivered else 'before'} order {self.order}" + f"+{self.later}" * bool(
            self.later
        )


@dataclass(frozen=True)
class Plan:
    """One trial.

    Attributes:
        name: The seed, or another name.
        sibling_preferred: Whether Sentinel would choose the other replica than the target.
        promotion: The module's option.
        unattended: Whether the second run comes only when Sentinel alone has brought about a master.
        tilt: Whether a Sentinel goes into TILT after two seconds, as by default. If not, the lab's tolerance of a busy machine stays.
        round_trip_ms: The module's distance from the servers.
        far: The only server at that distance. Empty for all.
    """

    name: str
    server: str
    faults: tuple[Fault, ...]
    sibling_preferred: bool = True
    promotion: str = "auto"
    unattended: bool = False
    down_after_ms: int = DOWN_AFTER_MS
    tilt: bool = True
    round_trip_ms: int = 0
    far: str = ""

    def __str__(self) -> str:
        words = [str(fault) for fault in self.faults]
        words += ["Sentinel promotes"] * (self.promotion == "sentinel") + ["unattended"] * self.unattended
        words += [f"{self.round_trip_ms} ms to {self.far or 'all'}"] * bool(self.round_trip_ms)
        return f"{self.name} {self.server}: {', '.join(words)}"

    @property
    def single(self) -> bool:
        """Whether the whole promise holds: there is one fault, and it is none of the documented exceptions."""
        return len(self.faults) <= 1 and not any(
            fault.name in ("wipe", "rival") or self.is_long(fault) for fault in self.faults
        )

    def is_long(self, fault: Fault) -> bool:
        """Whether a stall is longer than the promise covers."""
        return fault.seconds >= self.down_after_ms / 2000

    def within(self, orders: int) -> Plan:
        """Return this plan for a run that sends only so many orders."""
        faults = [
            replace(fault, order=(fault.order - 1) % orders + 1, later=0) if isinstance(fault.order, int) else fault
            for fault in self.faults
        ]
        return replace(self, faults=tuple(faults))


def plan_of(seed: int, servers: Sequence[str] = SERVERS) -> Plan:
    """Return the plan of a seed. Every third seed goes beyond a single fault, every second is at a distance, and the servers take turns."""
    dice = random.Random(seed)
    plan = Plan(
        name=str(seed),
        server=servers[seed // 3 % len(servers)],
        faults=(_single(dice),) if seed % 3 else _beyond(dice),
        sibling_preferred=dice.random() < 0.7,
        promotion="sentinel" if dice.random() < 0.1 else "auto",
        unattended=dice.random() < 0.4,
    )
    faults = (replace(it, name="split") if it.name == "delay" and dice.random() < 0.5 else it for it in plan.faults)
    plan = replace(plan, faults=tuple(faults))
    if seed % 2:
        return plan
    far = dice.choice(SENTINELS) if dice.random() < 0.25 else ""
    return replace(plan, round_trip_ms=dice.choice(_ROUND_TRIPS_MS), far=far)


def kills(servers: Sequence[str]) -> list[Plan]:
    """Return plans that kill the module before and after each order, with and without a second run at once."""
    moments = [(order, delivered) for order in range(1, ORDERS + 1) for delivered in (False, True)]
    cases = [(server, *moment, alone) for server in servers for moment in moments for alone in (False, True)]
    return [
        Plan(f"kill-{number}", server, (Fault("kill_module", order, delivered=delivered),), unattended=alone)
        for number, (server, order, delivered, alone) in enumerate(cases, 1)
    ]


def _single(dice: random.Random) -> Fault:
    (name,) = dice.choices(list(_SINGLE), list(_SINGLE.values()))
    return _fault(dice, name, dice.choice(_SHORT_S) if name in _STALLS else 0.0)


def _beyond(dice: random.Random) -> tuple[Fault, ...]:
    (kind,) = dice.choices(("two", "long", "rival", "wipe"), (4, 3, 3, 1))
    if kind == "long":
        return (_fault(dice, dice.choice(_STALLS), dice.choice(_LONG_S)),)
    if kind == "rival":
        return (replace(_fault(dice, kind, dice.choice(_STUTTERS_S)), victim=dice.choice(SENTINELS)),)
    if kind == "wipe":
        return (replace(_fault(dice, kind, 0.0), victim=dice.choice(NODES[:2])),)
    first, second = sorted((_single(dice), _single(dice)), key=lambda fault: (fault.order, fault.later))
    # A dead module sends no further message at which the other fault could strike.
    if first.name == "kill_module":
        first = replace(first, name="cut")
    return first, second


def _fault(dice: random.Random, name: str, seconds: float) -> Fault:
    # Most can go wrong until the Sentinels are told, which is in the first half.
    order = dice.randint(1, dice.choice((ORDERS // 2, ORDERS // 2, ORDERS)))
    victim = dice.choice((*NODES, *NODES[:2], *SENTINELS, RECEIVER, RECEIVER))
    later, delivered = dice.choice((0, 0, 0, 0, 1, 2, 3)), dice.random() < 0.5
    return Fault(name, order, later, delivered, victim if name in ("stop", "kill", "restart") else "", seconds)
