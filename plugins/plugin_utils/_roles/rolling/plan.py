# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of the role rolling, before the first host: the order of the hosts, or why the maintenance is refused.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from ....module_utils._input import addresses
from ....module_utils._input.times import time_s
from ....module_utils._model.abridged import abridged
from ....module_utils._model.condition import Condition
from ....module_utils._model.deliberate import MAY_BE_DELIBERATE
from ....module_utils._model.wording import NODE, PLURALS, counted, without_servers
from ..._common.host_match import LookUp, host_part, no_dns
from ..._common.results import OF_A_SWITCHOVER, Result
from ..._records.health import Health, MasterView, root_causes
from ..._records.parser import Names, parse
from ..checks import CURED_BY_A_MOVE
from ..differences import erased_sentinel_edits, restart_lines
from ..kinds import READY_MADE, kind_of
from ..pending_edits import Answer
from .blocked_replicas import Repair, hidden_losses, plan_repairs, read_blockers, reopen_hosts
from .due import lasting_doubts, with_due_hosts
from .edits import (
    Mount,
    files_of,
    find_mounts,
    left_out,
    sentinel_files,
    shadowed_edits,
    survey,
    unsaved_role_warnings,
    with_mounts,
)
from .groups import MasterGroup, RefusalError, Sentinel, cordoned_hosts, read_groups, with_stopped_sentinels
from .inventory import (
    hosts_found_indirectly,
    limit_warnings,
    named_hosts,
    refuse_duplicate_addresses,
    wanted_hosts,
    warn_of_unmatched_sentinels,
)
from .look import Look, Server
from .losses import seen_by_plan, seen_from_hosts
from .order import batches, shared_machine_obstacles
from .plan_text import plan_lines, summary
from .readiness import failed_save_warnings, judge_hosts
from .refused_writes import MIN_REPLICAS, refused_writes
from .saved_roles import wrong_roles
from .servers import servers_on
from .state_file import (
    Record,
    StateFileError,
    explain,
    read_record,
    refuse_other_deployment,
    resume_or_begin,
    stored_sentinels,
    with_changed_hosts,
    with_differences,
    with_looks,
    without_refusals,
)
from .takedown import one_machine_obstacle, takedown_obstacles

_NO_MAINTENANCE = (
    "Set rolling_maintenance_tasks to restart, restart_if_needed, reboot, upgrade, or the path of your own task file."
)
STALE_STATE_AGE_S = 7 * 86_400
"""The age from which a state file is resumed only with ``rolling_resume``.

A maintenance may continue in next week's window.
"""


@dataclass(frozen=True)
class PlanInput:
    """The options of the role rolling, and the topology and checks gathered before the first host is maintained.

    Attributes:
        wanted: The option ``hosts``.
        selected: The hosts of ``--limit``; none without a limit.
        hosts: Inventory host -> its addresses.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host.
        missing: A sentence for each task file that was not found.
        sentinels: The Sentinels as the operator has named them.
        looks: What each host to maintain has shown.
        state: The text of the state file.
        job_folders: The folders that AWX deletes with the job; none outside AWX.
        failure: Why the Sentinels could not be queried; empty if they could.
        health: The pre-check of each master.
        answers: What each host has shown about its servers' files.
    """

    maintenance: str
    wanted: Names
    selected: Names
    serial: int
    min_replicas: int
    give_back: bool
    cordon: bool
    rewrite_config: bool
    resume: bool
    resume_with_new_hosts: bool
    waivers: Names
    not_after: str
    now: str
    hosts: Mapping[str, tuple[str, ...]]
    shared: Mapping[str, tuple[str, ...]]
    groups: Result
    missing: tuple[str, ...]
    sentinels: object
    address_map: object
    state: object
    state_path: str
    has_state_file: bool
    lacks_state_folder: bool
    job_folders: tuple[str, ...]
    looks: Mapping[str, Look]
    masters: Mapping[str, MasterView]
    failure: str
    health: tuple[Health, ...]
    answers: tuple[Answer, ...]


def plan(results: Result, look_up: LookUp = no_dns) -> dict[str, Any]:
    """Plan a rolling maintenance from the role's options and checks in ``results``.

    Return the hosts in batches that go down together and the initial content of the state file, or a ``refusal`` with
    every obstacle.
    """
    inputs = parse(PlanInput, results)
    nothing: dict[str, Any] = {"refusal": "", "batches": [], "order": [], "serial": [1], "lines": [], "state": {}}
    nothing |= {"hosts": [], "files": [], "notes": [], "wrong_roles": [], "keeps_state_file": False}
    if inputs.failure:
        return {**nothing, "refusal": inputs.failure}
    obstacles = [*inputs.missing, *([] if inputs.maintenance else [_NO_MAINTENANCE])]
    try:
        inputs, groups, wanted, resolved = _match_hosts(inputs, look_up)
        record, is_resumed = _starting_record(inputs, wanted, groups)
        description = _state_file_lines(inputs, record, is_resumed)
    except RefusalError as refusal:
        # A state file is compared with the maintenance, so without one that comparison says nothing.
        is_void = isinstance(refusal, StateFileError) and not inputs.maintenance
        return {**nothing, "refusal": _refusal([*obstacles, "" if is_void else explain(refusal, inputs.state_path)])}
    record, again = with_due_hosts(record, inputs.looks, inputs.answers, inputs.resume_with_new_hosts)
    wanted = list(record.hosts)
    repairs = plan_repairs(groups, inputs.health, inputs.waivers, wanted)
    record = reopen_hosts(record, repairs)
    left = [host for host in wanted if host not in record.done]
    cordoned = cordoned_hosts(groups, left if inputs.cordon else record.cordoned)
    order, unsafe = _remaining_batches(inputs, groups, record, cordoned, repairs)
    doomed, doubts = judge_hosts(inputs.looks, groups, left, inputs.waivers, bool(record.in_hand))
    fellows = [host for host in _rewritten_hosts(groups, record) if host in (inputs.selected or inputs.hosts)]
    visited = list(dict.fromkeys([*wanted, *fellows]))
    nothing |= {"wanted": wanted, "digests": dict(record.digests)}
    nothing |= {"hosts": visited, "servers": _servers(groups, visited, record)}
    down = {node.address for group in groups for node in group.nodes if not node.process.pid}
    mounts = {address: parse(Mount, it) for address, it in record.mounts.items() if address in down}
    mounts |= find_mounts(inputs.looks.values())
    groups = with_mounts(groups, mounts)
    nodes = [node for group in groups for node in group.nodes]
    answering = [host for host, look in inputs.looks.items() if look.has_answered]
    files = [*files_of(nodes, visited), *sentinel_files(groups, answering, mounts)]
    # Every task of the run carries the finished plan.
    nothing["files"] = [] if inputs.answers else list(map(asdict, files))
    nothing["sentinels"] = sentinels = sorted({sentinel.address for group in groups for sentinel in group.sentinels})
    nothing["unmatched_pids"] = [str(it.process.pid) for group in groups for it in group.sentinels if not it.host]
    obstacles += [_after_deadline(inputs), _outside_limit(left, inputs.selected or left)]
    obstacles += ["" if is_resumed else _existing_cordons(cordoned), *_held_nodes(inputs), *unsafe, *doomed]
    obstacles += hidden_losses(groups, inputs.health, inputs.waivers, left)
    obstacles += lasting_doubts(inputs.looks, inputs.answers, set(left) - set(record.in_hand))
    if any(obstacles):
        return {**nothing, "refusal": _refusal(obstacles)}
    if inputs.lacks_state_folder:
        doubts.append(f"A real run cannot write the state file {inputs.state_path}. Create its folder.")
    if any(inputs.state_path.startswith(f"{it.rstrip('/')}/") for it in inputs.job_folders):
        doubts.append(
            f"AWX may delete the state file {inputs.state_path} with this job, and then a stopped run cannot resume. Set "
            "rolling_state_file to a path that is exposed to isolated jobs (docs/guides/awx.md#keep-reports-and-state)."
        )
    in_turn = [host for batch in order for host in batch]
    own = [host for host in wanted if inputs.looks.get(host, inputs).maintenance not in READY_MADE]
    answers = [replace(it, has_own_tasks=it.item.host in own) for it in inputs.answers]
    unsaved_roles = unsaved_role_warnings(groups, answers, in_turn, inputs.rewrite_config)
    edits, edit_lines = survey(answers, visited, wanted)
    record = replace(
        with_differences(with_looks(record, inputs.looks), answers, ()),
        is_open=True,
        mounts={address: asdict(mount) for address, mount in mounts.items()},
        # What an interrupted run's watcher has seen is not known.
        has_unsure_roles=record.has_unsure_roles or record.is_drained,
        saving=seen_by_plan(record.saving, seen_from_hosts(nodes, answers), _begun(groups, record)),
        sentinels=tuple(sentinels),
        asked_sentinels=_normalize_sentinels(inputs.sentinels),
        down_servers=() if in_turn else _down_servers(inputs),
        blocked_before=_list_blocked_before(inputs, groups, record),
    )
    edit_lines += left_out(groups, visited, left)
    edit_lines += erased_sentinel_edits(it for it in answers if it.item.host not in (*in_turn, *record.done))
    refused = refused_writes(inputs.masters, [group.restored(record.in_hand) for group in groups], in_turn)
    warnings = [f"Warning: {refused}"] if refused else []
    warnings += [*warn_of_unmatched_sentinels(groups), *(repair.warning for repair in repairs)]
    warnings += [f"Warning: {obstacle}" for obstacle in shared_machine_obstacles(groups, in_turn)]
    doubts += [*unsaved_roles, *shadowed_edits(answers), *failed_save_warnings(inputs.masters, groups, in_turn)]
    doubts += limit_warnings(groups, in_turn, inputs.selected)
    compared = [
        it for it in answers if it.item.host in (*wanted, *record.skipped) and kind_of(inputs.maintenance).compares
    ]
    to_correct, of_roles = wrong_roles(groups, compared, inputs.hosts, inputs.rewrite_config)
    doubts += of_roles
    outsiders = [] if inputs.wanted else _outside_the_inventory(groups)
    return {
        **nothing,
        "notes": [*doubts, *outsiders],
        "sound": [it.item for it in inputs.health if _is_sound(it)],
        "edits": {**edits, "mounts": record.mounts},
        "interrupted": order[0] if order and (record.pending or edits["are_copied"]) else [],
        "wrong_roles": list(map(asdict, to_correct)),
        "batches": order,
        "order": in_turn,
        "serial": [len(batch) for batch in order] or [1],
        "summary": " ".join([summary(groups, in_turn, inputs.looks, inputs.give_back), *warnings]),
        "lines": [
            *description,
            *again,
            *plan_lines(groups, order, record, inputs.looks, inputs.give_back),
            *restart_lines(it for it in answers if it.item.host in (*in_turn, *record.skipped)),
            *outsiders,
            *warnings,
            *(f"Warning: {doubt}" for doubt in doubts),
            *edit_lines,
        ],
        "state": record.as_result(),
        # A later failback needs the record of the last maintenance, which a run without work must not replace.
        "keeps_state_file": not (is_resumed or record.hosts) and bool(read_record(inputs.state).hosts),
        "resolved": {host: list(addresses) for host, addresses in resolved.items()},
    }


def _down_servers(inputs: PlanInput) -> tuple[str, ...]:
    down = (Condition.DEAD, Condition.UNREACHABLE)
    nodes = [row.address for view in inputs.masters.values() for row in view.nodes if row.state in down]
    sentinels = (row.address for view in inputs.masters.values() for row in view.sentinels if row.error)
    return (*nodes, *dict.fromkeys(sentinels))


def _is_sound(health: Health) -> bool:
    findings = (*health.problems, *health.of_status("warning"))
    return bool(health.checks) and all(it.name in MAY_BE_DELIBERATE for it in findings)


def _refusal(obstacles: Sequence[str]) -> str:
    """Return the message that lists all that the operator must change, each on a line."""
    return "\n".join(dict.fromkeys(filter(None, obstacles))) + " Nothing was done."


def _match_hosts(
    inputs: PlanInput, look_up: LookUp
) -> tuple[PlanInput, list[MasterGroup], list[str], dict[str, tuple[str, ...]]]:
    """Return the input with the addresses found indirectly, the masters, the hosts to maintain, and those addresses.

    Raises:
        RefusalError: The inventory does not fit the servers. It also tells what would be refused once it does.
    """
    inventory = list(inputs.hosts)
    named = named_hosts(inputs.wanted, inputs.groups, inventory)
    groups = read_groups(inputs.masters, inputs.hosts, named, inputs.shared)
    resolved = hosts_found_indirectly(groups, inputs.hosts, named, inputs.address_map, look_up)
    inputs = replace(inputs, hosts={**inputs.hosts, **resolved})
    try:
        refuse_duplicate_addresses(inputs.masters, {name: inputs.hosts[name] for name in named or inventory})
        groups = read_groups(inputs.masters, inputs.hosts, named, inputs.shared, inputs.maintenance, inputs.waivers)
        return inputs, groups, wanted_hosts(inputs.wanted, named, inventory, groups), resolved
    except RefusalError as refusal:
        # No inventory helps a deployment on one machine.
        unmatched = "" if one_machine_obstacle(_by_address(inputs)) else str(refusal)
        unhealthy = _unhealthy(inputs.health, [*inputs.waivers, *CURED_BY_A_MOVE], {})
        raise RefusalError("\n".join(filter(None, [unmatched, unhealthy, *_once_matched(inputs)]))) from None


def _as_if_healthy(
    inputs: PlanInput, hosts: Mapping[str, Sequence[str]], named: Sequence[str] = ()
) -> list[MasterGroup]:
    """Return the masters as if every server answered and was in sync, so that only lasting obstacles are left.

    A node that cannot be identified counts too. A master without replicas is left out, because a failed look may have
    missed them.
    """
    views = {
        name: replace(view, nodes=tuple(replace(row, foreign=False) for row in view.nodes))
        for name, view in inputs.masters.items()
    }
    groups = read_groups(views, hosts, named, inputs.shared, waivers=inputs.waivers)
    return [group.restored([*hosts, ""]) for group in groups if group.master and group.nodes[1:]]


def _by_address(inputs: PlanInput) -> list[MasterGroup]:
    """Return the masters as if they were healthy, and each address of a node were a host of the inventory."""
    addresses = {host_part(row.address) for view in inputs.masters.values() for row in view.nodes}
    return _as_if_healthy(inputs, {address: [address] for address in addresses})


def _once_matched(inputs: PlanInput) -> list[str]:
    """Return why hosts could not be taken down even if the inventory had all of them."""
    groups = _by_address(inputs)
    hosts = sorted({node.host for group in groups for node in group.nodes})
    return takedown_obstacles(groups, hosts, inputs.min_replicas)


def _servers(groups: Sequence[MasterGroup], hosts: Sequence[str], record: Record) -> dict[str, list[dict[str, Any]]]:
    """Return, for each host, the servers whose units it is to be asked for."""
    found: dict[str, list[dict[str, Any]]] = {host: [] for host in hosts}
    for it in servers_on(groups, hosts):
        earlier = (record.units.get(it.address, ""), record.owners.get(it.address, ""))
        file = it.config_file or record.config_files.get(it.address, "")
        server = Server(it.address, it.process.pid, isinstance(it, Sentinel), *earlier, file)
        found[it.host].append(asdict(server))
    return found


def _starting_record(inputs: PlanInput, wanted: Sequence[str], groups: Sequence[MasterGroup]) -> tuple[Record, bool]:
    """Return the progress record with which the maintenance of ``wanted`` hosts starts, and whether it is resumed."""
    stored = read_record(inputs.state)
    if inputs.resume_with_new_hosts and not stored.ended_at and stored.maintenance == inputs.maintenance:
        refuse_other_deployment(stored, groups, inputs.hosts)
        return without_refusals(with_changed_hosts(stored, wanted, list(inputs.hosts))), True
    record = resume_or_begin(stored, inputs.maintenance, wanted, groups, inputs.now, inputs.give_back)
    if record is not stored:
        return record, False
    refuse_other_deployment(record, groups, inputs.hosts)
    return without_refusals(record), True


def _rewritten_hosts(groups: Sequence[MasterGroup], record: Record) -> list[str]:
    """Return the hosts whose files a switchover or the failback may rewrite: those of all nodes of a moving master."""
    return [node.host for group in groups if _moves(group, record) for node in group.nodes]


def _moves(group: MasterGroup, record: Record) -> bool:
    """Return whether the master is on a host to maintain, or was there when the maintenance began."""
    return any(it.address in (group.master, record.masters.get(group.name)) for it in group.possibly_on(record.hosts))


def _begun(groups: Sequence[MasterGroup], record: Record) -> set[str]:
    """Return the nodes on the hosts that an earlier run has touched."""
    return {node.address for group in groups for node in group.on(record.begun)}


def _list_blocked_before(inputs: PlanInput, groups: Sequence[MasterGroup], record: Record) -> tuple[str, ...]:
    """List the replicas that could not be promoted before this maintenance touched their hosts.

    For a host that an earlier run has touched, only the state file knows that.
    """
    touched = _begun(groups, record)
    blocked = {blocker.address for blocker in read_blockers(inputs.health, inputs.waivers)}
    return tuple(sorted((blocked - touched) | (touched & set(record.blocked_before))))


def connection(
    options: Result, state: object, hosts: Mapping[str, Sequence[str]], look_up: LookUp = no_dns
) -> dict[str, Any]:
    """Return the connection options for planning.

    A resumed run uses all Sentinels in the state file, because the one that the operator named may be stopped.
    """
    sentinels = stored_sentinels(state, _normalize_sentinels(options.get("sentinels")), hosts, look_up)
    return {**options, **({"sentinels": sentinels} if sentinels else {})}


def _normalize_sentinels(sentinels: Any) -> tuple[str, ...]:
    return tuple(map(str, addresses.sentinels(sentinels or "", tls=True)))


def _remaining_batches(
    inputs: PlanInput, groups: Sequence[MasterGroup], record: Record, cordoned: Sequence[str], repairs: Sequence[Repair]
) -> tuple[list[list[str]], list[str]]:
    """Return the hosts still to maintain, in groups that go down together, and why it is not safe to begin.

    Hosts that an earlier run began come first. Failed health checks are ignored for a master that the interrupted
    maintenance itself left unhealthy, because this run finishes that work. Next come the hosts in ``repairs``, whose
    replicas cannot be promoted, or else the ``cordoned`` hosts, which are marked to avoid promotion.
    """
    in_hand = [host for host in record.in_hand if host not in record.done]
    moving = {move.name: move.old_master for move in record.pending}
    unfinished = {*moving, *(group.name for group in groups if group.is_down_on(in_hand))}
    health = [result for result in inputs.health if result.item not in unfinished]
    # A replica in sync that this maintenance has cordoned counts as eligible.
    excused: dict[str, Sequence[str]] = {
        group.name: ["fit_replicas"] for group in groups if _has_cordoned_replica_in_sync(group, cordoned)
    }
    excused |= {repair.group.name: repair.checks for repair in repairs}
    excused |= {it.name: [*excused.get(it.name, ()), *OF_A_SWITCHOVER] for it in groups if not _moves(it, record)}
    unhealthy = _unhealthy(health, [*inputs.waivers, *CURED_BY_A_MOVE], excused)
    restored = [
        group.restored(in_hand, moving.get(group.name, "")) for group in with_stopped_sentinels(groups, in_hand)
    ]
    others = [host for host in inputs.hosts if host in record.hosts and host not in (*record.done, *in_hand)]
    # No master can move to a host at which the run has stopped, until that host is done and its cordon is lifted.
    first = [host for repair in repairs for host in repair.hosts] or cordoned
    later = batches(restored, others, max(1, inputs.serial), inputs.min_replicas, first)
    # What follows from a failed check is no obstacle of its own.
    healed = _as_if_healthy(inputs, inputs.hosts, record.hosts) if unhealthy else restored
    obstacles = [unhealthy, *takedown_obstacles(healed, others, inputs.min_replicas)]
    if any(obstacles[1:]) and not all(
        node.host for group in groups for node in group.nodes if group.touched_by(others)
    ):
        obstacles += _once_matched(inputs)
    if MIN_REPLICAS not in inputs.waivers and (refused := refused_writes(inputs.masters, healed, others)):
        obstacles.append(f"{refused} To accept that, add {MIN_REPLICAS} to waivers.")
    return [in_hand, *later] if in_hand else later, obstacles


def _has_cordoned_replica_in_sync(group: MasterGroup, hosts: Sequence[str]) -> bool:
    return any(node.is_eligible and node.is_cordoned and node.address != group.master for node in group.on(hosts))


def _outside_the_inventory(groups: Sequence[MasterGroup]) -> list[str]:
    """Name the Sentinels without a known host. One that uses a second address of a host may be restarted anyway."""
    unmatched = abridged(sorted({it.address for group in groups for it in group.sentinels if not it.host}))
    return [f"The run may miss Sentinels that match no inventory host: {unmatched}."] if unmatched else []


def _outside_limit(hosts: Sequence[str], selected: Sequence[str]) -> str:
    outside = abridged(host for host in hosts if host not in selected)
    return outside and (
        f"--limit leaves out {outside}, which this run would maintain. "
        "Widen the limit, or set rolling_hosts to hosts within the limit."
    )


def _existing_cordons(cordoned: Sequence[str]) -> str:
    """Refuse a new maintenance if hosts are already ``cordoned``, that is, marked so that their nodes avoid promotion.

    The run would remove that mark afterwards, although somebody else has set it.
    """
    hosts = ", ".join(cordoned)
    return hosts and (
        f"rolling_cordon would lift the existing cordon on {hosts}. Leave such hosts out of rolling_hosts, or lift "
        "their cordon with the module cordon."
    )


def _state_file_lines(inputs: PlanInput, record: Record, is_resumed: bool) -> list[str]:
    """Return a line for the plan if the run resumes from the state file, or if that file is empty.

    Raises:
        RefusalError: The maintenance was left long ago. Its hosts may have changed since, so the operator must say that
            it goes on.
    """
    if not is_resumed:
        is_empty = inputs.has_state_file and not str(inputs.state or "").strip()
        return ["the state file is empty, so no host counts as done"] if is_empty else []
    last_s, now_s = time_s(record.worked_on_at), time_s(inputs.now)
    age_s = None if last_s is None or now_s is None else now_s - last_s
    age = "at an unknown time" if age_s is None else f"{_format_age(age_s)} ago"
    description = f"the maintenance that was begun at {record.began_at} and last worked on {age}"
    if not inputs.resume and (age_s is None or age_s > STALE_STATE_AGE_S):
        raise StateFileError(
            f"rolling_state_file belongs to {description}. To resume it, set rolling_resume=true. "
            "To maintain every host again, remove the file."
        )
    return [f"resumes {description}"]


def _format_age(seconds: float) -> str:
    size, unit = next((span for span in ((86_400, "day"), (3600, "hour")) if seconds >= 2 * span[0]), (60, "minute"))
    return counted(round(max(seconds, 0) / size), unit)


def too_late(not_after: str, now: str) -> str:
    """Return an error message if the deadline ``not_after`` has passed; otherwise empty.

    Both times are ISO 8601 in UTC, and compare as strings.
    """
    return f"it is past not_after ({not_after})" if not_after and now >= not_after else ""


def _after_deadline(inputs: PlanInput) -> str:
    why = too_late(inputs.not_after, inputs.now)
    return why and f"This run maintains no host: {why}."


def _held_nodes(inputs: PlanInput) -> list[str]:
    """Refuse the maintenance if an earlier ``recover`` has kept a node from replicating to preserve the node's data.

    A restart may lose that data, and the wait for the node to sync would never succeed.
    """
    found = (check for health in inputs.health for check in health.of_status("warning") if check.name == "no_hold")
    return [f"{check.detail}. {check.remedy}" for check in found if check.name not in inputs.waivers]


def _unhealthy(health: Sequence[Health], waivers: Sequence[str], excused: Mapping[str, Sequence[str]]) -> str:
    """Refuse the maintenance if a check of any master has failed and is not waived.

    A cause that several masters share is named once.

    Args:
        health: The results of health_check.
        waivers: The checks that are waived.
        excused: For each master, further checks that may fail.
    """
    causes: dict[str, tuple[str, list[str]]] = {}
    remedies: dict[str, str] = {}
    for result in health:
        waived = [*waivers, *excused.get(result.item, ())]
        for text in failed_checks(result, waived):
            # One login serves all masters, so it is refused by the nodes of each.
            fault = without_servers(text) if text.startswith(f"master_role: {PLURALS[NODE]} ") else text
            causes.setdefault(fault, (text, []))[1].append(result.item)
        remedies.update({check.detail: check.remedy for check in result.unwaived(waived) if check.remedy})
    failed = "; ".join(f"{abridged(names)}: {text}" for text, names in causes.values())
    return failed and " ".join([f"The pre-check failed: {failed}.", *dict.fromkeys(remedies.values())])


def failed_checks(health: Health, waivers: Sequence[str]) -> list[str]:
    """Return ``name: detail`` for each failed check that is not waived, or the reason why the checks could not run."""
    if "checks" not in health.raw:
        return [health.reason]
    return [f"{check.name}: {check.detail}" for check in root_causes(health.unwaived(waivers))]
