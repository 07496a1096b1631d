# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each master with its nodes and Sentinels, and the inventory hosts that they are on.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ....module_utils._model.condition import Condition
from ..._records.health import MasterView, NodeRow, SentinelRow
from ..kinds import kind_of
from .machines import Machines

QUORUM = "quorum"
"""The waiver by which a host may go down although too few Sentinels are left to fail over."""


@dataclass(frozen=True)
class Process:
    """What a server reports about its process. It is all empty for a server that does not answer."""

    pid: int = 0
    run_id: str = ""
    version: str = ""
    build_id: str = ""


@dataclass(frozen=True)
class Node:
    """A Redis data node. ``host`` is its inventory host (empty if none), and ``priority`` its ``replica-priority``.

    ``is_eligible`` says whether it could take over as the master. ``may_be_on`` has further inventory hosts that may be
    the same machine as ``host``. ``in_container`` is set if ``config_file`` is the source of a mount; see ``Mount``.
    """

    address: str
    host: str
    is_eligible: bool
    priority: int
    is_cordoned: bool
    config_file: str
    process: Process
    follows: str
    may_be_on: tuple[str, ...] = ()
    in_container: str = ""


@dataclass(frozen=True)
class Sentinel:
    """A Sentinel: its address, the inventory host that it is on (empty if none), whether it answers."""

    address: str
    host: str
    is_reachable: bool
    process: Process
    config_file: str = ""


@dataclass(frozen=True)
class MasterGroup:
    """One master with its replicas and Sentinels.

    Attributes:
        name: The name of the master.
        master: The address of the master; empty if the Sentinels do not agree on one.
        nodes: All nodes, including the master.
        sentinels: All Sentinels.
        needed: How many Sentinels must stay: enough for the quorum, and for a majority of all that are known.
        known: The most Sentinels that any of them counts.
    """

    name: str
    master: str
    nodes: tuple[Node, ...]
    sentinels: tuple[Sentinel, ...]
    needed: int
    known: int = 0

    def on(self, hosts: Iterable[str]) -> list[Node]:
        """Return the nodes that are on these hosts."""
        away = set(hosts)
        return [node for node in self.nodes if node.host in away]

    def possibly_on(self, hosts: Iterable[str]) -> list[Node]:
        """Return the nodes that are or may be on these hosts. None may be the master when the hosts go down."""
        away = set(hosts)
        return [node for node in self.nodes if away & {node.host, *node.may_be_on}]

    def touched_by(self, hosts: Iterable[str]) -> bool:
        """Return whether a server of this master is on one of these hosts."""
        away = set(hosts)
        return bool(away & {*(node.host for node in self.nodes), *(sentinel.host for sentinel in self.sentinels)})

    def without_sentinel(self, hosts: Iterable[str]) -> list[str]:
        """Return those of ``hosts`` that are not known to run a Sentinel of this master."""
        return [host for host in hosts if all(sentinel.host != host for sentinel in self.sentinels)]

    def master_on(self, hosts: Iterable[str]) -> bool:
        """Return whether the master is on one of these hosts. If that is unclear, assume that it is."""
        return any(node.address == self.master for node in self.possibly_on(hosts))

    def candidates(self, hosts: Iterable[str]) -> list[Node]:
        """Return the nodes to which the master could move from these hosts."""
        away = self.possibly_on(hosts)
        return [node for node in self.nodes if node.is_eligible and node.priority > 0 and node not in away]

    def is_down_on(self, hosts: Sequence[str]) -> bool:
        """Return whether a server on these hosts is stopped, or not in sync yet."""
        is_silent = any(not sentinel.is_reachable for sentinel in self.sentinels if sentinel.host in hosts)
        return is_silent or not all(node.is_eligible for node in self.on(hosts))

    def restored(self, hosts: Sequence[str], old_master: str = "") -> MasterGroup:
        """Predict the state of this master's nodes and Sentinels once ``hosts`` are up again, to plan a resumed run.

        ``old_master`` is the master's address before an interrupted switchover, if any. That switchover is assumed to
        be finished, so all nodes count as eligible for promotion.
        """
        return replace(
            self,
            master=self.master or old_master,
            nodes=tuple(
                replace(node, is_eligible=True) if old_master or node.host in hosts else node for node in self.nodes
            ),
            sentinels=tuple(
                replace(peer, is_reachable=True) if peer.host in hosts else peer for peer in self.sentinels
            ),
        )


class RefusalError(Exception):
    """The maintenance cannot go on. The message says why, in one sentence."""


def read_groups(
    masters: Mapping[str, MasterView],
    hosts: Mapping[str, Iterable[str]],
    named: Sequence[str] = (),
    shared: Mapping[str, Iterable[str]] | None = None,
    maintenance: str = "",
    waivers: Sequence[str] = (),
) -> list[MasterGroup]:
    """Return the masters that ``topology_info`` returned, with the inventory host of each server.

    Args:
        masters: The value ``masters`` that ``topology_info`` returned.
        hosts: Inventory host -> its addresses, as ``host_addresses`` returns them.
        named: The hosts to maintain.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host.
        maintenance: The option ``maintenance_tasks``.
        waivers: With ``QUORUM``, no master needs more Sentinels than it can keep while any one host is down.
    """
    machines = Machines(hosts, named, shared or {})
    groups = [_group(name, view, machines) for name, view in masters.items()]
    groups = list(map(_without_quorum, groups)) if QUORUM in waivers else groups
    return list(map(_for_restart, groups)) if kind_of(maintenance).only_restarts else groups


def _without_quorum(group: MasterGroup) -> MasterGroup:
    most = max(Counter(sentinel.host for sentinel in group.sentinels if sentinel.host).values(), default=0)
    return replace(group, needed=min(group.needed, len(group.sentinels) - most))


def _for_restart(group: MasterGroup) -> MasterGroup:
    """Let the master stay on a machine that it cannot leave, because a restart stops only the services of one host.

    A master that can leave the machine still does, because two hosts may have the same ``rolling_services``.
    """
    apart = {node.host for node in group.nodes if not group.candidates([node.host])}
    nodes = (
        replace(node, may_be_on=tuple(host for host in node.may_be_on if host not in apart)) for node in group.nodes
    )
    return replace(group, nodes=tuple(nodes))


def _group(name: str, view: MasterView, machines: Machines) -> MasterGroup:
    own = [row for row in view.nodes if not row.foreign]
    host = machines.assign([row.address for row in own])
    nodes = tuple(_node(row, host[row.address], machines.aliases(host[row.address], host.values())) for row in own)
    rows = view.sentinels
    host = machines.assign([row.address for row in rows])
    sentinels = tuple(_sentinel(row, host[row.address]) for row in rows)
    known = max((1 + len(row.sentinels) for row in rows), default=0)
    quorum = max((row.quorum for row in rows), default=0)
    return MasterGroup(name, view.master, nodes, sentinels, max(quorum, known // 2 + 1), known)


def _sentinel(row: SentinelRow, host: str) -> Sentinel:
    process = Process(row.process_id, row.process_run_id, row.version, row.build_id)
    return Sentinel(row.address, host, not row.error, process, row.config_file)


def _node(row: NodeRow, host: str, may_be_on: tuple[str, ...]) -> Node:
    # A lagging replica is eligible here. The switchover and the wait check its lag against max_lag_bytes.
    is_eligible = row.in_sync or row.state in (Condition.MASTER, Condition.CANNOT_SAVE, Condition.BEHIND)
    priority = 100 if row.replication.priority is None else row.replication.priority
    server = (row.config_file, Process(row.process_id, row.run_id, row.version, row.build_id), row.replication.master)
    return Node(row.address, host, is_eligible, priority, row.cordoned, *server, may_be_on)


def with_stopped_sentinels(groups: Sequence[MasterGroup], in_hand: Sequence[str]) -> list[MasterGroup]:
    """Assign unreachable Sentinels without an inventory host to the hosts that an interrupted run left down.

    ``in_hand`` lists the hosts that run was working on. A resumed run assumes that those Sentinels stopped with them.
    """
    down = [host for host in in_hand if any(group.is_down_on([host]) for group in groups)]
    found = []
    for group in groups:
        hosts = iter(group.without_sentinel(down))
        sentinels = (
            sentinel if sentinel.host or sentinel.is_reachable else replace(sentinel, host=next(hosts, ""))
            for sentinel in group.sentinels
        )
        found.append(replace(group, sentinels=tuple(sentinels)))
    return found


def cordoned_hosts(groups: Sequence[MasterGroup], hosts: Sequence[str]) -> list[str]:
    """Return those of ``hosts`` with a cordoned node, whose ``replica-priority`` was set to avoid its promotion."""
    return sorted({node.host for group in groups for node in group.on(hosts) if node.is_cordoned})


def masters_on(groups: Sequence[MasterGroup], host: str) -> int:
    """Return how many masters a host carries."""
    return sum(1 for group in groups if group.master_on([host]))
