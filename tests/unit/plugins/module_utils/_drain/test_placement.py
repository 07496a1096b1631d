# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of a drain (which masters leave the hosts, and where each goes), and its result."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import product
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.placement import (
    DrainPlan,
    DrainRequest,
    Row,
    pace,
    plan_drain,
    spread,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._drain.result import drain_result
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Host, NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.result import nothing_done
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import OVERRIDE_PRIORITY
from unit.builders import (
    L0,
    L1,
    L2,
    master_entry,
    master_node,
    replica_entry,
    replica_node,
    sentinel_view,
)

H1, H2, H3, H4 = (f"10.1.0.{number}" for number in (1, 2, 3, 4))


def deployment(name: str, *hosts: str, **by_host: Mapping[str, Any]) -> Snapshot:
    """A healthy master on the first host, with a replica on each other host. ``on_2`` changes the replica on the host whose address ends in 2."""
    port = 7000 + int(name.rpartition("-")[2])
    master, *replicas = (Address(host, port) for host in hosts)
    changes = {address: dict(by_host.get(f"on_{address.host[-1]}", {})) for address in replicas}
    entry = master_entry(name=name, address=master)
    rows = tuple(
        replica_entry(address, master=master, **changes[address].pop("entry", {}), run_id=f"{name}{address.host}")
        for address in replicas
    )
    views = tuple(
        sentinel_view(it, master=entry, current=master, replicas=rows, masters=(entry,)) for it in (L0, L1, L2)
    )
    return Snapshot(name, views, (master_node(master), *(_replica(it, master, changes[it]) for it in replicas)))


def _replica(address: Address, master: Address, changes: dict[str, Any]) -> NodeView:
    link = {"master": master, **changes.pop("link", {})}
    return replica_node(address, link=link, role=Role("replica", 1000, master, "connected"), **changes)


def several(*snapshots: Snapshot) -> dict[str, Snapshot]:
    return {snapshot.master_name: snapshot for snapshot in snapshots}


def request(*hosts: str, **changes: Any) -> DrainRequest:
    return DrainRequest(hosts, Request(""), **changes)


def planned(snapshots: Iterable[Snapshot], *hosts: str, **changes: Any) -> DrainPlan:
    return plan_drain(several(*snapshots), request(*hosts, **changes))


def where(plan: DrainPlan) -> dict[str, str | None]:
    """The host that each master goes to; the error code if the move is refused; ``None`` if there is nothing to do."""
    return {row.name: _where(row) for row in plan.rows}


def _where(row: Row) -> str | None:
    if row.refused is not None:
        return row.refused.code
    return row.plan.new_master.host if row.plan and row.plan.new_master else None


# ---- spread ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("choices", "load", "expected"),
    [
        ({}, {}, []),
        ({"a": ["x"]}, {"x": 9, "y": 0}, [("x", 10), ("y", 0)]),
        ({name: ["x", "y"] for name in "abcd"}, {}, [("x", 2), ("y", 2)]),
        ({name: ["x", "y"] for name in "abcd"}, {"x": 4}, [("x", 4), ("y", 4)]),
        # Masters with one choice only push the others to another host.
        ({"a": ["x"], "b": ["x"], "c": ["x", "y"], "d": ["x", "y"]}, {}, [("x", 2), ("y", 2)]),
        # A master that has a host already may have to go on to another one, to make room for the next.
        ({"a": ["x", "y"], "b": ["x", "y"], "c": ["y", "z"], "d": ["x", "y"]}, {}, [("x", 2), ("y", 1), ("z", 1)]),
        ({"a": ["x"], "b": []}, {}, [("x", 1)]),
    ],
)
def test_spread_minimizes_master_count_on_busiest_host(
    choices: dict[str, list[str]], load: dict[str, int], expected: list[tuple[str, int]]
) -> None:
    given, final = spread(choices, load)
    assert sorted(final.items()) == expected
    assert set(given) == {name for name, hosts in choices.items() if hosts}
    assert all(host in choices[name] for name, host in given.items())


def test_spread_gives_each_master_its_first_choice_if_load_stays_even() -> None:
    assert spread({"a": ["y", "x"], "b": ["x", "y"]}, {})[0] == {"a": "y", "b": "x"}


def test_spread_matches_brute_force_optimum() -> None:
    """The test compares with every spread that there is."""
    numbers = random.Random(7)
    for _round in range(60):
        hosts = ["w", "x", "y", "z"][: numbers.randint(2, 4)]
        load = {host: numbers.randint(0, 3) for host in hosts}
        choices = {f"m{number}": numbers.sample(hosts, numbers.randint(1, len(hosts))) for number in range(6)}
        _given, final = spread(choices, load)
        every = (Counter(load) + Counter(given) for given in product(*choices.values()))
        best = min(sorted((it.get(host, 0) for host in hosts), reverse=True) for it in every)
        assert sorted(final.values(), reverse=True) == best


# ---- plan ------------------------------------------------------------------------------------------------------------


def test_masters_leave_the_host_and_spread_over_the_others() -> None:
    plan = planned([deployment(f"m-{number}", H1, H2, H3) for number in range(4)], H1)
    assert Counter(where(plan).values()) == {H2: 2, H3: 2}
    assert plan.load == {H1: 4, H2: 0, H3: 0}
    assert plan.load_after == {H1: 0, H2: 2, H3: 2}
    assert all(row.request.target == row.plan.new_master for row in plan.rows if row.plan)


def test_tie_between_equally_loaded_hosts_goes_to_best_replica() -> None:
    """The last replica is on the same host as the first one."""
    snapshot = deployment("m-0", H1, H2, H3, H4)
    plan = planned([replace(snapshot, identities={Address(H4, 7000): Address(H2, 7100)})], H1)
    assert where(plan) == {"m-0": H2}


def test_placement_counts_masters_already_on_destination_hosts() -> None:
    there = [deployment(f"m-{number}", H2, H3) for number in range(2)]
    leaving = [deployment(f"m-{number}", H1, H2, H3) for number in (2, 3)]
    plan = planned([*there, *leaving], H1)
    assert where(plan) == {"m-0": None, "m-1": None, "m-2": H3, "m-3": H3}
    assert not any(row.is_to_do for row in plan.rows if row.name in ("m-0", "m-1"))


def test_placement_counts_masters_not_selected_for_drain() -> None:
    others = {f"other-{number}": Host(H2, H2) for number in range(2)}
    leaving = replace(deployment("m-0", H1, H2, H3), master_hosts=others)
    assert where(planned([leaving], H1)) == {"m-0": H3}


def test_explicit_targets_are_honored_and_count_toward_host_load() -> None:
    snapshots = [deployment(f"m-{number}", H1, H2, H3) for number in range(4)]
    targets = {"m-1": Address(H2, 7001), "m-3": Address(H2, 7003)}
    assert where(planned(snapshots, H1, targets=targets)) == {"m-0": H3, "m-1": H2, "m-2": H3, "m-3": H2}


def test_replica_priority_takes_precedence_over_even_spread() -> None:
    late = {"link": {"priority": 200}, "entry": {"priority": 200}}
    snapshots = [deployment(f"m-{number}", H1, H2, H3, on_3=late) for number in range(3)]
    assert set(where(planned(snapshots, H1)).values()) == {H2}


def test_matching_server_version_takes_precedence_over_even_spread() -> None:
    newer = {"version": (7, 2, 0), "compatible_version": (7, 2, 0)}
    snapshots = [deployment(f"m-{number}", H1, H2, H3, on_2=newer) for number in range(3)]
    assert set(where(planned(snapshots, H1)).values()) == {H3}


def test_placement_skips_replica_at_maxclients() -> None:
    full = {"info": {"loading": "0", "maxclients": "60", "connected_clients": "60"}}
    on_2 = [deployment(f"m-{number}", H1, H2, H3, on_2=full) for number in range(2)]
    on_3 = [deployment(f"m-{number}", H1, H2, H3, on_3=full) for number in (2, 3)]
    assert where(planned([*on_2, *on_3], H1)) == {"m-0": H3, "m-1": H3, "m-2": H2, "m-3": H2}


@pytest.mark.parametrize(
    ("ill", "hosts", "code"),
    [
        (deployment("m-0", H1, H2), (H1, H2), "avoid_leaves_nobody"),
        (
            deployment("m-0", H1, H4, on_4={"entry": {"link_up": False, "link_down_ms": 99999}}),
            (H1, H2),
            "no_suitable_replica",
        ),
        # The only fit replica is on a host that is to be left, too.
        (
            deployment("m-0", H1, H2, H4, on_4={"entry": {"link_up": False, "link_down_ms": 99999}}),
            (H1, H2),
            "no_suitable_replica",
        ),
        (deployment("m-0", H1), (H1, H2), "no_replica"),
    ],
)
def test_master_without_eligible_replica_is_refused_while_others_are_planned(
    ill: Snapshot, hosts: Sequence[str], code: str
) -> None:
    plan = planned([ill, deployment("m-1", H1, H2, H3)], *hosts)
    assert where(plan)["m-1"] == H3
    assert where(plan)["m-0"] in (code, "target_link_down", "target_disconnected")
    refused = next(row.refused for row in plan.rows if row.name == "m-0")
    assert refused is not None
    assert refused.remedy


def test_a_target_on_a_host_to_leave_is_refused() -> None:
    targets = {"m-0": Address(H2, 7000)}
    assert where(planned([deployment("m-0", H1, H2, H3)], H1, H2, targets=targets)) == {"m-0": "target_avoided"}


def test_leftover_priority_repair_is_planned_when_only_replica_is_on_drained_host() -> None:
    left = {"config": {"replica-priority": str(100 + OVERRIDE_PRIORITY)}}
    (row,) = planned([deployment("m-0", H2, H1, H3, on_3=left)], H1).rows
    assert (row.action, row.moves, row.is_to_do) == ("nothing", False, True)


def test_dry_run_does_not_count_repair_as_switchover() -> None:
    left = {"config": {"replica-priority": str(100 + OVERRIDE_PRIORITY)}}
    plan = planned([deployment("m-0", H2, H1, H3, on_3=left), deployment("m-1", H1, H4)], H1)
    result = drain_result(plan, DrainRequest((H1,), Request("")), {}, check_mode=True)
    assert result["msg"] == f"Masters on {H1}: 1 to be moved, 1 to be repaired without a switchover."


def test_interrupted_switchover_counts_toward_load_of_its_target_host() -> None:
    for begun, free in ((H2, H3), (H3, H2)):
        whole = deployment("m-0", H1, H2, H3)
        demoted = _replica(Address(H1, 7000), Address(begun, 7000), {})
        plan = planned([replace(whole, nodes=(demoted, *whole.nodes[1:])), deployment("m-1", H1, H2, H3)], H1)
        assert [(row.action, row.plan.new_master.host) for row in plan.rows] == [("finish", begun), ("move", free)]
        assert [(it["host"], it["masters_planned"]) for it in plan.hosts_as_result()] == [(H1, 0), (H2, 1), (H3, 1)]


def test_deployment_without_node_on_drained_hosts_is_not_repaired() -> None:
    left = {"config": {"replica-priority": str(100 + OVERRIDE_PRIORITY)}}
    (row, _other) = planned([deployment("m-0", H2, H3, on_3=left), deployment("m-1", H1, H4)], H1).rows
    assert not row.is_to_do


def test_drain_of_only_unknown_hosts_is_refused_listing_known_hosts() -> None:
    with pytest.raises(RefusedError) as caught:
        planned([deployment("m-0", H1, H2)], "10.9.9.9", "db-7")
    assert caught.value.code == "hosts_unknown"
    assert all(text in caught.value.message for text in ("10.9.9.9", "db-7", H1, H2))


def test_drain_proceeds_with_one_known_host_and_reports_unknown_hosts() -> None:
    plan = planned([deployment("m-0", H1, H2)], "10.9.9.9", H1)
    assert plan.unknown_hosts == ("10.9.9.9",)
    assert where(plan) == {"m-0": H2}


def test_target_for_unknown_master_name_is_refused() -> None:
    with pytest.raises(RefusedError) as caught:
        planned([deployment("m-0", H1, H2)], H1, targets={"m-9": Address(H2, 7000)})
    assert caught.value.code == "targets_unknown"


def test_drained_host_name_matches_nodes_by_resolved_address() -> None:
    snapshot = deployment("m-0", H1, H2)
    named = replace(snapshot, hosts={"db-1": (H1,)})
    assert where(planned([named], "db-1")) == {"m-0": H2}


@pytest.mark.parametrize(
    ("at_once", "recheck_ms", "then"),
    [(4, None, 4), (4, 5.0, 4), (2, 5.0, 3), (3, 20.0, 3), (4, 40.0, 2), (3, 40.0, 1), (1, 4000.0, 1)],
)
def test_parallelism_shrinks_on_slow_replies_and_grows_on_fast_replies(
    at_once: int, recheck_ms: float | None, then: int
) -> None:
    assert pace(at_once, 4, recheck_ms) == then


# ---- result ----------------------------------------------------------------------------------------------------------


def moved(old: Address, new: Address, outcome: str = "switched", **changes: Any) -> dict[str, Any]:
    """What a single move returns."""
    masters = {"old_master": old.as_result(), "new_master": new.as_result()}
    ended = {"outcome": outcome, "changed": True, "phase": "settle", "lossless": True, "write_gap_ms": 12.5}
    return {**nothing_done(), **masters, **ended, **changes}


@pytest.mark.parametrize("outcome", ["refused", "aborted"])
def test_refused_or_aborted_switchover_reports_master_at_old_address(outcome: str) -> None:
    plan = planned([deployment("m-0", H1, H2)], H1)
    ended = moved(Address(H1, 7000), Address(H2, 7000), outcome, failed=True, msg="It lags.", remedy="Wait.")
    result = drain_result(plan, request(H1), {"m-0": ended}, check_mode=False)
    (master,) = result["masters"]
    assert (master["new_master"], master["planned_master"]) == (f"{H1}:7000", f"{H2}:7000")
    assert result["diff"]["after"]["masters"] == {"m-0": f"{H1}:7000"}


def test_check_mode_result_lists_server_versions_per_master() -> None:
    newer = {"version": (8, 0, 2), "compatible_version": (8, 0, 2)}
    plan = planned([deployment("m-0", H1, H2, H3, on_3=newer), deployment("m-1", H1, H2)], H1)
    masters = drain_result(plan, request(H1), {}, check_mode=True)["masters"]
    assert [master["server_versions"].get(f"{H3}:7000") for master in masters] == ["redis 8.0.2", None]


def test_drain_result_reports_outcome_per_master_and_totals() -> None:
    snapshots = [deployment("m-0", H1, H2), deployment("m-1", H1), deployment("m-2", H2, H3), deployment("m-3", H1, H3)]
    plan = planned(snapshots, H1)
    results = {
        "m-0": moved(Address(H1, 7000), Address(H2, 7000)),
        "m-3": moved(
            Address(H1, 7003),
            Address(H3, 7003),
            "incomplete",
            failed=True,
            error="left_to_do",
            msg="Mend it.",
            remedy="So.",
        ),
    }
    result = drain_result(plan, request(H1), results, check_mode=False)
    by_name = {master["name"]: master for master in result["masters"]}
    assert {name: master["outcome"] for name, master in by_name.items()} == {
        "m-0": "switched",
        "m-1": "refused",
        "m-2": "unchanged",
        "m-3": "incomplete",
    }
    assert result["counts"] == {"switched": 1, "unchanged": 1, "refused": 1, "incomplete": 1}
    assert (result["failed"], result["changed"], result["error"]) == (True, True, "masters_left")
    assert result["longest_write_gap_ms"] == 12.5
    assert (by_name["m-0"]["old_master"], by_name["m-0"]["new_master"]) == (f"{H1}:7000", f"{H2}:7000")
    assert by_name["m-0"]["planned_master"] == f"{H2}:7000"
    assert all(name in result["msg"] for name in ("m-1", "m-3", "Mend it."))
    assert len({frozenset(master) for master in result["masters"]}) == 1, "each has the same keys"


def test_check_mode_returns_the_plan() -> None:
    plan = planned([deployment("m-0", H1, H2), deployment("m-1", H2, H3)], H1)
    result = drain_result(plan, request(H1), {}, check_mode=True)
    assert result["counts"] == {"planned": 1, "unchanged": 1}
    assert (result["changed"], result.get("failed")) == (True, None)
    assert result["plan"] == [
        {"name": "m-0", "action": "move", "old_master": f"{H1}:7000", "planned_master": f"{H2}:7000", "reason": None}
    ]
    assert result["hosts"] == [
        {"host": H1, "masters": 1, "masters_planned": 0},
        {"host": H2, "masters": 1, "masters_planned": 2},
        {"host": H3, "masters": 0, "masters_planned": 0},
    ]


def test_planned_switchover_that_never_started_fails_task() -> None:
    plan = planned([deployment("m-0", H1, H2)], H1)
    result = drain_result(plan, request(H1), {}, check_mode=False)
    assert result["counts"] == {"not_begun": 1}
    assert (result["failed"], result["changed"]) == (True, False)
    assert result["masters"][0]["error"] == "not_begun"


@pytest.mark.parametrize("check_mode", [False, True])
def test_master_named_as_own_target_is_refused_only_on_a_drained_host(check_mode: bool) -> None:
    targets = {"m-0": Address(H1, 7000), "m-1": Address(H2, 7001)}
    plan = planned([deployment("m-0", H1, H2), deployment("m-1", H2, H1)], H1, targets=targets)
    result = drain_result(plan, request(H1), {}, check_mode)
    assert where(plan) == {"m-0": "target_avoided", "m-1": None}
    assert (result["error"], result["counts"]) == ("masters_left", {"refused": 1, "unchanged": 1})


def test_drain_of_host_without_masters_reports_no_change() -> None:
    plan = planned([deployment("m-0", H2, H1)], H1)
    result = drain_result(plan, request(H1), {}, check_mode=False)
    assert (result["changed"], result.get("failed"), result["counts"]) == (False, None, {"unchanged": 1})


# ---- prefer, and the availability zone -------------------------------------------------------------------------------


def preferring(snapshots: Iterable[Snapshot], *hosts: str) -> DrainPlan:
    return plan_drain(several(*snapshots), DrainRequest((H1,), Request("", prefer=hosts)))


def test_masters_are_spread_over_the_preferred_hosts_alone() -> None:
    plan = preferring((deployment(f"cache-{number}", H1, H2, H3, H4) for number in range(4)), H3, H4, "typo")
    assert Counter(where(plan).values()) == {H3: 2, H4: 2}
    assert plan.unknown_hosts == ("typo",)


def test_a_master_without_an_eligible_preferred_replica_goes_elsewhere() -> None:
    down = deployment("cache-1", H1, H2, H3, on_3={"link": {"link_up": False}})
    plan = preferring([down, deployment("cache-2", H1, H4)], H3)
    assert where(plan) == {"cache-1": H2, "cache-2": H4}
    first, second = drain_result(plan, request(H1), {}, check_mode=True)["masters"]
    assert any(it.startswith(f"prefer: {H3}:7001 is passed over: it has no link to") for it in first["notes"])
    assert f"prefer: no replica of cache-2 is on {H3}" in second["notes"]


def test_a_drain_is_refused_if_no_preferred_host_has_a_server() -> None:
    with pytest.raises(RefusedError, match=r"prefer: no server of .+ is on typo"):
        preferring([deployment("cache-1", H1, H2)], "typo")


def test_masters_are_spread_within_their_zone() -> None:
    zone = {"info": {"availability_zone": "a"}}
    snapshots = [deployment(f"cache-{number}", H1, H2, H3, H4, on_3=zone, on_4=zone) for number in range(4)]
    zoned = [replace(it, nodes=(replace(it.nodes[0], **zone), *it.nodes[1:])) for it in snapshots]
    assert Counter(where(planned(zoned, H1)).values()) == {H3: 2, H4: 2}
