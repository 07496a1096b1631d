# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the nodes answer the Sentinels."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.diagnosis import state_result
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import parse_master_entry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.queries.sentinels import DEAD_SERVER_WAIT_S
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.servers import everything, missing
from unit.builders import OM, R, S, master_entry, master_node, replica_entry, snapshot
from unit.faults import Fault
from unit.runs import run
from unit.situations import GONE, Case, after, before, case_after, nodes, unreachable, views, views_after, with_view
from unit.world import World

REFUSED = master_entry(is_ping_refused=True)
UNANSWERED = master_entry(run_id="", last_ping_sent_ms=4000, last_ok_ping_ms=4000)
AT_A_REPLICA = with_view(1, replicas=(replica_entry(R, is_ping_refused=True), replica_entry(S)))

CASES = [
    Case("all answer", "sentinel_links", before(), "ok", ("no node was seen to refuse a Sentinel's login",)),
    Case(
        "the master refuses",
        "sentinel_links",
        before(with_view(1, master=REFUSED)),
        "critical",
        ("Sentinel 10.0.0.2:26379 gets PING errors, and so probably cannot log in to the master 10.0.0.1:6379",),
    ),
    Case(
        "a replica refuses",
        "sentinel_links",
        before(AT_A_REPLICA),
        "warning",
        ("Sentinel 10.0.0.2:26379 gets PING errors, and so probably cannot log in to replica 10.0.0.2:6379",),
    ),
    Case(
        "a master that cannot save refuses every ping",
        "sentinel_links",
        before(views(master=REFUSED), nodes(master_node(info={"rdb_last_bgsave_status": "err"}))),
        "ok",
        ("no node was seen to refuse a Sentinel's login",),
    ),
    case_after(
        id="no answer from the new master",
        name="sentinel_links",
        context=after(views_after(master=replace(UNANSWERED, address=R, config_epoch=2))),
        status="critical",
        details=(
            "Sentinels 10.0.0.1:26379, 10.0.0.2:26379, 10.0.0.3:26379 have had no answer from the master 10.0.0.2:6379",
        ),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_reports_nodes_that_reject_or_ignore_sentinel_pings(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize(
    ("flags", "sent_ms", "ok_ms", "reply_ms", "has_answered", "is_refused"),
    [
        pytest.param("master,disconnected", 0, 0, 0, False, False, id="just taken up"),
        pytest.param("master,disconnected", 78, 78, 78, False, False, id="not connected yet"),
        pytest.param("master", 78, 79, 26, False, True, id="a wrong password"),
        pytest.param("master", 0, 3, 3, True, False, id="just answered"),
        pytest.param("master", 1, 1010, 1010, True, False, id="the next ping is on its way"),
        pytest.param("master,disconnected", 0, 500, 500, True, False, id="it may not subscribe"),
    ],
)
def test_ping_ages_show_whether_node_answered_or_rejected_sentinel(
    flags: str, sent_ms: int, ok_ms: int, reply_ms: int, has_answered: bool, is_refused: bool
) -> None:
    entry = parse_master_entry(
        ["flags", flags, "last-ping-sent", sent_ms, "last-ok-ping-reply", ok_ms, "last-ping-reply", reply_ms]
    )
    assert (entry.has_answered, entry.is_ping_refused) == (has_answered, is_refused)


def test_wait_suggests_auth_pass_when_replica_rejects_sentinel_pings() -> None:
    seen = snapshot(AT_A_REPLICA)
    assert ["auth-pass" in row.remedy for row in missing(seen, everything(seen), 0)] == [True]


@pytest.mark.parametrize(("epoch", "replicas", "is_advised"), [(0, (), True), (1, (), False), (0, (R,), False)])
def test_sentinel_remove_is_advised_only_for_master_with_epoch_0_and_no_replicas(
    epoch: int, replicas: tuple, is_advised: bool
) -> None:
    seen = views(master=replace(UNANSWERED, config_epoch=epoch), replicas=tuple(map(replica_entry, replicas)))
    remedy = state_result(snapshot(seen, [unreachable(OM)]))["remedy"]
    assert ("SENTINEL REMOVE mymaster" in remedy) is is_advised
    assert "Do not start it yet" in remedy


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize(("reconnection", "remedy"), [("refused", "SET mymaster auth-pass"), ("silent", "firewall")])
def test_switchover_is_incomplete_if_sentinel_cannot_ping_new_master(
    promotion: str, reconnection: str, remedy: str
) -> None:
    world = World(1)
    sentinel = next(iter(world.sentinels.values()))
    sentinel.reconnection = reconnection
    result = run(world, target=R, promotion=promotion)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "new_master_unseen", True)
    assert f"Sentinel {sentinel.address} " in result["msg"]
    assert remedy in result["remedy"]


@pytest.mark.parametrize(("rewrite_config", "warnings"), [(True, 1), (False, 0)])
def test_switchover_warns_if_sentinel_cannot_save_config(rewrite_config: bool, warnings: int) -> None:
    world = World(1)
    next(iter(world.sentinels.values())).can_save = False
    result = run(world, rewrite_config=rewrite_config)
    assert result["outcome"] == "switched"
    assert sum(note.startswith("warning: Sentinel") for note in result["notes"]) == warnings


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
@pytest.mark.parametrize("head_start_s", [0.0, 4.0], ids=["in progress", "finished"])
def test_switchover_reports_second_failover_starting_during_final_wait(promotion: str, head_start_s: float) -> None:
    world = World(1)
    *_others, sentinel = world.sentinels.values()

    def fail_over_again() -> None:
        world.advance(0.2)
        world.start_failover(sentinel)
        world.advance(head_start_s)

    world.faults.append(Fault("run", "SENTINEL FLUSHCONFIG", sentinel.address, action=fail_over_again))
    result = run(world, target=R, promotion=promotion)
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "moved_on", False)
    (master,) = (address for address, node in world.nodes.items() if node.is_master)
    assert result["new_master"] == master.as_result() != R.as_result()


@pytest.mark.parametrize("is_replaced", [True, False])
@pytest.mark.parametrize("awaited", ["replica", "sentinel"])
def test_timed_out_switchover_reports_current_master(awaited: str, is_replaced: bool) -> None:
    world = World(1)
    deaf, _other, leader = world.sentinels.values()
    if awaited == "replica":
        world.faults.append(Fault("die_before", f"REPLICAOF {R.host}", S))
    else:
        deaf.reconnection = "silent"

    def fail_over_again() -> None:
        deaf.drops_hellos = True
        world.at(world.now_s + 0.2, lambda: world.start_failover(leader))
        world.advance(4.0 if awaited == "replica" else 0.0)

    if is_replaced:
        world.faults.append(Fault("run", "SENTINEL FLUSHCONFIG", leader.address, action=fail_over_again))
    result = run(world, target=R, promotion="program")
    error = "moved_on" if is_replaced else {"replica": "left_to_do", "sentinel": "new_master_unseen"}[awaited]
    assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", error, not is_replaced)
    (master,) = (address for address, node in world.nodes.items() if node.is_master)
    assert (result["new_master"], master != R) == (master.as_result(), is_replaced)


@pytest.mark.parametrize("awaited", ["replica", "sentinel"])
def test_timed_out_switchover_does_not_start_second_wait(awaited: str) -> None:
    world = World(1)
    deaf, _other, leader = world.sentinels.values()
    if awaited == "replica":
        world.faults.append(Fault("die_before", f"REPLICAOF {R.host}", S))
        unsettle = partial(world.start_failover, leader)
    else:
        deaf.reconnection = "silent"
        unsettle = partial(setattr, world.nodes[S], "alive", False)
    world.faults.append(fault := Fault("run", "SENTINEL FLUSHCONFIG", leader.address, action=unsettle))
    began_s = world.now_s
    assert (run(world, target=R, promotion="program")["outcome"], fault.struck) == ("incomplete", 1)
    assert world.now_s - began_s == pytest.approx(DEAD_SERVER_WAIT_S, abs=0.2)


NEVER_REACHED = {"master": replace(UNANSWERED, config_epoch=0), "replicas": (), "peers": ()}


@pytest.mark.parametrize("count", [1, 3])
def test_master_that_never_answered_is_no_proof_that_writes_fail(count: int) -> None:
    closed = replace(unreachable(OM), error_kind=ErrorKind.REFUSED)
    state = state_result(snapshot(views(**NEVER_REACHED)[:count], [closed]))
    assert "No node takes writes" not in state["detail"]
    assert ("seems to be misconfigured" in state["detail"]) == (count == 1)


def test_only_sentinel_is_not_called_misconfigured_if_its_master_answers_this_host() -> None:
    assert "misconfigured" not in state_result(snapshot(views(**NEVER_REACHED)[:1]))["detail"]


@pytest.mark.parametrize(("epoch", "is_misconfigured"), [(0, True), (1, False)])
def test_sentinel_with_another_master_gets_the_right_line_unless_it_has_seen_a_failover(
    epoch: int, is_misconfigured: bool
) -> None:
    entry = replace(UNANSWERED, address=GONE, config_epoch=epoch)
    seen = with_view(0, master=entry, current=GONE, replicas=(), peers=())
    remedy = state_result(snapshot(seen, nodes(unreachable(GONE))))["remedy"]
    assert ("`sentinel monitor mymaster 10.0.0.1 6379 2`" in remedy) == is_misconfigured
