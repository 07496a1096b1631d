# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether the Sentinels answer, agree, see the master and know each other.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from difflib import SequenceMatcher

from .._model.abridged import abridged
from .._model.address import Address
from .._model.errors import ErrorKind
from .._model.finding import OK, WARNING, Check, critical, finding, ok, refusal
from .._model.identity import equal_ids, is_name
from .._model.replies import PeerEntry
from .._model.snapshot import SentinelView, Snapshot, is_loopback
from .._model.wording import counted, joined, joined_by_fault, with_verb
from .._state.access import (
    ANNOUNCE_SENTINEL,
    DEAD_MASTER,
    FORGET,
    FORGET_REPLACED,
    REACH_IT,
    STALLED_SENTINEL,
    access_check,
)
from .._state.next_commands import how_to_repoint
from .._state.node_state import CALLED_DOWN, DEAD_AFTER_MS, is_heard_since
from .context import CheckContext
from .name_resolution import missed_peers, resolve_first
from .spec import CheckSpec, Required

HELLO_MAX_AGE_MS = 10_000
"""How old the last hello of a Sentinel may be. Each Sentinel publishes one every 2 s on the nodes."""

MAX_NAMES_SHOWN = 10

DOWN_FLAGS = frozenset({"s_down", "o_down", "disconnected"})

_LET_THEM_MEET = (
    "They find each other through the nodes in seconds. If they do not: fix the network between both Sentinels and the"
    " nodes, and check that their auth-user may PUBLISH and SUBSCRIBE there."
)


@CheckSpec(
    "sentinels_reachable",
    "Every known Sentinel is reachable. Critical if fewer than `min_sentinels` are (default: all). Before Redis 7.0, "
    "a Sentinel that restarted with a new id still counts as missing under its old one. An unreachable address in "
    "`sentinels` that no Sentinel knows is only a warning, provided that most addresses answer.",
    before=10,
    after=10,
)
def _check_reachable(context: CheckContext) -> list[Check]:
    return check_sentinels_reachable(context.snapshot, context.thresholds.min_sentinels)


def check_sentinels_reachable(snapshot: Snapshot, min_sentinels: int | None) -> list[Check]:
    """Check that at least ``min_sentinels`` Sentinels are reachable. ``None`` requires all known Sentinels."""
    found, unlisted = _check_enough_reachable(snapshot, min_sentinels), check_unlisted_sentinels(snapshot)
    return [*(check for check in found if check.status != OK), *unlisted] or found


def check_unlisted_sentinels(snapshot: Snapshot) -> list[Check]:
    """Warn about each address in the ``sentinels`` option that is unreachable and that no Sentinel knows."""
    return [
        finding(
            WARNING,
            f"the option sentinels names {view.address}, which does not answer ({view.error}) and which no reachable"
            f" Sentinel lists for {snapshot.master_name}",
            "If it is gone for good, remove it from sentinels.",
        )
        for view in snapshot.unlisted_sentinels
    ]


def _check_enough_reachable(snapshot: Snapshot, min_sentinels: int | None) -> list[Check]:
    missing = [view for view in snapshot.sentinels if not view.reachable]
    answering = len(snapshot.reachable_sentinels)
    wanted = sentinels_wanted(snapshot, min_sentinels)
    if not missing and answering >= wanted:
        return [ok(f"all {answering} Sentinels answer")]
    reasons = [_why_missing(view) for view in missing]
    if answering == 0:
        return reasons
    if answering >= wanted:
        return [finding(WARNING, reason.detail, reason.remedy) for reason in reasons]
    known = len(snapshot.sentinels)
    if wanted > known:
        return [
            refusal(
                "sentinels_missing",
                f"min_sentinels is {wanted}, and only {known} Sentinels are known",
                f"Set min_sentinels to {known} or less. If there should be more, check that they run and monitor this "
                "master.",
            )
        ]
    if missing and all(view.error_code != "unreachable" or view.replaced for view in missing):
        return reasons
    faults = joined_by_fault(reason.detail for reason in reasons)
    detail = f"{answering} of the {known} known Sentinels answer, {wanted} are required; {faults}"
    remedy = _remedy_for_missing(snapshot, missing)
    if _is_any_only_heard(snapshot, missing):
        remedy += f" {ANNOUNCE_SENTINEL}"
    return [refusal("sentinels_missing", detail, remedy)]


def _is_any_only_heard(snapshot: Snapshot, missing: list[SentinelView]) -> bool:
    """Return whether one of these Sentinels still sends hellos, although another cannot reach it at that address."""
    rows = (row for view in snapshot.monitoring_sentinels for row in view.peers if row.down)
    return any(
        snapshot.same(row.address, sentinel.address) and is_heard_since(snapshot, row.address, row.last_ok_ping_ms)
        for row in rows
        for sentinel in missing
    )


def _remedy_for_missing(snapshot: Snapshot, missing: list[SentinelView]) -> str:
    stalled = [view for view in missing if view.error_kind == ErrorKind.NO_REPLY]
    answering = len(snapshot.reachable_sentinels)
    # Without a majority, the next run would only be refused for another reason.
    accept = f" To accept that fewer answer, set min_sentinels={answering}." if answering > len(missing) else ""
    if stalled == missing:
        return STALLED_SENTINEL + accept
    peers = (row for view in snapshot.monitoring_sentinels for row in view.peers)
    rows = [row for row in peers if not row.down and row.last_ok_ping_ms < DEAD_AFTER_MS]
    if all(any(snapshot.same(row.address, sentinel.address) for row in rows) for sentinel in missing):
        return REACH_IT + accept
    return (f"{STALLED_SENTINEL} " if stalled else "") + (
        f"Start {'each' if missing[1:] else 'it'}, or check its bind and firewall.{accept}"
        f" If it is gone for good, {FORGET}."
    )


def sentinels_wanted(snapshot: Snapshot, min_sentinels: int | None) -> int:
    """Return how many Sentinels must answer: ``min_sentinels``, or all that are known, if it is ``None``."""
    return len(snapshot.sentinels) if min_sentinels is None else min_sentinels


def _why_missing(view: SentinelView) -> Check:
    if not view.replaced:
        return access_check(view)
    return refusal(
        "sentinels_missing",
        f"a Sentinel on {view.address.host} came back with another run id, and the others still count the old one "
        "(they list it with port 0)",
        f"{FORGET_REPLACED} Until then, set min_sentinels to the number of running Sentinels.",
    )


@CheckSpec(
    "sentinels_agree",
    "All Sentinels report one master with one configuration epoch.",
    before=20,
    after=20,
    codes=("master_unknown", "sentinels_disagree"),
    required=Required.ALWAYS,
    may_recover=True,
    disturbed_by_failover=True,
).of_snapshot
def _check_known_and_agreed(snapshot: Snapshot) -> list[Check]:
    epochs = {view.master.config_epoch for view in snapshot.monitoring_sentinels if view.master}
    return critical([*check_master_known(snapshot), *check_sentinels_agree(snapshot)]) or [
        ok(f"all Sentinels that answer report {snapshot.master_address}, configuration epoch {joined(sorted(epochs))}")
    ]


def check_master_known(snapshot: Snapshot) -> list[Check]:
    """Check that every reachable Sentinel monitors a master of this name."""
    not_monitoring = [view.address for view in snapshot.reachable_sentinels if view.master is None]
    if not not_monitoring:
        return [ok(f"every reachable Sentinel knows {snapshot.master_name}")]
    if not snapshot.monitoring_sentinels:
        return [
            refusal(
                "master_unknown",
                f"no master named {snapshot.master_name!r} at Sentinel {joined(not_monitoring)}",
                f"{_names_to_use(snapshot)}, or set the option sentinels to those that monitor this master.",
            )
        ]
    return [
        refusal(
            "sentinels_disagree",
            f"{with_verb(not_monitoring, 'knows', 'know', 'Sentinel')}"
            f" no master named {snapshot.master_name!r}, the others do",
            "Add the master there (SENTINEL MONITOR). Or leave that Sentinel out of the option sentinels, and run"
            " redis_ha.sentinel.forget for it if the others still list it. If separate"
            " sets of Sentinels monitor the masters of one host, drain that host once with each set"
            " (docs/guides/deployments.md#several-masters).",
        )
    ]


def _names_to_use(snapshot: Snapshot) -> str:
    """Suggest the master names that the Sentinels know, beginning with the one most like the requested name."""
    names = sorted({name for view in snapshot.reachable_sentinels for name in view.known_names})
    if not names:
        return "Use a name that `redis_ha.sentinel.topology_info` lists"
    names.sort(key=lambda name: -SequenceMatcher(None, name.lower(), snapshot.master_name.lower()).ratio())
    return f"Use a name that exists ({abridged(map(repr, names), MAX_NAMES_SHOWN)})"


def check_sentinels_agree(snapshot: Snapshot) -> list[Check]:
    """Check that all Sentinels report the same master and configuration epoch."""
    views = snapshot.monitoring_sentinels
    opinions = {
        (snapshot.identity(view.current) if view.current else None, view.master.config_epoch)
        for view in views
        if view.master
    }
    # The run has found that server by itself. But after a switchover, that Sentinel would list it twice.
    strays = {master for view in views if (master := view.current) in snapshot.remote_loopbacks and master is not None}
    if len(opinions) <= 1 and all(snapshot.address_to_send(stray) == stray for stray in strays):
        return [ok(f"all Sentinels that answer report {snapshot.master_address}")]
    text = "; ".join(
        f"{view.address} reports {view.current} with epoch {view.master.config_epoch}" for view in views if view.master
    )
    return [refusal("sentinels_disagree", f"the Sentinels disagree: {text}", _why_they_disagree(snapshot, opinions))]


def unresolved(master_name: str, master: Address) -> str:
    """Return the explanation and remedy for a Sentinel that cannot resolve the new master's host name."""
    return (
        f"its host probably cannot resolve {master.host}, or the host name of the Sentinel that announced the new"
        " master. The Sentinel does not correct this by itself, even once the name resolves. Make the name resolve"
        f" for this Sentinel, then {how_to_repoint(master_name, master)}"
    )


def _unresolved_master(snapshot: Snapshot) -> Address | None:
    """Return the master if the Sentinels seem to disagree because some cannot resolve its name, otherwise ``None``.

    Those Sentinels keep reporting a node that is now its replica.
    """
    named = [view.current for view in snapshot.monitoring_sentinels if view.current is not None]
    masters = {address for address in named if (node := snapshot.node(address)) is not None and node.is_master}
    if len(masters) != 1:
        return None
    (master,) = masters
    others = [snapshot.node(address) for address in named if not snapshot.same(address, master)]
    follow = all(
        node is not None and node.role is not None and snapshot.same(node.role.master, master) for node in others
    )
    return master if is_name(master) and follow else None


def _why_they_disagree(snapshot: Snapshot, opinions: set[tuple[Address | None, int]]) -> str:
    entries = [view.master for view in snapshot.monitoring_sentinels if view.master]
    ids = {entry.run_id for entry in entries}
    if len(opinions) == 1 or (len(ids) == 1 and "" not in ids and len({address for address, _epoch in opinions}) > 1):
        reported = [entry.address for entry in entries]
        best = snapshot.address_to_send(
            max(reported, key=lambda address: (not is_loopback(address.host), reported.count(address)))
        )
        return (
            "These are several addresses of one server (one run id). For each Sentinel that does not report"
            f" {best}, one at a time: {how_to_repoint(snapshot.master_name, snapshot.for_other_hosts(best))}. If it"
            f" cannot reach that address, map its own to {best} in address_map instead."
        )
    if len({epoch for _address, epoch in opinions}) == 1:
        if (master := _unresolved_master(snapshot)) is not None:
            return (
                f"{master} is the master. If a Sentinel reports another one, check first whether a start script has "
                f"put that address back into its file. If not, {unresolved(snapshot.master_name, master)}."
            )
        return (
            "Sentinels that disagree within one epoch never converge: perhaps they were set up with different"
            " masters, or two failovers began at once. Find out, with topology_info, which of these nodes is the"
            " master. Stop every Sentinel that reports another node. In the file of each, put the master's address into"
            f" the `sentinel monitor` line of {snapshot.master_name}, and delete that master's `sentinel known-replica`"
            " lines. Only then start them."
        )
    return (
        "Wait ten seconds and check again with topology_info: Sentinels normally learn of a failover within seconds. If"
        " they still disagree, one Sentinel may be cut off from the others: check its network first."
    )


@CheckSpec(
    "master_seen",
    "No Sentinel sees the master down.",
    before=30,
    after=30,
    codes=("master_seen",),
    required=Required.FOR_NO_LOSS,
    may_recover=True,
    disturbed_by_failover=True,
).of_snapshot
def check_master_seen(snapshot: Snapshot) -> list[Check]:
    views = snapshot.monitoring_sentinels
    seeing_sdown = [view for view in views if view.master and view.master.flags & CALLED_DOWN]
    if not seeing_sdown:
        return [ok("no Sentinel reports that the master is down")]
    text = "; ".join(
        f"Sentinel {view.address} sees the master {view.master.address} as "
        f"{joined(sorted(view.master.flags & DOWN_FLAGS))}"
        for view in seeing_sdown
        if view.master
    )
    if len(seeing_sdown) == len(views):
        remedy = f"If the master runs, check that it answers PING, and that the Sentinels can reach it. {DEAD_MASTER}"
    else:
        remedy = (
            "At least one Sentinel does not see the master down. If that persists, check each named Sentinel's"
            " network, and its auth-user and auth-pass (SENTINEL SET)."
        )
    return [refusal("master_seen", text, remedy)]


@CheckSpec(
    "sentinel_settings",
    "Quorum, `down-after-milliseconds`, `failover-timeout` and `parallel-syncs` are the same everywhere.",
    before=40,
    statuses=(WARNING,),
)
def check_sentinel_settings(context: CheckContext) -> list[Check]:
    differing = []
    for label, field_name in (
        ("quorum", "quorum"),
        ("down-after-milliseconds", "down_after_ms"),
        ("failover-timeout", "failover_timeout_ms"),
        ("parallel-syncs", "parallel_syncs"),
    ):
        values = {view.address: getattr(view.master, field_name) for view in context.snapshot.monitoring_sentinels}
        if len(set(values.values())) > 1:
            differing.append(f"{label} is " + joined(f"{value} at {address}" for address, value in values.items()))
    if not differing:
        return [ok("the compared Sentinels have the same quorum, timeouts and parallel-syncs")]
    return [
        finding(
            WARNING,
            "the Sentinels are configured differently: " + "; ".join(differing),
            f"Send SENTINEL SET {context.snapshot.master_name} OPTION VALUE to those that differ. Sentinels do not"
            " share their settings.",
        )
    ]


@CheckSpec(
    "known_sentinels",
    "The running Sentinels know and reach each other, and have exchanged hello messages in the last 10 s. Warns about "
    "a dead Sentinel, because it still raises the number of votes needed for a majority.",
    before=60,
    after=60,
    codes=("sentinels_apart",),
    required=Required.FOR_NO_LOSS,
    may_recover=True,
    disturbed_by_failover=True,
).of_snapshot
def check_known_sentinels(snapshot: Snapshot) -> list[Check]:
    checks = [*critical(check_sentinels_meet(snapshot)), *_dead_peers(snapshot)]
    known = len(snapshot.monitoring_sentinels)
    return checks or [ok(f"{counted(known, 'reachable Sentinel')}, each knows and reaches the others")]


def check_sentinels_meet(snapshot: Snapshot) -> list[Check]:
    """Check that all reachable Sentinels know and reach each other, and receive each other's hello messages."""
    checks = []
    for view in snapshot.monitoring_sentinels:
        for other in snapshot.reachable_sentinels:
            if other is view or other.master is None:
                continue
            entry = _entry_of(snapshot, view, other)
            if entry is None:
                if _is_announced(snapshot, other):
                    checks.append(
                        refusal(
                            "sentinels_apart",
                            f"Sentinel {view.address} does not know Sentinel {other.address}",
                            resolve_first([view], missed_peers(snapshot, view), _LET_THEM_MEET),
                        )
                    )
            elif entry.flags & CALLED_DOWN:
                checks.append(
                    refusal(
                        "sentinels_apart",
                        f"Sentinel {view.address} does not reach Sentinel {other.address} "
                        f"({joined(sorted(entry.flags & DOWN_FLAGS))}), although this run can reach both",
                        resolve_first([view], [entry.address], _how_to_reach_peer(snapshot, entry, other)),
                    )
                )
            elif entry.last_hello_ms > HELLO_MAX_AGE_MS:
                checks.append(
                    refusal(
                        "sentinels_apart",
                        f"Sentinel {view.address} has had no hello message from Sentinel {other.address} for"
                        f" {entry.last_hello_ms} ms",
                        f"If Sentinel {other.address} was started just now, wait some seconds. Otherwise check the"
                        " network and the logins of both (auth-user, auth-pass, sentinel-user, sentinel-pass).",
                    )
                )
    return checks or [ok("each reachable Sentinel knows and reaches the others")]


def _how_to_reach_peer(snapshot: Snapshot, entry: PeerEntry, peer: SentinelView) -> str:
    remedy = "Check the network between the two, and their passwords (sentinel-user, sentinel-pass)."
    if snapshot.same(entry.address, peer.address):
        return remedy
    return f"{peer.address} is listed as {entry.address}. {ANNOUNCE_SENTINEL} {remedy}"


def _entry_of(snapshot: Snapshot, view: SentinelView, other: SentinelView) -> PeerEntry | None:
    """Find ``other`` in the ``SENTINEL SENTINELS`` reply of ``view``. Return ``None`` if it is not listed.

    The search is by run id first and then by address, because a Redis 6.0 Sentinel does not report its own id.
    """
    for entry in view.peers:
        if entry.run_id and entry.run_id == other.run_id:
            return entry
    return next((entry for entry in view.peers if snapshot.same(entry.address, other.address)), None)


def _is_announced(snapshot: Snapshot, other: SentinelView) -> bool:
    """Return whether we can recognize this Sentinel in its peers' lists, by its run id or by a listed address."""
    return bool(other.run_id) or any(
        snapshot.same(entry.address, other.address) for view in snapshot.monitoring_sentinels for entry in view.peers
    )


def _dead_peers(snapshot: Snapshot) -> list[Check]:
    # The check ``sentinels_reachable`` names replaced and stalled Sentinels, which nobody can start.
    unreachable = {
        snapshot.identity(view.address)
        for view in snapshot.present_sentinels
        if not view.reachable and view.error_kind != ErrorKind.NO_REPLY
    }
    silent_ms: dict[Address, int] = {}
    for view in snapshot.monitoring_sentinels:
        for entry in view.peers:
            is_lost = entry.down and snapshot.identity(entry.address) in unreachable
            if is_lost and not is_heard_since(snapshot, entry.address, entry.last_ok_ping_ms):
                silent_ms[entry.address] = max(entry.last_hello_ms, silent_ms.get(entry.address, 0))
    if not silent_ms:
        return []
    known = len(snapshot.sentinels)
    lost = [
        f"{address} (at least one Sentinel has not heard from it for {ms // 1000} s)"
        for address, ms in sorted(silent_ms.items())
    ]
    text = with_verb(lost, "does not answer, and still counts", "do not answer, and still count", "Sentinel")
    return [
        finding(
            WARNING,
            f"{text} in elections: the majority is {known // 2 + 1} of {known}",
            "Start each such Sentinel, or make it reachable. If one is gone for good, let the others forget it:"
            f" {FORGET}.",
        )
    ]


@CheckSpec(
    "sentinel_ids",
    "Sentinels have unique run ids.",
    before=110,
    after=110,
    codes=("sentinel_ids",),
    required=Required.TO_MOVE,
    disturbed_by_failover=True,
).of_snapshot
def check_sentinel_ids(snapshot: Snapshot) -> list[Check]:
    """Check that no two Sentinels share a run id.

    They would count as one, and each would mistake the other for itself.
    """
    found = equal_ids(snapshot)
    if not found:
        return [ok("no two Sentinels were seen to share a run id")]
    return [
        refusal(
            "sentinel_ids",
            "; ".join(
                f"Sentinels {joined(addresses)} have the same run id ({run_id[:8]}...)"
                for run_id, addresses in found.items()
            ),
            "Most likely a sentinel.conf was copied. On all but one of these Sentinels: stop it, remove the line"
            " `sentinel myid` from its file, and start it. It then generates a new id, and the others discover it"
            " within seconds.",
        )
    ]
