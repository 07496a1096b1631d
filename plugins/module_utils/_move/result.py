# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run has found out and done, and the result that is made from it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .._model.address import Address
from .._model.errors import FailoverError
from .._model.former_keys import agree_ms, with_former_steps, with_what
from .._model.outcome import Outcome
from .._model.strategy import PromotedBy, Strategy
from .._model.text_enum import text_or_none
from .._plan.plan import Action, Plan

NAME_WHAT_IS_LEFT = ("left_to_do", "master_elsewhere")
"""Errors whose message names everything that is left to do. With any other error, the notes name it."""
UNWRITABLE_REMEDY = (
    "Let these nodes write to their configuration files and folders, and send them CONFIG REWRITE. If the files are read-only on purpose or managed"
    " elsewhere, put the new roles there, and set rewrite_config to false."
)


@dataclass(frozen=True)
class Outage:
    """Why no write succeeds when the run ends, and what to do. The result says that first."""

    message: str
    remedy: str


@dataclass
class Record:
    """What is known of a run while it goes on. Facts are only added, except that ``beside`` can be removed, and ``lossless`` can become false.

    Attributes:
        step: The step that the run is in.
        asked: The options that the caller gave, as plain data.
        promotion: Who promotes: ``program`` or ``sentinel``; ``None`` if no replica is promoted.
        promotion_reason: Why the program or Sentinel promotes.
        fenced_at_s: When writes stopped, in monotonic seconds. If the move was rolled back and repeated, for the last time.
        earlier_stop_ms: The longest write stop of an attempt that was rolled back.
        agreed_at_s: When every Sentinel named the new master, and it was a master.
        refusal: Why the new master refuses writes, if it did when it was last asked.
        writable_at_s: When a new master that had refused writes was first seen to take them.
        stuck: Why the Sentinels do not replace a new master that has died.
        saved: The nodes whose configuration files this run has rewritten.
        unsaved: For each node whose file could not be rewritten, the entry of ``left`` that says so.
        unwritable: Those of them that have refused. Time does not mend that.
        moved: Whether there is a new master.
        demoted_first: Whether the old master was demoted before any replica was promoted. It has acknowledged nothing since.
        healed: Whether Sentinels that named two masters were told of one. Their failovers have ended then, and no Sentinel leads the replicas.
        restarted: Whether the new master has restarted, or has copied a node that has. It may have lost all data.
        lossless: Whether the new master is shown to have every acknowledged write.
        loss: Why acknowledged writes may be lost although this run has not moved the master. Empty if nothing points to that.
        beside: A replica that this run or an earlier one promoted, and that did not stay the master. It is removed once it is shown that nothing was
            written there.
        repaired: What an interrupted run had left and this run put back.
        altered: Whether a setting may still have the value that this run gave it, because it could not be put back.
        notes: What the caller should know.
        left: What is left to do.
    """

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
    fenced_at_s: float | None = None
    earlier_stop_ms: float = 0.0
    agreed_at_s: float | None = None
    refusal: Outage | None = None
    writable_at_s: float | None = None
    stuck: Outage | None = None
    saved: set[Address] = field(default_factory=set)
    unsaved: dict[Address, str] = field(default_factory=dict)
    unwritable: set[Address] = field(default_factory=set)
    moved: bool = False
    demoted_first: bool = False
    healed: bool = False
    restarted: bool = False
    lossless: bool = False
    lossless_reason: str = ""
    loss: str = ""
    beside: Address | None = None
    repaired: list[str] = field(default_factory=list)
    altered: bool = False
    notes: list[str] = field(default_factory=list)
    left: list[str] = field(default_factory=list)
    steps_ms: dict[str, float] = field(default_factory=dict)
    replicas: list[dict[str, Any]] = field(default_factory=list)
    way_back: str | None = None

    def deny_lossless(self, reason: str) -> None:
        """Record that it is not, or no longer, shown that nothing was lost."""
        self.lossless = False
        self.lossless_reason = reason

    def now_saved(self, address: Address) -> None:
        """Record that the file of a node was rewritten. An earlier failure is no longer left to do."""
        self._forget_failed_save(address)
        self.saved.add(address)

    def not_saved(self, address: Address, why: str, is_refused: bool = False) -> None:
        """Record that the file of a node could not be rewritten. That is left to do."""
        self._forget_failed_save(address)
        self.saved.discard(address)
        self.unsaved[address] = f"{address}: {why}"
        self.left.append(self.unsaved[address])
        if is_refused:
            self.unwritable.add(address)

    def _forget_failed_save(self, address: Address) -> None:
        self.unwritable.discard(address)
        if address in self.unsaved:
            self.left.remove(self.unsaved.pop(address))

    @property
    def proof(self) -> tuple[bool | None, str]:
        """Whether it is shown that nothing was lost, and what shows it, or why it is not shown. ``None`` if nothing was moved or put at risk."""
        if self.loss:
            return False, self.loss
        if not self.moved:
            return None, "nothing was moved"
        if self.plan is not None and (known_loss := self.plan.known_loss(self.new_master)):
            return False, known_loss
        if self.lossless and self.beside is not None:
            return False, second_master(self.beside)
        return self.lossless, self.lossless_reason

    @property
    def write_gap_ms(self) -> float | None:
        """How long clients could not write: from the fence until every Sentinel names the new master and it takes writes.

        If an attempt was rolled back before, the longest of these times.
        """
        if self.fenced_at_s is None or self.agreed_at_s is None or self.refusal or self.stuck:
            return None
        ended_s = max(self.agreed_at_s, self.writable_at_s or self.agreed_at_s)
        return max(self.earlier_stop_ms, round((ended_s - self.fenced_at_s) * 1000, 1))


def second_master(other: Address) -> str:
    """Say why writes may be lost if another replica was a master, too."""
    return f"{other} was made a master too: writes that it took before it became a replica again may be lost"


def result_of(record: Record, timeline: list[dict[str, Any]], outcome: Outcome, changed: bool) -> dict[str, Any]:
    """The result of a run, with every key that the documentation calls always returned."""
    old_master = str(record.old_master) if record.old_master else None
    new_master = str(record.new_master) if record.new_master else None
    lossless, lossless_reason = record.proof
    return {
        "changed": changed,
        "outcome": str(outcome),
        "phase": record.step,
        "error": None,
        "understood": record.understood,
        "request": record.asked,
        "strategy": text_or_none(record.strategy),
        "promotion": text_or_none(record.promotion),
        "promotion_reason": record.promotion_reason or None,
        "old_master": record.old_master.as_result() if record.old_master else None,
        "new_master": record.new_master.as_result() if record.new_master else None,
        "leader": str(record.leader) if record.leader else None,
        "plan": record.plan.as_result() if record.plan else None,
        "lossless": lossless,
        "lossless_reason": lossless_reason,
        "write_gap_ms": record.write_gap_ms,
        "agree_ms": agree_ms(timeline),
        "started_at": record.started_at,
        "fenced_at": record.fenced_at,
        "ended_at": record.ended_at,
        "phases_ms": with_former_steps(record.steps_ms),
        "timeline": with_what(timeline),
        "replicas": record.replicas,
        "server_versions": record.server_versions,
        "repaired": record.repaired,
        "notes": list(dict.fromkeys(record.notes)),
        "way_back": record.way_back,
        "remedy": None,
        "diff": {
            "before": {"master": old_master},
            "after": {"master": new_master if record.moved or outcome == Outcome.PLANNED else old_master},
        },
    }


def failed_result(record: Record, timeline: list[dict[str, Any]], error: FailoverError) -> dict[str, Any]:
    """The result of a run that ended with an error."""
    outcome = (
        Outcome.ABORTED
        if error.outcome == Outcome.REFUSED and record.fenced_at_s is not None
        else Outcome(error.outcome)
    )
    changed = (
        record.moved or outcome in (Outcome.INCOMPLETE, Outcome.UNKNOWN) or bool(record.repaired) or record.altered
    )
    if error.code not in NAME_WHAT_IS_LEFT:
        record.notes += record.left
    if outcome in (Outcome.REFUSED, Outcome.ABORTED) and not record.moved and record.plan is not None:
        # Until here it was the planned master. The plan still names that one.
        is_master = outcome == Outcome.ABORTED or (
            record.plan.action not in (Action.FINISH, Action.JOIN) and error.code != "master_changed"
        )
        record.new_master = record.old_master if is_master else None
    error = _with_causes(record, error)
    return {
        **result_of(record, timeline, outcome, changed),
        "failed": True,
        "msg": error.sentence,
        "phase": error.phase or record.step,
        "error": error.code,
        "remedy": error.remedy,
        "seen": error.seen,
    }


def _with_causes(record: Record, error: FailoverError) -> FailoverError:
    """The error with what the run knows better than its usual remedy: that no write succeeds, or that files cannot be written."""
    message, remedy, seen = error.message, error.remedy, dict(error.seen)
    is_general = error.code in ("left_to_do", "joined_failover_unfinished")
    if record.unwritable:
        seen["unwritable"] = sorted(map(str, record.unwritable))
        only_files = is_general and len(record.left) == len(record.unwritable)
        remedy = UNWRITABLE_REMEDY if only_files else f"{remedy} {UNWRITABLE_REMEDY}"
    # With any other error, the node that refused writes may not be the master any more.
    if outage := record.stuck or (record.refusal if error.code in NAME_WHAT_IS_LEFT else None):
        seen["outage"] = outage.message
        message = f"{outage.message}; {message}"
        remedy = outage.remedy if is_general else f"{outage.remedy} {remedy}"
    return type(error)(error.code, message, remedy, error.phase, seen)


def result_of_both_moves(first: Mapping[str, Any], second: Mapping[str, Any]) -> dict[str, Any]:
    """Join the results of two moves. The first one ended well but in the wrong place, and the second one went on from there.

    Args:
        first: The result of the first move.
        second: The result of the second move, with the timeline of both.

    Returns:
        The result for the caller. The old master is the master before both moves. If the second move came to nothing, the first result stays as it
        is, with a note.
    """
    steps_ms = dict(first["phases_ms"])
    for name, spent_ms in second["phases_ms"].items():
        steps_ms[name] = round(steps_ms.get(name, 0.0) + spent_ms, 1)
    both = {
        "phases_ms": steps_ms,
        "timeline": second["timeline"],
        "ended_at": second["ended_at"],
        "repaired": [*first["repaired"], *second["repaired"]],
        "fenced_at": first["fenced_at"] or second["fenced_at"],
    }
    both["write_gap_ms"], told = _gap_of_both(first, second)
    notes = [*first["notes"], *second["notes"], *told]
    if second["outcome"] in (Outcome.REFUSED, Outcome.ABORTED):
        notes.append(f"the master was not moved on: {_why_not(second)}")
        return {**first, **both, "notes": list(dict.fromkeys(notes))}
    kept = ("understood", "request", "plan", "old_master", "server_versions", "started_at")
    return {
        **second,
        **{name: first[name] for name in kept},
        **both,
        "changed": True,
        **_proof_of_both(first, second),
        "notes": list(dict.fromkeys(notes)),
        "diff": {"before": first["diff"]["before"], "after": second["diff"]["after"]},
    }


def _why_not(second: Mapping[str, Any]) -> str:
    """Why a second move came to nothing, in words for a note."""
    if second["error"] == "program_failed":
        return str(second["msg"])
    # The remedy is meant for a caller who asked for the second move alone.
    return str(second["msg"]).removesuffix(second["remedy"]).rstrip(". ")


def _gap_of_both(first: Mapping[str, Any], second: Mapping[str, Any]) -> tuple[float | None, list[str]]:
    """Return the longer of two write stops, or ``None`` if one of them is not known, and a note if there were two."""
    stops_ms = [first["write_gap_ms"]]
    if second["outcome"] == Outcome.ABORTED:
        stops_ms.append(second["seen"].get("stood_ms"))
    elif second["outcome"] != Outcome.REFUSED:
        stops_ms.append(second["write_gap_ms"])
    if len(stops_ms) < 2:
        return stops_ms[0], []
    told = " and ".join("a time that is not known" if stop_ms is None else f"{stop_ms:g} ms" for stop_ms in stops_ms)
    longest_ms = None if None in stops_ms else max(stops_ms)
    return longest_ms, [f"the run went on from there, so writes stood still twice: {told}"]


def _proof_of_both(first: Mapping[str, Any], second: Mapping[str, Any]) -> dict[str, Any]:
    """Whether it is shown that neither move lost anything. If not, the reason comes from the first move for which it is not shown."""
    if first["lossless"] and second["lossless"]:
        return {"lossless": True, "lossless_reason": f"{first['lossless_reason']}; {second['lossless_reason']}"}
    if not first["lossless"]:
        return {"lossless": False, "lossless_reason": first["lossless_reason"]}
    # If it is not known how the second move ended, its record does not say that anything was moved, and ``lossless`` is ``None``.
    reason = second["msg"] if second["lossless"] is None else second["lossless_reason"]
    return {"lossless": False, "lossless_reason": reason}


def tried_again(first: Mapping[str, Any], second: Mapping[str, Any]) -> dict[str, Any]:
    """Join the results of two attempts at one move: the result of the second, with the repairs and notes of the first."""
    return {
        **second,
        "changed": first["changed"] or second["changed"],
        "started_at": first["started_at"],
        "repaired": [*first["repaired"], *second["repaired"]],
        "notes": list(dict.fromkeys([*first["notes"], *second["notes"]])),
    }


def nothing_done() -> dict[str, Any]:
    """The result of a run whose options could not be used."""
    return result_of(Record(step="options"), [], Outcome.REFUSED, changed=False)
