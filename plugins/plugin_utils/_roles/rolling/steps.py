# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the modules before and after the maintenance of a batch of hosts, and writes the state file between them.

roles/rolling/tasks/host.yml gives their order.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any, Callable

from ..._common.results import Result
from ..._records.health import Health, Topology
from ..._records.move import Move, read_move
from ..._records.parser import parse
from .aof import Files, timeout_message, unfinished_files, waiting_line
from .edits import Answer, calls, failures
from .flow import USERS, Batch, boot_advice, flow, judge_takeover, with_shown_moves
from .order import MasterGroup, Node, cordoned_hosts, read_groups
from .state_file import read_record

REPORT_INTERVAL_S = 10.0
"""How often a wait repeats its progress line."""


class StopError(Exception):
    """The rolling maintenance must stop at the current hosts. The message says why."""


@dataclass
class Steps:
    """Runs the steps of a rolling maintenance for one batch: a set of hosts that are taken down together.

    Attributes:
        seen: The fields of ``Batch``. Each step adds its results.
        options: The options of the role.
        move_options: The options passed to every switchover.
        run_module: Runs a module of this collection with these arguments, and returns its result even if it fails.
        store: Writes the state file. Returns why that has failed, or an empty text.
        show: Prints lines.
        now: The time in UTC.
        calls: The runs of the script that backs up or restores redis.conf, which are due before the next step.
        shown_moves: The switchovers whose results a drain has printed so far.
    """

    seen: dict[str, Any]
    options: Result
    move_options: Result
    run_module: Callable[[str, Mapping[str, Any]], Result]
    store: Callable[[Result], str]
    show: Callable[[list[str]], None]
    now: Callable[[], str]
    calls: list[dict[str, str]] = field(default_factory=list)
    shown_moves: list[Move] = field(default_factory=list)

    def run(self, step: str) -> None:
        """Run one step, such as ``check``, ``drain`` or ``verify``, for the hosts under maintenance.

        A step that may rewrite redis.conf must come between a ``copy_to_...`` step, which backs the file up, and a
        ``put_back`` step, which restores the user's edits.

        Raises:
            StopError: This step has failed, or anything before it.
        """
        {
            "copy_to_finish": lambda: self._copy(lambda group: group.nodes),
            "finish": self._finish_interrupted_moves,
            "check": self._precheck_hosts,
            "copy_to_drain": self._copy_to_drain,
            "drain": self._cordon_and_drain_hosts,
            "wait_for_aof": self._wait_for_aof_after_drain,
            "verify": self._wait_for_sync_and_postcheck,
            "prove": lambda: self.seen.update(maintained=self.run_module("topology_info", {})),
            "check_takeover": self._check_takeover,
            "copy_to_uncordon": self._copy_to_uncordon,
            "uncordon": self._uncordon_hosts,
            "put_back": self._put_back,
            "put_back_with_role": self._put_back_with_role,
            "release": self._mark_hosts_done,
        }[step]()

    def receive(self, results: Iterable[Result]) -> None:
        """Raise ``StopError`` if the ``results`` of the script show a failed backup or restore of redis.conf."""
        self._stop_for_edits(failures(parse(Answer, result) for result in results))

    def with_shown_move(self, row: Result) -> dict[str, Any]:
        """Note the result of a switchover while its drain is still running, and return the state that includes it."""
        self.shown_moves += [move for move in [read_move(row)] if move.outcome == "switched"]
        return with_shown_moves(parse(Batch, self.seen), self.shown_moves).as_result()

    def record_stop(self) -> dict[str, Any]:
        """Write to the state file where the run has stopped, and return the role's result.

        If no step has failed, for example because that file cannot be written, report the state that was last stored.
        """
        end: dict[str, Any] = self._compute_batch_state()["end"]
        if end["stage"]:
            # The error to report is the one that came before.
            if end["state"]:
                self.store(end["state"])
            return end
        stored = read_record(self.seen["state"])
        left = [host for host in stored.hosts if host not in stored.done]
        return {**end, "state": stored.as_result(), "done": list(stored.done), "left": left}

    def _compute_batch_state(self) -> dict[str, Any]:
        """Recompute the plan, any failure and the state file's content for the hosts under maintenance."""
        return flow({**self.seen, "now": self.now()})

    def _finish_interrupted_moves(self) -> None:
        """Finish the switchovers that an interrupted run left half done, because they may still block writes."""
        self.seen["finished"] = [
            self._run_drain_module(hosts=[drain["host"]], master_names=drain["master_names"], prefer=drain["prefer"])
            for drain in self._compute_batch_state()["finish"]
        ]

    def _precheck_hosts(self) -> None:
        """Check that the next hosts can be taken down, and print which masters will move; else raise ``StopError``."""
        self.seen["topology"] = self.run_module("topology_info", {})
        if self._wait_for_aof(parse(Topology, self.seen["topology"])):
            # The servers may have changed during the wait, and not_after may have passed.
            self.seen.update(topology=self.run_module("topology_info", {}), began_at=self.now())
        step = self._batch_state_or_raise_if_failed()["step"]
        if USERS not in self.seen["waivers"]:
            self.seen["takeover"] = [self._run_health_check(name, "before") for name in step["master_names"]]
            step = self._batch_state_or_raise_if_failed()["step"]
        self.show(step["lines"])

    def _wait_for_aof_after_drain(self) -> None:
        """Wait for append-only files once more, because a former master may have needed a full resync."""
        if not self._batch_state_or_raise_if_failed()["step"]["master_names"]:
            return
        if self._wait_for_aof(parse(Topology, self.run_module("topology_info", {}))):
            now = flow({**self.seen, "topology": self.run_module("topology_info", {}), "now": self.now()})
            if names := now["step"]["master_names"]:
                self.seen["aof_failure"] = (
                    f"the master of {', '.join(names)} moved back to this host during the wait for an append-only file"
                )
                raise StopError(self.seen["aof_failure"])

    def _wait_for_aof(self, topology: Topology) -> bool:
        """Wait until each node that is about to be stopped or promoted has completed its append-only file.

        Return whether there was anything to wait for. Raise ``StopError`` after the role's ``timeout``.
        """
        step = self._batch_state_or_raise_if_failed()["step"]
        began_s, next_line_s = time.monotonic(), 0.0
        files = Files().after(topology)
        while nodes := unfinished_files(topology, step, files.complete):
            waited_s = time.monotonic() - began_s
            if waited_s >= next_line_s:
                self.show([waiting_line(nodes, waited_s)])
                next_line_s = waited_s + REPORT_INTERVAL_S
            if waited_s >= self.options["timeout"]:
                self.seen["aof_failure"] = failure = timeout_message(nodes, waited_s)
                raise StopError(failure)
            time.sleep(self.options["poll_interval"])
            # A poll that has failed does not show that the file is complete.
            polled = parse(Topology, self.run_module("topology_info", {}))
            topology = polled if "masters" in polled.raw else topology
            files = files.after(topology)
        return next_line_s > 0

    def _copy_to_drain(self) -> None:
        batch = self.seen["batch"]
        if self._batch_state_or_raise_if_failed()["step"]["touched"]:
            groups = self._copy(lambda group: group.nodes if group.master_on(batch) else group.on(batch))
            if not self.options["cordon"] and not any(group.master_on(batch) for group in groups):
                # Nothing will rewrite these files. They only need their roles, which one call writes.
                nodes = (node for group in groups for node in group.on(batch))
                self.calls = calls("set_role", nodes, self.seen["edits"].get("hosts") or (), self._needs_role)
                del self.seen["put_back"]

    def _copy_to_uncordon(self) -> None:
        if self._batch_state_or_raise_if_failed()["step"]["touched"] and self.has_cleanup():
            self._copy(lambda group: group.on(self.seen["batch"]))

    def _copy(self, rewritten: Callable[[MasterGroup], Iterable[Node]]) -> list[MasterGroup]:
        """Queue backups of redis.conf for the role to make, so that CONFIG REWRITE cannot erase the user's edits.

        ``rewritten`` selects the affected nodes of each master. Return the current topology, or an empty list if no
        host's files are accessible.
        """
        hosts = self.seen["edits"].get("hosts") or ()
        groups = self._read_groups_anew() if hosts else []
        nodes = [node for group in groups for node in rewritten(group)]
        self.calls, self.seen["put_back"] = calls("copy", nodes, hosts), calls("put_back", nodes, hosts)
        self.seen["copied"] = [asdict(node) for node in nodes]
        return groups

    def _put_back(self) -> None:
        self.calls = self.seen.pop("put_back", [])

    def _put_back_with_role(self) -> None:
        """Queue the restore of the redis.conf backups, with an up-to-date ``replicaof`` on the hosts under maintenance.

        The nodes on those hosts restart next, and an edited file may name a stale role even if nothing has rewritten
        the file.
        """
        if self.seen.get("put_back"):
            follows = {node.address: node.follows for group in self._read_groups_anew() for node in group.nodes}
            nodes = (parse(Node, it, follows=follows.get(it["address"], "")) for it in self.seen["copied"])
            self.seen["put_back"] = calls("put_back", nodes, self.seen["edits"]["hosts"], self._needs_role)
        self._put_back()

    def _needs_role(self, node: Node) -> bool:
        """Return whether to write a node's role into its file. A read-only file only borrows it, so it always may."""
        is_lent = node.config_file in self.seen["edits"].get("lent", {}).get(node.host, ())
        return node.host in self.seen["batch"] and (is_lent or bool(self.options["rewrite_config"]))

    def _read_groups_anew(self) -> list[MasterGroup]:
        topology = parse(Topology, self.run_module("topology_info", {}))
        self._stop_for_edits("" if "masters" in topology.raw else topology.reason)
        return self._groups_of(topology)

    def _groups_of(self, topology: Topology) -> list[MasterGroup]:
        record, shared = read_record(self.seen["state"]), self.seen.get("shared")
        return read_groups(topology.masters, self.seen["hosts"], record.hosts, shared, record.maintenance)

    def _stop_for_edits(self, failure: str) -> None:
        if failure:
            self.seen["edits_failure"] = failure
            raise StopError(failure)

    def _cordon_and_drain_hosts(self) -> None:
        """Move every master off the hosts under maintenance, saving the state file before and after.

        With the option ``cordon``, the nodes on these hosts are first marked so that Sentinel promotes them last.
        """
        self._save_state(self._batch_state_or_raise_if_failed()["begun"])
        step = self._compute_batch_state()["step"]
        if step["touched"] and not step["is_down"]:
            self.seen["cordon"] = self._run_cordon_module(step["leave"], "present")
            self._batch_state_or_raise_if_failed()
            # Include masters on other hosts: Sentinel may have moved one here since the snapshot.
            self.seen["drain"] = self._run_drain_module(
                hosts=step["avoid"], master_names=step["touched"], targets=step["targets"]
            )
            if "masters" not in self.seen["drain"]:
                self.seen["state"] = with_shown_moves(parse(Batch, self.seen), self.shown_moves).as_result()
        self._save_state(self._compute_batch_state()["drained"])
        self._batch_state_or_raise_if_failed()

    def _wait_for_sync_and_postcheck(self) -> None:
        """Wait until every server is back and in sync, then post-check each master with a node on the hosts."""
        step = self._batch_state_or_raise_if_failed()["step"]
        limits = self._select_role_options(
            "rewrite_config", "max_lag_bytes", "timeout", "stall_timeout", "poll_interval"
        )
        self.show(boot_advice(parse(Batch, self.seen)))
        self.seen["wait"] = self.run_module(
            "wait_for_servers", {**limits, "expected": step["expected"], "demote": True}
        )
        self._batch_state_or_raise_if_failed()
        if self.options["postcheck"]:
            self.seen["health"] = [self._run_health_check(name, "after") for name in step["touched"]]
            self._batch_state_or_raise_if_failed()

    def _check_takeover(self) -> None:
        """Check that the replicas on the hosts just maintained could be promoted; if not, warn or raise ``StopError``.

        The check runs after the user's last task file, which may still configure those replicas.
        """
        names = self._batch_state_or_raise_if_failed()["step"]["touched"]
        health = [parse(Health, self._run_health_check(name, "before", patience=0)) for name in names]
        failure, warnings = judge_takeover(parse(Batch, self.seen), health, bool(self.move_options.get("accept_loss")))
        if warnings:
            self.show(warnings)
        if failure:
            self.seen["takeover_failure"] = failure = f"{failure.rstrip('.')}. {self._cordon_harmed_hosts()}"
            raise StopError(failure)

    def _cordon_harmed_hosts(self) -> str:
        """Make Sentinel promote last (cordon) the replicas that the maintenance has left unfit to be a master.

        Return a sentence that tells the operator. For example, Sentinel does not know that a replica's ``maxmemory`` is
        now too small, and promoting that replica would evict keys on all nodes. The cordon is not saved, so that
        redis.conf stays as the user's tasks left it.
        """
        progress = parse(Batch, self.seen)
        groups = self._groups_of(progress.topology)
        if not self._owns_cordon() and cordoned_hosts(groups, progress.batch):
            return "The host's existing cordon stays. Sentinel may still promote a replica there that is not cordoned"
        if not self.options["cordon"]:
            self._save_cordoned(progress.batch)
            hosts = self._compute_batch_state()["step"]["leave"]
            result = self.run_module("cordon", {"hosts": hosts, "rewrite_config": False})
            if result.get("failed"):
                return (
                    "Sentinel may still promote this replica if the master dies, because the cordon was not confirmed: "
                    f"{result['msg']}"
                )
        return "The host is cordoned, so that Sentinel promotes it last. The resumed run lifts the cordon"

    def has_cleanup(self) -> bool:
        """Return whether the current hosts have a cordon of this maintenance, or may have a role in a read-only file."""
        return self._owns_cordon() or not set(self.seen["edits"].get("lent", ())).isdisjoint(self.seen["batch"])

    def _owns_cordon(self) -> bool:
        """Return whether this maintenance itself cordons the current hosts, and so has to undo that afterwards.

        A cordon changes ``replica-priority`` so that Sentinel promotes a node last.
        """
        return bool(self.options["cordon"] or set(read_record(self.seen["state"]).cordoned) & set(self.seen["batch"]))

    def _save_cordoned(self, hosts: tuple[str, ...]) -> None:
        record = read_record(self.seen["state"])
        if record.cordoned != hosts:
            self._save_state(replace(record, cordoned=hosts).as_result())

    def _uncordon_hosts(self) -> None:
        self.seen["uncordon"] = self._run_cordon_module(
            self._batch_state_or_raise_if_failed()["step"]["leave"], "absent"
        )
        if self.seen["uncordon"] and not self.seen["uncordon"].get("failed"):
            self._save_cordoned(())

    def _mark_hosts_done(self) -> None:
        self._save_state(self._batch_state_or_raise_if_failed()["end"]["state"])

    def _batch_state_or_raise_if_failed(self) -> dict[str, Any]:
        """Return the current plan and state for the hosts under maintenance; raise ``StopError`` if a step failed."""
        decisions = self._compute_batch_state()
        if decisions["stop"]["msg"]:
            raise StopError(decisions["stop"]["msg"])
        return decisions

    def _save_state(self, state: Result) -> None:
        if failure := self.store(state):
            raise StopError(failure)
        self.seen["state"] = state

    def _run_drain_module(self, **arguments: Any) -> Result:
        return self.run_module("drain", {**self.move_options, **self._select_role_options("max_parallel"), **arguments})

    def _run_cordon_module(self, hosts: list[str], state: str) -> Result:
        arguments = {"hosts": hosts, "state": state, **self._select_role_options("rewrite_config")}
        is_wanted = self._owns_cordon() if state == "absent" else self.options["cordon"]
        return self.run_module("cordon", arguments) if is_wanted and hosts else {}

    def _run_health_check(self, master_name: str, phase: str, **more: Any) -> Result:
        arguments = {"master_name": master_name, "phase": phase, **more, **self._select_role_options("max_lag_bytes")}
        if self.options["min_sentinels"]:
            arguments.update(self._select_role_options("min_sentinels"))
        return {**self.run_module("health_check", arguments), "item": master_name}

    def _select_role_options(self, *names: str) -> dict[str, Any]:
        return {name: self.options[name] for name in names}
