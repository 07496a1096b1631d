# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ranks the eligible replicas to find the best one to promote.

The criteria are, in order: harmful differences from the master, preferred hosts, priority, version, a complete
append-only file, minor differences, and the availability zone.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

from .._checks.min_replicas import too_few_after
from .._checks.replica_difference import Weight, described, shown
from .._checks.takeover.replica_comparison import ReplicaComparison, compare
from .._model.address import Address
from .._model.finding import Check
from .._model.notes import DIFFERS
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._state.deployment_state import Situation, deployment_state
from .._state.eligibility import Eligibility, assess_for_switchover, skipped_writes
from .preference import on_preferred_hosts, shared_zone


def obstacles(request: Request, comparison: ReplicaComparison) -> list[Check]:
    """Return a failed check for each difference between a replica and the master that rules out promoting the replica.

    Differences that the user's options explicitly accept are left out.
    """
    return comparison.obstacles(request.waivers, request.accept_loss)


def equally_suited(snapshot: Snapshot, request: Request) -> tuple[Address, ...]:
    """Return the replica that would be promoted, followed by all replicas that rank equally."""
    eligibility = assess_for_switchover(snapshot, request.max_lag_bytes)
    allowed = [
        replica
        for replica in eligibility
        if not replica.hidden and not snapshot.on_host(replica.address, request.avoid)
    ]
    compared = {replica.address: compare(snapshot, replica.address) for replica in allowed}
    return tuple(replica.address for replica in best_suited(snapshot, request, allowed, compared)[0])


def best_suited(
    snapshot: Snapshot, request: Request, allowed: list[Eligibility], compared: Mapping[Address, ReplicaComparison]
) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return the top-ranked replicas in ``allowed``, and notes on why others were passed over.

    ``compared`` has each replica's differences from the master.
    The first replica returned is the one to promote. The list is empty if none can be promoted.
    """
    eligible = [replica for replica in allowed if replica.eligible]
    able = [replica for replica in eligible if not obstacles(request, compared[replica.address])]
    if not able:
        return [], ()
    # Without a master every link is down. The links then do not show which replicas will follow the new master, so they
    # must not outweigh the replicas' data.
    takes_writes = [
        replica for replica in able if not too_few_after(snapshot, replica.address) or _is_master_gone(snapshot)
    ] or able
    suited, notes = _suited_by_data(snapshot, request, takes_writes, compared)
    suited = [replica for replica in suited if not may_lack_aof(snapshot, replica.address)] or suited
    first = compared[suited[0].address]
    # Slight differences from the master decide only between equals. A replica that cannot be asked has no known
    # differences, but must not rank higher for that.
    unlike = {
        replica: (compared[replica.address].made != first.made, len(compared[replica.address].differences))
        for replica in suited
    }
    most_alike = min(suited, key=unlike.__getitem__)
    chosen = min(suited, key=lambda replica: (unlike[replica], not shared_zone(snapshot, replica.address)))
    best = compared[chosen.address]
    passed_over = [
        compared[replica.address]
        for replica in eligible
        if obstacles(request, compared[replica.address])
        or compared[replica.address].harm > best.harm
        or (replica is suited[0] and replica is not most_alike)
    ]
    equals, by_zone = _suited_by_zone(snapshot, chosen, suited)
    return equals, (
        *notes,
        *by_zone,
        *(
            f"{best.address} is preferred to {replica.address}, which {DIFFERS} {described(replica.differences)}"
            for replica in passed_over
        ),
    )


def may_lack_aof(snapshot: Snapshot, replica: Address) -> bool:
    """Return whether a replica is writing what may be its first append-only file, so that a crash may lose data."""
    node = snapshot.node(replica)
    return node is not None and node.is_rewriting_aof and not node.is_rewrite_routine


def must_await_aof(snapshot: Snapshot, request: Request, replica: Address) -> bool:
    """Return whether a switchover must wait for a replica's append-only file. An outage is never prolonged for it."""
    return may_lack_aof(snapshot, replica) and not request.accept_loss and snapshot.has_running_master


def _suited_by_zone(
    snapshot: Snapshot, chosen: Eligibility, suited: list[Eligibility]
) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Keep only the replicas of ``suited`` in the master's availability zone, if the best one (``chosen``) is there.

    Return the remaining replicas with ``chosen`` first, and a note if any were dropped.
    """
    zone = shared_zone(snapshot, chosen.address)
    equals = [
        chosen,
        *(
            replica
            for replica in suited
            if replica is not chosen and (not zone or shared_zone(snapshot, replica.address))
        ),
    ]
    if len(equals) == len(suited):
        return equals, ()
    return equals, (f"{chosen.address} is preferred for its availability zone {shown(zone)}, which is the master's",)


def _least_harmful(replicas: list[Eligibility], compared: Mapping[Address, ReplicaComparison]) -> list[Eligibility]:
    """Return the replicas whose differences from the master, such as in settings, would harm applications least.

    A replica that could not be compared does not rank higher just because none of its differences are known.
    """
    if not compared[replicas[0].address].made:
        return replicas
    least = min(compared[replica.address].harm for replica in replicas if compared[replica.address].made)
    if not any(compared[replica.address].harm > least for replica in replicas):
        return replicas
    return [
        replica for replica in replicas if compared[replica.address].made and compared[replica.address].harm == least
    ]


def _suited_by_data(
    snapshot: Snapshot, request: Request, replicas: list[Eligibility], compared: Mapping[Address, ReplicaComparison]
) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return the best replicas to promote, and notes on those that were passed over.

    The criteria are, in order: no critical difference from the master, no skipped replication commands, the least
    harmful differences, a preferred host, priority, version, and (if the master is down) the offset.
    """
    sound = [replica for replica in replicas if not compared[replica.address].at_least(Weight.CRITICAL)] or replicas
    complete = [replica for replica in sound if not skipped_writes(snapshot.node(replica.address))]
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
    """Keep only the replicas with the highest offset if the master is down or loading, as Sentinel would.

    With a working master, return all replicas, because they can still catch up.
    """
    if not _is_master_gone(snapshot):
        return replicas
    offsets = {replica: _offset(snapshot, replica.address) for replica in replicas}
    highest = max(offsets.values())
    return [replica for replica in replicas if offsets[replica] == highest]


def _offset(snapshot: Snapshot, replica: Address) -> int:
    """Return a replica's applied replication offset.

    For an unreachable replica, use the last value that the Sentinels saw, or -1 if there is none.
    """
    node = snapshot.node(replica)
    if node is not None and node.replication is not None:
        return node.replication.applied_offset
    return max((entry.offset for _view, entry in snapshot.rows(replica)), default=-1)


def _suited_by_version(snapshot: Snapshot, eligible: list[Eligibility]) -> tuple[list[Eligibility], tuple[str, ...]]:
    """Return the replicas with the best server version among those with the best (lowest) ``replica-priority``.

    Also return a note if Sentinel would have chosen another replica.

    The master's own version is best, then a newer one, then an older one. An older replica may be unable to load what a
    newer master sends, and an older master may lack what clients use.
    """
    first = eligible[0]
    equals = [(replica, snapshot.node(replica.address)) for replica in eligible if replica.priority == first.priority]
    known = [(replica, node) for replica, node in equals if node is not None and node.reachable]
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.reachable or known[:1] != equals[:1]:
        return [replica for replica, _node in equals], ()

    def unlike_the_master(candidate: tuple[Eligibility, NodeView]) -> int:
        node = candidate[1]
        if node.same_series(master):
            return 0
        return 2 if node.older_than(master) else 1

    best, runs = min(known, key=unlike_the_master)
    suited = [
        replica for replica, node in known if unlike_the_master((replica, node)) == unlike_the_master((best, runs))
    ]
    if best is first:
        return suited, ()
    passed = known[0][1]
    return suited, (
        f"{best.address} is preferred to {first.address} for its version: {runs.product} {runs.dotted_version}, not"
        f" {passed.product} {passed.dotted_version}; the master runs {master.product} {master.dotted_version}",
    )
