# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps before and after the maintenance of a batch: the hosts that are taken down together.

roles/rolling/tasks/redis_ha_host.yml gives their order. The step NAME is the method ``step_NAME`` of ``Steps``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Callable

from ....module_utils._model.wording import with_verb
from ..._common.results import Result
from ..._records.health import Health, Topology
from ..._records.move import Move, read_move
from ..._records.parser import parse
from ..._records.switchover import Drain
from ..._records.task import TaskResult
from ..window import failure_of, hook_cause
from . import servers, watch
from .aof import Files, timeout_message, unfinished_files, waiting_line
from .batch import Batch, Takedown, plan_takedown
from .blocked_replicas import FIT_REPLICAS, judge_batch, read_blockers
from .edits import Answer, calls, failures
from .groups import MasterGroup, Node, RefusalError
from .moves import finishing_drains, with_results
from .plan import failed_checks, too_late
from .restart import Restart
from .saving import lost_saving, other_settings, read_saving
from .state_file import Record, explain, finish, read_record
from .takedown import replaced_sentinels
from .why import Why

REPORT_INTERVAL_S = 10.0
"""How often a wait repeats its progress line."""
ASK_HOST_AFTER_S = 20.0
"""How long a wait may see no progress before the hosts are asked why."""
ALWAYS = ("copy_to_finish", "finish", "put_back", "prove")
"""The steps that also run after a failure. For example, a switchover that is left half done keeps blocking writes."""
STAGES = {
    "late": "at the end of the maintenance window",
    "look": "in the checks before its maintenance",
    "lost": "because a host became unreachable or left the play",
    "before": "in rolling_before_tasks",
    "edits": "while preserving pending edits of configuration files",
    "cordon": "while trying to cordon it",
    "drain": "while trying to drain it",
    "watch": "just before its maintenance",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the post-check",
    "after": "in rolling_after_tasks",
    "takeover": "after its maintenance",
    "uncordon": "while trying to lift its cordon",
    "done": "once it was done",
    "state": "while recording its progress",
}
"""Stage at which the maintenance of a host can stop -> how the message names it."""


class StopError(Exception):
    """The rolling maintenance must stop at the current hosts. The message says why."""


@dataclass
class Progress:
    """All that passes from one task of a batch to the next. Each task is a new process, so it passes as JSON.

    Attributes:
        state: The content of the state file, with what the steps have added since it was written.
        plan: What the step ``check`` has decided.
        stage: Where the first failure happened, as a key of ``STAGES``. ``failure`` is its message.
        calls: The calls of the script that copies or restores redis.conf, which the role makes before the next step.
        copied: The nodes whose redis.conf is still to be restored.
        watcher: What finds the watcher of the nodes again.
        doubts: The nodes that may have lost writes at their restart, by the key under which the visit records them.
        down_since_s: When the maintenance began, in Unix time; 0 before that, and once the servers are back.
        late_s: How long the first part of the wait has lasted in vain. ``silent`` has the servers that did not answer.
        old_ids: What to do about Sentinels that have come back with new ids.
        is_cordoned: Whether the hosts have a cordon of this maintenance.
        lent: The files that have a role of ours in them, as ``HOST:FILE``.
    """

    batch: Batch
    state: object
    plan: Takedown = field(default_factory=Takedown)
    stage: str = ""
    failure: str = ""
    calls: tuple[Result, ...] = ()
    copied: tuple[Node, ...] = ()
    watcher: Result = field(default_factory=dict)
    doubts: Result = field(default_factory=dict)
    down_since_s: float = 0.0
    late_s: float = 0.0
    silent: tuple[str, ...] = ()
    old_ids: str = ""
    is_cordoned: bool = False
    lent: tuple[str, ...] = ()


@dataclass
class Steps:
    """Runs the steps for one batch.

    A step that may rewrite redis.conf must come between a ``copy_to_...`` step, which backs the file up, and a
    ``put_back`` step, which restores the user's edits.

    Attributes:
        options: The options of the role.
        move_options: The options passed to every switchover.
        run_module: Runs a module of this collection with these arguments, and returns its result even if it fails.
        store: Writes the state file. Returns why that has failed, or an empty text.
        show: Prints lines.
        now: The time in UTC.
        restarts: What the restart of the services has told, by host.
        whys: What each host has last shown about its servers that are not back.
        shown_moves: The switchovers whose results a drain has printed so far.
        answers: The results of the calls that the last task has asked for.
    """

    progress: Progress
    options: Result
    move_options: Result
    run_module: Callable[[str, Mapping[str, Any]], Result]
    store: Callable[[Result], str]
    show: Callable[[list[str]], None]
    now: Callable[[], str]
    restarts: Mapping[str, Restart] = field(default_factory=dict)
    whys: Sequence[Why] = ()
    shown_moves: list[Move] = field(default_factory=list)
    answers: Sequence[Answer] = ()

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

    def run(self, step: str) -> None:
        """Run one step. Raise ``StopError`` if it fails, or if anything before it has failed."""
        if step not in ALWAYS:
            self._stop_if(self.progress.stage, self.progress.failure)
        try:
            getattr(self, f"step_{step}")()
        except RefusalError as refusal:
            self._stop_if("look", explain(refusal, self.batch.state_path))

    def step_copy_to_finish(self) -> None:
        """Back up the files of all nodes, because an interrupted switchover may concern any of them."""
        self._copy(lambda group: group.nodes)

    def step_finish(self) -> None:
        """Finish the switchovers that an interrupted run left half done."""
        record = self.record
        drains = [
            self._drain(hosts=[it["host"]], master_names=it["master_names"], prefer=it["prefer"])
            for it in finishing_drains(record.pending)
        ]
        rows = [move for drain in drains for move in drain.masters]
        self.record = with_results(record, record.pending, rows, f"{self.batch.attempt_id} finished", is_later=True)
        self._note_failure("drain", "; ".join(filter(None, map(_drain_failures, drains))))

    def step_check(self) -> None:
        """Check that the hosts can be taken down, make the plan for them, and print which masters will move."""
        topology = self._topology(_lock={"maintained": list(self.batch.servers)})
        self._make_plan(topology)
        if self._wait_for_aof(topology, "look"):
            # The servers may have changed during the wait, and not_after may have passed.
            topology, self.progress.batch = self._topology(), replace(self.batch, began_at=self.now())
            self._make_plan(topology)
        if self.plan.moves:
            self._make_plan(topology, self._check_health([move.name for move in self.plan.moves], "before"))
        record = self.record
        self.progress.is_cordoned = self.plan.has_cordon and self._owns_cordon()
        lines = [f"{', '.join(self.batch.hosts)}: {len(record.done)} of {len(record.hosts)} hosts are done"]
        for move in self.plan.moves:
            lines.append(f"  {move.name} leaves {' for '.join(filter(None, (move.old_master, move.planned_master)))}")
        self.show(lines)

    def step_copy_without_hook(self) -> None:
        """Do ``copy_to_drain`` now, unless the user's first tasks come between."""
        if not self.options["before_tasks"]:
            self.step_copy_to_drain()

    def step_copy_to_drain(self) -> None:
        """Back up the files that the cordon or the switchovers will rewrite."""
        hosts = self.batch.hosts
        if self.plan.touched:
            groups = self._copy(lambda group: group.nodes if group.master_on(hosts) else group.on(hosts))
            if not self.options["cordon"] and not any(group.master_on(hosts) for group in groups):
                # Nothing will rewrite these files. They only need their roles, which one call writes.
                self._call_for_copied("set_role", self._needs_role)

    def step_drain(self) -> None:
        """Move every master off the hosts, and write the state file before and after.

        With the option ``cordon``, the nodes on these hosts are first marked so that Sentinel promotes them last.
        """
        plan, hosts = self.plan, self.batch.hosts
        # Stopped servers can be neither cordoned nor drained again.
        is_drained = plan.is_down or not plan.touched
        # A later run finishes the pending switchovers if this one is interrupted.
        self._save(replace(self.record, in_hand=hosts, servers=plan.servers, is_drained=is_drained, pending=plan.moves))
        if not is_drained:
            self._stop_if("cordon", self._cordon("present") if self.options["cordon"] else "")
            # Include masters on other hosts: Sentinel may have moved one here since the snapshot.
            drain = self._drain(hosts=list(plan.avoid), master_names=list(plan.touched), targets=plan.targets)
            failure = _drain_failures(drain)
            rows = drain.masters if "masters" in drain.raw else self.shown_moves
            self.record = replace(self._with_moves(rows), is_drained=not failure)
            self._note_failure("drain", failure and ". ".join(it.rstrip(".") for it in (failure, *plan.obstacles)))
        self._save(self.record)
        self._stop_if(self.progress.stage, self.progress.failure)

    def step_put_back(self) -> None:
        """Restore the files that were backed up."""
        self._call_for_copied("put_back")

    def step_put_back_with_role(self) -> None:
        """Restore the files that were backed up, with an up-to-date ``replicaof`` on the hosts of the batch.

        The nodes on those hosts restart next, and an edited file may name a stale role even if nothing has rewritten it.
        """
        if copied := self.progress.copied:
            follows = {node.address: node.follows for group in self._groups_for_edits() for node in group.nodes}
            self.progress.copied = tuple(replace(node, follows=follows.get(node.address, "")) for node in copied)
            self._call_for_copied("put_back", self._needs_role)

    def step_wait_for_aof(self) -> None:
        """Wait for append-only files once more, because a former master may have needed a full resync."""
        if self.plan.moves and self._wait_for_aof(self._topology(), "drain"):
            names = ", ".join(it.name for it in self._groups(self._topology()) if it.master_on(self.batch.hosts))
            moved_back = f"the master of {names} moved back to this host during the wait for an append-only file"
            self._stop_if("drain", names and moved_back)

    def step_watch(self) -> None:
        """Start the watcher that demotes a node if it returns as a second master. Stop if clients would outrun it."""
        asked = watch.request(self.plan.nodes, self.batch.edits, self.options["rewrite_config"], self.batch.waivers)
        if asked["nodes"]:
            arguments = {**self._role_options("rewrite_config", "timeout"), "_watch": asked}
            started = self.run_module("wait_for_servers", arguments)
            self._stop_if("watch", parse(TaskResult, started).failure(final_key="settled"))
            self._stop_if("watch", watch.refusal(started))
            self.progress.watcher = {"nodes": asked["nodes"], "file": started.get("watcher_file", "")}
        self.progress.down_since_s = time.time()

    def step_verify(self) -> None:
        """Wait until every server is back and in sync, then post-check each master with a node on the hosts.

        If the wait sees no progress for ``ASK_HOST_AFTER_S``, the role asks the hosts why, and ``verify_again`` goes on.
        """
        self.show(self._boot_advice())
        wait = self._wait(self.options["timeout"], min(ASK_HOST_AFTER_S, self.options["stall_timeout"]))
        if wait.get("error") == "servers_stalled" and self.options["stall_timeout"] > ASK_HOST_AFTER_S:
            self.progress.late_s = wait["waited_ms"] / 1000
            self.progress.silent = tuple(row["server"] for row in wait["missing"] if row["silent"])
        else:
            self._judge(wait)

    def step_verify_again(self) -> None:
        """Go on with ``verify``, unless systemd has given up on a server that does not answer."""
        if lost := [it for why in self.whys for it in why.given_up if it in self.progress.silent]:
            self._stop_if("wait", f"systemd has given up on {', '.join(lost)}")
        left_s = max(1.0, self.options["timeout"] - self.progress.late_s)
        self._judge(self._wait(left_s, max(1.0, self.options["stall_timeout"] - ASK_HOST_AFTER_S)))

    def _boot_advice(self) -> list[str]:
        # After a mere start, a unit that is not enabled would fail again at the next reboot.
        return [
            f"If a server does not come back on {host}, run there: systemctl enable --now {' '.join(units)}."
            for host in self.batch.hosts
            if (units := self.batch.disabled.get(host))
        ]

    def _wait(self, timeout_s: float, stall_timeout_s: float) -> Result:
        limits = {"timeout": timeout_s, "stall_timeout": stall_timeout_s}
        limits |= self._role_options("rewrite_config", "max_lag_bytes", "poll_interval")
        awaited = {"expected": self.plan.expected, "demote": True, "_watch": dict(self.progress.watcher)}
        wait = self.run_module("wait_for_servers", {**limits, **awaited})
        self.progress.doubts = {**self.progress.doubts, **watch.doubts(wait)}
        return wait

    def _judge(self, wait: Result) -> None:
        self.show(watch.lines(wait))
        self._note_failure("maintenance", watch.lost_masters(self.progress.doubts.get("lost_masters", ())))
        unsettled = parse(TaskResult, wait).failure(final_key="settled")
        self._stop_if("wait", unsettled and " ".join([unsettled, *self._boot_advice()]))
        self.progress.down_since_s = 0.0
        if self.options["postcheck"]:
            health = self._check_health(self.plan.touched, "after")
            # The user's last tasks may still make the Sentinels forget an old id.
            groups = self.batch.groups({it.item: it.snapshot for it in health}, self.record)
            waivers = [*self.batch.waivers, *["sentinels_reachable"] * bool(replaced_sentinels(groups))]
            failed = (f"{it.item}: {text}" for it in health for text in failed_checks(it, waivers))
            self._stop_if("postcheck", "; ".join(failed))
        self._stop_if(self.progress.stage, self.progress.failure)
        if self.options["after_tasks"]:
            # These may move a master back to the hosts.
            self._topology(_lock={"maintained": []})

    def step_prove(self) -> None:
        """Note which servers were restarted. If the role has chosen a host's services, all of them must have been."""
        groups = self._groups(self._topology(_lock={"maintained": []}))
        record, running = self.record, servers.servers_on(groups, self.batch.hosts)
        upgrades = {host: it for host, it in self.restarts.items() if it.new_versions}
        self.record = record = replace(
            record,
            servers=servers.after(record.servers, running),
            packages={**record.packages, **{host: it.old_versions for host, it in upgrades.items()}},
            installed={**record.installed, **{host: it.new_versions for host, it in upgrades.items()}},
        )
        self.progress.old_ids = replaced_sentinels(groups)
        chosen = [host for host, it in self.restarts.items() if it.has_chosen_services]
        if left := [it.address for it in record.servers if it.host in chosen and it.restarted is False]:
            self._note_failure(
                "maintenance",
                f"{with_verb(left, 'was', 'were')} not restarted, as the run id shows. "
                "Set rolling_services to the services that run the servers, or use your own tasks",
            )

    def step_check_takeover(self) -> None:
        """Check that the replicas on the hosts could be promoted; if not, warn or stop.

        The check runs after the user's last task file, which may still configure those replicas.
        """
        batch, record = self.batch, self.record
        health = self._check_health(self.plan.touched, "before", patience_s=0)
        blockers = read_blockers(health, batch.waivers)
        groups = batch.groups({it.item: it.snapshot for it in health}, record)
        later_hosts = [host for host in record.hosts if host not in (*record.done, *batch.hosts)]
        tolerated = [it.address for it in blockers] if FIT_REPLICAS in batch.waivers else record.blocked_before
        self._check_saving(health, ())
        failure, warnings = judge_batch(groups, blockers, batch.hosts, later_hosts, tolerated)
        first = (it for it in groups if it.master_on(later_hosts) and not it.on(record.done))
        self.show(warnings or other_settings(health, [node.address for it in first for node in it.on(batch.hosts)]))
        self._stop_if_harmed(failure)
        could_save = [node for it in groups for node in it.nodes if "dir" in record.saving.get(node.address, ())]
        self.progress.calls = tuple(calls("look", could_save, batch.hosts))

    def step_check_folders(self) -> None:
        """Check that the nodes may still write their data files, from the look that ``check_takeover`` has asked for."""
        self._check_saving((), self.answers)

    def step_copy_to_uncordon(self) -> None:
        """Back up the files that lifting the cordon will rewrite."""
        if self.plan.touched and self.has_cleanup():
            self._copy(lambda group: group.on(self.batch.hosts))

    def step_uncordon(self) -> None:
        """Lift the cordon, if this maintenance has set it."""
        if self._owns_cordon() and self.plan.leave:
            self._note_failure("uncordon", self._cordon("absent"))
            if not self.progress.failure:
                self._save_cordoned(())

    def step_release(self) -> None:
        """Record the hosts as done."""
        self._save(self._with_visit(finish(self.record, self.batch.hosts), "done"))
        # Repeating the hosts would only leave a further old id.
        if self.progress.old_ids and not self.options["min_sentinels"]:
            self._stop_if("done", f"{self.progress.old_ids} To go on while the old id counts, set min_sentinels.")

    def note_hosts(self, lost: Sequence[str], task_failures: Mapping[str, Mapping[str, str]]) -> None:
        """Note the hosts that Ansible has ``lost``, and the messages of the failed tasks, by host and stage."""
        self._note_failure("lost", ", ".join(lost))
        for stage in ("before", "maintenance", "after"):
            failed = (f"{host}: {it[stage]}" for host, it in task_failures.items() if it.get(stage))
            self._note_failure(stage, "; ".join(failed))

    def receive(self, results: Iterable[Result]) -> None:
        """Take the ``results`` of the calls. Raise ``StopError`` if a backup or restore of redis.conf has failed."""
        self.progress.calls, self.answers = (), [parse(Answer, result) for result in results]
        if restored := [it for it in self.answers if it.item.action in ("put_back", "set_role")]:
            self.progress.lent = tuple(f"{it.item.host}:{file}" for it in restored for file in it.files.lent)
        self._stop_if("edits", failures(self.answers))

    def with_shown_move(self, row: Result) -> dict[str, Any]:
        """Note the result of a switchover while its drain is still running, and return the state that includes it."""
        self.shown_moves += [move for move in [read_move(row)] if move.outcome == "switched"]
        return self._with_moves(self.shown_moves).as_result()

    def has_cleanup(self) -> bool:
        """Return whether the hosts have a cordon of this maintenance, or may have a role in a read-only file."""
        return self._owns_cordon() or not set(self.batch.edits.lent).isdisjoint(self.batch.hosts)

    def record_stop(self) -> dict[str, Any]:
        """Write to the state file where the run has stopped, and return the role's result.

        It has no stage and no message if the failure was not that of a step.
        """
        stage, message = self.progress.stage, ""
        try:
            record = self.record
        except RefusalError as refusal:
            message = explain(refusal, self.batch.state_path)
            return {"state": {}, "done": [], "left": [], "stage": "look", "msg": message}
        left = [host for host in record.hosts if host not in record.done]
        if stage:
            is_untouched = stage in ("late", "look", "done") or (stage == "state" and not record.in_hand)
            record = record if is_untouched else self._with_visit(record, f"stopped {STAGES[stage]}")
            # If this fails too, the error to report is still the one that came before.
            self.store(record.as_result())
            message = (
                f"Stopped at {', '.join(self.batch.hosts)}, {STAGES[stage]}: {self._cause()}"
                f"Done: {', '.join(record.done) or 'none'}. Left: {', '.join(left) or 'none'}. "
                f"{'Rerun in the next window' if stage == 'late' else 'Fix the error and rerun'} to resume{'' if stage == 'done' else ' at this host'}."
                f"{self._left_behind()}"
            )
        return {"state": record.as_result(), "done": list(record.done), "left": left, "stage": stage, "msg": message}

    def _cause(self) -> str:
        """Say why the run has stopped. What the hosts have shown comes before what the wait could only guess."""
        causes = "".join(f"{cause}\n" for why in self.whys for cause in why.causes)
        is_explained = self.progress.stage == "wait" and any(why.down for why in self.whys)
        # If a node has taken writes as a second master, the wait's message is no guess, and says how to keep them.
        if is_explained and "second_masters" not in self.progress.doubts:
            return causes + "".join(f"{advice} " for advice in self._boot_advice())
        return f"{causes}{self.progress.failure.strip().rstrip('.')}. "

    def _left_behind(self) -> str:
        # A stop for a harmed replica has told of its cordon already.
        left = ["its cordon"] * (self.progress.is_cordoned and self.progress.stage != "takeover")
        left += [f"two lines with the node's role at the end of {file}" for file in self.progress.lent]
        return f" The run has left {' and '.join(left)}, which resuming removes." if left else ""

    def _note_failure(self, stage: str, failure: str) -> None:
        """Keep the first ``failure`` that is not empty. The next step stops for it, unless it is in ``ALWAYS``."""
        if failure and not self.progress.failure:
            self.progress.stage, self.progress.failure = stage, failure

    def _stop_if(self, stage: str, failure: str) -> None:
        self._note_failure(stage, failure)
        if failure:
            raise StopError(failure)

    def _make_plan(self, topology: Topology, prechecks: Sequence[Health] = ()) -> None:
        self._stop_if("late", too_late(self.batch.not_after, self.batch.began_at))
        self._stop_if("look", topology.failure(final_key="masters"))
        self.progress.plan = plan_takedown(self.batch, self.record, topology.masters, prechecks)
        self._stop_if("look", self.plan.refusal)

    def _wait_for_aof(self, topology: Topology, stage: str) -> bool:
        """Wait until each node that is about to be stopped or promoted has completed its append-only file.

        Return whether there was anything to wait for. Stop in ``stage`` after the role's ``timeout``.
        """
        began_s, next_line_s = time.monotonic(), 0.0
        files = Files().after(topology)
        while nodes := unfinished_files(topology, self.plan, files.complete):
            waited_s = time.monotonic() - began_s
            if waited_s >= next_line_s:
                self.show([waiting_line(nodes, waited_s)])
                next_line_s = waited_s + REPORT_INTERVAL_S
            if waited_s >= self.options["timeout"]:
                self._stop_if(stage, timeout_message(nodes, waited_s))
            time.sleep(self.options["poll_interval"])
            # A poll that has failed does not show that the file is complete.
            polled = self._topology()
            topology = polled if "masters" in polled.raw else topology
            files = files.after(topology)
        return next_line_s > 0

    def _copy(self, rewritten: Callable[[MasterGroup], Iterable[Node]]) -> list[MasterGroup]:
        """Queue backups of redis.conf for the role to make, so that CONFIG REWRITE cannot erase the user's edits.

        ``rewritten`` selects the affected nodes of each master. Return the current topology, or an empty list if no
        host's files are accessible.
        """
        hosts = self.batch.edits.hosts
        groups = self._groups_for_edits() if hosts else []
        nodes = [node for group in groups for node in rewritten(group) if node.host in hosts and node.config_file]
        self.progress.calls += tuple(calls("copy", nodes, hosts))
        self.progress.copied = tuple(nodes)
        return groups

    def _call_for_copied(self, action: str, with_role: Callable[[Node], bool] | None = None) -> None:
        self.progress.calls = tuple(calls(action, self.progress.copied, self.batch.edits.hosts, with_role))
        self.progress.copied = ()

    def _needs_role(self, node: Node) -> bool:
        """Return whether to write a node's role into its file. A read-only file only borrows it, so it always may."""
        edits = self.batch.edits
        is_lent, is_read_only = (node.config_file in it.get(node.host, ()) for it in (edits.lent, edits.read_only))
        return node.host in self.batch.hosts and (is_lent or (self.options["rewrite_config"] and not is_read_only))

    def _groups_for_edits(self) -> list[MasterGroup]:
        topology = self._topology()
        self._stop_if("edits", topology.failure(final_key="masters"))
        return self._groups(topology)

    def _check_saving(self, health: Sequence[Health], answers: Sequence[Answer]) -> None:
        now = read_saving((node for nodes in self.plan.nodes.values() for node in nodes), health, answers)
        self._stop_if_harmed(lost_saving(self.record.saving, now, self.batch.waivers))

    def _stop_if_harmed(self, failure: str) -> None:
        self._stop_if("takeover", failure and f"{failure.rstrip('.')}. {self._cordon_harmed_hosts()}")

    def _cordon_harmed_hosts(self) -> str:
        """Make Sentinel promote last (cordon) the replicas that the maintenance has left unfit to be a master.

        Return a sentence that tells the operator. For example, Sentinel does not know that a replica's ``maxmemory`` is
        now too small, and promoting that replica would evict keys on all nodes. The cordon is not saved, so that
        redis.conf stays as the user's tasks left it.
        """
        if self.plan.has_cordon and not self._owns_cordon():
            return "The host's existing cordon stays. Sentinel may still promote a replica there that is not cordoned"
        if not self.options["cordon"]:
            self._save_cordoned(self.batch.hosts)
            if why := self._cordon("present", rewrite_config=False):
                return (
                    "Sentinel may still promote this replica if the master dies, because the cordon was not confirmed: "
                    f"{why}"
                )
        return "The host is cordoned, so that Sentinel promotes it last. The resumed run lifts the cordon"

    def _owns_cordon(self) -> bool:
        """Return whether this maintenance itself cordons the hosts, and so has to undo that afterwards."""
        return bool(self.options["cordon"] or set(self.record.cordoned) & set(self.batch.hosts))

    def _save_cordoned(self, hosts: tuple[str, ...]) -> None:
        if self.record.cordoned != hosts:
            self._save(replace(self.record, cordoned=hosts))

    def _save(self, record: Record) -> None:
        self._stop_if("state", self.store(record.as_result()))
        self.record = record

    def _with_moves(self, rows: Sequence[Move]) -> Record:
        return with_results(self.record, self.plan.moves, rows, self.batch.attempt_id, is_later=False)

    def _with_visit(self, record: Record, outcome: str) -> Record:
        visit = {"hosts": list(self.batch.hosts), "outcome": outcome, "began_at": self.batch.began_at}
        return replace(record, visits=(*record.visits, {**visit, "ended_at": self.now(), **self.progress.doubts}))

    def _topology(self, **arguments: Any) -> Topology:
        return parse(Topology, self.run_module("topology_info", arguments))

    def _groups(self, topology: Topology) -> list[MasterGroup]:
        return self.batch.groups(topology.masters, self.record)

    def _drain(self, **arguments: Any) -> Drain:
        arguments = {**self.move_options, **self._role_options("max_parallel"), **arguments}
        return parse(Drain, self.run_module("drain", arguments))

    def _cordon(self, state: str, **more: Any) -> str:
        """Set or lift the cordon of the hosts, and return why that has failed; empty if it has not."""
        arguments = {"hosts": list(self.plan.leave), "state": state, **self._role_options("rewrite_config"), **more}
        result = self.run_module("cordon", arguments) if self.plan.leave else {}
        failure = parse(TaskResult, result).failure(final_key="nodes")
        self.progress.is_cordoned = self.progress.is_cordoned if failure else bool(result) and state == "present"
        return failure

    def _check_health(self, names: Sequence[str], phase: str, patience_s: float = 3) -> list[Health]:
        """Run the checks of health_check for all these masters in one run of a module."""
        arguments = self._role_options("max_lag_bytes", *["min_sentinels"] * bool(self.options["min_sentinels"]))
        arguments["_health"] = {"master_names": list(names), "phase": phase, "patience_s": patience_s}
        result = self.run_module("status_info", arguments) if names else {}
        # The key is missing if Ansible could not even start the module.
        rows = result.get("health") or [{**result, "item": name} for name in names]
        return [parse(Health, row) for row in rows]

    def _role_options(self, *names: str) -> dict[str, Any]:
        return {name: self.options[name] for name in names}


def _drain_failures(drain: Drain) -> str:
    """Return a message that names the masters which could not be moved, and why; empty on success."""
    left = [f"{move.name}: {move.outcome}: {move.msg}" for move in drain.masters if move.needs_attention]
    return "; ".join(left) or drain.failure(final_key="masters")


def hook_failure(failed: Result, stage: str, has_no_log: object) -> dict[str, Any]:
    """Return ``{stage: message}`` for a failed task of the user. The message is hidden if the task has ``no_log``."""
    return {stage: failure_of(hook_cause(failed, has_no_log) or {"failed": True})}
