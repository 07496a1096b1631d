# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A held second master is released only once its data are in a file that nothing overwrites."""

from __future__ import annotations

import os
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host import dumps
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.hold import PLACEHOLDER_AUTH, Hold
from ansible_collections.redis_ha.sentinel.plugins.module_utils._restart import holds
from ansible_collections.redis_ha.sentinel.plugins.module_utils._restart.main import save_held
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.held import Held, question
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.turn import StopError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window
from unit.builders import OM, R, master_node, replica_node
from unit.plugins.plugin_utils._roles.test_rolling import Visit, at
from unit.plugins.plugin_utils._roles.test_rolling_why import ADDRESS, LOOK, why
from unit.scripted import ScriptedFleet

SAVED = {"run_id": "0123456789", "file": "/data/dump.rdb", "pid": "7", "saved_s": 99}
HELD = parse(Held, {"node": ADDRESS, "cause": "It took writes", **SAVED})
COPIED = replace(HELD, copy="redis-1:/root/a.rdb")


def node_with(refused="", **settings):
    def answer(words):
        if words[0] == refused:
            return ReplyError(str(R), "NOPERM", "no")
        if words[:2] == ("CONFIG", "GET"):
            return [words[2], {"dir": "/data", "dbfilename": "dump.rdb", **settings}.get(words[2], "no")]
        return "run_id:0123456789\nprocess_id:7\nrdb_last_save_time:99\n" if words == ("INFO",) else "OK"

    return ScriptedFleet([], {R: answer})


@pytest.fixture
def held_node(monkeypatch):
    view = replace(replica_node(R), config={"masteruser": Hold("", 100).marker})
    monkeypatch.setattr(holds, "ask_node_and_settings", lambda client: view if client.address == R else master_node())


@pytest.mark.usefixtures("held_node")
@pytest.mark.parametrize(
    ("found", "known", "saves"), [("held", [], True), ("replica", [R], True), ("replica", [OM], False)]
)
def test_only_a_node_that_this_run_has_held_saves(found, known, saves, tmp_path):
    (tmp_path / "watcher").write_text(f"{R} 0123456789 {found}\n")
    result = save_held(node_with(), 5, str(tmp_path / "watcher"), list(map(str, known)))
    assert [(it["node"], it["file"]) for it in result["held"]] == [(str(R), SAVED["file"])] * saves


def test_second_master_that_does_not_answer_is_not_called_held():
    assert save_held(ScriptedFleet([], {}), 5, "", [str(R)]) == {"held": []}


@pytest.mark.usefixtures("held_node")
def test_node_saves_unless_it_may_not():
    assert holds.save(node_with().node(R), 5) == SAVED
    assert holds.save(node_with("SAVE").node(R), 5).keys() == {"fault"}
    pool = node_with(**{"rdb-del-sync-files": "yes"})
    assert (holds.save(pool.node(R), 5).keys(), ("SAVE",) in pool.sent(R)) == ({"fault"}, False)


@pytest.mark.parametrize(
    ("node", "run_id", "rewrite", "refused", "is_released"),
    [
        (replica_node, "saved", True, "", True),
        (replica_node, "saved", False, "", True),
        (replica_node, "restarted", True, "", False),
        (master_node, "saved", True, "", False),
        (replica_node, "saved", True, "CONFIG", False),
    ],
)
def test_only_the_replica_that_has_saved_is_released(node, run_id, rewrite, refused, is_released, monkeypatch):
    view = replace(node(R), run_id=run_id, config={"masteruser": Hold("repl", 70).marker})
    monkeypatch.setattr(holds, "ask_node_and_settings", lambda _client: view)
    pool = node_with(refused, masterauth=PLACEHOLDER_AUTH)
    result = holds.end_holds(pool, rewrite, {str(R): "saved"})
    assert (not result["faults"][str(R)], result["changed"]) == (is_released, is_released)
    undone = [("replica-priority", 70), ("masterauth", ""), ("masteruser", "repl")]
    assert [it[2:] for it in pool.sent(R) if it[1] == "SET"] == undone * is_released
    assert (("CONFIG", "REWRITE") in pool.sent(R)) == (is_released and rewrite)


@pytest.mark.parametrize("fault", ["", "older than its save", "over half", "No such file", "File exists", "No space"])
def test_host_copies_the_saved_file_whole_or_not_at_all(fault, tmp_path, monkeypatch):
    def fail(_descriptor):
        raise OSError(28, "No space left on device")

    file, copy = tmp_path / "dump.rdb", tmp_path / "copy.rdb"
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(dumps.shutil, "disk_usage", lambda _path: SimpleNamespace(free=10 - (fault == "over half")))
    monkeypatch.setattr(dumps.os, "fsync", fail if fault == "No space" else os.fsync)
    for path in [file] * (fault != "No such file") + [copy] * (fault == "File exists"):
        path.write_text("REDIS")
    saved_s = int(time.time()) + 3600 * ("older" in fault)
    kept = dumps.keep_dump(None, "", str(os.getpid()), str(file), saved_s, copy.name)
    if fault:
        assert (fault in kept["fault"], copy.exists()) == (True, fault == "File exists")
    else:
        assert (kept, copy.read_text(), copy.stat().st_mode & 0o777) == ({"copy": str(copy)}, "REDIS", 0o600)


@pytest.mark.parametrize("inspected", [None, []])
def test_dump_of_a_container_that_cannot_be_inspected_is_not_taken_from_the_host(inspected, tmp_path, monkeypatch):
    file = tmp_path / "dump.rdb"
    file.write_text("of another node")
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(dumps, "inspect", lambda *_arguments: inspected)
    kept = dumps.keep_dump(None, "docker/node", str(os.getpid()), str(file), int(time.time()), "copy.rdb")
    assert (kept, list(tmp_path.iterdir())) == ({"fault": "the container docker/node cannot be inspected"}, [file])


def test_host_is_asked_only_for_its_own_nodes_that_have_saved():
    assert question(LOOK, HELD)["name"] == "second-master-6379-01234567.rdb"
    assert question(LOOK, replace(HELD, node="192.0.2.2:6379")) == question(LOOK, replace(HELD, fault="no")) == {}


@pytest.mark.parametrize(
    ("answered", "release", "said"),
    [
        ([COPIED], {"faults": {ADDRESS: ""}}, "are kept in redis-1:/root/a.rdb, and it may resync now. Done"),
        (
            [COPIED],
            {"faults": {ADDRESS: "no"}},
            "are kept in redis-1:/root/a.rdb, but it could not be released: no. So",
        ),
        (
            [COPIED],
            {"failed": True, "msg": "gone"},
            "are kept in redis-1:/root/a.rdb, but it could not be released: gone",
        ),
        (
            [COPIED],
            {"faults": {ADDRESS: ""}, "unsaved": {ADDRESS: "no room"}},
            "are kept in redis-1:/root/a.rdb, and it is released. But CONFIG REWRITE has failed (no room), so a restart",
        ),
        ([replace(HELD, fault="no room")], None, "could not be kept in a file: no room. So it stays held."),
        ([], None, "could not be kept in a file: its host could not be asked. So it stays held."),
    ],
)
@pytest.mark.parametrize("is_early", [False, True], ids=["in the wait", "in the user's tasks"])
def test_stop_releases_only_a_copied_node_and_says_where_its_data_are(answered, release, said, is_early):
    held = [{"node": ADDRESS, "cause": HELD.cause, **SAVED}]
    wait = {"failed": True, "settled": False, "msg": "It took writes. It is held.", "returns": {ADDRESS: "held"}}
    results = [{"settled": False, "watcher_file": "file"}, *[wait] * (not is_early), {"held": held}, release]
    visit = Visit(at(["redis-1"], wait_for_servers=results), ("check", "drain", "watch"))
    visit.steps.note_hosts((), {"redis-1": {"maintenance": "broken" * is_early}})
    with pytest.raises(StopError):
        visit.run("verify")
    visit.steps.save_held()
    assert visit.arguments["wait_for_servers"]["_holds"] == {"file": "file", "known": [ADDRESS] * (not is_early)}
    visit.steps.whys = [replace(why(""), held=tuple(answered))]
    stopped = visit.steps.record_stop()
    assert f"{'redis-1: broken.' if is_early else 'for its servers:'} It took writes. Its data {said}" in stopped["msg"]
    assert visit.arguments["wait_for_servers"]["_holds"].get("run_ids") == (release and {ADDRESS: HELD.run_id})
    headline = judge(read_window({"role": "rolling", "state": stopped["state"]})).headline
    assert (f"start a server on {COPIED.copy}" in headline) == bool(release)


def test_stop_outside_the_steps_names_the_copy_too():
    held = {"held": [{"node": ADDRESS, "cause": HELD.cause, **SAVED}]}
    results = [{"settled": False, "watcher_file": "file"}, held, {"faults": {ADDRESS: ""}}]
    visit = Visit(at(["redis-1"], wait_for_servers=results), ("check", "drain", "watch"))
    visit.steps.save_held()
    visit.steps.whys = [replace(why(""), held=(COPIED,))]
    assert f"as shown above. It took writes. Its data are kept in {COPIED.copy}" in visit.steps.record_stop()["msg"]
