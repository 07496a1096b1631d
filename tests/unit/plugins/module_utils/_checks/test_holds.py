# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A held node is shown, is never promoted, and gets no advice that would undo its hold."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.holds import require_no_hold
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.hold import Hold
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_state import hold_cause
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.second_masters import second_masters
from unit.builders import NAME, OM, R, S, master_node, replica_node, snapshot_with
from unit.situations import Case, before, nodes, unreachable, views


def held(node: NodeView, priority: int | None = None) -> NodeView:
    return replace(node, config={**node.config, "masteruser": Hold(priority=priority).marker})


KEPT = held(replica_node(R, link={"link_up": False, "priority": 0}), 100)
SECOND = held(master_node(R, link={"replid": "b" * 40}, info={"db0": "keys=1", "uptime_in_seconds": "1"}))
CASES = [
    Case("none", "no_hold", before(), "ok", ("no node was seen to be on hold (its replication blocked by recover)",)),
    Case("kept", "no_hold", before(views(), nodes(KEPT)), "warning", (f"{R} {hold_cause(KEPT)}",)),
    Case("undecided", "no_hold", before(views(), nodes(SECOND)), "critical", (f"{R} {hold_cause(SECOND)}",)),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_no_hold_check_reports_nodes_held_by_recover(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize("node", [SECOND, held(master_node()), held(replica_node(R, link={"link_up": False}))])
def test_switchover_is_refused_during_unfinished_recovery(node: NodeView) -> None:
    with pytest.raises(RefusedError) as refused:
        decide(snapshot_with(node), Request(NAME, strategy="plain", accept_loss=True))
    assert refused.value.code == "node_held"
    assert "accept_loss" not in refused.value.remedy


def test_switchover_neither_promotes_nor_repoints_replica_held_by_recover() -> None:
    plan = decide(snapshot_with(KEPT), Request(NAME))
    assert (plan.new_master, plan.others, plan.repairs) == (S, (), ())
    with pytest.raises(RefusedError) as refused:
        decide(snapshot_with(KEPT), Request(NAME, target=R))
    assert refused.value.code == "node_held"


@pytest.mark.parametrize("phase", ["before", "after"])
def test_replica_held_by_recover_causes_only_warnings_suggesting_accept_loss(phase: str) -> None:
    found = [check for check in examine(before(views(), nodes(KEPT)), phase) if check.status != "ok"]
    assert {(check.status, f"target={OM} accept_loss=true" in check.remedy) for check in found} == {("warning", True)}


def test_remedy_for_held_node_omits_accept_loss_when_master_is_unreachable() -> None:
    with pytest.raises(RefusedError) as refused:
        require_no_hold(snapshot_with(KEPT, unreachable(OM)), [KEPT])
    assert "accept_loss" not in refused.value.remedy


def test_restarted_second_master_is_not_demoted_while_held_by_recover() -> None:
    master = master_node(info={"uptime_in_seconds": "100"})
    assert second_masters(snapshot_with(master, replace(SECOND, config={})), [R]) == {R: OM}
    assert second_masters(snapshot_with(master, SECOND), [R]) == {}
