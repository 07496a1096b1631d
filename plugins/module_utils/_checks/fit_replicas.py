# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that each replica is eligible for promotion, and that enough of them are.

This adds the results of the probes to the rules of a switchover in ``_state/eligibility.py``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.finding import CRITICAL, WARNING, Check, Status, critical, finding, ok
from .._model.identity import own_nodes
from .._model.replies import NEVER_MS, Replication
from .._model.snapshot import NodeView, Snapshot, cannot_load, once_per_snapshot
from .._model.strategy import Strategy
from .._model.wording import counted, joined, joined_by_fault
from .._state.access import node_check
from .._state.eligibility import Eligibility, assess_replicas, evicts_less, last_info, reason_remedy, skipped_writes
from .._state.node_state import WITHOUT_LINK, node_state
from .context import CheckContext, once_per_context
from .replicas import check_replicas_exist, how_to_resolve, replica_entries
from .spec import CheckSpec

RECONNECT_S = 2.0
"""How long Sentinel takes to repoint one batch of ``parallel-syncs`` replicas to the new master."""

_HEALTH_REMEDIES = {
    "target_silent": "Check the network between the replica and the master, and the master's load.",
    "target_paused": "Send the replica CLIENT UNPAUSE, or wait for the pause to end. Until then it applies no writes.",
    "less_memory": "Set the replica's maxmemory to the master's.",
    "no_eviction": "Give the replica the maxmemory-policy of the master.",
    "older_version": (
        "Upgrade the replica to the master's version: an older replica may not understand all that its master sends."
    ),
    "newer_version": (
        "This is normal during an upgrade. Upgrade the older nodes soon: there is no failback from a newer version."
    ),
    "other_product": (
        "Redis and Valkey have diverged, so the replica may not understand all that its master sends. Finish the"
        " migration soon, or run one product on all nodes."
    ),
    "incomplete": (
        "Look for the errors in the replica's log. Fix the cause, such as a module or command that only the master"
        " has, or an older version. Then force a full sync: stop the replica, remove its data files, start it as a"
        " replica."
    ),
    "writable": "CONFIG SET replica-read-only yes on the replica, and check that no client wrote to it.",
    "unannounced": "CONFIG SET replica-announced yes on the replica, or set its replica-priority to 0.",
    "full_resync": (
        "Raise repl-backlog-size on every node; a full synchronization loses nothing, but takes time and memory."
    ),
}

_FAULTS_OF_ANY_REPLICA = ("older_version", "other_product", "incomplete")
_SYMPTOMS_OF_UNLISTED = ("target_stale", "target_down", "node_unreachable")
_NOT_QUERIED = ("node_auth", "node_tls", "node_not_permitted", "node_clients", "node_unreachable")


@CheckSpec(
    "fit_replicas",
    "At least `min_fit_replicas` are eligible for promotion.",
    before=230,
    codes=("no_suitable_replica", "no_replica"),
    may_recover=True,
    disturbed_by_failover=True,
)
def check_fit_replicas(context: CheckContext) -> list[Check]:
    if nobody := critical(check_replicas_exist(context.snapshot)):
        return nobody
    replicas = assess(context)
    ineligible = sorted(
        (replica for replica in replicas if not replica.eligible), key=lambda replica: str(replica.address)
    )
    eligible, wanted = len(replicas) - len(ineligible), context.thresholds.min_fit_replicas
    count = f"{eligible} of {counted(len(replicas), 'replica')} {'is' if eligible == 1 else 'are'} eligible"
    if eligible >= wanted:
        return [ok(count)]
    reasons = joined_by_fault(f"{replica.address}: {_texts(replica.reasons)}" for replica in ineligible)
    remedies = dict.fromkeys(
        _replica_remedy(context, replica.address, code) for replica in ineligible for code, _text in replica.reasons
    )
    detail = f"{count}, {wanted} {'is' if wanted == 1 else 'are'} required" + (f" ({reasons})" if reasons else "")
    if (
        reasons
        and not eligible
        and all(code in _NOT_QUERIED for replica in replicas for code, _text in replica.reasons)
    ):
        detail = f"no replica could be checked ({reasons})"
    remedy = Remedy(*remedies) or "Attach more replicas, or lower min_fit_replicas."
    return [finding(CRITICAL, detail, remedy).about(*(replica.address for replica in ineligible))]


@CheckSpec(
    "replica",
    "The replica is eligible for promotion: it is reachable, listed by Sentinel, and replicating directly from the "
    "master within `max_lag_bytes`, `max_info_age` and `max_link_silence`. It is not on hold, cordoned, loading, "
    "resyncing or paused, and it could hold the data and accept writes. An eligible replica still gets a warning if "
    "it is writable, has skipped commands, runs another major.minor version, has less `maxmemory`, differs in "
    "`noeviction`, or has too small a backlog. Priority 0 makes it ineligible without a warning.",
    before=240,
    statuses=(WARNING,),
    may_recover=True,
)
def check_each_replica(context: CheckContext) -> list[Check]:
    if critical(check_replicas_exist(context.snapshot)):
        return []
    reported = {server for check in context.earlier if check.name == "fit_replicas" for server in check.servers}
    checks = (replica.as_check(context).about(replica.address) for replica in assess(context))
    return [
        replace(check, caused_by="fit_replicas") if check.status == WARNING and check.servers[0] in reported else check
        for check in checks
    ]


@dataclass(frozen=True)
class ReplicaHealth:
    """One replica: why it could not be promoted, and what would be worse after its promotion.

    Attributes:
        eligibility: How the failover itself assesses it.
        reasons: Why it is not eligible, as (code, text).
        reservations: Drawbacks that do not make it ineligible, as (code, text).
        info_age_ms: The age of the oldest INFO that a Sentinel has of it.
    """

    eligibility: Eligibility
    reasons: tuple[tuple[str, str], ...]
    reservations: tuple[tuple[str, str], ...]
    info_age_ms: int

    @property
    def address(self) -> Address:
        return self.eligibility.address

    @property
    def eligible(self) -> bool:
        return not self.reasons

    def as_check(self, context: CheckContext) -> Check:
        state = node_state(context.snapshot, self.address, context.thresholds.max_lag_bytes)
        codes = {code for code, _text in self.reasons} - ({"node_unreachable"} if state.in_sync else set())
        if codes == {"target_never_promoted"}:
            # Priority 0 is deliberate, so ignore drawbacks that would only matter after a promotion.
            faults = [reservation for reservation in self.reservations if reservation[0] in _FAULTS_OF_ANY_REPLICA]
            sync = "has no link to the master" if state.condition in WITHOUT_LINK else "is in sync"
            text = f"replica {self.address} {sync}, and has replica-priority 0, so it is never promoted"
            return self._check(context, WARNING, f"{text}; {_texts(faults)}", faults) if faults else ok(text)
        if self.reasons:
            reasons = self.reasons + self.reservations
            return self._check(context, WARNING, f"replica {self.address} is not eligible: {_texts(reasons)}", reasons)
        if self.reservations:
            return self._check(
                context,
                WARNING,
                f"replica {self.address} is eligible, but: {_texts(self.reservations)}",
                self.reservations,
            )
        lag = "lag not known" if self.eligibility.lag_bytes < 0 else f"{self.eligibility.lag_bytes} bytes behind"
        link = "link down" if state.condition in WITHOUT_LINK else "link up"
        facts = (
            f"{link}, {lag}, priority {self.eligibility.priority}, seen by Sentinel {self.info_age_ms} ms ago or less"
        )
        return ok(f"replica {self.address} is eligible: {facts}")

    def _check(self, context: CheckContext, status: Status, detail: str, reasons: Sequence[tuple[str, str]]) -> Check:
        remedies = dict.fromkeys(_replica_remedy(context, self.address, code) for code, _text in reasons)
        return finding(status, detail, Remedy(*remedies))


def _texts(reasons: Iterable[tuple[str, str]]) -> str:
    return "; ".join(text for _code, text in reasons)


def _replica_remedy(context: CheckContext, address: Address, code: str) -> str:
    if code in _SYMPTOMS_OF_UNLISTED and (remedy := how_to_resolve(context.snapshot, [address])):
        return remedy
    if code.startswith("node_") and code != "node_held":
        return node_check(context.snapshot, context.snapshot.node(address) or NodeView(address)).remedy
    return _HEALTH_REMEDIES.get(code) or reason_remedy(
        context.snapshot, address, code, context.thresholds.max_lag_bytes
    )


@once_per_context
def assess(context: CheckContext) -> list[ReplicaHealth]:
    """Return the eligibility of every replica, together with any drawbacks of promoting it."""
    return [
        _assess(context, eligibility)
        for eligibility in assess_replicas(context.snapshot, context.thresholds.max_lag_bytes)
    ]


def _assess(context: CheckContext, eligibility: Eligibility) -> ReplicaHealth:
    node = context.snapshot.node(eligibility.address)
    rows = replica_entries(context.snapshot).get(context.snapshot.identity(eligibility.address), {})
    age_ms = max((entry.info_age_ms for entry in rows.values()), default=NEVER_MS)
    reasons = list(eligibility.reasons)
    codes = {code for code, _text in reasons}
    if age_ms > context.thresholds.max_info_age_s * 1000 and not codes & {"target_stale", "target_down"}:
        oldest = (f"Sentinel {at} {last_info(age_ms)}" for at, entry in rows.items() if entry.info_age_ms == age_ms)
        reasons.append(("target_stale", next(oldest, "no Sentinel reports having read its INFO")))
    reservations: list[tuple[str, str]] = []
    if any(not entry.announced for entry in rows.values()):
        reservations.append(("unannounced", "it has replica-announced no: Sentinel hides it from applications"))
    if node is None or not node.reachable:
        code = node.error_code if node else "unreachable"
        # Whoever chooses that strategy leaves the nodes to Sentinel.
        found = reservations if context.thresholds.strategy == Strategy.COORDINATED else reasons
        found.append((f"node_{code}", f"it {node_state(context.snapshot, eligibility.address).cause}"))
    else:
        reasons += _probed_reasons(context, node)
        reservations += _reservations(context, node)
    return ReplicaHealth(eligibility, tuple(reasons), tuple(reservations), age_ms)


def _probed_reasons(context: CheckContext, node: NodeView) -> list[tuple[str, str]]:
    reasons = []
    held = context.probes.held.get(node.address)
    if held:
        reasons.append(("target_paused", f"writes are paused on it: {held}"))
    silence_s = int(node.info.get("master_last_io_seconds_ago", "-1"))
    # A master that an interrupted run has demoted sends no pings, though the links stay up until repl-timeout.
    is_demoted = context.master is not None and not context.master.is_master
    if silence_s > context.thresholds.max_link_silence_s and not is_demoted:
        reasons.append(("target_silent", f"it has heard nothing from the master for {silence_s} s"))
    return reasons


def _reservations(context: CheckContext, node: NodeView) -> list[tuple[str, str]]:
    """Return a code and a text for each drawback of promoting this replica."""
    master, replication = context.master, node.replication
    reservations = []
    if replication is not None and not replication.is_master and not replication.read_only:
        reservations.append(("writable", "it has replica-read-only no: it may have data that the master lacks"))
    if skipped := skipped_writes(node):
        reservations.append(("incomplete", f"{skipped}: it may lack writes"))
    if master is None:
        return reservations
    if not node.same_series(master):
        reservations.append(_other_version(node, master))
    limit, masters_limit = node.number("maxmemory"), master.number("maxmemory")
    if limit and masters_limit is not None and (masters_limit == 0 or limit < masters_limit):
        reservations.append(
            ("less_memory", f"its maxmemory is {limit} bytes, the master's is {masters_limit or 'not limited'}")
        )
    if limit and evicts_less(node, master):
        policy = master.info["maxmemory_policy"]
        reservations.append(("no_eviction", f"its maxmemory-policy is noeviction, the master's is {policy}"))
    reservations += _backlog_reservations(context, node, master)
    return reservations


def _other_version(node: NodeView, master: NodeView) -> tuple[str, str]:
    text = f"it runs {node.product} {node.dotted_version}, the master {master.product} {master.dotted_version}"
    if node.older_than(master):
        return "older_version" if node.product == master.product else "other_product", text
    one_way = ", which cannot load this replica's data in a full resync" if cannot_load(master, node) else ""
    return "newer_version", text + one_way


@once_per_snapshot
def _answering(snapshot: Snapshot) -> tuple[tuple[NodeView, ...], int]:
    """Return the reachable nodes of this deployment, and the lowest offset that a replica among them has applied."""
    nodes = tuple(node for node in own_nodes(snapshot) if node.reachable)
    return nodes, min(
        (node.replication.applied_offset for node in nodes if node.replication and not node.is_master), default=0
    )


def _backlog_reservations(context: CheckContext, node: NodeView, master: NodeView) -> list[tuple[str, str]]:
    """Return (code, text) warnings if promoting this replica may force the others into a full resync."""
    replication = node.replication
    if replication is None or replication.is_master or not replication.link_up:
        return []
    if not replication.backlog_active:
        return [("full_resync", "it keeps no backlog: the others would need a full synchronization with it")]
    reservations = []
    if too_old := _behind_the_backlog(context.snapshot, node, replication):
        text = (
            f"its backlog begins at offset {replication.backlog_first_offset}, so {joined(too_old)} may need a"
            " full synchronization to follow it"
        )
        reservations.append(("full_resync", text))
    needed = _bytes_written_while_reconnecting(context)
    if replication.backlog_size and needed > replication.backlog_size:
        rate = context.probes.write_rate_bytes_s
        text = (
            f"its backlog holds {replication.backlog_size} bytes, and {needed} bytes may be written before all"
            f" replicas have reconnected after a switchover ({rate:.0f} bytes/s now)"
        )
        reservations.append(("full_resync", text))
    return reservations


def _behind_the_backlog(snapshot: Snapshot, node: NodeView, replication: Replication) -> list[Address]:
    """Return the other linked replicas that need older data than the backlog of ``node`` holds."""
    nodes, lowest_offset = _answering(snapshot)
    if lowest_offset + 1 >= replication.backlog_first_offset:
        return []
    behind = []
    for other in nodes:
        link = other.replication
        if link is None or other is node or other.is_master:
            continue
        follows_same_stream = link.link_up and link.replid == replication.replid
        if follows_same_stream and link.applied_offset + 1 < replication.backlog_first_offset:
            behind.append(other.address)
    return behind


def _bytes_written_while_reconnecting(context: CheckContext) -> int:
    """Estimate how many bytes clients write to a new master until all other replicas have reconnected."""
    nodes, _lowest_offset = _answering(context.snapshot)
    # The old master and the new master do not count.
    followers = len(nodes) - 2
    parallel_syncs = [view.master.parallel_syncs for view in context.snapshot.monitoring_sentinels if view.master]
    at_once = max(1, min(parallel_syncs, default=1))
    batches = math.ceil(followers / at_once)
    rate = context.probes.write_rate_bytes_s or 0
    return int(rate * RECONNECT_S * (1 + batches))
