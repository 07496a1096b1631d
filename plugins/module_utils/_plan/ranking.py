# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which of the eligible replicas suit best.

In this order count: differences from the master that may hurt, preferred hosts, priority, version, slight differences, the availability zone.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

from .._checks.difference import Weight, described, shown
from .._checks.min_replicas import too_few_after
from .._checks.takeover.comparison import Comparison, compare
from .._model.address import Address
from .._model.finding import Check
from .._model.notes import DIFFERS
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._state.deployment_state import Situation, deployment_state
from .._state.eligibility import Eligibility, assess_replicas, skipped_writes
from .preference import on_preferred_hosts, shared_zone


def obstacles(request: Request, comparison: Comparison) -> list[Check]:
    """The differences from the master that keep a replica from being promoted, in spite of what the caller accepts."""
    return comparison.obstacles(request.waivers, request.accept_loss)


def equally_suited(snapshot: Snapshot, request: Request) -> tuple[Address, ...]:
    """The replica that would be promoted, and after it all that are as good."""
    eligibility = assess_replicas(snapshot, request.max_lag_bytes)
    allowed = [it for it in eligibility if not it.hidden and not snapshot.on_host(it.address, request.avoid)]
    compared = {it.address: compare(snapshot, it.address) for it in allowed}
    return tuple(it.address for it in best_suited(snapshot, request, allowed, compared)[0])


def best_suited(
    snapshot: Snapshot, request: Request, allowed: list[Eligibility], compared: Mapping[Address, Comparison]
) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return the replicas that suit best and equally well, and notes on those that Sentinel might have chosen instead."""
    eligible = [it for it in allowed if it.eligible]
    able = [it for it in eligible if not obstacles(request, compared[it.address])]
    if not able:
        return [], ()
    # Without a master every link is down. That does not show which replicas will follow, and must not outweigh their data.
    takes_writes = [it for it in able if not too_few_after(snapshot, it.address) or _is_master_gone(snapshot)] or able
    suited, notes = _suited_by_data(snapshot, request, takes_writes, compared)
    first = compared[suited[0].address]
    # Slight differences decide only between equals. A replica that cannot be asked has none that are known, which is no merit.
    unlike = {it: (compared[it.address].made != first.made, len(compared[it.address].differences)) for it in suited}
    most_alike = min(suited, key=unlike.__getitem__)
    chosen = min(suited, key=lambda it: (unlike[it], not shared_zone(snapshot, it.address)))
    best = compared[chosen.address]
    passed_over = [
        compared[it.address]
        for it in eligible
        if obstacles(request, compared[it.address])
        or compared[it.address].harm > best.harm
        or (it is suited[0] and it is not most_alike)
    ]
    equals, by_zone = _suited_by_zone(snapshot, chosen, suited)
    return equals, (
        *notes,
        *by_zone,
        *(
            f"{best.address} is preferred to {it.address}, which {DIFFERS} {described(it.differences)}"
            for it in passed_over
        ),
    )


def _suited_by_zone(
    snapshot: Snapshot, chosen: Eligibility, suited: list[Eligibility]
) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return ``chosen`` and its equals. If it is in the zone of the master, the replicas in other zones are not, and a note says so."""
    zone = shared_zone(snapshot, chosen.address)
    equals = [chosen, *(it for it in suited if it is not chosen and (not zone or shared_zone(snapshot, it.address)))]
    if len(equals) == len(suited):
        return equals, ()
    return equals, (f"{chosen.address} is preferred for its availability zone {shown(zone)}, which is the master's",)


def _least_harmful(replicas: list[Eligibility], compared: Mapping[Address, Comparison]) -> list[Eligibility]:
    """The replicas with which applications would be best off. One that could not be compared does not win by that."""
    if not compared[replicas[0].address].made:
        return replicas
    least = min(compared[it.address].harm for it in replicas if compared[it.address].made)
    if not any(compared[it.address].harm > least for it in replicas):
        return replicas
    return [it for it in replicas if compared[it.address].made and compared[it.address].harm == least]


def _suited_by_data(
    snapshot: Snapshot, request: Request, replicas: list[Eligibility], compared: Mapping[Address, Comparison]
) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return the best of these replicas. What is known to hurt counts first, then skipped commands, then what may hurt, then the rest."""
    sound = [it for it in replicas if not compared[it.address].at_least(Weight.CRITICAL)] or replicas
    complete = [it for it in sound if not skipped_writes(snapshot.node(it.address))]
    harmless = _least_harmful(complete or sound, compared)
    suited, notes = _suited_by_version(snapshot, on_preferred_hosts(snapshot, request, harmless) or harmless)
    suited = _most_advanced(snapshot, suited)
    passed_over = sound[0]
    if complete and passed_over not in complete:
        why = skipped_writes(snapshot.node(passed_over.address))
        notes = (f"{suited[0].address} is preferred to {passed_over.address}, which may lack writes: {why}", *notes)
    return suited, notes


def _is_master_gone(snapshot: Snapshot) -> bool:
    gone = (Situation.MASTER_DEAD, Situation.MASTER_LOADING)
    return snapshot.master_is_down or deployment_state(snapshot).situation in gone


def _most_advanced(snapshot: Snapshot, replicas: list[Eligibility]) -> list[Eligibility]:
    """The replicas with the highest offset if the master is gone, as Sentinel ranks them. With a master, the others catch up."""
    if not _is_master_gone(snapshot):
        return replicas
    offsets = {it: _offset(snapshot, it.address) for it in replicas}
    highest = max(offsets.values())
    return [it for it in replicas if offsets[it] == highest]


def _offset(snapshot: Snapshot, replica: Address) -> int:
    """What a replica has applied. If it cannot be asked, the Sentinels' last reading counts."""
    node = snapshot.node(replica)
    if node is not None and node.replication is not None:
        return node.replication.applied_offset
    return max((entry.offset for _view, entry in snapshot.rows(replica)), default=-1)


def _suited_by_version(snapshot: Snapshot, eligible: list[Eligibility]) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return those with the best version among the replicas with the lowest priority number, and a note if Sentinel would choose another one.

    The master's own version is best, then a newer one, then an older one. An older replica may be unable to load what a newer master sends, and
    an older master may lack what clients use.
    """
    first = eligible[0]
    equals = [(it, snapshot.node(it.address)) for it in eligible if it.priority == first.priority]
    known = [(it, node) for it, node in equals if node is not None and node.reachable]
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.reachable or known[:1] != equals[:1]:
        return [it for it, _node in equals], ()

    def unlike_the_master(candidate: tuple[Eligibility, NodeView]) -> int:
        node = candidate[1]
        return 0 if node.same_series(master) else 2 if node.older_than(master) else 1

    best, runs = min(known, key=unlike_the_master)
    suited = [it for it, node in known if unlike_the_master((it, node)) == unlike_the_master((best, runs))]
    if best is first:
        return suited, ()
    passed = known[0][1]
    return suited, (
        f"{best.address} is preferred to {first.address} for its version: {runs.product} {runs.dotted_version}, not"
        f" {passed.product} {passed.dotted_version}; the master runs {master.product} {master.dotted_version}",
    )
