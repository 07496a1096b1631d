# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the module ask_host concludes from the answers of real hosts. `lab/hosts/recordings.py` has their set-ups."""

from __future__ import annotations

import json
import os
import re
from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.look import look
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Answer, Machine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.owners import Client, Owners
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.why import why
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Facts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.why import Seen

from lab.hosts.recorder import METHODS, key_of
from lab.hosts.recordings import FOLDER, SECRET


def ask(kind, name, failing="-", answer=(), edit=str, more=(), **asked):
    """Ask a recorded question again. The commands that begin with `failing` give `answer` instead.

    `more` has further calls with their answers, and `asked` replaces parts of the question.
    """
    recording = json.loads(edit((FOLDER / f"{kind}.json").read_text()))
    machine, calls, question = Machine(None), recording["calls"] | dict(more), recording["questions"][name] | asked
    calls |= {key: answer for key in calls if key.startswith(f"run {failing}")}
    # What was not recorded is not there.
    for method in METHODS:
        setattr(machine, method, lambda *words, method=method: calls.get(key_of(method, words), ""))
    machine.run = lambda *words, **_options: Answer(*calls.get(key_of("run", words), (127, "", "")))
    found = why(machine, **question)[0] if "age_s" in question else look(machine, **question)
    assert SECRET[-3:] not in json.dumps(found)
    return parse(Seen if "age_s" in question else Facts, found)


def containers(kind):
    return {it.container.partition("/")[2]: it for it in ask(kind, "containers").container}


@pytest.mark.parametrize(
    ("kind", "name", "owner", "outlives_it", "suspect"),
    [
        ("docker", "plain", "", False, ()),
        ("docker", "direct", "direct", False, ()),
        ("docker", "script", "script", False, ()),
        ("docker", "alone_redis_1", "alone", False, ()),
        ("docker", "mixed_redis_1", "mixed", True, ()),
        ("docker", "strict_redis_1", "strict", False, ()),
        ("docker", "detached_redis_1", "", False, ()),
        ("docker", "supervised", "", False, ("supervisor",)),
        ("docker", "watched", "", False, ("waiter",)),
        ("podman", "plain", "", False, ()),
        ("podman", "adopted", "container-adopted", False, ()),
        ("podman", "quadlet", "store", False, ()),
    ],
)
def test_who_owns_a_container(kind, name, owner, outlives_it, suspect):
    found = containers(kind)[name]
    assert (found.owner, found.outlives_it, found.suspect) == (owner, outlives_it, suspect)
    assert ([it.own_pid for it in found.server], found.other) == (["1"], ())


def test_compose_is_not_kept_running_by_a_container_that_was_added_later():
    facts = ask("docker", "containers", edit=lambda text: text.replace("T20:57:48.444", "T21:30:00.444"))
    assert [it.outlives_it for it in facts.container if it.container == "docker/mixed_redis_1"] == [False]


def test_unit_that_runs_a_container_without_a_name_is_a_suspect_of_that_one_alone():
    (name,) = (name for name, it in containers("docker").items() if "unnamed" in it.suspect)
    assert name.count("_") == 1, "Docker has chosen it"


def test_container_shows_its_ports_and_mounts_and_one_in_a_restart_loop_has_no_process():
    found = containers("docker")
    plain = found["plain"]
    assert ({(it.inner, it.outer) for it in plain.published}, plain.server[0].ports) == (
        {("6379/tcp", "7000")},
        ("6379",),
    )
    assert (plain.mount, plain.removes, found["direct"].removes) == ({"/data": "/srv"}, False, True)
    assert (found["loop"].server, found["loop"].other, found["mixed_app_1"].other) == ((), (), ("sleep",))
    assert [it for it in ask("docker", "containers").service if "/" in it] == ["docker/inner"]


def test_restart_policy_starts_a_container_at_boot_only_with_docker_or_with_the_unit_of_podman():
    asked = [("docker", "plain"), ("docker", "watched"), ("podman", "plain")]
    assert [containers(kind)[name].starts_at_boot for kind, name in asked] == [True, False, False]


@pytest.mark.parametrize(
    ("policy", "condition", "starts"),
    [
        ("always", "restart-policy=always", True),
        ("unless-stopped", "restart-policy=always", False),
        ("unless-stopped", "restart-policy=unless-stopped", True),
        ("unless-stopped", "should-start-on-boot=true", True),
    ],
)
def test_enabled_unit_of_podman_starts_only_the_policies_that_its_command_names(policy, condition, starts):
    def edit(text):
        text = text.replace("UnitFileState=disabled", "UnitFileState=enabled").replace(r"\"always", rf"\"{policy}")
        return text.replace("Id=podman-restart", rf"ExecStart=podman start --filter {condition}\nId=podman-restart")

    found = ask("podman", "containers", edit=edit).container
    assert [it.starts_at_boot for it in found if it.container == "podman/plain"] == [starts]


def test_quadlet_needs_a_reload_and_starts_with_the_default_target():
    facts = ask("podman", "containers")
    assert (facts.changed, facts.disabled, facts.unanswered) == (("store",), {}, ())


@pytest.mark.parametrize(
    ("failing", "answer", "told"),
    [
        ("docker ps", (124, "", ""), "docker ps has failed (no answer in time)"),
        ("docker container inspect", (1, "[]", "Cannot connect\nmore"), "docker inspect has failed (Cannot connect)"),
        ("systemctl show -- *", (1, "", "Connection timed out"), "systemctl show has failed (Connection timed out)"),
    ],
)
def test_question_that_fails_is_no_answer(failing, answer, told):
    facts = ask("docker", "containers", failing, answer)
    assert (facts.container, set(facts.unanswered)) == ((), {told})


def test_units_and_packages_of_debian():
    facts = ask("debian", "packages")
    assert (sorted((it.own_unit for it in facts.process if it.own_unit), reverse=True), facts.unit["redis"]) == (
        ["redis-server", "redis-sentinel"],
        "redis-server",
    )
    assert (facts.disabled, facts.dependent["redis-server"]) == ({"redis-sentinel": "disabled"}, ("app", "web"))
    assert ("nope" in facts.service, facts.container, facts.unanswered) == (False, (), ())
    assert not any(it.is_by_hand for it in facts.process)
    assert ({it.package for it in facts.process if it.unit}, facts.held, facts.unlisted) == (
        {"redis-tools"},
        ("redis-sentinel",),
        ("nope",),
    )
    assert facts.own_package == tuple(facts.available) == ("redis-sentinel", "redis-server", "redis-tools")
    assert facts.available["redis-server"] == f"{facts.installed['redis-server']}+lab1"
    assert sorted(it.ports for it in facts.process) == [("26379",), ("6379",), ("7000",)]


def test_host_tells_its_addresses():
    assert ask("debian", "packages").address == ("198.19.225.11",)


@pytest.mark.parametrize(("permissions", "is_stale"), [("r-xp", True), ("r--p", False)])
def test_server_is_stale_if_the_code_of_a_library_has_been_replaced(permissions, is_stale):
    def edit(text):
        return re.sub(rf"( {permissions} [^\\]*libjemalloc[^\\]*)", r"\1 (deleted)", text)

    facts = ask("debian", "packages", edit=edit)
    assert ({it.is_stale for it in facts.process if it.unit}, bool(facts.outdated)) == ({is_stale}, is_stale)


def test_stopped_servers_get_all_packages_from_the_source_of_their_services():
    facts = ask("debian", "packages", pids=[], programs=[], owners=["redis-server"])
    assert facts.own_package == ("redis-sentinel", "redis-server", "redis-tools")


def test_new_drop_in_changes_the_definition_of_its_unit_alone():
    path = "/etc/systemd/system/redis-server.service.d/limit.conf"
    drop_in = {f"find {path.replace('limit', '*')}": [path], f"read {path}": "[Service]\nLimitNOFILE=18000\n"}
    old, new = (ask("debian", "packages", more=it).definition for it in ({}, drop_in))
    assert [unit for unit in old if old[unit] != new[unit]] == ["redis-server"]


def test_program_that_dpkg_does_not_know_has_no_package():
    facts = ask("debian", "packages", "dpkg-query -S", (1, "", "dpkg-query: no path found"))
    assert ({it.package for it in facts.process}, facts.own_package, facts.unanswered) == ({""}, (), ())


def test_packages_of_rpm():
    facts = ask("dnf", "packages")
    assert (facts.own_package, facts.no_package) == (("redis",), ("nope",))
    assert (facts.installed, facts.available) == ({"redis": "7.0.15-1.el9"}, {"redis": "7.0.15-2.el9"})


def test_server_in_the_unit_of_ssh_was_started_by_hand():
    facts = ask("debian", "by hand")
    assert [(it.unit, it.is_by_hand, it.own_unit) for it in facts.process if it.unit] == [("ssh", True, "")]


@pytest.mark.parametrize(
    ("kind", "name", "said", "is_looping", "has_given_up"),
    [
        ("debian", "bad unit", "bad.service:2: Failed to resolve unit specifiers (hidden)", False, False),
        ("debian", "crash", "crashed by signal: 11", False, True),
        ("docker", "loop", "Bad directive", True, False),
        ("podman", "loop", "Bad directive", True, True),
        ("docker", "log inside", "Error loading ACLs", False, True),
        ("docker", "removed", "", False, False),
    ],
)
def test_why_a_server_is_down(kind, name, said, is_looping, has_given_up):
    seen = ask(kind, name)
    assert (seen.is_down, seen.is_looping, seen.has_given_up) == (True, is_looping, has_given_up)
    assert [said in line for line in seen.said].count(True) == bool(said), seen.said
    assert len(seen.said) <= 2


@pytest.mark.parametrize(
    ("kind", "name", "starts"), [("docker", "loop", 7), ("podman", "loop", 4), ("docker", "log inside", 1)]
)
def test_engine_tells_how_often_a_container_has_started_and_ended(kind, name, starts):
    assert ask(kind, name).ended_starts == starts


def test_container_that_is_not_back_tells_its_address():
    def edit(text):
        text = text.replace(r"\"IPAddress\": \"\"", r"\"IPAddress\": \"192.0.2.67\"")
        return text.replace(r"\"IPPrefixLen\": 0", r"\"IPPrefixLen\": 29")

    assert ask("docker", "log inside", edit=edit).address == ("192.0.2.67/29",)


@pytest.mark.parametrize(("users", "loses"), [("", True), ("user default on >new ~* +@all", False)])
def test_aclfile_without_a_password_for_the_default_user_overrides_requirepass(users, loses):
    files = {"read /etc/crash.conf": f"requirepass {SECRET}\naclfile /users.acl\n", "read /users.acl": users}
    assert ask("debian", "crash", more={**files, f"may /users.acl {os.R_OK}": True}).loses_password == loses


@pytest.mark.parametrize(
    ("script", "is_attached", "suspects"),
    [
        ("N=redis; trap 'docker rm -f $N' EXIT", False, ["wrapper"]),
        ("docker rm exporter; docker run --link redis --name exporter x", True, []),
        ("while docker exec redis redis-cli ping; do sleep 1; done", False, []),
        ("docker rm redis-exporter /etc/redis", False, []),
    ],
)
def test_script_is_a_suspect_only_of_a_container_that_it_may_remove(script, is_attached, suspects):
    container = {"Name": "/redis", "Id": "1", "State": {"Pid": 0}, "Config": {}}
    clients = [Client("wrapper", "/", False, [], "run", ["--name", "exporter"])] * is_attached
    owners = Owners([container], SimpleNamespace(by_pid={}), clients, {"wrapper": {}}, {"wrapper": script})
    assert owners.of(container) == {"suspect": suspects}
