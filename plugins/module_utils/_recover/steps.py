# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps of a recovery, in their order. No node is told to copy the new master before it is known what that overwrites.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from .._checks.markers import own_priority
from .._checks.node_state import is_loading, node_state
from .._checks.result import joined
from .._client.clients import closing_blocked_workers
from .._client.connection import KILL_CLIENTS, NO_FILE, raise_first_error
from .._client.job import Job
from .._client.polling import polling_loop
from .._model.address import CLOSED_PORT, Address
from .._model.errors import FailoverError, ReplyError, ServerError, failure
from .._model.hold import is_held, is_kept
from .._model.identity import holds_data
from .._model.notes import UNWRITABLE_REMEDY
from .._model.snapshot import NodeView, Snapshot
from .advice import Advice
from .announce import announce
from .choice import Choice, choose, endangered, with_master
from .history import replication_of
from .holds import Holds, lock, takes_settings
from .members import followed, follows_itself, is_established, is_in_place, is_linked, is_reported
from .plan import why_failing_over
from .settings import REWRITE, Order, fencing, has_leftovers, is_marked, keeping, marking, restoring, unfencing
from .survey import ask_again

ROUNDS = 3
"""How often the masters are demoted and the choice is made again. It takes more than once only if a write slips through a fence."""


@dataclass
class Recovery:
    """One recovery that has passed its checks.

    Attributes:
        advice: The state in which the choice was made, and the request.
        choice: The latest decision.
        should_stop: Says whether the run was cancelled. That ends only the wait for the other nodes.
        is_committed: Whether the promotion may have been sent. From then on nothing is undone.
        has_changed_roles: Whether a node was told to follow another.
        left: What is left to do, by the server that it concerns.
        kept: The nodes that stay held, because they may have writes that the master lacks; each with the reason.
        overwritten: The nodes that ``accept_loss`` lets be overwritten, each with the reason.
    """

    job: Job
    holds: Holds
    advice: Advice
    choice: Choice
    should_stop: Callable[[], bool]
    is_committed: bool = False
    has_changed_roles: bool = False
    left: dict[Address, str] = field(default_factory=dict)
    kept: dict[Address, str] = field(default_factory=dict)
    overwritten: dict[Address, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._request, self._evidence = self.advice.request, self.advice.evidence
        self._lost = self.choice.given_up
        self._misreported = {node.address for node in self.choice.nodes if is_reported(self._snapshot, node)}
        self._following: set[Address] = set()
        self._judged: set[str] = set()
        self._undo: dict[Address, list[Order]] = {}

    @property
    def _snapshot(self) -> Snapshot:
        return self._evidence.snapshot

    def run(self) -> None:
        """Carry out the recovery.

        Raises:
            FailoverError: It was refused or rolled back, unless ``is_committed``.
            ServerError: A server stopped answering.
        """
        lock(self.job, self.choice.nodes)
        try:
            if any(node.is_master for node in self.choice.others):
                # If the run is killed, Sentinel may lead the chosen node to that master.
                self.holds.hold(
                    self._evidence, [node for node in endangered(self._evidence) if node is self.choice.master]
                )
            self._hold(self._at_stake(self.choice))
            self._detach_replicas()
            self._fence()
            self._demote()
            self._mark_judged()
        except (FailoverError, ServerError):
            self._roll_back()
            raise
        self._promote()
        if not is_established(self._snapshot, self.choice.master):
            self.left.update(announce(self.job, self._snapshot, self.choice.master.address))
        self._follow()

    def _at_stake(self, choice: Choice) -> list[NodeView]:
        """The nodes that may have other writes, and must not be overwritten."""
        return [
            node
            for node in choice.others
            if (node.address in choice.lacking or (node.address in choice.given_up and is_loading(node)))
            and node.run_id not in self._judged
            and not self._request.may_overwrite(node.address)
        ]

    def _hold(self, nodes: Sequence[NodeView]) -> None:
        self.holds.hold(self._evidence, nodes)
        if failed := [node.address for node in nodes if node.address in self.holds.failed]:
            text = "; ".join(f"{address} could not be held ({self.holds.failed[address]})" for address in failed)
            raise failure("recovery_unfinished" if self.is_committed else "contact_lost", text)

    def _detach_replicas(self) -> None:
        """Keep the replicas that have no running master from copying a worse node."""

        def is_fed(node: NodeView) -> bool:
            master = self._evidence.master_of(node)
            return master is not None and is_linked(node) and not is_loading(master)

        self._park("detach", [node for node in self._astray() if not node.is_master and not is_fed(node)])

    def _fence(self) -> None:
        """Stop writes on every master, also on one that loads. A chosen master goes on if no other takes writes."""
        masters = [node for node in self.choice.others if node.is_master]
        if self.choice.master.is_master and not all(map(is_loading, masters)):
            masters.append(self.choice.master)
        for node in masters:
            if takes_settings(node):
                self._undo[node.address] = unfencing(node)
                self.job.say("fence", f"{node.address} refuses writes")
            else:
                self.job.note(f"{node.address} could not be made to refuse writes while it loads")
        self._send({node.address: fencing(node) for node in masters if takes_settings(node)})

    def _demote(self) -> None:
        """Decide on fresh offsets, and take the others off their roles without letting them copy.

        Before Redis 7.0 a script writes in spite of the fence. So the decision stands only when it is made with no other master left.
        """
        for _round in range(ROUNDS):
            self._decide_again()
            self._hold(self._at_stake(self.choice))
            astray = self._astray()
            if not astray:
                return
            for node in astray:
                self._undo.setdefault(node.address, []).insert(0, _replicaof(followed(node)))
            self._park("demote", astray)
        raise failure(
            "failover_started", f"somebody else is changing the roles of {joined(node.address for node in astray)}"
        )

    def _ask_again(self) -> list[NodeView]:
        """Renew the evidence. Return the nodes that no longer answer."""
        snapshot, nodes = ask_again(self.job.pool, self._snapshot, self.choice.nodes)
        self._evidence = replace(self._evidence, snapshot=snapshot, nodes=[node for node in nodes if node.reachable])
        self.holds.see(self._evidence.nodes)
        return [node for node in nodes if not node.reachable]

    def _decide_again(self) -> None:
        if silent := self._ask_again():
            raise failure("contact_lost", "; ".join(f"{node.address}: {node.error}" for node in silent))
        if not self._snapshot.monitoring_sentinels:
            raise failure("contact_lost", "no Sentinel answers any more")
        if why := why_failing_over(self._snapshot):
            raise failure("failover_started", why, remedy="Wait until it has finished, and rerun.")
        choice = choose(self._evidence, self._request, self._lost)
        if choice is None:
            raise failure("target_unfit", f"{self.choice.master.address} has restarted, or has copied a master")
        self.choice, self.advice = choice, replace(self.advice, evidence=self._evidence)
        if refusal := self.advice.refusal(choice):
            raise refusal

    def _mark_judged(self) -> None:
        """A promotion makes a node forget its earlier id. After a kill, only the mark would show that the nodes of that id were judged."""
        master, at_stake = self.choice.master, self._at_stake(self.choice)
        judged = [node for node in self.choice.others if not is_loading(node) and node not in at_stake]
        self._judged = {node.run_id for node in judged}
        nodes = [
            node
            for node in ([] if master.is_master else judged)
            if holds_data(node) and not is_marked(node) and replication_of(node).replid != replication_of(master).replid
        ]
        for node in nodes:
            self._undo.setdefault(node.address, []).extend(restoring(node))
        self._send({node.address: marking(node) for node in nodes})

    def _roll_back(self) -> None:
        """Give the masters their roles and their writes back. Replicas that were detached stay so: they may have the best copy."""
        pool = self.job.pool
        for address, answer in pool.gather(self._undo, lambda at: pool.node(at).query_many(self._undo[at])).items():
            if isinstance(answer, ServerError):
                self.job.note(f"{address} may still refuse writes ({answer.message}): rerun to restore it")
            elif address in self.holds.held:
                # The hold may have been saved together with the fence.
                self.holds.save(address, "its role")
        if self.has_changed_roles:
            self.job.note(
                "the masters have their roles back; a replica that had no link follows itself until the next run"
            )

    def _promote(self) -> None:
        """The master's own hold stays until the Sentinels know it, since one of them may still send it to another node."""
        master = self.choice.master
        self._evidence = replace(self._evidence, earlier=self._evidence.loaded)
        for address, why in self.choice.lacking.items():
            (self.overwritten if self._request.may_overwrite(address) else self.kept)[address] = why
        if not master.is_master:
            self.job.record(str(master.address), _role(master), "master")
        self.is_committed = True
        self._assign({master.address: [*([] if master.is_master else [_replicaof(None)]), *self._restoring(master)]})
        self.job.say("promote", f"{master.address} is the only master")

    def _follow(self) -> None:
        """Lead every other node to the master, a loading one as soon as it takes commands, and wait until they have its data."""
        pending: list[NodeView] = []
        for _waited_s in polling_loop(self.job.clock, _poll_interval_s, deadline_s=self.job.deadline_s):
            choice = self._look_at_the_others()
            late = [node for node in choice.others if node.is_master and not is_loading(node)]
            self._park("demote", late)
            self._judged -= {node.run_id for node in late}
            at_stake = self._at_stake(choice)
            self._hold(at_stake)
            self._judge(choice, at_stake)
            self._lead(choice)
            if not self.holds.sources(self._evidence, at_stake):
                self.holds.release(choice.master)
            pending = [node for node in choice.others if not self._has_arrived(choice.master, node)]
            if not pending or self.should_stop():
                break
        for node in pending:
            self.left[node.address] = f"{node.address} {node_state(self._snapshot, node.address).cause}"

    def _look_at_the_others(self) -> Choice:
        """Ask everybody again. End the run if the master has crashed, or if the Sentinels have moved on."""
        chosen, silent = self.choice.master, self._ask_again()
        master = next((node for node in self._evidence.nodes if node.run_id == chosen.run_id), None)
        if master is None or not master.is_master:
            raise failure(
                "recovery_unfinished", f"{chosen.address} has stopped, restarted or been demoted since its promotion"
            )
        for view in self._snapshot.monitoring_sentinels:
            is_moving = view.master is not None and view.master.failover_in_progress
            if view.address not in self.left and (is_moving or not self._snapshot.same(view.current, master.address)):
                raise failure("recovery_unfinished", f"Sentinel {view.address} has begun another failover")
        for node in silent:
            if node.address in self._following:
                # A node that discards much data for a full synchronization may be silent for seconds.
                self.job.note(f"{node.address} was told to follow, and did not answer afterwards")
            else:
                self.left[node.address] = f"{node.address} stopped answering before it could be told to follow"
        # Nobody is given up any more: a node that has loaded, restarted or been a master since the decision is judged now.
        return with_master(self._evidence, master, ())

    def _judge(self, choice: Choice, at_stake: Sequence[NodeView]) -> None:
        """Sort the replicas that were not judged before the promotion."""
        for node in choice.others:
            if node in at_stake:
                self.kept[node.address] = choice.lacking[node.address]
            elif not (node.is_master or is_loading(node) or node.run_id in self._judged):
                self._judged.add(node.run_id)
                self.kept.pop(node.address, None)
                if node.address in choice.lacking:
                    self.overwritten[node.address] = choice.lacking[node.address]

    def _has_arrived(self, master: NodeView, node: NodeView) -> bool:
        if node.address in self.kept:
            return _is_set_aside(node) and is_in_place(self._snapshot, master, node)
        return not is_loading(node) and is_linked(node) and is_in_place(self._snapshot, master, node)

    def _lead(self, choice: Choice) -> None:
        """Point the replicas to the master. One that is kept is pointed there, too, as Sentinel would do; its hold keeps it from copying."""
        replicas = [node for node in choice.others if not node.is_master and takes_settings(node)]
        ready = [node for node in replicas if not is_loading(node)]
        orders = {node.address: self._following_orders(choice.master, node) for node in ready}
        released = [node for node in ready if is_held(node) and node.address not in self.kept]
        for node in released:
            orders[node.address] += self.holds.releasing(node)
        for node in replicas:
            if node.address in self.kept and not _is_set_aside(node):
                orders.setdefault(node.address, []).extend(keeping(node))
                self.job.record(f"{node.address} hold", "held", "kept beside the master")
        self._assign({address: commands for address, commands in orders.items() if commands})
        for node in released:
            self.holds.released(node.address)
        self._misreported -= {node.address for node in ready}
        self._following |= {node.address for node in ready}

    def _following_orders(self, master: NodeView, node: NodeView) -> list[Order]:
        if node.address not in self._following:
            # It may have been silent for a moment.
            self.left.pop(node.address, None)
        # Clients that wait at a former master look for the new one only when they are disconnected.
        if is_in_place(self._snapshot, master, node):
            return [*(KILL_CLIENTS if node.address in self._misreported else ()), *self._restoring(node)]
        self.job.record(str(node.address), _role(node), f"replica of {master.address}")
        fate = "stays held beside" if node.address in self.kept else "follows"
        self.job.say("follow", f"{node.address} {fate} {master.address}")
        return [_replicaof(master.address), *KILL_CLIENTS, *self._restoring(node)]

    def _restoring(self, node: NodeView) -> list[Order]:
        if not has_leftovers(node):
            return []
        self.job.record(f"{node.address} settings", "fenced or passed over", "as usual")
        return restoring(node)

    def _astray(self) -> list[NodeView]:
        """The nodes that take writes or may copy somebody, and should not. A node that loads takes no REPLICAOF."""
        snapshot, master = self._snapshot, self.choice.master
        return [
            node
            for node in self._evidence.loaded
            if not (node is master and master.is_master)
            and not (follows_itself(snapshot, node) or is_in_place(snapshot, master, node))
        ]

    def _park(self, step: str, nodes: Iterable[NodeView]) -> None:
        """Let nodes follow themselves: they keep their data and their history, and refuse writes."""
        orders: dict[Address, list[Order]] = {}
        for node in nodes:
            port = CLOSED_PORT if self.job.pool.options.node_access.tls else node.address.port
            workers = closing_blocked_workers(self.job.pool.node(node.address)) if node.is_master else []
            orders[node.address] = [*workers, ("REPLICAOF", node.address.host, port)]
            self.has_changed_roles = True
            self.job.record(str(node.address), _role(node), "follows itself")
            self.job.say(step, f"{node.address} follows itself, and keeps its data")
        self._send(orders)

    def _assign(self, orders: Mapping[Address, list[Order]]) -> None:
        """Give nodes their final roles and settings, and save both. It is one write, so that a kill leaves no role unsaved."""
        saving = [REWRITE] if self.job.rewrite_config else []
        for address, replies in self._send({at: [*commands, *saving] for at, commands in orders.items()}).items():
            error = replies[-1] if saving else None
            if isinstance(error, ReplyError) and NO_FILE in error.message:
                self.job.note(f"{address} has no configuration file: after a restart it does not know its role")
            elif isinstance(error, ReplyError):
                self.left[address] = f"{address} could not save its role ({error.message}). {UNWRITABLE_REMEDY}"

    def _send(self, orders: Mapping[Address, list[Order]]) -> dict[Address, list[Any]]:
        """Send commands to nodes in parallel, and return the replies. All of them may be repeated.

        Raises:
            ServerError: A node does not answer, or refuses a command other than ``CONFIG REWRITE``.
        """

        def send(address: Address) -> list[Any]:
            replies = self.job.pool.node(address).query_many(orders[address], keep_errors=True)
            raise_first_error(reply for command, reply in zip(orders[address], replies) if command != REWRITE)
            return replies

        answers = self.job.pool.gather([address for address in orders if orders[address]], send)
        for answer in answers.values():
            if isinstance(answer, ServerError):
                raise answer
        return {address: answer for address, answer in answers.items() if isinstance(answer, list)}


def _poll_interval_s(waited_s: float) -> float:
    """It stays short: a master that could not be fenced takes writes from the end of its loading until the next poll."""
    return min(0.1, 0.005 + waited_s / 4)


def _role(node: NodeView) -> str:
    return "master" if node.is_master else f"replica of {followed(node)}"


def _replicaof(master: Address | None) -> Order:
    return ("REPLICAOF", master.host, master.port) if master else ("REPLICAOF", "NO", "ONE")


def _is_set_aside(node: NodeView) -> bool:
    return is_kept(node) and own_priority(node) == 0
