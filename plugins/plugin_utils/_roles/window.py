# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A maintenance window that has ended: what a role says of it, and its verdict.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ...module_utils._model.error_table import ERRORS
from .._common.results import Result, unless_skipped
from .._common.text import clean
from .._records.move import Move, cost, loss_warning, read_move, read_moves, shared_notes
from .._records.parser import parse
from .._terminal.moves import master_lines

TOUCHED = ("done", "stopped")
NO_MESSAGE = "The task failed without a message."


@dataclass(frozen=True)
class Window:
    """What a role says of its run. The option ``window`` of the action ``close_window`` describes each field.

    Attributes:
        moves: What this run has done with each master, including those that it left unchanged.
        recorded: The moves in the state file of a rolling maintenance.
        is_open_ended: Whether a module ended without a result, so that further masters may have moved.
    """

    role: str
    title: str = ""
    check_mode: bool = False
    moves: tuple[Move, ...] = ()
    recorded: tuple[Move, ...] = ()
    failure: str = ""
    planned_loss: str = ""
    summary: str = ""
    postscript: str = ""
    notes: tuple[str, ...] = ()
    steps: tuple[str, ...] = ()
    changed: bool | None = None
    has_plan: bool = False
    is_unfinished: bool = False
    is_one_way: bool = False
    is_open_ended: bool = False
    hosts: tuple[str, ...] = ()
    done: tuple[str, ...] = ()
    visits: tuple[Result, ...] = ()


@dataclass(frozen=True)
class Verdict:
    """What a window comes to.

    Attributes:
        outcome: ``done``, ``planned`` or ``unchanged``; after a failure ``stopped``, or ``refused`` if nothing was touched.
        earlier: The moves of interrupted runs, which this run has found.
        own: The moves of this window.
        failback: The command that moves the masters back; empty if there is none.
    """

    window: Window
    outcome: str
    headline: str
    earlier: tuple[Move, ...]
    own: tuple[Move, ...]
    failback: str = ""

    @property
    def moves(self) -> tuple[Move, ...]:
        """Every move, in the order of time."""
        return (*self.earlier, *self.own)

    @property
    def moves_to_fail_back(self) -> list[Move]:
        """The moves that a failback undoes. One of an interrupted run counts only if this window has not moved that master on."""
        moved = {move.name for move in self.own if move.moved}
        return [*(move for move in self.earlier if move.name not in moved), *self.own]

    @property
    def visits(self) -> list[Result]:
        """The hosts in the order in which they were maintained, and then those that are left."""
        begun = {host for visit in self.window.visits for host in visit["hosts"]}
        others = [host for host in self.window.hosts if host not in begun]
        rest = ({"hosts": [host], "outcome": "done" if host in self.window.done else "not begun"} for host in others)
        return [*self.window.visits, *rest]


def read_window(description: Result, master_name: str = "", check_mode: bool = False) -> Window:
    """Parse the option ``window`` of the action ``close_window``. ``master_name`` is used for results that name no master."""
    results = [result for result in map(unless_skipped, description.get("results") or ()) if result]
    moves = read_moves(results, master_name)
    state = description.get("state") or {}
    check_mode = check_mode or bool(description.get("only_plans"))
    return parse(
        Window,
        description,
        check_mode=check_mode,
        moves=tuple(_not_begun(move) if move.outcome == "planned" and not check_mode else move for move in moves),
        recorded=tuple(map(read_move, state.get("moves") or ())),
        failure=failure_of(description.get("failure")),
        is_open_ended=any(not {"masters", "outcome", "error"} & result.keys() for result in results),
        hosts=tuple(state.get("hosts") or ()),
        done=tuple(state.get("done") or ()),
        visits=tuple(state.get("visits") or ()),
    )


def failure_of(cause: Any) -> str:
    """Why a task has failed, from its result or from a text; empty if ``cause`` is. Of a loop, Ansible itself says only that an item has failed."""
    if not cause or not isinstance(cause, Mapping):
        return str(cause or "")
    return " ".join(str(item.get("msg") or NO_MESSAGE) for item in _failed_items(cause) or [cause])


def _failed_items(result: Result) -> list[Result]:
    # Modules such as dnf have a key ``results`` of their own.
    items = result["results"] if isinstance(result.get("results"), list) else ()
    return [item for item in items if isinstance(item, Mapping) and (item.get("failed") or item.get("unreachable"))]


def hook_cause(failed: Result, has_no_log: object, action: str = "") -> dict[str, Any]:
    """What a role may keep of a failed task of the user. The message goes into the report, so ``no_log`` hides it.

    Args:
        failed: The result of the task.
        has_no_log: Its keyword ``no_log``.
        action: Its action, if it may be the role's own task. That inherits ``no_log`` from a play, and its error code is needed.
    """
    if has_no_log and not action.startswith("redis_ha.sentinel."):
        return {"msg": "a task with no_log has failed"}
    return {**failed, "msg": failure_of(failed)} if _failed_items(failed) else dict(failed)


def _not_begun(move: Move) -> Move:
    """A plan that was not carried out."""
    return replace(
        move,
        outcome="not_begun",
        changed=False,
        new_master=move.old_master,
        msg="The run ended before this master was moved.",
    )


def concerned(moves: Sequence[Move]) -> list[Move]:
    """The masters that were moved, or were to be moved."""
    return [move for move in moves if move.outcome != "unchanged"]


def judge(window: Window, earlier: Sequence[Move] = ()) -> Verdict:
    """The verdict on a window. ``earlier`` are the moves of interrupted runs, which this run has found."""
    own = [*window.recorded, *concerned(window.moves)]
    moves = (*earlier, *own)
    second_masters = _second_masters(window)
    sentences = (
        second_masters,
        loss_warning(move.name for move in moves if move.may_have_lost),
        _reason(window) if _was_turned_down(window, own) else window.planned_loss,
        window.summary or _hosts(window),
        _count(moves, window) if moves or not window.failure or window.is_open_ended else _reason(window),
        *cost(moves, window.is_open_ended or bool(second_masters)),
        window.postscript,
        *(f"Note: {note.removesuffix('.')}." for note in window.notes),
    )
    return Verdict(window, _outcome(own, window), " ".join(filter(None, sentences)), tuple(earlier), tuple(own))


def _outcome(moves: Sequence[Move], window: Window) -> str:
    touched = window.visits or window.changed or any(move.changed and move.outcome != "planned" for move in moves)
    if window.failure:
        return "stopped" if touched or window.is_open_ended else "refused"
    if window.check_mode:
        return "planned" if moves or window.hosts or window.has_plan else "unchanged"
    if window.is_unfinished:
        return "stopped"
    return "done" if touched else "unchanged"


def _was_turned_down(window: Window, moves: Sequence[Move]) -> bool:
    """Whether the run has ended between its plan and its first move. Then the reason is the news, not the plan."""
    is_untouched = all(move.outcome == "not_begun" or move.error == "plan_changed" for move in moves)
    return bool(window.failure and moves) and is_untouched and not window.is_open_ended


def _reason(window: Window) -> str:
    """Why a run has ended before it came to a master."""
    return clean(window.failure.partition("\n")[0]).rstrip(".:") + "."


def _second_masters(window: Window) -> str:
    nodes = dict.fromkeys(str(node) for visit in window.visits for node in visit.get("second_masters") or ())
    if not nodes:
        return ""
    return f"{', '.join(nodes)} came back as a second master, and any writes that clients sent there are lost."


def _hosts(window: Window) -> str:
    if not window.hosts:
        return ""
    if set(window.hosts) <= set(window.done):
        return f"Every host is done: {', '.join(window.done)}."
    return f"{len(window.done)} of {len(window.hosts)} hosts are done."


def _counted_as(move: Move, role: str) -> str:
    """The outcome under which the headline counts a master. A recovery that keeps the same master is not a move."""
    if role != "recover" or not move.old_master or move.destination != move.old_master:
        return move.outcome
    return {"switched": "recovered in place", "planned": "to recover in place"}.get(move.outcome, move.outcome)


def _count(moves: Sequence[Move], window: Window) -> str:
    counts = Counter(_counted_as(move, window.role) for move in moves)
    moved, planned = counts.pop("switched", 0), counts.pop("planned", 0)
    parts = [
        f"{number} move{'s' * (number != 1)}{how}" for number, how in ((moved, ""), (planned, " planned")) if number
    ]
    parts += [f"{number} {outcome.replace('_', ' ')}" for outcome, number in sorted(counts.items())]
    if not parts:
        return "No switchover was recorded." if window.failure else "No master was moved."
    # Beside a number of moves, "1 refused" is clear. Alone it needs its noun.
    return f"{'' if moved or planned else 'Masters: '}{', '.join(parts)}."


def history_of(verdict: Verdict, has_one_master: bool) -> list[Move]:
    """What the history keeps of this run: its moves, and a line without a master if they do not stand for the whole run."""
    window = verdict.window
    own = list(window.moves) if has_one_master else concerned(window.moves)
    changed = verdict.outcome in TOUCHED if window.changed is None else window.changed
    is_whole = own and not (window.summary or window.hosts)
    return [*own, *([] if is_whole else [Move("", verdict.outcome, changed)])]


def verdict_lines(verdict: Verdict, with_masters: bool = True) -> list[str]:
    """The verdict for the terminal: a line for each master, the headline, and the notes."""
    shown = [move for move in verdict.moves if with_masters or move.interrupted]
    rows = [line for move in shown for line in master_lines(replace(move, planned_master=move.destination))]
    return [*rows, verdict.headline, *(labelled("note", note) for note in shared_notes(verdict.moves))]


def failed_outcome(verdict: Verdict, description: Result) -> str:
    """The outcome and the error codes of a failed run, by which the manual is indexed. Empty if it has not failed."""
    window = verdict.window
    if not window.failure:
        return ""
    outcome = description["result"]["outcome"] if window.role == "failover" else verdict.outcome
    sources = (description.get("failure"), description.get("artifact"), *description.get("results", ()))
    found = [*(it.get("error") for it in sources if isinstance(it, Mapping)), *(move.error for move in window.moves)]
    # The failure may be that of a user's hook, in whose result ``error`` can be anything.
    known = {row.code for row in ERRORS.values()}
    codes = list(dict.fromkeys(code for code in map(str, found) if code in known))
    return f"{outcome} (error code{'s' * (len(codes) > 1)} {', '.join(codes)})" if codes else str(outcome)


def labelled(label: str, text: str) -> str:
    """A line of the summary on the terminal."""
    return f"{label:<9} {text}"
