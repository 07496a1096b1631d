# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a run, made from its record.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._model.command_line import Remedy
from .._model.errors import FailoverError
from .._model.notes import IF_LOADMODULE, PAUSED_TWICE, unwritable_remedy
from .._model.outcome import Outcome
from .._model.steps import ALWAYS_TIMED
from .._model.text_enum import text_or_none
from .._plan.plan import Action
from .record import Record

NAME_WHAT_IS_LEFT = ("left_to_do", "master_elsewhere", "new_master_unseen")
"""Errors whose message names everything that is left to do. With any other error, the notes name it."""


def _agree_ms(timeline: Sequence[Mapping[str, Any]]) -> float | None:
    """Return the milliseconds from the promotion until every Sentinel reported the new master.

    ``None`` if the run did not see that.

    If an earlier run had promoted, the time counts from the step in which this run began to tell or ask the Sentinels.
    """
    since_ms: float | None = None
    took_ms = None
    for entry in timeline:
        begins = entry["kind"] == "step_begins" and entry["step"] in ("announce", "agree")
        if entry["kind"] == "promoted" or (begins and since_ms is None):
            since_ms, took_ms = entry["at_ms"], None
        elif entry["kind"] == "agreed" and took_ms is None:
            took_ms = 0.0 if since_ms is None else round(entry["at_ms"] - since_ms, 1)
    return took_ms


def result_of(record: Record, timeline: list[dict[str, Any]], outcome: Outcome, changed: bool) -> dict[str, Any]:
    """Build the module's result from the run's ``record``, with all keys documented as ``returned: always``."""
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
        "agree_ms": _agree_ms(timeline),
        "started_at": record.started_at,
        "fenced_at": record.fenced_at,
        "ended_at": record.ended_at,
        "phases_ms": record.steps_ms | {step: record.steps_ms.get(step, 0.0) for step in ALWAYS_TIMED},
        "timeline": timeline,
        "replicas": record.replicas,
        "clients": [group.as_result() for group in record.clients],
        "server_versions": record.server_versions,
        "repaired": record.repaired,
        "notes": list(dict.fromkeys(record.notes)),
        "way_back": record.failback,
        "remedy": None,
        **({"seen": {"unwritable": sorted(map(str, record.maybe_unsaved))}} if record.maybe_unsaved else {}),
        "diff": {
            "before": {"master": old_master},
            "after": {"master": new_master if record.moved or outcome == Outcome.PLANNED else old_master},
        },
    }


def failed_result(record: Record, timeline: list[dict[str, Any]], error: FailoverError) -> dict[str, Any]:
    """Return the result of a run that ended with an error."""
    outcome = Outcome.ABORTED if error.outcome == Outcome.REFUSED and record.was_fenced else Outcome(error.outcome)
    has_left_traces = bool(record.repaired) or record.altered or record.has_rewritten
    changed = record.moved or outcome in (Outcome.INCOMPLETE, Outcome.UNKNOWN) or has_left_traces
    if error.code not in NAME_WHAT_IS_LEFT:
        record = replace(record, notes=[*record.notes, *record.left_summary])
    if outcome in (Outcome.REFUSED, Outcome.ABORTED) and not record.moved and record.plan is not None:
        # Until here it was the planned master. The plan still names that one.
        is_master = outcome == Outcome.ABORTED or (
            record.plan.action not in (Action.FINISH, Action.JOIN) and error.code != "master_changed"
        )
        record = replace(record, new_master=record.old_master if is_master else None)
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
    """Return a copy of ``error`` whose message and remedy include the other problems that the run recorded.

    Examples are possibly lost writes, an ongoing write outage, and unwritable configuration files.
    """
    message, remedy, seen = error.message, error.remedy, dict(error.seen)
    if record.loss and error.outcome == Outcome.ABORTED and record.loss not in message:
        # The remedies of these errors say that nothing was moved.
        message = f"{message}; {record.loss}"
    if record.unseen_remedy:
        remedy = record.unseen_remedy if error.code == "new_master_unseen" else Remedy(record.unseen_remedy, remedy)
    is_general = error.code in ("left_to_do", "joined_failover_unfinished")
    if record.unwritable:
        seen["unwritable"] = sorted(map(str, record.unwritable))
        only_files = is_general and not record.unsettled
        for_files = unwritable_remedy(" ".join(record.unwritable.values()))
        remedy = for_files if only_files else Remedy(remedy, for_files)
    elif record.unsaved:
        remedy = Remedy(remedy, f"Send CONFIG REWRITE to {', '.join(map(str, record.unsaved))}. {IF_LOADMODULE}.")
    # With any other error, the node that refused writes may not be the master any more.
    if outage := record.stuck or (record.refusal if error.code in NAME_WHAT_IS_LEFT else None):
        seen["outage"] = outage.message
        message = f"{outage.message}; {message}"
        remedy = outage.remedy if is_general else Remedy(outage.remedy, remedy)
    return type(error)(error.code, message, remedy, error.phase, seen)


def result_of_both_moves(first: Mapping[str, Any], second: Mapping[str, Any]) -> dict[str, Any]:
    """Merge the results of two switchovers, where the first promoted the wrong replica and the second corrects that.

    Args:
        first: The result of the first move.
        second: The result of the second move, with the timeline of both.

    Returns:
        The module's result, whose ``old_master`` is the master before both switchovers. If the second was refused or
        aborted, this is the first result, plus a note and any data loss of the second attempt.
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
    both["write_gap_ms"], pause_notes = _gap_of_both(first, second)
    notes = [*first["notes"], *second["notes"], *pause_notes]
    if second["outcome"] in (Outcome.REFUSED, Outcome.ABORTED):
        notes.append(f"the second switchover, to the requested node, was not made: {_why_not(second)}")
        # A rollback can lose what the replica took while it was a master.
        loss = _proof_of_both(first, second) if second["lossless"] is False else {}
        return {**first, **both, **loss, "notes": list(dict.fromkeys(notes))}
    kept = ("understood", "request", "plan", "old_master", "server_versions", "started_at", "clients")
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
    """Return the error message of a failed second switchover, without its remedy, for use in a note."""
    if second["error"] == "program_failed":
        return str(second["msg"])
    # The remedy is meant for a caller who asked for the second move alone.
    return str(second["msg"]).removesuffix(second["remedy"]).rstrip(". ")


def _gap_of_both(first: Mapping[str, Any], second: Mapping[str, Any]) -> tuple[float | None, list[str]]:
    """Return the longer write pause of two switchovers (``None`` if either is unknown), and a note if both paused."""
    stops_ms = [first["write_gap_ms"]]
    if second["outcome"] == Outcome.ABORTED:
        stops_ms.append(second["seen"].get("stood_ms"))
    elif second["outcome"] != Outcome.REFUSED:
        stops_ms.append(second["write_gap_ms"])
    if len(stops_ms) < 2:
        return stops_ms[0], []
    pauses = " and ".join("an unknown time" if stop_ms is None else f"{stop_ms:g} ms" for stop_ms in stops_ms)
    longest_ms = None if None in stops_ms else max(stops_ms)
    return longest_ms, [f"{PAUSED_TWICE}: {pauses}"]


def _proof_of_both(first: Mapping[str, Any], second: Mapping[str, Any]) -> dict[str, Any]:
    """Combine ``lossless`` and ``lossless_reason`` of two switchovers.

    The outcome is lossless only if both are. Otherwise the reason comes from the first one that is not.
    """
    if first["lossless"] and second["lossless"]:
        return {"lossless": True, "lossless_reason": f"{first['lossless_reason']}; {second['lossless_reason']}"}
    if not first["lossless"]:
        return {"lossless": False, "lossless_reason": first["lossless_reason"]}
    # If it is not known how the second move ended, its record does not say that anything was moved, and ``lossless`` is
    # ``None``.
    reason = second["msg"] if second["lossless"] is None else second["lossless_reason"]
    return {"lossless": False, "lossless_reason": reason}


def tried_again(first: Mapping[str, Any], second: Mapping[str, Any]) -> dict[str, Any]:
    """Merge the results of a failed switchover and its retry.

    Return the retry's result, plus the repairs, notes and any data loss of the first attempt.
    """
    return {
        **second,
        **(_proof_of_both(first, second) if first["lossless"] is False else {}),
        "changed": first["changed"] or second["changed"],
        "started_at": first["started_at"],
        "repaired": [*first["repaired"], *second["repaired"]],
        "notes": list(dict.fromkeys([*first["notes"], *second["notes"]])),
    }


def nothing_done() -> dict[str, Any]:
    """Return the base result for a run that never started because its options were invalid."""
    return result_of(Record(step="options"), [], Outcome.REFUSED, changed=False)
