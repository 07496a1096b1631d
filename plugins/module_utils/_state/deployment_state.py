# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Classifies a whole deployment: which nodes accept writes, and whether the Sentinels report the right one.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from .._model.address import Address
from .._model.condition import Condition
from .._model.identity import foreign_nodes, own_nodes
from .._model.snapshot import NodeView, Snapshot, once_per_snapshot
from .._model.text_enum import TextEnum
from .._model.wording import joined
from .markers import FENCE_MIN_REPLICAS
from .node_state import has_never_reached_master, is_loading, is_stopped, node_state, why_cannot_save
from .stuck_leader import stuck_leader_in


class Situation(TextEnum):
    """The overall state of a deployment, as applications experience it."""

    WORKING = "working"
    """One master takes writes, and every Sentinel that answers reports it."""
    REFUSING_WRITES = "refusing_writes"
    """The Sentinels agree on the only master, but that master refuses every write."""
    FAILING_OVER = "failing_over"
    """A Sentinel is leading a failover that does not appear to be stuck."""
    FAILOVER_STUCK = "failover_stuck"
    """The new master of a failover has died, and too few Sentinels are free to replace it."""
    MASTER_UNREACHABLE = "master_unreachable"
    """The master is alive, but this host cannot query it."""
    MASTER_DEAD = "master_dead"
    MASTER_LOADING = "master_loading"
    """The master has restarted and is loading its files. Afterwards the replicas will resync from it."""
    NO_MASTER = "no_master"
    """The Sentinels report a replica, and no node is a master."""
    SENTINELS_WRONG = "sentinels_wrong"
    """One node takes writes, and some or all Sentinels report another."""
    TWO_MASTERS = "two_masters"
    """Split brain: two or more nodes accept writes."""
    UNKNOWN = "unknown"
    """No Sentinel that answers knows this master."""


@dataclass(frozen=True)
class DeploymentState:
    """The state of one deployment.

    Attributes:
        situation: The overall state.
        headline: The state as a sentence without a full stop.
        masters: The nodes that are masters and have loaded their data. An unlisted master is found through its
            replicas.
        reported: The masters that the Sentinels report, each once.
    """

    situation: Situation
    headline: str
    masters: tuple[Address, ...] = ()
    reported: tuple[Address, ...] = ()


@once_per_snapshot
def deployment_state(snapshot: Snapshot) -> DeploymentState:
    """Return the state of the deployment in a snapshot."""
    named = {
        snapshot.identity(sentinel.current): sentinel.current
        for sentinel in snapshot.monitoring_sentinels
        if sentinel.current
    }
    reported, masters = tuple(map(snapshot.address_to_send, named.values())), _masters(snapshot)
    situation, headline = _in_failover(snapshot) or _situation(snapshot, masters, reported)
    return DeploymentState(situation, headline, masters, reported)


def _masters(snapshot: Snapshot) -> tuple[Address, ...]:
    nodes = [*own_nodes(snapshot), *_restarted_together(snapshot)]
    listed = [node.address for node in nodes if node.is_master and not is_loading(node)]
    named = snapshot.node(snapshot.master_address)
    link = named.replication if named is not None else None
    if listed or link is None or not link.link_up or link.master is None or snapshot.node(link.master) is not None:
        return tuple(listed)
    return (link.master,)


def _restarted_together(snapshot: Snapshot) -> list[NodeView]:
    """Return the restarted masters that seem to belong to another deployment, but may be part of this one.

    After a power cut the nodes have new replication ids, so the ids no longer show which nodes belong together. The
    list is empty unless the master that Sentinel reports has restarted too.
    """
    named = snapshot.node(snapshot.master_address)
    if named is None or not named.is_master or not named.was_never_followed:
        return []
    return [node for node in foreign_nodes(snapshot) if node.is_master and node.was_never_followed]


def _in_failover(snapshot: Snapshot) -> tuple[Situation, str] | None:
    for view in snapshot.monitoring_sentinels:
        if view.master is not None and view.master.failover_in_progress:
            if stuck := stuck_leader_in(snapshot):
                return Situation.FAILOVER_STUCK, stuck.detail
            return Situation.FAILING_OVER, f"Sentinel {view.address} leads a failover"
    return None


def _situation(
    snapshot: Snapshot, masters: tuple[Address, ...], reported: tuple[Address, ...]
) -> tuple[Situation, str]:
    if not reported:
        return Situation.UNKNOWN, f"No Sentinel that answers knows a master named {snapshot.master_name!r}"
    states = [node_state(snapshot, address) for address in reported]
    unseen = [state.address for state in states if state.condition in (Condition.UNREACHABLE, Condition.NO_ACCESS)]
    if len(masters) > 1:
        return (
            Situation.TWO_MASTERS,
            f"{who_takes_writes(masters)}. The Sentinels report {joined(reported)}",
        )
    if masters and len(reported) == 1 and snapshot.same(masters[0], reported[0]):
        why = why_writes_fail(snapshot.node(masters[0]))
        if why:
            return Situation.REFUSING_WRITES, f"The master {masters[0]} refuses writes: {why}"
        return Situation.WORKING, f"{masters[0]} is the master"
    if unseen:
        cause = next(state.cause for state in states if state.address == unseen[0])
        also = f". {masters[0]} is a master, too" if masters else ""
        return Situation.MASTER_UNREACHABLE, f"The master {unseen[0]} {cause}{also}"
    if masters:
        others = joined(address for address in reported if not snapshot.same(address, masters[0]))
        who = "the" if len(reported) == 1 else "some"
        return Situation.SENTINELS_WRONG, f"{masters[0]} is a master, but {who} Sentinels report {others}"
    return _without_master(snapshot, states[0].address)


def _without_master(snapshot: Snapshot, named: Address) -> tuple[Situation, str]:
    node, state = snapshot.node(named), node_state(snapshot, named)
    if state.condition == Condition.DEAD:
        # Unless its port is closed, the master may still take writes from the clients that can reach it.
        # If no Sentinel has ever reached it, the real master may be at another address.
        is_in_doubt = all(map(has_never_reached_master, snapshot.monitoring_sentinels))
        if node is not None and is_stopped(snapshot, node) and not is_in_doubt:
            return Situation.MASTER_DEAD, f"No node takes writes: the master {named} {state.cause}"
        return Situation.MASTER_DEAD, f"No server was seen to reach the master {named}: it {state.cause}"
    if node is not None and node.is_master:
        return Situation.MASTER_LOADING, f"No node takes writes: the master {named} has restarted and {state.cause}"
    followed = node.replication.master if node is not None and node.replication is not None else None
    if followed is not None and node_state(snapshot, followed).condition in (
        Condition.UNREACHABLE,
        Condition.NO_ACCESS,
    ):
        return (
            Situation.MASTER_UNREACHABLE,
            f"The Sentinels report {named}, a replica of {followed}, which cannot be queried from here",
        )
    return Situation.NO_MASTER, f"No master was found: the Sentinels report {named}, which is a replica of {followed}"


def who_takes_writes(masters: tuple[Address, ...]) -> str:
    """Return a sentence that names these masters, without claiming that they accept writes."""
    if len(masters) < 2:
        return f"{masters[0]} is a master" if masters else "No working master was found"
    return f"{'Two' if len(masters) == 2 else len(masters)} nodes are masters: {joined(masters)}"


def why_writes_fail(master: NodeView | None) -> str:
    """Explain why a master rejects every write. Return an empty string if there is no sign that it does.

    A write pause does not count, because it only delays writes.
    """
    if master is None or master.replication is None:
        return ""
    wanted, good = master.number("min-replicas-to-write") or 0, master.replication.good_replicas
    if good is not None and good < wanted:
        too_few = f"{good} of the {wanted} replicas that min-replicas-to-write demands are in sync"
        return (
            "a switchover or recovery has raised min-replicas-to-write, and is still running or did not restore it"
            if wanted >= FENCE_MIN_REPLICAS
            else too_few
        )
    return why_cannot_save(master)
