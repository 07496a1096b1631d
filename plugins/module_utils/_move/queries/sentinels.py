# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Polls the Sentinels: which master they report, and whether one of them leads a failover.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..._client.connection import Value
from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import FailoverError, ServerError, failure
from ..._model.hello import POLL_FRESH_MS
from ..._model.replies import (
    MasterEntry,
    ReplicaEntry,
    parse_info,
    parse_master_entry,
    parse_replica_entries,
)
from ..context import Run
from ..values import LedFailover, SentinelPoll, SentinelReply

SENTINEL_ANSWER_S = 0.5
SENTINEL_POLL_S = 0.25
LEADER_SILENCE_S = 3.0
"""How long a leading Sentinel may stay idle before it is assumed never to act.

A working one sends the promotion within a few timer ticks.

After this time without an action it will not act any more.
"""

TRIGGER_ANSWER_S = 2.0

FRESH_POLL_WAIT_S = 1.0
"""How long the module tries to get a fresh poll."""
DEAD_SERVER_WAIT_S = 5.0
"""How long to wait if only servers that no longer answer are missing. Others are waited for longer."""
STAYS_WAIT_S = 0.5
"""How long to wait if a Sentinel knows the epoch of this move and reports another master.

It keeps that master for ever.
"""

PROMOTION_POLL_S = 0.004


def replicas_shown(run: Run, sentinels: Collection[Address]) -> dict[Address, tuple[ReplicaEntry, ...]]:
    """Query ``SENTINEL REPLICAS`` on each of these Sentinels. Those that fail to answer are left out of the result."""
    answers = run.pool.gather(
        sentinels,
        lambda address: parse_replica_entries(
            run.pool.sentinel(address).query("SENTINEL", "REPLICAS", run.request.master_name)
        ),
    )
    return {address: entries for address, entries in answers.items() if isinstance(entries, tuple)}


def reported_master(run: Run, sentinel: Address) -> Address | None:
    """Ask a Sentinel for the master's address, as a client would. Return ``None`` if it does not know the master.

    Raises:
        ServerError: The Sentinel cannot be queried.
    """
    return parse_reported(run.pool.sentinel(sentinel).query(*_master_question(run), timeout_s=SENTINEL_ANSWER_S))


def _master_question(run: Run) -> tuple[str, str, str]:
    return ("SENTINEL", "GET-MASTER-ADDR-BY-NAME", run.request.master_name)


def parse_reported(reply: Any) -> Address | None:
    """Return the address in a reply of ``SENTINEL GET-MASTER-ADDR-BY-NAME``."""
    return Address(str(reply[0]), int(reply[1])) if reply else None


def parse_poll(replies: Sequence[Any]) -> SentinelReply:
    """Parse one Sentinel's replies to ``SENTINEL MASTER``, ``GET-MASTER-ADDR-BY-NAME`` and, optionally, ``INFO``."""
    entry, named, *info = replies
    tilt = bool(info) and parse_info(info[0]).get("sentinel_tilt", "0") != "0"
    return SentinelReply(parse_master_entry(entry), parse_reported(named), tilt)


def poll_commands(run: Run) -> list[tuple[object, ...]]:
    """Return the commands that ask a Sentinel for the master's state and address."""
    return [("SENTINEL", "MASTER", run.request.master_name), _master_question(run)]


def is_reported(run: Run, poll: SentinelPoll, node: Address) -> bool:
    """Return whether at least one Sentinel reports this node as the master in a poll."""
    return any(run.same_now(reply.reported, node) for reply in poll.replies.values())


def poll_sentinels(run: Run, tilt: bool = False, of: Iterable[Address] | None = None) -> SentinelPoll:
    """Ask every Sentinel, in parallel, which master it reports and whether it is leading a failover.

    Args:
        run: The run.
        tilt: Also ask whether each Sentinel is in TILT.
        of: Ask only these Sentinels.
    """
    return poll_and_query(run, poll_messages(run, run.sentinels if of is None else of, tilt), {})[0]


def poll_messages(run: Run, sentinels: Iterable[Address], tilt: bool = False) -> dict[Address, Message[SentinelReply]]:
    """Build, without sending it, each Sentinel's query for the master's state. ``tilt`` adds a query for TILT mode."""
    questions = poll_commands(run) + ([("INFO", "sentinel")] if tilt else [])
    return {
        sentinel: Message(run.pool.sentinel(sentinel), questions, parse_poll, SENTINEL_ANSWER_S)
        for sentinel in sentinels
    }


def poll_and_query(
    run: Run, to_sentinels: Mapping[Address, Message[SentinelReply]], to_nodes: Mapping[Address, Message[Value]]
) -> tuple[SentinelPoll, dict[Address, Value | ServerError]]:
    """Send the given queries to Sentinels and nodes in one round trip, and return the replies of each group.

    The nodes are asked last, so that a replica has the most time to catch up.
    """
    sent_at_s = run.clock.now_s()
    messages: dict[Address, Message[Any]] = {**to_sentinels, **to_nodes}
    answers = run.pool.exchange(messages)
    replies = {address: reply for address in to_sentinels if isinstance(reply := answers[address], SentinelReply)}
    silent = {address: answers[address].message for address in to_sentinels if address not in replies}
    return SentinelPoll(sent_at_s, replies, silent), {address: answers[address] for address in to_nodes}


def is_fresh(run: Run, poll: SentinelPoll, round_trips: int = 0) -> bool:
    """Return whether ``poll`` is so recent that no failover started after it can have promoted a replica yet.

    A caller that has another guard against such a failover can allow for the ``round_trips`` since the poll was sent.
    """
    return (run.clock.now_s() - poll.sent_at_s) * 1000 <= POLL_FRESH_MS + run.allowance_ms(round_trips)


def concurrent_failovers(
    run: Run, poll: SentinelPoll, old_master: Address, leader: Address | None = None
) -> dict[Address, str]:
    """Return the Sentinels that show a competing failover, each with a description.

    Such a Sentinel reports another master than ``old_master``, or is leading a failover and is not our own ``leader``.
    """
    found = {}
    for address, reply in poll.replies.items():
        if reply.reported is not None and not run.same_now(reply.reported, old_master):
            found[address] = f"reports {reply.reported} as the master"
        elif reply.entry.failover_in_progress and address != leader:
            found[address] = f"has a failover in progress ({reply.entry.failover_state})"
    return found


def sentinels_in_words(found: Mapping[Address, str]) -> str:
    """Format a description per Sentinel as one message: "Sentinel A reports X; Sentinel B ..."."""
    return "; ".join(f"Sentinel {address} {text}" for address, text in found.items())


def sentinels_missing(poll: SentinelPoll) -> FailoverError:
    """Return the error that names the Sentinels that have stopped answering."""
    silent = "; ".join(
        f"Sentinel {address} has stopped answering: {text}" for address, text in poll.unreachable.items()
    )
    return failure("sentinels_missing", silent)


@dataclass(frozen=True)
class Dissent:
    """A Sentinel does not report the expected master: it reports another one, or it gives no answer."""

    answers: bool
    text: str

    def __str__(self) -> str:
        return self.text


def dissenting_sentinels(run: Run, master: Address, sentinels: Sequence[Address]) -> dict[Address, Dissent]:
    """Query these Sentinels, and return those that are unreachable or do not report ``master``, with the reason."""
    answers = run.pool.gather(sentinels, lambda address: reported_master(run, address))
    found = {}
    for address, answer in answers.items():
        if isinstance(answer, ServerError):
            found[address] = Dissent(False, answer.message)
        elif not run.same_now(answer, master):
            found[address] = Dissent(True, f"it reports {answer or 'no master of that name'}")
    return found


def note_connection_ids(run: Run, leaders: Sequence[Address]) -> None:
    """Store the ``CLIENT ID`` of this run's connection to each Sentinel, or ``None`` if the Sentinel does not give it.

    With the id, a delayed ``SENTINEL FAILOVER`` can be cancelled by killing its connection.
    """
    clients = {address: run.pool.sentinel(address) for address in leaders}
    questions = {
        address: Message(client, [("CLIENT", "ID")], lambda replies: int(replies[0]), SENTINEL_ANSWER_S)
        for address, client in clients.items()
    }
    for address, answer in run.pool.exchange(questions).items():
        clients[address].connection_id = answer if isinstance(answer, int) else None


def poll_until_fresh(run: Run, found: Callable[[SentinelPoll], str], since_s: float) -> str:
    """Query the Sentinels until they reply so quickly that their state cannot be out of date yet.

    Return an empty string if the caller may go ahead with its change, or else the reason not to. On a busy host the
    replies may be stale on arrival, so the query is repeated for up to a second.

    Args:
        run: The run.
        found: Checks the replies, and returns a reason not to go ahead, or an empty string.
        since_s: When that second began, in monotonic seconds.
    """
    while True:
        poll = poll_sentinels(run)
        if words := found(poll):
            return words
        if is_fresh(run, poll, round_trips=1):
            return ""
        if run.clock.now_s() - since_s > FRESH_POLL_WAIT_S:
            return f"each poll of all Sentinels took longer than {POLL_FRESH_MS + run.allowance_ms(1):.0f} ms"


def is_third_master(run: Run, named: Address | None, master: Address) -> bool:
    """Return whether the address ``named``, as reported by a Sentinel, is neither the new ``master`` nor the old one.

    The old one is no sign of a conflict: that Sentinel has just not heard of the switchover yet.
    """
    return named is not None and not any(run.same_now(named, known) for known in (master, run.record.old_master))


def stays(run: Run, entry: MasterEntry, epoch: int | None) -> bool:
    """Return whether a Sentinel is stuck with the master in ``entry``, so that waiting for it to switch is pointless.

    That is so once it has reached this switchover's ``epoch``, because only a higher epoch changes a Sentinel's master.
    """
    before = max((view.master.config_epoch for view in run.snapshot.monitoring_sentinels if view.master), default=0)
    heard = epoch is not None and entry.config_epoch >= epoch and entry.config_epoch > before
    return heard and not entry.failover_in_progress and not entry.may_soon_be_down()


def chosen_replica(run: Run, led: LedFailover) -> Address | None:
    """Return the replica in the leading Sentinel's last ``+selected-slave`` event, or ``None`` if there is none yet."""
    return next(reversed(leader_events(run, led, "+selected-slave")), None)


def leader_events(run: Run, led: LedFailover, channel: str) -> list[Address | None]:
    """Return the node in each event that the leading Sentinel has published on ``channel`` since the trigger."""
    events = run.timeline.events(led.sent_at_s, channel, run.request.master_name)
    return [event.instance for sentinel, event in events if sentinel == led.leader]
