# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks failover and drain on the controller: what they show while their module works, and what becomes of the file with its entries."""

from __future__ import annotations

import json
import stat
import time
from pathlib import Path
from typing import Any

import pytest
from ansible import constants
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.redis_ha.sentinel.plugins.action.drain import ActionModule as Drain
from ansible_collections.redis_ha.sentinel.plugins.action.failover import ActionModule as Failover
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.progress_file import ENTRIES_FILE
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import WHO_MODULE, EntryKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.steps import FENCE
from unit.actions import Started

SWITCHED = {"changed": True, "outcome": "switched", "new_master": {"host": "192.0.2.22", "port": 6379}}
FENCE_LINE = f"    0.400 s  {FENCE.name:<10}  {FENCE.purpose}"


@pytest.fixture(autouse=True)
def local_tmp(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The folder of this run of Ansible on the controller."""
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    return tmp_path


def entries_file(task: Any) -> Path:
    """The file for the module's entries, which the environment of the task names."""
    named = [row[ENTRIES_FILE] for row in task.environment if ENTRIES_FILE in row]
    assert len(named) == 1
    return Path(named[0])


def begins_the_fence(task: Any) -> dict[str, Any]:
    entry = TimelineEntry(400.0, WHO_MODULE, EntryKind.STEP_BEGINS, FENCE.name, "", "")
    entries_file(task).write_text(json.dumps(entry.as_result()) + "\n")
    return SWITCHED


def test_failover_on_controller_prints_step_progress() -> None:
    started = Started(Failover, {}, begins_the_fence)
    result = started.run(inventory_hostname="localhost")
    assert started.modules == ["redis_ha.sentinel.failover"]
    assert started.terminal.lines == [FENCE_LINE]
    assert {name: result[name] for name in SWITCHED} == SWITCHED


@pytest.mark.parametrize(("verbosity", "lines"), [(0, []), (1, [FENCE_LINE])])
def test_role_prints_step_start_lines_only_in_verbose_mode(verbosity: int, lines: list[str]) -> None:
    started = Started(Failover, {}, begins_the_fence, verbosity=verbosity)
    started.run(__redis_ha_only_events=True)
    assert started.terminal.lines == lines


def test_progress_is_printed_while_module_is_still_running() -> None:
    def waits_to_be_told(task: Any) -> dict[str, Any]:
        begins_the_fence(task)
        limit_s = time.monotonic() + 20
        while not started.terminal.lines:
            assert time.monotonic() < limit_s, "nothing is shown"
            time.sleep(0.01)
        return SWITCHED

    started = Started(Failover, {}, waits_to_be_told)
    started.run()
    assert started.terminal.lines == [FENCE_LINE]


def test_progress_file_is_owner_only_and_deleted_after_run(local_tmp: Path) -> None:
    rights = []

    def poll(task: Any) -> dict[str, Any]:
        path = entries_file(task)
        rights.extend([stat.S_IMODE(path.stat().st_mode), stat.S_IMODE(path.parent.stat().st_mode)])
        assert path.parent.parent == local_tmp
        return SWITCHED

    before = [{"REDIS_PASSWORD": "hidden"}]
    started = Started(Failover, {}, poll, environment=before)
    started.run()
    assert rights == [0o600, 0o700]
    assert list(local_tmp.iterdir()) == []
    assert started.task.environment == before


def test_task_environment_reaches_module_alongside_progress_file_variable() -> None:
    seen: list[Any] = []

    def poll(task: Any) -> dict[str, Any]:
        seen.extend(task.environment)
        return SWITCHED

    Started(Failover, {}, poll, environment=[{"REDIS_PASSWORD": "hidden"}]).run()
    assert seen[0] == {"REDIS_PASSWORD": "hidden"}
    assert [list(row) for row in seen[1:]] == [[ENTRIES_FILE]]


def test_progress_file_is_cleaned_up_if_module_fails_to_start(local_tmp: Path) -> None:
    def fails(_task: Any) -> dict[str, Any]:
        raise OSError("no more processes")

    started = Started(Failover, {}, fails, environment=None)
    with pytest.raises(OSError, match="no more processes"):
        started.run()
    assert list(local_tmp.iterdir()) == []
    assert started.task.environment is None


@pytest.mark.parametrize(
    ("result", "end"),
    [
        (SWITCHED, "switched: the master is 192.0.2.22:6379"),
        ({"outcome": "refused", "msg": "no quorum. Start them."}, "refused: no quorum. Start them."),
        ({"msg": "MODULE FAILURE"}, "unknown: MODULE FAILURE"),
    ],
    ids=["switched", "refused", "killed"],
)
def test_failover_on_remote_host_prints_only_start_and_result(result: dict[str, Any], end: str) -> None:
    environments: list[Any] = []

    def work(task: Any) -> dict[str, Any]:
        environments.append(task.environment)
        return result

    started = Started(Failover, {}, work, transport="ssh", delegate_to=None, environment=None)
    started.run(inventory_hostname="sentinel1")
    assert started.terminal.lines == [
        "The run is on sentinel1. Its result is shown when it has finished.",
        f"The run on sentinel1 has ended. Result: {end}",
    ]
    assert environments == [None], "a file of the controller is of no use there"


def test_progress_message_names_delegate_host() -> None:
    started = Started(Failover, {}, lambda _task: SWITCHED, transport="ssh", delegate_to="sentinel2")
    started.run(inventory_hostname="sentinel1")
    assert "The run is on sentinel2." in started.terminal.lines[0]


@pytest.mark.parametrize("transport", ["local", "ssh"])
def test_no_log_suppresses_progress_output(transport: str) -> None:
    work = begins_the_fence if transport == "local" else lambda _task: SWITCHED
    started = Started(Failover, {}, work, transport=transport, no_log=True)
    assert started.run()["outcome"] == "switched"
    assert started.terminal.lines == []


@pytest.mark.parametrize(("verbosity", "whole"), [(0, False), (2, False), (3, True)])
def test_full_result_is_printed_only_at_verbosity_3(verbosity: int, whole: bool) -> None:
    result = Started(Failover, {}, lambda _task: SWITCHED, verbosity=verbosity).run()
    assert result.get("_ansible_verbose_override", False) is not whole


MOVED = {
    "name": "orders",
    "outcome": "switched",
    "old_master": "192.0.2.21:6379",
    "new_master": "192.0.2.22:6379",
    "planned_master": "192.0.2.22:6379",
    "write_gap_ms": 12.0,
    "lossless": True,
    "lossless_reason": "",
    "remedy": None,
    "msg": None,
}


def test_drain_prints_one_line_per_finished_switchover() -> None:
    def moves(task: Any) -> dict[str, Any]:
        entry = {"at_ms": 2000.0, "count": 1, "of": 3, "master": MOVED}
        entries_file(task).write_text(json.dumps(entry) + "\n")
        return {"changed": True, "masters": [MOVED]}

    started = Started(Drain, {}, moves)
    assert started.run()["masters"] == [MOVED]
    assert started.modules == ["redis_ha.sentinel.drain"]
    (line,) = started.terminal.lines
    assert line.startswith("    2.000 s  1 of 3      orders")
    assert "write pause 12 ms, nothing lost" in line


@pytest.mark.parametrize(
    ("result", "end"),
    [({"msg": "2 of 3 moved"}, "2 of 3 moved"), ({}, "unknown")],
    ids=["told", "killed"],
)
def test_drain_on_remote_host_prints_final_result(result: dict[str, Any], end: str) -> None:
    started = Started(Drain, {}, lambda _task: result, transport="ssh")
    started.run(inventory_hostname="sentinel1")
    assert started.terminal.lines[-1] == f"The run on sentinel1 has ended. Result: {end}"


@pytest.mark.parametrize("action", [Failover, Drain])
def test_module_defaults_override_role_defaults_but_cannot_allow_data_loss(action: type) -> None:
    def run(of_play: dict, of_role: dict) -> dict:
        started = Started(action, {"sentinels": "s", **of_play}, lambda task: {"got": task.args})
        started.plugin._templar = Templar(DataLoader())
        return started.run(__redis_ha_move_options=of_role)

    result = run({"timeout": 9, "promotion": "sentinel"}, {"timeout": 7, "promotion": "auto"})
    assert result["got"] == {"sentinels": "s", "timeout": 7, "promotion": "sentinel"}
    for of_play in ({"accept_loss": True}, {"strategy": "plain"}):
        lossless = {"accept_loss": False, "strategy": "auto"}
        assert run(of_play, lossless)["got"] == {"sentinels": "s", **lossless}
    assert run({"accept_loss": True}, {"accept_loss": True})["got"]["accept_loss"] is True
