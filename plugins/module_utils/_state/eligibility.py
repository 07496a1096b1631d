# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether a replica is eligible for promotion, and collects the reasons if it is not.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace

from .._model.address import Address
from .._model.condition import DENIES_ACCESS, Condition
from .._model.error_table import ERRORS
from .._model.errors import ErrorKind
from .._model.identity import foreign_nodes, unlisted_replicas
from .._model.replies import NEVER_MS, MasterEntry, ReplicaEntry
from .._model.snapshot import NodeView, Snapshot
from .markers import is_cordoned, without_override
from .node_remedies import node_remedy, protected_mode_remedy
from .node_state import WITHOUT_LINK, is_loading, node_state, why_cannot_save

NEVER_LINKED_MS = 10**12
"""A replica that never had a link may count its downtime from 1970."""
SENTINEL_INFO_MAX_AGE_MS = 30_000
"""Sentinel promotes no replica whose last INFO is older than this: three periods of 10 s (``sentinelSelectSlave``)."""
SENTINEL_INFO_MAX_AGE_WHILE_DOWN_MS = 5_000
"""The same limit while that Sentinel sees the master down."""

REFUSES_WRITES = "target_refuses_writes"
"""The error code for a replica that is in sync, but would refuse writes once promoted."""
CORDONED = "target_cordoned"
"""The error code for a replica that the operator has cordoned (marked as not to be promoted).

Sentinel may still choose it as a last resort, so a switchover waits for it to catch up like any other replica.
"""
IN_MAINTENANCE = "target_in_maintenance"
"""The error code for a replica that a rolling maintenance may take down at any moment."""
NO_EVICTION = "noeviction"
NEARLY_FULL = 0.9
"""Above this fraction of ``maxmemory``, a server without eviction will soon refuse writes."""
FULL_CACHE_MARGIN = 1.1
"""The replica of a full cache is a little above the limit, because only the master evicts."""

SENTINEL_PING_MAX_AGE_MS = 5_000
"""Sentinel promotes no replica whose last valid PONG is older than this: five periods of 1 s (``sentinelSelectSlave``).
"""

_CODES = {
    Condition.HELD: "node_held",
    Condition.SECOND_MASTER: "target_is_master",
    Condition.FOLLOWS_ANOTHER: "target_chained",
    Condition.LOADING: "target_loading",
    Condition.WAITING_FOR_SNAPSHOT: "target_syncing",
    Condition.SYNCING: "target_syncing",
    Condition.BEHIND: "target_lagging",
    **dict.fromkeys(WITHOUT_LINK, "target_link_down"),
}
"""The conditions that rule a replica out, each with its error code."""

_SHOWN_AS = {
    **_CODES,
    Condition.CANNOT_SAVE: REFUSES_WRITES,
    Condition.DEAD: "target_down",
    Condition.UNREACHABLE: "target_down",
}


@dataclass(frozen=True)
class Eligibility:
    """Whether one replica could be promoted, and why not.

    Attributes:
        address: The address of the replica, as Sentinel shows it.
        current_priority: Its ``replica-priority`` as Sentinel reads it, with any increase that a killed run has left.
        run_id: Its run id, by which Sentinel breaks a tie.
        lag_bytes: How far its applied offset was behind the master's; -1 if that is not known.
        sentinel_reasons: Why Sentinels would not choose it, as (code, text).
        own_reasons: Why this module would not promote it, as (code, text).
        electable: Whether at least one Sentinel could promote it.
        hidden: Whether the master lists it but no Sentinel does. Sentinel may promote such a replica, but a switchover
            cannot make Sentinel pick it.
    """

    address: Address
    current_priority: int
    run_id: str
    lag_bytes: int
    sentinel_reasons: tuple[tuple[str, str], ...]
    own_reasons: tuple[tuple[str, str], ...]
    electable: bool
    hidden: bool = False

    @property
    def priority(self) -> int:
        """Its ``replica-priority`` without a switchover's temporary increase."""
        return without_override(self.current_priority)

    @property
    def eligible(self) -> bool:
        """Whether a switchover may choose this replica as the new master."""
        return not self.reasons and not self.hidden

    @property
    def in_sync(self) -> bool:
        """Whether the replica is healthy enough for a switchover to wait until it has caught up.

        This includes replicas that are ineligible only because the ``cordon`` module has marked them for maintenance,
        or because they would refuse writes as a master.
        """
        return not self.sentinel_reasons and all(code in (REFUSES_WRITES, CORDONED) for code, _text in self.own_reasons)

    @property
    def reasons(self) -> tuple[tuple[str, str], ...]:
        if held := tuple(reason for reason in self.own_reasons if reason[0] == "node_held"):
            # The replica's link and priority are symptoms of the hold, and their remedies would undo the hold.
            return held
        # A replica that cannot save answers PING with an error. That Sentinel sees it down is only a symptom.
        refuses = any(code == REFUSES_WRITES for code, _text in self.own_reasons)
        return (
            tuple(reason for reason in self.sentinel_reasons if not (refuses and reason[0] == "target_down"))
            + self.own_reasons
        )

    @property
    def why_not(self) -> str:
        return "; ".join(text for _code, text in self.reasons)


def reason_remedy(snapshot: Snapshot, address: Address, code: str, max_lag_bytes: int) -> str:
    """Return advice on fixing the replica at ``address``, which cannot be promoted for the error ``code``.

    If the node's current state explains the error, the advice is specific to that state. Otherwise it is the general
    remedy for the error code.
    """
    state = node_state(snapshot, address, max_lag_bytes)
    if code == "target_down" and (remedy := protected_mode_remedy(snapshot, address)):
        return remedy
    is_busy = code == "target_down" and any(
        node.error_kind == ErrorKind.BUSY for node in [snapshot.node(address)] if node
    )
    return (node_remedy(snapshot, state) if is_busy or _SHOWN_AS.get(state.condition) == code else "") or ERRORS[
        code
    ].remedy


def assess_replicas(snapshot: Snapshot, max_lag_bytes: int) -> list[Eligibility]:
    """Return the eligibility of every replica of this deployment, including those that Sentinel does not list.

    They are sorted by priority and run id, which is how Sentinel ranks replicas with equal offsets.
    """
    foreign = {snapshot.identity(node.address) for node in foreign_nodes(snapshot)}
    known: dict[Address, Address] = {}
    for view in snapshot.monitoring_sentinels:
        for entry in view.replicas:
            known.setdefault(snapshot.identity(entry.address), snapshot.address_to_send(entry.address))
    if snapshot.master_address is not None:
        foreign.add(snapshot.identity(snapshot.master_address))
    listed = [
        _assess(snapshot, address, max_lag_bytes) for identity, address in known.items() if identity not in foreign
    ]
    hidden = [_assess_hidden(snapshot, node, max_lag_bytes) for node in unlisted_replicas(snapshot)]
    return sorted([*listed, *hidden], key=lambda replica: (replica.priority, replica.run_id.lower()))


def assess_for_switchover(snapshot: Snapshot, max_lag_bytes: int) -> list[Eligibility]:
    """Return ``assess_replicas`` with the replicas under maintenance ruled out, unless the master is down.

    The checks do not ask this, because such a replica is healthy.
    """
    master = snapshot.node(snapshot.master_address)
    clients = master.profile.clients if master and master.profile and not snapshot.master_is_down else None
    reason = (IN_MAINTENANCE, "a rolling maintenance is working on its host")
    return [
        replace(replica, own_reasons=(reason, *replica.own_reasons))
        if clients and is_among(snapshot, replica.address, clients.maintained)
        else replica
        for replica in assess_replicas(snapshot, max_lag_bytes)
    ]


def is_among(snapshot: Snapshot, address: Address, nodes: Collection[str]) -> bool:
    """Return whether ``nodes`` has this node by any address that the deployment knows it by."""
    known = (
        address,
        *(node.address for node in snapshot.nodes),
        *(row.address for _view, row in snapshot.rows(address)),
    )
    return any(str(alias) in nodes and snapshot.same(alias, address) for alias in known)


def _assess_hidden(snapshot: Snapshot, node: NodeView, max_lag_bytes: int) -> Eligibility:
    own, lag_bytes = _own_reasons(snapshot, node, max_lag_bytes)
    if not node.reachable:
        own = [("target_down", f"it {DENIES_ACCESS}{node.error}")]
    priority = node.replication.priority if node.replication is not None and node.replication.priority >= 0 else 1
    return Eligibility(
        address=node.address,
        current_priority=priority,
        run_id=node.run_id,
        lag_bytes=lag_bytes,
        sentinel_reasons=(),
        own_reasons=tuple(own),
        electable=priority != 0,
        hidden=True,
    )


def _assess(snapshot: Snapshot, address: Address, max_lag_bytes: int) -> Eligibility:
    entries = snapshot.rows(address)
    node = snapshot.node(address)
    reasons = [
        sentinel_reasons(view.address, entry, view.master.link_down_limit_ms) for view, entry in entries if view.master
    ]
    by_sentinel: dict[str, str] = {}
    for code, text in (reason for of_one in reasons for reason in of_one):
        by_sentinel.setdefault(code, text)
    if all(_is_stale_while_down(view.master, entry) for view, entry in entries):
        text = (
            f"the Sentinels last read its INFO over {SENTINEL_INFO_MAX_AGE_WHILE_DOWN_MS} ms ago, which is too old for"
            " a promotion while they see the master down"
        )
        by_sentinel.setdefault("target_stale", text)
    own, lag_bytes = _own_reasons(snapshot, node, max_lag_bytes)
    if any(code == "target_link_down" for code, _text in own):
        # The node knows the cause, and Sentinel only the duration.
        by_sentinel.pop("target_link_down", None)
    if is_cordoned(snapshot, address):
        own.insert(0, (CORDONED, "it is cordoned"))
    priority = node.replication.priority if node and node.replication and node.replication.priority >= 0 else None
    if priority and "target_never_promoted" in by_sentinel:
        by_sentinel["target_never_promoted"] = "a Sentinel still shows its earlier replica-priority 0"
    return Eligibility(
        address=address,
        current_priority=entries[0][1].priority if priority is None else priority,
        run_id=entries[0][1].run_id,
        lag_bytes=lag_bytes,
        sentinel_reasons=tuple(by_sentinel.items()),
        own_reasons=tuple((code, text) for code, text in own if code not in by_sentinel),
        electable=not all(reasons),
    )


def _is_stale_while_down(master: MasterEntry | None, entry: ReplicaEntry) -> bool:
    """Return whether a Sentinel sees the master down, and its INFO of this replica is too old for a promotion.

    SENTINEL FAILOVER then fails with NOGOODSLAVE. This ends as soon as a quorum sees the master down, because Sentinel
    then polls the replicas every second.
    """
    if master is None or "s_down" not in master.flags or master.objectively_down:
        return False
    return entry.info_age_ms > SENTINEL_INFO_MAX_AGE_WHILE_DOWN_MS


def sentinel_reasons(sentinel: Address, entry: ReplicaEntry, link_down_limit_ms: int) -> list[tuple[str, str]]:
    """Return the (code, text) reasons why this Sentinel would not promote a replica (``sentinelSelectSlave``).

    ``entry`` is the replica's row in ``SENTINEL REPLICAS``. ``link_down_limit_ms`` is the longest downtime of the
    replication link that Sentinel tolerates.
    """
    reasons = []
    if entry.down:
        reasons.append(("target_down", f"Sentinel {sentinel} sees it down ({','.join(sorted(entry.flags))})"))
    elif entry.last_ok_ping_ms > SENTINEL_PING_MAX_AGE_MS:
        reasons.append(
            ("target_down", f"it has given Sentinel {sentinel} no valid reply for {entry.last_ok_ping_ms} ms")
        )
    if entry.priority == 0:
        reasons.append(("target_never_promoted", "its replica-priority is 0: it is never promoted"))
    if not entry.down and entry.info_age_ms > SENTINEL_INFO_MAX_AGE_MS:
        reasons.append(("target_stale", f"Sentinel {sentinel} {last_info(entry.info_age_ms)}"))
    if entry.link_down_ms > link_down_limit_ms:
        since = "since it started" if entry.link_down_ms >= NEVER_LINKED_MS else f"for {entry.link_down_ms} ms"
        reasons.append(("target_link_down", f"its link to the master has been down {since}"))
    return reasons


def _own_reasons(snapshot: Snapshot, node: NodeView | None, max_lag_bytes: int) -> tuple[list[tuple[str, str]], int]:
    if node is None or not node.reachable or node.replication is None:
        # Only the fenced strategy needs to ask the node, and it has a check for that.
        return [], -1
    replication = node.replication
    reasons = []
    if replication.priority == 0:
        reasons.append(("target_never_promoted", "its replica-priority is 0: it is never promoted"))
    state = node_state(snapshot, node.address, max_lag_bytes)
    master = snapshot.node(snapshot.master_address)
    # Without a working master every link is down. That says nothing about the replica.
    is_orphan = master is not None and (not master.is_master or is_loading(master))
    if state.condition in _CODES and not (is_orphan and state.condition in WITHOUT_LINK):
        reasons.append((_CODES[state.condition], f"it {state.cause}"))
    if not replication.is_master:
        reasons += _size_reasons(node, master) + _refusal_reasons(node, master)
    return reasons, -1 if state.lag_bytes is None else state.lag_bytes


def _maxmemory(node: NodeView) -> int:
    """Return a node's limit in bytes, or 0. ``INFO`` shows it also to a user who may not send ``CONFIG GET``."""
    shown = node.info.get("maxmemory", "")
    return node.number("maxmemory") or (int(shown) if shown.isdecimal() else 0)


def own_memory_bytes(node: NodeView) -> int:
    """Return the memory that counts against a node's ``maxmemory``, without the buffers of its present clients."""
    used, *others = (
        node.info.get(field, "") for field in ("used_memory", "mem_not_counted_for_evict", "mem_clients_normal")
    )
    return int(used) - sum(int(size) for size in others if size.isdecimal()) if used.isdecimal() else 0


def outgrows_its_limit(replica: NodeView, master: NodeView) -> bool:
    """Return whether the master's data fit into a replica's ``maxmemory``, but the replica's own copy of them does not.

    The same keys can need much more memory with other encodings, or in another version.
    """
    limit, masters_limit, on_master = _maxmemory(replica), _maxmemory(master), own_memory_bytes(master)
    # After a full resync, a replica may still be freeing its former data.
    if not limit or _size_reasons(replica, master) or replica.info.get("lazyfree_pending_objects", "0") != "0":
        return False
    is_full = bool(masters_limit) and on_master > NEARLY_FULL * masters_limit
    return own_memory_bytes(replica) > (FULL_CACHE_MARGIN * max(limit, on_master) if is_full else limit)


def _size_reasons(node: NodeView, master: NodeView | None) -> list[tuple[str, str]]:
    """Return a (code, text) reason if the master's data exceeds the replica's ``maxmemory``.

    Replication does not reveal this, because a replica ignores ``maxmemory`` until it is promoted.
    """
    limit, used = _maxmemory(node), master.info.get("used_memory", "") if master is not None else ""
    if not limit or master is None or not used.isdigit():
        return []
    # A full cache uses a little more than its own limit, because the buffers of its replicas do not count.
    needed = min(int(used), _maxmemory(master) or int(used))
    if limit >= needed:
        return []
    return [
        (
            "target_too_small",
            f"its maxmemory is {limit} bytes, and the master uses {used}: once promoted, it could evict keys or refuse"
            " writes",
        )
    ]


def _refusal_reasons(node: NodeView, master: NodeView | None) -> list[tuple[str, str]]:
    """Return the (code, text) reasons why a replica that replicates normally would refuse writes once promoted."""
    if master is None or not master.reachable:
        return []  # Such a master is better than none.
    found = [why] if (why := why_cannot_save(node)) else []
    limit, used = _maxmemory(node), master.info.get("used_memory", "")
    if limit and used.isdigit() and int(used) > NEARLY_FULL * limit and evicts_less(node, master):
        found.append(
            "its maxmemory-policy is noeviction, and the master's data exceed or nearly fill this replica's maxmemory"
        )
    return [(REFUSES_WRITES, f"as a master it could refuse writes: {text}") for text in found]


def evicts_less(node: NodeView, master: NodeView) -> bool:
    """Return whether the replica ``node`` has ``maxmemory-policy noeviction``, while ``master`` evicts keys."""
    ours, masters = (server.info.get("maxmemory_policy", NO_EVICTION) for server in (node, master))
    return ours == NO_EVICTION != masters


def skipped_writes(node: NodeView | None) -> str:
    """Say how many replicated commands have failed on a replica. Return an empty string if none has.

    The replica skips such a command but still advances its offset, so the offset hides the missing write. From Redis
    6.0 on, ``INFO`` counts these errors since the start of the process or the last ``CONFIG RESETSTAT``.
    """
    number = node.info.get("unexpected_error_replies", "0") if node is not None else "0"
    return "" if number == "0" else f"it could not run commands of its master ({number} so far), and skipped them"


def last_info(age_ms: int) -> str:
    """Say when a Sentinel last read a replica's INFO, as the rest of a sentence that begins "Sentinel X"."""
    return "has never read its INFO" if age_ms >= NEVER_MS else f"last read its INFO {age_ms} ms ago"
