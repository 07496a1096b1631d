# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The key figures of the report on a switchover: lost writes, the write pause, replicas and checks.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils._model.outcome import Outcome
from .._records.health import CRITICAL, OK, WARNING, Health
from .headline import loss_sentence, were_writes_discarded
from .lanes import Trace
from .parse import ParsedRun
from .wording import ATTENTION, GOOD, NEUTRAL, count, duration


@dataclass(frozen=True)
class Fact:
    """One key figure of a switchover report, such as the length of the write pause, with an explanation."""

    label: str
    value: str
    explanation: str
    tone: str


def key_facts(run: ParsedRun, traced: Trace | None) -> tuple[Fact, ...]:
    facts = [
        _writes_lost(run, traced),
        _write_pause(run, traced),
        _replicas(run, traced),
        _checks("Checks before", run.before),
        _checks("Checks after", run.after),
    ]
    return tuple(fact for fact in facts if fact is not None)


def _writes_lost(run: ParsedRun, traced: Trace | None) -> Fact | None:
    label = "Acknowledged writes lost"
    if run.moved and run.lossless:
        return Fact(label, "none", run.lossless_reason, GOOD)
    if run.moved or run.lossless is False:
        both_ms = traced.two_masters_ms if traced is not None else 0.0
        value = f"any that the old master accepted during {duration(both_ms)}" if both_ms else "not ruled out"
        return Fact(label, value, run.lossless_reason, loss_sentence(run, traced)[0])
    if run.outcome == Outcome.UNKNOWN:
        return Fact(label, "not known", run.lossless_reason if run.lossless else "", ATTENTION)
    if run.outcome == Outcome.PLANNED and run.plan.strategy == "plain":
        return Fact(label, "not ruled out", "the strategy plain leaves the old master writable for a while", ATTENTION)
    return None


def _write_pause(run: ParsedRun, traced: Trace | None) -> Fact | None:
    label = "Write pause"
    if run.outcome == Outcome.PLANNED:
        expected, worst = run.plan.expected_write_stop_ms, run.plan.worst_case_write_stop_ms
        if expected is None:
            return None
        explanation = f"{duration(worst)} at worst" if worst is not None else ""
        killed = run.plan.write_stop_if_killed_ms
        if killed is not None or run.plan.fence:
            longest = "until the next run" if killed is None else f"up to {duration(killed)}"
            explanation += f"; {longest} if the run is killed at the worst moment"
        return Fact("Expected write pause", f"about {duration(expected)}", explanation.strip("; "), NEUTRAL)
    if run.write_gap_ms is not None:
        since = f"from {run.fenced_at} " if run.fenced_at else ""
        until = "until the Sentinels reported the new master and it took writes"
        return Fact(label, duration(run.write_gap_ms), f"{since}{until}", NEUTRAL)
    if traced is not None and traced.stops:
        return _write_pause_by_events(run, traced)
    if run.moved:
        return Fact(label, "not measured", _UNFENCED.get(run.strategy, "no write pause was recorded"), NEUTRAL)
    return None


_UNFENCED = {
    "plain": "the strategy plain does not pause writes",
    "coordinated": "with the strategy coordinated, the servers pause writes themselves",
}


def _write_pause_by_events(run: ParsedRun, traced: Trace) -> Fact:
    lengths = [stop.end_ms - stop.start_ms for stop in traced.stops if stop.end_ms is not None]
    if len(lengths) < len(traced.stops):
        return Fact("Write pause", "not known", "the events do not show when writes resumed", ATTENTION)
    then = "until the Sentinels reported the new master" if run.moved else "then writes resumed at the same master"
    times = f", {count(len(lengths), 'time')}" if len(lengths) > 1 else ""
    return Fact("Write pause", f"{duration(sum(lengths))}{times}", then, NEUTRAL)


def _replicas(run: ParsedRun, traced: Trace | None) -> Fact | None:
    if not run.replicas:
        return None
    discarded = were_writes_discarded(run, traced)
    following = [replica for replica in run.replicas if replica.following]
    resyncs = [
        count(number, f"{kind} resynchronization")
        for kind in ("partial", "full")
        for number in (sum(1 for replica in following if replica.resync == kind),)
        if number
    ]
    if discarded and any(replica.resync == "full" for replica in following):
        resyncs[-1] += ": any writes that only those nodes had were discarded"
    excused = sum(1 for replica in run.replicas if replica.excused and not replica.following)
    if excused:
        resyncs.append(f"{excused} not waited for")
    value = f"{len(following)} of {len(run.replicas)} follow"
    well = len(following) == len(run.replicas) and not discarded
    return Fact("Replicas", value, ", ".join(resyncs), GOOD if well else ATTENTION)


def _checks(label: str, health: Health) -> Fact | None:
    if not health:
        return None
    if health.why_unchecked:
        return Fact(label, "not made", health.why_unchecked, ATTENTION)
    passed, warned, failed = health.passed, len(health.of_status(WARNING)), len(health.problems)
    waived = len(health.checks) - len(health.of_status(OK, WARNING, CRITICAL))
    parts = [
        f"{failed} failed" if failed else "",
        count(warned, "warning") if warned else "",
        f"{waived} waived" if waived else "",
        f"{health.unchecked} not checked" if health.unchecked else "",
    ]
    if failed or warned:
        tone = ATTENTION
    elif waived:
        tone = NEUTRAL
    else:
        tone = GOOD
    exceptions = ", ".join(filter(None, parts))
    if not exceptions:
        return Fact(label, f"all {passed} passed", "", tone)
    return Fact(label, exceptions, f"{passed} of {passed + warned + failed + waived + health.unchecked} passed", tone)
