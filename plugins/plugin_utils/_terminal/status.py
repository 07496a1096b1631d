# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Formats the results of status_info and topology_info as tables for the terminal.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils._model.wording import ACTION_WORDS
from .._records.parser import parse
from .._records.switchover import MovePlan
from .checks import check_lines
from .table import NO_VALUE, number, table

HEADER = ("NAME", "MASTER", "IN SYNC", "LAG BYTES", "SENTINELS", "WOULD PROMOTE", "STATUS")

_REPLICA_RANKING_EXPLANATION_TEXT = (
    "by settings that match the master's, then replica-priority, version, and Sentinel's own order"
)


def status_lines(masters: Mapping[str, Mapping[str, Any]], is_verbose: bool = False) -> list[str]:
    """Format the status: a table row for each master, then the topology and checks of those with details."""
    if not masters:
        return ["The Sentinels that answered monitor no master."]
    lines = table(HEADER, [_master_row(name, row) for name, row in masters.items()], indent="")
    if cordoned := [address for row in masters.values() for address in row["cordoned"]]:
        lines += ["", f"Cordoned: {', '.join(cordoned)}"]
    for name, row in masters.items():
        if row["details"]:
            lines += ["", *_topology_and_check_lines(name, row["details"], is_verbose)]
    if more := sum(bool(row["findings"]) and not row["details"] for row in masters.values()):
        lines += ["", f"Unhealthy masters not shown in detail: {more}. To see one, add -e master_name=NAME."]
    return lines


def _master_row(name: str, row: Mapping[str, Any]) -> tuple[str, ...]:
    names = list(dict.fromkeys(check["name"] for check in row["findings"]))
    worst = f": {names[0]}" if names else ""
    return (
        str(name),
        row["master"] or "not agreed on",
        f"{row['replicas_in_sync']} of {row['replicas']}",
        number(row["largest_lag_bytes"]),
        f"{row['sentinels_agreeing']} of {row['sentinels']}",
        row["would_promote"] or NO_VALUE,
        row["status"] + worst + (f" and {len(names) - 1} more" if names[1:] else ""),
    )


def _topology_and_check_lines(name: str, details: Mapping[str, Any], is_verbose: bool) -> list[str]:
    plan, checks = parse(MovePlan, details["plan"]), details["checks"]
    if any(check["status"] == "critical" for check in checks):
        # The failed checks below have the remedy. In an outage, it must fit on one screen with the master's row.
        refusal, candidates = details["refusal_cause"], details["candidates"] if plan.action == "move" else ()
    else:
        refusal, candidates = details["refusal"], details["candidates"]
    # The plan repeats the warnings of some checks.
    found = [check["detail"] for check in checks if check["status"] != "ok"]
    plan = replace(plan, notes=tuple(note for note in plan.notes if not any(detail in note for detail in found)))
    description = [*candidate_lines(plan, refusal or "", candidates), *check_lines(checks, is_brief=not is_verbose)]
    return [*topology_lines({name: details["topology"]}), *(f"  {line}" for line in description)]


def candidate_lines(plan: MovePlan, refusal: str, candidates: Sequence[Mapping[str, Any]]) -> list[str]:
    """Explain which replica would be promoted, the expected write pause, and why the others were passed over.

    ``candidates`` are the replicas that were considered. ``refusal`` says why a switchover is not possible, or is
    empty.
    """
    chosen = plan.new_master if plan.action == "move" else ""
    reason = refusal or f"a run would {ACTION_WORDS.get(plan.action, plan.action)}"
    lines = [
        f"would be promoted: {chosen}{_write_pause_forecast(plan)}"
        if chosen
        else f"no replica would be promoted: {reason}"
    ]
    lines += [
        f"{replica['address']} was passed over: {_why_replica_not_chosen(replica, bool(chosen))}"
        for replica in candidates
        if replica["address"] != chosen
    ]
    return lines + [f"note: {note}" for note in plan.notes]


def _why_replica_not_chosen(replica: Mapping[str, Any], is_another_chosen: bool) -> str:
    if not replica["eligible"]:
        return "; ".join(replica["objections"])
    why = f"ranks lower ({_REPLICA_RANKING_EXPLANATION_TEXT})" if is_another_chosen else "no switchover is possible"
    return "; ".join([f"it is eligible, but {why}", *replica["objections"]])


def _write_pause_forecast(plan: MovePlan) -> str:
    expected, worst = plan.expected_write_stop_ms, plan.worst_case_write_stop_ms
    description = f"; the write pause would be about {expected:g} ms" if expected else ""
    return description + (f", {worst:g} ms at most" if description and worst else "")


def topology_lines(masters: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Format a table of nodes and a table of Sentinels for each master."""
    lines: list[str] = []
    for name, view in masters.items():
        replicas = sum(1 for node in view["nodes"] if node["role"] == "replica")
        named = view["master"] or "not agreed on"
        lines.append(f"{name}: master {named}, reachable replicas {replicas}, Sentinels {len(view['sentinels'])}")
        lines += table(
            ("NODE", "ROLE", "FOLLOWS", "LINK", "LAG BYTES", "PRIORITY", "VERSION", "USED MEMORY BYTES"),
            [_node_row(node) for node in view["nodes"]],
        )
        lines += table(
            ("SENTINEL", "REPORTED MASTER", "EPOCH", "QUORUM", "REPLICAS", "SENTINELS", "STATE"),
            [_sentinel_row(sentinel) for sentinel in view["sentinels"]],
        )
    return lines


def _node_row(node: Mapping[str, Any]) -> tuple[str, ...]:
    if node["error"]:
        return (node["address"], f"cannot be queried: {node['error']}")
    replication = node["replication"] or {}
    link_up = replication.get("link_up")
    return (
        node["address"],
        _cell_text(node["role"]) + (", held" if node.get("held") else ""),
        _cell_text(replication.get("master")),
        NO_VALUE if link_up is None else "up" if link_up else _cell_text(node["link"]),
        number(replication.get("lag_bytes")),
        "cordoned" if node.get("cordoned") else _cell_text(replication.get("priority")),
        f"{node['product']} {node['version']}",
        number(node["used_memory_bytes"]),
    )


def _sentinel_row(sentinel: Mapping[str, Any]) -> tuple[str, ...]:
    if sentinel["error"]:
        return (sentinel["address"], f"cannot be queried: {sentinel['error']}")
    state = []
    if sentinel["tilt"]:
        state.append("TILT")
    if sentinel["failover_in_progress"]:
        state.append(f"failover in progress ({sentinel['failover_state']})")
    if not sentinel["quorum_ok"]:
        state.append(str(sentinel["quorum_detail"]))
    return (
        sentinel["address"],
        _cell_text(sentinel["master"]),
        _cell_text(sentinel["config_epoch"]),
        _cell_text(sentinel["quorum"]),
        str(len(sentinel["replicas"] or ())),
        str(1 + len(sentinel["sentinels"] or ())),
        ", ".join(state) or "ok",
    )


def _cell_text(value: object) -> str:
    return NO_VALUE if value is None or value == "" else str(value)
