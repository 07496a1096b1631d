# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan of a rolling maintenance concludes from its look at a host."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.move_back import plan_failback
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import asked, master

DEFAULTS = ["redis-server", "redis-sentinel"]
NODE, BOTH, SENTINEL = "redis-1", "redis-3", "redis-4"
SITE = {"shop": master(6379, (1, 2, 3), (3, 4, 5))}
NO_SSH = {"fault": "login", "msg": "Connection refused"}
NO_SUDO = {"fault": "become", "msg": "Missing sudo password"}
HOOK, OWN_TASKS = {"has_before_tasks": True}, {"maintenance": "/a.yml"}
UPGRADE, REBOOT = {"maintenance": "upgrade", "packages": DEFAULTS}, {"maintenance": "reboot"}


def has(*services: str, more: str = "", manager: str = "systemd yes\n") -> dict[str, Any]:
    return {"stdout": f"{manager}" + "".join(f"service {it}\n" for it in services) + more}


def on(*numbers: int) -> dict[str, Any]:
    return has(*DEFAULTS, more="".join(f"address 192.0.2.{it}\n" for it in numbers))


def planned(host: str, own: dict[str, Any], seen: dict[str, Any], **more: Any) -> dict[str, Any]:
    look = {"maintenance": "restart", "services": DEFAULTS, **own, **seen}
    return plan(asked(SITE, looks={host: look}, **more))


CASES: dict[str, tuple[str, dict[str, Any], dict[str, Any], str, str]] = {
    "all is there": (BOTH, {}, has(*DEFAULTS), "", ""),
    "RHEL": (BOTH, {}, has("redis", "redis-sentinel"), "refusal", "which has redis and redis-sentinel."),
    "Valkey by init scripts": (NODE, {}, has("valkey-server", manager=""), "refusal", "no service redis-server to"),
    "a Sentinel without its service": (BOTH, {}, has("redis-server"), "refusal", "no service redis-sentinel to"),
    "a named service is needed": (NODE, {"services": ["redis", "x"]}, has("redis"), "refusal", "no service x to"),
    "an unknown manager": (NODE, {}, has(manager=""), "warnings", "neither systemd nor an init script"),
    "a hook may install it": (NODE, {"has_before_tasks": True}, has(), "warnings", "no service redis-server to"),
    "the upgrade may install it": (NODE, UPGRADE | {"services": ["x"]}, has(), "warnings", "unless the upgrade"),
    "the upgrade installs it": (
        NODE,
        UPGRADE,
        has("redis-server", more="no_package redis-sentinel"),
        "warnings",
        "upgrade will install what is not installed now: redis-sentinel.",
    ),
    "a mistyped package": (NODE, UPGRADE, has(*DEFAULTS, more="unlisted rdis"), "warnings", "no package rdis."),
    "a held package": (NODE, UPGRADE, has(*DEFAULTS, more="held redis"), "warnings", "held package: redis."),
    "the master's machine": (BOTH, {}, on(1), "refusal", "master 192.0.2.1:6379, which belongs to redis-1. A restart"),
    "the master's machine after a hook": (BOTH, REBOOT | HOOK, on(1), "refusal", "of the master"),
    "the master's machine for own tasks": (BOTH, OWN_TASKS, on(1), "warnings", "of the master"),
    "a replica's machine": (BOTH, {}, on(2), "refusal", "replica 192.0.2.2:6379, which belongs to redis-2."),
    "its own machine": (BOTH, {}, on(3), "", ""),
    "a machine that it shares": (BOTH, {}, on(1, 3), "", ""),
    "a machine that its Sentinel shares": (SENTINEL, {}, on(1, 4), "", ""),
    "a machine behind NAT": (BOTH, {}, on(99), "", ""),
    "no packages": (BOTH, UPGRADE | {"packages": []}, has(*DEFAULTS), "warnings", "rolling_packages is empty"),
    "a stopped service": (BOTH, {}, has(*DEFAULTS, more="stopped redis-server"), "warnings", "will start"),
    "no start at boot": (NODE, REBOOT, has("redis", more="disabled redis"), "warnings", "redis may not start"),
    "an unused service": (NODE, REBOOT, has("redis", more="stopped redis\ndisabled redis"), "", ""),
    "a reboot of the controller": (NODE, REBOOT | {"is_local": True}, has(), "warnings", "connection is local"),
    "no SSH for a reboot": (NODE, REBOOT, NO_SSH, "refusal", "reboot needs the host"),
    "no SSH for an upgrade": (SENTINEL, UPGRADE, NO_SSH, "refusal", "upgrade needs the host"),
    "no SSH, and nothing to restart": (NODE, {"services": []}, NO_SSH, "warnings", "your tasks may need the host"),
    "a hook may open SSH": (NODE, {"has_before_tasks": True}, NO_SSH, "warnings", "cannot log in"),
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


@pytest.mark.parametrize(
    ("host", "own", "seen", "skipped"),
    [
        (NODE, {}, has("redis-server"), ["redis-sentinel"]),
        (SENTINEL, {}, has("redis-sentinel"), ["redis-server"]),
        (SENTINEL, UPGRADE | {"packages": ["redis-sentinel"]}, has("redis-sentinel"), ["redis-server"]),
        (SENTINEL, UPGRADE, has("redis-sentinel"), []),
        (NODE, {}, has(*DEFAULTS), []),
        (NODE, {}, has(manager=""), []),
    ],
)
def test_default_service_is_skipped_only_where_it_is_missing_and_needless(
    host: str, own: dict[str, Any], seen: dict[str, Any], skipped: list[str]
) -> None:
    assert planned(host, own, seen)["skipped_services"] == {host: skipped}


def test_unreachable_host_that_is_done_does_not_keep_the_run_from_resuming() -> None:
    state = plan(asked(SITE))["state"] | {"done": [SENTINEL]}
    found = planned(SENTINEL, {}, NO_SSH, state=state)
    assert (found["refusal"], found["notes"]) == ("", [])


def test_node_that_is_stopped_during_the_plan_still_has_its_edits_kept_later() -> None:
    found = planned(NODE, {}, has("redis-server"))
    assert (found["calls"], NODE in found["edits"]["hosts"]) == ([], True)


def test_errors_about_the_state_file_show_its_path() -> None:
    begun = plan(asked(SITE))["state"]
    for more in ({"state": "{"}, {"state": "unreadable"}, {"maintenance": "reboot"}, {"now": "2027-01-01T00:00:00Z"}):
        refusal = plan(asked(SITE, **{"state": begun, "state_path": "/a/state", **more}))["refusal"]
        assert "The state file is /a/state." in refusal, more
    for state in ("", "{"):
        assert "The state file is /a/state." in plan_failback({"state": state, "state_path": "/a/state"})["refusal"]
    assert "/a/state" not in plan(asked(SITE, wanted="nobody", state_path="/a/state"))["refusal"]
