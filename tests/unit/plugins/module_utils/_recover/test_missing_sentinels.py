# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a refusal says about the Sentinels that are missing."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import SentinelView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.advice import Advice
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.choice import Choice, RecoverRequest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.evidence import Evidence
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.members import Members, members_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.plan import require_no_rival
from unit.builders import L0, L1, R, master_entry, master_node, sentinel_view, snapshot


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


def test_lone_master_is_refused_beside_a_master_with_unknown_sentinels_but_not_one_of_another_name() -> None:
    nodes = [master_node(), master_node(R, link={"replid": "b" * 40}, watchers={"ffffffff": "10.0.0.2"})]
    rival = snapshot([sentinel_view(L0, replicas=())], nodes)
    with pytest.raises(RefusedError, match=str(R)):
        require_no_rival(members_of(rival, [R]), rival)
    other = snapshot([sentinel_view(L0, replicas=(), masters=(master_entry(name="other", address=R),))], nodes)
    members = members_of(other, [R])
    assert list(members.strangers) == [R]
    require_no_rival(members, other)
