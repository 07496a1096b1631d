# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts the deployment can do without, alone or together, and what would help where it cannot.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils._model.abridged import abridged
from ....module_utils._model.wording import counted, with_verb
from ..._common.host_match import host_part
from .groups import QUORUM, MasterGroup

_BY_HAND = "restart the servers by hand, one at a time, and move the master away first with the playbook failover."


def takedown_refusal(groups: Sequence[MasterGroup], batch: Sequence[str], min_replicas: int) -> str:
    """Return why these hosts cannot safely be taken down together now; empty if they can.

    Args:
        groups: The masters.
        batch: The hosts.
        min_replicas: How many replicas in sync each master must keep.
    """
    together = " and ".join(batch)
    for group in groups:
        if len({node.host for node in group.on(batch)}) > 1:
            return f"{together} cannot be taken down together: more than one of them has a node of {group.name}."
    return " ".join(f"{together} cannot be taken down: {reason}" for reason in _reasons(groups, batch, min_replicas))


def takedown_obstacles(groups: Sequence[MasterGroup], hosts: Sequence[str], min_replicas: int) -> list[str]:
    """Return each reason why one of these hosts cannot be taken down, not even alone."""
    hosts_by_reason: dict[str, list[str]] = {}
    for host in hosts:
        for reason in _reasons(groups, [host], min_replicas):
            hosts_by_reason.setdefault(reason, []).append(host)
    return [
        f"{abridged(alike_hosts)} cannot be taken down: {reason}" for reason, alike_hosts in hosts_by_reason.items()
    ]


def one_machine_obstacle(groups: Sequence[MasterGroup]) -> str:
    """Return the refusal for a master whose nodes are all on one host; empty if there is none."""
    for group in groups:
        if group.master and group.nodes[1:] and len(hosts := {node.host for node in group.nodes}) == 1 and all(hosts):
            return f"all nodes of {group.name} are on one host, so no other can take over. Instead, {_BY_HAND}"
    return ""


def replaced_sentinels(groups: Sequence[MasterGroup]) -> str:
    """Say how to get rid of the old ids that the Sentinels list with port 0 before Redis 7.0; empty if there are none."""
    hosts = abridged(
        dict.fromkeys(
            host_part(sentinel.address)
            for group in groups
            for sentinel in group.sentinels
            if sentinel.address.endswith(":0")
        )
    )
    asked = ",".join(
        dict.fromkeys(sentinel.address for group in groups for sentinel in group.sentinels if sentinel.is_reachable)
    )
    return hosts and (
        f"A Sentinel on {hosts} has come back with a new id, probably because its file was reset, and the others still "
        f"count the old one. Run `ansible-playbook redis_ha.sentinel.forget -e sentinels={asked}`, with your usual "
        "connection options. To do that after each host, include the role forget in rolling_after_tasks."
    )


def _reasons(groups: Sequence[MasterGroup], batch: Sequence[str], min_replicas: int) -> list[str]:
    """Return at most one reason about Sentinels, and one about nodes. The master with the fewest nodes decides."""
    touched = sorted((group for group in groups if group.touched_by(batch)), key=lambda group: len(group.nodes))
    for group in touched:
        if not group.master:
            return [f"the Sentinels do not report one master of {group.name}."]
        if lost := [node.address for node in group.nodes if not node.host]:
            # Such a node may be on one of these hosts, and may be the master.
            return [
                f"no inventory host matches {', '.join(lost)} of {group.name}. "
                f"Set redis_ha_address for the host that {'it' if len(lost) == 1 else 'each'} is on, or add that host. "
                f"The {'value is' if len(lost) == 1 else 'values are'} {', '.join(dict.fromkeys(map(host_part, lost)))}."
            ]
    if alone := one_machine_obstacle([group for group in touched if group.on(batch)]):
        return [alone]
    sentinels = (_too_few_sentinels(group, batch) or _too_few_matched_sentinels(group, batch) for group in touched)
    replicas = (_too_few_replicas(group, batch, min_replicas) for group in touched)
    return [reason for kind in (sentinels, replicas) if (reason := next(filter(None, kind), ""))]


def _too_few_sentinels(group: MasterGroup, batch: Sequence[str]) -> str:
    others, total = [sentinel for sentinel in group.sentinels if sentinel.host not in batch], len(group.sentinels)
    left = sum(sentinel.is_reachable for sentinel in others)
    if len(others) == total or left >= group.needed:
        return ""
    if replaced := replaced_sentinels([group]):
        remedy = replaced
    elif len(others) >= group.needed:
        remedy = f"First bring back {', '.join(sentinel.address for sentinel in others if not sentinel.is_reachable)}."
    elif group.known > total:
        remedy = (
            f"One of them counts {group.known}, perhaps because it has two addresses for a peer. "
            f"Compare their answers to SENTINEL SENTINELS {group.name}."
        )
    elif 2 * left > total:
        remedy = f"Send every Sentinel SENTINEL SET {group.name} quorum {left}."
    else:
        # Each further Sentinel also raises the majority by a half.
        more = max(group.needed - len(others), total + 1 - 2 * len(others))
        remedy = f"Add {counted(more, 'Sentinel')} on {'another host' if more == 1 else 'other hosts'}."
        price = "a dead master is not replaced"
        if not others:
            price += ", and clients find no Sentinel"
        remedy += f" Or add {QUORUM} to waivers: while this host is down, {price}."
        if not group.on(batch):
            remedy += " Or leave this host out of rolling_hosts, to maintain only the nodes."
    return f"{left} of {total} Sentinels of {group.name} would be left, and {group.needed} are needed. {remedy}"


def _too_few_matched_sentinels(group: MasterGroup, batch: Sequence[str]) -> str:
    """Return an error if taking the hosts in ``batch`` down might break the Sentinel quorum; otherwise empty.

    A Sentinel that matches no inventory host may run on any host that has no other Sentinel. That is assumed only while
    one Sentinel is dead and another is known to share a host with a node, because Sentinels on their own machines,
    outside the inventory, are an ordinary set-up.
    """
    if not group.on(sentinel.host for sentinel in group.sentinels if sentinel.host):
        return ""
    silent = [sentinel.address for sentinel in group.sentinels if not sentinel.is_reachable]
    staying = [sentinel for sentinel in group.sentinels if sentinel.is_reachable and sentinel.host not in batch]
    unmatched = [sentinel.address for sentinel in staying if not sentinel.host]
    at_risk = min(len(unmatched), len(group.without_sentinel(batch)))
    left = len(staying) - at_risk
    if not (silent and at_risk) or left >= group.needed:
        return ""
    noun = "Sentinels" if len(silent) > 1 else "Sentinel"
    return (
        f"{with_verb(silent, 'does', 'do')} not answer, and no inventory host matches {', '.join(unmatched)}, so "
        f"only {left} of {len(group.sentinels)} Sentinels of {group.name} may be left, and {group.needed} are needed. "
        f"Bring back the unreachable {noun}. Or set redis_ha_address for the hosts of the "
        "unmatched Sentinels, or add those hosts."
    )


def _too_few_replicas(group: MasterGroup, batch: Sequence[str], min_replicas: int) -> str:
    stay = [node for node in group.nodes if node.host not in batch and node.is_eligible]
    # One of the nodes that stay is the master, or becomes it.
    left = len(stay) - 1
    if not group.on(batch) or left >= max(min_replicas, 0):
        return ""
    missing = ", ".join(node.address for node in group.nodes if node.host not in batch and not node.is_eligible)
    advice = f"Add a replica, or set rolling_min_replicas={left}."
    if left == 0:
        advice += " While a host is down, new writes then have no second copy, and Sentinel cannot replace the master."
    advice = f"First bring back {missing}; the playbook status says how." if missing else advice
    if left < 0:
        return f"no node of {group.name} that is in sync would be left. {advice if missing else 'Add a replica.'}"
    least = f"{min_replicas} {'is' if min_replicas == 1 else 'are'} required (rolling_min_replicas)"
    return f"{counted(left, 'replica')} of {group.name} in sync would be left, and {least}. {advice}"
