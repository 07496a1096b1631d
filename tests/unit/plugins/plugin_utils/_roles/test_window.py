# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict of a run that may move many masters says no more than is known, and its report shows it."""

from __future__ import annotations

import json
import shlex

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.moves import moves_report, visits
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import record, table
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history_file import append
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import end, failure_of, verdict


def move(name, old="a:1", new="b:1", outcome="switched", **more):
    moved = {"lossless": True, "write_gap_ms": 9.5, "changed": True} if outcome == "switched" else {}
    return {"name": name, "outcome": outcome, "old_master": old, "new_master": new, **moved, **more}


def of(*moves, **seen):
    return verdict({"role": "move_back", "results": [{"masters": list(moves)}], **seen})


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
            f"1 move, 1 unknown. No acknowledged write was lost where the master was switched. {PAUSE}",
        ),
        ([move("x", outcome="planned", changed=True)], {"check_mode": True}, "planned", "1 move planned."),
        ([move("x", outcome="planned", changed=True)], {"failure": "no"}, "refused", "1 not begun."),
        ([], {"failure": "killed", "is_open_ended": True}, "stopped", "No move is known."),
        ([], {}, "unchanged", "No master was moved."),
        (
            [],
            {"asked_for": ["x"], "all_masters": {"masters": [move(it, outcome="planned") for it in "xy"]}},
            "unchanged",
            "No master was moved. These masters were not asked for, and stay on the hosts: y.",
        ),
        (
            [],
            {"hosts": ["a", "b"], "done": ["a"], "failure": "b"},
            "refused",
            "1 of 2 hosts are done. No move is known.",
        ),
    ],
)
def test_the_verdict(moves, seen, outcome, headline):
    found = of(*moves, **seen)
    assert (found["outcome"], found["headline"]) == (outcome, headline)
    assert found["history"]
    pages = moves_report(found)
    assert pages["headline"] == headline
    assert headline in pages["html"]
    assert ("Writes may be lost" in pages["html"]) is headline.startswith("Acknowledged")


def test_the_way_back_leads_to_where_each_master_was_first():
    moves = (move("x"), move("x", "b:1", "c:1"), move("y"), move("y", "b:1", "a:1"), move("z", outcome="refused"))
    assert of(*moves, sentinels="s, t:1", waivers=["clocks"], rewrite_config=False)["way_back"] == (
        "ansible-playbook redis_ha.sentinel.move_back -e sentinels=s:26379,t:1 -e waivers=clocks -e rewrite_config=false -e move_back_targets=x=a:1"
    )
    assert json.loads(shlex.split(of(move("it's {{x}}"))["way_back"])[-1]) == {
        "move_back_targets": {"it's {{x}}": "a:1"}
    }
    assert of(move("x", "********:1"))["way_back"] == ""


def test_what_could_not_be_written_is_said_after_the_verdict():
    done = of(move("x", notes=["n"]), move("y", notes=["n"]))
    unasked = end(done, {}, {"msg": "read-only"}, {}, "./reports")
    assert unasked["failure"] == ""
    assert unasked["lines"][2:5] == [
        done["headline"],
        "note      x, y: n",
        "note      The report could not be written: read-only",
    ]
    asked = end(done, {}, {"msg": "read-only"}, {"unwritten": "No line."}, "/reports")
    assert asked["failure"].splitlines() == [done["headline"], "The report could not be written: read-only", "No line."]


def test_the_failure_of_a_loop_is_that_of_its_items():
    assert (
        failure_of({"msg": "One or more items failed", "results": [{"msg": "ok"}, {"failed": True, "msg": "x"}]}) == "x"
    )
    assert (failure_of({"msg": "y"}), failure_of({})) == ("y", "")


def test_the_timeline_has_each_host_and_hostile_text_stays_text():
    spans = [
        {"hosts": ["<b>a"], "outcome": "done", "began_at": "2026-01-01T00:00:00Z", "ended_at": "2026-01-01T00:01:00Z"},
        {"hosts": ["b"], "outcome": "stopped", "began_at": "2026-01-01T00:01:00Z", "ended_at": "2026-01-01T00:04:00Z"},
    ]
    found = of(
        move("<i>", outcome="refused", msg="No. Do it.", remedy="Do it."),
        hosts=["<b>a", "b", "c"],
        visits=spans,
        failure="<u>",
    )
    assert [(it.status, it.from_percent, it.percent) for it in visits(found["visits"])] == [
        ("ok", 0, 25),
        ("warning", 25, 75),
        ("other", 0, 0),
    ]
    page = moves_report(found)["html"]
    assert not [tag for tag in ("<b>a", "<i>", "<u>") if tag in page]
    assert page.count("Do it.") == 1


def test_a_history_that_is_cut_at_any_byte_of_its_last_record_shows_every_whole_one_after_a_further_run(tmp_path):
    path = tmp_path / "moves.jsonl"
    first, torn, further = (
        record(move(name), name, {"role": "drain", "deployment": "shop"}) for name in ("one", "two", "three")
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
