# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Detects interrupted runs and failovers in progress, and plans how to finish them and clean up.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from .._checks.master import expected_mismatch, has_restarted_as_replica, last_copies
from .._model.address import Address
from .._model.finding import refuse
from .._model.hold import is_held
from .._model.identity import is_foreign, known_replicas, node_meant, other_names
from .._model.request import Request
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.strategy import PromotedBy, Promoter, Strategy
from .._state.markers import fenced_nodes, overridden_nodes
from .leader import eligible_leaders
from .plan import Action, Plan, Repair, self_recovery_within_ms
from .who_promotes import choose_promoter, find_promoter, scripted_sentinels

BEFORE_THE_PROMOTION = ("wait_start", "select_slave", "send_slaveof_noone", "wait_promotion")
"""The states of a failover whose leader has not yet seen the promoted replica become a master."""

GIVES_UP_MS = 1_001
"""The temporary ``failover-timeout`` that makes a Sentinel abort its failover.

It is no lower, so that failovers can still succeed if a killed run leaves the value behind.
"""
COORDINATED_MS = 10_001
"""The ``failover-timeout`` during a coordinated failover.

If the replica does not answer, writes are paused for as long.
"""
LOWERED_TIMEOUTS_MS = (GIVES_UP_MS, COORDINATED_MS)
"""The temporary timeouts. They are deliberately odd, so that the next run recognises one that a killed run left."""
DEFAULT_TIMEOUT_MS = 180_000
"""``SENTINEL_DEFAULT_FAILOVER_TIMEOUT`` (``sentinel.c``)."""


def find_repairs(snapshot: Snapshot) -> tuple[Repair, ...]:
    """Return the repairs needed after an interrupted run: settings to restore, and replicas to repoint."""
    return (*_leftover_setting_repairs(snapshot), *_chained_replica_repairs(snapshot))


def _leftover_setting_repairs(snapshot: Snapshot) -> tuple[Repair, ...]:
    """Return repairs for leftover values of ``replica-priority``, ``min-replicas-*`` and ``failover-timeout``."""
    repairs = [
        Repair(address, (("replica-priority", priority),)) for address, priority in overridden_nodes(snapshot).items()
    ]
    for address, (count, lag) in fenced_nodes(snapshot).items():
        repairs.append(Repair(address, (("min-replicas-to-write", count), ("min-replicas-max-lag", lag))))
    return (*repairs, *_failover_timeout_repairs(snapshot))


def _failover_timeout_repairs(snapshot: Snapshot) -> Iterator[Repair]:
    """Yield a repair for each Sentinel whose ``failover-timeout`` an interrupted run left lowered.

    It restores the highest value among the unaffected Sentinels, or else Sentinel's default.
    """
    found = {view.address: view.master.failover_timeout_ms for view in snapshot.monitoring_sentinels if view.master}
    usual_ms = max(
        (timeout_ms for timeout_ms in found.values() if timeout_ms not in LOWERED_TIMEOUTS_MS),
        default=DEFAULT_TIMEOUT_MS,
    )
    for sentinel, milliseconds in found.items():
        if milliseconds in LOWERED_TIMEOUTS_MS:
            yield Repair(sentinel, (("failover-timeout", usual_ms),), on_sentinel=True)


def _chained_replica_repairs(snapshot: Snapshot) -> list[Repair]:
    """Return repairs that repoint replicas to the master if a switchover left them following another replica.

    Sentinel would do that only after ``failover-timeout``. A node that may have the last copy of the data is skipped.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.is_master or snapshot.master_address is None:
        return []
    spared = last_copies(snapshot)
    replicas = {
        snapshot.identity(node.address): node
        for address in known_replicas(snapshot, (snapshot.master_address,))
        if (node := snapshot.node(address)) is not None and node.replication is not None and not node.is_master
    }
    return [
        Repair(node.address, follow=snapshot.master_address)
        for node in replicas.values()
        if node.replication is not None
        and node.replication.master is not None
        and snapshot.identity(node_meant(snapshot, node.address, node.replication.master)) in replicas
        and node.address not in spared
    ]


def is_fence(repair: Repair) -> bool:
    """Return whether the repair restores a ``min-replicas-to-write`` that an interrupted run raised to block writes."""
    return any(name == "min-replicas-to-write" for name, _value in repair.settings)


def plan_to_join(snapshot: Snapshot, request: Request) -> Plan | None:
    """Return the plan to wait for a Sentinel failover that is already running; ``None`` if there is none.

    Raises:
        RefusedError: Somebody else began the failover, ``expected_master`` is neither its old nor its new master, and
            it does not satisfy ``target`` or ``avoid``.
    """
    leading = [view for view in snapshot.monitoring_sentinels if view.master and view.master.failover_in_progress]
    if not leading or leading[0].master is None:
        return None
    view, entry = leading[0], leading[0].master
    # An interrupted run may have begun at the expected master, and may have moved the master since.
    if not _running_failover_matches_request(snapshot, request, entry.address, view.current) and not begun_by_a_run(
        snapshot
    ):
        now = f"Sentinel {view.address} leads a failover away from {entry.address}"
        raise refuse([expected_mismatch(now, request.expected_master)])
    return Plan(
        Action.JOIN,
        entry.address,
        leaders=(view.address,),
        others=known_replicas(snapshot, ()),
        # Which master the replicas are to follow is not known before the failover has ended.
        repairs=_leftover_setting_repairs(snapshot),
        notes=(
            f"a failover led by Sentinel {view.address} is in progress ({entry.failover_state});"
            " this run waits for it instead of starting another",
        ),
    )


def _running_failover_matches_request(
    snapshot: Snapshot, request: Request, old_master: Address, reported: Address | None
) -> bool:
    """Return whether a running Sentinel failover is compatible with the user's options.

    It is if ``expected_master`` is unset or names the old or new master, or if the new master satisfies ``target`` or
    ``avoid``. ``reported`` is the master according to the leading Sentinel, which is still the old one until the
    promotion.
    """
    if request.expected_master is None or snapshot.same(request.expected_master, old_master):
        return True
    if reported is None or snapshot.same(reported, old_master):
        return False
    return snapshot.same(request.expected_master, reported) or _unfinished_move_matches_request(
        snapshot, request, old_master, reported
    )


def begun_by_a_run(snapshot: Snapshot) -> bool:
    """Return whether every running Sentinel failover was certainly started by an interrupted run of this module.

    The sign is an old master that is a replica too early: this module demotes it before the failover, Sentinel at least
    eight seconds after the promotion. Coordinated failovers also demote early, so they never count.
    """
    led = [view for view in snapshot.monitoring_sentinels if view.master and view.master.failover_in_progress]
    return bool(led) and all(_was_master_demoted_before_failover(snapshot, view) for view in led)


def _was_master_demoted_before_failover(snapshot: Snapshot, leader: SentinelView) -> bool:
    if leader.master is None or leader.master.coordinated:
        return False
    old_master = snapshot.node(leader.master.address)
    if old_master is None or old_master.role is None or old_master.is_master:
        return False
    promotion_seen = leader.master.failover_state not in BEFORE_THE_PROMOTION
    return not promotion_seen or not snapshot.same(old_master.role.master, leader.current)


@dataclass(frozen=True)
class Announcement:
    """A new master that some Sentinels report already, and others not yet.

    The Sentinels tell each other within two seconds.

    Attributes:
        old_master: The old master, which follows the new one.
        promoted: The new master.
        aware: The Sentinels that report the new master.
        epoch: The configuration epoch since which they report it.
    """

    old_master: Address
    promoted: Address
    aware: tuple[Address, ...]
    epoch: int


@dataclass(frozen=True)
class _Reports:
    """The Sentinels that report a master, split by their configuration epoch.

    Attributes:
        epoch: The newest epoch that any of these Sentinels has.
        aware: The Sentinels that have this epoch.
        unaware: The Sentinels that have an older epoch.
    """

    epoch: int
    aware: tuple[SentinelView, ...]
    unaware: tuple[SentinelView, ...]

    def agree_on(self, snapshot: Snapshot, *, old: Address, new: Address) -> bool:
        """Return whether every aware Sentinel reports ``new``, and every unaware Sentinel reports ``old``."""
        if not all(snapshot.same(view.current, new) for view in self.aware):
            return False
        return all(snapshot.same(view.current, old) for view in self.unaware)

    def as_announcement(self, *, old: Address, new: Address) -> Announcement:
        return Announcement(old, new, tuple(view.address for view in self.aware), self.epoch)


def _reports_by_epoch(snapshot: Snapshot) -> _Reports:
    views = [view for view in snapshot.monitoring_sentinels if view.master and view.current]
    epoch = max((view.master.config_epoch for view in views if view.master), default=0)
    aware = tuple(view for view in views if view.master and view.master.config_epoch == epoch)
    unaware = tuple(view for view in views if view not in aware)
    return _Reports(epoch, aware, unaware)


def find_partial_announcement(snapshot: Snapshot) -> Announcement | None:
    """Find a newly promoted master that only some Sentinels report so far. Return ``None`` if there is none.

    This happens if a run was interrupted, or if a Sentinel was unreachable during the switchover.
    """
    reports = _reports_by_epoch(snapshot)
    if not reports.unaware:
        return None
    promoted, old = reports.aware[0].current, reports.unaware[0].current
    if promoted is None or old is None:
        return None
    if snapshot.same(promoted, old):
        return None
    if not reports.agree_on(snapshot, old=old, new=promoted):
        return None
    promoted_node = snapshot.node(promoted)
    if promoted_node is None or not promoted_node.is_master:
        return None
    if not _follows(snapshot, old, promoted):
        return None
    return reports.as_announcement(old=old, new=promoted)


def _announced_but_unpromoted_replica(snapshot: Snapshot, request: Request) -> Announcement | None:
    """Find a replica that an interrupted run announced as master but did not promote, or return ``None``.

    The sign is that this node and the old master are replicas of each other, and that a Sentinel already reports this
    node as the master.
    """
    reports = _reports_by_epoch(snapshot)
    reported = reports.aware[0].current if reports.aware else None
    old = _master_of_replica(snapshot, reported)
    if reported is None or old is None:
        return None
    follows_itself = snapshot.same(reported, old)
    if follows_itself or not _follows(snapshot, old, reported):
        return None
    if not reports.agree_on(snapshot, old=old, new=reported):
        return None
    if _is_held_or_restarted(snapshot, reported) or _is_held_or_restarted(snapshot, old):
        return None
    # If all Sentinels report one node, they do not show in which direction the switchover went.
    is_unanimous = not reports.unaware
    if is_unanimous and not _was_most_recent_master(snapshot, request, old, reported):
        return None
    return reports.as_announcement(old=old, new=reported)


def _is_held_or_restarted(snapshot: Snapshot, address: Address) -> bool:
    """Return whether a node is held, or has restarted as a replica. Either explains its role without a switchover."""
    node = snapshot.node(address)
    if node is None:
        return False
    return is_held(node) or has_restarted_as_replica(snapshot, node)


def _follows(snapshot: Snapshot, replica: Address, master: Address) -> bool:
    """Return whether the node at ``replica`` is known to be a replica of ``master``."""
    return snapshot.same(_master_of_replica(snapshot, replica), master)


def _master_of_replica(snapshot: Snapshot, address: Address | None) -> Address | None:
    """Return the node that the replica at ``address`` follows.

    The value is ``None`` for a master, and for a node that does not answer.
    """
    node = snapshot.node(address)
    return node.role.master if node is not None and node.role is not None and not node.is_master else None


def _was_most_recent_master(snapshot: Snapshot, request: Request, old: Address, reported: Address) -> bool:
    """Return whether ``old`` was master more recently than ``reported``, when the two are replicas of each other.

    The node that the other replicas follow was the last master. If they follow neither node, the user's options decide.
    A wrong answer loses no data: neither node is promoted before it has caught up with the other.
    """
    followed = [_master_of_replica(snapshot, replica) for replica in known_replicas(snapshot, (old, reported))]
    if any(snapshot.same(master, old) or snapshot.same(master, reported) for master in followed):
        return not any(snapshot.same(master, reported) for master in followed)
    if request.expected_master is not None:
        return snapshot.same(request.expected_master, old)
    if request.target is not None:
        return snapshot.same(request.target, reported)
    return snapshot.on_host(old, request.avoid) and not snapshot.on_host(reported, request.avoid)


def plan_to_finish_announcing(snapshot: Snapshot, request: Request) -> Plan | None:
    """Plan the rest of a switchover that was interrupted while notifying the Sentinels. Return ``None`` if none was.

    Also return ``None`` if the announced master is already promoted and ``expected_master`` names it. A Sentinel has
    then merely missed the announcement.

    Raises:
        RefusedError: ``expected_master`` is neither the old nor the new master, and the move does not satisfy
            ``target`` or ``avoid``.
    """
    unpromoted = _announced_but_unpromoted_replica(snapshot, request)
    announced = unpromoted or find_partial_announcement(snapshot)
    if announced is None or (unpromoted is None and snapshot.same(request.expected_master, announced.promoted)):
        return None
    if unpromoted is not None:
        _require_unfinished_move_matches_request(snapshot, request, announced.old_master, announced.promoted)
        note = (
            f"a Sentinel reports {announced.promoted} as the master, but that node is still a replica, probably after"
            " an interrupted run; the plan is to finish that switchover"
        )
    elif _unfinished_move_matches_request(snapshot, request, announced.old_master, announced.promoted):
        note = (
            f"{announced.promoted} is the master already, but only some Sentinels report it, perhaps after an"
            " interrupted run; this run tells the others"
        )
    else:
        raise refuse([expected_mismatch(f"the master is {announced.promoted}", request.expected_master)])
    return Plan(
        Action.FINISH,
        announced.old_master,
        strategy=Strategy.FENCED,
        new_master=announced.promoted,
        others=known_replicas(snapshot, (announced.old_master, announced.promoted)),
        leaders=announced.aware,
        promotion=PromotedBy.MODULE,
        promotion_reason="a Sentinel reports the new master already, so no further failover is needed",
        promoted=unpromoted is None,
        epoch=announced.epoch,
        down_after_ms=snapshot.down_after_ms,
        repairs=find_repairs(snapshot),
        notes=(note,),
    )


def _require_unfinished_move_matches_request(
    snapshot: Snapshot, request: Request, old_master: Address, promoted: Address
) -> None:
    """Fail if an interrupted switchover conflicts with the user's options.

    It passes if ``expected_master`` is unset or names the old or new master, or if the new master satisfies ``target``
    or ``avoid``.
    """
    expected = _unfinished_move_matches_request(snapshot, request, old_master, promoted)
    if not expected and not snapshot.same(request.expected_master, promoted):
        was = f"the master was {old_master}, which is now a replica of {promoted}, perhaps after an interrupted run"
        remedy = f"To finish that switchover, run again with expected_master={old_master}."
        raise refuse([expected_mismatch(was, request.expected_master, remedy)])


def _unfinished_move_matches_request(
    snapshot: Snapshot, request: Request, old_master: Address, promoted: Address
) -> bool:
    """Return whether an interrupted switchover from ``old_master`` to ``promoted`` is the one that the user asks for.

    It is if ``expected_master`` is unset or equals ``old_master``. It also is if ``promoted`` satisfies ``target`` or
    ``avoid``, because a run may need two switchovers (A to B to C), and the second does not start at
    ``expected_master``.
    """
    if request.expected_master is None or snapshot.same(request.expected_master, old_master):
        return True
    if request.target is not None:
        return snapshot.same(request.target, promoted)
    return bool(request.avoid) and not snapshot.on_host(promoted, request.avoid)


def plan_to_finish_move(
    snapshot: Snapshot,
    request: Request,
    old_master: Address,
    repairs: tuple[Repair, ...],
    unsubscribed: Collection[Address],
) -> Plan | None:
    """Plan the rest of a switchover that was interrupted after the demotion, before any Sentinel was notified.

    Return ``None`` if there is no such switchover.

    Raises:
        RefusedError: ``expected_master`` is neither the old nor the new master, and the move does not satisfy
            ``target`` or ``avoid``.
    """
    demoted = snapshot.node(old_master)
    if demoted is None or not demoted.reachable:
        return None
    followed = _master_of_replica(snapshot, old_master)
    if followed is None:
        return None
    promoted = node_meant(snapshot, old_master, followed)
    candidate = snapshot.node(promoted)
    if candidate is None or not candidate.reachable:
        return None
    if is_foreign(snapshot, promoted) or is_held(candidate):
        return None
    if _follows_another_node(snapshot, promoted, old_master) or has_restarted_as_replica(snapshot, demoted):
        # No switchover has demoted the old master. Sentinel chooses the replica that has most of the data, and this
        # run could not choose better.
        return None
    _require_unfinished_move_matches_request(snapshot, request, old_master, promoted)
    if snapshot.same(promoted, old_master):
        return _plan_to_restore(snapshot, old_master, repairs)
    shown = _as_listed(snapshot, promoted)
    cause = _likely_cause_of_demotion(snapshot, demoted)
    finishing_note = (
        f"the Sentinels report {old_master} as the master, but it is a replica of {shown}, perhaps after {cause};"
        f" the plan is to finish the switchover to {shown}"
    )
    promoter, script_notes = _promoter_to_finish(snapshot, request, shown, candidate.is_master, unsubscribed)
    return Plan(
        Action.FINISH,
        old_master,
        strategy=Strategy.FENCED,
        new_master=shown,
        others=known_replicas(snapshot, (old_master, promoted)),
        leaders=promoter.leaders,
        promotion=promoter.by,
        promotion_reason=promoter.reason,
        promoted=candidate.is_master,
        down_after_ms=snapshot.down_after_ms,
        self_recovery_ms=self_recovery_within_ms(demoted, snapshot.down_after_ms),
        repairs=repairs,
        notes=(finishing_note, *script_notes),
    )


def _follows_another_node(snapshot: Snapshot, address: Address, old_master: Address) -> bool:
    """Return whether the node at ``address`` is a replica of a node other than ``old_master``."""
    followed = _master_of_replica(snapshot, address)
    if followed is None:
        return False
    return not snapshot.same(node_meant(snapshot, address, followed), old_master)


def _as_listed(snapshot: Snapshot, address: Address) -> Address:
    """Return the address that a node has among the known replicas, or ``address`` if the node is not among them."""
    return next((replica for replica in known_replicas(snapshot, ()) if snapshot.same(replica, address)), address)


def _likely_cause_of_demotion(snapshot: Snapshot, demoted: NodeView) -> str:
    cause = "a failover under another master name" if other_names(snapshot) else "an interrupted run"
    return "a restart or a manual REPLICAOF" if demoted.was_never_followed else cause


def _promoter_to_finish(
    snapshot: Snapshot, request: Request, new_master: Address, is_promoted: bool, unsubscribed: Collection[Address]
) -> tuple[Promoter, list[str]]:
    """Decide who finishes the switchover. Also return a note if that leaves out a ``client-reconfig-script``.

    Raises:
        RefusedError: The caller wants the module to promote, and the module cannot.
    """
    leaders = eligible_leaders(snapshot, new_master)
    promoter = find_promoter(snapshot, request, new_master, leaders, unsubscribed)
    if not is_promoted or request.promotion == PromotedBy.SENTINEL:
        return promoter, []
    # The new master takes writes. A failover for the sake of a script could promote a third node, and lose them.
    addresses = [leader.address for leader in leaders]
    promoter = choose_promoter(snapshot, new_master, addresses, PromotedBy.MODULE, unsubscribed)
    notes = []
    if promoter.by == PromotedBy.MODULE and scripted_sentinels(snapshot):
        notes.append(
            f"{new_master} is a master already; the run only announces it, so no Sentinel calls its"
            " client-reconfig-script as leader"
        )
    return promoter, notes


def _plan_to_restore(snapshot: Snapshot, master: Address, repairs: tuple[Repair, ...]) -> Plan | None:
    """Plan to make a master that follows itself the master again, without a failover.

    Return ``None`` if a replica is ahead of that master, as after a restart. Sentinel then promotes a node that has
    more data.
    """
    others, node = known_replicas(snapshot, (master,)), snapshot.node(master)
    offsets = [replica.replication.offset for replica in map(snapshot.node, others) if replica and replica.replication]
    if node is None or node.replication is None or max(offsets, default=0) > node.replication.offset:
        return None
    return Plan(
        Action.FINISH,
        master,
        strategy=Strategy.FENCED,
        new_master=master,
        others=others,
        promotion=PromotedBy.MODULE,
        down_after_ms=snapshot.down_after_ms,
        self_recovery_ms=self_recovery_within_ms(node, snapshot.down_after_ms),
        repairs=repairs,
        notes=(f"the Sentinels report {master} as the master, but it follows itself; the plan is to restore its role",),
    )
