# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The option `prefer` and the availability zone: which replica is promoted, and what the notes say of the others."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Action, Plan
from unit.builders import NAME, OM, R, S, master_node, replica_node, snapshot_with


def plan(*nodes: NodeView, **request: Any) -> Plan:
    return decide(snapshot_with(*nodes), Request(NAME, **request))


def said(planned: Plan) -> list[str]:
    return [note.removeprefix("prefer: ") for note in planned.notes if note.startswith("prefer: ")]


def test_a_preferred_host_wins_over_the_priority() -> None:
    assert plan(replica_node(S, link={"priority": 200})).new_master == R
    planned = plan(replica_node(S, link={"priority": 200}), prefer=(S.host,))
    assert (planned.new_master, said(planned)) == (S, [])


def test_prefer_deprioritizes_other_replicas_when_sentinel_promotes() -> None:
    steering = plan(prefer=(S.host,), promotion="sentinel").as_result()["steering"]
    assert list(steering) == [str(R)]


def test_a_preferred_host_wins_over_the_version_and_a_note_names_both_versions() -> None:
    planned = plan(replica_node(S, version=(7, 2, 4)), prefer=(S.host,))
    assert (planned.new_master, said(planned)) == (S, [f"{S} runs redis 7.2.4, but the master runs redis 7.0.15"])


def test_replica_priority_not_list_order_decides_among_preferred_hosts() -> None:
    planned = plan(replica_node(S, link={"priority": 10}), prefer=(R.host, S.host))
    assert (planned.new_master, said(planned)) == (S, [])


PASSED_OVER: dict[str, tuple[NodeView, dict[str, Any], str]] = {
    "priority 0": (replica_node(S, link={"priority": 0}), {}, "its replica-priority is 0"),
    "link down": (replica_node(S, link={"link_up": False}), {}, "it has no link to 10.0.0.1:6379"),
    "unreachable": (NodeView(S, error="Connection refused", error_code="unreachable"), {}, "it cannot be queried"),
    "skipped writes": (replica_node(S, info={"unexpected_error_replies": "2"}), {}, "it could not run commands"),
    "too few replicas": (
        replica_node(S, config={"min-replicas-to-write": "3", "min-replicas-max-lag": "10"}),
        {},
        "as a master it would have too few",
    ),
    "avoided": (replica_node(S), {"avoid": (OM.host, S.host)}, "it is on an excluded host"),
    "another target": (replica_node(S), {"target": R}, f"the target is {R}"),
}


@pytest.mark.parametrize(("node", "options", "why"), PASSED_OVER.values(), ids=PASSED_OVER)
def test_note_explains_why_preferred_replica_was_skipped(node: NodeView, options: dict[str, Any], why: str) -> None:
    planned = plan(replica_node(R, link={"priority": 10}), node, prefer=(S.host,), **options)
    (note,) = said(planned)
    assert planned.new_master == R
    assert note.startswith(f"{S} is passed over: {why}")


def test_a_preferred_replica_that_lacks_a_module_is_passed_over() -> None:
    with_module = Profile(modules={"search": "1"})
    nodes = master_node(profile=with_module), replica_node(R, profile=with_module)
    planned = plan(*nodes, replica_node(S, profile=Profile(modules={})), prefer=(S.host,))
    assert planned.new_master == R
    assert said(planned)[0].startswith(f"{S} is passed over: it differs from the master in module search")


@pytest.mark.parametrize(
    ("edited", "named"),
    [((), ["maxmemory", "timeout"]), (("maxmemory",), ["timeout"]), (("maxmemory", "timeout"), [])],
)
def test_note_leaves_out_the_settings_that_the_masters_restart_will_change(edited, named) -> None:
    old, new = (Profile(settings={"maxmemory": f"{value}00000000", "timeout": value}) for value in "12")
    planned = plan(master_node(profile=old), replica_node(R, profile=new), replica_node(S, profile=new), edited=edited)
    notes = " ".join(planned.notes)
    assert [name for name in ("maxmemory", "timeout") if f"{name} (master" in notes] == named


def test_note_lists_preferred_hosts_without_replica() -> None:
    planned = plan(prefer=("typo", OM.host, S.host))
    assert (planned.new_master, said(planned)) == (S, [f"no replica of {NAME} is on typo, {OM.host}"])


def test_switchover_is_refused_if_no_preferred_host_has_server() -> None:
    with pytest.raises(
        RefusedError, match=r"prefer: no server of \S+ is on typo; the servers are on 10\.0\.0\.1"
    ) as caught:
        plan(prefer=("typo",))
    assert caught.value.code == "hosts_unknown"


def test_prefer_does_not_force_switchover_of_master_outside_avoided_hosts() -> None:
    assert plan(avoid=(R.host,), prefer=(S.host,)).action == Action.NOTHING


def zones(master: str, first: str, second: str, **of_second: Any) -> tuple[NodeView, ...]:
    return (
        master_node(info={"availability_zone": master}),
        replica_node(R, info={"availability_zone": first}),
        replica_node(S, info={"availability_zone": second}, **of_second),
    )


def test_tie_between_replicas_goes_to_availability_zone_of_master() -> None:
    planned = plan(*zones("a", "b", "a"), promotion="sentinel")
    assert planned.new_master == S
    assert f"{S} is preferred for its availability zone a, which is the master's" in planned.notes
    assert list(planned.as_result()["steering"]) == [str(R)]


@pytest.mark.parametrize(
    ("nodes", "options"),
    [
        (zones("a", "b", "a", link={"priority": 200}), {}),
        (zones("a", "b", "a", version=(7, 2, 4)), {}),
        (zones("a", "b", "a"), {"prefer": (R.host,)}),
        (zones("a", "a", "a"), {}),
        (zones("", "b", ""), {}),
    ],
    ids=["priority", "version", "prefer", "one zone", "the master has none"],
)
def test_availability_zone_does_not_outrank_priority_version_or_prefer(
    nodes: tuple[NodeView, ...], options: dict[str, Any]
) -> None:
    planned = plan(*nodes, **options)
    assert planned.new_master == R
    assert not [note for note in planned.notes if "zone" in note]


def rewriting(address: Address, state: str = "aof_rewrite_in_progress", **more: Any) -> NodeView:
    return replica_node(address, info={"aof_enabled": "1", state: "1"}, **more)


def about_aof(planned: Plan) -> list[str]:
    return [note.partition(" its append-only file")[0] for note in planned.notes if "append-only" in note]


@pytest.mark.parametrize("state", ["aof_rewrite_in_progress", "aof_rewrite_scheduled"])
def test_a_replica_that_rewrites_its_aof_is_passed_over_also_by_sentinel(state: str) -> None:
    planned = plan(rewriting(R, state), promotion="sentinel")
    assert (planned.new_master, list(planned.as_result()["steering"])) == (S, [str(R)])
    assert about_aof(planned) == [f"{S} is preferred to {R}, which is writing"]


@pytest.mark.parametrize(
    ("other", "request_"),
    [
        (rewriting(S), {}),
        (replica_node(S), {"target": R}),
        (replica_node(S), {"prefer": (R.host,)}),
        (replica_node(S, link={"priority": 200}), {}),
    ],
)
def test_replica_that_rewrites_its_aof_is_awaited_unless_loss_is_accepted(
    other: NodeView, request_: dict[str, Any]
) -> None:
    planned = plan(rewriting(R), other, **request_)
    assert (planned.new_master, planned.awaits_aof) == (R, True)
    assert f"the switchover waits up to 120 s for the append-only file of {R}" in planned.notes
    planned = plan(rewriting(R), other, accept_loss=True, **request_)
    assert not planned.awaits_aof
    assert (planned.new_master, about_aof(planned)) == (R, [f"warning: {R} is still writing"])


def test_master_leaves_its_zone_for_a_first_rewrite_but_not_for_a_routine_one() -> None:
    master, far, near = zones("a", "b", "a")
    near = replace(near, info={**near.info, "aof_enabled": "1", "aof_rewrite_in_progress": "1"})
    first, routine = plan(master, far, near), plan(master, far, replace(near, is_rewrite_routine=True))
    assert (first.new_master, routine.new_master, about_aof(routine)) == (R, S, [])
    assert "although that replica is in the master's availability zone a" in " ".join(first.notes)


def test_plan_only_warns_if_replica_rewriting_aof_cannot_be_deprioritized() -> None:
    planned = plan(rewriting(R, refused={"CONFIG SET": "NOPERM"}), promotion="sentinel")
    assert about_aof(planned) == [f"warning: {R} is still writing"]


def test_aof_rewrite_is_ignored_without_appendonly_or_on_non_target_replica() -> None:
    planned = plan(replica_node(R, info={"aof_enabled": "0", "aof_rewrite_in_progress": "1"}))
    assert (planned.new_master, about_aof(planned), about_aof(plan(rewriting(R), target=S))) == (R, [], [])


@pytest.mark.parametrize(("version", "is_unknown"), [((8, 12, 1), False), ((9, 0, 0), True)])
def test_plan_warns_of_target_version_with_unknown_rdb_format(version: tuple[int, int, int], is_unknown: bool) -> None:
    nodes = master_node(version=(8, 12, 0)), replica_node(R, version=version), replica_node(S, version=version)
    text = f"warning: Redis 9.0.0 is newer than this collection knows, so {OM} may be unable to load its data"
    assert [note[: len(text)] for note in plan(*nodes).notes if "newer than" in note] == [text] * is_unknown
