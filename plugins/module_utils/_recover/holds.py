# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sets and releases holds.

A held node has an invalid ``masteruser``, so no full sync can overwrite its data: see ``_model/hold.py``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress

from .._client.job import Job
from .._client.lock import take_lock
from .._model.address import CLOSED_PORT, Address
from .._model.errors import ReplyError, ServerError, failure
from .._model.hold import PLACEHOLDER_AUTH, hold_of, is_held
from .._model.notes import warning
from .._model.replies import parse_role
from .._model.snapshot import NodeView
from .._state.markers import own_priority
from .._state.node_state import is_loading
from .evidence import Evidence
from .settings import (
    REWRITE,
    RedisCommand,
    hold_commands,
    postpone_sync_commands,
    release_commands,
)


def accepts_config_set(node: NodeView) -> bool:
    """Return whether a node accepts ``CONFIG SET`` now. Before Redis 7.0 a loading node does not."""
    return not is_loading(node) or node.compatible_version >= (7, 0, 0)


def lock(job: Job, nodes: Iterable[NodeView]) -> None:
    """Lock these nodes against other runs of this collection, skipping nodes that are loading their data.

    A switchover locks only the master. During a recovery, another run might regard any node as the master.

    Raises:
        RefusedError: Another run has a lock.
    """
    addresses = [node.address for node in nodes if not is_loading(node)]
    for address in addresses:
        # If one node cannot be locked, still protect the others. A recovery will fail at its next command to that node.
        with suppress(ServerError):
            if other := take_lock(job.pool.lock(address)):
                text = (
                    f"another run holds the lock on {address}: it comes from {other.address} and is {other.age_s} s old"
                )
                raise failure("another_run", text, connection=other.id, node=address)


class Holds:
    """Blocks and unblocks the resyncs of nodes during one run, so that no master overwrites their data.

    A blocked node is called held: it has an invalid ``masteruser``, and so cannot log in to a master.

    Attributes:
        held: The nodes that were held when they were last seen.
        made: The nodes that this run has put a hold on.
        failed: The nodes that could not be held, each with the reason.
    """

    def __init__(self, job: Job) -> None:
        self._job = job
        self.held: set[Address] = set()
        self.made: set[Address] = set()
        self.failed: dict[Address, str] = {}
        self._applied: set[tuple[str, bool]] = set()

    def track_held_nodes(self, nodes: Iterable[NodeView]) -> None:
        """Record in ``self.held`` which of these nodes are blocked from resyncing.

        This uses the settings that were already read, and sends no command.
        """
        for node in nodes:
            (self.held.add if is_held(node) else self.held.discard)(node.address)

    def hold(
        self, evidence: Evidence, nodes: Sequence[NodeView], is_promotable: bool = False, is_saved: bool = True
    ) -> bool:
        """Keep these nodes from syncing with any master. Return whether any command was sent.

        Each node also gets ``replica-priority 0`` unless ``is_promotable``. With ``is_saved``, the changed settings are
        written to the configuration file.

        If a node rejects ``CONFIG SET`` because it is loading, its master is made to postpone full syncs instead. A
        node that is already blocked gets the commands once more, because a killed run may have sent only some of them.
        """
        sources = {master.address: master for master in self.masters_to_hold_instead(evidence, nodes)}
        wanted = {**{node.address: node for node in nodes}, **sources}
        due = {address: node for address, node in wanted.items() if self._needs_hold_commands(node, address in sources)}
        for address, answer in self._job.pool.gather(
            due, lambda node: self._hold_node(due[node], node in sources, is_promotable, is_saved)
        ).items():
            self.failed.pop(address, None)
            if isinstance(answer, ServerError):
                self.failed[address] = answer.message
                self._job.note(warning(f"{address} may be unprotected from a resync: {answer.message}"))
            elif address in sources:
                self._job.say(
                    "hold", f"{address} postpones full resyncs, to protect a replica that is loading its data"
                )
                if due[address].compatible_version < (6, 2, 0) and due[address].config.get("save"):
                    text = (
                        f"before Redis 6.2 the next save of {address} can start a resync that overwrites the replicas"
                        " that are loading now"
                    )
                    self._job.note(warning(f'{text}: stop that master, or send it CONFIG SET save ""'))
            elif not is_held(due[address]):
                self._job.say(
                    "hold", f"{address} is held: its replication is blocked, so that no resync overwrites its data"
                )
        return bool(due)

    @staticmethod
    def masters_to_hold_instead(evidence: Evidence, nodes: Iterable[NodeView]) -> list[NodeView]:
        """Return the masters of those ``nodes`` that reject ``CONFIG SET`` because they are loading.

        Such a replica cannot be told to stop syncing, so its master has to postpone full syncs to protect its data.
        """
        return [master for node in nodes if not accepts_config_set(node) and (master := evidence.master_of(node))]

    def _needs_hold_commands(self, node: NodeView, postpone_full_syncs: bool) -> bool:
        is_settled = is_held(node) and (hold_of(node) is None or (node.run_id, postpone_full_syncs) in self._applied)
        return accepts_config_set(node) and not is_settled

    def _hold_node(self, node: NodeView, postpone_full_syncs: bool, is_promotable: bool, is_saved: bool) -> None:
        address, client = node.address, self._job.pool.node(node.address)
        if "masteruser" not in node.config or node.master_auth_set is None:
            raise ReplyError(str(address), "ERR", "CONFIG GET gave no usable reply")
        commands = [*hold_commands(node, is_promotable), *(postpone_sync_commands(node) if postpone_full_syncs else [])]
        role = parse_role(client.query_many([*commands, ("ROLE",)])[-1])
        self.held.add(address)
        if not is_held(node):
            self.made.add(address)
            self._job.record(f"{address} hold", "none", "held")
        if role.master is not None and role.link in ("handshake", "sync"):
            # The replica may have authenticated already. Only pointing it at another master aborts that sync.
            away, back = ("REPLICAOF", address.host, CLOSED_PORT), ("REPLICAOF", role.master.host, role.master.port)
            client.query_many([away, back])
        is_barred_now = is_held(node) and own_priority(node) and not is_promotable
        if is_barred_now:
            self._job.record(f"{address} replica-priority", own_priority(node), 0)
        if not is_promotable:
            self._applied |= {(node.run_id, postpone_full_syncs), (node.run_id, False)}
        if is_saved and (is_barred_now or address in self.made):
            self.save(address, "that its replication is blocked")

    def release_commands(self, node: NodeView) -> list[RedisCommand]:
        """Return the commands that let a node resync again after ``recover`` blocked that; empty if not blocked.

        Call :meth:`record_release` after sending them.

        Raises:
            ServerError: The node cannot be asked.
        """
        if hold_of(node) is None:
            return []
        return release_commands(
            node, PLACEHOLDER_AUTH in self._job.pool.node(node.address).query("CONFIG", "GET", "masterauth")
        )

    def record_release(self, address: Address) -> None:
        if address in self.held:
            self.held.discard(address)
            self.made.discard(address)
            self._job.record(f"{address} hold", "held", "none")
            self._job.say("release", f"{address} is no longer held, and may replicate again")
            if not self._job.rewrite_config:
                self._job.note(
                    f"Sentinel may have made {address} save the invalid masteruser that blocked its replication: check"
                    " masteruser in that node's configuration file"
                )

    def release(self, node: NodeView) -> None:
        """Let a node resync again after ``recover`` blocked that, and save the node's configuration.

        Do nothing if the node is not blocked.

        Raises:
            ServerError: The node cannot be asked.
        """
        if commands := self.release_commands(node):
            self._job.pool.node(node.address).query_many(commands)
            self.record_release(node.address)
            self.save(node.address, "that replication is allowed again")

    def save(self, address: Address, what: str) -> None:
        """Run ``CONFIG REWRITE`` on a node, or add a note to the result if that fails or ``rewrite_config`` is off.

        The note says that a restart may make the node forget ``what``, a phrase such as "its role".
        """
        why = "CONFIG REWRITE is left out" if self._job.rewrite_config else "rewrite_config is false"
        try:
            if self._job.may_save(address):
                self._job.pool.node(address).query(*REWRITE)
                return
        except ServerError as error:
            why = error.message
        self._job.note(f"{address} may forget {what} if it restarts: {why}")
