# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance says about restarts, how long it waits for one, and what it vouches for."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import Move, completed
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.restart import restart_unit
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.state_file import read_record
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.moves import master_lines
from unit.plugins.plugin_utils._roles.test_rolling import Visit, asked, at, begin, master, row, with_files

NODE, SENTINEL = "192.0.2.2:6379", "192.0.2.2:26379"
OLD = ("first", "7.0.15", "a")


def topology(node=OLD, sentinel=OLD):
    """The run id, version and build of the two servers on redis-2."""
    view = master(6379, (1, 2, 3))
    view["nodes"][1] |= dict(zip(("run_id", "version", "build_id"), node, strict=True))
    view["sentinels"][1] |= dict(zip(("process_run_id", "version", "build_id"), sentinel, strict=True))
    return {"masters": {"shop": view}}


def begun(before, state=None):
    state = state or plan(asked(before["masters"], wanted="redis-2"))["state"]
    return begin(at(["redis-2"], topology=before, state=state))


def ended(state, after, **more):
    visit = Visit(at(["redis-2"], topology=after, state=state, drain={"masters": []}), **more)
    return {**visit.stopped, "state": visit.state}


def headline(state):
    return judge(read_window({"role": "rolling", "state": state})).headline


@pytest.mark.parametrize(
    ("node", "sentinel", "said"),
    [
        (("new", "7.0.16", "b"),) * 2 + ("Restarted, from 7.0.15 to 7.0.16: 2 servers on redis-2.",),
        (("new", "7.0.15", "b"),) * 2 + ("Restarted, on another build of 7.0.15: 2 servers on redis-2.",),
        (("new", "7.0.15", "a"),) * 2 + ("Restarted, on the same build of 7.0.15: 2 servers on redis-2.",),
        (OLD, OLD, "Not restarted, and still on 7.0.15: 2 servers on redis-2."),
        (
            ("new", "7.0.16", "b"),
            OLD,
            f"Not restarted, and still on 7.0.15: {SENTINEL}. Restarted, from 7.0.15 to 7.0.16: {NODE}.",
        ),
        (("", "", ""), OLD, f"Not known to be restarted: {NODE}. Not restarted, and still on 7.0.15: {SENTINEL}."),
    ],
)
def test_summary_says_which_servers_run_which_program(node, sentinel, said):
    end = ended(begun(topology()), topology(node, sentinel))
    assert headline(end["state"]) == f"Every host is done: redis-2. No master was moved. {said}"


@pytest.mark.parametrize(("must_restart", "stage"), [(["redis-2"], "maintenance"), ([], "")])
def test_server_left_running_stops_the_run_only_if_the_role_has_chosen_the_services(must_restart, stage):
    end = ended(begun(topology()), topology(sentinel=("new", "7.0.15", "a")), must_restart=must_restart)
    assert (end["stage"], f"{NODE} was not restarted" in end["msg"]) == (stage, bool(stage))
    assert [it["address"] for it in end["state"]["servers"] if not it["restarted"]] == [NODE]


def test_resumed_run_knows_what_the_first_has_restarted_but_a_repeated_host_starts_anew():
    new = topology(*[("new", "7.0.16", "b")] * 2)
    resumed = ended(begun(new, begun(topology())), new)["state"]
    assert headline(resumed).endswith("Restarted, from 7.0.15 to 7.0.16: 2 servers on redis-2.")
    repeated = ended(begun(new, {**resumed, "done": []}), new)["state"]
    assert headline(repeated).endswith("Not restarted, and still on 7.0.16: 2 servers on redis-2.")


def test_host_that_an_older_release_has_begun_is_not_said_to_be_untouched():
    older = {key: value for key, value in begun(topology()).items() if key != "servers"}
    end = ended(begun(topology(), older), topology(), must_restart=["redis-2"])
    assert headline(end["state"]).endswith("Not known to be restarted: 2 servers on redis-2.")


SWITCHED = {"moves": [{**row("shop", "switched", 1, 2), "lossless": True}]}


@pytest.mark.parametrize("is_drained", [False, True])
def test_summary_vouches_only_for_the_switchovers_if_a_node_may_have_restarted_between_two_runs(is_drained):
    first = {**plan(asked(with_files()))["state"], "in_hand": ["redis-2"], "is_drained": is_drained}
    said = headline({**plan(asked(with_files(), state=first))["state"], **SWITCHED})
    assert ("was lost. " in f"{said} ", "was lost in the switchovers" in said) == (not is_drained, is_drained)


@pytest.mark.parametrize(
    ("found", "line", "is_vouched"),
    [("replica", "", True), ("demoted", "before it took a write", True), ("unseen", "could not watch", False)],
)
def test_summary_vouches_for_the_restart_only_if_the_watcher_has_seen_it(found, line, is_vouched):
    waits = [{"settled": False, "watcher_file": "/f"}, {"settled": True, "returns": {NODE: found}}]
    visit = Visit(at(["redis-2"], topology=topology(), wait_for_servers=waits), ("check", "watch", "verify", "release"))
    assert visit.arguments["wait_for_servers"]["_watch"] == {"nodes": {"shop": [NODE]}, "file": "/f"}
    assert [line in it for it in visit.lines[1:]] == [True] * bool(line)
    said = headline({**visit.state, **SWITCHED})
    assert ("No acknowledged write was lost." in said, "could not watch" in said) == (is_vouched, not is_vouched)


@pytest.mark.parametrize(
    ("edits", "more", "gated", "unsaved"),
    [
        ({}, {}, True, False),
        ({}, {"rewrite_config": False}, True, True),
        ({"read_only": {"redis-2": ["/etc/my redis.conf"]}}, {}, True, True),
        ({key: {"redis-2": ["/etc/my redis.conf"]} for key in ("read_only", "lent")}, {}, False, False),
    ],
)
def test_clients_can_stop_the_restart_of_a_node_whose_role_is_neither_saved_nor_lent(edits, more, gated, unsaved):
    seen = at(["redis-2"], topology={"masters": with_files()}, edits=edits)
    asked_for = Visit(seen, ("check", "watch"), **more).arguments["wait_for_servers"]["_watch"]
    assert (asked_for["gated"], asked_for["unsaved"]) == ([NODE] * gated, [NODE] * unsaved)
    waived = Visit({**seen, "waivers": "refused_clients"}, ("check", "watch"), **more)
    assert waived.arguments["wait_for_servers"]["_watch"]["gated"] == []


def test_stop_at_the_gate_names_the_clients_and_the_waiver():
    gate = {"settled": False, "endangered": {NODE: "keeps refusing the writes of A"}}
    stopped = Visit(at(["redis-2"], wait_for_servers=gate), ("check", "watch")).stopped
    assert f"{NODE} does not save its role, and keeps refusing the writes of A." in stopped["msg"]
    assert (stopped["stage"], "add refused_clients to waivers" in stopped["msg"]) == ("watch", True)


def test_run_is_not_green_if_a_node_went_down_as_the_master_and_later_summaries_still_say_so():
    wait = {"settled": True, "returns": {NODE: "was_master"}}
    visit = Visit(at(["redis-2"], wait_for_servers=wait), ("check", "verify", "release"))
    said = f"{NODE} became a master during its maintenance, and restarted or lost that role without a switchover"
    assert (visit.stopped["stage"], said in visit.stopped["msg"]) == ("maintenance", True)
    assert headline(visit.state).startswith(said)


def test_master_that_has_moved_back_stops_the_run_before_the_maintenance():
    stopped = Visit(
        at(["redis-2"], wait_for_servers={"settled": False, "masters": ["shop"]}), ("check", "watch")
    ).stopped
    assert (stopped["stage"], "the master of shop has moved to this host" in stopped["msg"]) == ("watch", True)


@pytest.mark.parametrize("after_tasks", ["", "/after.yml"])
def test_nodes_may_be_promoted_again_in_the_users_last_tasks(after_tasks):
    visit = Visit(at(["redis-2"], servers=[NODE]), ("check", "verify"), after_tasks=after_tasks)
    assert visit.arguments["topology_info"]["_lock"] == {"maintained": [] if after_tasks else [NODE]}


def test_switchover_that_was_shown_stays_recorded_if_its_drain_is_killed():
    shown, stored = {**row("shop", "switched", 1, 2), "lossless": True}, []

    class Killed(Visit):
        def module(self, name, arguments):
            stored.extend([self.steps.with_shown_move(shown)] if name == "drain" else [])
            return super().module(name, arguments)

    stopped = Killed(at(["redis-1"], drain={"rc": -9})).stopped
    for record in map(read_record, (stored[0], stopped["state"])):
        assert [(move.name, move.lossless) for move in record.moves] == [("shop", True)]
        assert ([move.name for move in record.pending], record.is_drained) == (["cart"], False)


def test_possible_loss_says_what_to_do_next():
    line, advice = master_lines(completed(Move("shop", "begun", old_master=NODE), "192.0.2.1:6379"))
    assert ("LOSS POSSIBLE" in line, advice.startswith("  What to do: Check that the new master has")) == (True, True)


STUCK = "state deactivating\nstatus Error trying to save the DB, can't exit.\nfolder /data\nfree_kb 12\nstuck yes"
SAVING = "state deactivating\nstatus \nfolder /data\nfree_kb 2048000\nsaving yes"
LOADING = "state activating\nstatus Redis is loading..."


def restarted(*outputs, timeout_s=3600):
    """Each call takes ten seconds. Return the failure, the lines, and how long it took."""
    calls, lines, left = [], [], itertools.chain(outputs, itertools.repeat(outputs[-1]))
    failure = restart_unit(
        "store", timeout_s, lambda it: calls.append(it) or next(left), lines.append, lambda: 10 * len(calls)
    )
    assert calls == ["restart", *["wait"] * (len(calls) - 1)]
    return failure, lines, 10 * len(calls)


def test_quick_restart_prints_nothing():
    assert restarted("done") == ("", [], 10)


def test_node_that_neither_stops_nor_saves_is_given_up_within_a_minute():
    failure, lines, took_s = restarted(STUCK)
    said = (
        "store has not stopped yet, and is not saving its data. /data has 0 MB free. "
        'Its last status was "Error trying to save the DB, can\'t exit".'
    )
    assert (failure.startswith(said), lines[0], took_s) == (True, f"   10.0 s  waiting: {said}", 30)


def test_node_that_saves_and_loads_for_ten_minutes_each_is_awaited():
    failure, lines, took_s = restarted(STUCK, *[SAVING] * 60, STUCK, *[LOADING] * 60, "done")
    assert (failure, len(lines), took_s) == ("", 122, 1230)


def test_restart_names_the_unit_that_it_has_spread_to():
    assert restarted(f"unit part\n{STUCK}")[0].startswith("part has not stopped yet")


def test_rolling_timeout_limits_every_restart():
    failure, _lines, took_s = restarted(LOADING, timeout_s=100)
    assert ("rolling_timeout has passed" in failure, took_s) == (True, 100)


@pytest.mark.parametrize("output", ["failed Job for store failed.", ""])
def test_restart_without_the_word_done_has_failed(output):
    assert restarted(output)[0].startswith("store could not be restarted: ")


UNLOCKED, STARTED = {"settled": False, "is_unlocked": True}, {"settled": False, "watcher_file": "/f"}
RIVAL = {"failed": True, "error": "another_maintenance", "msg": "another rolling maintenance is running"}


@pytest.mark.parametrize(
    ("now", "second", "said"),
    [
        (topology(), STARTED, ""),
        (topology(), UNLOCKED, "the run has lost its lock"),
        (RIVAL, STARTED, "another rolling maintenance is running"),
        ({"masters": {"shop": master(6379, (1, 2, 3), state="down", error="refused")}}, STARTED, "shop"),
    ],
)
def test_lock_that_has_lapsed_is_taken_again_and_the_host_is_checked_again(now, second, said):
    seen = at(["redis-2"], topology_info=[topology(), now], wait_for_servers=[UNLOCKED, second])
    visit = Visit(seen, ("check", "watch"))
    assert (visit.stopped["stage"], said in visit.stopped["msg"]) == ("watch" if said else "", True)
