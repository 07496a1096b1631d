# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans which nodes to cordon or uncordon, and checks that they can be changed.

A cordon is a very high ``replica-priority`` that encodes the original value (``_state/markers.py``). So it needs no
state outside the node, and Sentinel respects it in its own failovers.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from .._checks.holds import require_no_hold
from .._model.address import Address
from .._model.finding import Check, refuse
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .._state.access import access_check
from .._state.commands import command_checks, is_out_of_memory
from .._state.hosts import require_known_hosts
from .._state.markers import (
    CORDON_PRIORITY,
    HIGHEST_PRIORITY,
    fenced_nodes,
    is_cordon,
    is_cordoned,
    own_priority,
    plain_priority,
    without_override,
)
from .._state.node_state import node_state

LOCK_COMMANDS = ("CLIENT SETNAME", "CLIENT ID", "CLIENT LIST")

UNSAVED_SETTING = "cluster-migration-barrier"
"""The setting used to flag a priority that was set but not saved with ``CONFIG REWRITE``.

A flag is needed because Redis cannot show its configuration file. Only Redis Cluster uses this setting otherwise.
"""
UNSAVED = 2_000_000_000
"""Added to ``UNSAVED_SETTING`` to flag the priority as unsaved."""


@dataclass(frozen=True)
class CordonRequest:
    """The options of ``redis_ha.sentinel.cordon``.

    ``cordoned`` is true to make the nodes Sentinel's last choice for promotion, and false to undo that. An empty
    ``master_name`` means every master.
    """

    hosts: tuple[str, ...]
    cordoned: bool = True
    master_name: str = ""
    rewrite_config: bool = True
    timeout_s: float = 60.0

    def wanted_priority(self, priority: int) -> int:
        """Return the ``replica-priority`` that a node should have after this request, given its current one.

        Cordoning adds a large constant, so that Sentinel promotes the node last, and uncordoning removes it. Priority 0
        stays 0: it means "never promote", and raising it would make the replica eligible.
        """
        if not self.cordoned:
            return plain_priority(priority) if is_cordon(priority) else priority
        return CORDON_PRIORITY + plain_priority(priority) if plain_priority(priority) else priority


@dataclass(frozen=True)
class NodeChange:
    """The planned or completed change of one node's ``replica-priority``.

    Attributes:
        master_name: The master that it belongs to.
        address: The node.
        before: Its ``replica-priority`` before; ``None`` if it does not report it.
        after: The same afterwards.
        problem: Why the requested priority is not in effect, or could not be confirmed; empty on success.
        is_skipped: Whether nothing is sent to it, not even ``CONFIG REWRITE``.
        not_saved: Why the priority may be missing from the configuration file, and what to do; empty if it is saved.
        is_saved_late: Whether this run saves a priority that an earlier run set without ``CONFIG REWRITE``.
    """

    master_name: str
    address: Address
    before: int | None
    after: int | None
    problem: str = ""
    is_skipped: bool = False
    not_saved: str = ""
    is_saved_late: bool = False

    @property
    def changed(self) -> bool:
        return self.before != self.after or self.is_saved_late

    def saving(self, barrier: int | None, request: CordonRequest) -> NodeChange:
        """Return a copy of this change that also plans ``CONFIG REWRITE``, if an earlier run left the priority unsaved.

        ``barrier`` is the node's ``cluster-migration-barrier``, or ``None`` if it has none. That setting is unused
        outside Redis Cluster, so runs add a large number to it to flag an unsaved priority.
        """
        return replace(self, is_saved_late=request.rewrite_config and not self.is_skipped and (barrier or 0) >= UNSAVED)

    def settings(self, barrier: int | None, request: CordonRequest) -> list[tuple[str, int | None]]:
        """Return the ``CONFIG SET`` name and value pairs that apply the new ``replica-priority``.

        A priority that is not saved to redis.conf is flagged for later runs in ``cluster-migration-barrier``, which is
        unused outside Redis Cluster. ``barrier`` is that setting's current value, or ``None`` if the node lacks it. The
        flag is set before the priority and cleared after it, so that a killed run leaves no unsaved priority unflagged.
        """
        priority = ("replica-priority", self.after)
        if barrier is None:
            return [priority]
        if barrier < UNSAVED:
            return [priority] if request.rewrite_config else [(UNSAVED_SETTING, barrier + UNSAVED), priority]
        # Lifting a cordon that was never saved makes the file right again.
        is_unsaved = request.cordoned and not request.rewrite_config
        return [priority] if is_unsaved else [priority, (UNSAVED_SETTING, barrier - UNSAVED)]

    def skipped(self, why: str) -> NodeChange:
        """Return a copy of this change that leaves the node untouched.

        ``why`` is recorded as its problem, unless the node needed no change anyway.
        """
        is_done = self.before is not None and not self.changed
        return replace(self, after=self.before, problem="" if is_done else why, is_skipped=True, is_saved_late=False)


@dataclass(frozen=True)
class CordonPlan:
    """The priority change for each node on the requested hosts, and the requested hosts that have no server."""

    changes: tuple[NodeChange, ...]
    unknown_hosts: tuple[str, ...]


def nodes_on(snapshot: Snapshot, request: CordonRequest) -> list[NodeView]:
    """Return this master's nodes on the requested hosts, including the master itself, which may become a replica."""
    return [node for node in own_nodes(snapshot) if snapshot.on_host(node.address, request.hosts)]


def plan_cordon(snapshots: Mapping[str, Snapshot], request: CordonRequest) -> CordonPlan:
    """Plan the ``replica-priority`` change of each node on the requested hosts.

    A node that is down, or whose master is in a switchover, does not keep the other nodes from being changed.

    Raises:
        RefusedError: No server is on the hosts, ``recover`` has blocked a node from resyncing, or a node refuses the
            login or a command.
    """
    unknown = require_known_hosts(snapshots.values(), request.hosts, "hosts")
    concerned = {name: nodes for name, snapshot in sorted(snapshots.items()) if (nodes := nodes_on(snapshot, request))}
    failed = [check for name, nodes in concerned.items() for check in _access_checks(snapshots[name], nodes, request)]
    if failed:
        raise refuse(failed)
    for name, nodes in concerned.items():
        # Releasing a node that recover holds restores its earlier priority, which would undo this change.
        require_no_hold(snapshots[name], nodes)
    changes = (_change(snapshots[name], node, request) for name, nodes in concerned.items() for node in nodes)
    return CordonPlan(tuple(changes), unknown)


def _access_checks(snapshot: Snapshot, nodes: list[NodeView], request: CordonRequest) -> Iterator[Check]:
    commands = ("CONFIG GET", "CONFIG SET", *(["CONFIG REWRITE"] if request.rewrite_config else []))
    needs: list[tuple[NodeView, tuple[str, ...], str]] = [(node, commands, "a node on these hosts") for node in nodes]
    if (master := snapshot.node(snapshot.master_address)) is not None:
        needs.append((master, LOCK_COMMANDS, "the master"))
    for node, needed, part in needs:
        if not node.reachable and node.error_code != "unreachable":
            yield access_check(node)
        # A node that is out of memory refuses the transaction in which the commands are tried, but not the commands.
        elif not is_out_of_memory(node.refused.values()):
            yield from command_checks(node, needed, part)


def _change(snapshot: Snapshot, node: NodeView, request: CordonRequest) -> NodeChange:
    if "replica-priority" not in node.config:
        why = f"it {node_state(snapshot, node.address).cause}"
        return NodeChange(snapshot.master_name, node.address, None, None).skipped(why)
    change = change_from(snapshot.master_name, node.address, int(node.config["replica-priority"]), request)
    why = _move_in_progress(snapshot)
    return change.skipped(why) if why and not change.is_skipped else change


def change_from(master_name: str, address: Address, priority: int, request: CordonRequest) -> NodeChange:
    """Return the planned ``replica-priority`` change for one node, whose current value is ``priority``."""
    wanted = request.wanted_priority(priority)
    change = NodeChange(master_name, address, priority, wanted)
    if wanted > HIGHEST_PRIORITY:
        most = HIGHEST_PRIORITY - CORDON_PRIORITY
        return change.skipped(
            f"its replica-priority is {plain_priority(priority)}, too high to cordon: lower it to at most {most}"
        )
    # A priority that an interrupted move has raised must not get into the file.
    return replace(change, is_skipped=wanted == 0 or wanted != without_override(wanted))


def _move_in_progress(snapshot: Snapshot) -> str:
    """Return a message if a switchover or failover is under way, so priorities must not change; otherwise empty."""
    name = snapshot.master_name
    in_progress = any(view.master.failover_in_progress for view in snapshot.sentinels if view.master)
    if in_progress or snapshot.master_address is None:
        return f"a failover of {name} is in progress, or the Sentinels do not agree on its master"
    master = snapshot.node(snapshot.master_address)
    if fenced_nodes(snapshot) or (master is not None and master.reachable and not master.is_master):
        return (
            f"the master that Sentinel reports for {name} is a replica, or a node has its writes blocked: a switchover"
            " may be in progress, or may have been interrupted (if so, run the failover module to finish it)"
        )
    return ""


def plan_notes(snapshot: Snapshot, changes: list[NodeChange], request: CordonRequest) -> list[str]:
    """Return notes for the user on what cordoning, which makes Sentinel promote a node last, does not achieve.

    For example, a cordoned master stays the master, and Sentinel still promotes a cordoned replica if it has no other.
    """
    if not request.cordoned:
        return []
    name, master = snapshot.master_name, snapshot.master_address
    notes = [
        f"{change.address} keeps its replica-priority 0: Sentinel never promotes it"
        for change in changes
        if change.after == 0
    ]
    cordoned = {change.address for change in changes if is_cordon(change.after)}
    if any(snapshot.same(address, master) for address in cordoned):
        notes.append(
            f"{master} stays the master of {name}; its cordon applies once it is a replica. Use drain to move it"
        )
    replicas = [
        node for node in own_nodes(snapshot) if not snapshot.same(node.address, master) and own_priority(node) != 0
    ]
    last = [
        replica.address for replica in replicas if replica.address in cordoned or is_cordoned(snapshot, replica.address)
    ]
    if last and all(replica.address in last or not replica.reachable for replica in replicas):
        notes.append(
            f"{name} has no reachable, uncordoned replica to promote (cordoned: {joined(last)}): a switchover to a"
            " cordoned replica is refused, but Sentinel can still promote one if the master dies"
        )
    return notes
