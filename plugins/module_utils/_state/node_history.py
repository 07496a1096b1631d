# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Infers from ``INFO`` what a node has done since it started.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.identity import holds_data
from .._model.replies import Replication
from .._model.snapshot import NodeView
from .node_state import is_unlinked_since_start

ROLE_COMMANDS = frozenset({"replicaof", "slaveof"})
FLUSHING_COMMANDS = frozenset({"flushall"})
DELETING_COMMANDS = frozenset(
    {"del", "unlink", "getdel", "flushdb", "flushall", "rename", "hdel", "srem", "spop", "zrem", "zpopmin", "lrem"}
    | {"lpop", "rpop", "blpop", "brpop", "lmove", "blmove", "rpoplpush", "brpoplpush", "lmpop", "blmpop", "ltrim"}
    | {"zpopmax", "bzpopmin", "bzpopmax", "zmpop", "bzmpop", "zremrangebyscore", "zremrangebyrank", "zremrangebylex"}
    | {"renamenx", "move", "migrate", "swapdb", "smove", "hgetdel", "delex", "delifeq", "json.del", "json.forget"}
    | {"expire", "pexpire", "expireat", "pexpireat", "getex", "hexpire", "hpexpire", "hexpireat", "hpexpireat"}
)
"""Commands that can remove a key. Removing the last element of a list, set or hash also removes its key."""
WRITING_COMMANDS = (
    DELETING_COMMANDS
    | {"set", "setex", "psetex", "setnx", "setrange", "mset", "append", "incr", "incrby", "decr", "decrby", "hset"}
    | {"hmset", "hincrby", "lpush", "rpush", "sadd", "zadd", "xadd", "getset", "msetnx", "incrbyfloat", "setbit"}
    | {"hsetnx", "hsetex", "hincrbyfloat", "lset", "linsert", "lpushx", "rpushx", "zincrby", "pfadd", "geoadd"}
    | {"restore", "bitfield", "copy", "persist", "xack", "xdel", "xtrim", "xreadgroup", "json.set", "ts.add"}
    | {"bf.add", "vadd"}
)
"""Common write commands, looked up in ``INFO commandstats``.

A master that has run none of them may still have been written to.
"""


def replication_of(node: NodeView) -> Replication:
    """Return a node's parsed ``INFO replication``. Raise ``ValueError`` if the node did not answer."""
    if node.replication is None:
        raise ValueError(f"{node.address} has not answered")
    return node.replication


def has_data(node: NodeView) -> bool:
    """Return whether a node has anything that a full resync would replace: keys, or function libraries."""
    return holds_data(node) or node.info.get("number_of_libraries", "0") != "0"


def has_run(node: NodeView, commands: frozenset[str]) -> bool:
    """Return whether a node is known to have run one of these commands since it started."""
    return node.profile is not None and not node.profile.commands.isdisjoint(commands)


def write_count(node: NodeView) -> int:
    return node.profile.write_count if node.profile else 0


def was_promoted(node: NodeView) -> bool:
    """Return whether a node became a master by ``REPLICAOF NO ONE``, rather than starting as one."""
    return node.is_master and has_run(node, ROLE_COMMANDS)


def has_had_no_link(node: NodeView) -> bool:
    """Return whether a node has never replicated from a master since it started.

    For a node that has been promoted since, the replication backlog tells. A node that once replicated has a backlog
    that begins before the promotion. A node that never did has a backlog that begins at the promotion, or has no
    previous replication id.
    """
    own = replication_of(node)
    had_no_backlog = own.second_offset <= 0 or own.backlog_first_offset == own.second_offset
    return is_unlinked_since_start(node) or (was_promoted(node) and had_no_backlog)


def has_taken_writes(node: NodeView) -> bool:
    """Return whether a current or recent master has run writes since it started, including replicated ones."""
    return has_run(node, WRITING_COMMANDS) and not is_unwritten(node)


def may_have_removed_keys(node: NodeView) -> bool:
    return has_run(node, DELETING_COMMANDS) or node.info.get("evicted_keys", "0") != "0"


def removed_key_count(master: NodeView) -> int:
    """Estimate how many keys a master may have removed since it started or last saved.

    The server also counts commands replayed from an append-only file as changes.
    """
    has_deleted = has_run(master, DELETING_COMMANDS) or not holds_data(master)
    counters = ["expired_keys", "evicted_keys"]
    if has_deleted:
        counters.append("rdb_changes_since_last_save")
    return _sum_counters(master, *counters)


def changed_key_count(master: NodeView) -> int:
    """Return how many keys a master may have changed or removed since it started."""
    written = max(_sum_counters(master, "rdb_changes_since_last_save"), write_count(master))
    return written + _sum_counters(master, "expired_keys", "evicted_keys")


def _sum_counters(node: NodeView, *names: str) -> int:
    return sum(int(node.info.get(name, 0)) for name in names)


def has_append_only_file(node: NodeView) -> bool:
    """Return whether a node has AOF enabled, according to either ``CONFIG GET`` or ``INFO``.

    Both sources are needed: only ``recover`` reads ``appendonly`` from a working master, and ``INFO`` does not show AOF
    as enabled while the node is loading.
    """
    return node.config.get("appendonly") == "yes" or node.info.get("aof_enabled") == "1"


def has_loaded_nothing(master: NodeView) -> bool:
    """Return whether a master started empty, with no data from its files or from another node.

    Before Redis 7.0, the ``save`` setting is the only hint that it loaded an RDB file.
    """
    if was_promoted(master) and not has_had_no_link(master):
        return False
    if not holds_data(master) and not _sum_counters(master, "rdb_changes_since_last_save", "rdb_last_load_keys_loaded"):
        return True
    if has_append_only_file(master):
        # Since Redis 7.0 this size leaves out the incremental files. Without a preamble, the base file of a node that
        # began with no keys stays empty until the first rewrite, however much is written.
        may_have_empty_base = (
            master.compatible_version >= (7, 0, 0) and master.config.get("aof-use-rdb-preamble") == "no"
        )
        return master.info.get("aof_base_size") == "0" and not may_have_empty_base
    return master.info.get("rdb_last_load_keys_loaded", "1" if master.config.get("save") else "0") == "0"


def is_unwritten(node: NodeView) -> bool:
    """Return whether it is certain that no key has changed since the node started.

    The offset cannot prove this, because pings and Sentinel's hello messages also advance it. The change counter can,
    but only if no save has reset it. Servers before 7.0 do not count saves, so the result for them is false.
    """
    info = node.info
    if (info.get("rdb_changes_since_last_save"), info.get("rdb_saves")) != ("0", "0"):
        return False
    # Neither FLUSHALL, which saves, nor a save before CONFIG RESETSTAT is in the count of saves.
    started_s = int(info.get("server_time_usec", 0)) // 10**6 - (node.uptime_s or 0)
    has_saved = "server_time_usec" in info and int(info.get("rdb_last_save_time", 0)) > started_s + 1
    return not (has_saved or has_run(node, FLUSHING_COMMANDS))
