# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a drain, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils._model.command_line import steps_of
from .._common.host_match import host_part
from .._common.results import Result
from .._records.move import Move
from .._records.switchover import Drain
from .clients import client_lines


def drain_lines(result: Drain) -> list[str]:
    """The lines for a drain: the headline, each master that is not unchanged, what was restored, and the number of masters on each host."""
    masters = result.masters
    actions = {row["name"]: row["action"] for row in result.plan}
    lines = [_headline(result)]
    for master in masters:
        if master.outcome != "unchanged":
            lines += master_lines(master, actions.get(master.name, ""))
    lines += [f"{master.name}: restored: {setting}" for master in masters for setting in master.repaired]
    lines += [_host_line(host, masters) for host in result.hosts]
    lines += client_lines(row for master in result.of_outcome("planned") for row in master.clients)
    unknown = result.unknown_hosts
    return lines + ([f"No server is on {', '.join(unknown)}."] if unknown else [])


def _headline(result: Drain) -> str:
    return result.msg if not result.masters else result.msg.partition(". ")[0].rstrip(".") + "."


def master_lines(master: Move, action: str = "") -> list[str]:
    """What became of one master, and what to do about it.

    Args:
        master: Its row in the result.
        action: What the plan says is to be done with it.
    """
    way = f"{master.name}  {master.old_master} -> {master.new_master}"
    if master.outcome == "planned":
        other = "wait for the failover in progress" if action == "join" else "restore leftover settings"
        return [f"{master.name}  {master.old_master} -> {master.planned_master or other}"]
    if master.outcome == "switched":
        return [f"{way}  {_write_stop_and_loss(master)}"]
    lines = [f"{master.name}  {master.outcome.upper()}  {master.msg.removesuffix(master.remedy).strip()}"]
    parts = steps_of(f"What to do: {master.remedy}", master.remedy_commands) if master.remedy else []
    return lines + [f"{'    ' if is_command else '  '}{part}" for part, is_command in parts]


def _write_stop_and_loss(master: Move) -> str:
    kept = "nothing lost" if master.lossless else f"LOSS POSSIBLE: {master.lossless_reason}"
    gap_ms = master.write_gap_ms
    return kept if gap_ms is None else f"write pause {gap_ms:g} ms, {kept}"


def _host_line(host: Result, masters: Iterable[Move]) -> str:
    now = host["masters"] + sum(_masters_gained(master, str(host["host"]).lower()) for master in masters)
    if now == host["masters_planned"] or not any(master.outcome in ("switched", "incomplete") for master in masters):
        return f"{host['host']}: {host['masters']} -> {host['masters_planned']} masters"
    return f"{host['host']}: {host['masters']} -> {now} masters, {host['masters_planned']} were planned"


def _masters_gained(master: Move, host: str) -> int:
    """By how much the move of this master changes the number of masters on a host: 1, 0 or -1."""
    return int(host_part(master.new_master) == host) - int(host_part(master.old_master) == host)
