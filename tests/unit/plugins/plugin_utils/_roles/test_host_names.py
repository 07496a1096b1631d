# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How rolling maintenance, the drill and the failback treat the inventory's names: DNS, typos and the limit."""

from __future__ import annotations

import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles import drill
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.move_back import plan_failback
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import connection, plan
from unit.plugins.plugin_utils._roles.test_drill import OLD, seen
from unit.plugins.plugin_utils._roles.test_rolling import asked, master

DNS = {f"db{number}": [f"192.0.2.{number}"] for number in (1, 2, 3, 4, 5, 6, 21)}
DNS |= {"alias": DNS["db1"], "forward": ["127.0.0.1"]}
SHOP = {"shop": master(6379, (1, 2, 3))}


def by_name(*names):
    return {name: [name] for name in names}


def by_address(*names):
    return {name: [*DNS[name], name] for name in names}


def look_up(names):
    return {name: DNS[name] for name in names if name in DNS}


def never(names):
    pytest.fail(f"DNS was asked for {names}")


@pytest.mark.parametrize(
    ("hosts", "wanted", "order"),
    [
        (by_name("db1", "db2", "db3", "db4", "web"), [], "db2 db3 db1"),
        (by_address("db1") | by_name("db2", "db3"), [], "db2 db3 db1"),
        (by_name("db1", "db2", "db3", "alias"), ["db1"], "db1"),
        (by_address("db1", "db2", "db3") | by_name("alias"), ["alias"], "alias"),
        (by_name("db1", "db2") | {"third": ["db3", "third"]}, [], "db2 third db1"),
    ],
    ids=["names", "mixed", "one of two names", "a named alias", "a name in ansible_host"],
)
def test_maintenance_that_lacks_a_match_asks_dns(hosts, wanted, order):
    assert plan(asked(SHOP, hosts=hosts, wanted=wanted))["refusal"]
    assert plan(asked(SHOP, hosts=hosts, wanted=wanted), look_up)["order"] == order.split()


@pytest.mark.parametrize(
    "masters",
    [{"shop": master(6379, (1, 2, 3), (4, 5, 6))}, {**SHOP, "cart": master(6379, (4, 5, 6), (4, 5, 6))}],
    ids=["Sentinels", "another master"],
)
def test_maintenance_that_the_inventory_allows_takes_no_further_host_from_dns(masters):
    hosts = by_address("db1", "db2", "db3") | by_name("db4", "db5", "db6")
    assert plan(asked(masters, hosts=hosts), never)["order"] == ["db2", "db3", "db1"]


@pytest.mark.parametrize(
    ("hosts", "words"),
    [
        (by_name("db1", "db2", "db3", "alias"), "db1 and alias have the address of 192.0.2.1:6379"),
        (by_name("db1", "db2") | {"db3": ["198.51.100.3", "db3"]}, "no inventory host matches 192.0.2.3:6379"),
        (by_name("web"), "set redis_ha_address"),
    ],
    ids=["two names", "Ansible connects elsewhere", "unknown to DNS"],
)
def test_maintenance_is_refused_if_dns_leaves_a_doubt(hosts, words):
    assert words in plan(asked(SHOP, hosts=hosts), look_up)["refusal"]


def test_resumed_maintenance_asks_all_sentinels_if_dns_shows_that_the_state_is_of_these_hosts():
    hosts, options = by_name("db1", "db2", "db3"), {"sentinels": "db2:26379"}
    begun = plan(asked(SHOP, hosts=hosts, **options), look_up)
    state = json.dumps({**begun["state"], "in_hand": ["db2"]})
    assert connection(options, state, hosts, look_up) == {"sentinels": begun["sentinels"]}
    assert connection(options, state, hosts, lambda names: dict.fromkeys(names, DNS["db4"])) == options


def test_server_on_loopback_is_not_taken_for_a_host_that_resolves_to_it():
    here = seen(expected_master="127.0.0.1:6379", precheck={}, hosts=by_name("localhost", "forward"))
    assert drill.flow(here, look_up)["host"] == ""


@pytest.mark.parametrize(
    ("expected", "refusal"),
    [(OLD, ""), ("db21:6379", ""), ("db1:6379", "Sentinel shows the master as"), ("db21:6380", "The master is")],
)
def test_drill_finds_the_expected_master_by_dns(expected, refusal):
    found = drill.flow(seen(expected_master=expected, hosts=by_name("db1", "db21")), look_up)
    assert found["refusal"].startswith(refusal)
    assert found["refusal"] if refusal else (found["refusal"], found["host"]) == ("", "db21")


def test_failback_finds_its_target_by_dns():
    found = plan_failback({"targets": {"shop": "db2:6379"}, "masters": SHOP, "hosts": by_name("db2")}, look_up)
    assert found["lines"] == ["shop: 192.0.2.1:6379 to 192.0.2.2:6379"]


def test_drill_and_failback_that_the_inventory_allows_do_not_ask_dns():
    assert drill.flow(seen(hosts=by_address("db21") | by_name("db1")), never)["host"] == "db21"
    assert plan_failback({"targets": {"shop": "db2:6379"}, "masters": SHOP, "hosts": by_address("db2")}, never)[
        "planned"
    ]


def test_drill_and_failback_name_the_nearest_host():
    said = "The inventory has no host bd21; the nearest name is db21."
    assert said in drill.flow(seen(expected_master="bd21:6379", precheck={}, hosts=by_name("db21")))["refusal"]
    assert said in plan_failback({"targets": {"shop": "bd21:6379"}, "masters": SHOP, "inventory": ["db21"]})["refusal"]


SHORT, LONG = "redis-1", "redis-1.example.com"


def drill_refusal(expected, **more):
    given = {"precheck": {"snapshot": {"master": f"{SHORT}:6379"}}, "hosts": by_name(LONG), **more}
    return drill.flow(seen(expected_master=f"{expected}:6379", **given))["refusal"]


def test_drill_gives_the_nearest_name_together_with_remedies_that_work():
    assert drill_refusal(SHORT) == (
        f"The inventory has no host {SHORT}; the nearest name is {LONG}. Name the master's host in drill_host, or set"
        f" redis_ha_address on that host to {SHORT}. Nothing was done."
    )
    assert drill_refusal(SHORT, host=LONG) == ""
    assert drill_refusal(SHORT, hosts={LONG: [SHORT, LONG]}) == ""


@pytest.mark.parametrize(
    ("more", "also"),
    [({}, f", and drill_host to {LONG}"), ({"host": LONG}, ""), ({"hosts": by_name(LONG, SHORT)}, "")],
)
def test_drill_that_corrects_the_expected_master_also_names_the_host_if_that_would_be_missed(more, also):
    assert f"set expected_master to {SHORT}:6379{also}. If not" in drill_refusal(LONG, **more)


@pytest.mark.parametrize(
    ("host", "limit", "outside"),
    [("db1", ["db1", "db2"], "db3"), ("db2", ["db2"], ""), ("db1", ["db1", "db2", "db3"], ""), ("db1", [], "")],
)
def test_maintenance_warns_if_a_master_may_move_out_of_the_limit(host, limit, outside):
    found = plan(asked(SHOP, hosts=by_address("db1", "db2", "db3"), wanted=[host], selected=limit))
    warnings = [line for line in found["notes"] if "--limit only selects the deployment" in line]
    assert [f"nodes on {outside} from" in line for line in warnings] == [True] * bool(outside)


@pytest.mark.parametrize(("limit", "warns"), [(["db1"], True), (["redis-1"], False), ([], False)])
def test_drill_warns_if_it_stops_a_master_outside_the_limit(limit, warns):
    assert ("--limit only selects" in drill.flow(seen(selected=limit))["plan"][-1]) == warns
