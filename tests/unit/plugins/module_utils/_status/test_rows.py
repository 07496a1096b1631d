# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rows of `status_info`, and the table that is made of them."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.answers import OF_STATUS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext, ProbeResults
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine, planned
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._status.rows import Examined, status_result
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.status import status_lines
from unit.builders import L0, L1, L2, OM, R, S, master_node, replica_node, sentinel_view, snapshot


def examined(seen: Snapshot, **evidence: Any) -> Examined:
    situation = CheckContext(seen, ProbeResults(**evidence))
    return Examined(situation, examine(situation, "before"), planned(situation))


def cells(it: Examined) -> list[str]:
    return re.split("  +", status_lines(status_result({"m": it}, False, "never")["masters"])[1])[1:]


WELL = examined(snapshot())
LAGGING = examined(
    snapshot(
        nodes=[
            master_node(link={"offset": 20_001_000}),
            replica_node(R, link={"applied_offset": 20_000_900}),
            replica_node(S),
        ]
    )
)
DISAGREEING = examined(snapshot([sentinel_view(L0), sentinel_view(L1), sentinel_view(L2, current=R)]))


def test_status_row_shows_master_replicas_lag_sentinels_candidate_and_health() -> None:
    assert cells(WELL) == [str(OM), "2 of 2", "0", "3 of 3", str(R), "ok"]
    assert cells(LAGGING) == [str(OM), "1 of 2", "20,000,000", "3 of 3", str(R), "warning: replica"]
    assert cells(DISAGREEING)[:5] == ["not agreed on", "2 of 2", "-", "2 of 3", "-"]
    assert cells(DISAGREEING)[5].startswith("critical: sentinels_agree")


def test_cordons_are_shown_also_that_of_a_master() -> None:
    cordon = {"replica-priority": "2000000100"}
    nodes = [master_node(config=cordon), replica_node(R, config=cordon), replica_node(S)]
    result = status_result({"m": examined(snapshot(nodes=nodes))}, False, "never")
    lines = status_lines(result["masters"])
    assert result["masters"]["m"]["would_promote"] == str(S)
    assert f"Cordoned: {OM}, {R}" in lines
    assert [line.split()[0] for line in lines if "  cordoned  " in line] == [str(OM), str(R)]
    assert [it["name"] for it in result["masters"]["m"]["findings"]] == ["replica"], "it is no leftover"


def test_replica_that_only_sentinel_reaches_counts_in_total_and_as_not_checked() -> None:
    hidden = NodeView(S, error="refused", error_code="unreachable")
    assert cells(examined(snapshot(nodes=[master_node(), replica_node(R), hidden])))[1] == "1 of 2, 1 not checked"


@pytest.mark.parametrize("error", ["it refuses the login", "it rejects the login", "the login is wrong"])
def test_many_masters_without_password_show_the_cause_once_and_keep_their_counts(error: str) -> None:
    denied = examined(snapshot(nodes=[NodeView(it, error, "auth") for it in (OM, R, S)]))
    masters = status_result(dict.fromkeys("abcdefg", denied), False, "never")["masters"]
    screen = "\n".join(status_lines(masters))
    assert (screen.count("the login"), screen.count("? of 2"), "passed" in screen) == (1, 7, False)
    assert (masters["g"]["replicas_in_sync"], len(masters["g"]["findings"])) == (0, 4)


def test_status_shows_no_candidate_if_master_cannot_authenticate_to_replica() -> None:
    result = status_result({"m": examined(snapshot(), logins={(OM, R): "WRONGPASS"})}, False, "never")
    assert result["masters"]["m"]["would_promote"] is None
    assert " ".join(status_lines(result["masters"])).count("WRONGPASS") == 1


def test_status_shows_details_only_for_five_least_healthy_masters() -> None:
    masters = {"well": WELL, **{f"slow{number}": LAGGING for number in range(6)}, "split": DISAGREEING}
    result = status_result(masters, False, "never")
    detailed = [name for name, row in result["masters"].items() if row["details"]]
    assert detailed == ["slow0", "slow1", "slow2", "slow3", "split"]
    assert result["msg"] == (
        "10.0.0.1:6379 is a master, but some Sentinels report 10.0.0.2:6379. 8 masters: 1 critical, 6 warning, 1 ok; the worst is split."
    )
    assert "not shown in detail: 2." in status_lines(result["masters"])[-1]
    assert set(OF_STATUS.of(result, {"brief": True})["masters"]) == set(masters) - {"well"}


@pytest.mark.parametrize(
    ("fail_on", "fail"),
    [("never", [False] * 4), ("critical", [False, False, True, True]), ("warning", [False, True, True, True])],
)
def test_status_fails_at_or_above_fail_on_severity(fail_on: str, fail: list[bool]) -> None:
    """Sentinels that watch nothing are critical."""
    results = [status_result(it, False, fail_on) for it in ({"m": WELL}, {"m": LAGGING}, {"m": DISAGREEING}, {})]
    assert [it.get("failed", False) for it in results] == fail
    assert all(it["remedy"] and it["error"] == "not_well" for it in results if it.get("failed"))
