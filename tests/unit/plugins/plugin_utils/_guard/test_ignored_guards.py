# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a guard holds that a role does not follow."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.ignored_guards import would_be_broken

NOW_S = 1_800_000_000.0
SERVERS = [
    {"role": role, "host": host, "port": port}
    for role, host, port in (("master", "a", 1), ("sentinel", "a", 2), ("replica", "b", 1), ("replica", "c", 1))
]


def locate(hosts):
    return [server for server in SERVERS if server["host"] in hosts]


@pytest.mark.parametrize(
    ("short", "value", "options", "holds"),
    [
        ("expected_master", "a:1", {}, True),
        ("expected_master", "a", {}, True),
        ("expected_master", "a:2", {}, False),
        ("expected_master", "b:1", {}, False),
        ("avoid", "a", {}, True),
        ("avoid", "kernel", {}, True),
        ("avoid", "a,b", {}, False),
        ("avoid", "b", {"target": "c:1"}, True),
        ("avoid", "b", {"target": "b"}, False),
        ("avoid", "b", {"hosts": ["a", "b"]}, True),
        ("avoid", "b", {"hosts": ["a"]}, False),
        ("not_after", "10m", {}, True),
        ("not_after", "lunch", {}, True),
        ("not_after", "2020-01-01T00:00:00Z", {}, False),
    ],
)
def test_ignored_safety_option_blocks_run_only_if_violation_is_possible(short, value, options, holds):
    assert (not would_be_broken(short, value, options, NOW_S, locate)) is holds
