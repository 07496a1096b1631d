# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Defines the plan of a run, and describes its steps for the user.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any

from .._model.address import Address
from .._model.release import Release
from .._model.snapshot import NodeView
from .._model.steps import RAISE_PRIORITY, REFUSE_WRITES, RESTORE_PRIORITIES
from .._model.strategy import PromotedBy, Strategy
from .._model.text_enum import TextEnum, text_or_none
from .._state.markers import OVERRIDE_PRIORITY
from .clients import ClientGroup
from .fence import FenceKind

SENTINEL_WRITE_PAUSE_MS = 1_400
"""How long the write pause may last if Sentinel promotes.

It polls the promoted replica only once a second, and needs some ticks.
"""
LONG_PAUSE_MS = 1_000
"""A plan that expects a longer write pause says why."""
SENTINEL_RECOVERS_MS = 30_000
"""How long Sentinel takes, beyond down-after, to replace a master that has become a replica.

It takes 10 s until INFO shows the new role, and 20 s until Sentinel marks that master as down (``sentinel.c``).
"""
MIN_RECOVERING_DOWN_AFTER_MS = 4_000
"""The lowest down-after with which Sentinel reliably replaces a demoted master before Redis 7.0.

In those versions, a master that is demoted drops its replicas. Sentinel promotes no replica whose link went down more
than ten times down-after before it called the master down (``sentinelSelectSlave``). With a down-after below this
value, that may be true of every replica.
"""


class Action(TextEnum):
    """What a plan does.

    ``FINISH`` resumes an interrupted move, ``JOIN`` waits for a failover in progress, ``REPAIR`` only restores
    settings.
    """

    MOVE = "move"
    FINISH = "finish"
    JOIN = "join"
    REPAIR = "repair"
    NOTHING = "nothing"


@dataclass(frozen=True)
class PriorityOverride:
    """A replica whose ``replica-priority`` is raised during the failover, so that Sentinel does not promote it.

    ``priority`` is the original value. ``is_precaution`` marks a replica that Sentinel could pick only if this run
    stalled or were killed. Failing to change such a replica does not stop the switchover.
    """

    address: Address
    priority: int
    is_precaution: bool = False

    @property
    def raised(self) -> int:
        return self.priority + OVERRIDE_PRIORITY


@dataclass(frozen=True)
class Repair:
    """One repair after an interrupted run: settings to restore, or a replica to repoint to the new master.

    ``on_sentinel`` says that the settings are those of a Sentinel, for this master.
    """

    address: Address
    settings: tuple[tuple[str, int], ...] = ()
    follow: Address | None = None
    on_sentinel: bool = False

    def __str__(self) -> str:
        if self.follow is not None:
            return f"let {self.address} follow {self.follow}"
        return f"restore on {self.address}: " + ", ".join(f"{name} {value}" for name, value in self.settings)


@dataclass(frozen=True)
class Plan:
    """Everything decided before a switchover changes any server: the action, the nodes involved, and the time limits.

    Attributes:
        action: What the run does.
        strategy: How the master is moved; ``None`` if nothing is moved.
        old_master: The master now.
        new_master: The replica to promote.
        other_candidates: The other replicas that Sentinel could choose. They have to catch up, too.
        others: All other replicas that should follow the new master afterwards.
        lagging: Further replicas that Sentinel could choose, but that are too far behind to be waited for.
        priority_overrides: Replicas whose priority is raised.
        priorities: The ``replica-priority`` of each replica that Sentinel could choose.
        any_candidate: Whether Sentinel may instead promote one of ``other_candidates`` whose priority is not raised.
            They too have every write.
        leaders: The Sentinels that could run the failover, the best first.
        promotion: Who promotes; ``None`` if no replica is promoted.
        promotion_reason: Why the module or Sentinel promotes.
        promoted: Whether an interrupted run has already made the new master a master.
        epoch: The epoch in which some Sentinels already report the new master of an interrupted run.
        fence: How writes are stopped; ``None`` if the module does not stop them.
        lease_ms: The timeout of each ``CLIENT PAUSE``.
        fence_budget_ms: How long writes may stay stopped before the switchover is aborted.
        self_recovery_ms: When Sentinel promotes a replica by itself if no run continues after the demotion. ``None`` if
            it may never do so.
        write_pause_ms: The expected write pause.
        pause_cause: What takes most of it, apart from Sentinel's promotion, disks and round trips.
        disk_wait_ms: The part of the write pause that is spent waiting for slow disks.
        network_wait_ms: The part that is spent on round trips between this host and the servers.
        release: When and how the old master's clients are disconnected.
        clients: Who is connected to the old master.
        repairs: What to repair after an interrupted run.
        notes: Notes and warnings for the user.
        known_losses: The replicas that are known to lack data, each with what shows it. A move to one of them is never
            lossless.
        awaits_aof: Whether the run must first wait until the new master has written its append-only file.
        rewrites: Whether the nodes are told to rewrite their configuration files.
    """

    action: Action
    old_master: Address
    strategy: Strategy | None = None
    new_master: Address | None = None
    other_candidates: tuple[Address, ...] = ()
    others: tuple[Address, ...] = ()
    lagging: tuple[Address, ...] = ()
    priority_overrides: tuple[PriorityOverride, ...] = ()
    priorities: tuple[tuple[Address, int], ...] = ()
    any_candidate: bool = False
    leaders: tuple[Address, ...] = ()
    promotion: PromotedBy | None = None
    promotion_reason: str = ""
    promoted: bool = False
    epoch: int | None = None
    fence: FenceKind | None = None
    lease_ms: int = 0
    fence_budget_ms: int = 0
    down_after_ms: int = 0
    self_recovery_ms: int | None = None
    write_pause_ms: int = 0
    pause_cause: str = ""
    disk_wait_ms: int = 0
    network_wait_ms: int = 0
    release: Release = field(default_factory=Release)
    clients: tuple[ClientGroup, ...] = ()
    repairs: tuple[Repair, ...] = ()
    notes: tuple[str, ...] = ()
    master_reachable: bool = True
    known_losses: tuple[tuple[Address, str], ...] = ()
    awaits_aof: bool = False
    rewrites: bool = True

    def known_loss(self, new_master: Address | None) -> str:
        """Return the evidence that ``new_master`` lacked data before its promotion, or else an empty string."""
        return next((text for address, text in self.known_losses if address == new_master), "")

    @property
    def optional_overrides(self) -> list[PriorityOverride]:
        """Return the precautions against replicas that catch up too, so that promoting one would lose no write."""
        return [
            override
            for override in self.priority_overrides
            if override.is_precaution and override.address in self.other_candidates
        ]

    def without_optional_overrides(self) -> Plan:
        """Return a plan in which Sentinel may also choose the replicas of ``optional_overrides``."""
        required = tuple(override for override in self.priority_overrides if override not in self.optional_overrides)
        return replace(self, priority_overrides=required, any_candidate=True)

    @property
    def replica_to_promote(self) -> Address:
        """Return the new master of a plan that promotes a replica.

        Raises:
            ValueError: This plan promotes no replica.
        """
        if self.new_master is None:
            raise ValueError(f"a plan to {self.action} promotes nobody")
        return self.new_master

    def promoting(self, replica: Address | None) -> Plan:
        """Return the plan with another ``replica`` in the place of the one to promote. ``None`` changes nothing."""
        if replica is None:
            return self

        def swapped(nodes: tuple[Address, ...]) -> tuple[Address, ...]:
            return tuple(self.replica_to_promote if node == replica else node for node in nodes)

        return replace(
            self, new_master=replica, other_candidates=swapped(self.other_candidates), others=swapped(self.others)
        )

    @property
    def if_left_alone(self) -> str:
        """Describe, for an error message, what Sentinel does if the run stops after demoting the master."""
        if self.self_recovery_ms is None:
            return "the write pause may never end: Sentinel may or may not promote a replica"
        return (
            f"Sentinel normally promotes a replica by itself within {self.self_recovery_ms // 1000} s of the demotion"
        )

    @property
    def pause_notes(self) -> list[str]:
        """Return a note on why the write pause is long, if it is. Slow disks and distance are among ``notes``."""
        if self.strategy == Strategy.FENCED and self.promotion == PromotedBy.SENTINEL:
            return [f"Sentinel promotes, which lengthens the write pause: {self.promotion_reason}"]
        is_explained = self.disk_wait_ms or self.write_pause_ms < 2 * self.network_wait_ms
        is_long = self.write_pause_ms > LONG_PAUSE_MS and not is_explained
        return [f"the write pause can take over a second: {self.pause_cause}"] if is_long else []

    def as_result(self) -> dict[str, Any]:
        """Return the plan as a dictionary, for the ``plan`` key of the module's result."""
        result: dict[str, Any] = {
            "action": str(self.action),
            "strategy": str(self.strategy or ""),
            "old_master": self.old_master.as_result(),
            "new_master": self.new_master.as_result() if self.new_master else None,
            "siblings": [str(address) for address in self.other_candidates],
            "lagging": [str(address) for address in self.lagging],
            "leaders": [str(address) for address in self.leaders],
            "promotion": text_or_none(self.promotion),
            "promotion_reason": self.promotion_reason or None,
            "steering": {
                str(override.address): {"from": override.priority, "to": override.raised}
                for override in self.priority_overrides
            },
            "repairs": [str(repair) for repair in self.repairs],
            "notes": [*self.notes, *(self.pause_notes if self.action == Action.MOVE else ())],
            "steps": steps(self),
        }
        if self.action == Action.MOVE:
            result.update(
                fence=str(self.fence or ""),
                lease_ms=self.lease_ms,
                expected_write_stop_ms=self.write_pause_ms,
                worst_case_write_stop_ms=self.fence_budget_ms
                + SENTINEL_WRITE_PAUSE_MS
                + 2 * (self.disk_wait_ms + self.network_wait_ms)
                if self.strategy == Strategy.FENCED
                else None,
                # A fence by settings does not end by itself.
                write_stop_if_killed_ms=self.self_recovery_ms if self.fence == FenceKind.PAUSE else None,
            )
        return result


def self_recovery_within_ms(old_master: NodeView, down_after_ms: int) -> int | None:
    """Return the maximum time that Sentinel needs to replace a demoted master without any help.

    Return ``None`` if Sentinel may never do so.
    """
    if old_master.compatible_version < (7, 0, 0) and down_after_ms < MIN_RECOVERING_DOWN_AFTER_MS:
        return None
    return down_after_ms + SENTINEL_RECOVERS_MS


def steps(plan: Plan) -> list[str]:
    """Describe the plan for the user, with one line for each step. ``UNUSUAL_STEPS`` has those shown without -v."""
    repairs = [str(repair) for repair in plan.repairs]
    if plan.action == Action.JOIN:
        return [
            "wait until the failover that is in progress has ended",
            "check that every replica follows the new master",
            *repairs,
        ]
    if plan.action in (Action.NOTHING, Action.REPAIR) or plan.new_master is None:
        return repairs
    raised = [
        f"{RAISE_PRIORITY} on {override.address} from {override.priority} to {override.raised}, so that Sentinel"
        " ranks it lower"
        for override in plan.priority_overrides
    ]
    lowered = [RESTORE_PRIORITIES] if plan.priority_overrides else []
    before = (
        _steps_of_the_fence(plan, raised) if plan.strategy == Strategy.FENCED and plan.action == Action.MOVE else raised
    )
    return [*repairs, *before, *_steps_of_the_promotion(plan), *lowered]


def _steps_of_the_fence(plan: Plan, raised: list[str]) -> list[str]:
    if plan.fence == FenceKind.PAUSE:
        fence = f"pause writes on {plan.old_master} (the pause expires after {plan.lease_ms} ms unless it is renewed)"
    else:
        fence = f"{REFUSE_WRITES} on {plan.old_master} by min-replicas-to-write"
    waited = ", ".join(str(address) for address in (plan.new_master, *plan.other_candidates))
    return [
        f"wait for {waited} to catch up before writes are stopped",
        *raised,
        fence,
        f"wait for {waited} to apply everything that {plan.old_master} acknowledged",
        *([f"give clients {plan.release.wait_ms} ms to read their last replies"] if plan.release.wait_ms else []),
        f"make {plan.old_master} a replica of {plan.new_master}",
    ]


def _steps_of_the_promotion(plan: Plan) -> list[str]:
    if plan.new_master == plan.old_master:
        return [f"make {plan.old_master} the master again"]
    if plan.promoted and plan.promotion == PromotedBy.MODULE:
        return [
            f"tell the Sentinels that {plan.new_master} is the master, and wait until all report it",
            *_steps_after(plan),
        ]
    if plan.epoch is not None:
        # A Sentinel reports the replica already, so no failover is needed.
        return [f"make {plan.new_master} the master, and tell the Sentinels", *_steps_after(plan)]
    coordinated = plan.strategy == Strategy.COORDINATED
    word = " COORDINATED" if coordinated else ""
    found = ["lower failover-timeout on the leading Sentinel for the duration of the failover"] if coordinated else []
    found.append(f"send SENTINEL FAILOVER{word} to one of {', '.join(map(str, plan.leaders))}")
    if plan.promotion == PromotedBy.MODULE:
        found.append(f"make {plan.new_master} the master, and tell the Sentinels")
    found.append(f"wait until {plan.new_master} is the master and every Sentinel reports it")
    return [*found, *_steps_after(plan)]


def _steps_after(plan: Plan) -> list[str]:
    demoted = f"rewrite the configuration of {plan.old_master} and close its clients' connections"
    if not plan.rewrites:
        demoted = f"close the connections of the clients of {plan.old_master}"
    return [
        *([demoted] if plan.strategy == Strategy.FENCED else []),
        f"wait until every replica follows {plan.new_master}",
    ]
