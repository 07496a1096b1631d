# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The drill of an automatic failover: whether it may begin, and its result.

Pure: results of the modules go in, decisions and text come out. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .._common.host_match import as_listed, host_of, hosts_of
from .._common.results import NOT_KNOWN_WHY, Result, unless_skipped, waive
from .._common.text import address, listed
from .._terminal.drill import drill_lines
from .checks import waivers_for_a_move
from .history import read_history


def refusal(seen: Result) -> str:
    """Why the drill may not begin; empty if it may.

    Args:
        seen: ``allowed``, ``expected_master``, ``host``, ``hosts`` (inventory host -> its addresses), and ``precheck`` as soon as it exists.
    """
    expected = str(seen.get("expected_master") or "")
    if not seen.get("allowed"):
        return (
            "A drill stops the master of a deployment and waits until Sentinel has moved it: writes pause for seconds, and writes that were not "
            "replicated are lost. Set drill: true (drill_allowed in a role or a survey) if this deployment may be disrupted. Nothing was done."
        )
    if not expected:
        return "Set expected_master, so that the drill stops the right server and no other. Nothing was done."
    if seen.get("not_after") and str(seen["now"]) >= str(seen["not_after"]):
        return f"It is past not_after ({seen['not_after']}). Run again in the next window. Nothing was done."
    master = address_in(seen.get("precheck"))
    if master and master != _expected(seen):
        return f"The master is {master}, not {expected} as expected. Find out what moved it. Nothing was done."
    if not seen.get("host") and len(names := hosts_of(expected, seen.get("hosts") or {})) > 1:
        return f"In the inventory {' and '.join(names)} have the address of {expected}. Name the right one in drill_host. Nothing was done."
    if not host_to_stop(seen):
        return (
            f"No host of the inventory is known to have the address of {expected}. Name it in drill_host, or give that host the variable "
            "redis_ha_address. Nothing was done."
        )
    return ""


def _expected(seen: Result) -> str:
    """``expected_master`` as Sentinel shows it, if the operator has named a host of the inventory."""
    return as_listed(
        str(seen.get("expected_master") or ""), [address_in(seen.get("precheck"))], seen.get("hosts") or {}
    )


def host_to_stop(seen: Result) -> str:
    """The inventory host on which the master is stopped; empty if none is known."""
    wanted = str(seen.get("host") or "")
    return wanted or host_of(str(seen.get("expected_master") or ""), seen.get("hosts") or {})


def address_in(health: Result | None) -> str:
    """The master that a result of health_check names."""
    return str(((health or {}).get("snapshot") or {}).get("master") or "")


def plan_lines(seen: Result) -> list[str]:
    """What is about to happen, for a person."""
    sentinels = ((seen.get("precheck") or {}).get("snapshot") or {}).get("sentinels") or ()
    down_after_s = max((int(sentinel.get("down_after_ms") or 0) / 1000 for sentinel in sentinels), default=0)
    lines = [
        f"{seen.get('master_name')}: a drill of the automatic failover",
        f"stop      {seen.get('expected_master')}, on {host_to_stop(seen)}: {seen.get('stop_command')}",
        f"start     {seen.get('start_command')}, whatever happens",
    ]
    if down_after_s:
        lines.append(f"writes    pause for some {down_after_s + 1:.0f} to {down_after_s + 4:.0f} s")
    lines.append(
        "loss      writes that the master has not replicated when it stops, and writes that still reach it after its restart"
    )
    return lines


def conclude(seen: Result) -> dict[str, Any]:
    """The result of the drill: what the watch saw, whether the master was given back, and a switchover to compare with.

    Args:
        seen: ``watch``, ``stop``, ``start``, ``back``, ``give_back``, ``failed``, ``cause``, ``history``, ``precheck``, ``master_name``,
            ``expected_master``.
    """
    watch, back = unless_skipped(seen.get("watch")), unless_skipped(seen.get("back"))
    failed = bool(seen.get("failed"))
    new = address(watch.get("new_master"))
    return {
        "changed": bool(unless_skipped(seen.get("stop"))),
        "master_name": seen.get("master_name"),
        "proven": not failed and bool(new),
        "old_master": _expected(seen) or None,
        "new_master": new or None,
        "stopped_at": watch.get("stopped_at"),
        "figures_ms": watch.get("figures_ms") or {},
        "write_gap_ms": watch.get("write_gap_ms"),
        "missing_bytes": watch.get("missing_bytes"),
        "timeline": list(watch.get("timeline") or ()),
        "given_back": address(back.get("new_master")) == _expected(seen) if back else None,
        "planned": planned(back, str(seen.get("history") or ""), str(seen.get("master_name") or "")),
        "error": (watch.get("error") or "drill_failed") if failed else None,
        "msg": _message(seen) if failed else "",
    }


def _message(seen: Result) -> str:
    cause, stop, start = (unless_skipped(seen.get(name)) for name in ("cause", "stop", "start"))
    # Ansible calls a task unreachable, not failed, if it cannot reach the host, and then it gives no cause.
    text = str(cause.get("msg") or start.get("msg") or stop.get("msg") or NOT_KNOWN_WHY).strip()
    if stop and (not start or start.get("failed") or start.get("unreachable")):
        # With ansible-core 2.16 the role goes on without the host, and the cause is then the check afterwards.
        if start.get("unreachable") and (why := str(start.get("msg") or "").strip()) not in text:
            text += f" {why}"
        text += f" The master {seen.get('expected_master')} may still be stopped: run {seen.get('start_command')} on {host_to_stop(seen)}."
    new = unless_skipped(seen.get("watch")).get("new_master")
    if new and seen.get("give_back") and not unless_skipped(seen.get("back")):
        text += (
            f" The master is on {address(new)} and was not moved back. Fix the error, then run the failback command."
        )
    return text


def planned(back: Result, history: str, master_name: str) -> dict[str, Any] | None:
    """The switchover to compare the drill with: the one that gave the master back, else the newest one of this master in the history."""
    if back.get("outcome") == "switched":
        return _figures("the move back", back)
    for move in reversed(read_history(history).moves):
        if move.get("master_name") == master_name and move.get("outcome") == "switched":
            return _figures(f"the move of {move.get('ended_at')}", move)
    return None


def _figures(what: str, move: Result) -> dict[str, Any]:
    return {"what": what, "write_gap_ms": move.get("write_gap_ms"), "lossless": move.get("lossless")}


def history_moves(result: Result, back: Result) -> list[dict[str, Any]]:
    """What the history keeps of a drill: the failover that Sentinel made, which can prove no absence of loss, and the move back."""
    drilled = {**result, "outcome": "drilled" if result["proven"] else "not_proven", "lossless": False}
    return [{**move, "name": result["master_name"]} for move in (drilled, back) if move.get("outcome")]


def window(seen: Result, result: Result) -> dict[str, Any]:
    """What the action ``close_window`` needs to know of a drill that has ended with this result."""
    ended = {"failure": result["msg"], **({} if seen.get("check_mode") else {"artifact": result})}
    if not result["changed"]:
        dry_run = {"lines": ["Nothing was stopped."], "skips_report": True}
        return {**ended, "has_plan": True, **({} if result["msg"] else dry_run)}
    back, before = unless_skipped(seen.get("back")), seen.get("precheck") or {}
    return {
        **ended,
        "results": history_moves(result, back),
        "drill": result,
        "result": back or {"skipped": True},
        "before": waive(before, waivers_for_a_move(before, listed(seen.get("precheck_waivers")))),
        "after": waive(seen.get("postcheck") or {}, seen.get("postcheck_waivers")),
        "lines": drill_lines(result),
    }


def flow(seen: Result) -> dict[str, Any]:
    """Everything that the tasks of the role need to know, derived from what they have seen so far."""
    result = conclude(seen)
    return {
        "refusal": refusal(seen),
        "host": host_to_stop(seen),
        "plan": plan_lines(seen),
        "result": result,
        "new_master": result["new_master"] or "",
        "window": window(seen, result),
    }
