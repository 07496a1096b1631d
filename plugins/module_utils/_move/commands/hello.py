# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Publishes hellos to the Sentinels: one that reserves an epoch, and one that names the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.hello import NoRoute, Route, Routes, routes
from ..._plan.plan import Plan
from ..context import Run
from ..queries.sentinels import SENTINEL_ANSWER_S, TRIGGER_ANSWER_S, look_and_ask, look_questions, parse_said, rivals
from ..values import Look, SentinelSaid


def teach_all(run: Run, ways: Routes, epoch: int) -> bool:
    """Tell Sentinels, side by side, that an epoch is taken. Return whether every one has read it."""
    return not reserve_epoch(run, ways, epoch).silent


def reserve_epoch(run: Run, ways: Routes, epoch: int) -> Look:
    """Tell Sentinels that an epoch is taken, and poll them in the same write. A Sentinel that may not have read it counts as silent.

    The poll shows every failover that began before. One that begins later gets a higher epoch.
    """
    messages = {
        address: _hello(run, address, way.epoch_hello(run.request.master_name, epoch), SENTINEL_ANSWER_S)
        for address, way in ways.items()
        if isinstance(way, Route)
    }
    seen, _nodes = look_and_ask(run, messages, {})
    silent = {**{address: way.message for address, way in ways.items() if isinstance(way, NoRoute)}, **seen.silent}
    for address, why in silent.items():
        run.timeline.add(EntryKind.ANNOUNCE_FAILED, address, why)
    return Look(seen.sent_at_s, seen.said, silent)


def _hello(run: Run, sentinel: Address, publish: tuple[object, ...], timeout_s: float) -> Message[SentinelSaid]:
    """A hello, and a poll that shows its effect. The reply to PUBLISH says only that the message was read."""
    commands = [publish, *look_questions(run)]
    return Message(run.pool.sentinel(sentinel), commands, lambda it: parse_said(it[1:]), timeout_s, once=True)


def other_sentinels(ways: Routes, leader: Address) -> Routes:
    """The routes to all Sentinels but the leader."""
    return {address: way for address, way in ways.items() if address != leader}


def poll_objections(run: Run, plan: Plan, leader: Address | None, epoch: int, seen: Look) -> str:
    """What in a look forbids telling any Sentinel of the new master. Empty if nothing does."""
    found = rivals(run, seen, plan.old_master, leader)
    for address, text in found.items():
        run.timeline.add(EntryKind.CONCURRENT_FAILOVER_SEEN, address, text)
    words = [f"Sentinel {address} {text}" for address, text in found.items()]
    words += [f"Sentinel {address} does not answer" for address in seen.silent]
    if epoch <= max((said.entry.config_epoch for said in seen.said.values()), default=0):
        words.append(f"a Sentinel has an epoch that is not lower than {epoch}")
    return "; ".join(words)


def tell_all(run: Run, ways: Routes, epoch: int, master: Address) -> tuple[Address, ...]:
    """Tell Sentinels, side by side, that a node is the master since an epoch. Return the Sentinels that name it now.

    The other Sentinels hear it from these within two seconds.
    """
    return accepted_by(run, ways, run.pool.exchange(hellos(run, ways, epoch)), epoch, master)


def hellos(run: Run, ways: Routes, epoch: int) -> dict[Address, Message[SentinelSaid]]:
    """The messages that tell Sentinels of a new master."""
    return {
        address: _hello(run, address, way.new_master_hello(run.request.master_name, epoch), TRIGGER_ANSWER_S)
        for address, way in ways.items()
        if isinstance(way, Route)
    }


def accepted_by(
    run: Run, ways: Routes, answers: Mapping[Address, Any], epoch: int, master: Address
) -> tuple[Address, ...]:
    """Record the answers to :func:`hellos`. Return the Sentinels that name the new master and lead no failover."""
    accepted = []
    for sentinel, way in ways.items():
        said = answers.get(sentinel, way)
        if not isinstance(said, SentinelSaid):
            run.timeline.add(EntryKind.ANNOUNCE_FAILED, sentinel, said.message)
        elif run.same_now(said.named, master) and not said.entry.failover_in_progress:
            run.timeline.add(
                EntryKind.ANNOUNCED, sentinel, f"Sentinel {sentinel} names {said.named} since epoch {epoch}"
            )
            accepted.append(sentinel)
        else:
            run.timeline.add(EntryKind.ANNOUNCE_FAILED, sentinel, f"it read the hello and names {said.named}")
    return tuple(accepted)


def announce_anew(run: Run, master: Address, after_epoch: int) -> tuple[int, tuple[Address, ...]]:
    """Correct a hello: tell every Sentinel that another node is the master, with the next epoch. None is told while a later failover is seen.

    Returns:
        The epoch, and the Sentinels that name that node now.
    """
    epoch, ways = after_epoch + 1, routes(run.snapshot, master)
    seen = reserve_epoch(run, ways, epoch)
    if seen.undecided() or any(said.entry.config_epoch >= epoch for said in seen.said.values()):
        return epoch, ()
    return epoch, tell_all(run, {address: ways[address] for address in seen.said}, epoch, master)
