# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Derives the outcome, headline and history records of a maintenance window, which is one run of a role.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...module_utils._input.secrets import Mask
from ...module_utils._model.error_table import ERRORS
from ...module_utils._model.wording import counted
from .._common.results import Result, unless_skipped
from .._common.text import clean
from .._records.move import Move, by_cause, cost, failure_texts, loss_warning, read_move, read_moves, shared_notes
from .._records.parser import parse
from .._terminal.moves import master_lines
from .kinds import kind_of
from .rolling import changed_settings, packages, servers
from .rolling.containers import is_container
from .rolling.servers import Outcome
from .rolling.watch import lost_masters

TOUCHED = ("done", "stopped")
NO_MESSAGE = "The task failed without a message."
OPTIONAL_KEYS = (
    *("title", "task_files", "hook_warnings", "plan", "only_plans", "planned_loss", "results", "topology", "failure"),
    *("summary", "postscript", "notes", "steps", "changed", "has_plan", "is_unfinished", "is_one_way", "artifact"),
    *("lines", "has_shown_masters", "result", "before", "after", "drill", "checks", "shown_notes", "skips_report"),
    *("state", "stores_state", "can_resume", "is_late"),
)
"""What a role may say of its run, besides ``role`` and ``guard``."""
_MESSAGES = ("msg", "failure", "hook_warnings", "notes", "task")
_KEYS_OF_AN_END = ("masters", "outcome", "error")
"""A module's result has at least one of these keys, unless the module was cut short."""


@dataclass(frozen=True)
class Window:
    """What one run of a role (a maintenance window) has done, as input for the summary, report and history.

    The option ``window`` of the action ``close_window`` documents each field.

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
    skipped: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()
    down_servers: tuple[str, ...] = ()
    in_hand: tuple[str, ...] = ()
    visits: tuple[Result, ...] = ()
    servers: tuple[Outcome, ...] = ()
    has_unsure_roles: bool = False
    maintenance: str = ""
    packages: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    installed: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    old_images: Mapping[str, str] = field(default_factory=dict)
    images: Mapping[str, str] = field(default_factory=dict)
    settings: Result = field(default_factory=dict)


@dataclass(frozen=True)
class Verdict:
    """The overall result of a role's run, as the terminal, the report and the history show it.

    Attributes:
        outcome: ``done``, ``planned`` or ``unchanged``; after a failure ``stopped``, or ``refused`` if nothing was
            touched.
        earlier: The moves of interrupted runs, which this run has found.
        own: The switchovers of this run itself.
        failback: The command that moves the masters back; empty if there is none.
    """

    window: Window
    outcome: str
    sentences: tuple[str, ...]
    earlier: tuple[Move, ...]
    own: tuple[Move, ...]
    failback: str = ""

    @property
    def headline(self) -> str:
        return " ".join(self.sentences)

    @property
    def moves(self) -> tuple[Move, ...]:
        """Return the switchovers of interrupted earlier runs and of this run, oldest first."""
        return (*self.earlier, *self.own)

    @property
    def moves_to_fail_back(self) -> list[Move]:
        """Return the moves that a failback undoes.

        The move of an interrupted run counts only if this run has not moved the same master again.
        """
        moved = {move.name for move in self.own if move.moved}
        return [*(move for move in self.earlier if move.name not in moved), *self.own]

    @property
    def visits(self) -> list[Result]:
        """Return the rows of a rolling maintenance's report, each with ``hosts`` and their ``outcome``.

        Hosts that were taken down together share a row. Hosts without a recorded attempt follow, one per row.
        """
        begun = {host for visit in self.window.visits for host in visit["hosts"]}
        others = [host for host in self.window.hosts if host not in begun]
        rest = ({"hosts": [host], "outcome": "done" if host in self.window.done else "not begun"} for host in others)
        return [*self.window.visits, *rest]


def read_window(description: Result, master_name: str = "", check_mode: bool = False) -> Window:
    """Parse a role's ``description`` of its finished run, from which the summary, report and history are made.

    ``master_name`` is used for results that name no master.
    """
    results = [result for result in map(unless_skipped, description.get("results") or ()) if result]
    moves = read_moves(results, master_name)
    state = description.get("state") or {}
    if description.get("only_plans"):
        check_mode = True
    if not check_mode:
        moves = [_not_begun(move) if move.outcome == "planned" else move for move in moves]
    return parse(
        Window,
        description,
        check_mode=check_mode,
        moves=tuple(moves),
        failure=failure_of(description.get("failure")) or _erased_edits(state),
        is_open_ended=any(result.keys().isdisjoint(_KEYS_OF_AN_END) for result in results),
        **_fields_from_state(state),
    )


def _fields_from_state(state: Result) -> dict[str, Any]:
    """Return the fields of ``Window`` that come from the state file of a rolling maintenance."""
    lists = ("hosts", "done", "skipped", "left_out", "down_servers", "in_hand", "visits")
    mappings = ("packages", "installed", "old_images", "images", "settings")
    return {
        "recorded": tuple(map(read_move, state.get("moves") or ())),
        "servers": tuple(parse(Outcome, row) for row in state.get("servers") or ()),
        "has_unsure_roles": bool(state.get("has_unsure_roles")),
        "maintenance": state.get("maintenance") or "",
        **{key: tuple(state.get(key) or ()) for key in lists},
        **{key: state.get(key) or {} for key in mappings},
    }


def _erased_edits(state: Result) -> str:
    """Return the error of a rolling maintenance that is over, but has restarted a Sentinel without an edit of its file.

    Stopping earlier would not have brought the edit back, and would have left the other hosts undone.
    """
    if not state.get("ended_at"):
        return ""
    sentences = []
    for server in (parse(Outcome, row) for row in state.get("servers") or ()):
        directives = state.get("erased", {}).get(server.address)
        if server.restarted and directives:
            command = _restart_command(state.get("units", {}).get(server.address, ""))
            sentences.append(
                f"On {server.host}, Sentinel {server.address} has restarted without the edit of {', '.join(directives)}, "
                f"which was gone from its file. Make that edit again, and at once restart only that Sentinel{command}."
            )
    if sentences:
        sentences.append("A Sentinel erases pending edits whenever it saves its file, as at each switchover.")
    return "\n".join(sentences)


def _restart_command(service: str) -> str:
    if is_container(service):
        engine, _slash, name = service.partition("/")
        return f", with `{engine} restart {name}`"
    return f", with `systemctl restart {service}`" if service else ""


def masked(value: Any, mask: Mask, key: str = "") -> Any:
    """Return a role's description of its run without secrets in its messages, which may quote a task of the user.

    Names and addresses stay as they are, because the failback is made from them.
    """
    if isinstance(value, Mapping):
        return {name: masked(part, mask, name) for name, part in value.items()}
    if isinstance(value, (list, tuple)):
        return [masked(part, mask, key) for part in value]
    return mask(value) if key in _MESSAGES else value


def failure_of(cause: Any) -> str:
    """Extract the error message from a failed task's result or from a string; empty if ``cause`` is empty.

    For a loop, join the messages of the failed items, because Ansible's own message only says that one has failed.
    """
    if not cause or not isinstance(cause, Mapping):
        return str(cause or "")
    return " ".join(str(item.get("msg") or NO_MESSAGE) for item in _failed_items(cause) or [cause])


def _failed_items(result: Result) -> list[Result]:
    # Modules such as dnf have a key ``results`` of their own.
    items = result["results"] if isinstance(result.get("results"), list) else ()
    return [item for item in items if isinstance(item, Mapping) and (item.get("failed") or item.get("unreachable"))]


def hook_cause(failed: Result, has_no_log: object, action: str = "") -> dict[str, Any]:
    """Return the result of a user's failed task for the report, or a generic message if the task has ``no_log``.

    Args:
        failed: The result of the task.
        has_no_log: Its keyword ``no_log``.
        action: The failed task's module name, if the task may be one of the collection's own. Such a result is not
            hidden: the task only inherits ``no_log`` from the play, and its error code is needed.
    """
    if has_no_log and not action.startswith("redis_ha.sentinel."):
        return {"msg": "a task with no_log has failed"}
    return {**failed, "msg": failure_of(failed)} if _failed_items(failed) else dict(failed)


def _not_begun(move: Move) -> Move:
    """Return a copy of a planned move marked ``not_begun``, for a run that ended before starting it."""
    return replace(
        move,
        outcome="not_begun",
        changed=False,
        new_master=move.old_master,
        msg="The run ended before the switchover of this master began.",
    )


def concerned(moves: Sequence[Move]) -> list[Move]:
    """Return the moves that were made, attempted or planned: all whose outcome is not ``unchanged``."""
    return [move for move in moves if move.outcome != "unchanged"]


def judge(window: Window, earlier: Sequence[Move] = ()) -> Verdict:
    """Derive the overall outcome and headline of a role's run. ``earlier`` has the moves of interrupted runs."""
    own = [*window.recorded, *concerned(window.moves)]
    moves = (*earlier, *own)
    harms = _harms(window)
    # The maintenance of a host that has failed may have cost writes, of which no switchover knows.
    has_failed_maintenance = bool(window.failure and window.hosts)
    is_open_ended = window.is_open_ended or any(harms) or has_failed_maintenance
    sentences = (
        *harms,
        loss_warning(move.name for move in moves if move.may_have_lost),
        _reason(window) if _was_turned_down(window, own) else window.planned_loss,
        window.summary or _hosts(window),
        *changed_settings.sentences(window.settings, has_restarted=bool(window.hosts)),
        *_left_alone(window),
        _count_or_reason(moves, window),
        _earlier_switchovers(earlier),
        *cost(moves, is_open_ended, window.has_unsure_roles),
        *packages.sentences(window.packages, window.installed, window.done),
        *servers.image_sentences(window.servers, window.old_images, window.images),
        *servers.sentences(window.servers, window.done, _nodes_in_visits(window, "restarted_elsewhere")),
        _uneven_upgrade(window),
        window.postscript,
        *(f"Note: {note.removesuffix('.')}." for note in window.notes),
    )
    return Verdict(window, _outcome(own, window), tuple(filter(None, sentences)), tuple(earlier), tuple(own))


def _count_or_reason(moves: Sequence[Move], window: Window) -> str:
    """Count the moves. If a run has failed and is known to have none, give its error instead."""
    may_have_moves = bool(moves) or window.is_open_ended
    if window.failure and not may_have_moves:
        return _reason(window)
    return _count(moves, window)


def _earlier_switchovers(earlier: Sequence[Move]) -> str:
    if not earlier:
        return ""
    return f"That includes {counted(len(earlier), 'switchover')} of an interrupted run."


def _uneven_upgrade(window: Window) -> str:
    """Warn if an upgrade has left the servers on different builds, or else the hosts with different packages."""
    if not kind_of(window.maintenance).installs:
        return ""
    if warning := servers.unlike_builds(window.servers, window.done):
        return warning
    versions = {**window.packages, **window.installed}
    return packages.unlike_versions(versions, (*window.done, *window.skipped))


def _harms(window: Window) -> list[str]:
    """Say how a rolling maintenance may have cost writes outside its switchovers."""
    restarted = servers.restarted_masters(_nodes_in_visits(window, "restarted_masters"))
    return [lost_masters(_nodes_in_visits(window, "lost_masters")), _second_masters(window), restarted]


def _outcome(moves: Sequence[Move], window: Window) -> str:
    touched = (
        window.visits
        or window.in_hand
        or window.changed
        or window.settings
        or any(move.changed and move.outcome != "planned" for move in moves)
    )
    if window.failure:
        return "stopped" if touched or window.is_open_ended else "refused"
    if window.check_mode:
        return "planned" if moves or window.hosts or window.has_plan else "unchanged"
    if window.is_unfinished:
        return "stopped"
    return "done" if touched else "unchanged"


def _was_turned_down(window: Window, moves: Sequence[Move]) -> bool:
    """Return whether the run failed after planning but before its first move, as when the operator answers no.

    The headline then gives the reason instead of the plan.
    """
    is_untouched = all(move.outcome == "not_begun" or move.error == "plan_changed" for move in moves)
    return bool(window.failure and moves) and is_untouched and not window.is_open_ended


def _reason(window: Window) -> str:
    """Return the first line of the run's error message as a sentence, for the headline."""
    return clean(window.failure.partition("\n")[0]).rstrip(".:") + "."


def _nodes_in_visits(window: Window, key: str) -> list[str]:
    return list(dict.fromkeys(str(node) for visit in window.visits for node in visit.get(key) or ()))


def _second_masters(window: Window) -> str:
    if not (nodes := _nodes_in_visits(window, "second_masters")):
        unseen = ", ".join(_nodes_in_visits(window, "unwatched"))
        return unseen and f"The run could not watch {unseen} come back, so it cannot rule out a second master."
    fate = "are lost once the node resyncs. If it has not resynced yet, copy those writes from it now"
    if dumps := _nodes_in_visits(window, "dumps"):
        fate = (
            f"are missing on the master. To read the data that the run has kept, start a server on {', '.join(dumps)}"
        )
    return f"{', '.join(nodes)} came back as a second master, and any writes that clients sent there {fate}."


def _hosts(window: Window) -> str:
    if not window.hosts:
        return ""
    if set(window.hosts) <= set(window.done):
        return f"Every host is done: {', '.join(window.done)}."
    return f"{len(window.done)} of {len(window.hosts)} hosts are done."


def _left_alone(window: Window) -> list[str]:
    facts = {
        _why_skipped(window): window.skipped,
        "Outside --limit, and left alone": window.left_out,
        "Stopped or unreachable, and left so": window.down_servers,
    }
    return [f"{fact}: {', '.join(names)}." for fact, names in facts.items() if names]


def _why_skipped(window: Window) -> str:
    if kind_of(window.maintenance).installs:
        return f"Left alone, because {packages.OFFERS_NOTHING}"
    if window.check_mode:
        # The tasks before may have shown an edit that they did not write.
        return "Not due by the files that are on disk now"
    return "Up to date, and left alone"


def _counted_as(move: Move, role: str) -> str:
    """Return the outcome under which the headline counts a master.

    A recovery that keeps the same master is not a move.
    """
    if role != "recover" or not move.old_master or move.destination != move.old_master:
        return move.outcome
    return {"switched": "recovered in place", "planned": "to recover in place"}.get(move.outcome, move.outcome)


def _count(moves: Sequence[Move], window: Window) -> str:
    counts = Counter(_counted_as(move, window.role) for move in moves)
    moved, planned = counts.pop("switched", 0), counts.pop("planned", 0)
    parts = []
    if moved:
        parts.append(counted(moved, "move"))
    if planned:
        parts.append(f"{counted(planned, 'move')} planned")
    parts += [f"{number} {outcome.replace('_', ' ')}" for outcome, number in sorted(counts.items())]
    if not parts:
        return "No switchover was recorded." if window.failure else "No master was moved."
    # Beside a number of moves, "1 refused" is clear. Alone it needs its noun.
    return f"{'' if moved or planned else 'Masters: '}{', '.join(parts)}."


def history_of(verdict: Verdict, has_one_master: bool) -> list[Move]:
    """Return the history entries of a run: its switchovers, plus an entry for the run as a whole if needed.

    That entry has no master name. It is added if there are no switchovers, or if the run did more, such as maintaining
    hosts. An unchanged master is listed only if the role acts on a single master (``has_one_master``).
    """
    window = verdict.window
    own = list(window.moves) if has_one_master else concerned(window.moves)
    changed = verdict.outcome in TOUCHED if window.changed is None else window.changed
    is_whole = own and not (window.summary or window.hosts)
    return [*own, *([] if is_whole else [Move("", verdict.outcome, changed, lossless=is_lossless(verdict))])]


def is_lossless(verdict: Verdict) -> bool | None:
    """Return true if every switchover and the watcher vouch for a run, and false if it may have lost writes."""
    window = verdict.window
    if any(_harms(window)) or any(move.may_have_lost for move in verdict.own):
        return False
    has_proof = (window.visits or verdict.own) and not (window.has_unsure_roles or window.is_open_ended)
    return True if has_proof and verdict.outcome == "done" else None


def run_keys(window: Window, master_names: Iterable[str]) -> dict[str, Any]:
    """Return the further keys of the history's entry for a whole run: its masters, and what it did on the hosts."""
    names = [*master_names, *(move.name for move in (*window.recorded, *window.moves))]
    versions = {
        server.address: {"before": server.old_version or None, "after": server.version or None}
        for server in window.servers
    }
    of_hosts = {"hosts": list(window.done), "versions": versions, "packages": dict(window.installed)}
    of_hosts |= {"down_servers": list(window.down_servers), "settings": dict(window.settings)}
    return {"master_names": list(dict.fromkeys(filter(None, names))), **(of_hosts if window.maintenance else {})}


def as_unknown(begun: Move) -> Move:
    """Return what a run that is cut short can say of a switchover that has no result."""
    seen = f"{begun.new_master} has been promoted since, but the rest of the switchover was not seen"
    known = f"The master was {begun.old_master}. {seen if begun.new_master else 'It may have moved since'}."
    return Move(begun.name, "unknown", changed=bool(begun.new_master), msg=known)


def verdict_lines(verdict: Verdict, with_masters: bool = True) -> list[str]:
    """Format the overall result of a run for the terminal: a line for each master, the headline, and the notes.

    If ``with_masters`` is false, only the masters that an interrupted run has moved get a line. The lines do not
    repeat what the final error says.
    """
    shown = [move for move in verdict.moves if with_masters or move.interrupted]
    failure = verdict.window.failure
    shown = [move for move in by_cause(shown) if not (move.is_plain_refusal and failure_texts([move])[0] in failure)]
    rows = [line for move in shown for line in master_lines(replace(move, planned_master=move.destination))]
    # A rolling maintenance has too many facts for one line.
    is_rolling = verdict.window.hosts or verdict.window.skipped or verdict.window.settings
    facts = verdict.sentences if is_rolling else [verdict.headline]
    facts = [fact.replace(_reason(verdict.window), "").strip() if failure else fact for fact in facts]
    return [*rows, *filter(None, facts), *(labelled("note", note) for note in shared_notes(verdict.moves))]


def failed_outcome(verdict: Verdict, description: Result) -> str:
    """Format a failed run's outcome and error codes, for looking up in the manual; empty if it did not fail."""
    window = verdict.window
    if not window.failure:
        return ""
    outcome = description["result"]["outcome"] if window.role == "failover" else verdict.outcome
    sources = (description.get("failure"), description.get("artifact"), *description.get("results", ()))
    found = [
        *(source.get("error") for source in sources if isinstance(source, Mapping)),
        *(move.error for move in window.moves),
    ]
    # The failure may be that of a user's hook, in whose result ``error`` can be anything.
    known = {row.code for row in ERRORS.values()}
    codes = list(dict.fromkeys(code for code in map(str, found) if code in known))
    if not codes:
        return str(outcome)
    noun = "error codes" if len(codes) > 1 else "error code"
    return f"{outcome} ({noun} {', '.join(codes)})"


def labelled(label: str, text: str) -> str:
    """Format a line of the terminal summary, with the label in a fixed-width column."""
    return f"{label:<9} {text}"
