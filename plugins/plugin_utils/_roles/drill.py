# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The drill of an automatic failover: whether it may begin, and its result.

Pure: results of the modules go in, decisions and text come out. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ...module_utils._input.secrets import Mask
from ...module_utils._model.address import Address
from ...module_utils._model.identity import is_name
from .._common.host_match import LookUp, as_listed, beyond_limit, host_of, host_part, hosts_of, no_dns, resolved_hosts
from .._common.results import Result, waive
from .._common.spelling import misspelt_host
from .._common.text import clean
from .._records.drill import Drill
from .._records.health import Health
from .._records.move import read_move
from .._records.parser import Names, parse
from .._records.switchover import Switchover
from .._records.task import TaskResult
from .._records.versions import is_known_as_older
from .._terminal.moves import drill_lines
from .checks import waived_for_a_move
from .drill_units import hits_another_server, unit_of, wrong_units
from .history import read_history
from .rolling.blocked_replicas import read_blockers
from .rolling.look import Facts


@dataclass(frozen=True)
class DrillRun:
    """The options and task results of the role drill, which stops a master to time Sentinel's automatic failover.

    Attributes:
        hosts: Inventory host -> its addresses.
        selected: The hosts of ``--limit``; none without a limit.
        history: The text of the history file.
        trial: The result of the module ask_host on the master's host, if it was asked :attr:`questions`.
        other_steps: The results of the tasks that start watch_failover, wait for that module, and clean up.
        back: The switchover that moved the master back.
        cause: The result of the task that failed.
    """

    master_name: str
    allowed: bool
    expected_master: str
    not_after: str
    now: str
    host: str
    hosts: Mapping[str, tuple[str, ...]]
    selected: Names
    stop_command: str
    start_command: str
    give_back: bool
    check_mode: bool
    history: str
    precheck: Health
    precheck_waivers: Names
    postcheck: Result
    postcheck_waivers: Names
    trial: TaskResult
    stop: TaskResult
    start: TaskResult
    watch: Drill
    other_steps: tuple[TaskResult, ...]
    back: Switchover
    failed: bool
    cause: TaskResult
    secrets: object = field(repr=False)

    @property
    def old_master(self) -> str:
        """Return ``expected_master``, translated to the address that Sentinel lists if it names an inventory host."""
        return as_listed(self.expected_master, [self.precheck.snapshot.master], self.hosts)

    @property
    def host_to_stop(self) -> str:
        """Return the inventory host on which the master is stopped; empty if none is known."""
        return self.host or host_of(self.expected_master, self.hosts)

    @property
    def master_pid(self) -> int:
        """Return the process ID that the master reports; 0 if it is unknown."""
        return next((node.process_id for node in self.precheck.snapshot.nodes if node.address == self.old_master), 0)

    @property
    def questions(self) -> dict[str, list[str]]:
        """Return the option ``look`` of the module ask_host. A real run asks nothing, unless a command names a unit."""
        units = list(dict.fromkeys(filter(None, map(unit_of, (self.stop_command, self.start_command)))))
        return {"pids": [str(self.master_pid)], "services": units} if units or self.check_mode else {}

    @property
    def facts(self) -> Facts:
        return parse(Facts, self.trial.raw.get("facts"))


def refusal(run: DrillRun) -> str:
    """Return why the failover drill must not stop the master; empty if the drill can begin."""
    if not run.allowed:
        return (
            "A drill stops the master of a deployment and waits for Sentinel's failover: "
            "writes pause for seconds, and writes that were not "
            "replicated are lost. Set drill: true (drill_allowed in a role or a survey) if this deployment may be "
            "disrupted. Nothing was done."
        )
    if not run.expected_master:
        return "Set expected_master, so that the drill stops the right server and no other. Nothing was done."
    if run.not_after and run.now >= run.not_after:
        return f"It is past not_after ({run.not_after}). Run again in the next window. Nothing was done."
    return (
        _other_master_refusal(run)
        or _host_refusal(run)
        or _login_refusal(run)
        or _other_server_refusal(run)
        or _successor_refusal(run)
    )


def _other_master_refusal(run: DrillRun) -> str:
    """Refuse if Sentinel shows a master that is not known to be the expected one."""
    expected, master = run.expected_master, run.precheck.snapshot.master
    if not master or master == run.old_master:
        return ""
    if not _may_be_the_same(master, expected):
        return (
            f"The master is {master}, not {expected} as expected. Check expected_master, or find out what moved the "
            "master. Nothing was done."
        )
    # If the master's address leads to no host, advice to set only that address would end in the next refusal.
    would_find_host = bool(run.host or host_of(master, run.hosts))
    also = ""
    if not would_find_host and run.host_to_stop:
        also = f", and drill_host to {run.host_to_stop}"
    return (
        f"Sentinel shows the master as {master}, and the inventory does not show whether that is {expected}. "
        f"If it is, set expected_master to {master}{also}. If not, find out what moved the master. "
        "Nothing was done."
    )


def _host_refusal(run: DrillRun) -> str:
    """Refuse if ``drill_host`` is not set, and the expected master's address fits several inventory hosts or none."""
    if run.host:
        return ""
    expected = run.expected_master
    names = hosts_of(expected, run.hosts)
    if len(names) > 1:
        return (
            f"The inventory hosts {' and '.join(names)} have the address of {expected}. Name the right one in drill_host. "
            "Nothing was done."
        )
    if run.host_to_stop:
        return ""
    misspelling = misspelt_host(expected.rpartition(":")[0], run.hosts)
    cause = misspelling or f"No host of the inventory is known to have the address of {expected}."
    return (
        f"{cause} Name the master's host in drill_host, or set redis_ha_address on that host to "
        f"{host_part(expected)}. Nothing was done."
    )


def _successor_refusal(run: DrillRun) -> str:
    """Return a refusal if the priorities make Sentinel promote a replica that a switchover would refuse, or else "".

    A replica under maintenance causes a refusal even if Sentinel may choose another replica.
    """
    replicas = [node for node in run.precheck.snapshot.nodes if node.in_sync and node.address != run.old_master]
    best = min((replica.replication.priority for replica in replicas if replica.replication.priority), default=None)
    heirs = {replica.address for replica in replicas if replica.replication.priority == best}
    blockers = [blocker for blocker in read_blockers([run.precheck], run.precheck_waivers) if blocker.address in heirs]
    is_maintained = any(blocker.error == "target_in_maintenance" for blocker in blockers)
    if not (is_maintained or (heirs and heirs == {blocker.address for blocker in blockers})):
        return ""
    causes = " ".join(f"{blocker.detail}. {blocker.remedy}" for blocker in blockers)
    return f"Sentinel {'may' if is_maintained else 'would'} promote a replica that cannot take over: {causes} Nothing was done."


def _other_server_refusal(run: DrillRun) -> str:
    if not hits_another_server((run.stop_command, run.start_command), run.master_pid, run.facts):
        return ""
    return f"The drill would disrupt the wrong server. Nothing was done. {_wrong_units(run)}"


def _login_refusal(run: DrillRun) -> str:
    # A real run tries again with its stop command.
    if not (run.check_mode and run.trial.unreachable):
        return ""
    return (
        f"The drill needs {run.host_to_stop}, but Ansible cannot log in ({clean(run.trial.reason).rstrip('.')}). "
        "Restore the access, or correct drill_host. Nothing was done."
    )


def _with_resolved_hosts(run: DrillRun, look_up: LookUp) -> DrillRun:
    """Ask DNS if the inventory alone does not show the master's host, or that the expected master is the master."""
    expected, master = run.expected_master, run.precheck.snapshot.master
    name = expected.rpartition(":")[0]
    if master and master != run.old_master and name in run.hosts:
        found = resolved_hosts({name: run.hosts[name]}, [master], look_up)
    elif run.allowed and expected and not run.host_to_stop:
        found = resolved_hosts(run.hosts, [expected], look_up)
    else:
        return run
    return replace(run, hosts={**run.hosts, **found})


def _may_be_the_same(one: str, other: str) -> bool:
    """Return whether two addresses could be one server: the ports match, and at least one host is a DNS name."""
    has_name = any(is_name(Address(host_part(address), 0)) for address in (one, other))
    return has_name and one.rpartition(":")[2] == other.rpartition(":")[2]


def plan_lines(run: DrillRun) -> list[str]:
    """Format the drill's plan: the stop and start commands, the expected write pause, and the writes at risk."""
    down_after_s = max((sentinel.down_after_ms / 1000 for sentinel in run.precheck.snapshot.sentinels), default=0)
    lines = [
        f"{run.master_name}: a drill of the automatic failover",
        f"stop      {run.expected_master}, on {run.host_to_stop}: {run.stop_command}",
        f"start     {run.start_command}, even if the drill fails",
    ]
    if down_after_s:
        demands = any(row.min_replicas_to_write and row.min_replicas_max_lag_s for row in run.precheck.snapshot.nodes)
        longer = ", and until min-replicas-to-write is met" if demands else ""
        lines.append(f"writes    are expected to pause for {down_after_s + 1:.0f} to {down_after_s + 4:.0f} s{longer}")
    lines.append(
        "loss      writes that the master has not replicated when it stops, "
        "and writes that still reach it after its restart"
    )
    if run.trial and not run.trial.unreachable and "facts" not in run.trial.raw:
        lines.append(
            f"warning   a harmless command fails on {run.host_to_stop} ({clean(_error_output(run.trial))}). "
            "Check become and Python there."
        )
    if advice := _wrong_units(run):
        lines.append(f"warning   The drill's commands may miss the master. {advice}")
    nodes = run.precheck.snapshot.nodes
    hosts = {run.host_to_stop, *(host_of(node.address, run.hosts) for node in nodes)}
    if run.selected and (outside := sorted(hosts - {"", *run.selected})):
        lines.append(f"warning   {beyond_limit(outside)}")
    return lines


def _wrong_units(run: DrillRun) -> str:
    if "facts" not in run.trial.raw:
        return ""
    commands = {"drill_stop_command": run.stop_command, "drill_start_command": run.start_command}
    return wrong_units(commands, run.master_pid, run.host_to_stop, run.facts)


def step_failure(run: DrillRun) -> str:
    """Return why stopping, watching or restarting the master has failed; empty if none has.

    These tasks ignore errors, so that the restart always runs.
    """
    # The watch's error comes first, because only it explains why another task timed out.
    steps = (run.watch, run.start, run.stop, *run.other_steps)
    # An asynchronous task that has crashed may have the number 1 in ``failed``.
    faults = [step for step in steps if step.unreachable] or [step for step in steps if step.raw.get("failed")]
    return next((step.msg for step in faults if step.msg), faults[0].reason) if faults else ""


def conclude(run: DrillRun) -> dict[str, Any]:
    """Build the drill's result: the failover timings, the failback's success, and a switchover to compare with."""
    watch, back = run.watch, run.back
    return {
        "changed": bool(run.stop),
        "master_name": run.master_name,
        "proven": not run.failed and bool(watch.new_master),
        "old_master": run.old_master or None,
        "new_master": watch.new_master or None,
        "stopped_at": watch.stopped_at or None,
        "figures_ms": watch.figures_ms,
        "write_gap_ms": watch.write_gap_ms,
        "missing_bytes": watch.missing_bytes,
        "timeline": list(watch.raw.get("timeline") or ()),
        "given_back": back.new_master == run.old_master if back else None,
        "planned": _switchover_to_compare_with(run),
        "error": (watch.error or "drill_failed") if run.failed else None,
        "msg": _failure_message(run) if run.failed else "",
    }


def _error_output(command: TaskResult) -> str:
    return str(command.raw.get("stderr") or command.raw.get("module_stderr") or command.reason).strip().rstrip(".")


def _failure_message(run: DrillRun) -> str:
    """Return why the drill has failed, followed by what it may have left behind."""
    text = _failure_cause(run)
    if run.stop.failed:
        # The watch fails later, and knows only that the master has not stopped.
        text += (
            f" The stop command failed: {_error_output(run.stop)}. It runs with become, unless drill_become is false."
        )
    if _may_still_be_stopped(run):
        text = _with_advice_to_start(run, text)
    if _is_failover_unknown(run):
        text += (
            " The task that watches the failover gave no result, so Sentinel may have moved the master. Run the "
            "status playbook to find out."
        )
    new_master = run.watch.new_master
    if new_master and run.give_back and not run.back:
        text += f" The master failed over to {new_master} and was not moved back. {_failback_advice(run)}."
    if _has_kept_running(run) or run.start.failed:
        text = f"{text} {_wrong_units(run)}".rstrip()
    return text


def _failure_cause(run: DrillRun) -> str:
    # Ansible may give a rescue no cause, and an empty message would count as success.
    text = (run.cause.msg or step_failure(run) or run.cause.reason).strip()
    has_command_failed = run.stop.failed or run.start.failed
    if has_command_failed and text[-1:].isalnum():
        text += "."
    return text


def _has_kept_running(run: DrillRun) -> bool:
    return run.watch.error == "master_not_stopped"


def _may_still_be_stopped(run: DrillRun) -> bool:
    """Return whether the stop command may have stopped a server that the start command has not started again."""
    if not run.stop:
        return False
    if run.stop.failed and _has_kept_running(run):
        return False
    return not run.start or run.start.failed or run.start.unreachable


def _with_advice_to_start(run: DrillRun, text: str) -> str:
    """Append to ``text`` why the start command has failed, and how to start the server by hand."""
    start = run.start
    # The cause in the text may be the loss of another host.
    if start.unreachable and (why := start.msg.strip()) not in text:
        text += f" {why}"
    if start.raw.get("stderr"):
        text += f" The start command failed: {_error_output(start)}."
    stopped = "Whatever the stop command has reached" if _has_kept_running(run) else f"The master {run.expected_master}"
    return f"{text} {stopped} may still be stopped: run {run.start_command} on {run.host_to_stop}."


def _is_failover_unknown(run: DrillRun) -> bool:
    """Return whether the stop command has run without failing, but the watch gave neither a master nor an error."""
    if not run.stop or run.stop.failed:
        return False
    return not run.watch.new_master and not run.watch.error


def _failback_advice(run: DrillRun) -> str:
    if is_known_as_older(run.precheck.snapshot.server_versions, run.old_master, run.watch.new_master):
        return "The old master runs an older version, so a failback could lose writes"
    return "Fix the error, then run the failback command"


def _switchover_to_compare_with(run: DrillRun) -> dict[str, Any] | None:
    """Return the figures of the drill's failback, else of this master's latest recorded switchover, else ``None``."""
    lines = (line for line in read_history(run.history).moves if line.get("role") != "recover")
    stored = (read_move(line) for line in lines if line.get("master_name") == run.master_name)
    # Deployments that share a history file may share a master's name, too.
    nodes = {"", run.old_master, *(node.address for node in run.precheck.snapshot.nodes)}
    for move in reversed([*(move for move in stored if move.new_master in nodes), run.back]):
        if move.outcome == "switched":
            what = "the move back" if move is run.back else f"the move of {move.ended_at}"
            return {"what": what, "write_gap_ms": move.write_gap_ms, "lossless": move.lossless}
    return None


def history_moves(result: Result, back: Result) -> list[dict[str, Any]]:
    """Return a drill's history entries: the automatic failover, which never counts as lossless, and the failback.

    ``result`` is the drill's result, and ``back`` that of the switchover back to the original master, if there was one.
    """
    drilled = {**result, "outcome": "drilled" if result["proven"] else "not_proven", "lossless": False}
    return [{**move, "name": result["master_name"]} for move in (drilled, back) if move.get("outcome")]


def window(run: DrillRun, result: Result) -> dict[str, Any]:
    """Return the input of the action ``close_window``, which writes the drill's report and history."""
    ended = {"failure": result["msg"], **({} if run.check_mode else {"artifact": result})}
    if not result["changed"]:
        dry_run = {"lines": ["Nothing was stopped."], "skips_report": True}
        return {**ended, "has_plan": True, **({} if result["msg"] else dry_run)}
    foreseen = {
        "server_versions": run.precheck.snapshot.server_versions,
        "way_back_options": {"waivers": list(run.precheck.failback_waivers)},
    }
    return {
        **ended,
        "results": history_moves({**result, **foreseen}, run.back.raw),
        "drill": result,
        "result": run.back.raw or {"skipped": True},
        "before": waived_for_a_move(run.precheck, run.precheck_waivers),
        "after": waive(run.postcheck, run.postcheck_waivers),
        "lines": drill_lines(parse(Drill, result)),
    }


def flow(results: Result, look_up: LookUp = no_dns) -> dict[str, Any]:
    """Compute the variables of the role drill: any refusal, the host to stop, the plan, and the result so far."""
    mask = Mask(results.get("secrets") or ())
    run = parse(DrillRun, {**results, **{task: mask(results.get(task)) for task in ("stop", "start")}})
    run = _with_resolved_hosts(run, look_up)
    result = conclude(run)
    return {
        "refusal": refusal(run),
        "host": run.host_to_stop,
        "questions": run.questions,
        "plan": plan_lines(run),
        "step_failure": step_failure(run),
        "result": result,
        "new_master": result["new_master"] or "",
        "window": window(run, result),
    }
