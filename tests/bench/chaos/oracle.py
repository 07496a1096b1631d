# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges a trial by what the writers saw and what the servers said. A result of the module is a claim, never evidence. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any, NamedTuple

LOST, TWO_MASTERS, UNTRUE, FALSE_LOSSLESS, LEFT_OVER, STUCK, NOT_TRIED = KINDS = (
    "writes lost",
    "two masters",
    "untrue result",
    "lossless beside a loss",
    "left over",
    "stuck",
    "not tried",
)
NEVER_EXCUSED = (UNTRUE, FALSE_LOSSLESS, NOT_TRIED)
"""What must not happen beyond a single fault either."""


class Finding(NamedTuple):
    """Something that contradicts the promise. `kind` is one of `KINDS`."""

    kind: str
    detail: str


class Write(NamedTuple):
    """An acknowledged write. Those of one `streak` followed each other on one connection, without a failure between them."""

    number: int
    node: str
    sent_s: float
    acknowledged_s: float
    streak: int
    direct: bool


@dataclass(frozen=True)
class Look:
    """What the servers said at one moment. Those that did not answer are missing.

    Attributes:
        follows: For each node the node that it follows; empty for a master.
        named: For each Sentinel the master that it names.
    """

    follows: Mapping[str, str]
    named: Mapping[str, str]

    @property
    def masters(self) -> list[str]:
        return [node for node, followed in self.follows.items() if not followed]

    @property
    def agreed(self) -> str | None:
        """The only master, if every Sentinel reports it."""
        return self.masters[0] if len(self.masters) == 1 and set(self.named.values()) == {*self.masters} else None


@dataclass(frozen=True)
class Run:
    """A run of the module that has printed a result, and what was so.

    Attributes:
        before: The servers before the run.
        at_end: The servers right after it.
        after_faults: The servers when every stall had ended, and every delayed message had arrived.
        held: The writes that the new master of the result had at the end, if it answered.
        looked_s: When the module asked each server for its state for the last time. It cannot know of what happened there later.
        died_s: When servers were killed.
        meddled: Whether something else than the module may have changed roles.
    """

    result: Mapping[str, Any]
    target: str
    began_s: float
    before: Look
    at_end: Look
    after_faults: Look
    held: frozenset[int] | None
    looked_s: Mapping[str, float]
    died_s: Mapping[str, float] = field(default_factory=dict)
    meddled: bool = False


def new_master_of(result: Mapping[str, Any]) -> str:
    """Return the address that a result gives as its new master, or an empty text."""
    named = result.get("new_master")
    return f"{named['host']}:{named['port']}" if named else ""


def lost(writes: Iterable[Write], held: frozenset[int]) -> list[Finding]:
    """Find acknowledged writes that the last master lacks."""
    missing = [write for write in writes if write.number not in held]
    return [Finding(LOST, _counted(missing))] if missing else []


def two_masters(writes: Sequence[Write]) -> list[Finding]:
    """Find writes that a node took while another one acknowledged every write, from before until after them."""
    spans: dict[tuple[str, int], tuple[float, float]] = {}
    for write in writes:
        began_s, _ended_s = spans.get((write.node, write.streak), (write.acknowledged_s, 0.0))
        spans[write.node, write.streak] = began_s, write.sent_s
    beside = [
        write
        for write in writes
        if any(
            node != write.node and began_s < write.sent_s and write.acknowledged_s < ended_s
            for (node, _streak), (began_s, ended_s) in spans.items()
        )
    ]
    if not beside:
        return []
    return [Finding(TWO_MASTERS, f"for {beside[-1].acknowledged_s - beside[0].sent_s:.2f} s, {_counted(beside)}")]


def longest_pause_s(writes: Sequence[Write]) -> float:
    """Return the longest time in which no write was acknowledged."""
    moments = sorted(write.acknowledged_s for write in writes)
    return max((later - earlier for earlier, later in pairwise(moments)), default=0.0)


def untrue(run: Run, writes: Sequence[Write]) -> list[Finding]:
    """Hold a result against what was so."""
    outcome, error = run.result.get("outcome"), run.result.get("error")
    if outcome is None or error == "program_failed":
        return [Finding(UNTRUE, f"the module has crashed: {run.result.get('msg')}")]
    wrong = []
    if outcome in ("switched", "unchanged"):
        wrong = _not_moved(run, writes)
    elif outcome in ("aborted", "refused") and not run.meddled:
        wrong = _not_as_before(run)
    elif outcome == "incomplete" and run.result["lossless"] and not run.meddled:
        wrong = _not_the_master(run.at_end, new_master_of(run.result))
    return [Finding(UNTRUE, f"{outcome} ({error}), but {what}") for what in wrong] + _false_lossless(run, writes)


def _not_moved(run: Run, writes: Sequence[Write]) -> list[str]:
    claimed = new_master_of(run.result) or run.target
    if claimed != run.target:
        return [f"its new master {claimed} is not the target"]
    if not run.meddled:
        others = {named for sentinel, named in run.at_end.named.items() if sentinel not in run.died_s} - {claimed}
        wrong = _not_the_master(run.at_end, claimed)
        return wrong + [f"a Sentinel reports {other}" for other in others if run.result["outcome"] == "switched"]
    if run.result["outcome"] == "unchanged":
        return []
    # Roles may have changed since the module looked. But a master that took writes before that look was there to be seen.
    last = {write.streak: write for write in writes}
    beside = {
        write.node
        for write in writes
        if write.node != claimed
        and write.acknowledged_s < run.looked_s.get(write.node, math.inf) < last[write.streak].sent_s
    }
    wrong = [f"{node} is a master, too" for node in run.at_end.masters if node in beside]
    never = claimed not in {*run.at_end.masters, *run.died_s, *(write.node for write in writes)}
    return wrong + [f"{claimed} never took a write"] * never


def _not_the_master(look: Look, claimed: str) -> list[str]:
    wrong = [f"{node} is a master" for node in look.masters if node != claimed]
    return wrong + [f"{claimed} is a replica"] * bool(look.follows.get(claimed))


def _not_as_before(run: Run) -> list[str]:
    master = run.before.agreed
    if master is None:
        return []
    claimed = new_master_of(run.result)
    misnamed = run.result["outcome"] == "aborted" and claimed not in ("", master)
    return _not_the_master(run.after_faults, master) + [f"its new master {claimed} is not the master"] * misnamed


def _false_lossless(run: Run, writes: Sequence[Write]) -> list[Finding]:
    claimed = new_master_of(run.result)
    died_unseen = run.died_s.get(claimed, 0.0) > run.looked_s.get(claimed, math.inf)
    if run.result["lossless"] is not True or run.held is None or died_unseen:
        return []
    # A run that finishes the move of an earlier one speaks for the whole move.
    since_s = run.began_s if (run.result.get("plan") or {}).get("action") == "move" else 0.0
    missing = [
        write
        for write in writes
        if since_s < write.sent_s
        and write.acknowledged_s < run.looked_s.get(write.node, math.inf)
        and write.number not in run.held
    ]
    return [Finding(FALSE_LOSSLESS, f"{claimed} lacks {_counted(missing)}")] if missing else []


def _counted(writes: Sequence[Write]) -> str:
    nodes = ", ".join(sorted({write.node for write in writes}))
    return f"{len(writes)} writes ({sum(write.direct for write in writes)} of direct clients) that {nodes} acknowledged"
