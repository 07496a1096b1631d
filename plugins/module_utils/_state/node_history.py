# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a node has done since it started, as far as ``INFO`` shows it.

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
    return _counted(master, "expired_keys", "evicted_keys", *["rdb_changes_since_last_save"] * has_deleted)


def changed_key_count(master: NodeView) -> int:
    """How many keys a master may have changed or removed since it started."""
    written = max(_counted(master, "rdb_changes_since_last_save"), write_count(master))
    return written + _counted(master, "expired_keys", "evicted_keys")


def _counted(node: NodeView, *names: str) -> int:
    return sum(int(node.info.get(name, 0)) for name in names)


def has_append_only_file(node: NodeView) -> bool:
    """Only ``recover`` reads the setting of a working master. ``INFO`` shows it, too, unless the node loads."""
    return node.config.get("appendonly") == "yes" or node.info.get("aof_enabled") == "1"


def has_loaded_nothing(master: NodeView) -> bool:
    """Whether a master got no data from files or from another node. Before Redis 7.0 only its settings hint at a snapshot."""
    if was_promoted(master) and not has_had_no_link(master):
        return False
    if not holds_data(master) and not _counted(master, "rdb_changes_since_last_save", "rdb_last_load_keys_loaded"):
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
    """Whether no key has changed since the node started. Its offset does not show that: pings and Sentinel's hellos count there, too.

    A save resets the count of changes, so there must have been none. Servers before 7.0 do not count their saves.
    """
    info = node.info
    if (info.get("rdb_changes_since_last_save"), info.get("rdb_saves")) != ("0", "0"):
        return False
    # Neither FLUSHALL, which saves, nor a save before CONFIG RESETSTAT is in the count of saves.
    started_s = int(info.get("server_time_usec", 0)) // 10**6 - (node.uptime_s or 0)
    has_saved = "server_time_usec" in info and int(info.get("rdb_last_save_time", 0)) > started_s + 1
    return not (has_saved or has_run(node, FLUSHING_COMMANDS))
