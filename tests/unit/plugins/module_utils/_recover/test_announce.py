# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The epoch of a recovery, and when a Sentinel is led away and back."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.job import Job
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.reconfig_scripts import SCRIPTS_WAIT_S
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warnings_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.announce import announce
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.hellos import (
    needs_detour,
    next_epoch,
    steps_without_hellos,
)
from unit.answers import row
from unit.builders import L0, L1, L2, OM, R, master_entry, sentinel_view, snapshot
from unit.scripted import ScriptedFleet


class DoubtingSentinel(Clock):
    """Sees its master down, and runs a script for some time."""

    def __init__(self, script_s: float) -> None:
        self.script_s, self.time_s = script_s, 0.0
        self.heard_s: dict[str, float] = {}

    def now_s(self) -> float:
        return self.time_s

    def sleep(self, seconds: float) -> None:
        self.time_s += 1

    def __call__(self, command: Sequence[Any]) -> Any:
        if command[0] == "INFO":
            return f"sentinel_scripts_queue_length:{int(self.time_s < self.script_s)}"
        if command[0] == "PUBLISH":
            return self.heard_s.setdefault(command[2].split(",")[5], self.time_s)
        return row(port=OM.port, flags="master,s_down") if command[1] == "MASTER" else [OM.host, OM.port]


def test_recovery_epoch_is_current_time_in_ms_or_above_highest_seen_epoch() -> None:
    assert next_epoch(snapshot(), 1_800_000_000) == 1_800_000_000_000
    assert (
        next_epoch(snapshot([sentinel_view(L0, master=master_entry(config_epoch=10**13))]), 1_800_000_000) > 10**13 + 1
    )


@pytest.mark.parametrize(
    ("role", "since_ms", "expected"), [("master", 10**6, False), ("slave", 11_000, False), ("slave", 15_000, True)]
)
def test_temporary_master_is_announced_if_sentinel_is_about_to_mark_real_one_down(
    role: str, since_ms: int, expected: bool
) -> None:
    assert needs_detour(master_entry(role_reported=role, role_reported_ms=since_ms)) == expected


@pytest.mark.parametrize(
    ("third", "ignoring", "said", "unsaid"),
    [
        ({}, [L0, L1, L2], f"parallel-syncs 1` to {L0}, {L1}, {L2}.", "rerun"),
        ({"master": master_entry(quorum=3)}, [L0, L1, L2], f"SENTINEL MONITOR mymaster {R.host} {R.port} 3`", "stop"),
        ({"master": master_entry(notification_script=True)}, [L0, L1, L2], "To keep their settings", "REMOVE"),
        ({"master": master_entry(client_reconfig_script=True)}, [L0, L1, L2], "To keep their settings", "REMOVE"),
        ({"master": master_entry(notification_script=True)}, [L0, L1], "and rerun", str(L2)),
        ({"version": (6, 2, 14)}, [L0, L1, L2], "To keep their settings", "REMOVE"),
        (
            {"master": None, "error": "timed out"},
            [L0, L1],
            f"Before Sentinel {L2} returns, edit its sentinel.conf: put {R.host}",
            "rerun",
        ),
    ],
)
def test_manual_steps_for_sentinels_ignoring_hellos_preserve_their_settings(
    third: dict[str, Any], ignoring: list[Any], said: str, unsaid: str
) -> None:
    seen = snapshot([sentinel_view(L0), sentinel_view(L1), sentinel_view(L2, **third)])
    text = " ".join(steps_without_hellos(seen, ignoring, R))
    assert said in text
    assert unsaid not in text


@pytest.mark.parametrize(("script_s", "back_s", "warnings"), [(0, 0, 1), (3, 3, 2), (60, SCRIPTS_WAIT_S, 3)])
def test_announcing_real_master_after_temporary_one_waits_for_sentinel_scripts(
    script_s: float, back_s: float, warnings: int
) -> None:
    sentinel = DoubtingSentinel(script_s)
    job = Job(ScriptedFleet([L0], {L0: sentinel}), sentinel, False, 60)
    seen = snapshot([sentinel_view(L0, master=master_entry(client_reconfig_script=script_s > 0))])
    assert announce(job, seen, seen.node(OM)) == {}
    assert list(sentinel.heard_s.items()) == [(R.host, 0), (OM.host, back_s)]
    assert len(warnings_of({"notes": job.notes})) == warnings
