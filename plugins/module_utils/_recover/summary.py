# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The sentences with which a run ends: its ``msg``, its errors, and the notes on what it leaves held.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.errors import FailoverError, failure
from .._model.hold import is_held, is_held_as_diverged
from .._model.notes import KEPT, warning
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .._state.restarted_master import why_restart_lost_writes
from .advice import Advice
from .choice import Choice
from .plan import no_sentinel
from .settings import has_leftovers


def fate_of_silent_master(snapshot: Snapshot, silent: NodeView | None, master: NodeView) -> str:
    """What became of the master that was ``silent`` when the run began. Empty if there was none."""
    if silent is None:
        return ""
    if snapshot.same(silent.address, master.address):
        return f"The master {master.address} is back."
    return f"Sentinel has replaced {silent.address} by {master.address}; writes that were not replicated are lost."


def held_too_late(overwritten: Sequence[Address]) -> str:
    """Name the replicas that resynced before the run could hold them. Empty if none did."""
    text = f"the hold came too late for {joined(overwritten)}, and writes that no other node had are lost"
    return text if overwritten else ""


def needs_no_recovery(
    advice: Advice, master: NodeView, overwritten: Sequence[Address], outlook: Sequence[str]
) -> Iterator[str]:
    """Say that ``master`` stays, with what the run has not seen or saved, the ``outlook`` for other nodes, and a recent restart."""
    snapshot, members = advice.evidence.snapshot, advice.members
    parts = (
        "the rest heals by itself" if outlook else "it is the only one",
        f"the notes say why the run ignores {joined(members.strangers)}" if members.strangers else "",
        held_too_late(overwritten),
        f"there is no answer from {joined(node.address for node in members.silent)}" if members.silent else "",
    )
    state = "; ".join(filter(None, parts))
    yield f"{snapshot.master_name} needs no recovery: the Sentinels report the master {master.address}, and {state}."
    yield from outlook
    if restart := why_restart_lost_writes(snapshot, master) or advice.restart_of_master():
        yield f"{restart}."


def would_be_master(master_name: str, master: NodeView, loss: str, holds: str, why_wait: str) -> str:
    """The plan. ``holds`` is the text of ``held_and_exposed``."""
    text = f"{master.address} would be the only master of {master_name}; {loss or 'no write would be lost'}{holds}."
    return f"{text} The run would wait first: {why_wait}." if why_wait else text


def is_master_now(
    advice: Advice, master: NodeView, kept: Collection[Address], loss: str, silent: Sequence[Mapping[str, str]]
) -> str:
    """The end of a finished recovery. It begins with what the holds cost, and ends with the advice for the ``silent`` nodes."""
    cost, name = advice.cost_of_holds(kept, master), advice.request.master_name
    return Remedy(
        cost.message + "." if cost else "",
        f"{master.address} is the only master of {name}, and the Sentinels report it; {loss or 'no write was lost'}.",
        *(f"{row['address']}: {row['advice']}" for row in silent),
    )


def not_finished(
    advice: Advice, choice: Choice, kept: Mapping[Address, str], unfinished: Mapping[Address, str], choices: str
) -> FailoverError | None:
    """The error if the new master refuses writes, a server is not yet reconfigured, or a node has diverged unexpectedly.

    Its remedy ends with the ``choices`` for the ``kept`` nodes.
    """
    expected = kept if advice.request.keep_diverged else choice.lacking
    left = {**{address: f"{address} {why}" for address, why in kept.items() if address not in expected}, **unfinished}
    errors = [error for error in [advice.too_few_replicas(choice.master, kept)] if error]
    if left:
        text = f"{choice.master.address} is the master, but {'; '.join(left.values())}"
        errors.append(failure("recovery_unfinished", text, remedy="" if unfinished else "Choose whose data count."))
    if not errors:
        return None
    remedy = Remedy(*(error.remedy for error in errors), choices)
    return failure("recovery_unfinished", ". ".join(error.message for error in errors), remedy=remedy)


def notes_on_kept(nodes: Sequence[NodeView], kept: Collection[Address]) -> Iterator[str]:
    """What clients get from the diverged nodes that keep their own data."""
    if kept:
        yield warning(
            f"these held nodes do not copy the master, so clients that read there get other data: {joined(kept)}"
        )
    for node in nodes:
        if node.address in kept and node.setting("replica-serve-stale-data") == "no":
            yield f"{node.address} can be read only after CONFIG SET replica-serve-stale-data yes"


def choices_for_kept(advice: Advice, master: NodeView, kept: Sequence[Address]) -> str:
    """The commands that promote or overwrite the diverged nodes. Empty if there are none."""
    return Remedy(f"{KEPT} {joined(kept)}.", advice.diverged_nodes_remedy(master, kept)) if kept else ""


def held_and_exposed(held: Sequence[Address], exposed: Sequence[Address]) -> str:
    """The sentences that follow another one, and list the held nodes and those still at risk."""
    text = f". Held, to keep their data: {joined(held)}" if held else ""
    return text + (f". In danger, and not held: {joined(exposed)}" if exposed else "")


def with_holds(error: FailoverError, holds: str, cost: FailoverError | None, real_run: str) -> FailoverError:
    """``error`` after the ``cost`` of the holds, and before their list. ``real_run`` is the advice of a run in check mode."""
    if cost is None or error.message.startswith(cost.message):
        cost = FailoverError(error.code, "", "")
    message = error.message.rstrip(".") + holds
    message = f"{cost.message}. {message[0].upper()}{message[1:]}" if cost.message else message
    is_superseded = real_run and error.code in ("target_needed", "loss_not_accepted", "foreign_node")
    remedy = real_run if is_superseded else Remedy(real_run, error.remedy, cost.remedy)
    return FailoverError(error.code, message, remedy)


def unfit_target(advice: Advice, why: str) -> FailoverError:
    """The error if ``target`` cannot be chosen. If an earlier run is unfinished, it has the command that goes on without one."""
    request, nodes = advice.request, advice.evidence.nodes
    error = failure("target_unfit", f"the target {request.target} cannot be made the master: {why}")
    if not any(has_leftovers(node) or (is_held(node) and not is_held_as_diverged(node)) for node in nodes):
        return error
    rerun = advice.rerun_command(keep_diverged=request.keep_diverged or "")
    remedy = Remedy(error.remedy, "An earlier run is unfinished. To go on without this target:", rerun)
    return FailoverError(error.code, error.message, remedy)


def no_sentinel_answers(advice: Advice, unrelated: Sequence[Address]) -> FailoverError:
    """The error if only nodes answer. Without a Sentinel, nothing shows that the ``unrelated`` ones belong to the deployment."""
    if unrelated:
        text = f"no Sentinel answers, and neither history nor replicaof links {joined(unrelated)} to all other nodes"
        return failure("foreign_node", text, remedy="In nodes, name only nodes that are linked, one group in each run.")
    error = no_sentinel(advice.evidence.snapshot)
    remedy = Remedy("Start the Sentinels, which overwrite no held node. Then:", advice.rerun_command())
    return FailoverError(error.code, error.message, remedy)
