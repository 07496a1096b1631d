# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The questions that several steps of a run ask.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._client.connection import Value
from .._client.pool import Message
from .._model.address import Address
from .._model.errors import FailoverError, LinkError, ServerError, failure
from .._model.hello import POLL_FRESH_MS
from .._model.replies import (
    MasterEntry,
    Position,
    ReplicaEntry,
    Replication,
    parse_info,
    parse_master_entry,
    parse_replica_entries,
    parse_replication,
    parse_role,
)
from .context import Run, Wait, each

FAST_POLL_S = 0.001
FAST_ANSWER_S = 0.25
"""How long an answer may take while writes wait."""
SENTINEL_ANSWER_S = 0.5
NOT_ASKED = "not asked"


def replication(run: Run, address: Address, timeout_s: float | None = None) -> Replication:
    """``INFO replication`` of a node.

    Raises:
        ServerError: The node cannot be asked.
    """
    return parse_replication(parse_info(run.pool.node(address).query("INFO", "replication", timeout_s=timeout_s)))


def role(run: Run, address: Address, default: str | None = None) -> str | None:
    """The role that a node reports: ``master`` or ``replica``. ``default`` if the node cannot be asked."""
    try:
        return parse_role(run.pool.node(address).query("ROLE", timeout_s=FAST_ANSWER_S)).role
    except ServerError:
        return default


def has_restarted(run: Run, address: Address) -> bool | None:
    """Whether a node is another process than when it caught up, or than when the run began. Such a node may have lost data. ``None`` if that is not known."""
    known = run.run_id_of(address)
    try:
        info = parse_info(run.pool.node(address).query("INFO", "server", timeout_s=FAST_ANSWER_S))
    except ServerError:
        return None
    return info.get("run_id") != known if known else None


def replicas_shown(run: Run, sentinels: Collection[Address]) -> dict[Address, tuple[ReplicaEntry, ...]]:
    """The replicas that each of these Sentinels shows. A Sentinel that does not answer is left out."""
    answers = run.pool.gather(
        sentinels,
        lambda address: parse_replica_entries(
            run.pool.sentinel(address).query("SENTINEL", "REPLICAS", run.request.master_name)
        ),
    )
    return {address: entries for address, entries in answers.items() if isinstance(entries, tuple)}


def named_master(run: Run, sentinel: Address) -> Address | None:
    """The master that a Sentinel names to clients.

    Raises:
        ServerError: The Sentinel cannot be asked.
    """
    return parse_named(run.pool.sentinel(sentinel).query(*_named_question(run), timeout_s=SENTINEL_ANSWER_S))


def _named_question(run: Run) -> tuple[str, str, str]:
    return ("SENTINEL", "GET-MASTER-ADDR-BY-NAME", run.request.master_name)


def parse_named(reply: Any) -> Address | None:
    """The address in a reply of ``SENTINEL GET-MASTER-ADDR-BY-NAME``."""
    return Address(str(reply[0]), int(reply[1])) if reply else None


HAS_PROMOTED = frozenset({"reconf_slaves", "update_config"})
"""The states of a failover whose leader has seen the promotion and has adopted the new epoch (``sentinelRefreshInstanceInfo``)."""


@dataclass(frozen=True)
class SentinelSaid:
    """What one Sentinel said in a look.

    ``named`` is the master that it names to clients. The leader names the new master as soon as it has seen the promotion. Its ``entry``
    shows the old master until its failover is over.
    """

    entry: MasterEntry
    named: Address | None
    tilt: bool = False


def parse_said(replies: Sequence[Any]) -> SentinelSaid:
    """Read the replies to the questions of a look, in the order of the questions."""
    entry, named, *info = replies
    tilt = bool(info) and parse_info(info[0]).get("sentinel_tilt", "0") != "0"
    return SentinelSaid(parse_master_entry(entry), parse_named(named), tilt)


def look_questions(run: Run) -> list[tuple[object, ...]]:
    """The questions that a look sends to each Sentinel."""
    return [("SENTINEL", "MASTER", run.request.master_name), _named_question(run)]


@dataclass(frozen=True)
class Look:
    """What every Sentinel said at about one moment.

    Attributes:
        sent_at_s: When the questions were sent, in monotonic seconds. The answers show every failover that had begun by then.
        said: The answer of each Sentinel that answered.
        silent: For each other Sentinel, why it did not answer.
    """

    sent_at_s: float
    said: Mapping[Address, SentinelSaid]
    silent: Mapping[Address, str]

    def in_progress(self) -> list[Address]:
        """Sentinels that lead a failover."""
        return [address for address, said in self.said.items() if said.entry.failover_in_progress]

    def undecided(self) -> list[Address]:
        """Sentinels that lead a failover and have not seen a promotion yet. After it, a leader only makes replicas follow the node that it names."""
        return [it for it in self.in_progress() if self.said[it].entry.failover_state not in HAS_PROMOTED]


def is_named(run: Run, seen: Look, node: Address) -> bool:
    """Whether at least one Sentinel names this node as the master in a look."""
    return any(run.same_now(said.named, node) for said in seen.said.values())


def look(run: Run, tilt: bool = False, of: Iterable[Address] | None = None) -> Look:
    """Ask every Sentinel, side by side, what it holds for the master and whether it leads a failover.

    Args:
        run: The run.
        tilt: Also ask whether each Sentinel is in TILT.
        of: Ask only these Sentinels.
    """
    return look_and_ask(run, polls(run, run.sentinels if of is None else of, tilt), {})[0]


def polls(run: Run, sentinels: Iterable[Address], tilt: bool = False) -> dict[Address, Message[SentinelSaid]]:
    """The messages of a look at these Sentinels."""
    questions = look_questions(run) + ([("INFO", "sentinel")] if tilt else [])
    return {it: Message(run.pool.sentinel(it), questions, parse_said, SENTINEL_ANSWER_S) for it in sentinels}


def look_and_ask(
    run: Run, to_sentinels: Mapping[Address, Message[SentinelSaid]], to_nodes: Mapping[Address, Message[Value]]
) -> tuple[Look, dict[Address, Value | ServerError]]:
    """Look at Sentinels, and ask nodes in the same round trip. The nodes are asked last, so that a replica has the most time to catch up."""
    sent_at_s = run.clock.now_s()
    messages: dict[Address, Message[Any]] = {**to_sentinels, **to_nodes}
    answers = run.pool.exchange(messages)
    said = {address: it for address in to_sentinels if isinstance(it := answers[address], SentinelSaid)}
    silent = {address: answers[address].message for address in to_sentinels if address not in said}
    return Look(sent_at_s, said, silent), {address: answers[address] for address in to_nodes}


def is_young(run: Run, seen: Look) -> bool:
    """Whether a look is recent enough to act on: no failover that began after it has promoted a replica yet."""
    return (run.clock.now_s() - seen.sent_at_s) * 1000 <= POLL_FRESH_MS


def rivals(run: Run, seen: Look, old_master: Address, leader: Address | None = None) -> dict[Address, str]:
    """Sentinels that name another master than the old one, or lead a failover and are not ``leader``. Each with a text that says what it does."""
    found = {}
    for address, said in seen.said.items():
        if said.named is not None and not run.same_now(said.named, old_master):
            found[address] = f"names {said.named}"
        elif said.entry.failover_in_progress and address != leader:
            found[address] = f"has begun a failover of its own ({said.entry.failover_state})"
    return found


def sentinels_in_words(found: Mapping[Address, str]) -> str:
    """What :func:`rivals` has found, as one text."""
    return "; ".join(f"Sentinel {address} {text}" for address, text in found.items())


def sentinels_missing(seen: Look) -> FailoverError:
    """The error that names the Sentinels that have stopped answering."""
    silent = "; ".join(f"Sentinel {address} has stopped answering: {text}" for address, text in seen.silent.items())
    return failure("sentinels_missing", silent)


def wait_applied(
    run: Run,
    addresses: Sequence[Address],
    wanted: Position,
    deadline_s: float,
    meanwhile: Callable[[], None] = lambda: None,
) -> dict[Address, str]:
    """Wait until every node has applied a position.

    Args:
        run: The run.
        addresses: The nodes.
        wanted: The position.
        deadline_s: When to give up, in monotonic seconds.
        meanwhile: Called before each look.

    Returns:
        The nodes that had not applied it by the deadline, each with the reason.
    """
    behind = dict.fromkeys(addresses, NOT_ASKED)
    wait = Wait(run)
    while behind:
        left_s = deadline_s - run.clock.now_s()
        if left_s <= 0:
            break
        meanwhile()
        answers = applied(run, tuple(behind), min(left_s, FAST_ANSWER_S))
        # In the last round a node may not have enough time to answer. Then its earlier reason stays.
        cut_short = left_s < FAST_ANSWER_S
        behind = {
            address: behind[address]
            if cut_short and isinstance(it, LinkError) and behind[address] != NOT_ASKED
            else text
            for address, it in answers.items()
            if (text := why_behind(it, wanted))
        }
        if behind:
            wait.tell(functools.partial(each, behind))
            run.clock.sleep(FAST_POLL_S)
    return behind


def applied(run: Run, addresses: Sequence[Address], timeout_s: float) -> dict[Address, Replication | ServerError]:
    """``INFO replication`` of several nodes, which are asked side by side."""

    def parse(replies: Sequence[Any]) -> Replication:
        return parse_replication(parse_info(replies[0]))

    question: list[tuple[object, ...]] = [("INFO", "replication")]
    return run.pool.exchange({it: Message(run.pool.node(it), question, parse, timeout_s) for it in addresses})


def why_behind(answer: Replication | ServerError, wanted: Position) -> str:
    """Why a node has not applied a position. Empty if it has."""
    if isinstance(answer, ServerError):
        return answer.message
    if answer.has_applied(wanted):
        return ""
    if answer.replid != wanted.replid:
        return "it follows another history of writes: its master has restarted, or is another one"
    return f"applied {answer.applied_offset} of {wanted}, link {'up' if answer.link_up else 'down'}"


def names_everywhere(run: Run, master: Address, sentinels: Sequence[Address]) -> dict[Address, str]:
    """The Sentinels, of those given, that do not name ``master``, each with what it says instead."""
    answers = run.pool.gather(sentinels, lambda address: named_master(run, address))
    found = {}
    for address, answer in answers.items():
        if isinstance(answer, ServerError):
            found[address] = answer.message
        elif not run.same_now(answer, master):
            found[address] = f"it names {answer}"
    return found
