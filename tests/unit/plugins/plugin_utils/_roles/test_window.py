# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict of a run that may move many masters says no more than is known, and its report shows it."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.main import fleet_report
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.moves import moves_report, visits
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import Author, record, table
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history_file import append
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import (
    failure_of,
    history_of,
    hook_cause,
    judge,
    read_window,
)


def move(name, old="a:1", new="b:1", outcome="switched", **more):
    moved = {"lossless": True, "write_gap_ms": 9.5, "changed": True} if outcome == "switched" else {}
    return {"name": name, "outcome": outcome, "old_master": old, "new_master": new, **moved, **more}


def of(*moves, check_mode=False, **said):
    return judge(read_window({"role": "move_back", "results": [{"masters": list(moves)}], **said}, "", check_mode))


PAUSE = "The longest write pause was 9.5 ms."


@pytest.mark.parametrize(
    ("moves", "seen", "outcome", "headline"),
    [
        ([move("x"), move("y", outcome="unchanged")], {}, "done", f"1 move. No acknowledged write was lost. {PAUSE}"),
        ([move("x"), move("y", lossless=False)], {}, "done", f"Acknowledged writes may be lost: y. 2 moves. {PAUSE}"),
        (
            [move("x"), move("y", outcome="unknown")],
            {"failure": "y"},
            "stopped",
            f"1 move, 1 unknown. No acknowledged write was lost in the switchovers that reported success. {PAUSE}",
        ),
        ([move("x", outcome="planned", changed=True)], {"check_mode": True}, "planned", "1 move planned."),
        ([move("x", outcome="planned", changed=True)], {"failure": "No"}, "refused", "No. Masters: 1 not begun."),
        (
            [move("x", outcome="planned")],
            {"failure": "The run differs from the approved plan: so.", "planned_loss": "The plan may lose writes."},
            "refused",
            "The run differs from the approved plan: so. Masters: 1 not begun.",
        ),
        (
            [move("x", outcome="refused", error="plan_changed")],
            {"failure": "x: it would be another node"},
            "refused",
            "x: it would be another node. Masters: 1 refused.",
        ),
        ([], {"failure": "killed", "results": [{"rc": -9}]}, "stopped", "No switchover was recorded."),
        ([], {}, "unchanged", "No master was moved."),
        (
            [],
            {"postscript": "y stays."},
            "unchanged",
            "No master was moved. y stays.",
        ),
        (
            [],
            {"state": {"hosts": ["a", "b"], "done": ["a"]}, "failure": "b has no replica:\nFAILED fit_replicas"},
            "refused",
            "1 of 2 hosts are done. b has no replica.",
        ),
    ],
)
def test_run_outcome_and_headline_summarize_all_switchover_results(moves, seen, outcome, headline):
    found = of(*moves, **seen)
    assert (found.outcome, found.headline) == (outcome, headline)
    assert history_of(found, has_one_master=False)
    pages = moves_report(found)
    assert pages["headline"] == headline
    assert headline in pages["html"]
    assert ("Writes may be lost" in pages["html"]) is headline.startswith("Acknowledged")


@pytest.mark.parametrize(
    ("other", "cost"),
    [
        (move("y", outcome="aborted", write_gap_ms=1200.5), "lost. The longest write pause was 1200.5 ms."),
        (move("y", outcome="incomplete"), f"lost in the switchovers that reported success. {PAUSE}"),
        (move("y", outcome="incomplete", lossless=True), f"lost. {PAUSE}"),
    ],
)
def test_fleet_and_single_run_headlines_agree_on_data_loss_and_write_pause(other, cost):
    fleet = fleet_report([{"deployment": "shop", "masters": [move("x"), other]}])
    for headline in (fleet["headline"], of(move("x"), other).headline):
        assert headline.endswith(f"No acknowledged write was {cost}")


def test_the_failure_of_a_loop_is_that_of_its_items():
    assert (
        failure_of({"msg": "One or more items failed", "results": [{"msg": "ok"}, {"failed": True, "msg": "x"}]}) == "x"
    )
    assert failure_of({"msg": "y", "results": ["Installed: redis"]}) == "y", "dnf returns texts there"
    assert (failure_of({"msg": "y"}), failure_of({})) == ("y", "")


def test_maintenance_report_timeline_shows_every_host_and_escapes_markup():
    spans = [
        {"hosts": ["<b>a"], "outcome": "done", "began_at": "2026-01-01T00:00:00Z", "ended_at": "2026-01-01T00:01:00Z"},
        {"hosts": ["b"], "outcome": "stopped", "began_at": "2026-01-01T00:01:00Z", "ended_at": "2026-01-01T00:04:00Z"},
    ]
    found = of(
        move("<i>", outcome="refused", msg="No. Do it.", remedy="Do it."),
        state={"hosts": ["<b>a", "b", "c"], "visits": spans},
        failure="<u>",
    )
    assert [(it.status, it.from_percent, it.percent) for it in visits(found.visits)] == [
        ("ok", 0, 25),
        ("warning", 25, 75),
        ("other", 0, 0),
    ]
    page = moves_report(found)["html"]
    assert not [tag for tag in ("<b>a", "<i>", "<u>") if tag in page]
    assert page.count("Do it.") == 1


def test_appending_to_truncated_history_keeps_all_complete_records(tmp_path):
    path = tmp_path / "moves.jsonl"
    first, torn, further = (
        record(read_move(move(name)), Author("drain", "shop"), {}, "now") for name in ("one", "two", "three")
    )
    append(str(path), [first, torn])
    whole = path.read_bytes()
    for length in range(whole.index(b"\n") + 1, len(whole) + 1):
        path.write_bytes(whole[:length])
        append(str(path), [further])
        header, *rows = table(path.read_text())
        names = [row.split()[1] for row in rows if not row.startswith("Warning")]
        assert names == ["three", *(["two"] if length >= len(whole) - 1 else []), "one"]
        assert header.split()[-2:] == ["ROLE", "DEPLOYMENT"]


def test_hook_failure_reports_failed_item_message_unless_no_log_is_set():
    loop = {"msg": "One or more items failed", "results": [{"msg": "ok"}, {"failed": True, "msg": "hunter2"}]}
    assert hook_cause(loop, False)["msg"] == "hunter2"
    assert hook_cause(loop, True, "ansible.builtin.uri") == {"msg": "a task with no_log has failed"}
    own = {"msg": "it lags", "error": "precheck_failed"}
    assert hook_cause(own, True, "redis_ha.sentinel.say") == own
