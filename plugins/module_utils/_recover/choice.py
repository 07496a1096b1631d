# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides which node becomes the master, which nodes would lose writes by that, and which must not resync yet.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from .._model.address import Address
from .._model.condition import Condition
from .._model.hold import is_held_as_diverged
from .._model.replies import Position
from .._model.snapshot import NodeView, Snapshot
from .._state.eligibility import skipped_writes
from .._state.node_history import has_append_only_file, has_data, replication_of, write_count
from .._state.node_state import is_above_maxmemory, is_loading, node_state
from .evidence import Evidence
from .hellos import second_rows
from .members import (
    follows_itself,
    is_linked,
    is_loading_full_sync,
    is_reported,
    master_address_of,
)
from .settings import is_marked_for_overwrite, original_priority

QUICK_RESTART_S = 10
"""The longest gap between a replica losing its link and its master starting that counts as a plain restart.

After a longer gap the replica may have been partitioned, so its data may be older than the master's RDB file.
"""


@dataclass(frozen=True)
class RecoverRequest:
    """The options of ``recover``. A port of 0 in ``nodes`` or ``target`` means that only the host was given.

    Attributes:
        plan_only: Block resyncs that could lose data, wait and compare keys, but change no node's role.
        approved: The master of a plan that somebody has approved, followed by the nodes that it overwrites. A node that
            was idle is listed again as ``ADDRESS=COUNT``, where COUNT is the number of writes that it had run.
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
        """Whether the options allow overwriting nodes that may have writes which the target lacks."""
        return self.target is not None and self.accept_loss and not self.keep_diverged

    @property
    def has_consent(self) -> bool:
        """Whether the operator has given up an unreachable master, so that the outage rule does not apply."""
        return self.target is not None or self.accept_loss

    def has_outgrown_plan(self, node: NodeView) -> bool:
        limits = (entry.partition("=") for entry in self.approved)
        return any(
            address == str(node.address) and count and write_count(node) > int(count)
            for address, _sign, count in limits
        )

    def may_overwrite(self, address: Address) -> bool:
        return self.overwrites and (not self.approved or str(address) in self.approved[1:])


@dataclass(frozen=True)
class Choice:
    """A proposed new master, with the nodes that could lose writes if it is promoted.

    Attributes:
        master: The requested target, or else the node with the newest data. If no node is clearly the newest, this is
            merely the node that the others are compared with.
        nodes: All nodes that answer.
        lacking: The nodes that may have a write that ``master`` lacks, each with the reason.
        given_up: The nodes whose data are ignored in the choice: see :func:`given_up`.
        likely: Why ``master`` probably has the best data, if that cannot be proved. Empty otherwise.
        unproved: The nodes that are overwritten only because an interrupted run marked them for that. The mark does not
            say whether that run proved this safe or had ``accept_loss``. They affect only what the result reports.
    """

    master: NodeView
    nodes: tuple[NodeView, ...]
    lacking: Mapping[Address, str]
    given_up: frozenset[Address]
    likely: str = ""
    unproved: tuple[Address, ...] = ()

    @property
    def others(self) -> list[NodeView]:
        return [node for node in self.nodes if node is not self.master]

    @property
    def contested(self) -> list[NodeView]:
        """The nodes that may have writes which ``master`` lacks, and so need the operator's decision.

        Nodes that an earlier run set aside with ``keep_diverged`` do not count, unless ``master`` is one of them.
        """
        has_precedence = not is_held_as_diverged(self.master)
        return [
            node
            for node in self.nodes
            if node.address in self.lacking and not (has_precedence and is_held_as_diverged(node))
        ]

    @property
    def certainty(self) -> str:
        if not self.contested:
            return "proved"
        return "likely" if self.likely else "unknown"

    @property
    def reported_certainty(self) -> str:
        """How certain it is that ``master`` has every write, as shown in the result key ``certainty``.

        "proved" becomes "unknown" if a node is overwritten only because an interrupted run decided so.
        """
        return "unknown" if self.unproved and not self.contested else self.certainty


def given_up(evidence: Evidence, has_target: bool = False) -> frozenset[Address]:
    """Return the nodes whose data are ignored when the master is chosen.

    These are nodes that an interrupted run has already marked for overwriting, and a restarted master that is loading
    an RDB file while one of its replicas kept running. That file is usually older than the replica's data, so the run
    does not wait for it, and checks that master once it has loaded.

    With ``has_target`` (the user named the new master), any replica that kept running is enough. Otherwise that replica
    must also pass :func:`_may_replace_loading_master`.
    """
    snapshot, found = evidence.snapshot, set()
    for node in evidence.nodes:
        if is_marked_for_overwrite(node) and follows_itself(snapshot, node):
            found.add(node.address)
        survivors = [
            replica for replica in evidence.loaded if is_loading(node) and evidence.has_outlived_snapshot(replica, node)
        ]
        if any(has_target or _may_replace_loading_master(evidence, replica, node) for replica in survivors):
            found.add(node.address)
    return frozenset(found)


def _may_replace_loading_master(evidence: Evidence, replica: NodeView, master: NodeView) -> bool:
    """Return whether ``replica`` may be promoted without waiting for its restarted master to load its RDB file.

    The replica must have been connected until shortly before the restart. Another replica must also remain, because the
    old master may stay held (unable to resync): if its file turns out to be newer, and always before Redis 7.0, where
    the file's age cannot be proved.
    """
    was_linked = replication_of(replica).link_down_s <= (master.uptime_s or 0) + QUICK_RESTART_S
    return was_linked and evidence.can_spare(replica, [master.address])


def candidates(evidence: Evidence) -> list[NodeView]:
    """Return the nodes that are eligible as the master when the user names no ``target``."""
    return [node for node in evidence.loaded if not why_unfit(evidence, node) and not evidence.is_resyncing(node)]


def why_unfit(evidence: Evidence, node: NodeView | None) -> str:
    """Explain why a node cannot become the master even after loading its data; an empty string if it can.

    ``node`` is ``None`` for a node that was not found.
    """
    if node is None:
        return "it does not answer, or is not a node of this deployment"
    master = evidence.master_of(node)
    if master is not None and not is_loading(master) and (is_linked(node) or is_loading_full_sync(node)):
        return f"it is a replica of the running master {master.address}"
    return ""


def choose(evidence: Evidence, request: RecoverRequest, ignored: Collection[Address]) -> Choice | None:
    """Choose the requested target, or else the node with the newest data.

    Return ``None`` if no such node is ready. The data of the nodes in ``ignored`` do not count: see :func:`given_up`.
    """
    able = candidates(evidence)
    if request.target is not None:
        able = [node for node in evidence.loaded if node.address == request.target and not why_unfit(evidence, node)]
    if request.keep_diverged:
        # Disregard overwrite marks: they may come from an earlier accept_loss that the operator has withdrawn.
        ignored = [node.address for node in evidence.nodes if node.address in ignored and is_loading(node)]
    choices = (evaluate_candidate(evidence, node, ignored) for node in able)
    return min(
        choices, key=lambda choice: _candidate_sort_key(evidence.snapshot, choice, request, ignored), default=None
    )


def evaluate_candidate(evidence: Evidence, master: NodeView, ignored: Collection[Address]) -> Choice:
    """Return a ``Choice`` that lists the nodes which could lose writes if ``master`` is promoted.

    ``ignored`` has the nodes whose data the run is prepared to discard (see :func:`given_up`). Such a node is listed
    only if its replication offset is ahead. That exemption ends if ``master`` is empty or is itself in ``ignored``.
    """
    counts_all = master.address in ignored or not has_data(master)
    exempt = frozenset(
        node.address
        for node in evidence.nodes
        if node.address in ignored and not counts_all and (is_loading(node) or is_marked_for_overwrite(node))
    )
    reasons = {
        node.address: _why_ignored_node_is_ahead(evidence, master, node)
        if node.address in exempt
        else evidence.why_lacking(master, node)
        for node in evidence.nodes
    }
    choice = Choice(master, tuple(evidence.nodes), {address: why for address, why in reasons.items() if why}, exempt)
    marked = [node for node in evidence.loaded if node.address in exempt and node.address not in choice.lacking]
    unproved = tuple(node.address for node in marked if not evidence.covers(master, node))
    return replace(choice, likely=evidence.why_likely(master, choice.contested), unproved=unproved)


def _why_ignored_node_is_ahead(evidence: Evidence, master: NodeView, ignored: NodeView) -> str:
    """Return a message if ``ignored``, a node left out of the choice, has a higher offset than ``master``.

    Return an empty string otherwise. Writes that the node accepted on its own after a restart are not counted.
    """
    if is_loading(ignored) or not evidence.histories.are_related(master, ignored) or evidence.covers(master, ignored):
        return ""
    own = replication_of(ignored)
    loaded = Position(own.replid, own.began_at_offset if ignored.was_never_followed else own.offset)
    missing_bytes = evidence.histories.bytes_beyond(master, loaded)
    return (
        f"has loaded {missing_bytes} bytes of replication history that {master.address} lacks" if missing_bytes else ""
    )


def is_barred_from_promotion(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether a node may be promoted only if the operator names it as ``target``.

    That applies to a node with ``replica-priority 0``, and to a diverged node whose data an earlier run preserved with
    ``keep_diverged``. It never applies to the master that the Sentinels report.
    """
    return (original_priority(node) == 0 or is_held_as_diverged(node)) and not (
        node.is_master and is_reported(snapshot, node)
    )


def harm_of_promoting(node: NodeView) -> str:
    """Say what promoting a replica costs although its offset is current; an empty string if nothing is known."""
    too_large = ""
    if is_above_maxmemory(node):
        too_large = "it is above its maxmemory, so as a master it evicts keys or refuses writes"
    return "" if node.is_master else skipped_writes(node) or too_large


def _candidate_sort_key(
    snapshot: Snapshot, choice: Choice, request: RecoverRequest, ignored: Collection[Address]
) -> tuple[object, ...]:
    """Return the sort key of a proposed master: first those proved to have every write, then those likely to.

    Ties go to the current master, then to a node whose promotion does no known harm, then to the oldest server version,
    which all others can replicate from, then to one that no Sentinel lists twice, then to the lowest
    ``replica-priority``, then to one that saves its data.
    """
    node = choice.master
    return (
        bool(choice.contested),
        not choice.likely,
        len(choice.contested),
        not has_data(node) and any(map(has_data, choice.nodes)),
        is_barred_from_promotion(snapshot, node),
        node.address in ignored,
        # Sentinel may have promoted an equal node since the approval.
        not (node.is_master and is_reported(snapshot, node)),
        str(node.address) not in request.approved[:1],
        not node.is_master,
        not is_reported(snapshot, node),
        bool(harm_of_promoting(node)),
        sum(other.older_than(node) for other in choice.nodes),
        bool(second_rows(snapshot, node)),
        original_priority(node) or 0,
        not (has_append_only_file(node) or node.config.get("save")),
        node.address,
    )


def endangered(evidence: Evidence) -> list[NodeView]:
    """Return the nodes that could lose writes by resyncing from their own master, or the one that Sentinel reports.

    If the reported master is unreachable, it may come back empty. The result then includes a minimal set of nodes that
    together have every write.
    """
    snapshot = evidence.snapshot
    exposed = [node for node in evidence.nodes if _has_data_and_no_live_master(snapshot, node)]
    masters = [node for node in evidence.nodes if node.is_master]
    reported = [node for node in masters if is_reported(snapshot, node) or not snapshot.monitoring_sentinels]
    is_master_known = reported and (snapshot.monitoring_sentinels or all(node.reachable for node in snapshot.nodes))
    newest = [] if is_master_known else fewest_nodes_with_all_writes(evidence, exposed)
    return [
        node
        for node in exposed
        if node in newest
        or any(not evidence.covers(master, node) for master in (*reported, evidence.master_of(node) or node))
    ]


def _has_data_and_no_live_master(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether a node has data and is not replicating from a live master.

    ``master_link_status`` alone does not tell: it stays up for a minute after the master's host has died.
    """
    master = master_address_of(node)
    if master is not None and is_linked(node) and node_state(snapshot, master).condition != Condition.DEAD:
        return False
    return (has_data(node) or is_loading(node)) and not is_loading_full_sync(node)


def fewest_nodes_with_all_writes(
    evidence: Evidence, nodes: Sequence[NodeView], preferred: NodeView | None = None
) -> list[NodeView]:
    """Return a minimal subset of ``nodes`` that together has every write.

    Among equal nodes it takes ``preferred``, or else the one that Sentinel would promote
    (``compareSlavesForPromotion``).
    """

    def order(node: NodeView) -> tuple[object, ...]:
        priority = original_priority(node) or 0
        return (
            node is not preferred,
            not evidence.was_held_before(node),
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
