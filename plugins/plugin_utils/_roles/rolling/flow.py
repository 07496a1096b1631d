# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of the role rolling: whether the next host may go, and what is left to do.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ..._common.host_match import host_part
from ..._common.results import NOT_KNOWN_WHY, Result, unless_skipped
from ..._common.text import listed
from ..window import moves_of
from .order import (
    RefusalError,
    expected,
    read_groups,
    targets,
    these_first,
    why_not,
)
from .plan import failed_checks, too_late
from .state_file import Record, finish, read_record

READY_MADE = ("restart", "reboot", "upgrade")
"""The kinds of maintenance that come with the role."""


def step(seen: Result) -> dict[str, Any]:
    """What to do with the hosts of this batch, or why to stop.

    Args:
        seen: ``batch``, ``topology`` (result of topology_info), ``hosts`` (inventory host -> its addresses), ``state`` (text of the state file),
            ``min_replicas``, ``min_sentinels``, ``waivers``, ``lost`` (the hosts that Ansible can no longer reach). As soon as they exist: the
            results ``cordon``, ``drain``, ``wait``, ``health`` and ``uncordon``,
            and in ``hurt`` the messages of failed tasks, by host and stage.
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
    topology = seen.get("look") or {}
    if "masters" not in topology:
        return {**found, "refusal": str(topology.get("msg") or NOT_KNOWN_WHY)}
    try:
        record = read_record(seen.get("state"))
    except RefusalError as refusal:
        return {**found, "refusal": str(refusal)}
    groups = read_groups(topology["masters"], these_first(record.hosts, seen["hosts"]))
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
    "cordon": "while it was cordoned",
    "drain": "while its masters were moved away",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the check afterwards",
    "after": "in rolling_after_tasks",
    "uncordon": "while its cordon was lifted",
}
"""Stage at which the maintenance of a host can stop -> how the message names it."""


def stop(seen: Result) -> dict[str, str]:
    """Where the maintenance has stopped (``stage``) and why (``msg``); both are empty if it has not.

    Args:
        seen: As for ``step``.
    """
    found = [
        ("late", too_late(seen, str(seen.get("began_at") or ""))),
        ("look", step(seen)["refusal"]),
        ("lost", ", ".join(seen.get("lost") or ())),
        ("before", _task_failures(seen, "before")),
        ("cordon", _failure(unless_skipped(seen.get("cordon")), "nodes")),
        ("drain", _left_masters(seen.get("drain"))),
        ("maintenance", _task_failures(seen, "maintenance")),
        ("wait", _not_back(seen.get("wait"))),
        ("postcheck", "; ".join(f"{name}: {text}" for name, text in failed_checks(*_postcheck(seen)))),
        ("after", _task_failures(seen, "after")),
        ("uncordon", _failure(unless_skipped(seen.get("uncordon")), "nodes")),
    ]
    return next(({"stage": stage, "msg": text} for stage, text in found if text), {"stage": "", "msg": ""})


def _postcheck(seen: Result) -> tuple[Sequence[Result], Sequence[str]]:
    return (seen.get("health") or {}).get("results") or (), listed(seen.get("waivers"))


def _task_failures(seen: Result, stage: str) -> str:
    """The messages of the failed tasks of a stage, host by host."""
    found = ((host, (of_host or {}).get(stage)) for host, of_host in (seen.get("hurt") or {}).items())
    return "; ".join(f"{host}: {text}" for host, text in found if text)


def _left_masters(drain: Any) -> str:
    """Which masters could not be moved, and why."""
    result = unless_skipped(drain)
    left = [
        f"{row['name']}: {row['outcome']}: {row['msg']}"
        for row in result.get("masters") or ()
        if row.get("outcome") not in ("switched", "unchanged", "planned")
    ]
    return "; ".join(left) or _failure(result, "masters")


def _not_back(wait: Any) -> str:
    """Which servers have not come back."""
    return _failure(unless_skipped(wait), "settled")


def _failure(result: Result, always: str) -> str:
    """Why a module has failed; empty if it has not.

    The tasks set ``failed_when: false``, so ``failed`` does not tell it. A module that was killed or crashed returns no ``error`` either.

    Args:
        result: What it has returned.
        always: A key that it returns whenever it comes to its end.
    """
    failed = bool(result) and (always not in result or result.get("error") or result.get("failed"))
    return str(result.get("msg") or NOT_KNOWN_WHY) if failed else ""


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
            f"{'Run again in the next window' if where['stage'] == 'late' else 'Fix what is named and run again'}: the run goes on here."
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


def flow(seen: Result) -> dict[str, Any]:
    """Everything that the tasks of a host need to know: what to do, whether to stop, and the result."""
    return {"step": step(seen), "stop": stop(seen), "end": conclude(seen), "moves": moves_of([seen.get("drain")])}


def maintenance_file(asked: str) -> str:
    """The file of tasks to include: one of the role's own by its relative name, or the operator's by its absolute path."""
    return f"maintenance_{asked}.yml" if asked in READY_MADE else os.path.abspath(os.path.expanduser(asked))


def end(state: object, now: str) -> dict[str, Any]:
    """The record of a maintenance that ends now.

    Args:
        state: The state file, as ``read_record`` takes it.
        now: The time, in UTC.
    """
    record = read_record(state)
    ended = now if set(record.hosts) <= set(record.done) else ""
    return replace(record, ended_at=ended).as_result()
