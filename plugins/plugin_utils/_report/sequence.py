# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The messages between the servers, derived from the events of a run.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Callable

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.steps import DEMOTE
from .lanes import Trace
from .parse import NO_REWRITE, ParsedEntry, ParsedRun
from .timeline_svg import moment, short_names

CALL = "call"
REPLY = "reply"
NOTE = "note"

MAX_MESSAGES = 60
MAX_OTHERS = 2
"""The most replicas, or other Sentinels, that have a column each. If there are more, they share one column."""

CLIENTS = "clients"
PROGRAM = "program"
OLD = "old"
NEW = "new"
LEADER = "leader"

_TOLD_BY_SENTINEL = {
    "+try-failover": "begins the failover",
    "+elected-leader": "leads the failover",
    "+failover-end": "the failover is over",
    "+failover-end-for-timeout": "gives up waiting for replicas",
    "+tilt": "goes into TILT",
    "-tilt": "leaves TILT",
}
_SEEN_BY_SENTINEL = {
    "+sdown": "does not reach",
    "-sdown": "reaches again",
    "+odown": "and others do not reach",
    "-odown": "and others reach again",
    "+selected-slave": "selects",
}
_SENT_BY_SENTINEL = {
    "+failover-state-wait-promotion": "SLAVEOF NO ONE",
    "+slave-reconf-sent": "SLAVEOF the new master",
    "+slave-reconf-sent-be": "SLAVEOF the new master",
    "+convert-to-slave": "SLAVEOF the new master",
    "+fix-slave-config": "SLAVEOF the new master",
}
_ANSWERED_TO_SENTINEL = {
    "+promoted-slave": "INFO: role master",
    "+slave-reconf-done": "follows, link up",
}
_GIVES_UP = "-failover-abort-"


@dataclass(frozen=True)
class Participant:
    """A column of the sequence diagram: one server, or several that share the column."""

    key: str
    role: str
    name: str

    def called(self, among: Iterable[Participant]) -> str:
        """Return this participant's label: its role, plus its name if another one in ``among`` has the same role."""
        alone = sum(1 for other in among if other.role == self.role) == 1
        return self.role if alone else f"{self.role} {self.name}"


@dataclass(frozen=True)
class Message:
    """An arrow in the sequence diagram, or a note if source and target are the same.

    Attributes:
        times: How often it was sent within 100 ms.
    """

    at_ms: float
    source: str
    target: str
    kind: str
    text: str
    times: int = 1

    @property
    def full_text(self) -> str:
        return f"{self.text} ({self.times} times)" if self.times > 1 else self.text


@dataclass(frozen=True)
class SequenceDiagram:
    """The content of a switchover's sequence diagram: its columns, and the commands and replies between them."""

    participants: tuple[Participant, ...]
    messages: tuple[Message, ...]
    left_out: int
    zero_ms: float

    def when(self, message: Message) -> str:
        return moment(message.at_ms - self.zero_ms)

    def between(self, message: Message) -> str:
        """Return ``sender → receiver`` for a message, or only the participant's label for a note."""
        columns = {participant.key: participant.called(self.participants) for participant in self.participants}
        if message.kind == NOTE:
            return columns[message.source]
        return f"{columns[message.source]} → {columns[message.target]}"


def sequence_diagram(run: ParsedRun, traced: Trace) -> SequenceDiagram:
    """Build the sequence diagram of the commands and replies between the servers from the events of a run."""
    columns = _Participants(run)
    said = list(_merged(_messages(run, columns)))
    left_out = max(0, len(said) - MAX_MESSAGES)
    said = said[:MAX_MESSAGES]
    spoken = {key for message in said for key in (message.source, message.target)}
    participants = tuple(participant for participant in columns.participants if participant.key in spoken)
    return SequenceDiagram(participants, tuple(said), left_out, traced.zero_ms)


class _Participants:
    """Assigns each server to a column of the sequence diagram."""

    def __init__(self, run: ParsedRun) -> None:
        heir = run.new_master if run.moved else run.plan.new_master or run.new_master
        self._keys = {run.old_master: OLD}
        self._keys.setdefault(heir, NEW)
        self.participants = [
            Participant(CLIENTS, "clients", ""),
            Participant(PROGRAM, "this run", "Ansible"),
            Participant(OLD, "master before", run.old_master),
            Participant(NEW, "master after" if run.moved else "replica", heir),
        ]
        replicas = {*run.plan.siblings, *run.plan.lagging, *(replica.address for replica in run.replicas)}
        replicas.update(
            event.subject for event in run.timeline if event.kind.startswith(("+slave-reconf", "+convert-to"))
        )
        self._add("replica", "replicas", replicas)
        if run.leader:
            self._keys.setdefault(run.leader, LEADER)
            self.participants.append(Participant(LEADER, "Sentinel, leads", run.leader))
        self._add("Sentinel", "Sentinels", set(run.sentinels))
        self._names = short_names(self._keys)

    def _add(self, role: str, together: str, addresses: set[str]) -> None:
        new = sorted(address for address in addresses if address and address not in self._keys)
        if len(new) > MAX_OTHERS:
            self.participants.append(Participant(together, together, f"{len(new)} more"))
            self._keys.update(dict.fromkeys(new, together))
            return
        for number, address in enumerate(new):
            key = f"{role}{number}"
            self.participants.append(Participant(key, role, address))
            self._keys[address] = key

    def key(self, address: str) -> str | None:
        return self._keys.get(address) if address else None

    def name(self, address: str) -> str:
        return self._names.get(address, address)


def _merged(messages: Iterator[Message]) -> Iterator[Message]:
    """Merge identical consecutive arrows of the sequence diagram that are within 100 ms of each other.

    Such repeats occur when a command goes to several replicas or Sentinels that share a column.
    """
    last: Message | None = None
    for message in messages:
        same = last is not None and replace(message, at_ms=last.at_ms, times=last.times) == last
        if last is not None and same and message.at_ms - last.at_ms < 100:
            last = replace(last, times=last.times + 1)
            continue
        if last is not None:
            yield last
        last = message
    if last is not None:
        yield last


def _messages(run: ParsedRun, columns: _Participants) -> Iterator[Message]:
    missed: set[tuple[str, str]] = set()
    told = {announcement.subject for announcement in run.entries(EntryKind.ANNOUNCED, EntryKind.ANNOUNCE_FAILED)}
    for entry in run.timeline:
        if entry.kind == "+sdown":
            missed.add((entry.sentinel, entry.subject))
        elif entry.kind == "-sdown" and (entry.sentinel, entry.subject) not in missed:
            # When told to fail over, Valkey 9 marks the master as down without a +sdown. Ignore the matching -sdown.
            continue
        if not entry.sentinel:
            spoken = MESSAGES.get(entry.kind)
            yield from spoken(_ModuleEntry(run, columns, entry)) if spoken else ()
        elif entry.kind != "+config-update-from" or entry.sentinel not in told:
            # +config-update-from is left out if the module told this Sentinel: the event names another Sentinel, which
            # sent nothing.
            yield from _event_messages(run, columns, entry)


@dataclass(frozen=True)
class _ModuleEntry:
    """A timeline entry that the module logged, with helpers that turn it into arrows and notes of the diagram."""

    run: ParsedRun
    columns: _Participants
    entry: ParsedEntry

    @property
    def subject(self) -> str:
        """Return the diagram column of the server that this event concerns, or else the module's own column."""
        return self.columns.key(self.entry.subject) or PROGRAM

    @property
    def by_settings(self) -> bool:
        return self.run.plan.fence == "min_replicas"

    def call(self, target: str, text: str) -> Iterator[Message]:
        if target != PROGRAM:
            yield Message(self.entry.at_ms, PROGRAM, target, CALL, text)

    def reply(self, source: str, target: str, text: str) -> Iterator[Message]:
        if source != target:
            yield Message(self.entry.at_ms, source, target, REPLY, text)

    def note(self, text: str) -> Iterator[Message]:
        said = f"{text}: {self.entry.detail}" if self.entry.detail else text
        yield Message(self.entry.at_ms, self.subject, self.subject, NOTE, said)


def _step_begins(said: _ModuleEntry) -> Iterator[Message]:
    if said.entry.step == DEMOTE.name:
        yield from said.reply(NEW, PROGRAM, "has applied every write")


def _fence_raised(said: _ModuleEntry) -> Iterator[Message]:
    command = "CONFIG SET min-replicas-to-write" if said.by_settings else "CLIENT PAUSE … WRITE"
    yield from said.call(said.subject, command)
    yield from said.reply(said.subject, CLIENTS, "writes are refused" if said.by_settings else "writes wait")


def _fence_lifted(said: _ModuleEntry) -> Iterator[Message]:
    yield from said.call(said.subject, "CONFIG SET min-replicas-to-write" if said.by_settings else "CLIENT UNPAUSE")
    yield from said.reply(said.subject, CLIENTS, "writes continue")


def _demoted(said: _ModuleEntry) -> Iterator[Message]:
    yield from said.call(said.subject, "REPLICAOF, and the fence is lifted")
    yield from said.reply(said.subject, CLIENTS, "READONLY: look for the master")


def _rolled_back(said: _ModuleEntry) -> Iterator[Message]:
    yield from said.call(said.subject, "REPLICAOF NO ONE: the master again")
    yield from said.reply(said.subject, CLIENTS, "writes continue")


def _triggered(said: _ModuleEntry) -> Iterator[Message]:
    coordinated = " … COORDINATED" if said.run.strategy == "coordinated" else ""
    yield from said.call(said.subject, f"SENTINEL FAILOVER{coordinated}")


def _trigger_refused(said: _ModuleEntry) -> Iterator[Message]:
    yield from _triggered(said)
    yield from said.reply(said.subject, PROGRAM, f"refused: {said.entry.detail}")


def _promoted(said: _ModuleEntry) -> Iterator[Message]:
    if said.run.promotion == "program":
        yield from said.call(said.subject, "REPLICAOF NO ONE")
    yield from said.reply(said.subject, PROGRAM, "ROLE: master")


def _announced(said: _ModuleEntry) -> Iterator[Message]:
    yield from said.call(said.subject, "PUBLISH hello: the new master")
    if said.subject == LEADER:  # for the others, one message follows when all of them do
        yield from said.reply(LEADER, CLIENTS, "names the new master")


def _announce_failed(said: _ModuleEntry) -> Iterator[Message]:
    yield from said.call(said.subject, "PUBLISH hello: the new master")
    yield from said.note("has not confirmed the new master")


def _agreed(said: _ModuleEntry) -> Iterator[Message]:
    leader = LEADER if said.columns.key(said.run.leader) else PROGRAM
    yield from said.reply(leader, CLIENTS, "the Sentinels report the new master")


def _disconnected(said: _ModuleEntry) -> Iterator[Message]:
    yield from said.call(
        said.subject, "CLIENT KILL" if NO_REWRITE in said.run.options else "CONFIG REWRITE, CLIENT KILL"
    )
    yield from said.reply(said.subject, CLIENTS, "connections closed")


def _calling(text: str) -> Callable[[_ModuleEntry], Iterator[Message]]:
    return lambda said: said.call(said.subject, text)


def _noting(text: str) -> Callable[[_ModuleEntry], Iterator[Message]]:
    return lambda said: said.note(text)


MESSAGES: dict[str, Callable[[_ModuleEntry], Iterator[Message]]] = {
    EntryKind.STEP_BEGINS: _step_begins,
    EntryKind.REPAIRED: _noting("restored"),
    EntryKind.PRIORITY_RAISED: _calling("CONFIG SET replica-priority: ranked last"),
    EntryKind.PRIORITY_RESTORED: _calling("CONFIG SET replica-priority: as it was"),
    EntryKind.FENCE_RAISED: _fence_raised,
    EntryKind.FENCE_LIFTED: _fence_lifted,
    EntryKind.LATE_WRITES: _noting("late writes"),
    EntryKind.DEMOTED: _demoted,
    EntryKind.DEMOTION_IN_DOUBT: _noting("the demotion is in doubt"),
    EntryKind.ROLLED_BACK: _rolled_back,
    EntryKind.TRIGGERED: _triggered,
    EntryKind.TRIGGER_REFUSED: _trigger_refused,
    EntryKind.TRIGGER_IN_DOUBT: _noting("may have been told to fail over"),
    EntryKind.TRIGGER_NOT_REACHED: _noting("is not reached"),
    EntryKind.CONCURRENT_FAILOVER_SEEN: _noting("reports another failover or master"),
    EntryKind.PROMOTED: _promoted,
    EntryKind.ANNOUNCED: _announced,
    EntryKind.ANNOUNCE_FAILED: _announce_failed,
    EntryKind.STRAY_DEMOTED: _calling("REPLICAOF the new master"),
    EntryKind.AGREED: _agreed,
    EntryKind.FOLLOWING: _calling("REPLICAOF the new master"),
    EntryKind.DISCONNECTED: _disconnected,
    EntryKind.SETTLED: _noting("the replicas follow it"),
    EntryKind.NOT_SETTLED: _noting("something is left"),
    EntryKind.MOVED_ON: _noting("Sentinel has made it the master"),
    EntryKind.GOES_ON: _noting("is moved again"),
    EntryKind.EVENTS_LOST: _noting("its events are not received"),
    EntryKind.SLOW_DISK: _noting("finds the Sentinels slow"),
    EntryKind.WAITING: _noting("waits"),
}
"""Kind of an entry of the module -> the messages that it stands for."""


def _event_messages(run: ParsedRun, columns: _Participants, event: ParsedEntry) -> Iterator[Message]:
    sentinel, subject = columns.key(event.sentinel), columns.key(event.subject)
    if sentinel is None:
        return
    note = _event_note(columns, event)
    if note:
        yield Message(event.at_ms, sentinel, sentinel, NOTE, note)
    elif subject is None:
        return
    elif event.kind == "+failover-state-wait-promotion" and run.strategy == "coordinated":
        yield Message(event.at_ms, sentinel, OLD, CALL, "FAILOVER TO the replica")
    elif event.kind in _SENT_BY_SENTINEL:
        yield Message(event.at_ms, sentinel, subject, CALL, _SENT_BY_SENTINEL[event.kind])
    elif event.kind in _ANSWERED_TO_SENTINEL:
        yield Message(event.at_ms, subject, sentinel, REPLY, _ANSWERED_TO_SENTINEL[event.kind])
    elif event.kind == "+config-update-from":
        yield Message(event.at_ms, subject, sentinel, CALL, "the new master's address")


def _event_note(columns: _Participants, event: ParsedEntry) -> str:
    """Return the text for a Sentinel event that is drawn as a note, not an arrow; empty for any other event."""
    if event.kind.startswith(_GIVES_UP):
        return f"gives up: {event.kind[len(_GIVES_UP) :].replace('-', ' ')}"
    if event.kind in _SEEN_BY_SENTINEL:
        return f"{_SEEN_BY_SENTINEL[event.kind]} {columns.name(event.subject)}"
    return _TOLD_BY_SENTINEL.get(event.kind, "")
