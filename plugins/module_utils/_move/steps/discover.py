# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first step of a run: asks every server, and makes the plan.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from ..._checks.commands import PROBED_COMMANDS
from ..._checks.permissions import FOR_COORDINATED, sentinel_user_check
from ..._checks.replication_login import failed_logins
from ..._checks.result import refuse
from ..._client.logins import coordination_refused, try_logins
from ..._client.snapshot_one import take_snapshot
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import LinkError, RefusedError, failure
from ..._model.hello import POLL_FRESH_MS
from ..._model.replies import Replication
from ..._model.request import AUTO, understood
from ..._model.snapshot import Snapshot
from ..._model.steps import DISCOVER, PLAN
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.decide import decide
from ..._plan.fence import SURE_PART_OF_LEASE, FenceKind
from ..._plan.plan import Action, Plan
from ..._plan.recovery import hello_under_way
from ..context import Run, Wait
from ..queries import FAST_ANSWER_S, SENTINEL_ANSWER_S, applied, look

HAS_MS = 120.0
"""How long the promotion by this program may take (see :func:`_is_near`). About then the leader orders the promotion of another replica."""
LOOKS_AT_DISTANCE = 5
NEWS_WAIT_S = 5.0
"""Sentinels tell each other every two seconds who the master is. A Sentinel that has just started must connect first."""
NEWS_POLL_S = 0.25


def prepare(run: Run, listen: bool) -> Plan:
    """Ask every server, and decide what to do.

    Args:
        run: The run. It gets its snapshot here.
        listen: Also subscribe to the events of the Sentinels.

    Raises:
        RefusedError: Something speaks against the request. Every reason is named.
    """
    request = run.request
    began_s = run.clock.now_s()
    run.record.understood = understood(request)
    with run.step(DISCOVER):
        run.snapshot = _snapshot_when_all_know(run)
        run.record.old_master = run.snapshot.master_address
        run.record.server_versions = {
            str(node.address): f"{node.product} {node.dotted_version}" for node in run.snapshot.nodes if node.reachable
        }
        if listen and run.deaf is None:
            run.deaf = _listen(run)
    with run.step(PLAN):
        plan = decide(run.snapshot, request, run.deaf or ())
        if plan.action == Action.MOVE and plan.promotion == PromotedBy.MODULE and request.promotion == AUTO:
            plan = _by_sentinel_if_far(run, plan)
        if plan.action == Action.MOVE and plan.strategy != Strategy.PLAIN:
            check_logins(run, plan)
        if plan.action == Action.MOVE and plan.fence == FenceKind.PAUSE:
            _refuse_if_too_far(run, plan, run.clock.now_s() - began_s)
    record_plan(run, plan)
    return plan


def record_plan(run: Run, plan: Plan) -> None:
    record = run.record
    record.plan, record.strategy = plan, plan.strategy
    record.promotion, record.promotion_reason = plan.promotion, plan.promotion_reason
    record.old_master, record.new_master = plan.old_master, plan.new_master
    for note in plan.notes:
        run.note(note)


def _by_sentinel_if_far(run: Run, plan: Plan) -> Plan:
    """The same plan, or one in which Sentinel promotes, because this host is too far away to do it in time."""
    if _is_near(run, plan):
        return plan
    why = f"this host is far away: it could not promote and tell the leader within {HAS_MS:g} ms"
    try:
        other = decide(run.snapshot, replace(run.request, promotion=PromotedBy.SENTINEL), run.deaf or ())
    except RefusedError as refused:
        run.note(f"{why}. It tries all the same, because Sentinel cannot be made to choose: {refused.message}")
        return plan
    return replace(other, promotion_reason=why) if other.strategy == plan.strategy else plan


def _is_near(run: Run, plan: Plan) -> bool:
    """Whether this program can promote before the leader orders the promotion of another replica.

    The trigger, a reserved epoch and the hello to the leader must fit into that time, so as many questions are timed here. One slow answer may be due to a busy
    host, so a few tries are made.
    """
    for _attempt in range(LOOKS_AT_DISTANCE):
        began_s = run.clock.now_s()
        look(run, of=plan.leaders[:1])
        leader_s = run.clock.now_s() - began_s
        applied(run, (plan.replica_to_promote,), FAST_ANSWER_S)
        asked_s = run.clock.now_s()
        look(run)
        ended_s = run.clock.now_s()
        needed_ms = 1000 * (ended_s - began_s + leader_s / 2)
        if 1000 * (ended_s - asked_s) < POLL_FRESH_MS and needed_ms <= HAS_MS:
            return True
    return False


def _refuse_if_too_far(run: Run, plan: Plan, planned_in_s: float) -> None:
    """See that the pause lasts for up to four round trips from the fence to the demotion. Otherwise writes would stop three times for nothing.

    One slow answer may be due to a busy host, so the quickest of a few counts. If the whole plan was made in less time, nothing is measured.

    Raises:
        RefusedError: The pause is too short.
    """
    has_s = SURE_PART_OF_LEASE * plan.lease_ms / 1000
    if planned_in_s < has_s:
        return
    tries = []
    for _attempt in range(LOOKS_AT_DISTANCE):
        if (trips_s := _round_trips_s(run, plan)) is None:
            return  # A later step names the server that is silent.
        tries.append(trips_s)
        master_s, replicas_s, sentinels_s = map(min, zip(*tries))
        needed_s = 2 * master_s + replicas_s + sentinels_s
        if needed_s < has_s:
            return
    raise failure(
        "too_far",
        f"this host needs {1000 * needed_s:.0f} ms from the fence to the demotion, and the pause of writes leaves it {1000 * has_s:.0f} ms"
        f" (round trips: master {1000 * master_s:.0f} ms, replicas {1000 * replicas_s:.0f} ms, Sentinels {1000 * sentinels_s:.0f} ms;"
        f" down-after-milliseconds is {plan.down_after_ms})",
    )


def _round_trips_s(run: Run, plan: Plan) -> list[float] | None:
    """How long the master, the candidates and the Sentinels need to answer. ``None`` if one of them does not."""
    trips_s = []
    for nodes in ((plan.old_master,), (plan.replica_to_promote, *plan.other_candidates)):
        began_s = run.clock.now_s()
        if not all(isinstance(it, Replication) for it in applied(run, nodes, SENTINEL_ANSWER_S).values()):
            return None
        trips_s.append(run.clock.now_s() - began_s)
    seen = look(run)
    return None if seen.silent else [*trips_s, run.clock.now_s() - seen.sent_at_s]


def _snapshot_when_all_know(run: Run) -> Snapshot:
    """Take a snapshot. If some Sentinels do not know ``expected_master`` as the master yet, wait for them: they hear of it within two seconds."""
    snapshot = run.shared.snapshot or ask_everybody(run)
    deadline_s = run.clock.now_s() + NEWS_WAIT_S
    wait = Wait(run)
    while (news := hello_under_way(snapshot)) and snapshot.same(run.request.expected_master, news.promoted):
        run.stop_if_requested()
        if run.clock.now_s() >= deadline_s:
            break
        wait.tell(lambda: "not every Sentinel has heard of the master yet")
        run.clock.sleep(NEWS_POLL_S)
        snapshot = ask_everybody(run)
    return snapshot


def ask_everybody(run: Run) -> Snapshot:
    """Take a new snapshot of all servers."""
    request = run.request
    also = [address for address in (request.target, request.expected_master) if address is not None]
    return take_snapshot(run.pool, request.master_name, PROBED_COMMANDS, also, (*request.avoid, *request.prefer))


def _listen(run: Run) -> tuple[Address, ...]:
    """Subscribe to the events of every Sentinel. Return the Sentinels that send none."""
    deaf = []
    listen = run.shared.listen or run.pool.listen
    for address in run.sentinels:
        try:
            listen(address, run.timeline.add_event)
        except LinkError as error:
            deaf.append(address)
            run.timeline.add(EntryKind.EVENTS_LOST, address, error.message)
            run.note(f"{error}; the run goes on without its events")
    return tuple(deaf)


def check_logins(run: Run, plan: Plan) -> None:
    logins = try_logins(run.pool, (plan.old_master, *plan.other_candidates), [plan.replica_to_promote])
    if failed := failed_logins(run.snapshot, logins):
        raise refuse(failed)
    if plan.strategy == Strategy.COORDINATED:
        refused = coordination_refused(run.pool, run.snapshot, (plan.old_master, plan.replica_to_promote))
        if refused:
            raise refuse(
                [sentinel_user_check(*where, commands, FOR_COORDINATED) for where, commands in refused.items()]
            )
