# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""There is one list of hard requirements. The pre-check fails on what the move would refuse, and the other way round."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import BEFORE
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine, planned
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.finding import CRITICAL
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.strategies import is_down
from unit.plugins.module_utils._checks.all_cases import TABLE
from unit.situations import Case

SITUATIONS = [case for case in TABLE if case.phase == BEFORE]

BEYOND_A_PLAN = {
    # This is a demand of the caller, beyond what a move needs.
    "fit_replicas",
    # These checks write files, so they run only if an option asks for them.
    "sentinel_config_writable",
    "node_config_writable",
    # The move tries the same logins itself, right after it has planned.
    "replication_login",
    # Only some servers tell this, and only to a user who may ask. The promotion does not need it.
    "sentinel_user",
    # The move is the cure.
    "master_writable",
}
"""Checks that fail for reasons that a plan cannot see."""


def failed(case: Case) -> set[str]:
    return {check.name for check in examine(case.context, BEFORE) if check.status == CRITICAL}


@pytest.mark.parametrize("case", SITUATIONS, ids=str)
def test_pre_check_fails_whenever_switchover_would_be_refused(case: Case) -> None:
    if isinstance(planned(case.context), RefusedError):
        assert failed(case)
    else:
        assert "move_possible" not in failed(case)


@pytest.mark.parametrize("case", SITUATIONS, ids=str)
def test_switchover_is_refused_whenever_required_pre_check_fails(case: Case) -> None:
    wrong = failed(case) - BEYOND_A_PLAN
    found = planned(case.context)
    if wrong and not isinstance(found, RefusedError):
        # A master that is down does not stop the move: a failover is made for this case.
        assert wrong == {"master_seen"}
        assert is_down(case.context.snapshot)
