# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Detects a master that has restarted without all of its data. ``status`` and ``recover`` share these rules.

For example, a master without persistence crashes, and systemd restarts it before Sentinel fails over. Its replicas then
resync from the empty master, and the data is gone.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.hold import is_held
from .._model.identity import holds_data, own_nodes
from .._model.snapshot import NodeView, Snapshot
from .lost_master import DEFAULT_REPL_TIMEOUT_S
from .node_history import (
    FLUSHING_COMMANDS,
    WRITING_COMMANDS,
    has_append_only_file,
    has_data,
    has_had_no_link,
    has_loaded_nothing,
    has_run,
    removed_key_count,
    replication_of,
    was_promoted,
)
from .node_state import CLOCK_SLACK_S, is_loading, is_unlinked_since_start, key_count, link_down_s

RECENT_RESTART_S = 900
"""A restart of the master is reported for this long."""


def can_key_counts_show_loss(master: NodeView, node: NodeView) -> bool:
    """Return whether a higher key count on ``node`` would be evidence that the master has lost data.

    The count can mislead if ``node`` has restarted from an old file, which can have keys that were deliberately deleted
    long ago, such as finished jobs.
    """
    is_untried = was_promoted(master) and has_had_no_link(master) and not has_run(master, WRITING_COMMANDS)
    return has_loaded_nothing(master) or is_untried or not is_unlinked_since_start(node)


def is_emptied(master: NodeView, node: NodeView) -> bool:
    """Return whether a restarted or promoted master appears to have lost most of its data.

    That is the case if it has under half as many keys as ``node``, even counting those that it removed itself.
    """
    own, theirs = replication_of(master), replication_of(node)
    has_kept_running = own.second_offset <= 0 and own.replid in (theirs.replid, theirs.replid2)
    if is_loading(master) or (has_kept_running and holds_data(master)) or has_run(master, FLUSHING_COMMANDS):
        return False
    # A master cannot have removed keys that it never had.
    never_had_them = has_loaded_nothing(master) and has_data_from_before_restart(node, master)
    removed = 0 if never_had_them else removed_key_count(master)
    has_under_half = 2 * (key_count(master) + removed) < key_count(node) + is_loading(node)
    return has_under_half and can_key_counts_show_loss(master, node)


def has_data_from_before_restart(replica: NodeView, master: NodeView) -> bool:
    """Return whether a replica that kept running has its data from an earlier process of its master.

    Its replication id is then not the master's, and either the master has served no sync since it started, or the link
    was lost before that start. The times alone are not enough: a replica may notice the closed link seconds later.
    """
    own, theirs = replication_of(master), replication_of(replica)
    if replica.is_master or theirs.link_up or is_unlinked_since_start(replica) or theirs.replid == own.replid:
        return False
    is_link_older = master.uptime_s is not None and master.uptime_s <= link_down_s(replica) + CLOCK_SLACK_S
    # A node that was promoted has served no sync either, but has kept its backlog.
    has_new_backlog = own.second_offset <= 0 or own.backlog_first_offset == own.second_offset
    return is_link_older or (has_new_backlog and not (_has_served_a_sync(master) or _has_kept_offset(master, replica)))


def _has_kept_offset(master: NodeView, replica: NodeView) -> bool:
    """Return whether a master ran long before a replica lost its link, and has counted on from that replica's offset.

    It may still look restarted: ``repl-backlog-ttl`` changes its replication id, and ``CONFIG RESETSTAT`` erases its
    count of syncs.
    """
    own = replication_of(master)
    is_older = (master.uptime_s or 0) > link_down_s(replica) + DEFAULT_REPL_TIMEOUT_S
    return is_older and own.second_offset <= 0 and own.offset >= replication_of(replica).offset


def _has_served_a_sync(master: NodeView) -> bool:
    # A sync is counted as soon as a replica asks for one, so the replicas that still wait are subtracted.
    return sum(master.sync_counters) > sum(replica.state != "online" for replica in replication_of(master).attached)


def restart_age_s(snapshot: Snapshot, master: NodeView) -> int | None:
    """Return the master's uptime if it restarted recently while a replica kept running, otherwise ``None``."""
    age_s = master.uptime_s
    if age_s is None or age_s > RECENT_RESTART_S or was_promoted(master):
        return None
    older = [
        node
        for node in snapshot.nodes
        if node.replication and (node.uptime_s or 0) > age_s
        # ``recover`` points replicas at themselves to stop them from resyncing.
        if any(snapshot.same(node.replication.master, address) for address in (master.address, node.address))
    ]
    # When a deployment is first started, its replicas may be older than its master, too.
    was_watched = any(
        view.master.role_reported_ms > 1000 * (age_s + CLOCK_SLACK_S)
        for view in snapshot.monitoring_sentinels
        if view.master and snapshot.same(view.master.address, master.address)
    )
    was_followed = any(has_data_from_before_restart(node, master) for node in older)
    return age_s if older and (was_watched or was_followed) else None


def why_restart_lost_writes(snapshot: Snapshot, master: NodeView) -> str:
    """Warn that a master restarted without an append-only file, and that a replica has already resynced from it.

    Return an empty string if that has not happened.
    """
    age_s, (full_syncs, _partial) = restart_age_s(snapshot, master), master.sync_counters
    has_empty_file = master.info.get("aof_base_size") == "0" and has_loaded_nothing(master)
    has_recent_data = has_append_only_file(master) and not has_empty_file
    is_copied = full_syncs and any(replica.state == "online" for replica in replication_of(master).attached)
    if age_s is None or has_recent_data or not is_copied:
        return ""
    return (
        f"{master.address} restarted {age_s} s ago, and a replica has resynced from it: the master lacks any write"
        " that it had not saved"
    )


def may_have_restarted_cleanly(master: NodeView) -> bool:
    """Return whether a master may have kept all its writes, even though its restart caused a full resync.

    Before Redis 7.0, a master does not restore its replication id from a snapshot. Its replicas then need a full resync
    even if it saved every write when it shut down.
    """
    return master.compatible_version < (7, 0, 0) and not has_loaded_nothing(master)


def replicas_to_be_overwritten(snapshot: Snapshot, master: NodeView) -> list[NodeView]:
    """Return the replicas that are about to resync from a restarted master, and may lose writes by doing so.

    For example, the master returns with an hour-old RDB file, and only the replicas have the last hour's writes. If the
    master has an append-only file, or the replica has also restarted, the replica counts only if the master has lost
    most of its keys (``is_emptied``).
    """
    own = master.replication
    if own is None:
        return []

    def is_in_danger(node: NodeView) -> bool:
        theirs = node.replication
        if theirs is None or theirs.link_up or not snapshot.same(theirs.master, master.address):
            return False
        if theirs.replid == own.replid or own.continues(theirs.position):
            return False
        if is_unlinked_since_start(node):
            return is_emptied(master, node) and not _has_served_a_sync(master) and own.second_offset <= 0
        has_restarted = has_data_from_before_restart(node, master)
        return has_restarted and (is_emptied(master, node) or not has_append_only_file(master))

    nodes = (node for node in own_nodes(snapshot) if has_data(node) and not (is_held(node) or is_loading(node)))
    return list(filter(is_in_danger, nodes))
