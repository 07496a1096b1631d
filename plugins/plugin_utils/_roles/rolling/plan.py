# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of the role rolling, before the first host: the order of the hosts, or why the maintenance is refused.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ....module_utils._input import addresses
from ....module_utils._input.times import time_s
from ....module_utils._model.abridged import abridged
from ....module_utils._model.condition import Condition
from ....module_utils._model.deliberate import MAY_BE_DELIBERATE
from ....module_utils._model.wording import counted
from ..._common.host_match import LookUp, no_dns
from ..._common.results import OF_A_SWITCHOVER, Result
from ..._records.health import Health
from ..._records.parser import parse
from ..checks import CURED_BY_A_MOVE
from ..difference_text import erased_sentinel_edits, ignored_passwords, restart_lines
from ..file_answers import Answer, FileDifference, NodeFile
from ..kinds import READY_MADE, kind_of
from .blocked_replicas import Repair, hidden_losses, plan_repairs, read_blockers, reopen_hosts
from .config_set import NodeEdits, edit_lines, edit_summary, edits_without_restart
from .due import idle_lines, lasting_doubts, with_due_hosts
from .forecast import BROKEN_CONFIG, Forecast, Observed, Turns, checks_start, forecast, touched_nodes
from .groups import MasterGroup, Node, RefusalError, Sentinel, cordoned_hosts, read_groups, with_stopped_sentinels
from .harms import usage_by_master
from .inventory import (
    hosts_found_indirectly,
    limit_warnings,
    named_hosts,
    refuse_duplicate_addresses,
    wanted_hosts,
    warn_of_unmatched_sentinels,
)
from .look import Server, restarts_nodes
from .losses import seen_by_plan, seen_from_hosts
from .mending import WrongFiles
from .obstacles import (
    after_deadline,
    as_if_healthy,
    as_refusal,
    by_address,
    existing_cordons,
    failed_prechecks,
    held_nodes,
    once_matched,
    outside_limit,
)
from .order import batches, shared_machine_obstacles
from .overwritten import overwritten_files
from .plan_input import PlanInput
from .plan_text import plan_lines, summary
from .reach import failed_earlier, moving_masters, of_selected_deployment, switchover_beyond_limit, within_limit
from .reachable_files import (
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
from .readiness import failed_save_warnings, judge_hosts
from .refused_writes import MIN_REPLICAS, refused_writes
from .saved_roles import wrong_roles
from .sentinel_edits import possibly_erased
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


@dataclass
class Plan:
    """The result of the plan, which the role registers as ``rolling_plan``.

    Attributes:
        refusal: Every obstacle; empty if the run may begin.
        wanted: The hosts to maintain. ``hosts`` also has those whose files a switchover rewrites.
        digests: The state file's key of that name.
        servers: Host -> the servers about which it is asked. ``files`` has their files, until those are compared.
        unmatched_pids: The PIDs of the Sentinels that match no inventory host.
        to_parse: The nodes whose servers are to parse their files, before the plan is made for the last time.
        to_set: The fields of ``NodeEdits`` for each node, if ``CONFIG SET`` applies the edits and no host is restarted.
        unjudged: The hosts whose restarts can be judged only at their turn.
        batches: The hosts that go down together, in their ``order``. ``serial`` has the size of each batch.
        interrupted: The hosts at which an interrupted run has left a switchover or a copy of a file.
        sound: The masters whose pre-check has found nothing to repair.
        edits: The fields of ``Edits``.
        to_mend: The files whose ``replicaof`` a real run corrects, or that it lets their Sentinels save again.
        until_mended: Those of the ``notes`` that are outdated once the run has mended those files.
        lines: What the plan prints. ``summary`` is the headline of a dry run, and ``notes`` end every summary.
        state: The first content of the state file. With ``keeps_state_file``, it is not stored.
        resolved: Host -> its addresses, if DNS or ``address_map`` has added one.
    """

    refusal: str = ""
    wanted: list[str] = field(default_factory=list)
    hosts: list[str] = field(default_factory=list)
    digests: dict[str, str] = field(default_factory=dict)
    servers: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    files: list[dict[str, Any]] = field(default_factory=list)
    sentinels: list[str] = field(default_factory=list)
    unmatched_pids: list[str] = field(default_factory=list)
    to_parse: list[str] = field(default_factory=list)
    to_set: list[dict[str, Any]] = field(default_factory=list)
    unjudged: list[str] = field(default_factory=list)
    batches: list[list[str]] = field(default_factory=list)
    order: list[str] = field(default_factory=list)
    serial: list[int] = field(default_factory=lambda: [1])
    interrupted: list[str] = field(default_factory=list)
    sound: list[str] = field(default_factory=list)
    edits: dict[str, Any] = field(default_factory=dict)
    to_mend: list[dict[str, Any]] = field(default_factory=list)
    until_mended: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    summary: str = ""
    notes: list[str] = field(default_factory=list)
    state: dict[str, Any] = field(default_factory=dict)
    keeps_state_file: bool = False
    resolved: dict[str, list[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class _Start:
    """Where the run starts from.

    Attributes:
        inputs: The plan's input, with the ``resolved`` addresses.
        groups: The masters.
        record: The state, with only the hosts that are due.
        repairs: The hosts that come first, so that their replicas can take over again.
        lines: What the plan says about the state file, and why each host is due.
        edits: Address of a node -> the edits that ``CONFIG SET`` applies. With any, ``record`` has no host.
    """

    inputs: PlanInput
    groups: list[MasterGroup]
    resolved: Mapping[str, tuple[str, ...]]
    record: Record
    is_resumed: bool
    repairs: list[Repair]
    lines: list[str]
    edits: Mapping[str, tuple[FileDifference, ...]]

    @functools.cached_property
    def left(self) -> list[str]:
        """The hosts that are still to be maintained."""
        return [host for host in self.record.hosts if host not in self.record.done]

    @functools.cached_property
    def cordoned(self) -> list[str]:
        """The hosts with a cordon that this maintenance would lift."""
        return cordoned_hosts(self.groups, self.left if self.inputs.cordon else self.record.cordoned)

    @functools.cached_property
    def visited(self) -> list[str]:
        """The hosts to maintain, and the others whose files a switchover rewrites."""
        limit = self.inputs.selected or self.inputs.hosts
        fellows = [host for host in _rewritten_hosts(self.groups, self.record) if host in limit]
        return [host for host in dict.fromkeys([*self.record.hosts, *fellows]) if host not in self.failed]

    @functools.cached_property
    def failed(self) -> list[str]:
        """The hosts that Ansible has dropped before this run. The run does not log in to them."""
        return [host for host, look in self.inputs.looks.items() if look.has_failed_earlier]

    @functools.cached_property
    def mounts(self) -> dict[str, Mount]:
        """The files of the servers in containers. Of a node that is down, only the state file knows."""
        down = {node.address for group in self.groups for node in group.nodes if not node.process.pid}
        stored = {address: parse(Mount, mount) for address, mount in self.record.mounts.items() if address in down}
        return stored | find_mounts(self.inputs.looks.values())

    @functools.cached_property
    def mounted_groups(self) -> list[MasterGroup]:
        """The masters, with the paths at which the hosts have the nodes' files."""
        return with_mounts(self.groups, self.mounts)

    @functools.cached_property
    def nodes(self) -> list[Node]:
        return [node for group in self.mounted_groups for node in group.nodes]

    @functools.cached_property
    def answers(self) -> list[Answer]:
        """What each host has shown about its files, and whether the user's own tasks maintain it."""
        looks = self.inputs.looks
        own = [host for host in self.record.hosts if looks.get(host, self.inputs).maintenance not in READY_MADE]
        return [replace(answer, has_own_tasks=answer.item.host in own) for answer in self.inputs.answers]

    @functools.cached_property
    def ready_made(self) -> list[str]:
        """The hosts that are left, apart from those on which the user's own tasks do the maintenance."""
        looks = self.inputs.looks
        return [host for host in self.left if host in looks and looks[host].maintenance in READY_MADE]

    @functools.cached_property
    def unjudged(self) -> list[str]:
        """The ``ready_made`` hosts whose files may still change.

        If a refusal would leave a node down or a switchover half done, all ``ready_made`` hosts count.
        """
        must_resume = self.record.pending or any(group.is_down_on(self.record.in_hand) for group in self.groups)
        return [host for host in self.ready_made if must_resume or self.inputs.looks[host].has_before_tasks]

    @functools.cached_property
    def forecast(self) -> Forecast:
        """The harm that the restarts would do."""
        inputs = self.inputs
        seen = Observed(
            self.mounted_groups, self.answers, inputs.running, usage_by_master(inputs.health), inputs.start_faults
        )
        turns = Turns(
            hosts=[host for host in self.left if host not in inputs.looks or restarts_nodes(inputs.looks[host])],
            predictable=[host for host in self.ready_made if host not in self.unjudged],
            with_after_tasks=[host for host, look in inputs.looks.items() if look.has_after_tasks],
        )
        return forecast(seen, turns, inputs.waivers)

    @functools.cached_property
    def to_set(self) -> list[NodeEdits]:
        edited = [node for node in self.nodes if node.address in self.edits]
        files = files_of(edited, {node.host for node in edited})
        return [NodeEdits(file, self.edits[file.address]) for file in files]

    @functools.cached_property
    def edited_hosts(self) -> list[str]:
        """The hosts whose edits need no restart."""
        return list(dict.fromkeys(node.file.host for node in self.to_set))

    @functools.cached_property
    def sentinel_files(self) -> list[NodeFile]:
        """The files of the Sentinels on the hosts that have answered. A dry run writes no note beside them."""
        answering = [host for host, look in self.inputs.looks.items() if look.has_answered]
        began_at = "" if self.inputs.is_dry_run else self.record.began_at
        return sentinel_files(self.groups, answering, self.mounts, began_at)

    def wrong_files(self, hosts: Collection[str]) -> WrongFiles:
        """Return the wrong roles in the files on ``hosts``, and every overwritten file of a Sentinel."""
        roles = wrong_roles(self.mounted_groups, self.answers_of(hosts), self.inputs.hosts, self.inputs.rewrite_config)
        return WrongFiles(roles, overwritten_files(self.sentinel_files, self.answers))

    def answers_of(self, hosts: Collection[str]) -> list[Answer]:
        return [answer for answer in self.answers if answer.item.host in hosts]


def plan(results: Result, look_up: LookUp = no_dns) -> dict[str, Any]:
    """Plan a rolling maintenance from the role's options and checks in ``results``. Return the fields of ``Plan``."""
    return vars(_plan(parse(PlanInput, results), look_up))


def _plan(inputs: PlanInput, look_up: LookUp) -> Plan:
    if inputs.failure:
        return Plan(refusal=inputs.failure)
    obstacles = list(inputs.missing)
    if not inputs.maintenance:
        obstacles.append(_NO_MAINTENANCE)
    try:
        start = _find_start(inputs, look_up)
    except RefusalError as refusal:
        # A state file is compared with the maintenance. If no maintenance is set, that comparison says nothing.
        if inputs.maintenance or not isinstance(refusal, StateFileError):
            obstacles.append(explain(refusal, inputs.state_path))
        return Plan(refusal=as_refusal(obstacles))
    order, unsafe = _remaining_batches(start.inputs, start.groups, start.record, start.cordoned, start.repairs)
    doomed, doubts = judge_hosts(inputs.looks, start.groups, start.left, inputs.waivers, bool(start.record.in_hand))
    obstacles += [*_obstacles_of_the_run(start), *unsafe, *doomed, *_obstacles_of_the_nodes(start)]
    if any(obstacles):
        lines = [as_refusal(obstacles), *start.wrong_files(inputs.hosts).in_refusal(start.failed)]
        return replace(_questions(start), refusal="\n".join(lines))
    return _accepted(start, order, doubts)


def _find_start(inputs: PlanInput, look_up: LookUp) -> _Start:
    """Match the hosts, read the state file, and leave out the hosts that are not due.

    Raises:
        RefusalError: The inventory does not fit the servers, or the state file stands in the way.
    """
    inputs, groups, wanted, resolved = _match_hosts(inputs, look_up)
    record, is_resumed = _starting_record(inputs, wanted, groups)
    record = within_limit(inputs, record, is_resumed)
    of_state_file = _state_file_lines(inputs, record, is_resumed)
    record, of_hosts = with_due_hosts(record, inputs.looks, inputs.answers, inputs.resume_with_new_hosts)
    edits = {} if is_resumed else edits_without_restart(inputs, record.hosts)
    if edits:
        record = replace(record, hosts=())
        of_hosts = idle_lines(record, {})
    # A restart repairs nothing on a host that already runs its files.
    up_to_date = record.done if kind_of(inputs.maintenance).compares else ()
    hopeful = [host for host in record.hosts if host not in up_to_date]
    repairs = plan_repairs(groups, inputs.health, inputs.waivers, hopeful)
    record = reopen_hosts(record, repairs)
    return _Start(inputs, groups, resolved, record, is_resumed, repairs, [*of_state_file, *of_hosts], edits)


def _obstacles_of_the_run(start: _Start) -> list[str]:
    inputs = start.inputs
    changed = [*start.left, *start.edited_hosts]
    obstacles = [after_deadline(inputs), outside_limit(changed, inputs.selected or changed)]
    moving = moving_masters(start.groups, start.record, inputs.give_back)
    obstacles.append(failed_earlier(start.failed, start.left, moving))
    # Only the look at the hosts shows whether the master's host is due.
    if start.record.left_out and inputs.looks:
        obstacles.append(switchover_beyond_limit(moving, inputs.selected))
    if not start.is_resumed:
        obstacles.append(existing_cordons(start.cordoned))
    return [*obstacles, *held_nodes(inputs)]


def _obstacles_of_the_nodes(start: _Start) -> list[str]:
    inputs = start.inputs
    not_begun = set(start.left) - set(start.record.in_hand)
    # A missing include also keeps the run from comparing, and a restart is no way out of that.
    broken = {harm.host for harm in start.forecast.sure if BROKEN_CONFIG in harm.waivers}
    return [
        *hidden_losses(start.groups, inputs.health, inputs.waivers, start.left),
        *lasting_doubts(inputs.looks, inputs.answers, not_begun - broken),
        *start.forecast.refusals,
    ]


def _questions(start: _Start) -> Plan:
    """Return the part of the plan that says what to ask the hosts. Even a refused run asks, to list every obstacle."""
    sentinels = [sentinel for group in start.groups for sentinel in group.sentinels]
    files = []
    # Every task of the run carries the finished plan, which has no more use for the files.
    if not start.inputs.answers:
        files = [*files_of(start.nodes, start.visited), *start.sentinel_files]
    return Plan(
        wanted=list(start.record.hosts),
        hosts=start.visited,
        digests=dict(start.record.digests),
        servers=_servers(start.groups, start.visited, start.record),
        files=list(map(asdict, files)),
        sentinels=_sentinel_addresses(start.groups),
        to_parse=_nodes_to_parse(start),
        unmatched_pids=[str(sentinel.process.pid) for sentinel in sentinels if not sentinel.host],
    )


def _nodes_to_parse(start: _Start) -> list[str]:
    judged = (host for host in start.ready_made if host not in start.unjudged)
    is_needed = any(checks_start(start.inputs.looks[host].kind) for host in judged)
    return touched_nodes(start.answers) if is_needed else []


def _sentinel_addresses(groups: Sequence[MasterGroup]) -> list[str]:
    return sorted({sentinel.address for group in groups for sentinel in group.sentinels})


def _accepted(start: _Start, order: list[list[str]], of_hosts: Sequence[str]) -> Plan:
    """Return the plan of a run that nothing refuses. ``of_hosts`` has the doubts from the look at the hosts."""
    inputs, groups = start.inputs, start.mounted_groups
    in_turn = [host for batch in order for host in batch]
    record = _opened_record(start, in_turn)
    edits, of_files = survey(start.answers, start.visited, record.hosts)
    asked = (*record.hosts, *record.skipped, *start.edited_hosts)
    # Any other maintenance writes a node's role in the turn of its host.
    wrong = start.wrong_files(asked if kind_of(inputs.maintenance).compares else ())
    until_mended = [] if inputs.is_dry_run else wrong.until_mended
    doubts = [*of_hosts, *_state_file_doubts(inputs), *_doubts(start, in_turn), *wrong.warnings(inputs.is_dry_run)]
    warnings = _warnings(start, in_turn)
    outsiders = [] if inputs.wanted else _outside_the_inventory(groups)
    untouched = [answer for answer in start.answers if answer.item.host not in (*in_turn, *record.done)]
    is_interrupted = order and (record.pending or edits["are_copied"])
    of_restarts = summary(groups, in_turn, inputs.looks, inputs.give_back)
    is_idle = not (start.is_resumed or record.hosts)
    return replace(
        _questions(start),
        to_set=list(map(asdict, start.to_set)),
        unjudged=start.unjudged,
        batches=order,
        order=in_turn,
        serial=[len(batch) for batch in order] or [1],
        interrupted=order[0] if is_interrupted else [],
        sound=[health.item for health in inputs.health if _is_sound(health)],
        edits={**edits, "mounts": record.mounts},
        to_mend=list(map(asdict, wrong.to_mend)),
        until_mended=until_mended,
        lines=[
            *start.lines,
            *(edit_lines(start.to_set) or plan_lines(groups, order, record, inputs.looks, inputs.give_back)),
            *restart_lines(start.answers_of((*in_turn, *record.skipped, *start.edited_hosts)), start.edits),
            *outsiders,
            *warnings,
            *(f"Warning: {doubt}" for doubt in doubts),
            *of_files,
            *left_out(groups, start.visited, start.left),
            *erased_sentinel_edits(untouched),
        ],
        summary=" ".join(filter(None, [edit_summary(start.to_set), of_restarts, *warnings])),
        notes=[*doubts, *until_mended, *outsiders],
        state=record.as_result(),
        # A later failback needs the record of the last maintenance, which a run without work must not replace.
        keeps_state_file=is_idle and bool(start.edits or read_record(inputs.state).hosts),
        resolved={host: list(addresses) for host, addresses in start.resolved.items()},
    )


def _opened_record(start: _Start, in_turn: Sequence[str]) -> Record:
    """Return the state with what the plan has seen, which a resumed run may be unable to see again."""
    inputs, record = start.inputs, start.record
    return replace(
        with_differences(with_looks(record, inputs.looks), start.answers, ()),
        is_open=True,
        mounts={address: asdict(mount) for address, mount in start.mounts.items()},
        # What an interrupted run's watcher has seen is not known.
        has_unsure_roles=record.has_unsure_roles or record.is_drained,
        saving=seen_by_plan(record.saving, seen_from_hosts(start.nodes, start.answers), _begun(start.groups, record)),
        sentinels=tuple(_sentinel_addresses(start.groups)),
        asked_sentinels=_normalize_sentinels(inputs.sentinels),
        down_servers=() if in_turn else _down_servers(inputs),
        blocked_before=_list_blocked_before(inputs, start.groups, record),
    )


def _warnings(start: _Start, in_turn: Sequence[str]) -> list[str]:
    """Return the warnings about the deployment, which the headline of a dry run repeats."""
    restored = [group.restored(start.record.in_hand) for group in start.groups]
    warnings = []
    if refused := refused_writes(start.inputs.masters, restored, in_turn):
        warnings.append(f"Warning: {refused}")
    warnings += warn_of_unmatched_sentinels(start.groups)
    warnings += [repair.warning for repair in start.repairs]
    warnings += [f"Warning: {obstacle}" for obstacle in shared_machine_obstacles(start.groups, in_turn)]
    return [*warnings, *start.forecast.warnings]


def _doubts(start: _Start, in_turn: Sequence[str]) -> list[str]:
    """Return the warnings about the nodes, which the summary of a real run repeats."""
    inputs, groups = start.inputs, start.mounted_groups
    return [
        *unsaved_role_warnings(groups, start.answers, in_turn, inputs.rewrite_config),
        *shadowed_edits(start.answers),
        *ignored_passwords(start.answers_of((*in_turn, *start.record.skipped, *start.edited_hosts))),
        *failed_save_warnings(inputs.masters, groups, in_turn),
        *limit_warnings(groups, in_turn, inputs.selected),
        # The run before may have ended between a switchover and the restart.
        *possibly_erased(start.answers_of(in_turn if start.record.moves or start.record.pending else ())),
    ]


def _state_file_doubts(inputs: PlanInput) -> list[str]:
    doubts = []
    if inputs.lacks_state_folder:
        doubts.append(f"A real run cannot write the state file {inputs.state_path}. Create its folder.")
    if any(inputs.state_path.startswith(f"{folder.rstrip('/')}/") for folder in inputs.job_folders):
        doubts.append(
            f"AWX may delete the state file {inputs.state_path} with this job, and then a stopped run cannot resume. Set "
            "rolling_state_file to a path that is exposed to isolated jobs (docs/guides/awx.md#keep-reports-and-state)."
        )
    return doubts


def _down_servers(inputs: PlanInput) -> tuple[str, ...]:
    down = (Condition.DEAD, Condition.UNREACHABLE)
    nodes = [row.address for view in inputs.masters.values() for row in view.nodes if row.state in down]
    sentinels = (row.address for view in inputs.masters.values() for row in view.sentinels if row.error)
    return (*nodes, *dict.fromkeys(sentinels))


def _is_sound(health: Health) -> bool:
    findings = (*health.problems, *health.of_status("warning"))
    return bool(health.checks) and all(finding.name in MAY_BE_DELIBERATE for finding in findings)


def _match_hosts(
    inputs: PlanInput, look_up: LookUp
) -> tuple[PlanInput, list[MasterGroup], list[str], dict[str, tuple[str, ...]]]:
    """Return the input with the addresses found indirectly, the masters, the hosts to maintain, and those addresses.

    Raises:
        RefusalError: The inventory does not fit the servers. The message also tells what would be refused if it did.
    """
    inventory = list(inputs.hosts)
    named = named_hosts(inputs.wanted, inputs.groups, inventory)
    groups = read_groups(inputs.masters, inputs.hosts, named, inputs.shared)
    resolved = hosts_found_indirectly(groups, inputs.hosts, named, inputs.address_map, look_up)
    inputs = replace(inputs, hosts={**inputs.hosts, **resolved})
    try:
        refuse_duplicate_addresses(inputs.masters, {name: inputs.hosts[name] for name in named or inventory})
        groups = read_groups(inputs.masters, inputs.hosts, named, inputs.shared, inputs.maintenance, inputs.waivers)
        named = of_selected_deployment(inputs, named, groups)
        return inputs, groups, wanted_hosts(inputs.wanted, named, inventory, groups), resolved
    except RefusalError as refusal:
        # No inventory helps a deployment on one machine.
        unmatched = "" if one_machine_obstacle(by_address(inputs)) else str(refusal)
        unhealthy = failed_prechecks(inputs.health, [*inputs.waivers, *CURED_BY_A_MOVE], {})
        raise RefusalError("\n".join(filter(None, [unmatched, unhealthy, *once_matched(inputs)]))) from None


def _servers(groups: Sequence[MasterGroup], hosts: Sequence[str], record: Record) -> dict[str, list[dict[str, Any]]]:
    """Return, for each host, the servers whose units it is to be asked for."""
    found: dict[str, list[dict[str, Any]]] = {host: [] for host in hosts}
    for server in servers_on(groups, hosts):
        earlier = (record.units.get(server.address, ""), record.owners.get(server.address, ""))
        file = server.config_file or record.config_files.get(server.address, "")
        asked = Server(server.address, server.process.pid, isinstance(server, Sentinel), *earlier, file)
        found[server.host].append(asdict(asked))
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
    return any(
        node.address in (group.master, record.masters.get(group.name)) for node in group.possibly_on(record.hosts)
    )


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

    Hosts that an earlier run began come first. Next come the hosts in ``repairs``, whose replicas cannot be promoted,
    or else the ``cordoned`` hosts, which are marked to avoid promotion.
    """
    in_hand = [host for host in record.in_hand if host not in record.done]
    old_masters = {move.name: move.old_master for move in record.pending}
    # This run finishes the work of an interrupted one, so it ignores the checks of the masters which that left unhealthy.
    unfinished = {*old_masters, *(group.name for group in groups if group.is_down_on(in_hand))}
    health = [result for result in inputs.health if result.item not in unfinished]
    excused = _excused_checks(groups, record, cordoned, repairs)
    unhealthy = failed_prechecks(health, [*inputs.waivers, *CURED_BY_A_MOVE], excused)

    restored = [
        group.restored(in_hand, old_masters.get(group.name, "")) for group in with_stopped_sentinels(groups, in_hand)
    ]
    not_begun = set(record.hosts) - {*record.done, *in_hand}
    others = [host for host in inputs.hosts if host in not_begun]
    to_repair = [host for repair in repairs for host in repair.hosts]
    # No master can move to a host at which the run has stopped, until that host is done and its cordon is lifted.
    first = to_repair or cordoned
    order = batches(restored, others, max(1, inputs.serial), inputs.min_replicas, first)
    if in_hand:
        order.insert(0, in_hand)

    # What follows from a failed check is no obstacle of its own.
    healed = as_if_healthy(inputs, inputs.hosts, record.hosts) if unhealthy else restored
    return order, [unhealthy, *_obstacles_to_takedown(inputs, groups, healed, others)]


def _excused_checks(
    groups: Sequence[MasterGroup], record: Record, cordoned: Sequence[str], repairs: Sequence[Repair]
) -> dict[str, Sequence[str]]:
    """Return the checks that may fail although they are not waived, by the name of the master."""
    excused: dict[str, Sequence[str]] = {}
    for group in groups:
        # A replica in sync that this maintenance has cordoned counts as eligible.
        if _has_cordoned_replica_in_sync(group, cordoned):
            excused[group.name] = ["fit_replicas"]
    for repair in repairs:
        excused[repair.group.name] = repair.checks
    for group in groups:
        if not _moves(group, record):
            excused[group.name] = [*excused.get(group.name, ()), *OF_A_SWITCHOVER]
    return excused


def _obstacles_to_takedown(
    inputs: PlanInput, groups: Sequence[MasterGroup], healed: Sequence[MasterGroup], hosts: Sequence[str]
) -> list[str]:
    """Return why ``hosts`` cannot go down. ``healed`` has the masters of ``groups`` without their passing faults."""
    obstacles = takedown_obstacles(healed, hosts, inputs.min_replicas)
    nodes = (node for group in groups if group.touched_by(hosts) for node in group.nodes)
    has_unmatched_node = any(not node.host for node in nodes)
    if obstacles and has_unmatched_node:
        obstacles += once_matched(inputs)
    if MIN_REPLICAS not in inputs.waivers and (refused := refused_writes(inputs.masters, healed, hosts)):
        obstacles.append(f"{refused} To accept that, add {MIN_REPLICAS} to waivers.")
    return obstacles


def _has_cordoned_replica_in_sync(group: MasterGroup, hosts: Sequence[str]) -> bool:
    return any(node.is_eligible and node.is_cordoned and node.address != group.master for node in group.on(hosts))


def _outside_the_inventory(groups: Sequence[MasterGroup]) -> list[str]:
    """Name the Sentinels without a known host. One that uses a second address of a host may be restarted anyway."""
    unmatched = abridged(
        sorted({sentinel.address for group in groups for sentinel in group.sentinels if not sentinel.host})
    )
    return [f"The run may miss Sentinels that match no inventory host: {unmatched}."] if unmatched else []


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
