# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the terminal shows of a run while it goes on."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.steps import FENCE, STEPS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.progress import (
    MAX_SILENCE_S,
    GrowingFile,
    LineFormatter,
    MoveFormatter,
    ProgressPrinter,
)
from unit.builders import L0, OM, R
from unit.runs import run
from unit.world import World


def said(at_ms: float, kind: str, step: str = "fence", subject: str = "", detail: str = "") -> dict[str, Any]:
    return TimelineEntry(at_ms, "program", kind, step, subject, detail).as_result()


# ---- words -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("kind", EntryKind)
def test_timeline_entries_are_printed_except_redundant_kinds(kind):
    covered = kind in ("priority_restored", "disconnected", "announced", "following")
    assert (MoveFormatter().line(said(1.0, kind)) is None) is covered


@pytest.mark.parametrize("step", STEPS, ids=lambda step: step.name)
def test_step_line_shows_elapsed_time_step_name_and_purpose(step: Any) -> None:
    line = MoveFormatter().line(said(1234.5, EntryKind.STEP_BEGINS, step.name))
    assert line is not None
    assert line.split(maxsplit=3) == ["1.234", "s", step.name, step.purpose]


def test_milestone_lines_show_time_since_writes_were_stopped() -> None:
    formatter = MoveFormatter()
    up = formatter.line(said(400.0, EntryKind.FENCE_RAISED, "fence", str(OM), f"{OM} acknowledges no more writes"))
    down = formatter.line(said(404.2, EntryKind.DEMOTED, "demote", str(OM), f"{OM} is a replica of {R}"))
    agreed = formatter.line(said(412.5, EntryKind.AGREED, "announce", str(R), f"every Sentinel reports {R}"))
    assert up == f"    0.400 s  fence       {OM} acknowledges no more writes"
    assert down == f"    0.404 s  demote      {OM} is a replica of {R}, 4.2 ms after writes were stopped"
    assert agreed is not None
    assert agreed.endswith(f"every Sentinel reports {R}, 12.5 ms after writes were stopped")


def test_line_omits_write_pause_time_if_writes_were_never_stopped() -> None:
    line = MoveFormatter().line(said(412.5, EntryKind.AGREED, "agree", str(R), f"every Sentinel reports {R}"))
    assert line is not None
    assert line.endswith(f"every Sentinel reports {R}")


def test_waiting_line_shows_reason_for_wait() -> None:
    line = MoveFormatter().line(
        said(4000, EntryKind.WAITING, "settle", "", f"{OM}: its link to the new master is down")
    )
    assert line == f"    4.000 s  settle      still waiting: {OM}: its link to the new master is down"


def test_entry_without_detail_is_printed_with_default_text() -> None:
    line = MoveFormatter().line(said(4000, EntryKind.SETTLED, "settle", str(R)))
    assert line == f"    4.000 s  settle      every required replica follows {R}"


def test_sentinel_events_and_per_sentinel_announcements_are_not_printed() -> None:
    formatter = MoveFormatter()
    assert formatter.line(TimelineEntry(1.0, f"sentinel {L0}", "+tilt", "fence", "", "").as_result()) is None
    assert formatter.line(said(1.0, EntryKind.ANNOUNCED, "announce", str(L0), "it reports it")) is None


def test_progress_line_contains_no_control_characters_from_server_replies() -> None:
    line = MoveFormatter().line(said(1.0, EntryKind.WAITING, "settle", "", "ERR \x1b[2J\r\nlocalhost | CHANGED"))
    assert line is not None
    assert line.isprintable()


def test_switchover_progress_shows_all_steps_in_order() -> None:
    result = run(World(3))
    formatter = MoveFormatter()
    lines = [line for entry in result["timeline"] if (line := formatter.line(entry))]
    begun = [entry["step"] for entry in result["timeline"] if entry["kind"] == EntryKind.STEP_BEGINS]
    result_keys = [line.split()[2] for line in lines]
    assert list(dict.fromkeys(result_keys)) == list(dict.fromkeys(begun))
    assert not any("subject" in line for line in lines)
    assert sum(f"every Sentinel reports {R}" in line for line in lines) == 1
    assert not any(line.count("every Sentinel reports") > 1 for line in lines)
    assert len(lines) <= 2 * len(begun)


# ---- a file that grows -----------------------------------------------------------------------------------------------


def test_progress_reader_returns_only_complete_lines(tmp_path: Path) -> None:
    path = tmp_path / "entries"
    path.touch()
    growing = GrowingFile(path)
    whole = [json.dumps(said(at_ms, EntryKind.WAITING, detail="Ünïcode")) + "\n" for at_ms in (1.0, 2.0)]
    assert growing.new_entries() == []
    with path.open("a") as file:
        for part, expected in (
            (whole[0] + whole[1][:20], [1.0]),
            ("", []),
            (whole[1][20:], [2.0]),
            (whole[0] + whole[1], [1.0, 2.0]),
        ):
            file.write(part)
            file.flush()
            assert [entry["at_ms"] for entry in growing.new_entries()] == expected


def test_remaining_progress_entries_are_printed_when_run_ends(tmp_path: Path) -> None:
    path = tmp_path / "entries"
    path.touch()
    lines: list[str] = []
    with ProgressPrinter(lines.append, "localhost", path, MoveFormatter()):
        path.write_text(json.dumps(said(1.0, EntryKind.STEP_BEGINS, FENCE.name)) + "\n")
    assert [line.split()[2] for line in lines] == [FENCE.name]


def test_still_running_is_printed_when_no_new_progress_arrives(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    now_s = 100.0
    monkeypatch.setattr(time, "monotonic", lambda: now_s)
    path = tmp_path / "entries"
    path.write_text(json.dumps(said(500.0, EntryKind.STEP_BEGINS, FENCE.name)) + "\n")
    lines: list[str] = []
    telling = ProgressPrinter(lines.append, "localhost", path, MoveFormatter())
    shown = []
    for _look in range(40):
        telling.poll()
        shown.append(len(lines))
        now_s += 0.25
    assert lines[1] == "      3.0 s  fence       still running"
    assert (len(lines) - 1) == int(39 * 0.25 / MAX_SILENCE_S)


@pytest.mark.parametrize(("step", "times_s"), [("follow", [2.5, 5, 7.5, 10, 20, 40, 80]), ("wait", [])])
def test_still_running_is_printed_at_growing_intervals_except_in_wait_step(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, step: str, times_s: list[float]
) -> None:
    now_s = 100.0
    monkeypatch.setattr(time, "monotonic", lambda: now_s)
    path = tmp_path / "entries"
    path.write_text(json.dumps({"at_ms": 0, "step": step, "text": "why"}) + "\n")
    lines: list[str] = []
    telling = ProgressPrinter(lines.append, "localhost", path, LineFormatter())
    for _look in range(480):
        telling.poll()
        now_s += 0.25
    assert [float(line.split()[0]) for line in lines[1:]] == times_s


def test_heartbeat_before_first_progress_entry_names_executing_host(monkeypatch: pytest.MonkeyPatch) -> None:
    now_s = 100.0
    monkeypatch.setattr(time, "monotonic", lambda: now_s)
    lines: list[str] = []
    telling = ProgressPrinter(lines.append, "sentinel1", None, MoveFormatter())
    now_s += MAX_SILENCE_S
    telling.poll()
    assert lines == ["      2.5 s  running on sentinel1"]


@pytest.mark.parametrize("content", ["no json\n", "[]\n", "{}\n", None])
def test_unreadable_progress_file_is_reported_once_without_failing(tmp_path: Path, content: str | None) -> None:
    path = tmp_path / "entries"
    if content is not None:
        path.write_text(content)
    lines: list[str] = []
    with ProgressPrinter(lines.append, "localhost", path, MoveFormatter()) as telling:
        telling.poll()
    assert len(lines) == 1
    assert lines[0].startswith("Live progress cannot be shown: ")
