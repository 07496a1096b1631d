# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""From a seed to an outage of three hosts. Each host has one node and one Sentinel; host 0 has the master. Pure."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from random import Random
from typing import Any, NamedTuple

SERVERS = ("redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")
PERSISTENCE = ("append-only", "snapshots", "append-only", "snapshots on replicas", "none")
HOSTS = (0, 1, 2)
OPERATORS = ("follows", "walks away", "declines")


class Step(NamedTuple):
    """The name of a method of `Stage`, and its argument: a host, a count or seconds."""

    action: str
    value: float

    def __str__(self) -> str:
        return f"{self.action} {self.value:g}"


@dataclass(frozen=True)
class Plan:
    """One outage.

    Attributes:
        steps: What happens before the operator arrives.
        meanwhile: What happens from then on, whatever the operator does.
        same_keys: Whether all writes change ten keys. Otherwise each makes a key.
        loads_slowly: Whether a node needs seconds for its files. Only from Redis 7.0 on does it answer meanwhile.
        reading_s: How long the operator reads a refusal. Within 20 s Sentinel demotes a second master.
        watch_s: How long after the operator's arrival the master dies.
        operator: Whether the printed commands are followed, the first result is ignored, or a plan is declined.
        heals: Whether Redis and Sentinel need no help, so that no hold may stay.
        trait: What is special about the deployment or its data: see `TRAITS`.
    """

    seed: int
    kind: str
    server: str
    persistence: str
    steps: tuple[Step, ...]
    meanwhile: tuple[Step, ...] = ()
    same_keys: bool = False
    loads_slowly: bool = False
    down_after_ms: int = 5000
    reading_s: float = 0.0
    watch_s: float = 45.0
    operator: str = "follows"
    heals: bool = False
    trait: str = ""
    quorum: int = 2

    def __str__(self) -> str:
        traits = [
            self.kind,
            self.server,
            self.persistence,
            *["same keys"] * self.same_keys,
            *["slow"] * self.loads_slowly,
            *filter(None, [self.trait]),
            self.operator,
        ]
        return f"seed {self.seed} ({', '.join(traits)})"


ARRIVAL = Step("arrive", 0)
"""Among the steps of a kind, the moment at which the operator comes. Without it, that is shortly after the last step."""


def _pause(random: Random, most_s: float) -> Step:
    return Step("wait", round(random.uniform(0, most_s), 1))


def _each(action: str, hosts: Iterable[int]) -> list[Step]:
    return [Step(action, host) for host in hosts]


def _staggered(random: Random, action: str, most_s: float, count: int = 3) -> list[Step]:
    return [step for host in random.sample(HOSTS, count) for step in (_pause(random, most_s), Step(action, host))]


def _lag(random: Random) -> list[Step]:
    """None, one or both replicas miss the last writes."""
    return [*_each("cut_link", random.sample((1, 2), random.randrange(3))), Step("write", random.randint(5, 80))]


def master_is_killed(random: Random) -> list[Step]:
    restart = [Step("boot", 0)] * (random.random() < 0.8)
    return [*_lag(random), Step("kill_node", 0), _pause(random, 4), *restart]


def two_hosts_die(random: Random) -> list[Step]:
    hosts = (0, random.choice((1, 2)))
    return [
        *_lag(random),
        *_each("cut_power", hosts),
        _pause(random, 8),
        *_each("boot", random.sample(hosts, random.randrange(3))),
    ]


def staggered_reboot(random: Random) -> list[Step]:
    return [*_staggered(random, "shut_down", 4), *_staggered(random, "boot", 4, random.choice((2, 3, 3)))]


def power_cut(random: Random) -> list[Step]:
    return [*_lag(random), *_each("cut_power", HOSTS), *_staggered(random, "boot", 1.5, random.choice((2, 3, 3)))]


def files_are_reset(random: Random) -> list[Step]:
    """After a failover, a configuration run restores the first day's files, and restarts the Sentinels and some nodes."""
    failover = [Step("kill_node", 0), Step("write", 20), Step("boot_as_replica", 0), Step("write", 20)]
    nodes = random.sample(HOSTS, random.randrange(4))
    return [*failover, *_each("reset_sentinel", HOSTS), *_each("reset_node", nodes), *_each("boot", HOSTS)]


def promotion_by_hand(random: Random) -> list[Step]:
    promoted = random.choice((1, 2))
    without_quorum = [*_lag(random), Step("kill_sentinel", promoted), Step("cut_power", 0)]
    returning = [Step("boot", 0)] * (random.random() < 0.7)
    return [
        *without_quorum,
        Step("promote", promoted),
        Step("write", random.randint(20, 150)),
        Step("boot", promoted),
        *returning,
    ]


def master_stalls(random: Random) -> list[Step]:
    return [Step("stall", random.randint(6, 14))]


def master_restarts(_random: Random) -> list[Step]:
    return [Step("stop_node", 0), Step("boot", 0)]


def replica_restarts(random: Random) -> list[Step]:
    return [Step("stop_node", 1), _pause(random, 3), Step("boot", 1)]


def old_master_returns(_random: Random) -> list[Step]:
    return [Step("kill_node", 0), Step("write", 50), Step("boot", 0)]


def master_is_cut_off(random: Random) -> list[Step]:
    return [Step("isolate", random.randint(12, 20))]


def failover_is_forced(_random: Random) -> list[Step]:
    return [Step("force_failover", 0)]


def _between(random: Random, least_s: float, most_s: float) -> Step:
    return Step("wait", round(random.uniform(least_s, most_s), 1))


def host_reboots(random: Random) -> list[Step]:
    """The master's host is silent, and then refuses connections until its servers have started."""
    silence = [Step("kill_sentinel", 0), Step("freeze", 0), _pause(random, 3), ARRIVAL, _between(random, 8, 14)]
    return [*_lag(random), *silence, Step("kill_node", 0), _between(random, 1, 5), Step("boot", 0)]


def master_restarts_soon(random: Random) -> list[Step]:
    return [*_lag(random), Step("kill_node", 0), ARRIVAL, _between(random, 1, 5), Step("boot", 0)]


def master_boots_last(random: Random) -> list[Step]:
    """All hosts reboot. The replicas go first, so that only the master has the last writes."""
    down = [step for host in random.sample((1, 2), 2) for step in (Step("shut_down", host), Step("write", 20))]
    up = [*_each("boot", (1, 2)), _pause(random, 3), ARRIVAL, _between(random, 3, 15), Step("boot", 0)]
    return [*down, Step("shut_down", 0), *up]


def cache_restarts(_random: Random) -> list[Step]:
    return [Step("stop_node", 0), Step("boot", 0)]


def one_of_two_restarts(random: Random) -> list[Step]:
    """There is one replica, which may have been cut off for up to 12 s."""
    cut = [Step("cut_link", 1), _between(random, 2, 12)] * (random.random() < 0.7)
    end = Step(random.choice(("kill_node", "stop_node")), 0)
    return [*cut, end, ARRIVAL, _between(random, 1, 5), Step("boot", 0)]


def cut_off_without_quorum(_random: Random) -> list[Step]:
    """The quorum is 3 of 3. The master's host is cut off for 40 s, together with its Sentinel and the application."""
    return [Step("kill_sentinel", 0), Step("isolate", 40), Step("wait", 4), ARRIVAL, Step("wait", 36), Step("boot", 0)]


def master_restarts_slowly(random: Random) -> list[Step]:
    """The master alone has the last writes, and is stopped for 42 s. The Sentinels would wait for 60 s."""
    lag = [*_each("cut_link", (1, 2)), Step("write", random.randint(20, 100))]
    return [*lag, Step("stop_node", 0), ARRIVAL, Step("wait", 42), Step("boot", 0)]


HEALING = (master_stalls, master_restarts, replica_restarts, old_master_returns, master_is_cut_off)
RESTARTING = (host_reboots, master_restarts_soon, master_boots_last, cache_restarts, one_of_two_restarts)
"""The master returns before Sentinels with the default `down-after-milliseconds` replace it."""
KINDS: tuple[Callable[[Random], list[Step]], ...] = (
    *(master_is_killed, two_hosts_die, staggered_reboot, power_cut, files_are_reset, promotion_by_hand),
    *RESTARTING,
    two_hosts_die,
    *HEALING,
    *(
        master_restarts,
        failover_is_forced,
        power_cut,
        cut_off_without_quorum,
        master_restarts_slowly,
        one_of_two_restarts,
    ),
)
"""Their number has no factor in common with those of servers, operators and kinds of persistence."""
TRAITS = ("one replica", "min-replicas", "job queue", "many keys")
SETTINGS_BY_KIND: dict[str, dict[str, Any]] = {
    "cut_off_without_quorum": {"quorum": 3, "down_after_ms": 5000, "watch_s": 70.0},
    "master_restarts_slowly": {"persistence": "append-only", "down_after_ms": 60_000, "watch_s": 70.0},
}
"""The fields of `Plan` that some kinds need, whatever the seed."""


def plan_of(seed: int, servers: Sequence[str] = SERVERS) -> Plan:
    random, kind = Random(seed), KINDS[seed % len(KINDS)]
    history = [step for host in random.sample(HOSTS, 3) for step in (Step("write", 40), Step("save", host))]
    persistence, trait = PERSISTENCE[seed % len(PERSISTENCE)], ""
    if kind in HEALING:
        trait = TRAITS[seed // len(KINDS) % len(TRAITS)]
    if kind is master_restarts:
        persistence = "append-only"
    if kind is cache_restarts:
        persistence = "none"
    if kind is one_of_two_restarts:
        trait = "one replica"
    steps = [*history, *kind(random)]
    steps += [] if ARRIVAL in steps else [_pause(random, 3), ARRIVAL]
    arrival = steps.index(ARRIVAL)
    is_patient = kind in (*HEALING, *RESTARTING) or random.random() < 0.25
    plan = Plan(
        seed,
        kind.__name__,
        servers[seed % len(servers)],
        persistence,
        tuple(step for step in steps[:arrival] if trait != "one replica" or step != Step("save", 2)),
        tuple(steps[arrival + 1 :]),
        same_keys=random.random() < 0.3,
        loads_slowly=random.random() < 0.4 and trait != "many keys",
        down_after_ms=30_000 if is_patient and kind not in (files_are_reset, old_master_returns) else 5000,
        reading_s=random.choice((2, 20)),
        operator=OPERATORS[seed % len(OPERATORS)],
        heals=kind in HEALING,
        trait=trait,
    )
    return replace(plan, **SETTINGS_BY_KIND.get(plan.kind, {}))
