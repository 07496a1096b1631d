# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The history of moves, as a table for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._model.abridged import abridged
from .._common.results import Result
from .._common.text import escaped
from .table import NO_VALUE, table

HEADER = ("ENDED", "MASTER", "OUTCOME", "FROM", "TO", "WRITE PAUSE", "LOST NOTHING", "BY")
OPTIONAL = ("ROLE", "DEPLOYMENT", "HOSTS DONE", "SETTINGS", "STOPPED AT", "SERVERS DOWN", "ERROR")
"""The columns that are shown only if some row has a value."""

MAX_WARNINGS = 10
MAX_ROWS = 80


def history_lines(moves: Sequence[Result], damage: Sequence[str], is_whole: bool) -> list[str]:
    """Format the history as a table, followed by warnings about the unreadable lines in ``damage``.

    Only the newest moves are shown unless ``is_whole`` is set.
    """
    header, *rows = _without_empty_columns([(*HEADER, *OPTIONAL), *map(_row, moves if is_whole else moves[:MAX_ROWS])])
    lines = table(header, rows, indent="") if rows else ["No switchover was recorded."]
    if len(rows) < len(moves):
        lines.append(
            f"These are the newest {len(rows)} of {len(moves):,} rows. "
            "Add -v to see all, or choose a master with -e master_name=NAME."
        )
    return lines + _warnings(damage)


def _without_empty_columns(rows: list[tuple[str, ...]]) -> list[tuple[str, ...]]:
    columns = zip(*rows)
    return list(zip(*(column for column in columns if column[0] in HEADER or set(column[1:]) - {NO_VALUE})))


def _warnings(damage: Sequence[str]) -> list[str]:
    more = len(damage) - MAX_WARNINGS
    shown = [*damage[:MAX_WARNINGS], *([f"{more} more lines cannot be read"] if more > 0 else [])]
    return [f"Warning: {text}. The table may lack a switchover." for text in shown]


def _row(move: Mapping[str, Any]) -> tuple[str, ...]:
    gap_ms, lossless = move.get("write_gap_ms"), move.get("lossless")
    if isinstance(lossless, bool):
        lossless = "yes" if lossless else "NO PROOF"
    cells = (
        move.get("ended_at"),
        move.get("master_name") or _names(move.get("master_names")),
        *(move.get(key) for key in ("outcome", "old_master", "new_master")),
        f"{gap_ms:g} ms" if isinstance(gap_ms, (int, float)) else gap_ms,
        lossless,
        *(move.get(key) for key in ("by", "role", "deployment")),
        _names(move.get("hosts")),
        _settings(move.get("settings")),
        ": ".join(str(part) for part in (_names(move.get("stopped_at")), move.get("stage")) if part),
        _names(move.get("down_servers")),
        move.get("error"),
    )
    return tuple(NO_VALUE if cell in (None, "") else escaped(str(cell)) for cell in cells)


def _settings(by_node: object) -> str:
    """Name the settings that a run has changed. The record has their values."""
    of_nodes = by_node.values() if isinstance(by_node, Mapping) else ()
    return abridged(dict.fromkeys(name for of_node in of_nodes if isinstance(of_node, Mapping) for name in of_node))


def _names(value: object) -> str:
    return abridged([str(name) for name in value]) if isinstance(value, list) else ""
