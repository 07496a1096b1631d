# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The order in which rolling maintenance takes hosts away, and which of them may go together.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils._model.abridged import abridged
from ....module_utils._model.condition import Condition
from ....module_utils._model.wording import with_verb
from ..._common.host_match import LookUp, beyond_limit, host_part, hosts_of, resolved_hosts
from ..._common.spelling import misspelt_host
from ..._common.text import listed
from ..._records.health import MasterView, NodeRow, SentinelRow
from .machines import Machines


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
    the same machine as ``host``.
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


@dataclass(frozen=True)
class Sentinel:
    """A Sentinel: its address, the inventory host that it is on (empty if none), whether it answers."""

    address: str
    host: str
    is_reachable: bool
    process: Process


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
) -> list[MasterGroup]:
    """Return the masters that ``topology_info`` returned, with the inventory host of each server.

    Args:
        masters: The value ``masters`` that ``topology_info`` returned.
        hosts: Inventory host -> its addresses, as ``host_addresses`` returns them.
        named: The hosts to maintain.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host.
        maintenance: The option ``maintenance_tasks``.
    """
    machines = Machines(hosts, named, shared or {})
    groups = [_group(name, view, machines) for name, view in masters.items()]
    return list(map(_for_restart, groups)) if maintenance == "restart" else groups


def _for_restart(group: MasterGroup) -> MasterGroup:
    """Let the master stay on a machine that it cannot leave, because a restart stops only the services of one host.

    Where it can leave, it still does: two hosts may have the same ``rolling_services``.
    """
    apart = {node.host for node in group.nodes if not group.candidates([node.host])}
    nodes = (replace(it, may_be_on=tuple(host for host in it.may_be_on if host not in apart)) for it in group.nodes)
    return replace(group, nodes=tuple(nodes))


def shared_machine_obstacles(groups: Sequence[MasterGroup], hosts: Sequence[str]) -> list[str]:
    """Explain each master that cannot leave one of ``hosts``, because only a node on that machine could take over."""
    found = []
    for group in groups:
        for host in (host for host in hosts if group.master_on([host]) and not group.candidates([host])):
            if others := " and ".join(sorted({node.host for node in group.candidates([])} - {host})):
                found.append(
                    f"{group.name} cannot be on {others} while {host} is maintained: the inventory gives them the same "
                    "address, and the maintenance may take that whole machine down. No other replica can be promoted. "
                    "Give a replica on another machine a replica-priority above 0, and let it sync. "
                    f"Or, if the maintenance of {host} leaves {others} running, give each host its own ansible_host."
                )
                break
    return found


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


def with_stopped_sentinels(groups: Sequence[MasterGroup], in_hand: Sequence[str]) -> list[MasterGroup]:
    """Assign unreachable Sentinels without an inventory host to the hosts that an interrupted run left down.

    ``in_hand`` lists the hosts that run was working on. A resumed run assumes that those Sentinels stopped with them.
    """
    down = [host for host in in_hand if any(group.is_down_on([host]) for group in groups)]
    found = []
    for group in groups:
        hosts = iter(group.without_sentinel(down))
        sentinels = (it if it.host or it.is_reachable else replace(it, host=next(hosts, "")) for it in group.sentinels)
        found.append(replace(group, sentinels=tuple(sentinels)))
    return found


def _sentinel(row: SentinelRow, host: str) -> Sentinel:
    process = Process(row.process_id, row.process_run_id, row.version, row.build_id)
    return Sentinel(row.address, host, not row.error, process)


def _node(row: NodeRow, host: str, may_be_on: tuple[str, ...]) -> Node:
    # A lagging replica is eligible here. The switchover and the wait check its lag against max_lag_bytes.
    is_eligible = row.in_sync or row.state in (Condition.MASTER, Condition.CANNOT_SAVE, Condition.BEHIND)
    priority = 100 if row.replication.priority is None else row.replication.priority
    server = (row.config_file, Process(row.process_id, row.run_id, row.version, row.build_id), row.replication.master)
    return Node(row.address, host, is_eligible, priority, row.cordoned, *server, may_be_on)


def named_hosts(asked: Any, groups: Mapping[str, Iterable[str]], inventory: Sequence[str]) -> list[str]:
    """Expand host and group names into a list of hosts, in inventory order.

    Args:
        asked: Names of hosts and groups.
        groups: The groups of the inventory.
        inventory: The hosts of the inventory.

    Raises:
        RefusalError: The inventory has no host or group of a given name.
    """
    names = listed(asked)
    for name in names:
        if name not in groups and name not in inventory:
            unknown = f"The inventory has no host and no group {name}."
            raise RefusalError(misspelt_host(name, [*inventory, *groups]) or unknown)
    named = {host for name in names for host in groups.get(name, [name])}
    return [host for host in inventory if host in named]


def hosts_found_by_dns(
    groups: Sequence[MasterGroup], hosts: Mapping[str, Sequence[str]], named: Sequence[str], look_up: LookUp
) -> dict[str, tuple[str, ...]]:
    """Return the hosts on which DNS finds further servers, if the run would be refused for lack of a match.

    Otherwise DNS is not asked. A run that the inventory alone allows must not also restart hosts that only DNS matches.

    Args:
        groups: The masters, matched without DNS.
        hosts: Inventory host -> its addresses.
        named: The hosts to maintain; empty for all that have a server.
        look_up: Asks DNS.
    """
    servers: list[Node | Sentinel] = [it for group in groups for it in group.nodes]
    servers += [it for group in groups for it in group.sentinels]
    matched = {server.host for server in servers} - {""}
    wanted = set(named) or matched
    nodes = (node for group in groups if group.touched_by(wanted) for node in group.nodes)
    if wanted and wanted <= matched and all(node.host for node in nodes):
        return {}
    # The time may not suffice for a large inventory.
    likeliest_first = {host: hosts[host] for host in (*named, *sorted(matched), *hosts)}
    return resolved_hosts(likeliest_first, [server.address for server in servers], look_up)


def refuse_duplicate_addresses(masters: Mapping[str, MasterView], hosts: Mapping[str, Iterable[str]]) -> None:
    """Refuse two hosts with one address. Only one of them would be maintained.

    Args:
        masters: The value ``masters`` that ``topology_info`` returned.
        hosts: The hosts that may be maintained, with their addresses.

    Raises:
        RefusalError: There are two such hosts.
    """
    for view in masters.values():
        for address in (*(node.address for node in view.nodes), *(sentinel.address for sentinel in view.sentinels)):
            names = hosts_of(address, hosts)
            if len(names) > 1:
                raise RefusalError(
                    f"In the inventory {' and '.join(names)} have the address of {address}. "
                    "Correct the address that is wrong. "
                    "If they are one machine, name the hosts to maintain in rolling_hosts, each by one name."
                )


def wanted_hosts(asked: Any, named: Sequence[str], inventory: Sequence[str], found: Sequence[MasterGroup]) -> list[str]:
    """Return the inventory hosts to maintain, in the order of the inventory.

    Args:
        asked: Names of hosts and groups; empty for every host that carries a server.
        named: The hosts that these names stand for.
        inventory: The hosts of the inventory.
        found: The masters.

    Raises:
        RefusalError: A host carries no server.
    """
    chosen = (
        list(named)
        if listed(asked)
        else [host for host in inventory if any(group.touched_by([host]) for group in found)]
    )
    unknown = [it.address for group in found for it in group.nodes if not it.host]
    unknown += [it.address for group in found for it in group.sentinels if not it.host]
    how = "If Sentinel knows a host by another address than Ansible does, set redis_ha_address for that host"
    how += f", to the right one of {abridged(sorted(set(map(host_part, unknown))), 20)}" if unknown else ""
    if not chosen:
        source = "rolling_hosts" if listed(asked) else "the inventory"
        how = how if set(inventory) - {"localhost"} else "Add -i with an inventory of the Redis hosts"
        raise RefusalError(f"No host of {source} matches a server that the Sentinels know. {how}.")
    if unmatched := [host for host in chosen if not any(group.touched_by([host]) for group in found)]:
        raise RefusalError(f"{with_verb(unmatched, 'matches', 'match')} no server that the Sentinels know. {how}.")
    return chosen


def warn_of_unmatched_sentinels(groups: Sequence[MasterGroup]) -> list[str]:
    """Warn if a Sentinel is dead, and the majority depends on others whose hosts are not known."""
    unmatched = set()
    for group in groups:
        alive = [sentinel for sentinel in group.sentinels if sentinel.is_reachable]
        if len(alive) < len(group.sentinels) and len(alive) <= group.needed:
            unmatched |= {sentinel.address for sentinel in alive if not sentinel.host}
    warning = (
        f"Warning: a Sentinel is unreachable, and automatic failover needs {', '.join(sorted(unmatched))}. "
        "No inventory host matches these addresses, so the run assumes that those Sentinels stay up. If one is on a "
        "host to maintain, set redis_ha_address for that host."
    )
    return [warning] if unmatched else []


def limit_warnings(groups: Sequence[MasterGroup], hosts: Sequence[str], limit: Collection[str]) -> list[str]:
    """Warn if a master has to leave one of ``hosts``, and may move to a host that ``--limit`` leaves out."""
    heirs = {node.host for it in groups for host in hosts if it.master_on([host]) for node in it.candidates([host])}
    outside = sorted(heirs - {"", *limit})
    return [beyond_limit(outside)] if limit and outside else []


def cordoned_hosts(groups: Sequence[MasterGroup], hosts: Sequence[str]) -> list[str]:
    """Return those of ``hosts`` with a cordoned node, whose ``replica-priority`` was set to avoid its promotion."""
    return sorted({node.host for group in groups for node in group.on(hosts) if node.is_cordoned})


def masters_on(groups: Sequence[MasterGroup], host: str) -> int:
    """Return how many masters a host carries."""
    return sum(1 for group in groups if group.master_on([host]))


def targets(
    groups: Sequence[MasterGroup], batch: Sequence[str], done: Iterable[str], lacking: Collection[str] = ()
) -> dict[str, str]:
    """Choose the replica to promote for each master on the hosts about to go down, as master name -> address.

    Replicas on hosts that are already maintained are preferred, so that no master moves twice.

    Only the replicas with the lowest ``replica-priority`` count, because Sentinel prefers them. Of these, the one on
    the host with the fewest masters is chosen. A master without such a replica is left out.

    Args:
        groups: The masters.
        batch: The hosts that the masters must leave.
        done: The hosts that are done.
        lacking: The replicas that lack a user of their master, or cannot take over.
            Another replica is chosen if there is one, even on a host that is not done.
    """
    finished = set(done) - set(batch)
    load = {host: masters_on(groups, host) for host in {node.host for group in groups for node in group.nodes}}
    found = {}
    for group in groups:
        if not group.master_on(batch):
            continue
        is_eligible = group.candidates(batch)
        whole = [node for node in is_eligible if node.address not in lacking] or is_eligible
        least = min((node.priority for node in whole), default=0)
        preferred = [node for node in whole if node.priority == least]
        best = [node for node in preferred if node.host in finished] or (preferred if whole != is_eligible else [])
        if best:
            chosen = min(best, key=lambda node: (load[node.host], node.address))
            load[chosen.host] += 1
            found[group.name] = chosen.address
    return found


def expected(
    groups: Sequence[MasterGroup], batch: Sequence[str], min_sentinels: int
) -> dict[str, dict[str, list[str]]]:
    """Return, by master name, the nodes and Sentinels to wait for after the hosts in ``batch`` were maintained.

    Only masters with a server on those hosts are included.

    A node on another host that was out of sync before is not waited for.

    Args:
        groups: The masters.
        batch: The hosts.
        min_sentinels: How many Sentinels must answer; 0 for all. If fewer are enough, one that is down on another host
            need not come back.
    """
    return {
        group.name: {
            "nodes": [node.address for node in group.nodes if node.is_eligible or node.host in batch],
            "sentinels": [
                sentinel.address
                for sentinel in group.sentinels
                if sentinel.is_reachable or sentinel.host in batch or not min_sentinels
            ],
        }
        for group in groups
        if group.touched_by(batch) or group.possibly_on(batch)
    }
