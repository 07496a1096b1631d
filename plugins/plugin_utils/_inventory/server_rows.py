# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is known of each server process, as plain rows that a cache can keep.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils._client.options import ConnectionOptions
from ...module_utils._model.address import Address
from ...module_utils._model.identity import own_nodes
from ...module_utils._model.snapshot import NodeView, SentinelView, Snapshot, is_loopback, lag_bytes
from .majority import Agreement, agreement

MASTER, REPLICA, SENTINEL = "master", "replica", "sentinel"
ServerRow = dict[str, Any]


def votes(snapshot: Snapshot) -> Agreement:
    """Count which master address the reachable Sentinels report, and return the tally with any majority."""
    return agreement(snapshot.master_name, snapshot.reachable_sentinels, snapshot.identity)


def server_rows(deployment: str, snapshots: Mapping[str, Snapshot], options: ConnectionOptions) -> list[ServerRow]:
    """Return one cacheable dictionary for each node and Sentinel of a deployment.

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


def _role(snapshot: Snapshot, node: NodeView, master: Address | None) -> str | None:
    """Return the node's role according to the Sentinels; ``None`` if they agree on no ``master``."""
    if master is None:
        return None
    return MASTER if snapshot.same(node.address, master) else REPLICA


def _node_rows(snapshot: Snapshot, options: ConnectionOptions) -> Iterable[ServerRow]:
    master = votes(snapshot).master
    for node in own_nodes(snapshot):
        replication = node.replication
        yield {
            **_location(node.address, snapshot, options),
            "key": str(snapshot.identity(node.address)),
            "concerned": True,
            "role": _role(snapshot, node, master),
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
            # If we reach a Sentinel at a different address than its peers list, their address identifies the machine.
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
