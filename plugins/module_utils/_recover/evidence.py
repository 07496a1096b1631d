# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether one node has every write of another, from replication history and compared keys.

It keeps proof apart from likelihood. A node's address and its number of replicas count for neither.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from .._model.address import Address
from .._model.hold import is_held, is_held_as_diverged
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import counted
from .._state.node_history import (
    DELETING_COMMANDS,
    ROLE_COMMANDS,
    WRITING_COMMANDS,
    has_data,
    has_run,
    replication_of,
    was_promoted,
)
from .._state.node_state import is_loading, key_count, link_down_s
from .._state.restarted_master import can_key_counts_show_loss, has_data_from_before_restart, is_emptied
from .history import Histories
from .key_comparison import KeyComparison, KeyDifference
from .members import follows, follows_itself, has_fully_resynced, is_agreed_master, is_linked, is_loading_full_sync
from .settings import original_priority, replicas_needed

LIKELY_KEY_RATIO = 10
"""A node is likely newer if its exclusive keys outnumber the other's exclusive or differing keys by this factor."""


@dataclass(frozen=True)
class Compared:
    """The result of comparing the nodes' keys, together with each node's state just before the comparison.

    That state is used to detect later writes, which can make the result obsolete.
    """

    comparison: KeyComparison = field(default_factory=KeyComparison)
    before: Mapping[Address, NodeView] = field(default_factory=dict)

    def proves_covered(self, holder: NodeView, other: NodeView) -> bool:
        """Return whether the comparison proves that ``holder`` has every write of ``other``.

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
        own_holds: The nodes that this run, and not an earlier one, has blocked from resyncing.
    """

    snapshot: Snapshot
    nodes: Sequence[NodeView]
    compared: Compared = field(default_factory=Compared)
    earlier: Sequence[NodeView] = ()
    own_holds: frozenset[Address] = frozenset()

    @cached_property
    def agreed_master(self) -> NodeView | None:
        """The reachable master that all Sentinels report, or ``None``.

        The failover that promoted this master may still be finishing.
        """
        views = self.snapshot.monitoring_sentinels
        masters = (node for node in self.nodes if node.is_master and views)
        return next(
            (node for node in masters if all(self.snapshot.same(view.current, node.address) for view in views)), None
        )

    def was_held_before(self, node: NodeView) -> bool:
        return is_held(node) and node.address not in self.own_holds

    @cached_property
    def loaded(self) -> list[NodeView]:
        return [node for node in self.nodes if not is_loading(node)]

    @cached_property
    def histories(self) -> Histories:
        return Histories(self.loaded, self.earlier)

    def master_of(self, replica: NodeView) -> NodeView | None:
        """Return the master that ``replica`` points to, or ``None`` if that node is unreachable or not a master."""
        return next((node for node in self.nodes if node.is_master and follows(self.snapshot, replica, node)), None)

    def why_lacking(self, holder: NodeView, other: NodeView) -> str:
        """Explain why ``other`` may have writes that ``holder`` lacks; an empty string if ``holder`` has them all.

        The text is a phrase about ``other``, such as "is still loading its data".
        """
        if holder is other or (self.master_of(other) is holder and self.is_resyncing(other)):
            return ""
        if is_loading(other):
            return "is still loading its data, which cannot be compared yet"
        if is_loading(holder):
            return f"has data, and {holder.address} is still loading" if has_data(other) else ""
        return "" if self.compared.proves_covered(holder, other) else self.histories.why_lacking(holder, other)

    def covers(self, holder: NodeView, other: NodeView) -> bool:
        """Return whether ``holder`` is proved to have every write of ``other``."""
        return not self.why_lacking(holder, other)

    def is_resyncing(self, replica: NodeView) -> bool:
        """Return whether a disconnected replica is in an ordinary resync with its running master.

        Such a replica has no writes to lose: it has either flushed its data already, or got them from that same master.
        """
        master = self.master_of(replica)
        if master is None or is_loading(master) or is_linked(replica):
            return False
        if is_loading_full_sync(replica) or replication_of(replica).replid == replication_of(master).replid:
            return True
        if is_held(replica) or has_run(replica, ROLE_COMMANDS) or self.histories.are_related(master, replica):
            return False
        has_outlasted_link = (master.uptime_s or 0) >= link_down_s(replica)
        has_restarted = not has_outlasted_link or has_data_from_before_restart(replica, master)
        return not has_restarted and self._has_lost_a_replica(master)

    def _has_lost_a_replica(self, master: NodeView) -> bool:
        """Return whether some replica synced from this master after its start, and has since disconnected.

        The sign is that the master has served more syncs than its replicas account for: those connected, and those that
        ``recover`` has blocked from resyncing. Fewer syncs than connected replicas means that ``CONFIG RESETSTAT``
        erased the evidence, so the result is true then, too.
        """
        held = [
            node
            for node in self.nodes
            if is_held(node) and not is_held_as_diverged(node) and self.master_of(node) is master
        ]
        return not 0 <= sum(master.sync_counters) - len(replication_of(master).attached) <= len(held)

    def can_spare(self, master: NodeView, held: Collection[Address]) -> bool:
        """Return whether ``master`` could still accept writes and fail over if the ``held`` nodes did not replicate."""
        free = [node for node in self.nodes if node.address != master.address and node.address not in held]
        return any(map(original_priority, free)) and len(free) >= replicas_needed(master)

    def is_ahead(self, node: NodeView, master: NodeView) -> bool:
        """Return whether ``node`` and ``master`` share a replication history, and ``node`` has more of it."""
        is_related = not is_loading(node) and not is_loading(master) and self.histories.are_related(master, node)
        return is_related and self.histories.bytes_beyond(master, replication_of(node).position) > 0

    def has_outlived_snapshot(self, replica: NodeView, master: NodeView) -> bool:
        """Return whether a replica kept running, with its data, while its master restarted from an RDB file.

        An active replication backlog shows that the replica did not restart too. It may have been promoted since.
        """
        # While it loads, INFO shows aof_enabled:0 in any case.
        has_restarted = master.is_master and not was_promoted(master) and master.config.get("appendonly") == "no"
        waits = follows(self.snapshot, replica, master) or follows_itself(self.snapshot, replica)
        waits = waits or (was_promoted(replica) and (replica.uptime_s or 0) > (master.uptime_s or 0))
        has_kept_data = (
            has_data(replica) and replication_of(replica).backlog_active and not is_held_as_diverged(replica)
        )
        return has_restarted and waits and has_kept_data

    def has_unsaved_deletions(self, replica: NodeView, master: NodeView) -> bool:
        """Return whether the master's restart from an old RDB file brought back keys that the replica has deleted.

        Offsets cannot tell, since pings advance them too. Nor can the current key count, since the master may have new
        keys. So this uses the number of keys that the master loaded, which Redis reports from 7.0 on.
        """
        found = self.compared.comparison.between(master.address, replica.address)
        has_loaded_more = int(master.info.get("rdb_last_load_keys_loaded", 0)) > key_count(replica)
        is_newer = self.has_outlived_snapshot(replica, master) and self.is_ahead(replica, master)
        return is_newer and has_loaded_more and bool(found and found.only_here)

    def why_likely(self, holder: NodeView, others: Sequence[NodeView]) -> str:
        """Explain why the node ``holder`` probably has newer data than all of ``others``.

        Return an empty string if the comparison of their keys does not suggest that.
        """
        reasons = [
            self._why_likely_newer(holder, other)
            for other in others
            if not self._has_same_keys_and_may_be_newer(holder, other)
        ]
        return "; ".join(reasons) if all(reasons) else ""

    def _has_same_keys_and_may_be_newer(self, holder: NodeView, other: NodeView) -> bool:
        found = self.compared.comparison.between(holder.address, other.address)
        is_alike = found is not None and found == KeyDifference(same=found.same)
        return is_alike and key_count(holder) >= key_count(other) and not self.covers(holder=other, other=holder)

    def _why_likely_newer(self, holder: NodeView, other: NodeView) -> str:
        found = self.compared.comparison.between(holder.address, other.address)
        if self.covers(holder=other, other=holder):
            return ""
        # A save resets the count of changes, and so hides how many keys were deleted.
        has_saved = other.info.get("rdb_saves", "0") != "0" or other.info.get("rdb_last_bgsave_time_sec", "-1") != "-1"
        if other.is_master and is_emptied(other, holder) and not (has_saved and has_run(other, DELETING_COMMANDS)):
            return f"it has {counted(key_count(holder), 'key')}, and {other.address} only {key_count(other)}"
        # Clients that still write to the old master after a failover are about to move.
        was_replaced = (
            holder.is_master
            and other is self.agreed_master
            and replication_of(other).replid2 == replication_of(holder).replid
        )
        if found is None or (was_replaced and was_promoted(other)) or self.has_unsaved_deletions(other, holder):
            return ""
        if self._has_client_writes(holder) and not other.is_master and not found.only_there:
            return f"it is the working master, and has every compared key of {other.address}"
        is_authority = other is self.agreed_master and not can_key_counts_show_loss(other, holder)
        may_have_deleted = is_authority or has_run(other, DELETING_COMMANDS)
        against = found.only_there + found.different + found.unknown
        if may_have_deleted or found.only_here < max(1, LIKELY_KEY_RATIO * against):
            return ""
        return (
            f"it has {counted(found.only_here, 'key')} that {other.address} lacks or has deleted, while {against}"
            " of that node's compared keys exist only there, differ or are unreadable"
        )

    def _has_client_writes(self, node: NodeView) -> bool:
        """Return whether clients have written to this node as the master that all Sentinels report.

        False for a promoted node, because its command statistics include the writes that it replicated.
        """
        return is_agreed_master(self.snapshot, node) and not was_promoted(node) and has_run(node, WRITING_COMMANDS)
