# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a pre-check passes, and its last line."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.config_files import FAILING_STARTS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.takeover.replica_comparison import ASPECTS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.checks import REPEATED_BY_A_MOVE, precheck


@pytest.mark.parametrize(
    ("status", "line"),
    [
        ("critical", "m is ready for a switchover, apart from the waived check quorum."),
        ("ok", "m is ready for a switchover."),
    ],
)
def test_precheck_summary_mentions_waiver_only_if_waived_check_failed(status, line):
    checks = [{"name": "quorum", "status": status, "detail": "2 of 3 answer", "remedy": ""}]
    assert precheck({"checks": checks}, {"waivers": ["quorum"], "master_name": "m"})["lines"][-1] == line


@pytest.mark.parametrize(("name", "label"), [("persistence", "waived"), ("clocks", "warning")])
def test_persistence_warning_can_be_waived_but_clock_warning_cannot(name, label):
    checks = [{"name": name, "status": "warning", "detail": "so it is", "remedy": ""}]
    found = precheck({"checks": checks}, {"waivers": [name], "master_name": "m"})
    assert (found["failure"], found["lines"][0].split()[:2]) == ("", [label, f"{name}:"])
    exported = found["artifacts"]["redis_ha_precheck"]
    assert (exported["waived"], exported["warnings"]) == (([name], []) if label == "waived" else ([], [name]))


@pytest.mark.parametrize(
    ("failed", "may_stay", "told"),
    [
        (["takeover_users"], False, ["takeover_users"]),
        (["takeover_users", "module_arguments"], True, []),
        (["takeover_users", "quorum"], True, ["takeover_users", "quorum"]),
    ],
)
def test_harm_of_a_switchover_is_left_to_the_module_if_the_master_may_stay(failed, may_stay, told):
    checks = [{"name": name, "status": "critical", "detail": f"{name} fails", "remedy": ""} for name in failed]
    found = precheck({"checks": checks}, {"waivers": [], "master_name": "m", "may_stay": may_stay}, before_a_move=True)
    assert [name for name in failed if name in found["failure"]] == told


def test_only_checks_for_which_the_module_refuses_are_left_to_it():
    assert set(REPEATED_BY_A_MOVE) == {*ASPECTS, *FAILING_STARTS, "announced_name"}
