# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Executes a recovery: detach, fence, demote, promote, announce to the Sentinels, and repoint the replicas.

No node may sync from the new master before the run has checked which writes it would lose.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from .._client.clients import kill_blocked_commands
from .._client.connection import KILL_CLIENTS, NO_FILE, raise_first_error
from .._client.job import Job
from .._client.polling import polling_loop
from .._client.promotion_order import PromotionOrder, prepare_promotion
from .._model.address import CLOSED_PORT, Address
from .._model.errors import FailoverError, ReplyError, ServerError, failure
from .._model.hold import is_held, is_held_as_diverged
from .._model.notes import are_read_only, not_saved_warning, unwritable_remedy, warning
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .._state.lost_master import had_append_only_file
from .._state.markers import own_priority
from .._state.node_history import has_data, replication_of
from .._state.node_state import is_loading, node_state
from .._state.outage import unreachable_master
from .advice import Advice
from .announce import announce
from .choice import Choice, choose, endangered, evaluate_candidate
from .hellos import resets_sentinel, second_rows
from .holds import Holds, accepts_config_set, lock
from .members import (
    follows,
    follows_itself,
    is_agreed_master,
    is_downstream_of,
    is_linked,
    is_reported,
    master_address_of,
    members_of,
)
from .plan import why_failing_over
from .settings import (
    REWRITE,
    RedisCommand,
    fence_commands,
    has_leftovers,
    is_marked_for_overwrite,
    mark_commands,
    prevent_promotion_commands,
    restore_commands,
    unfence_commands,
)
from .survey import refresh_snapshot, survey
from .turn import may_copy_old_data_at_once

MAX_DEMOTION_ROUNDS = 3
"""Maximum rounds of choosing the master and demoting the others.

The choice changes only if a write gets past a fence.
"""
LOOK_FOR_RETURNED_S = 1.0
"""How often to check for a returned old master while waiting for the replicas.

After 8 s, Sentinel would make it resync from the new master.
"""


@dataclass
class Recovery:
    """Executes a recovery whose preconditions are met, and records its progress.

    Attributes:
        advice: The state in which the choice was made, and the request.
        choice: The latest decision on which node becomes the master.
        should_stop: Says whether the run was cancelled. That ends only the wait for the other nodes.
        is_committed: Whether the promotion may have been sent. From then on nothing is undone.
        has_changed_roles: Whether a node was told to follow another.
        detached: The replicas without a link that were told to follow themselves, each with the master that it had.
        unfinished: The servers that are not fully reconfigured, each with a message.
        kept: The nodes that stay blocked from resyncing, because they may have writes that the master lacks; each with
            the reason.
        overwritten: The nodes that ``accept_loss`` lets be overwritten, each with the reason.
    """

    job: Job
    holds: Holds
    advice: Advice
    choice: Choice
    should_stop: Callable[[], bool]
    is_committed: bool = False
    has_changed_roles: bool = False
    detached: dict[Address, Address] = field(default_factory=dict)
    unfinished: dict[Address, str] = field(default_factory=dict)
    kept: dict[Address, str] = field(default_factory=dict)
    overwritten: dict[Address, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._request, self._evidence = self.advice.request, self.advice.evidence
        self._given_up = self.choice.given_up
        self._reported_as_master = {node.address for node in self.choice.nodes if is_reported(self._snapshot, node)}
        self._repointed: set[Address] = set()
        self._run_ids_allowed_to_sync: set[str] = set()
        self._undo: dict[Address, list[RedisCommand]] = {}
        self._roles_to_restore: dict[Address, NodeView] = {}
        self._unwritable: dict[Address, str] = {}
        self._has_rewritten = False

    @property
    def _snapshot(self) -> Snapshot:
        return self._evidence.snapshot

    def run(self) -> None:
        """Promote the chosen node, announce it to the Sentinels, and point the other nodes at it.

        Raises:
            FailoverError: The recovery failed. It was refused or rolled back, unless ``is_committed`` says that the
                promotion may have been sent.
            ServerError: A server stopped answering.
        """
        lock(self.job, self.choice.nodes)
        try:
            if any(node.is_master for node in self.choice.others):
                # Hold the chosen node too. If the run is killed, Sentinel may make it a replica of the other master.
                chosen = [node for node in endangered(self._evidence) if node is self.choice.master]
                self.holds.hold(self._evidence, chosen, is_promotable=True)
            self._hold_or_fail(self._nodes_not_to_overwrite(self.choice))
            self._detach_replicas()
            self._fence_masters()
            self._choose_again_and_detach_others()
            self._mark_nodes_safe_to_overwrite()
            order = None if self.choice.master.is_master else self._order_for(self.choice.master)
        except (FailoverError, ServerError):
            self._roll_back()
            raise
        self._promote(order)
        snapshot, master = self._snapshot, self.choice.master
        # A Sentinel that went on monitoring 127.0.0.1 would tell the replicas to follow that address.
        if not is_agreed_master(snapshot, master) or second_rows(snapshot, master):
            if resets_sentinel(snapshot, master):
                self._repoint_before_reset()
            self.unfinished.update(announce(self.job, snapshot, master))
        self._close_the_rest(order)
        self._repoint_and_wait()
        if self._add_returned_masters():
            self._repoint_and_wait()
        self._report_unwritable_files()

    def _repoint_before_reset(self) -> None:
        """Point the replicas that are safe to overwrite at the new master, ahead of a ``SENTINEL RESET``.

        After that reset, replicas can be discovered only through the master. If the run were killed then, the next run
        would not find a replica that follows no master.
        """
        self._refresh_and_list_unreachable_nodes()
        nodes, reported = self._evidence.nodes, set(self._reported_as_master)
        master = next((node for node in nodes if node.run_id == self.choice.master.run_id and node.is_master), None)
        if master is None:
            return
        allowed = [node for node in nodes if node.run_id in self._run_ids_allowed_to_sync]
        # No replica may hold up the announcement. What fails here is tried again after it.
        with suppress(ServerError):
            self._repoint_replicas(replace(self.choice, master=master, nodes=(master, *allowed)))
        # Until the announcement, Sentinel sends the clients of a former master back there.
        self._reported_as_master = reported

    def _add_returned_masters(self) -> bool:
        """Add previously unreachable nodes that have come back as masters to ``choice``, so that they get demoted.

        Return whether there are any.
        """
        pool, silent = self.job.pool, self.advice.members.silent
        if not silent:
            return False
        # A Sentinel that the announcement has reset no longer lists the unreachable nodes.
        request = replace(self._request, nodes=(*self._request.nodes, *(node.address for node in silent)))
        masters = {
            pool.endpoint(member.address): member
            for member in members_of(*survey(pool, request)).answering
            if member.is_master
        }
        returned = [masters[place] for node in silent if (place := pool.endpoint(node.address)) in masters]
        for node in returned:
            self.job.note(warning(f"{node.address} has returned as a second master during the run"))
        still_silent = tuple(node for node in silent if pool.endpoint(node.address) not in masters)
        self.advice = replace(self.advice, members=replace(self.advice.members, silent=still_silent))
        self.choice = replace(self.choice, nodes=(*self.choice.nodes, *returned))
        return bool(returned)

    def _nodes_not_to_overwrite(self, choice: Choice) -> list[NodeView]:
        """Return the nodes that may have writes which the chosen master lacks, and whose loss was not accepted."""
        return [
            node
            for node in choice.others
            if (node.address in choice.lacking or (node.address in choice.given_up and is_loading(node)))
            and node.run_id not in self._run_ids_allowed_to_sync
            and not self._request.may_overwrite(node.address)
        ]

    def _hold_or_fail(self, nodes: Sequence[NodeView]) -> None:
        self.holds.hold(self._evidence, nodes)
        if failed := [node.address for node in nodes if node.address in self.holds.failed]:
            text = "; ".join(
                f"{address} may be unprotected from a resync ({self.holds.failed[address]})" for address in failed
            )
            raise failure("recovery_unfinished" if self.is_committed else "contact_lost", text)

    def _detach_replicas(self) -> None:
        """Disconnect replicas from a master that is down or loading, so that they cannot resync from older data."""

        def has_live_master(node: NodeView) -> bool:
            master = self._evidence.master_of(node)
            return master is not None and is_linked(node) and not is_loading(master)

        nodes = [node for node in self._nodes_to_detach() if not node.is_master and not has_live_master(node)]
        self.detached.update({node.address: master for node in nodes if (master := master_address_of(node))})
        self._make_replicas_of_themselves("detach", nodes)

    def _fence_masters(self) -> None:
        """Block writes on all masters, so that their data stop diverging.

        The chosen master stays writable if it is the only master, or if all other masters are loading their data.
        """
        masters = [node for node in self.choice.others if node.is_master]
        if self.choice.master.is_master and not all(map(is_loading, masters)):
            masters.append(self.choice.master)
        for node in masters:
            if accepts_config_set(node):
                self._undo[node.address] = unfence_commands(node)
                self.job.say("fence", f"{node.address} is told to refuse writes")
            else:
                self.job.note(
                    f"{node.address} rejects CONFIG SET while it loads, so it may accept writes once it has loaded"
                )
        self._send({node.address: fence_commands(node) for node in masters if accepts_config_set(node)})

    def _choose_again_and_detach_others(self) -> None:
        """Choose the master again with fresh offsets, then demote or disconnect the other nodes without a resync.

        Writes are blocked with ``min-replicas-to-write`` by now, but before Redis 7.0 a Lua script can write despite
        that. So the choice is final only once no other master is left.
        """
        for _round in range(MAX_DEMOTION_ROUNDS):
            self._refresh_and_choose_master_again()
            self._hold_or_fail(self._nodes_not_to_overwrite(self.choice))
            to_detach = self._nodes_to_detach()
            if not to_detach:
                return
            for node in to_detach:
                self._roles_to_restore.setdefault(node.address, node)
            self._make_replicas_of_themselves("demote", to_detach)
        raise failure(
            "failover_started",
            f"the run had to demote nodes {MAX_DEMOTION_ROUNDS} times, most recently"
            f" {joined(node.address for node in to_detach)}. Sentinel or another tool may be changing the roles",
        )

    def _refresh_and_list_unreachable_nodes(self) -> list[NodeView]:
        """Query all nodes and Sentinels again. Return the nodes that no longer answer."""
        snapshot, nodes = refresh_snapshot(self.job.pool, self._snapshot, self.choice.nodes)
        self._evidence = replace(self._evidence, snapshot=snapshot, nodes=[node for node in nodes if node.reachable])
        self.holds.track_held_nodes(self._evidence.nodes)
        return [node for node in nodes if not node.reachable]

    def _refresh_and_choose_master_again(self) -> None:
        if silent := self._refresh_and_list_unreachable_nodes():
            raise failure("contact_lost", "; ".join(f"{node.address}: {node.error}" for node in silent))
        if not self._snapshot.monitoring_sentinels:
            raise failure("contact_lost", "no Sentinel answers for this master any more")
        if why := why_failing_over(self._snapshot):
            raise failure("failover_started", why, remedy="Wait until it has finished, and rerun.")
        choice = choose(self._evidence, self._request, self._given_up)
        if choice is None:
            raise failure(
                "target_unfit",
                f"{self.choice.master.address} can no longer be promoted: it is now loading data, or replicating from"
                " a running master",
            )
        self.choice, self.advice = choice, replace(self.advice, evidence=self._evidence)
        if refusal := self.advice.refusal(choice):
            raise refusal

    def _mark_nodes_safe_to_overwrite(self) -> None:
        """Record which nodes may sync from the new master.

        A node whose replication id differs from the master's also gets a mark in its settings, in case this run is
        killed. The promotion overwrites the master's ``master_replid2``, so without the mark the next run would see no
        common history, and would treat the node as diverged.
        """
        master, to_preserve = self.choice.master, self._nodes_not_to_overwrite(self.choice)
        allowed_to_sync = [node for node in self.choice.others if not is_loading(node) and node not in to_preserve]
        self._run_ids_allowed_to_sync = {node.run_id for node in allowed_to_sync}
        nodes = [
            node
            for node in ([] if master.is_master else allowed_to_sync)
            if has_data(node)
            and not is_marked_for_overwrite(node)
            and replication_of(node).replid != replication_of(master).replid
        ]
        for node in nodes:
            self._undo.setdefault(node.address, []).extend(restore_commands(node))
        for node in nodes:
            # The mark is stored in replica-priority, which a hold sets to 0, so release the hold first.
            self.holds.release(node)
        self._send({node.address: mark_commands(node) for node in nodes})

    def _roll_back(self) -> None:
        """Make the masters that this run demoted masters again, and let them accept writes.

        Replicas that the run disconnected may have the newest data. They stay disconnected until the caller has decided
        which of them to protect from a resync.
        """
        for address, answer in self.job.pool.gather({**self._undo, **self._roles_to_restore}, self._restore).items():
            if isinstance(answer, ServerError):
                self.job.note(f"{address} may still refuse writes ({answer.message}): rerun to restore it")
            elif address in self.holds.held:
                # The hold may have been saved together with the fence.
                self.holds.save(address, "its role")
        if self.has_changed_roles:
            self.job.note(
                "the run has tried to undo its role changes. A replica whose link was down may remain a replica of"
                " itself, and get no writes, until you rerun"
            )

    def _restore(self, address: Address) -> None:
        """Give a node the role and the settings that it had before this run."""
        order: PromotionOrder | None = None
        role: list[RedisCommand] = []
        if (before := self._roles_to_restore.get(address)) is not None:
            if (followed := master_address_of(before)) is not None:
                role = [_replicaof(followed)]
            else:
                order = self._order_for(before)
                role = order.commands
        replies = self.job.pool.node(address).query_many([*role, *self._undo.get(address, ())])
        if order is not None:
            order.confirm(replies)
        self._close_the_rest(order)

    def _order_for(self, node: NodeView) -> PromotionOrder:
        client = self.job.pool.node(node.address)
        # Sentinel may have closed the connection. query() reconnects, but the client listing that follows does not.
        client.query("ROLE")
        return prepare_promotion(client, node)

    def _close_the_rest(self, order: PromotionOrder | None) -> None:
        if order is not None and (note := order.close_the_rest()):
            self.job.note(note)

    def _promote(self, order: PromotionOrder | None) -> None:
        """Promote the chosen node, unless it is already a master, and let it accept writes.

        ``order`` has the prepared promotion commands, or is ``None`` if none are needed. If the node's resyncs are
        blocked, they stay blocked until the Sentinels report it as the master, because a Sentinel could still make it a
        replica of another node.
        """
        master = self.choice.master
        self._evidence = replace(self._evidence, earlier=self._evidence.loaded)
        for address, why in self.choice.lacking.items():
            (self.overwritten if self._request.may_overwrite(address) else self.kept)[address] = why
        if not master.is_master:
            self.job.record(str(master.address), _describe_role(master), "master")
        self.is_committed = True
        commands = [*(order.commands if order else ()), *self._restore_settings_commands(master)]
        replies = self._send_and_rewrite_config({master.address: commands})
        if order is not None:
            order.confirm(replies[master.address])
        self.job.say("promote", f"{master.address} is the master")

    def _repoint_and_wait(self) -> None:
        """Point all other nodes at the new master, and wait until they are in sync.

        A node that is loading its data is repointed when it has finished.
        """
        pending: list[NodeView] = []
        next_look_s = self.job.clock.now_s() + LOOK_FOR_RETURNED_S
        for _waited_s in polling_loop(self.job.clock, _poll_interval_s, deadline_s=self.job.deadline_s):
            if self.job.clock.now_s() >= next_look_s:
                self._add_returned_masters()
                next_look_s = self.job.clock.now_s() + LOOK_FOR_RETURNED_S
            choice = self._poll_after_promotion()
            late = [node for node in choice.others if node.is_master and not is_loading(node)]
            self._make_replicas_of_themselves("demote", late)
            self._run_ids_allowed_to_sync -= {node.run_id for node in late}
            to_preserve = self._nodes_not_to_overwrite(choice)
            self._hold_or_fail(to_preserve)
            self._decide_which_replicas_may_sync(choice, to_preserve)
            self._repoint_replicas(choice)
            if not self.holds.masters_to_hold_instead(self._evidence, to_preserve):
                self.holds.release(choice.master)
            pending = [node for node in choice.others if not self._is_fully_reconfigured(choice.master, node)]
            if not pending or self.should_stop():
                break
        for node in pending:
            self.unfinished[node.address] = f"{node.address} {node_state(self._snapshot, node.address).cause}"

    def _poll_after_promotion(self) -> Choice:
        """Query all servers, and work out again which nodes have writes that the new master lacks.

        Fail if the new master has stopped, restarted or been demoted, or if a Sentinel has begun another failover.
        """
        chosen, silent = self.choice.master, self._refresh_and_list_unreachable_nodes()
        master = next((node for node in self._evidence.nodes if node.run_id == chosen.run_id), None)
        if master is None or not master.is_master:
            raise failure(
                "recovery_unfinished",
                f"{chosen.address} has stopped answering, restarted or been demoted since its promotion",
            )
        for view in self._snapshot.monitoring_sentinels:
            is_moving = view.master is not None and view.master.failover_in_progress
            if view.address not in self.unfinished and (
                is_moving or not self._snapshot.same(view.current, master.address)
            ):
                raise failure(
                    "recovery_unfinished",
                    f"Sentinel {view.address} has begun another failover, or reports another master",
                )
        for node in silent:
            if node.address in self._repointed:
                # A node that discards much data for a full synchronization may be silent for seconds.
                self.job.note(
                    f"{node.address} was pointed at the new master, and did not answer afterwards. It may be busy with"
                    " a full resync"
                )
            else:
                self.unfinished[node.address] = (
                    f"{node.address} stopped answering before it could be pointed at the new master"
                )
        # No node is ignored any more: one that has loaded, restarted or been a master since the choice is checked now.
        return evaluate_candidate(self._evidence, master, ())

    def _decide_which_replicas_may_sync(self, choice: Choice, to_preserve: Sequence[NodeView]) -> None:
        """Record which replicas may sync from the new master. No command is sent.

        The nodes in ``to_preserve`` are recorded as keeping their own data instead. Other nodes that are loading, or
        are still masters, are left for a later call.
        """
        for node in choice.others:
            if node in to_preserve:
                self.kept[node.address] = choice.lacking[node.address]
            elif not (node.is_master or is_loading(node) or node.run_id in self._run_ids_allowed_to_sync):
                self._run_ids_allowed_to_sync.add(node.run_id)
                self.kept.pop(node.address, None)
                if node.address in choice.lacking:
                    self.overwritten[node.address] = choice.lacking[node.address]

    def _is_fully_reconfigured(self, master: NodeView, node: NodeView) -> bool:
        """Return whether ``node`` needs no further change, because it replicates from ``master``.

        A diverged node that keeps its data only has to point to ``master`` and have ``replica-priority 0``.
        """
        if node.address in self.kept:
            return _is_held_as_diverged_and_unpromotable(node) and is_downstream_of(self._snapshot, master, node)
        return not is_loading(node) and is_linked(node) and is_downstream_of(self._snapshot, master, node)

    def _repoint_replicas(self, choice: Choice) -> None:
        """Send the replicas ``REPLICAOF`` with the new master, and allow them to resync again.

        A diverged node that keeps its data is repointed too, as Sentinel would do. Its ``masteruser`` stays invalid, so
        it cannot log in to the master and sync.
        """
        replicas = [node for node in choice.others if not node.is_master and accepts_config_set(node)]
        ready = [node for node in replicas if not is_loading(node)]
        pipelines = {node.address: self._repoint_commands(choice.master, node) for node in ready}
        released = [node for node in ready if is_held(node) and node.address not in self.kept]
        for node in released:
            pipelines[node.address] += self.holds.release_commands(node)
        for node in replicas:
            if node.address in self.kept and not _is_held_as_diverged_and_unpromotable(node):
                pipelines.setdefault(node.address, []).extend(prevent_promotion_commands(node))
                self.job.record(f"{node.address} hold", "held", "kept beside the master")
        self._send_and_rewrite_config({address: commands for address, commands in pipelines.items() if commands})
        for node in released:
            self.holds.record_release(node.address)
        self._reported_as_master -= {node.address for node in ready}
        self._repointed |= {node.address for node in ready}

    def _repoint_commands(self, master: NodeView, node: NodeView) -> list[RedisCommand]:
        if node.address not in self._repointed:
            # Clear the error from an earlier poll, in which the node may have been briefly unreachable.
            self.unfinished.pop(node.address, None)
        # Clients that wait at a former master look for the new one only when they are disconnected.
        if is_downstream_of(self._snapshot, master, node):
            return [
                *(KILL_CLIENTS if node.address in self._reported_as_master else ()),
                *self._restore_settings_commands(node),
            ]
        self.job.record(str(node.address), _describe_role(node), f"replica of {master.address}")
        fate = (
            "keeps its own data, and is blocked from replicating from"
            if node.address in self.kept
            else "is told to follow"
        )
        self.job.say("follow", f"{node.address} {fate} {master.address}")
        follow = _replicaof(self._snapshot.address_to_send(master.address))
        return [follow, *KILL_CLIENTS, *self._restore_settings_commands(node)]

    def _restore_settings_commands(self, node: NodeView) -> list[RedisCommand]:
        if not has_leftovers(node):
            return []
        self.job.record(f"{node.address} settings", "fenced or passed over", "as usual")
        return restore_commands(node)

    def _nodes_to_detach(self) -> list[NodeView]:
        """Return the masters other than the chosen one, and the replicas that could sync from a wrong node.

        Loading nodes are left out, because they reject ``REPLICAOF``.
        """
        snapshot, master = self._snapshot, self.choice.master
        return [
            node
            for node in self._evidence.loaded
            if not (node is master and master.is_master)
            and not (follows_itself(snapshot, node) or is_downstream_of(snapshot, master, node))
            and not self._can_stay_with_unreachable_master(node)
        ]

    def _can_stay_with_unreachable_master(self, node: NodeView) -> bool:
        """Return whether a replica follows an unreachable master, and would lose no data if that master returned.

        Such a replica is better left alone. If the run disconnected it and were killed before the promotion, the
        returning master would have no replicas, and the next failover would lose all its new writes. This only
        applies to the master that Sentinel reports: any other server is a wrong node to sync from.
        """
        master = unreachable_master(self._snapshot)
        if master is None or not follows(self._snapshot, node, master):
            return False
        return not may_copy_old_data_at_once(node, had_append_only_file(self._snapshot, master.address))

    def _make_replicas_of_themselves(self, step: str, nodes: Iterable[NodeView]) -> None:
        """Make each node a replica of itself: it keeps its data and its replication id, and refuses writes.

        ``step`` labels the progress messages.
        """
        pipelines: dict[Address, list[RedisCommand]] = {}
        for node in nodes:
            port = CLOSED_PORT if self.job.pool.options.node_access.tls else node.address.port
            workers = kill_blocked_commands(self.job.pool.node(node.address), node.is_master)
            pipelines[node.address] = [*workers, ("REPLICAOF", node.address.host, port)]
            self.has_changed_roles = True
            self.job.record(str(node.address), _describe_role(node), "follows itself")
            self.job.say(
                step, f"{node.address} is made a replica of itself, so that it keeps its data and takes no writes"
            )
        self._send(pipelines)

    def _send_and_rewrite_config(self, pipelines: Mapping[Address, list[RedisCommand]]) -> dict[Address, list[Any]]:
        """Send each node its commands, followed by ``CONFIG REWRITE`` if the node may save. Return the replies.

        Both go in one pipeline, so that a killed run leaves no role unsaved.
        """
        saving = {node: [REWRITE] for node in pipelines if self.job.may_save(node)}
        answers = self._send({node: [*commands, *saving.get(node, ())] for node, commands in pipelines.items()})
        for address, replies in answers.items():
            error = replies[-1] if address in saving else None
            if isinstance(error, ReplyError) and NO_FILE in error.message:
                self.job.note(
                    f"{address} has no configuration file: after a restart it has the role that its command line gives"
                    " it"
                )
            elif isinstance(error, ReplyError):
                self._unwritable[address] = error.message
            elif address in saving:
                self._unwritable.pop(address, None)
                self._has_rewritten = True
        return answers

    def _report_unwritable_files(self) -> None:
        """Warn if the deployment is built with read-only files. Any other refused rewrite is unfinished work."""
        if not self._has_rewritten and are_read_only(self._unwritable.values()):
            self.job.note(not_saved_warning(self._unwritable))
            return
        for address, error in self._unwritable.items():
            self.unfinished.setdefault(
                address, f"{address} could not save its role ({error}). {unwritable_remedy(error)}"
            )

    def _send(self, pipelines: Mapping[Address, list[RedisCommand]]) -> dict[Address, list[Any]]:
        """Send commands to nodes in parallel, and return the replies. The commands must be idempotent.

        Raises:
            ServerError: A node does not answer, or refuses a command other than ``CONFIG REWRITE``.
        """

        def send(address: Address) -> list[Any]:
            replies = self.job.pool.node(address).query_many(pipelines[address], keep_errors=True)
            raise_first_error(reply for command, reply in zip(pipelines[address], replies) if command != REWRITE)
            return replies

        answers = self.job.pool.gather([address for address in pipelines if pipelines[address]], send)
        for answer in answers.values():
            if isinstance(answer, ServerError):
                raise answer
        return {address: answer for address, answer in answers.items() if isinstance(answer, list)}


def _poll_interval_s(waited_s: float) -> float:
    """Return how long to sleep between polls while nodes are pointed at the new master, at most 0.1 s.

    The interval is short because writes cannot always be blocked on an old master that is loading its data. Once
    loaded, that master accepts writes until the next poll notices it.
    """
    return min(0.1, 0.005 + waited_s / 4)


def _describe_role(node: NodeView) -> str:
    return "master" if node.is_master else f"replica of {master_address_of(node)}"


def _replicaof(master: Address) -> RedisCommand:
    return ("REPLICAOF", master.host, master.port)


def _is_held_as_diverged_and_unpromotable(node: NodeView) -> bool:
    return is_held_as_diverged(node) and own_priority(node) == 0
