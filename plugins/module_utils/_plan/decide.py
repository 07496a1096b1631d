# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns a snapshot of the deployment and the user's request into a plan, or refuses the request.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from .._checks.announced_name import ANNOUNCED_NAME, check_announced_name
from .._checks.config_files import failing_starts
from .._checks.diagnosis import diagnose, diagnosed
from .._checks.holds import check_no_hold
from .._checks.master import (
    check_last_copies,
    check_master_node,
    check_promoted_replicas,
    crash_after_demotion,
    expected_mismatch,
)
from .._checks.min_replicas import check_writes_without
from .._checks.registry import unmet, warnings_for_move
from .._checks.replicas import check_replicas_exist
from .._checks.sentinel_placement import PLACEMENT, check_host_of_master
from .._checks.sentinels import (
    check_master_known,
    check_sentinel_ids,
    check_sentinels_reachable,
    check_unlisted_sentinels,
)
from .._checks.spec import Required
from .._model.address import Address
from .._model.errors import RefusedError, failure
from .._model.finding import Check, critical, refusal, refuse
from .._model.notes import warning
from .._model.request import Request
from .._model.snapshot import NodeView, Snapshot
from .._model.strategy import Strategy
from .._state.deployment_state import Situation, deployment_state
from .._state.hosts import NAME_THE_HOST
from .._state.node_state import is_loading
from .._state.saving import is_slow_to_rewrite, lacks_config_file
from .candidate import choose_move, require_target_not_avoided
from .plan import Action, Plan, Repair
from .strategies import is_down, plan_move
from .unfinished import find_repairs, is_fence, plan_to_finish_announcing, plan_to_finish_move, plan_to_join


def decide(snapshot: Snapshot, request: Request, unsubscribed: Collection[Address] = ()) -> Plan:
    """Return the plan for a request: switch over, resume an interrupted run, join a failover, repair, or do nothing.

    Args:
        snapshot: The state of all Sentinels and nodes.
        request: The user's options.
        unsubscribed: Sentinels that send us no events.

    Raises:
        RefusedError: A check has failed. The error lists every reason in ``seen``.
    """
    try:
        if request.rewrite_config:
            return _decide(snapshot, request, unsubscribed)
        return replace(_decide(_without_need_to_rewrite(snapshot), request, unsubscribed), rewrites=False)
    except RefusedError as refused:
        raise diagnosed(snapshot, refused, request) from None


def _decide(snapshot: Snapshot, request: Request, unsubscribed: Collection[Address]) -> Plan:
    notes = _check_deployment(snapshot, request)
    plan_to_complete = plan_to_join(snapshot, request) or plan_to_finish_announcing(snapshot, request)
    if plan_to_complete is not None:
        return plan_to_complete
    old_master = _agreed_master(snapshot, request)
    repairs = find_repairs(snapshot)
    plan_to_finish = plan_to_finish_move(snapshot, request, old_master, repairs, unsubscribed)
    if plan_to_finish is not None:
        return plan_to_finish
    stays = _plan_to_stay(snapshot, request, old_master, repairs, notes)
    if stays is not None:
        _require_master_role(snapshot, old_master)
        return replace(stays, notes=(*stays.notes, *_warnings_about_master(snapshot, request, old_master, repairs)))
    _require_time(request)
    _require_fit_to_move(snapshot, request, old_master)
    plan = plan_move(choose_move(snapshot, request, old_master, unsubscribed), repairs)
    _require_sound_configuration(snapshot, request)
    return replace(plan, notes=(*notes, *_notes_on_move(snapshot, request, old_master, plan), *plan.notes))


def _check_deployment(snapshot: Snapshot, request: Request) -> tuple[str, ...]:
    """Run the checks that come before any plan, and return the notes on what they have found.

    Raises:
        RefusedError: The check of the Sentinels' reachability or of holds has failed, or no Sentinel knows the master.
    """
    reachable = check_sentinels_reachable(snapshot, request.min_sentinels)
    if critical(reachable):
        # A Sentinel that has taken the run id of another one is missed under its old run id.
        _require([*check_sentinel_ids(snapshot), *reachable])
    unlisted = check_unlisted_sentinels(snapshot)
    holds = [check for check in check_no_hold(snapshot) if check.status != "ok"]
    _require(holds)
    notes = (
        *_as_warnings(holds),
        *(check.detail for check in reachable if check.status != "ok" and check not in unlisted),
        *_as_warnings([*unlisted, *warnings_for_move(snapshot, request.waivers)]),
        *_unmatched_hosts(snapshot, request),
    )
    if not snapshot.monitoring_sentinels:
        _require(check_master_known(snapshot))
    return notes


def _require_fit_to_move(snapshot: Snapshot, request: Request, old_master: Address) -> None:
    """Check that the deployment allows a switchover. One that is to lose no write has further conditions.

    Raises:
        RefusedError: A check has failed.
    """
    may_lose_writes = request.strategy == Strategy.PLAIN or is_down(snapshot)
    if may_lose_writes:
        if not request.accept_loss:
            _require(check_promoted_replicas(snapshot))
        _require(unmet(snapshot, Required.TO_MOVE))
    else:
        # Check these first: the later checks assess the state after a switchover, and would hide the cause.
        _require_master_role(snapshot, old_master, may_load=False)
        _require(check_last_copies(snapshot))
        _require(unmet(snapshot, Required.TO_MOVE, Required.FOR_NO_LOSS))


def _require_sound_configuration(snapshot: Snapshot, request: Request) -> None:
    """Check the names that the nodes announce, and that no node would fail to start, unless the user waives that.

    Raises:
        RefusedError: A check has failed.
    """
    misnamed = [] if ANNOUNCED_NAME in request.waivers else check_announced_name(snapshot)
    _require([*failing_starts(snapshot, request.waivers), *misnamed])


def _notes_on_move(snapshot: Snapshot, request: Request, old_master: Address, plan: Plan) -> list[str]:
    """Return the notes on what may go wrong during or after the planned switchover."""
    notes = []
    if crash := crash_after_demotion(snapshot):
        notes.append(warning(crash))
    notes += _risks(snapshot, request, plan)
    notes += _slow_rewrite(snapshot, plan)
    notes += _failed_rewrites(snapshot.node(old_master), request)
    return notes


def _as_warnings(checks: Sequence[Check]) -> list[str]:
    return [warning(f"{check.detail}.", check.remedy) for check in checks]


def _slow_rewrite(snapshot: Snapshot, plan: Plan) -> list[str]:
    if not is_slow_to_rewrite(snapshot.node(plan.new_master)):
        return []
    cause = f"{plan.new_master} has so many users that saving its role may block writes for seconds."
    return [warning(cause, "Keep the users in an aclfile, or upgrade to Redis 7.2 or later.")]


def _failed_rewrites(master: NodeView | None, request: Request) -> list[str]:
    if not (request.rewrite_config and master and master.profile and master.profile.has_only_failed_rewrites):
        return []
    # A node without a configuration file is already reported by the check config_file.
    return [] if lacks_config_file(master) else [f"so far, every CONFIG REWRITE on {master.address} has failed"]


def _risks(snapshot: Snapshot, request: Request, plan: Plan) -> list[str]:
    """Return warnings about hosts whose loss would prevent a failover or stop writes after the switchover."""
    if plan.new_master is None:
        return []
    checks = [
        *([] if PLACEMENT in request.waivers else check_host_of_master(snapshot, plan.new_master)),
        *check_writes_without(snapshot, plan.new_master, request.avoid),
    ]
    return _as_warnings(checks)


def _without_need_to_rewrite(snapshot: Snapshot) -> Snapshot:
    """Return a snapshot that ignores missing ``CONFIG REWRITE`` permissions, for ``rewrite_config=false``."""
    nodes = (
        replace(node, refused={name: text for name, text in node.refused.items() if name != "CONFIG REWRITE"})
        for node in snapshot.nodes
    )
    return replace(snapshot, nodes=tuple(nodes))


def _require(checks: Sequence[Check]) -> None:
    """Require that none of these checks has failed.

    Raises:
        RefusedError: At least one check has failed.
    """
    failed = critical(checks)
    if failed:
        raise refuse(failed)


def _agreed_master(snapshot: Snapshot, request: Request) -> Address:
    """Return the master that all Sentinels report, after checking the basics such as quorum and having a replica.

    Raises:
        RefusedError: One of those checks has failed, or no Sentinel reports a master.
    """
    failed = critical([*unmet(snapshot, Required.ALWAYS), *check_replicas_exist(snapshot)])
    if any(check.name == "no_quorum" for check in failed):
        # Sentinels with one run id count as one, and keep replacing each other in the lists of the others.
        failed = [*critical(check_sentinel_ids(snapshot)), *failed]
    _require(failed)
    if snapshot.master_address is None:
        raise refuse(
            [
                refusal(
                    "master_unknown",
                    f"no Sentinel reports an address for {request.master_name}",
                    "Check with topology_info.",
                )
            ]
        )
    return snapshot.master_address


def _plan_to_stay(
    snapshot: Snapshot, request: Request, old_master: Address, repairs: tuple[Repair, ...], notes: tuple[str, ...]
) -> Plan | None:
    """Return a plan that leaves the master in place if no switchover is needed, or ``None`` if one is.

    Raises:
        RefusedError: The master is not the one that the caller expects, no server is on a host to avoid, or the target
            is the master and is on a host to avoid.
    """
    if request.target is not None and snapshot.same(request.target, old_master):
        # After a successful run, the caller shuts down the hosts in ``avoid``.
        require_target_not_avoided(snapshot, request, old_master)
        return Plan(Action.NOTHING, old_master, repairs=repairs, notes=(*notes, f"{old_master} is already the master"))
    if request.expected_master is not None and not snapshot.same(request.expected_master, old_master):
        raise refuse([expected_mismatch(f"the master is {old_master}", request.expected_master)])
    _require_known_hosts(snapshot, request)
    if request.avoid and not snapshot.on_host(old_master, request.avoid):
        note = _explain_not_avoided(snapshot, request, old_master)
        return Plan(Action.NOTHING, old_master, repairs=repairs, notes=(*notes, note))
    fenced_master = any(snapshot.same(repair.address, old_master) and is_fence(repair) for repair in repairs)
    unasked = request.target is None and not request.avoid and request.expected_master is None
    on_nodes = [repair for repair in repairs if not repair.on_sentinel]
    if on_nodes and unasked and not fenced_master:
        note = (
            f"{_explain_repairs(snapshot, on_nodes)}: the master stays {old_master}. To move it, run again. With"
            f" expected_master={old_master}, one run both repairs and switches over."
        )
        return Plan(Action.REPAIR, old_master, repairs=repairs, notes=(*notes, note))
    return None


def _explain_repairs(snapshot: Snapshot, repairs: list[Repair]) -> str:
    """Say why a run only repairs. Our temporary settings prove an interruption, but a chain of replicas does not."""
    if any(repair.settings for repair in repairs):
        return (
            "nodes have the temporary settings of a switchover, so an interrupted run may have moved the master"
            " already. This run only cleans up"
        )
    nodes = (snapshot.node(repair.address) for repair in repairs)
    chains = "; ".join(
        f"{node.address} follows the replica {node.replication.master}" for node in nodes if node and node.replication
    )
    return (
        f"{chains}. Possible causes: an outdated replicaof from a file or configuration management, or an interrupted"
        " switchover. This run only repoints replicas"
    )


def _explain_not_avoided(snapshot: Snapshot, request: Request, master: Address) -> str:
    """Return the message that no switchover is needed, because ``master`` is on none of the ``avoid`` hosts.

    The message is a warning if the user also set ``target``, since that node is not promoted.
    """
    note = f"the master {master} is on none of the hosts to avoid"
    if request.target is None or request.in_drain:
        return note
    remedy = "To move it anyway, leave out avoid."
    if snapshot.on_host(request.target, request.avoid):
        remedy = (
            "That target is on a host to avoid, so this run is refused once it is the master: leave out the target."
        )
    return warning(f"{note}, so it was not moved to the target {request.target}.", remedy)


def _require_master_role(snapshot: Snapshot, named: Address, may_load: bool = True) -> None:
    """Check that the node ``named``, which the Sentinels report as master, really is one.

    An unreachable node passes.

    Raises:
        RefusedError: The node is a replica, or it is loading its data and ``may_load`` is false.
    """
    node = snapshot.node(named)
    if node is not None and node.role is not None and (not node.is_master or (is_loading(node) and not may_load)):
        _require(check_master_node(snapshot))


def _warnings_about_master(
    snapshot: Snapshot, request: Request, named: Address, repairs: Sequence[Repair]
) -> list[str]:
    """Return warnings for a run that leaves the master ``named`` in place.

    They say that this master is unreachable, is not the only working master, or may lack data.
    """
    node, found = snapshot.node(named), diagnose(snapshot, replace(request, target=None, avoid=()))
    doubts = _as_warnings(check_last_copies(snapshot))
    is_lifted = deployment_state(snapshot).situation == Situation.REFUSING_WRITES and any(map(is_fence, repairs))
    if found is not None and not is_lifted:
        return [warning(f"{found.headline}.", found.remedy), *doubts]
    if node is not None and not node.reachable:
        return [f"the Sentinels report {named} as the master, but it could not be queried: {node.error}"]
    return doubts


def _require_time(request: Request) -> None:
    """Check that the ``not_after`` deadline had not passed when the run began. This also applies in check mode.

    Raises:
        RefusedError: The deadline had passed.
    """
    if request.is_late:
        raise failure("too_late", f"it is past not_after ({request.not_after})")


def _unmatched_hosts(snapshot: Snapshot, request: Request) -> list[str]:
    """Return a note on the hosts in ``avoid`` that run no server of this deployment, since they may be typos."""
    unmatched = [
        host for host in request.avoid if not any(snapshot.on_host(server, (host,)) for server in snapshot.servers)
    ]
    return [f"no server of {request.master_name} is on {', '.join(unmatched)}"] if unmatched else []


def _require_known_hosts(snapshot: Snapshot, request: Request) -> None:
    """Check that at least one host in ``avoid`` runs a server of this deployment.

    One match is enough, because the user may list several addresses of the same host.

    Raises:
        RefusedError: No host matches. After a typo, the user might otherwise shut down a host that still runs the
            master.
    """
    if not request.avoid or any(snapshot.on_host(address, request.avoid) for address in snapshot.servers):
        return
    hosts = ", ".join(sorted({address.host for address in snapshot.servers}))
    raise refuse(
        [
            refusal(
                "avoid_unknown",
                f"no server of {request.master_name} is on {', '.join(request.avoid)}; its servers are on {hosts}",
                NAME_THE_HOST,
            )
        ]
    )
