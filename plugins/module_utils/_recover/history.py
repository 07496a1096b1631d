# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Uses replication ids and offsets to prove that one node has every write of another. Without proof, it says no.

An id names a stream of writes, and an offset a place in it. ``master_replid2`` and ``second_repl_offset`` say up to
which place two streams are one. A node that restarts keeps its place only if it loads a snapshot as a replica or, from
Redis 7.0 on, as a master. Otherwise it gets an unrelated id.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.replies import Position, Replication
from .._model.snapshot import NodeView
from .._state.node_history import WRITING_COMMANDS, has_data, has_run, is_unwritten, replication_of
from .._state.node_state import key_count

MAX_OFFSET = 2**63
UNRELATED = -1


class Histories:
    """The family tree of the nodes' replication ids, built from ``master_replid2`` and ``second_repl_offset``.

    If one node reports the offset at which an id branched off from another, that applies to all nodes with those ids.
    """

    def __init__(self, nodes: Iterable[NodeView], earlier: Iterable[NodeView] = ()) -> None:
        """Record at which offset each replication id branched off from its predecessor.

        ``earlier`` has the nodes' states from before a promotion, because a promotion overwrites ``master_replid2``.
        """
        nodes = list(nodes)
        self._forks: dict[str, list[Position]] = {}
        for own in map(replication_of, (*nodes, *earlier)):
            if own.second_offset > 0:
                self._forks.setdefault(own.replid, []).append(Position(own.replid2, own.second_offset - 1))
                self._forks.setdefault(own.replid2, []).append(Position(own.replid, own.second_offset - 1))
        self._unwritten = [own for own in map(replication_of, filter(is_unwritten, nodes)) if own.second_offset > 0]
        self._shared: dict[str, dict[str, int]] = {}

    def shared_offset(self, one: str, other: str) -> int:
        """Return the offset up to which two replication ids share the same writes, or ``UNRELATED``."""
        if one not in self._shared:
            shared, pending = {one: MAX_OFFSET}, [one]
            while pending:
                replid = pending.pop()
                for fork in self._forks.get(replid, ()):
                    if (offset := min(shared[replid], fork.offset)) > shared.get(fork.replid, UNRELATED):
                        shared[fork.replid] = offset
                        pending.append(fork.replid)
            self._shared[one] = shared
        return self._shared[one].get(other, UNRELATED)

    def are_related(self, one: NodeView, other: NodeView) -> bool:
        return self.shared_offset(replication_of(one).replid, replication_of(other).replid) != UNRELATED

    def bytes_beyond(self, holder: NodeView, position: Position) -> int:
        """Return how many bytes the node ``holder`` is behind ``position``, a replication id and offset; 0 if none."""
        own = replication_of(holder)
        # A master has its whole stream, even if a replica that was queried a moment later shows a higher offset.
        reach = MAX_OFFSET if own.is_master and own.replid == position.replid else own.offset
        return max(0, position.offset - min(reach, self.shared_offset(own.replid, position.replid)))

    def why_lacking(self, holder: NodeView, other: NodeView) -> str:
        """Explain why, judging by replication ids and offsets, ``other`` may have writes that ``holder`` lacks.

        Return a phrase about ``other``, or an empty string if ``holder`` has all its writes.
        """
        own, theirs = replication_of(holder), replication_of(other)
        if holder is other or (own.is_master and theirs.link_up and theirs.replid == own.replid):
            return ""
        related = self.are_related(holder, other)
        if not has_data(other) and (not has_data(holder) or (not related and _restarted_empty(other))):
            return ""
        # A replica may have dropped its keys for a transfer. A master with a backlog has deleted them, and its history
        # shows that.
        if not has_data(holder) and not (related and own.is_master and own.backlog_active):
            return f"has {'keys' if key_count(other) else 'functions'}, and {holder.address} has none"
        if not related:
            return f"has a replication history that cannot be compared with that of {holder.address}"
        if missing_bytes := self.bytes_beyond(holder, self._last_write_position(theirs)):
            return f"has {missing_bytes} bytes of replication history that {holder.address} lacks"
        return _why_offset_misses_writes(other)

    def _last_write_position(self, theirs: Replication) -> Position:
        """Return the replication id and offset up to which a node may have client writes.

        ``theirs`` is the node's ``INFO replication``. The result is below the node's current offset if the end of the
        stream is known to contain only pings and Sentinel's hello messages.
        """
        for witness in self._unwritten:
            if witness.replid == theirs.replid and (witness.is_master or theirs.offset <= witness.offset):
                return Position(theirs.replid, min(theirs.offset, witness.second_offset - 1))
        return theirs.position


def _restarted_empty(node: NodeView) -> bool:
    """Return whether an empty node started empty, or synced from one that did.

    Otherwise clients have deleted its keys, and those deletions are writes to preserve.
    """
    has_changes = node.is_master and node.info.get("rdb_changes_since_last_save", "0") != "0"
    return replication_of(node).second_offset <= 1 and not (has_changes or has_run(node, WRITING_COMMANDS))


def _why_offset_misses_writes(node: NodeView) -> str:
    """Explain why a node may have writes that its replication offset does not count; an empty string if it cannot."""
    theirs = replication_of(node)
    if is_unwritten(node):
        return ""
    if theirs.second_offset > 0 and not theirs.backlog_active:
        return "has no replication backlog, so its offset may not count all its writes"
    if node.config.get("replica-read-only", "yes") != "yes":
        return "has replica-read-only no, so its offset may not count all its writes"
    return ""
