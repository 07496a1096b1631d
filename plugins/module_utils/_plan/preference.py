# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applies placement preferences: the hosts in the ``prefer`` option, and the old master's availability zone.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._checks.min_replicas import too_few_after
from .._checks.replica_difference import Weight, described
from .._checks.takeover.replica_comparison import ReplicaComparison
from .._model.address import Address
from .._model.notes import DIFFERS
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._state.commands import is_reachable
from .._state.eligibility import Eligibility, skipped_writes


def on_preferred_hosts(snapshot: Snapshot, request: Request, replicas: Sequence[Eligibility]) -> list[Eligibility]:
    """Return the replicas that are on a host in the ``prefer`` option.

    Unreachable replicas are left out, unless all are unreachable, because a switchover to one would be refused.
    """
    reachable = [replica for replica in replicas if is_reachable(snapshot, replica.address)] or replicas
    return [replica for replica in reachable if snapshot.on_host(replica.address, request.prefer)]


def shared_zone(snapshot: Snapshot, replica: Address) -> str:
    """Return the master's availability zone if ``replica`` is in the same one, or else an empty string."""
    master, node = snapshot.node(snapshot.master_address), snapshot.node(replica)
    if master is None or node is None or master.availability_zone != node.availability_zone:
        return ""
    return master.availability_zone


def preference_notes(
    snapshot: Snapshot,
    request: Request,
    target: Address,
    replicas: Sequence[Eligibility],
    compared: Mapping[Address, ReplicaComparison],
) -> list[str]:
    """Return notes on the ``prefer`` option: which hosts have no replica, and why a preferred replica was not chosen.

    ``target`` is the chosen replica. If it is on a preferred host too, equally good replicas get no note. ``compared``
    has each replica's differences from the master.
    """
    empty = [
        host for host in request.prefer if not any(snapshot.on_host(replica.address, (host,)) for replica in replicas)
    ]
    notes = [f"prefer: no replica of {snapshot.master_name} is on {', '.join(empty)}"] if empty else []
    is_met = snapshot.on_host(target, request.prefer)
    named = request.target is not None and not request.is_proposal
    if is_met:
        otherwise = ""
    elif named:
        otherwise = f"the target is {target}"
    else:
        otherwise = f"the plan has chosen {target}"
    for replica in replicas:
        if replica.address != target and snapshot.on_host(replica.address, request.prefer):
            why = _ineligible(snapshot, request, replica) or _worse(
                snapshot, compared[replica.address], compared[target]
            )
            if why or otherwise:
                notes.append(f"prefer: {replica.address} is passed over: {why or otherwise}")
    return [*notes, *(_other_version(snapshot, target) if is_met else ())]


def _ineligible(snapshot: Snapshot, request: Request, replica: Eligibility) -> str:
    if snapshot.on_host(replica.address, request.avoid):
        return "it is on an excluded host"
    if replica.hidden:
        return "no reachable Sentinel lists it"
    if replica.reasons:
        return replica.why_not
    node = snapshot.node(replica.address)
    return f"it cannot be queried: {node.error}" if node is not None and not node.reachable else ""


def _worse(snapshot: Snapshot, replica: ReplicaComparison, target: ReplicaComparison) -> str:
    if replica.at_least(Weight.CRITICAL) or replica.harm > target.harm:
        return f"it {DIFFERS} {described(replica.at_least(Weight.HARMFUL))}"
    if too_few_after(snapshot, replica.address):
        return "as a master it would have too few replicas for its min-replicas-to-write"
    return skipped_writes(snapshot.node(replica.address))


def _other_version(snapshot: Snapshot, target: Address) -> list[str]:
    """Return a note if the preferred replica ``target`` runs another release series than the master.

    The ``prefer`` option outranks the version when a replica is chosen, so the user has to be told.
    """
    master, node = snapshot.node(snapshot.master_address), snapshot.node(target)
    if master is None or node is None or not master.reachable or not node.reachable or node.same_series(master):
        return []
    return [
        f"prefer: {target} runs {node.product} {node.dotted_version},"
        f" but the master runs {master.product} {master.dotted_version}"
    ]
