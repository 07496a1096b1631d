# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The sentence of each module says what its result says, and `brief` hides nothing that is wrong."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible import answers
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.result import nothing_done

ONE, TWO = {"host": "::1", "port": 1}, {"host": "b", "port": 2}
MOVED = {**nothing_done(), "outcome": "switched", "old_master": ONE, "new_master": TWO, "lossless": True}
LOSSY = {**MOVED, "lossless": False, "lossless_reason": "no fence"}
STAYS = {**MOVED, "outcome": "unchanged", "new_master": ONE, "lossless": None}
PLANNED = {**MOVED, "outcome": "planned"}
MOVE = {"action": "move", "strategy": "fenced", "expected_write_stop_ms": 50}
FINE, WARNED, BAD = ({"name": it[0], "status": it, "detail": f"a:1 is {it}"} for it in ("ok", "warning", "critical"))
WORKING = {"name": "working", "detail": "", "remedy": ""}
LONG, SHORT = {"master_name": "m", "brief": False}, {"master_name": "m", "brief": True}


@pytest.mark.parametrize(
    ("answer", "result", "sentence"),
    [
        (
            answers.OF_FAILOVER,
            {**MOVED, "write_gap_ms": 4.5},
            "m was moved from [::1]:1 to b:2; writes paused for 4.5 ms; no write was lost.",
        ),
        (answers.OF_FAILOVER, LOSSY, "m was moved from [::1]:1 to b:2; writes may be lost: no fence."),
        (answers.OF_FAILOVER, STAYS, "m stays on [::1]:1."),
        (
            answers.OF_FAILOVER,
            {**STAYS, "repaired": ["x"]},
            "m stays on [::1]:1; only repairs were made.",
        ),
        (
            answers.OF_FAILOVER,
            {**STAYS, "repaired": ["b:2: its role was saved with CONFIG REWRITE"]},
            "m stays on [::1]:1; the roles were saved with CONFIG REWRITE.",
        ),
        (
            answers.OF_FAILOVER,
            {**PLANNED, "plan": MOVE},
            "m would be moved from [::1]:1 to b:2, with the strategy fenced; writes would pause for about 50 ms.",
        ),
        (
            answers.OF_FAILOVER,
            {**PLANNED, "plan": {"action": "join", "notes": ["L leads"]}},
            "A run for m would wait for the failover in progress: L leads.",
        ),
        (answers.OF_FAILOVER, {**MOVED, "failed": True, "msg": "As it was"}, "As it was"),
        (
            answers.OF_HEALTH,
            {"healthy": True, "state": WORKING, "checks": [FINE, FINE]},
            "m is healthy; 1 check passed.",
        ),
        (
            answers.OF_HEALTH,
            {"healthy": True, "state": {"detail": "The master refuses writes"}, "checks": [FINE]},
            "The master refuses writes. m has no critical finding; 1 check passed.",
        ),
        (
            answers.OF_HEALTH,
            {"healthy": False, "state": {"detail": "Two nodes are masters"}, "checks": [FINE, WARNED, BAD]},
            "Two nodes are masters. m is not healthy; critical: c; warning: w.",
        ),
        (
            answers.OF_TOPOLOGY,
            {"masters": {"a": {"master": None}, **{it: {"master": "h:1"} for it in "bcd"}}},
            "4 masters: a (the Sentinels gave no address, or different ones), b on h:1, c on h:1 and 1 more.",
        ),
        (answers.OF_MARKER, {"master": TWO, "arrived": False}, "A key would be written on b:2."),
        (
            answers.OF_MARKER,
            {"master": TWO, "arrived": True, "replicas": [{}]},
            "A key that was written on b:2 has arrived on 1 replica.",
        ),
        (
            answers.OF_REPLICAS,
            {"settled": False, "unsettled": [{"name": "r", "detail": "r loads"}]},
            "m has not settled: r loads.",
        ),
        (
            answers.OF_REPLICAS,
            {"settled": False, "unsettled": [{"name": "master_settled", "detail": "Dead"}]},
            "Dead. m has not settled.",
        ),
        (
            answers.OF_SERVERS,
            {"settled": False, "missing": [{"master_name": "m", "server": None, "detail": "Dead"}]},
            "Dead. Not every server is back.",
        ),
        (
            answers.OF_SERVERS,
            {
                "settled": False,
                "missing": [{"master_name": it, "server": "a:1", "detail": "is loading"} for it in "mn"],
            },
            "Not every server is back: a:1 is loading.",
        ),
        (
            answers.OF_HEALTH,
            {"healthy": False, "state": WORKING, "checks": [FINE, WARNED, BAD]},
            "m is not healthy; critical: c; warning: w. Worst finding: a:1 is critical.",
        ),
        (
            answers.OF_WATCH,
            {**MOVED, "write_gap_ms": 7},
            "Sentinel has moved m from [::1]:1 to b:2; writes paused for 7 ms.",
        ),
        (answers.OF_WATCH, {**MOVED, "new_master": None}, "A run would wait for m to fail over from [::1]:1."),
    ],
)
def test_full_result_keeps_all_keys_and_gains_summary_message(
    answer: answers.Answer, result: dict[str, Any], sentence: str
) -> None:
    assert answer.of(result, LONG) == {**result, "msg": sentence}


def test_brief_failover_result_keeps_data_loss_and_error_fields() -> None:
    short = answers.OF_FAILOVER.of({**LOSSY, "failed": True, "error": "e", "msg": "m", "remedy": "r"}, SHORT)
    assert {"lossless_reason", "failed", "error", "phase", "remedy", "notes", "way_back"} <= set(short)
    assert not {"timeline", "plan"} & set(short)


def test_brief_drain_result_omits_unchanged_masters_without_problems() -> None:
    rows = {"moved": MOVED, "elsewhere": STAYS, "doubtful": {**STAYS, "lossless": False}}
    whole = {"msg": "m", "plan": [], "masters": [{**row, "name": name} for name, row in rows.items()]}
    short = answers.OF_DRAIN.of(whole, SHORT)
    assert ([it["name"] for it in short["masters"]], "plan" in short) == (["moved", "doubtful"], False)


def test_brief_health_result_keeps_only_warning_and_critical_checks() -> None:
    short = answers.OF_HEALTH.of(
        {"healthy": False, "state": WORKING, "checks": [FINE, WARNED, BAD], "snapshot": {}}, SHORT
    )
    assert (short["checks"], "snapshot" in short) == ([WARNED, BAD], False)
    assert answers.OF_HEALTH.of({"msg": "m", "error": "e", "phase": "check"}, SHORT)["error"] == "e"


def test_a_brief_topology_keeps_roles_and_errors() -> None:
    node, sentinel = {"address": "a:1", "role": None, "error": "refused"}, {"address": "s:1", "master": "a:1"}
    whole = {"master": "a:1", "nodes": [{**node, "uptime_s": 1}], "sentinels": [{**sentinel, "replicas": []}]}
    short = answers.OF_TOPOLOGY.of({"masters": {"m": whole}}, SHORT)
    assert short["masters"] == {"m": {"master": "a:1", "nodes": [node], "sentinels": [sentinel]}}
    assert answers.OF_TOPOLOGY.of({"failed": True, "msg": "No."}, SHORT) == {"failed": True, "msg": "No."}


def test_brief_result_by_default_drops_only_progress_and_timeline() -> None:
    kept = {"msg": "Done.", "notes": ["a"], "forgotten": []}
    assert answers.Answer().of({**kept, "progress": ["b"], "timeline": []}, SHORT) == kept
