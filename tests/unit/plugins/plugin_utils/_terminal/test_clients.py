# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of who is connected, on the terminal and in the reports."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.switchover import Switchover
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.checks import precheck
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.clients import (
    arrival_line,
    client_lines,
    client_table,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.moves import failover_lines


def group(host: str = "10.7.0.1", **fields: Any) -> dict[str, Any]:
    counts = {"connections": 2, "blocked": 1, "subscribed": 0}
    return {"host": host, "user": "app", "library": "jedis 7", **counts, "effect": "one error", **fields}


LINES = [
    "HOST      USER  LIBRARY  CONNECTIONS  BLOCKED  SUBSCRIBED  EXPECTED EFFECT",
    "10.7.0.1  app   jedis 7  2            1        0           one error",
]


def test_plan_and_precheck_show_table_of_connected_clients() -> None:
    planned = failover_lines(parse(Switchover, {"outcome": "planned", "clients": [group()]}), "m")
    assert planned[1:] == [f"clients   {line}" for line in LINES]
    assert precheck({"checks": [], "clients": [group()]}, {"waivers": [], "master_name": "m"})["lines"] == [
        *LINES,
        "m is ready for a switchover.",
    ]


@pytest.mark.parametrize(("is_verbose", "lines"), [(False, []), (True, LINES)])
def test_precheck_before_a_switchover_lists_clients_only_if_verbose(is_verbose: bool, lines: list[str]) -> None:
    health, options = {"checks": [], "clients": [group()]}, {"waivers": [], "master_name": "m"}
    assert precheck(health, options, before_a_move=True, is_verbose=is_verbose)["lines"] == lines


def test_switchover_output_says_how_many_client_hosts_reached_new_master() -> None:
    clients = [group(reached_new_master=True), group("10.7.0.2", reached_new_master=False)]
    lines = failover_lines(parse(Switchover, {"outcome": "switched", "clients": clients}), "m")
    assert lines[1:] == [
        "clients   1 of 2 hosts have reached the new master; still writing to the old master: 10.7.0.2"
    ]
    assert [row[-1] for row in client_table(clients)] == ["On the new master", "yes", "not yet"]
    assert arrival_line([]) == ""
    for outcome, count in (("switched", 1), ("refused", 0)):
        unseen = {
            "outcome": outcome,
            "strategy": "fenced",
            "old_master": "a:1",
            "new_master": "b:1",
            "clients": [group()],
        }
        lines = failover_lines(parse(Switchover, unseen), "m")
        assert (
            lines[1:]
            == ["clients   0 of 1 hosts have reached the new master; not seen on the new master yet: 10.7.0.1"] * count
        )
    mixed = [group(reached_new_master=False), group(reached_new_master=True), group("10.7.0.2")]
    assert (
        arrival_line(mixed) == "0 of 2 hosts have reached the new master; still writing to the old master: 10.7.0.1; "
        "not seen on the new master yet: 10.7.0.2"
    )


def test_client_table_merges_equal_rows_and_truncates_long_lists() -> None:
    lines = client_lines([*(group(f"10.7.1.{number}") for number in range(14)), group(), group()])
    assert lines[1].split()[:5] == ["10.7.0.1", "app", "jedis", "7", "4"]
    assert (len(lines), lines[-1].split()[:5]) == (12, ["5", "more", "-", "-", "10"])


def test_client_library_name_is_stripped_of_jinja_and_control_characters() -> None:
    assert client_table([group(library="{{7*7}}\x1b[2J\nx")])[1][2] == "{ {7*7}} [2J x"


@pytest.mark.parametrize("clients", [None, "text", [1], {"host": "h"}])
def test_missing_or_malformed_clients_field_prints_no_table(clients: object) -> None:
    assert client_lines(read_move({"clients": clients}).clients) == []


def test_stored_switchover_record_omits_client_list() -> None:
    move = read_move({"outcome": "switched", "clients": [group()]})
    assert (len(move.clients), "clients" in move.as_result()) == (1, False)
