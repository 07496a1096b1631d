# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a recovery has to do, and what forbids it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._checks.access import FORGET, access_check
from .._checks.commands import command_checks, is_out_of_memory
from .._checks.deployment_state import Situation, deployment_state
from .._checks.markers import FENCE_MAX_LAG, FENCE_MIN_REPLICAS, without_override
from .._checks.node_state import is_loading, node_state
from .._checks.result import critical, joined, refuse
from .._checks.sentinels import check_master_known, check_sentinels_reachable
from .._model.address import Address
from .._model.condition import Condition
from .._model.errors import failure
from .._model.identity import holds_data
from .._model.snapshot import NodeView, Snapshot, is_loopback
from .choice import Choice, RecoverRequest
from .history import replication_of, was_promoted
from .members import Members, followed, is_linked, is_reported

MARKED_SETTINGS = ("min-replicas-to-write", "min-replicas-max-lag", "replica-priority")
COMMANDS = (
    *("INFO", "ROLE", "REPLICAOF", "CONFIG GET", "CONFIG SET"),
    *("CLIENT SETNAME", "CLIENT ID", "CLIENT LIST", "CLIENT KILL"),
)
"""What a recovery may send to any node, besides ``CONFIG REWRITE``."""


def usual_settings(node: NodeView) -> tuple[tuple[str, int], ...]:
    """``MARKED_SETTINGS`` without a fence or a raised priority. Empty if the node does not report them."""
    count, lag, priority = (node.number(name) for name in MARKED_SETTINGS)
    if count is None or lag is None or priority is None:
        return ()
    values = (count % FENCE_MIN_REPLICAS, lag % FENCE_MAX_LAG, without_override(priority))
    return tuple(zip(MARKED_SETTINGS, values))


def has_leftovers(node: NodeView) -> bool:
    """Whether an interrupted run has left a fence or a raised priority on a node."""
    return any(node.number(name) != value for name, value in usual_settings(node))


def is_in_place(snapshot: Snapshot, master: NodeView, node: NodeView) -> bool:
    """Whether a node follows a running master, directly or through another replica."""
    is_chained = is_linked(node) and replication_of(node).replid == replication_of(master).replid
    return master.is_master and (snapshot.same(followed(node), master.address) or is_chained)


def is_established(snapshot: Snapshot, node: NodeView) -> bool:
    """Whether a node is a master that every answering Sentinel reports, without leading a failover."""
    return node.is_master and all(
        snapshot.same(view.current, node.address) and view.master and not view.master.failover_in_progress
        for view in snapshot.monitoring_sentinels
    )


def is_needed(snapshot: Snapshot, choice: Choice) -> bool:
    """Whether there is anything to do."""
    master = choice.master
    in_place = all(is_in_place(snapshot, master, node) for node in choice.others)
    return not (in_place and is_established(snapshot, master)) or any(map(has_leftovers, choice.nodes))


def require_a_sentinel(snapshot: Snapshot) -> None:
    """Refuse unless a Sentinel answers and knows the master."""
    if not snapshot.monitoring_sentinels:
        raise refuse(critical([*check_sentinels_reachable(snapshot, 1), *check_master_known(snapshot)]))


def why_failing_over(snapshot: Snapshot) -> str:
    """Which Sentinel leads a failover that is making progress. Empty if there is none: one whose new master is gone never ends."""
    state = deployment_state(snapshot)
    if state.situation != Situation.FAILING_OVER:
        return ""
    for view in snapshot.monitoring_sentinels:
        if view.master is not None and view.master.failover_in_progress:
            promoted = snapshot.node(view.current)
            is_alive = promoted is not None and promoted.is_master and not is_loading(promoted)
            if is_alive or view.master.failover_state != "reconf_slaves":
                return f"Sentinel {view.address} leads a failover ({view.master.failover_state})"
    return ""


def why_still_alive(snapshot: Snapshot, members: Members) -> str:
    """Which master does not answer here, although others hear it. Empty if there is none."""
    found = []
    for node in members.silent:
        is_master = (
            is_reported(snapshot, node)
            or any(row.role_reported == "master" for _view, row in snapshot.rows(node.address))
            or any(is_linked(it) and snapshot.same(followed(it), node.address) for it in members.answering)
        )
        state = node_state(snapshot, node.address)
        if is_master and state.condition == Condition.UNREACHABLE:
            found.append(f"the master {node.address} {state.cause}")
    return "; ".join(found)


def require_known_nodes(snapshot: Snapshot, members: Members) -> None:
    """Refuse if a node is alive and cannot be judged, or if the master that the Sentinels report is somebody else's."""
    if alive := [it for it in members.silent if node_state(snapshot, it.address).condition == Condition.NO_ACCESS]:
        raise refuse([access_check(it) for it in alive])
    if heard := why_still_alive(snapshot, members):
        raise failure("master_heard", heard)
    if members.doubtful:
        raise failure(
            "foreign_node",
            f"{joined(members.doubtful)} is a master with a different replication history from the working master {snapshot.master_address}",
            remedy=f"If it belongs to another deployment, {FORGET} at once: Sentinel would empty it. Otherwise rerun with it in nodes.",
        )
    if members.strangers and not members.answering:
        reasons = "; ".join(f"{address} is left alone, because {why}" for address, why in members.strangers.items())
        raise failure("no_node", f"no node of {snapshot.master_name} answers: {reasons}")
    for node in snapshot.nodes:
        if node.address in members.strangers and node.reachable and is_reported(snapshot, node):
            text = f"the Sentinels report {node.address}, but {members.strangers[node.address]}"
            raise failure("other_names", text)


def require_safe(snapshot: Snapshot, members: Members, choice: Choice, request: RecoverRequest) -> None:
    """Refuse a recovery that servers out of sight may contradict, or that the nodes do not permit."""
    _require_sentinels(snapshot, request)
    master = choice.master
    if members.silent and not (holds_data(master) or is_established(snapshot, master) or request.accept_loss):
        raise failure(
            "loss_not_accepted",
            f"{master.address} has no keys, and {joined(it.address for it in members.silent)} may have saved some",
            remedy="Start that node and rerun, or set accept_loss=true to continue without its data.",
        )
    reported = [view.current for view in snapshot.monitoring_sentinels if view.current]
    if is_loopback(master.address.host) and not any(is_loopback(it.host) for it in reported):
        raise failure(
            "option_invalid",
            f"other hosts cannot reach the master at {master.address}",
            remedy="In nodes, give the addresses at which the Sentinels reach the nodes.",
        )


def _require_sentinels(snapshot: Snapshot, request: RecoverRequest) -> None:
    answering, known = len(snapshot.monitoring_sentinels), len(snapshot.present_sentinels)
    is_minority = answering <= known // 2
    if request.min_sentinels is not None and answering < request.min_sentinels:
        raise failure(
            "sentinels_missing",
            f"{answering} of {known} Sentinels answer, and min_sentinels is {request.min_sentinels}",
            remedy="Start the others, or lower min_sentinels.",
        )
    if is_minority and not (request.min_sentinels and request.accept_loss):
        raise failure(
            "sentinels_missing",
            f"only {answering} of {known} Sentinels answer, so the others may have a master that takes writes",
            remedy=f"Make sure that they are down and not just cut off. Then rerun with min_sentinels={answering} accept_loss=true.",
        )


def require_commands(choice: Choice, rewrite_config: bool) -> None:
    """Refuse if a node does not permit a command. One above ``maxmemory`` refuses only the trial, which is a transaction."""
    wanted = (*COMMANDS, *(["CONFIG REWRITE"] if rewrite_config else []))
    tried = [it for it in choice.nodes if not is_loading(it) and not is_out_of_memory(it.refused.values())]
    if failed := [check for node in tried for check in command_checks(node, wanted, "a node")]:
        raise refuse(failed)


def overwriting(addresses: Iterable[Address]) -> str:
    return f"the data of {joined(addresses)} are overwritten, as accept_loss permits"


def why_not_lossless(snapshot: Snapshot, members: Members, choice: Choice) -> str:
    """Why an acknowledged write may be missing afterwards. Empty only if a promoted master has run on, with every other node as its replica.

    Anywhere else a master has died, restarted or been replaced, and no server shows what it had acknowledged last.
    """
    master = choice.master
    if choice.lacking:
        return overwriting(choice.lacking)
    if choice.given_up:
        return f"{joined(sorted(choice.given_up))} is given up, and writes that only it has are lost"
    if members.silent:
        return f"{joined(it.address for it in members.silent)} does not answer, and writes that only it has are lost"
    if len(snapshot.monitoring_sentinels) <= len(snapshot.present_sentinels) // 2:
        return "most Sentinels do not answer, and may have another master"
    if (
        was_promoted(master)
        and choice.others
        and all(is_linked(it) and is_in_place(snapshot, master, it) for it in choice.others)
    ):
        return ""
    return f"{master.address} has every write that a node still had; a node that has restarted may have lost later ones"
