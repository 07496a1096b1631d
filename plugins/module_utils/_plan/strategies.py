# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks which switchover strategies are possible, and builds the plan for one.

A new strategy is one more entry of ``PLANNERS``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Callable

from .._checks.master import MINIMUM_SERVER, check_connections, check_master_node
from .._checks.min_replicas import check_writes_after
from .._checks.replicas import check_hidden_replicas
from .._checks.replication_login import by_certificate
from .._model.address import Address
from .._model.command_line import Remedy
from .._model.errors import ErrorKind, RefusedError
from .._model.finding import Check, critical, refusal, refuse
from .._model.hints import GO_UNCHECKED
from .._model.libraries import with_libraries
from .._model.move_options import AUTO, LATE
from .._model.notes import warning
from .._model.release import ClosingCost, Release, plan_release, release_warnings
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.strategy import PromotedBy, Strategy
from .._state.access import access_check, is_outside_network, outside_network_check
from .._state.commands import (
    NEW_MASTER_COMMANDS,
    OLD_MASTER_COMMANDS,
    PAUSE_COMMANDS,
    SETTING_COMMANDS,
    command_checks,
    unclosed_warning,
    why_cannot_close,
)
from .._state.deployment_state import Situation, deployment_state
from .._state.lost_master import is_stalled, why_replicas_may_be_older
from .._state.next_commands import recover_command
from .._state.node_state import DEAD_AFTER_MS, silence_ms
from .._state.saving import how_to_save
from .candidate import Move
from .clients import (
    backup_warnings,
    client_groups,
    duplicate_write_warnings,
    framework_notes,
    may_have_proxy,
    rows_of,
    socket_warnings,
    unmatched_entry_warnings,
)
from .fence import FenceKind, fence_budget_ms, fence_kind, lease_ms
from .plan import Action, Plan, Repair, self_recovery_within_ms
from .priorities import (
    any_candidate_will_do,
    fenced_overrides,
    precautionary_overrides,
    steered_away_from,
    unfenced_overrides,
    unsteerable_rivals,
)
from .ranking import must_await_aof
from .write_pause import COORDINATED_WRITE_PAUSE_MS, PLAIN_WRITE_PAUSE_MS, clients_pause_ms, promotion_pause

NO_ACCESS_CODES = (
    "node_unreachable",
    "node_auth",
    "node_tls",
    "node_not_permitted",
    "node_clients",
    "command_unavailable",
)
"""Error codes that only mean that this module lacks access to a node. A coordinated failover can still work."""

_OUT_OF_DATE = (ErrorKind.CERTIFICATE_EXPIRED, ErrorKind.CERTIFICATE_NOT_YET_VALID)
"""TLS errors that affect connections between the servers too, not only those from this host."""


def is_down(snapshot: Snapshot) -> bool:
    """Return whether every Sentinel says that the master is down by quorum (``o_down``)."""
    return snapshot.master_is_down


def plan_move(move: Move, repairs: tuple[Repair, ...]) -> Plan:
    """Plan the switchover with the strategy that the user set, or for ``auto`` with the safest one that is possible.

    ``repairs`` is the cleanup after an interrupted run, which is added to the plan.

    Raises:
        RefusedError: No permitted strategy is possible; the error names every reason.
    """
    strategy = move.request.strategy
    asked = Strategy(strategy) if strategy != AUTO else _automatic(move)
    blockers = fenced_blockers(move)
    if asked == Strategy.FENCED and blockers:
        raise refuse(blockers)
    if asked != Strategy.FENCED:
        _require_unfenced_strategy(move, asked, blockers)
    plan = PLANNERS[asked](move, blockers)
    plan = _with_clients(move, plan)
    plan = replace(plan, awaits_aof=must_await_aof(move.snapshot, move.request, move.target.address))
    return replace(plan, repairs=repairs, notes=(*move.notes, *plan.notes), known_losses=move.known_losses)


def _with_clients(move: Move, plan: Plan) -> Plan:
    """Add the master's clients to the plan: who they are, when they are disconnected, and any warnings."""
    master = move.snapshot.node(move.old_master)
    rows = with_libraries(rows_of(master), move.request.client_libraries)
    unmatched = unmatched_entry_warnings(master, move.request.client_libraries)
    warnings = (
        *duplicate_write_warnings(rows),
        *socket_warnings(move.old_master, rows),
        *backup_warnings(move.snapshot),
    )
    plan = replace(plan, notes=(*plan.notes, *unmatched, *warnings))
    if plan.strategy != Strategy.FENCED:
        return replace(plan, clients=client_groups(rows, None))
    pause_ms = min(plan.lease_ms, plan.fence_budget_ms) if plan.fence == FenceKind.PAUSE else 0
    is_late = move.request.disconnect_clients == LATE
    cost = ClosingCost(len(rows), _known(master).kills_many_ids)
    is_quick = plan.promotion == PromotedBy.MODULE
    release = Release() if is_late else plan_release(rows, cost, plan.lease_ms, pause_ms, is_quick)
    why_unclosed = why_cannot_close(move.snapshot.node(plan.replica_to_promote)) if is_quick else ""
    unclosed = [unclosed_warning(plan.replica_to_promote, why_unclosed)] if why_unclosed else []
    return replace(
        plan,
        release=release,
        clients=client_groups(rows, release, plan.fence == FenceKind.MIN_REPLICAS, may_have_proxy(master)),
        write_pause_ms=plan.write_pause_ms + clients_pause_ms(rows, release),
        pause_cause=plan.pause_cause or f"the master has {len(rows)} connections to pause or close",
        notes=(*plan.notes, *release_warnings(release), *unclosed, *framework_notes(master, rows)),
    )


def _automatic(move: Move) -> Strategy:
    """Choose the strategy for ``auto``. While the master may be up, no strategy is chosen that could lose a write.

    Raises:
        RefusedError: No strategy is left.
    """
    blockers = fenced_blockers(move)
    if not blockers:
        return Strategy.FENCED
    if any(check.name not in NO_ACCESS_CODES for check in blockers):
        # These problems affect any demotion of this master, so no other strategy helps.
        raise refuse(blockers)
    if is_down(move.snapshot):
        return Strategy.PLAIN
    if any(view.coordinated for view in move.leaders):
        _require_logins(move, blockers)
        return Strategy.COORDINATED
    raise _no_lossless_way(move.snapshot, blockers)


def _require_logins(move: Move, blockers: list[Check]) -> None:
    """Refuse to fall back to a coordinated failover unless the master and every electable replica were queried.

    Otherwise nothing shows whether the replica that Sentinel promotes can hold the data and serve the applications.
    The error also lists ``blockers``, the failed checks that ruled out the preferred ``fenced`` strategy.
    """
    _require_master_recently_seen(move)
    addresses = (move.old_master, move.target.address, *(replica.address for replica in move.electable))
    failed = [check for address in addresses for check in _unreachable_checks(address, move.snapshot.node(address))]
    if not failed:
        return
    error = refuse([*failed, *(check for check in blockers if check not in failed)])
    # With such a certificate, the demoted master could not connect to the replica either, and no node would be a master.
    is_out_of_date = any(node and node.error_kind in _OUT_OF_DATE for node in map(move.snapshot.node, addresses))
    is_dead = deployment_state(move.snapshot).situation == Situation.MASTER_DEAD
    if not (is_out_of_date or is_dead or (move.chosen_by_caller and unsteerable_rivals(move))):
        error = RefusedError(error.code, error.message, Remedy(error.remedy, GO_UNCHECKED), error.phase, error.seen)
    raise error


def _require_master_recently_seen(move: Move) -> None:
    """Refuse a switchover if no server has had contact with the master for seconds.

    A master that has only just died is detected later, during the run.
    """
    state = deployment_state(move.snapshot)
    if state.situation == Situation.MASTER_DEAD and (silence_ms(move.snapshot, move.old_master) or 0) >= DEAD_AFTER_MS:
        raise refuse([refusal("master_silent", state.headline)])


def _require_unfenced_strategy(move: Move, asked: Strategy, blockers: list[Check]) -> None:
    """Check the preconditions of the ``coordinated`` or ``plain`` strategy, in which the module does not stop writes.

    ``asked`` is the strategy to check, and ``blockers`` are the failed checks of the ``fenced`` strategy.

    Raises:
        RefusedError: The servers could not hand over, or Sentinel could not be made to choose the replica that the
            caller wants.
    """
    if asked != Strategy.PLAIN and any(check.name not in NO_ACCESS_CODES for check in blockers):
        raise refuse(blockers)
    if asked == Strategy.COORDINATED:
        _require_master_recently_seen(move)
    not_overridable = unsteerable_rivals(move)
    # With plain, a loss is accepted, or the master is dead and any replica is better than none.
    must_avoid = bool(move.harmful_rivals) and asked == Strategy.COORDINATED and not move.request.accept_loss
    if not_overridable and (move.chosen_by_caller or must_avoid):
        if rejected := next((check for check in blockers if check.name == "node_auth"), None):
            # The cause is a forgotten password. Advising to omit the target would lead to a switchover without checks.
            raise refuse([replace(rejected, name="target_not_steerable")], blockers)
        unsuited = ", ".join(map(str, move.harmful_rivals))
        way_out = (
            f"set replica-priority 0 on the replicas that must not become the master: {unsuited}"
            if must_avoid
            else "omit target and avoid"
        )
        named = ", ".join(map(str, not_overridable))
        raise refuse(
            [
                refusal(
                    "target_not_steerable",
                    f"Sentinel might choose {named} instead of {move.target.address}, and this host cannot set"
                    " replica-priority there to prevent that",
                    f"Let this host reach the replicas with a user that may CONFIG SET, or {way_out}.",
                ),
                *blockers,
            ]
        )


# ---- fenced ----------------------------------------------------------------------------------------------------------


def fenced_blockers(move: Move) -> list[Check]:
    """Return the failed checks that rule out the ``fenced`` strategy, in which the module stops writes first.

    Some of these checks rule out every strategy.
    """
    snapshot = move.snapshot
    master, candidate = snapshot.node(snapshot.master_address), snapshot.node(move.target.address)
    blockers = critical(check_master_node(snapshot)) + _master_blockers(master)
    blockers += _candidate_blockers(move, master, candidate)
    for override in fenced_overrides(move):
        node = snapshot.node(override.address)
        blockers += _unreachable_checks(override.address, node) or command_checks(
            _known(node), SETTING_COMMANDS, "a replica that must not be chosen"
        )
    blockers += critical(check_hidden_replicas(snapshot, move.request.max_lag_bytes))
    if master is not None and master.reachable:
        # Without a master every link is down. That does not show which replicas will follow the new master.
        blockers += check_writes_after(snapshot, move.target.address)
    return blockers


def _known(node: NodeView | None) -> NodeView:
    if node is None:
        raise ValueError("this node was not queried")
    return node


def _unreachable_checks(address: Address, node: NodeView | None) -> list[Check]:
    """Return a list with one failed check if the node could not be queried, or else an empty list."""
    if node is not None and node.reachable:
        return []
    return [access_check(node or NodeView(address, "it was not queried"))]


def _master_blockers(master: NodeView | None) -> list[Check]:
    if master is None or not master.reachable or not master.is_master:
        return []
    fence_commands = PAUSE_COMMANDS if master.may_be_paused else SETTING_COMMANDS
    checks = command_checks(master, (*OLD_MASTER_COMMANDS, *fence_commands), "the old master")
    return checks + check_connections(master, "the old master")


def _candidate_blockers(move: Move, master: NodeView | None, candidate: NodeView | None) -> list[Check]:
    unasked = _unreachable_checks(move.target.address, candidate)
    if unasked or master is None or not master.reachable:
        return unasked
    node = _known(candidate)
    checks = _follow_checks(master, node) + check_connections(node, "the replica to promote")
    if move.promoter.by == PromotedBy.MODULE:
        checks += command_checks(node, NEW_MASTER_COMMANDS, "the replica to promote")
    if node.compatible_version < MINIMUM_SERVER:
        checks.append(refusal("server_too_old", f"{node.address} runs a version before 6.0", "Upgrade it."))
    return checks


def _follow_checks(master: NodeView, candidate: NodeView) -> list[Check]:
    if candidate.password_set and master.master_auth_set is False and not by_certificate(master, candidate):
        return [
            refusal(
                "masterauth_missing",
                f"{candidate.address} requires a password, and {master.address} has no masterauth: once demoted,"
                f" {master.address} could not log in to the new master",
                "CONFIG SET masterauth (and masteruser) on every node, the master too,"
                f" and {how_to_save(master, candidate)}.",
            )
        ]
    return []


def _fenced(move: Move, _blockers: list[Check]) -> Plan:
    snapshot, target, promoter = move.snapshot, move.target, move.promoter
    node = _known(snapshot.node(move.old_master))
    not_waited = (
        f"the run does not wait for the replica {replica.address} to catch up: {replica.why_not}"
        for replica in move.electable
        if not replica.in_sync
    )
    pause_ms, pause_cause = promotion_pause(snapshot, target.address, promoter.by)
    plan = Plan(
        Action.MOVE,
        move.old_master,
        strategy=Strategy.FENCED,
        new_master=target.address,
        other_candidates=tuple(replica.address for replica in move.waited),
        others=move.others,
        lagging=move.lagging,
        priority_overrides=(*fenced_overrides(move), *precautionary_overrides(move)),
        priorities=(
            (target.address, target.priority),
            *((replica.address, replica.priority) for replica in move.electable),
        ),
        any_candidate=any_candidate_will_do(move),
        leaders=promoter.leaders,
        promotion=promoter.by,
        promotion_reason=promoter.reason,
        fence=fence_kind(node),
        lease_ms=lease_ms(snapshot.down_after_ms),
        fence_budget_ms=fence_budget_ms(move.request.catch_up_timeout_s, snapshot.down_after_ms),
        down_after_ms=snapshot.down_after_ms,
        self_recovery_ms=self_recovery_within_ms(node, snapshot.down_after_ms),
        write_pause_ms=pause_ms,
        pause_cause=pause_cause,
        notes=(*_fence_notes(node), *not_waited),
    )
    return steered_away_from(plan, move.more_harmful)


def _fence_notes(master: NodeView) -> list[str]:
    commands = ", ".join(master.unpausable_commands)
    if not (master.write_pause and commands):
        return []
    risk = f"that node has run {commands}, which can crash some server or module versions during CLIENT PAUSE"
    if not master.may_be_paused:
        return [f"writes on {master.address} are refused, not paused, during the switchover: {risk}"]
    return [
        warning(
            f"writes on {master.address} are paused, although {risk}.",
            "Send no such command during the switchover, or permit the collection's user CONFIG GET and CONFIG SET,"
            " so that the run can stop writes with min-replicas-to-write instead.",
        )
    ]


# ---- by Sentinel itself ----------------------------------------------------------------------------------------------


def _by_sentinel(move: Move, strategy: Strategy, leaders: list[SentinelView], blockers: list[Check]) -> Plan:
    """Build the base plan for the ``coordinated`` and ``plain`` strategies, in which Sentinel promotes the replica.

    ``leaders`` are the Sentinels that could run the failover. ``blockers`` are the failed checks that keep the module
    from stopping writes itself.
    """
    node = move.snapshot.node(move.old_master)
    return Plan(
        Action.MOVE,
        move.old_master,
        strategy=strategy,
        new_master=move.target.address,
        others=move.others,
        lagging=move.lagging,
        priority_overrides=unfenced_overrides(move, strategy),
        leaders=_last_asked_first(move.snapshot, leaders),
        promotion=PromotedBy.SENTINEL,
        promotion_reason="Sentinel promotes in this strategy",
        down_after_ms=move.snapshot.down_after_ms,
        master_reachable=node is not None and node.reachable,
        notes=tuple(f"strategy fenced is not possible: {check.detail}" for check in blockers),
    )


def _coordinated(move: Move, blockers: list[Check]) -> Plan:
    capable = [view for view in move.leaders if view.coordinated]
    if not capable:
        versions = ", ".join(sorted({".".join(map(str, view.version)) for view in move.leaders}))
        raise refuse(
            [
                refusal(
                    "strategy_unavailable",
                    f"no eligible Sentinel supports COORDINATED, which needs Valkey 9 (versions found: {versions})",
                    "Use strategy=fenced.",
                )
            ]
        )
    plan = _by_sentinel(move, Strategy.COORDINATED, capable, blockers)
    notes = (*plan.notes, *_rejected_login_warnings(blockers))
    if is_outside_network(move.snapshot):
        remedy = outside_network_check(move.snapshot).remedy
        notes += (f"from here, the run cannot prove that no write is lost, and a failback may be refused. {remedy}",)
    cause = "with strategy coordinated, Sentinel leads the handover, and takes each step on its own timers"
    return replace(plan, write_pause_ms=COORDINATED_WRITE_PAUSE_MS, pause_cause=cause, notes=notes)


def _rejected_login_warnings(blockers: list[Check]) -> list[str]:
    if not any(check.name == "node_auth" for check in blockers):
        return []
    return [
        warning(
            "a node rejected the login, so the switchover is left to Sentinel (strategy coordinated) without checking"
            " that node's masterauth, memory, users, modules and settings. If the handover fails, writes can stop for"
            " 10 s or longer, and Sentinel then postpones automatic failovers.",
            "Set redis_password (and redis_username for an ACL user) correctly to enable these checks.",
        )
    ]


def _plain(move: Move, blockers: list[Check]) -> Plan:
    _require_acceptance(move)
    loss = (
        "the Sentinels see the master down: any write that it had not replicated is lost"
        if is_down(move.snapshot)
        else "any write that the old master has not replicated by the promotion, or acknowledges after it, is lost"
    )
    plan = _by_sentinel(move, Strategy.PLAIN, list(move.leaders), blockers)
    cause = "with strategy plain, Sentinel leads the failover, and demotes a live old master only after ten seconds"
    return replace(plan, write_pause_ms=PLAIN_WRITE_PAUSE_MS, pause_cause=cause, notes=(*plan.notes, loss))


def _require_acceptance(move: Move) -> None:
    """Allow the ``plain`` strategy only if the user set ``accept_loss``, or the master is certainly down or loading.

    After a bare ``SENTINEL FAILOVER``, a live master keeps acknowledging writes until Sentinel demotes it. It then
    resyncs from the new master, and those writes are gone.

    With ``expected_master``, an unreachable master also counts as down once no Sentinel has heard from it for
    ``DEAD_AFTER_MS``. Without ``accept_loss``, replicas that may have older data always cause a refusal.

    Raises:
        RefusedError: The caller does not accept a loss, and the master may be alive.
    """
    snapshot, request = move.snapshot, move.request
    if not request.accept_loss and (why := why_replicas_may_be_older(snapshot, request)):
        remedy = Remedy(
            "Set accept_loss to give up writes that the replicas lack. To keep every node's data, run:",
            recover_command(snapshot),
        )
        raise refuse([refusal("loss_not_accepted", why, remedy)])
    # A master that loads a snapshot acknowledges nothing, and waiting would lose more.
    is_loading = deployment_state(snapshot).situation == Situation.MASTER_LOADING
    if request.accept_loss or is_down(snapshot) or is_loading:
        return
    node, address = snapshot.node(snapshot.master_address), snapshot.master_address
    heard_ms = min((view.master.last_ok_ping_ms for view in snapshot.monitoring_sentinels if view.master), default=0)
    if node is not None and (node.reachable or node.error_code != "unreachable"):
        raise refuse(
            [
                refusal(
                    "loss_not_accepted",
                    f"the master {address} is up: with strategy plain,"
                    " any write that it acknowledges after a replica's promotion would be lost",
                    "Use strategy=fenced, which loses nothing. Only if these writes do not matter,"
                    " set accept_loss to true.",
                )
            ]
        )
    if is_stalled(snapshot, address):
        text = f"the master {address} accepts connections but does not answer this host, and no Sentinel sees it down"
        raise refuse([refusal("master_not_down", text, _lossless_remedy(snapshot))])
    if heard_ms < DEAD_AFTER_MS or request.expected_master is None:
        raise refuse(
            [
                refusal(
                    "master_not_down",
                    f"the master {address} cannot be queried from here, and not every Sentinel reports it as down by"
                    f" quorum (o_down); a Sentinel last reached it {heard_ms} ms ago",
                    _lossless_remedy(snapshot)
                    + " To fail over sooner, give expected_master: the run then goes ahead once no Sentinel has"
                    f" reached the master for {DEAD_AFTER_MS // 1000} s.",
                )
            ]
        )


def _last_asked_first(snapshot: Snapshot, leaders: list[SentinelView]) -> tuple[Address, ...]:
    """Order the Sentinels that could run the failover (``leaders``) so that the one clients query first is tried last.

    A Sentinel shows the old master in ``SENTINEL MASTERS`` until its own failover is over, and redis-py relies on that
    reply from the first Sentinel in its list.
    """
    addresses = [view.address for view in leaders]
    first = snapshot.sentinels[0].address
    return tuple(sorted(addresses, key=lambda address: address == first))


def _no_lossless_way(snapshot: Snapshot, blockers: list[Check]) -> RefusedError:
    """Build the error for ``strategy=auto`` when no lossless strategy is possible.

    ``blockers`` are the failed checks that keep the module from stopping writes. If the master is up, the message lists
    only these, because fixing them is all that the user has to do.
    """
    detail = "no lossless strategy is available, and not every Sentinel reports the master as down by quorum (o_down)"
    last = refusal("no_lossless_way", detail, _lossless_remedy(snapshot))
    return refuse(blockers, consequences=[last]) if _master_answers(snapshot) else refuse([*blockers, last])


def _master_answers(snapshot: Snapshot) -> bool:
    master = snapshot.node(snapshot.master_address)
    return master is not None and (master.reachable or master.error_code != "unreachable")


def _lossless_remedy(snapshot: Snapshot) -> str:
    if _master_answers(snapshot):
        return (
            "Fix the reported problems. Do not send SENTINEL FAILOVER instead: the master accepts connections,"
            " so acknowledged writes could be lost."
        )
    return (
        "If the master is up, make it reachable from here. If it is down, wait, and check with topology_info:"
        f" Sentinel marks a master as down after {snapshot.down_after_ms / 1000:g} s without an answer, and then"
        " normally fails over by itself within seconds."
    )


PLANNERS: dict[Strategy, Callable[[Move, list[Check]], Plan]] = {
    Strategy.FENCED: _fenced,
    Strategy.COORDINATED: _coordinated,
    Strategy.PLAIN: _plain,
}
"""Strategy -> the function that makes its plan from the move and from the obstacles to a fence."""
