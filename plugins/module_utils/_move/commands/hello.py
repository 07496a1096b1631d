# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Publishes Sentinel hello messages, either to reserve an epoch or to announce the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._client.connection import as_pattern
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.hello import NoRoute, Route, Routes, lists_at_own_loopback, routes_to
from ..._model.notes import warning
from ..._plan.plan import Plan
from ..context import Run
from ..queries.sentinels import (
    SENTINEL_ANSWER_S,
    TRIGGER_ANSWER_S,
    concurrent_failovers,
    parse_poll,
    poll_and_query,
    poll_commands,
)
from ..values import SentinelPoll, SentinelReply


def reserve_on_all(run: Run, routes: Routes, epoch: int) -> bool:
    """Tell the Sentinels that ``epoch`` is in use, so that any new failover gets a higher one.

    They are told in parallel. Return whether all of them confirmed the message.
    """
    return not reserve_epoch(run, routes, epoch).unreachable


def reserve_epoch(run: Run, routes: Routes, epoch: int) -> SentinelPoll:
    """Tell the Sentinels in ``routes`` that ``epoch`` is in use, so that any new failover gets a higher epoch.

    Return their state, queried in the same round trip, which reveals any failover that began earlier. A Sentinel that
    may not have received the message is listed as unreachable.
    """
    poll, _nodes = poll_and_query(run, reservations(run, routes, epoch), {})
    silent = {
        **{address: route.message for address, route in routes.items() if isinstance(route, NoRoute)},
        **poll.unreachable,
    }
    for address, why in silent.items():
        run.timeline.add(EntryKind.ANNOUNCE_FAILED, address, why)
    return SentinelPoll(poll.sent_at_s, poll.replies, silent)


def reservations(run: Run, routes: Routes, epoch: int) -> dict[Address, Message[SentinelReply]]:
    """Build, without sending it, the message that reserves ``epoch`` on each Sentinel and then polls it."""
    return {
        address: _hello(run, address, route.epoch_hello(run.request.master_name, epoch), SENTINEL_ANSWER_S)
        for address, route in routes.items()
        if isinstance(route, Route)
    }


def _hello(run: Run, sentinel: Address, publish: tuple[object, ...], timeout_s: float) -> Message[SentinelReply]:
    """Build a pipeline that publishes a hello message to a Sentinel, and then queries which master it reports.

    The reply to PUBLISH says only that the message was read.
    """
    commands = [publish, *poll_commands(run)]
    return Message(run.pool.sentinel(sentinel), commands, lambda replies: parse_poll(replies[1:]), timeout_s, once=True)


def other_sentinels(routes: Routes, leader: Address) -> Routes:
    """Return ``routes``, which says how to send each Sentinel a hello message, without the entry for ``leader``."""
    return {address: route for address, route in routes.items() if address != leader}


def poll_objections(run: Run, plan: Plan, leader: Address | None, epoch: int, poll: SentinelPoll) -> str:
    """Explain why it is unsafe to announce the new master now, or return an empty string if it is safe.

    It is unsafe if ``poll`` shows a competing failover, an unreachable Sentinel, or an epoch of at least ``epoch``.
    """
    found = concurrent_failovers(run, poll, plan.old_master, leader)
    for address, text in found.items():
        run.timeline.add(EntryKind.CONCURRENT_FAILOVER_SEEN, address, text)
    words = [f"Sentinel {address} {text}" for address, text in found.items()]
    words += [f"Sentinel {address} could not be queried ({why})" for address, why in poll.unreachable.items()]
    if epoch <= max((reply.entry.config_epoch for reply in poll.replies.values()), default=0):
        words.append(
            f"a Sentinel already has config-epoch {epoch} or higher, so it would ignore this run's announcement"
        )
    return "; ".join(words)


def publish_hello(run: Run, routes: Routes, epoch: int, master: Address) -> tuple[Address, ...]:
    """Announce ``master`` with configuration epoch ``epoch`` to the Sentinels in ``routes``, in parallel.

    Return the Sentinels that now report ``master``. These pass the news to their peers within two seconds.
    """
    return accepted_by(run, routes, run.pool.exchange(hellos(run, routes, epoch)), epoch, master)


def hellos(run: Run, routes: Routes, epoch: int) -> dict[Address, Message[SentinelReply]]:
    """Build, without sending it, the hello message that announces the new master to each Sentinel."""
    return {
        address: _hello(run, address, route.new_master_hello(run.request.master_name, epoch), TRIGGER_ANSWER_S)
        for address, route in routes.items()
        if isinstance(route, Route)
    }


def accepted_by(
    run: Run, routes: Routes, answers: Mapping[Address, Any], epoch: int, master: Address
) -> tuple[Address, ...]:
    """Return the Sentinels that accepted the announcement of ``master``, and log each reply in the timeline.

    A Sentinel has accepted if its reply in ``answers`` reports ``master`` and shows no failover in progress.
    """
    accepted = []
    for sentinel, route in routes.items():
        reply = answers.get(sentinel, route)
        if not isinstance(reply, SentinelReply):
            run.timeline.add(EntryKind.ANNOUNCE_FAILED, sentinel, reply.message)
        elif run.same_now(reply.reported, master) and not reply.entry.failover_in_progress:
            run.timeline.add(
                EntryKind.ANNOUNCED,
                sentinel,
                f"Sentinel {sentinel} reports {reply.reported} as the master, with config-epoch {reply.entry.config_epoch}",
            )
            accepted.append(sentinel)
        else:
            state = (
                "has a failover in progress"
                if reply.entry.failover_in_progress
                else f"reports {reply.reported} as the master"
            )
            run.timeline.add(EntryKind.ANNOUNCE_FAILED, sentinel, f"it received the announcement but {state}")
    return tuple(accepted)


def announce_anew(run: Run, master: Address, after_epoch: int) -> tuple[int, tuple[Address, ...]]:
    """Override an earlier announcement by telling every Sentinel that ``master`` is the master, with the next epoch.

    Nothing is announced if a newer failover is seen.

    Returns:
        The epoch, and the Sentinels that report that node now.
    """
    epoch, routes = after_epoch + 1, routes_to(run.snapshot, master)
    poll = reserve_epoch(run, routes, epoch)
    if poll.undecided() or any(reply.entry.config_epoch >= epoch for reply in poll.replies.values()):
        return epoch, ()
    return epoch, publish_hello(run, {address: routes[address] for address in poll.replies}, epoch, master)


def forget_second_rows(run: Run, master: Address) -> None:
    """Reset each Sentinel that lists the master as a replica too, for example at its own loopback address.

    Within 20 s it would "convert" that replica, and the master would follow itself.
    """
    name = run.request.master_name
    for view in run.snapshot.monitoring_sentinels:
        had_both = (
            view.master
            and run.snapshot.same(view.master.address, master)
            and view.replica(run.snapshot.aliases(master))
        )
        if had_both or lists_at_own_loopback(run.snapshot, view, master):
            try:
                run.pool.sentinel(view.address).query("SENTINEL", "RESET", as_pattern(name))
            except ServerError as error:
                text = f"Sentinel {view.address} may make {master} a replica of itself, and was not reset ({error.message})"
                run.note(warning(f"{text}: send it SENTINEL RESET {name} at once"))
            else:
                run.note(f"Sentinel {view.address} was reset, because it also listed {master} as a replica")
