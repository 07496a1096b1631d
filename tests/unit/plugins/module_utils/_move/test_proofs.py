# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each condition by which a switchover goes on or calls itself lossless, with a case in which it alone decides.

The queries are stand-ins here, so that a row can give answers that the simulated deployment hardly ever combines.
"""

from __future__ import annotations

import operator
from unittest.mock import MagicMock, Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import FailoverError, LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Position, parse_replication
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.strategy import PromotedBy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.queries import lossless
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.steps import catch_up, demote, recheck
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.values import Demotion, SentinelPoll
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.fence import FenceKind
from unit.builders import L0, L1, L2, NAME, OM, R, S

FENCED = Position("old", 100)
LATER = Position("old", 114)
SILENT = LinkError(R, "no reply")


def at(offset, replid="old", **more):
    """What a replica says that has applied this offset."""
    fields = {"master_replid": replid, "slave_repl_offset": offset, **more}
    return parse_replication({name: str(value) for name, value in fields.items()})


@pytest.fixture
def run():
    made = MagicMock(same_now=operator.eq, snapshot=Snapshot(NAME, (), ()))
    made.step.return_value.__exit__.return_value = False
    made.clock.now_s.return_value = made.clock.wall_s.return_value = 1000.0
    return made


CONTINUES = at(0, "new", master_replid2="old", second_repl_offset=101)
COPIED = at(0, "new", master_replid2="of a restarted node", second_repl_offset=1)
LOSSLESS = {
    "it may have copied a restarted replica": (PromotedBy.SENTINEL, COPIED, R, False),
    "it does not answer": (PromotedBy.SENTINEL, SILENT, R, False),
    "it continues the old master's history": (PromotedBy.SENTINEL, CONTINUES, R, True),
    "the module has promoted it": (PromotedBy.MODULE, COPIED, R, True),
    "no replica has restarted": (PromotedBy.SENTINEL, COPIED, None, True),
    "it is no source for itself": (PromotedBy.SENTINEL, COPIED, S, True),
}


@pytest.mark.parametrize(("by", "reply", "restarted", "expected"), LOSSLESS.values(), ids=LOSSLESS)
def test_promotion_is_lossless_unless_new_master_may_have_synced_from_restarted_node(
    run, monkeypatch, by, reply, restarted, expected
):
    monkeypatch.setattr(lossless, "replications", Mock(return_value={S: reply}))
    monkeypatch.setattr(lossless, "has_restarted", lambda _run, address: address == restarted)
    lossless.record_promotion(run, Mock(master=S, by=by), Demotion(FENCED, (R, S), "a proof", Mock()))
    assert (run.record.prove_lossless.called, run.record.deny_lossless.called) == (expected, not expected)


PLAN = Mock(old_master=OM, replica_to_promote=R, other_candidates=(S,))
GOES_ON, ROLLED_BACK, RESTARTED = "goes on", "rolled back", "restarted"
ORDINARY = {
    "final": FENCED,
    "meanwhile": at(100),
    "afterwards": {R: at(100), S: at(100)},
    "held": True,
    "expired_early": False,
    "catches_up": False,
    "restarted": False,
}
"""The old master's final position, what the replicas say during and after the demotion, and whether they catch up if the run waits."""
LATE_WRITES = {"final": LATER, "held": False}
DEMOTIONS = {
    "nothing came after the fence": ({}, GOES_ON),
    "although the fence did not hold": ({"held": False}, GOES_ON),
    "the reply was lost, and the master has restarted": ({"final": None}, RESTARTED),
    "it has restarted with another id": ({"final": Position("new", 100), "restarted": True}, RESTARTED),
    "it has restarted with a lower offset": ({"final": Position("old", 50), "restarted": True}, RESTARTED),
    "it has restarted after the demotion": ({"restarted": True}, GOES_ON),
    "another id without a restart": ({"final": Position("new", 100), "held": False}, ROLLED_BACK),
    "a ping came after the fence": ({"final": LATER}, GOES_ON),
    "and the chosen replica is silent": ({"final": LATER, "afterwards": {R: SILENT, S: at(100)}}, ROLLED_BACK),
    "and only the other lacks the ping": ({"final": LATER, "afterwards": {R: at(114), S: at(100)}}, GOES_ON),
    "and the other has fallen back": ({"final": LATER, "afterwards": {R: at(100), S: at(0)}}, ROLLED_BACK),
    "writes may have come after the fence": (LATE_WRITES, ROLLED_BACK),
    "only the chosen replica has them": (
        {**LATE_WRITES, "meanwhile": at(114), "afterwards": {R: at(114), S: at(100)}},
        ROLLED_BACK,
    ),
    "the replicas get them in time": ({**LATE_WRITES, "catches_up": True}, GOES_ON),
    "no wait after an expired pause": ({**LATE_WRITES, "catches_up": True, "expired_early": True}, ROLLED_BACK),
    "no wait for a replica with another id": (
        {**LATE_WRITES, "catches_up": True, "afterwards": {R: at(100, "new"), S: at(100)}},
        ROLLED_BACK,
    ),
    "the replica was not asked meanwhile": ({"meanwhile": None, "afterwards": {R: SILENT}}, ROLLED_BACK),
}


@pytest.mark.parametrize(("changes", "expected"), DEMOTIONS.values(), ids=DEMOTIONS)
def test_demotion_is_rolled_back_if_replicas_may_lack_final_writes(run, monkeypatch, changes, expected):
    given = ORDINARY | changes
    fence = Mock(position=FENCED, held=given["held"], raised_at_s=999.0)
    fence.has_expired_early.return_value = given["expired_early"]
    meanwhile = {R: given["meanwhile"]} if given["meanwhile"] else {}
    roll_back = Mock()
    monkeypatch.setattr(demote, "_demote_once", Mock(return_value=(given["final"], meanwhile)))
    monkeypatch.setattr(demote, "replications", lambda _run, asked, _s: {it: given["afterwards"][it] for it in asked})
    monkeypatch.setattr(
        demote, "wait_applied", lambda _run, late, *_until: {} if given["catches_up"] else dict.fromkeys(late, "behind")
    )
    monkeypatch.setattr(demote, "has_restarted", Mock(return_value=given["restarted"]))
    monkeypatch.setattr(demote, "roll_back", roll_back)
    demotion = demote.demote(run, PLAN, fence, Mock(), Mock(workers_left=0, closed=0))
    assert (ROLLED_BACK if demotion is None else GOES_ON if demotion.proof else RESTARTED) == expected
    assert (roll_back.called, run.record.may_have_lost.called) == (expected == ROLLED_BACK, expected == RESTARTED)
    assert demotion is None or demotion.caught_up == (R, S)


def test_min_replicas_fence_waits_for_all_candidates_to_catch_up_before_demotion(run, monkeypatch):
    plan = Mock(old_master=OM, replica_to_promote=R, other_candidates=(S,), fence=FenceKind.MIN_REPLICAS)
    monkeypatch.setattr(demote, "replication", Mock(return_value=Mock(position=LATER)))
    monkeypatch.setattr(demote, "wait_applied", wait := Mock())
    with pytest.raises(RuntimeError, match="demoted"):
        demote.demote(run, plan, Mock(demote=Mock(side_effect=RuntimeError("demoted"))), Mock(), Mock())
    assert wait.call_args.args[1:3] == ((R, S), LATER)


@pytest.mark.parametrize(("budget_ms", "timeout_s"), [(200, 0.1), (5000, 0.25)])
def test_replica_query_timeout_is_shorter_than_write_pause_budget(run, monkeypatch, budget_ms, timeout_s):
    plan = Mock(old_master=OM, replica_to_promote=R, other_candidates=(S,), fence_budget_ms=budget_ms)
    monkeypatch.setattr(catch_up, "poll_and_query", ask := Mock(return_value=(Mock(), {})))
    catch_up._poll_and_ask_candidates(run, plan, Mock(), None)
    assert {address: it.timeout_s for address, it in ask.call_args.args[2].items()} == {R: timeout_s, S: timeout_s}


@pytest.mark.parametrize(
    ("sent", "demoted", "said"),
    [(False, False, "the link broke"), (True, False, "in doubt"), (False, True, "in doubt")],
)
def test_connection_error_makes_demotion_outcome_unknown_unless_nothing_was_sent(run, monkeypatch, sent, demoted, said):
    fence = Mock(demoted=demoted)
    fence.demote.side_effect = LinkError(OM, "the link broke", sent=sent)
    monkeypatch.setattr(demote, "position_after_doubt", Mock(side_effect=RuntimeError("in doubt")))
    with pytest.raises((FailoverError, RuntimeError), match=said):
        demote.demote(run, PLAN, fence, Mock(), Mock())


DISTURBED = {
    "two of three Sentinels answer": ([L2], None, None),
    "but not the leader": ([L0], None, "sentinels_missing"),
    "only the leader answers": ([L1, L2], None, "sentinels_missing"),
    "before not_after": ([], 1001.0, None),
    "after it": ([], 999.0, "too_late"),
}


@pytest.mark.parametrize(("silent", "not_after_s", "error"), DISTURBED.values(), ids=DISTURBED)
def test_final_check_refuses_on_missing_leader_too_few_sentinels_or_passed_deadline(
    run, monkeypatch, silent, not_after_s, error
):
    reply = Mock(tilt=False, entry=Mock(failover_in_progress=False, address=OM))
    poll = SentinelPoll(
        1000.0, {it: reply for it in (L0, L1, L2) if it not in silent}, dict.fromkeys(silent, "no reply")
    )
    run.request.not_after_s = not_after_s
    monkeypatch.setattr(recheck, "poll_sentinels", Mock(return_value=poll))
    monkeypatch.setattr(recheck, "sentinels_wanted", Mock(return_value=2))
    if error is None:
        assert recheck.refuse_if_disturbed(run, PLAN, L0) is poll
        return
    with pytest.raises(FailoverError) as refused:
        recheck.refuse_if_disturbed(run, PLAN, L0)
    assert refused.value.code == error
