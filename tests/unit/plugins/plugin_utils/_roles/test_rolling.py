# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rolling maintenance: the order of the hosts, which of them may go together, what is refused, and where a later run goes on."""

from __future__ import annotations

import copy
import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext, ProbeResults
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.host_match import host_addresses
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.health import Health, Topology
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import Move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import Answer, script_arguments
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.move_back import plan_failback
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.batch import (
    Batch,
    Takedown,
    plan_takedown,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.groups import read_groups
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.moves import give_back, with_results
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.order import targets
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import connection, plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.restart import Restart
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.state_file import (
    Record,
    end,
    read_record,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.steps import Steps
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.stop import hook_failure
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.turn import Progress, StopError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window
from unit.builders import OM, R, S, snapshot

HOSTS = {f"redis-{number}": [f"192.0.2.{number}", f"redis-{number}"] for number in range(1, 6)}
NOW = "2026-10-05T02:00:00Z"
LATER = "2026-10-05T03:00:00Z"


def node(number: int, port: int, role: str, **more: Any) -> dict[str, Any]:
    replication = {"priority": 100, **more.pop("replication", {})}
    state = more.pop("state", "master" if role == "master" else "in_sync")
    return {
        "address": f"192.0.2.{number}:{port}",
        "error": None,
        "state": state,
        "in_sync": state == "in_sync",
        "foreign": False,
        "role": role,
        "replication": replication,
        **more,
    }


def sentinel(number: int, others: int, quorum: int, **more: Any) -> dict[str, Any]:
    return {
        "address": f"192.0.2.{number}:26379",
        "error": None,
        "quorum": quorum,
        "sentinels": [{}] * others,
        **more,
    }


def master(
    port: int, numbers: Sequence[int], watched_by: Sequence[int] = (1, 2, 3), quorum: int = 2, **of_node: Any
) -> dict[str, Any]:
    """A master on the first of these hosts, with replicas on the others; ``of_node`` changes the last replica."""
    nodes = [node(number, port, "replica") for number in numbers]
    nodes[0] = node(numbers[0], port, "master")
    if of_node:
        nodes[-1] = node(numbers[-1], port, "replica", **of_node)
    return {
        "master": f"192.0.2.{numbers[0]}:{port}",
        "nodes": nodes,
        "sentinels": [sentinel(number, len(watched_by) - 1, quorum) for number in watched_by],
    }


def asked(masters: Mapping[str, Any], **more: Any) -> dict[str, Any]:
    return {
        "maintenance": "restart",
        "wanted": [],
        "hosts": HOSTS,
        "groups": {"redis": list(HOSTS)},
        "serial": 1,
        "min_replicas": 1,
        "rewrite_config": True,
        "waivers": [],
        "state": "",
        "now": NOW,
        "masters": masters,
        "health": [],
        **more,
    }


MIXED = {
    "shop": master(6379, (1, 2, 3)),
    "cart": master(6380, (1, 3, 4)),
    "user": master(6381, (2, 4, 5)),
}


CROSSED = {"shop": master(6379, (1, 2, 3)), "cart": master(6380, (2, 1, 3))}
"""Each master is on the host where the other one belongs."""


def test_hosts_without_a_master_come_first_then_those_with_the_fewest() -> None:
    found = plan(asked(MIXED))
    assert found["refusal"] == ""
    assert found["order"] == ["redis-3", "redis-4", "redis-5", "redis-2", "redis-1"]
    assert found["serial"] == [1, 1, 1, 1, 1]
    assert found["lines"][0].strip() == "1. redis-3: has no master now"
    assert found["lines"][-1].strip() == "5. redis-1: needs a switchover of cart, shop"
    assert found["summary"] == (
        "A real run would maintain these hosts in turn: redis-3, redis-4, redis-5, redis-2, redis-1. It would move cart, shop, user."
    )


def test_plan_includes_addresses_of_all_discovered_sentinels() -> None:
    assert plan(asked(MIXED))["sentinels"] == ["192.0.2.1:26379", "192.0.2.2:26379", "192.0.2.3:26379"]


def test_hosts_with_nodes_of_same_master_never_share_batch() -> None:
    # Seven Sentinels run on other hosts, so only the data nodes keep hosts apart here.
    elsewhere = tuple(range(11, 18))
    masters = {
        "shop": master(6379, (1, 2, 3), elsewhere, 4),
        "cart": master(6380, (4, 5, 3), elsewhere, 4),
    }
    found = plan(asked(masters, serial=2))
    assert found["batches"] == [["redis-2", "redis-5"], ["redis-3"], ["redis-1", "redis-4"]]
    for batch in found["batches"]:
        for view in masters.values():
            on_batch = [row for row in view["nodes"] if f"redis-{row['address'].split('.')[3].split(':')[0]}" in batch]
            assert len(on_batch) <= 1


def test_sentinel_hosts_share_batch_only_if_quorum_remains() -> None:
    apart = {"shop": master(6379, (4, 5), (1, 2, 3), 2)}
    assert plan(asked(apart, serial=3, min_replicas=0, wanted="redis-1,redis-2"))["serial"] == [1, 1]
    five = {"shop": master(6379, (4, 5), (1, 2, 3, 11, 12), 3)}
    assert plan(asked(five, serial=3, min_replicas=0, wanted="redis-1,redis-2,redis-3"))["serial"] == [2, 1]


REFUSED: dict[str, tuple[dict[str, Any], str]] = {
    "no maintenance": (asked(MIXED, maintenance=""), "Set rolling_maintenance_tasks"),
    "a host that nobody has": (asked(MIXED, wanted=["redis-9"]), "no host redis-9; the nearest name is redis-1"),
    "a name unlike any": (asked(MIXED, wanted=["cache"]), "no host and no group cache"),
    "an inventory without servers": (
        asked({"shop": master(6379, (11, 12, 13), (11, 12, 13))}),
        "No host of the inventory matches a server",
    ),
    "a host without a server": (
        asked({"shop": master(6379, (1, 2, 3))}, wanted=["redis-1", "redis-5"]),
        "redis-5 matches no server",
    ),
    "the quorum would be lost": (
        asked({"shop": master(6379, (1, 2, 3), (1, 2, 3), 3)}),
        "redis-1, redis-2, redis-3 cannot be taken down: 2 of 3 Sentinels of shop would be left, and 3 are needed",
    ),
    "a Sentinel is down already": (
        asked(
            {
                "shop": {
                    **MIXED["shop"],
                    "sentinels": [sentinel(1, 2, 2), sentinel(2, 2, 2), sentinel(3, 2, 2, error="x")],
                }
            }
        ),
        "1 of 3 Sentinels of shop would be left, and 2 are needed",
    ),
    "a node on no host of the inventory, which may be the host that goes": (
        asked({"shop": master(6379, (11, 2, 3))}),
        "cannot be taken down: no inventory host matches 192.0.2.11:6379 of shop. Set redis_ha_address",
    ),
    "every replica would be away": (
        asked({"shop": master(6379, (1, 2))}),
        "redis-1, redis-2 cannot be taken down: 0 replicas of shop in sync would be left, and 1 is required (rolling_min_replicas)",
    ),
    "the other replica is not in sync": (
        asked({"shop": master(6379, (1, 2, 3), state="link_down")}),
        "redis-1, redis-2 cannot be taken down: 0 replicas of shop in sync",
    ),
    "the other replica is chained, and would lose its link": (
        asked({"shop": master(6379, (1, 2, 3), state="follows_another")}),
        "redis-1, redis-2 cannot be taken down: 0 replicas of shop in sync",
    ),
    "the Sentinels disagree": (
        asked({"shop": {**MIXED["shop"], "master": None}}),
        "the Sentinels do not report one master of shop",
    ),
    "the check before": (
        asked(MIXED, health=[{"item": "shop", "checks": [{"name": "quorum", "status": "critical", "detail": "none"}]}]),
        "The pre-check failed: shop: quorum: none",
    ),
    "a node is held": (
        asked(
            MIXED,
            health=[{"item": "shop", "checks": [{"name": "no_hold", "status": "warning", "detail": "A is held"}]}],
        ),
        "A is held",
    ),
    "a check that could not be made": (
        asked(MIXED, health=[{"item": "shop", "msg": "no Sentinel"}]),
        "The pre-check failed: shop: no Sentinel",
    ),
    "a file of something else": (asked(MIXED, state="[]"), "was not written by this role"),
    "a file that another user owns": (
        asked(MIXED, state="unreadable"),
        "The state file exists and cannot be read, so the finished hosts are not known.",
    ),
    "two hosts with one address": (
        asked(MIXED, hosts={**HOSTS, "cache-2": ["192.0.2.2", "cache-2"]}),
        "In the inventory redis-2 and cache-2 have the address of 192.0.2.2:6379.",
    ),
    "one machine under both of its names": (
        asked(MIXED, hosts={**HOSTS, "cache-2": ["192.0.2.2", "cache-2"]}, wanted="redis-2,cache-2"),
        "If they are one machine, name the hosts to maintain in rolling_hosts, each by one name.",
    ),
}


@pytest.mark.parametrize("case", REFUSED)
def test_unsafe_or_misconfigured_maintenance_is_refused_with_reason(case: str) -> None:
    seen, reason = REFUSED[case]
    found = plan(seen)
    assert reason in found["refusal"]
    assert found["refusal"].endswith("Nothing was done.")
    assert found["order"] == []


def test_waived_critical_check_does_not_block_maintenance() -> None:
    health = [{"item": "shop", "checks": [{"name": "modules", "status": "critical", "detail": "x"}]}]
    assert plan(asked(MIXED, health=health, waivers="modules"))["refusal"] == ""


def test_machine_with_two_inventory_names_is_maintained_under_requested_name() -> None:
    hosts = {"cache-2": ["192.0.2.2", "cache-2"], **HOSTS}
    found = plan(asked(MIXED, hosts=hosts, wanted="redis"))
    assert (found["refusal"], set(found["order"])) == ("", set(HOSTS))
    step = takedown(at(["redis-2"], addresses=hosts))
    assert (step.refusal, step.leave) == ("", ("192.0.2.2",))


def with_shared_address(wanted: str, **hostvars: Mapping[str, str]) -> tuple[dict[str, Any], dict[str, Any]]:
    """The inputs of a plan and of a batch. The master is on 192.0.2.1, and a Sentinel on 192.0.2.11."""
    inventory = {name: {"ansible_host": HOSTS[name][0]} for name in ("redis-2", "redis-3")} | hostvars
    hosts = {"hosts": host_addresses(inventory), "shared": host_addresses(inventory, shared=True)}
    masters = {"shop": master(6379, (1, 2, 3), (11, 2, 3))}
    inputs = asked(masters, wanted=wanted, **hosts)
    return inputs, at(
        [], addresses=hosts["hosts"], shared=hosts["shared"], topology={"masters": masters}, state=plan(inputs)["state"]
    )


@pytest.mark.parametrize("wanted", ["r", ""])
@pytest.mark.parametrize(("ssh", "announced"), [("192.0.2.1", "192.0.2.11"), ("192.0.2.11", "192.0.2.1")])
def test_machine_with_two_addresses_is_drained_under_either_inventory_name(
    wanted: str, ssh: str, announced: str
) -> None:
    hostvars = {"web": {"ansible_host": ssh}, "r": {"ansible_host": ssh, "redis_ha_address": announced}}
    inputs, batch = with_shared_address(wanted, **hostvars)
    found = plan(inputs)
    assert (found["refusal"], found["order"]) == ("", ["r"] if wanted else ["redis-2", "redis-3", "web", "r"])
    for host in {"web", "r"} & set(found["order"]):
        step = takedown({**batch, "hosts": [host]})
        assert (step.refusal, names(step), step.touched) == ("", ["shop"], ("shop",))
        assert step.avoid == ("192.0.2.1",)


def test_node_on_ssh_address_of_maintained_host_counts_as_down() -> None:
    hostvars = {"web": {"ansible_host": "192.0.2.1"}}
    hostvars["r"] = {"ansible_host": "192.0.2.1", "redis_ha_address": "192.0.2.11"}
    inputs, _batch = with_shared_address("r", **hostvars)
    assert "1 replica of shop in sync would be left" in plan({**inputs, "min_replicas": 2})["refusal"]


def test_node_on_shared_ssh_address_is_drained_but_not_cordoned() -> None:
    hostvars = {"redis-1": {"ansible_host": "192.0.2.1"}}
    hostvars["redis-2"] = {"ansible_host": "192.0.2.1", "redis_ha_address": "192.0.2.2"}
    inputs, batch = with_shared_address("", **hostvars)
    assert (
        "  2. redis-2: needs a switchover of shop, because this host may be the same machine as redis-1"
        in plan(inputs)["lines"]
    )
    state = {**batch["state"], "done": ["redis-1", "redis-3"]}
    step = takedown({**batch, "hosts": ["redis-2"], "state": state})
    assert (step.refusal, step.targets) == ("", {"shop": "192.0.2.3:6379"})
    assert (step.leave, step.avoid) == (("192.0.2.2",), ("192.0.2.1", "192.0.2.2"))


def test_drain_avoids_both_inventory_hosts_that_share_ssh_address() -> None:
    hostvars = {f"redis-{n}": {"ansible_host": "198.51.100.1", "redis_ha_address": f"192.0.2.{n}"} for n in (1, 2)}
    inputs, batch = with_shared_address("", **hostvars)
    assert plan(inputs)["order"][0] == "redis-3"
    for host in ("redis-1", "redis-2"):
        step = takedown({**batch, "hosts": [host], "state": {**batch["state"], "done": ["redis-3"]}})
        assert (step.refusal, step.targets) == ("", {"shop": "192.0.2.3:6379"})
        assert step.avoid == ("192.0.2.1", "192.0.2.2")


@pytest.mark.parametrize("login", ["192.0.2.1", "198.51.100.1"])
@pytest.mark.parametrize(
    ("first", "second", "moved"),
    [
        ({}, {"ansible_port": 2202}, []),
        ({"ansible_port": 2201}, {"ansible_ssh_port": 2202}, []),
        ({"ansible_port": 2222}, {"ansible_port": "2222"}, ["shop"]),
        ({}, {"ansible_port": 22}, ["shop"]),
    ],
)
def test_same_ssh_address_with_different_port_counts_as_separate_machine(login, first, second, moved) -> None:
    hostvars = {
        f"redis-{n}": {"ansible_host": login, "redis_ha_address": f"192.0.2.{n}", **port}
        for n, port in enumerate((first, second), 1)
    }
    _inputs, batch = with_shared_address("", **hostvars)
    assert names(takedown({**batch, "hosts": ["redis-2"]})) == moved


@pytest.mark.parametrize(("forwarded", "is_refused"), [("r", False), ("web", True)])
def test_a_sentinel_behind_a_port_forward_does_not_take_down_the_gateways_node(forwarded, is_refused) -> None:
    hostvars = {"web": {"ansible_host": "192.0.2.1"}}
    hostvars["r"] = {"ansible_host": "192.0.2.1", "redis_ha_address": "192.0.2.11"}
    hostvars[forwarded]["ansible_port"] = "2222"
    inputs, _batch = with_shared_address("r", **hostvars)
    assert bool(plan({**inputs, "min_replicas": 2})["refusal"]) == is_refused


@pytest.mark.parametrize(
    ("maintenance", "login", "priority", "avoided", "is_stuck"),
    [
        ("restart", "198.51.100.1", 0, 1, False),
        ("restart", "198.51.100.1", 100, 2, False),
        *((name, "198.51.100.1", 0, 2, True) for name in ("own.yml", "reboot", "upgrade")),
        pytest.param("own.yml", "198.51.100.1", 100, 2, False, id="remedy: a priority"),
        pytest.param("own.yml", "192.0.2.{}", 0, 1, False, id="remedy: own addresses"),
    ],
)
def test_only_a_restart_moves_the_master_within_a_shared_machine(maintenance, login, priority, avoided, is_stuck):
    hostvars = {f"redis-{n}": {"ansible_host": login.format(n), "redis_ha_address": f"192.0.2.{n}"} for n in (1, 2)}
    inputs, batch = with_shared_address("redis-1", **hostvars)
    inputs["masters"]["shop"]["nodes"][2]["replication"]["priority"] = priority
    planned = plan({**inputs, "maintenance": maintenance})
    refused = {"masters": [{"name": "shop", "outcome": "refused", "error": "no_eligible_replica", "msg": "None."}]}
    ended = Visit({**batch, "hosts": ["redis-1"], "state": planned["state"], "drain": refused})
    assert (planned["refusal"], len(ended.steps.plan.avoid)) == ("", avoided)
    for text in (planned["summary"], ended.stopped["msg"]):
        assert ("shop cannot be on redis-2 while redis-1 is maintained" in text) is is_stuck


def test_hosts_possibly_running_nodes_of_same_master_never_share_batch() -> None:
    hostvars = {f"redis-{n}": {"ansible_host": f"192.0.2.{n}"} for n in (1, 2)}
    hostvars |= {f"s{n}": {"ansible_host": f"192.0.2.{n}", "redis_ha_address": f"192.0.2.1{n}"} for n in (1, 2)}
    hosts = {"hosts": host_addresses(hostvars), "shared": host_addresses(hostvars, shared=True)}
    masters = {"shop": master(6379, (1, 2), range(11, 16)), "cart": master(6380, (2, 1), range(11, 16))}
    assert plan(asked(masters, serial=3, min_replicas=0, **hosts))["serial"] == [1, 1, 1, 1]


def test_ssh_address_shared_by_all_nodes_is_treated_as_gateway() -> None:
    hostvars = {f"redis-{n}": {"ansible_host": "192.0.2.1", "redis_ha_address": f"192.0.2.{n}"} for n in (1, 2, 3)}
    inputs, _batch = with_shared_address("", **hostvars)
    assert [line.strip() for line in plan(inputs)["lines"]] == [
        "1. redis-2: has no master now",
        "2. redis-3: has no master now",
        "3. redis-1: needs a switchover of shop",
        "The run may miss Sentinels that match no inventory host: 192.0.2.11:26379.",
    ]


def test_min_replicas_0_allows_maintenance_with_single_replica() -> None:
    pair = {"shop": master(6379, (4, 5))}
    assert plan(asked(pair, min_replicas=0, wanted=["redis-4", "redis-5"]))["order"] == ["redis-5", "redis-4"]


# ---- going on ------------------------------------------------------------------------------------------------------


def state(done: Sequence[str], hosts: Sequence[str] = tuple(HOSTS), ended_at: str = "") -> str:
    masters = {"shop": "192.0.2.1:6379"}
    record = Record("restart", tuple(hosts), tuple(done), masters, NOW, ended_at)
    return json.dumps(record.as_result())


def test_resumed_run_skips_finished_hosts_and_keeps_original_master_locations() -> None:
    found = plan(asked(MIXED, state=state(["redis-3", "redis-4"]), now=LATER))
    assert found["order"] == ["redis-5", "redis-2", "redis-1"]
    assert found["state"]["masters"] == {"shop": "192.0.2.1:6379"}
    assert found["state"]["began_at"] == NOW
    assert found["lines"][:2] == [
        f"resumes the maintenance that was begun at {NOW} and last worked on 60 minutes ago",
        "done before: redis-3, redis-4",
    ]


def test_new_maintenance_refuses_to_lift_preexisting_cordon() -> None:
    masters = {**MIXED, "shop": master(6379, (1, 2, 3), cordoned=True)}
    assert "would lift the existing cordon on redis-3" in plan(asked(masters, cordon=True))["refusal"]
    assert plan(asked(masters))["refusal"] == ""
    assert plan(asked(masters, cordon=True, wanted=["redis-4"]))["refusal"] == ""
    assert plan(asked(masters, cordon=True, state=state(["redis-4"])))["refusal"] == "", "a stopped run has set it"


def unfit(name: str, check: str = "fit_replicas") -> dict[str, Any]:
    return {"item": name, "checks": [{"name": check, "status": "critical", "detail": "none"}]}


def resumed(masters: Mapping[str, Any], *health: Mapping[str, Any], cordon: bool = True) -> dict[str, Any]:
    return plan(asked(masters, cordon=cordon, min_replicas=0, state=state([], list(HOSTS)[:3]), health=health))


@pytest.mark.parametrize(("at_first", "at_resume"), [(True, True), (True, False), (False, True)])
def test_resumed_run_remembers_replicas_ineligible_before_maintenance_began(at_first: bool, at_resume: bool) -> None:
    def health(is_blocked: bool) -> list[dict[str, Any]]:
        blockers = [{"address": "192.0.2.2:6379", "error": "target_too_small"}] * is_blocked
        return [{"item": "shop", "checks": [], "promotion_blockers": blockers}]

    masters = {"shop": master(6379, (1, 2, 3))}
    stored = json.dumps({**plan(asked(masters, health=health(at_first)))["state"], "in_hand": ["redis-2"]})
    found = plan(asked(masters, health=health(at_resume), state=stored))
    assert found["state"].get("blocked_before", []) == ["192.0.2.2:6379"] * at_first


def test_its_own_cordon_on_the_only_replica_does_not_keep_a_maintenance_from_resuming() -> None:
    masters = {"shop": master(6379, (1, 2), cordoned=True), "cart": master(6380, (1, 3))}
    assert resumed(masters, unfit("shop"))["refusal"] == ""
    assert "shop: fit_replicas" in resumed(masters, unfit("shop"), cordon=False)["refusal"]
    assert "shop: quorum" in resumed(masters, unfit("shop", "quorum"))["refusal"]
    assert "cart: fit_replicas" in resumed(masters, unfit("cart"))["refusal"]
    masters["shop"] = master(6379, (1, 2), cordoned=True, state="link_down")
    assert "shop: fit_replicas" in resumed(masters, unfit("shop"))["refusal"]


def test_resumed_run_starts_with_host_left_cordoned() -> None:
    masters = {"shop": master(6379, (1, 2), cordoned=True), "cart": master(6380, (2, 1))}
    assert resumed(masters)["order"] == ["redis-2", "redis-3", "redis-1"]


def test_completed_state_file_starts_new_maintenance() -> None:
    found = plan(asked(MIXED, state=state(list(HOSTS), ended_at=NOW), now=LATER))
    assert len(found["order"]) == 5
    assert found["state"]["began_at"] == LATER
    assert found["state"]["masters"]["cart"] == "192.0.2.1:6380"


def test_resumed_run_repeats_no_host_if_only_failback_remains() -> None:
    moved = {**MIXED, "shop": master(6379, (2, 1, 3))}
    found = plan(asked(moved, state=state(list(HOSTS)), now=LATER, give_back=True))
    assert (found["refusal"], found["order"]) == ("", [])
    assert found["state"]["masters"] == {"shop": "192.0.2.1:6379"}, "where they were before the first run"
    # Somebody has given them back, or nobody wants that: this is the next maintenance.
    for masters, is_wanted in ((MIXED, True), (moved, False)):
        assert len(plan(asked(masters, state=state(list(HOSTS)), give_back=is_wanted))["order"]) == 5


def test_a_file_of_other_hosts_that_is_not_done_is_refused() -> None:
    found = plan(asked(MIXED, state=state([], ["db-1", "db-2"])))
    assert f"a maintenance of db-1, db-2 that was begun at {NOW}" in found["refusal"]


def test_unfinished_state_file_for_other_maintenance_tasks_is_refused() -> None:
    found = plan(asked(MIXED, maintenance="reboot", state=state(["redis-3"])))
    assert found["refusal"] == (
        f"rolling_state_file belongs to a maintenance of {', '.join(HOSTS)} that was begun at {NOW} with rolling_maintenance_tasks=restart "
        "and is not done. Finish that maintenance, name another state file, or remove this one. Nothing was done."
    )
    assert plan(asked(MIXED, maintenance="reboot"))["state"]["maintenance"] == "reboot"
    ended = plan(asked(MIXED, maintenance="reboot", state=state(list(HOSTS), ended_at=NOW)))
    assert (ended["refusal"], ended["state"]["maintenance"]) == ("", "reboot")


# ---- host by host --------------------------------------------------------------------------------------------------


def at(batch: Sequence[str], done: Sequence[str] = (), **more: Any) -> dict[str, Any]:
    """The fields of a ``Batch``, the ``state`` file before it, and what topology_info returns."""
    given = {"addresses": HOSTS, "min_replicas": 1, "began_at": NOW}
    return {"hosts": list(batch), "state": state(done), "topology": {"masters": MIXED}, **given, **more}


def takedown(seen: Mapping[str, Any], prechecks: Sequence[Any] = ()) -> Takedown:
    masters, health = parse(Topology, seen["topology"]).masters, [parse(Health, it) for it in prechecks]
    return plan_takedown(parse(Batch, seen), read_record(seen["state"]), masters, health)


def names(plan: Takedown) -> list[str]:
    return [move.name for move in plan.moves]


STEPS = ("finish", "check", "drain", "verify", "prove", "uncordon", "release")
AFTER_A_QUERY = ("copy_without_hook", "restore_sentinel_edits", "check_folders", "check_takeover")
HOOK_AFTER = {"check": "before", "drain": "maintenance", "verify": "after"}


class Files:
    """Stands in for the hosts. `calls` has the action, the host and the other arguments of each call of the script."""

    def __init__(self):
        self.calls, self.answers = [], {}

    def run_script(self, actions):
        self.calls += [(it[0], host, *it[1:]) for host, it in script_arguments(actions).items()]
        return [parse(Answer, it) for action in set(actions.values()) for it in self.answers.get(action, ())]

    def look(self, files, _running, writes_note):
        return self.run_script(dict.fromkeys(files, "look"))

    def copy(self, files, _running):
        return self.run_script(dict.fromkeys(files, "copy"))


class Visit:
    """Runs the steps for a batch, as the action plugin does.

    Args:
        seen: The result of ``at``. A key with the name of a module, or ``after`` for the post-check, has the module's
            result. A list has one for each call.
        fails_at: The number of the call that ends like a killed module, or like a full disk.
        failed_stage: The task file that fails.
    """

    def __init__(self, seen=None, steps=STEPS, fails_at=-1, failed_stage="", lost=(), must_restart=(), **options):
        self.seen, self.fails_at, self.files = seen or at(["redis-1"]), fails_at, Files()
        self.files.answers = self.seen.get("on_hosts", {})
        self.calls, self.arguments, self.written, self.lines, self.stopped = [], {}, [], [], {"stage": "", "msg": ""}
        limits = dict.fromkeys(("max_parallel", "max_lag_bytes", "timeout", "stall_timeout"), 5) | {"poll_interval": 0}
        options = {**limits, "rewrite_config": True, "cordon": True, "postcheck": True, "min_sentinels": 2, **options}
        options = {"before_tasks": "", "after_tasks": "", **options}
        progress = Progress(parse(Batch, self.seen), self.seen["state"])
        effects = (self.module, self.store, self.lines.extend, lambda: LATER, self.files)
        restarts = {host: Restart("1", True, {}, {}) for host in must_restart}
        self.steps = Steps(progress, options, {"timeout": 77}, *effects, restarts)
        try:
            for step in steps:
                self.run(step)
                failures = {failed_stage: "broken"} if HOOK_AFTER.get(step) == failed_stage else {}
                self.steps.note_hosts(lost if step == "check" else (), {self.seen["hosts"][0]: failures})
        except StopError:
            self.steps.store = lambda _state: ""
            self.stopped = self.steps.record_stop()
        self.state = self.stopped.get("state", self.steps.progress.state)

    def run(self, step):
        """Run a step as the next task does, and return the calls of the script that it makes."""
        self.steps.progress = parse(Progress, json.loads(json.dumps(asdict(self.steps.progress))))
        # Only these steps follow a query in their task.
        self.steps.seen = self.steps.seen if step in AFTER_A_QUERY else None
        self.files.calls = []
        self.steps.run(step)
        return self.files.calls

    def fails(self, call):
        self.calls.append(call)
        return len(self.calls) - 1 == self.fails_at

    def store(self, state):
        self.written.append(state)
        return "disk full" * self.fails("store")

    def module(self, name, arguments):
        self.arguments[name] = arguments
        if self.fails(name):
            return {"rc": -9}
        if asked := arguments.get("_health"):
            result = self.seen.get(asked["phase"], {"checks": []})
            return {"health": [{**result, "item": name} for name in asked["master_names"]]}
        usual = {"topology_info": self.seen["topology"], "drain": {"masters": SWITCHED}}
        result = self.seen.get(name, usual.get(name, {"nodes": [], "settled": True}))
        return result.pop(0) if isinstance(result, list) else result


def row(name: str, outcome: str, old: int, new: int, port: int = 6379) -> dict[str, Any]:
    places = {"old_master": f"192.0.2.{old}:{port}", "new_master": f"192.0.2.{new}:{port}"}
    return {"name": name, "outcome": outcome, "msg": outcome, "lossless": outcome == "switched" or None, **places}


SWITCHED = [row("shop", "switched", 1, 3), row("cart", "switched", 1, 4, 6380)]


def begin(seen: Mapping[str, Any]) -> dict[str, Any]:
    """The state file just before the drain."""
    return Visit(seen, ("check", "drain")).written[0]


def watched_by(numbers: Sequence[int], silent: int = 0, quorum: int = 2, **of_node: Any) -> dict[str, Any]:
    """A master on the first three hosts. The inventory has no host for a Sentinel from 11 on."""
    rows = [sentinel(it, len(numbers) - 1, quorum, error="refused" if it == silent else None) for it in numbers]
    return {"shop": {**master(6379, (1, 2, 3), **of_node), "sentinels": rows}}


@pytest.mark.parametrize(
    ("masters", "host", "said"),
    [
        (watched_by((11, 12, 13), 13), "redis-2", ""),
        (watched_by((1, 12, 3), 3), "redis-2", "no inventory host matches 192.0.2.12:26379, so only 1 of 3"),
        (watched_by((1, 2, 4), 1), "redis-4", "1 of 3 Sentinels of shop would be left"),
        (watched_by((1, 12, 3), 3), "redis-3", ""),
        (watched_by((1, 4, 13), 13), "redis-2", ""),
        (watched_by((11, 12, 13, 14, 15), 13), "redis-2", ""),
        (watched_by((11, 12, 13), quorum=3), "redis-2", ""),
        (watched_by((11,), quorum=1), "redis-2", ""),
    ],
    ids=[
        "none matches",
        "one does not match",
        "alone on its host",
        "the silent one's host",
        "matched",
        "enough",
        "healthy",
        "only one",
    ],
)
def test_host_possibly_running_sentinel_needed_for_quorum_is_refused(masters: Any, host: str, said: str) -> None:
    planned = plan(asked(masters, wanted=[host]))["refusal"]
    for refusal in (planned, takedown(at([host], topology={"masters": masters})).refusal):
        assert said in refusal
        assert bool(refusal) == bool(said)


def test_run_resumes_at_interrupted_host_despite_stopped_sentinel_missing_from_inventory() -> None:
    healthy, stopped = watched_by((11, 12, 13)), watched_by((11, 12, 13), 13, state="unreachable")
    first = json.dumps(plan(asked(healthy))["state"])
    begun = json.dumps(begin(at(["redis-3"], state=first, topology={"masters": healthy})))
    assert plan(asked(stopped, state=begun))["order"] == ["redis-3", "redis-2", "redis-1"]
    assert takedown(at(["redis-3"], state=begun, topology={"masters": stopped})).refusal == ""


def test_drain_prefers_already_maintained_hosts_as_targets() -> None:
    step = takedown(at(["redis-1"], ["redis-3", "redis-4"]))
    assert step.leave == ("192.0.2.1",)
    assert names(step) == ["shop", "cart"]
    assert step.targets == {"shop": "192.0.2.3:6379", "cart": "192.0.2.4:6380"}
    assert step.expected["user"]["sentinels"], "its Sentinel is on this host"
    assert (
        Visit(at(["redis-1"], ["redis-3", "redis-4"])).lines[1].strip()
        == "shop leaves 192.0.2.1:6379 for 192.0.2.3:6379"
    )


@pytest.mark.parametrize(
    ("min_sentinels", "batch", "waited_for"),
    [(0, "redis-3", [1, 2, 3]), (2, "redis-3", [1, 3]), (2, "redis-2", [1, 2, 3])],
    ids=["all must answer", "it was down before", "it is on the host that is maintained"],
)
def test_wait_skips_already_down_sentinel_on_other_host_if_min_sentinels_allows(
    min_sentinels: int, batch: str, waited_for: list[int]
) -> None:
    sentinels = [sentinel(1, 2, 2), sentinel(2, 2, 2, error="refused"), sentinel(3, 2, 2)]
    look = {"masters": {"shop": {**MIXED["shop"], "sentinels": sentinels}}}
    step = takedown(at([batch], topology=look, min_sentinels=min_sentinels))
    assert step.expected["shop"]["sentinels"] == [f"192.0.2.{number}:26379" for number in waited_for]


def test_wait_skips_already_unsynced_replica_unless_on_maintained_host() -> None:
    look = {"masters": {"shop": master(6379, (1, 2, 3, 4), state="dead")}}
    for host, waited_for in (("redis-3", [1, 2, 3]), ("redis-4", [1, 2, 3, 4])):
        step = takedown(at([host], topology=look))
        assert step.expected["shop"]["nodes"] == [f"192.0.2.{number}:6379" for number in waited_for]


def test_batch_with_two_nodes_of_same_master_is_refused_at_run_time() -> None:
    """`--limit` leaves out hosts, and the next ones take their places in the batches."""
    step = takedown(at(["redis-2", "redis-3"], min_replicas=0))
    assert (
        step.refusal == "redis-2 and redis-3 cannot be taken down together: more than one of them has a node of shop."
    )


def test_drain_gets_no_explicit_targets_before_first_host_is_maintained() -> None:
    step = takedown(at(["redis-1"]))
    assert names(step) == ["shop", "cart"]
    assert step.targets == {}


def test_replica_with_worse_priority_or_down_link_is_not_chosen_as_target() -> None:
    later = master(6379, (1, 2, 3), replication={"priority": 200})
    assert (
        targets(read_groups(parse(Topology, {"masters": {"shop": later}}).masters, HOSTS), ["redis-1"], ["redis-3"])
        == {}
    )
    never = master(6379, (1, 2, 3), replication={"priority": 0})
    assert (
        targets(read_groups(parse(Topology, {"masters": {"shop": never}}).masters, HOSTS), ["redis-1"], ["redis-3"])
        == {}
    )
    apart = master(6379, (1, 2, 3), state="link_down")
    assert (
        targets(read_groups(parse(Topology, {"masters": {"shop": apart}}).masters, HOSTS), ["redis-1"], ["redis-3"])
        == {}
    )


def test_drained_masters_are_spread_evenly_over_maintained_hosts() -> None:
    masters = {f"m{number}": master(6400 + number, (1, 2, 3)) for number in range(4)}
    chosen = targets(
        read_groups(parse(Topology, {"masters": masters}).masters, HOSTS), ["redis-1"], ["redis-2", "redis-3"]
    )
    assert sorted(address.split(":")[0] for address in chosen.values()) == ["192.0.2.2"] * 2 + ["192.0.2.3"] * 2


CRASHED = {"failed": False, "rc": 1, "msg": "MODULE FAILURE"}
STOPPED: dict[str, tuple[dict[str, Any], dict[str, Any], str, str]] = {
    "nobody can be asked": ({"topology": {"msg": "no Sentinel answers"}}, {}, "look", "no Sentinel answers"),
    "quorum about to be lost": (
        {"topology": {"masters": {"shop": master(6379, (1, 2, 3), (1, 2, 3), 3)}}},
        {},
        "look",
        "2 of 3 Sentinels of shop would be left",
    ),
    "a host that is lost": ({}, {"lost": ["redis-3"]}, "lost", "redis-3"),
    "the hook before": ({}, {"failed_stage": "before"}, "before", "redis-3: broken"),
    "a master that stays": (
        {"drain": {"failed": False, "masters": [{"name": "shop", "outcome": "refused", "msg": "lagging"}]}},
        {},
        "drain",
        "shop: refused: lagging",
    ),
    "a drain that crashed": ({"drain": CRASHED}, {}, "drain", "MODULE FAILURE"),
    "a drain that could not ask anybody": (
        {"drain": {"failed": False, "masters": [], "error": "sentinel_unreachable", "msg": "no Sentinel answers"}},
        {},
        "drain",
        "no Sentinel answers",
    ),
    "the maintenance": ({}, {"failed_stage": "maintenance"}, "maintenance", "redis-3: broken"),
    "it does not come back": (
        {"wait_for_servers": {"settled": False, "error": "servers_timeout", "msg": "192.0.2.3:6379 does not answer"}},
        {},
        "wait",
        "192.0.2.3:6379 does not answer",
    ),
    "a wait that crashed": ({"wait_for_servers": CRASHED}, {}, "wait", "MODULE FAILURE"),
    "the check afterwards": ({"after": unfit("shop", "replica")}, {}, "postcheck", "shop: replica: none"),
    "the cordon": ({"cordon": {"nodes": [], "error": "cordon_incomplete", "msg": "Left: a"}}, {}, "cordon", "Left: a"),
    "lifting the cordon": ({"cordon": [{"nodes": []}, CRASHED]}, {}, "uncordon", "MODULE FAILURE"),
    "the hook after": ({}, {"failed_stage": "after"}, "after", "redis-3: broken"),
}


@pytest.mark.parametrize("case", STOPPED)
def test_stop_message_names_host_reason_and_remaining_hosts(case: str) -> None:
    results, more, stage, reason = STOPPED[case]
    stopped = Visit(at(["redis-3"], ["redis-4"], **copy.deepcopy(results)), **more).stopped
    assert (stopped["stage"], stopped["msg"].startswith("Stopped at redis-3, ")) == (stage, True)
    assert reason in stopped["msg"]
    assert "Done: redis-4. Left: redis-1, redis-2, redis-3, redis-5." in stopped["msg"]
    assert stopped["state"]["done"] == ["redis-4"], "a host that failed is not done"


def test_state_file_that_was_damaged_since_the_plan_stops_the_batch_and_stays_as_it_is() -> None:
    visit = Visit(at(["redis-3"], state="{", state_path="/a/state"))
    assert (visit.calls, visit.stopped["msg"].endswith("The state file is /a/state.")) == ([], True)


def test_successful_host_is_marked_done_and_maintenance_ends_only_after_all_hosts() -> None:
    done = Visit(at(["redis-3"], ["redis-4"])).state
    assert (done["done"], done["ended_at"]) == (["redis-4", "redis-3"], "")
    last = Visit(at(["redis-1"], ["redis-2", "redis-3", "redis-4", "redis-5"])).state
    assert last["ended_at"] == "", "the masters have not been given back yet"
    assert end(json.dumps(last), NOW)["ended_at"] == NOW
    assert end(state(["redis-1"]), NOW)["ended_at"] == "", "hosts are left"


def test_a_task_file_that_was_not_found_is_refused() -> None:
    assert plan({**asked(MIXED), "missing": ["No patch.yml."]})["refusal"] == "No patch.yml. Nothing was done."


# ---- after an interruption -----------------------------------------------------------------------------------------


def test_drain_results_replace_pending_switchovers_in_state_without_duplicates() -> None:
    begun, drained, done = Visit(at(["redis-1"], ["redis-3"])).written
    assert (begun["in_hand"], [move["name"] for move in begun["pending"]]) == (["redis-1"], ["shop", "cart"])
    assert (len(drained["moves"]), drained["is_drained"], "pending" in drained) == (2, True, False)
    assert (done["moves"], done["done"]) == (drained["moves"], ["redis-3", "redis-1"])
    assert not {"in_hand", "is_drained"} & done.keys()
    assert Visit(at(["redis-1"], ["redis-3"], drain={"rc": -9})).state["pending"] == begun["pending"], "a killed drain"


def test_resumed_run_resolves_pending_switchovers_of_interrupted_run() -> None:
    begun = begin(at(["redis-1"], ["redis-3"]))
    planned = plan(asked(MIXED, state=begun, health=[unfit("shop", "no_fence")]))
    assert (planned["refusal"], planned["order"][0]) == ("", "redis-1")
    assert "user: quorum" in plan(asked(MIXED, state=begun, health=[unfit("user", "quorum")]))["refusal"]
    rows = [row("shop", "unchanged", 3, 3), row("cart", "refused", 1, 1, 6380)]
    resumed = Visit(at(["redis-1"], state=begun, run_began_s="later", drain={"masters": rows}))
    drain = {"hosts": ["192.0.2.1"], "master_names": ["shop", "cart"], "prefer": ["192.0.2.3"]}
    assert (resumed.calls, drain.items() <= resumed.arguments["drain"].items()) == (["drain"], True)
    found, refused = resumed.state["moves"]
    assert (found["new_master"], found["interrupted"], found["lossless"]) == ("192.0.2.3:6379", True, False)
    assert (resumed.stopped["stage"], refused["outcome"]) == ("drain", "refused")
    assert [move["name"] for move in resumed.state["pending"]] == ["cart"], "its move may be half done"


def test_switchover_of_an_interrupted_run_is_finished_and_its_files_restored_even_if_a_host_is_lost() -> None:
    visit = visit_with_files("redis-1", steps=(), state=begin(at(["redis-1"])))
    visit.steps.note_hosts(["redis-1"], {})
    assert [len(visit.run(step)) for step in ("copy_to_finish", "finish", "put_back")] == [2, 0, 2]
    assert "drain" in visit.calls
    with pytest.raises(StopError):
        visit.run("check")


def test_resumed_run_starts_with_interrupted_host_whose_servers_are_down() -> None:
    sentinels = [sentinel(1, 2, 2, error="refused"), sentinel(2, 2, 2), sentinel(3, 2, 2)]
    masters = {"shop": {**master(6379, (2, 3, 1), state="dead"), "sentinels": sentinels}}
    begun = plan(asked({"shop": master(6379, (1, 2, 3))}, sentinels="192.0.2.1"))["state"]
    stored = {**begun, "in_hand": ["redis-1"], "is_drained": True}
    found = plan(asked(masters, state=stored, health=[unfit("shop", "sentinels_reachable")]))
    assert found["order"] == ["redis-1", "redis-3", "redis-2"]
    assert "not finished: redis-1. The run resumes there, and repeats its tasks." in found["lines"]
    assert takedown(at(["redis-1"], state=stored, topology={"masters": masters})).is_down
    assert len(connection({"sentinels": ["192.0.2.1:26379"]}, stored, HOSTS)["sentinels"]) == 3
    for other, text in (("198.51.100.1", stored), ("192.0.2.1", begun), ("192.0.2.1", "{")):
        assert connection({"sentinels": other}, text, HOSTS) == {"sentinels": other}


SHOP = {"shop": master(6379, (1, 2, 3))}
OTHER_HOSTS = {f"redis-{number}": [f"192.0.2.1{number}", f"redis-{number}"] for number in (1, 2, 3)}


def stopped_at_redis_3(sentinels: str = "", **more: Any) -> dict[str, Any]:
    return {**plan(asked(SHOP, sentinels=sentinels))["state"], "done": ["redis-2"], "in_hand": ["redis-3"], **more}


@pytest.mark.parametrize("more", [{}, {"sentinels": []}, {"done": list(OTHER_HOSTS), "in_hand": []}])
def test_the_state_file_of_another_deployment_with_the_same_host_names_is_refused(more: dict[str, Any]) -> None:
    other = asked({"shop": master(6379, (11, 12, 13), (11, 12, 13))}, hosts=OTHER_HOSTS)
    refusal = plan({**other, "state": stopped_at_redis_3(**more)})["refusal"]
    assert "may belong to another deployment: the Sentinels list none of its servers (192.0.2.1:" in refusal
    assert refusal.endswith("Finish that maintenance, name another state file, or remove this one. Nothing was done.")
    for usable in ("", stopped_at_redis_3(ended_at=NOW)):
        assert len(plan({**other, "state": usable})["order"]) == 3


@pytest.mark.parametrize(
    "more",
    [
        {},
        {"sentinels": []},
        {"masters": {"shop": "192.0.2.9:6379"}},
        {"sentinels": [], "masters": {"shop": "redis-1:6379"}},
    ],
    ids=["all", "only the old master", "only the Sentinels", "another address of the host"],
)
def test_one_server_in_common_with_state_file_is_enough_to_resume(more: dict[str, Any]) -> None:
    found = plan(asked({"shop": master(6379, (2, 1, 3))}, state=stopped_at_redis_3(**more)))
    assert (found["refusal"], found["order"]) == ("", ["redis-3", "redis-1"])


def test_state_file_of_other_deployment_is_refused_despite_same_sentinel_names() -> None:
    named = [f"{host}:26379" for host in OTHER_HOSTS]
    view = {**master(6379, (11, 12, 13)), "sentinels": [sentinel(1, 2, 2, address=address) for address in named]}
    stored = stopped_at_redis_3(asked_sentinels=named) | {"sentinels": named}
    other = asked({"shop": view}, hosts=OTHER_HOSTS, sentinels=named)
    assert "another deployment" in plan({**other, "state": stored})["refusal"]
    assert plan({**other, "state": {**stored, "moves": [row("shop", "switched", 1, 11)]}})["refusal"] == ""


@pytest.mark.parametrize("named", ["", "redis-1:26379", "127.0.0.1:26379"])
def test_sentinels_in_state_file_of_other_deployment_are_not_used(named: str) -> None:
    stored = stopped_at_redis_3(named)
    assert connection({"sentinels": named}, stored, OTHER_HOSTS) == {"sentinels": named}
    assert connection({"sentinels": named}, stored, HOSTS) == {"sentinels": stored["sentinels"]}


def test_precheck_failure_shared_by_several_masters_is_reported_once() -> None:
    refusal = plan(asked(MIXED, health=[unfit("shop"), unfit("cart")]))["refusal"]
    assert refusal == "The pre-check failed: shop, cart: fit_replicas: none. Nothing was done."


@pytest.mark.parametrize("error", ["it refuses the login", "it rejects us", "the login is wrong"])
def test_login_that_the_nodes_of_several_masters_refuse_is_reported_once_in_any_words(error: str) -> None:
    seen = snapshot(nodes=[NodeView(it, error, "auth") for it in (OM, R, S)])
    checks = json.dumps([it.as_row() for it in examine(CheckContext(seen, ProbeResults()), "before")])
    ports = {"shop": ":6379", "cart": ":6380"}
    health = [{"item": name, "checks": json.loads(checks.replace(":6379", port))} for name, port in ports.items()]
    assert "shop, cart: master_role: " in plan(asked(MIXED, health=health))["refusal"]


def test_resumed_run_repeats_no_host_if_only_report_remains() -> None:
    stored = {**plan(asked(MIXED))["state"], "done": list(HOSTS)}
    assert plan(asked(MIXED, state=stored))["order"] == []
    assert len(plan(asked(MIXED, state=stored, maintenance="reboot"))["order"]) == 5
    assert len(plan(asked(MIXED, state=end(stored, NOW, has_failed=True)))["order"]) == 5


def test_an_interrupted_failback_is_completed() -> None:
    away, home = ({"shop": {"master": f"192.0.2.{number}:6379"}} for number in (2, 1))
    begun = give_back({"state": state(list(HOSTS)), "now": NOW, "masters": away})["begun"]
    moved = {"results": [{"masters": [row("shop", "switched", 2, 1)]}]}
    ended = give_back({"state": begun, "now": NOW, "masters": away, "moved": moved})["ended"]
    finished = {"results": [{"masters": [row("shop", "unchanged", 1, 1)]}]}
    later = give_back({"state": begun, "now": LATER, "masters": home, "finished": finished})
    assert later["finish"][0]["master_names"] == ["shop"]
    for stored in (ended, later["begun"]):
        assert [(move["new_master"], move["id"]) for move in stored["moves"]] == [("192.0.2.1:6379", None)]
        assert "pending" not in stored


# ---- giving back ---------------------------------------------------------------------------------------------------


def test_failback_plans_only_masters_away_from_original_node() -> None:
    result = json.loads(state([]))
    result["masters"] = {"shop": "192.0.2.2:6379", "cart": "192.0.2.1:6380"}
    found = plan_failback({"targets": {}, "state": json.dumps(result), "masters": MIXED})
    assert found["refusal"] == ""
    assert found["drains"] == [{"host": "192.0.2.1", "targets": {"shop": "192.0.2.2:6379"}}]
    assert found["lines"] == ["shop: 192.0.2.1:6379 to 192.0.2.2:6379"]


def test_failback_can_swap_two_masters_between_hosts() -> None:
    found = plan_failback({"targets": {"shop": "192.0.2.2:6379", "cart": "192.0.2.1:6380"}, "masters": CROSSED})
    assert found["drains"] == [
        {"host": "192.0.2.1", "targets": {"shop": "192.0.2.2:6379"}},
        {"host": "192.0.2.2", "targets": {"cart": "192.0.2.1:6380"}},
    ]


def test_failback_does_nothing_if_all_masters_are_on_target() -> None:
    found = plan_failback({"targets": {"shop": "192.0.2.1:6379"}, "masters": MIXED})
    assert (found["refusal"], found["drains"]) == ("", [])
    assert found["lines"] == ["every master is already on its target"]


@pytest.mark.parametrize(
    ("wanted", "reason"),
    [
        ({}, "Set move_back_targets"),
        ({"blog": "192.0.2.1:6379"}, "No reachable Sentinel knows a master called blog"),
        ({"shop": "192.0.2.5:6379"}, "The Sentinels list no node 192.0.2.5:6379 for shop"),
    ],
)
def test_failback_refuses_missing_targets_unknown_master_or_unknown_node(wanted: dict[str, str], reason: str) -> None:
    found = plan_failback({"targets": wanted, "masters": MIXED})
    assert reason in found["refusal"]
    assert found["drains"] == []


def test_state_is_accepted_as_dictionary_or_json_text() -> None:
    state = Record("restart", ("redis-1",), ("redis-1",), {"shop": "192.0.2.1:6379"}, "then").as_result()
    assert end(state, "now") == end(json.dumps(state), "now") == {**state, "ended_at": "now"}


def test_resume_with_changed_host_list_requires_resume_with_new_hosts() -> None:
    begun = Record("restart", tuple(HOSTS)[1:], ("redis-3", "redis-4"), {}, NOW, in_hand=("redis-5",))
    given = asked(MIXED, state=begun.as_result(), wanted="redis-1,redis-3")
    assert "set rolling_resume_with_new_hosts=true" in plan(given)["refusal"]
    given["resume_with_new_hosts"] = True
    found = plan(given)
    assert (found["order"], found["state"]["done"]) == (["redis-5", "redis-3", "redis-1"], ["redis-4"])
    assert "redis-2" not in found["state"]["hosts"]
    assert "rolling_maintenance_tasks=restart and is not done" in plan({**given, "maintenance": "reboot"})["refusal"]
    for no_unfinished_run in ("", {**begun.as_result(), "ended_at": NOW}):
        assert plan({**given, "state": no_unfinished_run})["order"] == ["redis-3", "redis-1"]
    gone = {**begun.as_result(), "in_hand": ["redis-9"]}
    assert "redis-9, which is no longer in the inventory" in plan({**given, "state": gone})["refusal"]


def test_age_of_one_minute_is_singular() -> None:
    soon = "2026-10-05T02:01:00Z"
    assert plan(asked(MIXED, state=state(["redis-3"]), now=soon))["lines"][0].endswith("worked on 1 minute ago")


def test_stale_state_file_requires_rolling_resume_and_empty_file_is_reported():
    half = {"state": state(["redis-3"]), "now": "2027-04-05T02:00:00Z"}
    assert "last worked on 182 days ago. To resume it, set rolling_resume=true" in plan(asked(MIXED, **half))["refusal"]
    assert plan(asked(MIXED, **half, resume=True))["order"]
    assert (
        plan(asked(MIXED, state="\n", has_state_file=True))["lines"][0]
        == "the state file is empty, so no host counts as done"
    )


@pytest.mark.parametrize(
    ("options", "is_refused"),
    [({}, True), ({"waivers": ["takeover_data"]}, False), ({"wanted": ["redis-1", "redis-3"]}, False)],
)
def test_plan_refuses_to_restart_replica_that_has_skipped_writes(options: dict[str, Any], is_refused: bool) -> None:
    row = {"address": "192.0.2.2:6379", "error": "takeover_data", "detail": "B has skipped", "remedy": "Copy."}
    planned = plan(asked(CROSSED, health=[{"item": "shop", "checks": [], "skipped_writes": [row]}], **options))
    assert planned["refusal"] == "B has skipped. Copy. Nothing was done." * is_refused


def test_passed_deadline_blocks_next_host_but_lets_current_host_finish():
    assert "past not_after" in plan(asked(MIXED, not_after=NOW))["refusal"]
    late = Visit(at(["redis-1"], not_after=NOW)).stopped
    assert (late["stage"], late["done"], "visits" in late["state"]) == ("late", [], False)
    stored = read_record(Visit(at(["redis-1"], not_after="2026-10-05T02:30:00Z")).state)
    assert (stored.done, len(stored.moves), stored.worked_on_at) == (("redis-1",), 2, LATER)


# ---- the steps of a batch ------------------------------------------------------------------------------------------

ALL_CALLS = [
    *("topology_info", "status_info", "store", "cordon", "drain", "store"),
    *("wait_for_servers", "status_info", "topology_info", "cordon", "store"),
]


def test_state_file_is_saved_before_and_after_drain() -> None:
    done = Visit()
    assert (done.calls, done.state["done"], len(done.state["moves"])) == (ALL_CALLS, ["redis-1"], 2)
    assert (done.arguments["drain"]["timeout"], done.arguments["wait_for_servers"]["timeout"]) == (77, 5)
    assert (done.arguments["cordon"]["state"], done.arguments["status_info"]["min_sentinels"]) == ("absent", 2)
    plain = Visit(cordon=False, postcheck=False)
    assert (plain.state["done"], "cordon" in plain.calls, plain.calls.count("status_info")) == (["redis-1"], False, 1)


@pytest.mark.parametrize(
    ("fails_at", "stage"),
    [
        *enumerate(["look", "look", "state", "cordon", "drain", "state", "wait", "postcheck"]),
        (9, "uncordon"),
        (10, "state"),
    ],
)
def test_host_maintenance_stops_at_first_failed_step(fails_at: int, stage: str) -> None:
    """Only the result of a drain is still stored."""
    failed = Visit(fails_at=fails_at)
    assert failed.calls == ALL_CALLS[: fails_at + 1 + (fails_at == 4)] + ["topology_info"] * (fails_at in (6, 7))
    assert (failed.stopped["stage"], failed.stopped["done"]) == (stage, [])


@pytest.mark.parametrize(("fails_at", "moves", "visits"), [(2, 0, 0), (5, 2, 1), (10, 2, 1)])
def test_stop_at_a_full_disk_keeps_the_switchovers_that_were_made(fails_at: int, moves: int, visits: int) -> None:
    state = Visit(fails_at=fails_at).stopped["state"]
    assert (len(state.get("moves", ())), len(state.get("visits", ()))) == (moves, visits)


@pytest.mark.parametrize(("stage", "calls"), [("before", 2), ("maintenance", 6), ("after", 9)])
def test_host_maintenance_stops_after_failed_hook_or_maintenance_tasks(stage: str, calls: int) -> None:
    failed = Visit(failed_stage=stage)
    assert (failed.calls, failed.stopped["stage"]) == (ALL_CALLS[:calls], stage)


def test_resumed_host_maintenance_first_finishes_killed_drain() -> None:
    assert Visit(at(["redis-1"], state=begin(at(["redis-1"])), run_began_s="later")).calls == ["drain", *ALL_CALLS]


def rewriting(*numbers: int, on: Sequence[int] = (1, 2, 3)) -> dict[str, Any]:
    """The result of topology_info while the nodes on these hosts rewrite their append-only files."""
    view = master(6379, on)
    for number, it in zip(on, view["nodes"], strict=True):
        it["aof_rewriting"] = number in numbers
    return {"masters": {"shop": view}}


def wait_for_aof(
    host: str, polls: list[dict[str, Any]], timeout: float = 60, steps: Sequence[str] = ("check",), **more: Any
) -> tuple[list[str], dict[str, Any]]:
    """Run the steps, which must use up ``polls``. Return the nodes that they waited for, and the result of a stop."""
    visit = Visit(at([host], topology_info=polls, **more), steps, timeout=timeout)
    assert polls == []
    nodes = [line.partition("file of ")[2].partition(":6379: ")[0] for line in visit.lines if "waits" in line]
    return nodes, visit.stopped if visit.stopped["stage"] else {}


@pytest.mark.parametrize(
    ("host", "done", "numbers", "awaited"),
    [
        ("redis-2", [], (2,), "192.0.2.2"),
        ("redis-2", [], (1, 3), ""),
        ("redis-1", [], (1,), "192.0.2.1"),
        ("redis-1", [], (2,), ""),
        ("redis-1", ["redis-2"], (2,), "192.0.2.2"),
        ("redis-1", [], (2, 3), "192.0.2.2:6379, 192.0.2.3"),
    ],
)
def test_maintenance_waits_for_aof_rewrite_on_nodes_to_stop_or_promote(host, done, numbers, awaited) -> None:
    later = [{"failed": True}, rewriting(*numbers), rewriting(), rewriting()] if awaited else []
    assert wait_for_aof(host, [rewriting(*numbers), *later], done=done) == ([awaited] if awaited else [], {})


def test_second_aof_rewrite_of_node_is_awaited_only_after_resync() -> None:
    in_turns = [rewriting(1), rewriting(2), rewriting(1)]
    assert wait_for_aof("redis-1", in_turns, done=["redis-2"]) == (["192.0.2.1"], {})
    resyncing = rewriting(1)
    resyncing["masters"]["shop"]["nodes"][1].update(state="syncing", in_sync=False)
    polls = [rewriting(1), resyncing, rewriting(2), rewriting(), rewriting()]
    assert wait_for_aof("redis-1", polls, done=["redis-2"]) == (["192.0.2.1"], {})


def in_rewrite(uptime_s: int, time_s: int | None, **more: Any) -> dict[str, Any]:
    """A poll at which the rewrite of redis-2 has run for ``time_s``, or is only scheduled."""
    poll = rewriting(2)
    row = {"uptime_s": uptime_s, "aof_rewrite_time_s": time_s, "aof_last_rewrite_status": "ok", **more}
    poll["masters"]["shop"]["nodes"][1].update(row)
    return poll


@pytest.mark.parametrize(
    "polls",
    [
        pytest.param([in_rewrite(100, 5), in_rewrite(110, 14), in_rewrite(120, 5)], id="back to back"),
        pytest.param([in_rewrite(100, None), in_rewrite(110, 1), in_rewrite(120, 1)], id="scheduled at first"),
        pytest.param([in_rewrite(100, 5), in_rewrite(110, None), in_rewrite(120, 1)], id="scheduled in between"),
        pytest.param(
            [in_rewrite(100, 5), in_rewrite(110, 1, aof_last_rewrite_status="err"), in_rewrite(120, 1)], id="failed"
        ),
        pytest.param([in_rewrite(100, 5), *(in_rewrite(s, 1, full_resyncs=1) for s in (110, 120))], id="resynced"),
        pytest.param([in_rewrite(5, 5), *(in_rewrite(s, 1, run_id="new") for s in (10, 20))], id="restarted"),
    ],
)
def test_wait_for_aof_ends_once_one_rewrite_has_succeeded(polls) -> None:
    assert wait_for_aof("redis-2", [*polls, polls[-1]]) == (["192.0.2.2"], {})


def test_maintenance_stops_if_aof_rewrite_outlasts_timeout_or_deadline() -> None:
    _nodes, stopped = wait_for_aof("redis-2", [rewriting(2)], timeout=0)
    assert (stopped["stage"], "rolling_timeout" in stopped["msg"]) == ("look", True)
    _nodes, stopped = wait_for_aof("redis-2", [rewriting(2), rewriting(), rewriting()], not_after=LATER)
    assert stopped["stage"] == "late"


def test_maintenance_waits_for_aof_rewrite_of_demoted_master_and_stops_if_repromoted() -> None:
    steps = ("check", "drain", "wait_for_aof")
    writing, moved = rewriting(1, on=(2, 1, 3)), rewriting(on=(2, 1, 3))
    assert wait_for_aof("redis-2", [rewriting()], steps=steps) == ([], {})
    assert wait_for_aof("redis-1", [rewriting(), writing, moved, moved], steps=steps) == (["192.0.2.1"], {})
    _nodes, stopped = wait_for_aof("redis-1", [rewriting(), writing, moved, rewriting()], steps=steps)
    assert (stopped["stage"], "the master of shop moved back" in stopped["msg"]) == ("drain", True)


# ---- users and pending edits -----------------------------------------------------------------------------------------


@pytest.mark.parametrize("done", [[], ["redis-2"], ["redis-2", "redis-3"]])
@pytest.mark.parametrize(("lacks", "has"), [(2, 3), (3, 2)])
def test_drain_targets_replica_that_has_all_acl_users_of_master(lacks: int, has: int, done: list[str]) -> None:
    blockers = [{"address": f"192.0.2.{lacks}:6379", "error": "takeover_users"}]
    step = takedown(at(["redis-1"], done), [{"checks": [], "promotion_blockers": blockers}])
    assert (step.refusal, step.targets["shop"]) == ("", f"192.0.2.{has}:6379")


def test_drain_targets_host_with_fewest_masters_if_preferred_replica_is_excluded() -> None:
    masters = {"shop": master(6379, (1, 2, 3, 4)), "cart": master(6380, (3, 4))}
    groups = read_groups(parse(Topology, {"masters": masters}).masters, HOSTS)
    assert targets(groups, ["redis-1"], ["redis-2"], {"192.0.2.2:6379"}) == {"shop": "192.0.2.4:6379"}


@pytest.mark.parametrize(("new_master", "is_offered"), [("192.0.2.2:6379", True), ("192.0.2.3:6379", False)])
def test_interrupted_switchover_offers_no_failback_to_older_version(new_master: str, is_offered: bool) -> None:
    shop = master(6379, (1, 2, 3))
    for row, version in zip(shop["nodes"], ("7.0.1", "7.0.15", "8.0.2"), strict=True):
        row.update(product="redis", version=version)
    record = read_record(json.dumps(begin(at(["redis-1"], topology={"masters": {"shop": shop}}))))
    found = with_results(record, record.pending, [Move("shop", "unchanged", old_master=new_master)], "", is_later=True)
    (move,) = read_record(json.dumps(found.as_result())).moves
    assert (move.interrupted, move.is_reversible) == (True, is_offered)


def with_files(numbers: Sequence[int] = (1, 2, 3)) -> dict[str, Any]:
    view = master(6379, numbers)
    for row_of_node in view["nodes"]:
        row_of_node.update(config_file="/etc/my redis.conf", process_id=7)
        row_of_node["replication"]["master"] = "[::1]:6379"
    return {"shop": view}


def differing(host: str, *differences: tuple[str, ...], server: str = "", **more: Any) -> dict[str, Any]:
    """The answer of a host whose server has these differences, each as name, kind, running and saved value."""
    rows = [dict(zip(("name", "kind", "runs", "saved"), it, strict=False)) for it in differences]
    comparison = {"differences": rows, "has_command_line": True, **more}
    return answer(host, "kept /a", comparisons={server or f"192.0.2.{host[-1]}:6379": comparison})


def answer(host: str, stdout: str = "", **more: Any) -> dict[str, Any]:
    return {"item": {"host": host}, "rc": 0, "stdout": stdout, **more}


@pytest.mark.parametrize("access", ["kept", "unreachable"])
def test_plan_names_files_that_the_server_may_not_replace(access: str) -> None:
    found = plan(asked(with_files(), answers=[answer("redis-1", f"read_only /a\n{access} /a\n")]))
    assert [line for line in found["lines"] if "/a" in line] == [
        "redis-1: the server may not replace /a, so it restarts with the role that is written there"
    ]


@pytest.mark.parametrize(
    ("node", "seen", "wanted", "is_warned"),
    [
        ({}, "kept /a", "", False),
        ({}, "read_only /a", "", True),
        ({"config_file": ""}, "", "", True),
        ({"config_file": ""}, "", "redis-1", False),
        ({"config_file": "", "process_id": 0}, "", "", False),
    ],
)
def test_plan_warns_that_a_node_which_cannot_save_its_role_may_restart_as_a_second_master(
    node, seen, wanted, is_warned
):
    masters = with_files()
    masters["shop"]["nodes"][1].update(node)
    found = plan(asked(masters, wanted=wanted, answers=[answer("redis-2", seen)]))
    assert [note.partition(",")[0] for note in found["notes"] if "second master" in note] == ["On redis-2"] * is_warned


def test_warning_of_a_second_master_blames_rewrite_config_and_not_a_writable_file() -> None:
    found = plan(asked(with_files(), rewrite_config=False, answers=[answer("redis-2", "kept /a")]))
    (warning,) = (note for note in found["notes"] if "second master" in note)
    assert "a node is not told to save its role (rewrite_config=false)" in warning
    assert "Set rewrite_config=true" in warning


def test_plan_checks_selected_hosts_and_reports_where_pending_config_edits_are_kept() -> None:
    (file,) = plan(asked(with_files(), wanted="redis-2"))["files"]
    assert (file["host"], file["path"], file["pid"]) == ("redis-2", "/etc/my redis.conf", 7)
    answers = [
        answer("redis-1", "kept /a\r\nunreachable /b\r\n", comparisons={"a": {"shadowed": ["hz"]}}),
        answer("redis-2", "unreachable /b\n"),
        answer("redis-3", rc=None, msg="Missing sudo password"),
    ]
    found = plan(asked(with_files(), answers=answers))
    assert found["edits"] == {
        "hosts": ["redis-1"],
        "sentinels": [],
        "are_copied": False,
        "lent": {},
        "read_only": {},
        "roleless": {},
        "mounts": {},
    }
    (note,) = (it for it in found["notes"] if "included" in it)
    assert note.startswith("On redis-1, the included files have no effect on hz, which an earlier CONFIG REWRITE")
    assert f"Warning: {note}" in found["lines"]
    assert (
        found["lines"][-1]
        == "redis-3: cannot keep pending edits of its configuration, so a switchover may erase them: Missing sudo password"
    )


@pytest.mark.parametrize(
    ("wanted", "limit", "visited", "named"),
    [
        ("redis-1", "", "123", []),
        ("redis-1", "redis-1,redis-2", "12", ["redis-3"]),
        ("redis-2", "", "2", []),
        ("", "", "123", []),
    ],
)
def test_edits_are_kept_on_each_host_that_a_switchover_rewrites(wanted, limit, visited, named) -> None:
    said = ": is outside --limit, so a switchover may erase any pending edits of /etc/my redis.conf"
    found = plan(asked(with_files(), wanted=wanted, selected=limit))
    assert [file["host"] for file in found["files"]] == found["edits"]["hosts"] == [f"redis-{it}" for it in visited]
    assert [line.removesuffix(said) for line in found["lines"] if "may erase" in line] == named


@pytest.mark.parametrize(
    ("maintenance", "kind", "is_repeated"),
    [
        ("restart", "pending", True),
        ("restart", "unknown", True),
        ("restart", "unsaved", False),
        ("restart", "overridden", False),
        ("upgrade", "pending", False),
    ],
)
def test_resumed_restart_repeats_finished_host_whose_config_has_changed(
    maintenance: str, kind: str, is_repeated: bool
) -> None:
    first = plan(asked(with_files(), maintenance=maintenance, answers=[differing("redis-2")]))
    state, answers = {**first["state"], "done": ["redis-2"]}, [differing("redis-2", ("hz", kind, "10", "20"))]
    resumed = plan(asked(with_files(), maintenance=maintenance, state=state, answers=answers))
    assert resumed["order"] == ["redis-2"] * is_repeated + ["redis-3", "redis-1"]
    assert ("redis-2: is maintained again, because its configuration has changed" in resumed["lines"]) == is_repeated


def visit_with_files(host: str, lent: Any = None, steps: Any = ("check",), state: Any = "", **options: Any) -> Visit:
    edits = {"hosts": ["redis-1", "redis-2"], "lent": lent}
    return Visit(at([host], topology={"masters": with_files()}, edits=edits, state=state), steps, **options)


def test_role_is_written_at_once_without_drain_or_cordon() -> None:
    visit = visit_with_files("redis-2", cordon=False)
    assert [(call[0], call[-1]) for call in visit.run("copy_to_drain")] == [("copy", ""), ("put_back", "::1 6379")]
    assert visit.run("put_back_with_role") == []


@pytest.mark.parametrize("is_lent", [False, True])
def test_without_rewrite_config_only_a_read_only_file_gets_a_role_for_the_restart(is_lent: bool) -> None:
    lent = {"redis-2": ["/etc/my redis.conf"]} if is_lent else {}
    visit = visit_with_files("redis-2", lent, cordon=False, rewrite_config=False)
    _copy, call = visit.run("copy_to_drain")
    assert (call[-1].endswith("6379"), visit.steps.has_cleanup()) == (is_lent, is_lent)


def test_headline_warns_of_node_that_restarted_as_second_master() -> None:
    state = Visit(at(["redis-1"], wait_for_servers={"settled": True, "second_masters": ["192.0.2.1:6379"]})).state
    headline = judge(read_window({"role": "rolling", "state": state})).headline
    assert headline.startswith("192.0.2.1:6379 came back as a second master, and any writes that clients sent there")


@pytest.mark.parametrize(
    ("batch", "step", "hosts"),
    [
        ("redis-1", "copy_to_drain", ["redis-1", "redis-2"]),
        ("redis-2", "copy_to_drain", ["redis-2"]),
        ("redis-1", "copy_to_uncordon", ["redis-1"]),
        ("redis-2", "copy_to_finish", ["redis-1", "redis-2"]),
    ],
)
def test_config_files_are_backed_up_and_restored_around_config_rewrite(batch: str, step: str, hosts: list[str]) -> None:
    visit = visit_with_files(batch)
    assert [call[:2] for call in visit.run(step)] == [("copy", host) for host in hosts]
    calls = visit.run("put_back_with_role")
    assert [call[:2] for call in calls] == [("put_back", host) for host in hosts]
    assert [call[1] for call in calls if call[-1] == "::1 6379"] == [batch]


def test_first_host_finishes_an_interrupted_run_only_if_that_has_left_a_copy_or_a_switchover() -> None:
    killed = begin(at(["redis-1"]))
    assert plan(asked(MIXED))["interrupted"] == []
    assert plan(asked(MIXED, answers=[answer("redis-2", "copied /a\nkept /a")]))["interrupted"] == ["redis-3"]
    assert plan(asked(MIXED, state=killed))["interrupted"] == ["redis-1"]


def test_failed_config_file_backup_stops_batch() -> None:
    visit = visit_with_files("redis-1")
    visit.files.answers["copy"] = [answer("redis-2", "written /a", rc=1, stderr="cp: No space left on device\n")]
    with pytest.raises(StopError):
        visit.run("copy_to_drain")
    said = (
        "while preserving pending edits of configuration files: redis-2: cp: No space left on device. Free some space"
    )
    assert visit.steps.record_stop()["msg"].startswith(f"Stopped at redis-1, {said}")
    assert visit_with_files("redis-2", steps=("check", "copy_to_drain"), fails_at=1).stopped["stage"] == "edits"


@pytest.mark.parametrize(
    ("check", "host", "is_refused"),
    [("takeover_users", "redis-1", True), ("takeover_users", "redis-2", False), ("quorum", "redis-2", True)],
)
def test_replica_that_cannot_take_over_refuses_only_a_maintenance_that_moves_the_master(check, host, is_refused):
    health = [{"item": "shop", "checks": [{"name": check, "status": "critical", "detail": "so it is"}]}]
    planned = plan(asked(MIXED, health=health, wanted=[host]))
    assert (check in planned["refusal"], planned["order"]) == (is_refused, [] if is_refused else [host])


def test_a_failed_precheck_shows_each_remedy_once() -> None:
    checks = [{"name": name, "status": "critical", "detail": name, "remedy": "Remove it."} for name in ("a", "b")]
    refusal = plan(asked(MIXED, health=[{"item": "shop", "checks": checks}]))["refusal"]
    assert refusal == "The pre-check failed: shop: a: a; shop: b: b. Remove it. Nothing was done."


def test_failed_hook_loop_reports_item_errors_unless_no_log_is_set() -> None:
    items = [{"failed": True, "msg": "Unable to restart redis-server."}, {"failed": False, "msg": "restarted"}]
    failed = {"msg": "One or more items failed", "results": items}
    assert hook_failure(failed, "maintenance", False) == {"maintenance": "Unable to restart redis-server."}
    assert hook_failure(failed, "before", True) == {"before": "a task with no_log has failed"}
    assert hook_failure({}, "after", None) == {"after": "The task failed without a message."}
