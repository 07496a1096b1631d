# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether one node has every write of another, from replication history and compared keys.

It keeps proof apart from likelihood. A node's address and its number of replicas count for neither.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from .._checks.node_state import is_loading
from .._checks.result import counted
from .._model.address import Address
from .._model.hold import is_held, is_held_as_diverged
from .._model.snapshot import NodeView, Snapshot
from .comparison import Comparison, Difference
from .history import (
    DELETING_COMMANDS,
    ROLE_COMMANDS,
    WRITING_COMMANDS,
    Histories,
    has_run,
    key_count,
    replication_of,
    was_promoted,
)
from .members import follows, has_fully_resynced, is_agreed_master, is_linked, is_loading_full_sync

LIKELY_KEY_RATIO = 10
"""A node is likely newer if its exclusive keys outnumber the other's exclusive or differing keys by this factor."""


@dataclass(frozen=True)
class Compared:
    """A comparison of keys, with each node's state just before it, by which later changes are detected."""

    comparison: Comparison = field(default_factory=Comparison)
    before: Mapping[Address, NodeView] = field(default_factory=dict)

    def proves_covered(self, holder: NodeView, other: NodeView) -> bool:
        """Whether the comparison proves that ``holder`` has every write of ``other``.

        Their data must have been equal, and unchanged since. Only a ``holder`` that is a master may have accepted
        further writes.
        """
        if not self.comparison.proves_equal(holder.address, other.address):
            return False
        is_same_master_process = holder.is_master and holder.run_id == self.before[holder.address].run_id
        return self._is_unchanged_since_comparison(other) and (
            is_same_master_process or self._is_unchanged_since_comparison(holder)
        )

    def _is_unchanged_since_comparison(self, node: NodeView) -> bool:
        signs = ("run_id", "rdb_changes_since_last_save", "rdb_last_save_time", "rdb_saves")
        before = self.before[node.address]
        # A full sync replaces the data without counting a change.
        return all(node.info.get(sign) == before.info.get(sign) for sign in signs) and not has_fully_resynced(
            before, node
        )


@dataclass(frozen=True)
class Evidence:
    """The facts from which the master is chosen: the nodes' replication state, and the comparison of their keys.

    Attributes:
        snapshot: The state of all Sentinels and nodes.
        nodes: The nodes of this deployment that answer.
        compared: The comparison of their keys, if one was made.
        earlier: Their state before the promotion.
    """

    snapshot: Snapshot
    nodes: Sequence[NodeView]
    compared: Compared = field(default_factory=Compared)
    earlier: Sequence[NodeView] = ()

    @cached_property
    def loaded(self) -> list[NodeView]:
        return [node for node in self.nodes if not is_loading(node)]

    @cached_property
    def histories(self) -> Histories:
        return Histories(self.loaded, self.earlier)

    def master_of(self, replica: NodeView) -> NodeView | None:
        """The node that a replica follows, if that answers as a master."""
        return next((node for node in self.nodes if node.is_master and follows(self.snapshot, replica, node)), None)

    def why_lacking(self, holder: NodeView, other: NodeView) -> str:
        """Why ``holder`` may lack a write of ``other``; empty if it has them all.

        The text continues a sentence that begins with the address of ``other``.
        """
        if holder is other or (self.master_of(other) is holder and self.is_resyncing(other)):
            return ""
        if is_loading(other):
            return "is still loading its data, which cannot be compared yet"
        if is_loading(holder):
            return f"has keys, and {holder.address} is still loading" if key_count(other) else ""
        return "" if self.compared.proves_covered(holder, other) else self.histories.why_lacking(holder, other)

    def covers(self, holder: NodeView, other: NodeView) -> bool:
        """Whether ``holder`` is proved to have every write of ``other``."""
        return not self.why_lacking(holder, other)

    def is_resyncing(self, replica: NodeView) -> bool:
        """Whether a disconnected replica is merely resyncing with its running master, and so has no writes to lose.

        It has either flushed its data for the transfer, or got them from that same master.
        """
        master = self.master_of(replica)
        if master is None or is_loading(master) or is_linked(replica):
            return False
        if is_loading_full_sync(replica) or replication_of(replica).replid == replication_of(master).replid:
            return True
        if is_held(replica) or has_run(replica, ROLE_COMMANDS) or self.histories.are_related(master, replica):
            return False
        return (master.uptime_s or 0) >= _link_down_s(replica) and self._has_lost_a_replica(master)

    def _has_lost_a_replica(self, master: NodeView) -> bool:
        """Whether a replica has synced from this master since its start, and has disconnected.

        That is so if it has served more syncs than it has connected or held replicas.
        """
        held = [
            node
            for node in self.nodes
            if is_held(node) and not is_held_as_diverged(node) and self.master_of(node) is master
        ]
        return sum(master.sync_counters) > len(replication_of(master).attached) + len(held)

    def why_likely(self, holder: NodeView, others: Sequence[NodeView]) -> str:
        """Why ``holder`` probably has newer data than all of ``others``.

        Empty if the comparison does not suggest that.
        """
        reasons = [
            self._why_likely_newer(holder, other)
            for other in others
            if not self._has_same_keys_and_may_be_newer(holder, other)
        ]
        return "; ".join(reasons) if all(reasons) else ""

    def _has_same_keys_and_may_be_newer(self, holder: NodeView, other: NodeView) -> bool:
        found = self.compared.comparison.between(holder.address, other.address)
        is_alike = found is not None and found == Difference(same=found.same)
        return is_alike and key_count(holder) >= key_count(other) and not self.covers(holder=other, other=holder)

    def _why_likely_newer(self, holder: NodeView, other: NodeView) -> str:
        found = self.compared.comparison.between(holder.address, other.address)
        if found is None or self.covers(holder=other, other=holder):
            return ""
        if self._has_client_writes(holder) and not other.is_master and not found.only_there:
            return f"it is the working master, and has every compared key of {other.address}"
        may_have_deleted = has_run(other, DELETING_COMMANDS)
        against = found.only_there + found.different + found.unknown
        if may_have_deleted or found.only_here < max(1, LIKELY_KEY_RATIO * against):
            return ""
        return f"it has {counted(found.only_here, 'key')} that {other.address} lacks or has deleted, against {against} that only that node has or that differ"

    def _has_client_writes(self, node: NodeView) -> bool:
        """Whether clients have written to this node as the master that all Sentinels report.

        False for a promoted node, because its command statistics include the writes that it replicated.
        """
        return is_agreed_master(self.snapshot, node) and not was_promoted(node) and has_run(node, WRITING_COMMANDS)


def _link_down_s(replica: NodeView) -> int:
    """A lower bound for how long a replica's link has been down.

    It is capped at the uptime, because Redis 6.0 reports the Unix time for a link that was never up.
    """
    down_s, uptime_s = replication_of(replica).link_down_s, replica.uptime_s or 0
    return min(down_s, uptime_s) if down_s >= 0 else uptime_s
