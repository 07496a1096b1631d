# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a replica that looks promoted still allows a rollback. In each row, one condition decides."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import FailoverError, failure
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.strategy import Strategy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.faults import crash
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.strategies import trigger_and_promote
from unit.builders import R

IN_DOUBT = "promotion_in_doubt"


@pytest.mark.parametrize(
    ("strategy", "code", "role", "has_crashed", "taken_for_dead"),
    [
        (Strategy.FENCED, IN_DOUBT, "master", True, [False, True]),
        (Strategy.PLAIN, IN_DOUBT, "master", True, [False]),
        (Strategy.FENCED, "trigger_refused", "master", True, [False]),
        (Strategy.FENCED, IN_DOUBT, "slave", True, [False]),
        (Strategy.FENCED, IN_DOUBT, "master", False, [False]),
    ],
)
def test_rollback_is_tried_once_more_only_if_the_replica_has_restarted_as_a_master(
    strategy, code, role, has_crashed, taken_for_dead, monkeypatch
):
    tries = []

    def roll_back(*arguments):
        tries.append(arguments[-1])
        assert len(tries) <= 2, "it would try for ever"
        return failure(code, "it is not rolled back")

    monkeypatch.setattr(trigger_and_promote, "roll_back_if_safe", roll_back)
    monkeypatch.setattr(crash, "role", lambda *_: role)
    monkeypatch.setattr(crash, "has_certainly_crashed", lambda *_: has_crashed)
    plan = SimpleNamespace(strategy=strategy, replica_to_promote=R)
    with pytest.raises(FailoverError):
        trigger_and_promote.recover_from_failed_promotion(Mock(), plan, (), None)
    assert tries == taken_for_dead
