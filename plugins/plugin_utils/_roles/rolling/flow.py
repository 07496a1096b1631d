# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of the role rolling: whether the next host may go, and what is left to do.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ..._common.host_match import host_part
from ..._common.results import NOT_KNOWN_WHY, Result, unless_skipped
from ..._common.text import listed
from ..._records.move import intent, read_moves
from .moves import finishing_drains, with_results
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


def step(seen: Result) -> dict[str, Any]:
    """What to do with the hosts of this batch, or why to stop.

    Args:
        seen: ``batch``, ``topology`` (result of topology_info), ``hosts`` (inventory host -> its addresses), ``state`` (text of the state file),
            ``min_replicas``, ``min_sentinels``, ``waivers``, ``lost`` (the hosts that Ansible can no longer reach). As soon as they exist: the
            results ``finished`` (of an interrupted run's moves), ``cordon``, ``drain``, ``wait``, ``health`` and ``uncordon``,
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
        "places": {},
        "is_down": False,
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
        "places": {group.name: group.master for group in leaving},
        # An earlier run has drained these hosts and stopped their servers, which can be neither cordoned nor drained again.
        "is_down": record.is_drained and not leaving and any(group.is_down_on(batch) for group in groups),
        "lines": [
            f"{', '.join(batch)}: {len(record.done)} of {len(record.hosts)} hosts are done",
            *(f"  {group.name} leaves {group.master}{_to(chosen.get(group.name))}" for group in leaving),
        ],
    }


def _to(target: str | None) -> str:
    return f" for {target}" if target else ""


STAGES = {
    "late": "at the end of the maintenance window",
    "look": "before anything was changed",
    "lost": "because a host is unreachable",
    "before": "in rolling_before_tasks",
    "cordon": "while it was cordoned",
    "drain": "while its masters were moved away",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the post-check",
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
        ("drain", "; ".join(filter(None, map(_left_masters, _finished(seen))))),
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


def _finished(seen: Result) -> Sequence[Result]:
    """The results of the drains that have finished the moves of an interrupted run."""
    return (seen.get("finished") or {}).get("results") or ()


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
        record = with_moves(read_record(seen.get("state")), seen)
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
            f"{'Rerun in the next window' if where['stage'] == 'late' else 'Fix the error and rerun'} to resume at this host."
        )
    return {"state": after.as_result(), "done": list(after.done), "left": left, "stage": where["stage"], "msg": message}


def _visited(record: Record, seen: Result, stage: str) -> Record:
    """The record with the time that this batch took, unless nothing was done to its hosts."""
    if stage in ("late", "look") or not seen.get("began_at"):
        return record
    visit = {
        "hosts": [str(host) for host in seen["batch"]],
        "outcome": f"stopped {STAGES[stage]}" if stage else "done",
        "began_at": seen["began_at"],
        "ended_at": seen["now"],
    }
    return replace(record, visits=(*record.visits, visit))


def with_moves(record: Record, seen: Result) -> Record:
    """The record with what the drains of this batch have returned so far."""
    run = str(seen.get("run") or "")
    own = [move for move in record.pending if move == move.of_run(run)]
    earlier = [move for move in record.pending if move not in own]
    record = with_results(record, earlier, read_moves(_finished(seen)), f"{run} finished", is_later=True)
    drain = unless_skipped(seen.get("drain"))
    record = with_results(record, own, read_moves([drain]), run, is_later=False)
    return replace(record, is_drained=True) if drain and not _left_masters(drain) else record


def _begun(record: Record, seen: Result, to_do: Result) -> Record:
    """The record with the hosts of this batch in hand, and with an intent for each master that is to leave them."""
    began_at, run = str(seen.get("began_at") or ""), str(seen.get("run") or "")
    intents = (intent(name, old, began_at, to_do["targets"].get(name, "")) for name, old in to_do["places"].items())
    return replace(
        record,
        in_hand=tuple(map(str, seen["batch"])),
        is_drained=to_do["is_down"] or not to_do["touched"],
        pending=tuple(move.of_run(run) for move in intents),
    )


def flow(seen: Result) -> dict[str, Any]:
    """Everything that the tasks of a host need to know: what to do, whether to stop, and the state to store at each point.

    Args:
        seen: As for ``step``, and ``run``, which tells this visit of the hosts from all others.
    """
    to_do, ended = step(seen), conclude(seen)
    found = {"step": to_do, "stop": stop(seen), "end": ended, "finish": [], "begun": {}, "drained": {}}
    if not ended["state"]:
        return found
    stored = read_record(seen.get("state"))
    record = with_moves(stored, seen)
    return {
        **found,
        "finish": finishing_drains(stored.pending),
        "begun": _begun(record, seen, to_do).as_result(),
        "drained": record.as_result(),
    }


def end(state: object, now: str, has_failed: bool = False) -> dict[str, Any]:
    """The record of a maintenance that ends now.

    Args:
        state: The state file, as ``read_record`` takes it.
        now: The time, in UTC.
        has_failed: Whether the masters could not be moved back. Then the next run with ``rolling_give_back`` does that, and maintains no host.
    """
    record = read_record(state)
    if record.hosts_are_done:
        record = replace(record, ended_at="" if has_failed else now, is_open=False)
    return record.as_result()
