# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps before writes stop: ask, decide, lock, repair, raise priorities, and check once more.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace

from ..._checks.commands import PROBED_COMMANDS, is_asked
from ..._checks.required import failed_logins, sentinel_objections, sentinels_wanted
from ..._client.connection import Client
from ..._client.logins import try_logins
from ..._client.snapshot_one import take_snapshot
from ..._model.errors import AbortedError, LinkError, RefusedError, ReplyError, failure
from ..._model.hello import LOOK_IS_GOOD_MS, PROGRAM, SENTINEL
from ..._model.replies import Address, ClientRow, ReplicaEntry, Replication, parse_client_list, parse_role
from ..._model.request import AUTO, FENCED, PLAIN, understood
from ..._model.snapshot import Snapshot
from ..._model.steps import (
    DISCOVER,
    EVENTS_LOST,
    LOCK,
    PLAN,
    PRIORITY_RAISED,
    PRIORITY_RESTORED,
    PROBE,
    RECHECK,
    REPAIR,
    REPAIRED,
    STEER,
)
from ..._plan.decide import decide
from ..._plan.plan import JOIN, MOVE, PAUSE_FENCE, Plan, Repair, Steering, refuse
from ..._plan.recovery import news_under_way
from ..context import Run, Wait
from ..queries import (
    FAST_ANSWER_S,
    SENTINEL_ANSWER_S,
    Look,
    applied,
    has_restarted,
    look,
    replicas_shown,
    replication,
    rewrite,
    sentinels_missing,
    wait_applied,
)
from .fence import SURE_PART_OF_LEASE

LOCK_NAME = "redis_ha.sentinel:failover"
"""The name of a run's connection to the old master. By this name two runs see each other in CLIENT LIST."""

HAS_MS = 120.0
"""How long the promotion by this program may take (see :func:`_is_near`). About then the leader orders the promotion of another replica."""
LOOKS_AT_DISTANCE = 5
NEWS_WAIT_S = 5.0
"""Sentinels tell each other every two seconds who the master is. A Sentinel that has just started must connect first."""
NEWS_POLL_S = 0.25
STEERING_WAIT_S = 32.0
"""Three INFO periods of Sentinel (10 s each, plus its ticks)."""
STEERING_POLL_S = 0.04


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
        if plan.action == MOVE and plan.promotion == PROGRAM and request.promotion == AUTO:
            plan = _by_sentinel_if_far(run, plan)
        if plan.action == MOVE and plan.strategy != PLAIN:
            _check_logins(run, plan)
        if plan.action == MOVE and plan.fence == PAUSE_FENCE:
            _refuse_if_too_far(run, plan, run.clock.now_s() - began_s)
    _record_plan(run, plan)
    return plan


def _record_plan(run: Run, plan: Plan) -> None:
    record = run.record
    record.plan, record.strategy = plan, plan.strategy
    record.promotion, record.promotion_reason = plan.promotion or None, plan.promotion_reason
    record.old_master, record.new_master = plan.old_master, plan.new_master
    for note in plan.notes:
        run.note(note)


def _by_sentinel_if_far(run: Run, plan: Plan) -> Plan:
    """The same plan, or one in which Sentinel promotes, because this host is too far away to do it in time."""
    if _is_near(run, plan):
        return plan
    why = f"this host is far away: it could not promote and tell the leader within {HAS_MS:g} ms"
    try:
        other = decide(run.snapshot, replace(run.request, promotion=SENTINEL), run.deaf or ())
    except RefusedError as refused:
        run.note(f"{why}. It tries all the same, because Sentinel cannot be made to choose: {refused.message}")
        return plan
    return replace(other, promotion_reason=why) if other.strategy == plan.strategy else plan


def _is_near(run: Run, plan: Plan) -> bool:
    """Whether this program can promote before the leader orders the promotion of another replica.

    For that it asks the leader, the replica and all Sentinels, one after the other, and then tells the leader. One slow answer may be due to a busy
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
        if 1000 * (ended_s - asked_s) < LOOK_IS_GOOD_MS and needed_ms <= HAS_MS:
            return True
    return False


def _refuse_if_too_far(run: Run, plan: Plan, planned_in_s: float) -> None:
    """See that the pause lasts for the four round trips from the fence to the demotion. Otherwise writes would stop three times for nothing.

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
    for nodes in ((plan.old_master,), (plan.replica_to_promote, *plan.siblings)):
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
    while (news := news_under_way(snapshot)) and snapshot.same(run.request.expected_master, news.promoted):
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
    return take_snapshot(run.fleet, request.master_name, PROBED_COMMANDS, also, request.avoid)


def _listen(run: Run) -> tuple[Address, ...]:
    """Subscribe to the events of every Sentinel. Return the Sentinels that send none."""
    deaf = []
    listen = run.shared.listen or run.fleet.listen
    for address in run.sentinels:
        try:
            listen(address, run.timeline.add_event)
        except LinkError as error:
            deaf.append(address)
            run.timeline.add(EVENTS_LOST, address, error.message)
            run.note(f"{error}; the run goes on without its events")
    return tuple(deaf)


def _check_logins(run: Run, plan: Plan) -> None:
    logins = try_logins(run.fleet, (plan.old_master, *plan.siblings), [plan.replica_to_promote])
    if failed := failed_logins(run.snapshot, logins):
        raise refuse(failed)


# ---- lock and repair -------------------------------------------------------------------------------------------------


def lock(run: Run, plan: Plan) -> None:
    """Keep other runs of this program away from the old master.

    Raises:
        RefusedError: Another run holds the lock, or the node cannot be asked.
    """
    with run.step(LOCK):
        client = run.fleet.lock(plan.old_master)
        try:
            client.set_name(LOCK_NAME)
            rows = _check_lock(run, client)
        except (LinkError, ReplyError) as error:
            raise failure("node_unreachable", str(error)) from error
        if plan.action != JOIN:
            _note_pause(run, plan.old_master, rows)


def _note_pause(run: Run, master: Address, rows: Sequence[ClientRow]) -> None:
    """Note a pause of writes that somebody else has begun: the demotion ends it, and its owner should know.

    Newer servers report a pause in INFO. On others it shows by Sentinel's PUBLISH, which comes every two seconds and waits.
    """
    node = run.snapshot.node(master)
    told = node.info.get("paused_actions", "none") if node is not None else "none"
    if told != "none" or any("b" in row.flags and row.command == "publish" for row in rows):
        run.note(f"a pause that this run did not ask for holds writes on {master}; the move ends it")


def _check_lock(run: Run, client: Client) -> tuple[ClientRow, ...]:
    # The id is asked each time: after a lost connection the new one has the same name and another id.
    own = int(client.ask("CLIENT", "ID"))
    rows = parse_client_list(client.ask("CLIENT", "LIST"))
    others = sorted((row for row in rows if row.name == LOCK_NAME and row.id < own), key=lambda row: row.id)
    if others:
        raise failure(
            "another_run",
            f"another run of this program is moving {run.request.master_name}: its connection to {client.address}"
            f" comes from {others[0].address} and is {others[0].age_s} s old",
            connection=others[0].id,
        )
    return rows


def lock_new_master(run: Run, master: Address) -> None:
    """Keep other runs away from the new master, too. They would take what this run has not put back yet for leftovers of an interrupted run."""
    if not is_asked(run.snapshot, master):
        return
    try:
        run.fleet.lock(master).set_name(LOCK_NAME)
    except (LinkError, ReplyError) as error:
        run.note(f"a second run is not kept away from {master} ({error.message})")


def repair(run: Run, repairs: Sequence[Repair]) -> None:
    """Put back what an interrupted run left.

    Raises:
        RefusedError, IncompleteError: A node refuses the repair, or somebody has moved the master since the snapshot.
    """
    if not repairs:
        return
    with run.step(REPAIR):
        for it in repairs:
            if it.on_sentinel:
                _repair_sentinel(run, it)
                continue
            client = run.fleet.node(it.address)
            try:
                if it.follow is not None:
                    _refuse_if_moved(run, it.address, it.follow)
                    client.order("REPLICAOF", it.follow.host, it.follow.port)
                else:
                    client.transact(*(("CONFIG", "SET", name, value) for name, value in it.settings))
                run.record.repaired.append(str(it))
                run.timeline.add(REPAIRED, it.address, str(it))
                rewrite(run, client)
            except (LinkError, ReplyError) as error:
                raise failure(
                    "repair_left" if run.record.moved else "repair_failed", f"{it}: {error.message}"
                ) from error


def _repair_sentinel(run: Run, repair: Repair) -> None:
    """Put settings of a Sentinel back. If that fails, it is only a note, because no move needs them."""
    try:
        for name, value in repair.settings:
            run.fleet.sentinel(repair.address).order("SENTINEL", "SET", run.request.master_name, name, value)
    except (LinkError, ReplyError) as error:
        run.note(f"{repair}: {error.message}")
        return
    run.record.repaired.append(str(repair))
    run.timeline.add(REPAIRED, repair.address, str(repair))


def _refuse_if_moved(run: Run, replica: Address, master: Address) -> None:
    """See that ``replica`` is still a replica and ``master`` still a master, before the one is told to follow the other.

    The snapshot of a drain may be old. If the replica was promoted since, it would lose what it has acknowledged.

    Raises:
        RefusedError: The roles have changed.
        LinkError, ReplyError: One of the two nodes cannot be asked.
    """
    roles = {address: parse_role(run.fleet.node(address).ask("ROLE")) for address in (replica, master)}
    if roles[replica].is_master:
        raise failure("master_changed", f"{replica} has become a master")
    if not roles[master].is_master:
        raise failure("master_changed", f"{master} is no longer a master")


# ---- priorities ------------------------------------------------------------------------------------------------------


@contextmanager
def raised_priorities(run: Run) -> Iterator[Raised]:
    """Put the raised priorities back if the ``with`` block ends with an error, unless Sentinel may still have to choose by them.

    If the run ends in doubt and no replica is promoted, Sentinel may still choose. Then the priorities stay, and the next run puts them back.
    After a move without an error, the step ``settle`` has already put them back.
    """
    raised = Raised(run)
    try:
        yield raised
    except (RefusedError, AbortedError):
        raised.lower()
        raised.rewrite()
        raise
    except BaseException:
        if run.record.moved:
            raised.lower()
            raised.rewrite()
        else:
            raised.leave()
        raise


class Raised:
    """Replicas whose ``replica-priority`` number this run has raised, so that Sentinel does not choose them."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._raised: list[Steering] = []
        self._lowered: list[Address] = []

    def raise_all(self, steering: Sequence[Steering]) -> None:
        """Raise the priorities of these replicas.

        Raises:
            RefusedError: A priority could not be raised.
        """
        for steer in steering:
            self._raised.append(steer)
            try:
                self._run.fleet.node(steer.address).order("CONFIG", "SET", "replica-priority", steer.raised)
            except (LinkError, ReplyError) as error:
                if isinstance(error, ReplyError):
                    self._raised.remove(steer)  # The node has refused, so its priority is not raised.
                raise failure(
                    "steering_failed", f"{steer.address}: its replica-priority could not be raised: {error.message}"
                ) from error
            self._run.timeline.add(PRIORITY_RAISED, steer.address, f"replica-priority {steer.raised}")

    def lower(self) -> None:
        """Put the priorities back. :meth:`rewrite` writes the files later, when Sentinel has reconfigured the nodes and written them, too."""
        raised, self._raised = self._raised, []
        for steer in raised:
            try:
                self._run.fleet.node(steer.address).ask("CONFIG", "SET", "replica-priority", steer.priority)
            except (LinkError, ReplyError) as error:
                self._run.record.altered = True
                self._run.left_or_noted(
                    f"{steer.address}: set replica-priority back to {steer.priority} ({error.message}); the next run does it"
                )
                continue
            self._lowered.append(steer.address)
            self._run.timeline.add(PRIORITY_RESTORED, steer.address, f"replica-priority {steer.priority}")

    def rewrite(self) -> None:
        """Write the configuration files of the nodes whose priorities were put back."""
        lowered, self._lowered = self._lowered, []
        for address in lowered:
            try:
                rewrite(self._run, self._run.fleet.node(address))
            except LinkError as error:
                self._run.left_or_noted(
                    f"{address}: CONFIG REWRITE ({error.message}); its file may have the raised replica-priority"
                )

    def leave(self) -> None:
        """Leave the priorities raised, and add a note about it."""
        if self._raised:
            raised = ", ".join(str(steer.address) for steer in self._raised)
            self._run.note(
                f"replica-priority of {raised} stays raised, so that Sentinel chooses {self._run.record.new_master}; the next run puts it back"
            )


def steer(run: Run, plan: Plan, raised: Raised) -> tuple[Plan, tuple[Address, ...]]:
    """Raise the priorities that the plan names, and wait until the Sentinels show them.

    Returns:
        The plan, with the replicas that Sentinel could not choose when it was made and could choose since. And the Sentinels that may lead: those in
        ``plan.leaders`` that would choose a replica that will do.

    Raises:
        RefusedError: No such Sentinel was found in time.
    """
    if not plan.steering and plan.strategy != FENCED:
        return plan, plan.leaders
    if not plan.steering and (fit := _fit_leaders(run, plan)):
        return plan, fit
    with run.step(STEER):
        raised.raise_all(plan.steering)
        wanted, deadline_s = plan.replica_to_promote, run.clock.now_s() + STEERING_WAIT_S
        wait = Wait(run)
        while True:
            run.stop_if_requested()
            if fit := _fit_leaders(run, plan):
                return plan, fit
            plan = _with_returned(run, plan, raised)
            if run.clock.now_s() >= deadline_s:
                seen = look(run)
                if seen.silent:
                    raise sentinels_missing(seen)
                raise failure(
                    "steering_not_shown",
                    f"no Sentinel showed within {STEERING_WAIT_S:g} s that {wanted} is up and preferred to "
                    + (", ".join(map(str, (*plan.siblings, *plan.lagging))) or "no other"),
                )
            wait.tell(lambda: f"no Sentinel shows yet that {wanted} is up and preferred")
            run.clock.sleep(STEERING_POLL_S)


def _fit_leaders(run: Run, plan: Plan) -> tuple[Address, ...]:
    """The Sentinels in ``plan.leaders`` that would choose well. If a replica lags, none if any Sentinel would not."""
    asked = run.sentinels if plan.lagging else plan.leaders
    shown = replicas_shown(run, asked)
    showing = {address for address, entries in shown.items() if chooses_well(run, plan, address, entries)}
    if plan.lagging and len(showing) < len(run.sentinels):
        return ()
    return tuple(leader for leader in plan.leaders if leader in showing)


def _with_returned(run: Run, plan: Plan, raised: Raised) -> Plan:
    """The plan with the replicas that no Sentinel could choose when it was made, and that one could prefer now. They have to catch up, too.

    Raises:
        RefusedError: The replica to promote, or the master, is no longer fit.
    """
    returned = _returned(run, plan) if plan.strategy == FENCED else {}
    if not returned:
        return plan
    further = replace(
        plan,
        siblings=(*plan.siblings, *returned),
        priorities=(*plan.priorities, *returned.items()),
        steering=(*plan.steering, *(() if plan.any_candidate else (Steering(*it) for it in returned.items()))),
    )
    further = _in_step(run, further)
    raised.raise_all(further.steering[len(plan.steering) :])
    return further


def _returned(run: Run, plan: Plan) -> dict[Address, int]:
    """The ``replica-priority`` of each replica that is not in the plan, and that a Sentinel could prefer to the replica to promote."""
    snapshot = run.snapshot
    planned = (plan.replica_to_promote, *plan.siblings, *plan.lagging)
    most = dict(plan.priorities)[plan.replica_to_promote]
    return {
        entry.address: entry.priority
        for sentinel, entries in replicas_shown(run, plan.leaders).items()
        for entry in entries
        if entry.priority <= most
        and not any(snapshot.same(entry.address, address) for address in planned)
        and not sentinel_objections(sentinel, entry, snapshot.link_down_limit_ms)
    }


def chooses_well(run: Run, plan: Plan, sentinel: Address, entries: tuple[ReplicaEntry, ...]) -> bool:
    """Whether a Sentinel that shows these replicas would choose the replica to promote, or a sibling if the plan allows any candidate."""
    snapshot = run.snapshot
    candidate = next((entry for entry in entries if snapshot.same(entry.address, plan.new_master)), None)
    if candidate is None or candidate.down:
        return False
    good = (plan.replica_to_promote, *(plan.siblings if plan.any_candidate else ()))
    return not any(
        entry.priority <= candidate.priority
        and not any(snapshot.same(entry.address, address) for address in good)
        # The row is judged anew: a replica that was down when the run began may be up again.
        and not sentinel_objections(sentinel, entry, snapshot.link_down_limit_ms)
        for entry in entries
    )


# ---- right before writes stop ----------------------------------------------------------------------------------------


def probe(run: Run, plan: Plan) -> Plan:
    """See that the replica to promote reaches the offset that the master has now. If it does not, take another one, unless the caller names it.

    Returns:
        The plan without the siblings that do not reach it: under the fence nobody waits for them.

    Raises:
        RefusedError: No replica that may be promoted reaches it, one cannot be asked, or the master is no longer a master.
    """
    with run.step(PROBE):
        while True:
            try:
                return _in_step(run, plan)
            except RefusedError as refused:
                other = _plan_with_another(run, plan, refused) if refused.code == "target_lagging" else None
                if other is None:
                    raise
                plan = other


def _plan_with_another(run: Run, plan: Plan, refused: RefusedError) -> Plan | None:
    """The plan to promote another replica than the one that does not keep up. ``None`` if there is none."""
    if run.request.target is not None and not run.request.is_proposal:
        return None
    behind = refused.seen["behind"]
    stuck = {it: behind[str(it)] for it in (plan.replica_to_promote, *plan.siblings) if str(it) in behind}
    snapshot = replace(run.snapshot, stuck={**run.snapshot.stuck, **stuck})
    # Where this host is too far away to promote, it still is.
    promotion = SENTINEL if plan.promotion == SENTINEL else run.request.promotion
    request = replace(run.request, target=None, promotion=promotion)
    try:
        other = decide(snapshot, request, run.deaf or ())
        _check_logins(run, other)
    except RefusedError:
        return None  # The error that is known already names the replica that would suit best.
    if other.strategy != plan.strategy:
        return None
    run.snapshot, run.request = snapshot, request
    run.note(f"{other.new_master} is promoted in place of {plan.new_master}: {refused.message}")
    _record_plan(run, other)
    return other


def _in_step(run: Run, plan: Plan) -> Plan:
    master = _required_answer(run, plan.old_master)
    if not master.is_master:
        raise failure("master_changed", f"{plan.old_master} is no longer a master")
    wanted = master.position
    deadline_s = run.clock.now_s() + run.request.catch_up_timeout_s
    behind = wait_applied(run, (plan.replica_to_promote, *plan.siblings), wanted, deadline_s)
    if plan.replica_to_promote in behind:
        _required_answer(run, plan.replica_to_promote)
        raise failure(
            "target_lagging",
            f"{plan.replica_to_promote} did not reach the master's offset {wanted} within "
            f"{run.request.catch_up_timeout_s:g} s ({behind[plan.replica_to_promote]}) while writes went on",
            {
                "wanted_offset": wanted.offset,
                "behind": {str(address): text for address, text in behind.items()},
            },
        )
    for address, text in behind.items():
        run.note(f"{address} lags and is not waited for ({text})")
    return without(plan, behind)


def _required_answer(run: Run, address: Address) -> Replication:
    try:
        return replication(run, address)
    except (LinkError, ReplyError) as error:
        raise failure("node_unreachable", str(error)) from error


def without(plan: Plan, lagging: Collection[Address]) -> Plan:
    """The plan without these siblings. Nobody waits for them. If Sentinel could choose one of them, its priority will be raised."""
    priorities = dict(plan.priorities)
    raised = {it.address for it in plan.steering}
    more = tuple(
        Steering(address, priorities[address])
        for address in plan.siblings
        if address in lagging
        and address not in raised
        and 0 < priorities[address] <= priorities[plan.replica_to_promote]
    )
    return replace(
        plan,
        siblings=tuple(address for address in plan.siblings if address not in lagging),
        lagging=(*plan.lagging, *(address for address in plan.siblings if address in lagging)),
        steering=(*plan.steering, *more),
    )


def recheck(run: Run, plan: Plan, leader: Address) -> Look:
    """Check once more, right before writes stop: the master is a master and has not restarted, the candidates and the leader answer.

    Besides, no Sentinel is in TILT, and there is no failover and no other run.

    Returns:
        What the Sentinels said.

    Raises:
        RefusedError: Something has changed.
    """
    with run.step(RECHECK):
        client = run.fleet.node(plan.old_master)
        try:
            _check_lock(run, run.fleet.lock(plan.old_master))
            role = parse_role(client.ask("ROLE"))
            _ask_candidates(run, plan)
        except (LinkError, ReplyError) as error:
            raise failure("node_unreachable", str(error)) from error
        if not role.is_master:
            raise failure("master_changed", f"{plan.old_master} is no longer a master")
        if has_restarted(run, plan.old_master):
            raise failure(
                "master_changed",
                f"{plan.old_master} has restarted since this run began, perhaps without its last writes",
            )
        return refuse_if_disturbed(run, plan, leader)


def _ask_candidates(run: Run, plan: Plan) -> None:
    """See that every candidate answers. A silent one would hold up writes for nothing."""
    answers = applied(run, (plan.replica_to_promote, *plan.siblings), FAST_ANSWER_S)
    for answer in answers.values():
        if isinstance(answer, (LinkError, ReplyError)):
            raise answer


def _refuse_if_late(run: Run) -> None:
    latest_s = run.request.not_after_s
    if latest_s is not None and run.clock.wall_s() > latest_s:
        raise failure("too_late", f"it is past not_after ({run.request.not_after})")


def refuse_if_disturbed(run: Run, plan: Plan, leader: Address) -> Look:
    """See that enough Sentinels answer, and that no other failover is in progress. Every strategy does this right before it begins.

    Raises:
        RefusedError: Too few Sentinels answer, or one is in TILT, leads a failover, or names another master. Or the user wants the run to end, or it
            is too late.
    """
    run.stop_if_requested()
    _refuse_if_late(run)
    seen = look(run, tilt=True)
    if seen.silent:
        seen = look(run, tilt=True)
    wanted = sentinels_wanted(run.snapshot, run.request.min_sentinels)
    if leader in seen.silent or len(seen.said) < wanted:
        raise sentinels_missing(seen)
    for address, said in seen.said.items():
        if said.tilt:
            raise failure("tilt", f"Sentinel {address} has gone into TILT")
        if said.entry.failover_in_progress:
            raise failure("failover_started", f"Sentinel {address} has begun a failover of its own")
        if not run.snapshot.same(said.entry.address, plan.old_master):
            raise failure("master_changed", f"Sentinel {address} now names {said.entry.address}")
    return seen
