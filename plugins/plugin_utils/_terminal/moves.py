# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a switchover, a drain or a drill, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ...module_utils._model.command_line import steps_of
from ...module_utils._model.notes import ROLE_SAVED, has_paused_twice, paused_for
from ...module_utils._model.steps import UNUSUAL_STEPS
from .._common.host_match import host_part
from .._common.results import Result
from .._records.drill import PARTS, Drill
from .._records.move import Move, by_cause
from .._records.switchover import Drain, Switchover
from .clients import arrival_line, client_lines

# ---- one switchover --------------------------------------------------------------------------------------------------

_AFTER_A_POSSIBLE_LOSS = (
    "Check that the new master has the last writes of your application before the switchover, and repeat any that it "
    "lacks (docs/runbooks/run-failed.md#if-a-loss-is-possible)."
)


def failover_lines(result: Switchover, master_name: str, headline: str = "", is_brief: bool = False) -> list[str]:
    """Return the summary of a switchover for the terminal: the headline, then one labelled line for each fact.

    ``is_brief`` leaves out the usual steps of a plan, and what the report's ``headline`` says already.
    """
    is_said = is_brief and headline and result.outcome == "switched" and result.lossless
    facts = [
        ("loss", "" if is_said else _write_loss_text(result)),
        ("writes", "" if is_said else _write_pause_text(result)),
        ("when", "" if is_brief and not result.moved else _timestamps_text(result)),
        *(("plan", line) for line in _plan_lines(result, is_brief)),
        *(("clients", line) for line in _client_lines(result)),
        *(("note", note) for note in result.notes),
        *(("saved" if text.endswith(ROLE_SAVED) else "restored", text) for text in result.repaired),
    ]
    return [
        headline or _failover_headline(result, master_name),
        *(f"{label:<9} {text}" for label, text in facts if text),
    ]


def _failover_headline(result: Switchover, master_name: str) -> str:
    old, new = result.old_master, result.new_master
    way = f": {old} to {new}" if old and new else ""
    return f"{master_name}: {result.outcome}{way}"


def _write_loss_text(result: Switchover) -> str:
    if result.lossless is None or not result.lossless_reason:
        return ""
    if result.lossless:
        return f"none, verified: {result.lossless_reason}"
    return f"NOT RULED OUT: {result.lossless_reason}"


def _write_pause_text(result: Switchover) -> str:
    gap_ms = result.write_gap_ms
    return "" if gap_ms is None else paused_for(f"{gap_ms:g} ms", result.notes)


def _timestamps_text(result: Switchover) -> str:
    steps = (("started", result.started_at), ("writes paused", result.fenced_at), ("ended", result.ended_at))
    return ", ".join(f"{label} {moment}" for label, moment in steps if moment)


def _client_lines(result: Switchover) -> list[str]:
    if result.outcome == "planned":
        return client_lines(result.clients)
    # Only a fenced switchover looks for the clients afterwards.
    has_looked = (result.moved and result.strategy == "fenced") or any(
        row.get("reached_new_master") is not None for row in result.clients
    )
    return [arrival_line(result.clients)] if has_looked else []


def _plan_lines(result: Switchover, is_brief: bool) -> Sequence[str]:
    if result.outcome != "planned":
        return ()
    longest_ms = result.plan.worst_case_write_stop_ms
    shows_all = not is_brief or (result.plan.action, result.plan.strategy) != ("move", "fenced")
    return [
        *(
            step
            for step in result.plan.steps
            if shows_all or step in result.plan.repairs or step.startswith(UNUSUAL_STEPS)
        ),
        *([f"writes pause for {longest_ms:g} ms at most, unless the run is killed"] if longest_ms else []),
    ]


# ---- a drain ---------------------------------------------------------------------------------------------------------


def drain_lines(result: Drain, is_brief: bool = False) -> list[str]:
    """Format the result of a drain for the terminal.

    It shows the headline, each affected master, any restored settings, and the number of masters on each host.
    The plan has those numbers, so a drain that went as planned does not repeat them.
    ``is_brief`` leaves the cause of a refusal to the role's final error.
    """
    masters = result.masters
    if result.has_failed and not masters:
        return []
    actions = {row["name"]: row["action"] for row in result.plan}
    lines = [result.headline if masters else result.msg]
    for master in by_cause(masters):
        if is_brief and master.outcome == "refused":
            if not master.is_plain_refusal:
                lines += master_lines(replace(master, msg=""))
        elif master.outcome != "unchanged":
            lines += master_lines(master, actions.get(master.name, ""))
        elif master.changed and not master.repaired:
            lines.append(f"{master.name}  stays on {master.new_master}; unsaved roles would be saved")
    lines += [f"{master.name}: restored: {setting}" for master in masters for setting in master.repaired]
    concerned = (master for master in masters if master.outcome != "unchanged")
    is_news = any(master.outcome != "switched" or master.new_master != master.planned_master for master in concerned)
    if is_news and any(master.outcome not in ("unchanged", "refused") for master in masters):
        lines += [_host_master_count_line(host, masters) for host in result.hosts]
    lines += client_lines(row for master in result.moves_with_outcome("planned") for row in master.clients)
    unknown = result.unknown_hosts
    return lines + ([f"No server of the selected masters was found on {', '.join(unknown)}."] if unknown else [])


def master_lines(master: Move, action: str = "") -> list[str]:
    """Return the terminal lines for one master: the outcome of its move, and the remedy if something is left.

    Args:
        master: The result of this master's switchover.
        action: The planned action in a dry run; ``join`` means waiting for a failover that is already in progress.
    """
    stays = master.old_master == master.new_master
    way = f"{master.name}  " + (
        f"stays on {master.new_master}" if stays else f"{master.old_master} -> {master.new_master}"
    )
    if master.outcome == "planned":
        other = "wait for the failover in progress" if action == "join" else "restore leftover settings"
        return [f"{master.name}  {master.old_master} -> {master.planned_master or other}"]
    moved = master.outcome == "switched" and f"{way}  {_write_pause_and_loss_text(master)}"
    lines = [moved or f"{master.name}  {master.outcome.upper()}  {master.problem}"]
    remedy = master.remedy
    if not remedy and moved and not master.lossless:
        remedy = _AFTER_A_POSSIBLE_LOSS
    parts = steps_of(f"What to do: {remedy}", master.remedy_commands) if remedy else []
    return lines + [f"{'    ' if is_command else '  '}{part}" for part, is_command in parts]


def _write_pause_and_loss_text(master: Move) -> str:
    kept = "nothing lost" if master.lossless else f"LOSS POSSIBLE: {master.lossless_reason}"
    gap_ms = master.write_gap_ms
    pause = "two write pauses of up to" if has_paused_twice(master.notes) else "write pause"
    return kept if gap_ms is None else f"{pause} {gap_ms:g} ms, {kept}"


def _host_master_count_line(host: Result, masters: Iterable[Move]) -> str:
    now = host["masters"] + sum(_master_count_change_on_host(master, str(host["host"]).lower()) for master in masters)
    outcomes = {master.outcome for master in masters}
    if now == host["masters_planned"] or ("planned" in outcomes and outcomes.isdisjoint(("switched", "incomplete"))):
        return f"{host['host']}: {host['masters']} -> {host['masters_planned']} masters"
    return f"{host['host']}: {host['masters']} -> {now} masters, {host['masters_planned']} were planned"


def _master_count_change_on_host(master: Move, host: str) -> int:
    """Return 1 if the master moved to ``host``, -1 if it moved away from it, and 0 otherwise."""
    return int(host_part(master.new_master or master.old_master) == host) - int(host_part(master.old_master) == host)


# ---- a drill ---------------------------------------------------------------------------------------------------------


def drill_lines(drill: Drill) -> list[str]:
    """Summarize a drill for the terminal: the headline, the time of each phase, lost writes and the failback."""
    moved = f"Sentinel moved the master by itself from {drill.old_master} to {drill.new_master}"
    headline = f"{drill.master_name}: {moved if drill.new_master else 'not proven'}"
    rows = [(text, _format_ms(at_ms)) for part, text in PARTS if (at_ms := drill.figures_ms.get(part)) is not None]
    if drill.write_gap_ms:
        rows.append(("write pause", _format_ms(drill.write_gap_ms)))
    if drill.planned.write_gap_ms is not None:
        loss = "nothing lost" if drill.planned.lossless else "no proof that nothing was lost"
        rows.append(
            (f"for comparison, {drill.planned.what}: write pause", f"{_format_ms(drill.planned.write_gap_ms)}, {loss}")
        )
    width = max((len(text) for text, _figure in rows), default=0)
    return [
        headline,
        *(f"  {text.ljust(width)}  {figure}" for text, figure in rows),
        *_drill_write_loss_lines(drill),
        *_failback_lines(drill),
    ]


def _drill_write_loss_lines(drill: Drill) -> Sequence[str]:
    missing = drill.missing_bytes
    if missing is None:
        return ()
    if not missing:
        return ("  loss: none was seen, but it cannot be ruled out in an automatic failover",)
    return (f"  lost: at least {missing} bytes of the replication stream had not reached the new master",)


def _failback_lines(drill: Drill) -> Sequence[str]:
    if drill.given_back is None:
        return ()
    old = drill.old_master
    return (f"  the master is on {old} again" if drill.given_back else f"  the failback to {old} was NOT confirmed",)


def _format_ms(value: float) -> str:
    return f"{value:,.0f} ms"
