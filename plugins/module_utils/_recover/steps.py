# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps of a recovery, in their order. No node is told to copy the new master before it is known what that overwrites.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._checks.markers import OVERRIDE_PRIORITY
from .._checks.node_state import is_loading, node_state
from .._checks.result import counted, joined
from .._client.connection import KILL_CLIENTS, raise_first_error
from .._client.demotion import closing_blocked_workers
from .._client.lock import take_lock
from .._client.polling import polling_loop
from .._membership.job import Job
from .._model.address import CLOSED_PORT, Address
from .._model.errors import FailoverError, ReplyError, ServerError, failure
from .._model.identity import holds_data
from .._model.notes import UNWRITABLE_REMEDY, warning
from .._model.replies import parse_info
from .._model.snapshot import NodeView, Snapshot
from .._move.commands.config_files import NO_FILE
from .._move.commands.fence import fencing_commands, restoring_commands
from .announce import announce
from .choice import Choice, RecoverRequest, choose, objection, with_master
from .history import replication_of
from .members import followed, follows_itself, is_linked, is_reported
from .plan import has_leftovers, is_established, is_in_place, usual_settings, why_failing_over
from .survey import ask_again

Command = tuple[object, ...]
REWRITE = ("CONFIG", "REWRITE")
ROUNDS = 3
"""How often the masters are demoted and the choice is made again. It takes more than once only if a write slips through a fence."""


@dataclass
class Recovery:
    """One recovery that has passed its checks.

    Attributes:
        snapshot: What everybody said last.
        choice: The latest decision.
        is_committed: Whether the promotion may have been sent. From then on nothing is undone.
        left: What is left to do, by the server that it concerns.
        kept: The nodes that were not overwritten, because they turned out to have more than the master; each with the reason.
        overwritten: The nodes that ``accept_loss`` lets be overwritten, each with the reason.
    """

    job: Job
    request: RecoverRequest
    snapshot: Snapshot
    choice: Choice
    is_committed: bool = False
    left: dict[Address, str] = field(default_factory=dict)
    kept: dict[Address, str] = field(default_factory=dict)
    overwritten: dict[Address, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        nodes = self.choice.nodes
        self._lost = self.choice.given_up
        self._altered = {node.address for node in nodes if has_leftovers(node)}
        self._misreported = {node.address for node in nodes if is_reported(self.snapshot, node)}
        self._following: set[Address] = set()
        self._undo: dict[Address, list[Command]] = {}

    def run(self) -> None:
        """Carry out the recovery.

        Raises:
            FailoverError: It was refused or rolled back, unless ``is_committed``.
            ServerError: A server stopped answering.
        """
        self._lock()
        try:
            self._hold()
            self._fence()
            self._demote()
            self._mark_judged()
        except (FailoverError, ServerError):
            self._roll_back()
            raise
        self._promote()
        if not is_established(self.snapshot, self.choice.master):
            self.left.update(announce(self.job, self.snapshot, self.choice.master.address))
        self._follow()

    def _lock(self) -> None:
        """A switchover locks only its master. Which node that is may be in doubt, so all are locked."""
        for node in self.choice.nodes:
            if not is_loading(node) and (other := take_lock(self.job.pool.lock(node.address))):
                text = f"another run holds the lock on {node.address}: it comes from {other.address} and is {other.age_s} s old"
                raise failure("another_run", text, connection=other.id)

    def _hold(self) -> None:
        """Keep the replicas from copying a worse node, and a master that loads from taking writes once it is done."""
        masters = [node for node in self.choice.nodes if node.is_master and not is_loading(node)]
        unlinked = [
            node
            for node in self._astray(self.choice.nodes)
            if not node.is_master and not (is_linked(node) and any(self._follows(node, it) for it in masters))
        ]
        self._park("hold", unlinked)
        for node in self.choice.nodes:
            if node.address in self._lost and is_loading(node):
                try:
                    self._mark([node])
                    self.job.say("hold", f"{node.address} is loading its data, and will refuse writes")
                except ServerError as error:
                    # Servers before 7.0 take no CONFIG SET while they load.
                    self.job.note(f"{node.address} could not be made to refuse writes while it loads: {error.message}")

    def _fence(self) -> None:
        """Stop writes on every master, unless the only one stays. A pause would expire after a kill, and the next run would find new writes."""
        masters = [node for node in self.choice.nodes if node.is_master and not is_loading(node)]
        if all(node is self.choice.master for node in masters):
            return
        for node in masters:
            if node.address not in self._lost:
                self._undo[node.address] = restoring_commands(usual_settings(node))
            self._altered.add(node.address)
            self.job.say("fence", f"{node.address} refuses writes")
        self._send({node.address: fencing_commands(usual_settings(node)[:2]) for node in masters})

    def _demote(self) -> None:
        """Decide on fresh offsets, and take the others off their roles without letting them copy.

        Before Redis 7.0 a script writes in spite of the fence. So the decision stands only when it is made with no other master left.
        """
        for _round in range(ROUNDS):
            self._decide_again()
            astray = self._astray(self.choice.nodes)
            if not astray:
                return
            for node in astray:
                master = followed(node)
                if node.address not in self._lost:
                    role = ("REPLICAOF", master.host, master.port) if master else ("REPLICAOF", "NO", "ONE")
                    self._undo.setdefault(node.address, []).insert(0, role)
            self._park("demote", astray)
        raise failure(
            "failover_started", f"somebody else is changing the roles of {joined(it.address for it in astray)}"
        )

    def _decide_again(self) -> None:
        self.snapshot, nodes = ask_again(self.job.pool, self.snapshot, self.choice.nodes)
        if silent := [node for node in nodes if not node.reachable]:
            raise failure("contact_lost", "; ".join(f"{node.address}: {node.error}" for node in silent))
        if not self.snapshot.monitoring_sentinels:
            raise failure("contact_lost", "no Sentinel answers any more")
        if why := why_failing_over(self.snapshot):
            raise failure("failover_started", why, remedy="Wait until it has finished, and rerun.")
        self.choice = choose(self.snapshot, nodes, self.request.target, self._lost)
        if refusal := objection(self.snapshot, self.choice, self.request):
            raise refusal

    def _mark_judged(self) -> None:
        """A promotion makes a node forget its earlier id. After a kill, only the mark would show that the nodes of that id were judged."""
        master = self.choice.master
        loaded = [] if master.is_master else [it for it in self.choice.others if holds_data(it) and not is_loading(it)]
        nodes = [it for it in loaded if replication_of(it).replid != replication_of(master).replid]
        for node in nodes:
            if node.address not in self._lost:
                self._undo.setdefault(node.address, []).extend(restoring_commands(usual_settings(node)))
        self._mark(nodes)

    def _roll_back(self) -> None:
        """Give the masters their roles and their writes back. Replicas that were held stay so: they may have the best copy."""
        pool = self.job.pool
        for address, answer in pool.gather(self._undo, lambda it: pool.node(it).query_many(self._undo[it])).items():
            if isinstance(answer, ServerError):
                self.job.note(f"{address} may still refuse writes ({answer.message}): rerun to restore it")
        if self.job.has_changed:
            self.job.note(
                "the masters have their roles back; a replica that had no link follows itself until the next run, and keeps its data"
            )

    def _promote(self) -> None:
        master = self.choice.master
        self.overwritten.update(self.choice.lacking)
        if not master.is_master:
            self.job.record(str(master.address), _role(master), "master")
        self.is_committed = True
        self._assign({master.address: [] if master.is_master else [("REPLICAOF", "NO", "ONE")]})
        self.job.say("promote", f"{master.address} is the only master")

    def _follow(self) -> None:
        """Lead every other node to the master, a loading one as soon as it takes commands, and wait until they have its data."""
        judged = {it.run_id for it in self.choice.others if not is_loading(it)}
        pending: list[NodeView] = []
        for _waited_s in polling_loop(self.job.clock, _poll_interval_s, deadline_s=self.job.deadline_s):
            choice = self._look_at_the_others()
            others = [node for node in choice.others if node.address not in self.kept]
            ready = [node for node in others if not is_loading(node)]
            late = [node for node in ready if node.is_master]
            self._park("demote", late)
            judged -= {node.run_id for node in late}
            self._lead([it for it in ready if not it.is_master and self._may_copy(choice, it, judged)], choice.master)
            pending = [
                it
                for it in others
                if is_loading(it) or not (is_linked(it) and is_in_place(self.snapshot, choice.master, it))
            ]
            if not pending:
                return
        for node in pending:
            self.left[node.address] = f"{node.address} {node_state(self.snapshot, node.address).cause}"

    def _look_at_the_others(self) -> Choice:
        """Ask everybody again. End the run if the master has crashed, or if the Sentinels have moved on."""
        chosen = self.choice.master
        self.snapshot, nodes = ask_again(self.job.pool, self.snapshot, self.choice.nodes)
        master = next(node for node in nodes if node.address == chosen.address)
        if master.run_id != chosen.run_id or not master.is_master:
            raise failure(
                "recovery_unfinished", f"{chosen.address} has stopped, restarted or been demoted since its promotion"
            )
        for view in self.snapshot.monitoring_sentinels:
            is_moving = view.master is not None and view.master.failover_in_progress
            if view.address not in self.left and (is_moving or not self.snapshot.same(view.current, master.address)):
                raise failure("recovery_unfinished", f"Sentinel {view.address} has begun another failover")
        for node in nodes:
            if node.reachable:
                continue
            if node.address in self._following:
                # A node that discards much data for a full synchronization may be silent for seconds.
                self.job.note(f"{node.address} was told to follow, and did not answer afterwards")
            else:
                self.left[node.address] = f"{node.address} stopped answering before it could be told to follow"
        return with_master(self.snapshot, [node for node in nodes if node.reachable], master, self._lost)

    def _may_copy(self, choice: Choice, node: NodeView, judged: Collection[str]) -> bool:
        """Whether a replica may be overwritten. One that has loaded, restarted or been a master since the decision is judged now."""
        why = choice.lacking.get(node.address)
        if why and node.run_id not in judged and not is_in_place(self.snapshot, choice.master, node):
            (self.overwritten if self.request.accept_loss else self.kept)[node.address] = why
        return node.address not in self.kept

    def _lead(self, nodes: list[NodeView], master: NodeView) -> None:
        orders: dict[Address, list[Command]] = {}
        for node in nodes:
            if node.address not in self._following:
                # It may have been silent for a moment.
                self.left.pop(node.address, None)
            if not is_in_place(self.snapshot, master, node):
                # Clients that wait at a former master look for the new one only when they are disconnected.
                orders[node.address] = [("REPLICAOF", master.address.host, master.address.port), *KILL_CLIENTS]
                self.job.record(str(node.address), _role(node), f"replica of {master.address}")
                self.job.say("follow", f"{node.address} follows {master.address}")
            elif node.address in self._altered | self._misreported:
                orders[node.address] = list(KILL_CLIENTS) if node.address in self._misreported else []
        self._assign(orders)
        self._misreported -= orders.keys()
        self._following |= {node.address for node in nodes}

    def _follows(self, node: NodeView, master: NodeView) -> bool:
        return self.snapshot.same(followed(node), master.address)

    def _astray(self, nodes: Iterable[NodeView]) -> list[NodeView]:
        """The nodes that take writes or may copy somebody, and should not. A node that loads takes no REPLICAOF."""
        master = self.choice.master
        return [
            node
            for node in nodes
            if not (node is master and master.is_master)
            and not (
                is_loading(node) or follows_itself(self.snapshot, node) or is_in_place(self.snapshot, master, node)
            )
        ]

    def _park(self, step: str, nodes: list[NodeView]) -> None:
        """Let nodes follow themselves: they keep their data and their history, and refuse writes."""
        orders: dict[Address, list[Command]] = {}
        for node in nodes:
            port = CLOSED_PORT if self.job.pool.options.node_access.tls else node.address.port
            workers = closing_blocked_workers(self.job.pool.node(node.address)) if node.is_master else []
            orders[node.address] = [*workers, ("REPLICAOF", node.address.host, port), ("INFO", "persistence")]
            self.job.record(str(node.address), _role(node), "follows itself")
            self.job.say(step, f"{node.address} follows itself, and keeps its data")
        replies = self._send(orders)
        for node in nodes:
            if node.is_master and node.address in self._lost:
                self.job.note(_accepted_writes(node.address, parse_info(replies[node.address][-1])))

    def _mark(self, nodes: Iterable[NodeView]) -> None:
        """Fence nodes and raise their priority. By that a later run knows that they were given up."""
        orders: dict[Address, list[Command]] = {}
        for node in nodes:
            if settings := usual_settings(node):
                name, priority = settings[2]
                raised = priority + OVERRIDE_PRIORITY if 0 < priority < OVERRIDE_PRIORITY else priority
                orders[node.address] = [*fencing_commands(settings[:2]), ("CONFIG", "SET", name, raised)]
        self._altered |= orders.keys()
        self._send(orders)

    def _assign(self, orders: Mapping[Address, list[Command]]) -> None:
        """Give nodes their final roles, restore their settings and save both. It is one write, so that a kill leaves no role unsaved."""
        settings = {node.address: usual_settings(node) for node in self.choice.nodes if node.address in self._altered}
        saving = [REWRITE] if self.job.rewrite_config else []
        whole = {it: [*orders[it], *restoring_commands(settings.get(it, ())), *saving] for it in orders}
        for address, replies in self._send(whole).items():
            if address in settings:
                self.job.record(f"{address} settings", "fenced or passed over", "as usual")
            error = replies[-1] if saving else None
            if isinstance(error, ReplyError) and NO_FILE in error.message:
                self.job.note(f"{address} has no configuration file: after a restart it does not know its role")
            elif isinstance(error, ReplyError):
                self.left[address] = f"{address} could not save its role ({error.message}). {UNWRITABLE_REMEDY}"
        self._altered -= orders.keys()

    def _send(self, orders: Mapping[Address, list[Command]]) -> dict[Address, list[Any]]:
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


def _accepted_writes(address: Address, info: Mapping[str, str]) -> str:
    """What a restarted master has accepted until its demotion. The count includes what it has loaded from an append-only file, and a save resets it."""
    changes = int(info.get("rdb_changes_since_last_save", 0))
    if info.get("aof_enabled") == "1" or info.get("rdb_last_bgsave_time_sec") != "-1":
        return f"{address} does not show whether it accepted writes after its restart; any that it did are lost"
    if changes:
        return warning(
            f"{address} accepted {counted(changes, 'write')} after its restart, which the new master does not have"
        )
    return f"{address} accepted no write after its restart"
