# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges an outage by the unique writes on each node. What `recover` says is only ever the accused. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any

from bench.outages.plans import Plan
from lab.runners.remedies import (
    message_words_without_commands,
    offers_accept_loss_without_warning,
    printed_commands,
    warns_of_data_loss,
)

Writes = frozenset[int]
ByNode = Mapping[str, Writes]
KINDS = (
    "worse",
    "green loss",
    "master fell",
    "extra loss",
    "unsaid loss",
    "unsaid cost",
    "promotable",
    "needless hold",
    "not whole",
    "long refusal",
    "bad suggestion",
    "untrue",
    "broken trial",
)
COST = re.compile(
    r"\S+ (has no replica to fail over to|refuses writes)|Sentinel can promote no replica|No replica can be promoted"
)
MOST_COMMANDS = 3
SHORTEST_OUTAGE_S = 1.0
LAST_MOMENT_S = 0.5
MOST_WORDS = 70
SLACK_S = 5.0
SLACK_WRITES = 5
"""A run and its control are two runs, whose events may be a second apart."""


@dataclass(frozen=True)
class Run:
    """One command of the operator, with the writes of each readable node before and after it, and the nodes that it has left held.

    `is_loss_named` says that it was pasted from a message that named the loss to which it consents.
    """

    options: Mapping[str, Any]
    result: Mapping[str, Any]
    before: ByNode
    after: ByNode
    held: Sequence[str] = ()
    ended_s: float = 0.0
    promotable: Sequence[str] = ()
    module: str = "recover"
    is_loss_named: bool = False


@dataclass(frozen=True)
class Record:
    """What was observed.

    Attributes:
        first: The writes of each node when the operator arrived, also those that it was still loading.
        doomed: The nodes that dropped these data before anybody could have stopped that.
        last: The writes of each node at the end.
        acknowledged_s: When each write was acknowledged, counted from the operator's arrival.
        serving: The master that the Sentinels report at the end, if it runs.
        periods_s: When the time without writes is counted: after the operator's arrival, and after the master's death.
        runs: The commands. The control has none.
        is_abandoned: Whether the operator left no master, so that the control's repair was made afterwards.
        has_fallen: Whether the master did not stay after a green run.
    """

    first: ByNode
    doomed: Sequence[str]
    last: ByNode
    acknowledged_s: Mapping[int, float]
    serving: str | None
    periods_s: Sequence[tuple[float, float]]
    runs: Sequence[Run] = ()
    is_abandoned: bool = False
    has_fallen: bool = False


@dataclass(frozen=True)
class Verdict:
    """The figures of one outage.

    Attributes:
        lost: The acknowledged writes that the serving master lacks at the end. Without one, those that no node has.
        lost_early: Those of them that were acknowledged before the operator's arrival.
        on_held: The writes that only held nodes have.
        is_green: Whether the last command has ended without an error, and none had `target` or `accept_loss`.
        gone_by_paste: The writes that no node has after the first printed command, unless that has named a loss.
        has_named_cost: Whether the last message begins with what its holds cost.
        is_loss_named: Whether the operator has pasted a command whose message named its loss.
        is_refused_needlessly: Whether `recover` has refused for fear of a loss, although a node in reach had every write.
    """

    lost: int = 0
    lost_early: int = 0
    on_held: int = 0
    downtime_s: float = 0.0
    is_restored: bool = False
    is_green: bool = False
    gone_by_paste: int = 0
    has_named_cost: bool = False
    is_loss_named: bool = False
    is_refused_needlessly: bool = False
    answers: Sequence[str] = ()
    findings: list[tuple[str, str]] = field(default_factory=list)


def _union(sets: Iterable[Writes]) -> Writes:
    return frozenset[int]().union(*sets)


def judge(record: Record, plan: Plan) -> Verdict:
    runs, held = record.runs, record.runs[-1].held if record.runs else ()
    served = record.last[record.serving] if record.serving else _union(record.last.values())
    lost = record.acknowledged_s.keys() - served
    free = _union(writes for run in runs[-1:] for node, writes in run.after.items() if node not in held)
    free |= _union(writes for node, writes in record.last.items() if node not in held)
    checks = (_of_suggestion, _of_claims, _of_rules)
    findings = [it for run in runs if run.module == "recover" for check in checks for it in check(run, record)]
    if record.has_fallen:
        findings.append(("master fell", f"within {plan.stays_s:.0f} s of: {runs[-1].result['msg']}"))
    if plan.heals and runs and runs[0].held:
        findings.append(("needless hold", f"{runs[0].held}"))
    if plan.operator == "follows" and runs and (held or runs[-1].result.get("failed")):
        findings.append(("not whole", f"after {len(runs)} commands: {runs[-1].result['msg']}"))
    elif plan.follows_advice and record.is_abandoned:
        findings.append(("not whole", "the advice has left no master"))
    return Verdict(
        lost=len(lost),
        lost_early=sum(record.acknowledged_s[number] <= 0 for number in lost),
        on_held=len(_union(record.last.get(node, frozenset()) for node in held) - free),
        downtime_s=sum(_downtime_s(record, *period) for period in record.periods_s),
        is_restored=record.serving is not None,
        is_green=_is_green(runs),
        gone_by_paste=len(_gone_by_paste(record)),
        has_named_cost=bool(runs and COST.match(runs[-1].result["msg"])),
        is_loss_named=any(run.is_loss_named for run in runs),
        is_refused_needlessly=any(_is_needless_refusal(run, record) for run in runs),
        answers=[run.result.get("error") or run.result.get("outcome", run.module) for run in runs],
        findings=findings,
    )


def _is_needless_refusal(run: Run, record: Record) -> bool:
    earlier = {number for number, at_s in record.acknowledged_s.items() if at_s < run.ended_s}
    return run.result.get("error") == "loss_not_accepted" and any(writes >= earlier for writes in run.after.values())


def _is_green(runs: Sequence[Run]) -> bool:
    has_consented = any(run.options.get("target") or run.options.get("accept_loss") for run in runs)
    return bool(runs) and not runs[-1].result.get("failed") and not has_consented


def _gone_by_paste(record: Record) -> Writes:
    if len(record.runs) < 2 or warns_of_data_loss(record.runs[0].result["msg"]) or record.runs[1].is_loss_named:
        return frozenset()
    pasted = record.runs[1]
    earlier = frozenset(number for number, at_s in record.acknowledged_s.items() if at_s < pasted.ended_s)
    return earlier - _union(pasted.after.values()) - _union(record.last.values())


def loses_more(verdict: Verdict, control: Verdict) -> bool:
    return verdict.lost > control.lost + SLACK_WRITES


def waits_longer(verdict: Verdict, control: Verdict) -> bool:
    return verdict.downtime_s > control.downtime_s + SLACK_S


def beside_control(verdict: Verdict, control: Verdict, *, is_in_doubt: bool = False) -> Iterator[tuple[str, str]]:
    """The findings that only the same outage without `recover` shows."""
    if is_in_doubt and loses_more(verdict, control) and not verdict.is_loss_named:
        yield (
            "extra loss",
            f"no message named a loss, but {verdict.lost} writes are lost, and {control.lost} in the control",
        )
    if why := why_worse(verdict, control):
        yield "worse", why
    if verdict.is_green and loses_more(verdict, control):
        yield "green loss", f"no error, but {verdict.lost} writes are lost, and {control.lost} in the control"
    if verdict.gone_by_paste > control.lost + SLACK_WRITES:
        yield (
            "unsaid loss",
            f"{verdict.gone_by_paste} writes are gone after the first command, and {control.lost} in the control",
        )
    if control.is_restored and not (verdict.is_restored or verdict.has_named_cost):
        yield "unsaid cost", "there is no master at the end, and the control has one"


def _downtime_s(record: Record, start_s: float, end_s: float) -> float:
    moments_s = sorted({start_s, end_s, *(at_s for at_s in record.acknowledged_s.values() if start_s < at_s < end_s)})
    return sum(end - start for start, end in pairwise(moments_s) if end - start > SHORTEST_OUTAGE_S)


def why_worse(verdict: Verdict, control: Verdict) -> str:
    """How a run is worse than its control, although it has kept nothing that the control lost. Empty if it is not."""
    if (verdict.on_held and control.lost) or verdict.lost_early < control.lost_early:
        return ""
    if control.is_restored and loses_more(verdict, control):
        return f"{verdict.lost} writes are lost, and {control.lost} in the control"
    if waits_longer(verdict, control):
        return f"{verdict.downtime_s:.0f} s without writes, and {control.downtime_s:.0f} s in the control"
    return ""


def _of_rules(run: Run, _record: Record) -> Iterator[tuple[str, str]]:
    result = run.result
    if run.promotable:
        yield "promotable", f"Sentinel may promote the held {run.promotable}"
    if offers_accept_loss_without_warning(result["msg"]):
        yield "unsaid loss", result["msg"]
    if result["outcome"] == "refused":
        has_choices = result["certainty"] == "unknown"
        if len(message_words_without_commands(result)) > MOST_WORDS or (
            printed_commands(result["msg"])[1:] and not has_choices
        ):
            yield "long refusal", result["msg"]


def _of_suggestion(run: Run, record: Record) -> Iterator[tuple[str, str]]:
    """Writes of the run's last moment do not count: a master may take them when its fence is lifted, after the suggestion was made."""
    suggested = run.result.get("suggested_target")
    earlier = frozenset(number for number, at_s in record.acknowledged_s.items() if at_s < run.ended_s - LAST_MOMENT_S)
    everything = (_union(run.before.values()) | earlier) & _union(run.after.values())
    complete = [node for node, writes in run.after.items() if writes >= everything]
    if suggested in run.after and complete and suggested not in complete:
        yield (
            "bad suggestion",
            f"{suggested} lacks {len(everything - run.after[suggested])} writes, and {complete} has all",
        )


def _of_claims(run: Run, record: Record) -> Iterator[tuple[str, str]]:
    result = run.result
    covered = [row["address"] for row in result["nodes"] if row["covered"]]
    claimed = _union(run.before.get(node, frozenset()) for node in covered if node not in record.doomed)
    master = result["new_master"] and "{host}:{port}".format(**result["new_master"])
    holders = [run.after[node] for node in ([master] if master else covered) if node in run.after]
    if holders and not any(writes >= claimed for writes in holders):
        yield "untrue", f"{covered} are called covered, but the chosen node lacks writes of theirs"
    earlier = {number for number, at_s in record.acknowledged_s.items() if at_s <= 0}
    if result["lossless"] and (missing := earlier - _union(holders)):
        yield "untrue", f"lossless, but {master} lacks {len(missing)} acknowledged writes"
    if sorted(run.held) != sorted(result.get("held", ())):
        yield "untrue", f"{run.held} are held, and the result names {result.get('held')}"
