# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Tracks the connections, changes and result of a module run that adds, removes or recovers servers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, Callable, NamedTuple

from .._checks.diagnosis import diagnose
from .._checks.registry import warnings_for_move
from .._checks.sentinel_links import why_not_monitored
from .._model.address import Address
from .._model.errors import FailoverError, ReplyError, ServerError, failure
from .._model.finding import refuse
from .._model.notes import rewrite_left_out, warning
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.wording import joined
from .._state.access import access_check
from .._state.node_state import is_loading
from .._state.saving import is_broken_by_rewrite
from .clock import Clock
from .config_file import has_no_file, rewrite_config
from .pool import ConnectionPool
from .views import ask_node_and_settings, error_fields


class ProgressLine(NamedTuple):
    """A progress message that a running module writes to a file, from which the controller prints it."""

    at_ms: float
    step: str
    text: str

    def as_result(self) -> dict[str, Any]:
        return self._asdict()


def nothing_changed() -> dict[str, Any]:
    """Return the result of a module that has changed nothing: the common keys with empty values."""
    return {"changed": False, "forgotten": [], "notes": [], "progress": [], "error": None, "remedy": None}


@dataclass
class Job:
    """The state of one module run that adds, removes or recovers servers: connections, options, and changes made.

    Attributes:
        pool: The connections.
        clock: The clock.
        check_mode: Whether changes are only recorded, and not made.
        timeout_s: How long the whole job may take.
        rewrite_config: Whether nodes save what is changed on them.
        show: Passes a line to the controller.
        notes: What the operator should know, although nothing has failed.
    """

    pool: ConnectionPool
    clock: Clock
    check_mode: bool
    timeout_s: float
    rewrite_config: bool = True
    show: Callable[[ProgressLine], None] = lambda _line: None
    _before_after_by_subject: dict[str, tuple[str, str]] = field(default_factory=dict)
    _forgotten_server_rows: list[dict[str, str]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    _progress_messages: list[str] = field(default_factory=list)
    _has_rewritten: bool = False
    _is_broken_by_rewrite: dict[Address, bool] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._began_s = self.clock.now_s()

    @property
    def deadline_s(self) -> float:
        return self._began_s + self.timeout_s

    @property
    def has_changed(self) -> bool:
        return bool(self._before_after_by_subject)

    def say(self, step: str, text: str) -> None:
        self._progress_messages.append(text)
        self.show(ProgressLine(1000 * (self.clock.now_s() - self._began_s), step, text))

    def note(self, text: str) -> None:
        if text not in self.notes:
            self.notes.append(text)

    def note_state(self, snapshots: Sequence[Snapshot]) -> None:
        """Warn of each deployment without exactly one working master, and of stale addresses in ``sentinels``."""
        for snapshot in snapshots:
            if found := diagnose(snapshot):
                self.note(warning(f"{snapshot.master_name}: {found.headline}.", found.remedy))
        unlisted = [{view.address for view in snapshot.unlisted_sentinels} for snapshot in snapshots]
        if unlisted and (gone := set.intersection(*unlisted)):
            text = (
                f"the option sentinels names {joined(sorted(gone))}, which this host cannot reach and which no "
                "reachable Sentinel lists"
            )
            self.note(warning(f"{text}. If a Sentinel is gone for good, remove it from sentinels"))

    def note_faults(self, snapshot: Snapshot) -> None:
        """Add warnings to the result about problems in ``snapshot`` that the module ``recover`` does not fix.

        They are the same warnings that a switchover would give. Sentinels that do not monitor the master are reported
        only if this run changed nothing, because it may have reconfigured them since the snapshot.
        """
        for check in (*(() if self.has_changed else why_not_monitored(snapshot)), *warnings_for_move(snapshot, ())):
            self.note(warning(f"{check.detail}.", check.remedy))

    def record(self, subject: str, before: object, after: object) -> None:
        """Record that ``subject``, such as a node's setting, changes, for the result keys ``changed`` and ``diff``.

        Call it before sending the command, which may run even if its reply is lost.
        """
        self._before_after_by_subject[subject] = (
            self._before_after_by_subject.get(subject, (str(before), ""))[0],
            str(after),
        )

    def record_forgotten(self, master_name: str, entries: Iterable[tuple[str, Address]]) -> None:
        """Record for the result the servers that were removed from the Sentinels' lists.

        Each entry is a pair of a kind (``replica`` or ``sentinel``) and an address.
        """
        rows = [{"master_name": master_name, "kind": kind, "address": str(address)} for kind, address in entries]
        self._forgotten_server_rows += [row for row in rows if row not in self._forgotten_server_rows]

    def remember_files(self, nodes: Iterable[NodeView]) -> None:
        """Note which of these nodes could not start after ``CONFIG REWRITE``, so that they need not be asked later."""
        asked = (node for node in nodes if node.modules is not None)
        self._is_broken_by_rewrite.update({node.address: is_broken_by_rewrite(node) for node in asked})

    def may_save(self, address: Address) -> bool:
        """Return whether to send a node ``CONFIG REWRITE``. Add a warning if it could not start afterwards.

        Raises:
            ServerError: The node cannot be asked.
        """
        if not self.rewrite_config:
            return False
        if address not in self._is_broken_by_rewrite:
            self._is_broken_by_rewrite[address] = is_broken_by_rewrite(ask_node_and_settings(self.pool.node(address)))
        if self._is_broken_by_rewrite[address]:
            self.note(rewrite_left_out(address))
        return not self._is_broken_by_rewrite[address]

    def require_writable(self, nodes: Iterable[NodeView]) -> None:
        """Fail if a node cannot write its configuration file. The only way to find out is to run ``CONFIG REWRITE``.

        Raises:
            RefusedError: One of them cannot.
            ServerError: One of them cannot be asked.
        """
        for node in (node for node in nodes if self.may_save(node.address)):
            if self.check_mode:
                self.note(
                    "check mode cannot tell whether the configuration files are writable. If one is not, the run "
                    "fails before it changes a role; for read-only files, set rewrite_config: false"
                )
            elif not is_loading(node):
                try:
                    self.save(node.address)
                except ReplyError as error:
                    text = f"{node.address} cannot write its configuration file ({error.message})"
                    text += ". No role or setting was changed" if self._has_rewritten else ". Nothing was changed"
                    raise failure("config_not_writable", text) from error

    def save(self, address: Address, *first: tuple[object, ...]) -> None:
        """Run ``CONFIG REWRITE`` on a node, unless in check mode or :meth:`may_save` rules that out.

        The commands ``first`` go out before it, in the same write; also if there is no rewrite.

        Raises:
            ServerError: The node cannot be asked, or cannot write its file.
        """
        if not self.rewrite_config:
            self.note(
                f"rewrite_config is false: after a restart, {address} takes the role in its configuration file or "
                "command line"
            )
        if not self.may_save(address):
            if first and not self.check_mode:
                self.pool.node(address).query_many(list(first))
        elif not self.check_mode:
            refusal = rewrite_config(self.pool.node(address), *first)
            if refusal is None:
                self._has_rewritten = True
            elif has_no_file(refusal):
                self.note(
                    f"{address} has no configuration file: after a restart, it takes the role that its command line "
                    "gives it"
                )
            else:
                raise refusal

    def result_of(self, work: Callable[[], str]) -> dict[str, Any]:
        """Call ``work``, and return the module's result with the text that ``work`` returned as ``msg``.

        A failed result also lists the changes made.
        """
        try:
            ended: dict[str, Any] = {"msg": work()}
        except ServerError as error:
            ended = _failure_result(
                failure("membership_unfinished" if self.has_changed else "contact_lost", str(error))
            )
        except FailoverError as error:
            ended = _failure_result(error)
        sides = [
            "".join(f"{subject}: {change[side]}\n" for subject, change in self._before_after_by_subject.items())
            for side in (0, 1)
        ]
        return {
            **nothing_changed(),
            "changed": self.has_changed or self._has_rewritten,
            "forgotten": self._forgotten_server_rows,
            "notes": self.notes,
            "progress": self._progress_messages,
            **({"diff": {"before": sides[0], "after": sides[1]}} if self.has_changed else {}),
            **ended,
        }


def refusal_of(kind: str, address: Address, error: ServerError) -> FailoverError:
    """Convert a server's connection or command error to the module's error. ``kind`` is ``sentinel`` or ``node``."""
    view = SentinelView if kind == "sentinel" else NodeView
    return refuse([access_check(view(address, *error_fields(error)))])


def _failure_result(error: FailoverError) -> dict[str, Any]:
    return {"failed": True, "msg": error.sentence, "error": error.code, "remedy": error.remedy}
