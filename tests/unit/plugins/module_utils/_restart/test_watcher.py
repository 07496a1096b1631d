# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the watcher does with a node that comes back, in the orders of events that a real race does not repeat."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.lock import LOCK_NAME
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._restart import main, watcher
from ansible_collections.redis_ha.sentinel.plugins.module_utils._restart.watcher import Watcher
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.second_masters import Return
from unit.builders import OM, R, S, master_node, replica_node, snapshot
from unit.scripted import ScriptedClient, ScriptedFleet
from unit.situations import views

NAME = snapshot().master_name
CLEAN = "rdb_changes_since_last_save:0\naof_enabled:0\n"
WRITTEN = "rdb_changes_since_last_save:1\naof_enabled:0\ncmdstat_set:calls=1\n"
LOADED = "rdb_changes_since_last_save:500\naof_enabled:1\n"


@pytest.mark.parametrize(
    ("info", "flags", "has_taken"),
    [
        (CLEAN, None, False),
        (WRITTEN, None, True),
        (f"{CLEAN}cmdstat_set:calls=1", None, True),
        (f"{CLEAN}cmdstat_set:calls=0,rejected_calls=4", None, False),
        ("rdb_changes_since_last_save:1\naof_enabled:0", None, True),
        (f"{LOADED}cmdstat_client|pause:calls=1\ncmdstat_evalsha:calls=1", None, False),
        (f"{LOADED}cmdstat_zrevrange:calls=9", [["zrevrange", -4, ["readonly"]]], False),
        (f"{LOADED}cmdstat_json.set:calls=1", [["json.set", -4, ["write", "denyoom"]]], True),
        (f"{LOADED}cmdstat_renamed:calls=1", [None], True),
        (f"{LOADED}cmdstat_zrevrange:calls=9", ReplyError(str(R), "NOPERM", "no"), True),
    ],
)
def test_node_tells_which_of_its_commands_write(info, flags, has_taken):
    pool = ScriptedFleet([], {R: lambda words: info if words[0] == "INFO" else flags})
    assert watcher._is_written(pool.node(R)) == has_taken


def with_second_master(master_uptime_s=500):
    nodes = [
        master_node(address, info={"uptime_in_seconds": str(it)}) for address, it in ((OM, master_uptime_s), (R, 2))
    ]
    return snapshot(None, [*nodes, replica_node(S)])


class Restarted(ScriptedFleet):
    """The node R has restarted, and reports `info`."""

    def __init__(self, info, refuses="", clients=""):
        super().__init__([], {R: self._answer})
        self._info, self._refuses = f"run_id:new\nloading:0\n{info}", refuses
        self._listing = clients

    def _answer(self, words):
        if words[0] == self._refuses:
            return ReplyError(str(R), "NOPERM", "no")
        if words[:2] == ("CONFIG", "GET"):
            return [words[2], "3"]
        if words == ("CLIENT", "LIST"):
            return self._listing
        return self._info if words[0] == "INFO" else "OK"

    def before_login(self, address, timeout_s):
        return self.node(address), []

    def told(self):
        return [" ".join(map(str, words)) for words in self.sent(R)]


@pytest.fixture
def watch(monkeypatch):
    def run(pool, seen, has_pause=True, version=(7, 0, 15), is_over=lambda: False):
        monkeypatch.setattr(watcher, "take_snapshots", lambda *_arguments, **_options: {NAME: seen})
        monkeypatch.setattr(watcher, "ask_node_and_settings", lambda _client: replica_node(R))
        monkeypatch.setattr(watcher, "DECISION_S", 0.05)
        found = []
        node = replica_node(R, write_pause=has_pause, compatible_version=version)
        subject = Watcher(pool, NAME, node, rewrite_config=False)
        subject.watch(lambda: bool(found) or is_over(), lambda _node, _run_id, it: found.append(it))
        pool.close()
        return found

    return run


@pytest.mark.parametrize(
    ("info", "refuses", "master_uptime_s", "found", "is_demoted"),
    [
        pytest.param(f"role:slave\n{CLEAN}", "", 500, "replica", False, id="a replica"),
        pytest.param("role:slave\ncmdstat_slaveof:calls=1", "", 500, "unseen", False, id="Sentinel came first"),
        pytest.param(f"role:master\n{CLEAN}", "", 500, "demoted", True, id="a second master"),
        pytest.param(f"role:master\n{WRITTEN}", "", 500, "held", True, id="a write came first"),
        pytest.param(f"role:master\n{WRITTEN}", "CONFIG", 500, "written", False, id="no hold is permitted"),
        pytest.param(f"role:master\n{CLEAN}cmdstat_slaveof:calls=1", "", 500, "unseen", False, id="promoted"),
        pytest.param(f"role:master\n{CLEAN}", "", 1, "unseen", False, id="the master has restarted too"),
    ],
)
def test_watcher_demotes_only_a_second_master_and_leaves_no_pause(
    watch, info, refuses, master_uptime_s, found, is_demoted
):
    pool = Restarted(info, refuses)
    assert watch(pool, with_second_master(master_uptime_s)) == [found]
    told = pool.told()
    assert (any(it.startswith("REPLICAOF") for it in told), told[-1]) == (is_demoted, "CLIENT UNPAUSE")
    assert ("CONFIG SET replica-priority 0" in told) == (found in ("held", "written"))


@pytest.mark.parametrize(("promotion", "found"), [("", "was_master"), ("cmdstat_slaveof:calls=1", "unseen")])
def test_node_that_the_sentinels_name_stays_the_master(watch, promotion, found):
    pool = Restarted(f"role:master\n{promotion}")
    assert watch(pool, snapshot(views(current=R), [master_node(R)])) == [found]
    assert pool.told()[-1] == "CLIENT UNPAUSE"


def test_node_that_was_seen_as_the_master_is_not_fenced_when_it_stops_answering(watch, monkeypatch):
    infos = iter([{"run_id": replica_node(R).run_id, "role": "master"}, {}, {"run_id": "new"}])
    monkeypatch.setattr(Watcher, "_ask", lambda _self: next(infos))
    monkeypatch.setattr(ScriptedClient, "wait_until_closed", lambda _self, _timeout_s: None)
    pool = Restarted("")
    assert (watch(pool, snapshot(views(current=R), [master_node(R)])), pool.told()) == (["was_master"], [])


@pytest.mark.parametrize(("version", "is_paused"), [((6, 2, 6), False), ((0, 0, 0), False), ((7, 0, 0), True)])
def test_redis_6_2_is_not_paused_while_it_loads(watch, version, is_paused):
    pool = Restarted("role:master\nloading:1")
    assert watch(pool, None, version=version, is_over=lambda: pool.asked(R) > 3) == []
    assert any("PAUSE" in it for it in pool.told()) == is_paused


@pytest.mark.parametrize(("name", "is_lifted"), [("shop", True), (LOCK_NAME, False)])
def test_master_that_was_only_unreachable_stays_paused_only_for_a_switchover(watch, monkeypatch, name, is_lifted):
    monkeypatch.setattr(Watcher, "_ask", lambda _self: {})
    pool = Restarted(f"role:master\nrun_id:{replica_node(R).run_id}", clients=f"id=1 addr=192.0.2.9:1 name={name}")
    assert watch(pool, None, is_over=lambda: "CLIENT LIST" in pool.told()) == []
    assert ("CLIENT UNPAUSE" in pool.told()) == is_lifted


FLUSHED = {"cmdstat_flushall": "calls=1"}


@pytest.mark.parametrize(
    ("readings", "found"),
    [
        pytest.param([{"db0": "keys=5"}, FLUSHED], [], id="only flushed"),
        pytest.param([{"cmdstat_set": "calls=9"}] * 2, [], id="writes of its former master"),
        pytest.param([{}, {"cmdstat_ping": "calls=9", "cmdstat_set": "calls=0"}], [], id="a monitor"),
        pytest.param([{"cmdstat_set": "calls=9"}, {"cmdstat_set": "calls=10"}], ["was_master"], id="a writer"),
        pytest.param([{**FLUSHED, "db0": "keys=1"}], ["was_master"], id="a key after the flush"),
    ],
)
def test_master_that_no_sentinel_has_named_loses_nothing_unless_it_was_written_to(watch, monkeypatch, readings, found):
    same = {"run_id": replica_node(R).run_id, "role": "slave"}
    infos = [same, {**same, "role": "master"}, *({**same, "role": "master", **it} for it in readings), same]
    monkeypatch.setattr(Watcher, "_ask", lambda _self: infos.pop(0))
    monkeypatch.setattr(ScriptedClient, "wait_until_closed", lambda _self, _timeout_s: None)
    assert watch(Restarted(""), snapshot(), is_over=lambda: not infos) == found


def test_without_a_write_pause_the_node_gets_back_the_settings_with_which_it_has_started(watch):
    pool = Restarted(f"role:master\n{CLEAN}")
    assert watch(pool, with_second_master(), has_pause=False) == ["demoted"]
    assert pool.told()[-2:] == ["CONFIG SET min-replicas-to-write 3", "CONFIG SET min-replicas-max-lag 3"]


@pytest.mark.parametrize(
    ("lines", "found"),
    [
        ("old replica", "unseen"),
        ("old replica,now replica", "replica"),
        ("old replica,between demoted,now replica", "demoted"),
        ("old replica,between held,now demoted", "held"),
        (None, "unseen"),
    ],
)
def test_worst_return_counts_and_a_held_node_fails_the_wait(lines, found, tmp_path, monkeypatch):
    file, seen = tmp_path / "watcher", {NAME: snapshot(None, [master_node(), replica_node(R, run_id="now")])}
    if lines:
        file.write_text("".join(f"{R} {line}\n" for line in lines.split(",")))
    monkeypatch.setattr(main, "DECISION_S", 0)
    monkeypatch.setattr(main, "take_snapshots", lambda *_arguments: seen)
    pool = ScriptedFleet([], {})
    result = main.end_watch(pool, seen, True, True, {NAME: [str(R)]}, str(file))
    assert (result["returns"], result.get("error")) == ({str(R): found}, "node_held" if found == Return.HELD else None)
    assert file.exists() == (found == Return.HELD), "deleting it ends the watcher"


@pytest.mark.parametrize(
    ("lock", "run_id", "is_down", "has_sentinel", "ends_s"),
    [
        pytest.param(lambda now_s: {"own"} if now_s < 200 else set(), "new", False, True, 213, id="back, run killed"),
        pytest.param(lambda now_s: {"own"} if now_s < 200 else set(), "old", False, True, 298, id="never restarted"),
        pytest.param(lambda now_s: {"own" if now_s < 30 else "next"}, "old", False, True, 30, id="resumed"),
        pytest.param(lambda now_s: {"own" if now_s < 30 else "next"}, "old", True, True, 127, id="resumed, node down"),
        pytest.param(lambda now_s: set(), "old", False, True, 100, id="no lock to be seen"),
        pytest.param(lambda now_s: {"own"}, "old", True, False, 6, id="everything is gone"),
    ],
)
def test_watcher_outlives_its_run_only_while_it_is_needed(
    lock, run_id, is_down, has_sentinel, ends_s, tmp_path, monkeypatch
):
    times = []
    monkeypatch.setattr(main, "polling_loop", lambda *_arguments: (times.append(it) or it for it in range(1000)))
    monkeypatch.setattr(main, "runs_on", lambda _pool, _nodes: lock(times[-1]))
    monkeypatch.setattr(main, "_has_sentinel", lambda _pool: has_sentinel)
    node = replace(replica_node(R), run_id=run_id)
    subject = Watcher(ScriptedFleet([], {}), NAME, node, rewrite_config=True, is_down=is_down)
    main._wait_while_needed([subject], ["old"], tmp_path, main.Run("own", [OM], timeout_s=100))
    assert ends_s <= times[-1] <= ends_s + 1
