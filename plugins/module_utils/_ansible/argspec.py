# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The argument specs of the modules. The files ``read_*.py`` beside this one read their values.

The group MOVE is documented in ``plugins/doc_fragments``. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .._model.move_options import MOVE_OPTIONS

MOVE = {name: option.spec() for name, option in MOVE_OPTIONS.items()}
"""The options that doc_fragments/move.py documents."""

FAILOVER: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "target": {"type": "str"},
    "avoid": {"type": "list", "elements": "str", "default": []},
    "expected_master": {"type": "str"},
    "save_roles": {"type": "bool", "default": False},
    **MOVE,
}
"""The options of ``failover`` alone."""

DRAIN: dict[str, dict[str, Any]] = {
    "hosts": {"type": "list", "elements": "str", "required": True},
    "avoid": {"type": "list", "elements": "str", "default": []},
    "master_names": {"type": "list", "elements": "str", "default": []},
    "targets": {"type": "dict", "default": {}},
    "max_parallel": {"type": "int", "default": 4},
    "stop_on_failure": {"type": "bool", "default": False},
    "_edited": {"type": "list", "elements": "str"},
    **MOVE,
}
"""The options of ``drain`` alone."""

CORDON: dict[str, dict[str, Any]] = {
    "hosts": {"type": "list", "elements": "str", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "master_name": {"type": "str"},
    "rewrite_config": {"type": "bool", "default": True},
    "timeout": {"type": "float", "default": 60.0},
}
"""The options of ``cordon`` alone."""

FORGET: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str"},
    "servers": {"type": "list", "elements": "str"},
    "dead_for": {"type": "float"},
    "timeout": {"type": "float", "default": 300.0},
}
"""The options of ``forget`` alone."""

REPLICA: dict[str, dict[str, Any]] = {
    "address": {"type": "str", "required": True},
    "master_name": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "accept_loss": {"type": "bool", "default": False},
    "min_replicas": {"type": "int", "default": 1},
    "max_lag_bytes": MOVE_OPTIONS["max_lag_bytes"].spec(),
    "rewrite_config": {"type": "bool", "default": True},
    "timeout": {"type": "float", "default": 3600.0},
    "stall_timeout": {"type": "float", "default": 300.0},
}
"""The options of ``replica`` alone."""

RECOVER: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "nodes": {"type": "list", "elements": "str", "default": []},
    "target": {"type": "str"},
    "accept_loss": {"type": "bool", "default": False},
    "min_sentinels": {"type": "int"},
    "rewrite_config": {"type": "bool", "default": True},
    "timeout": {"type": "float", "default": 120.0},
    "keep_diverged": {"type": "bool", "default": False},
    "_plan_only": {"type": "bool", "default": False},
    "_approved": {"type": "list", "elements": "str", "default": []},
}
"""The options of ``recover`` alone."""

REPLACE_HOST: dict[str, dict[str, Any]] = {
    "old_host": {"type": "str", "required": True},
    "new_host": {"type": "str", "required": True},
    "ports": {"type": "dict", "default": {}},
    "compare": {"type": "bool", "default": False},
    "waivers": {"type": "list", "elements": "str", "default": []},
    "accept_loss": {"type": "bool", "default": False},
    "rewrite_config": {"type": "bool", "default": True},
    "not_after": {"type": "str"},
}
"""The options of ``replace_host_info`` alone."""

WAITING: dict[str, dict[str, Any]] = {
    "max_lag_bytes": MOVE_OPTIONS["max_lag_bytes"].spec(),
    "timeout": {"type": "float", "default": 3600.0},
    "stall_timeout": {"type": "float", "default": 300.0},
    "poll_interval": {"type": "float", "default": 2.0},
}
"""The options that doc_fragments/waiting.py documents."""

WAIT: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "excused": {"type": "list", "elements": "str", "default": []},
    **WAITING,
}
"""The options of ``wait_for_replicas`` alone."""

MARKER: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "key_prefix": {"type": "str", "default": "redis_ha.sentinel:marker:", "no_log": False},
    "ttl": {"type": "int", "default": 60},
    "excused": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "float", "default": 10.0},
}
"""The options of ``replication_marker`` alone."""

TOPOLOGY: dict[str, dict[str, Any]] = {"master_name": {"type": "str"}}
"""The options of ``topology_info`` alone."""

SERVERS: dict[str, dict[str, Any]] = {
    "expected": {"type": "dict", "default": {}},
    "demote": {"type": "bool", "default": False},
    "rewrite_config": {"type": "bool", "default": True},
    "_watch": {"type": "dict"},
    "_holds": {"type": "dict"},
    "_sentinel_set": {"type": "dict"},
    "_sentinel_save": {"type": "list", "elements": "str"},
    "_config_set": {"type": "list", "elements": "dict"},
    **WAITING,
}
"""The options of ``wait_for_servers`` alone."""

WATCH: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "expected_master": {"type": "str"},
    "stop_timeout": {"type": "float", "default": 60.0},
    "timeout": {"type": "float", "default": 300.0},
    "ready_file": {"type": "path"},
}
"""The options of ``watch_failover`` alone."""

HEALTH: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "phase": {"type": "str", "choices": ["before", "after"], "default": "before"},
    "min_sentinels": {"type": "int"},
    "min_fit_replicas": {"type": "int", "default": 1},
    "max_lag_bytes": MOVE_OPTIONS["max_lag_bytes"].spec(),
    "max_info_age": {"type": "float", "default": 30.0},
    "max_link_silence": {"type": "float", "default": 30.0},
    "strategy": MOVE_OPTIONS["strategy"].spec(),
    "baseline": {"type": "dict"},
    "check_config_writable": {"type": "bool", "default": False},
    "patience": {"type": "float", "default": 3.0},
}
"""The options of ``health_check`` alone."""


ADDRESS_OPTIONS = (
    "sentinels",
    "target",
    "address",
    "servers",
    "nodes",
    "old_host",
    "new_host",
    "avoid",
    "prefer",
    "expected_master",
    "hosts",
    "targets",
    "excused",
    "address_map",
)
"""Options into which somebody may paste a URL with a password."""

NAMING_OPTIONS = frozenset(ADDRESS_OPTIONS) - {"address_map"}
"""Options that take names of the inventory."""
