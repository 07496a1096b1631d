# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which masters the role recover looks at and recovers, and what it says of them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .._common.results import Result
from .window import failure_of

_ANSIBLES_OWN = ("item", "ansible_loop_var", "invocation", "diff")


def course(seen: Result) -> dict[str, Any]:
    """What the role does next.

    Args:
        seen: The role's ``options``; the ``status`` of all masters, unless one is named; the results of the loops ``plans`` and ``runs``;
            the ``failure`` of a task.
    """
    options, masters = seen["options"], (seen.get("status") or {}).get("masters") or {}
    # The module looks closer. A warning is enough for that, because replicas that an interrupted run has left behind cause no more.
    names = (
        [options["master_name"]] if options["master_name"] else [it for it in masters if masters[it]["status"] != "ok"]
    )
    plans = _by_name(seen.get("plans"))
    rows = list({**plans, **_by_name(seen.get("runs"))}.values())
    failures = [f"{row['name']}: {row.get('msg')}" for row in rows if row.get("error") or "outcome" not in row]
    is_ambiguous = options["target"] and not options["master_name"] and len(masters) != 1
    return {
        "refusal": "target needs master_name, because the Sentinels monitor several masters." if is_ambiguous else "",
        "names": list(masters) if options["target"] and masters else names,
        "lines": [str(row.get("msg")) for row in plans.values()] or ["No master needs a recovery."],
        "planned": [row for row in plans.values() if row.get("outcome") == "planned"],
        "result": {row["name"]: row for row in rows},
        "window": {
            "results": [{**row, "notes": _notes(row)} for row in rows],
            "failure": " ".join(failures) or failure_of(seen.get("failure")),
            "steps": [f"{row['name']}: {line}" for row in rows for line in row.get("progress") or ()],
            "is_one_way": True,
        },
    }


def _by_name(loop: Result | None) -> dict[str, dict[str, Any]]:
    results = (it for it in (loop or {}).get("results") or () if not it.get("skipped"))
    return {
        it["item"]: {"name": it["item"], **{key: value for key, value in it.items() if key not in _ANSIBLES_OWN}}
        for it in results
    }


def _notes(row: Result) -> list[str]:
    silent = row.get("silent") or ()
    return [*(row.get("notes") or ()), *(f"{it['address']} does not answer. {it['advice']}" for it in silent)]
