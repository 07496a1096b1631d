# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hosts that go down together next: whether they may, which masters must leave, and what to wait for.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..._common.host_match import host_part
from ..._common.results import Result
from ..._records.health import Health, MasterView
from ..._records.move import Move, intent
from ..._records.parser import Names
from .blocked_replicas import read_blockers
from .groups import MasterGroup, Node, cordoned_hosts, read_groups, with_stopped_sentinels
from .order import expected, shared_machine_obstacles, targets
from .reachable_files import Edits, with_mounts
from .servers import Outcome, before, servers_on
from .state_file import Record
from .takedown import takedown_refusal


@dataclass(frozen=True)
class Batch:
    """The hosts that are taken down together, as ``__rolling_batch`` in the role's vars/main.yml describes them.

    Attributes:
        addresses: Inventory host -> its addresses.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host.
        run_began_s: When the whole run began, which identifies it.
        servers: The addresses of the servers on the hosts.
        sound: The masters in which the pre-check of the run has found nothing that a drain would repair.
        unjudged: The hosts whose restarts the plan could not judge yet.
    """

    hosts: tuple[str, ...]
    addresses: Mapping[str, tuple[str, ...]]
    shared: Mapping[str, tuple[str, ...]]
    min_replicas: int
    min_sentinels: int
    waivers: Names
    state_path: str
    run_began_s: str
    began_at: str
    not_after: str
    servers: tuple[str, ...]
    edits: Edits
    sound: tuple[str, ...]
    unjudged: tuple[str, ...]

    @property
    def attempt_id(self) -> str:
        return f"{self.run_began_s} {','.join(self.hosts)}"

    def groups(self, masters: Mapping[str, MasterView], record: Record) -> list[MasterGroup]:
        """Return the ``masters`` of topology_info with the inventory host of each server."""
        groups = read_groups(masters, self.addresses, record.hosts, self.shared, record.maintenance, self.waivers)
        return with_mounts(groups, self.edits.mounts)


@dataclass(frozen=True)
class Takedown:
    """The plan for one batch.

    Attributes:
        refusal: Why it is not safe to take the hosts down; empty if it is.
        leave: The addresses of the nodes on these hosts. ``avoid`` also has those of the nodes that may be on them.
        obstacles: Why that leaves a master nowhere to go.
        moves: The switchovers to make. ``targets`` has the replica to promote, for each master that has a preferred one.
        touched: The masters with a node on these hosts. One that has only Sentinels there needs no check.
        nodes: The nodes on these hosts, by master.
        expected: The option of wait_for_servers.
        servers: The servers of the state file, with those of these hosts as they run before their maintenance.
        is_down: Whether an earlier run has drained these hosts and stopped their servers.
        has_cordon: Whether a node on these hosts is cordoned already.
    """

    refusal: str = ""
    leave: tuple[str, ...] = ()
    avoid: tuple[str, ...] = ()
    obstacles: tuple[str, ...] = ()
    moves: tuple[Move, ...] = ()
    targets: Mapping[str, str] = field(default_factory=dict)
    touched: tuple[str, ...] = ()
    nodes: Mapping[str, tuple[Node, ...]] = field(default_factory=dict)
    expected: Result = field(default_factory=dict)
    servers: tuple[Outcome, ...] = ()
    is_down: bool = False
    has_cordon: bool = False


def plan_takedown(
    batch: Batch, record: Record, masters: Mapping[str, MasterView], prechecks: Sequence[Health] = ()
) -> Takedown:
    """Plan the maintenance of a batch. ``prechecks`` has the checks of the masters that must leave."""
    hosts, groups = batch.hosts, batch.groups(masters, record)
    leaving = [group for group in groups if group.master_on(hosts)]
    unfit = {blocker.address for blocker in read_blockers(prechecks, batch.waivers)}
    chosen = targets(groups, hosts, (*record.done, *record.skipped), unfit)
    moves = (
        intent(
            group.name, group.master, batch.began_at, chosen.get(group.name, ""), masters[group.name].server_versions
        )
        for group in leaving
    )
    obstacle = takedown_refusal(with_stopped_sentinels(groups, record.in_hand), hosts, batch.min_replicas)
    return Takedown(
        refusal=obstacle or next((health.reason for health in prechecks if "checks" not in health.raw), ""),
        leave=tuple(sorted({host_part(node.address) for group in groups for node in group.on(hosts)})),
        avoid=tuple(sorted({host_part(node.address) for group in groups for node in group.possibly_on(hosts)})),
        obstacles=tuple(shared_machine_obstacles(groups, hosts)),
        moves=tuple(move.with_run_id(batch.attempt_id) for move in moves),
        targets=chosen,
        touched=tuple(group.name for group in groups if group.possibly_on(hosts)),
        nodes={group.name: tuple(group.on(hosts)) for group in groups if group.on(hosts)},
        expected=expected(groups, hosts, batch.min_sentinels),
        servers=before(record.servers, servers_on(groups, hosts), record.in_hand),
        is_down=record.is_drained and not leaving and any(group.is_down_on(hosts) for group in groups),
        has_cordon=bool(cordoned_hosts(groups, hosts)),
    )
