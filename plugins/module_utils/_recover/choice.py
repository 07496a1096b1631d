# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The decisions of a recovery: which node becomes the master, whose data that puts at stake, and who is held until then.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from .._checks.node_state import is_loading, node_state
from .._model.address import Address
from .._model.condition import Condition
from .._model.hold import is_held, is_kept
from .._model.identity import holds_data
from .._model.replies import Position
from .._model.snapshot import NodeView, Snapshot
from .evidence import Evidence
from .history import WRITING_COMMANDS, has_run, replication_of, was_promoted
from .members import followed, follows, follows_itself, is_established, is_linked, is_reported, loads_a_transfer
from .settings import is_marked, usual_priority


@dataclass(frozen=True)
class RecoverRequest:
    """The options of ``recover``. A port of 0 in ``nodes`` or ``target`` means that only the host was given.

    Attributes:
        plan_only: Hold, wait and compare, but change no role.
        approved: The master of a plan that somebody has approved, followed by the nodes that it overwrites.
    """

    master_name: str
    nodes: tuple[Address, ...] = ()
    target: Address | None = None
    accept_loss: bool = False
    min_sentinels: int | None = None
    keep_diverged: bool = False
    plan_only: bool = False
    approved: tuple[str, ...] = ()

    @property
    def overwrites(self) -> bool:
        """Whether nodes that may have other writes are to be overwritten."""
        return self.target is not None and self.accept_loss and not self.keep_diverged

    def may_overwrite(self, address: Address) -> bool:
        return self.overwrites and (not self.approved or str(address) in self.approved[1:])


@dataclass(frozen=True)
class Choice:
    """A node as the master, and what choosing it costs.

    Attributes:
        master: The target, or else the best node. If nothing shows which that is, only the node that the others are compared with.
        nodes: All nodes that answer.
        lacking: The nodes that may have a write that ``master`` lacks, each with the reason.
        given_up: The nodes that have no say in the choice: see :func:`given_up`.
        likely: What suggests ``master``, if no proof does.
    """

    master: NodeView
    nodes: tuple[NodeView, ...]
    lacking: Mapping[Address, str]
    given_up: frozenset[Address]
    likely: str = ""

    @property
    def others(self) -> list[NodeView]:
        return [node for node in self.nodes if node is not self.master]

    @property
    def contested(self) -> list[NodeView]:
        """The nodes of ``lacking`` on which nobody has decided yet."""
        has_precedence = not is_kept(self.master)
        return [node for node in self.nodes if node.address in self.lacking and not (has_precedence and is_kept(node))]

    @property
    def certainty(self) -> str:
        return "proved" if not self.contested else "likely" if self.likely else "unknown"


def given_up(evidence: Evidence) -> frozenset[Address]:
    """The nodes that a killed run has judged and marked, and a master that loads a snapshot while a replica has outlived it.

    A snapshot is usually old, so nobody waits for that master. It is judged when it has loaded.
    """
    snapshot, found = evidence.snapshot, set()
    for node in evidence.nodes:
        if is_marked(node) and follows_itself(snapshot, node):
            found.add(node.address)
        # While it loads, INFO shows aof_enabled:0 in any case.
        loads_a_snapshot = node.is_master and is_loading(node) and node.config.get("appendonly") == "no"
        if loads_a_snapshot and any(_has_outlived(snapshot, replica, node) for replica in evidence.loaded):
            found.add(node.address)
    return frozenset(found)


def _has_outlived(snapshot: Snapshot, replica: NodeView, master: NodeView) -> bool:
    """Whether a replica, promoted since or not, still has what it got from a master. One that has restarted, too, has no backlog."""
    waits = follows(snapshot, replica, master) or follows_itself(snapshot, replica)
    waits = waits or (was_promoted(replica) and (replica.uptime_s or 0) > (master.uptime_s or 0))
    return waits and holds_data(replica) and replication_of(replica).backlog_active and not is_kept(replica)


def candidates(evidence: Evidence) -> list[NodeView]:
    """The nodes that may become the master without being asked for."""
    return [node for node in evidence.loaded if not why_unfit(evidence, node) and not evidence.is_resyncing(node)]


def why_unfit(evidence: Evidence, node: NodeView | None) -> str:
    """Why a node cannot be the master, even when it has loaded. Empty if it can."""
    if node is None:
        return "it does not answer, or is not a node of this deployment"
    master = evidence.master_of(node)
    if master is not None and not is_loading(master) and (is_linked(node) or loads_a_transfer(node)):
        return f"it is a replica of the running master {master.address}"
    return ""


def choose(evidence: Evidence, request: RecoverRequest, lost: Collection[Address]) -> Choice | None:
    """The target, or else the node with the newest data; ``None`` if no such node is ready. ``lost`` are the nodes that are given up."""
    able = candidates(evidence)
    if request.target is not None:
        able = [node for node in evidence.loaded if node.address == request.target and not why_unfit(evidence, node)]
    if request.keep_diverged:
        # A mark may come from an accept_loss that the operator has taken back.
        lost = [node.address for node in evidence.nodes if node.address in lost and is_loading(node)]
    choices = (with_master(evidence, node, lost) for node in able)
    return min(choices, key=lambda choice: _rank(evidence.snapshot, choice, request, lost), default=None)


def with_master(evidence: Evidence, master: NodeView, lost: Collection[Address]) -> Choice:
    """What it costs to make this node the master. If it is empty or was given up itself, every node counts."""
    counts_all = master.address in lost or not holds_data(master)
    exempt = frozenset(
        node.address
        for node in evidence.nodes
        if node.address in lost and not counts_all and (is_loading(node) or is_marked(node))
    )
    reasons = {
        node.address: _why_ahead(evidence, master, node)
        if node.address in exempt
        else evidence.why_lacking(master, node)
        for node in evidence.nodes
    }
    choice = Choice(master, tuple(evidence.nodes), {address: why for address, why in reasons.items() if why}, exempt)
    return replace(choice, likely=evidence.why_likely(master, choice.contested))


def _why_ahead(evidence: Evidence, master: NodeView, lost: NodeView) -> str:
    """A node that was given up counts again if the history shows that it had more than the master, even before its own writes."""
    if is_loading(lost) or not evidence.histories.are_related(master, lost) or evidence.covers(master, lost):
        return ""
    own = replication_of(lost)
    loaded = Position(own.replid, own.began_at_offset if lost.was_never_followed else own.offset)
    missing_bytes = evidence.histories.bytes_beyond(master, loaded)
    return (
        f"has loaded {missing_bytes} bytes of replication history that {master.address} lacks" if missing_bytes else ""
    )


def is_barred(snapshot: Snapshot, node: NodeView) -> bool:
    """Whether a node has priority 0, of its own or because it is kept. That says nothing about the master that the Sentinels report."""
    return (usual_priority(node) == 0 or is_kept(node)) and not (node.is_master and is_reported(snapshot, node))


def _rank(snapshot: Snapshot, choice: Choice, request: RecoverRequest, lost: Collection[Address]) -> tuple[object, ...]:
    """Proved before likely. Among nodes with the same writes: the one that changes least, then one that all can copy, then by priority."""
    node = choice.master
    return (
        bool(choice.contested),
        not choice.likely,
        len(choice.contested),
        not holds_data(node) and any(map(holds_data, choice.nodes)),
        is_barred(snapshot, node),
        node.address in lost,
        str(node.address) not in request.approved[:1],
        not node.is_master,
        not is_reported(snapshot, node),
        sum(other.older_than(node) for other in choice.nodes),
        usual_priority(node) or 0,
        node.address,
    )


def endangered(evidence: Evidence) -> list[NodeView]:
    """The nodes to hold: those whose data a master that they may be made to copy is not known to have.

    If no reported master answers, one copy of each newest state is enough. Sentinel can promote that node, and lead the others to it.
    """
    snapshot = evidence.snapshot
    exposed = [node for node in evidence.nodes if _has_own_data(snapshot, node)]
    masters = [node for node in evidence.nodes if node.is_master]
    reported = [node for node in masters if is_reported(snapshot, node) or not snapshot.monitoring_sentinels]
    is_master_known = reported and (snapshot.monitoring_sentinels or all(node.reachable for node in snapshot.nodes))
    newest = [] if is_master_known else _newest(evidence, exposed)
    return [
        node
        for node in exposed
        if node in newest
        or any(not evidence.covers(master, node) for master in (*reported, evidence.master_of(node) or node))
    ]


def _has_own_data(snapshot: Snapshot, node: NodeView) -> bool:
    """Whether a node has data, and no living master feeds it. A link to a host that is gone shows as up for a minute."""
    master = followed(node)
    if master is not None and is_linked(node) and node_state(snapshot, master).condition != Condition.DEAD:
        return False
    return (holds_data(node) or is_loading(node)) and not loads_a_transfer(node)


def _newest(evidence: Evidence, nodes: Sequence[NodeView]) -> list[NodeView]:
    """Nodes that together have all writes. Of equal replicas, the one that Sentinel would promote (``compareSlavesForPromotion``)."""

    def order(node: NodeView) -> tuple[object, ...]:
        priority = usual_priority(node) or 0
        return (
            not is_held(node),
            not node.is_master,
            priority == 0,
            priority,
            -replication_of(node).offset,
            node.run_id,
        )

    newest: list[NodeView] = []
    for node in sorted(nodes, key=order):
        if not any(evidence.covers(other, node) for other in newest):
            newest = [*(other for other in newest if not evidence.covers(node, other)), node]
    return newest


def outrunning_master(evidence: Evidence, choice: Choice) -> NodeView | None:
    """The reported master, if held nodes fall behind it: it is likely the best, or takes writes while nothing speaks for another node."""
    master = next((node for node in evidence.loaded if is_established(evidence.snapshot, node)), None)
    if choice.certainty == "unknown":
        return master if master is not None and has_run(master, WRITING_COMMANDS) else None
    return master if master is choice.master else None


def spare_copies(evidence: Evidence, master: NodeView, held: Sequence[NodeView]) -> list[NodeView]:
    """The held replicas that may copy this master after all: it has each of their compared keys, and a node that stays held has all their writes."""
    staying = _newest(evidence, held)
    return [
        node
        for node in held
        if node not in staying
        and evidence.master_of(node) is master
        and (found := evidence.compared.comparison.between(master.address, node.address))
        and not found.only_there
    ]
