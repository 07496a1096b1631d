# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is proved about the writes of two nodes, and what is only likely. Followers and addresses are no evidence.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from .._checks.node_state import is_loading
from .._checks.result import counted
from .._model.address import Address
from .._model.hold import is_held, is_kept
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
from .members import follows, has_copied, is_established, is_linked, loads_a_transfer

LOPSIDED = 10
"""A node is likely the better one if it has this many keys of its own for each key in which the other may be newer."""


@dataclass(frozen=True)
class Compared:
    """A comparison of data, and what each node said just before it."""

    comparison: Comparison = field(default_factory=Comparison)
    before: Mapping[Address, NodeView] = field(default_factory=dict)

    def proves_covered(self, holder: NodeView, other: NodeView) -> bool:
        """Whether both had equal data, and ``other`` has not changed since. A master may have: it only adds to its writes."""
        if not self.comparison.proves_equal(holder.address, other.address):
            return False
        has_run_on = holder.is_master and holder.run_id == self.before[holder.address].run_id
        return self._is_unchanged(other) and (has_run_on or self._is_unchanged(holder))

    def _is_unchanged(self, node: NodeView) -> bool:
        signs = ("run_id", "rdb_changes_since_last_save", "rdb_last_save_time", "rdb_saves")
        before = self.before[node.address]
        # A full sync replaces the data without counting a change.
        return all(node.info.get(sign) == before.info.get(sign) for sign in signs) and not has_copied(before, node)


@dataclass(frozen=True)
class Evidence:
    """All that is known of the writes of some nodes.

    Attributes:
        snapshot: What everybody said.
        nodes: The nodes of this deployment that answer.
        compared: What their data have shown, if they were read.
        earlier: What they said before the promotion.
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
        """Why ``holder`` may lack a write of ``other``, as words that follow the address of ``other``. Empty if it has them all."""
        if holder is other or (self.master_of(other) is holder and self.is_resyncing(other)):
            return ""
        if is_loading(other):
            return "is still loading its data, which cannot be compared yet"
        if is_loading(holder):
            return f"has keys, and {holder.address} is still loading" if key_count(other) else ""
        return "" if self.compared.proves_covered(holder, other) else self.histories.why_lacking(holder, other)

    def covers(self, holder: NodeView, other: NodeView) -> bool:
        return not self.why_lacking(holder, other)

    def is_resyncing(self, replica: NodeView) -> bool:
        """Whether a replica without a link has nothing of its own: it has dropped its data, or got them from the master that it follows."""
        master = self.master_of(replica)
        if master is None or is_loading(master) or is_linked(replica):
            return False
        if loads_a_transfer(replica) or replication_of(replica).replid == replication_of(master).replid:
            return True
        if is_held(replica) or has_run(replica, ROLE_COMMANDS) or self.histories.are_related(master, replica):
            return False
        return (master.uptime_s or 0) >= _unlinked_for_s(replica) and self._has_lost_a_replica(master)

    def _has_lost_a_replica(self, master: NodeView) -> bool:
        """Whether a link to this very process has broken, other than by a hold. A master that has only booted first has lost none."""
        held = [node for node in self.nodes if is_held(node) and not is_kept(node) and self.master_of(node) is master]
        return sum(master.sync_counters) > len(replication_of(master).attached) + len(held)

    def why_likely(self, holder: NodeView, others: Sequence[NodeView]) -> str:
        """What suggests that ``holder`` has better data than all these nodes. Empty if nothing does."""
        reasons = [self._why_better(holder, other) for other in others if not self._look_alike(holder, other)]
        return "; ".join(reasons) if all(reasons) else ""

    def _look_alike(self, holder: NodeView, other: NodeView) -> bool:
        found = self.compared.comparison.between(holder.address, other.address)
        is_alike = found is not None and found == Difference(same=found.same)
        return is_alike and key_count(holder) >= key_count(other) and not self.covers(holder=other, other=holder)

    def _why_better(self, holder: NodeView, other: NodeView) -> str:
        found = self.compared.comparison.between(holder.address, other.address)
        if found is None or self.covers(holder=other, other=holder):
            return ""
        if self._is_in_use(holder) and not other.is_master and not found.only_there:
            return f"it is the working master, and has every compared key of {other.address}"
        may_have_deleted = has_run(other, DELETING_COMMANDS)
        against = found.only_there + found.different + found.unknown
        if may_have_deleted or found.only_here < max(1, LOPSIDED * against):
            return ""
        return f"it has {counted(found.only_here, 'key')} that {other.address} lacks or has deleted, against {against} that only that node has or that differ"

    def _is_in_use(self, node: NodeView) -> bool:
        """Whether the reported master has taken writes of clients. One that was promoted also counts those that it got as a replica."""
        return is_established(self.snapshot, node) and not was_promoted(node) and has_run(node, WRITING_COMMANDS)


def _unlinked_for_s(replica: NodeView) -> int:
    """For how long a replica has had no link, at least. Redis 6.0 gives the Unix time for a link that was never up."""
    down_s, uptime_s = replication_of(replica).link_down_s, replica.uptime_s or 0
    return min(down_s, uptime_s) if down_s >= 0 else uptime_s
