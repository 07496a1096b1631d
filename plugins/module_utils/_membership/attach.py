# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Makes a running server a replica of the current master, and waits until it is in sync and every Sentinel lists it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from .._checks.holds import require_no_hold
from .._checks.replica_difference import Weight
from .._checks.replication_login import by_certificate
from .._client.job import Job, refusal_of
from .._client.logins import try_logins
from .._client.polling import polling_loop
from .._client.snapshots import take_snapshot
from .._client.views import ask_node, ask_node_and_settings, ask_settings, error_fields
from .._model.address import Address
from .._model.condition import Condition
from .._model.errors import ServerError, failure
from .._model.finding import CRITICAL, Check
from .._model.hints import ACCEPT_LOSS
from .._model.notes import warning
from .._model.snapshot import NodeView, Snapshot, is_loopback
from .._model.wording import with_verb
from .._state.markers import OVERRIDE_PRIORITY, without_override
from .._state.node_state import node_state
from .._state.saving import how_to_save
from .._wait.deadline import Verdict
from .._wait.replicas import Progress, ReplicasWait, gave_up, replication_progress
from .admission import is_member, missing_modules, reasons_not_to_overwrite, require_compatible, risks
from .follow_itself import follows_itself
from .named_node import require_commands, with_node
from .stable_master import diagnosing, require_stable_master

POLL_S = 0.5

_ANY_PROBE: dict[str, tuple[object, ...]] = {"ROLE": ("ROLE",)}
"""A harmless command to probe. ``ask_settings`` reads all of a node's settings only if it is given one."""


class AttachRequest(NamedTuple):
    """The options of ``replica`` for ``state=present``."""

    master_name: str
    address: Address
    accept_loss: bool = False
    max_lag_bytes: int = 10 * 1024 * 1024
    stall_timeout_s: float = 300.0


def attach(job: Job, request: AttachRequest) -> str:
    """Make a server a replica of the master if it is not one yet, wait until it is in sync, and return ``msg``."""
    name, address = request.master_name, request.address
    # Report the state without the new server, which would count as a second master.
    before = take_snapshot(job.pool, name)
    job.note_state([before])
    with diagnosing(before):
        snapshot, node = admit(job, before, request)
    master = snapshot.address_to_send(require_stable_master(snapshot))
    if snapshot.same(address, master):
        return f"{address} is the master of {name}."
    priority = node.number("replica-priority")
    if not is_member(snapshot, node) or (priority is not None and priority != without_override(priority)):
        job.require_writable([node])
    if not is_member(snapshot, node):
        _follow(job, node, master, priority)
    if priority == 0:
        _note_priority_0(job, node)
    if job.check_mode:
        _restore_priority(job, address, priority)
        return f"{address} {'would follow' if job.has_changed else 'follows'} {master}, the master of {name}."
    _wait_until_in_sync(job, request)
    node = ask_node_and_settings(job.pool.node(address))
    _restore_priority(job, address, node.number("replica-priority"))
    if node.info.get("replica_announced") == "0":
        return f"{address} is a replica of {name}, and in sync. It has replica-announced no, so Sentinel hides it."
    return f"{address} is a replica of {name}, in sync, and listed by every reachable Sentinel."


def _note_priority_0(job: Job, node: NodeView) -> None:
    """Tell the operator that this replica has ``replica-priority`` 0, and so will never be promoted.

    This is a warning if this collection set the 0 when it removed the node earlier, since the original value is lost.
    Otherwise it is a plain note, since the operator chose the value.
    """
    was_removed = follows_itself(node.address, node.role)
    since = " since it was removed" if was_removed else ""
    text = (
        f"{node.address} has replica-priority 0{since}, so Sentinel never promotes it. To change that, run on that"
        " node: CONFIG SET replica-priority 100"
    )
    if job.rewrite_config:
        text += f", and {how_to_save(node)}"
    job.note(warning(text) if was_removed else text)


def admit(job: Job, snapshot: Snapshot, request: AttachRequest) -> tuple[Snapshot, NodeView]:
    """Check that the requested server can safely become a replica, without changing anything.

    Return the snapshot with that server added, and the server's own state.

    Raises:
        RefusedError: The master is not stable, or the server is refused.
    """
    address, master_address = request.address, require_stable_master(snapshot)
    try:
        client = job.pool.node(address)
        node = ask_settings(client, ask_node(client), _ANY_PROBE)
    except ServerError as error:
        raise refusal_of("node", address, error) from error
    snapshot = with_node(job, snapshot, node)
    require_no_hold(snapshot, [node])
    master = snapshot.node(master_address)
    cannot_read = node_state(snapshot, address).condition == Condition.CANNOT_READ_FORMAT
    if master is None or (is_member(snapshot, node) and not cannot_read):
        return snapshot, node
    _require_real_address(snapshot.address_to_send(master_address), address)
    master = ask_settings(job.pool.node(master.address), master, _ANY_PROBE)
    require_compatible(master, node, job.pool.options.node_access.tls is not None)
    if not request.accept_loss and (missing := missing_modules(master, node, Weight.CRITICAL)):
        remedy = f"Load the same modules on {address} as on the master (loadmodule). {ACCEPT_LOSS}"
        raise failure("replica_incompatible", f"{missing}, and the master has run its commands", remedy=remedy)
    for risk in risks(master, node):
        job.note(warning(risk))
    if at_stake := "; ".join(reasons_not_to_overwrite(snapshot, master, node)):
        if not request.accept_loss:
            raise failure("replica_not_empty", f"attaching {address} would delete any data on it: {at_stake}")
        job.note(f"accept_loss allows a full resync to erase {address}, although {at_stake}")
    require_commands(job, node, ("REPLICAOF", "CONFIG GET", "CONFIG SET"))
    _require_login(job, node, master)
    return snapshot, node


def _require_real_address(master: Address, replica: Address) -> None:
    """Fail if a server would take the master's address for its own. Two servers on one port are on different hosts."""
    if is_loopback(master.host) and not is_loopback(replica.host) and master.port == replica.port:
        raise failure(
            "option_invalid",
            f"{replica} would follow itself: the Sentinels know the master only as {master}, a loopback address",
            remedy="Put the master's real address into the `sentinel monitor` line of each Sentinel, and restart it.",
        )


def _require_login(job: Job, node: NodeView, master: NodeView) -> None:
    why = try_logins(job.pool, [node.address], [master.address])[node.address, master.address]
    if not why:
        return
    if not by_certificate(node, master):
        raise failure(
            "replication_login",
            f"{node.address} cannot log in to the master {master.address} as a replica: {why}",
            remedy=(
                f"Set masterauth on {node.address}, and masteruser if the other replicas have one. The master must"
                " allow that user PSYNC and REPLCONF."
            ),
        )


def _follow(job: Job, node: NodeView, master: Address, priority: int | None) -> None:
    address = node.address
    job.record(f"{address} follows", (node.role.master if node.role else None) or "nobody", master)
    if job.check_mode:
        return
    client = job.pool.node(address)
    # Sentinel ranks by priority before offset. With a good priority, a replica that is still empty would win if the
    # master died now.
    if priority is not None and 0 < priority < OVERRIDE_PRIORITY:
        client.query("CONFIG", "SET", "replica-priority", priority + OVERRIDE_PRIORITY)
    job.save(address, ("REPLICAOF", master.host, master.port))
    job.say("attach", f"{address} follows {master}")


def _restore_priority(job: Job, address: Address, priority: int | None) -> None:
    """Restore a new replica's own ``replica-priority`` after its initial sync, and save its configuration.

    This run, or a killed one, raised the number so that Sentinel would prefer other replicas meanwhile. ``priority`` is
    the current value, which encodes the original. A cordon, the operator's own mark against promotion, is kept.
    """
    if priority is None or priority == without_override(priority):
        return
    if not job.has_changed:
        job.record(f"{address} replica-priority", priority, without_override(priority))
    if not job.check_mode:
        job.save(address, ("CONFIG", "SET", "replica-priority", without_override(priority)))


def _wait_until_in_sync(job: Job, request: AttachRequest) -> None:
    """Wait until the new replica is in sync and listed by the Sentinels. Fail if the sync stalls or times out."""
    watch = ReplicasWait(job.deadline_s - job.clock.now_s(), request.stall_timeout_s)
    for waited_s in polling_loop(job.clock, POLL_S):
        result = _progress(job, request).as_result()
        verdict, lines = watch.assess(job.clock.now_s(), result)
        for line in lines:
            job.say("attach", " ".join(line.split()[2:]))
        if verdict == Verdict.SETTLED:
            return
        if verdict != Verdict.WAIT:
            ended = watch.with_advice(gave_up(verdict, result, waited_s))
            left = "; ".join(row["detail"] for row in result["unsettled"])
            raise failure(ended["error"], f"gave up after {waited_s:.0f} s: {left}", remedy=ended["remedy"])


def _progress(job: Job, request: AttachRequest) -> Progress:
    """Query the servers, and return the sync progress of the new replica alone."""
    address = request.address
    try:
        node = ask_node(job.pool.node(address))
    except ServerError as error:
        node = NodeView(address, *error_fields(error))
    snapshot = with_node(job, take_snapshot(job.pool, request.master_name), node)
    others = [other.address for other in snapshot.nodes if not snapshot.same(other.address, address)]
    progress = replication_progress(snapshot, request.max_lag_bytes, others)
    own = tuple(follower for follower in progress.followers if not follower.excused)
    if progress.settled and not snapshot.same(address, progress.master):
        progress = replace(progress, unsettled=tuple(_not_listed(snapshot, node)))
    return replace(progress, followers=own, sentinels=())


def _not_listed(snapshot: Snapshot, node: NodeView) -> list[Check]:
    if not is_member(snapshot, node):
        return [Check("replica_in_sync", CRITICAL, f"{node.address} no longer follows the master", "Run again.")]
    ready = {view.address for view, row in snapshot.rows(node.address) if row.is_linked}
    missing = [view.address for view in snapshot.monitoring_sentinels if view.address not in ready]
    # Sentinel never lists a replica with ``replica-announced no``.
    if not missing or node.info.get("replica_announced") == "0":
        return []
    remedy = (
        "Check that the Sentinels can reach it at the address that it announces, and that it accepts their password"
        " (auth-pass)."
    )
    detail = f"{with_verb(missing, 'does', 'do', 'Sentinel')} not list {node.address} as in sync yet"
    return [Check("sentinel_agrees", CRITICAL, detail, remedy)]
