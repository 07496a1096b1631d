# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The history of moves, as a table for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._common.results import Result
from .._common.text import escaped
from .table import NO_VALUE, table

HEADER = ("ENDED", "MASTER", "OUTCOME", "FROM", "TO", "WRITE PAUSE", "LOST NOTHING", "BY", "ROLE", "DEPLOYMENT")

MAX_WARNINGS = 10
MAX_ROWS = 80


def history_lines(moves: Sequence[Result], damage: Sequence[str], is_whole: bool) -> list[str]:
    """Format the history as a table, followed by warnings about the unreadable lines in ``damage``.

    Only the newest moves are shown unless ``is_whole`` is set.
    """
    header, *rows = _without_empty_ends([HEADER, *map(_row, moves if is_whole else moves[:MAX_ROWS])])
    lines = table(header, rows, indent="") if rows else ["No switchover was recorded."]
    if len(rows) < len(moves):
        lines.append(
            f"These are the newest {len(rows)} of {len(moves):,} rows. "
            "Add -v to see all, or choose a master with -e master_name=NAME."
        )
    return lines + _warnings(damage)


def _without_empty_ends(rows: list[tuple[str, ...]]) -> list[tuple[str, ...]]:
    """Drop the trailing ROLE and DEPLOYMENT columns if they are empty in every row.

    Earlier releases recorded no role, and only fleet runs record a deployment.
    """
    while len(rows[0]) > HEADER.index("ROLE") and all(row[-1] == NO_VALUE for row in rows[1:]):
        rows = [row[:-1] for row in rows]
    return rows


def _warnings(damage: Sequence[str]) -> list[str]:
    more = len(damage) - MAX_WARNINGS
    shown = [*damage[:MAX_WARNINGS], *([f"{more} more lines cannot be read"] if more > 0 else [])]
    return [f"Warning: {text}. The table may lack a switchover." for text in shown]


def _row(move: Mapping[str, Any]) -> tuple[str, ...]:
    gap_ms, lossless = move.get("write_gap_ms"), move.get("lossless")
    cells = (
        *(move.get(key) for key in ("ended_at", "master_name", "outcome", "old_master", "new_master")),
        f"{gap_ms:g} ms" if isinstance(gap_ms, (int, float)) else gap_ms,
        ("yes" if lossless else "NO PROOF") if isinstance(lossless, bool) else lossless,
        *(move.get(key) for key in ("by", "role", "deployment")),
    )
    return tuple(NO_VALUE if cell in (None, "") else escaped(str(cell)) for cell in cells)
