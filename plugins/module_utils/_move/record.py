# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state of a run: how far it has come, and what it has found out and done.

Only the methods of ``Record`` change it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any

from .._model.address import Address
from .._model.notes import are_read_only, not_saved_warning, roles_not_saved
from .._model.snapshot import Snapshot
from .._model.strategy import PromotedBy, Strategy
from .._plan.clients import ClientGroup
from .._plan.plan import Plan
from .values import Promotion


class Stage(IntEnum):
    """The progress of a switchover. The stage only ever advances, even after a rollback.

    A move has begun when writes were stopped, by this run or by the one that it resumes, or when a Sentinel leads a
    failover.
    """

    PREPARING = 0
    BEGUN = 1
    MOVED = 2


@dataclass(frozen=True)
class Outage:
    """The reason why writes still fail when the run ends, and the remedy. Both come first in the run's error."""

    message: str
    remedy: str


@dataclass
class Record:
    """The progress and findings of a switchover, from which the module's result is built.

    Any code may read the fields; only the methods change them.

    Attributes:
        stage: How far the run has come.
        step: The step that the run is in.
        asked: The options that the caller gave, as plain data.
        promotion: Who promotes; ``None`` if no replica is promoted.
        promotion_reason: Why the module or Sentinel promotes.
        was_fenced: Whether this run has stopped writes.
        fenced_at_s: When writes stopped, in monotonic seconds. If the move was rolled back and repeated, for the last
            time.
        earlier_pause_ms: The longest write pause of an attempt that was rolled back.
        agreed_at_s: When every Sentinel reported the new master, and it was a master.
        unpaused_at_s: When the old master's ``CLIENT PAUSE`` ended, if it was kept on after the demotion.
        refusal: Why the new master refuses writes, if it did when it was last asked.
        writable_at_s: When a new master that had refused writes was first seen to take them.
        blocked_s: The beginning and the end of each slow ``CONFIG REWRITE`` on the new master.
        stuck: Why the Sentinels do not replace a new master that has died.
        unseen_remedy: What to do because Sentinels get no answer from the new master. Empty if they do.
        saved: The nodes whose configuration files this run has rewritten.
        has_rewritten: Whether this run has rewritten any file. That is a change, even if the master has stayed.
        unwritable: The nodes that have refused to rewrite their files, each with its error. A retry does not help
            there.
        maybe_unsaved: The nodes that could not rewrite their files in a run that changed no role.
        demoted_first: Whether the old master was demoted before any replica was promoted. It has acknowledged nothing
            since.
        split_was_resolved: Whether this run made Sentinels that reported different masters agree. That ends their
            failovers, so no Sentinel repoints the replicas.
        restarted: Whether the new master has restarted, or has copied a node that has. It may have lost all data.
        lossless: Whether the new master is shown to have every acknowledged write.
        loss: Why acknowledged writes may be lost although this run has not moved the master. Empty if nothing points to
            that.
        seen_masters: Every node that has told this run that it is a master. A node is taken off once the run has
            demoted it and checked it for writes.
        strangers: The nodes that were away when the run began, and came back with an unfamiliar history.
        clients: Who was connected to the old master.
        repaired: What an interrupted run had left and this run restored.
        altered: Whether a setting may still have the value that this run gave it, because it could not be restored.
        notes: Notes and warnings for the user.
        left: Unfinished work that the operator has to complete.
        promotion_failures: Those of the notes that say why a Sentinel has not promoted.
    """

    stage: Stage = Stage.PREPARING
    step: str = "discover"
    asked: dict[str, Any] = field(default_factory=dict)
    understood: str = ""
    started_at: str | None = None
    fenced_at: str | None = None
    ended_at: str | None = None
    strategy: Strategy | None = None
    promotion: PromotedBy | None = None
    promotion_reason: str = ""
    old_master: Address | None = None
    new_master: Address | None = None
    leader: Address | None = None
    plan: Plan | None = None
    server_versions: dict[str, str] = field(default_factory=dict)
    was_fenced: bool = False
    fenced_at_s: float | None = None
    earlier_pause_ms: float = 0.0
    agreed_at_s: float | None = None
    unpaused_at_s: float | None = None
    refusal: Outage | None = None
    writable_at_s: float | None = None
    blocked_s: list[tuple[float, float]] = field(default_factory=list)
    stuck: Outage | None = None
    unseen_remedy: str = ""
    saved: set[Address] = field(default_factory=set)
    has_rewritten: bool = False
    unwritable: dict[Address, str] = field(default_factory=dict)
    maybe_unsaved: set[Address] = field(default_factory=set)
    demoted_first: bool = False
    split_was_resolved: bool = False
    restarted: bool = False
    lossless: bool = False
    lossless_reason: str = ""
    loss: str = ""
    seen_masters: set[Address] = field(default_factory=set)
    strangers: set[Address] = field(default_factory=set)
    clients: tuple[ClientGroup, ...] = ()
    repaired: list[str] = field(default_factory=list)
    altered: bool = False
    notes: list[str] = field(default_factory=list)
    left: list[str] = field(default_factory=list)
    steps_ms: dict[str, float] = field(default_factory=dict)
    replicas: list[dict[str, Any]] = field(default_factory=list)
    failback: str | None = None
    promotion_failures: list[str] = field(default_factory=list)
    _left_by_task: dict[tuple[str, Address], str] = field(default_factory=dict)

    # ---- progress ----

    @property
    def has_begun(self) -> bool:
        """Return whether the switchover has started: writes were stopped, or a Sentinel began a failover."""
        return self.stage >= Stage.BEGUN

    @property
    def moved(self) -> bool:
        """Return whether there is a new master."""
        return self.stage == Stage.MOVED

    def start(self, at: str, understood: str) -> None:
        self.started_at, self.understood = at, understood

    def enter_step(self, name: str) -> None:
        self.step = name

    def add_step_time(self, name: str, spent_ms: float) -> None:
        self.steps_ms[name] = round(self.steps_ms.get(name, 0.0) + spent_ms, 1)

    def discovered(self, snapshot: Snapshot) -> None:
        self.old_master = snapshot.master_address
        self.server_versions = snapshot.server_versions
        self.seen_masters.update(node.address for node in snapshot.nodes if node.is_master)

    def planned(self, plan: Plan) -> None:
        """Store the plan, and copy its strategy, nodes and notes into the record.

        Until a replica is promoted, ``new_master`` is the planned one.
        """
        self.plan, self.strategy, self.clients = plan, plan.strategy, plan.clients
        self.promotion, self.promotion_reason = plan.promotion, plan.promotion_reason
        self.old_master, self.new_master = plan.old_master, plan.new_master
        for note in plan.notes:
            self.note(note)

    def move_begun(self, leader: Address | None = None) -> None:
        """Record that the switchover has started. ``leader`` is the Sentinel that runs the failover, if any."""
        self.stage = max(self.stage, Stage.BEGUN)
        self.leader = leader or self.leader

    def fenced(self, at_s: float, at: str) -> None:
        """Record that writes are stopped since ``at_s``, in monotonic seconds. ``at`` is that moment in UTC."""
        self.move_begun()
        self.was_fenced, self.fenced_at_s, self.fenced_at = True, at_s, at

    def add_aborted_pause(self, pause_ms: float) -> None:
        """Record the write pause of an attempt that was aborted or rolled back. The longest one is kept."""
        self.earlier_pause_ms = max(self.earlier_pause_ms, pause_ms)

    def explain_promotion(self, reason: str) -> None:
        self.promotion_reason = reason

    def moved_to(self, master: Address) -> None:
        self.stage, self.new_master = Stage.MOVED, master

    def promoted(self, promotion: Promotion, demoted_first: bool) -> None:
        """Record the new master. ``demoted_first`` says that the old master was demoted before the promotion."""
        self.moved_to(promotion.master)
        self.leader, self.promotion = promotion.leader, promotion.by
        self.demoted_first = demoted_first

    def master_is(self, master: Address | None) -> None:
        """Record the current master when this run did not promote it. ``master`` is ``None`` if there is no master."""
        self.new_master = master

    def sentinel_prevailed(self, master: Address) -> None:
        """Record that of two promoted replicas, the one that Sentinel promoted stays the master."""
        self.new_master, self.promotion = master, PromotedBy.SENTINEL

    def split_resolved(self) -> None:
        self.split_was_resolved = True

    def agreed(self, at_s: float) -> None:
        """Record when every Sentinel reported the new master, in monotonic seconds."""
        self.agreed_at_s = at_s

    def held_pause_ended(self, at_s: float) -> None:
        self.unpaused_at_s = at_s

    def end(self, at: str, failback: str | None) -> None:
        self.ended_at, self.failback = at, failback

    # ---- lost writes ----

    def prove_lossless(self, proof: str) -> None:
        self.lossless, self.lossless_reason = True, proof

    def deny_lossless(self, reason: str) -> None:
        """Mark the switchover as not proven lossless, replacing any earlier proof with ``reason``."""
        self.lossless, self.lossless_reason = False, reason

    def may_have_lost(self, why: str) -> str:
        """Record that acknowledged writes may be lost, whether or not the master is moved.

        Return ``why``, for the error.
        """
        self.loss = why
        return why

    def new_master_restarted(self, why: str) -> None:
        self.restarted = True
        self.deny_lossless(why)

    def role_seen(self, address: Address, is_master: bool) -> None:
        if is_master:
            self.seen_masters.add(address)

    def strangers_seen(self, addresses: Iterable[Address]) -> None:
        self.strangers.update(addresses)

    def master_checked(self, spellings: Iterable[Address]) -> None:
        """Record that this run has demoted a second master, and so knows whether it took writes."""
        self.seen_masters.difference_update(spellings)

    # ---- outages ----

    def writes_refused(self, outage: Outage) -> None:
        self.refusal = outage

    def writes_accepted(self, at_s: float) -> None:
        """Record that the new master accepts writes. If it rejected them before, ``at_s`` marks the outage's end."""
        if self.refusal is not None:
            self.refusal, self.writable_at_s = None, at_s

    def new_master_blocked(self, since_s: float, until_s: float) -> None:
        self.blocked_s.append((since_s, until_s))

    def leader_stuck(self, outage: Outage | None) -> None:
        self.stuck = outage

    def new_master_unseen(self, why: str, remedy: str) -> None:
        """Record that Sentinels cannot reach the new master, as the first item of unfinished work."""
        self.left.insert(0, why)
        self.unseen_remedy = remedy

    # ---- what the caller is told ----

    def note(self, text: str) -> None:
        """Add a note for the user, unless the same note is already there."""
        if text not in self.notes:
            self.notes.append(text)

    def note_failed_promotion(self, why: str) -> None:
        """Note why a promotion attempt failed. If no attempt succeeds, the final error repeats these reasons."""
        self.note(why)
        if why not in self.promotion_failures:
            self.promotion_failures.append(why)

    def leave(self, text: str) -> None:
        """Record unfinished work that the operator has to complete."""
        self.left.append(text)

    def add_repair(self, text: str) -> None:
        self.repaired.append(text)

    def clients_seen(self, clients: tuple[ClientGroup, ...]) -> None:
        self.clients = clients

    def add_replica(self, row: dict[str, Any]) -> None:
        self.replicas.append(row)

    def setting_not_restored(self) -> None:
        self.altered = True

    def file_rewritten(self) -> None:
        self.has_rewritten = True

    @property
    def unsaved(self) -> list[Address]:
        """Return the nodes that still need a ``CONFIG REWRITE`` to persist their new role."""
        return sorted({address for _task, address in self._left_by_task})

    def now_saved(self, address: Address) -> None:
        """Record a successful ``CONFIG REWRITE`` on a node, and clear any earlier failure of it."""
        self._done("save", address)
        self.unwritable.pop(address, None)
        self.saved.add(address)

    def not_saved(self, address: Address, why: str) -> None:
        """Record as unfinished work that a node's configuration file could not be rewritten."""
        self._leave_until_done("save", address, f"{address}: {why}")
        self.saved.discard(address)
        self.unwritable.pop(address, None)

    def rewrite_refused(self, address: Address, error: str) -> None:
        """Record as unfinished work that a node answered ``CONFIG REWRITE`` with an error."""
        self.not_saved(address, error)
        self.unwritable[address] = error

    def may_not_be_saved(self, address: Address) -> None:
        """Record a failed CONFIG REWRITE that does not fail the run, because the file may be right already."""
        self.maybe_unsaved.add(address)

    @property
    def has_only_read_only_files(self) -> bool:
        """Return whether every node with a file that was asked to rewrite it has refused, because it may not."""
        return not self.has_rewritten and are_read_only(self.unwritable.values())

    def accept_read_only_files(self) -> None:
        """If all files are read-only, turn the refused rewrites into one warning: the deployment is built that way."""
        if not self.has_only_read_only_files:
            return
        self.note(not_saved_warning(self.unwritable))
        for address in self.unwritable:
            self._done("save", address)
            self.may_not_be_saved(address)
        self.unwritable.clear()

    @property
    def can_rewrite_no_file(self) -> bool:
        """Return whether nodes have refused ``CONFIG REWRITE``, and none has carried it out."""
        return bool(self.unwritable) and not self.has_rewritten

    @property
    def unsettled(self) -> list[str]:
        """Return the messages about unfinished work, except those about unwritable configuration files."""
        of_files = {self._left_by_task["save", address] for address in self.unwritable}
        return [text for text in self.left if text not in of_files]

    @property
    def left_summary(self) -> list[str]:
        """Return the messages about unfinished work, with all unwritable configuration files merged into one."""
        return [*self.unsettled, roles_not_saved(self.unwritable)] if self.unwritable else self.left

    def now_disconnected(self, address: Address) -> None:
        """Record that a node's clients were disconnected, and clear any earlier failure to do so."""
        self._done("disconnect", address)

    def not_disconnected(self, address: Address, why: str) -> None:
        """Record as unfinished work that the clients of a demoted master could not be disconnected."""
        text = (
            f"{address} did not confirm that its client connections are closed, and its new role may not be saved:"
            f" {why}"
        )
        self._leave_until_done("disconnect", address, text)

    def _leave_until_done(self, task: str, address: Address, text: str) -> None:
        self._done(task, address)
        self._left_by_task[task, address] = text
        self.leave(text)

    def _done(self, task: str, address: Address) -> None:
        if (task, address) in self._left_by_task:
            self.left.remove(self._left_by_task.pop((task, address)))

    # ---- conclusions ----

    @property
    def proof(self) -> tuple[bool | None, str]:
        """Return the result's ``lossless`` and ``lossless_reason``.

        ``lossless`` is ``True`` if no acknowledged write can have been lost, ``False`` if that is not proven, and
        ``None`` if the master did not move and no data was put at risk.
        """
        if self.loss:
            return False, self.loss
        if not self.moved:
            return None, "nothing was moved"
        if self.plan is not None and (known_loss := self.plan.known_loss(self.new_master)):
            return False, known_loss
        return self.lossless, self.lossless_reason

    @property
    def write_gap_ms(self) -> float | None:
        """Return how long clients could not write, or ``None`` if that was not measured or writes still fail.

        The time runs from stopping writes until every Sentinel reports the new master, that master accepts writes, and
        the old one is unpaused. Slow rewrites of the new master's file after that are added. After several attempts,
        the longest pause counts.
        """
        if self.fenced_at_s is None or self.agreed_at_s is None or self.refusal or self.stuck:
            return None
        ended_s = max(at_s for at_s in (self.agreed_at_s, self.writable_at_s, self.unpaused_at_s) if at_s is not None)
        later_s = sum(until_s - max(since_s, ended_s) for since_s, until_s in self.blocked_s if until_s > ended_s)
        return max(self.earlier_pause_ms, round((ended_s - self.fenced_at_s + later_s) * 1000, 1))


def why_two_masters(other: Address) -> str:
    """Return the message that writes may be lost because the replica ``other`` also acted as a master."""
    return (
        f"{other} was a master too, or a Sentinel tried to make it one: any writes that it accepted in that role may"
        " be lost"
    )
