# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a refusal says about the Sentinels that are missing."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import SentinelView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.advice import Advice
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.choice import Choice, RecoverRequest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.evidence import Evidence
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.members import Members
from unit.builders import L0, L1, R, sentinel_view, snapshot


@pytest.mark.parametrize(
    ("other", "said"),
    [(SentinelView(L1, error="timed out", error_code="unreachable"), "answer"), (SentinelView(L1), "report mymaster")],
)
def test_refusal_tells_unreachable_sentinel_from_one_that_lacks_the_master_name(other: SentinelView, said: str) -> None:
    seen = snapshot([sentinel_view(L0), other])
    members = Members(seen.nodes, (), {}, ())
    advice = Advice(Evidence(seen, seen.nodes), members, RecoverRequest("mymaster"), [L0], lambda it: it, True)
    refusal = advice.refusal(Choice(seen.node(R), seen.nodes, {}, frozenset()))
    assert refusal.message == f"only 1 of 2 Sentinels {said}"
