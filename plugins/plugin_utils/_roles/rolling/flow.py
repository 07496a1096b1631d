# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether each batch of the role rolling may be taken down, and computes the next state to store.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils._model.wording import with_verb
from ..._common.host_match import host_part
from ..._common.results import Result
from ..._records.health import Health, Topology
from ..._records.move import Move, intent
from ..._records.parser import Message, Names, parse
from ..._records.switchover import Drain
from ..._records.task import TaskResult
from ..window import failure_of, hook_cause
from . import servers
from .blocked_replicas import FIT_REPLICAS, judge_batch, read_blockers
from .moves import finishing_drains, with_results
from .order import (
    MasterGroup,
    Node,
    RefusalError,
    Sentinel,
    expected,
    read_groups,
    shared_machine_obstacles,
    targets,
    with_stopped_sentinels,
)
from .plan import failed_checks, too_late
from .state_file import Record, explain, finish, read_record
from .takedown import takedown_refusal

USERS = "takeover_users"


@dataclass(frozen=True)
class Batch:
    """The hosts that are taken down together, and the results of their maintenance so far.

    Attributes:
        batch: The hosts.
        lost: Those that Ansible can no longer reach.
        hosts: Inventory host -> its addresses.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host.
        state: The text of the state file.
        run: A unique id of this attempt at the batch.
        finished: The drains that have finished the moves of an interrupted run.
        takeover: The pre-check of each master that is to leave.
        health: The post-check of each master.
        takeover_failure: Why a replica that cannot take over after its maintenance stops the run.
        blocked_before: The replicas that could not take over before the maintenance began.
        edits: The hosts whose redis.conf edits are protected from CONFIG REWRITE, and whether a killed run has left
            backups.
        edits_failure: Why backing up or restoring redis.conf has failed.
        aof_failure: Why the wait for an append-only file has failed.
        maintained: The topology after the maintenance and the user's last tasks.
        must_restart: The hosts on which the role itself has chosen the services to restart.
        disabled: Host -> the units of its servers that do not start at boot.
        task_failures: The messages of the user's failed tasks, by host and stage.
    """

    batch: tuple[str, ...]
    lost: tuple[str, ...]
    hosts: Mapping[str, tuple[str, ...]]
    shared: Mapping[str, tuple[str, ...]]
    min_replicas: int
    min_sentinels: int
    waivers: Names
    not_after: str
    state: object
    state_path: str
    run: str
    began_at: str
    now: str
    finished: tuple[Drain, ...]
    topology: Topology
    takeover: tuple[Health, ...]
    edits: Result
    edits_failure: str
    aof_failure: str
    cordon: TaskResult
    drain: Drain
    wait: TaskResult
    health: tuple[Health, ...]
    takeover_failure: str
    blocked_before: tuple[str, ...]
    uncordon: TaskResult
    maintained: Topology
    must_restart: tuple[str, ...]
    disabled: Mapping[str, tuple[str, ...]]
    task_failures: Mapping[str, Mapping[str, Message]]


def step(progress: Batch) -> dict[str, Any]:
    """Plan the maintenance of the hosts that go down together next.

    Return the masters to move, their targets, the servers to wait for afterwards, and a ``refusal`` message if taking
    the hosts down is unsafe. ``leave`` has the addresses of the nodes on these hosts, and ``avoid`` also those of the
    nodes that may be on them. ``obstacles`` says why that leaves a master nowhere to go.
    """
    batch = progress.batch
    found: dict[str, Any] = {
        "refusal": "",
        "leave": [],
        "avoid": [],
        "obstacles": [],
        "master_names": [],
        "targets": {},
        "expected": {},
        "touched": [],
        "places": {},
        "is_down": False,
        "lines": [],
    }
    if "masters" not in progress.topology.raw:
        return {**found, "refusal": progress.topology.reason}
    try:
        record = read_record(progress.state)
    except RefusalError as refusal:
        return {**found, "refusal": explain(refusal, progress.state_path)}
    groups = read_groups(progress.topology.masters, progress.hosts, record.hosts, progress.shared, record.maintenance)
    leaving = [group for group in groups if group.master_on(batch)]
    unfit = {node for it in progress.takeover for node, _user in _lacking_users(it)}
    unfit |= {blocker.address for blocker in read_blockers(progress.takeover, progress.waivers)}
    chosen = targets(groups, batch, record.done, unfit)
    back = expected(groups, batch, progress.min_sentinels)
    obstacle = takedown_refusal(with_stopped_sentinels(groups, record.in_hand), batch, progress.min_replicas)
    return {
        "refusal": obstacle or _users_left_behind(progress, leaving, chosen),
        "leave": sorted({host_part(node.address) for group in groups for node in group.on(batch)}),
        "avoid": sorted({host_part(node.address) for group in groups for node in group.possibly_on(batch)}),
        "obstacles": shared_machine_obstacles(groups, batch),
        "master_names": [group.name for group in leaving],
        "targets": chosen,
        "expected": back,
        # A master that has only Sentinels on these hosts needs no check: the role has already waited for these
        # Sentinels.
        "touched": [group.name for group in groups if group.possibly_on(batch)],
        "places": {group.name: group.master for group in leaving},
        # An earlier run has drained these hosts and stopped their servers, which can be neither cordoned nor drained
        # again.
        "is_down": record.is_drained and not leaving and any(group.is_down_on(batch) for group in groups),
        "lines": [
            f"{', '.join(batch)}: {len(record.done)} of {len(record.hosts)} hosts are done",
            *(f"  {group.name} leaves {group.master}{_target_suffix(chosen.get(group.name))}" for group in leaving),
        ],
    }


def _lacking_users(health: Health) -> list[tuple[str, str]]:
    """Return (replica address, ACL user) for each enabled user of the master that a replica lacks."""
    return [
        (server, row["setting"])
        for check in health.checks
        for server in check.servers
        for row in check.differences
        if (check.name, row["master"], row["replica"]) == (USERS, "on", "missing")
    ]


def _users_left_behind(progress: Batch, leaving: list[MasterGroup], chosen: Mapping[str, str]) -> str:
    """Return an error if a master would move to a replica that lacks one of its ACL users; otherwise empty.

    For example, a user was created with ACL SETUSER and never saved. The replicas lost it when they restarted, so
    restarting the master would drop the last copy. The switchover itself refuses only while that user is connected.

    ``leaving`` has the masters that must move, and ``chosen`` maps their names to the replicas to promote.
    """
    for group, health in zip(leaving, progress.takeover):
        if "checks" not in health.raw:
            return health.reason
        lacking = _lacking_users(health)
        others = [it.address for it in group.candidates(progress.batch)]
        heirs = [chosen[group.name]] if group.name in chosen else others
        # Without a target, the move may choose any of the others.
        if lacking and set(heirs) <= {node for node, _user in lacking}:
            lost = sorted({user for node, user in lacking if node in heirs or not heirs})
            return (
                f"{group.name} would move to a node that lacks the ACL {', '.join(lost)}. One possible cause is a "
                "restart, which drops a user that was never saved. Create the user on every node as ACL LIST shows "
                f"it on {group.master}. Then send ACL SAVE to all nodes, or without an aclfile add it to their "
                f"configuration files. To go on without the user, add {USERS} to waivers."
            )
    return ""


def _target_suffix(target: str | None) -> str:
    return f" for {target}" if target else ""


STAGES = {
    "late": "at the end of the maintenance window",
    "look": "in the checks before its maintenance",
    "lost": "because a host became unreachable or left the play",
    "before": "in rolling_before_tasks",
    "edits": "while preserving pending edits of configuration files",
    "cordon": "while trying to cordon it",
    "drain": "while trying to drain it",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the post-check",
    "after": "in rolling_after_tasks",
    "takeover": "after its maintenance",
    "uncordon": "while trying to lift its cordon",
}
"""Stage at which the maintenance of a host can stop -> how the message names it."""


def stop(progress: Batch) -> dict[str, str]:
    """Return ``stage`` and ``msg`` of the first failure in the current hosts' maintenance; both empty if none."""
    planned, undrained = step(progress), _drain_failures(progress.drain)
    unsettled = progress.wait.failure(final_key="settled")
    found = [
        ("late", too_late(progress.not_after, progress.began_at)),
        ("drain", "; ".join(filter(None, map(_drain_failures, progress.finished)))),
        ("edits", progress.edits_failure),
        ("look", planned["refusal"]),
        ("lost", ", ".join(progress.lost)),
        ("before", _task_failures(progress, "before")),
        ("cordon", progress.cordon.failure(final_key="nodes")),
        ("drain", undrained and ". ".join(it.rstrip(".") for it in (undrained, *planned["obstacles"]))),
        ("drain" if progress.drain else "look", progress.aof_failure),
        ("maintenance", _task_failures(progress, "maintenance")),
        ("wait", unsettled and " ".join([unsettled, *boot_advice(progress)])),
        ("postcheck", _postcheck_failures(progress)),
        ("after", _task_failures(progress, "after")),
        ("maintenance", _left_running(progress)),
        ("takeover", progress.takeover_failure),
        ("uncordon", progress.uncordon.failure(final_key="nodes")),
    ]
    return next(({"stage": stage, "msg": text} for stage, text in found if text), {"stage": "", "msg": ""})


def boot_advice(progress: Batch) -> list[str]:
    """Return the remedy for each rebooted host with a unit that is not enabled. After a mere start it would fail again."""
    return [
        f"If a server does not come back on {host}, run there: systemctl enable --now {' '.join(units)}."
        for host in progress.batch
        if (units := progress.disabled.get(host))
    ]


def _servers(progress: Batch, topology: Topology, record: Record) -> list[Node | Sentinel]:
    return servers.servers_on(
        read_groups(topology.masters, progress.hosts, record.hosts, progress.shared), progress.batch
    )


def _left_running(progress: Batch) -> str:
    """Return an error if the services that the role has chosen have not restarted a server; otherwise empty."""
    if not (progress.must_restart and progress.maintained):
        return ""
    outcomes = with_progress(read_record(progress.state), progress).servers
    left = [it.address for it in outcomes if it.host in progress.must_restart and it.restarted is False]
    remedy = "Set rolling_services to the services that run the servers, or use your own tasks"
    return f"{with_verb(left, 'was', 'were')} not restarted, as the run id shows. {remedy}" if left else ""


def judge_takeover(progress: Batch, prechecks: list[Health], accept_loss: bool) -> tuple[str, list[str]]:
    """Return (error message or "", warnings) about replicas on the hosts just maintained that cannot be promoted.

    ``prechecks`` are health checks made after the maintenance. With ``accept_loss``, the check ``takeover_data`` is
    ignored.
    """
    blockers = read_blockers(prechecks, [*progress.waivers, *(["takeover_data"] if accept_loss else [])])
    record = read_record(progress.state)
    masters = {health.item: health.snapshot for health in prechecks}
    groups = read_groups(masters, progress.hosts, record.hosts, progress.shared, record.maintenance)
    later_hosts = [host for host in record.hosts if host not in (*record.done, *progress.batch)]
    tolerated = [it.address for it in blockers] if FIT_REPLICAS in progress.waivers else progress.blocked_before
    return judge_batch(groups, blockers, progress.batch, later_hosts, tolerated)


def _postcheck_failures(progress: Batch) -> str:
    return "; ".join(
        f"{health.item}: {text}" for health in progress.health for text in failed_checks(health, progress.waivers)
    )


def hook_failure(failed: Result, stage: str, has_no_log: object) -> dict[str, Any]:
    """Return ``{stage: message}`` for a failed task of the user. The message is hidden if the task has ``no_log``."""
    return {stage: failure_of(hook_cause(failed, has_no_log) or {"failed": True})}


def _task_failures(progress: Batch, stage: str) -> str:
    """Join each host's error from the user's own tasks of one ``stage``: ``before``, ``maintenance`` or ``after``."""
    return "; ".join(f"{host}: {failed[stage]}" for host, failed in progress.task_failures.items() if failed.get(stage))


def _drain_failures(drain: Drain) -> str:
    """Return a message that names the masters which could not be moved, and why; empty on success."""
    left = [f"{move.name}: {move.outcome}: {move.msg}" for move in drain.masters if move.needs_attention]
    return "; ".join(left) or drain.failure(final_key="masters")


def conclude(progress: Batch) -> dict[str, Any]:
    """Sum up a rolling maintenance after the current hosts have finished or failed.

    Return the new content of the state file, the hosts done and left, and any failure's stage and message.
    """
    try:
        record = with_progress(read_record(progress.state), progress)
    except RefusalError as refusal:
        return {"state": {}, "done": [], "left": [], "stage": "look", "msg": explain(refusal, progress.state_path)}
    where = stop(progress)
    batch = list(progress.batch)
    after = _with_batch_timing(record if where["stage"] else finish(record, batch), progress, where["stage"])
    left = [host for host in after.hosts if host not in after.done]
    message = ""
    if where["stage"]:
        message = (
            f"Stopped at {', '.join(batch)}, {STAGES[where['stage']]}: {where['msg'].rstrip('.')}. "
            f"Done: {', '.join(after.done) or 'none'}. Left: {', '.join(left)}. "
            f"{'Rerun in the next window' if where['stage'] == 'late' else 'Fix the error and rerun'} to resume at "
            "this host."
        )
    return {"state": after.as_result(), "done": list(after.done), "left": left, "stage": where["stage"], "msg": message}


def _with_batch_timing(record: Record, progress: Batch, stage: str) -> Record:
    """Return the maintenance state with the start time, end time and outcome for the current hosts added.

    ``stage`` is the stage that failed, or empty. Nothing is added if the deadline or the initial check stopped the run.
    """
    if stage in ("late", "look") or not progress.began_at:
        return record
    visit = {
        "hosts": list(progress.batch),
        "outcome": f"stopped {STAGES[stage]}" if stage else "done",
        "began_at": progress.began_at,
        "ended_at": progress.now,
    }
    if second_masters := progress.wait.raw.get("second_masters"):
        visit["second_masters"] = list(second_masters)
    return replace(record, visits=(*record.visits, visit))


def with_progress(record: Record, progress: Batch) -> Record:
    """Return the maintenance state ``record`` with the switchovers and restarts so far of the current hosts added."""
    run = progress.run
    own = [move for move in record.pending if move == move.with_run_id(run)]
    earlier = [move for move in record.pending if move not in own]
    record = with_results(
        record,
        earlier,
        [move for drain in progress.finished for move in drain.masters],
        f"{run} finished",
        is_later=True,
    )
    record = replace(record, servers=servers.after(record.servers, _servers(progress, progress.maintained, record)))
    drain = progress.drain
    record = with_results(record, own, drain.masters, run, is_later=False)
    return replace(record, is_drained=True) if drain and not _drain_failures(drain) else record


def with_shown_moves(progress: Batch, rows: Sequence[Move]) -> Record:
    """Return the maintenance state with the switchovers that a drain has reported while it is still running."""
    record = read_record(progress.state)
    own = [move for move in record.pending if move == move.with_run_id(progress.run)]
    return with_results(record, own, rows, progress.run, is_later=False)


def _with_batch_started(record: Record, progress: Batch, to_do: Result) -> Record:
    """Return the maintenance state with the current hosts marked as in progress.

    The switchovers planned in ``to_do`` are recorded as pending, so that a later run can finish them after an
    interruption.
    """
    began_at, run = progress.began_at, progress.run
    intents = (
        intent(name, old, began_at, to_do["targets"].get(name, ""), progress.topology.masters[name].server_versions)
        for name, old in to_do["places"].items()
    )
    return replace(
        record,
        in_hand=progress.batch,
        servers=servers.before(record.servers, _servers(progress, progress.topology, record), record.in_hand),
        is_drained=to_do["is_down"] or not to_do["touched"],
        pending=tuple(move.with_run_id(run) for move in intents),
    )


def flow(results: Result) -> dict[str, Any]:
    """Compute the plan and any failure for the hosts now under maintenance, from the module results so far.

    The result also has the content of the state file for three moments: before the masters move (``begun``), afterwards
    (``drained``), and when the hosts are finished (in ``end``).
    """
    progress = parse(Batch, results)
    to_do, ended = step(progress), conclude(progress)
    found = {"step": to_do, "stop": stop(progress), "end": ended, "finish": [], "begun": {}, "drained": {}}
    if not ended["state"]:
        return found
    stored = read_record(progress.state)
    record = with_progress(stored, progress)
    return {
        **found,
        "finish": finishing_drains(stored.pending),
        "begun": _with_batch_started(record, progress, to_do).as_result(),
        "drained": record.as_result(),
    }


def end(state: object, now: str, has_failed: bool = False) -> dict[str, Any]:
    """Return the content of the state file at the end of the run.

    The maintenance is marked as finished only if all hosts are done.

    Args:
        state: The state file, as ``read_record`` takes it.
        now: The time, in UTC.
        has_failed: Whether the masters could not be moved back. Then the next run with ``rolling_give_back`` does that,
            and maintains no host.
    """
    record = read_record(state)
    if record.hosts_are_done:
        record = replace(record, ended_at="" if has_failed else now, is_open=False)
    return record.as_result()
