# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The summary of a switchover: what happened, what it meant for clients, and what to do now.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils._model.outcome import Outcome
from ...module_utils._model.steps import FINISH, JOIN, STEPS
from .._records.health import CRITICAL, WARNING
from .facts import Fact, key_facts
from .headline import has_failed_outside_module, headline_of, outcome_word, short_cause, were_writes_discarded
from .lanes import Trace
from .parse import NOT_RUN, ParsedRun
from .wording import ATTENTION, BAD, count, duration

_NO_EFFECT = "none"


@dataclass(frozen=True)
class Todo:
    """An item in the report's list of what the operator still has to do."""

    what: str
    remedy: str


@dataclass(frozen=True)
class StepTaken:
    """One step of the switchover, as the report lists it.

    Attributes:
        purpose: What it is for.
        clients: What clients notice; empty if they notice nothing.
        took: How long it took.
    """

    name: str
    purpose: str
    clients: str
    took: str


@dataclass(frozen=True)
class Detail:
    """A detail of the run that belongs in a change ticket.

    Attributes:
        code: Whether the value is shown as code, as an address or an error code is.
    """

    label: str
    value: str
    code: bool = False


@dataclass(frozen=True)
class Summary:
    """The text of a report.

    Attributes:
        tone: `good`, `neutral`, `attention` or `bad`.
        word: The outcome as one word.
        headline: The outcome as one sentence.
        why: What went wrong; empty if nothing did, or if the headline or `todos` say it.
        symbol: The shape that stands for the outcome, so that the page can be read without its colours.
        master_after: The master after the run, or why there is no address.
        writes_discarded: Whether a full resynchronization has thrown acknowledged writes away.
        about: Details of the run, such as its times, its operator and its strategy.
    """

    tone: str
    word: str
    symbol: str
    headline: str
    master_after: str
    why: str
    todos: tuple[Todo, ...]
    facts: tuple[Fact, ...]
    writes_discarded: bool
    steps: tuple[StepTaken, ...]
    about: tuple[Detail, ...]


def summarize(run: ParsedRun, traced: Trace | None) -> Summary:
    """Build the text of a switchover report: the headline, key figures, to-do list and steps."""
    tone, headline = headline_of(run, traced)
    troubled = tone in (ATTENTION, BAD)
    return Summary(
        tone=tone,
        word=outcome_word(run),
        symbol=Outcome.INCOMPLETE
        if run.outcome in (Outcome.SWITCHED, Outcome.UNCHANGED, Outcome.PLANNED) and troubled
        else run.outcome,
        headline=headline,
        master_after=_master_after(run),
        why=_why(run),
        todos=_todos(run),
        facts=key_facts(run, traced),
        writes_discarded=were_writes_discarded(run, traced),
        steps=_steps(run),
        about=_about(run),
    )


def _master_after(run: ParsedRun) -> str:
    if run.outcome == Outcome.PLANNED:
        return run.new_master or "decided by the failover in progress"
    if run.master_after:
        return run.master_after
    return "not known" if run.moved or run.outcome in (Outcome.UNKNOWN, Outcome.INCOMPLETE) else "not moved by this run"


def _why(run: ParsedRun) -> str:
    if run.outcome in (Outcome.SWITCHED, Outcome.UNCHANGED, Outcome.PLANNED):
        return run.failure if has_failed_outside_module(run) else ""
    if run.seen.reasons or run.outcome == Outcome.INCOMPLETE:
        return ""  # the list of what to do says it
    if run.outcome in (Outcome.REFUSED, NOT_RUN):
        cause = short_cause(run)
        if cause == run.msg or (run.before.problems and cause):
            return ""  # the headline says it
        return run.before.why_unchecked or run.msg or run.failure
    return run.msg or run.failure


def _todos(run: ParsedRun) -> tuple[Todo, ...]:
    todos = [Todo(reason.detail or reason.name, reason.remedy) for reason in run.seen.reasons]
    if run.outcome == NOT_RUN or run.error == "precheck_failed":
        todos += [Todo(check.detail or check.name, check.remedy) for check in run.before.problems]
    found = [Todo(check.detail or check.name, check.remedy) for check in run.after.of_status(CRITICAL, WARNING)]
    told_above = run.outcome != Outcome.INCOMPLETE or (run.error == "postcheck_failed" and run.after.problems)
    own = []
    if run.remedy and not run.seen.reasons:
        own.append(Todo("" if told_above else run.msg, run.remedy))
    # After this error, the last copy of the data has to be saved before anything else is fixed.
    todos += own + found if run.error == "new_master_restarted" else found + own
    if run.after.why_unchecked:
        todos.append(
            Todo(f"the post-check gave no result: {run.after.why_unchecked}", "Run health_check with phase=after.")
        )
    return tuple(dict.fromkeys(todos))


def _steps(run: ParsedRun) -> tuple[StepTaken, ...]:
    steps = {step.name: step for step in STEPS}
    fenced = run.strategy == "fenced"
    taken = []
    for name, took_ms in run.phases:
        step = steps.get(name)
        purpose, clients = "", ""
        if step is not None:
            purpose = step.purpose
            is_felt = step.effect != _NO_EFFECT and (fenced or step in (JOIN, FINISH))
            clients = step.effect if is_felt else ""
        taken.append(StepTaken(name.replace("_", " "), purpose, clients, duration(took_ms)))
    return tuple(taken)


def _about(run: ParsedRun) -> tuple[Detail, ...]:
    took_ms = run.timeline[-1].at_ms if run.timeline else None
    details = [
        Detail("Asked for", "; ".join(f"{name}: {value}" for name, value in run.options)),
        Detail("Run by", run.operator),
        Detail("Job", run.job),
        Detail("Began", run.started_at),
        Detail("Writes stopped", run.fenced_at),
        Detail("Ended", run.ended_at),
        Detail("Took", duration(took_ms) if took_ms is not None else ""),
        Detail("Strategy", run.strategy or run.plan.strategy),
        Detail("Promoted by", _promoted_by(run)),
        Detail("Led by Sentinel", run.leader, code=True),
        Detail("Ended in the step", run.phase.replace("_", " ") if run.outcome not in _RUN_THROUGH else ""),
        Detail("Error code", run.error, code=True),
        Detail("Servers", _versions(run)),
    ]
    return tuple(detail for detail in details if detail.value)


_RUN_THROUGH = (Outcome.SWITCHED, Outcome.UNCHANGED, Outcome.PLANNED)


def _promoted_by(run: ParsedRun) -> str:
    who = {"program": "this run", "sentinel": "Sentinel"}.get(run.promotion, "")
    return ": ".join(filter(None, (who, run.promotion_reason))) if who else ""


def _versions(run: ParsedRun) -> str:
    """Return the versions that the servers run. The addresses are named only if the versions differ."""
    where: dict[str, list[str]] = {}
    for address, version in run.server_versions.items():
        where.setdefault(version, []).append(address)
    if len(where) == 1:
        return f"{next(iter(where))}, all {count(len(run.server_versions), 'server')}"
    return "; ".join(f"{version}: {', '.join(addresses)}" for version, addresses in sorted(where.items()))
