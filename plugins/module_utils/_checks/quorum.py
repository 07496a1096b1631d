# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether the Sentinels have quorum and majority, and why not.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, ok, refusal
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined_by_fault
from .._state.access import FORGET_REPLACED
from .._state.node_state import CALLED_DOWN
from .name_resolution import missed_peers, resolve_first
from .spec import CheckSpec, Required

FIRST_TO_CONNECT_FROM_ANY_ADDRESS = (7, 0, 0)
"""Older Sentinels connect from the first address of their ``bind``. From 127.0.0.1 they reach no other host."""


@CheckSpec(
    "quorum",
    "Each Sentinel reaches enough others for the quorum and a majority (`SENTINEL CKQUORUM`). With several Sentinels, "
    "it warns if losing one of them would prevent a failover.",
    before=50,
    after=50,
    codes=("no_quorum",),
    required=Required.ALWAYS,
    may_recover=True,
    disturbed_by_failover=True,
).of_snapshot
def check_quorum(snapshot: Snapshot) -> list[Check]:
    bad = [view for view in snapshot.monitoring_sentinels if not view.quorum_ok]
    if not bad:
        return _check_redundancy(snapshot) or [ok("no Sentinel reports a lack of quorum or majority")]
    return [
        refusal(
            "no_quorum",
            joined_by_fault(
                f"Sentinel {sentinel.address}: {sentinel.quorum_detail}{_quorum_facts(snapshot, sentinel)}"
                for sentinel in bad
            ),
            " ".join(dict.fromkeys(_why_no_quorum(snapshot, view) for view in bad)),
        )
    ]


def _check_redundancy(snapshot: Snapshot) -> list[Check]:
    """Warn if there are several Sentinels, but losing any one of them would prevent a failover."""
    entries = [view.master for view in snapshot.monitoring_sentinels if view.master]
    count = max((1 + entry.known_peers for entry in entries), default=0)
    majority = count // 2 + 1
    if count < 2 or max(majority, min(entry.quorum for entry in entries)) < count:
        return []
    lower = f"SENTINEL SET {snapshot.master_name} quorum {majority}"
    return [
        finding(
            WARNING,
            f"a failover needs all {count} Sentinels: if one of them fails, Sentinel cannot replace a dead master",
            f"Run {lower} on every Sentinel." if majority < count else "Add a third Sentinel, on another host.",
        )
    ]


def _quorum_facts(snapshot: Snapshot, view: SentinelView) -> str:
    if _sees_master_down_alone(snapshot, view):
        return " (it sees the master down, but others do not)"
    if view.master is not None and view.master.quorum > len(snapshot.sentinels):
        return f" (the quorum is {view.master.quorum}, and there are {len(snapshot.sentinels)} Sentinels)"
    return ""


def _sees_master_down_alone(snapshot: Snapshot, view: SentinelView) -> bool:
    others = [other.master for other in snapshot.monitoring_sentinels if other is not view and other.master]
    return bool(view.master and view.master.flags & CALLED_DOWN) and any(
        not master.flags & CALLED_DOWN for master in others
    )


def _why_no_quorum(snapshot: Snapshot, view: SentinelView) -> str:
    count = len(snapshot.sentinels)
    if _sees_master_down_alone(snapshot, view):
        return (
            f"Sentinel {view.address} may be unable to reach the master or log in to it, and Sentinels discover each"
            " other through the master. Check this Sentinel's auth-user and auth-pass (SENTINEL SET"
            f" {snapshot.master_name} auth-pass PASSWORD), then its network."
        )
    if view.master is not None and view.master.quorum > count:
        return (
            f"That quorum cannot be reached: SENTINEL SET {snapshot.master_name} quorum {count // 2 + 1} on every "
            "Sentinel, or add Sentinels."
        )
    if {other.replaced for other in snapshot.sentinels if not other.reachable} == {True}:
        return FORGET_REPLACED
    if not all(other.reachable for other in snapshot.sentinels):
        return (
            "Start the Sentinels that are down, or fix the network between them: an automatic failover needs both the"
            " quorum and a majority."
        )
    is_old = any(other.version < FIRST_TO_CONNECT_FROM_ANY_ADDRESS for other in snapshot.monitoring_sentinels)
    network = (
        "Every Sentinel answers this run, so check the network between them, and their passwords (sentinel-user,"
        " sentinel-pass)."
    )
    if is_old:
        network += (
            " Before Redis 7.0, a Sentinel connects from the first address of its bind, so 127.0.0.1 must not come"
            " first."
        )
    return resolve_first([view], missed_peers(snapshot, view), network)
