# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Formats the results of status_info and topology_info as tables for the terminal.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils._model.condition import DENIES_ACCESS, OUT_OF_REACH
from ...module_utils._model.wording import ACTION_WORDS, without_servers
from .._records.health import Check, root_causes
from .._records.parser import parse
from .._records.switchover import MovePlan
from .checks import check_lines
from .table import NO_VALUE, number, table

HEADER = ("NAME", "MASTER", "IN SYNC", "LAG BYTES", "SENTINELS", "WOULD PROMOTE", "STATUS")

_REPLICA_RANKING_EXPLANATION_TEXT = (
    "by settings that match the master's, then replica-priority, version, and Sentinel's own order"
)


def status_lines(
    masters: Mapping[str, Mapping[str, Any]], is_verbose: bool = False, is_recovering: bool = False
) -> list[str]:
    """Format the status: a table row for each master, then the topology and checks of those with details.

    With ``is_recovering``, an outage gets no findings, because the plan or the refusal of ``recover`` follows.
    """
    if not masters:
        return ["The Sentinels that answered monitor no master."]
    lines = table(HEADER, [_master_row(name, row) for name, row in masters.items()], indent="")
    if cordoned := [address for row in masters.values() for address in row["cordoned"]]:
        lines += ["", f"Cordoned: {', '.join(cordoned)}"]
    first_with: dict[str, str] = {}
    for name, row in masters.items():
        if not row["details"]:
            continue
        causes = _causes(row)
        first = first_with.setdefault(repr([(without_servers(cause.detail), cause.remedy) for cause in causes]), name)
        said = _plan_and_check_lines(row["details"], is_verbose)
        if is_recovering and row["state"]["name"] not in ("working", "refusing_writes"):
            said = []
        elif first != name and causes and not is_verbose:
            said = [f"The same kind of findings as for {first}. To see them, add -v."]
        topology = topology_lines({name: row["details"]["topology"]}, " ".join(cause.detail for cause in causes))
        lines += ["", *topology, *(f"  {line}" for line in said)]
    if more := sum(bool(row["findings"]) and not row["details"] for row in masters.values()):
        lines += ["", f"Unhealthy masters not shown in detail: {more}. To see one, add -e master_name=NAME."]
    return lines


def _causes(row: Mapping[str, Any]) -> list[Check]:
    return root_causes([parse(Check, check) for check in row["findings"]])


def _in_sync_cell(row: Mapping[str, Any]) -> str:
    # Count the replicas that are running, but could not be asked.
    details = [finding["detail"] for finding in row["findings"] if finding["name"] == "replica"]
    unknown = sum(DENIES_ACCESS in detail or OUT_OF_REACH in detail for detail in details)
    if unknown and not row["replicas_in_sync"]:
        return f"? of {row['replicas']}"
    in_sync = f"{row['replicas_in_sync']} of {row['replicas']}"
    return f"{in_sync}, {unknown} not checked" if unknown else in_sync


def _master_row(name: str, row: Mapping[str, Any]) -> tuple[str, ...]:
    names = list(dict.fromkeys(check.name for check in _causes(row)))
    worst = f": {names[0]}" if names else ""
    return (
        str(name),
        row["master"] or "not agreed on",
        _in_sync_cell(row),
        number(row["largest_lag_bytes"]),
        f"{row['sentinels_agreeing']} of {row['sentinels']}",
        row["would_promote"] or NO_VALUE,
        row["status"] + worst + (f" and {len(names) - 1} more" if names[1:] else ""),
    )


def _plan_and_check_lines(details: Mapping[str, Any], is_verbose: bool) -> list[str]:
    plan, checks = parse(MovePlan, details["plan"]), details["checks"]
    found = [check for check in checks if check["status"] != "ok"]
    lines = check_lines(checks, is_brief=not is_verbose)
    has_failed = any(check["status"] == "critical" for check in found)
    if details["refusal"] and (has_failed or any(check["detail"] in details["refusal"] for check in found)):
        # The failed checks have the cause and the remedy, which must fit on one screen with the master's row.
        return lines
    # The plan repeats the warnings of some checks, and so do the objections to a replica.
    plan = replace(
        plan, notes=tuple(note for note in plan.notes if not any(check["detail"] in note for check in found))
    )
    warned = {server for check in found if check["name"] == "replica" for server in check["servers"]}
    candidates = [
        candidate for candidate in details["candidates"] if candidate["eligible"] or candidate["address"] not in warned
    ]
    is_moot = has_failed and plan.action != "move"
    return [*candidate_lines(plan, details["refusal"] or "", () if is_moot else candidates), *lines]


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


def topology_lines(masters: Mapping[str, Mapping[str, Any]], told: str = "") -> list[str]:
    """Format a table of nodes and a table of Sentinels for each master, without the errors that ``told`` has."""
    lines: list[str] = []
    for name, view in masters.items():
        replicas = sum(1 for node in view["nodes"] if node["role"] == "replica")
        named = view["master"] or "not agreed on"
        lines.append(f"{name}: master {named}, reachable replicas {replicas}, Sentinels {len(view['sentinels'])}")
        lines += table(
            ("NODE", "ROLE", "FOLLOWS", "LINK", "LAG BYTES", "PRIORITY", "VERSION", "USED MEMORY BYTES"),
            [_error_row(node, told) or _node_row(node) for node in view["nodes"]],
        )
        lines += table(
            ("SENTINEL", "REPORTED MASTER", "EPOCH", "QUORUM", "REPLICAS", "SENTINELS", "STATE"),
            [_error_row(sentinel, told) or _sentinel_row(sentinel) for sentinel in view["sentinels"]],
        )
    return lines


def _error_row(server: Mapping[str, Any], told: str) -> tuple[str, ...]:
    if not (error := server["error"]):
        return ()
    # A finding about several servers has the verb in the plural.
    is_told = re.sub(r"^it \w+ ", "", error) in told
    return (server["address"], "cannot be queried" if is_told else f"cannot be queried: {error}")


def _node_row(node: Mapping[str, Any]) -> tuple[str, ...]:
    replication = node["replication"] or {}
    link_up = replication.get("link_up")
    if link_up is None:
        link = NO_VALUE
    elif link_up:
        link = "up"
    else:
        link = _cell_text(node["link"])
    return (
        node["address"],
        _cell_text(node["role"]) + (", held" if node.get("held") else ""),
        _cell_text(replication.get("master")),
        link,
        number(replication.get("lag_bytes")),
        "cordoned" if node.get("cordoned") else _cell_text(replication.get("priority")),
        f"{node['product']} {node['version']}",
        number(node["used_memory_bytes"]),
    )


def _sentinel_row(sentinel: Mapping[str, Any]) -> tuple[str, ...]:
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
