# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a switchover, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._records.switchover import Switchover
from .clients import arrival_line, client_lines


def failover_lines(result: Switchover, master_name: str, headline: str = "") -> list[str]:
    """What a person reads at the end, the headline first."""
    facts = [
        ("loss", _loss(result)),
        ("writes", _writes(result)),
        ("when", _when(result)),
        *(("plan", line) for line in _plan_lines(result)),
        *(("clients", line) for line in _client_lines(result)),
        *(("note", note) for note in result.notes),
        *(("restored", text) for text in result.repaired),
    ]
    return [headline or _headline(result, master_name), *(f"{label:<9} {text}" for label, text in facts if text)]


def _headline(result: Switchover, master_name: str) -> str:
    old, new = result.old_master, result.new_master
    way = f": {old} to {new}" if old and new else ""
    return f"{master_name}: {result.outcome}{way}"


def _loss(result: Switchover) -> str:
    if result.lossless is None or not result.lossless_reason:
        return ""
    if result.lossless:
        return f"none, verified: {result.lossless_reason}"
    return f"NOT RULED OUT: {result.lossless_reason}"


def _writes(result: Switchover) -> str:
    gap_ms = result.write_gap_ms
    return "" if gap_ms is None else f"paused for {gap_ms:g} ms"


def _when(result: Switchover) -> str:
    steps = (("started", result.started_at), ("writes paused", result.fenced_at), ("ended", result.ended_at))
    return ", ".join(f"{label} {moment}" for label, moment in steps if moment)


def _client_lines(result: Switchover) -> list[str]:
    return client_lines(result.clients) if result.outcome == "planned" else [arrival_line(result.clients)]


def _plan_lines(result: Switchover) -> Sequence[str]:
    if result.outcome != "planned":
        return ()
    longest_ms = result.plan.worst_case_write_stop_ms
    return [*result.plan.steps, *([f"writes pause for {longest_ms:g} ms at most"] if longest_ms else [])]
