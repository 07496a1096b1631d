# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan of a rolling maintenance concludes from its look at a host."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.move_back import plan_failback
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import (
    Look,
    services_now,
    services_to_restart,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.shorthand import answered
from unit.plugins.plugin_utils._roles.test_rolling import asked, master

DEFAULTS = ["redis-server", "redis-sentinel"]
NODE, BOTH, SENTINEL = "redis-1", "redis-3", "redis-4"
SITE = {"shop": master(6379, (1, 2, 3), (3, 4, 5))}
NODE_PID, SENTINEL_PID = 11, 22
NO_SSH = {"fault": "login", "msg": "Connection refused"}
NO_SUDO = {"fault": "become", "msg": "Missing sudo password"}
HOOK, OWN_TASKS = {"has_before_tasks": True}, {"maintenance": "/a.yml"}
UPGRADE, REBOOT = {"maintenance": "upgrade", "packages": DEFAULTS}, {"maintenance": "reboot"}


def has(*services: str, more: str = "", manager: str = "systemd yes\n") -> dict[str, Any]:
    """A host with these services. Which of them runs a server is not seen, as with containers."""
    lines = manager + "".join(f"service {it}\n" for it in services) + more
    return {**answered(lines), "lines": lines}


def units(node: str = "", sentinel: str = "", *others: str, more: str = "") -> dict[str, Any]:
    """A host on which the node and the Sentinel have these units of their own."""
    own = {NODE_PID: node, SENTINEL_PID: sentinel}
    lines = (f"server {unit}\nwithin {pid} {unit}\nown {pid} {unit}\n" for pid, unit in own.items() if unit)
    return has(*filter(None, (node, sentinel)), *others, more="".join(lines) + more)


def listed(*services: str) -> dict[str, Any]:
    return {"services": services, "has_default_services": False}


def on(*numbers: int) -> dict[str, Any]:
    return has(*DEFAULTS, more="".join(f"address 192.0.2.{it}\n" for it in numbers))


def look_at(host: str, own: dict[str, Any], seen: dict[str, Any]) -> dict[str, Any]:
    servers = [
        {**it, "pid": SENTINEL_PID if it["is_sentinel"] else NODE_PID, **own.get("server", {})}
        for it in plan(asked(SITE))["servers"][host]
    ]
    usual = {"maintenance": "restart", "services": DEFAULTS, "has_default_services": True, "servers": servers}
    return {**usual, **own, **seen}


def planned(host: str, own: dict[str, Any], seen: dict[str, Any], **more: Any) -> dict[str, Any]:
    return plan(asked(SITE, looks={host: look_at(host, own, seen)}, **more))


SUPERVISED = units("", "redis-sentinel", "supervisor", more=f"within {NODE_PID} supervisor\n")
UNUSED_DEFAULT = "stopped redis-server\ndisabled redis-server\n"
MAIN_PROCESS = f"server redis-server\nmain redis-server {NODE_PID}\n"
FOREIGN = "server redis-server\nmain redis-server 9\nother redis-server 9\n"
OTHER_SENTINEL = "server redis-sentinel\nmain redis-sentinel 8\nother redis-sentinel 8\n"
NO_UNIT = "no unit of systemd was found that restarts the server on port 6379"
HELD = "held redis-server\n"
OWN_PACKAGES = {"maintenance": "upgrade", "has_default_packages": True}
STOPPED = {"server": {"pid": 0}}
CASES: dict[str, tuple[str, dict[str, Any], dict[str, Any], str, str]] = {
    "all is there": (BOTH, {}, units(*DEFAULTS), "", ""),
    "RHEL": (BOTH, {}, units("redis", "redis-sentinel"), "", ""),
    "an instance": (NODE, {}, units("redis-server@a", "", "redis-server", more=UNUSED_DEFAULT), "", ""),
    "default services that may start containers": (BOTH, {}, has(*DEFAULTS), "", ""),
    "cgroups that name no unit": (NODE, {}, has("redis-server", more=MAIN_PROCESS), "", ""),
    "a container": (BOTH, {}, units("", "redis-sentinel"), "refusal", "restarts the server on port 6379 and nothing"),
    "only a wrapper of the Sentinel": (BOTH, {}, has("redis-sentinel"), "refusal", NO_UNIT),
    "a foreign server beside ours": (NODE, {}, units("a", "", "redis-server", more=FOREIGN), "", ""),
    "a foreign server in the default unit": (NODE, {}, has("redis-server", more=FOREIGN), "refusal", NO_UNIT),
    "a foreign server in a wrapper": (NODE, {}, has("redis-server", more="other redis-server 9"), "refusal", NO_UNIT),
    "a foreign server, and ours is stopped": (NODE, STOPPED, has("redis-server", more=FOREIGN), "refusal", NO_UNIT),
    "a supervisor": (BOTH, {}, SUPERVISED, "refusal", "port 6379 (in the unit supervisor) and nothing else"),
    "a supervisor and an upgrade": (BOTH, UPGRADE, SUPERVISED, "refusal", "(in the unit supervisor)"),
    "a supervisor and a reboot": (BOTH, REBOOT, SUPERVISED, "", ""),
    "a supervisor that is listed": (BOTH, listed("supervisor", "redis-sentinel"), SUPERVISED, "", ""),
    "a hook may give it a unit": (BOTH, HOOK, SUPERVISED, "warnings", "no unit of systemd was found"),
    "a default service that wraps it": (NODE, {}, has("redis-server", more="within 11 redis-server"), "", ""),
    "a list without the node": (
        BOTH,
        listed("b"),
        units("a", "b"),
        "warnings",
        "may not restart the server on port 6379",
    ),
    "a list that a hook will set": (BOTH, HOOK | listed(), units("a", "b"), "", ""),
    "no root": (BOTH, {}, units("a", "b", more="user deploy"), "warnings", "runs as deploy, and normally needs root"),
    "own tasks without root": (BOTH, OWN_TASKS, units("a", "b", more="user deploy"), "", ""),
    "a list with an alias": (NODE, listed("redis"), units("a", "", "redis", more="unit redis a"), "", ""),
    "a list, and a container": (NODE, listed("a"), has("a", more="server a"), "", ""),
    "Valkey by init scripts": (NODE, {}, has("valkey-server", manager=""), "refusal", "no service redis-server to"),
    "a named service is needed": (NODE, listed("redis", "x"), has("redis"), "refusal", "no service x to"),
    "no stopped unit is offered": (
        NODE,
        listed("x"),
        units("store", "", "redis-server", more=UNUSED_DEFAULT),
        "refusal",
        "of that host, which runs store.",
    ),
    "both units are offered": (
        BOTH,
        listed("valkey-server"),
        units(*DEFAULTS),
        "refusal",
        "there is no service valkey-server to restart. "
        "Set rolling_services to the services of that host, which runs redis-server and redis-sentinel.",
    ),
    "a stopped server without a known unit": (NODE, STOPPED, has(), "refusal", "no service redis-server to"),
    "an unknown manager": (NODE, {}, has(manager=""), "warnings", "neither systemd nor an init script"),
    "a hook may install it": (NODE, HOOK | listed("x"), has(), "warnings", "no service x to"),
    "the upgrade may install it": (NODE, UPGRADE | listed("x"), has(), "warnings", "unless the upgrade"),
    "the upgrade installs it": (
        NODE,
        UPGRADE,
        has("redis-server", more="no_package redis-sentinel"),
        "warnings",
        "upgrade will install what is not installed now: redis-sentinel.",
    ),
    "a mistyped package": (NODE, UPGRADE, has(*DEFAULTS, more="unlisted rdis"), "warnings", "no package rdis."),
    "a held package": (NODE, UPGRADE, has(*DEFAULTS, more=HELD), "warnings", "held package: redis-server."),
    "a held package with a fix": (
        NODE,
        UPGRADE,
        has(*DEFAULTS, more=HELD + "available redis-server 2"),
        "refusal",
        "unhold",
    ),
    "a held package that is not upgraded": (
        NODE,
        UPGRADE,
        has(*DEFAULTS, more="own_package redis\nheld redis"),
        "",
        "",
    ),
    "the servers' own packages": (BOTH, OWN_PACKAGES, units("a", "b", more="owner 11 x\nowner 22 y"), "", ""),
    "a Sentinel built by hand": (BOTH, OWN_PACKAGES, units("a", "b", more="owner 11 x"), "refusal", "port 26379. Name"),
    "a hook may install a package": (NODE, OWN_PACKAGES | HOOK, units("a"), "warnings", "no package of dpkg or RPM"),
    "a stopped server's package": (NODE, OWN_PACKAGES | {"server": {"pid": 0, "package": "x"}}, has(*DEFAULTS), "", ""),
    "a stopped server beside another": (NODE, OWN_PACKAGES | STOPPED, has(*DEFAULTS, more="own_package x"), "", ""),
    "the master's machine": (BOTH, {}, on(1), "refusal", "master 192.0.2.1:6379, which belongs to redis-1. A restart"),
    "the master's machine after a hook": (BOTH, REBOOT | HOOK, on(1), "refusal", "of the master"),
    "the master's machine for own tasks": (BOTH, OWN_TASKS, on(1), "refusal", "add host_login to rolling_waivers."),
    "the master's machine, and nothing to restart": (BOTH, listed(), on(1), "warnings", "of the master"),
    "a replica's machine": (BOTH, {}, on(2), "refusal", "replica 192.0.2.2:6379, which belongs to redis-2."),
    "its own machine": (BOTH, {}, on(3), "", ""),
    "a machine that it shares": (BOTH, {}, on(1, 3), "", ""),
    "a machine that its Sentinel shares": (SENTINEL, {}, on(1, 4), "", ""),
    "a machine behind NAT": (BOTH, {}, on(99), "", ""),
    "no packages": (BOTH, UPGRADE | {"packages": []}, has(*DEFAULTS), "warnings", "rolling_packages is empty"),
    "a stopped service": (BOTH, listed(*DEFAULTS), has(*DEFAULTS, more=UNUSED_DEFAULT), "warnings", "will start"),
    "no start at boot": (NODE, REBOOT, has("redis", more="disabled redis"), "warnings", "redis may not start"),
    "no start of an instance": (NODE, REBOOT, units("a@b", more="disabled a@b"), "warnings", "systemctl enable a@b."),
    "an unused service": (NODE, REBOOT, has("redis-server", more=UNUSED_DEFAULT), "", ""),
    "a reboot of the controller": (NODE, REBOOT | {"is_local": True}, has(), "warnings", "connection is local"),
    "no SSH for a reboot": (NODE, REBOOT, NO_SSH, "refusal", "reboot needs the host"),
    "no SSH for an upgrade": (SENTINEL, UPGRADE, NO_SSH, "refusal", "upgrade needs the host"),
    "no SSH, and nothing to restart": (NODE, listed(), NO_SSH, "warnings", "your tasks may need the host"),
    "a hook may open SSH": (NODE, HOOK, NO_SSH, "warnings", "cannot log in"),
    "no sudo": (NODE, {}, NO_SUDO, "refusal", "(Missing sudo password). Check sudo"),
    "a hook may install sudo": (NODE, HOOK, NO_SUDO, "warnings", "(Missing sudo password)"),
    "own tasks may need no sudo": (NODE, OWN_TASKS, NO_SUDO, "warnings", "your tasks may need the host"),
    "no Python": (NODE, {}, {"fault": "python", "msg": "python3: not found"}, "warnings", "Install Python"),
    "a variable that is refused": (NODE, {"refusals": ["x=soon is no number."]}, has(*DEFAULTS), "refusal", "x=soon"),
    "a play that skips the host": (NODE, {"maintenance": ""}, {"skipped": True}, "", ""),
}


@pytest.mark.parametrize("case", CASES)
def test_plan_refuses_only_a_maintenance_that_is_sure_to_fail(case: str) -> None:
    host, own, seen, kind, text = CASES[case]
    found = planned(host, own, seen)
    said = {"refusal": [found["refusal"]] if found["refusal"] else [], "warnings": found["notes"]}
    assert {key: [text in it for it in texts] for key, texts in said.items() if texts} == (
        {kind: [True]} if kind else {}
    )


@pytest.mark.parametrize(("own", "is_refused"), [(OWN_TASKS, False), ({}, True)])
def test_only_own_tasks_may_run_with_a_login_on_another_machine(own: dict[str, Any], is_refused: bool) -> None:
    found = planned(BOTH, own, on(1), waivers="host_login")
    assert (bool(found["refusal"]), "of the master" in "".join(found["notes"])) == (is_refused, not is_refused)


RESTARTS = {
    "Debian": (BOTH, {}, units(*DEFAULTS), DEFAULTS),
    "own names": (BOTH, {}, units("store", "watch"), ["store", "watch"]),
    "a default that is stopped": (NODE, {}, units("a", "", "redis-server", more=UNUSED_DEFAULT), ["a"]),
    "a default that is running": (BOTH, {}, units("a", "b", "redis-server"), ["a", "b"]),
    "a wrapper": (BOTH, {}, units("", "b", "redis-server", more="within 11 redis-server"), ["redis-server", "b"]),
    "a wrapper of both": (
        BOTH,
        {},
        has(*DEFAULTS, more="within 11 redis-server\nwithin 22 redis-server"),
        DEFAULTS[:1],
    ),
    "a foreign Sentinel": (NODE, {}, units("a", "", "redis-sentinel", more=OTHER_SENTINEL), ["a"]),
    "our Sentinel at a second address": (
        NODE,
        {"unmatched_pids": ["8"]},
        units("a", "", "redis-sentinel", more=OTHER_SENTINEL),
        ["a", "redis-sentinel"],
    ),
    "a default that is an alias": (NODE, {}, units("a", "", "redis-server", more="unit redis-server a"), ["a"]),
    "never the supervisor": (BOTH, {}, SUPERVISED, ["redis-sentinel"]),
    "nor if it was the server's own earlier": (
        BOTH,
        {"server": {"unit": "supervisor"}},
        SUPERVISED,
        ["redis-sentinel"],
    ),
    "the unit that an earlier run has seen": (NODE, {"server": {"pid": 0, "unit": "a"}}, has("a"), ["a"]),
    "the default for a server that nobody has seen": (NODE, STOPPED, has(*DEFAULTS, more=UNUSED_DEFAULT), DEFAULTS[:1]),
    "the user's list": (BOTH, listed(*DEFAULTS), units("a", "b"), DEFAULTS),
    "init scripts on a node's host": (NODE, {}, has("redis-server", manager=""), ["redis-server"]),
    "init scripts, and a package to come": (SENTINEL, UPGRADE, has("redis-sentinel", manager=""), DEFAULTS[1:]),
    "the init script of a foreign node": (SENTINEL, {}, has(*DEFAULTS, manager=""), DEFAULTS[1:]),
    "init scripts, and a Sentinel somewhere": (NODE, {"unmatched_pids": ["8"]}, has(*DEFAULTS, manager=""), DEFAULTS),
    "an unknown manager": (BOTH, {}, has(manager=""), DEFAULTS),
    "a reboot": (BOTH, REBOOT, units(*DEFAULTS), []),
}


@pytest.mark.parametrize("case", RESTARTS)
def test_services_to_restart(case: str) -> None:
    host, own, seen, services = RESTARTS[case]
    assert services_to_restart(parse(Look, look_at(host, own, seen))) == services


REPLACED = "replaced redis-server\n"
SINCE_THE_PLAN = {
    "a script of Sentinel": ({}, units("a", "b"), units("a", "", "b", more="within 22 b"), ["a", "b"]),
    "a hook has stopped a service": ({}, has("redis-server"), has("redis-server", more=UNUSED_DEFAULT), DEFAULTS[:1]),
    "a hook has opened the host": ({}, NO_SSH, units("a", "b"), ["a", "b"]),
    "the package would restart it": (UPGRADE | listed("a"), has("a"), has("a", more=REPLACED), ["a", "redis-server"]),
    "not a foreign one": (UPGRADE | listed("a"), has("a"), has("a", more=REPLACED + FOREIGN), ["a"]),
    "it was replaced before": (UPGRADE | listed("a"), has("a", more=REPLACED), has("a", more=REPLACED), ["a"]),
    "no upgrade": (listed("a"), has("a"), has("a", more=REPLACED), ["a"]),
}


@pytest.mark.parametrize("case", SINCE_THE_PLAN)
def test_restart_keeps_to_the_plan_and_to_what_the_host_shows_then(case: str) -> None:
    own, *looks, services = SINCE_THE_PLAN[case]
    assert services_now(*(parse(Look, look_at(BOTH, own, seen)) for seen in looks)) == services


def test_plan_lists_the_units_and_stores_them_for_a_resumed_run() -> None:
    found = planned(BOTH, {}, units("store", "watch"))
    assert "  2. redis-3: has no master now; restarts store, watch" in found["lines"]
    assert [it["unit"] for it in plan(asked(SITE, state=found["state"]))["servers"][BOTH]] == ["store", "watch"]


@pytest.mark.parametrize(
    ("status", "wanted", "is_warned"), [("err", BOTH, True), ("ok", BOTH, False), ("err", NODE, False)]
)
def test_plan_warns_of_a_node_to_restart_that_cannot_save(status: str, wanted: str, is_warned: bool) -> None:
    notes = plan(asked({"shop": master(6379, (1, 2, 3), rdb_last_save_status=status)}, wanted=wanted))["notes"]
    assert [note.startswith("The last save of 192.0.2.3:6379 has failed") for note in notes] == [True] * is_warned


def test_unreachable_host_that_is_done_does_not_keep_the_run_from_resuming() -> None:
    state = plan(asked(SITE))["state"] | {"done": [SENTINEL]}
    found = planned(SENTINEL, {}, NO_SSH, state=state)
    assert (found["refusal"], found["notes"]) == ("", [])


def test_node_that_is_stopped_during_the_plan_still_has_its_edits_kept_later() -> None:
    found = planned(NODE, {}, has("redis-server"))
    assert (found["files"], NODE in found["edits"]["hosts"]) == ([], True)


def test_errors_about_the_state_file_show_its_path() -> None:
    begun = plan(asked(SITE))["state"]
    for more in ({"state": "{"}, {"state": "unreadable"}, {"maintenance": "reboot"}, {"now": "2027-01-01T00:00:00Z"}):
        refusal = plan(asked(SITE, **{"state": begun, "state_path": "/a/state", **more}))["refusal"]
        assert "The state file is /a/state." in refusal, more
    for state in ("", "{"):
        assert "The state file is /a/state." in plan_failback({"state": state, "state_path": "/a/state"})["refusal"]
    assert "/a/state" not in plan(asked(SITE, wanted="nobody", state_path="/a/state"))["refusal"]


def obstacles(masters: dict[str, Any], **more: Any) -> list[str]:
    return plan(asked(masters, **more))["refusal"].removesuffix(" Nothing was done.").splitlines()


PAIR = {"shop": master(6379, (1, 2), (1, 2))}
ELSEWHERE = {"db1": ["198.51.100.1", "db1"], "db2": ["198.51.100.2", "db2"]}


def test_one_dry_run_lists_the_obstacles_of_the_deployment_and_of_the_hosts() -> None:
    looks = {"redis-2": {"maintenance": "restart", "services": DEFAULTS, **NO_SUDO}}
    late, sentinels, replicas, sudo = obstacles(PAIR, looks=looks, not_after="2026-01-01T00:00:00Z")
    assert "past not_after" in late
    assert sentinels.startswith("redis-1, redis-2 cannot be taken down: 1 of 2 Sentinels of shop would be left")
    assert "Add 1 Sentinel on another host. Or add quorum to waivers: while this host is down, a dead" in sentinels
    assert "set rolling_min_replicas=0. While a host is down, new writes then have no second copy" in replicas
    assert sudo.startswith("On redis-2, restart needs the host")
    assert obstacles({"shop": master(6379, (1, 2), (1, 2, 3))}, min_replicas=0) == []


@pytest.mark.parametrize("hosts", [ELSEWHERE, {**ELSEWHERE, "db1": ["192.0.2.1", "db1"]}], ids=["none", "one"])
def test_inventory_of_other_addresses_hides_no_obstacle(hosts: dict[str, list[str]]) -> None:
    address, replicas = obstacles({"shop": master(6379, (1, 2))}, hosts=hosts)
    assert ("redis_ha_address" in address, "192.0.2.2" in address) == (True, True)
    assert ("to the right one of 192.0.2.1, 192.0.2.2" in address) == (hosts == ELSEWHERE)
    assert "set rolling_min_replicas=0." in replicas


@pytest.mark.parametrize("addresses", [[], ["192.0.2.1"], ["192.0.2.1"] * 2], ids=["none", "one", "two names"])
def test_deployment_on_one_machine_gets_no_advice_on_its_inventory(addresses: list[str]) -> None:
    view = master(6379, (1, 1, 1), (1,))
    hosts = {**ELSEWHERE, **{f"box{number}": [address] for number, address in enumerate(addresses)}}
    (only,) = obstacles({"shop": view}, hosts=hosts)
    assert "all nodes of shop are on one host, so no other can take over. Instead, restart the servers by" in only


@pytest.mark.parametrize(
    ("watched_by", "quorum", "remedy", "remedied"),
    [
        ((1, 2, 3), 3, "SENTINEL SET shop quorum 2.", ((1, 2, 3), 2)),
        ((1,), 1, "Add 2 Sentinels on other hosts.", ((1, 4, 5), 1)),
        ((1, 2), 2, "Add 1 Sentinel on another host.", ((1, 2, 4), 2)),
    ],
)
def test_remedy_for_too_few_sentinels_is_enough(watched_by, quorum, remedy, remedied) -> None:
    (only,) = obstacles({"shop": master(6379, (1, 2, 3), watched_by, quorum)})
    assert (remedy in only, obstacles({"shop": master(6379, (1, 2, 3), *remedied)})) == (True, [])


def test_failed_check_hides_no_obstacle_and_its_consequence_is_not_told() -> None:
    health = [{"item": "shop", "checks": [{"name": "fit_replicas", "status": "critical", "detail": "none is fit"}]}]
    check, replicas = obstacles({"shop": master(6379, (1, 2), state="dead")}, health=health)
    assert ("none is fit" in check, "set rolling_min_replicas=0." in replicas) == (True, True)
    assert len(obstacles({"shop": master(6379, (1, 2, 3), state="dead")}, health=health)) == 1


@pytest.mark.parametrize("more", [{}, {"hosts": ELSEWHERE}], ids=["matched", "other addresses"])
def test_servers_that_the_controller_cannot_reach_are_not_called_missing_or_down(more) -> None:
    view = master(6379, (1, 2), state="unreachable", foreign=True)
    view["sentinels"][1:] = [{**it, "error": "the name cannot be resolved"} for it in view["sentinels"][1:]]
    health = [{"item": "shop", "checks": [{"name": "sentinels_reachable", "status": "critical", "detail": "no"}]}]
    *_addresses, cause, replicas = obstacles({"shop": view}, health=health, **more)
    assert cause.startswith("The pre-check failed")
    assert "set rolling_min_replicas=0." in replicas


def test_sentinel_that_counts_a_peer_twice_is_not_blamed_on_the_quorum() -> None:
    view = master(6379, (1, 2, 3))
    view["sentinels"][0]["sentinels"] = [{"address": "a peer"}] * 3
    (only,) = obstacles({"shop": view})
    assert ("One of them counts 4" in only, "quorum" in only) == (True, False)


def test_master_without_a_replica_is_told_to_get_one() -> None:
    assert obstacles({"shop": master(6379, (1,))}, min_replicas=0)[0].endswith("would be left. Add a replica.")


@pytest.mark.parametrize(("wanted", "is_named"), [("", True), ("redis-1", False)])
def test_maintenance_of_every_host_names_a_sentinel_that_it_leaves_out(wanted: str, is_named: bool) -> None:
    notes = plan(asked({"shop": master(6379, (1, 2, 3), (1, 2, 13))}, wanted=wanted))["notes"]
    assert notes == ["The run may miss Sentinels that match no inventory host: 192.0.2.13:26379."] * is_named


def test_failed_look_that_shows_no_replica_is_no_reason_to_ask_for_one() -> None:
    health = [{"item": "shop", "checks": [{"name": "sentinels_reachable", "status": "critical", "detail": "no"}]}]
    (only,) = obstacles({"shop": master(6379, (1,))}, health=health)
    assert only.startswith("The pre-check failed")
