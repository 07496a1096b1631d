# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reserves an epoch on the Sentinels, and publishes the hello that names the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.hello import POLL_FRESH_MS, NoRoute, Route, Routes, routes
from ..._model.steps import ANNOUNCE, RESERVE_EPOCH
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..context import Run
from ..queries import (
    SENTINEL_ANSWER_S,
    Look,
    SentinelSaid,
    is_young,
    look,
    look_and_ask,
    look_questions,
    parse_said,
    rivals,
    role,
)
from .demote import Demotion
from .trigger import TRIGGER_ANSWER_S, require_replica

MOST_LOOKING_S = 1.0
"""How long the module tries to get a recent look."""


@dataclass(frozen=True)
class Taught:
    """Every Sentinel but the leader knows that an epoch is taken. A failover that one of them begins from now on gets a higher epoch.

    Attributes:
        leader: The Sentinel that was not told.
        epoch: The epoch that is taken.
    """

    leader: Address
    epoch: int


@dataclass(frozen=True)
class Promotion:
    """There is a new master.

    Attributes:
        master: Its address.
        by: Who promoted it.
        leader: The Sentinel that led the failover. ``None`` if no Sentinel did.
        epoch: The configuration epoch of the news that the program carried.
        named_by: The Sentinels that were seen to name the new master.
        beside: A replica that was a master already when the run began, if a Sentinel then chose another one.
        for_leader: Whether the leader did not manage to promote its choice, and the program did it instead.
    """

    master: Address
    by: PromotedBy
    leader: Address | None
    epoch: int | None = None
    named_by: tuple[Address, ...] = ()
    beside: Address | None = None
    for_leader: bool = False


def teach_ahead(run: Run, plan: Plan, leader: Address, seen: Look) -> Taught | None:
    """Tell every Sentinel but the leader that the next epoch is taken. This happens before writes stop, because each Sentinel writes its file for it.

    The next epoch is a guess, and nothing depends on it. The leader draws its own epoch. If that is higher, the others are told it later.

    Args:
        run: The run.
        plan: What to do.
        leader: The Sentinel that will lead.
        seen: A recent look at all Sentinels.

    Returns:
        What the Sentinels know now. ``None`` if one of them has not read it.
    """
    epoch = 1 + max(said.entry.config_epoch for said in seen.said.values())
    ways = other_sentinels(routes(run.snapshot, plan.replica_to_promote, leader), leader)
    with run.step(RESERVE_EPOCH):
        return Taught(leader, epoch) if teach_all(run, ways, epoch) else None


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


def by_news(run: Run, plan: Plan, demotion: Demotion) -> Promotion | None:
    """Tell every Sentinel of a candidate that is a master already. No Sentinel leads a failover, so none can promote another replica.

    First every Sentinel is told that the next epoch is taken. Then comes a look at all Sentinels. It shows every failover that began before.
    A failover that begins later gets a higher epoch, and wins. A silent Sentinel may lead a failover of the same epoch, so every one must answer.

    Returns:
        ``None`` if something speaks against telling them, or if no Sentinel names the new master afterwards.

    Raises:
        UnknownOutcomeError: Somebody has made the old master a master again, or it does not say what it is.
    """
    candidate = plan.replica_to_promote
    ways = routes(run.snapshot, candidate)
    if len(ways) < len(run.snapshot.present_sentinels):
        return None
    with run.step(RESERVE_EPOCH):
        epoch = 1 + max((said.entry.config_epoch for said in look(run).said.values()), default=0)
        if not teach_all(run, ways, epoch):
            return None
    with run.step(ANNOUNCE):
        require_replica(run, plan, demotion)
        if role(run, candidate) != "master" or poll_objections(run, plan, None, epoch, look(run)):
            return None
        told = tell_all(run, ways, epoch, candidate)
        return Promotion(candidate, PromotedBy.MODULE, None, epoch, told) if told else None


def other_sentinels(ways: Routes, leader: Address) -> Routes:
    """The routes to all Sentinels but the leader."""
    return {address: way for address, way in ways.items() if address != leader}


def look_around(run: Run, found: Callable[[Look], str], since_s: float) -> str:
    """Look at every Sentinel before an action. Return what speaks against the action, or an empty text.

    On a busy host a look may take longer than it stays valid. Then the look is repeated, for a second at most.

    Args:
        run: The run.
        found: Returns what in a look speaks against the action, or an empty text.
        since_s: When that second began, in monotonic seconds.
    """
    while True:
        seen = look(run)
        if words := found(seen):
            return words
        if is_young(run, seen):
            return ""
        if run.clock.now_s() - since_s > MOST_LOOKING_S:
            return f"each look at all Sentinels took longer than {POLL_FRESH_MS:g} ms"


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
