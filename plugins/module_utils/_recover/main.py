# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One run of ``recover``: look, decide, carry out the steps, and make the result.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from .._checks.result import joined
from .._client.polling import polling_loop
from .._client.views import NO_SUCH_MASTER
from .._membership.job import Job, refusal_of
from .._model.address import Address
from .._model.errors import ServerError, failure
from .._model.outcome import Outcome
from .._model.snapshot import Snapshot
from .choice import Choice, RecoverRequest, choose, given_up, objection
from .hellos import speaker_for
from .members import Members, members_of
from .plan import (
    is_established,
    is_needed,
    overwriting,
    require_commands,
    require_known_nodes,
    require_safe,
    why_failing_over,
    why_not_lossless,
    why_still_alive,
)
from .result import line_of, nothing_found, rows_of, silent_rows
from .steps import Recovery
from .survey import survey

POLL_S = 0.25
HEARD_WAIT_S = 3.5
"""How long to wait while others still hear a master that is silent here. Its host may have died a moment ago."""


def recover(job: Job, request: RecoverRequest) -> dict[str, Any]:
    """Recover one master, or in check mode only plan it. Return the result of the module."""
    found = nothing_found()
    result = {**job.result_of(lambda: _recover(job, request, found)), **found}
    del result["forgotten"]
    if result["outcome"] == Outcome.REFUSED and result["changed"]:
        result["outcome"] = str(Outcome.ABORTED)
    return result


def _recover(job: Job, request: RecoverRequest, found: dict[str, Any]) -> str:
    """Do the work, and put into ``found`` what becomes known, so that a failure has it, too. Return ``msg``."""
    snapshot, members = _look(job, request)
    name, reported = request.master_name, snapshot.master_address
    found["old_master"] = reported.as_result() if reported else None
    for address, why in members.strangers.items():
        job.note(f"{address} is left alone, because {why}")
    require_known_nodes(snapshot, members)
    request = replace(request, target=_target(snapshot, members, request.target))
    choice = choose(snapshot, members.answering, request.target, given_up(snapshot, members.answering))
    found["nodes"] = rows_of(choice, members)
    for row in found["nodes"]:
        job.say("plan", line_of(row))
    if refusal := objection(snapshot, choice, request):
        raise refusal
    master = choice.master.address
    if not is_needed(snapshot, choice):
        found.update(outcome=str(Outcome.UNCHANGED), **_with_master(members, master))
        apart = f"; the notes say why the run ignores {joined(members.strangers)}" if members.strangers else ""
        return f"{name} needs no recovery: {master} is its only master, and the Sentinels report it{apart}."
    require_safe(snapshot, members, choice, request)
    require_commands(choice, job.rewrite_config)
    _require_hellos(job, snapshot, choice)
    if job.check_mode:
        job.record(f"master of {name}", reported or "not agreed on", master)
        found.update(
            outcome=str(Outcome.PLANNED), discarded=list(map(str, choice.lacking)), **_with_master(members, master)
        )
        loss = why_not_lossless(snapshot, members, choice)
        return f"{master} would be the only master of {name}; {loss or 'no write would be lost'}."
    return _carry_out(Recovery(job, request, snapshot, choice), members, found)


def _look(job: Job, request: RecoverRequest) -> tuple[Snapshot, Members]:
    """Ask everybody. Wait for a failover that makes progress, and for a moment while a silent master is still heard."""
    said = ""
    for waited_s in polling_loop(job.clock, POLL_S, deadline_s=job.deadline_s):
        snapshot, named = survey(job.pool, request)
        members = members_of(snapshot, named)
        moving = why_failing_over(snapshot)
        why = moving or (why_still_alive(snapshot, members) if waited_s < HEARD_WAIT_S else "")
        if not why:
            break
        if why != said:
            job.say("wait", said := why)
    if moving:
        raise failure("failover_started", moving, remedy="Wait until it has finished, and rerun.")
    return snapshot, members


def _target(snapshot: Snapshot, members: Members, target: Address | None) -> Address | None:
    """The node that the option means. A host alone must have one node."""
    if target is None or target.port:
        return target
    there = [node.address for node in members.answering if snapshot.on_host(node.address, (target.host,))]
    if len(there) != 1:
        nodes = joined(node.address for node in members.answering) or "none"
        raise failure(
            "target_unfit",
            f"the target {target.host} has no port, and {len(there)} of the nodes that answer ({nodes}) are there",
        )
    return there[0]


def _require_hellos(job: Job, snapshot: Snapshot, choice: Choice) -> None:
    """Refuse if a Sentinel could not be told of the new master."""
    if is_established(snapshot, choice.master):
        return
    for view in snapshot.monitoring_sentinels:
        if view.hello_refused:
            raise failure(
                "sentinel_not_permitted",
                f"Sentinel {view.address} refuses PUBLISH: {view.hello_refused}",
                remedy="Give the collection's user +publish and allchannels on the Sentinels (docs/permissions.md).",
            )
        if speaker_for(snapshot, view) is None:
            try:
                job.pool.sentinel(view.address).query("SENTINEL", "RESET", NO_SUCH_MASTER)
            except ServerError as error:
                raise refusal_of("sentinel", view.address, error) from error


def _with_master(members: Members, master: Address) -> dict[str, Any]:
    return {"new_master": master.as_result(), "silent": silent_rows(members, master)}


def _carry_out(recovery: Recovery, members: Members, found: dict[str, Any]) -> str:
    first, name = recovery.choice, recovery.request.master_name
    loss = why_not_lossless(recovery.snapshot, members, first)
    try:
        recovery.run()
    except ServerError as error:
        raise failure("recovery_unfinished" if recovery.is_committed else "contact_lost", str(error)) from error
    finally:
        master = recovery.choice.master.address
        if recovery.choice.lacking != first.lacking or master != first.master.address:
            found["nodes"] = rows_of(recovery.choice, members)
            loss = why_not_lossless(recovery.snapshot, members, recovery.choice) or loss
        if recovery.overwritten:
            loss = overwriting(recovery.overwritten)
        if recovery.is_committed:
            found.update(outcome=str(Outcome.INCOMPLETE), discarded=list(map(str, recovery.overwritten)))
            found.update(
                lossless=False, lossless_reason=loss or "the recovery has not finished", **_with_master(members, master)
            )
    _require_finished(recovery)
    found.update(
        outcome=str(Outcome.SWITCHED),
        lossless=not loss,
        lossless_reason=loss or "one master has kept running, with all other nodes as its replicas",
    )
    returning = "".join(f" {row['address']}: {row['advice']}" for row in found["silent"])
    return (
        f"{master} is the only master of {name}, and the Sentinels report it; {loss or 'no write was lost'}.{returning}"
    )


def _require_finished(recovery: Recovery) -> None:
    master = recovery.choice.master.address
    if recovery.kept:
        raise failure(
            "recovery_unfinished",
            f"{master} is the master, but " + "; ".join(f"{address} {why}" for address, why in recovery.kept.items()),
            remedy=f"Send BGSAVE to {joined(recovery.kept)} at once and copy the dump file: after failover-timeout, Sentinel makes it copy the master. "
            f"Then rerun with target={master} accept_loss=true.",
        )
    if recovery.left:
        raise failure("recovery_unfinished", f"{master} is the master, but {'; '.join(recovery.left.values())}")
