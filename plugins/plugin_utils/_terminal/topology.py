# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What topology_info returns, as tables for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .table import NO_VALUE, number, table


def topology_lines(masters: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Tables of nodes and Sentinels, master by master."""
    lines: list[str] = []
    for name, view in masters.items():
        replicas = sum(1 for node in view["nodes"] if node["role"] == "replica")
        named = view["master"] or "not agreed on"
        lines.append(f"{name}: master {named}, reachable replicas {replicas}, Sentinels {len(view['sentinels'])}")
        lines += table(
            ("NODE", "ROLE", "FOLLOWS", "LINK", "LAG BYTES", "PRIORITY", "VERSION", "USED MEMORY BYTES"),
            [_node(node) for node in view["nodes"]],
        )
        lines += table(
            ("SENTINEL", "REPORTED MASTER", "EPOCH", "QUORUM", "REPLICAS", "SENTINELS", "STATE"),
            [_sentinel(sentinel) for sentinel in view["sentinels"]],
        )
    return lines


def _node(node: Mapping[str, Any]) -> tuple[str, ...]:
    if node["error"]:
        return (node["address"], f"cannot be queried: {node['error']}")
    replication = node["replication"] or {}
    link_up = replication.get("link_up")
    return (
        node["address"],
        _text(node["role"]) + (", held" if node.get("held") else ""),
        _text(replication.get("master")),
        NO_VALUE if link_up is None else "up" if link_up else _text(node["link"]),
        number(replication.get("lag_bytes")),
        "cordoned" if node.get("cordoned") else _text(replication.get("priority")),
        f"{node['product']} {node['version']}",
        number(node["used_memory_bytes"]),
    )


def _sentinel(sentinel: Mapping[str, Any]) -> tuple[str, ...]:
    if sentinel["error"]:
        return (sentinel["address"], f"cannot be queried: {sentinel['error']}")
    state = []
    if sentinel["tilt"]:
        state.append("TILT")
    if sentinel["failover_in_progress"]:
        state.append(f"failover in progress ({sentinel['failover_state']})")
    if not sentinel["quorum_ok"]:
        state.append(str(sentinel["quorum_detail"]))
    return (
        sentinel["address"],
        _text(sentinel["master"]),
        _text(sentinel["config_epoch"]),
        _text(sentinel["quorum"]),
        str(len(sentinel["replicas"] or ())),
        str(1 + len(sentinel["sentinels"] or ())),
        ", ".join(state) or "ok",
    )


def _text(value: object) -> str:
    return NO_VALUE if value is None or value == "" else str(value)
