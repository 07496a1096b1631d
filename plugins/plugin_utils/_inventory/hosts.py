# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the rows of servers into the hosts of an inventory, with their names and variables.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .groups import Groups
from .server_rows import MASTER, REPLICA, SENTINEL, ServerRow

MACHINE, SERVER = "machine", "server"


@dataclass(frozen=True)
class InventoryHost:
    """One host: its name, the groups that it is directly in, and its variables."""

    name: str
    groups: tuple[str, ...]
    variables: Mapping[str, Any]


@dataclass(frozen=True)
class Inventory:
    """The hosts, and the parent of each group that has one."""

    hosts: tuple[InventoryHost, ...]
    parents: Mapping[str, str]


def inventory_of(rows: Sequence[ServerRow], host_for: str, prefix: str) -> Inventory:
    """Build the inventory's hosts and groups from one row for each node and Sentinel.

    Args:
        rows: What is known of every server.
        host_for: ``machine`` for one host per machine, ``server`` for one host per server.
        prefix: The prefix of the names of groups for masters and deployments.

    Raises:
        GroupNameTakenError: Two different things would have the same group.
    """
    together: dict[tuple[Any, ...], list[ServerRow]] = {}
    for row in rows:
        key = (row["machine"],) if host_for == MACHINE else (row["machine"], row["port"], row["role"] == SENTINEL)
        together.setdefault(key, []).append(row)
    names = _unique([(_host_name(members, host_for), members) for members in together.values()])
    groups = Groups(prefix)
    hosts = tuple(
        InventoryHost(
            name, tuple(dict.fromkeys(group for row in members for group in groups.of(row))), _variables(members)
        )
        for name, members in names
    )
    return Inventory(hosts, dict(groups.parents))


def _host_name(members: Sequence[ServerRow], host_for: str) -> str:
    """Return the inventory name for the host of these servers, preferring an announced hostname to an IP address.

    Unless ``host_for`` is ``machine``, the port is appended.
    """
    called = _without_braces(min((row["host"] for row in members), key=_is_ip_address))
    return called if host_for == MACHINE else f"{called}_{members[0]['port']}"


def _without_braces(announced: str) -> str:
    """Replace braces in a server's announced hostname with underscores, to prevent template injection.

    A server may announce any text, and up to ansible-core 2.18 a template in a host's name is evaluated.
    """
    return re.sub(r"[{}]", "_", announced)


def _is_ip_address(host: str) -> bool:
    return ":" in host or bool(re.fullmatch(r"[0-9.]+", host))


def _unique(named: Sequence[tuple[str, list[ServerRow]]]) -> list[tuple[str, list[ServerRow]]]:
    """Make duplicate host names unique by appending the address at which each machine is reached.

    Duplicates occur when separate private networks use the same addresses.
    """
    names = [name for name, _members in named]
    return [
        (f"{name}_{_without_braces(members[0]['reached_host'])}" if names.count(name) > 1 else name, members)
        for name, members in named
    ]


def _variables(members: Sequence[ServerRow]) -> dict[str, Any]:
    nodes = [row for row in members if row["role"] != SENTINEL] or list(members)
    lags = [row["lag_bytes"] for row in nodes if row["lag_bytes"] is not None]
    return {
        "ansible_host": _common(members, "reached_host") or members[0]["host"],
        "redis_ha_endpoint": _common(nodes, "address"),
        "redis_ha_port": _common(nodes, "port"),
        "redis_ha_role": _common(nodes, "role"),
        "redis_ha_product": _common(nodes, "product"),
        "redis_ha_version": _common(nodes, "version"),
        "redis_ha_lag_bytes": max(lags, default=None),
        "redis_ha_master_of": _names(members, MASTER),
        "redis_ha_replica_of": _names(members, REPLICA),
        "redis_ha_sentinel_of": _names(members, SENTINEL),
        "redis_ha_deployments": sorted({row["deployment"] for row in members if row["deployment"]}),
        "redis_ha_servers": [
            {name: value for name, value in row.items() if name not in ("machine", "reached_host")} for row in members
        ],
    }


def _common(rows: Sequence[ServerRow], name: str) -> Any:
    """Return the value of the key ``name`` if it is the same in all rows, otherwise ``None``."""
    first = rows[0][name]
    return first if all(row[name] == first for row in rows) else None


def _names(rows: Iterable[ServerRow], role: str) -> list[str]:
    return sorted({name for row in rows if row["role"] == role for name in row["master_names"]})
