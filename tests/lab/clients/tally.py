# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""From what an application has printed, and what the master has, to what each move did to it. Pure."""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from lab.clients.works import CallLoop, Workload

OK, ERROR, GOT, STOPPED = "ok", "error", "got", "stopped"
_OUTSIDE_A_TRANSACTION = "without MULTI"
"""The server says this to an EXEC whose MULTI went over another connection. The writes between the two were then applied one by one."""


@dataclass(frozen=True)
class LoggedCall:
    """One line that an application has printed. `text` is the error, or the element that it got."""

    key: str
    number: int
    began_ms: float
    ended_ms: float
    status: str
    text: str = ""

    @staticmethod
    def parse(line: str) -> LoggedCall | None:
        """Return None for a line that is a library's own output."""
        try:
            key, number, began_ms, ended_ms, status, *text = line.split("\t")
            return LoggedCall(key, int(number), float(began_ms), float(ended_ms), status, " ".join(text))
        except ValueError:
            return None


@dataclass
class SwitchoverImpact:
    """What one move did to one kind of work.

    Attributes:
        connections: Among how many callers the errors are shared.
        errors: The texts of the errors that reached the application.
        stops: Why a listener or a lock would not have gone on by itself.
        lost: Acknowledged calls of which a write is missing. For a queue: accepted jobs that have not run.
        doubled: Calls of which a write was applied twice, or jobs that ran twice.
        split: Transactions that were applied in part, or not as one.
        longest_ms: The longest call. For blocking reads and queues: the longest time from sending to receiving.
        gap_ms: The longest time in which a lane called, and no call of it was acknowledged.
    """

    connections: int = 1
    acknowledged: int = 0
    errors: list[str] = field(default_factory=list)
    stops: list[str] = field(default_factory=list)
    lost: int = 0
    doubled: int = 0
    split: int = 0
    longest_ms: float = 0.0
    gap_ms: float = 0.0


def impact_per_switchover(
    work: Workload, calls: Sequence[LoggedCall], stored: Mapping[str, Sequence[str]], moves_ms: Sequence[float]
) -> list[SwitchoverImpact]:
    """Return a tally for each move. A call belongs to the last move that began before it ended.

    Args:
        calls: Those of the work's lanes, and of its worker.
        stored: The elements that the master has in the list of each lane.
        moves_ms: When each move began, in rising order.
    """
    tallies = [SwitchoverImpact(len(work.writers)) for _move in moves_ms]
    for lane in work.writers:
        own = [call for call in calls if call.key == lane.key]
        received_ms = {call.text: call.ended_ms for call in reversed(own) if call.status == GOT}
        applied = Counter([*stored.get(lane.key, ()), *(call.text for call in own if call.status == GOT)])
        _add_gaps(tallies, [call for call in own if call.status in (OK, ERROR)], moves_ms)
        for call in own:
            if call.status != GOT and (move := bisect_right(moves_ms, call.ended_ms)):
                _count(tallies[move - 1], lane, call, applied)
                ended_ms = received_ms.get(f"{call.number}.0", call.ended_ms)
                tallies[move - 1].longest_ms = max(tallies[move - 1].longest_ms, ended_ms - call.began_ms)
                # The writer of blocking reads only feeds the reader, whose errors are the ones that count.
                if call.status == ERROR and not work.reader:
                    tallies[move - 1].errors.append(call.text)
    for call in calls:
        if move := bisect_right(moves_ms, call.ended_ms):
            _count_failure(tallies[move - 1], work, call)
    return tallies


def _add_gaps(tallies: Sequence[SwitchoverImpact], calls: Sequence[LoggedCall], moves_ms: Sequence[float]) -> None:
    """A gap lasts from the beginning of a call to the end of the next one that succeeds, or of the last one of that move."""
    began_ms: dict[int, float] = {}
    for call in sorted(calls, key=lambda it: it.began_ms):
        if move := bisect_right(moves_ms, call.ended_ms):
            gap_ms = call.ended_ms - began_ms.setdefault(move, call.began_ms)
            tallies[move - 1].gap_ms = max(tallies[move - 1].gap_ms, gap_ms)
            if call.status == OK:
                del began_ms[move]


def _count_failure(into: SwitchoverImpact, work: Workload, call: LoggedCall) -> None:
    if call.status == STOPPED:
        into.stops.append(call.text)
    elif work.reader and call.key == key_for_pop_errors(work.reader):
        into.errors.append(call.text)


def key_for_pop_errors(reader: CallLoop) -> str:
    """The key under which a lane that pops prints its errors, to tell them from those of the lane that pushes."""
    return f"{reader.key}!"


def _count(into: SwitchoverImpact, lane: CallLoop, call: LoggedCall, applied: Mapping[str, int]) -> None:
    times = [applied[f"{call.number}.{part}"] for part in range(1 if lane.call == "enqueue" else lane.writes)]
    into.acknowledged += call.status == OK
    into.lost += call.status == OK and 0 in times
    into.doubled += max(times, default=0) > 1
    if lane.call == "transaction":
        into.split += min(times) != max(times) or (_OUTSIDE_A_TRANSACTION in call.text and max(times) > 0)
