# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Decides which entries of the Sentinels' tables are to be forgotten, and refuses where a reset would do harm.

``SENTINEL RESET`` drops all replicas and all other Sentinels of a master. Only those come back that the master lists,
or that send hellos.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import NamedTuple

from .._checks.holds import require_no_hold
from .._checks.membership import announce_remedy
from .._model.address import Address
from .._model.errors import failure
from .._model.finding import refuse
from .._model.identity import duplicate_addresses, is_name
from .._model.replies import PeerEntry, ReplicaEntry
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined, with_verb
from .._state.access import access_check
from .stable_master import require_stable_master, shown_replicas

FRESH_HELLO_MS = 4500
"""A Sentinel that runs sends a hello every two seconds (``sentinel_publish_period``).

This allows for one that is lost.
"""


@dataclass(frozen=True)
class Selection:
    """The servers that the operator wants to remove, or wants the Sentinels to forget.

    Attributes:
        servers: Addresses, as given and as resolved.
        hosts: Hosts; each stands for all its servers.
        dead_for_s: Also select every server that has been down for this long.
    """

    servers: frozenset[Address] = frozenset()
    hosts: tuple[str, ...] = ()
    dead_for_s: float | None = None

    def names(self, snapshot: Snapshot, address: Address) -> bool:
        return bool(self.servers & snapshot.aliases(address)) or snapshot.on_host(address, self.hosts)

    def is_silent(self, ages_ms: Iterable[int]) -> bool:
        """Return whether a server has been down for ``dead_for_s``, given each Sentinel's time since last contact."""
        return self.dead_for_s is not None and min(ages_ms) >= 1000 * self.dead_for_s


class StaleEntry(NamedTuple):
    """A server that a Sentinel still lists and should forget. ``kind`` is ``replica`` or ``sentinel``."""

    kind: str
    address: Address


@dataclass(frozen=True)
class ResetPlan:
    """The plan for ``SENTINEL RESET`` of one master: which servers the Sentinels must forget, and which rediscover.

    Attributes:
        snapshot: The state on which the plan is based.
        master: The master, as the Sentinels report it.
        stale: For each Sentinel to reset, its stale entries.
        living_replicas: The replicas that stay.
        leaving: The replicas that still run, and are detached first.
    """

    snapshot: Snapshot
    master: Address
    stale: dict[Address, tuple[StaleEntry, ...]]
    living_replicas: tuple[Address, ...]
    leaving: tuple[Address, ...] = ()

    @property
    def sentinels(self) -> list[Address]:
        return [view.address for view in self.snapshot.monitoring_sentinels]

    @property
    def entries(self) -> list[StaleEntry]:
        return sorted({entry for entries in self.stale.values() for entry in entries})

    def lacks(self, view: SentinelView) -> str:
        """Name what the Sentinel ``view`` has yet to rediscover after ``SENTINEL RESET``, such as "the replica X".

        Return an empty string if nothing is missing.
        """
        # A reset clears the run id. The next INFO of the master brings it back, together with the replicas.
        if view.master is None or not view.master.run_id:
            return "an INFO reply from the master"
        usable = {self.snapshot.identity(row.address) for row in view.replicas if row.run_id and not row.down}
        if missing := [replica for replica in self.living_replicas if self.snapshot.identity(replica) not in usable]:
            return f"the {'replica' if len(missing) == 1 else 'replicas'} {joined(missing)}"
        peers, wanted = sum(not row.down for row in view.peers), len(self.sentinels) - 1
        return f"{wanted - peers} of the other Sentinels" if peers < wanted else ""


def plan_reset(snapshot: Snapshot, selection: Selection, leaving: Iterable[Address] | None = None) -> ResetPlan | None:
    """Plan which Sentinels need ``SENTINEL RESET`` to forget the selected servers; ``None`` if there is nothing to do.

    Args:
        snapshot: The state of all Sentinels and nodes.
        selection: What to forget.
        leaving: The running replicas that the caller will detach. With ``None``, selecting a server that is in use is
            an error. With a list, even an empty one, other running servers are just left alone.

    Raises:
        RefusedError: A selected server is in use, or a reset would do harm now.
    """
    detached = tuple(leaving or ())
    gone = {snapshot.identity(address) for address in detached}
    require_no_hold(snapshot, (node for node in snapshot.nodes if selection.names(snapshot, node.address)))
    if leaving is None:
        _refuse_servers_in_use(snapshot, selection)
    stale = {view.address: _stale_entries(snapshot, view, selection, gone) for view in snapshot.monitoring_sentinels}
    stale = {sentinel: entries for sentinel, entries in stale.items() if entries}
    if not stale and not detached:
        return None
    # A held node does not replicate, so its master does not list it, and Sentinel would never rediscover it.
    require_no_hold(snapshot, snapshot.nodes)
    master = require_stable_master(snapshot)
    rows = {snapshot.identity(row.address): row.address for view in snapshot.sentinels for row in view.replicas}
    living = [address for key, address in rows.items() if key not in gone and not snapshot.same(address, master)]
    plan = ResetPlan(
        snapshot, master, stale, tuple(address for address in living if is_attached(snapshot, address)), detached
    )
    _refuse_to_forget_more(plan)
    _refuse_loss_of_quorum(plan)
    return plan


def is_attached(snapshot: Snapshot, address: Address) -> bool:
    """Return whether the master's INFO lists this replica, so that a Sentinel would rediscover it after a reset."""
    master = snapshot.master_address
    if any(snapshot.same(address, shown) for shown in shown_replicas(snapshot)):
        return True
    # The master may show it by a name that cannot be resolved here.
    node = snapshot.node(address)
    if node is None or node.replication is None or node.replication.master is None or not node.replication.link_up:
        return False
    return snapshot.same(node.replication.master, master) and any(map(is_name, shown_replicas(snapshot)))


def _view_of(snapshot: Snapshot, row: PeerEntry) -> SentinelView | None:
    """Return the snapshot's view of the Sentinel in a ``SENTINEL SENTINELS`` row, or ``None`` if it has none."""
    by_run_id = (view for view in snapshot.sentinels if view.run_id and view.run_id == row.run_id)
    by_address = (view for view in snapshot.sentinels if snapshot.same(view.address, row.address))
    return next(by_run_id, None) or next(by_address, None)


def _peer_rows(snapshot: Snapshot, address: Address) -> list[PeerEntry]:
    return [row for view in snapshot.sentinels for row in view.peers if snapshot.same(row.address, address)]


def _still_runs(snapshot: Snapshot, row: PeerEntry) -> bool:
    """Return whether the Sentinel in ``row`` still monitors the master.

    If the module cannot reach it, a recent hello message received by another Sentinel is enough.
    """
    view = _view_of(snapshot, row)
    if view is not None and view.reachable:
        return view.master is not None
    return any(not peer.down and peer.last_hello_ms < FRESH_HELLO_MS for peer in _peer_rows(snapshot, row.address))


def _second_addresses(snapshot: Snapshot) -> set[Address]:
    """Return the redundant addresses of servers that Sentinel lists twice. The one that the master uses is kept."""
    current = {snapshot.master_address, *shown_replicas(snapshot)}
    found: set[Address] = set()
    for duplicate in duplicate_addresses(snapshot):
        kept = next((address for address in duplicate.addresses if address in current), duplicate.addresses[0])
        found.update(address for address in duplicate.addresses if address != kept)
    return found


def without_second_addresses(snapshots: Iterable[Snapshot], selection: Selection) -> Selection:
    """Return ``selection`` without the servers that the operator named by a stale duplicate address.

    Sentinel may list one healthy server at two addresses, and the redundant address is always forgotten. If it stayed
    selected after that, it would resolve to the healthy server and select that server for removal.
    """
    named = {
        alias
        for snapshot in snapshots
        for address in _second_addresses(snapshot) & selection.servers
        for alias in snapshot.aliases(address)
    }
    return replace(selection, servers=selection.servers - named)


def _stale_entries(
    snapshot: Snapshot, view: SentinelView, selection: Selection, gone: set[Address]
) -> tuple[StaleEntry, ...]:
    second = _second_addresses(snapshot)
    replicas = [
        row.address
        for row in view.replicas
        if row.address in second or snapshot.identity(row.address) in gone or _is_dead(snapshot, row, selection)
    ]
    # Sentinel knows a replica with ``replica-announced no``, and does not list it.
    replicas += [address for address in sorted(gone) if not snapshot.rows(address) and _is_hidden(snapshot, address)]
    peers = [row.address for row in view.peers if _is_dead_peer(snapshot, row, selection)]
    return (
        *(StaleEntry("replica", address) for address in replicas),
        *(StaleEntry("sentinel", address) for address in peers),
    )


def _is_hidden(snapshot: Snapshot, address: Address) -> bool:
    node = snapshot.node(address)
    return node is not None and node.info.get("replica_announced") == "0"


def _is_dead(snapshot: Snapshot, row: ReplicaEntry, selection: Selection) -> bool:
    ages_ms = (listed.last_ok_ping_ms for _view, listed in snapshot.rows(row.address))
    is_selected = selection.names(snapshot, row.address) or selection.is_silent(ages_ms)
    return is_selected and not is_attached(snapshot, row.address)


def _is_dead_peer(snapshot: Snapshot, row: PeerEntry, selection: Selection) -> bool:
    # Before Redis 7.0, port 0 marks the old run id of a Sentinel that came back with a new one.
    if row.address.port == 0:
        return True
    ages_ms = (peer.last_hello_ms for peer in _peer_rows(snapshot, row.address))
    is_selected = selection.names(snapshot, row.address) or selection.is_silent(ages_ms)
    return is_selected and not _still_runs(snapshot, row)


def too_recent(snapshot: Snapshot, selection: Selection) -> dict[Address, int]:
    """Map each server that has been down for less than the option ``dead_for`` requires to its downtime in ms.

    The downtime is the shortest that any Sentinel reports.
    """
    if selection.dead_for_s is None:
        return {}
    silent_ms = {}
    for view in snapshot.monitoring_sentinels:
        for row in view.replicas:
            if row.down and not is_attached(snapshot, row.address) and not _is_dead(snapshot, row, selection):
                silent_ms[row.address] = min(listed.last_ok_ping_ms for _view, listed in snapshot.rows(row.address))
        for peer in view.peers:
            if not _still_runs(snapshot, peer) and not _is_dead_peer(snapshot, peer, selection):
                silent_ms[peer.address] = min(listed.last_hello_ms for listed in _peer_rows(snapshot, peer.address))
    return silent_ms


def _refuse_servers_in_use(snapshot: Snapshot, selection: Selection) -> None:
    name, master = snapshot.master_name, snapshot.master_address
    # An operator who names a stale duplicate address wants to drop that address, not the server.
    spared = {snapshot.identity(second_address) for second_address in _second_addresses(snapshot) & selection.servers}
    peers = {row.address for view in snapshot.sentinels for row in view.peers if _still_runs(snapshot, row)}
    sentinels = peers or {view.address for view in snapshot.monitoring_sentinels}
    replicas = [node.address for node in snapshot.nodes if is_attached(snapshot, node.address)]
    in_use = [
        *([(master, f"is the master of {name}", "Move the master first.")] if master else []),
        *((replica, f"is a replica of {name}", _replica_remedy(snapshot, replica, selection)) for replica in replicas),
        *((sentinel, f"is a Sentinel that still monitors {name}", "Stop it first.") for sentinel in sorted(sentinels)),
    ]
    for address, what, remedy in in_use:
        if selection.names(snapshot, address) and snapshot.identity(address) not in spared:
            raise failure(
                "server_in_use", f"{address} {what}, so the Sentinels would list it again after a reset", remedy=remedy
            )


def _replica_remedy(snapshot: Snapshot, replica: Address, selection: Selection) -> str:
    """Return advice for an operator who asked to forget a replica that is still connected to the master.

    The operator may want to remove the server, or only to drop one of its addresses.
    """
    listed = {row.address for _view, row in snapshot.rows(replica)}
    others = sorted(listed - selection.servers)
    if not others or not selection.servers & snapshot.aliases(replica):
        return (
            "First stop every node and Sentinel that you want forgotten. To keep this node running, detach it with the"
            f" module redis_ha.sentinel.replica: address={replica} state=absent."
        )
    if len(listed) > 1:
        return f"It still announces the address to forget. {announce_remedy(snapshot, others[0])} Then run this again."
    return (
        f"The Sentinels list it only as {others[0]}, so there is no second address to forget. If you want to retire the"
        " server itself, use the module replica (state=absent)."
    )


def _refuse_to_forget_more(plan: ResetPlan) -> None:
    snapshot = plan.snapshot
    stale = {entry.address for entry in plan.entries}
    replicas = {row.address for view in snapshot.sentinels for row in view.replicas} - stale
    peers = [row for view in snapshot.sentinels for row in view.peers if row.address not in stale]
    away = {replica for replica in replicas if not is_attached(snapshot, replica)}
    away |= {row.address for row in peers if not _still_runs(snapshot, row)}
    if away:
        raise failure(
            "server_away",
            f"{with_verb(sorted(away), 'is', 'are')} down or not directly connected to the master of"
            f" {snapshot.master_name}, and would be forgotten too by SENTINEL RESET",
        )
    for row in peers:
        view = _view_of(snapshot, row)
        if view is not None and not view.reachable:
            raise refuse([access_check(view)])


def _refuse_loss_of_quorum(plan: ResetPlan) -> None:
    """Fail if forgetting Sentinels would leave fewer than the quorum.

    The majority needs no check, because all remaining Sentinels are reachable.
    """
    quorum = max(view.master.quorum for view in plan.snapshot.sentinels if view.master)
    if len(plan.sentinels) < quorum and any(entry.kind == "sentinel" for entry in plan.entries):
        raise failure(
            "too_few_sentinels",
            f"{plan.snapshot.master_name} has a quorum of {quorum}, and only {len(plan.sentinels)} of its Sentinels"
            " would be left",
        )
