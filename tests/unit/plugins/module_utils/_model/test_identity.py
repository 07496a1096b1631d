# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which servers belong to a deployment, by replid and run id, and which only seem to."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.membership import (
    check_foreign_nodes,
    check_other_names,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.identity import (
    OtherName,
    duplicate_addresses,
    foreign_nodes,
    one_server_once,
    other_names,
    unexplained_watchers,
    unlisted_replicas,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import (
    AttachedReplica,
    Hello,
    parse_hello,
    parse_watchers,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Plan
from unit.builders import (
    L0,
    L1,
    L2,
    NAME,
    OM,
    S2,
    R,
    S,
    master_entry,
    master_node,
    peer_entry,
    replica_entry,
    replica_node,
    sentinel_view,
    snapshot,
)
from unit.situations import unreachable, views, with_view

ELSEWHERE = Address("10.0.9.9", 6379)
A, B, C, F = "a" * 40, "b" * 40, "c" * 40, "f" * 40
DATA = {"loading": "0", "db0": "keys=3,expires=0,avg_ttl=0"}
EMPTY = {"loading": "0"}
ATTACHED = (AttachedReplica(ELSEWHERE, "online", 1, 0),)


def table(*changed: NodeView, **fields: Any) -> Snapshot:
    """A snapshot with three healthy nodes and all others that the Sentinels list. The tests ask whether S2 belongs to the deployment."""
    known = {node.address: node for node in (master_node(), replica_node(R), replica_node(S), *changed)}
    rows = tuple(replica_entry(address) for address in known if address != OM)
    return snapshot(views(replicas=rows), known.values(), **fields)


def replica(link: dict[str, Any], info: dict[str, str] | None = None, **changes: Any) -> NodeView:
    return replica_node(S2, link=link, info=DATA if info is None else info, **changes)


def master(link: dict[str, Any], info: dict[str, str] | None = None) -> NodeView:
    return master_node(S2, link=link, info=DATA if info is None else info)


AFTER_ONE_FAILOVER = master_node(link={"replid": B, "replid2": A, "second_offset": 901})


@pytest.mark.parametrize(
    "nodes",
    [
        pytest.param([replica({})], id="a replica"),
        pytest.param(
            [replica({"replid": F, "sync_in_progress": True, "link_up": False})], id="it synchronizes in full"
        ),
        pytest.param([replica({"replid": F, "link_up": False})], id="it was restarted, and its link is down"),
        pytest.param([replica({"master": S})], id="a chained replica"),
        pytest.param([replica({"master": S, "replid": F, "link_up": False})], id="a chained replica without a link"),
        pytest.param(
            [replica({"master": ELSEWHERE})], id="it follows what the Sentinels do not know, with our history"
        ),
        pytest.param([AFTER_ONE_FAILOVER, master({"replid": A})], id="the old master came back"),
        pytest.param(
            [AFTER_ONE_FAILOVER, replica({"replid": A, "link_up": False, "master": ELSEWHERE})], id="left behind"
        ),
        pytest.param([master({"replid": F}, EMPTY)], id="a node that was started without replicaof, and empty"),
        pytest.param([replica({"replid": F, "link_up": False, "master": ELSEWHERE}, EMPTY)], id="empty and cut off"),
        pytest.param([replica({"replid": F, "master": ELSEWHERE}, {"loading": "1"})], id="it loads its data"),
        pytest.param([unreachable(S2)], id="it cannot be queried"),
        pytest.param([master({"replid": F, "replid2": A})], id="a replica that somebody has promoted"),
        pytest.param([unreachable(OM), replica({"replid": F})], id="the master cannot be queried, it follows it"),
        pytest.param(
            [unreachable(OM), replica({"master": ELSEWHERE})], id="the master cannot be queried, it has the history"
        ),
        pytest.param(
            [unreachable(OM), unreachable(R), unreachable(S), replica({"master": ELSEWHERE})], id="nobody can be"
        ),
    ],
)
def test_own_nodes_in_unusual_replication_states_are_not_flagged_as_foreign(nodes: list[NodeView]) -> None:
    assert foreign_nodes(table(*nodes)) == ()


@pytest.mark.parametrize(
    "nodes",
    [
        pytest.param([replica({"replid": F, "master": ELSEWHERE})], id="a replica of somebody else"),
        pytest.param([replica({"replid": F, "master": ELSEWHERE}, EMPTY)], id="without data"),
        pytest.param([replica({"replid": F, "master": ELSEWHERE, "link_up": False})], id="whose link is down"),
        pytest.param([master({"replid": F})], id="a master"),
        pytest.param([master({"replid": F, "attached": ATTACHED}, EMPTY)], id="a master without data, with a replica"),
        pytest.param(
            [master({"replid": F, "replid2": A, "attached": ATTACHED})], id="a copy of ours with replicas of its own"
        ),
        pytest.param([replica({"replid": F, "replid2": A, "master": ELSEWHERE})], id="a replica of such a copy"),
        pytest.param(
            [AFTER_ONE_FAILOVER, replica({"replid": A, "master": ELSEWHERE})],
            id="a replica of what ours was copied from",
        ),
        pytest.param([unreachable(OM), replica({"replid": F, "master": ELSEWHERE})], id="the master cannot be queried"),
    ],
)
def test_node_of_another_deployment_is_detected_and_blocks_switchover(nodes: list[NodeView]) -> None:
    seen = table(*nodes)
    assert [node.address for node in foreign_nodes(seen)] == [S2]
    for strategy in ("auto", "plain", "coordinated"):
        with pytest.raises(RefusedError) as refused:
            decide(seen, Request(NAME, strategy=strategy))
        assert refused.value.code == "foreign_node"


@pytest.mark.parametrize("strategy", ["auto", "plain", "coordinated"])
@pytest.mark.parametrize("flags", [(), ("s_down", "o_down")], ids=["the master is up", "the master is down"])
def test_manually_promoted_replica_makes_every_strategy_refuse_as_split_brain(
    strategy: str, flags: tuple[str, ...]
) -> None:
    seen = table(master({"replid": F, "replid2": A}), *([unreachable(OM)] if flags else []))
    entry = master_entry(flags=frozenset({"master", *flags}))
    seen = replace(seen, sentinels=tuple(replace(it, master=entry) for it in seen.sentinels))
    with pytest.raises(RefusedError) as refused:
        decide(seen, Request(NAME, strategy=strategy))
    assert refused.value.code == "two_masters"


@pytest.mark.parametrize(
    ("row", "foreign"),
    [
        ({"master": ELSEWHERE}, True),
        ({"master": ELSEWHERE, "link_up": False}, False),
        ({"master": ELSEWHERE, "flags": frozenset({"slave", "s_down"})}, False),
        ({"master": S}, False),
        ({"master": Address("", 0)}, False),
    ],
    ids=["in step", "without a link", "down", "chained", "not known"],
)
def test_unreachable_node_is_foreign_if_sentinels_see_live_link_to_outside_master(
    row: dict[str, Any], foreign: bool
) -> None:
    rows = (replica_entry(R), replica_entry(S), replica_entry(S2, **row))
    seen = snapshot(views(replicas=rows), [master_node(), replica_node(R), replica_node(S), unreachable(S2)])
    assert [node.address for node in foreign_nodes(seen)] == ([S2] if foreign else [])
    assert bool(check_foreign_nodes(seen)[0].remedy) == foreign


def test_plan_does_not_repair_replica_priority_of_foreign_node() -> None:
    """A run that moves the other deployment has raised the priority number of this node."""
    node = replica({"replid": F, "master": ELSEWHERE, "priority": 1_000_000_100})
    plan = decide(table(node), Request(NAME, target=OM))
    assert (plan.action, plan.repairs) == ("nothing", ())


# ---- names and Sentinels -----------------------------------------------------------------------------------------------

OURS = master_entry(run_id="1" * 40)


@pytest.mark.parametrize(
    ("other", "expected"),
    [
        (master_entry(name="other", run_id="1" * 40, address=ELSEWHERE), OM),
        (master_entry(name="other", run_id=""), OM),
        (master_entry(name="other", run_id="2" * 40, address=R), R),
        (master_entry(name="other", run_id="9" * 40, address=ELSEWHERE), None),
    ],
    ids=["by run id", "by address", "a replica", "somebody else's"],
)
def test_node_monitored_under_second_master_name_blocks_switchover(other: Any, expected: Address | None) -> None:
    seen = snapshot(with_view(0, masters=(OURS, other)))
    found = other_names(seen)
    assert found == ([OtherName("other", str(L0), expected)] if expected else [])
    if expected:
        with pytest.raises(RefusedError) as refused:
            decide(seen, Request(NAME))
        assert refused.value.code == "other_names"


@pytest.mark.parametrize(
    ("other", "advised"),
    [
        (master_entry(name="other", address=R, known_replicas=2), True),
        (master_entry(name="other", address=R, known_replicas=0), False),
        (master_entry(name="other", address=OM, known_replicas=2), False),
    ],
    ids=["left behind by a failover", "set up with a replica", "beside it"],
)
def test_remedy_advises_finishing_failover_of_second_master_name_left_on_replica(other: Any, advised: bool) -> None:
    (found,) = check_other_names(snapshot(with_view(0, masters=(OURS, other))))
    assert ("master_name=other" in found.remedy) is advised


IDS = {L0: "a0" * 20, L1: "b1" * 20, L2: "c2" * 20}
STRANGER = "d3" * 20


def watched(watchers: dict[str, int], hellos: tuple[Hello, ...] | None = None, told: bool = True) -> Snapshot:
    """A snapshot whose master shows these Sentinels, by run id; `told`: whether the deployment's Sentinels tell their own run ids."""
    sentinels = [
        sentinel_view(
            address,
            run_id=run_id if told else "",
            peers=tuple(peer_entry(other, run_id=IDS[other]) for other in IDS if other != address),
        )
        for address, run_id in IDS.items()
    ]
    shown = {run_id[:8]: count for run_id, count in watchers.items()}
    seen = snapshot(sentinels, [master_node(watchers=shown), replica_node(R), replica_node(S)])
    return seen if hellos is None else replace(seen, hellos={OM: hellos})


ALL = dict.fromkeys(IDS.values(), 1)


@pytest.mark.parametrize("told", [True, False], ids=["6.2", "6.0"])
def test_connections_of_known_sentinels_are_not_flagged(told: bool) -> None:
    assert unexplained_watchers(watched(ALL, told=told)) == {}
    assert other_names(watched(ALL, told=told)) == []


def test_lone_6_0_sentinel_without_run_id_accounts_for_only_one_pubsub_connection() -> None:
    only = sentinel_view(L0, run_id="", peers=())
    shown = snapshot([only], [master_node(watchers={"a0a0a0a0": 1}), replica_node(R), replica_node(S)])
    assert unexplained_watchers(shown) == {}
    two = snapshot([only], [master_node(watchers={"a0a0a0a0": 1, "d3d3d3d3": 1}), replica_node(R), replica_node(S)])
    assert set(unexplained_watchers(two)[OM]) == {"a0a0a0a0", "d3d3d3d3"}


@pytest.mark.parametrize(("count", "suspicious"), [(2, False), (3, True)])
def test_lone_6_0_sentinel_may_have_two_connections_to_node_listed_twice(count: int, suspicious: bool) -> None:
    rows = (replica_entry(R, run_id="2" * 40), replica_entry(ELSEWHERE, run_id="2" * 40))
    only = sentinel_view(L0, run_id="", peers=(), replicas=rows)
    nodes = [master_node(), replica_node(R, run_id="2" * 40, watchers={"a0a0a0a0": count})]
    assert bool(unexplained_watchers(snapshot([only], nodes))) is suspicious


@pytest.mark.parametrize(
    ("watchers", "hellos", "expected"),
    [
        ({**ALL, STRANGER: 1}, None, [OtherName("", "d3d3d3d3...", OM)]),
        ({**ALL, STRANGER: 1}, (Hello(ELSEWHERE, STRANGER, "legacy", OM),), [OtherName("legacy", str(ELSEWHERE), OM)]),
        ({**ALL, STRANGER: 1}, (Hello(ELSEWHERE, STRANGER, NAME, OM),), [OtherName(NAME, str(ELSEWHERE), OM)]),
        ({**ALL, STRANGER: 1}, (Hello(L0, IDS[L0], NAME, OM),), []),
        ({**ALL, IDS[L1]: 2}, (Hello(L1, IDS[L1], "other", OM),), [OtherName("other", str(L1), OM)]),
        ({**ALL, IDS[L1]: 2}, (Hello(L1, IDS[L1], NAME, OM),), []),
    ],
    ids=[
        "not heard",
        "another name",
        "the same name",
        "a dead connection",
        "one of ours, twice",
        "twice, and one is dead",
    ],
)
def test_extra_monitoring_of_node_is_detected_from_sentinel_connections_and_hellos(
    watchers: dict[str, int], hellos: tuple[Hello, ...] | None, expected: list[OtherName]
) -> None:
    assert other_names(watched(watchers, hellos)) == expected


@pytest.mark.parametrize(("count", "suspicious"), [(2, False), (3, True)])
def test_sentinel_may_have_one_pubsub_connection_per_monitored_master_name(count: int, suspicious: bool) -> None:
    """The module does not listen for a name that a Sentinel has told already."""
    seen = watched({**ALL, IDS[L1]: count})
    telling = [
        replace(view, masters=(OURS, replace(OURS, name="other"))) if view.address == L1 else view
        for view in seen.sentinels
    ]
    assert bool(unexplained_watchers(replace(seen, sentinels=tuple(telling)))) is suspicious


@pytest.mark.parametrize("told", [True, False], ids=["6.2", "6.0"])
@pytest.mark.parametrize(("count", "suspicious"), [(2, False), (3, True)])
def test_sentinel_may_have_two_pubsub_connections_to_node_listed_twice(
    count: int, suspicious: bool, told: bool
) -> None:
    second = replica_entry(ELSEWHERE, run_id="2" * 40)
    seen = watched(ALL, told=told)
    listed = [
        replace(view, replicas=(replica_entry(R, run_id="2" * 40), second, replica_entry(S))) for view in seen.sentinels
    ]
    nodes = [
        master_node(watchers=None),
        replica_node(R, run_id="2" * 40, watchers={IDS[L1][:8]: count}),
        replica_node(S),
    ]
    assert bool(unexplained_watchers(snapshot(listed, nodes))) is suspicious


def test_sentinel_pubsub_clients_and_hello_messages_are_parsed() -> None:
    lines = "".join(
        f"id={number} addr=10.0.0.1:1 name={name} flags=P cmd=subscribe\n"
        for number, name in enumerate(
            ["sentinel-a0a0a0a0-pubsub", "sentinel-a0a0a0a0-pubsub", "sentinel-b1b1b1b1-cmd", ""]
        )
    )
    assert parse_watchers(lines) == {"a0a0a0a0": 2}
    assert parse_hello(f"10.0.9.9,26379,{STRANGER},7,legacy,10.0.0.1,6379,3") == Hello(
        Address("10.0.9.9", 26379), STRANGER, "legacy", OM
    )
    assert parse_hello("x") is None


# ---- hidden replicas ---------------------------------------------------------------------------------------------------


def hidden(node: NodeView) -> Snapshot:
    """A snapshot in which S2 is attached to the master, but the Sentinels list only R and S."""
    link = {"attached": tuple(AttachedReplica(address, "online", 1000, 0) for address in (R, S, S2))}
    return snapshot(nodes=[master_node(link=link), replica_node(R), replica_node(S), node])


@pytest.mark.parametrize("priority", [10, 100, 500])
def test_plan_includes_synced_replica_unlisted_by_sentinel_without_changing_priority(priority: int) -> None:
    plan = decide(hidden(replica_node(S2, link={"priority": priority})), Request(NAME))
    assert plan.new_master in (R, S)
    assert S2 in plan.other_candidates
    assert S2 in plan.others
    assert S2 not in [steering.address for steering in plan.priority_overrides]


@pytest.mark.parametrize(
    "node",
    [unreachable(S2), replica_node(S2, link={"link_up": False}), replica_node(S2, link={"sync_in_progress": True})],
    ids=["cannot be queried", "link down", "synchronizes"],
)
def test_unsynced_replica_unlisted_by_sentinel_blocks_switchover(node: NodeView) -> None:
    with pytest.raises(RefusedError) as refused:
        decide(hidden(node), Request(NAME))
    assert refused.value.code == "hidden_replica"


@pytest.mark.parametrize("node", [replica_node(S2), replica_node(S2, link={"sync_in_progress": True})])
def test_replica_unlisted_by_sentinel_is_refused_as_target(node: NodeView) -> None:
    with pytest.raises(RefusedError) as refused:
        decide(hidden(node), Request(NAME, target=S2))
    assert refused.value.code == "hidden_replica"
    assert str(S2) in refused.value.message


def outcome(node: NodeView, **options: Any) -> Plan | str:
    try:
        return decide(hidden(node), Request(NAME, **{"promotion": "sentinel", **options}))
    except RefusedError as error:
        return error.code


@pytest.mark.parametrize(
    ("priority", "options", "expected"),
    [
        (10, {"avoid": (OM.host, S2.host)}, "hidden_replica"),
        (100, {"avoid": (OM.host, S2.host)}, "hidden_replica"),
        (500, {"avoid": (OM.host, S2.host)}, R),
        (0, {"avoid": (OM.host, S2.host)}, R),
        (10, {"avoid": (OM.host,)}, R),
        (10, {"target": S}, "hidden_replica"),
        (500, {"target": S}, S),
        # The module promotes the wanted replica itself. The leading Sentinel accepts that, whichever replica it had chosen.
        (10, {"target": S, "promotion": "program"}, S),
        (10, {"avoid": (OM.host, S2.host), "promotion": "program"}, R),
    ],
)
def test_switchover_is_refused_if_sentinel_could_promote_unwanted_unlisted_replica(
    priority: int, options: dict[str, Any], expected: Address | str
) -> None:
    found = outcome(replica_node(S2, link={"priority": priority}), **options)
    assert (found.new_master if isinstance(found, Plan) else found) == expected


def test_replica_listed_under_another_address_does_not_count_as_unlisted() -> None:
    assert unlisted_replicas(hidden(replica_node(S2, run_id="3" * 40))) == ()


# ---- one server, several addresses -------------------------------------------------------------------------------------


def test_nodes_with_same_run_id_are_merged() -> None:
    second = replica_node(S2, run_id="2" * 40)
    nodes, merged = one_server_once([master_node(), replica_node(R), second, unreachable(S), unreachable(ELSEWHERE)])
    assert [node.address for node in nodes] == [OM, R, S, ELSEWHERE]
    assert merged == {S2: R}


@pytest.mark.parametrize(
    ("row", "expected"),
    [
        (replica_entry(S2, run_id="2" * 40), [(R, S2)] * 3),
        (replica_entry(S2, run_id="0" * 40), [(OM, S2)] * 3),
        (replica_entry(S2, run_id="2" * 40, flags=frozenset({"slave", "s_down"})), []),
        (replica_entry(S2, run_id=""), []),
    ],
    ids=["a replica", "the master", "one address is dead", "never seen"],
)
def test_server_listed_under_two_live_addresses_blocks_switchover(
    row: Any, expected: list[tuple[Address, ...]]
) -> None:
    seen = snapshot(views(replicas=(replica_entry(R), replica_entry(S), row)))
    assert [found.addresses for found in duplicate_addresses(seen)] == expected
    if expected:
        with pytest.raises(RefusedError) as refused:
            decide(seen, Request(NAME))
        assert refused.value.code == "one_address"


def test_unresolvable_replica_names_count_as_unlisted_only_if_sentinel_lists_fewer() -> None:
    """The names are counted against the replicas that Sentinel lists and that follow. One name more means that a replica is hidden."""
    called = [Address(f"redis-{number}", 6379) for number in (2, 3, 4)]

    def seen(names: list[Address]) -> Snapshot:
        rows = tuple(AttachedReplica(name, "online", 1000, 0) for name in names)
        nowhere = [NodeView(name, error="the name cannot be resolved", error_code="unreachable") for name in names]
        return snapshot(nodes=(master_node(link={"attached": rows}), replica_node(R), replica_node(S), *nowhere))

    assert unlisted_replicas(seen(called[:2])) == ()
    assert [node.address for node in unlisted_replicas(seen(called))] == called
