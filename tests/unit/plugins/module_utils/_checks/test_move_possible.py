# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the module `failover` would move this master."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import BEFORE, CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine, findings
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.builders import OM, R, S, master_entry
from unit.situations import Case, before, nodes, unreachable, views

CASES = [
    Case(
        "the failover module would move it",
        "move_possible",
        before(),
        "ok",
        ("the failover module would move the master to 10.0.0.2:6379, with strategy fenced",),
    ),
    Case(
        "a password was changed on one replica",
        "move_possible",
        before(nodes=nodes(unreachable(S, "auth", "it refuses the login: WRONGPASS"))),
        "critical",
        ("a switchover would be refused: node_auth: node 10.0.0.3:6379: it refuses the login: WRONGPASS",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_predicts_whether_switchover_would_be_refused(case: Case) -> None:
    case.verify()


def test_move_possible_does_not_repeat_failure_of_another_check() -> None:
    def failed(case: CheckContext) -> list[str]:
        return [check.name for check in examine(case, BEFORE) if check.status == "critical"]

    assert failed(before(views(quorum_ok=False, quorum_detail="NOQUORUM"))) == ["quorum"]
    assert failed(before(nodes=nodes(unreachable(S)), thresholds={"min_fit_replicas": 2})) == ["fit_replicas"]
    assert failed(before(nodes=nodes(unreachable(S)))) == ["move_possible"]
    assert failed(before(nodes=nodes(unreachable(OM), unreachable(R), unreachable(S)))) == [
        "master_role",
        "fit_replicas",
    ]


@pytest.mark.parametrize(("follower", "leader", "would_move"), [(OM, R, False), (S, R, False), (OM, S, True)])
def test_move_possible_is_omitted_if_node_cannot_authenticate_to_target(
    follower: Address, leader: Address, would_move: bool
) -> None:
    checks = examine(before(logins={(follower, leader): "WRONGPASS"}), BEFORE)
    assert [check.name for check in checks if check.status == "critical"] == ["replication_login"]
    assert [check.status for check in checks if check.name == "move_possible"] == ["ok"] * would_move


def test_dead_master_failover_is_possible_despite_failed_replication_logins() -> None:
    """A plain move tries none."""
    down = views(master=master_entry(flags=frozenset({"master", "s_down", "o_down"})))
    case = before(down, nodes(unreachable(OM)), logins={(S, R): "WRONGPASS", (OM, R): "WRONGPASS"})
    assert [check.detail for check in findings(case, BEFORE) if check.name == "move_possible"] == [
        f"the failover module would move the master to {R}, with strategy plain"
    ]
