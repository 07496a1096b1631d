# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The sentences with which a run ends: its ``msg``, its errors, and the notes on what it leaves held.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.errors import FailoverError, failure
from .._model.hold import is_held, is_held_as_diverged
from .._model.notes import KEPT, warning
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .._state.lost_master import missing_bytes
from .._state.node_remedies import FIX_THE_DISK
from .._state.node_state import is_memory_full, why_cannot_save
from .._state.outage import unreachable_master
from .._state.restarted_master import why_restart_lost_writes
from .advice import Advice
from .choice import Choice
from .hellos import IgnoredHello, steps_without_hellos
from .plan import no_sentinel
from .settings import has_leftovers


def fate_of_silent_master(snapshot: Snapshot, master: NodeView) -> str:
    """Return a sentence saying whether the master that was unreachable in the run's first ``snapshot`` came back.

    Return an empty string if there was none.
    """
    silent = unreachable_master(snapshot)
    if silent is None:
        return ""
    if snapshot.same(silent.address, master.address):
        return f"The master {master.address} is back."
    lost = (
        f"The master has changed from {silent.address} to {master.address}; any writes that were not replicated are"
        " missing there."
    )
    gap = missing_bytes(snapshot, silent.address, master)
    return f"{lost} {master.address} was at least {gap:,} bytes behind." if gap else lost


def notes_on_info_cache(snapshot: Snapshot) -> Iterator[str]:
    """Yield what kept the run from reading a Sentinel's last ``INFO`` of the master, unless a refusal says that."""
    cache = snapshot.info_cache
    if cache.malformed and cache.infos:
        yield f"{cache.malformed}, so the run takes the master's last known offset from the other Sentinels"
    if cache.is_denied and not cache.infos:
        yield (
            "a Sentinel denies SENTINEL INFO-CACHE, so the run may mistake a lagging replica for an up-to-date one."
            " Give the collection's user +sentinel|info-cache"
        )


def refused_writes(master: NodeView) -> str:
    """Return sentences on why the only master refuses writes, which no recovery mends; empty if it takes them."""
    if why := why_cannot_save(master):
        return f"The master {master.address} refuses writes: {why}. {FIX_THE_DISK}"
    if is_memory_full(master):
        why = "it is above its maxmemory and evicts nothing"
        return f"The master {master.address} refuses writes: {why}. Delete keys, or raise maxmemory."
    return ""


def late_hold_message(overwritten: Sequence[Address]) -> str:
    """Return a message naming the replicas that resynced before the run could stop them; empty if there are none."""
    text = (
        f"a full resync overwrote {joined(overwritten)} before the run could prevent it, and any writes that no other"
        " node had are lost"
    )
    return text if overwritten else ""


def no_recovery_sentences(
    advice: Advice, master: NodeView, overwritten: Sequence[Address], outlook: Sequence[str]
) -> Iterator[str]:
    """Yield the sentences of ``msg`` for a run that found no recovery necessary.

    They name the master, any ignored, unreachable or ``overwritten`` nodes, and a recent restart of the master.
    ``outlook`` has extra sentences about nodes that will catch up by themselves.
    """
    snapshot, members = advice.evidence.snapshot, advice.members
    parts = (
        "some nodes should catch up by themselves" if outlook else "no other master was found",
        f"the notes say why the run ignores {joined(members.strangers)}" if members.strangers else "",
        late_hold_message(overwritten),
        f"there is no answer from {joined(node.address for node in members.silent)}" if members.silent else "",
    )
    state = "; ".join(filter(None, parts))
    yield f"{snapshot.master_name} needs no recovery: the Sentinels report the master {master.address}, and {state}."
    yield from outlook
    if restart := why_restart_lost_writes(snapshot, master) or advice.restart_of_master():
        yield f"{restart}."


def planned_recovery_message(master_name: str, master: NodeView, loss: str, holds: str, why_wait: str) -> str:
    """Return ``msg`` for a recovery that was only planned: the new master, and whether writes would be lost.

    ``loss`` describes the loss, ``holds`` lists the nodes kept from resyncing, and ``why_wait`` says why a real run
    would wait first. Each may be empty.
    """
    text = f"{master.address} would be the master of {master_name}; {loss or 'no write would be lost'}{holds}."
    return f"{text} The run would wait first: {why_wait}." if why_wait else text


def recovered_message(
    advice: Advice, master: NodeView, kept: Collection[Address], loss: str, silent: Sequence[Mapping[str, str]]
) -> str:
    """Return ``msg`` for a successful recovery: the new master, and which writes were lost, if any.

    It starts with a warning if the diverged nodes in ``kept`` leave too few replicas. It ends with advice on restarting
    the unreachable nodes in ``silent``.
    """
    cost, name = advice.cost_of_holds(kept, master), advice.request.master_name
    return Remedy(
        cost.message + "." if cost else "",
        f"{master.address} is the master of {name}, and the Sentinels that answer report it;"
        f" {loss or 'no write was lost'}.",
        *(f"{row['address']}: {row['advice']}" for row in silent),
    )


def unfinished_recovery_error(
    advice: Advice, choice: Choice, kept: Mapping[Address, str], unfinished: Mapping[Address, str], choices: str
) -> FailoverError | None:
    """Return an error if problems remain after the promotion, or ``None`` if the recovery is complete.

    The new master may refuse writes, a server may not be reconfigured yet, or a node may have diverged unexpectedly.
    ``choices``, the instructions for the diverged nodes in ``kept``, is appended to the remedy. If Sentinels have
    ignored the announcement, the steps for those take its place, and the rerun after them prints it.

    ``unfinished`` has a message for each server that is not reconfigured.
    """
    expected = kept if advice.request.keep_diverged else choice.lacking
    left = {**{address: f"{address} {why}" for address, why in kept.items() if address not in expected}, **unfinished}
    errors = [error for error in [advice.too_few_replicas(choice.master, kept)] if error]
    if left:
        text = f"{choice.master.address} is the master, but {'; '.join(left.values())}"
        errors.append(failure("recovery_unfinished", text, remedy="" if unfinished else "Choose the data to keep."))
    if not errors:
        return None
    remedy = Remedy(*(error.remedy for error in errors), choices)
    if ignoring := [address for address, why in unfinished.items() if isinstance(why, IgnoredHello)]:
        # Sentinels that monitor a master anew do not find its held replicas.
        request = replace(advice.request, nodes=tuple(dict.fromkeys((*advice.request.nodes, *kept))))
        steps = steps_without_hellos(advice.evidence.snapshot, ignoring, choice.master.address)
        rerun = replace(advice, request=request).rerun_command()
        remedy = Remedy(*steps, *(error.remedy for error in errors[:-1]), "To finish, run:", rerun)
    return failure("recovery_unfinished", ". ".join(error.message for error in errors), remedy=remedy)


def notes_on_kept(nodes: Sequence[NodeView], kept: Collection[Address]) -> Iterator[str]:
    """Yield notes warning that reads from the diverged nodes in ``kept`` fail or differ from the master's data."""
    if kept:
        yield warning(
            "these nodes are held (blocked from replicating), so clients that read from them may get stale or"
            f" different data: {joined(kept)}"
        )
    for node in nodes:
        if node.address in kept and node.setting("replica-serve-stale-data") == "no":
            yield f"{node.address} can be read only after CONFIG SET replica-serve-stale-data yes"


def diverged_nodes_instructions(advice: Advice, master: NodeView, kept: Sequence[Address]) -> str:
    """Return instructions to back up and resync the diverged nodes in ``kept``; an empty string if there are none."""
    return Remedy(f"{KEPT} {joined(kept)}.", advice.diverged_nodes_remedy(master, kept)) if kept else ""


def describe_held_and_at_risk(held: Sequence[Address], exposed: Sequence[Address]) -> str:
    """Return a suffix for ``msg`` that lists the nodes protected from a resync, and those still at risk.

    It starts with ". ", or is empty if both lists are.
    """
    text = f". Held (replication blocked, data kept): {joined(held)}" if held else ""
    return text + (f". Not protected from a resync: {joined(exposed)}" if exposed else "")


def with_holds(error: FailoverError, holds: str, cost: FailoverError | None, real_run: str) -> FailoverError:
    """Return a copy of ``error`` that also tells the operator which nodes the run keeps from resyncing.

    ``holds`` is the text that lists those nodes, and is appended to the message. ``cost``, if given, says that the
    master cannot accept writes or fail over without them, and is put first. ``real_run`` is the advice to rerun without
    check mode, or empty.
    """
    if cost is None or error.message.startswith(cost.message):
        cost = FailoverError(error.code, "", "")
    message = error.message.rstrip(".") + holds
    message = f"{cost.message}. {message[0].upper()}{message[1:]}" if cost.message else message
    is_superseded = real_run and error.code in ("target_needed", "loss_not_accepted", "foreign_node")
    remedy = real_run if is_superseded else Remedy(real_run, error.remedy, cost.remedy)
    return FailoverError(error.code, message, remedy)


def unfit_target(advice: Advice, why: str) -> FailoverError:
    """Return the error for a ``target`` that cannot be promoted.

    If an earlier run is unfinished, the remedy includes the command that finishes it without a target.
    """
    request, nodes = advice.request, advice.evidence.nodes
    error = failure("target_unfit", f"the target {request.target} cannot be made the master: {why}")
    if not any(has_leftovers(node) or (is_held(node) and not is_held_as_diverged(node)) for node in nodes):
        return error
    rerun = advice.rerun_command(keep_diverged=request.keep_diverged or "")
    remedy = Remedy(
        error.remedy,
        "A switchover or recovery has left temporary settings behind. To go on without this target:",
        rerun,
    )
    return FailoverError(error.code, error.message, remedy)


def no_sentinel_answers(advice: Advice, unrelated: Sequence[Address]) -> FailoverError:
    """Return the error for when data nodes are reachable but no Sentinel is.

    ``unrelated`` lists nodes with no replication tie to the rest. If there are any, the error is about them, since only
    a Sentinel could confirm that they belong to this deployment.
    """
    if unrelated:
        text = (
            f"no Sentinel answers, and neither replication id nor replicaof links {joined(unrelated)} to all other"
            " nodes"
        )
        return failure(
            "foreign_node",
            text,
            remedy=(
                "They may belong to different deployments. In the option nodes, name only one master and its replicas,"
                " and rerun."
            ),
        )
    error = no_sentinel(advice.evidence.snapshot)
    remedy = Remedy(
        "Start the Sentinels, or make them reachable. They cannot overwrite a node whose replication is blocked. Then"
        " run:",
        advice.rerun_command(),
    )
    return FailoverError(error.code, error.message, remedy)
