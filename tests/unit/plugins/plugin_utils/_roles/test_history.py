# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The history of moves: its records, its file, and the table."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.redis_ha.sentinel.plugins.filter.main import history_lines
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import (
    Author,
    read_history,
    record,
    table,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history_file import append

MOVE = {
    "ended_at": "2026-10-05T03:12:45Z",
    "master_name": "orders",
    "outcome": "switched",
    "old_master": "192.0.2.21:6379",
    "new_master": "192.0.2.22:6379",
    "write_gap_ms": 11.5,
    "lossless": True,
    "by": "ann",
}


def test_history_table_lists_newest_first_with_dash_for_missing_values() -> None:
    refused = {"ended_at": "2026-10-06T03:12:45Z", "master_name": "carts", "outcome": "refused", "lossless": None}
    lost = {**MOVE, "lossless": False}
    lines = table("\n".join(json.dumps(move) for move in (MOVE, lost, refused)) + "\n\n")
    assert [line.split() for line in lines[1:]] == [
        ["2026-10-06T03:12:45Z", "carts", "refused", "-", "-", "-", "-", "-"],
        [
            *[
                "2026-10-05T03:12:45Z",
                "orders",
                "switched",
                "192.0.2.21:6379",
                "192.0.2.22:6379",
                "11.5",
                "ms",
                "NO",
                "PROOF",
                "ann",
            ]
        ],
        [
            *[
                "2026-10-05T03:12:45Z",
                "orders",
                "switched",
                "192.0.2.21:6379",
                "192.0.2.22:6379",
                "11.5",
                "ms",
                "yes",
                "ann",
            ]
        ],
    ]
    assert [line.split()[1] for line in table(json.dumps(MOVE) + "\n" + json.dumps(refused), "orders")[1:]] == [
        "orders"
    ]


def test_history_of_one_master_shows_its_maintenances_and_the_runs_that_have_not_learnt_their_masters() -> None:
    run = {"master_name": None, "role": "rolling"}
    lines = [
        MOVE,
        {**run, "outcome": "done", "master_names": ["carts", "orders"], "hosts": ["a", "b"]},
        {**run, "outcome": "done", "master_names": ["carts"]},
        {**run, "outcome": "refused", "master_names": [], "stage": "plan"},
        {**run, "outcome": "stopped", "stopped_at": ["b"], "stage": "wait"},
    ]
    header, *rows = (re.split("  +", it) for it in table("\n".join(map(json.dumps, lines)), "orders"))
    assert header[-3:] == ["ROLE", "HOSTS DONE", "STOPPED AT"]
    assert [(*row[1:3], *row[-2:]) for row in rows] == [
        ("-", "stopped", "-", "b: wait"),
        ("-", "refused", "-", "plan"),
        ("carts, orders", "done", "a, b", "-"),
        ("orders", "switched", "-", "-"),
    ]


def test_history_names_the_error_of_a_refusal() -> None:
    refused = {**MOVE, "outcome": "refused", "error": "takeover_users"}
    assert [it.split()[-1] for it in table(f"{json.dumps(MOVE)}\n{json.dumps(refused)}")] == [
        "ERROR",
        "takeover_users",
        "-",
    ]


def test_empty_history_says_no_switchover_was_recorded() -> None:
    assert table("") == ["No switchover was recorded."]
    assert table(json.dumps(MOVE), "carts") == ["No switchover was recorded."]


LINE = json.dumps(MOVE)


@pytest.mark.parametrize("line", ["{", "[]", "7", '{"other": 1}', "\0\0\0", "[" * 100_000], ids=lambda line: line[:12])
def test_invalid_history_line_gets_warning_and_valid_lines_are_shown(line: str) -> None:
    *shown, warning = table(f"{LINE}\n{line}\n{LINE}\n")
    assert shown == table(f"{LINE}\n{LINE}")
    assert warning == "Warning: line 2 is truncated, or not a record of a switchover. The table may lack a switchover."


def test_record_appended_directly_after_truncated_record_is_recovered() -> None:
    torn = json.dumps({**MOVE, "report_files": {"html": "a"}, "by": "bob"})
    for length in range(1, len(torn)):
        found = read_history(torn[:length] + LINE)
        assert (found.moves, len(found.damage)) == ([MOVE], 1), length


def test_excess_warnings_about_corrupt_lines_are_summarized_as_count() -> None:
    assert table(LINE + "\nx" * 25)[-1].startswith("Warning: 15 more lines cannot be read")


def test_file_without_any_history_record_is_refused(tmp_path: Path) -> None:
    (tmp_path / "other").write_text("root:x:0:0\n")
    with pytest.raises(AnsibleFilterError, match="no line is the record of a switchover"):
        history_lines(str(tmp_path / "other"))


@pytest.mark.parametrize(
    "text", [f"\ufeff{LINE}\r\n", f"\r  {LINE}\t\r\r", json.dumps({**MOVE, "format": "1"})], ids=range(3)
)
def test_history_that_an_editor_has_saved_reads_the_same(text: str, tmp_path: Path) -> None:
    (tmp_path / "moves").write_bytes(text.encode())
    assert history_lines(str(tmp_path / "moves"), "orders") == table(LINE)


@pytest.mark.parametrize(("written", "shown"), [("false", "false"), ("perhaps", "perhaps"), ("", "-")])
def test_text_in_lossless_field_is_not_shown_as_yes(written: str, shown: str) -> None:
    assert table(json.dumps({**MOVE, "lossless": written}))[1].split()[7:-1] == [shown]


def test_control_characters_in_master_name_are_escaped() -> None:
    assert "  a\\x1b[2J\\nb  " in table(json.dumps({**MOVE, "master_name": "a\x1b[2J\nb"}))[1]


@pytest.mark.parametrize(("before", "warnings"), [(None, 0), ("", 0), (f"{LINE}\n", 0), (LINE, 0), (LINE[:40], 1)])
def test_appended_history_record_always_starts_on_new_line(before: str | None, warnings: int, tmp_path: Path) -> None:
    path = tmp_path / "moves.jsonl"
    if before is not None:
        path.write_text(before)
    result = {"outcome": "refused", "old_master": {"host": "::1", "port": 6379}, "ended_at": None}
    run = {"now": "2026-10-06T03:12:45Z"}
    append(str(path), [record(read_move(result, "carts"), Author("failover", by="ann"), {}, run["now"])])
    text = path.read_text()
    assert all(text.splitlines())
    assert len(read_history(text).damage) == warnings
    wanted = {"format": 1, "master_name": "carts", "old_master": "[::1]:6379", "ended_at": run["now"], "job": None}
    assert json.loads(text.splitlines()[-1]).items() >= wanted.items()


@pytest.mark.parametrize(
    ("name", "cause"),
    [
        ("", "no file is named"),
        ("missing", "there is no file .*missing"),
        (".", "Is a directory"),
        ("wide", "no line is the record"),
    ],
)
def test_a_file_that_cannot_be_read_is_refused_with_the_cause(
    name: str, cause: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("wide").write_text(LINE, encoding="utf-16")
    with pytest.raises(AnsibleFilterError, match=cause):
        history_lines(name)


def test_invalid_utf8_line_does_not_hide_other_history_records(tmp_path: Path) -> None:
    (tmp_path / "moves").write_bytes(b"\xc3\n" + LINE.encode())
    assert history_lines(str(tmp_path / "moves"))[:2] == table(LINE)
