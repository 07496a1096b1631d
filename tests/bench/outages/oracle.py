# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges an outage by the unique writes on each node. What `recover` says is only ever the accused. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any

Writes = frozenset[int]
ByNode = Mapping[str, Writes]
KINDS = ("lost", "bad suggestion", "untrue", "not restored", "broken trial")
MOST_COMMANDS = 3
SHORTEST_OUTAGE_S = 1.0
LAST_MOMENT_S = 0.5


@dataclass(frozen=True)
class Run:
    """One command of the operator, with the writes of each readable node before and after it, and the nodes that it has left held."""

    options: Mapping[str, Any]
    result: Mapping[str, Any]
    before: ByNode
    after: ByNode
    held: Sequence[str] = ()
    ended_s: float = 0.0


@dataclass(frozen=True)
class Record:
    """What was observed.

    Attributes:
        first: The writes of each node when the operator arrived, also those that it was still loading.
        doomed: The nodes that dropped these data before anybody could have stopped that.
        last: The writes of each node at the end.
        acknowledged_s: When each write was acknowledged, counted from the operator's arrival.
        is_restored: Whether the application could write at the end.
        runs: The commands. The control has none.
    """

    first: ByNode
    doomed: Sequence[str]
    last: ByNode
    acknowledged_s: Mapping[int, float]
    is_restored: bool
    runs: Sequence[Run] = ()


@dataclass(frozen=True)
class Verdict:
    """The figures of one outage. The first four count writes that are on no node at the end.

    Attributes:
        lost: A node had them at the operator's arrival.
        unstoppable: Only doomed nodes had them.
        accepted: Only nodes had them that were overwritten with `accept_loss`.
        lost_later: They were acknowledged after the operator's arrival.
    """

    lost: int = 0
    unstoppable: int = 0
    accepted: int = 0
    lost_later: int = 0
    downtime_s: float = 0.0
    is_restored: bool = False
    answers: Sequence[str] = ()
    refusals: int = 0
    suggestions: int = 0
    findings: list[tuple[str, str]] = field(default_factory=list)


def _union(sets: Iterable[Writes]) -> Writes:
    return frozenset[int]().union(*sets)


def judge(record: Record, watch_s: float) -> Verdict:
    kept, runs = _union(record.last.values()), record.runs
    gone = {node: writes - kept for node, writes in record.first.items()}
    overwriting = [run for run in runs if run.options.get("accept_loss") and not run.options.get("keep_diverged")]
    discarded = {node for run in overwriting for node in run.result["discarded"]}
    stoppable = _union(writes for node, writes in gone.items() if node not in record.doomed)
    lost = _union(writes for node, writes in gone.items() if node not in (*record.doomed, *discarded))
    findings = [finding for run in runs for finding in (*_of_suggestion(run, record), *_of_claims(run, record))]
    if runs and lost:
        findings.append(("lost", f"{len(lost)} writes of {[node for node in gone if gone[node] & lost]}"))
    if runs and not record.is_restored:
        findings.append(("not restored", f"no write after {len(runs)} commands"))
    moments_s = sorted({0.0, watch_s, *(at_s for at_s in record.acknowledged_s.values() if 0 < at_s < watch_s)})
    return Verdict(
        lost=len(lost),
        unstoppable=len(_union(gone.values()) - stoppable),
        accepted=len(stoppable - lost),
        lost_later=sum(at_s > 0 and number not in kept for number, at_s in record.acknowledged_s.items()),
        downtime_s=sum(end - start for start, end in pairwise(moments_s) if end - start > SHORTEST_OUTAGE_S),
        is_restored=record.is_restored,
        answers=[run.result.get("error") or run.result["outcome"] for run in runs],
        refusals=sum(bool(run.result.get("failed")) for run in runs),
        suggestions=sum(bool(run.result.get("failed") and run.result.get("suggested_target")) for run in runs),
        findings=findings,
    )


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
