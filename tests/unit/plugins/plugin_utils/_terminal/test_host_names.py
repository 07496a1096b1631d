# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The inventory's name stands beside an address, but never in a command or a result."""

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.main import report
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.host_names import HostNames
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.table import table
from unit.report_runs import OLD, SWITCHED

NAMES = HostNames(
    {"a": ["192.0.2.21", "fd00::a"], "b": ["192.0.2.9"], "c": ["192.0.2.9"], "192.0.2.7_6379": ["192.0.2.7"]}
)


@pytest.mark.parametrize(
    "line",
    [
        "moved from 192.0.2.21:6379 (a) to [FD00::A]:6379 (a).",
        "192.0.2.21 (a): 2 -> 0 masters",
        "shared 192.0.2.9:6379, unknown 192.0.2.211:6379, named already a:6379 192.0.2.7:6379",
        "192.0.2.21:6379 (a) is down. Run: ansible-playbook x -e 'sentinels=b:1, 192.0.2.21:26379 '",
        "Set target=192.0.2.21:6379, or REPLICAOF 192.0.2.21 6379, or see redis://192.0.2.21:6379",
        "Use redis-cli to look at 192.0.2.21:6379 (a).",
        "stop-it -h 192.0.2.21:6379",
    ],
)
def test_inventory_name_is_appended_to_unambiguous_addresses_outside_commands(line):
    assert NAMES.in_text(line.replace(" (a)", "")) == line


def test_tables_stay_aligned_after_adding_inventory_names():
    def tables(server):
        nodes = table(("NODE", "ROLE", "LAG BYTES"), [(server, "master", "-"), ("x:1", "cannot be queried: timeout")])
        return ["title", *nodes, *table(("SENTINEL", "MASTER", "STATE"), [("x:2", server, "ok")]), "  ok       all"]

    assert NAMES.in_lines(tables(OLD)) == tables(f"{OLD} (a)")


def test_inventory_names_appear_in_report_text_but_not_in_headline_field_or_commands():
    made = report({**SWITCHED, "way_back": f"undo {OLD} now"}, names=HostNames({"<a>": ["192.0.2.21"]}))
    assert made["headline"] == report(SWITCHED)["headline"]
    for page in (made["html"], made["markdown"]):
        assert f"from {OLD} (&lt;a&gt;) to" in page
        assert f"undo {OLD} now" in page
