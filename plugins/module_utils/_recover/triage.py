# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first phase of a recovery, which prevents full syncs from overwriting data until a master can be chosen.

It queries the nodes, holds those that a full sync would overwrite (see ``_model/hold.py``), waits for those that are
loading, and compares their keys.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from .._client.clients import point_to
from .._client.job import Job
from .._client.polling import polling_loop
from .._model.address import Address
from .._model.errors import ServerError, failure
from .._model.hold import is_held, is_held_as_diverged
from .._model.identity import holds_data
from .._model.notes import warning
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .._state.lost_master import NO_ANSWER, missed_s
from .._state.markers import own_priority
from .._state.node_history import has_data, write_count
from .._state.node_state import is_loading
from .._state.outage import Outage, Step, assess_outage, unreachable_master
from .advice import Advice
from .choice import (
    Choice,
    RecoverRequest,
    choose,
    endangered,
    evaluate_candidate,
    fewest_nodes_with_all_writes,
    given_up,
    why_unfit,
)
from .compare import compare
from .evidence import Compared, Evidence
from .hellos import is_listed_twice
from .holds import Holds, accepts_config_set, lock
from .members import (
    follows_itself,
    has_fully_resynced,
    is_linked,
    is_reported,
    members_of,
    replication_groups,
)
from .plan import require_inspectable_nodes, require_own_nodes, why_failing_over, why_stalled, why_still_alive
from .rules import healing, lasting_holds, left_for_sentinel, master_to_return_to, momentary_holds, stale_successors
from .settings import fence_commands, has_leftovers, is_fenced, postpones_syncs, unfence_commands
from .summary import notes_on_info_cache, unfit_target
from .survey import any_finished_loading, refresh_snapshot, survey
from .turn import Wait, needs_hold_meanwhile, wait_for
from .waiting import WaitReporter

POLL_S = 0.25
LOADING_POLL_S = 0.02
"""Poll interval for a loading node.

It is short because before Redis 7.0 the node rejects ``CONFIG SET`` while loading, and can resync or accept writes
right afterwards.
"""
IDLE_S = 1.0
CRASH_LOOP_STARTS = 3
"""A master that begins to load this often in one run may keep crashing. One restart may be the operator's."""
RESTARTED_WHILE_LOADING = "the master has restarted repeatedly while loading. If you did not restart it, read its log"
UNREACHABLE_MASTER_WAIT_S = 3.5
"""How long to wait for a master that the module cannot reach while Sentinels or replicas still see it up.

They may not have noticed yet that its host has died.
"""


class Triage:
    """Tracks the state of a deployment, and keeps its nodes from being overwritten. Read-only in check mode.

    Raises:
        RefusedError: No Sentinel knows the master, and the ``nodes`` option is not enough to go on without Sentinel.
    """

    def __init__(self, job: Job, request: RecoverRequest, should_stop: Callable[[], bool]) -> None:
        self.should_stop = should_stop
        self.job, self.request, self.holds = job, request, Holds(job)
        self._fenced: set[Address] = set()
        self._at_risk_of_resync: dict[Address, NodeView] = {}
        self._refused_since_s, self._has_given_a_turn = math.inf, False
        self._cut_off: dict[str, NodeView] = {}
        self._loading_run_ids: set[str] = set()
        self.overwritten: list[Address] = []
        """The replicas that lost their data in a full sync before this run could prevent it."""
        self._discover_and_query_servers()

    def _discover_and_query_servers(self) -> None:
        snapshot, named = survey(self.job.pool, self.request)
        self.members = members_of(snapshot, named)
        self.evidence = Evidence(snapshot, self.members.answering, own_holds=frozenset(self.holds.made))
        self.holds.track_held_nodes(self.evidence.nodes)
        self.detect_overwrites(self.evidence)
        self._track_outage(snapshot)
        self._track_loading()
        for note in notes_on_info_cache(snapshot):
            self.job.note(note)
        for address, stranger in self.members.strangers.items():
            self.job.note(f"{address} is left alone, because {stranger.why}")

    def _track_loading(self) -> None:
        """Remember each start of the master since a master was last seen with its data loaded."""
        master = self.evidence.agreed_master
        if master and is_loading(master):
            self._loading_run_ids.add(master.run_id)
        elif master:
            if self._keeps_restarting:
                self.job.note(warning(RESTARTED_WHILE_LOADING))
            self._loading_run_ids.clear()

    def _track_outage(self, snapshot: Snapshot) -> None:
        """Remember since when connections to the master fail at once, and which links are up but without traffic.

        Once such a link has closed, the replica no longer shows when it had its last traffic.
        """
        master = unreachable_master(snapshot)
        is_refusing = master is not None and master.error_kind not in NO_ANSWER
        self._refused_since_s = min(self._refused_since_s, self.job.clock.now_s()) if is_refusing else math.inf
        if master is None:
            self._cut_off.clear()
            return
        for node in filter(is_linked, self.members.answering):
            if missed_s(snapshot, master.address, node):
                self._cut_off[node.run_id] = node
            else:
                self._cut_off.pop(node.run_id, None)

    def outage(self, choice: Choice | None) -> Outage | None:
        """Apply the outage rule to the chosen node. Return ``None`` if it would replace no unreachable master."""
        snapshot = self.evidence.snapshot
        if choice is None:
            return assess_outage(snapshot)
        if choice.master.is_master and is_reported(snapshot, choice.master):
            return None
        # Another node vouches for the chosen node if the chosen node has all its writes. An empty node cannot vouch.
        covered = [node for node in choice.others if has_data(node) and self.evidence.covers(choice.master, node)]
        nodes = [choice.master, *covered]
        return assess_outage(
            snapshot, [node if node.is_master else self._cut_off.get(node.run_id, node) for node in nodes]
        )

    def refresh(self) -> None:
        """Query again the nodes and Sentinels that answered last time."""
        snapshot, nodes = refresh_snapshot(self.job.pool, self.evidence.snapshot, self.evidence.nodes)
        answering = tuple(node for node in nodes if node.reachable)
        silent = (*self.members.silent, *(node for node in nodes if not node.reachable))
        self.members = replace(self.members, answering=answering, silent=silent)
        self.evidence = replace(self.evidence, snapshot=snapshot, nodes=answering, own_holds=frozenset(self.holds.made))
        self.holds.track_held_nodes(answering)
        self.detect_overwrites(self.evidence)

    def detect_overwrites(self, evidence: Evidence) -> None:
        """Warn about each replica that has lost writes in a full resync since the last poll."""
        for node in evidence.nodes:
            before = self._at_risk_of_resync.get(node.address)
            if before is not None and has_fully_resynced(before, node) and node.address not in self.overwritten:
                self.overwritten.append(node.address)
                text = (
                    f"{node.address} did a full resync before the run could prevent"
                    " it: any writes that only it had are lost"
                )
                self.job.note(warning(text))
        heals = healing(evidence)
        self._at_risk_of_resync = {
            node.address: node
            for node in endangered(evidence)
            if not evidence.covers(evidence.master_of(node) or node, node) and node.address not in heals
        }

    def stop_detecting_overwrites(self) -> None:
        """Stop reporting full syncs as data loss. After the promotion they are intended."""
        self._at_risk_of_resync = {}

    @property
    def advice(self) -> Advice:
        options = self.job.pool.options
        reach, outage = self.job.pool.reachable, self.outage(self.choice())
        return Advice(
            self.evidence, self.members, self.request, options.sentinels, reach, self.job.rewrite_config, outage
        )

    def choice(self) -> Choice | None:
        return choose(self.evidence, self.request, given_up(self.evidence, bool(self.request.target)))

    def validate_request(self) -> None:
        """Check that the nodes belong to this deployment, and resolve ``target`` to one that can be promoted.

        A target without a port must be a host with exactly one node.
        """
        snapshot, nodes, target = self.evidence.snapshot, self.evidence.nodes, self.request.target
        require_own_nodes(snapshot, self.members)
        if target is None:
            return
        there = [
            node
            for node in (*nodes, *self.members.silent)
            if (snapshot.same(node.address, target) if target.port else snapshot.on_host(node.address, (target.host,)))
        ]
        # An unreachable target that the Sentinels list is not a wrong option. It may answer after the wait.
        listed = [node for node in there if is_reported(snapshot, node) or snapshot.rows(node.address)]
        there = [node for node in there if node.reachable] or listed
        if len(there) != 1 and not target.port:
            answering = joined(node.address for node in nodes) or "none"
            cause = (
                f"has no port, and {len(there)} nodes were found there" if there else "is not the host of a known node"
            )
            raise failure("target_unfit", f"the target {target.host} {cause} (reachable nodes: {answering})")
        if why := why_unfit(self.evidence, there[0] if there else None):
            if there:
                # Sentinel may have demoted the target of a killed run, which has left the master fenced.
                self.lift_fences()
            raise unfit_target(self.advice, why)
        self.request = replace(self.request, target=there[0].address)

    def unrelated_nodes(self) -> list[Address]:
        """Return the nodes that may belong to another deployment, when no Sentinel answers to settle that.

        Nodes are grouped by replication id and ``replicaof``. A group is trusted if it is the only one, or the only one
        with several nodes. All other nodes are returned.
        """
        snapshot, nodes = self.evidence.snapshot, self.evidence.nodes
        groups = [] if snapshot.monitoring_sentinels else replication_groups(snapshot, nodes, by_replicaof=True)
        linked = [group for group in groups if len(group) > 1 or len(groups) == 1]
        return [node.address for group in groups if [group] != linked for node in group]

    def healing(self) -> dict[Address, str]:
        """Return the out-of-sync nodes that Redis and Sentinel will repair unaided, each with an explanation.

        The result is empty if there are none, or if the run has to act anyway, for example because ``target`` is set.
        """
        is_unfinished = any(has_leftovers(node) and node.address not in self._fenced for node in self.evidence.nodes)
        master = self.evidence.agreed_master
        is_doomed = master is not None and is_listed_twice(self.evidence.snapshot, master)
        if self.request.target or self.members.doubtful or is_unfinished or is_doomed:
            return {}
        return healing(self.evidence, self.request.keep_diverged)

    def endangered(self, is_lasting: bool = False) -> list[NodeView]:
        """Return the nodes that must be held during the run or, with ``is_lasting``, after it."""
        own, choice = self._own_nodes_and_choice()
        nodes = lasting_holds(own, choice, self.request.keep_diverged) if is_lasting else momentary_holds(own, choice)
        if self.request.target and not own.snapshot.same(self.request.target, own.snapshot.master_address):
            return nodes
        return [*nodes, *(node for node in stale_successors(own, choice, is_lasting) if node not in nodes)]

    def best_to_keep(self) -> list[NodeView]:
        """Return the best replica of an unreachable master if ``keep_diverged`` is set, or else an empty list.

        The normal protection against resyncs skips that replica so that Sentinel can promote it. But a master that
        restarts empty could overwrite it, and ``keep_diverged`` asks to preserve all data.
        """
        return left_for_sentinel(*self._own_nodes_and_choice()) if self.request.keep_diverged else []

    def _own_nodes_and_choice(self) -> tuple[Evidence, Choice | None]:
        unrelated = self.unrelated_nodes()
        own = replace(self.evidence, nodes=[node for node in self.evidence.nodes if node.address not in unrelated])
        return own, choose(own, self.request, given_up(own, bool(self.request.target)))

    def leave_holds(self, nodes: Sequence[NodeView]) -> None:
        """Keep ``nodes`` from resyncing after the run ends, and unblock the other nodes that this run blocked.

        With ``keep_diverged``, the best replica of an unreachable master is blocked too, but stays promotable. That is
        skipped if ``nodes`` is empty: the master might return intact, the blocked replica would go stale, and a later
        failover could promote it.
        """
        best = [node.address for node in self.best_to_keep() if nodes]
        self.update_holds(nodes, is_lasting=True, keep_priority=best)
        if self.job.check_mode or not best:
            return
        self.holds.hold(
            self.evidence, [replica for replica in self.evidence.nodes if replica.address in best], is_promotable=True
        )
        self.refresh()
        for node in self.evidence.nodes:
            if node.address in best and is_held(node) and own_priority(node):
                text = (
                    f"{node.address} is blocked from replicating, but Sentinel may promote it, even when its data are"
                    " stale"
                )
                self.job.note(warning(f"{text}: rerun as soon as there is a master"))

    def update_holds(
        self, nodes: Sequence[NodeView], is_lasting: bool = False, keep_priority: Collection[Address] = ()
    ) -> None:
        """Block ``nodes`` from resyncing, and unblock other replicas if the current master has all their writes.

        ``is_lasting`` sets up the state to leave when the run ends. The other nodes that this run blocked are then
        unblocked too. Nodes that stay blocked from earlier runs get ``replica-priority 0``, since their data goes
        stale, unless they are in ``keep_priority``.

        Raises:
            RefusedError: Another run holds the lock.
        """
        evidence = self.evidence
        needed = [*nodes, *self.holds.masters_to_hold_instead(evidence, nodes)]
        others = [node for node in evidence.nodes if is_held(node) and node not in needed]
        ending = [node for node in others if is_lasting and node.address in self.holds.made]
        needless = [
            node
            for node in others
            if not is_held_as_diverged(node) and (node in ending or self._is_needlessly_held(node))
        ]
        staying = [node for node in others if is_lasting and node not in needless]
        promotable = [node for node in staying if own_priority(node) and node.address not in keep_priority]
        if self.job.check_mode or not (nodes or needless or promotable):
            return
        lock(self.job, evidence.nodes)
        has_sent = self.holds.hold(evidence, [*nodes, *promotable])
        for node in () if self.holds.failed else needless:
            with suppress(ServerError):
                self.holds.release(node)
        if has_sent or needless:
            self.refresh()

    def end_needless_holds(self, choice: Choice) -> Choice:
        """Undo this run's blocking of resyncs, if the run waited for Sentinel and the master now has every write.

        Otherwise the blocked replicas alone would make a recovery look necessary. Return ``choice``, the proposed
        master, evaluated again if needed.
        """
        if not self._has_given_a_turn or choice.master is not self.evidence.agreed_master or choice.contested:
            return choice
        self.update_holds([], is_lasting=True)
        return self.choice() or choice

    def reattach(self, detached: Mapping[Address, Address]) -> None:
        """Reconnect the replicas that an aborted recovery disconnected, so that Sentinel can fail over again.

        ``detached`` maps each replica to its previous master. A replica whose resyncs are blocked to protect its data
        stays disconnected. If that blocking has failed on any node, all replicas stay disconnected.
        """
        evidence = self.evidence
        if self.holds.failed:
            return
        for node in evidence.loaded:
            is_free = node.address in detached and follows_itself(evidence.snapshot, node) and not is_held(node)
            if is_free and (master := master_to_return_to(evidence, detached[node.address])):
                try:
                    point_to(
                        self.job.pool.node(node.address), evidence.snapshot.address_to_send(master), is_master=False
                    )
                except ServerError as error:
                    self.job.note(
                        warning(
                            f"{node.address} may still be a replica of itself, and get no writes ({error.message}): rerun"
                        )
                    )
                else:
                    self.job.record(str(node.address), "follows itself", f"replica of {master}")
                    self.job.say("follow", f"{node.address} follows {master}")
                    self.holds.save(node.address, "its role")

    def _is_needlessly_held(self, node: NodeView) -> bool:
        evidence = self.evidence
        reported = [master for master in evidence.loaded if master.is_master and is_reported(evidence.snapshot, master)]
        if not reported or is_loading(node):
            return False
        if node.is_master:
            return postpones_syncs(node) and node in reported
        return all(evidence.covers(master, node) for master in (*reported, evidence.master_of(node) or node))

    def wait(self) -> None:
        """Wait for a running Sentinel failover, for an unreachable master that may be alive, and for loading nodes.

        Meanwhile, nodes that could lose writes in a resync are blocked from resyncing.

        Raises:
            RefusedError: The failover is still running, or a node is alive but cannot be queried.
        """
        job, reporter, stalled_at_s = self.job, WaitReporter(self.job), -math.inf
        answered_at_s = 0.0
        for attempt, waited_s in enumerate(polling_loop(job.clock, self._next_poll_delay_s, deadline_s=job.deadline_s)):
            if attempt:
                self.raise_if_cancelled()
                self._discover_and_query_servers()
                require_own_nodes(self.evidence.snapshot, self.members)
            stalled = why_stalled(self.evidence.snapshot, self.members, self.request)
            stalled_at_s = waited_s if stalled else stalled_at_s
            answered_at_s = waited_s if self._is_master_loading else answered_at_s
            why = (
                self._hold_nodes_if_failover_running()
                or self._hold_nodes_if_master_may_be_alive(stalled, waited_s - answered_at_s)
                or self._why_sentinels_vote(waited_s - stalled_at_s)
                or self._why_sentinels_differ(waited_s)
                or self._hold_and_fence_if_nodes_loading()
            )
            if not why:
                break
            if self._keeps_restarting:
                why += f"; {RESTARTED_WHILE_LOADING}"
            reporter.report(Wait(why, job.deadline_s - job.clock.now_s()))
        self._report_restarts()
        if moving := why_failing_over(self.evidence.snapshot):
            raise failure("failover_started", moving, remedy="Wait until it has finished, and rerun.")
        if stalled:
            raise failure(
                "master_heard",
                stalled,
                remedy="Rerun once the master answers, is stopped, or is seen down by Sentinel.",
            )
        require_inspectable_nodes(self.evidence.snapshot, self.members)

    @property
    def _is_master_loading(self) -> bool:
        return self.evidence.agreed_master is not None and is_loading(self.evidence.agreed_master)

    @property
    def _keeps_restarting(self) -> bool:
        return len(self._loading_run_ids) >= CRASH_LOOP_STARTS

    def _report_restarts(self) -> None:
        """Refuse if the master keeps restarting, and has died again or the time is up. Warn if it loads once more."""
        starts = len(self._loading_run_ids)
        if starts <= 1 or why_failing_over(self.evidence.snapshot) or (choice := self.choice()) is None:
            return
        error = self.advice.crash_loop_error(choice.master, starts)
        # The outage rule would wait for yet another start, and then advise one.
        outage = self.outage(choice)
        is_awaited = outage is not None and outage.step == Step.START_MASTER and not self.request.has_consent
        if self._keeps_restarting and (is_awaited or self.job.clock.now_s() >= self.job.deadline_s):
            raise error
        if self._is_master_loading:
            self.job.note(warning(f"{error.message}. If you did not restart it, it may keep crashing.", error.remedy))

    def wait_before(self, choice: Choice) -> Wait | None:
        """Return the wait for Sentinel's failover, or for the master's return, that precedes a promotion or refusal."""
        outage, job = self.outage(choice), self.job
        if outage is None or choice.master.is_master or self.request.has_consent:
            return None
        now_s = job.clock.now_s()
        refused_s, time_left_s = now_s - self._refused_since_s, job.deadline_s - now_s
        return wait_for(self.evidence.snapshot, outage, refused_s, time_left_s, job.timeout_s)

    def give_sentinel_its_turn(self, choice: Choice) -> None:
        """Give Sentinel time to fail over, or the master time to return, before this run promotes the chosen node.

        The wait ends when the master answers, a failover starts, a node's role changes, or no reason to wait is left.

        Meanwhile that node may be blocked from resyncing, but keeps its priority so that Sentinel can promote it. A
        promotable replica must not go stale, so the block must end with the run, and is not saved to redis.conf.

        Raises:
            RefusedError: The run was cancelled, or another run has locked a node.
        """
        job, roles, reporter = self.job, self._roles(), WaitReporter(self.job)
        self._has_given_a_turn = True
        while (wait := self.wait_before(choice)) and wait.left_s > 0:
            self.raise_if_cancelled()
            reporter.report(wait, self.advice.while_waiting(choice.master))
            if (outage := self.outage(choice)) and needs_hold_meanwhile(choice.master, outage):
                lock(job, self.evidence.nodes)
                self.holds.hold(self.evidence, [choice.master], is_promotable=True, is_saved=False)
            job.clock.sleep(POLL_S)
            self._discover_and_query_servers()
            if self._roles() != roles or why_failing_over(self.evidence.snapshot):
                return
            chosen = next(node for node in self.evidence.nodes if node.run_id == choice.master.run_id)
            choice = evaluate_candidate(self.evidence, chosen, choice.given_up)

    def _roles(self) -> set[tuple[str, bool]]:
        return {(node.run_id, node.is_master) for node in self.evidence.nodes}

    def _why_sentinels_differ(self, waited_s: float) -> str:
        """Return a reason to keep waiting while the Sentinels still disagree after a failover; otherwise empty.

        This applies only to a failover that this run waited for, and only for a few seconds.
        """
        is_spreading = self._has_given_a_turn and self.evidence.snapshot.master_address is None
        is_due = is_spreading and waited_s < UNREACHABLE_MASTER_WAIT_S
        return "the Sentinels do not agree on the master yet" if is_due else ""

    def _why_sentinels_vote(self, down_s: float) -> str:
        """Return a reason to keep waiting if Sentinel is about to start a failover, or else an empty string.

        ``down_s`` is the time since the run saw Sentinel mark the master down.
        """
        is_silent = unreachable_master(self.evidence.snapshot) is not None
        is_due = is_silent and down_s < UNREACHABLE_MASTER_WAIT_S and not self.job.check_mode
        return "the master is still unreachable, and Sentinel may be about to replace it" if is_due else ""

    def raise_if_cancelled(self) -> None:
        """Raise an error with the code ``interrupted`` if the user has cancelled the run.

        The usual cleanup follows: writes are unblocked, and only nodes with data at risk stay blocked from resyncing.
        """
        if self.should_stop():
            raise failure("interrupted", "the run was cancelled")

    def _next_poll_delay_s(self, _waited_s: float) -> float:
        """Return the time to sleep before the next poll.

        While nodes are loading, this method does the waiting itself and returns 0, so that the poll comes as soon as
        one has loaded.
        """
        loading = [node for node in self.evidence.nodes if is_loading(node)]
        for _polled_s in polling_loop(self.job.clock, LOADING_POLL_S, POLL_S) if loading else ():
            if any_finished_loading(self.job.pool, loading):
                break
        return 0.0 if loading else POLL_S

    def _nodes_at_risk_in_failover(self) -> list[NodeView]:
        """Return the nodes that would lose writes if Sentinel's failover promoted a node that is behind them."""
        evidence = self.evidence
        nodes = [
            node for node in self.endangered() if not all(evidence.covers(other, node) for other in evidence.nodes)
        ]
        return fewest_nodes_with_all_writes(evidence, nodes)

    def _hold_nodes_if_failover_running(self) -> str:
        """During a Sentinel failover, keep the nodes that could lose writes from resyncing.

        Return the reason to keep waiting, or an empty string if there is none.
        """
        if not any(view.master and view.master.failover_in_progress for view in self.evidence.snapshot.sentinels):
            return ""
        nodes = self._nodes_at_risk_in_failover()
        if self.job.check_mode and not all(map(is_held, nodes)):
            # Check mode cannot protect these nodes, so report at once instead of waiting until they are overwritten.
            return ""
        self.update_holds(nodes)
        return why_failing_over(self.evidence.snapshot)

    def _hold_nodes_if_master_may_be_alive(self, stalled: str, waited_s: float) -> str:
        """While an unreachable master may be alive, block resyncs on disconnected nodes that could lose writes.

        ``stalled`` is a message if no Sentinel sees that master down, and otherwise empty. ``waited_s`` is how long the
        run has had no answer from it. Return the reason to keep waiting, or an empty string if there is none.
        """
        why = stalled or why_still_alive(self.evidence.snapshot, self.members)
        if not why or (waited_s >= UNREACHABLE_MASTER_WAIT_S and (self.job.check_mode or not stalled)):
            return ""
        self.update_holds([node for node in self.endangered() if not is_linked(node)])
        return why

    def _hold_and_fence_if_nodes_loading(self) -> str:
        """Protect the nodes' data while a possible new master is still loading its dataset.

        This blocks resyncs on nodes that could lose writes, and blocks writes on restarted masters. Return a message
        with the loading progress, or an empty string if there is nothing to wait for.
        """
        choice, target, heals = self.choice(), self.request.target, self.healing()
        undecided = self.evidence.nodes if choice is None or heals else choice.contested
        loading = [node for node in undecided if is_loading(node) and target in (None, node.address)]
        if not loading or self.job.check_mode or (heals and all(map(self.evidence.is_resyncing, loading))):
            return ""
        # Only when they have loaded can their keys be counted, which shows whether the master was emptied.
        self.update_holds(self.endangered())
        if not heals:
            self._fence_restarted_masters()
        return "; ".join(
            # A replica that loads straight from its master's socket does not know the total.
            f"{node.address} is loading its data"
            if node.info.get("loading_total_bytes") == "0"
            else f"{node.address} has loaded {node.info.get('loading_loaded_perc', '0')} % of its data"
            for node in loading
        )

    def _fence_restarted_masters(self) -> None:
        """Block writes on masters that are loading or have restarted empty.

        Otherwise they would diverge from the node with the newest data, and no node would have every write.
        """
        for node in self.evidence.nodes:
            has_restarted = node.is_master and (is_loading(node) or not holds_data(node))
            if (
                has_restarted
                and accepts_config_set(node)
                and not is_fenced(node)
                and node.address not in self.unrelated_nodes()
            ):
                with suppress(ServerError):
                    self.job.pool.node(node.address).query_many(fence_commands(node))
                    self._fenced.add(node.address)
                    self.job.say("fence", f"{node.address} refuses writes while the run waits for nodes to load")

    def lift_fences(self) -> None:
        """Allow writes again on the masters where this run blocked them by raising ``min-replicas-to-write``.

        A node that a killed run left in that state is restored too, if it is the only master.

        Raises:
            RefusedError: Another run holds the lock.
        """
        masters = [node for node in self.evidence.nodes if node.is_master]
        is_sole = len(masters) == 1 and not why_still_alive(self.evidence.snapshot, self.members)
        fenced = [node for node in self.evidence.nodes if node.address in self._fenced]
        left_over = [node for node in masters if is_sole and is_fenced(node) and node not in fenced]
        for node in () if self.job.check_mode else (*fenced, *left_over):
            try:
                if node in left_over:
                    lock(self.job, self.evidence.nodes)
                    self.job.record(f"{node.address} settings", "fenced", "as usual")
                self.job.pool.node(node.address).query_many(unfence_commands(node))
                self.holds.save(node.address, "its restored min-replicas-to-write")
            except ServerError as error:
                self.job.note(warning(f"{node.address} may still refuse writes ({error.message}): rerun to restore it"))
        for address in sorted(self._fenced - {node.address for node in fenced}):
            self.job.note(warning(f"{address} may still refuse writes (it does not answer): rerun to restore it"))
        self._fenced.clear()

    def still_written_to(self, nodes: Sequence[NodeView]) -> list[Address]:
        """Wait ``IDLE_S`` seconds, and return the addresses of those ``nodes`` whose count of writes has grown."""
        before = {node.address: write_count(node) for node in nodes}
        if before:
            self.job.clock.sleep(IDLE_S)
            self.refresh()
        return [node.address for node in self.evidence.nodes if write_count(node) > before.get(node.address, math.inf)]

    def compare(self) -> None:
        """Block resyncs that could lose writes, then compare the keys of all nodes that have finished loading."""
        self.update_holds(self.endangered())
        before = {node.address: node for node in self.evidence.loaded}
        self.job.say("compare", f"the offsets do not rule out a loss, so the data of {joined(before)} are compared")
        pool = self.job.pool
        # Reading must not make every key look used. Servers before Redis 7.2 refuse this.
        for address, reply in pool.gather(
            before, lambda node: pool.node(node).query("CLIENT", "NO-TOUCH", "ON")
        ).items():
            if isinstance(reply, ServerError) and before[address].info.get("maxmemory_policy", "").endswith(
                ("lru", "lfu")
            ):
                self.job.note(
                    f"the comparison reads the keys of {address}, so its LRU or LFU eviction may count them as"
                    " recently used"
                )
        comparison = compare(pool, self.job.clock, list(before))
        self.evidence = replace(self.evidence, compared=Compared(comparison, before))
        self.refresh()
