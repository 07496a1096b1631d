# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether one node has every write of another, by replication ids and offsets. What cannot be proved counts as a no.

An id names a stream of writes, and an offset a place in it. ``master_replid2`` and ``second_repl_offset`` say up to which place two streams are one.
A node that restarts keeps its place only if it loads a snapshot as a replica or, from Redis 7.0 on, as a master. Otherwise it gets an unrelated id.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from .._model.identity import holds_data
from .._model.replies import Position, Replication
from .._model.snapshot import NodeView

ALL = 2**63
UNRELATED = -1


def replication_of(node: NodeView) -> Replication:
    """``INFO replication`` of a node that has answered."""
    if node.replication is None:
        raise ValueError(f"{node.address} has not answered")
    return node.replication


def key_count(node: NodeView) -> int:
    """How many keys a node has in all its databases."""
    rows = (value for name, value in node.info.items() if re.fullmatch(r"db\d+", name))
    return sum(int(found[1]) for row in rows if (found := re.match(r"keys=(\d+)", row)))


def was_promoted(node: NodeView) -> bool:
    """Whether a master got its role by a command, and so did not start as one."""
    return (
        node.is_master and node.profile is not None and not node.profile.commands.isdisjoint(("replicaof", "slaveof"))
    )


def is_unwritten(node: NodeView) -> bool:
    """Whether no key has changed since the node started. Its offset does not show that: pings and Sentinel's hellos count there, too.

    A save resets the count of changes, so there must have been none. Servers before 7.0 do not count their saves.
    """
    counts = (node.info.get(it) for it in ("rdb_changes_since_last_save", "rdb_saves", "rdb_last_bgsave_time_sec"))
    return tuple(counts) == ("0", "0", "-1")


class Histories:
    """The replication histories of some nodes that have answered. What one node says of two ids holds for all nodes."""

    def __init__(self, nodes: Iterable[NodeView]) -> None:
        self._forks: dict[str, list[Position]] = {}
        self._unwritten: list[Replication] = []
        for node in nodes:
            it = replication_of(node)
            if it.second_offset > 0:
                self._forks.setdefault(it.replid, []).append(Position(it.replid2, it.second_offset - 1))
                self._forks.setdefault(it.replid2, []).append(Position(it.replid, it.second_offset - 1))
                self._unwritten += [it] if is_unwritten(node) else []
        self._shared: dict[str, dict[str, int]] = {}

    def shared_offset(self, one: str, other: str) -> int:
        """Up to which offset the streams of two ids are known to be the same; ``UNRELATED`` if nothing connects them."""
        if one not in self._shared:
            shared, pending = {one: ALL}, [one]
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
        """How many bytes up to a position of a related stream ``holder`` lacks."""
        own = replication_of(holder)
        # A master has all of its own stream, also what a replica shows that was asked a moment later.
        reach = ALL if own.is_master and own.replid == position.replid else own.offset
        return max(0, position.offset - min(reach, self.shared_offset(own.replid, position.replid)))

    def why_lacking(self, holder: NodeView, other: NodeView) -> str:
        """Why ``holder`` may lack a write of ``other``, as words that follow the address of ``other``. Empty if it has them all."""
        own, it = replication_of(holder), replication_of(other)
        if holder is other or (own.is_master and it.link_up and it.replid == own.replid):
            return ""
        related = self.are_related(holder, other)
        if not holds_data(other) and (not holds_data(holder) or (not related and it.second_offset <= 1)):
            # It came back empty, or has copied a node that did. A node that has deleted its keys has a history that shows it.
            return ""
        if not holds_data(holder):
            return f"has keys, and {holder.address} has none"
        if not related:
            return f"has a replication history that cannot be compared with that of {holder.address}"
        if missing_bytes := self.bytes_beyond(holder, self._last_write(it)):
            return f"has {missing_bytes} bytes of replication history that {holder.address} lacks"
        return _why_uncounted(other)

    def _last_write(self, it: Replication) -> Position:
        """The position of a node, without the end of its stream if that is known to have no write."""
        for witness in self._unwritten:
            if witness.replid == it.replid and (witness.is_master or it.offset <= witness.offset):
                return Position(it.replid, min(it.offset, witness.second_offset - 1))
        return it.position


def _why_uncounted(node: NodeView) -> str:
    """Why a node may have writes that its offset does not count."""
    it = replication_of(node)
    if is_unwritten(node):
        return ""
    if it.second_offset > 0 and not it.backlog_active:
        return "was promoted without a replication backlog, so its offset does not count its writes"
    if node.config.get("replica-read-only", "yes") != "yes":
        return "has replica-read-only no, so its offset may not count all its writes"
    return ""
