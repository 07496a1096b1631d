# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the steps of a batch share: its progress, the state file, and the modules that ask the servers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Callable

from ..._common.results import Result
from ..._records.health import Health, Topology
from ..._records.move import Move
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..file_answers import Hosts
from .batch import Batch, Takedown
from .groups import MasterGroup, Node
from .held import Held
from .restart import Restart
from .servers import run_ids
from .state_file import Record, read_record
from .why import Why


class StopError(Exception):
    """The rolling maintenance must stop at the current hosts. The message says why."""


@dataclass
class Progress:
    """All that passes from one task of a batch to the next. Each task is a new process, so it passes as JSON.

    Attributes:
        state: The content of the state file, with what the steps have added since it was written.
        plan: What the step ``check`` has decided.
        stage: Where the first failure happened, as a key of ``STAGES``. ``failure`` is its message.
        copied: The nodes whose redis.conf is still to be restored.
        without_aof: The nodes on the hosts whose files say ``appendonly yes``, and that run without it.
        save_lines: Address of a node on the hosts -> the line that must replace its ``save`` lines before it restarts.
        watcher: What finds the watcher of the nodes again.
        doubts: The nodes that may have lost writes at their restart, by the key under which the visit records them.
        held: The nodes that the watcher has held, because they have taken writes as second masters.
        down_since_s: When the maintenance began, in Unix time; 0 before that, and once the servers are back.
        late_s: How long the first part of the wait has lasted in vain. ``silent`` has the servers that did not answer.
        old_ids: What to do about Sentinels that have come back with new ids.
        is_cordoned: Whether the hosts have a cordon of this maintenance.
        lent: The files that have a role of ours in them, as ``HOST:FILE``.
        is_resumed: Whether an earlier run has begun these hosts.
        run_ids: The run id with which each server was first seen in this turn, by its address.
        masters: The nodes that are the masters after the drain, each with the run id that it first had as a master.
    """

    batch: Batch
    state: object
    plan: Takedown = field(default_factory=Takedown)
    stage: str = ""
    failure: str = ""
    copied: tuple[Node, ...] = ()
    without_aof: tuple[str, ...] = ()
    save_lines: Mapping[str, str] = field(default_factory=dict)
    watcher: Result = field(default_factory=dict)
    doubts: Result = field(default_factory=dict)
    held: tuple[Held, ...] = ()
    down_since_s: float = 0.0
    late_s: float = 0.0
    silent: tuple[str, ...] = ()
    old_ids: str = ""
    is_cordoned: bool = False
    lent: tuple[str, ...] = ()
    is_resumed: bool = False
    run_ids: Mapping[str, str] = field(default_factory=dict)
    masters: Mapping[str, str] = field(default_factory=dict)


@dataclass
class Turn:
    """The maintenance of one batch, as each of its steps sees it.

    Attributes:
        options: The options of the role.
        move_options: The options passed to every switchover.
        run_module: Runs a module of this collection with these arguments, and returns its result even if it fails.
        store: Writes the state file. Returns why that has failed, or an empty text.
        show: Prints lines.
        now: The time in UTC.
        files: Reaches the servers' files.
        restarts: What the restart of the services has told, by host.
        images: The image of each server in a container on the hosts, after their maintenance.
        whys: What each host has last shown about its servers that are not back.
        shown_moves: The switchovers whose results a drain has printed so far.
        seen: The last topology that this task has asked for, unless a drain has outdated it.
    """

    progress: Progress
    options: Result
    move_options: Result
    run_module: Callable[[str, Mapping[str, Any]], Result]
    store: Callable[[Result], str]
    show: Callable[[list[str]], None]
    now: Callable[[], str]
    files: Hosts
    restarts: Mapping[str, Restart] = field(default_factory=dict)
    images: Mapping[str, str] = field(default_factory=dict)
    whys: Sequence[Why] = ()
    shown_moves: list[Move] = field(default_factory=list)
    seen: Topology | None = None

    @property
    def batch(self) -> Batch:
        return self.progress.batch

    @property
    def plan(self) -> Takedown:
        return self.progress.plan

    @property
    def record(self) -> Record:
        return read_record(self.progress.state)

    @record.setter
    def record(self, record: Record) -> None:
        self.progress.state = record.as_result()

    def has_cleanup(self) -> bool:
        """Return whether the hosts have a cordon of this maintenance, or may have a role in a read-only file.

        The plan of a resumed run cannot see the file of a node that is down.
        """
        is_lent = not set(self.batch.edits.lent).isdisjoint(self.batch.hosts)
        return self.owns_cordon() or is_lent or self.progress.is_resumed

    def note_failure(self, stage: str, failure: str) -> None:
        """Keep the first ``failure`` that is not empty. The next step stops for it, unless it is in ``ALWAYS``."""
        if failure and not self.progress.failure:
            self.progress.stage, self.progress.failure = stage, failure

    def stop_if(self, stage: str, failure: str) -> None:
        self.note_failure(stage, failure)
        if failure:
            raise StopError(failure)

    def owns_cordon(self) -> bool:
        """Return whether this maintenance itself cordons the hosts, and so has to undo that afterwards."""
        return bool(self.options["cordon"] or set(self.record.cordoned) & set(self.batch.hosts))

    def save_cordoned(self, hosts: tuple[str, ...]) -> None:
        if self.record.cordoned != hosts:
            self.save(replace(self.record, cordoned=hosts))

    def save(self, record: Record) -> None:
        self.stop_if("state", self.store(record.as_result()))
        self.record = record

    def with_visit(self, record: Record, outcome: str) -> Record:
        visit = {"hosts": list(self.batch.hosts), "outcome": outcome, "began_at": self.batch.began_at}
        return replace(record, visits=(*record.visits, {**visit, "ended_at": self.now(), **self.progress.doubts}))

    def topology(self, **arguments: Any) -> Topology:
        self.seen = parse(Topology, self.run_module("topology_info", arguments))
        return self.seen

    def with_dependents(self, record: Record) -> Record:
        """Return the state with the units that a resumed run must start, as long as the servers are not back."""
        told = {host: restart.dependents for host, restart in self.restarts.items() if restart.dependents}
        return replace(record, dependents={**record.dependents, **told}) if self.progress.down_since_s else record

    def note_run_ids(self) -> None:
        """Note from the topology that was last seen which processes must outlast the maintenance of the hosts."""
        if self.seen and (groups := self.groups(self.seen)):
            progress, now = self.progress, run_ids(groups)
            progress.run_ids = {**now, **progress.run_ids}
            masters = (group.master for group in groups if group.master in now)
            progress.masters = {master: progress.masters.get(master, now[master]) for master in masters}

    def groups(self, topology: Topology) -> list[MasterGroup]:
        return self.batch.groups(topology.masters, self.record)

    def cordon(self, state: str, **more: Any) -> str:
        """Set or lift the cordon of the hosts, and return why that has failed; empty if it has not."""
        arguments = {"hosts": list(self.plan.leave), "state": state, **self.role_options("rewrite_config"), **more}
        result = self.run_module("cordon", arguments) if self.plan.leave else {}
        failure = parse(TaskResult, result).failure(final_key="nodes")
        self.progress.is_cordoned = self.progress.is_cordoned if failure else bool(result) and state == "present"
        return failure

    def check_health(self, names: Sequence[str], phase: str, **more: Any) -> list[Health]:
        """Run the checks of health_check for all these masters in one run of a module."""
        arguments = self.role_options("max_lag_bytes")
        if self.options["min_sentinels"]:
            arguments |= self.role_options("min_sentinels")
        arguments["_health"] = {"master_names": list(names), "phase": phase, "patience_s": 3, **more}
        result = self.run_module("status_info", arguments) if names else {}
        # The key is missing if Ansible could not even start the module.
        rows = result.get("health") or [{**result, "item": name} for name in names]
        return [parse(Health, row) for row in rows]

    def role_options(self, *names: str) -> dict[str, Any]:
        return {name: self.options[name] for name in names}
