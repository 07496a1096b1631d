# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns measured runs of clients into tables and a page. The advice is in `clients_advice.md`, which has a section for each library."""

from __future__ import annotations

import re
import statistics
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from bench.tables import markdown, milliseconds

Line = dict[str, Any]
_ADVICE = Path(__file__).with_name("clients_advice.md")
_HEAD = (
    "setting",
    "runs",
    "failed moves",
    "lost writes",
    "refused",
    "not sent",
    "unknown",
    "stop as reported",
    "median stop",
    "longest stop",
    "longest wait of one writer",
)
COME_BACK_S = 5
"""How many seconds to wait for an application that has not written since the move."""
BY_SENTINEL = "sentinel"
"""The value of `promotion` in the result of a move in which Sentinel promoted, not the program."""


def table(lines: Iterable[Line]) -> list[str]:
    """Return the table of all libraries and settings."""
    groups = _groups(lines)
    rows = [[_named(runs), *_row(setting, runs)] for (_library, setting), runs in groups.items()]
    return markdown(("client", *_HEAD), rows, left=2)


def page(lines: Sequence[Line]) -> str:
    """Return the text of docs/clients.md."""
    introduction, sections = _advice()
    parts = [introduction, "## Which setting to use", "\n".join(_advised(lines, sections)), _LONGEST_STOP]
    for library, text in sections.items():
        parts += [f"## {library}", text]
    parts += ["## All figures", "\n".join(_COLUMNS), "\n".join(table(lines)), "\n".join(_left_out(lines))]
    parts += ["## How it was measured", "\n".join(_circumstances(lines))]
    return "\n\n".join(part for part in parts if part)


def _advised(lines: Iterable[Line], sections: Mapping[str, str]) -> list[str]:
    """Return the table of the setting that each section advises first. A library that was not measured has no row."""
    groups = _groups(lines)
    rows = []
    for library, text in sections.items():
        found = re.search(r"^Advised: \*(.+?)\*", text, re.MULTILINE)
        runs = groups.get((library, found[1])) if found else None
        if found and runs:
            anchor = re.sub(r"[^\w -]", "", library.lower()).replace(" ", "-")
            rows.append([f"[{library}](#{anchor})", found[1], _row(found[1], runs)[_HEAD.index("longest stop")]])
    return markdown(("library", "setting to use", "longest stop"), rows, left=2)


def _groups(lines: Iterable[Line]) -> dict[tuple[str, str], list[Line]]:
    """Group the runs by library and setting, in the order in which they were made. Runs in which Sentinel promoted have groups of their own."""
    groups: dict[tuple[str, str], list[Line]] = {}
    for line in lines:
        if line["kind"] == "run":
            apart = "; Sentinel promoted" if line.get("promotion") == BY_SENTINEL else ""
            groups.setdefault((line["library"], line["setting"] + apart), []).append(line)
    return groups


def _named(runs: Sequence[Line]) -> str:
    return f"{runs[0]['library']} {runs[0]['version']}"


def _row(setting: str, runs: Sequence[Line]) -> list[str]:
    recordings = [run["recording"] for run in runs if "recording" in run]
    failed = sum(run["outcome"] != "switched" for run in runs)
    cells = [setting, str(len(runs)), str(failed)]
    if not recordings:
        return [*cells, "not measured", *[""] * (len(_HEAD) - len(cells) - 1)]
    gaps = [recording["longest_gap_s"] for recording in recordings]
    # A writer that had not come back when the recording ended would have waited longer.
    more = "" if all(run["all_writers_came_back"] for run in runs if "recording" in run) else "> "
    return [
        *cells,
        str(sum(recording["writes_lost"] for recording in recordings)),
        *(
            _middle_and_most([recording[name] for recording in recordings])
            for name in ("refused", "not_sent", "unknown")
        ),
        _of_the_move(runs),
        milliseconds(statistics.median(gaps)),
        milliseconds(max(gaps)),
        more + milliseconds(max(recording["longest_gap_of_a_writer_s"] for recording in recordings)),
    ]


def _of_the_move(runs: Sequence[Line]) -> str:
    """Return the median time for which writes stood still, as the program itself reports it."""
    stops_ms = [run["write_gap_ms"] for run in runs if run.get("write_gap_ms") is not None]
    return milliseconds(statistics.median(stops_ms) / 1000) if stops_ms else ""


def _middle_and_most(counts: Sequence[int]) -> str:
    middle, most = statistics.median(counts), max(counts)
    return f"{middle:g}" if middle == most else f"{middle:g} (most {most})"


_LONGEST_STOP = (
    "The longest stop is the longest time in which no application had a write acknowledged, in the slowest run. "
    "One application alone may wait longer: see [all figures](#all-figures)."
)
_COLUMNS = (
    "- *failed moves*: moves whose outcome was not `switched`.",
    "- *lost writes*: acknowledged writes that the new master lacks, over all runs. With Celery: tasks that were taken and never done.",
    "- *refused*: errors that the application sees and that say for certain that the write was not made, for four applications together in one move; "
    "the median, and the most if that is another number.",
    "- *not sent*: errors that say for certain that the write was not made, because there was no connection.",
    "- *unknown*: errors after which the application cannot know whether the write was made.",
    "- *stop as reported*: how long writes stood still, as the result of the move says (`write_gap_ms`); median.",
    "- *median stop*, *longest stop*: the longest time between two acknowledged writes of any application that are there afterwards; median and longest "
    "of all runs.",
    f"- *longest wait of one writer*: the same for the application that waited longest; `>` if one had not come back {COME_BACK_S} s after the move.",
    "- *Sentinel promoted*: runs in which the program left the promotion to Sentinel, which takes a second longer. They have a line of their own.",
)


def _left_out(lines: Iterable[Line]) -> list[str]:
    return [f"Left out: {line['library']}, {line['why']}" for line in lines if line["kind"] == "left out"]


def _advice() -> tuple[str, dict[str, str]]:
    """Return the text before the first `##` heading of the advice, and the text of each section by its heading."""
    introduction, *sections = re.split(r"^## ", _ADVICE.read_text(), flags=re.MULTILINE)
    texts = {}
    for section in sections:
        name, _newline, text = section.partition("\n")
        texts[name.strip()] = text.strip()
    return introduction.strip(), texts


def _circumstances(lines: Sequence[Line]) -> list[str]:
    runs = [line for line in lines if line["kind"] == "run"]
    if not runs:
        return ["Nothing was measured."]
    loads = [run["machine_load"] for run in runs]
    sessions = _sessions(lines)
    return [
        f"- {_each(run['server_version'] for run in runs)}; one master, two replicas, three Sentinels on loopback, "
        f"{_each(it['cores'] for it in sessions)} cores.",
        "- Four applications, a process each, write one key after another, 2 ms apart; an application that sees "
        "an error goes on with the next key 10 ms later.",
        f"- Load average of the machine at the start of a run: median {statistics.median(loads):.1f}, most {max(loads):.1f}.",
        "- Written by `make clients`; no figure here was typed by hand.",
    ]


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
