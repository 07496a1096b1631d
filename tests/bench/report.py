# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns measured moves into the tables of docs/internals/benchmarks.md. Pure."""

from __future__ import annotations

import math
import statistics
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from bench.cases import CASES, Case
from bench.clients_haproxy import LIMIT_S
from bench.measure import Move
from bench.tables import markdown, seconds

BEGIN, END = "<!-- make bench writes from here -->", "<!-- to here -->"
_FAR = ("proxy-40", "proxy-80", "far-sentinel")


@dataclass(frozen=True)
class Record:
    """A run of the benchmark.

    Attributes:
        session: The machine, the version and the command.
        baseline: The name of the version with which it is compared; empty if there is none.
        haproxy_s: The pause of an application behind HAProxy, for each move; infinite if it never wrote again.
        haproxy_failure: Why that could not be measured.
    """

    session: Mapping[str, Any]
    baseline: str
    moves: Sequence[Move]
    haproxy_s: Sequence[float] = ()
    haproxy_failure: str = ""

    @property
    def failures(self) -> list[str]:
        """What went wrong, in which case."""
        found = [
            f"{it.turn.case.name}{' (baseline)' * it.turn.baseline}: {it.failure}" for it in self.moves if it.failure
        ]
        return found + [f"haproxy: {self.haproxy_failure}"] * bool(self.haproxy_failure)

    def of(self, name: str, baseline: bool = False) -> list[Move]:
        """The moves of a case."""
        return [move for move in self.moves if (move.turn.case.name, move.turn.baseline) == (name, baseline)]

    def median(self, name: str, figure: str = "pause_s", baseline: bool = False) -> float | None:
        """The median of a figure of a case, if it was measured."""
        values = [value for move in self.of(name, baseline) if (value := getattr(move, figure)) is not None]
        return statistics.median(values) if values else None

    def ratio(self, name: str, figure: str = "pause_s") -> float | None:
        """The median of a figure against that of the baseline."""
        return _ratio(self.median(name, figure), self.median(name, figure, baseline=True))


def tables(record: Record) -> str:
    """Return everything that was measured, as Markdown."""
    parts = [
        _circumstances(record),
        *_section("The write pause", _pauses(record), _haproxy(record)),
        *_section("The servers' own commands", _others(record)),
        *_section("Time and memory", _costs(record)),
        *_section("Moves that failed", [f"- {failure}" for failure in record.failures]),
    ]
    return "\n\n".join(parts)


def filled_in(page: str, record: Record) -> str:
    """Return the page with new tables between its two marks. The page describes one version, so the baseline is left out.

    Raises:
        ValueError: The page lacks a mark.
    """
    own = replace(record, baseline="", moves=[move for move in record.moves if not move.turn.baseline])
    return f"{page[: page.index(BEGIN)]}{BEGIN}\n\n{tables(own)}\n\n{page[page.index(END) :]}"


def aims(record: Record) -> list[str]:
    """Return a line for each ratio that has a limit and was measured."""
    median = record.median
    ratios = [
        ("pause against the baseline", record.ratio("direct"), 0, 1.0),
        ("pause with readers on the replicas against the baseline", record.ratio("readers"), 0, 1.5),
        *((f"pause against the baseline, {name}", record.ratio(name), 0, 1.1) for name in (*_FAR, "proxy-150")),
        ("pause against a cluster", _ratio(median("direct"), median("cluster")), 0, 0.4),
        ("reported pause against the felt one", _ratio(median("direct", "reported_s"), median("direct")), 0.8, 1.2),
        ("pause of a crowd against `late`", _ratio(median("crowd"), median("crowd-late")), 0, 1.5),
        *(
            (
                f"forecast against the report, {name}",
                _ratio(median(name, "forecast_s"), median(name, "reported_s")),
                0.5,
                2,
            )
            for name in ("idle", "blocked", "crowd", "crowd-late", "proxy-10", *_FAR, "proxy-150")
        ),
        *((f"failed writes, {name}", median(name, "errors"), 0, 3) for name in _FAR),
        ("time of the module", record.ratio("direct", "took_s"), 0, 1.1),
        ("memory of the module", record.ratio("direct", "peak_mb"), 0, 1.1),
    ]
    return [
        f"{what}: {ratio:.3f}, limit {f'{least} to ' if least else ''}{most}: {'reached' if least <= ratio <= most else 'MISSED'}"
        for what, ratio, least, most in ratios
        if ratio is not None
    ]


def _circumstances(record: Record) -> str:
    return (
        "Measured with `{command}` at commit {version}, on {cores} cores of {processor} ({system}, Python {python}, redis-py {redis_py})."
    ).format(**record.session) + (f" The baseline is commit {record.baseline}." if record.baseline else "")


def _section(title: str, *blocks: Sequence[str]) -> list[str]:
    texts = ["\n".join(lines) for lines in blocks if lines]
    return [f"## {title}", *texts] if texts else []


def _pauses(record: Record) -> list[str]:
    cases = [case for case in CASES if case.strategy == "fenced" and record.of(case.name)]
    rows = [
        [
            _title(record, case),
            *_cells(record, case.name),
            _shown(record.median(case.name, "reported_s"), _duration),
            _shown(record.median(case.name, baseline=True), _duration),
            _shown(record.ratio(case.name)),
        ]
        for case in sorted(cases, key=lambda case: -1 if case.round_trip_ms is None else case.round_trip_ms)
    ]
    return _compared(record, ("setting", *_HEAD, "reported", "pause of the baseline", "ratio"), rows, left=2)


def _title(record: Record, case: Case) -> str:
    return f"{case.title} {record.of(case.name)[0].library_version}".rstrip()


def _compared(record: Record, head: Sequence[str], rows: Sequence[Sequence[str]], left: int) -> list[str]:
    """A table whose last two columns are about the baseline. Without one they are left out."""
    end = None if record.baseline else -2
    return markdown(head[:end], [row[:end] for row in rows], left=left) if rows else []


def _haproxy(record: Record) -> list[str]:
    if not record.haproxy_s:
        return []
    median, longest = (_duration(of(record.haproxy_s)) for of in (statistics.median, max))
    in_time = f"{sum(pause_s <= LIMIT_S for pause_s in record.haproxy_s)} of {len(record.haproxy_s)}"
    row = ["behind HAProxy", median, longest, in_time]
    return markdown(("setting", "pause", "longest", f"moves with a pause within {LIMIT_S} s"), [row], left=1)


def _others(record: Record) -> list[str]:
    rows = [
        [
            _title(record, case),
            *_cells(record, case.name),
            _shown(_ratio(record.median(case.against), record.median(case.name)), "{:.2g}".format),
        ]
        for case in CASES
        if case.strategy != "fenced" and record.of(case.name)
    ]
    return markdown(("command", *_HEAD, "the module's pause against it"), rows, left=2) if rows else []


_HEAD = ("server", "moves", "pause", "longest", "writes lost", "failed writes", "full syncs")


def _cells(record: Record, name: str) -> list[str]:
    moves = record.of(name)
    return [
        moves[0].server,
        str(len(moves)),
        _shown(record.median(name), _duration),
        _shown(_longest(move.pause_s for move in moves), _duration),
        f"{sum(move.lost for move in moves):,} of {sum(move.acknowledged for move in moves):,}",
        _shown(record.median(name, "errors"), "{:,.0f}".format),
        str(sum(move.full_syncs for move in moves)),
    ]


def _costs(record: Record) -> list[str]:
    figures: list[tuple[str, str, str, Callable[[float], str]]] = [
        ("time of the module's process", "direct", "took_s", seconds),
        ("its peak memory", "direct", "peak_mb", "{:.1f} MB".format),
        ("time of `ansible localhost -m redis_ha.sentinel.failover`", "ad-hoc", "took_s", seconds),
    ]
    rows = [
        [
            title,
            _shown(record.median(name, figure), form),
            _shown(record.median(name, figure, baseline=True), form),
            _shown(record.ratio(name, figure)),
        ]
        for title, name, figure, form in figures
        if record.of(name)
    ]
    return _compared(record, ("figure", "median", "baseline", "ratio"), rows, left=1)


def _ratio(value: float | None, base: float | None) -> float | None:
    return None if value is None or base is None else value / base


def _longest(values: Iterable[float | None]) -> float | None:
    return max((value for value in values if value is not None), default=None)


def _shown(value: float | None, form: Callable[[float], str] = "{:.2f}".format) -> str:
    return "" if value is None else form(value)


def _duration(value_s: float) -> str:
    if value_s == math.inf:
        return "no end"
    return f"{1000 * value_s:.1f} ms" if value_s < 1 else seconds(value_s)
