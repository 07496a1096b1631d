# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a drain as text for a person, and whether the role drain has failed.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._common.host_match import host_part

Result = Mapping[str, Any]

NOT_CONFIRMED = "not_confirmed"


def drain_lines(result: Result) -> list[str]:
    """The lines for a drain: the headline, each master that is not unchanged, what was put back, and the number of masters on each host."""
    masters = result.get("masters", [])
    actions = {row["name"]: row["action"] for row in result.get("plan", [])}
    lines = [_headline(result)]
    for master in masters:
        if master["outcome"] != "unchanged":
            lines += master_lines(master, actions.get(master["name"], ""))
    lines += [f"{master['name']}: put back: {it}" for master in masters for it in master["repaired"]]
    lines += [_host_line(host, masters) for host in result.get("hosts", [])]
    unknown = result.get("unknown_hosts")
    return lines + ([f"No server is on {', '.join(unknown)}."] if unknown else [])


def _headline(result: Result) -> str:
    said = str(result.get("msg", ""))
    return said if not result.get("masters") else said.partition(". ")[0].rstrip(".") + "."


def master_lines(master: Result, action: str = "") -> list[str]:
    """What became of one master, and what to do about it.

    Args:
        master: Its row in the result.
        action: What the plan says is to be done with it.
    """
    way = f"{master['name']}  {master['old_master']} -> {master['new_master']}"
    if master["outcome"] == "planned":
        other = "wait for the failover in progress" if action == "join" else "put back what was left"
        return [f"{master['name']}  {master['old_master']} -> {master['planned_master'] or other}"]
    if master["outcome"] == "switched":
        return [f"{way}  {_write_stop_and_loss(master)}"]
    lines = [f"{master['name']}  {master['outcome'].upper()}  {_cause(master)}"]
    return lines + ([f"  What to do: {master['remedy']}"] if master["remedy"] else [])


def _cause(master: Result) -> str:
    return str(master["msg"] or "").removesuffix(str(master["remedy"] or "")).strip()


def _write_stop_and_loss(master: Result) -> str:
    kept = "nothing lost" if master["lossless"] else f"LOSS POSSIBLE: {master['lossless_reason']}"
    gap_ms = master["write_gap_ms"]
    return kept if gap_ms is None else f"writes stood still for {gap_ms:g} ms, {kept}"


def _host_line(host: Result, masters: Iterable[Result]) -> str:
    now = host["masters"] + sum(_masters_gained(master, str(host["host"]).lower()) for master in masters)
    if now == host["masters_planned"] or not any(master["outcome"] in ("switched", "incomplete") for master in masters):
        return f"{host['host']}: {host['masters']} -> {host['masters_planned']} masters"
    return f"{host['host']}: {host['masters']} -> {now} masters, {host['masters_planned']} were planned"


def _masters_gained(master: Result, host: str) -> int:
    """By how much the move of this master changes the number of masters on a host: 1, 0 or -1."""
    there, here = (host_part(str(master[name] or "")) for name in ("old_master", "new_master"))
    return int(here == host) - int(there == host)


def drain_failure(plan: Result, moved: Result, after: Result) -> str:
    """Why the role fails; empty if it does not.

    Args:
        plan: The result of the module in check mode, before the move.
        moved: The result of the move; empty if nothing was to be moved.
        after: The result of the module in check mode, after the move; empty if the role did not look again.
    """
    last = moved or plan
    if moved and "masters" not in moved and not moved.get("error"):
        # The module was killed or lost its connection. Ansible's message does not say what to do next, so this one does.
        said = str(moved.get("msg") or "it is not known why").strip().partition("\n")[0].rstrip(".")
        return f"The drain ended without a result ({said}). Run it again: the run finishes what was begun, and moves the rest."
    if _has_failed(last):
        return f"{last.get('msg', 'The module ended without a result.')} {last.get('remedy') or ''}".strip()
    left_hosts = {host_part(str(row["old_master"])) for row in moved.get("masters", []) if row["outcome"] == "switched"}
    left = [
        str(row["name"])
        for row in after.get("masters", [])
        # A refused master counts only if it is on a host that others have left. On another host it is in nobody's way.
        if row["outcome"] == "planned"
        or (row["outcome"] == "refused" and host_part(str(row["old_master"] or "")) in left_hosts)
    ]
    if left:
        return f"These masters are still, or again, on the hosts to leave: {', '.join(left)}. Look with topology_info and run again."
    if after and _has_failed(after) and after.get("error") != "masters_left":
        return f"The check afterwards failed: {after.get('msg', 'no result')}"
    return ""


def must_stop(plan: Result, stop_on_failure: bool) -> bool:
    """Whether the role must stop before it moves a master: the plan failed, or one master cannot be moved and ``stop_on_failure`` is set."""
    return _has_failed(plan) and (stop_on_failure or plan.get("error") != "masters_left")


def _has_failed(result: Result) -> bool:
    """Whether a drain failed or returned no result. The key ``failed`` cannot tell, because it is not kept with the result."""
    return "masters" not in result or bool(result.get("error"))


def drain_summary(result: Result) -> dict[str, Any]:
    """The result that the next node of a workflow gets."""
    failed = [
        master for master in result.get("masters", []) if master["outcome"] not in ("switched", "unchanged", "planned")
    ]
    return {
        "changed": bool(result.get("changed")),
        "counts": dict(result.get("counts", {})),
        "left": [str(master["name"]) for master in failed],
        "error": result.get("error"),
        "moved": {
            str(master["name"]): {"old_master": master["old_master"], "new_master": master["new_master"]}
            for master in result.get("masters", [])
            if master["outcome"] == "switched"
        },
    }
