# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether one node has every write of another, by replication ids and offsets. What cannot be proved counts as a no.

An id names a stream of writes, and an offset a place in it. ``master_replid2`` and ``second_repl_offset`` say up to which place two streams are one.
A node that restarts keeps its place only if it loads a snapshot as a replica or, from Redis 7.0 on, as a master. Otherwise it gets an unrelated id.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._checks.node_state import is_unlinked_since_start
from .._model.identity import holds_data
from .._model.replies import Position, Replication
from .._model.snapshot import NodeView

MAX_OFFSET = 2**63
UNRELATED = -1
ROLE_COMMANDS = frozenset({"replicaof", "slaveof"})
DELETING_COMMANDS = frozenset(
    {"del", "unlink", "getdel", "flushdb", "flushall", "rename", "hdel", "srem", "spop", "zrem", "zpopmin", "lrem"}
    | {"lpop", "rpop", "blpop", "brpop", "lmove", "blmove", "rpoplpush", "brpoplpush", "lmpop", "blmpop", "ltrim"}
    | {"zpopmax", "bzpopmin", "bzpopmax", "zmpop", "bzmpop", "zremrangebyscore", "zremrangebyrank", "zremrangebylex"}
    | {"renamenx", "move", "migrate", "swapdb", "smove", "hgetdel", "delex", "delifeq", "json.del", "json.forget"}
    | {"expire", "pexpire", "expireat", "pexpireat", "getex", "hexpire", "hpexpire", "hexpireat", "hpexpireat"}
)
"""Commands that can remove a key. A list, set or hash goes with its last element."""
WRITING_COMMANDS = (
    DELETING_COMMANDS
    | {"set", "setex", "psetex", "setnx", "setrange", "mset", "append", "incr", "incrby", "decr", "decrby", "hset"}
    | {"hmset", "hincrby", "lpush", "rpush", "sadd", "zadd", "xadd", "getset", "msetnx", "incrbyfloat", "setbit"}
    | {"hsetnx", "hsetex", "hincrbyfloat", "lset", "linsert", "lpushx", "rpushx", "zincrby", "pfadd", "geoadd"}
    | {"restore", "bitfield", "copy", "persist", "xack", "xdel", "xtrim", "xreadgroup", "json.set", "ts.add"}
    | {"bf.add", "vadd"}
)
"""Common write commands, looked up in ``INFO commandstats``. A master that has run none of them may still have been written to."""


def replication_of(node: NodeView) -> Replication:
    """``INFO replication`` of a node that has answered."""
    if node.replication is None:
        raise ValueError(f"{node.address} has not answered")
    return node.replication


def has_run(node: NodeView, commands: frozenset[str]) -> bool:
    """Whether a node is known to have run one of these commands since it started."""
    return node.profile is not None and not node.profile.commands.isdisjoint(commands)


def write_count(node: NodeView) -> int:
    return node.profile.write_count if node.profile else 0


def was_promoted(node: NodeView) -> bool:
    """Whether a node became a master by ``REPLICAOF NO ONE``, rather than starting as one."""
    return node.is_master and has_run(node, ROLE_COMMANDS)


def has_had_no_link(node: NodeView) -> bool:
    """Whether a node has followed no master since it started, even if it was promoted and has served a replica since.

    A replica with a link has a backlog, which reaches back beyond its promotion. Without one it forgets its earlier id.
    """
    own = replication_of(node)
    had_no_backlog = own.second_offset <= 0 or own.backlog_first_offset == own.second_offset
    return is_unlinked_since_start(node) or (was_promoted(node) and had_no_backlog)


def has_taken_writes(node: NodeView) -> bool:
    """Whether a node that is or just was a master has run writes since it started. Those that it replicated earlier count, too."""
    return has_run(node, WRITING_COMMANDS) and not is_unwritten(node)


def may_have_removed_keys(node: NodeView) -> bool:
    return has_run(node, DELETING_COMMANDS) or node.info.get("evicted_keys", "0") != "0"


def removed_key_count(master: NodeView) -> int:
    """How many keys a master may have removed since it started or saved. Replaying an append-only file counts as changes."""
    has_deleted = has_run(master, DELETING_COMMANDS) or not holds_data(master)
    names = ("expired_keys", "evicted_keys", *["rdb_changes_since_last_save"] * has_deleted)
    return sum(int(master.info.get(name, 0)) for name in names)


def is_unwritten(node: NodeView) -> bool:
    """Whether no key has changed since the node started. Its offset does not show that: pings and Sentinel's hellos count there, too.

    A save resets the count of changes, so there must have been none. Servers before 7.0 do not count their saves.
    """
    info = node.info
    if (info.get("rdb_changes_since_last_save"), info.get("rdb_saves")) != ("0", "0"):
        return False
    # CONFIG RESETSTAT clears the count of saves. A diskless synchronization has the duration of a save, and is none.
    started_s = int(info.get("server_time_usec", 0)) // 10**6 - (node.uptime_s or 0)
    return (
        info.get("rdb_last_bgsave_time_sec") == "-1" or int(info.get("rdb_last_save_time", MAX_OFFSET)) <= started_s + 1
    )


class Histories:
    """How the replication ids of some nodes descend from each other, by ``master_replid2`` and ``second_repl_offset``.

    A fork that one node reports applies to all nodes with those ids.
    """

    def __init__(self, nodes: Iterable[NodeView], earlier: Iterable[NodeView] = ()) -> None:
        """Index the forks of replication ids.

        ``earlier`` has the nodes' states before a promotion, with the ``master_replid2`` that it has overwritten.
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
        """The offset up to which two replication ids have the same stream; ``UNRELATED`` if no fork connects them."""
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
        """How many bytes of the replication stream ``holder`` lacks to reach ``position``."""
        own = replication_of(holder)
        # A master has all of its own stream, also what a replica shows that was asked a moment later.
        reach = MAX_OFFSET if own.is_master and own.replid == position.replid else own.offset
        return max(0, position.offset - min(reach, self.shared_offset(own.replid, position.replid)))

    def why_lacking(self, holder: NodeView, other: NodeView) -> str:
        """Why, by replication ids and offsets, ``holder`` may lack a write of ``other``; empty if it has them all.

        The text continues a sentence that begins with the address of ``other``.
        """
        own, theirs = replication_of(holder), replication_of(other)
        if holder is other or (own.is_master and theirs.link_up and theirs.replid == own.replid):
            return ""
        related = self.are_related(holder, other)
        if not holds_data(other) and (not holds_data(holder) or (not related and _restarted_empty(other))):
            return ""
        # A replica may have dropped its keys for a transfer. A master with a backlog has deleted them, and its history shows that.
        if not holds_data(holder) and not (related and own.is_master and own.backlog_active):
            return f"has keys, and {holder.address} has none"
        if not related:
            return f"has a replication history that cannot be compared with that of {holder.address}"
        if missing_bytes := self.bytes_beyond(holder, self._last_write_position(theirs)):
            return f"has {missing_bytes} bytes of replication history that {holder.address} lacks"
        return _why_offset_misses_writes(other)

    def _last_write_position(self, theirs: Replication) -> Position:
        """A node's replication position, less any tail of the stream that is known to have only pings and hello messages."""
        for witness in self._unwritten:
            if witness.replid == theirs.replid and (witness.is_master or theirs.offset <= witness.offset):
                return Position(theirs.replid, min(theirs.offset, witness.second_offset - 1))
        return theirs.position


def _restarted_empty(node: NodeView) -> bool:
    """Whether an empty node started empty, or synced from one that did.

    Otherwise clients have deleted its keys, and those deletions are writes to preserve.
    """
    has_changes = node.is_master and node.info.get("rdb_changes_since_last_save", "0") != "0"
    return replication_of(node).second_offset <= 1 and not (has_changes or has_run(node, WRITING_COMMANDS))


def _why_offset_misses_writes(node: NodeView) -> str:
    """Why a node may have writes that its offset does not count."""
    theirs = replication_of(node)
    if is_unwritten(node):
        return ""
    if theirs.second_offset > 0 and not theirs.backlog_active:
        return "was promoted without a replication backlog, so its offset does not count its writes"
    if node.config.get("replica-read-only", "yes") != "yes":
        return "has replica-read-only no, so its offset may not count all its writes"
    return ""
