# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parses the result of a switchover, its timeline and its checks for the report.

Every string is sanitized to one printable line.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...module_utils._model.entry_kinds import EntryKind
from ...module_utils._model.outcome import Outcome
from ...module_utils._model.replies import Event, parse_event
from ...module_utils._model.steps import ALWAYS_TIMED
from .._common.results import unless_skipped
from .._common.text import clean, escaped
from .._records.health import Health
from .._records.parser import parse, read_number
from .._records.switchover import Switchover

NOT_RUN = "not_run"
"""There is no result: the failover was never called."""

MAX_ENTRIES = 800
"""The maximum number of timeline entries in a report. A longer timeline loses its middle, with a notice."""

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
"""The options of a request that a report shows.

Others may be secret: the new name of a renamed command is as good as a password.
"""
NO_REWRITE = ("rewrite_config", "false")
"""The one option that is shown if it is false, because it is true by default."""

NOT_CHECKED = parse(Health, None)


@dataclass(frozen=True)
class ParsedEntry:
    """One event in the timeline of a switchover, logged by the module or published by a Sentinel.

    Attributes:
        at_ms: Milliseconds since the run began.
        who: `program` for the module, or `sentinel host:port`.
        kind: One of `ENTRY_KINDS`; for an entry of a Sentinel, the channel of its event.
        step: The step that the run was in.
        subject: The server that the entry is about, as `host:port`; empty if it is about none.
        detail: Further text for a person; for an entry of a Sentinel, the payload of its event.
    """

    at_ms: float
    who: str
    kind: str
    step: str
    subject: str
    detail: str

    @property
    def sentinel(self) -> str:
        """Return the Sentinel that reported the entry, as `host:port`; empty for an entry of the module."""
        return self.who.removeprefix("sentinel ") if self.who.startswith("sentinel ") else ""

    @property
    def event(self) -> Event:
        """Parse this timeline entry as a Sentinel Pub/Sub event, such as ``+switch-master``."""
        try:
            return parse_event(self.kind, self.detail)
        except ValueError:  # not in the form of an event: a hostile or damaged line
            return Event(self.kind, self.detail, "", None)


@dataclass(frozen=True)
class ParsedRun(Switchover):
    """One run of `redis_ha.sentinel.failover`, with the checks before and after.

    Attributes:
        lossless: Whether no acknowledged write was lost; ``None`` if nothing was moved.
        write_gap_ms: How long clients could not write: from blocking writes on the old master until every Sentinel
            reports the new master and that master accepts writes.
        promotion: Who makes the replica a master: `program` or `sentinel`.
        started_at: When the run began, in UTC, as text for a person. `fenced_at` and `ended_at` have the same form.
        server_versions: Address -> product and version of the server.
        way_back: A command that moves the master back.
        operator: Who ran it.
        job: The job of an automation controller in which it ran.
        failure: The error of a task other than the module, for example a hook that refused it.
        left_out: How many entries of a very long timeline are missing here.
    """

    leader: str = ""
    promotion: str = ""
    promotion_reason: str = ""
    server_versions: Mapping[str, str] = field(default_factory=dict)
    phases_ms: Mapping[str, float | None] = field(default_factory=dict)
    timeline: tuple[ParsedEntry, ...] = ()
    left_out: int = 0
    operator: str = ""
    job: str = ""
    before: Health = NOT_CHECKED
    after: Health = NOT_CHECKED
    failure: str = ""

    @property
    def options(self) -> tuple[tuple[str, str], ...]:
        """Return the switchover's options that the report may show, each with its value."""
        asked = ((name, format_option(self.request.get(name))) for name in REQUEST)
        switched_off = [NO_REWRITE] if self.request.get("rewrite_config") is False else []
        return (*((name, value) for name, value in asked if value), *switched_off)

    @property
    def phases(self) -> list[tuple[str, float]]:
        """Return each step that has run, with its duration in milliseconds."""
        return [
            (name, spent_ms)
            for name, spent_ms in self.phases_ms.items()
            if spent_ms is not None and (spent_ms or name not in ALWAYS_TIMED)
        ]

    @property
    def moved(self) -> bool:
        """Return whether the master was moved, by this run or by somebody else."""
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
    def master_after(self) -> str:
        """Return the address of the master after the run; empty if it is unknown."""
        if self.moved:
            return self.new_master
        return self.old_master if self.outcome in (Outcome.UNCHANGED, Outcome.PLANNED) else ""

    @property
    def sentinels(self) -> tuple[str, ...]:
        """Return the addresses of all Sentinels in the result, starting with the Sentinel that led the failover."""
        told = {
            entry.subject
            for entry in self.entries(
                EntryKind.ANNOUNCED, EntryKind.ANNOUNCE_FAILED, EntryKind.TRIGGERED, EntryKind.TRIGGER_REFUSED
            )
            if entry.subject
        }
        known = {entry.sentinel for entry in self.timeline if entry.sentinel} | told | set(self.plan.leaders)
        return tuple(sorted(known | ({self.leader} - {""}), key=lambda address: (address != self.leader, address)))

    def entries(self, *kinds: str) -> tuple[ParsedEntry, ...]:
        """Return the timeline entries of these kinds that the module logged, as opposed to Sentinel events."""
        return tuple(entry for entry in self.timeline if not entry.sentinel and entry.kind in kinds)


def read_run(
    result: object,
    before: object = None,
    after: object = None,
    master_name: str = "",
    failure: str = "",
    operator: str = "",
    job: str = "",
) -> ParsedRun:
    """Parse the results of the modules failover and health_check for the report.

    Args:
        result: What the module returned; ``None`` or empty if it was never called.
        before: What `health_check` returned before the failover.
        after: What `health_check` returned after it.
        master_name: The name of the master. If it is empty, the request or else the events of the Sentinels tell it.
        failure: The error of a task other than the module.
        operator: Who ran it.
        job: The job of an automation controller in which it ran.
    """
    run = parse(ParsedRun, result, clean, timeline=())
    timeline, left_out = _timeline(run.raw.get("timeline"))
    return replace(
        run,
        name=clean(master_name, 120) or _master_name(run, timeline),
        outcome=_outcome(run),
        msg=_error_message(run),
        started_at=_format_utc(run.started_at),
        fenced_at=_format_utc(run.fenced_at),
        ended_at=_format_utc(run.ended_at),
        way_back=command(run.raw.get("way_back")),
        timeline=timeline,
        left_out=left_out,
        operator=clean(operator, 120),
        job=clean(job, 200),
        before=parse(Health, unless_skipped(before), clean),
        after=parse(Health, unless_skipped(after), clean),
        failure=clean(failure),
    )


def _outcome(run: ParsedRun) -> str:
    if run.outcome in tuple(Outcome):
        return run.outcome
    return Outcome.UNKNOWN if unless_skipped(run.raw) else NOT_RUN


def _master_name(run: ParsedRun, timeline: Sequence[ParsedEntry]) -> str:
    in_events = (entry.event.master_name for entry in timeline if entry.sentinel)
    return clean(run.request.get("master_name"), 120) or next(filter(None, in_events), "")


def format_option(value: object) -> str:
    """Return an option's value as it would be written in a playbook; empty if it is unset or false."""
    if isinstance(value, bool):
        return "true" if value else ""
    number = read_number(value)
    if number is not None:
        return str(int(number) if number.is_integer() else number)
    return ", ".join(filter(None, map(clean, value if isinstance(value, (list, tuple)) else [value])))


def _format_utc(moment: str) -> str:
    """Format `2026-11-27T01:02:03.456Z` as `2026-11-27 01:02:03.456 UTC`."""
    return f"{moment[:-1].replace('T', ' ', 1)} UTC" if moment.endswith("Z") else moment


def _error_message(run: ParsedRun) -> str:
    """Return the module's error message without the remedy; empty if the run succeeded."""
    has_failed = run.needs_attention or run.error or run.failed
    return clean(run.raw.get("msg"), 1200).removesuffix(run.remedy).rstrip() if has_failed else ""


def _timeline(rows: object) -> tuple[tuple[ParsedEntry, ...], int]:
    """Parse and sort the timeline. Return the entries, and how many were cut from the middle of an overlong one.

    Rows without a time or a kind are ignored.
    """
    listed = map(unless_skipped, rows if isinstance(rows, Sequence) else ())
    timed = (parse(ParsedEntry, row, clean) for row in listed if read_number(row.get("at_ms")) is not None)
    entries = sorted((entry for entry in timed if entry.kind), key=lambda entry: entry.at_ms)
    left_out = max(0, len(entries) - MAX_ENTRIES)
    if left_out:
        half = MAX_ENTRIES // 2
        entries = entries[:half] + entries[-half:]
    return tuple(entries), left_out


def command(value: object) -> str:
    """Escape the control characters in a shell command, keeping its length and spaces so that it can be pasted."""
    return escaped(value) if isinstance(value, str) else ""
