# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks that wait: how often they look, what they show, and what ends them."""

from __future__ import annotations

import time
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.action.wait_for_replicas import ActionModule as WaitForReplicas
from ansible_collections.redis_ha.sentinel.plugins.action.wait_for_servers import ActionModule as WaitForServers
from unit.actions import Started

LATE = {"master_name": "orders", "server": "192.0.2.22:6379", "detail": "catches up", "remedy": "It needs time."}


def poll(number: int = 0, missing: bool = True, **more: Any) -> dict[str, Any]:
    """The result of one look of wait_for_servers. Each new ``number`` means that something has moved."""
    return {
        "changed": False,
        "mark": f"{number} bytes",
        "settled": not missing,
        "missing": [LATE] if missing else [],
        **more,
    }


class Time:
    """A time that only ``sleep`` moves on."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now_s = 100.0
        self.slept: list[float] = []
        monkeypatch.setattr(time, "monotonic", lambda: self.now_s)
        monkeypatch.setattr(time, "sleep", self._sleep)

    def _sleep(self, seconds: float) -> None:
        self.slept.append(seconds)
        self.now_s += seconds


@pytest.fixture
def passing(monkeypatch: pytest.MonkeyPatch) -> Time:
    return Time(monkeypatch)


def waiting(looks: list[dict[str, Any]], kind: Any = WaitForServers, **task: Any) -> Started:
    """A task that sees these looks one after the other, and then the last one again and again."""
    left = list(looks)
    args = task.pop("args", {})
    return Started(kind, args, lambda _task: left.pop(0) if len(left) > 1 else left[0], **task)


def test_wait_polls_until_servers_are_ready_and_prints_pending_servers(passing: Time) -> None:
    started = waiting([poll(1), poll(2), poll(3, missing=False)])
    result = started.run()
    assert started.modules == ["redis_ha.sentinel.wait_for_servers"] * 3
    assert passing.slept == [2.0, 2.0], "the default of poll_interval"
    assert started.terminal.lines == [
        "    0.0 s  waiting: orders: 192.0.2.22:6379 catches up",
        "    4.0 s  everything is back",
    ]
    assert (result["settled"], result["waited_ms"], result["progress"]) == (True, 4000.0, started.terminal.lines)
    assert "failed" not in result


def test_poll_interval_sets_sleep_between_polls(passing: Time) -> None:
    waiting([poll(1), poll(2, missing=False)], args={"poll_interval": "0.5"}).run()
    assert passing.slept == [0.5]


def test_wait_fails_after_stall_timeout_without_progress(passing: Time) -> None:
    result = waiting([poll(1)], args={"stall_timeout": 20, "timeout": 1000}).run()
    assert (result["failed"], result["error"], result["remedy"]) == (True, "servers_stalled", "It needs time.")
    assert passing.now_s == 120.0
    assert result["waited_ms"] == 20000.0


def test_wait_fails_at_timeout_despite_progress(passing: Time) -> None:
    result = waiting([poll(number) for number in range(200)], args={"timeout": 30}).run()
    assert result["error"] == "servers_timeout"
    assert passing.now_s == 130.0


def test_failed_poll_ends_wait_for_servers(passing: Time) -> None:
    failed = {"failed": True, "error": "no_sentinel", "msg": "no Sentinel answers"}
    result = waiting([poll(1), failed]).run()
    assert (result["error"], len(passing.slept)) == ("no_sentinel", 1)


def test_invalid_timeout_returns_module_error_without_waiting(passing: Time) -> None:
    refused = {"failed": True, "error": "option_invalid", "msg": "timeout is no number"}
    result = waiting([refused], args={"timeout": "no number"}).run()
    assert (result["error"], passing.slept) == ("option_invalid", [])


def test_no_log_hides_progress_on_terminal_but_not_in_result(passing: Time) -> None:
    started = waiting([poll(1), poll(2, missing=False)], no_log=True)
    assert len(started.run()["progress"]) == 2
    assert started.terminal.lines == []


# ---- replicas --------------------------------------------------------------------------------------------------------


def replicas(number: int = 0, **more: Any) -> dict[str, Any]:
    """The result of one look of wait_for_replicas."""
    return {"changed": False, "mark": str(number), "settled": False, "replicas": [], "unsettled": [], **more}


def test_replica_wait_tolerates_temporarily_unreachable_sentinels(passing: Time) -> None:
    silent = replicas(1, failed=True, error="no_sentinel", msg="no Sentinel answers")
    result = waiting([replicas(1), silent, replicas(2, settled=True)], WaitForReplicas).run()
    assert (result["settled"], len(passing.slept)) == (True, 2)


def test_replica_wait_fails_immediately_if_sentinels_are_unreachable_at_first_poll(passing: Time) -> None:
    silent = replicas(1, failed=True, error="no_sentinel", msg="no Sentinel answers")
    result = waiting([silent], WaitForReplicas).run()
    assert (result["error"], passing.slept) == ("no_sentinel", [])


def test_module_crash_ends_replica_wait(passing: Time) -> None:
    result = waiting([replicas(1), {"failed": True, "msg": "MODULE FAILURE"}], WaitForReplicas).run()
    assert result["msg"] == "MODULE FAILURE"
    assert len(passing.slept) == 1


def test_wait_reports_changed_if_earlier_poll_reported_changed(passing: Time) -> None:
    assert waiting([poll(1, changed=True), poll(2, missing=False)]).run()["changed"] is True
    assert waiting([poll(1), poll(2, missing=False)]).run()["changed"] is False
