# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a check of ``health_check`` may look at, and the limits that it applies.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Callable

from .._checks.result import OK, Check
from .._model.address import Address, parse_address
from .._model.formats import BASELINE_FORMAT, FormatError, require_format
from .._model.identity import own_nodes
from .._model.no_log import MASKS, is_masked
from .._model.refusals import Refusals
from .._model.replies import ClientRow, Replication
from .._model.snapshot import NodeView, SentinelView, Snapshot

BEFORE = "before"
AFTER = "after"

UNKNOWN = "not known: "
"""How the detail of a check begins if no server tells what the check looks for."""


@dataclass(frozen=True)
class ProbeResults:
    """What was asked beyond a snapshot. A missing key was not asked. ``None`` means that the answer is not known.

    Attributes:
        held: For each node: what shows that a pause holds writes; empty if none does.
        logins: For each follower and the node to follow: why the follower could not log in; empty if it could.
        sentinel_refused: For each node: the users as which Sentinels log in there, each with the commands that it may not send.
        config_saves: For each Sentinel: why it could not save its configuration; empty if it could.
        role_saves: For each node whose role may change or has changed: why CONFIG REWRITE failed; empty if it did not.
        clients: For each node: its connections. Only after a move.
        refusals: For each node: what it has refused by the end of the second look. Only after a move.
        later: A second look at the replication of each node.
        write_rate_bytes_s: How fast the master's offset grew between the two looks.
        clocks_ahead_ms: For each replica: by how much its clock is at least ahead of the master's. It is negative for a clock that is behind.
        coordination_refused: For each node and user of the Sentinels: the commands of a coordinated failover that it may not send.
        full_sync_refused: For each node: the users of replicas that could not get a full synchronisation from it.
    """

    held: Mapping[Address, str | None] = field(default_factory=dict)
    logins: Mapping[tuple[Address, Address], str | None] = field(default_factory=dict)
    sentinel_refused: Mapping[Address, Mapping[str, tuple[str, ...]] | None] = field(default_factory=dict)
    config_saves: Mapping[Address, str] = field(default_factory=dict)
    role_saves: Mapping[Address, str] = field(default_factory=dict)
    clients: Mapping[Address, tuple[ClientRow, ...] | None] = field(default_factory=dict)
    refusals: Mapping[Address, Refusals] = field(default_factory=dict)
    later: Mapping[Address, Replication] = field(default_factory=dict)
    write_rate_bytes_s: float | None = None
    clocks_ahead_ms: Mapping[Address, int | None] = field(default_factory=dict)
    coordination_refused: Mapping[tuple[Address, str], tuple[str, ...]] = field(default_factory=dict)
    full_sync_refused: Mapping[Address, tuple[str, ...]] = field(default_factory=dict)


@dataclass(frozen=True)
class Thresholds:
    """The limits that the checks apply: options of ``health_check``."""

    min_sentinels: int | None = None
    min_fit_replicas: int = 1
    max_lag_bytes: int = 10 * 1024 * 1024
    max_info_age_s: float = 30.0
    max_link_silence_s: float = 30.0


@dataclass(frozen=True)
class NodeBefore:
    """What the baseline says of one node. Ansible may have masked the ``address``. Any other masked value counts as not known."""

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

    ``unread`` names what can no longer be read, because Ansible has masked it.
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
    """Read an address that Ansible may have masked, in part or as a whole."""
    if not is_masked(text):
        return parse_address(text)
    port = text.rpartition(":")[2]
    return Address(MASKS[0], int(port) if port.isdigit() else 0)


def unmasked(baseline: Baseline, snapshot: Snapshot) -> Baseline:
    """Return the baseline with its masked addresses found again by run id. A server keeps its run id until it is restarted."""
    nodes, unread = [], []
    for node in baseline.nodes:
        if not is_masked(node.address.host):
            nodes.append(node)
            continue
        now = next((it for it in snapshot.nodes if node.run_id and it.run_id == node.run_id), None)
        if now is None:
            unread.append(f"a node with port {node.address.port}")
        else:
            nodes.append(replace(node, address=now.address))
    master = baseline.master
    if master is not None and is_masked(master.host):
        master = next((node.address for node in nodes if node.was_master), None)
        unread += [] if master else ["its master"]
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


@dataclass(frozen=True)
class CheckContext:
    """All that a check may look at."""

    snapshot: Snapshot
    evidence: ProbeResults = field(default_factory=ProbeResults)
    thresholds: Thresholds = field(default_factory=Thresholds)
    baseline: Baseline | None = None

    @property
    def master(self) -> NodeView | None:
        """The node that all Sentinels name, if it can be asked."""
        return self._asked(self.snapshot.master_address)

    @property
    def nodes(self) -> tuple[NodeView, ...]:
        """The nodes of this deployment that can be asked."""
        return tuple(node for node in own_nodes(self.snapshot) if node.reachable)

    @property
    def failover_leaders(self) -> list[SentinelView]:
        """Sentinels that lead a failover now."""
        return [view for view in self.snapshot.informed_sentinels if view.master and view.master.failover_in_progress]

    @property
    def old_master(self) -> Address | None:
        """The master of the baseline, spelled as in the present snapshot; ``None`` if it is still the master."""
        before = self.baseline.master if self.baseline else None
        if before is None or self.snapshot.same(before, self.snapshot.master_address):
            return None
        node = self.snapshot.node(before)
        return node.address if node else before

    def before(self, address: Address) -> NodeBefore | None:
        """What the baseline says of a node."""
        nodes = self.baseline.nodes if self.baseline else ()
        return next((node for node in nodes if self.snapshot.same(node.address, address)), None)

    def _asked(self, address: Address | None) -> NodeView | None:
        node = self.snapshot.node(address)
        return node if node is not None and node.reachable else None


CheckFunction = Callable[[CheckContext], "list[Check]"]
"""One check. It returns several results if it looks at each replica or finds several faults, and none if there is nothing to look at."""


def named(name: str, checks: Iterable[Check], ok: str = "") -> list[Check]:
    """Return the checks that are not ok, renamed to ``name``. If all of them are ok, return one check that says so."""
    checks = list(checks)
    wrong = [replace(check, name=name) for check in checks if check.status != OK]
    if wrong or not checks:
        return wrong
    return [Check(name, OK, ok or "; ".join(check.detail for check in checks))]


def listed(items: Iterable[object]) -> str:
    """Join several things with commas."""
    return ", ".join(str(item) for item in items)


def counted(number: int, noun: str) -> str:
    """A number with its noun, for example ``2 replicas``."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"
