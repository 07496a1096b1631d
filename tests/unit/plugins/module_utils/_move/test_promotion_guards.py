# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The conditions between the trigger and the new master, each with a case in which it alone decides.

As in test_proofs.py, the queries are stand-ins.
"""

from __future__ import annotations

import operator
from dataclasses import replace
from unittest.mock import MagicMock, Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.error_translation import ClosedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import Message
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import (
    ErrorKind,
    FailoverError,
    LinkError,
    ReplyError,
    failure,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.strategy import PromotedBy, Strategy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.faults import crash
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.steps import announce
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.strategies import trigger_and_promote
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.values import (
    Demotion,
    LedFailover,
    Promotion,
    ReservedEpoch,
    SentinelPoll,
    SentinelReply,
    TriggerChecks,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Action, Plan
from unit.builders import L0, L1, OM, R, S, master_entry
from unit.plugins.module_utils._move.test_proofs import FENCED, SILENT, at

PLAN = Plan(Action.MOVE, OM, new_master=R, strategy=Strategy.FENCED, down_after_ms=5000)
POLL = SentinelPoll(0.0, {}, {})
DEMOTION = Demotion(FENCED, (R, S), "a proof", POLL)
RESUMED = replace(DEMOTION, candidate_is_master=True)
LED = LedFailover(L0, 0.0)
EPOCH = 7


@pytest.fixture
def run():
    made = MagicMock(same_now=operator.eq, sentinels=[L0, L1], restart_fences={}, demoted_after_restart=())
    made.snapshot.same = operator.eq
    made.step.return_value.__exit__.return_value = False
    made.clock.now_s.return_value = made.allowance_ms.return_value = 0.0
    return made


@pytest.fixture
def answer(monkeypatch):
    """Let functions of a module return fixed values."""

    def patch(module, **values):
        for name, value in values.items():
            monkeypatch.setattr(module, name, Mock(return_value=value))

    return patch


def table(names, rows):
    return pytest.mark.parametrize(names, rows.values(), ids=rows)


def replica_of(master, offset=100, replid="old", **more):
    return at(
        offset,
        replid,
        role="slave",
        master_host=master.host,
        master_port=master.port,
        master_repl_offset=offset,
        **more,
    )


def promoted_at(offset):
    return at(offset, "new", role="master", master_replid2="old", second_repl_offset=offset + 1)


@table(
    "new, old, expected",
    {
        "it has everything": (promoted_at(100), replica_of(OM), True),
        "it lacks a write": (promoted_at(99), replica_of(OM), False),
        "both are empty": (promoted_at(0), replica_of(OM, 0), False),
        "it is a replica again": (
            replica_of(OM, 100, "new", master_replid2="old", second_repl_offset=101),
            replica_of(OM),
            False,
        ),
        "it is silent": (SILENT, replica_of(OM), False),
        "the old master is silent": (promoted_at(100), SILENT, False),
    },
)
def test_failover_to_restarted_replica_goes_on_only_if_it_is_a_master_with_every_write(run, answer, new, old, expected):
    answer(crash, replications={R: new, OM: old}, replication=replica_of(OM), fence_if_restarted=False)
    answer(crash, lowered_failover_timeout=MagicMock(), _wait_until_given_up=True)
    assert crash.make_leader_give_up(run, PLAN, R, L0, 60_000) is not expected


@table(
    "old, is_detached",
    {
        "it follows the replica": (replica_of(R), True),
        "it follows itself already": (replica_of(OM), False),
        "it is a master again": (promoted_at(100), False),
    },
)
def test_old_master_is_detached_from_a_crashed_replica(run, answer, old, is_detached):
    answer(crash, has_crashed=True, replication=old)
    crash.keep_data_if_crashed(run, PLAN)
    assert run.pool.node(OM).execute_once.called is is_detached


@table(
    "new, old, words",
    {
        "it is detached": (promoted_at(0), replica_of(OM), "still has its data"),
        "the new master is silent": (SILENT, replica_of(OM), "still has its data"),
        "it still follows": (promoted_at(0), replica_of(R), "may lose its own data"),
        "it is silent": (promoted_at(0), SILENT, "may lose its own data"),
    },
)
def test_error_says_whether_the_last_copy_is_safe(run, answer, new, old, words):
    answer(crash, why_data_are_in_doubt="restarted", replications={R: new, OM: old}, replication=replica_of(R))
    with pytest.raises(FailoverError, match=words):
        crash.spare_last_copy(run, PLAN, R, FENCED)


def test_old_master_that_has_lost_its_data_is_no_last_copy(run, answer):
    found = {R: promoted_at(0), OM: replica_of(R, 0, "a third")}
    answer(crash, why_data_are_in_doubt="restarted", replications=found, replication=replica_of(R))
    crash.spare_last_copy(run, PLAN, R, FENCED)
    assert not run.record.deny_lossless.called


@pytest.mark.parametrize(
    ("role", "restarted", "is_demoted"), [("master", True, True), ("master", False, False), ("replica", True, False)]
)
def test_only_a_restarted_master_is_demoted(run, answer, role, restarted, is_demoted):
    answer(crash, role=role, has_restarted=restarted)
    crash.demote_if_restarted(run, R, OM)
    assert run.pool.node(R).execute_once.called is is_demoted
    assert not crash.stays_demoted(run, R)
    answer(crash, role="replica")
    assert crash.stays_demoted(run, R) is is_demoted


DOWN = {L0: [Mock(address=R, down=True)], L1: [Mock(address=R, down=True)]}
ONE_SILENT = {L0: DOWN[L0]}
ONE_DISAGREES = {**DOWN, L1: [Mock(address=R, down=False), Mock(address=S, down=True)]}
REPLICA = Mock(is_master=False)


@table(
    "known, polls, expected",
    {
        "all see it down": (REPLICA, [DOWN], True),
        "it was unknown": (None, [DOWN], False),
        "it was a master": (Mock(is_master=True), [DOWN], False),
        "one is silent once": (REPLICA, [ONE_DISAGREES, ONE_SILENT, DOWN], True),
        "one is silent twice": (REPLICA, [ONE_SILENT, ONE_SILENT, DOWN], False),
        "one disagrees for too long": (REPLICA, [*[ONE_DISAGREES] * 10, DOWN], False),
    },
)
def test_refused_connection_proves_a_crash_only_if_every_sentinel_agrees(run, answer, known, polls, expected):
    answer(crash, keep_data_if_crashed=True, refuses_connection=True, has_restarted=None, replicas_shown=None)
    crash.replicas_shown.side_effect = polls
    run.snapshot.node.return_value = known
    run.polling_loop.return_value = [Mock() for _poll in polls]
    run.clock.now_s.side_effect = range(100)
    assert crash.has_certainly_crashed(run, PLAN) is expected


@table(
    "reply, is_crash",
    {
        "the same process": ("known", False),
        "another process": ("new", True),
        "closed": (ClosedError(str(R), "closed", True), True),
        "refused": (LinkError(str(R), "refused", False, ErrorKind.REFUSED), True),
        "a timeout": (LinkError(str(R), "late", True, ErrorKind.NO_REPLY), False),
        "an error reply": (ReplyError(str(R), "BUSY", "a script"), False),
    },
)
@pytest.mark.parametrize("round_trip_ms", [6, 7])
def test_first_sign_of_a_crash_detaches_the_old_master_or_from_far_away_calls_for_the_hello(
    run, answer, reply, is_crash, round_trip_ms
):
    answer(announce, poll_messages={}, poll_and_query=(POLL, {R: reply}))
    answer(crash, keep_data=None)
    run.spare_epoch, run.run_id_of.return_value = None, "known"
    run.allowance_ms = lambda round_trips: round_trips * round_trip_ms
    run.pool.exchange.return_value = {R: reply}
    announce.check_during_trigger(run, PLAN, L0, checks := TriggerChecks(POLL))
    is_far = round_trip_ms == 7
    assert (crash.keep_data.called, checks.must_stop_leader) == (is_crash and not is_far, is_crash and is_far)


@table(
    "reserved, spare, reserves",
    {
        "not reserved": (None, None, True),
        "reserved ahead": (ReservedEpoch(L0, EPOCH), None, False),
        "reserved for another leader": (ReservedEpoch(L1, EPOCH), None, True),
        "covered by the spare epoch": (None, EPOCH, False),
    },
)
def test_epoch_is_reserved_before_the_hello_unless_all_others_know_it(run, answer, reserved, spare, reserves):
    answer(announce, epoch_of=EPOCH, reserve_epoch=POLL, _end_failover=(LED, ""))
    run.spare_epoch = spare
    announce.announce_to_leader(run, PLAN, LED, {L0: Mock()}, TriggerChecks(POLL), reserved)
    assert announce.reserve_epoch.called is reserves


@pytest.mark.parametrize(("objection", "ineligible"), [("a rival", ""), ("", "restarted")])
def test_leader_gets_no_hello_after_a_failed_check(run, answer, objection, ineligible):
    answer(announce, epoch_of=EPOCH, poll_objections=objection, _end_failover=(LED, ""))
    run.spare_epoch = EPOCH
    checks = TriggerChecks(POLL, ineligible)
    assert announce.announce_to_leader(run, PLAN, LED, {L0: Mock()}, checks, None) == (LED, objection + ineligible)


AT_REST = SentinelReply(master_entry(), OM)
LEADING = SentinelReply(master_entry(flags=frozenset({"master", "failover_in_progress"})), OM)
SWITCHED, ORDERED = "+switch-master", "+failover-state-wait-promotion"


@table(
    "replies, has_given_up",
    {"at rest": ({L0: AT_REST}, True), "leading": ({L0: LEADING}, False), "silent": ({}, False)},
)
def test_leader_has_given_up_only_if_it_shows_no_failover(run, answer, replies, has_given_up):
    answer(crash, replications={R: SILENT, OM: SILENT}, replication=replica_of(OM), fence_if_restarted=False, role=None)
    answer(crash, lowered_failover_timeout=MagicMock(), poll_sentinels=SentinelPoll(0.0, replies, {}))
    run.polling_loop.return_value = [Mock()]
    assert crash.make_leader_give_up(run, PLAN, R, L0, 60_000) is has_given_up


def send_hello(run, answer, state="wait_start", events=(SWITCHED,), other=AT_REST):
    """Return the obstacle and the checks after a hello that the leader accepts in this state."""

    def exchange(messages):
        messages[L0].parse([[], []])
        return {it: {L0: AT_REST, L1: other, R: "a run id"}[it] for it in messages}

    answer(announce, epoch_of=EPOCH, hellos={L0: Message(Mock(), [], Mock(), 1.0)}, accepted_by=(L0,))
    answer(announce, parse_master_entry=master_entry(failover_state=state), leader_events=None, _event_wait_ms=0)
    announce.leader_events.side_effect = lambda _run, _led, channel: [R] * (channel in events)
    run.pool.exchange, run.spare_epoch = exchange, EPOCH
    checks = TriggerChecks(POLL)
    return announce.announce_to_leader(run, PLAN, LED, {L0: Mock()}, checks, None)[1], checks


@table(
    "state, events, may_promote",
    {
        "no order": ("select_slave", [SWITCHED], True),
        "its state shows an order": ("wait_promotion", [SWITCHED], False),
        "its events show an order": ("select_slave", [ORDERED, SWITCHED], False),
        "its events are late": ("select_slave", [], False),
    },
)
def test_module_promotes_only_if_the_leader_has_certainly_sent_no_order(run, answer, state, events, may_promote):
    obstacle, _checks = send_hello(run, answer, state, events)
    assert (not obstacle) is may_promote


@table(
    "is_distant, other, has_rival",
    {
        "a rival": (True, LEADING, True),
        "no rival": (True, AT_REST, False),
        "no answer": (True, SILENT, False),
        "a near host does not ask": (False, LEADING, False),
    },
)
def test_far_host_looks_for_a_rival_with_its_hello(run, answer, is_distant, other, has_rival):
    run.round_trips.is_distant = is_distant
    assert send_hello(run, answer, other=other)[1].has_rival is has_rival


@pytest.mark.parametrize(
    ("role", "objection", "is_announced"), [("master", "", True), ("replica", "", False), ("master", "a rival", False)]
)
def test_only_an_unrivalled_master_is_announced_without_a_failover(run, answer, role, objection, is_announced):
    answer(announce, require_replica=None, role=role, poll_objections=objection, poll_sentinels=POLL, publish_hello=())
    announce.announce_master(run, PLAN, RESUMED, {}, EPOCH)
    assert announce.publish_hello.called is is_announced


@table(
    "obstacle, found, stalled, at_once, expected",
    {
        "all is well": ("", {}, False, "at once", "at once"),
        "the leader may promote": ("an order", {}, False, "at once", "by Sentinel"),
        "the replica has restarted": ("", {"ineligible": "restarted"}, False, "at once", "after checks"),
        "a rival": ("", {"has_rival": True}, False, "at once", "after checks"),
        "a stall": ("", {}, True, "at once", "after checks"),
        "the promotion fails": ("", {}, False, None, "recovered"),
    },
)
def test_module_promotes_at_once_only_without_a_doubt(run, answer, obstacle, found, stalled, at_once, expected):
    answer(
        trigger_and_promote,
        TriggerChecks=TriggerChecks(POLL, **found),
        trigger_failover=LED,
        routes_to={},
        announce_to_leader=(replace(LED, hello_epoch=EPOCH), obstacle),
        has_stalled=stalled,
        promote_candidate=at_once,
        promote_after_checks="after checks",
        by_sentinel="by Sentinel",
        recover_from_failed_promotion="recovered",
    )
    assert trigger_and_promote.by_module(run, PLAN, [L0], DEMOTION) == expected


@table(
    "strategy, crashed, promotion, triggers",
    {
        "writes are stopped": (Strategy.FENCED, False, None, 3),
        "the master is still a master": (Strategy.PLAIN, False, None, 1),
        "a replica has crashed": (Strategy.FENCED, True, None, 1),
        "it has crashed as a master": (Strategy.FENCED, True, Promotion(R, PromotedBy.SENTINEL, L0), 1),
    },
)
def test_aborted_failover_is_repeated_only_if_urgent_and_safe(run, answer, strategy, crashed, promotion, triggers):
    answer(
        trigger_and_promote,
        trigger_failover=LED,
        wait_for_promotion=promotion,
        wait_for_leaders_hello=promotion is None,
        has_crashed=crashed,
        recover_from_failed_promotion="recovered",
    )
    assert trigger_and_promote.by_sentinel(run, replace(PLAN, strategy=strategy), [L0], POLL, DEMOTION) == "recovered"
    assert trigger_and_promote.trigger_failover.call_count == triggers


@table(
    "strategy, triggered, demotion, crashed, may_have_writes, is_dead",
    {
        "it has crashed": (Strategy.FENCED, [L0], DEMOTION, True, False, True),
        "it may be alive": (Strategy.FENCED, [L0], DEMOTION, False, False, False),
        "nobody was told to promote it": (Strategy.FENCED, [], DEMOTION, True, False, False),
        "it was a master, and has crashed": (Strategy.FENCED, [], RESUMED, True, False, True),
        "it was a master, and may be alive": (Strategy.FENCED, [], RESUMED, False, True, False),
        "no demotion": (Strategy.PLAIN, [L0], None, True, False, False),
    },
)
def test_rollback_ignores_the_replica_only_after_a_certain_crash(
    run, answer, strategy, triggered, demotion, crashed, may_have_writes, is_dead
):
    answer(
        trigger_and_promote,
        has_certainly_crashed=crashed,
        has_lost_data=demotion is None,
        roll_back_if_safe=failure("trigger_refused", "rolled back"),
    )
    plan = replace(PLAN, strategy=strategy)
    with pytest.raises(FailoverError, match="rolled back"):
        trigger_and_promote.recover_from_failed_promotion(run, plan, triggered, demotion)
    trigger_and_promote.roll_back_if_safe.assert_called_once_with(run, plan, triggered, may_have_writes, is_dead)


@pytest.mark.parametrize("other", [SILENT, replica_of(OM, 99)], ids=["silent", "behind"])
def test_no_replica_replaces_an_overwritten_master_unless_it_has_every_write(run, answer, other):
    answer(
        trigger_and_promote,
        has_lost_data=True,
        replications={S: other},
        has_restarted=False,
        demote_if_restarted=None,
        make_master=None,
        by_hello=None,
    )
    run.record.loss = "lost"
    with pytest.raises(FailoverError):
        trigger_and_promote.recover_from_failed_promotion(run, PLAN, [], DEMOTION)
    assert not trigger_and_promote.make_master.called
