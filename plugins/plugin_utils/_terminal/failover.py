# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a switchover, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._common.results import Result
from .._common.text import address
from .._records.move import read_clients
from .clients import arrival_line, client_lines


def failover_lines(
    result: Result, master_name: str, headline: str = "", report_files: Mapping[str, str] | None = None
) -> list[str]:
    """What a person reads at the end, the headline first."""
    facts = [
        ("loss", _loss(result)),
        ("writes", _writes(result)),
        ("when", _when(result)),
        *(("plan", line) for line in _plan_lines(result)),
        *(("clients", line) for line in _client_lines(result)),
        *(("note", str(note)) for note in result.get("notes") or ()),
        *(("restored", str(text)) for text in result.get("repaired") or ()),
        ("failback", str(result.get("way_back") or "")),
        *(("report", path) for path in (report_files or {}).values()),
    ]
    return [headline or _headline(result, master_name), *(f"{label:<9} {text}" for label, text in facts if text)]


def _headline(result: Result, master_name: str) -> str:
    outcome = result.get("outcome")
    old, new = address(result.get("old_master")), address(result.get("new_master"))
    way = f": {old} to {new}" if old and new else ""
    return f"{master_name}: {outcome}{way}"


def _loss(result: Result) -> str:
    if result.get("lossless") is None or not result.get("lossless_reason"):
        return ""
    if result["lossless"]:
        return f"none, verified: {result['lossless_reason']}"
    return f"NOT RULED OUT: {result['lossless_reason']}"


def _writes(result: Result) -> str:
    gap_ms = result.get("write_gap_ms")
    return "" if gap_ms is None else f"paused for {gap_ms:g} ms"


def _when(result: Result) -> str:
    steps = (("started", "started_at"), ("writes paused", "fenced_at"), ("ended", "ended_at"))
    return ", ".join(f"{label} {result[key]}" for label, key in steps if result.get(key))


def _client_lines(result: Result) -> list[str]:
    clients = read_clients(result.get("clients"))
    return client_lines(clients) if result.get("outcome") == "planned" else [arrival_line(clients)]


def _plan_lines(result: Result) -> Sequence[str]:
    if result.get("outcome") != "planned" or not result.get("plan"):
        return ()
    plan = result["plan"]
    steps = [
        str(step.get("text", step.get("name", step)) if isinstance(step, Mapping) else step) for step in plan["steps"]
    ]
    longest = plan.get("worst_case_write_stop_ms")
    return [*steps, *([f"writes pause for {longest:g} ms at most"] if longest else [])]
