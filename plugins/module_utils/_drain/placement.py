# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides which masters leave some hosts, and where each of them goes.

Each master is planned like a single move (``_plan/decide.py``). A drain adds the choice among equally suited replicas:
it spreads the new masters over the hosts that stay. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from .._model.address import Address
from .._model.errors import RefusedError
from .._model.finding import refusal, refuse
from .._model.request import Request
from .._model.snapshot import Host, Snapshot
from .._plan.decide import decide
from .._plan.plan import Action, Plan
from .._plan.ranking import equally_suited
from .._state.hosts import require_known_hosts, servers_on

QUICK_MS = 15.0
SLOW_MS = 30.0
"""Thresholds for the time that one poll of all Sentinels and nodes takes: see :func:`pace`.

A switchover has to complete several polls before the leading Sentinel orders a promotion of its own.
"""


@dataclass(frozen=True)
class DrainRequest:
    """The options of ``redis_ha.sentinel.drain``.

    Attributes:
        hosts: The hosts to move all masters away from.
        each: The switchover options that all masters share.
        master_names: The masters to consider; empty for all that the Sentinels monitor.
        targets: The replica to promote, by master name, where the user has chosen one.
        max_parallel: How many masters are moved at once, at most.
        avoid: Hosts that must not receive a master. Masters that already run there stay.
        stop_on_failure: Whether no further move is begun once a move has failed.
    """

    hosts: tuple[str, ...]
    each: Request
    master_names: tuple[str, ...] = ()
    targets: Mapping[str, Address] = field(default_factory=dict)
    max_parallel: int = 4
    stop_on_failure: bool = False
    avoid: tuple[str, ...] = ()

    @property
    def named_hosts(self) -> dict[str, tuple[str, ...]]:
        """The values of the options ``hosts``, ``avoid`` and ``prefer``, by option name."""
        return {"hosts": self.hosts, "avoid": self.avoid, "prefer": self.each.prefer}

    def of(self, master_name: str) -> Request:
        """Return the switchover request for one master of this drain."""
        return replace(
            self.each, master_name=master_name, target=self.targets.get(master_name), avoid=self.hosts, in_drain=True
        )


@dataclass(frozen=True)
class Row:
    """One master's entry in the plan of a drain.

    Attributes:
        name: The master's name in Sentinel.
        request: The request for its single move.
        plan: What that move would do; ``None`` if it is refused.
        refused: Why the move is refused.
        server_versions: Product and version of each node, if the master is to be moved.
        unsaved: The nodes whose role changed without a ``CONFIG REWRITE``. Set only if the master needs no other work.
    """

    name: str
    request: Request
    plan: Plan | None = None
    refused: RefusedError | None = None
    server_versions: Mapping[str, str] = field(default_factory=dict)
    unsaved: tuple[Address, ...] = ()

    @property
    def action(self) -> str:
        """The name of the action planned for this master, or ``refused`` if a check rules out its switchover."""
        return str(self.plan.action) if self.plan else "refused"

    @property
    def is_to_do(self) -> bool:
        """Whether this master needs any action or repair."""
        return self.plan is not None and (self.plan.action != Action.NOTHING or bool(self.plan.repairs))

    @property
    def moves(self) -> bool:
        """Whether the plan is to start a new switchover, as opposed to finishing an interrupted one."""
        return self.action == Action.MOVE

    def as_result(self) -> dict[str, Any]:
        """Return this master's entry for the result key ``plan``."""
        plan = self.plan
        new_master = plan.new_master if plan and plan.new_master else None
        return {
            "name": self.name,
            "action": self.action,
            "old_master": str(plan.old_master) if plan else None,
            "planned_master": str(new_master) if new_master else None,
            "reason": self.refused.message if self.refused else None,
        }


@dataclass(frozen=True)
class DrainPlan:
    """The plan of a drain: the action for each master, and the number of masters per host before and after.

    Attributes:
        rows: What is planned for each master, by name.
        load: How many masters each host has now, by its IP address.
        load_after: How many masters each host is to have afterwards.
        spelled: Maps each host's IP address to the name that the Sentinels use for it.
        unknown_hosts: The named hosts on which no server was found.
    """

    rows: tuple[Row, ...]
    load: Mapping[str, int]
    load_after: Mapping[str, int]
    spelled: Mapping[str, str]
    unknown_hosts: tuple[str, ...] = ()

    def hosts_as_result(self) -> list[dict[str, Any]]:
        """Return the result key ``hosts``: the current and the planned number of masters on each host."""
        return [
            {
                "host": self.spelled.get(host, host),
                "masters": self.load.get(host, 0),
                "masters_planned": self.load_after.get(host, 0),
            }
            for host in sorted({*self.load, *self.load_after})
        ]


def plan_drain(snapshots: Mapping[str, Snapshot], request: DrainRequest) -> DrainPlan:
    """Plan which masters to switch over, and spread them evenly over the remaining hosts.

    Args:
        snapshots: The state of each master's servers, by master name. For masters with a server on a drained host, this
            includes settings and permissions.
        request: The options of the drain.

    Raises:
        RefusedError: No server runs on the named hosts, or ``targets`` names a master that is not in ``snapshots``.
    """
    unknown = tuple(
        host
        for option, hosts in request.named_hosts.items()
        for host in require_known_hosts(snapshots.values(), hosts, option)
    )
    _require_known_targets(snapshots, request)
    rows = {
        name: _plan_master(snapshot, _request_of(snapshot, request)) for name, snapshot in sorted(snapshots.items())
    }
    load = _load(snapshots)
    free = {
        name: equally_suited(snapshots[name], row.request)
        for name, row in rows.items()
        if row.moves and row.request.target is None
    }
    going = _destinations(snapshots, rows)
    others = _load_without(load, snapshots, going)
    chosen = _spread(snapshots, free, others + Counter(host for name, host in going.items() if name not in free))
    for name, order in chosen.items():
        rows[name] = _with_first_eligible_target(snapshots[name], rows[name], order)
    after = Counter(others)
    after.update(_destinations(snapshots, rows).values())
    whole = tuple(
        replace(row, server_versions=snapshots[name].server_versions) if row.is_to_do else row
        for name, row in rows.items()
    )
    return DrainPlan(whole, load, after, _host_names(snapshots), unknown)


def _request_of(snapshot: Snapshot, request: DrainRequest) -> Request:
    """Return one master's switchover request, with the drain's ``avoid`` hosts only if the master is on a drained host.

    Otherwise a master that already runs on an ``avoid`` host would be moved off it.
    """
    own = request.of(snapshot.master_name)
    leaves = snapshot.master_address is not None and snapshot.on_host(snapshot.master_address, request.hosts)
    return replace(own, avoid=(*request.hosts, *request.avoid)) if leaves else own


def _plan_master(snapshot: Snapshot, request: Request) -> Row:
    """Plan the switchover of one master on its own. A refusal is stored in the returned row instead of raised."""
    master = snapshot.master_address
    if not servers_on(snapshot, request.avoid):
        note = f"no server of {request.master_name} is on a host to drain"
        if master is not None:
            return Row(request.master_name, request, Plan(Action.NOTHING, master, notes=(note,)))
    try:
        return Row(request.master_name, request, decide(snapshot, request))
    except RefusedError as refused:
        row = Row(request.master_name, request, refused=refused)
        if request.target is not None or master is None:
            return row
        # The reason may concern the first replica alone, for example if it takes no more connections.
        tried = _with_first_eligible_target(snapshot, row, equally_suited(snapshot, request))
        return replace(tried, request=request, refused=None) if tried.plan else row


def _with_first_eligible_target(snapshot: Snapshot, row: Row, order: Sequence[Address]) -> Row:
    """Return ``row`` with its target set to the first replica in ``order`` that is eligible for promotion.

    The replica that the row already plans to promote is not checked again, and is also the fallback.
    """
    for address in order:
        if row.plan is not None and snapshot.same(address, row.plan.new_master):
            break
        try:
            request = replace(row.request, target=address, is_proposal=True)
            return replace(row, request=request, plan=decide(snapshot, request))
        except RefusedError:
            continue
    if row.plan is None:
        return row
    return replace(row, request=replace(row.request, target=row.plan.new_master, is_proposal=True))


def pace(at_once: int, most: int, busy_ms: float | None) -> int:
    """Return the new limit on parallel switchovers: halved if the servers answer slowly, one more if quickly.

    Args:
        at_once: How many may be moved at once now, at least 1.
        most: The highest number that is allowed.
        busy_ms: How long all Sentinels and nodes took to answer right before the last write pause, beyond their round
            trips; ``None`` if they were not asked.
    """
    if busy_ms is None or QUICK_MS < busy_ms <= SLOW_MS:
        return at_once
    return max(1, at_once // 2) if busy_ms > SLOW_MS else min(most, at_once + 1)


# ---- hosts -----------------------------------------------------------------------------------------------------------


def _require_known_targets(snapshots: Mapping[str, Snapshot], request: DrainRequest) -> None:
    strangers = sorted(set(request.targets) - set(snapshots))
    if strangers:
        raise refuse(
            [
                refusal(
                    "targets_unknown",
                    f"the option targets names masters that are not part of this drain: {', '.join(strangers)}",
                    "Use the names that topology_info lists. If you set master_names, include them there too.",
                )
            ]
        )


# ---- load ------------------------------------------------------------------------------------------------------------


def _host(snapshot: Snapshot, address: Address | None) -> str:
    return snapshot.identity(address).host if address is not None else ""


def _master_hosts(snapshots: Mapping[str, Snapshot]) -> list[Host]:
    """Return the host of every known master, including masters that this drain leaves out."""
    known = next((dict(snapshot.master_hosts) for snapshot in snapshots.values()), {})
    for name, snapshot in snapshots.items():
        if (address := snapshot.master_address) is not None:
            known[name] = Host(_host(snapshot, address), address.host)
    return list(known.values())


def _load(snapshots: Mapping[str, Snapshot]) -> Counter[str]:
    """Return how many masters each host has. Hosts that have only replicas are included, with 0."""
    load = Counter(host.address for host in _master_hosts(snapshots))
    for snapshot in snapshots.values():
        for node in snapshot.nodes:
            load.setdefault(_host(snapshot, node.address), 0)
    return load


def _destinations(snapshots: Mapping[str, Snapshot], rows: Mapping[str, Row]) -> dict[str, str]:
    """Return the destination host of each moving master, by name, including interrupted switchovers to be finished."""
    return {
        name: _host(snapshots[name], row.plan.new_master)
        for name, row in rows.items()
        if row.plan and row.plan.new_master and row.plan.action in (Action.MOVE, Action.FINISH)
    }


def _load_without(load: Counter[str], snapshots: Mapping[str, Snapshot], leaving: Iterable[str]) -> Counter[str]:
    left = Counter(load)
    left.subtract(_host(snapshots[name], snapshots[name].master_address) for name in leaving)
    return left


def _host_names(snapshots: Mapping[str, Snapshot]) -> dict[str, str]:
    spelled = {host.address: host.spelled for host in reversed(_master_hosts(snapshots))}
    for snapshot in snapshots.values():
        for node in snapshot.nodes:
            spelled.setdefault(_host(snapshot, node.address), node.address.host)
    return spelled


def _spread(
    snapshots: Mapping[str, Snapshot], free: Mapping[str, Sequence[Address]], load: Mapping[str, int]
) -> dict[str, list[Address]]:
    """Balance the masters over the hosts, and return for each master the replicas to try promoting, in order.

    ``free`` maps each master without a fixed target to its equally suitable replicas. ``load`` counts all other masters
    per host. The replica on the assigned host comes first, then those on the hosts with the fewest masters.
    """
    by_host = {name: _best_on_each_host(snapshots[name], candidates) for name, candidates in free.items()}
    given, final = spread({name: list(hosts) for name, hosts in by_host.items()}, load)
    return {
        name: [
            by_host[name][host] for host in sorted(hosts, key=lambda host: (host != given[name], final.get(host, 0)))
        ]
        for name, hosts in by_host.items()
    }


def _best_on_each_host(snapshot: Snapshot, candidates: Iterable[Address]) -> dict[str, Address]:
    """Map each host to its first replica in ``candidates``, preserving their order."""
    found: dict[str, Address] = {}
    for address in candidates:
        found.setdefault(_host(snapshot, address), address)
    return found


def spread(choices: Mapping[str, Sequence[str]], load: Mapping[str, int]) -> tuple[dict[str, str], dict[str, int]]:
    """Assign each master to one of its possible hosts, minimizing the highest load and evening out the rest.

    The masters are placed one after the other. Earlier masters may move to another of their hosts to make room. Each
    time, the emptiest host that can be reached in this way gets one master more. The result is optimal (an optimal
    semi-matching: Harvey, Ladner, Lovasz, Tamir 2006).

    Args:
        choices: For each master the hosts that it may go to, the best first.
        load: How many masters each host has without these.

    Returns:
        The host of each master, and how many masters each host has then.
    """
    given: dict[str, str] = {}
    final = dict(load)
    for name in sorted(choices, key=lambda name: (len(choices[name]), name)):
        if choices[name]:
            _assign_host(name, choices, given, final)
    return given, final


def _assign_host(name: str, choices: Mapping[str, Sequence[str]], given: dict[str, str], load: dict[str, int]) -> None:
    """Assign a host to the master ``name``, updating the assignments in ``given`` and the counts in ``load``.

    Masters that are already assigned may shift to another of their ``choices``, so that the emptiest possible host
    takes the extra load.
    """
    came_by: dict[str, tuple[str, str | None]] = dict.fromkeys(choices[name], (name, None))
    to_look_at = deque(came_by)
    while to_look_at:
        host = to_look_at.popleft()
        for other in sorted(master for master, on in given.items() if on == host):
            for further in choices[other]:
                if further not in came_by:
                    came_by[further] = (other, host)
                    to_look_at.append(further)
    # Of several emptiest hosts the first is taken: it needs the fewest moves, and suits the new master best.
    end: str | None = min(came_by, key=lambda host: load.get(host, 0))
    load[str(end)] = load.get(str(end), 0) + 1
    while end is not None:
        mover, before = came_by[end]
        given[mover] = end
        end = before
