# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The history of moves: a text with one JSON object per line.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils._model.formats import HISTORY_FORMAT, FormatError, require_format
from .._records.move import Move
from .._terminal.history import history_lines

_SUMMARY = (
    *("changed", "outcome", "error", "remedy", "strategy", "lossless", "write_gap_ms", "started_at", "way_back"),
    *("agree_ms", "old_master", "new_master"),
)


@dataclass
class History:
    """The parsed content of a history file, and the problems found in it.

    Attributes:
        moves: The records, the oldest first.
        damage: One sentence for each line that could not be read in full.
        refusals: One sentence for each line whose format this release does not read.
    """

    moves: list[dict[str, Any]] = field(default_factory=list)
    damage: list[str] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Author:
    """Who started a switchover: the role, the user, the AWX job, and in a multi-deployment run the inventory host."""

    role: str
    deployment: str = ""
    by: str = ""
    job: Any = None


def summary(move: Move, report_files: Mapping[str, str]) -> dict[str, Any]:
    """Return the fields of a move that are stored in the history and exported to the next AWX job."""
    whole = move.as_result()
    return {"master_name": whole["name"], **{key: whole[key] for key in _SUMMARY}, "report_files": dict(report_files)}


def record(move: Move, author: Author, report_files: Mapping[str, str], now: str) -> dict[str, Any]:
    """Build the history record of a move. ``now`` is used if the move has no end time."""
    return {
        "format": HISTORY_FORMAT,
        **summary(move, report_files),
        "ended_at": move.ended_at or now,
        "by": author.by,
        "job": author.job or None,
        "role": author.role,
        "deployment": author.deployment or None,
        "id": move.id or None,
        "interrupted": move.interrupted,
    }


def stop_keys(hosts: Sequence[str], stage: str, cause: str, resume: str) -> dict[str, Any]:
    """Return the further keys of the record of a whole run that has failed: where, why, and how it goes on."""
    return {"stopped_at": list(hosts), "stage": stage or None, "cause": cause, "resume": resume or None}


def _concerns(line: Mapping[str, Any], master_name: str) -> bool:
    """Return whether a record is about this master. So may be that of a whole run which has not learnt its masters."""
    names = [str(line["master_name"])] if line.get("master_name") else line.get("master_names")
    return not (master_name and names and isinstance(names, list)) or master_name in names


def read_history(text: str) -> History:
    """Parse a history file. Damaged lines and unsupported formats are reported in the result, not raised."""
    found = History()
    for number, line in enumerate(text.split("\n"), 1):
        moves, is_whole = _records(line)
        if not is_whole:
            found.damage.append(f"line {number} is truncated, or not a record of a switchover")
        for move in moves:
            try:
                require_format(move, HISTORY_FORMAT)
            except FormatError as error:
                found.refusals.append(f"line {number} {error}")
            else:
                found.moves.append(move)
    return found


def _records(line: str) -> tuple[list[dict[str, Any]], bool]:
    """Return the JSON records in one line of the history, and whether the line is free of damage.

    A line may have several, because earlier releases appended a record directly after a truncated one.
    """
    moves, is_whole, rest = [], True, line.strip()
    while rest:
        move, length = _first_record(rest)
        if move:
            moves.append(move)
            rest = rest[length:].lstrip()
        else:
            is_whole = False
            rest = "".join(rest[1:].partition('{"')[1:])
    return moves, is_whole


def _first_record(text: str) -> tuple[dict[str, Any], int]:
    """Parse the history record at the start of ``text``. Return it with its length, or ``({}, 0)`` if there is none."""
    try:
        found, length = json.JSONDecoder().raw_decode(text)
    except (ValueError, RecursionError):
        return {}, 0
    # A later format may have other keys.
    return (found, length) if isinstance(found, dict) and found.keys() & {"outcome", "format"} else ({}, 0)


def table(text: str, master_name: str = "", is_whole: bool = True) -> list[str]:
    """Format a history file as a table, newest move first, followed by warnings about unreadable lines.

    Args:
        text: One JSON object per line.
        master_name: Show the moves and maintenances of this master only; if empty, those of all masters.
        is_whole: Whether to show every move, and not only the newest.

    Raises:
        ValueError: A line has a newer format, or no line is a record.
    """
    found = read_history(text)
    if found.refusals:
        raise ValueError(f"{found.refusals[0]}.")
    if found.damage and not found.moves:
        raise ValueError("no line is the record of a switchover. A history has one JSON object on each line.")
    moves = [move for move in reversed(found.moves) if _concerns(move, master_name)]
    return history_lines(moves, found.damage, is_whole)
