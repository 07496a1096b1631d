# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The record of one move. Verdict, report, history, state file and failback are all made from it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from typing import Any

from ...module_utils._model.wording import without_servers
from .._common.results import Result, stored_options_of_failback
from .._common.text import listed
from .parser import HostPort, parse
from .versions import is_known_as_older

BEGUN = "begun"
"""The outcome of an intent record, which is stored before a move so that an interrupted run leaves a trace."""
NOTHING_LEFT = ("switched", "unchanged", "planned", "fit")
"""Outcomes after which nothing is left to do for a master."""
_OUTCOMES_WITH_MOVED_MASTER = ("switched", "incomplete", "drilled", "not_proven")


@dataclass(frozen=True)
class Move:
    """What happened to one master.

    The fields are those of the module ``failover``; addresses are ``host:port``, and unknown text is empty.

    Attributes:
        clients: Who was connected. Only the report of the run shows them; they are not stored.
        repaired: The leftover settings of an interrupted run that were restored. Not stored either.
        interrupted: Whether the run that moved the master left no result, so that a later run has found the move.
        server_versions: Address -> product and version of the node. Stored only for a move that no module has judged.
        is_one_way: Whether the interrupted run would have offered no failback. Not stored.
        way_back_options: The ``waivers`` that the failback needs, and whether it may ``rewrite_config``.
        id: A unique id, which keeps the move from entering the history twice.
    """

    name: str
    outcome: str
    changed: bool = False
    old_master: HostPort = ""
    new_master: HostPort = ""
    planned_master: HostPort = ""
    lossless: bool | None = None
    lossless_reason: str = ""
    write_gap_ms: float | None = None
    agree_ms: float | None = None
    strategy: str = ""
    error: str = ""
    msg: str = ""
    remedy: str = ""
    started_at: str = ""
    ended_at: str = ""
    way_back: str = ""
    notes: tuple[str, ...] = ()
    clients: tuple[Result, ...] = field(default=(), compare=False)
    repaired: tuple[str, ...] = field(default=(), compare=False)
    remedy_commands: tuple[str, ...] = field(default=(), compare=False)
    interrupted: bool = False
    id: str = ""
    server_versions: Mapping[str, str] = field(default_factory=dict, compare=False)
    is_one_way: bool = field(default=False, compare=False)
    way_back_options: Result = field(default_factory=dict, compare=False)

    @property
    def moved(self) -> bool:
        """Whether the master is known to be on another node than before."""
        return (
            self.outcome in _OUTCOMES_WITH_MOVED_MASTER
            and bool(self.old_master)
            and self.new_master not in ("", self.old_master)
        )

    @property
    def is_reversible(self) -> bool:
        """Whether a failback command may be offered.

        It is not if the old master runs an older version, because failing back to it could lose writes.
        """
        if not self._is_unjudged:
            return bool(self.way_back)
        return not (self.is_one_way or is_known_as_older(self.server_versions, self.old_master, self.new_master))

    @property
    def fails_back_without_rewrite(self) -> bool:
        """Whether the failback leaves the nodes' configuration files alone."""
        return self._failback_options.get("rewrite_config") is False

    @property
    def failback_waivers(self) -> list[str]:
        """The comparisons of the two nodes that the failback must waive."""
        return list(listed(self._failback_options.get("waivers")))

    @property
    def _failback_options(self) -> Result:
        return self.way_back_options or stored_options_of_failback(self.way_back)

    @property
    def _is_unjudged(self) -> bool:
        """Whether no module has decided if a failback is safe, so that an empty ``way_back`` command proves nothing.

        That is the case for failover drills, and for switchovers that are unfinished or were interrupted.
        """
        return self.interrupted or self.outcome in (BEGUN, "drilled", "not_proven")

    @property
    def may_have_lost(self) -> bool:
        """Whether acknowledged writes may have been lost.

        After a completed switchover, an unknown ``lossless`` counts as a possible loss. For other outcomes, only
        ``lossless=False`` does.
        """
        return not self.lossless if self.outcome == "switched" else self.lossless is False

    @property
    def needs_attention(self) -> bool:
        """Whether the operator still has to act on this master: its move failed, was refused, or is unfinished."""
        return self.outcome not in NOTHING_LEFT

    @property
    def problem(self) -> str:
        """The error message without the advice on how to fix it (the remedy), which the modules append."""
        return self.msg.removesuffix(self.remedy).strip()

    @property
    def is_plain_refusal(self) -> bool:
        """Whether a role's final error has the whole refusal. A command to paste needs a line of its own instead."""
        return self.outcome == "refused" and not self.remedy_commands

    @property
    def destination(self) -> str:
        """The address of the new master, or of the planned one in a dry run."""
        return self.planned_master if self.outcome == "planned" and self.planned_master else self.new_master

    def with_run_id(self, run: str) -> Move:
        """Return a copy whose ``id`` is a hash of the run's id, the master name and the old master.

        The records written before and after a switchover therefore have the same id.
        """
        key = "\0".join((run, self.name, self.old_master)).encode(errors="replace")
        return replace(self, id=hashlib.sha256(key).hexdigest()[:16])

    def as_result(self) -> dict[str, Any]:
        """Return this record as a dictionary for stored files and artifacts, with ``None`` for empty strings."""
        stored = {column.name: getattr(self, column.name) for column in fields(Move) if column.compare}
        if self.server_versions and self._is_unjudged:
            stored["server_versions"] = dict(self.server_versions)
        if self.way_back_options:
            stored["way_back_options"] = dict(self.way_back_options)
        return {**{key: None if value == "" else value for key, value in stored.items()}, "notes": list(self.notes)}


def read_move(row: Result, name: str = "") -> Move:
    """Parse a failover result, one master's row of a drain result, or a stored record into a :class:`Move`.

    ``name`` is the master name to use if the row has none. A value of the wrong type counts as unknown.
    """
    move = parse(Move, row)
    return replace(move, name=move.name or name, outcome=move.outcome or "unknown")


def read_moves(results: Iterable[Any], name: str = "") -> list[Move]:
    """Parse module results into one :class:`Move` per failover result and one per master of a drain result.

    ``name`` is the master name to use where a result has none.
    """
    moves = []
    for result in results:
        if isinstance(result, Mapping):
            rows = result.get("masters") or ([result] if result.get("outcome") else ())
            moves += [read_move(row, name) for row in rows if isinstance(row, Mapping)]
    return moves


def intent(name: str, old_master: str, now: str, planned_master: str, versions: Mapping[str, str]) -> Move:
    """Create the record that is stored before a switchover, so that a later run can detect an interruption.

    ``name`` is the master name, and ``versions`` maps each node's address to its product and version.
    """
    return Move(
        name, BEGUN, old_master=old_master, planned_master=planned_master, started_at=now, server_versions=versions
    )


def completed(begun: Move, master: str) -> Move | None:
    """Complete the record ``begun``, which an interrupted run stored before its switchover.

    ``master`` is the current master's address. Return ``None`` if it is unknown or the master has not moved.
    """
    if master in ("", begun.old_master):
        return None
    return replace(
        begun,
        outcome="switched",
        changed=True,
        new_master=master,
        lossless=False,
        lossless_reason="the run recorded no result, so the switchover was not verified",
        ended_at=begun.started_at,
        notes=(
            f"the run of {begun.started_at} recorded no result, and may have been interrupted; a later run found the "
            f"master on {master}",
        ),
        interrupted=True,
    )


def with_failback_waivers(waivers: Iterable[str], moves: Iterable[Move]) -> list[str]:
    """Return the user's ``waivers``, and those that the failback of these moves needs."""
    return list(dict.fromkeys([*waivers, *(name for move in moves for name in move.failback_waivers)]))


def by_cause(moves: Iterable[Move]) -> list[Move]:
    """Merge the moves that were refused for the same cause. The first such move gets the names of all their masters."""
    alike: dict[object, list[Move]] = {}
    for index, move in enumerate(moves):
        # One login serves all masters, so the nodes of every master refuse the same login.
        cause = without_servers(move.msg) if move.error in ("node_auth", "node_tls", "node_not_permitted") else move.msg
        alike.setdefault(cause if move.is_plain_refusal else index, []).append(move)
    return [replace(group[0], name=", ".join(member.name for member in group)) for group in alike.values()]


def failure_texts(moves: Iterable[Move]) -> list[str]:
    """Return what a role's final error says about these failed masters."""
    texts = []
    for move in by_cause(moves):
        remedy = move.remedy if move.is_plain_refusal else ""
        texts.append(f"{move.name}: {move.problem} {remedy}".strip())
    return texts


def loss_warning(names: Iterable[str]) -> str:
    """Return the sentence that names the masters that may have lost writes; empty if there are none."""
    named = ", ".join(dict.fromkeys(names))
    return f"Acknowledged writes may be lost: {named}." if named else ""


def cost(moves: Sequence[Move], is_open_ended: bool = False, has_other_risks: bool = False) -> list[str]:
    """Return sentences on how switchovers affected clients: whether all writes were kept, and the longest pause.

    Args:
        moves: The moves. The write pause of one that was rolled back counts, too.
        is_open_ended: Whether there may be further moves, of which nothing is known.
        has_other_risks: Whether the run may have cost writes outside its switchovers, without knowing.
    """
    gaps_ms = [move.write_gap_ms for move in moves if move.write_gap_ms is not None]
    sentences = []
    if any(move.outcome == "switched" for move in moves) and not any(move.may_have_lost for move in moves):
        unproved = is_open_ended or any(
            move.outcome in ("unknown", "incomplete") and not move.lossless for move in moves
        )
        if unproved:
            scope = " in the switchovers that reported success"
        elif has_other_risks:
            scope = " in the switchovers"
        else:
            scope = ""
        sentences.append(f"No acknowledged write was lost{scope}.")
    if gaps_ms:
        sentences.append(f"The longest write pause was {max(gaps_ms):g} ms.")
    return sentences


def shared_notes(moves: Sequence[Move]) -> list[str]:
    """Return the notes of the moves without duplicates, each prefixed with the names of the masters that have it."""
    names: dict[str, dict[str, None]] = {}
    for move in moves:
        for note in move.notes:
            names.setdefault(note, {})[move.name] = None
    return [f"{', '.join(masters)}: {note}" for note, masters in names.items()]
