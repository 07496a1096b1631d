# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What became of each master of a drain, and the result that is made from it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._model.address import Address
from .._model.command_line import with_commands
from .._model.outcome import Outcome
from .._model.role_changes import would_save
from .._model.text_enum import text_or_none
from .._plan.plan import Action, Plan
from .placement import DrainPlan, DrainRequest, Row

NOT_BEGUN = "not_begun"
DRAIN_OUTCOMES = (*map(str, Outcome), NOT_BEGUN)
FAILED = (Outcome.REFUSED, Outcome.ABORTED, Outcome.INCOMPLETE, Outcome.UNKNOWN, NOT_BEGUN)

COPIED_KEYS = (
    "outcome",
    "changed",
    "error",
    "msg",
    "remedy",
    "phase",
    "strategy",
    "promotion",
    "lossless",
    "lossless_reason",
    "write_gap_ms",
    "started_at",
    "fenced_at",
    "ended_at",
    "repaired",
    "notes",
    "clients",
    "way_back",
)
"""Keys that the result of a drain copies for each master from the result of its single move."""


@dataclass(frozen=True)
class Ended:
    """A finished switchover within a drain. It ended ``at_ms`` after the drain began.

    ``count`` and ``of`` give the drain's progress, as in "switchover 3 of 10".
    """

    at_ms: float
    count: int
    of: int
    row: Row
    result: Mapping[str, Any]

    def as_result(self) -> dict[str, Any]:
        """Return the progress entry that reports this switchover while the drain is still running."""
        master = with_commands(_master_result(self.row, self.result, check_mode=False))
        return {"at_ms": round(self.at_ms, 1), "count": self.count, "of": self.of, "master": master}


def nothing_drained() -> dict[str, Any]:
    """Return the empty result for a drain that failed before it queried any server."""
    return {"masters": [], "counts": {}, "plan": [], "hosts": [], "unknown_hosts": [], "longest_write_gap_ms": None}


def drain_result(
    plan: DrainPlan, request: DrainRequest, results: Mapping[str, Mapping[str, Any]], check_mode: bool
) -> dict[str, Any]:
    """Build the drain module's result, with all keys documented as ``returned: always``.

    Args:
        plan: Where each master was to go.
        request: The options of the drain.
        results: The results of the moves that were made, by the name of the master.
        check_mode: Whether nothing was to be changed.
    """
    masters = [_master_result(row, results.get(row.name), check_mode) for row in plan.rows]
    counts = Counter(str(master["outcome"]) for master in masters)
    gaps = [master["write_gap_ms"] for master in masters if master["write_gap_ms"] is not None]
    failed = [master for master in masters if master["outcome"] in FAILED]
    repairs = sum(check_mode and row.is_to_do and row.action == Action.NOTHING for row in plan.rows)
    result = {
        "changed": any(master["changed"] for master in masters),
        "masters": masters,
        "counts": {outcome: counts[outcome] for outcome in DRAIN_OUTCOMES if counts[outcome]},
        "plan": [row.as_result() for row in plan.rows if row.is_to_do or row.refused],
        "hosts": plan.hosts_as_result(),
        "unknown_hosts": list(plan.unknown_hosts),
        "longest_write_gap_ms": max(gaps, default=None),
        "msg": headline(counts, request.hosts, repairs),
        "error": None,
        "remedy": None,
        "diff": {
            "before": {"masters": {master["name"]: master["old_master"] for master in masters}},
            "after": {"masters": {master["name"]: _after(master) for master in masters}},
        },
    }
    return {**result, **_failure(str(result["msg"]), failed)} if failed else result


def _after(master: Mapping[str, Any]) -> Any:
    return master["planned_master"] if master["outcome"] == Outcome.PLANNED else master["new_master"]


def headline(counts: Mapping[str, int], hosts: Sequence[str], repairs: int = 0) -> str:
    """Summarize the outcomes of a drain in one sentence.

    ``repairs`` is the number of planned masters that need only a repair, and no switchover.
    """
    words: dict[str, str] = {
        Outcome.SWITCHED: "moved",
        Outcome.PLANNED: "to be moved",
        Outcome.UNCHANGED: "already elsewhere",
        NOT_BEGUN: "not begun",
    }
    rest = Counter(counts) - Counter({str(Outcome.PLANNED): repairs})
    parts = [f"{rest[outcome]} {words.get(outcome, outcome)}" for outcome in DRAIN_OUTCOMES if rest[outcome]]
    if repairs:
        parts.append(f"{repairs} to be repaired without a switchover")
    return f"Masters on {', '.join(hosts)}: {', '.join(parts) or 'none'}."


def _failure(msg: str, failed: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    first = " ".join(f"{master['name']}: {master['msg']}" for master in failed[:3])
    more = f" The result key masters has these and {len(failed) - 3} more." if len(failed) > 3 else ""
    return {
        "failed": True,
        "msg": f"{msg} {first}{more}",
        "error": "masters_left",
        "remedy": "Follow the remedy of each master in the result, and run again: only what is left is moved.",
    }


def _master_result(row: Row, result: Mapping[str, Any] | None, check_mode: bool) -> dict[str, Any]:
    """Build one entry of the result key ``masters``. ``result`` is that of its switchover, or ``None`` if none ran."""
    planned = row.plan.new_master if row.plan and row.is_to_do else None
    foreseen = {"planned_master": str(planned) if planned else None, "server_versions": dict(row.server_versions)}
    if result is not None:
        # A run that is refused before it has a plan names no new master.
        stayed = result["outcome"] == Outcome.ABORTED or (
            result["outcome"] == Outcome.REFUSED and not result.get("plan")
        )
        return {
            "name": row.name,
            "msg": None,
            **{name: result[name] for name in COPIED_KEYS if name in result},
            "old_master": _text(result["old_master"]),
            "new_master": _text(result["old_master" if stayed else "new_master"]),
            **foreseen,
        }
    nothing: dict[str, Any] = {
        **dict.fromkeys(COPIED_KEYS),
        "changed": False,
        "repaired": [],
        "notes": [],
        "clients": [],
    }
    old_master = str(row.plan.old_master) if row.plan else None
    named = {"name": row.name, "old_master": old_master, "new_master": old_master, **foreseen}
    return {**nothing, **named, **_without_a_move(row, row.plan, check_mode)}


def _without_a_move(row: Row, plan: Plan | None, check_mode: bool) -> dict[str, Any]:
    """Return the outcome and related result fields for a master whose switchover was not run."""
    if row.refused is not None or plan is None:
        refused = row.refused
        if refused is None:
            raise ValueError("neither planned nor refused")
        return {
            "outcome": str(Outcome.REFUSED),
            "phase": refused.phase or "check",
            "error": refused.code,
            "msg": refused.sentence,
            "remedy": refused.remedy,
        }
    planned = {"phase": "plan", "strategy": text_or_none(plan.strategy), "promotion": text_or_none(plan.promotion)}
    notes = [*plan.notes, *plan.pause_notes]
    if row.unsaved and check_mode:
        # It is not ``planned``: callers take that for a master that is still on these hosts.
        return {
            **planned,
            "outcome": str(Outcome.UNCHANGED),
            "changed": True,
            "notes": [*notes, would_save(row.unsaved)],
        }
    if not row.is_to_do:
        return {**planned, "outcome": str(Outcome.UNCHANGED), "notes": notes}
    if check_mode:
        return {
            **planned,
            "outcome": str(Outcome.PLANNED),
            "changed": True,
            "notes": notes,
            "clients": [group.as_result() for group in plan.clients],
        }
    return {
        **planned,
        "outcome": NOT_BEGUN,
        "error": "not_begun",
        "msg": "Not started: the run was cancelled, or stop_on_failure ended it after a failed or refused switchover.",
        "remedy": "Run again when the cause is fixed.",
    }


def _text(address: Mapping[str, Any] | None) -> str | None:
    return str(Address(address["host"], address["port"])) if address else None
