# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of the role rolling, before the first host: the order of the hosts, or why the maintenance is refused.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from ....module_utils._input import addresses
from ....module_utils._input.times import time_s
from ..._common.results import NOT_KNOWN_WHY, Result
from ..._common.text import listed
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


def plan(seen: Result) -> dict[str, Any]:
    """The order of the hosts, or why there is none.

    Args:
        seen: ``masters``, ``hosts`` (inventory host -> its addresses), ``groups``, ``wanted``, ``serial``, ``min_replicas``, ``give_back``, ``state`` (text of
            the state file), ``now``, ``maintenance``,
            ``missing`` (a sentence for each task file that was not found), ``sentinels`` (as given), ``health`` (results of health_check),
            ``waivers``, ``not_after``, ``resume``, ``has_state_file``, ``cordon``.
    """
    inventory = list(seen["hosts"])
    nothing: dict[str, Any] = {"refusal": "", "batches": [], "order": [], "serial": [1], "lines": [], "state": {}}
    try:
        if not seen.get("maintenance"):
            raise RefusalError(
                "Set rolling_maintenance_tasks to restart, reboot, upgrade, or the path of your own task file."
            )
        if missing := seen.get("missing"):
            raise RefusalError(" ".join(missing))
        named = named_hosts(seen.get("wanted"), seen.get("groups") or {}, inventory)
        refuse_second_names(seen["masters"], {name: seen["hosts"][name] for name in named or inventory})
        groups = read_groups(seen["masters"], these_first(named, seen["hosts"]))
        wanted = wanted_hosts(seen.get("wanted"), named, inventory, groups)
        record = read_record(seen.get("state"))
        stored = record
        record = resume_or_begin(
            record, str(seen["maintenance"]), wanted, groups, str(seen["now"]), bool(seen.get("give_back"))
        )
        said = _about_the_file(seen, record, is_resumed=record is stored)
        _refuse_late(seen, str(seen["now"]))
        left = [host for host in wanted if host not in record.done]
        cordoned = cordoned_hosts(groups, left) if seen.get("cordon") else []
        if record is not stored:
            _refuse_earlier_cordons(cordoned)
        order = _order(seen, groups, record, cordoned)
    except RefusalError as refusal:
        return {**nothing, "refusal": f"{refusal} Nothing was done."}
    sentinels = sorted({sentinel.address for group in groups for sentinel in group.sentinels})
    record = replace(record, is_open=True, sentinels=tuple(sentinels), asked_sentinels=_asked(seen.get("sentinels")))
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


def _order(seen: Result, groups: Sequence[MasterGroup], record: Record, cordoned: Sequence[str]) -> list[list[str]]:
    """The hosts that are left, in batches. Those that an earlier run has begun come first.

    The checks of a master that this maintenance itself has left unhealthy do not count. The run finishes its move and its host, and waits for it.

    Raises:
        RefusalError: A check has failed, or a host cannot be taken down.
    """
    in_hand = [host for host in record.in_hand if host not in record.done]
    moving = {move.name: move.old_master for move in record.pending}
    unfinished = {*moving, *(group.name for group in groups if group.is_down_on(in_hand))}
    health = [result for result in seen.get("health") or () if result.get("item") not in unfinished]
    own_cordon = [group.name for group in groups if _has_cordoned_replica_in_sync(group, cordoned)]
    _refuse_unhealthy(health, [*listed(seen.get("waivers")), *CURED_BY_A_MOVE], own_cordon)
    restored = [group.restored(in_hand, moving.get(group.name, "")) for group in groups]
    others = [host for host in seen["hosts"] if host in record.hosts and host not in (*record.done, *in_hand)]
    # No master can move to a host at which the run has stopped, until that host is done and its cordon is lifted.
    later = batches(restored, others, max(1, int(seen["serial"])), int(seen["min_replicas"]), first=cordoned)
    return [in_hand, *later] if in_hand else later


def _has_cordoned_replica_in_sync(group: MasterGroup, hosts: Sequence[str]) -> bool:
    return any(node.is_eligible and node.is_cordoned and node.address != group.master for node in group.on(hosts))


def _refuse_earlier_cordons(cordoned: Sequence[str]) -> None:
    """Refuse to begin a maintenance that would lift a cordon which it has not set."""
    if cordoned:
        raise RefusalError(
            f"rolling_cordon would lift the cordon that is on {', '.join(cordoned)} already. "
            "Leave such hosts out of rolling_hosts, or lift their cordon with the module cordon."
        )


def _about_the_file(seen: Result, record: Record, is_resumed: bool) -> list[str]:
    """The line that says what the state file means for this run.

    Raises:
        RefusalError: The maintenance was left long ago. Its hosts may have changed since, so the operator must say that it goes on.
    """
    if not is_resumed:
        is_empty = seen.get("has_state_file") and not str(seen.get("state") or "").strip()
        return ["the state file is empty, so no host counts as done"] if is_empty else []
    last_s, now_s = time_s(record.worked_on_at), time_s(seen["now"])
    age_s = None if last_s is None or now_s is None else now_s - last_s
    age = "at an unknown time" if age_s is None else f"{_rounded(age_s)} ago"
    said = f"the maintenance that was begun at {record.began_at} and last worked on {age}"
    if not seen.get("resume") and (age_s is None or age_s > OLD_AFTER_S):
        raise RefusalError(
            f"rolling_state_file belongs to {said}. To resume it, set rolling_resume=true. To maintain every host again, remove the file."
        )
    return [f"resumes {said}"]


def _rounded(seconds: float) -> str:
    size, unit = next((it for it in ((86_400, "days"), (3600, "hours")) if seconds >= 2 * it[0]), (60, "minutes"))
    return f"{max(seconds, 0) / size:.0f} {unit}"


def too_late(seen: Result, now: str) -> str:
    """Why no host may be begun at this time; empty if the window is open. Both times have one form, so they compare as texts."""
    not_after = str(seen.get("not_after") or "")
    return f"it is past not_after ({not_after})" if not_after and now >= not_after else ""


def _refuse_late(seen: Result, now: str) -> None:
    if why := too_late(seen, now):
        raise RefusalError(f"No host was started: {why}.")


def _refuse_unhealthy(health: Sequence[Result], waivers: Sequence[str], own_cordon: Sequence[str]) -> None:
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
        waived = [*waivers, *(["fit_replicas"] if result.get("item") in own_cordon else [])]
        for name, text in failed_checks([result], waived):
            causes.setdefault(text, []).append(name)
    if causes:
        failed = "; ".join(f"{_some(names)}: {text}" for text, names in causes.items())
        raise RefusalError(f"The pre-check failed: {failed}.")


def failed_checks(health: Iterable[Result], waivers: Iterable[str]) -> list[tuple[str, str]]:
    """The failed checks that are not waived, each as the name of the master and a text with the check and its detail."""
    waived = set(waivers)
    found = []
    for result in health:
        if result.get("skipped"):
            continue  # the check is switched off
        name = str(result.get("item") or "")
        if "checks" not in result:
            found.append((name, str(result.get("msg") or NOT_KNOWN_WHY)))
        for check in result.get("checks") or ():
            if check["status"] == "critical" and check["name"] not in waived:
                found.append((name, f"{check['name']}: {check['detail']}"))
    return found


def _plan_lines(groups: Sequence[MasterGroup], order: Sequence[Sequence[str]], record: Record) -> list[str]:
    lines = [f"done before: {', '.join(record.done)}"] if record.done else []
    if record.in_hand:
        lines.append(f"not finished: {', '.join(record.in_hand)}. The run resumes there, and repeats its tasks.")
    for number, batch in enumerate(order, 1):
        for host in batch:
            masters = sorted(group.name for group in groups if group.master_on([host]))
            carried = f"leaves {_some(masters)}" if masters else "has no master now"
            lines.append(f"{number:>3}. {host}: {carried}")
    return lines or ["every host is done"]


def _some(names: Sequence[str], most: int = 8) -> str:
    more = f" and {len(names) - most} more" if len(names) > most else ""
    return ", ".join(names[:most]) + more
