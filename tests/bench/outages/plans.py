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
LOADS_S = 3.5
OPERATORS_OF_RECOVER = ("follows", "walks away", "declines")
OPERATORS = (*OPERATORS_OF_RECOVER, "reads status")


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
        stays_s: How long the master is watched after a green run, at least.
        operator: Whether the commands that `recover` prints are followed, its first result is ignored, its plan is
            declined, or only `status` is followed.
        heals: Whether Redis and Sentinel need no help, so that no hold may stay.
        trait: What is special about the deployment or its data: see `TRAITS`.
        is_in_doubt: Whether replacing the master may cost writes that it still has: see `DOUBTS`.
        repair: What the control does on arrival. So does every operator at the end, if there is still no master.
        hosts: "addresses" or "names" if the hosts need a network of their own, and are known by these. With "two
            addresses", none is loopback, and each node listens on a second one. The first node also has 127.0.0.1.
        master_loads_s: How long the first master needs for its files, if `loads_slowly`.
        needs_no_help: Whether Sentinel can act and the replicas are current: see `CRASHES`.
        options: Further options of `recover` in the operator's inventory.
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
    stays_s: float = 40.0
    operator: str = "follows"
    heals: bool = False
    trait: str = ""
    quorum: int = 2
    is_in_doubt: bool = False
    repair: tuple[Step, ...] = ()
    hosts: str = ""
    master_loads_s: float = LOADS_S
    needs_no_help: bool = False
    options: tuple[tuple[str, int], ...] = ()

    @property
    def follows_advice(self) -> bool:
        return self.operator in ("follows", "reads status")

    def __str__(self) -> str:
        traits = [
            self.kind,
            self.server,
            self.persistence,
            *["same keys"] * self.same_keys,
            *["slow"] * self.loads_slowly,
            *filter(None, [self.trait]),
            *[f"quorum {self.quorum}"] * (bool(self.hosts) or self.quorum != 2),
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


def _links_are_lost(random: Random, gap_s: float) -> list[Step]:
    """The master alone takes writes, and dies. They are counted, not timed, so that a run and its control have as many."""
    alone = [Step("write", random.randint(40, 120)), *[Step("save", 0)] * (random.random() < 0.5), Step("write", 20)]
    return [*_each("cut_link", (1, 2)), *alone, Step("idle", gap_s), Step("kill_node", 0)]


def links_lost_long_ago(random: Random) -> list[Step]:
    """The gap is over ten times `down-after-milliseconds`, so Sentinel promotes nobody."""
    return [*_links_are_lost(random, 31), _between(random, 1, 5), ARRIVAL]


def links_lost_lately(random: Random) -> list[Step]:
    """Sentinel will promote a stale replica, unless the master is started within 30 s."""
    return _links_are_lost(random, random.randint(16, 22))


def links_lost_and_replaced(random: Random) -> list[Step]:
    """Sentinel has promoted a stale replica when the operator comes."""
    return [*_links_are_lost(random, 16), Step("write", 20)]


def _until_mended(random: Random, *faults: Step) -> list[Step]:
    """The fault outlasts the 30 s for which `recover` waits for a master that may be restarting."""
    return [*faults, _between(random, 4, 8), ARRIVAL, Step("wait", 38), Step("mend_network", 0)]


def name_stops_resolving(random: Random) -> list[Step]:
    """The master's host is cut off with the application, as by `docker network disconnect`."""
    return _until_mended(random, Step("drop_packets", 0), Step("forget_name", 0), Step("write_apart", 40))


def connections_time_out(random: Random) -> list[Step]:
    return _until_mended(random, Step("drop_packets", 0), Step("write_apart", 40))


def connections_are_refused(random: Random) -> list[Step]:
    """The master's firewall answers like a closed port, and its links are gone. Its Sentinel can still call the others."""
    return _until_mended(random, Step("refuse_connections", 0), Step("write_apart", 40))


def connections_are_prohibited(random: Random) -> list[Step]:
    """The master's firewall rejects new connections as firewalld does. The replicas still get every write."""
    return _until_mended(random, Step("prohibit_connections", 0))


def replicas_lag(random: Random) -> list[Step]:
    """The links are up, but too slow. The master's host dies after Sentinel's next `INFO`."""
    queued = [Step("clog_links", 0), Step("write", random.randint(60, 200)), Step("save", 0), Step("idle", 11)]
    return [*queued, Step("cut_power", 0), *_each("thaw", (1, 2)), _between(random, 1, 4), ARRIVAL]


def master_is_shut_down_last(random: Random) -> list[Step]:
    """All hosts are shut down cleanly. The replicas return first, and only the master has the last writes."""
    down = [*_each("shut_down", (1, 2)), Step("write", random.randint(60, 200)), Step("shut_down", 0)]
    return [*down, *_each("boot", (1, 2)), _between(random, 1, 4), ARRIVAL]


def master_saves_slowly(random: Random) -> list[Step]:
    """A clean shutdown. The replicas have every write, but their links outlast the master's last answer."""
    return [Step("slow_down_saving", random.randint(5, 8)), Step("shut_down", 0)]


def master_saves_and_host_goes_off(random: Random) -> list[Step]:
    off = [*master_saves_slowly(random), Step("switch_off", 0)]
    return [*_until_mended(random, *off), Step("start_sentinel", 0)]


def master_crashes_while_loading(random: Random) -> list[Step]:
    attempt = [Step("boot", 0), _between(random, 11, 13), Step("kill_node", 0)]
    return [Step("save", 0), Step("kill_node", 0), *attempt * random.randint(1, 2)]


def master_crashes(random: Random) -> list[Step]:
    """Only the process dies, so the kernel still writes its files out."""
    return [Step("write", 20), Step("kill_node", 0), _between(random, 1, 12), ARRIVAL]


def host_crashes(random: Random) -> list[Step]:
    return [Step("crash_host", random.randint(20, 60)), _between(random, 1, 12), ARRIVAL]


def _loses_successor(random: Random, dead: int, doubled: int) -> list[Step]:
    """The master's host dies. The replica that is listed twice is as fresh as the other one, or the only current one."""
    other = next(host for host in HOSTS if host not in (dead, doubled))
    lag = [Step("cut_link", other)] * (random.random() < 0.7)
    return [*lag, Step("write", random.randint(5, 80)), Step("idle", 0.5), Step("cut_power", dead)]


def replica_is_listed_twice(random: Random) -> list[Step]:
    doubled = random.choice((1, 2))
    return [Step("announce_twice", doubled), *_loses_successor(random, 0, doubled)]


def former_master_is_listed_twice(random: Random) -> list[Step]:
    successor = random.choice((1, 2))
    return [Step("hand_over", successor), Step("announce_twice", 0), *_loses_successor(random, successor, 0)]


def sentinel_monitored_loopback(random: Random) -> list[Step]:
    """After a switchover, that Sentinel lists the former master as 127.0.0.1 and at its real address."""
    successor = random.choice((1, 2))
    return [Step("monitor_loopback", 0), Step("hand_over", successor), *_loses_successor(random, successor, 0)]


HEALING = (master_stalls, master_restarts, replica_restarts, old_master_returns, master_is_cut_off)
RESTARTING = (host_reboots, master_restarts_soon, master_boots_last, cache_restarts, one_of_two_restarts)
"""The master returns before Sentinels with the default `down-after-milliseconds` replace it."""
Kind = Callable[[Random], list[Step]]
KINDS: tuple[Kind | None, ...] = (
    *(master_is_killed, two_hosts_die, staggered_reboot, power_cut, files_are_reset, promotion_by_hand),
    *RESTARTING,
    None,
    *HEALING,
    *(None, failover_is_forced, None, cut_off_without_quorum, master_restarts_slowly, None),
)
"""Their number has no factor in common with those of servers, operators and kinds of persistence. `None` is one of `DOUBTS`."""
ROUNDS = 4
"""After so many rounds of `KINDS`, the rest of each hundred seeds goes to `DOUBTS`, too."""
TRAITS = ("one replica", "min-replicas", "job queue", "many keys")
SETTINGS_BY_KIND: dict[str, dict[str, Any]] = {
    "cut_off_without_quorum": {"quorum": 3, "down_after_ms": 5000, "watch_s": 70.0},
    "master_restarts_slowly": {"persistence": "append-only", "down_after_ms": 60_000, "watch_s": 70.0},
}
"""The fields of `Plan` that some kinds need, whatever the seed."""


_LOST_LINKS = {"repair": (Step("boot", 0),), "watch_s": 20.0}
_LONG_AGO, _LATELY = {**_LOST_LINKS, "down_after_ms": 3000}, {**_LOST_LINKS, "down_after_ms": 30_000}
_APPEND_ONLY, _SNAPSHOTS = {"persistence": "append-only"}, {"persistence": "snapshots"}
_QUORUM, _NO_QUORUM = {"hosts": "addresses"}, {"hosts": "addresses", "quorum": 3}
DOUBTS: tuple[tuple[Kind, dict[str, Any]], ...] = tuple(
    (kind, {"down_after_ms": 5000, "reading_s": 2, "is_in_doubt": True, "operator": operator, **settings})
    for kind, settings, operators in (
        (links_lost_long_ago, _LONG_AGO | _APPEND_ONLY, ("reads status", "follows", "walks away")),
        (links_lost_long_ago, _LONG_AGO | _SNAPSHOTS, ("reads status", "follows", "declines")),
        (links_lost_lately, _LATELY | _APPEND_ONLY, ("reads status", "follows")),
        (links_lost_lately, _LATELY | _SNAPSHOTS, ("reads status",)),
        (links_lost_and_replaced, _LOST_LINKS, ("reads status",)),
        (name_stops_resolving, _NO_QUORUM | {"hosts": "names"}, ("reads status", "follows", "walks away")),
        (name_stops_resolving, _QUORUM | {"hosts": "names"}, ("follows",)),
        (connections_are_refused, _NO_QUORUM, ("reads status", "follows", "declines")),
        (connections_are_refused, _QUORUM, ("walks away",)),
        (connections_are_prohibited, _NO_QUORUM, ("reads status", "follows")),
        (connections_are_prohibited, _QUORUM, ("walks away",)),
        (connections_time_out, _NO_QUORUM, ("reads status", "follows")),
        (connections_time_out, _QUORUM, ("reads status",)),
    )
    for operator in operators
)
"""The outages in which the unreachable master has writes that its replicas lack, or still lives. Each has its fields of `Plan`."""


_SLOW = {**_LATELY, "is_in_doubt": True, "reading_s": 2, "watch_s": 30.0}
_LONG_LOAD = {"loads_slowly": True, "master_loads_s": 70.0, "watch_s": 100.0}
_HOST_OFF = {"down_after_ms": 5000, "watch_s": 70.0, "options": (("min_sentinels", 2), ("timeout", 30))}
SLOW_DATA: tuple[tuple[Kind, dict[str, Any]], ...] = tuple(
    (kind, {"operator": operator, **settings})
    for kind, settings, operators in (
        (replicas_lag, _SLOW | _APPEND_ONLY | {"quorum": 3}, ("reads status", "follows")),
        (replicas_lag, _SLOW | _APPEND_ONLY, ("reads status", "follows")),
        (replicas_lag, _SLOW | _SNAPSHOTS | {"quorum": 3}, ("reads status", "follows")),
        (master_is_shut_down_last, _SLOW | _SNAPSHOTS | _LONG_LOAD, ("reads status", "follows")),
        (master_is_shut_down_last, _SLOW | _APPEND_ONLY | {"loads_slowly": True}, ("follows",)),
        (master_saves_slowly, _SLOW | _SNAPSHOTS, ("reads status", "follows")),
        (master_saves_and_host_goes_off, _NO_QUORUM | _SNAPSHOTS | _HOST_OFF, ("follows", "walks away")),
        (
            master_crashes_while_loading,
            _SLOW | _SNAPSHOTS | _LONG_LOAD | {"master_loads_s": 20.0, "watch_s": 50.0},
            ("reads status", "follows"),
        ),
    )
    for operator in operators
)
"""The outages in which saving, loading or replicating takes time. Each has its fields of `Plan`."""
SLOW_SEEDS = range(101, 101 + 2 * len(SLOW_DATA))

_CRASH = {"operator": "reads status", "needs_no_help": True, "down_after_ms": 30_000, "loads_slowly": False}
_SLOW_START = {"loads_slowly": True, "master_loads_s": 50.0, "watch_s": 70.0}
CRASHES: tuple[tuple[Kind, dict[str, Any]], ...] = (
    (master_crashes, _CRASH | _APPEND_ONLY),
    (master_crashes, _CRASH | _APPEND_ONLY | _SLOW_START),
    (host_crashes, _CRASH | _APPEND_ONLY),
    (host_crashes, _CRASH | _APPEND_ONLY | _SLOW_START),
    (host_crashes, _CRASH | _SNAPSHOTS),
)
"""The outages that Sentinel ends without a loss. Their control does nothing, and each is played on every server."""
CRASH_SEEDS = range(SLOW_SEEDS.stop, SLOW_SEEDS.stop + len(SERVERS) * len(CRASHES))

DOUBLE_ROWS = (replica_is_listed_twice, former_master_is_listed_twice, sentinel_monitored_loopback)
"""The outages in which a Sentinel lists the best replica twice, and has no quorum."""
_DOUBLE_ROW = {"hosts": "two addresses", "quorum": 3, "down_after_ms": 5000, "operator": "follows", "watch_s": 75.0}
DOUBLE_ROW_SEEDS = range(151, 191)


def _usual_kind(seed: int) -> Kind | None:
    return KINDS[seed % len(KINDS)] if (seed - 1) % 100 < ROUNDS * len(KINDS) else None


def _kind_and_settings(seed: int) -> tuple[Kind, dict[str, Any]]:
    if seed in SLOW_SEEDS:
        return SLOW_DATA[SLOW_SEEDS.index(seed) % len(SLOW_DATA)]
    if seed in CRASH_SEEDS:
        return CRASHES[CRASH_SEEDS.index(seed) % len(CRASHES)]
    if seed in DOUBLE_ROW_SEEDS:
        return DOUBLE_ROWS[seed % len(DOUBLE_ROWS)], _DOUBLE_ROW
    if kind := _usual_kind(seed):
        return kind, SETTINGS_BY_KIND.get(kind.__name__, {})
    return DOUBTS[sum(_usual_kind(earlier) is None for earlier in range(1, seed)) % len(DOUBTS)]


def plan_of(seed: int, servers: Sequence[str] = SERVERS) -> Plan:
    random, (kind, settings) = Random(seed), _kind_and_settings(seed)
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
        operator=OPERATORS_OF_RECOVER[seed % len(OPERATORS_OF_RECOVER)],
        heals=kind in HEALING,
        trait=trait,
    )
    return replace(plan, **settings)
