# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The order in which rolling maintenance takes hosts away, where their masters go, and what must be back in between.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from .groups import MasterGroup, masters_on
from .takedown import takedown_refusal


def batches(
    groups: Sequence[MasterGroup], wanted: Sequence[str], serial: int, min_replicas: int, first: Sequence[str] = ()
) -> list[list[str]]:
    """Split the hosts into batches that can be taken down together, in the order of their maintenance.

    Hosts without a master come first, so that the masters of later hosts can move to a host that is done. Of the other
    hosts, those with fewer masters come first. Two hosts with nodes of the same master are never in one batch.

    Args:
        groups: The masters.
        wanted: The hosts.
        serial: How many may go together, at most.
        min_replicas: How many replicas in sync each master must keep.
        first: The hosts that go before all others.
    """
    position = {host: number for number, host in enumerate(wanted)}
    left = sorted(wanted, key=lambda host: (host not in first, masters_on(groups, host), position[host]))
    found: list[list[str]] = []
    while left:
        batch = [left.pop(0)]
        # A host without masters is never in a batch with one that has some: it would have to wait until those have
        # moved.
        alike = [host for host in left if (masters_on(groups, host) == 0) == (masters_on(groups, batch[0]) == 0)]
        for host in alike:
            if len(batch) < serial and _may_join(groups, batch, host, min_replicas):
                batch.append(host)
                left.remove(host)
        found.append(batch)
    return found


def _may_join(groups: Sequence[MasterGroup], batch: Sequence[str], host: str, min_replicas: int) -> bool:
    shared = any(group.possibly_on(batch) and group.possibly_on([host]) for group in groups)
    return not shared and not takedown_refusal(groups, [*batch, host], min_replicas)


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
        candidates = group.candidates(batch)
        whole = [node for node in candidates if node.address not in lacking] or candidates
        least = min((node.priority for node in whole), default=0)
        preferred = [node for node in whole if node.priority == least]
        best = [node for node in preferred if node.host in finished] or (preferred if whole != candidates else [])
        if best:
            chosen = min(best, key=lambda node: (load[node.host], node.address))
            load[chosen.host] += 1
            found[group.name] = chosen.address
    return found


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
