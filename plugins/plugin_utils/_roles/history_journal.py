# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Journals the moves that are not in the history yet, in a hidden file beside it that the run removes at its end.

If the run is interrupted, the next run with the same history finds the file, and completes the record. This module is
private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import glob
import json
import os
import socket
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from ...module_utils._input.times import time_s
from ...module_utils._model.formats import HISTORY_FORMAT, require_format
from .._common.files import replace_file
from .._records.move import BEGUN, Move, completed, read_move
from .history import Author, read_history
from .history_file import full_path, read_text

_ENDING = ".pending"


@dataclass(frozen=True)
class Pending:
    """The moves of one run that are not in the history file yet.

    Attributes:
        run: The id of the run.
        servers: Addresses of Sentinels and nodes. They tell two deployments apart whose masters have the same name.
        process: The controller and the process of Ansible on it, as ``host:pid``.
    """

    run: str
    author: Author
    servers: tuple[str, ...]
    process: str
    moves: tuple[Move, ...]

    def with_results(self, results: Iterable[Move]) -> Pending:
        """Return a copy in which these ``results``, or new intents, replace the stored moves of the same masters."""
        known = [move.with_run_id(self.run) for move in results if move.outcome != "unknown"]
        names = {move.name for move in known}
        kept = [move for move in self.moves if move.name not in names]
        return replace(self, moves=(*kept, *(move for move in known if move.outcome != "unchanged")))

    def without(self, recorded: Iterable[Move]) -> Pending:
        """Return a copy without the finished moves that the history has already."""
        ids = {move.id for move in recorded if move.id}
        return replace(self, moves=tuple(move for move in self.moves if move.outcome == BEGUN or move.id not in ids))

    def settle(
        self, seen: Sequence[Move], servers: Iterable[str], recorded: Sequence[Move] = ()
    ) -> tuple[list[Move], Pending]:
        """Work out how the switchovers of an interrupted run ended, from where later runs found the masters.

        Return the resolved switchovers, for the history file, and a ``Pending`` with those that are still unknown.
        A switchover is in neither if the later run shows that the master has not moved.

        Args:
            seen: What the later run has done with each master. Its ``old_master`` is where it found the master.
            servers: The Sentinels and nodes that the later run knows.
            recorded: The moves in the history. The first one after the interruption shows where the master ended up.
        """
        is_ours = bool(set(self.servers) & set(servers))
        first = {move.name: move for move in reversed(seen)} if is_ours else {}
        found, left = [], []
        for move in self.moves:
            later = next((other for other in recorded if self._is_later_move(other, move)), first.get(move.name))
            if move.outcome != BEGUN:
                found.append(move)
            elif later and (made := completed(move, later.old_master)):
                # A recovery has no failback, and often cannot ask the old master for its version.
                found.append(replace(made, is_one_way=self.author.role == "recover"))
            elif not later or (later.needs_attention and not later.moved):
                # The move may be half done.
                left.append(move)
        return (found, replace(self, moves=tuple(left))) if is_ours else ([], self)

    def _is_later_move(self, other: Move, begun: Move) -> bool:
        """Return whether ``other`` moved the same master as the interrupted move ``begun``, at a later time."""
        is_later = (time_s(other.started_at) or 0.0) > (
            time_s(begun.started_at) or 0.0
        ) + 1.0  # An intent has whole seconds.
        return other.moved and other.name == begun.name and other.old_master in self.servers and is_later


def recorded_moves(history_file: str) -> list[Move]:
    """Return the moves in the history; none if it cannot be read, or is a pipe."""
    try:
        text = read_text(history_file) if os.path.isfile(full_path(history_file)) else ""
    except ValueError:
        return []
    return [read_move(line, str(line.get("master_name") or "")) for line in read_history(text).moves]


def this_process() -> str:
    """Return ``host:pid`` of the main Ansible process, which is the parent of the worker that runs this task."""
    return f"{socket.gethostname()}:{os.getppid()}"


def _is_running(process: str) -> bool:
    host, _colon, pid = process.rpartition(":")
    if host != socket.gethostname() or process == this_process():
        return False
    try:
        os.kill(int(pid), 0)
    except PermissionError:
        return True
    except (OSError, ValueError, OverflowError):
        return False
    return True


def _path(history_file: str, run: str) -> Path:
    history = Path(full_path(history_file))
    return history.with_name(f".{history.name}.{run}{_ENDING}")


def store(history_file: str, pending: Pending) -> None:
    """Save a run's pending moves beside the history file, or remove that journal if no move is pending.

    Raises:
        OSError: The folder of the history cannot be written.
    """
    path = _path(history_file, pending.run)
    if pending.moves:
        stored = {**asdict(pending), "format": HISTORY_FORMAT, "moves": [move.as_result() for move in pending.moves]}
        replace_file(path, json.dumps(stored), 0o644)
    else:
        path.unlink(missing_ok=True)


def load(history_file: str) -> dict[str, Pending]:
    """Load the journals of pending moves, keyed by run id. Skip unreadable ones, and those of other live processes."""
    history = Path(full_path(history_file))
    found = {}
    for path in sorted(glob.glob(glob.escape(f"{history.parent}/.{history.name}.") + f"*{_ENDING}")):
        try:
            pending = _parsed(json.loads(Path(path).read_text(encoding="utf-8")))
        except (OSError, ValueError, KeyError, TypeError, AttributeError):
            continue
        if Path(path) == _path(history_file, pending.run) and not _is_running(pending.process):
            found[pending.run] = pending
    return found


def _parsed(stored: Mapping[str, object]) -> Pending:
    require_format(stored, HISTORY_FORMAT)
    author, servers, moves = stored["author"], stored["servers"], stored["moves"]
    if not (isinstance(author, dict) and isinstance(servers, list) and isinstance(moves, list)):
        raise TypeError("not a file of pending moves")
    run = os.path.basename(str(stored["run"]))
    return Pending(run, Author(**author), tuple(servers), str(stored["process"]), tuple(map(read_move, moves)))
