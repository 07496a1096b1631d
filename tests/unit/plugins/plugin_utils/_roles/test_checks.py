# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The last line of a pre-check that has passed."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.checks import precheck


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
