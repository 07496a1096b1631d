# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The headline of the report on a switchover: its outcome in one word, and in one sentence.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ...module_utils._model.notes import (
    FULL_DISK_REMEDY,
    IF_LOADMODULE,
    UNWRITABLE_REMEDY,
    has_only_saved_roles,
    has_paused_twice,
    paused_for,
)
from ...module_utils._model.outcome import Outcome
from ...module_utils._model.role_changes import WOULD_SAVE
from .._records.health import root_causes
from .lanes import Trace
from .parse import NOT_RUN, ParsedRun
from .wording import ATTENTION, BAD, GOOD, NEUTRAL, count, duration

OUTCOME_WORDS = {
    Outcome.SWITCHED: "Switched",
    Outcome.UNCHANGED: "Unchanged",
    Outcome.PLANNED: "Planned",
    Outcome.REFUSED: "Refused",
    Outcome.ABORTED: "Aborted",
    Outcome.INCOMPLETE: "Incomplete",
    Outcome.UNKNOWN: "Unknown",
    NOT_RUN: "Not run",
}

MAY_BE_LOST = "Switched, writes may be lost"

NOT_PROVEN = "Switched, loss not ruled out"

LONGEST_CAUSE = 200
"""The maximum length of a cause in the headline. A longer cause is shown below the headline."""


def outcome_word(run: ParsedRun) -> str:
    if run.outcome != Outcome.SWITCHED or run.lossless:
        return OUTCOME_WORDS[run.outcome]
    return NOT_PROVEN if run.strategy == "coordinated" else MAY_BE_LOST


def loss_sentence(run: ParsedRun, traced: Trace | None) -> tuple[str, str]:
    """Return the severity and the text of the warning about lost writes; both empty if no write can be lost.

    ``traced`` has the servers' states over time, which tell for how long two masters accepted writes.
    """
    if run.lossless or not (run.moved or run.lossless is False):
        return "", ""
    if run.strategy == "coordinated":
        return ATTENTION, "With the strategy coordinated, it is not proven that no write was lost."
    both_ms = traced.two_masters_ms if traced is not None else 0.0
    if not both_ms:
        return BAD, "Acknowledged writes may be lost."
    return BAD, (
        f"Acknowledged writes may be lost: {run.old_master} remained a master for about {duration(both_ms)} after "
        f"{run.new_master} had become the master, and any writes that the old master accepted in that time are "
        "lost with its resync."
    )


def were_writes_discarded(run: ParsedRun, traced: Trace | None) -> bool:
    if not run.moved or run.lossless:
        return False
    both_ms = traced.two_masters_ms if traced is not None else 0.0
    was_healthy = any(
        replica.address == run.old_master and replica.following and not replica.excused for replica in run.replicas
    )
    return both_ms > 0 or (run.strategy == "plain" and was_healthy)


def headline_of(run: ParsedRun, traced: Trace | None) -> tuple[str, str]:
    tone, sentence = _HEADLINES[run.outcome](run)
    worse = BAD if tone == BAD else ATTENTION
    problems = root_causes(run.after.problems)
    if problems:
        tone, sentence = worse, f"{sentence} The post-check found {count(len(problems), 'problem')}."
    elif run.after.why_unchecked:
        tone, sentence = worse, f"{sentence} The post-check gave no result."
    elif run.after and tone == BAD and run.error != "postcheck_failed":
        tone, sentence = ATTENTION, f"{sentence} The post-check passed."
    if has_failed_outside_module(run):
        tone, sentence = worse, f"{sentence} Another task failed."
    loss_tone, loss = loss_sentence(run, traced)
    if loss:  # a possible loss of writes comes first
        tone, sentence = BAD if BAD in (tone, loss_tone) else loss_tone, f"{loss} {sentence}"
    return tone, sentence


def has_failed_outside_module(run: ParsedRun) -> bool:
    """Return whether the role failed although the module and the post-check did not, for example in a hook."""
    went_well = run.outcome in (Outcome.SWITCHED, Outcome.UNCHANGED, Outcome.PLANNED)
    return bool(run.failure) and went_well and not run.after.problems and not run.after.why_unchecked


def _subject(run: ParsedRun) -> str:
    return run.name or "the master"


def _ended(sentence: str) -> str:
    return sentence if sentence.endswith((".", "!", "?")) else f"{sentence}."


def _from_to(run: ParsedRun) -> str:
    old, new = run.old_master, run.new_master
    return (f" from {old}" if old else "") + (f" to {new}" if new and new != old else "")


def _switched(run: ParsedRun) -> tuple[str, str]:
    moved = f"{_subject(run)} was moved{_from_to(run)}"
    if run.plan.action == "join":
        moved += " by a failover that was already in progress"
    if not run.lossless:
        return ATTENTION, f"{moved}."
    if run.write_gap_ms is None:
        return GOOD, f"{moved}. No acknowledged write was lost."
    gap = duration(run.write_gap_ms)
    pause = f"writes {paused_for(gap, run.notes)}" if has_paused_twice(run.notes) else f"the write pause was {gap}"
    return GOOD, f"{moved}. No acknowledged write was lost; {pause}."


def _unchanged(run: ParsedRun) -> tuple[str, str]:
    if has_only_saved_roles(run.repaired):
        return NEUTRAL, f"{_subject(run)} was not moved{_stays_on(run)}. The roles were saved with CONFIG REWRITE."
    if run.repaired:
        return (
            NEUTRAL,
            f"{_subject(run)} was not moved{_stays_on(run)}. Only repairs were made.",
        )
    if any(WOULD_SAVE in note for note in run.notes):
        return NEUTRAL, f"Dry run, nothing was changed. A run would only save the roles of {_subject(run)}."
    return NEUTRAL, f"There was nothing to do: {_subject(run)} was not moved{_stays_on(run)}."


def _stays_on(run: ParsedRun) -> str:
    return f", its master is {run.old_master}" if run.old_master else ""


def _planned(run: ParsedRun) -> tuple[str, str]:
    plan = run.plan
    said = "Dry run, nothing was changed."
    if plan.action == "join":
        return (
            ATTENTION,
            f"{said} A failover of {_subject(run)} is in progress already; a run would wait for it.",
        )
    if plan.action in ("nothing", "repair"):
        return (
            NEUTRAL,
            f"{said} A run would only make repairs, and not move {_subject(run)}.",
        )
    move = f"{said} A run would move {_subject(run)}{_from_to(run)}"
    if plan.action == "finish":
        return ATTENTION, f"{move}, which completes an unfinished switchover."
    if plan.strategy == "plain":
        return ATTENTION, f"{move}, and acknowledged writes may be lost."
    if plan.expected_write_stop_ms is None:
        return NEUTRAL, f"{move}."
    return NEUTRAL, f"{move}; the write pause would be about {duration(plan.expected_write_stop_ms)}."


def _refused(run: ParsedRun) -> tuple[str, str]:
    if run.repaired:
        return (
            ATTENTION,
            f"{_subject(run)} was not moved; the run was refused after it had made repairs.",
        )
    said = f"{_subject(run)} was not moved; the run was refused"
    if len(run.seen.reasons) > 1:
        return ATTENTION, f"{said}, for {len(run.seen.reasons)} reasons."
    return ATTENTION, _ended(": ".join(filter(None, (said, short_cause(run)))))


def short_cause(run: ParsedRun) -> str:
    """Return why the switchover was not attempted, for the headline; empty if the reason is too long for that."""
    if run.seen.reasons:
        return run.seen.reasons[0].detail
    if run.before.problems and run.error in ("", "precheck_failed"):
        return f"the pre-check found {count(len(root_causes(run.before.problems)), 'problem')}"
    if run.before.why_unchecked and run.error in ("", "precheck_failed"):
        return "the pre-check could not run"
    cause = run.msg or run.failure
    return cause if len(cause) <= LONGEST_CAUSE else ""


def _aborted(run: ParsedRun) -> tuple[str, str]:
    return ATTENTION, f"Moving {_subject(run)}{_from_to(run)} was attempted and aborted; it was not moved."


def _incomplete(run: ParsedRun) -> tuple[str, str]:
    moved = f"{_subject(run)} was moved{_from_to(run)}" if run.moved else f"{_subject(run)} was not moved"
    if not run.seen.unwritable:
        return BAD, f"{moved}, and something is left to do."
    more = "" if run.remedy in (UNWRITABLE_REMEDY, FULL_DISK_REMEDY) else " More is left to do."
    how = "Use rewrite_config=false if the file is read-only on purpose. Otherwise make it writable"
    return BAD, (
        f"{moved}, but {count(len(run.seen.unwritable), 'node')} cannot rewrite redis.conf, so a restart may bring "
        f"back the old roles. {'Free some space on its disk' if FULL_DISK_REMEDY in run.remedy else how}. {IF_LOADMODULE}.{more}"
    )


def _unknown(run: ParsedRun) -> tuple[str, str]:
    if run.moved:
        return (
            BAD,
            f"{_subject(run)} was moved{_from_to(run)}, but how the run ended is not known.",
        )
    return BAD, f"It is not known whether {_subject(run)} was moved. The switchover may still complete."


def _not_run(run: ParsedRun) -> tuple[str, str]:
    cause = short_cause(run)
    if cause or run.failure:
        return ATTENTION, _ended(": ".join(filter(None, (f"{_subject(run)} was not touched", cause))))
    return NEUTRAL, f"No failover of {_subject(run)} was run."


_HEADLINES = {
    Outcome.SWITCHED: _switched,
    Outcome.UNCHANGED: _unchanged,
    Outcome.PLANNED: _planned,
    Outcome.REFUSED: _refused,
    Outcome.ABORTED: _aborted,
    Outcome.INCOMPLETE: _incomplete,
    Outcome.UNKNOWN: _unknown,
    NOT_RUN: _not_run,
}
