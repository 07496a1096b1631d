# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The decision of a recovery: which node becomes the master, and whose data are overwritten.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from .._checks.markers import own_priority, without_override
from .._checks.node_state import is_loading
from .._model.address import Address
from .._model.errors import FailoverError, failure
from .._model.identity import holds_data
from .._model.replies import Position
from .._model.snapshot import NodeView, Snapshot
from .history import Histories, replication_of, was_promoted
from .members import followed, follows_itself, is_linked, is_marked, is_reported


@dataclass(frozen=True)
class RecoverRequest:
    """The options of ``recover``. A port of 0 in ``nodes`` or ``target`` means that only the host was given."""

    master_name: str
    nodes: tuple[Address, ...] = ()
    target: Address | None = None
    accept_loss: bool = False
    min_sentinels: int | None = None


@dataclass(frozen=True)
class Choice:
    """The best node, and what choosing it costs.

    Attributes:
        master: The target, or else the node that lacks the writes of the fewest others.
        nodes: All nodes that answer.
        lacking: The nodes that may have a write that ``master`` lacks, each with the reason.
        given_up: The nodes whose data do not count: see :func:`given_up`.
    """

    master: NodeView
    nodes: tuple[NodeView, ...]
    lacking: Mapping[Address, str]
    given_up: frozenset[Address]

    @property
    def others(self) -> list[NodeView]:
        return [node for node in self.nodes if node is not self.master]


def given_up(snapshot: Snapshot, nodes: Sequence[NodeView]) -> frozenset[Address]:
    """The nodes that count as lost: a master that loads its data while a replica has outlived it, and those that a killed run has marked.

    A mark counts only while the node has copied nobody and served nobody since.
    """
    found = set()
    for node in nodes:
        if is_marked(node) and (follows_itself(snapshot, node) or (node.is_master and node.was_never_followed)):
            found.add(node.address)
        if node.is_master and is_loading(node) and any(_has_outlived(snapshot, it, node) for it in nodes):
            found.add(node.address)
    return frozenset(found)


def _has_outlived(snapshot: Snapshot, replica: NodeView, master: NodeView) -> bool:
    """Whether a replica, promoted since or not, still has what it got from a master. One that has restarted, too, has no backlog."""
    waits = snapshot.same(followed(replica), master.address) or follows_itself(snapshot, replica)
    waits = waits or (was_promoted(replica) and (replica.uptime_s or 0) > (master.uptime_s or 0))
    return waits and holds_data(replica) and not is_loading(replica) and replication_of(replica).backlog_active


def choose(snapshot: Snapshot, nodes: Sequence[NodeView], target: Address | None, lost: Collection[Address]) -> Choice:
    """Find the node with the newest data. :func:`objection` says whether it may become the master.

    Args:
        snapshot: What everybody said.
        nodes: The nodes of this deployment that answer.
        target: The node that the caller wants.
        lost: The nodes that are given up.

    Raises:
        RefusedError: No node can be the master, or the target cannot.
    """
    able = [it for it in nodes if not _why_no_candidate(snapshot, nodes, it)]
    candidates = able if target is None else [_target(snapshot, nodes, target)]
    if not candidates:
        raise failure("no_node", f"no node of {snapshot.master_name} answers and has loaded its data")
    return min((with_master(snapshot, nodes, it, lost) for it in candidates), key=lambda it: _rank(snapshot, it, lost))


def with_master(snapshot: Snapshot, nodes: Sequence[NodeView], master: NodeView, lost: Collection[Address]) -> Choice:
    """What it costs to make this node the master. If it was given up itself, every node counts."""
    histories = Histories(node for node in nodes if not is_loading(node))
    lost = frozenset(() if master.address in lost else lost)
    reasons = {
        it.address: _why_ahead(histories, master, it)
        if it.address in lost
        else _why_lacking(snapshot, histories, master, it)
        for it in nodes
    }
    return Choice(master, tuple(nodes), {address: why for address, why in reasons.items() if why}, lost)


def _why_no_candidate(snapshot: Snapshot, nodes: Sequence[NodeView], node: NodeView) -> str:
    if is_loading(node):
        return "it is still loading its data"
    for master in nodes:
        if (
            master.is_master
            and not is_loading(master)
            and is_linked(node)
            and snapshot.same(followed(node), master.address)
        ):
            return f"it is a replica of the running master {master.address}"
    return ""


def _target(snapshot: Snapshot, nodes: Sequence[NodeView], target: Address) -> NodeView:
    node = next((it for it in nodes if snapshot.same(it.address, target)), None)
    why = (
        _why_no_candidate(snapshot, nodes, node) if node else "it does not answer, or is not a node of this deployment"
    )
    if node is None or why:
        raise failure("target_unfit", f"the target {target} cannot be made the master: {why}")
    return node


def _why_lacking(snapshot: Snapshot, histories: Histories, master: NodeView, other: NodeView) -> str:
    if not is_loading(other):
        return histories.why_lacking(master, other)
    is_copying = master.is_master and snapshot.same(followed(other), master.address)
    return "" if is_copying else "is still loading its data, which cannot be compared yet"


def _why_ahead(histories: Histories, master: NodeView, lost: NodeView) -> str:
    """A node that was given up counts again if the history shows that it had more than the master, even before its own writes."""
    if is_loading(lost) or not histories.are_related(master, lost) or not histories.why_lacking(master, lost):
        return ""
    it = replication_of(lost)
    loaded = Position(it.replid, it.began_at_offset if lost.was_never_followed else it.offset)
    missing_bytes = histories.bytes_beyond(master, loaded)
    return (
        f"has loaded {missing_bytes} bytes of replication history that {master.address} lacks" if missing_bytes else ""
    )


def _is_barred(snapshot: Snapshot, node: NodeView) -> bool:
    """Whether a node has priority 0. That says nothing about the master that the Sentinels report."""
    return own_priority(node) == 0 and not (node.is_master and is_reported(snapshot, node))


def _rank(snapshot: Snapshot, choice: Choice, lost: Collection[Address]) -> tuple[object, ...]:
    """Among nodes with the same writes: the one that changes least, then one that all can copy, then by priority."""
    node = choice.master
    return (
        len(choice.lacking),
        not holds_data(node) and any(map(holds_data, choice.nodes)),
        _is_barred(snapshot, node),
        node.address in lost,
        not node.is_master,
        not is_reported(snapshot, node),
        sum(other.older_than(node) for other in choice.nodes),
        without_override(own_priority(node) or 0),
        -replication_of(node).offset if choice.lacking else 0,
        node.address,
    )


def objection(snapshot: Snapshot, choice: Choice, request: RecoverRequest) -> FailoverError | None:
    """The refusal if the choice needs a ``target`` or an ``accept_loss`` that was not given."""
    master = choice.master.address
    reasons = "; ".join(f"{address} {why}" for address, why in choice.lacking.items())
    saving = " and ".join(f"`redis-cli -h {it.host} -p {it.port} BGSAVE`" for it in choice.lacking)
    save = f"To keep the data that would be overwritten, first run {saving}, and copy the dump file to another folder."
    if request.target is None and choice.lacking:
        return failure(
            "target_needed",
            f"no node is known to have every write: {reasons}",
            remedy=f"Choose the node whose data are kept, and rerun with target and accept_loss=true, for example target={master}. {save}",
        )
    if request.target is None and _is_barred(snapshot, choice.master):
        return failure(
            "target_needed",
            f"{master} has the newest data, but replica-priority 0",
            remedy=f"Rerun with target={master}, which discards nothing, and move the master later. Another target needs accept_loss=true.",
        )
    if choice.lacking and not request.accept_loss:
        return failure(
            "loss_not_accepted",
            f"with {master} as the master, data would be overwritten: {reasons}",
            remedy=f"Choose another target, or rerun with accept_loss=true. {save}",
        )
    return None
