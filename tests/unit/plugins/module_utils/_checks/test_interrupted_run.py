# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an interrupted run may have left on the nodes: its fence, raised priorities, a pause."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import (
    fenced_nodes,
    overridden_nodes,
    plain_priority,
)
from unit.builders import (
    OM,
    R,
    S,
    master_node,
    replica_node,
    snapshot,
)
from unit.situations import (
    Case,
    after,
    before,
    case_after,
    follower,
    new_master,
    nodes,
    nodes_after,
    settings,
)

CASES = [
    Case(
        "no fence", "no_fence", before(), "ok", ("no reachable node refuses writes because of an interrupted run",), ""
    ),
    Case(
        "a fence",
        "no_fence",
        before(
            nodes=nodes(
                master_node(config=settings(min_replicas_to_write="2000000001", min_replicas_max_lag="1000000010"))
            )
        ),
        "warning",
        (
            "10.0.0.1:6379 refuses writes, because a run has raised min-replicas-to-write, and was interrupted or is still going",
        ),
        "The next run of redis_ha.sentinel.failover restores min-replicas-to-write. Or, if no run is in progress,"
        " send the node CONFIG SET min-replicas-max-lag 10 and CONFIG SET min-replicas-to-write 1, "
        "then CONFIG REWRITE.",
    ),
    Case(
        "settings may not be read",
        "no_fence",
        before(nodes=nodes(master_node(config={}))),
        "ok",
        ("not known: CONFIG GET min-replicas-to-write gave no value on 10.0.0.1:6379",),
    ),
    Case(
        "no steering",
        "no_steering",
        before(),
        "ok",
        ("no temporary replica-priority from an interrupted run was seen",),
        "",
    ),
    Case(
        "steering",
        "no_steering",
        before(
            nodes=nodes(
                replica_node(S, config=settings(replica_priority="1000000090"), link={"priority": 1_000_000_090})
            )
        ),
        "warning",
        ("10.0.0.3:6379 has a temporary replica-priority from a run that was interrupted or is still going",),
        "The next run of redis_ha.sentinel.failover restores the priority. Or, if no run is in progress, send the"
        " node CONFIG SET replica-priority 90, then CONFIG REWRITE.",
    ),
    Case("no pause", "no_pause", before(), "ok", ("writes are not paused on any reachable node",), ""),
    Case(
        "a pause",
        "no_pause",
        before(held={OM: "INFO says paused_actions write for 8123 ms more", R: "", S: ""}),
        "warning",
        ("writes are paused on 10.0.0.1:6379: INFO says paused_actions write for 8123 ms more",),
        "Another run may be in progress: wait two seconds and check again. If the pause is still there, send CLIENT UNPAUSE to this node.",
    ),
    Case(
        "a pause cannot be seen",
        "no_pause",
        before(held={OM: None, R: "", S: ""}),
        "ok",
        ("not known: neither PFCOUNT nor CLIENT LIST showed whether writes are paused on 10.0.0.1:6379",),
    ),
    case_after(
        id="no fence",
        name="no_fence",
        context=after(),
        status="ok",
        details=("no reachable node refuses writes because of an interrupted run",),
    ),
    case_after(
        id="a fence",
        name="no_fence",
        context=after(
            nodes=nodes_after(
                new_master(config={"min-replicas-to-write": "2000000000", "min-replicas-max-lag": "1000000010"})
            )
        ),
        status="critical",
        details=(
            "10.0.0.2:6379 refuses writes, because a run has raised min-replicas-to-write, and was interrupted or is still going",
        ),
        remedy=(
            "Run redis_ha.sentinel.failover with the current master as target: the run restores"
            " min-replicas-to-write. Or, if no run is in progress, send the node CONFIG SET min-replicas-max-lag 10 and CONFIG SET"
            " min-replicas-to-write 0, then CONFIG REWRITE."
        ),
    ),
    case_after(
        id="no steering",
        name="no_steering",
        context=after(),
        status="ok",
        details=("no temporary replica-priority from an interrupted run was seen",),
    ),
    case_after(
        id="steering",
        name="no_steering",
        context=after(nodes=nodes_after(follower(S, config={}, link={"priority": 1_000_000_100}))),
        status="critical",
        details=("10.0.0.3:6379 has a temporary replica-priority from a run that was interrupted or is still going",),
        remedy=(
            "Run redis_ha.sentinel.failover with the current master as target: the run restores the priority. Or, if no run is in progress,"
            " send the node CONFIG SET replica-priority 100, then CONFIG REWRITE."
        ),
    ),
    case_after(
        id="no pause",
        name="no_pause",
        context=after(),
        status="ok",
        details=("writes are not paused on any reachable node",),
    ),
    case_after(
        id="a pause",
        name="no_pause",
        context=after(held={R: "PFCOUNT is not answered within 0.5 s, twice, while PING is"}),
        status="critical",
        details=("writes are paused on 10.0.0.2:6379: PFCOUNT is not answered within 0.5 s, twice, while PING is",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_report_leftover_fence_priority_override_and_write_pause(case: Case) -> None:
    case.verify()


def test_original_settings_are_decoded_from_leftover_fence_and_priority_values() -> None:
    left = {
        "min-replicas-to-write": "2000000002",
        "min-replicas-max-lag": "1000000007",
        "replica-priority": "1000000090",
    }
    seen = snapshot(nodes=nodes(master_node(config=left), replica_node(S, config={}, link={"priority": 1_000_000_001})))
    assert fenced_nodes(seen) == {OM: (2, 7)}
    assert overridden_nodes(seen) == {OM: 90, S: 1}
    assert [plain_priority(value) for value in (0, 100, 1_000_000_000, 1_000_000_100)] == [0, 100, 0, 100]
