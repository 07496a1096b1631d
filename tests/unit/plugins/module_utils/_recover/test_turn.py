# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a recovery in the model waits for Sentinel, and when it goes on by itself."""

from __future__ import annotations

import re

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind
from unit.plugins.module_utils._recover.test_recover import A, B, C, ending, once
from unit.recovery_model import NODES, SENTINELS, USUAL, Model, Sentinel


def just_died(down_after_ms=120_000):
    model = Model()
    model.write(0, "first")
    model.kill(0, replicas_wait=True)
    model.died_s, model.down_after_ms, model.timeout_s = model.time_s, down_after_ms, 100
    return model


def after(model, seconds, action):
    model.events.append((model.time_s + seconds, action))


def promoted_after_s(model, **options):
    began_s, found = model.time_s, []
    once(model, "NO ONE", lambda: found.append(model.time_s - began_s))
    result = model.recover(**options)
    assert (result["outcome"], result["held"]) == ("switched", []), result
    assert [node.settings for node in model.nodes.values()] == [USUAL] * 3
    return round(found[0])


@pytest.mark.parametrize(
    ("down_after_ms", "waited_s"), [(5000, 15), (30_000, 40), (60_000, 70), (95_000, 30), (120_000, 30)]
)
def test_recovery_promotes_once_sentinel_is_overdue_or_master_port_stays_closed(down_after_ms, waited_s):
    assert promoted_after_s(just_died(down_after_ms)) == waited_s


@pytest.mark.parametrize("options", [{"target": B}, {"accept_loss": True}], ids=str)
def test_target_or_accept_loss_skips_wait_for_sentinel_failover(options):
    assert promoted_after_s(just_died(), **options) == 0


def test_the_run_does_not_wait_for_sentinels_that_list_no_replica():
    model = just_died()
    for sentinel in model.sentinels.values():
        sentinel.replicas = []
    assert promoted_after_s(model, nodes=NODES) == 0


def in_tilt(kind=ErrorKind.REFUSED):
    """The master and a Sentinel have died, and another Sentinel stays in TILT."""
    model = just_died(5000)
    model.error_kind = kind
    model.sentinels[SENTINELS[2]].alive, model.sentinels[SENTINELS[1]].tilt = False, True
    return model


def test_recovery_promotes_after_time_for_a_restart_if_tilt_prevents_the_failover():
    assert promoted_after_s(in_tilt()) == 30


def test_recovery_gives_tilt_time_to_end_and_names_it_if_master_may_run():
    model = in_tilt(ErrorKind.NO_CONTACT)
    model.time_s += 10
    assert model.recover(plan_only=True)["outcome"] == "planned"
    began_s, result = model.time_s, model.recover()
    assert (result["error"], round(model.time_s - began_s)) == ("master_heard", 70)
    assert f"Sentinel {SENTINELS[1]} is in TILT" in result["msg"]
    assert "longer timeout" not in result["msg"]


def without_successor(missed_s=0, kind=ErrorKind.REFUSED):
    """The master has died, and no Sentinel lists a replica. The replicas may have lost their links earlier."""
    model = Model()
    model.write(0, "first")
    for replica in (1, 2) if missed_s else ():
        model.follow(replica, None)
    model.time_s += missed_s
    model.kill(0, replicas_wait=True)
    model.died_s, model.error_kind, model.timeout_s = model.time_s - 60, kind, 8
    for sentinel in model.sentinels.values():
        sentinel.replicas = []
    return model


STALE, MAY_RUN = {"missed_s": 60}, {"kind": ErrorKind.OTHER}


@pytest.mark.parametrize(
    ("doubt", "options", "error"),
    [
        ({}, {}, None),
        (STALE, {}, "loss_not_accepted"),
        (STALE, {"min_sentinels": 2}, "loss_not_accepted"),
        (STALE, {"keep_diverged": True}, "loss_not_accepted"),
        (STALE, {"approved": (B,)}, "loss_not_accepted"),
        (STALE, {"target": B}, None),
        (STALE, {"accept_loss": True}, None),
        (MAY_RUN, {}, "master_heard"),
        (MAY_RUN, {"min_sentinels": 2}, None),
        (MAY_RUN, {"target": B}, None),
        (MAY_RUN, {"accept_loss": True}, None),
        (STALE | MAY_RUN, {}, "master_heard"),
        (STALE | MAY_RUN, {"min_sentinels": 2}, "loss_not_accepted"),
    ],
    ids=str,
)
def test_stale_replica_or_possibly_live_master_needs_matching_override_option(doubt, options, error):
    model = without_successor(**doubt)
    result = model.recover(nodes=NODES, **options)
    assert (result["error"], model.masters(), result["held"]) == (error, [] if error else [1], [])
    if error:
        assert result["remedy"].commands[0].options["target"] == B
        assert [node.settings for node in model.nodes.values()] == [USUAL] * 3


@pytest.mark.parametrize("mode", [{"check_mode": True}, {"plan_only": True}], ids=str)
@pytest.mark.parametrize(("doubt", "error"), [(STALE, "loss_not_accepted"), (MAY_RUN, "master_heard")], ids=str)
def test_dry_run_refuses_stale_replica_or_possibly_live_master_without_waiting(doubt, error, mode):
    model = without_successor(**doubt)
    began_s = model.time_s
    assert (model.recover(nodes=NODES, **mode)["error"], model.time_s, model.orders) == (error, began_s, [])


def test_result_reports_seconds_of_writes_that_stale_target_may_lack():
    assert "lost its link up to 59 s before" in without_successor(60).recover(nodes=NODES, target=B)["lossless_reason"]


def test_wait_progress_shows_remaining_time_at_growing_intervals():
    model = just_died(60_000)
    lines = [line for line in model.recover()["progress"] if "waiting for up to" in line]
    assert [int(re.search(r"up to (\d+) s", line)[1]) for line in lines] == [100, 96, 88, 72, 42]
    assert ["target=" in line for line in lines] == [True, False, False, False, False]


def test_recovery_refuses_without_waiting_when_sentinel_majority_is_down():
    model = just_died()
    model.sentinels[SENTINELS[0]].alive = model.sentinels[SENTINELS[1]].alive = False
    assert (model.recover()["error"], model.time_s) == ("sentinels_missing", model.died_s)


@pytest.mark.parametrize("options", [{"check_mode": True}, {"plan_only": True}], ids=str)
def test_dry_run_reports_wait_for_sentinel_without_waiting(options):
    model = just_died()
    result = model.recover(**options)
    assert (result["outcome"], model.time_s, model.orders) == ("planned", model.died_s, [])
    assert "would wait first" in result["msg"]


@pytest.mark.parametrize("options", [{}, {"approved": (B,)}], ids=str)
def test_result_reports_failover_completed_by_sentinel_during_wait(options):
    model = just_died()

    def fail_over():
        model.promote(2)
        model.follow(1, 2)
        for sentinel in model.sentinels.values():
            sentinel.master, sentinel.replicas = NODES[2], NODES[:2]

    after(model, 8, fail_over)
    result = model.recover(**options)
    assert (result["outcome"], result["held"], model.node(1).settings) == ("unchanged", [], USUAL)
    assert result["msg"].startswith(f"The master has changed from {A} to {C}")
    assert f"target={B}" in "".join(result["progress"])


def test_a_master_that_returns_empty_during_the_wait_is_not_copied():
    model = just_died()
    after(model, 3, lambda: model.start(0, True, "empty"))
    assert model.recover()["outcome"] == "switched"
    assert list(model.keys().values()) == [{"first"}] * 3


@pytest.mark.parametrize("setting", ["append-only", "delay"])
def test_wait_holds_no_replica_when_aof_or_diskless_sync_is_enabled(setting):
    model = just_died()
    model.timeout_s = 10
    for node in model.nodes.values():
        node.appendonly = "yes" if setting == "append-only" else "no"
        node.settings["repl-diskless-sync"] = "yes" if setting == "delay" else "no"
    assert (ending(model.recover()), model.orders) == (("refused", "master_heard", False), [])


def test_temporary_hold_is_not_persisted_on_replica_that_dies_during_wait():
    model = just_died()
    after(model, 3, lambda: (model.kill(1), model.kill(2)))
    result = model.recover()
    assert (result["error"], model.node(1).file) == ("no_node", None)
    assert any(f"{B} does not answer, and may still be held" in note for note in result["notes"])


@pytest.mark.parametrize("error", ["master_heard", "interrupted"])
def test_timed_out_or_cancelled_wait_leaves_no_node_held(error):
    model = just_died()
    model.timeout_s = 10
    after(model, 5, lambda: setattr(model, "is_cancelled", error == "interrupted"))
    assert (model.recover()["error"], model.masters()) == (error, [])
    assert [node.settings for node in model.nodes.values()] == [USUAL] * 3


@pytest.mark.parametrize("sentinel_count", [1, 3])
@pytest.mark.parametrize("has_written", [False, True])
def test_old_master_returning_after_promotion_is_demoted_and_keeps_own_writes(has_written, sentinel_count):
    model = just_died()
    if sentinel_count == 1:
        model.sentinels = {SENTINELS[0]: Sentinel()}
    model.save(0)
    once(model, "PUBLISH", lambda: (model.start(0, True, "snapshot"), has_written and model.write(0, "late")))
    result = model.recover(target=B)
    assert (model.masters(), result["silent"], "late" in model.keys()[0]) == ([1], [], has_written)
    assert ending(result)[:2] == (("incomplete", "recovery_unfinished") if has_written else ("switched", None))
    assert (f"nodes={A}" in result["msg"]) == (has_written and sentinel_count == 1)
