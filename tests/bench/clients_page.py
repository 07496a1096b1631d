# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns measured runs of clients into a table for the terminal, and a shorter one for docs/benchmarks.md. Pure."""

from __future__ import annotations

import statistics
from collections.abc import Iterable, Sequence
from typing import Any

from bench.tables import markdown, milliseconds

Line = dict[str, Any]
BEGIN, END = "<!-- make clients writes from here -->", "<!-- make clients writes to here -->"
COME_BACK_S = 5
"""How many seconds to wait for an application that has not written since the move."""
BY_SENTINEL = "sentinel"
"""The value of `promotion` in the result of a move in which Sentinel promoted, not the module."""
_ERRORS = ("refused", "not_sent", "unknown")
_IN_THE_PAGE = ("client", "setting", "moves", "writes lost", "errors", "longest pause")
_IN_THE_TERMINAL = (
    *("client", "setting", "moves", "failed moves", "writes lost"),
    *(*_ERRORS, "write_gap_ms", "pause", "longest pause"),
)


def table(lines: Sequence[Line], columns: Sequence[str] = _IN_THE_TERMINAL) -> list[str]:
    """Return a table with a row for each library and setting."""
    rows = [_row(setting, runs) for (_library, setting), runs in _groups(lines).items()]
    return markdown(columns, [[row.get(column, "") for column in columns] for row in rows], left=2)


def filled_in(page: str, lines: Sequence[Line]) -> str:
    """Return the page with a new table between its two marks.

    Raises:
        ValueError: The page lacks a mark.
    """
    runs = [line for line in lines if line["kind"] == "run"]
    machines = _each(f"{it['cores']} cores of {it['processor']}" for it in _sessions(lines))
    parts = [
        f"Measured on {_each(run['server_version'] for run in runs)}, on {machines}.",
        "\n".join(table(lines, _IN_THE_PAGE)),
        *(f"Failed: {run['library']}, {run['setting']}: {run['outcome']}." for run in runs if _failed(run)),
        *(f"Skipped: {line['library']}, {line['why']}" for line in lines if line["kind"] == "left out"),
    ]
    return "\n\n".join([page[: page.index(BEGIN)] + BEGIN, *parts, page[page.index(END) :]])


def _groups(lines: Iterable[Line]) -> dict[tuple[str, str], list[Line]]:
    """Group the runs by library and setting, in the order in which they were made. Runs in which Sentinel promoted have groups of their own."""
    groups: dict[tuple[str, str], list[Line]] = {}
    for line in lines:
        if line["kind"] == "run":
            apart = "; Sentinel promoted" if line.get("promotion") == BY_SENTINEL else ""
            groups.setdefault((line["library"], line["setting"] + apart), []).append(line)
    return groups


def _failed(run: Line) -> bool:
    return bool(run["outcome"] != "switched")


def _row(setting: str, runs: Sequence[Line]) -> dict[str, str]:
    """Return the cells of a row by their columns. A pause is that of the writer who waited longest."""
    cells = {
        "client": f"{runs[0]['library']} {runs[0]['version']}",
        "setting": setting,
        "moves": str(len(runs)),
        "failed moves": str(sum(map(_failed, runs))),
    }
    recordings = [run["recording"] for run in runs if "recording" in run]
    if not recordings:
        return {**cells, "writes lost": "not measured"}
    pauses_s = [recording["longest_gap_of_a_writer_s"] for recording in recordings]
    # A writer that had not come back when the recording ended would have waited longer.
    more = "" if all(run["all_writers_came_back"] for run in runs if "recording" in run) else "> "
    return {
        **cells,
        **{name: _middle_and_most([recording[name] for recording in recordings]) for name in _ERRORS},
        "errors": _middle_and_most([sum(recording[name] for name in _ERRORS) for recording in recordings]),
        "writes lost": str(sum(recording["writes_lost"] for recording in recordings)),
        "write_gap_ms": _reported_pause(runs),
        "pause": milliseconds(statistics.median(pauses_s)),
        "longest pause": more + milliseconds(max(pauses_s)),
    }


def _reported_pause(runs: Sequence[Line]) -> str:
    """Return the median write pause as the module itself reports it."""
    pauses_ms = [run["write_gap_ms"] for run in runs if run.get("write_gap_ms") is not None]
    return milliseconds(statistics.median(pauses_ms) / 1000) if pauses_ms else ""


def _middle_and_most(counts: Sequence[int]) -> str:
    middle, most = statistics.median(counts), max(counts)
    return f"{middle:g}" if middle == most else f"{middle:g} (most {most})"


def _sessions(lines: Iterable[Line]) -> list[Line]:
    """Return the sessions that have runs. The runs of a session follow it."""
    found: list[Line] = []
    session: Line = {}
    for line in lines:
        if line["kind"] == "session":
            session = line
        elif line["kind"] == "run" and session not in found:
            found.append(session)
    return found


def _each(values: Iterable[object]) -> str:
    """Return each value once, in the order in which they come."""
    return ", ".join(dict.fromkeys(map(str, values)))
