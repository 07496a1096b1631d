# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Converts a snapshot to plain data for the read-only modules, and fails them if there is nothing to report.

The data has no secrets, because a snapshot holds none. What a server does not report is ``None``. Pure. This module is
private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .._checks.sentinels import check_master_known, check_sentinels_reachable
from .._model.address import Address
from .._model.finding import critical, refuse
from .._model.hold import is_held
from .._model.identity import is_foreign, unlisted_replicas
from .._model.replies import NEVER_MS, AttachedReplica, MasterEntry, PeerEntry, ReplicaEntry, Replication
from .._model.snapshot import NodeView, SentinelView, Snapshot, lag_bytes
from .._state.markers import is_cordoned
from .._state.node_remedies import hold_remedy
from .._state.node_state import is_loading, node_state


def require_master(snapshot: Snapshot) -> None:
    """Fail unless at least one reachable Sentinel monitors the master.

    Raises:
        RefusedError: No Sentinel can be asked, or none of those that answer knows this master.
    """
    if not snapshot.reachable_sentinels:
        raise refuse(critical(check_sentinels_reachable(snapshot, None)))
    if not snapshot.monitoring_sentinels:
        raise refuse(critical(check_master_known(snapshot)))


def deployment_view(snapshot: Snapshot) -> dict[str, Any]:
    """Return a master's address, Sentinels and nodes as plain data for the result of ``topology_info``."""
    return {
        "master": _name(snapshot.master_address),
        "sentinels": [sentinel_view(view) for view in snapshot.sentinels],
        "nodes": [node_view(snapshot, node) for node in snapshot.nodes],
    }


def sentinel_view(view: SentinelView) -> dict[str, Any]:
    """Return one Sentinel's state and its view of the deployment as plain data for a module result."""
    return {
        "address": str(view.address),
        "error": view.error or None,
        "error_code": view.error_code or None,
        "version": _version(view.version),
        "run_id": view.run_id or None,
        "process_run_id": view.process_id or None,
        "process_id": view.pid,
        "build_id": view.build_id or None,
        "config_file": view.config_file or None,
        "tilt": view.tilt if view.reachable else None,
        "tilt_total": _none_if_negative(view.tilt_total),
        "master": _name(view.current),
        **_master_view(view.master),
        "quorum_ok": view.quorum_ok if view.master else None,
        "quorum_detail": view.quorum_detail or None,
        "replicas": [_replica_view(entry) for entry in view.replicas],
        "sentinels": [_peer_view(entry) for entry in view.peers],
    }


def _master_view(entry: MasterEntry | None) -> dict[str, Any]:
    if entry is None:
        return dict.fromkeys(
            (
                "flags",
                "role_reported",
                "config_epoch",
                "quorum",
                "down_after_ms",
                "failover_timeout_ms",
                "parallel_syncs",
                "failover_in_progress",
                "failover_state",
                "info_age_ms",
            )
        )
    return {
        "flags": sorted(entry.flags),
        "role_reported": _role(entry.role_reported),
        "config_epoch": entry.config_epoch,
        "quorum": entry.quorum,
        "down_after_ms": entry.down_after_ms,
        "failover_timeout_ms": entry.failover_timeout_ms,
        "parallel_syncs": entry.parallel_syncs,
        "failover_in_progress": entry.failover_in_progress,
        "failover_state": entry.failover_state or None,
        "info_age_ms": _age(entry.info_age_ms),
    }


def _replica_view(entry: ReplicaEntry) -> dict[str, Any]:
    return {
        "address": str(entry.address),
        "run_id": entry.run_id or None,
        "flags": sorted(entry.flags),
        "down": entry.down,
        "master": _name(entry.master),
        "link_up": entry.link_up,
        "link_down_ms": entry.link_down_ms,
        "priority": entry.priority,
        "offset": entry.offset,
        "info_age_ms": _age(entry.info_age_ms),
        "announced": entry.announced,
    }


def _peer_view(entry: PeerEntry) -> dict[str, Any]:
    return {
        "address": str(entry.address),
        "run_id": entry.run_id or None,
        "flags": sorted(entry.flags),
        "down": entry.down,
        "last_hello_ms": entry.last_hello_ms,
    }


def node_view(snapshot: Snapshot, node: NodeView) -> dict[str, Any]:
    """Return one node's role, state, settings and replication details as plain data for a module result."""
    return {
        **_node_identity_view(node),
        **_node_state_view(snapshot, node),
        "uptime_s": node.uptime_s,
        "process_id": _info_number(node, "process_id"),
        "build_id": node.info.get("redis_build_id"),
        **_node_role_view(node),
        **_node_persistence_view(node),
        "used_memory_bytes": _info_number(node, "used_memory"),
        "maxmemory_bytes": node.number("maxmemory"),
        "config_file": node.info.get("config_file") or None,
        "paused_actions": node.info.get("paused_actions"),
        "modules": None if node.modules is None else list(node.modules),
        "password_set": node.password_set,
        "master_auth_set": node.master_auth_set,
        "min_replicas_to_write": node.number("min-replicas-to-write"),
        "min_replicas_max_lag_s": node.number("min-replicas-max-lag"),
        "full_resyncs": _info_number(node, "sync_full"),
        "partial_resyncs": _info_number(node, "sync_partial_ok"),
        "replication": _replication_view(snapshot, node.replication) if node.replication else None,
    }


def _node_identity_view(node: NodeView) -> dict[str, Any]:
    return {
        "address": str(node.address),
        **node.address.as_result(),
        "error": node.error or None,
        "error_code": node.error_code or None,
        "product": node.product or None,
        "version": _version(node.version),
        "run_id": node.run_id or None,
    }


def _node_state_view(snapshot: Snapshot, node: NodeView) -> dict[str, Any]:
    state = node_state(snapshot, node.address)
    is_hidden = any(node is replica for replica in unlisted_replicas(snapshot))
    return {
        "foreign": _unknown_if_unseen(node, is_foreign(snapshot, node.address)),
        "hidden": _unknown_if_unseen(node, is_hidden),
        "cordoned": is_cordoned(snapshot, node.address),
        "held": is_held(node) if node.reachable else None,
        "hold_remedy": hold_remedy(snapshot) if is_held(node) else None,
        "state": str(state.condition),
        "in_sync": state.in_sync,
    }


def _unknown_if_unseen(node: NodeView, is_seen: bool) -> bool | None:
    """Return ``True`` for a fact that was seen. Otherwise return ``False``, or ``None`` if the node is unreachable."""
    if is_seen:
        return True
    return False if node.reachable else None


def _node_role_view(node: NodeView) -> dict[str, Any]:
    if not node.role:
        return {"role": None, "link": None}
    return {"role": node.role.role, "link": node.role.link or None}


def _node_persistence_view(node: NodeView) -> dict[str, Any]:
    return {
        "loading": is_loading(node) if node.reachable else None,
        "aof_rewriting": node.is_rewriting_aof if node.reachable else None,
        "aof_rewrite_time_s": _info_number(node, "aof_current_rewrite_time_sec"),
        "aof_last_rewrite_status": node.info.get("aof_last_bgrewrite_status"),
        "rdb_last_save_status": node.info.get("rdb_last_bgsave_status"),
    }


def _replication_view(snapshot: Snapshot, replication: Replication) -> dict[str, Any]:
    return {
        "master": _name(replication.master),
        "link_up": None if replication.is_master else replication.link_up,
        "link_down_s": _none_if_negative(replication.link_down_s),
        "sync_in_progress": replication.sync_in_progress,
        "sync_read_bytes": replication.sync_read_bytes if replication.sync_in_progress else None,
        "sync_left_bytes": _none_if_negative(replication.sync_left_bytes) if replication.sync_in_progress else None,
        "sync_total_bytes": _none_if_negative(replication.sync_total_bytes) if replication.sync_in_progress else None,
        "replid": replication.replid,
        "replid2": replication.replid2,
        "offset": replication.offset,
        "applied_offset": replication.offset
        if replication.is_master
        else _none_if_negative(replication.applied_offset),
        "second_offset": _none_if_negative(replication.second_offset),
        "lag_bytes": lag_bytes(snapshot, replication),
        "priority": _none_if_negative(replication.priority),
        "read_only": None if replication.is_master else replication.read_only,
        "failover_state": replication.failover_state,
        "backlog_active": replication.backlog_active,
        "backlog_size_bytes": replication.backlog_size,
        "backlog_first_offset": replication.backlog_first_offset,
        "backlog_used_bytes": replication.backlog_bytes,
        "replicas": [_attached_view(attached) for attached in replication.attached],
    }


def _attached_view(attached: AttachedReplica) -> dict[str, Any]:
    return {
        "address": str(attached.address),
        "state": attached.state,
        "offset": attached.offset,
        "lag_s": attached.lag_s,
    }


def _name(address: Address | None) -> str | None:
    return str(address) if address is not None and address.port else None


def _version(version: tuple[int, int, int]) -> str | None:
    return ".".join(map(str, version)) if any(version) else None


def _role(wire: str) -> str | None:
    return "replica" if wire == "slave" else wire or None


def _none_if_negative(number: int) -> int | None:
    return None if number < 0 else number


def _age(age_ms: int) -> int | None:
    return None if age_ms >= NEVER_MS else age_ms


def _info_number(node: NodeView, name: str) -> int | None:
    value = node.info.get(name, "")
    return int(value) if value.isdigit() else None
