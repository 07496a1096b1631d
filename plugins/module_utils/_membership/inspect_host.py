# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Finds the remaining steps of a host replacement, and fails early if any would be refused. Changes nothing.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._checks.persistence import PERSISTENCE
from .._checks.replica_difference import Weight, described
from .._checks.takeover.replica_comparison import compare
from .._client.job import Job
from .._client.snapshots import with_settings
from .._model.condition import Condition
from .._model.errors import failure
from .._model.finding import refuse
from .._model.snapshot import Snapshot
from .._model.wording import joined
from .._state.commands import PROBED_COMMANDS
from .._state.node_remedies import node_remedy
from .._state.node_state import node_state
from .attach import AttachRequest, admit
from .detach import COMMANDS
from .forget import prepare, survey
from .named_node import require_commands
from .replacement import (
    Pair,
    ReplaceRequest,
    has_unfinished_move,
    pairs_of,
    require_a_node_that_saves,
    require_majority_despite_silent,
    require_quorum_without,
    sentinels_on,
    too_new_for_a_master,
)
from .stable_master import diagnosing, is_linked
from .stale_entries import Selection, plan_reset


def nothing_found() -> dict[str, Any]:
    """Return the result keys of ``replace_host_info`` with empty values."""
    return {
        "nodes": [],
        "has_master": False,
        "unfinished": [],
        "sentinels": [],
        "sentinel_runs": False,
        "prefer": [],
        "avoid": [],
        "server_versions": {},
        "notes": [],
    }


def inspect_host(job: Job, request: ReplaceRequest) -> dict[str, Any]:
    """Check that the old host can be replaced, and return its servers as the result of ``replace_host_info``.

    Raises:
        RefusedError: The host cannot be replaced now.
    """
    old, new = request.old_host, request.new_host
    snapshots = survey(job, "", (old, new))
    _validate_options(job, snapshots, request)
    found = nothing_found()
    for snapshot in snapshots:
        pairs, sentinels = pairs_of(snapshot, request), sentinels_on(snapshot, old)
        if not request.compare and has_unfinished_move(snapshot, pairs):
            # The checks need a finished switchover. The later call with compare=true runs all of them.
            found["unfinished"].append(snapshot.master_name)
            _add_servers_to_result(found, snapshot, pairs, request)
            # The Sentinels may report different masters, so the old node need not count as the master.
            _avoid_newer_hosts(found, snapshot, request)
        elif pairs or sentinels:
            with diagnosing(snapshot):
                _add_servers_to_result(found, _check_and_add_new_servers(job, snapshot, pairs, request), pairs, request)
    is_avoided = any(_is_one_host(job, host, new) for host in found["avoid"])
    found["prefer"] = [new] if (found["has_master"] or found["unfinished"]) and not is_avoided else []
    left = [*(row["old"] for row in found["nodes"]), *found["sentinels"]]
    said = f"The Sentinels list {joined(left)} on {old}." if left else f"No reachable Sentinel lists a server on {old}."
    return {**found, "notes": job.notes, "msg": said}


def _is_one_host(job: Job, one: str, other: str) -> bool:
    return not set(job.pool.ip_addresses(one)).isdisjoint(job.pool.ip_addresses(other))


def _validate_options(job: Job, snapshots: Sequence[Snapshot], request: ReplaceRequest) -> None:
    old, new = request.old_host, request.new_host
    if _is_one_host(job, old, new):
        remedy = (
            "A host that is rebuilt at the same address needs no replacement. Move its masters away with the module"
            " drain, rebuild it, and attach each"
            " of its empty servers with the module replica. Then run the module forget without servers, to drop the"
            " old run id of its Sentinel."
        )
        raise failure("option_invalid", f"old_host and new_host are the same host, {old}", remedy=remedy)
    if unknown := sorted(request.ports.keys() - {snapshot.master_name for snapshot in snapshots}):
        raise failure(
            "master_unknown", f"the option ports names {joined(unknown)}, which no reachable Sentinel monitors"
        )
    # After a replacement no server is on the old host. If none is on the new host either, a host's name is wrong.
    if not any(snapshot.on_host(server, (old, new)) for snapshot in snapshots for server in snapshot.servers):
        raise failure("hosts_unknown", f"the Sentinels list no server on {old} or {new}")
    leaving = {job.pool.endpoint(view.address) for snapshot in snapshots for view in sentinels_on(snapshot, old)}
    if all(job.pool.endpoint(given) in leaving for given in job.pool.options.sentinels):
        remedy = "Add a Sentinel on another host to that option."
        raise failure(
            "option_invalid",
            f"the option sentinels names only Sentinels on {old}, which is being replaced",
            remedy=remedy,
        )


def _check_and_add_new_servers(
    job: Job, snapshot: Snapshot, pairs: Sequence[Pair], request: ReplaceRequest
) -> Snapshot:
    """Check that a host's nodes can be replaced, and return the snapshot with the new servers added.

    ``pairs`` matches each old node with its replacement. Raise the same error that attaching the new server or removing
    the old node would raise.
    """
    require_quorum_without(snapshot, request.old_host)
    running = [node for pair in pairs if (node := snapshot.node(pair.old)) is not None and node.reachable]
    if plan := plan_reset(snapshot, Selection(hosts=(request.old_host,)), [node.address for node in running]):
        prepare(job, [plan])
    if not pairs:
        # If there is a node to detach, plan_reset has already failed for any other Sentinel that is down.
        require_majority_despite_silent(snapshot, request.old_host)
    for node in running:
        require_commands(job, node, COMMANDS)
    for pair in pairs:
        snapshot, _node = admit(job, snapshot, AttachRequest(snapshot.master_name, pair.new, request.accept_loss))
    if pairs:
        snapshot = with_settings(job.pool, {"": snapshot}, PROBED_COMMANDS if request.compare else None)[""]
    if PERSISTENCE not in request.waivers:
        require_a_node_that_saves(snapshot, pairs)
    for pair in pairs if request.compare else ():
        _require_takeover(job, snapshot, pair, request)
    return snapshot


def _require_takeover(job: Job, snapshot: Snapshot, pair: Pair, request: ReplaceRequest) -> None:
    if not (snapshot.same(pair.new, snapshot.master_address) or is_linked(snapshot, pair.new)):
        state = node_state(snapshot, pair.new)
        text = f"{pair.new} does not replicate the master of {snapshot.master_name}"
        if state.condition in (Condition.SECOND_MASTER, Condition.FOREIGN):
            raise failure("target_link_down", text, remedy="Attach it first, with the module replica.")
        raise failure("target_link_down", f"{text}: it {state.cause}", remedy=node_remedy(snapshot, state))
    comparison = compare(snapshot, pair.new)
    if obstacles := comparison.obstacles(request.waivers, request.accept_loss):
        raise refuse(obstacles)
    if harmful := comparison.at_least(Weight.HARMFUL):
        job.note(f"{pair.new} differs from the master of {snapshot.master_name} in {described(harmful)}")
    for _check, why in comparison.unread:
        job.note(why)


def _add_servers_to_result(
    found: dict[str, Any], snapshot: Snapshot, pairs: Sequence[Pair], request: ReplaceRequest
) -> None:
    sentinels = sentinels_on(snapshot, request.old_host)
    listed = (str(snapshot.listed(view) or view.address) for view in sentinels)
    found["sentinels"] = sorted({*found["sentinels"], *listed})
    found["sentinel_runs"] |= any(view.master for view in sentinels)
    for pair in pairs:
        is_master = snapshot.same(pair.old, snapshot.master_address)
        names = {"master_name": snapshot.master_name, "old": str(pair.old), "new": str(pair.new)}
        found["nodes"].append({**names, "is_master": is_master})
        if is_master:
            found["has_master"] = True
            found["server_versions"].update(snapshot.server_versions)
            _avoid_newer_hosts(found, snapshot, request)


def _avoid_newer_hosts(found: dict[str, Any], snapshot: Snapshot, request: ReplaceRequest) -> None:
    found["avoid"] = sorted({*found["avoid"], *too_new_for_a_master(snapshot, request.old_host)})
