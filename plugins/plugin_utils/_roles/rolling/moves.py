# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tracks switchovers in the state file.

Each is stored as pending (an intent) before it starts. That run, or the next one, replaces it with the result.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from ..._common.host_match import host_part
from ..._common.results import Result
from ..._records.health import MasterView
from ..._records.move import Move, completed, intent, read_moves
from ..._records.parser import parse
from ..window import concerned
from .groups import read_groups
from .reachable_files import Edits, files_of, with_mounts
from .state_file import Record, read_record


def finishing_drains(pending: Iterable[Move]) -> list[dict[str, Any]]:
    """Return options for the module drain that finish the ``pending`` switchovers of an interrupted run.

    There is one set of options for each host that a master was leaving.
    """
    by_host: dict[str, list[Move]] = {}
    for move in pending:
        by_host.setdefault(host_part(move.old_master), []).append(move)
    return [
        {
            "host": host,
            "master_names": [move.name for move in moves],
            "prefer": sorted({host_part(move.planned_master) for move in moves if move.planned_master}),
        }
        for host, moves in sorted(by_host.items())
    ]


def with_results(record: Record, intents: Sequence[Move], rows: Sequence[Move], run: str, is_later: bool) -> Record:
    """Return the maintenance state with switchovers recorded as begun replaced by the results of the module drain.

    Applying the same results twice changes nothing.

    Args:
        record: The state so far.
        intents: The records that were stored before these switchovers began.
        rows: What the drain has done with each master.
        run: A unique id of this drain. If it is empty, the moves get no id, and so no line in the history.
        is_later: Whether the intents are those of an earlier run. If the drain is refused then, the move may still be
            half done.
    """
    by_name = {row.name: row for row in rows if row.outcome != "unknown"}
    found, settled = [], []
    for begun in (move for move in intents if move.name in by_name):
        row = by_name[begun.name]
        made = completed(begun, row.old_master) if is_later else None
        if made:
            found.append(made)
        may_be_half_done = is_later and row.needs_attention
        if made or row.moved or not may_be_half_done:
            settled.append(begun)
    new = [row.with_run_id(f"{run} {row.outcome}") if run else row for row in concerned(rows)]
    known = {move.id for move in record.moves if move.id}
    return replace(
        record,
        moves=(*record.moves, *(move for move in (*found, *new) if move.id not in known)),
        pending=tuple(move for move in record.pending if move not in settled),
    )


@dataclass(frozen=True)
class Failback:
    """The input of :func:`give_back`. A result is empty until its task has run.

    Attributes:
        state: The text of the state file.
        finished: The drains that have finished the moves of an interrupted run.
        moved: The result of the role move_back.
    """

    state: object
    now: str
    masters: Mapping[str, MasterView]
    hosts: Mapping[str, tuple[str, ...]]
    shared: Mapping[str, tuple[str, ...]]
    edits: Edits
    finished: Result
    moved: Result


def give_back(results: Result) -> dict[str, Any]:
    """Compute the variables for the failback that ends a rolling maintenance, which the role ``move_back`` makes.

    Returns:
        ``finish``: the drains for an interrupted run. ``begun`` and ``ended``: the state before and after the moves.
        ``files``: those whose pending edits are to be kept.
    """
    seen = parse(Failback, results)
    record, places = read_record(seen.state), {name: view.master for name, view in seen.masters.items()}
    # The role move_back finishes the move of a master that is still reported at its old place.
    gone = [move for move in record.pending if places.get(move.name) != move.old_master]
    finished, moved = (read_moves(task.get("results") or ()) for task in (seen.finished, seen.moved))
    before = with_results(record, gone, finished, "", is_later=True)
    places.update({move.name: move.new_master for move in finished if move.moved})
    away = {name: home for name, home in record.masters.items() if places.get(name) not in (None, "", home)}
    intents = [
        intent(name, places[name], seen.now, home, seen.masters[name].server_versions) for name, home in away.items()
    ]
    groups = with_mounts(read_groups(seen.masters, seen.hosts, record.hosts, seen.shared), seen.edits.mounts)
    nodes = [node for group in groups for node in group.nodes]
    return {
        "files": [asdict(file) for file in files_of(nodes, seen.edits.hosts)],
        "finish": finishing_drains(gone),
        "begun": replace(before, pending=(*(move for move in before.pending if move in gone), *intents)).as_result(),
        "ended": with_results(record, record.pending, moved, "", is_later=False).as_result(),
    }
