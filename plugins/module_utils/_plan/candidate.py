# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the replica to promote, and finds the other replicas that Sentinel could choose instead.

A "hidden" replica is one that Sentinel does not list in ``SENTINEL REPLICAS``, but may still promote.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property

from .._checks.min_replicas import too_few_after
from .._checks.permissions import check_failover_permitted
from .._checks.replica_difference import Weight, as_check, described, shown
from .._checks.replicas import hidden_check, how_to_resolve
from .._checks.takeover.replica_comparison import ReplicaComparison, compare, foresee_failback
from .._model.address import Address
from .._model.command_line import Remedy
from .._model.finding import WARNING, Check, critical, refusal, refuse
from .._model.identity import known_replicas, own_nodes
from .._model.notes import DIFFERS, warning
from .._model.request import Request
from .._model.snapshot import SentinelView, Snapshot, runs_older_version
from .._model.strategy import PromotedBy, Promoter
from .._model.versions import can_copy, unknown_format
from .._model.wording import joined
from .._state.commands import SETTING_COMMANDS, is_reachable, may
from .._state.eligibility import (
    IN_MAINTENANCE,
    REFUSES_WRITES,
    Eligibility,
    assess_for_switchover,
    reason_remedy,
    skipped_writes,
)
from .._state.hosts import require_known_hosts
from .._state.markers import own_priority
from .leader import eligible_leaders
from .preference import preference_notes, shared_zone
from .ranking import best_suited, may_lack_aof, must_await_aof, obstacles
from .who_promotes import find_promoter

HARMS_AS_MASTER = ("target_too_small", REFUSES_WRITES, IN_MAINTENANCE)
"""Reason codes for replicas that can be promoted, but would then evict keys, reject writes or go down."""
_UNLISTED = "is listed by no reachable Sentinel, so this run cannot choose it"


@dataclass(frozen=True)
class Move:
    """The inputs for planning a switchover: the chosen replica, the other replicas, and the usable Sentinels.

    Attributes:
        snapshot: The state of all Sentinels and nodes.
        request: The user's options.
        old_master: The master now.
        target: The replica to promote.
        wanted: Whether exactly this replica must be promoted: the user set ``target`` or ``avoid``, or the replica is
            preferred for its host, version, zone or similarity to the master.
        others: All other replicas that should follow the new master afterwards.
        electable: The other replicas that a Sentinel could choose.
        leaders: The Sentinels that could run the failover, and that permit ``SENTINEL FAILOVER``.
        promoter: Whether the module or Sentinel promotes in the ``fenced`` strategy, which stops writes first.
        notes: Notes and warnings for the user.
        unsuited: The replicas that are unfit to be master. Like lagging replicas, they must not be promoted.
        more_harmful: The replicas that Sentinel could prefer, but that would do more harm than ``target``. They still
            catch up, so that they have every write if ``target`` crashes.
        known_losses: The replicas that are known to lack data, each with the evidence.
    """

    snapshot: Snapshot
    request: Request
    old_master: Address
    target: Eligibility
    wanted: bool
    others: tuple[Address, ...]
    electable: tuple[Eligibility, ...]
    leaders: tuple[SentinelView, ...]
    promoter: Promoter
    notes: tuple[str, ...]
    unsuited: tuple[Address, ...] = ()
    more_harmful: tuple[Address, ...] = ()
    known_losses: tuple[tuple[Address, str], ...] = ()

    @property
    def chosen_by_caller(self) -> bool:
        """Return whether the user restricted the choice of replica with ``target`` or ``avoid``."""
        return self.request.target is not None or bool(self.request.avoid)

    @property
    def waited(self) -> tuple[Eligibility, ...]:
        """Return the other replicas that must catch up before the master is demoted.

        These are the ones that Sentinel could choose and that are suitable, in sync and reachable.
        """
        suited = (replica for replica in self.electable if replica.address not in self.unsuited)
        return tuple(replica for replica in suited if replica.in_sync and is_reachable(self.snapshot, replica.address))

    @cached_property
    def lagging(self) -> tuple[Address, ...]:
        """Return the other replicas that Sentinel could promote, but that are behind, unreachable or unsuitable.

        The run does not wait for them to catch up, so promoting one could lose writes.
        """
        waited = {replica.address for replica in self.waited}
        return tuple(replica.address for replica in self.electable if replica.address not in waited)

    @property
    def outranking(self) -> tuple[Eligibility, ...]:
        """Return the other replicas that Sentinel could promote whose priority is the target's or better (lower)."""
        return tuple(replica for replica in self.electable if replica.priority <= self.target.priority)

    @property
    def harmful_rivals(self) -> tuple[Address, ...]:
        """Return the replicas that are unfit to be master, but that Sentinel may choose at their current priority."""
        return tuple(
            replica.address
            for replica in self.outranking
            if replica.address in self.unsuited
            or (not replica.hidden and any(code in HARMS_AS_MASTER for code, _text in replica.own_reasons))
        )

    @property
    def risks_ineligible(self) -> bool:
        """Return whether current priorities let Sentinel choose an ineligible replica, such as a lagging one."""
        return any(replica.own_reasons and not replica.hidden for replica in self.outranking)


def choose_move(snapshot: Snapshot, request: Request, old_master: Address, unsubscribed: Collection[Address]) -> Move:
    """Choose the replica to promote, the Sentinels that can run the failover, and who sends the promotion.

    ``unsubscribed`` are the Sentinels whose events the module cannot receive.

    Raises:
        RefusedError: No replica may be promoted, or no Sentinel may be told to fail over.
    """
    if not request.in_drain:
        require_known_hosts([snapshot], request.prefer, "prefer")
    eligibility = assess_for_switchover(snapshot, request.max_lag_bytes)
    compared = {replica.address: compare(snapshot, replica.address) for replica in eligibility}
    target, preference = _choose(snapshot, request, eligibility, compared)
    leaders = eligible_leaders(snapshot, target.address)
    permitted = critical(check_failover_permitted(snapshot, leaders))
    if permitted:
        raise refuse(permitted)
    leaders = [view for view in leaders if not view.failover_refused]
    short = _short_of_replicas(snapshot, old_master, target, eligibility)
    by_aof, aof_warnings = _aof_notes(snapshot, request, target, eligibility)
    preference += by_aof
    worse, worse_warnings = _more_harmful(snapshot, target, eligibility, compared)
    move = Move(
        snapshot,
        request,
        old_master,
        target,
        wanted=bool(request.target or request.avoid or preference) or snapshot.on_host(target.address, request.prefer),
        others=known_replicas(snapshot, (old_master, target.address)),
        electable=tuple(replica for replica in eligibility if replica.electable and replica.address != target.address),
        leaders=tuple(leaders),
        promoter=find_promoter(snapshot, request, target.address, leaders, unsubscribed),
        notes=(
            *preference_notes(snapshot, request, target.address, eligibility, compared),
            *preference,
            *aof_warnings,
            *worse_warnings,
            *_risks_to_data(snapshot, old_master, compared[target.address]),
            *_without_successor(snapshot, old_master, target.address, eligibility),
            *_with_older_successors(snapshot, old_master, target.address, eligibility),
            *_notes_on(request, compared[target.address]),
        ),
        # The priority of a hidden replica cannot be raised, so it has to be waited for.
        unsuited=tuple(
            replica.address
            for replica in eligibility
            if not replica.hidden
            and (replica.address in short or _is_unsuited(request, compared[replica.address], compared[target.address]))
        ),
        more_harmful=tuple(worse),
        known_losses=tuple((address, comparison.loss) for address, comparison in compared.items() if comparison.loss),
    )
    unwanted = _unwanted_hidden(move)
    if unwanted and move.promoter.by == PromotedBy.SENTINEL:
        text = f"is listed by no reachable Sentinel, but Sentinel might promote it instead of {target.address}"
        raise refuse([hidden_check(snapshot, unwanted, text)])
    return move


def _risks_to_data(snapshot: Snapshot, old_master: Address, target: ReplicaComparison) -> Iterator[str]:
    """Yield a note for each reason why promoting ``target`` may lose data, such as an older server version."""
    replica, master = snapshot.node(target.address), snapshot.node(old_master)
    if replica and master and runs_older_version(snapshot, target.address, old_master):
        yield warning(
            f"{target.address} may lack writes: it runs {replica.program}, and skips any command that it does not know"
            f" from its master, which runs {master.program}"
        )
    if replica and (unsure := [node.address for node in own_nodes(snapshot) if can_copy(node, replica) is None]):
        yield warning(unknown_format(replica.program, joined(unsure)))
    if target.early_expiry:
        yield warning(target.early_expiry)
    if skipped := skipped_writes(replica):
        yield f"{target.address} may lack writes: {skipped}"
    if obstacle := foresee_failback(snapshot, old_master, target.address).obstacle:
        yield obstacle


def _without_successor(
    snapshot: Snapshot, old_master: Address, target: Address, replicas: list[Eligibility]
) -> list[str]:
    """Warn if every other node has ``replica-priority 0``, as at the end of a migration."""
    others = [replica for replica in replicas if replica.address != target]
    if own_priority(snapshot.node(old_master)) != 0 or any(replica.priority for replica in others):
        return []
    return [
        warning(
            f"no node can replace {target} if it fails: replica-priority is 0 on"
            f" {joined([old_master, *(replica.address for replica in others)])}.",
            "Add a replica, or give one of these nodes another replica-priority.",
        )
    ]


def _with_older_successors(
    snapshot: Snapshot, old_master: Address, target: Address, replicas: list[Eligibility]
) -> list[str]:
    """Warn if the next failover can only go to an older version."""
    others = [old_master] if own_priority(snapshot.node(old_master)) != 0 else []
    others += [replica.address for replica in replicas if replica.address != target and replica.priority]
    if not (others and all(runs_older_version(snapshot, successor, target) for successor in others)):
        return []
    return [
        warning(
            f"each node that can replace {target} runs another version, and skips the commands that it does not know.",
            f"A failover would lose such writes, so use no new command until the version is the same on {joined(others)}.",
        )
    ]


def _aof_notes(
    snapshot: Snapshot, request: Request, target: Eligibility, eligibility: list[Eligibility]
) -> tuple[tuple[str, ...], list[str]]:
    """Return notes on the replicas that were passed over for an unfinished append-only file, and warnings.

    A warning is for such a replica that will or may be promoted all the same.
    """
    if must_await_aof(snapshot, request, target.address):
        return (), [f"the switchover waits up to {request.timeout_s:g} s for the append-only file of {target.address}"]
    if may_lack_aof(snapshot, target.address):
        return (), [_aof_warning(target.address)]
    rivals = [
        replica
        for replica in eligibility
        if replica.electable and replica is not target and replica.priority <= target.priority
    ]
    writing = [rival.address for rival in rivals if may_lack_aof(snapshot, rival.address)]
    if request.target is not None:
        return (), []
    # A priority that cannot be raised must not become a reason to refuse the switchover.
    can_steer = all(not rival.hidden and may(snapshot.node(rival.address), SETTING_COMMANDS) for rival in rivals)
    if not can_steer:
        return (), list(map(_aof_warning, writing))
    return tuple(_aof_note(snapshot, target.address, address) for address in writing), []


def _aof_note(snapshot: Snapshot, target: Address, passed_over: Address) -> str:
    note = f"{target} is preferred to {passed_over}, which is writing its append-only file"
    zone = "" if shared_zone(snapshot, target) else shared_zone(snapshot, passed_over)
    return f"{note}, although that replica is in the master's availability zone {shown(zone)}" if zone else note


def _aof_warning(replica: Address) -> str:
    return warning(
        f"{replica} is still writing its append-only file. If this is the first such file since a full resync, a crash"
        " after its promotion and before the file is complete could restart it with old data, and its replicas would"
        " resync from it.",
        "To avoid this risk, switch over when its INFO shows aof_rewrite_in_progress:0 and aof_rewrite_scheduled:0.",
    )


def _notes_on(request: Request, target: ReplicaComparison) -> list[str]:
    """Return notes on how the replica to promote differs from the master, and on what could not be compared."""
    # The setting may be a part of a user, as in "keys of user app".
    unexpected = [row for row in target.differences if row.setting.rpartition(" of ")[2] not in request.edited]
    others = [difference for difference in unexpected if not difference.prevents_failback]
    notes = [f"before the switchover, {target.address} {DIFFERS} {described(others)}"] if others else []
    if one_way := [difference for difference in target.differences if difference.prevents_failback]:
        check = as_check(target.address, one_way, WARNING)
        notes.append(warning(f"{check.detail}.", check.remedy))
    return notes + [why for _check, why in target.unread]


def _is_unsuited(request: Request, other: ReplicaComparison, target: ReplicaComparison) -> bool:
    """Return whether Sentinel must be kept from promoting the replica ``other`` instead of the chosen ``target``.

    Each argument lists how that replica differs from the master, for example in its settings. ``other`` is ruled out by
    a difference that blocks promotion. A critical difference that the user has chosen to accept also rules it out, if
    ``target`` has no critical difference.
    """
    needs_waiver = bool(other.at_least(Weight.CRITICAL)) and not target.at_least(Weight.CRITICAL)
    return needs_waiver or bool(obstacles(request, other))


def _more_harmful(
    snapshot: Snapshot,
    target: Eligibility,
    eligibility: list[Eligibility],
    compared: Mapping[Address, ReplicaComparison],
) -> tuple[list[Address], list[str]]:
    """Find the replicas that Sentinel could prefer to ``target``, although they would do more harm as the master.

    Sentinel chooses the replica whenever this host stalls. Return the replicas that Sentinel can be kept from choosing,
    and a warning about each of the others. A priority that cannot be raised must not become a reason to refuse the
    switchover.
    """
    chosen = compared[target.address]
    rivals = [
        replica
        for replica in eligibility
        if replica.electable and replica is not target and replica.priority <= target.priority
    ]
    worse = [rival for rival in rivals if chosen.made and compared[rival.address].harm > chosen.harm]
    fixed = [
        rival.address
        for rival in rivals
        if not rival.hidden and not may(snapshot.node(rival.address), SETTING_COMMANDS)
    ]
    kept_out = [rival.address for rival in worse if not rival.hidden and not fixed]
    return kept_out, [
        warning(
            f"if the promotion is left to Sentinel, it may choose {rival.address}, which {DIFFERS}"
            f" {described(compared[rival.address].at_least(Weight.HARMFUL))}. The run cannot prevent that, because "
            + (
                "no Sentinel lists that replica."
                if rival.hidden
                else f"it lacks the access to change and save replica-priority on {joined(fixed)}."
            ),
            f"Remove the difference, or give {rival.address} a replica-priority above {target.priority}: Sentinel"
            " prefers lower numbers.",
        )
        for rival in worse
        if rival.address not in kept_out
    ]


def _short_of_replicas(
    snapshot: Snapshot, old_master: Address, target: Eligibility, eligibility: list[Eligibility]
) -> list[Address]:
    """Return the other replicas that, once promoted, would have too few replicas for their ``min-replicas-to-write``.

    Sentinel is kept from choosing them. The list is empty if ``target`` has the same problem, the master is
    unreachable, or the priorities cannot be changed.
    """
    master = snapshot.node(old_master)
    # Without a master every link is down. That does not show which replicas will follow the new master.
    if master is None or not master.reachable or too_few_after(snapshot, target.address):
        return []
    rivals = [
        replica
        for replica in eligibility
        if replica.electable and not replica.hidden and replica.address != target.address
    ]
    # No data are at risk, so a priority that cannot be raised must not become a reason to refuse the move.
    if not all(
        may(snapshot.node(rival.address), SETTING_COMMANDS) for rival in rivals if rival.priority <= target.priority
    ):
        return []
    return [rival.address for rival in rivals if too_few_after(snapshot, rival.address)]


def _choose(
    snapshot: Snapshot, request: Request, eligibility: list[Eligibility], compared: Mapping[Address, ReplicaComparison]
) -> tuple[Eligibility, tuple[str, ...]]:
    """Return the replica to promote, and notes that explain the choice if Sentinel might have picked another replica.

    ``compared`` has each replica's differences from the master. Raise ``RefusedError`` if no replica qualifies.
    """
    if request.target is not None:
        named = _named(snapshot, request, request.target, eligibility)
        if failed := obstacles(request, compared[named.address]):
            raise refuse(failed)
        return named, ()
    allowed = [
        replica
        for replica in eligibility
        if not replica.hidden and not snapshot.on_host(replica.address, request.avoid)
    ]
    if request.avoid and not allowed:
        raise refuse(
            [
                refusal(
                    "avoid_leaves_nobody",
                    f"every replica of {snapshot.master_name} that Sentinel lists is on a host to avoid"
                    f" ({', '.join(request.avoid)})",
                    _avoid_remedy(snapshot, request, eligibility),
                )
            ]
        )
    if not allowed:
        raise refuse([hidden_check(snapshot, eligibility, _UNLISTED)])
    suited, notes = best_suited(snapshot, request, allowed, compared)
    if not suited:
        raise refuse(_why_no_replica_is_eligible(snapshot, request, allowed, compared))
    return suited[0], notes


def _avoid_remedy(snapshot: Snapshot, request: Request, replicas: list[Eligibility]) -> str:
    """Return the advice for a user whose ``avoid`` option excludes every replica.

    Avoiding fewer hosts cannot help if one host has all nodes.
    """
    nodes = [
        address
        for address in (snapshot.master_address, *(replica.address for replica in replicas))
        if address is not None
    ]
    if not any(all(snapshot.on_host(node, (host,)) for node in nodes) for host in request.avoid):
        return "Drain fewer hosts at a time, or add a replica elsewhere."
    example = next(
        (str(replica.address) for replica in replicas if not replica.reasons and not replica.hidden), "HOST:PORT"
    )
    return (
        f"All nodes are on one host. To switch over within it, run failover with target={example} instead of avoid."
        " To drain the host, first add a replica elsewhere."
    )


def _why_no_replica_is_eligible(
    snapshot: Snapshot, request: Request, allowed: list[Eligibility], compared: Mapping[Address, ReplicaComparison]
) -> list[Check]:
    """Return the failed checks that explain why no replica in ``allowed`` can be promoted, best replica first."""
    differing = sorted(
        (compared[replica.address] for replica in allowed if replica.eligible), key=lambda comparison: comparison.harm
    )
    return [check for comparison in differing for check in obstacles(request, comparison)] + [
        refusal(
            "no_suitable_replica",
            f"{replica.address} cannot be promoted: {replica.why_not}",
            reason_remedy(snapshot, replica.address, replica.reasons[0][0], request.max_lag_bytes),
        )
        for replica in allowed
        if not replica.eligible
    ]


def require_target_not_avoided(snapshot: Snapshot, request: Request, target: Address) -> None:
    """Raise ``RefusedError`` if the node that ``target`` names is on a host to avoid, whatever its role is."""
    if snapshot.on_host(target, request.avoid):
        remedy = "Name a target on another host, or set no target."
        raise refuse([refusal("target_avoided", f"the target {target} is on a host to avoid", remedy)])


def _named(snapshot: Snapshot, request: Request, target: Address, eligibility: list[Eligibility]) -> Eligibility:
    """Look up the replica named by the ``target`` option. Raise ``RefusedError`` if it is unknown or not eligible."""
    named = next((replica for replica in eligibility if snapshot.same(replica.address, target)), None)
    if named is None:
        # The target may be the IP address of a replica that only the master lists, by a name.
        by_name = how_to_resolve(snapshot, [replica.address for replica in eligibility])
        raise refuse(
            [
                refusal(
                    "target_unknown",
                    f"{target} is not a known replica of {snapshot.master_name}; its replicas are"
                    f" {', '.join(sorted(str(replica.address) for replica in eligibility))}",
                    Remedy("Name a replica as Sentinel shows it (topology_info lists them).", by_name),
                )
            ]
        )
    require_target_not_avoided(snapshot, request, named.address)
    if named.hidden:
        raise refuse([hidden_check(snapshot, [named], _UNLISTED)])
    if not named.eligible:
        raise refuse(
            [
                refusal(code, f"{named.address}: {text}", reason_remedy(snapshot, target, code, request.max_lag_bytes))
                for code, text in named.reasons
            ]
        )
    return named


def _unwanted_hidden(move: Move) -> list[Eligibility]:
    """Return the replicas that Sentinel does not list, but might promote against the user's ``target`` or ``avoid``.

    Raising their ``replica-priority`` would not help: there is no way to see whether Sentinel has noticed the change.
    """
    avoid = move.request.avoid
    return [
        replica
        for replica in move.outranking
        if replica.hidden and (move.request.target is not None or move.snapshot.on_host(replica.address, avoid))
    ]
