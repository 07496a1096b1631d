# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of the role rolling: whether the next host may go, and what is left to do.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ....module_utils._input.times import time_s
from ..._common.host_match import host_part
from ..._common.text import listed
from ..window import moves_of
from .order import (
    Group,
    RefusalError,
    Result,
    batches,
    expected,
    named_hosts,
    read_groups,
    refuse_second_names,
    targets,
    these_first,
    wanted_hosts,
    why_not,
)
from .state_file import Record, finish, go_on, read_record

READY_MADE = ("restart", "reboot", "upgrade")
"""The kinds of maintenance that come with the role."""

OLD_AFTER_S = 7 * 86_400
"""A maintenance may take several nights, or go on in next week's window."""

NOT_KNOWN_WHY = "it is not known why"


def plan(seen: Result) -> dict[str, Any]:
    """The order of the hosts, or why there is none.

    Args:
        seen: ``masters``, ``hosts`` (inventory host -> its addresses), ``groups``, ``wanted``, ``serial``, ``min_replicas``, ``give_back``, ``state`` (text of
            the state file), ``now``, ``maintenance``, ``missing`` (files of tasks that do not exist), ``health`` (results of health_check),
            ``waivers``, ``not_after``, ``resume``, ``has_state_file``.
    """
    places = list(seen["hosts"])
    nothing: dict[str, Any] = {"refusal": "", "batches": [], "order": [], "serial": [1], "lines": [], "state": {}}
    try:
        if not seen.get("maintenance"):
            raise RefusalError(
                "Say in rolling_maintenance_tasks what is to be done: restart, reboot, upgrade, or a file of tasks of your own."
            )
        if missing := seen.get("missing"):
            raise RefusalError(f"There is no file {', '.join(missing)}.")
        named = named_hosts(seen.get("wanted"), seen.get("groups") or {}, places)
        refuse_second_names(seen["masters"], {name: seen["hosts"][name] for name in named or places})
        groups = read_groups(seen["masters"], these_first(named, seen["hosts"]))
        wanted = wanted_hosts(seen.get("wanted"), named, places, groups)
        record = read_record(seen.get("state"))
        stored = record
        record = go_on(record, str(seen["maintenance"]), wanted, groups, str(seen["now"]), bool(seen.get("give_back")))
        said = _about_the_file(seen, record, is_resumed=record is stored)
        _refuse_late(seen, str(seen["now"]))
        _refuse_unfit(seen)
        left = [host for host in wanted if host not in record.done]
        order = batches(groups, left, max(1, int(seen["serial"])), int(seen["min_replicas"]))
    except RefusalError as refusal:
        return {**nothing, "refusal": f"{refusal} Nothing was done."}
    return {
        **nothing,
        "batches": order,
        "order": [host for batch in order for host in batch],
        "serial": [len(batch) for batch in order] or [1],
        "lines": [*said, *_plan_lines(groups, order, record)],
        "state": record.as_result(),
        "sentinels": sorted({watcher.address for group in groups for watcher in group.watchers}),
    }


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
            f"The file rolling_state_file is of {said}. To go on with it, set rolling_resume=true. To maintain every host again, remove the file."
        )
    return [f"goes on with {said}"]


def _rounded(seconds: float) -> str:
    size, unit = next((it for it in ((86_400, "days"), (3600, "hours")) if seconds >= 2 * it[0]), (60, "minutes"))
    return f"{max(seconds, 0) / size:.0f} {unit}"


def _too_late(seen: Result, now: str) -> str:
    """Why no host may be begun at this time; empty if the window is open. Both times have one form, so they compare as texts."""
    not_after = str(seen.get("not_after") or "")
    return f"it is past not_after ({not_after})" if not_after and now >= not_after else ""


def _refuse_late(seen: Result, now: str) -> None:
    if why := _too_late(seen, now):
        raise RefusalError(f"No host is begun: {why}.")


def _refuse_unfit(seen: Result) -> None:
    """Refuse the maintenance if a check of any master has failed and is not waived.

    Raises:
        RefusalError: Such a check has failed.
    """
    waivers = set(listed(seen.get("waivers")))
    failed = [f"{name}: {text}" for name, text in failed_checks(seen.get("health") or (), waivers)]
    if failed:
        raise RefusalError(f"The deployment is not fit: {'; '.join(failed)}.")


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


def _plan_lines(groups: Sequence[Group], order: Sequence[Sequence[str]], record: Record) -> list[str]:
    lines = [f"done before: {', '.join(record.done)}"] if record.done else []
    for number, batch in enumerate(order, 1):
        for host in batch:
            masters = sorted(group.name for group in groups if group.master_on([host]))
            carried = f"leaves {_some(masters)}" if masters else "has no master now"
            lines.append(f"{number:>3}. {host}: {carried}")
    return lines or ["every host is done"]


def _some(names: Sequence[str], most: int = 8) -> str:
    more = f" and {len(names) - most} more" if len(names) > most else ""
    return ", ".join(names[:most]) + more


def step(seen: Result) -> dict[str, Any]:
    """What to do with the hosts of this batch, or why to stop.

    Args:
        seen: ``batch``, ``look`` (result of topology_info), ``hosts`` (inventory host -> its addresses), ``state`` (text of the state file),
            ``min_replicas``, ``min_sentinels``, ``waivers``, ``lost`` (the hosts that Ansible can no longer reach). As soon as they exist: the
            results ``drain``, ``wait`` and ``health``, and in ``hurt`` the messages of failed tasks, by host and stage.
    """
    batch = [str(host) for host in seen["batch"]]
    found: dict[str, Any] = {
        "refusal": "",
        "leave": [],
        "master_names": [],
        "targets": {},
        "expected": {},
        "touched": [],
        "lines": [],
    }
    look = seen.get("look") or {}
    if "masters" not in look:
        return {**found, "refusal": str(look.get("msg") or NOT_KNOWN_WHY)}
    try:
        record = read_record(seen.get("state"))
    except RefusalError as refusal:
        return {**found, "refusal": str(refusal)}
    groups = read_groups(look["masters"], these_first(record.hosts, seen["hosts"]))
    leaving = [group for group in groups if group.master_on(batch)]
    chosen = targets(groups, batch, record.done)
    back = expected(groups, batch, int(seen.get("min_sentinels") or 0))
    return {
        "refusal": why_not(groups, batch, int(seen["min_replicas"])),
        "leave": sorted({host_part(node.address) for group in groups for node in group.on(batch)}),
        "master_names": [group.name for group in leaving],
        "targets": chosen,
        "expected": back,
        # A master that has only Sentinels on these hosts needs no check: the role has already waited for these Sentinels.
        "touched": [group.name for group in groups if group.on(batch)],
        "lines": [
            f"{', '.join(batch)}: {len(record.done)} of {len(record.hosts)} hosts are done",
            *(f"  {group.name} leaves {group.master}{_to(chosen.get(group.name))}" for group in leaving),
        ],
    }


def _to(target: str | None) -> str:
    return f" for {target}" if target else ""


STAGES = {
    "late": "because the window is over",
    "look": "before anything was done to it",
    "lost": "because a host cannot be reached any more",
    "before": "in rolling_before_tasks",
    "drain": "while its masters were moved away",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the check afterwards",
    "after": "in rolling_after_tasks",
}
"""Stage at which the maintenance of a host can stop -> how the message names it."""


def stop(seen: Result) -> dict[str, str]:
    """Where the maintenance has stopped (``stage``) and why (``msg``); both are empty if it has not.

    Args:
        seen: As for ``step``.
    """
    found = [
        ("late", _too_late(seen, str(seen.get("began_at") or ""))),
        ("look", step(seen)["refusal"]),
        ("lost", ", ".join(seen.get("lost") or ())),
        ("before", _task_failures(seen, "before")),
        ("drain", _left_masters(seen.get("drain"))),
        ("maintenance", _task_failures(seen, "maintenance")),
        ("wait", _not_back(seen.get("wait"))),
        ("postcheck", "; ".join(f"{name}: {text}" for name, text in failed_checks(*_postcheck(seen)))),
        ("after", _task_failures(seen, "after")),
    ]
    return next(({"stage": stage, "msg": text} for stage, text in found if text), {"stage": "", "msg": ""})


def _postcheck(seen: Result) -> tuple[Sequence[Result], Sequence[str]]:
    return (seen.get("health") or {}).get("results") or (), listed(seen.get("waivers"))


def _task_failures(seen: Result, stage: str) -> str:
    """The messages of the failed tasks of a stage, host by host."""
    found = ((host, (of_host or {}).get(stage)) for host, of_host in (seen.get("hurt") or {}).items())
    return "; ".join(f"{host}: {text}" for host, text in found if text)


def _told(result: Any) -> Result:
    """What a module has returned; nothing if it has not run."""
    return result if isinstance(result, Mapping) and not result.get("skipped") else {}


def _left_masters(drain: Any) -> str:
    """Which masters could not be moved, and why."""
    told = _told(drain)
    left = [
        f"{row['name']}: {row['outcome']}: {row['msg']}"
        for row in told.get("masters") or ()
        if row.get("outcome") not in ("switched", "unchanged", "planned")
    ]
    return "; ".join(left) or _failure(told, "masters")


def _not_back(wait: Any) -> str:
    """Which servers have not come back."""
    return _failure(_told(wait), "settled")


def _failure(told: Result, always: str) -> str:
    """Why a module has failed; empty if it has not.

    The tasks set ``failed_when: false``, so ``failed`` does not tell it. A module that was killed or crashed returns no ``error`` either.

    Args:
        told: What it has returned.
        always: A key that it returns whenever it comes to its end.
    """
    failed = bool(told) and (always not in told or told.get("error") or told.get("failed"))
    return str(told.get("msg") or NOT_KNOWN_WHY) if failed else ""


def conclude(seen: Result) -> dict[str, Any]:
    """The record after this batch, and the message if the maintenance has stopped.

    Args:
        seen: As for ``step``.
    """
    try:
        record = read_record(seen.get("state"))
    except RefusalError as refusal:
        return {"state": {}, "done": [], "left": [], "stage": "look", "msg": str(refusal)}
    where = stop(seen)
    batch = [str(host) for host in seen["batch"]]
    after = _visited(record if where["stage"] else finish(record, batch), seen, where["stage"])
    left = [host for host in after.hosts if host not in after.done]
    message = ""
    if where["stage"]:
        message = (
            f"Stopped at {', '.join(batch)}, {STAGES[where['stage']]}: {where['msg'].rstrip('.')}. "
            f"Done: {', '.join(after.done) or 'none'}. Left: {', '.join(left)}. "
            f"{'Run again in the next window' if where['stage'] == 'late' else 'Mend what is named and run again'}: the run goes on here."
        )
    return {"state": after.as_result(), "done": list(after.done), "left": left, "stage": where["stage"], "msg": message}


def _visited(record: Record, seen: Result, stage: str) -> Record:
    """The record with the moves of this batch, and with the time that it took, unless nothing was done to its hosts."""
    if stage in ("late", "look") or not seen.get("began_at"):
        return record
    visit = {
        "hosts": [str(host) for host in seen["batch"]],
        "outcome": f"stopped {STAGES[stage]}" if stage else "done",
        "began_at": seen["began_at"],
        "ended_at": seen["now"],
    }
    return replace(record, moves=(*record.moves, *moves_of([seen.get("drain")])), visits=(*record.visits, visit))


def course(seen: Result) -> dict[str, Any]:
    """Everything that the tasks of a host need to know: what to do, whether to stop, and the result."""
    return {"step": step(seen), "stop": stop(seen), "end": conclude(seen), "moves": moves_of([seen.get("drain")])}


def maintenance_file(asked: str) -> str:
    """The file of tasks to include: one of the role's own, or the operator's."""
    return f"maintenance_{asked}.yml" if asked in READY_MADE else asked


def end(state: object, now: str) -> dict[str, Any]:
    """The record of a maintenance that ends now.

    Args:
        state: The state file, as ``read_record`` takes it.
        now: The time, in UTC.
    """
    record = read_record(state)
    ended = now if set(record.hosts) <= set(record.done) else ""
    return replace(record, ended_at=ended).as_result()
