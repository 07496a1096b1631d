# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The fields of a result that a report shows, and no others. Each has a known type, and each text is one clean line.

Results come from variables that anybody may have set. So a value that is missing or of another type becomes empty, never an error.
Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils._model.address import Address
from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.former_keys import is_only_former
from ...module_utils._model.outcome import Outcome
from ...module_utils._model.replies import Event, parse_event
from .._common.text import clean, escaped
from .._records.move import read_clients, read_number
from .._terminal.clients import Cells, client_table

NOT_RUN = "not_run"
"""There is no result: the failover was never called."""


OK = "ok"
WARNING = "warning"
CRITICAL = "critical"

MOST_ENTRIES = 800
"""The most entries of a timeline that a report shows. The middle of a longer one is left out, and the report says so."""

REQUEST = (
    "target",
    "avoid",
    "prefer",
    "expected_master",
    "strategy",
    "promotion",
    "accept_loss",
    "waivers",
    "min_sentinels",
    "not_after",
    "max_lag_bytes",
    "catch_up_timeout",
    "timeout",
)
"""The options of a request that a report shows. Others may be secret: the new name of a renamed command is as good as a password."""
NO_REWRITE = ("rewrite_config", "false")
"""The one option that is shown if it is false, because it is true by default."""

_LISTENERS = "sentinel "


@dataclass(frozen=True)
class Check:
    """One check of `health_check`, or one reason for a refusal. Each row of ``differences`` has setting, master, replica and consequence."""

    name: str
    status: str
    detail: str
    remedy: str
    differences: tuple[tuple[str, ...], ...] = ()

    @property
    def headline(self) -> str:
        """The detail, without what the table of differences says."""
        return f"{self.detail.partition(' ')[0]} differs from the master" if self.differences else self.detail


@dataclass(frozen=True)
class Health:
    """What `health_check` said.

    Attributes:
        asked: Whether `health_check` was run.
        error: Why there are no checks; empty if there are some.
        checks: The checks, in their order.
    """

    asked: bool = False
    error: str = ""
    checks: tuple[Check, ...] = ()

    def of_status(self, *statuses: str) -> tuple[Check, ...]:
        return tuple(check for check in self.checks if check.status in statuses)

    @property
    def passed(self) -> int:
        """How many checks have passed. As on the terminal, one that looks at each replica counts once."""
        return len({check.name for check in self.of_status(OK)})

    @property
    def problems(self) -> tuple[Check, ...]:
        """The checks that failed."""
        return self.of_status(CRITICAL)


@dataclass(frozen=True)
class ParsedEntry:
    """One entry of the timeline.

    Attributes:
        at_ms: Milliseconds since the run began.
        sentinel: The Sentinel that reported it, as `host:port`; empty for an entry of the module.
        kind: One of `ENTRY_KINDS`; for an entry of a Sentinel, the channel of its event.
        step: The step that the run was in.
        subject: The server that the entry is about, as `host:port`; empty if it is about none.
        detail: Further text for a person; for an entry of a Sentinel, the payload of its event.
    """

    at_ms: float
    sentinel: str
    kind: str
    step: str
    subject: str
    detail: str

    @property
    def event(self) -> Event:
        """The entry of a Sentinel, parsed as an event."""
        try:
            return parse_event(self.kind, self.detail)
        except ValueError:  # not in the form of an event: a hostile or damaged line
            return Event(self.kind, self.detail, "", None)


@dataclass(frozen=True)
class Replica:
    """A replica after the failover."""

    address: str
    following: bool
    detail: str
    resync: str
    excused: bool


@dataclass(frozen=True)
class Plan:
    """What the run has decided to do."""

    action: str = ""
    strategy: str = ""
    new_master: str = ""
    siblings: tuple[str, ...] = ()
    lagging: tuple[str, ...] = ()
    leaders: tuple[str, ...] = ()
    steps: tuple[str, ...] = ()
    fence: str = ""
    expected_write_stop_ms: float | None = None
    worst_case_write_stop_ms: float | None = None
    write_stop_if_killed_ms: float | None = None


@dataclass(frozen=True)
class ParsedRun:
    """One run of `redis_ha.sentinel.failover`, with the checks before and after.

    Attributes:
        lossless: Whether no acknowledged write was lost; ``None`` if nothing was moved.
        write_gap_ms: How long clients could not write: from the fence until every Sentinel reports the new master and it takes writes.
        promotion: Who makes the replica a master: `program` or `sentinel`.
        started_at: When the run began, in UTC, as text for a person. `fenced_at` and `ended_at` have the same form.
        server_versions: Address -> product and version of the server.
        request: Option -> the value that was asked for.
        way_back: A command that moves the master back.
        understood: The request as the run understood it, in one line.
        operator: Who ran it.
        job: The job of an automation controller in which it ran.
        failure: What went wrong around the run, for example a hook that refused it.
        left_out: How many entries of a very long timeline are missing here.
    """

    outcome: str
    master_name: str
    changed: bool = False
    phase: str = ""
    error: str = ""
    message: str = ""
    remedy: str = ""
    reasons: tuple[Check, ...] = ()
    strategy: str = ""
    old_master: str = ""
    new_master: str = ""
    leader: str = ""
    plan: Plan = Plan()
    lossless: bool | None = None
    lossless_reason: str = ""
    write_gap_ms: float | None = None
    promotion: str = ""
    promotion_reason: str = ""
    started_at: str = ""
    fenced_at: str = ""
    ended_at: str = ""
    server_versions: tuple[tuple[str, str], ...] = ()
    request: tuple[tuple[str, str], ...] = ()
    way_back: str = ""
    understood: str = ""
    operator: str = ""
    job: str = ""
    phases: tuple[tuple[str, float], ...] = ()
    timeline: tuple[ParsedEntry, ...] = ()
    left_out: int = 0
    replicas: tuple[Replica, ...] = ()
    clients: tuple[Cells, ...] = ()
    repaired: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    before: Health = Health()
    after: Health = Health()
    failure: str = ""

    @property
    def moved(self) -> bool:
        """Whether the master was moved, by this run or by somebody else."""
        joined = self.plan.action == "join" and self.outcome == Outcome.INCOMPLETE
        # The hello comes before the promotion, so it shows a move only in a run that ended with a new master.
        announced = self.outcome == Outcome.INCOMPLETE and any(self.entries(EntryKind.ANNOUNCED))
        return (
            self.outcome == Outcome.SWITCHED
            or joined
            or announced
            or any(self.entries(EntryKind.PROMOTED, EntryKind.MOVED_ON))
        )

    @property
    def master_before(self) -> str:
        return self.old_master

    @property
    def master_after(self) -> str:
        """The master now; empty where it is not known."""
        if self.moved:
            return self.new_master
        return self.old_master if self.outcome in (Outcome.UNCHANGED, Outcome.PLANNED) else ""

    @property
    def sentinels(self) -> tuple[str, ...]:
        """Every Sentinel that the result names, the leading one first."""
        told = {
            it.subject
            for it in self.entries(
                EntryKind.ANNOUNCED, EntryKind.ANNOUNCE_FAILED, EntryKind.TRIGGERED, EntryKind.TRIGGER_REFUSED
            )
            if it.subject
        }
        known = {it.sentinel for it in self.timeline if it.sentinel} | told | set(self.plan.leaders)
        return tuple(sorted(known | ({self.leader} - {""}), key=lambda it: (it != self.leader, it)))

    def entries(self, *kinds: str) -> tuple[ParsedEntry, ...]:
        """The module's own entries of these kinds."""
        return tuple(it for it in self.timeline if not it.sentinel and it.kind in kinds)


def read_run(
    result: object,
    before: object = None,
    after: object = None,
    master_name: str = "",
    failure: str = "",
    operator: str = "",
    job: str = "",
) -> ParsedRun:
    """Read from a result what a report shows.

    Args:
        result: What the module returned; ``None`` or empty if it was never called.
        before: What `health_check` returned before the failover.
        after: What `health_check` returned after it.
        master_name: The name of the master. If it is empty, the request or else the events of the Sentinels tell it.
        failure: What went wrong around the run.
        operator: Who ran it.
        job: The job of an automation controller in which it ran.
    """
    fields = _mapping(result)
    timeline, left_out = _timeline(fields.get("timeline"))
    remedy = clean(fields.get("remedy"))
    return ParsedRun(
        outcome=_outcome(fields),
        master_name=clean(master_name, 120) or _master_name(fields, timeline),
        changed=fields.get("changed") is True,
        phase=clean(fields.get("phase")),
        error=clean(fields.get("error")),
        message=_without_remedy(_complaint(fields), remedy),
        remedy=remedy,
        reasons=_checks(_mapping(fields.get("seen")).get("reasons")),
        strategy=clean(fields.get("strategy")),
        old_master=_address(fields.get("old_master")),
        new_master=_address(fields.get("new_master")),
        leader=clean(fields.get("leader")),
        plan=_plan(_mapping(fields.get("plan"))),
        lossless=_truth(fields.get("lossless")),
        lossless_reason=clean(fields.get("lossless_reason")),
        write_gap_ms=read_number(fields.get("write_gap_ms")),
        promotion=clean(fields.get("promotion"), 40),
        promotion_reason=clean(fields.get("promotion_reason")),
        started_at=_utc(fields.get("started_at")),
        fenced_at=_utc(fields.get("fenced_at")),
        ended_at=_utc(fields.get("ended_at")),
        server_versions=tuple(
            (clean(where, 260), clean(version))
            for where, version in _mapping(fields.get("server_versions")).items()
            if clean(where) and clean(version)
        ),
        request=_request(_mapping(fields.get("request"))),
        way_back=command(fields.get("way_back")),
        understood=clean(fields.get("understood")),
        phases=tuple(
            (clean(name, 40), spent_ms)
            for name, value in _mapping(fields.get("phases_ms")).items()
            for spent_ms in (read_number(value),)
            if spent_ms is not None and not is_only_former(name, _mapping(fields.get("phases_ms")))
        ),
        timeline=timeline,
        left_out=left_out,
        replicas=tuple(_replica(_mapping(it)) for it in _sequence(fields.get("replicas"))),
        clients=tuple(client_table(read_clients(fields.get("clients")))),
        repaired=_lines(fields.get("repaired")),
        notes=_lines(fields.get("notes")),
        operator=clean(operator, 120),
        job=clean(job, 200),
        before=_health(before),
        after=_health(after),
        failure=clean(failure),
    )


def _outcome(fields: Mapping[str, Any]) -> str:
    outcome = clean(fields.get("outcome"))
    if outcome in tuple(Outcome):
        return outcome
    never_called = not fields or fields.get("skipped") is True
    return NOT_RUN if never_called else Outcome.UNKNOWN


def _master_name(fields: Mapping[str, Any], timeline: Sequence[ParsedEntry]) -> str:
    asked = clean(_mapping(fields.get("request")).get("master_name"), 120)
    told = (it.event.master_name for it in timeline if it.sentinel)
    return asked or next((name for name in told if name), "")


def _request(fields: Mapping[str, Any]) -> tuple[tuple[str, str], ...]:
    asked = ((name, _option(fields.get(name))) for name in REQUEST)
    switched_off = [NO_REWRITE] if fields.get("rewrite_config") is False else []
    return (*((name, value) for name, value in asked if value), *switched_off)


def _option(value: object) -> str:
    """The value of an option as a playbook would give it; empty if it was not asked for."""
    if isinstance(value, bool):
        return "true" if value else ""
    number = read_number(value)
    if number is not None:
        return str(int(number) if number.is_integer() else number)
    return ", ".join(_lines(value)) or clean(value)


def _utc(value: object) -> str:
    """A moment in UTC, `2026-11-27T01:02:03.456Z`, as a person reads it."""
    moment = clean(value, 40)
    return f"{moment[:-1].replace('T', ' ', 1)} UTC" if moment.endswith("Z") else moment


def _complaint(fields: Mapping[str, Any]) -> str:
    """What went wrong. Of a run that ended well, ``msg`` says only what the report says by itself."""
    is_well = fields.get("outcome") in ("switched", "unchanged", "planned") and not fields.get("error")
    return "" if is_well and not fields.get("failed") else clean(fields.get("msg"), 1200)


def _without_remedy(message: str, remedy: str) -> str:
    return message[: -len(remedy)].rstrip() if remedy and message.endswith(remedy) else message


def _plan(fields: Mapping[str, Any]) -> Plan:
    return Plan(
        action=clean(fields.get("action")),
        strategy=clean(fields.get("strategy")),
        new_master=_address(fields.get("new_master")),
        siblings=_lines(fields.get("siblings")),
        lagging=_lines(fields.get("lagging")),
        leaders=_lines(fields.get("leaders")),
        steps=_lines(fields.get("steps")),
        fence=clean(fields.get("fence")),
        expected_write_stop_ms=read_number(fields.get("expected_write_stop_ms")),
        worst_case_write_stop_ms=read_number(fields.get("worst_case_write_stop_ms")),
        write_stop_if_killed_ms=read_number(fields.get("write_stop_if_killed_ms")),
    )


def _timeline(value: object) -> tuple[tuple[ParsedEntry, ...], int]:
    read = (_entry(_mapping(it)) for it in _sequence(value))
    entries = sorted((it for it in read if it is not None), key=lambda it: it.at_ms)
    left_out = max(0, len(entries) - MOST_ENTRIES)
    if left_out:
        half = MOST_ENTRIES // 2
        entries = entries[:half] + entries[-half:]
    return tuple(entries), left_out


def _entry(fields: Mapping[str, Any]) -> ParsedEntry | None:
    at_ms, kind = read_number(fields.get("at_ms")), clean(fields.get("kind"), 60)
    if at_ms is None or not kind:
        return None
    who = clean(fields.get("who"), 260)
    return ParsedEntry(
        at_ms=at_ms,
        sentinel=who[len(_LISTENERS) :] if who.startswith(_LISTENERS) else "",
        kind=kind,
        step=clean(fields.get("step"), 40),
        subject=clean(fields.get("subject"), 260),
        detail=clean(fields.get("detail")),
    )


def _replica(fields: Mapping[str, Any]) -> Replica:
    return Replica(
        address=_address(fields),
        following=fields.get("following") is True,
        detail=clean(fields.get("detail")),
        resync=clean(fields.get("resync")),
        excused=fields.get("excused") is True,
    )


def _health(value: object) -> Health:
    fields = _mapping(value)
    if not fields or fields.get("skipped") is True:
        return Health()
    checks = _checks(fields.get("checks"))
    error = "" if checks else clean(fields.get("msg")) or "no checks were returned"
    return Health(asked=True, error=error, checks=checks)


def _checks(value: object) -> tuple[Check, ...]:
    return tuple(
        Check(
            name=clean(fields.get("name")),
            status=clean(fields.get("status"), 20),
            detail=clean(fields.get("detail")),
            remedy=clean(fields.get("remedy")),
            differences=tuple(
                tuple(clean(row.get(name)) for name in ("setting", "master", "replica", "consequence"))
                for row in map(_mapping, _sequence(fields.get("differences")))
            ),
        )
        for fields in map(_mapping, _sequence(value))
        if fields
    )


def _address(value: object) -> str:
    fields = _mapping(value)
    host, port = clean(fields.get("host"), 253), read_number(fields.get("port"))
    return str(Address(host, int(port))) if host and port is not None else ""


def _lines(value: object) -> tuple[str, ...]:
    return tuple(line for line in map(clean, _sequence(value)) if line)


def command(value: object) -> str:
    """A command as one line. It is neither cut nor are its spaces joined, or it would do something else when pasted."""
    return escaped(value) if isinstance(value, str) else ""


def _truth(value: object) -> bool | None:
    return value if isinstance(value, bool) else None


def _mapping(value: object) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _sequence(value: object) -> Sequence[Any]:
    return value if isinstance(value, Sequence) and not isinstance(value, (str, bytes)) else ()
