# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How many connections a demotion closes, and which library a connection has."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clients import kill_commands
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.libraries import (
    parse_library_rules,
    with_libraries,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.release import (
    ClosingCost,
    Release,
    plan_release,
    release_warnings,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import ClientRow

IDLE = ClientRow(1, "", "10.0.0.1:5000", "app", "N", "get", idle_s=60)
WORKER = IDLE._replace(id=2, flags="b", command="brpop")
IDLE_RESENDER = IDLE._replace(id=3, library="ioredis")
RESENDER = IDLE_RESENDER._replace(id=4, idle_s=0)


def planned(rows: list[ClientRow], lease_ms: int = 1250, in_one_command: bool = False) -> Release:
    return plan_release(rows, ClosingCost(len(rows), in_one_command), lease_ms, lease_ms, is_quick=True)


@pytest.mark.parametrize(
    ("idle", "workers", "lease_ms", "in_one_command", "fits"),
    [
        (8000, 1000, 1250, False, True),
        (0, 4000, 1250, False, True),
        (0, 4000, 250, False, False),
        (0, 9000, 2000, False, False),
        (0, 9000, 1250, True, True),
        (0, 9000, 250, True, False),
    ],
)
def test_demotion_disconnects_all_blocked_clients_or_plan_warns(
    idle: int, workers: int, lease_ms: int, in_one_command: bool, fits: bool
) -> None:
    rows = [IDLE] * idle + [WORKER] * workers
    release = planned(rows, lease_ms, in_one_command)
    closed = len(release.to_close(rows))
    assert (closed == workers, not release_warnings(release)) == (fits, fits)
    assert closed + release.workers_left == workers
    assert closed * release.cost.each_ms <= lease_ms / 4


def test_demotion_disconnects_blocked_and_active_clients_in_preference_to_idle_clients() -> None:
    rows = [IDLE_RESENDER] * 7000 + [RESENDER] * 500 + [WORKER] * 1500
    release = planned(rows)
    for chosen in (release.to_list(rows), release.to_close(rows)):
        assert (chosen.count(WORKER), chosen.count(RESENDER)) == (1500, 500)
    assert release_warnings(release) == []


def test_plan_warns_of_readonly_errors_with_too_many_ioredis_clients_to_disconnect() -> None:
    (text,) = release_warnings(planned([RESENDER] * 9000))
    assert "READONLY" in text


def test_client_kill_batches_ids_and_is_skipped_for_empty_list() -> None:
    assert kill_commands([WORKER, IDLE], in_one_command=True) == [("CLIENT", "KILL", "ID", 1, 2)]
    assert kill_commands([], in_one_command=True) == []


@pytest.mark.parametrize(
    ("row", "library"),
    [
        (IDLE, "ioredis"),
        (IDLE._replace(user="a=b"), "jedis"),
        (IDLE._replace(address="[fd00::1]:5000"), "other"),
        (IDLE._replace(address="10.0.1.1:5000"), "lettuce"),
        (IDLE._replace(address="/run/redis.sock:0"), "lettuce"),
        (IDLE._replace(library="go-redis"), "go-redis"),
        (IDLE._replace(command="client|list"), ""),
    ],
)
def test_client_library_comes_from_lib_name_then_first_matching_rule_then_default(row: ClientRow, library: str) -> None:
    entries = ["Lettuce", "user:a=b=jedis", "host:10.0.0.0/24=ioredis", "host:[fd00::1]=other"]
    assert with_libraries([row], entries)[0].library == library


@pytest.mark.parametrize(
    "entries", [["=jedis"], ["app=jedis"], ["user:=jedis"], ["host:web1=jedis"], ["jedis", "lettuce"]]
)
def test_malformed_client_library_rule_is_refused_with_expected_syntax(entries: list[str]) -> None:
    with pytest.raises(ValueError, match="user:NAME=LIBRARY"):
        parse_library_rules(entries)


def test_an_unknown_library_is_refused_with_the_known_ones() -> None:
    with pytest.raises(ValueError, match=r"ioredis.*lettuce"):
        parse_library_rules(["letuce"])


@pytest.mark.parametrize("entry", ["user:app=letuce", "usr:app=lettuce"])
def test_error_names_position_of_invalid_client_library_rule(entry: str) -> None:
    with pytest.raises(ValueError, match="entry 2 "):
        parse_library_rules(["ioredis", entry])
