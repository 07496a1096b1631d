# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance makes of a container's owner, of a container that is not back, and of a mapped address."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Look, services_to_restart
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.why import question, read_why
from unit.plugins.plugin_utils._action.test_own_host import Host
from unit.plugins.plugin_utils._roles.shorthand import answered, seen
from unit.plugins.plugin_utils._roles.test_rolling import asked, master
from unit.plugins.plugin_utils._roles.test_rolling_containers import BRIDGED, ON_HOST, PID_1, host
from unit.plugins.plugin_utils._roles.test_rolling_readiness import BOTH, NODE, REBOOT, has, look_at, planned, units

OF_STACK, SENTINEL, APP = f"{ON_HOST}\nowner stack", "network host\nserver 600 1 26379\nowner stack", "owner stack"
STACK = "service stack\nmain stack 400\n"


@pytest.mark.parametrize(
    ("name", "containers", "services", "refusal"),
    [
        (NODE, [OF_STACK], ["stack"], ""),
        (BOTH, [OF_STACK, SENTINEL], ["stack"], ""),
        (NODE, [f"{OF_STACK}\noutlives_it yes", APP], ["docker/a"], ""),
        (NODE, [f"{OF_STACK}\noutlives_it yes\nremoves yes", APP], [], "which is removed when it stops"),
        (NODE, [OF_STACK, SENTINEL], [], "whose unit stack also runs the container b."),
        (NODE, [OF_STACK, "owner other"], ["stack"], ""),
        (
            NODE,
            [f"{ON_HOST}\nsuspect supervisor"],
            [],
            "which the unit supervisor may delete or replace when it stops.",
        ),
    ],
)
def test_unit_is_restarted_only_if_it_runs_nothing_but_the_hosts_servers(name, containers, services, refusal):
    shown = host(*containers, facts=STACK)
    assert services_to_restart(parse(Look, look_at(name, PID_1, shown))) == services
    found = planned(name, PID_1, shown)["refusal"]
    assert (refusal in found, bool(found)) == (True, bool(refusal))


def test_resumed_run_takes_the_container_of_its_stopped_server_for_its_own():
    given = look_at(BOTH, PID_1, host("owner stack", SENTINEL, facts=STACK))
    given["servers"][0] |= {"pid": 0, "unit": "stack"}
    assert services_to_restart(parse(Look, given)) == ["stack"]


def test_engine_that_has_not_answered_is_named_and_nothing_is_restarted():
    silent = has(more="unanswered docker ps has failed (no answer in time)")
    assert "port 6379, because docker ps has failed (no answer in time)." in planned(NODE, PID_1, silent)["refusal"]
    action = Host("restart", host(ON_HOST)["lines"], own=PID_1)
    action.looks = iter([silent["lines"]])
    assert ("because docker ps has failed" in action.restart()["msg"], action.sent) == (True, [])


def test_all_servers_of_a_unit_are_stopped_before_it_restarts():
    shown = host(OF_STACK, SENTINEL, facts=STACK)
    action = Host("restart", shown["lines"])
    action.variables["__rolling_servers"] = {"servers": look_at(BOTH, PID_1, answered(""))["servers"]}
    action.variables["__rolling_host"] = look_at(BOTH, PID_1, shown)
    action.restart()
    assert action.sent == ["stop docker/a 500", "stop docker/b 600", "start stack 400"]


def test_server_is_not_stopped_if_the_reload_fails():
    shown = host(OF_STACK, facts=f"{STACK}changed stack\n")["lines"]
    action = Host("restart", shown, own=PID_1, results={"reload": "failed stack cannot be loaded"})
    assert action.restart()["msg"] == "The reload of systemd has failed: stack cannot be loaded. No server was stopped."
    assert action.sent == ["reload stack"]


@pytest.mark.parametrize(
    ("own", "shown", "warning"),
    [
        (
            {},
            units("a", more="process 11 11 6379\nprocess 30 30 7000\nprocess 31 31"),
            "(on port 7000, with the PID 31).",
        ),
        ({}, units("a", more="process 11 11 6379"), ""),
        ({"unmatched_pids": ["30"]}, units("a", more="process 30 30 26379"), ""),
        ({"server": {"pid": 0}}, has(more="process 30 30 6379"), ""),
        (
            PID_1,
            host(OF_STACK, facts="process 500 1 6379\nprocess 600 1 7000\n"),
            "not part of this run (on port 7000).",
        ),
        (PID_1, has(more="process 500 1 6379\nelsewhere Kubernetes"), ""),
        (
            PID_1,
            host(f"{OF_STACK}\noutlives_it yes", APP, facts="disabled stack disabled\n"),
            "systemctl enable stack.",
        ),
        (PID_1, host(ON_HOST), "the container a may not start at boot, so the run tries to start it"),
        ({}, has(more="by_hand 11\nwithin 11 ssh\ndisabled ssh disabled"), "because no unit runs it"),
    ],
)
def test_warning_of_a_reboot(own, shown, warning):
    assert [warning in it for it in planned(NODE, REBOOT | own, shown)["notes"]] == [True] * bool(warning)


OWN_ADDRESS = host(f"{BRIDGED}alias 192.0.2.1\nmount /data /srv", facts="")
PUBLISHED = host(f"{BRIDGED}published 6379/tcp 6379 ")


@pytest.mark.parametrize(
    ("shown", "now", "cause", "is_given_up"),
    [
        (PUBLISHED, "state inactive/removed", "the container a does not exist now.", False),
        (
            PUBLISHED,
            "state active/auto-restart\nresult exit status 1\nended_starts 2",
            "is being started again.",
            False,
        ),
        (PUBLISHED, "state active\nended_starts 3", "has started 3 times, and has ended each time.", True),
        (PUBLISHED, "state active\naddress 192.0.2.9/24", "", False),
        (OWN_ADDRESS, "state active\naddress 192.0.2.1/24\naddress 10.0.0.2/8", "", False),
        (
            OWN_ADDRESS,
            "state active\naddress 10.0.0.2/8",
            "back at 10.0.0.2. Give it the fixed address 192.0.2.1,",
            True,
        ),
        (has(), "state active\naddress 192.0.2.9/24", "back at 192.0.2.9.", True),
        (has(), "state active\naddress 10.0.0.2/8\naddress 2001:db8::1/64", "", False),
    ],
)
def test_why_a_container_is_not_back(shown, now, cause, is_given_up):
    found = read_why(parse(Look, look_at(NODE, PID_1, shown)), [seen(now)], "1")
    assert ([cause in it for it in found.causes], bool(found.given_up)) == ([True] * bool(cause), is_given_up)


def test_host_is_asked_about_both_a_unit_and_its_container():
    look = parse(Look, look_at(NODE, PID_1, host(f"{OF_STACK}\nmount /data /srv")))
    (server,) = question(look, 1)["servers"]
    assert (server["unit"], server["container"], server["mounts"]) == ("stack", "docker/a", {"/data": "/srv"})


def mapped(address_map, addresses):
    """Plan for Sentinels that announce 192.0.2.1 to 192.0.2.3, and hosts with these addresses."""
    hosts = {f"db{number}": [address] for number, address in enumerate(addresses, 1)}
    return plan(asked({"shop": master(6379, (1, 2, 3))}, hosts=hosts, address_map=address_map))


@pytest.mark.parametrize(
    ("reached", "inventory", "is_found"),
    [
        (["10.0.0.1", "10.0.0.2:7000", "DB.example"], ["10.0.0.1", "10.0.0.2", "db.example"], True),
        (["10.0.0.1", "10.0.0.2", "127.0.0.1"], ["10.0.0.1", "10.0.0.2", "127.0.0.1"], False),
        (["10.0.0.1", "10.0.0.2:1", "10.0.0.2:2"], ["10.0.0.1", "10.0.0.2"], False),
    ],
    ids=["addresses of their own", "loopback", "a gateway"],
)
def test_host_is_found_by_address_map_or_the_refusal_has_the_value_to_set(reached, inventory, is_found):
    found = mapped({f"192.0.2.{number}": it for number, it in enumerate(reached, 1)}, inventory)
    assert sorted(found["order"]) == ["db1", "db2", "db3"] * is_found
    assert found["refusal"].endswith("192.0.2.3. Nothing was done.") != is_found, found["refusal"]


def test_address_map_does_not_move_a_server_that_the_inventory_has_placed():
    found = mapped("192.0.2.1=10.0.0.9,192.0.2.3=10.0.0.3", ["192.0.2.1", "192.0.2.2", "10.0.0.3", "10.0.0.9"])
    assert (sorted(found["order"]), found["resolved"]) == (["db1", "db2", "db3"], {"db3": ["10.0.0.3", "192.0.2.3"]})
