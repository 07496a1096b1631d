# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the benchmark measures, and in which order. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

IDLE_CLIENTS, BLOCKED_CLIENTS, CROWD = 5000, 1000, 9000
READERS = 2000


@dataclass(frozen=True)
class Case:
    """One way to move a master, in one setting.

    Attributes:
        name: What `--cases` calls it.
        title: What the page calls it.
        runs: How many moves are made of it, with each version of the collection.
        strategy: One of `strategies.STRATEGIES`.
        compared: Whether the baseline is measured, too, if the run has one.
        round_trip_ms: The round trip of a proxy between the module and the servers; `None` for no proxy.
        one_sentinel_far: Whether only the last Sentinel is at that distance.
        writers: How many processes write with redis-py.
        idle_clients: How many further clients are connected to the old master.
        idle_readers: How many further clients are connected to each replica.
        blocked_clients: How many further clients wait there in `BLPOP`.
        ad_hoc: Whether the module is run by the command `ansible`.
        promotion: The module's option.
        late: Whether the module gets `disconnect_clients: late`.
        library: The library of one application that writes in place of the four writers of redis-py.
            In a cluster, it uses the cluster client of that library.
        against: The module's case with the same writers, with which a command of the servers is compared.
    """

    name: str
    title: str
    server: str
    runs: int
    strategy: str = "fenced"
    compared: bool = False
    round_trip_ms: float | None = None
    one_sentinel_far: bool = False
    writers: int = 4
    idle_clients: int = 0
    idle_readers: int = 0
    blocked_clients: int = 0
    ad_hoc: bool = False
    promotion: str = "auto"
    late: bool = False
    library: str = ""
    against: str = "direct"


@dataclass(frozen=True)
class Turn:
    """One move: of a case, by the collection under test or by the baseline."""

    case: Case
    baseline: bool = False

    @property
    def stage(self) -> tuple[str, str, str]:
        """Moves with the same server and strategy share their deployment. A cluster serves one case, so that each has first and second moves."""
        return self.case.server, self.case.strategy, self.case.name if self.case.strategy == "cluster" else ""


CASES = (
    Case("proxy-0", "round trip 0 ms", "redis-7.0", 9, compared=True, round_trip_ms=0),
    Case("direct", "no proxy", "valkey-9.1", 12, compared=True),
    Case("proxy-10", "round trip 10 ms", "redis-7.0", 7, compared=True, round_trip_ms=10),
    Case("cluster", "in a cluster: `CLUSTER FAILOVER`", "valkey-9.1", 12, "cluster"),
    Case("proxy-1", "round trip 1 ms", "redis-7.0", 5, compared=True, round_trip_ms=1),
    *(
        Case(
            f"proxy-{ms}", f"round trip {ms} ms, one writer", "redis-8.2", 3, compared=True, round_trip_ms=ms, writers=1
        )
        for ms in (40, 80, 150)
    ),
    Case(
        "far-sentinel",
        "80 ms to one Sentinel, one writer",
        "redis-8.2",
        3,
        compared=True,
        round_trip_ms=80,
        one_sentinel_far=True,
        writers=1,
    ),
    Case("idle", f"no proxy, {IDLE_CLIENTS:,} idle clients", "valkey-9.1", 5, compared=True, idle_clients=IDLE_CLIENTS),
    Case(
        "readers",
        f"no proxy, {READERS:,} idle clients on each replica",
        "redis-7.0",
        12,
        compared=True,
        idle_readers=READERS,
    ),
    Case(
        "blocked",
        f"no proxy, {BLOCKED_CLIENTS:,} blocked clients",
        "valkey-9.1",
        5,
        compared=True,
        blocked_clients=BLOCKED_CLIENTS,
    ),
    Case("crowd", f"no proxy, {CROWD:,} blocked clients", "redis-8.2", 3, blocked_clients=CROWD),
    Case(
        "crowd-late", f"no proxy, {CROWD:,} blocked clients, `late`", "redis-8.2", 3, blocked_clients=CROWD, late=True
    ),
    Case("ioredis", "no proxy, ioredis", "valkey-9.1", 12, compared=True, library="ioredis"),
    Case("lettuce", "no proxy, Lettuce", "valkey-9.1", 12, compared=True, library="lettuce"),
    *(
        Case(f"cluster-{name}", f"`CLUSTER FAILOVER`, {title}", "valkey-9.1", 4, "cluster", library=name, against=name)
        for name, title in (("ioredis", "ioredis"), ("lettuce", "Lettuce"))
    ),
    Case("ad-hoc", "no proxy, ad-hoc command", "redis-7.0", 3, ad_hoc=True),
    Case("redis-6.2", "no proxy", "redis-6.2", 3),
    Case("redis-8.2", "no proxy", "redis-8.2", 3),
    Case("sentinel", "no proxy, `promotion: sentinel`", "redis-8.2", 3, promotion="sentinel"),
    Case("failover-to", "without Sentinel: `FAILOVER TO`", "valkey-9.1", 3, "failover_to"),
    Case("coordinated", "`SENTINEL FAILOVER ... COORDINATED`", "valkey-9.1", 3, "coordinated"),
    Case("plain", "`SENTINEL FAILOVER`", "valkey-9.1", 1, "plain"),
)


def schedule(cases: Sequence[Case]) -> list[Turn]:
    """Return all moves in their order.

    The cases of which ratios are taken come in turn, and the two versions take turns in coming first. So a machine whose speed drifts favours nobody.
    """
    in_turn = [
        case for case in cases if case.compared or case.blocked_clients or case.library or case.strategy == "cluster"
    ]
    turns = [
        Turn(case, baseline)
        for number in range(max((case.runs for case in in_turn), default=0))
        for first in (True, False)
        for case in in_turn
        if number < case.runs and (case.compared or first)
        for baseline in [case.compared and first == bool(number % 2)]
    ]
    return turns + [Turn(case) for case in cases if case not in in_turn for _run in range(case.runs)]
