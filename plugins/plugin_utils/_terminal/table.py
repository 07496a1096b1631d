# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tables for the terminal.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

NO_VALUE = "-"


def number(value: int | None) -> str:
    """Format a number with thousands separators, or ``None`` as a dash."""
    return NO_VALUE if value is None else f"{value:,}"


def table(header: Sequence[str], rows: Sequence[Sequence[str]], indent: str = "  ") -> list[str]:
    """Return the lines of a table whose columns are as wide as their longest cells."""
    whole = [row for row in rows if len(row) == len(header)]
    # The error text of a server that cannot be asked does not make the columns wider.
    widths = [
        max([len(title), *(len(row[column]) for row in (rows if column == 0 else whole))])
        for column, title in enumerate(header)
    ]
    return [
        indent + "  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in (header, *rows)
    ]
