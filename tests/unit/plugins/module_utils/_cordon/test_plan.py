# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is decided about cordons from a snapshot alone: by the module `cordon`, by a move, and for the status."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._cordon.plan import CordonRequest, plan_cordon
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import CORDON_PRIORITY, is_cordoned
from unit.builders import (
    L0,
    L1,
    L2,
    NAME,
    OM,
    R,
    S,
    master_entry,
    master_node,
    replica_entry,
    replica_node,
    sentinel_view,
    snapshot,
    snapshot_with,
)

NO_REWRITE = {"CONFIG REWRITE": "NOPERM no permissions"}


def planned(node: NodeView, **options: Any) -> list[int | None]:
    plan = plan_cordon({NAME: snapshot_with(node)}, CordonRequest((R.host,), **options))
    return [it.after for it in plan.changes]


@pytest.mark.parametrize(
    ("node", "code"),
    [
        (replica_node(R, refused=NO_REWRITE), "node_not_permitted"),
        (replica_node(R, refused={"CONFIG SET": "ERR unknown command"}), "command_unavailable"),
        (master_node(refused={"CLIENT LIST": "NOPERM no permissions"}), "node_not_permitted"),
        (NodeView(OM, error="WRONGPASS", error_code="auth"), "node_auth"),
    ],
)
def test_cordon_is_refused_if_node_or_its_master_denies_access(node: NodeView, code: str) -> None:
    with pytest.raises(RefusedError) as caught:
        planned(node)
    assert caught.value.code == code


def test_cordon_plan_ignores_errors_of_unneeded_commands_and_nodes() -> None:
    full = {"CLIENT LIST": "OOM command not allowed when used memory > 'maxmemory'."}
    assert planned(replica_node(R, refused=NO_REWRITE), rewrite_config=False) == [CORDON_PRIORITY + 100]
    assert planned(master_node(refused=full)) == [CORDON_PRIORITY + 100]
    assert planned(NodeView(S, error="WRONGPASS", error_code="auth")) == [CORDON_PRIORITY + 100]


def with_dead_master(*cordoned: Address) -> Snapshot:
    """The replicas cannot be asked either, so only the Sentinels know of a cordon."""
    rows = tuple(replica_entry(it, priority=100 + CORDON_PRIORITY * (it in cordoned)) for it in (R, S))
    dead = master_entry(flags=frozenset({"master", "s_down", "o_down"}))
    views = [replace(sentinel_view(it), master=dead, replicas=rows) for it in (L0, L1, L2)]
    return snapshot(views, [NodeView(it, error="refused", error_code="unreachable") for it in (OM, R, S)])


def test_cordon_state_of_unreachable_replica_is_read_from_sentinels() -> None:
    assert [is_cordoned(with_dead_master(R), it) for it in (OM, R, S)] == [None, True, False]


def test_a_dead_master_is_no_reason_to_promote_a_cordoned_replica() -> None:
    assert decide(with_dead_master(R), Request(NAME)).new_master == S
    with pytest.raises(RefusedError, match="it is cordoned") as caught:
        decide(with_dead_master(R, S), Request(NAME))
    assert caught.value.code == "no_suitable_replica"
