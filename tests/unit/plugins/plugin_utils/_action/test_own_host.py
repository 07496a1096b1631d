# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the steps that run on a host send to it, and in which order."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.secrets import Mask
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action import own_host, upgrade
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.held import Held
from unit.plugins.plugin_utils._roles.shorthand import answered, seen
from unit.plugins.plugin_utils._roles.test_rolling_containers import ON_HOST, PID_1, host
from unit.plugins.plugin_utils._roles.test_rolling_packages import OWNED
from unit.plugins.plugin_utils._roles.test_rolling_readiness import NODE, has, look_at, units

STORE = units("store", more=f"{OWNED}main store 11\ninstalled store 1\n")["lines"]
RENEWED = STORE.replace("main store 11", "main store 12").replace("installed store 1", "installed store 2")

SKIPPED = {"strict": {"rc": 1, "failed": True, "stderr": "Error: Failed to download metadata for repo 'a': Cannot"}}
SKIPPED_BY_DNF5 = {"strict": {"rc": 1, "failed": True, "stderr": ">>> Usable URL not found"}}


class Host(upgrade.UpgradeAction):
    """Answers each look with the next of `looks`, and notes all else that is sent."""

    def __init__(self, maintenance, *looks, own=None, manager="apt", results=None, **given):
        planned = look_at(NODE, {"maintenance": maintenance, **(own or {})}, answered(looks[0]) if looks[0] else {})
        self.looks, self.results, self.sent, self.lines = (
            itertools.chain(looks, itertools.repeat(looks[-1])),
            results or {},
            [],
            [],
        )
        self.variables = {"inventory_hostname": NODE, "ansible_facts": {"pkg_mgr": manager}, "__rolling_host": planned}
        self.variables |= {"__rolling_servers": {"servers": planned["servers"]}, "__rolling_old_versions": {}}
        self.variables["__rolling_old_dependents"] = []
        self.description = {
            "guard": {"options": {"maintenance_tasks": maintenance, "timeout": 60, "stall_timeout": 60}}
        }
        self.start, self.mask = {"began_s": 5}, Mask(["secret"])
        self.terminal = SimpleNamespace(show=self.lines.append, show_lines=self.lines.extend)
        self._own = SimpleNamespace(value=given.get)

    def value_of(self, name):
        return self.variables[name]

    def run_action(self, name, arguments, environment=None, is_trial=False):
        self.sent.append(
            " ".join([name.rpartition(".")[2], str(arguments["name"]), *(environment or ()), *["?"] * is_trial])
        )
        return self.results.get("action", {"changed": True})

    def _execute_module(self, name, options, task_vars):
        if name.endswith("ask_host"):
            if isinstance(answer := next(self.looks), Exception):
                raise answer
            return {"seen": [seen(answer)]} if "why" in options else answered(answer)
        if name.endswith("setup"):
            return {"ansible_facts": {"ansible_pkg_mgr": self.variables["ansible_facts"]["pkg_mgr"]}}
        if asked := {"showhold", "--best"}.intersection(options.get("argv", ())):
            return self.results.get(options["argv"][-1], self.results.get(asked.pop(), {}))
        if "stdin" not in options:
            self.sent.append(" ".join(options["argv"][3:5]) if "argv" in options else "apt update")
            return dict(
                self.results.get("strict" if "skip_if" in str(options) else "", self.results.get("refresh", {}))
            )
        self.sent.append(" ".join(options["argv"][3:6]).strip())
        return {"cmd": [], "stdout": self.results.get(options["argv"][3], "done")}


@pytest.mark.parametrize(
    ("looks", "own", "sent"),
    [
        ([STORE], {}, ["restart store 11"]),
        ([STORE + "changed store"], {}, ["reload", "restart store 11"]),
        ([has("redis-server", manager="")["lines"]], {}, ["service redis-server"]),
        ([host(f"pid 499\n{ON_HOST}")["lines"]], PID_1, ["stop docker/a 500", "start docker/a 499"]),
        (
            [host(f"{ON_HOST}\nowner store", facts="main store 498\ndependent store app\n")["lines"]],
            PID_1,
            ["stop docker/a 500", "start store 498", "restart app none"],
        ),
        ([host()["lines"]], {"server": {"pid": 0, "unit": "docker/a"}}, ["start docker/a"]),
    ],
    ids=["a unit", "an edited unit", "an init script", "a container", "a Quadlet", "a stopped container"],
)
def test_restart(looks, own, sent):
    action = Host("restart", *looks, own=own)
    assert (action.restart()["has_chosen_services"], action.sent) == (True, sent)


def test_container_whose_server_cannot_be_stopped_is_not_started():
    action = Host("restart", host(ON_HOST)["lines"], own=PID_1, results={"stop": "failed not permitted"})
    assert (action.restart()["msg"], len(action.sent)) == ("the container a could not be restarted: not permitted", 1)


def test_failed_restart_tells_of_the_running_dependents_and_the_resumed_one_starts_them():
    action = Host("restart", STORE + "dependent store app\n", results={"restart": "failed no"})
    assert (action.restart()["dependents"], action.sent) == (("app",), ["restart store 11"])
    resumed = Host("restart", STORE)
    resumed.variables["__rolling_old_dependents"] = ["app"]
    assert ("failed" in resumed.restart(), resumed.sent) == (False, ["restart store 11", "restart app none"])


def test_dependent_that_only_runs_a_job_is_not_started():
    action = Host("restart", STORE + "dependent store job\noneshot job\n")
    assert (action.restart()["dependents"], action.sent) == ((), ["restart store 11"])


@pytest.mark.parametrize("step", ["upgrade", "restart"])
def test_lost_login_makes_the_host_unreachable(step):
    action = Host("upgrade", STORE)
    action.looks = iter([AnsibleConnectionFailure("no route")])
    assert (getattr(action, step)(), action.sent) == ({"unreachable": True, "msg": "no route"}, [])


@pytest.mark.parametrize(
    ("after", "restart"),
    [(STORE, ["restart store 11"]), (RENEWED, []), (RENEWED + "outdated store", ["aof store 12", "restart store 12"])],
    ids=["the old process", "a new process", "a new process with an old library"],
)
def test_upgrade_installs_the_servers_packages_first_and_restarts_only_what_needs_it(after, restart):
    action = Host("upgrade", STORE, after, rolling_packages=["libssl3", "store"])
    action.variables["__rolling_upgrade"] = action.upgrade()
    assert action.sent == ["apt update", "package ['store'] SYSTEMD_OFFLINE", "reload", "package ['libssl3']", "reload"]
    assert (action.restart()["old_versions"], action.sent[5:]) == ({"store": "1"}, restart)


@pytest.mark.parametrize(
    ("look", "results", "failure"),
    [
        (STORE, {}, ""),
        (units("store")["lines"], {}, "no package of dpkg or RPM"),
        (STORE, {"refresh": {"failed": True, "msg": "404"}}, "404"),
        (STORE, {"action": {"failed": True, "msg": "Failed", "failures": ["excluded"]}}, "Failed. excluded"),
        (STORE, {**SKIPPED, "action": {}}, "may have a newer version: a. Repair"),
        (STORE, {**SKIPPED_BY_DNF5, "action": {}}, "no update was found, and dnf could not read"),
        (STORE, {"action": {}}, ""),
        (STORE, SKIPPED, ""),
    ],
)
def test_upgrade_with_dnf_fails_with_the_cause(look, results, failure):
    action = Host("upgrade", look, manager="dnf", results=results)
    result = action.upgrade()
    assert (result.get("failed", False), failure in result.get("msg", "")) == (bool(failure), True)
    assert action.sent[:1] == ["makecache --refresh"] * (look == STORE)


@pytest.mark.parametrize(
    ("wanted", "new", "is_stopped"),
    [
        (["store", "libssl3"], "libssl3", True),
        (["store", "libssl3"], "store", False),
        (["libssl3"], "libssl3", False),
        (["libssl3"], "store", True),
    ],
)
def test_skipped_repository_stops_an_upgrade_unless_its_first_packages_are_new(wanted, new, is_stopped):
    action = Host("upgrade", STORE, manager="dnf", results=SKIPPED, rolling_packages=wanted)
    action.run_action = lambda _name, arguments, *_more: {"changed": new in arguments["name"]}
    assert action.upgrade().get("failed", False) == is_stopped
    # Each installation is followed by a reload.
    assert (action.sent.count("reload"), len(action.lines)) == ((0, 0) if is_stopped else (1, 1))


NO_DEPENDENCY = {
    "stderr": "Error: \n Problem: cannot install the best update candidate for package a-1\n  - nothing provides b needed by a-2"
}


@pytest.mark.parametrize(
    ("said", "is_new", "is_stopped", "is_warned"),
    [
        ({"store": NO_DEPENDENCY}, False, True, False),
        ({"store": NO_DEPENDENCY}, True, False, True),
        ({"libssl3": NO_DEPENDENCY}, False, False, True),
        ({"store": {"stderr": "Modular dependency problem:\n\n Problem: conflicting requests"}}, False, False, False),
        ({"store": {"stderr": "Operation aborted."}}, True, False, False),
    ],
)
def test_version_that_dnf_passes_over_stops_only_if_the_servers_get_no_update(said, is_new, is_stopped, is_warned):
    results = {**said, "action": {"changed": is_new}}
    action = Host("upgrade", STORE, manager="dnf", results=results, rolling_packages=["store", "libssl3"])
    told = (action.upgrade().get("msg", ""), "".join(action.lines))
    assert tuple("a-1; nothing provides b needed by a-2" in it for it in told) == (is_stopped, is_warned)


@pytest.mark.parametrize(
    ("failure", "holds", "cause"),
    [
        ("E: Held packages were changed", "linux\ntools", "To lift it, run: apt-mark unhold tools"),
        ("E: you have held broken packages", "linux", "E: you have held broken packages"),
        ("E: No space left", "tools", "E: No space left"),
    ],
)
def test_hold_is_named_only_if_apt_has_failed_on_it(failure, holds, cause):
    failed = {"failed": True, "msg": failure, "stdout": " store : Depends: tools (= 2)"}
    assert (
        Host("upgrade", STORE, results={"action": failed, "showhold": {"stdout": holds}})
        .upgrade()["msg"]
        .endswith(cause)
    )


@pytest.mark.parametrize(
    ("look", "own", "sent"),
    [
        (STORE, {}, []),
        (STORE + "disabled store disabled", {}, ["restart store none"]),
        (host(ON_HOST)["lines"], PID_1, ["start docker/a none"]),
        (host(f"{ON_HOST}\nstarts_at_boot yes")["lines"], PID_1, []),
        (host()["lines"], {"server": {"pid": 0, "unit": "docker/a"}}, ["start docker/a none"]),
    ],
    ids=["an enabled unit", "a disabled unit", "a container", "a restart policy", "a stopped container"],
)
def test_reboot_starts_only_what_the_boot_leaves_out_and_a_failed_start_is_left_to_the_wait(look, own, sent):
    action = Host("reboot", look, own=own, results={"restart": "failed no", "start": "failed no"})
    assert (action.start_servers(), action.sent) == ({"changed": bool(sent)}, sent)
    assert sum(it.startswith("Warning: ") for it in action.lines) == len(sent)


TRIED = ["apt update", "package ['store'] SYSTEMD_OFFLINE ?"]


@pytest.mark.parametrize(
    ("own", "is_dry_run", "tried", "found", "sent"),
    [
        ({}, False, {"changed": True}, {"has_updates": True}, TRIED),
        ({}, False, {"changed": False}, {"has_updates": False}, TRIED),
        ({}, False, {"skipped": True}, {"has_updates": None}, TRIED),
        ({}, False, {"failed": True, "msg": "No package secret"}, {"upgrade_failure": "No package ********"}, TRIED),
        ({}, True, {}, {}, []),
        ({"has_before_tasks": True}, False, {}, {}, []),
        ({"checksum": ""}, False, {}, {}, []),
        ({"maintenance": "restart"}, False, {}, {}, []),
    ],
)
def test_real_upgrade_first_asks_the_package_manager_in_check_mode(own, is_dry_run, tried, found, sent):
    action = Host("upgrade", STORE, results={"action": tried})
    action.start["is_dry_run"] = is_dry_run
    settings = {"maintenance": "upgrade", "packages": ["store"], "checksum": "1", **own}
    told = action._look_first(
        settings, own_host.parse(own_host.Look, {**action.variables["__rolling_host"], **settings})
    )
    assert (found.items() <= told.items(), bool(told), action.sent) == (True, bool(found), sent)


@pytest.mark.parametrize(("last", "is_given_up"), [("state failed/failed", True), ("state active/running", False)])
def test_late_host_is_asked_until_systemd_has_decided_and_its_log_is_told_once(monkeypatch, last, is_given_up):
    monkeypatch.setattr(own_host, "_LOOK_AGAIN_S", 0.0)
    action = Host("reboot", STORE)
    action.looks = iter(f"{state}\nsaid a secret" for state in ("state activating/start", "job yes", last))
    found = action.await_start(1.0)
    assert (bool(found["given_up"]), len(action.lines), "secret" in str([found, action.lines])) == (
        is_given_up,
        1,
        False,
    )


@pytest.mark.parametrize(
    ("planned", "down_since_s", "is_asked"), [(STORE, 1.0, True), (STORE, 0.0, False), ("", 1.0, False)]
)
def test_host_is_asked_why_only_while_its_servers_are_away_and_if_the_plan_could_log_in(
    planned, down_since_s, is_asked
):
    action = Host("own.yml", planned)
    action.looks = iter(["state failed/failed"])
    assert bool(action.explain(down_since_s, [])["causes"]) == is_asked


@pytest.mark.parametrize(
    ("kept", "told"),
    [({"copy": "/root/a"}, [(f"{NODE}:/root/a", "")]), ({"fault": "no room"}, [("", "no room")]), ({}, [])],
)
def test_host_tells_where_it_has_copied_the_data_of_its_held_node(kept, told):
    action = Host("own.yml", STORE)
    action._execute_module = lambda *_arguments, **_more: {"kept": kept}
    nodes = [parse(Held, {"node": it}) for it in ("192.0.2.1:6379", "192.0.2.2:6379")]
    assert [(it["copy"], it["fault"]) for it in action.explain(0.0, nodes)["held"]] == told


@pytest.mark.parametrize(
    ("text", "refusal"),
    [("[]\n", ""), ("hosts: all\n", "rolling_maintenance_tasks: "), (None, "not found")],
)
def test_task_file_is_read_for_its_faults_and_its_checksum(tmp_path, text, refusal):
    if text:
        (tmp_path / "own.yml").write_text(text)
    options = dict.fromkeys(own_host._HOOKS, "") | {"maintenance_tasks": "own.yml"}
    found = own_host._read_task_files(options, [str(tmp_path)])
    assert ([refusal in it for it in found["refusals"]], bool(found["checksum"])) == (
        [True] * bool(refusal),
        bool(text),
    )
