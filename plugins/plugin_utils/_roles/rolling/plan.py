# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of the role rolling, before the first host: the order of the hosts, or why the maintenance is refused.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils._input import addresses
from ....module_utils._input.times import time_s
from ..._common.results import Result
from ..._common.text import abridged
from ..._records.health import Health, MasterView
from ..._records.parser import Names, parse
from ..checks import CURED_BY_A_MOVE
from .order import (
    MasterGroup,
    RefusalError,
    batches,
    cordoned_hosts,
    named_hosts,
    read_groups,
    refuse_second_names,
    these_first,
    wanted_hosts,
)
from .state_file import Record, read_record, resume_or_begin, stored_sentinels

OLD_AFTER_S = 7 * 86_400
"""A maintenance may take several nights, or go on in next week's window."""


@dataclass(frozen=True)
class PlanInput:
    """The options of the role, and what it has seen before the first host.

    Attributes:
        wanted: The option ``hosts``.
        selected: The hosts of ``--limit``; none without a limit.
        hosts: Inventory host -> its addresses.
        missing: A sentence for each task file that was not found.
        sentinels: The Sentinels as the operator has named them.
        state: The text of the state file.
        health: The pre-check of each master.
    """

    maintenance: str
    wanted: Names
    selected: Names
    serial: int
    min_replicas: int
    give_back: bool
    cordon: bool
    resume: bool
    waivers: Names
    not_after: str
    now: str
    hosts: Mapping[str, tuple[str, ...]]
    groups: Result
    missing: tuple[str, ...]
    sentinels: object
    state: object
    has_state_file: bool
    masters: Mapping[str, MasterView]
    health: tuple[Health, ...]


def plan(results: Result) -> dict[str, Any]:
    """The order of the hosts, or why there is none."""
    seen = parse(PlanInput, results)
    inventory = list(seen.hosts)
    nothing: dict[str, Any] = {"refusal": "", "batches": [], "order": [], "serial": [1], "lines": [], "state": {}}
    try:
        if not seen.maintenance:
            raise RefusalError(
                "Set rolling_maintenance_tasks to restart, reboot, upgrade, or the path of your own task file."
            )
        if missing := seen.missing:
            raise RefusalError(" ".join(missing))
        named = named_hosts(seen.wanted, seen.groups, inventory)
        refuse_second_names(seen.masters, {name: seen.hosts[name] for name in named or inventory})
        groups = read_groups(seen.masters, these_first(named, seen.hosts))
        wanted = wanted_hosts(seen.wanted, named, inventory, groups)
        record = read_record(seen.state)
        stored = record
        record = resume_or_begin(record, seen.maintenance, wanted, groups, seen.now, seen.give_back)
        said = _state_file_lines(seen, record, is_resumed=record is stored)
        _refuse_late(seen, seen.now)
        left = [host for host in wanted if host not in record.done]
        _refuse_outside_limit(left, seen.selected or left)
        cordoned = cordoned_hosts(groups, left) if seen.cordon else []
        if record is not stored:
            _refuse_earlier_cordons(cordoned)
        _refuse_holds(seen)
        order = _order(seen, groups, record, cordoned)
    except RefusalError as refusal:
        return {**nothing, "refusal": f"{refusal} Nothing was done."}
    sentinels = sorted({sentinel.address for group in groups for sentinel in group.sentinels})
    record = replace(record, is_open=True, sentinels=tuple(sentinels), asked_sentinels=_asked(seen.sentinels))
    return {
        **nothing,
        "batches": order,
        "order": [host for batch in order for host in batch],
        "serial": [len(batch) for batch in order] or [1],
        "lines": [*said, *_plan_lines(groups, order, record)],
        "state": record.as_result(),
        "sentinels": sentinels,
    }


def connection(options: Result, state: object) -> dict[str, Any]:
    """The options of the connection for the plan. A run that resumes asks every Sentinel, because the named one may be stopped."""
    sentinels = stored_sentinels(state, _asked(options.get("sentinels")))
    return {**options, **({"sentinels": sentinels} if sentinels else {})}


def _asked(sentinels: Any) -> tuple[str, ...]:
    return tuple(map(str, addresses.sentinels(sentinels or "", tls=True)))


def _order(seen: PlanInput, groups: Sequence[MasterGroup], record: Record, cordoned: Sequence[str]) -> list[list[str]]:
    """The hosts that are left, in batches. Those that an earlier run has begun come first.

    The checks of a master that this maintenance itself has left unhealthy do not count. The run finishes its move and its host, and waits for it.

    Raises:
        RefusalError: A check has failed, or a host cannot be taken down.
    """
    in_hand = [host for host in record.in_hand if host not in record.done]
    moving = {move.name: move.old_master for move in record.pending}
    unfinished = {*moving, *(group.name for group in groups if group.is_down_on(in_hand))}
    health = [result for result in seen.health if result.item not in unfinished]
    own_cordon = [group.name for group in groups if _has_cordoned_replica_in_sync(group, cordoned)]
    _refuse_unhealthy(health, [*seen.waivers, *CURED_BY_A_MOVE], own_cordon)
    restored = [group.restored(in_hand, moving.get(group.name, "")) for group in groups]
    others = [host for host in seen.hosts if host in record.hosts and host not in (*record.done, *in_hand)]
    # No master can move to a host at which the run has stopped, until that host is done and its cordon is lifted.
    later = batches(restored, others, max(1, seen.serial), seen.min_replicas, first=cordoned)
    return [in_hand, *later] if in_hand else later


def _has_cordoned_replica_in_sync(group: MasterGroup, hosts: Sequence[str]) -> bool:
    return any(node.is_eligible and node.is_cordoned and node.address != group.master for node in group.on(hosts))


def _refuse_outside_limit(hosts: Sequence[str], selected: Sequence[str]) -> None:
    if outside := [host for host in hosts if host not in selected]:
        raise RefusalError(
            f"--limit leaves out {abridged(outside)}, which this run would maintain. Widen the limit, or name only its hosts in rolling_hosts."
        )


def _refuse_earlier_cordons(cordoned: Sequence[str]) -> None:
    """Refuse to begin a maintenance that would lift a cordon which it has not set."""
    if cordoned:
        raise RefusalError(
            f"rolling_cordon would lift the cordon that is on {', '.join(cordoned)} already. "
            "Leave such hosts out of rolling_hosts, or lift their cordon with the module cordon."
        )


def _state_file_lines(seen: PlanInput, record: Record, is_resumed: bool) -> list[str]:
    """The line that says what the state file means for this run.

    Raises:
        RefusalError: The maintenance was left long ago. Its hosts may have changed since, so the operator must say that it goes on.
    """
    if not is_resumed:
        is_empty = seen.has_state_file and not str(seen.state or "").strip()
        return ["the state file is empty, so no host counts as done"] if is_empty else []
    last_s, now_s = time_s(record.worked_on_at), time_s(seen.now)
    age_s = None if last_s is None or now_s is None else now_s - last_s
    age = "at an unknown time" if age_s is None else f"{_rounded(age_s)} ago"
    said = f"the maintenance that was begun at {record.began_at} and last worked on {age}"
    if not seen.resume and (age_s is None or age_s > OLD_AFTER_S):
        raise RefusalError(
            f"rolling_state_file belongs to {said}. To resume it, set rolling_resume=true. To maintain every host again, remove the file."
        )
    return [f"resumes {said}"]


def _rounded(seconds: float) -> str:
    size, unit = next((span for span in ((86_400, "days"), (3600, "hours")) if seconds >= 2 * span[0]), (60, "minutes"))
    return f"{max(seconds, 0) / size:.0f} {unit}"


def too_late(not_after: str, now: str) -> str:
    """Why no host may be begun at this time; empty if the window is open. Both times have one form, so they compare as texts."""
    return f"it is past not_after ({not_after})" if not_after and now >= not_after else ""


def _refuse_late(seen: PlanInput, now: str) -> None:
    if why := too_late(seen.not_after, now):
        raise RefusalError(f"No host was started: {why}.")


def _refuse_holds(seen: PlanInput) -> None:
    """A restart may lose the data of a held node, and no wait for it would end."""
    for health in seen.health:
        for check in health.of_status("warning"):
            if check.name == "no_hold" and check.name not in seen.waivers:
                raise RefusalError(f"{check.detail}. {check.remedy}")


def _refuse_unhealthy(health: Sequence[Health], waivers: Sequence[str], own_cordon: Sequence[str]) -> None:
    """Refuse the maintenance if a check of any master has failed and is not waived. A cause that several masters share is named once.

    Args:
        health: The results of health_check.
        waivers: The checks that are waived.
        own_cordon: The masters with a replica that is in sync, and that this maintenance has cordoned. It counts as eligible.

    Raises:
        RefusalError: Such a check has failed.
    """
    causes: dict[str, list[str]] = {}
    for result in health:
        waived = [*waivers, *(["fit_replicas"] if result.item in own_cordon else [])]
        for text in failed_checks(result, waived):
            causes.setdefault(text, []).append(result.item)
    if causes:
        failed = "; ".join(f"{abridged(names)}: {text}" for text, names in causes.items())
        raise RefusalError(f"The pre-check failed: {failed}.")


def failed_checks(health: Health, waivers: Sequence[str]) -> list[str]:
    """Each failed check that is not waived, with its detail; or why the checks could not run."""
    if "checks" not in health.raw:
        return [health.reason]
    return [f"{check.name}: {check.detail}" for check in health.unwaived(waivers)]


def _plan_lines(groups: Sequence[MasterGroup], order: Sequence[Sequence[str]], record: Record) -> list[str]:
    lines = [f"done before: {', '.join(record.done)}"] if record.done else []
    if record.in_hand:
        lines.append(f"not finished: {', '.join(record.in_hand)}. The run resumes there, and repeats its tasks.")
    for number, batch in enumerate(order, 1):
        for host in batch:
            masters = sorted(group.name for group in groups if group.master_on([host]))
            carried = f"leaves {abridged(masters)}" if masters else "has no master now"
            lines.append(f"{number:>3}. {host}: {carried}")
    return lines or ["every host is done"]
