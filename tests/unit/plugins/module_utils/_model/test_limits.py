# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Below the limits the work grows with the replicas, and no faster. Beyond them a run is refused."""

from __future__ import annotations

import cProfile
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._info.output import deployment_view
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model import limits
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from unit.builders import L0, L1, L2, NAME, master_node, replica_entry, replica_node, sentinel_view, snapshot

WORK: dict[str, Callable[[Snapshot], Any]] = {
    "topology": deployment_view,
    "plan": lambda seen: decide(seen, Request(NAME)).as_result(),
    "checks before": lambda seen: examine(CheckContext(seen), "before"),
    "checks after": lambda seen: examine(CheckContext(seen), "after"),
}


def with_replicas(count: int, are_dead: bool) -> Snapshot:
    """The first replica is always alive."""
    addresses = [Address("192.0.2.50", 7000 + number) for number in range(count)]
    dead = set(addresses[1:] if are_dead else ())
    rows = tuple(
        replica_entry(it, run_id=f"{it.port:040}", flags=frozenset({"slave", *(["s_down"] if it in dead else [])}))
        for it in addresses
    )
    nodes = [
        NodeView(it, error="refused", error_code="unreachable")
        if it in dead
        else replica_node(it, run_id=f"{it.port:040}")
        for it in addresses
    ]
    return snapshot([sentinel_view(it, replicas=rows) for it in (L0, L1, L2)], [master_node(), *nodes])


def calls(work: Callable[[Snapshot], Any], seen: Snapshot) -> int:
    """How many functions the work calls. Unlike its time, that does not depend on the machine."""
    profile = cProfile.Profile()
    profile.runcall(work, seen)
    return sum(entry.callcount for entry in profile.getstats())


@pytest.mark.parametrize("are_dead", [False, True], ids=["alive", "dead"])
@pytest.mark.parametrize("name", WORK)
def test_planning_and_checks_scale_linearly_with_replica_count(name: str, are_dead: bool) -> None:
    few, many = (calls(WORK[name], with_replicas(count, are_dead)) for count in (20, 200))
    assert few < many <= 12 * few


@pytest.mark.parametrize(
    ("require", "most"),
    [
        (limits.require_few_masters, limits.MAX_MASTERS),
        (lambda count: limits.require_few_servers(NAME, replicas=count), limits.MAX_REPLICAS),
        (lambda count: limits.require_few_servers(NAME, sentinels=count), limits.MAX_SENTINELS),
        (limits.require_few_named_sentinels, limits.MAX_SENTINELS),
    ],
    ids=["masters", "replicas", "Sentinels", "named Sentinels"],
)
def test_master_replica_or_sentinel_count_above_limit_is_refused(require: Callable[[int], None], most: int) -> None:
    require(most)
    with pytest.raises(RefusedError, match=f"{most + 1} .* {most}") as refused:
        require(most + 1)
    assert refused.value.code == "too_many_servers"
