# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`plain` is neither advised nor carried out where doing nothing would keep more writes."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.diagnosis import state_result
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind, RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._status.rows import with_outage
from unit.builders import NAME, OM, R, S, master_node, replica_node, snapshot
from unit.plugins.module_utils._state.test_deployment_state import SILENT, SITUATIONS
from unit.situations import nodes, unreachable, views

PLAIN = Request(NAME, strategy="plain", expected_master=OM)
RESTARTED = {"link_up": False, "backlog_active": False}
STALLED = replace(unreachable(OM), error_kind=ErrorKind.NO_REPLY)


@pytest.mark.parametrize(
    ("changed", "code"),
    [
        ([STALLED], "master_not_down"),
        ([master_node(info={"loading": "1"}, config={"appendonly": "yes"})], "loss_not_accepted"),
        ([unreachable(OM), unreachable(S), replica_node(R, link=RESTARTED)], "loss_not_accepted"),
        ([unreachable(OM), replica_node(R, link={**RESTARTED, "priority": 1})], "loss_not_accepted"),
    ],
)
def test_plain_failover_needs_accept_loss_if_master_may_have_newer_data(changed: list[NodeView], code: str) -> None:
    seen = snapshot(views(master=SILENT), nodes(*changed))
    with pytest.raises(RefusedError) as refused:
        decide(seen, PLAIN)
    assert refused.value.code == code
    assert "strategy=plain" not in state_result(seen)["remedy"]
    assert decide(seen, replace(PLAIN, accept_loss=True)).strategy == "plain"


def test_plain_failover_of_sdown_master_picks_replica_that_did_not_restart() -> None:
    down = replace(SILENT, flags=frozenset({"master", "s_down"}))
    assert decide(snapshot(views(master=down), nodes(STALLED, replica_node(S, link=RESTARTED))), PLAIN).new_master == R


@pytest.mark.parametrize(
    ("earlier_s", "asked_later_s", "is_cut_off"),
    [(0, 0, False), (6, 0, True), (0, 6, False), (6, 6, True)],
)
def test_plain_failover_is_refused_if_replicas_disconnected_before_master_died(
    earlier_s: int, asked_later_s: int, is_cut_off: bool
) -> None:
    link = {"link_up": False, "link_down_s": SILENT.last_ok_ping_ms // 1000 + earlier_s + asked_later_s}
    replicas = [
        replace(replica_node(it, link=link, info={"uptime_in_seconds": "9000"}), answered_ms=1000 * asked_later_s)
        for it in (R, S)
    ]
    seen = snapshot(views(master=SILENT), nodes(unreachable(OM), *replicas))
    assert ("strategy=plain" in state_result(seen)["remedy"]) != is_cut_off
    if is_cut_off:
        with pytest.raises(RefusedError, match=r"lost their link \d s before"):
            decide(seen, PLAIN)
    else:
        assert decide(seen, PLAIN).strategy == "plain"


def test_no_handover_is_planned_for_a_dead_master() -> None:
    seen = snapshot(views(master=SILENT, coordinated=True), nodes(unreachable(OM)))
    with pytest.raises(RefusedError) as refused:
        decide(seen, Request(NAME))
    assert (refused.value.code, refused.value.remedy) == ("master_silent", state_result(seen)["remedy"])


def test_status_is_critical_only_if_applications_cannot_write() -> None:
    assert [check.status for check in with_outage(SITUATIONS["demoted"][0], [])] == ["critical"]
    assert with_outage(SITUATIONS["cut off"][0], []) == with_outage(snapshot(), []) == []
