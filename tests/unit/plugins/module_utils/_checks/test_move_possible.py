# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the module `failover` would move this master."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import BEFORE, CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from unit.builders import OM, R, S
from unit.situations import Case, before, nodes, unreachable, views

CASES = [
    Case(
        "the module would move it",
        "move_possible",
        before(),
        "ok",
        ("the module would move it to 10.0.0.2:6379, fenced",),
    ),
    Case(
        "a password was changed on one replica",
        "move_possible",
        before(nodes=nodes(unreachable(S, "auth", "it refuses the login: WRONGPASS"))),
        "critical",
        ("the module would refuse to move it: node_auth: node 10.0.0.3:6379: it refuses the login: WRONGPASS",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_finding(case: Case) -> None:
    case.verify()


def test_what_another_check_has_said_is_not_said_again() -> None:
    def failed(case: CheckContext) -> list[str]:
        return [check.name for check in examine(case, BEFORE) if check.status == "critical"]

    assert failed(before(views(quorum_ok=False, quorum_detail="NOQUORUM"))) == ["quorum"]
    assert failed(before(nodes=nodes(unreachable(S)), thresholds={"min_fit_replicas": 2})) == ["fit_replicas"]
    assert failed(before(nodes=nodes(unreachable(S)))) == ["move_possible"]
    assert failed(before(nodes=nodes(unreachable(OM), unreachable(R), unreachable(S)))) == [
        "master_role",
        "fit_replicas",
    ]
