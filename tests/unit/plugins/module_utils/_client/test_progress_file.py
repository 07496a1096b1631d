# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run tells what it does while it does it: the entries that it writes to a file, and what it says of a long wait."""

from __future__ import annotations

import itertools
import json
import os
import stat
import time
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.progress_file import EntriesFile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline, TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import REPORT_EVERY_S, Run, Wait
from unit.builders import NAME, OM
from unit.fake_connection import FakeClock, FakePool
from unit.runs import run
from unit.world import World

FENCED = TimelineEntry(12.5, "program", EntryKind.FENCE_RAISED, "fence", str(OM), "it is up")


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "entries"
    path.touch(mode=0o600)
    return path


def test_each_entry_is_a_line_of_json(file: Path) -> None:
    begun = TimelineEntry(12.0, "program", EntryKind.STEP_BEGINS, "fence", "", "")
    with EntriesFile(str(file)) as entries:
        entries.put(begun)
        entries.put(FENCED)
    assert [json.loads(line) for line in file.read_text().splitlines()] == [begun.as_result(), FENCED.as_result()]
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert not entries.failure


def test_an_entry_can_be_read_before_the_run_ends(file: Path) -> None:
    with EntriesFile(str(file)) as entries:
        entries.put(FENCED)
        while not file.read_text().endswith("\n"):
            time.sleep(0.01)
        assert json.loads(file.read_text()) == FENCED.as_result()


def test_missing_progress_file_is_not_created_and_does_not_fail_run(tmp_path: Path) -> None:
    with EntriesFile(str(tmp_path / "gone")) as entries:
        entries.put(FENCED)
    assert "could not be shown" in entries.failure
    assert not (tmp_path / "gone").exists()


def test_full_disk_for_progress_file_does_not_fail_run() -> None:
    with EntriesFile("/dev/full") as entries:
        entries.put(FENCED)
    assert "could not be shown" in entries.failure


def test_progress_file_symlink_is_not_followed(tmp_path: Path, file: Path) -> None:
    link = tmp_path / "link"
    link.symlink_to(file)
    with EntriesFile(str(link)) as entries:
        entries.put(FENCED)
    assert entries.failure
    assert not file.read_text()


def test_no_file_is_opened_without_progress_file_path(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "open", lambda *_: pytest.fail("it opens a file"))
    with EntriesFile(None) as entries:
        entries.put(FENCED)
    assert not entries.failure


# ---- long waits ------------------------------------------------------------------------------------------------------


class Hand(Clock):
    """A clock that only ``sleep`` moves on, without real waiting. Nothing happens meanwhile."""

    def __init__(self) -> None:
        self._at_s = 0.0

    def now_s(self) -> float:
        return self._at_s

    def sleep(self, seconds: float) -> None:
        self._at_s += seconds


def waiting_run(clock: Clock | None = None) -> tuple[Run, list[TimelineEntry]]:
    world = World(1)
    clock = clock or FakeClock(world)
    told: list[TimelineEntry] = []
    return Run(FakePool(world), Request(NAME), clock, Timeline(clock, told.append)), told


def test_short_wait_reports_no_progress() -> None:
    run_, told = waiting_run()
    wait = Wait(run_, "it is late")
    run_.clock.sleep(REPORT_EVERY_S - 0.01)
    wait.report()
    assert not told


def test_long_wait_reports_progress_every_two_seconds() -> None:
    run_, told = waiting_run()
    wait = Wait(run_)
    for moment in range(100):
        run_.clock.sleep(0.1)
        wait.pending = f"poll {moment}"
        wait.report()
    assert [entry.kind for entry in told] == [EntryKind.WAITING] * len(told)
    assert len(told) in (4, 5)
    assert all(1900 <= later.at_ms - entry.at_ms <= 2300 for entry, later in itertools.pairwise(told))


def test_day_long_wait_adds_at_most_20_timeline_entries_to_result() -> None:
    clock = Hand()
    run_, told = waiting_run(clock)
    wait = Wait(run_, "it is late")
    for _poll in range(86_400 // 2):
        clock.sleep(2.0)
        wait.report()
    assert len(told) == 86_400 // 2
    assert 10 <= len(run_.timeline.as_result()) <= 20


def test_waiting_progress_entry_names_stuck_replica() -> None:
    world = World(3)
    world.nodes[OM].stuck = True
    result = run(world, timeout_s=8.0)
    said = [entry for entry in result["timeline"] if entry["kind"] == EntryKind.WAITING]
    assert said, result["outcome"]
    assert {entry["step"] for entry in said} == {"settle"}
    assert all(str(OM) in entry["detail"] for entry in said)
