# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parses the baseline: a ``snapshot`` that ``health_check`` returned earlier, for comparison with the current one.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from .._model.address import Address, parse_address
from .._model.formats import BASELINE_FORMAT, FormatError, require_format
from .._model.no_log import MASKS, is_masked
from .._model.snapshot import Snapshot


@dataclass(frozen=True)
class NodeBefore:
    """One node as recorded in the baseline, the snapshot that an earlier ``health_check`` returned.

    Ansible masks text that contains a password. ``address`` may be masked; other masked values count as unknown.
    """

    address: Address
    reachable: bool
    run_id: str
    priority: int | None
    replid: str
    offset: int | None
    full_resyncs: int | None
    partial_resyncs: int | None
    was_master: bool = False


@dataclass(frozen=True)
class Baseline:
    """An earlier snapshot that ``health_check`` returned, to compare the present one with.

    Ansible replaces passwords in a module's result with asterisks, even inside other values. ``unread`` names the parts
    of the snapshot that this has made unusable.
    """

    master: Address | None
    config_epoch: int
    nodes: tuple[NodeBefore, ...]
    tilt_totals: Mapping[Address, int]
    unread: tuple[str, ...] = ()


def parse_baseline(data: Mapping[str, Any]) -> Baseline:
    """Read a ``snapshot`` that ``health_check`` returned. Formats 1 and 2 differ only in keys that are not read here.

    Raises:
        ValueError: The data is no such snapshot, or one of a later release; the message says why.
    """
    try:
        require_format(data, BASELINE_FORMAT)
        nodes = tuple(_parse_node(node) for node in data["nodes"])
        sentinels = list(data["sentinels"])
        epochs = [epoch for view in sentinels if (epoch := _optional_int(view["config_epoch"])) is not None]
        totals = {
            parse_address(view["address"]): total
            for view in sentinels
            if (total := _optional_int(view["tilt_total"])) is not None and not is_masked(view["address"])
        }
        master = _address(data["master"]) if data["master"] else None
    except FormatError as error:
        raise ValueError(f"it {error}") from error
    except (KeyError, TypeError, AttributeError) as error:
        raise ValueError(
            f"it is not a snapshot that health_check returned ({type(error).__name__}: {error})"
        ) from error
    return Baseline(master, max(epochs, default=0), nodes, totals)


def _address(text: str) -> Address:
    """Parse an address in which Ansible may have replaced text that matches a password with asterisks.

    Such an address gets a placeholder as its host, and port 0 if the port is unreadable too.
    """
    if not is_masked(text):
        return parse_address(text)
    port = text.rpartition(":")[2]
    return Address(MASKS[0], int(port) if port.isdigit() else 0)


def unmasked(baseline: Baseline, snapshot: Snapshot) -> Baseline:
    """Return ``baseline``, an earlier snapshot, with the addresses restored that Ansible masked as passwords.

    Each server is looked up by its run id in the current ``snapshot``. A restarted server has a new run id, and
    cannot be found. The result lists such a server in ``unread``.
    """
    nodes, unread = [], []
    for node in baseline.nodes:
        if not is_masked(node.address.host):
            nodes.append(node)
            continue
        now = next((candidate for candidate in snapshot.nodes if node.run_id and candidate.run_id == node.run_id), None)
        if now is None:
            unread.append(f"a node with port {node.address.port}")
        else:
            nodes.append(replace(node, address=now.address))
    master = baseline.master
    if master is not None and is_masked(master.host):
        master = next((node.address for node in nodes if node.was_master), None)
        if not master:
            unread.append("the baseline's master")
    return replace(baseline, nodes=tuple(nodes), master=master, unread=tuple(unread))


def _parse_node(data: Mapping[str, Any]) -> NodeBefore:
    replication = data["replication"] or {}
    return NodeBefore(
        address=_address(data["address"]),
        reachable=not data["error"],
        run_id=_text(data["run_id"]),
        priority=_optional_int(replication.get("priority")),
        replid=_text(replication.get("replid")),
        offset=_optional_int(replication.get("offset")),
        full_resyncs=_optional_int(data["full_resyncs"]),
        partial_resyncs=_optional_int(data["partial_resyncs"]),
        was_master=data.get("role") == "master",
    )


def _text(value: Any) -> str:
    return "" if value is None or is_masked(value) else str(value)


def _optional_int(value: Any) -> int | None:
    return None if value is None or is_masked(value) else int(value)
