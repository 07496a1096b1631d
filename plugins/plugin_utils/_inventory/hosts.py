# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turn what Sentinels and nodes say into the hosts of an inventory, with their groups and variables.

Pure. A row holds what is known of one server process. It is plain data, so that a cache can keep it. This module is private to
the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils._client.options import ConnectionOptions
from ...module_utils._model.address import Address
from ...module_utils._model.identity import foreign_nodes, own_nodes
from ...module_utils._model.snapshot import NodeView, SentinelView, Snapshot, is_loopback, lag_bytes
from .majority import Agreement, agreement

MASTER, REPLICA, SENTINEL = "master", "replica", "sentinel"
FIXED_GROUPS = {MASTER: "redis_masters", REPLICA: "redis_replicas", SENTINEL: "redis_sentinels"}
PARTS = {MASTER: "master_of_", REPLICA: "replicas_of_", SENTINEL: "sentinels_of_"}

MACHINE, SERVER = "machine", "server"

ServerRow = dict[str, Any]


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


class GroupNameTakenError(ValueError):
    """Two different things would have the same group name."""


# ---- rows ----------------------------------------------------------------------------------------------------------


def votes(snapshot: Snapshot) -> Agreement:
    """How the Sentinels that answer vote on the master."""
    return agreement(snapshot.master_name, snapshot.reachable_sentinels, snapshot.identity)


def server_rows(deployment: str, snapshots: Mapping[str, Snapshot], options: ConnectionOptions) -> list[ServerRow]:
    """Every server of a deployment.

    Args:
        deployment: The name of the deployment; empty if there is only one.
        snapshots: The snapshot of each master, by the name of the master.
        options: How the deployment is reached.
    """
    rows: dict[str, ServerRow] = {}
    for name, snapshot in snapshots.items():
        for row in (*_node_rows(snapshot, options), *_sentinel_rows(snapshot, options)):
            known = rows.setdefault(
                f"{row['key']} {row['role'] == SENTINEL}", {**row, "deployment": deployment or None}
            )
            known["master_names"] = [*known["master_names"], name] if row["concerned"] else known["master_names"]
    return [{name: value for name, value in row.items() if name not in ("key", "concerned")} for row in rows.values()]


def _node_rows(snapshot: Snapshot, options: ConnectionOptions) -> Iterable[ServerRow]:
    master = votes(snapshot).master
    for node in own_nodes(snapshot):
        replication = node.replication
        yield {
            **_location(node.address, snapshot, options),
            "key": str(snapshot.identity(node.address)),
            "concerned": True,
            "role": None if master is None else MASTER if snapshot.same(node.address, master) else REPLICA,
            "role_reported": node.role.role if node.role else None,
            "product": node.product or None,
            "version": _version(node),
            "lag_bytes": lag_bytes(snapshot, replication) if replication else None,
            "link_up": None if replication is None or replication.is_master else replication.link_up,
            "error": node.error or None,
        }


def _sentinel_rows(snapshot: Snapshot, options: ConnectionOptions) -> Iterable[ServerRow]:
    for view in snapshot.present_sentinels:
        location, listed = (
            _location(address, snapshot, options) for address in (view.address, snapshot.listed(view) or view.address)
        )
        yield {
            # A Sentinel that was asked at another address than the others know is on the machine that the others know.
            **(listed if is_loopback(view.address.host) else {**location, "machine": listed["machine"]}),
            "key": view.process_id or str(snapshot.identity(view.address)),
            # A Sentinel that does not answer may watch this master, so it counts as one that does.
            "concerned": view.master is not None or not view.reachable,
            "role": SENTINEL,
            "role_reported": SENTINEL if view.reachable else None,
            "product": None,
            "version": _version(view),
            "lag_bytes": None,
            "link_up": None,
            "error": view.error or None,
        }


def _location(address: Address, snapshot: Snapshot, options: ConnectionOptions) -> ServerRow:
    reached = options.reachable(address)
    resolved = snapshot.identity(address).host
    return {
        "address": str(address),
        **address.as_result(),
        "reached_host": reached.host,
        # With an address map, several machines may be reached at one address. The announced address tells them apart.
        "machine": resolved if reached == address else f"{address.host} at {resolved}",
        "master_names": [],
    }


def _version(view: NodeView | SentinelView) -> str | None:
    return ".".join(map(str, view.version)) if any(view.version) else None


# ---- hosts ---------------------------------------------------------------------------------------------------------


def inventory_of(rows: Sequence[ServerRow], host_for: str, prefix: str) -> Inventory:
    """The hosts and groups of the inventory.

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
    groups = _Groups(prefix)
    hosts = tuple(
        InventoryHost(
            name, tuple(dict.fromkeys(group for row in members for group in groups.of(row))), _variables(members)
        )
        for name, members in names
    )
    return Inventory(hosts, dict(groups.parents))


def _host_name(members: Sequence[ServerRow], host_for: str) -> str:
    """The name of a host: a host name if one of its servers announces one, else an IP address."""
    called = min((row["host"] for row in members), key=_is_ip_address)
    return str(called) if host_for == MACHINE else f"{called}_{members[0]['port']}"


def _is_ip_address(host: str) -> bool:
    return ":" in host or bool(re.fullmatch(r"[0-9.]+", host))


def _unique(named: Sequence[tuple[str, list[ServerRow]]]) -> list[tuple[str, list[ServerRow]]]:
    """Add to names that occur twice the address at which each machine is reached. Separate private networks may use the same addresses."""
    names = [name for name, _members in named]
    return [
        (f"{name}_{members[0]['reached_host']}" if names.count(name) > 1 else name, members) for name, members in named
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
    """The value that all of them have; ``None`` where they differ."""
    first = rows[0][name]
    return first if all(row[name] == first for row in rows) else None


def _names(rows: Iterable[ServerRow], role: str) -> list[str]:
    return sorted({name for row in rows if row["role"] == role for name in row["master_names"]})


class _Groups:
    """The names of the groups. Each name stands for one thing only."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self._taken = {name: f"every {role}" for role, name in FIXED_GROUPS.items()}
        self.parents: dict[str, str] = {}

    def of(self, row: ServerRow) -> Iterable[str]:
        """The groups that a server's host is directly in."""
        if row["role"] is not None:
            yield FIXED_GROUPS[row["role"]]
        if row["deployment"]:
            yield self._of_deployment(row["deployment"])
        for name in row["master_names"]:
            yield self._of_part(row["deployment"], name, PARTS.get(row["role"], ""))

    def _of_part(self, deployment: str | None, name: str, part: str) -> str:
        """The group of the servers with one role for a master, such as its replicas. It is a child of the group of that master."""
        called = f"{deployment}_{name}" if deployment else name
        thing = f"master {name} of deployment {deployment}" if deployment else f"master {name}"
        whole = self._take(called, thing)
        if deployment:
            self.parents[whole] = self._of_deployment(deployment)
        if not part:
            return whole
        group = self._take(part + called, f"{part.replace('_', ' ')}{thing}")
        self.parents[group] = whole
        return group

    def _of_deployment(self, deployment: str) -> str:
        return self._take(deployment, f"deployment {deployment}")

    def _take(self, wanted: str, thing: str) -> str:
        group = re.sub(r"[^A-Za-z0-9_]", "_", self._prefix + wanted)
        if self._taken.setdefault(group, thing) != thing:
            raise GroupNameTakenError(f"The group {group} would be for {self._taken[group]} and for {thing}")
        return group


# ---- what is worth a warning ---------------------------------------------------------------------------------------


def warnings(snapshots: Mapping[str, Snapshot]) -> list[str]:
    """The warnings for the person who asked for the inventory. All Sentinels that cannot be asked share one, and so do all nodes."""
    found = [
        f"{voted.reason} None of its nodes is in {FIXED_GROUPS[MASTER]}."
        for voted in map(votes, snapshots.values())
        if voted.master is None
    ]
    found += [
        f"The Sentinels of {name} list {node.address}, but it belongs to another deployment. It is left out."
        for name, snapshot in snapshots.items()
        for node in foreign_nodes(snapshot)
    ]
    sentinels = {view.address: view.error for snapshot in snapshots.values() for view in snapshot.present_sentinels}
    nodes = {node.address: node.error for snapshot in snapshots.values() for node in snapshot.nodes}
    return found + [text for text in (_unasked("Sentinels", sentinels), _unasked("nodes", nodes)) if text]


def _unasked(kind: str, errors: Mapping[Address, str]) -> str:
    failed = {address: error for address, error in errors.items() if error}
    if not failed:
        return ""
    address, error = next(iter(failed.items()))
    return f"{len(failed)} of {len(errors)} {kind} cannot be asked. {address}: {error.rstrip('.')}."
