# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A maintenance that takes an ability from a server, or restarts a master, stops at the first host."""

from __future__ import annotations

import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import WAIVABLE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.losses import TABLE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window
from unit.plugins.plugin_utils._roles.test_rolling import Visit, answer, asked, at, with_files

MASTER, NODE, OTHER = (f"192.0.2.{number}:6379" for number in (1, 2, 3))
SENTINEL, FILE = "192.0.2.2:26379", "/etc/my redis.conf"
OF_SHOP = ("client-reconfig-script", "notification-script", "quorum", "timeouts")
HAS = {
    NODE: {
        **{kind: [kind] for kind in ("appendonly", "save", "config_file", "priority", "writes_after_failover")},
        "commands": ["get", "keys", "slaveof"],
        "users": ["app", "old"],
        "connected_users": ["app"],
        "unixsocket": ["/run/a.sock"],
        "socket_users": [],
        "bind": ["198.51.100.2"],
        "used_addresses": [],
    },
    SENTINEL: {
        **{kind: ["shop"] for kind in OF_SHOP},
        **{f"sentinel_{kind}": ["app"] for kind in ("users", "passwords", "rights")},
    },
}


def seen(node=(), sentinel=(), gets=1, restarted=(), numbers=(1, 2, 3)):
    """What topology_info returns. An ability of ``None`` is not told."""
    masters = with_files(numbers)
    for it in masters["shop"]["nodes"]:
        it["run_id"] = "new" if it["address"] in restarted else "old"
    has = {NODE: {**HAS[NODE], **dict(node)}, SENTINEL: {**HAS[SENTINEL], **dict(sentinel)}}
    abilities = {server: {kind: it for kind, it in them.items() if it is not None} for server, them in has.items()}
    return {"masters": masters, "_stock": {"abilities": abilities, "calls": {"shop": {"get": gets, "keys": 1}}}}


def planned(look="", state=""):
    stdout = "\n".join(f"{word} {FILE}" for word in look.split())
    return plan(asked(with_files(), answers=[answer("redis-2", stdout)], state=state))["state"]


def visit(
    before, after, state=None, checks=(), steps=("check", "drain", "prove", "check_takeover"), health=None, **more
):
    health = health or {"checks": list(checks), "snapshot": after["masters"]["shop"]}
    given = {"state": json.dumps(state or planned()), "before": health, "drain": {"masters": []}, **more}
    return Visit(at(["redis-2"], topology_info=[before, after, after], **given), steps, cordon=False)


NO_SENTINEL_USER = {f"sentinel_{kind}": [] for kind in ("users", "passwords", "rights")}
HARMFUL = {
    "appendonly was on before, and is now off": ({"appendonly": []}, {}, "takeover_settings"),
    "save was on before, and is now off": ({"appendonly": [], "save": []}, {}, "takeover_settings"),
    "now runs without a configuration file": ({"config_file": []}, {}, "config_file"),
    "would refuse writes if it replaced a dead master": ({"writes_after_failover": []}, {}, "min_replicas"),
    "no longer knows SLAVEOF, which replication": ({"commands": ["get", "keys"]}, {}, "sentinel_commands"),
    "no longer knows GET, which clients have called": ({"commands": ["slaveof"]}, {}, "takeover_settings"),
    "has lost the user app, with which": ({"users": [], "connected_users": []}, {}, "takeover_users"),
    "no longer listens on /run/a.sock": ({"unixsocket": [], "socket_users": ["app"]}, {}, "takeover_settings"),
    "no longer listens on 198.51.100.2": ({"bind": [], "used_addresses": ["198.51.100.1"]}, {}, "takeover_settings"),
    "now has replica-priority 0": ({"priority": []}, {}, "fit_replicas"),
    f"Sentinel {SENTINEL} has lost the user app.": ({}, NO_SENTINEL_USER, "sentinel_acl"),
    "the other Sentinels' password for the user app": ({}, {"sentinel_passwords": []}, "sentinel_acl"),
    "no longer lets the user app ask": ({}, {"sentinel_rights": []}, "sentinel_acl"),
    "has lost the client-reconfig-script of shop": ({}, {"client-reconfig-script": []}, "sentinel_settings"),
    "has lost the notification-script of shop": ({}, {"notification-script": []}, "sentinel_settings"),
    "a quorum for shop that needs every Sentinel": ({}, {"quorum": []}, "sentinel_settings"),
    "now has timeouts for shop": ({}, {"timeouts": []}, "sentinel_settings"),
}


@pytest.mark.parametrize("said", HARMFUL)
def test_loss_stops_the_run_until_the_waiver_that_it_names_is_given(said):
    node, sentinel, waiver = HARMFUL[said]
    done = visit(seen(), seen(node, sentinel, gets=2))
    message = done.stopped["msg"]
    assert (done.stopped["stage"], said in message, f"add {waiver} to waivers" in message) == ("takeover", True, True)
    assert ("cordon" in done.calls, "is cordoned" in message) == (bool(node), bool(node))
    assert not visit(seen(), seen(node, sentinel, gets=2), waivers=waiver).stopped["stage"]


@pytest.mark.parametrize(
    ("before", "after", "used", "is_stopped"),
    [
        ("10.1.0.2 10.2.0.2", "10.2.0.2", "10.1.0.1", True),
        ("10.1.0.2 10.2.0.2", "10.1.0.2", "10.1.0.1", False),
        ("10.1.0.2", "", "", False),
        ("10.1.0.2", "*", "10.1.0.1", False),
        ("10.1.0.2", "::*", "10.1.0.1", True),
        ("* ::*", "", "10.1.0.1", True),
        ("* ::*", "127.0.0.1", "10.1.0.1", True),
        ("0.0.0.0", "10.1.0.2", "10.1.0.1", False),
        ("127.0.0.1 ::1", "127.0.0.1", "127.0.0.1", False),
        ("127.0.0.1 ::1", "127.0.0.1", "::1", True),
        ("10.1.0.2", "db.example.net", "10.1.0.1", False),
        ("10.1.0.2", "", "/run/a.sock", False),
    ],
)
def test_lost_address_stops_the_run_only_if_clients_use_one_in_its_network(before, after, used, is_stopped):
    done = visit(seen({"bind": before.split(), "used_addresses": used.split()}), seen({"bind": after.split()}))
    assert ("Restore the setting bind" in done.stopped["msg"]) == is_stopped


def test_stop_names_each_loss_of_a_node():
    before = seen({"used_addresses": ["198.51.100.1"]})
    message = visit(before, seen({"appendonly": [], "bind": []})).stopped["msg"]
    assert ("appendonly was on before" in message, "Restore the setting bind" in message) == (True, True)


def test_deleted_user_of_a_sentinel_is_told_once():
    assert visit(seen(), seen(sentinel=NO_SENTINEL_USER)).stopped["msg"].count("the user app") == 1


def test_every_waiver_of_the_table_is_accepted():
    assert {name for it in TABLE for name in it.waivers} <= WAIVABLE


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param({}, {}, id="nothing"),
        pytest.param({}, {"commands": ["get", "slaveof"]}, id="a command that was called long ago"),
        pytest.param({}, {"users": ["app", "new"]}, id="a user that is not logged in"),
        pytest.param({}, {"save": []}, id="snapshots beside an append-only file"),
        pytest.param({}, {"unixsocket": []}, id="a socket without clients"),
        pytest.param({"appendonly": [], "priority": []}, {"appendonly": [], "priority": []}, id="as it was before"),
        pytest.param({"commands": ["keys"]}, {"commands": ["keys"]}, id="commands that were renamed before"),
    ],
)
def test_change_of_what_is_not_in_use_is_quiet(before, after):
    done = visit(seen(before), seen(after, gets=2))
    assert (done.stopped["stage"], done.lines[1:]) == ("", [])


def test_refused_question_skips_its_rows_and_is_told_once():
    refused = seen({"commands": None}, dict.fromkeys(NO_SENTINEL_USER))
    first = visit(refused, refused)
    assert first.stopped["stage"] == ""
    (line,) = first.lines[1:]
    assert "may not send ACL LIST on the Sentinels or COMMAND INFO on the nodes" in line
    assert visit(refused, refused, first.state).lines[1:] == []


def test_only_the_unfinished_host_is_compared_with_the_stored_record():
    harmed = seen(sentinel=NO_SENTINEL_USER)
    stopped = visit(seen(), harmed).state
    assert visit(harmed, harmed, planned(state=json.dumps(stopped))).stopped["stage"] == "takeover"
    assert not visit(harmed, harmed, {**stopped, "in_hand": []}).stopped["stage"]
    mended = visit(harmed, seen(), stopped, steps=("check", "drain", "prove", "check_takeover", "release"))
    assert (mended.state["done"], "before" in mended.state) == (["redis-2"], False)


def test_state_file_of_release_2_0_0_still_knows_the_persistence_of_the_unfinished_host():
    stored = {**planned(), "in_hand": ["redis-2"], "saving": {NODE: ["appendonly", "save", "dir"]}}
    harmed = seen({"appendonly": []})
    assert "appendonly was on before" in visit(harmed, harmed, planned("cannot_save", stored)).stopped["msg"]
    assert "saving" not in planned("cannot_save read_only", planned("can_save")), "the host was not begun"


@pytest.mark.parametrize(
    ("before", "after", "waivers", "said"),
    [
        ("can_save", "can_save", "", ""),
        ("can_save", "cannot_save", "", f"the dir of {NODE} is no longer writable"),
        ("can_save", "cannot_save", "dir_writable", ""),
        ("can_save", "can_save read_only", "", f"{NODE} may no longer replace its redis.conf"),
        ("can_save", "can_save read_only", "node_config_writable", ""),
        ("can_save read_only", "can_save read_only", "", ""),
        ("can_save", "", "", ""),
        ("cannot_save", "cannot_save", "", ""),
        ("", "cannot_save", "", ""),
    ],
)
def test_stops_if_a_node_may_no_longer_write_its_files(before, after, waivers, said):
    looked = [answer("redis-2", "\n".join(f"{word} {FILE}" for word in after.split()), rc=0 if after else None)]
    steps = ("check", "drain", "prove", "check_folders")
    done = visit(seen(), seen(), planned(before), steps=steps, waivers=waivers, on_hosts={"look": looked})
    assert (said in done.stopped["msg"], bool(done.stopped["msg"])) == (True, bool(said))
    assert ("add dir_writable to waivers" in done.stopped["msg"]) == said.startswith("the dir")


@pytest.mark.parametrize(("done", "is_told"), [([], True), (["redis-3"], False)])
def test_other_dropped_settings_are_told_after_the_first_node(done, is_told):
    rows = [{"setting": "maxmemory", "master": "1000", "replica": "0"}]
    checks = [{"name": "takeover_settings", "servers": [NODE], "differences": rows}]
    lines = visit(seen(), seen(), {**planned(), "done": done}, checks).lines
    assert (f"{NODE} now has maxmemory 0 instead of 1000" in lines[-1]) == is_told


def headline(state):
    return judge(read_window({"role": "rolling", "state": state})).headline


@pytest.mark.parametrize(("restarted", "stops"), [([NODE], False), ([NODE, OTHER], False), ([NODE, MASTER], True)])
def test_restart_of_another_hosts_server_is_told_and_that_of_a_master_stops_the_run(restarted, stops):
    done = visit(seen(), seen(restarted=restarted), steps=("check", "drain", "prove", "check_takeover", "release"))
    assert done.stopped["stage"] == "maintenance" * stops
    said = headline(done.state)
    assert (f"{MASTER} restarted as a master" in said) == stops
    assert said.partition("Restarted during the turn of another host: ")[2] == "".join(f"{it}." for it in restarted[1:])


def test_restart_of_a_master_is_also_told_if_the_wait_fails():
    wait = {"failed": True, "msg": "It is late."}
    done = visit(seen(), seen(restarted=[MASTER]), steps=("check", "drain", "verify"), wait_for_servers=wait)
    assert (done.stopped["stage"], f"{MASTER} restarted as a master" in headline(done.state)) == ("wait", True)


@pytest.mark.parametrize(("restarted", "stops"), [([NODE, MASTER], False), ([NODE, OTHER], True)])
def test_only_the_master_after_the_drain_must_not_restart(restarted, stops):
    answers = [seen(numbers=(2, 1, 3)), seen(numbers=(3, 1, 2)), seen(numbers=(3, 1, 2), restarted=restarted)]
    given = at(["redis-2"], topology_info=answers, state=planned(), drain={"masters": []})
    done = Visit(given, ("check", "drain", "wait_for_aof", "prove", "release"), cordon=False)
    assert done.stopped["stage"] == "maintenance" * stops


@pytest.mark.parametrize(("pid", "is_kept"), [(None, True), (7, False)])
def test_resumed_run_remembers_the_mounted_file_of_a_container_that_is_down(pid, is_kept):
    mounts, masters = {NODE: {"file": "/srv/redis.conf", "in_container": f"docker/node {FILE}"}}, with_files()
    masters["shop"]["nodes"][1]["process_id"] = pid
    stored = {**planned(), "in_hand": ["redis-2"], "mounts": mounts}
    assert plan(asked(masters, state=stored))["edits"]["mounts"] == (mounts if is_kept else {})
