# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who is connected to a master, as a table for the terminal and the reports.

Clients choose their own names, so each cell is cleaned.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._common.text import clean, inert
from .table import NO_VALUE, table

Cells = tuple[str, ...]

HEADER = ("Host", "User", "Library", "Connections", "Blocked", "Subscribed", "Expected effect", "On the new master")
MAX_ROWS = 50
MAX_LINES = 10
_COUNTS = ("connections", "blocked", "subscribed")
_REACHED = {True: "yes", False: "not yet"}


def client_table(clients: Iterable[Mapping[str, Any]], max_rows: int = MAX_ROWS) -> list[Cells]:
    """Build the table of connected clients: the header, then the rows with the most connections first.

    Equal rows of several masters are added up. Without clients the list is empty.
    """
    groups: dict[Cells, Counter[str]] = {}
    for row in clients:
        texts = (inert(clean(row.get(key), 200)) for key in ("host", "user", "library", "effect"))
        reached = row.get("reached_new_master")
        counts = groups.setdefault((*texts, _REACHED[reached] if isinstance(reached, bool) else ""), Counter())
        counts.update({key: row[key] for key in _COUNTS if isinstance(row.get(key), int)})
    ranked = sorted(groups.items(), key=lambda item: -item[1]["connections"])
    rows = [(*key[:3], *(str(counts[column]) for column in _COUNTS), *key[3:]) for key, counts in ranked[:max_rows]]
    if rest := sum((counts for _key, counts in ranked[max_rows:]), Counter[str]()):
        rows.append((f"{len(ranked) - max_rows} more", "", "", *(str(rest[column]) for column in _COUNTS), "", ""))
    has_last_column = any(row[-1] for row in rows)
    width = len(HEADER) if has_last_column else len(HEADER) - 1
    return [tuple(cell or NO_VALUE for cell in row[:width]) for row in (HEADER, *rows)] if rows else []


def client_lines(clients: Iterable[Mapping[str, Any]]) -> list[str]:
    """Format the table of connected clients that the terminal shows before a switchover; empty without clients."""
    header, *rows = client_table(clients, MAX_LINES) or [()]
    return table([title.upper() for title in header], rows, indent="") if rows else []


def arrival_line(clients: Sequence[Mapping[str, Any]]) -> str:
    """Report how many client hosts have fully reconnected to the new master, and name the others.

    A host that was seen on neither master may be idle, or wait for a proxy.
    Return an empty string if there were no clients.
    """
    hosts: dict[str, list[object]] = {}
    for row in clients:
        hosts.setdefault(clean(row.get("host"), 60), []).append(row.get("reached_new_master"))
    arrived = sum(all(reached is True for reached in groups) for groups in hosts.values())
    missing = [host for host, groups in hosts.items() if False in groups]
    unseen = [host for host, groups in hosts.items() if host not in missing and not all(groups)]
    named = ""
    for label, found in (("still writing to the old master", missing), ("not seen on the new master yet", unseen)):
        if found:
            named += f"; {label}: {', '.join(found[:5])}"
        if len(found) > 5:
            named += ", ..."
    return f"{arrived} of {len(hosts)} hosts have reached the new master{named}" if hosts else ""
