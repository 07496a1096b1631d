# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The end of a run that may move many masters: its verdict, its lines for the history, and the way back.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
import re
import shlex
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...module_utils._input import addresses
from ...module_utils._model.no_log import is_masked
from .._common.results import Result, may_have_lost
from .._terminal.drain import master_lines

TOUCHED = ("done", "stopped")
KEPT = (
    *("name", "outcome", "changed", "error", "msg", "remedy", "strategy", "old_master", "new_master", "planned_master"),
    *("lossless", "lossless_reason", "write_gap_ms", "started_at", "ended_at", "way_back", "notes"),
)
"""What a report, the history and the state file keep of the move of one master."""
DEFAULT_FOLDER = "./reports"
_PLAIN_WORD = re.compile(r"[\w.:/@+\[\]-]+")


def moves_of(results: Iterable[Any]) -> list[dict[str, Any]]:
    """A row for each master that some runs of the module ``drain`` have moved, or were to move."""
    rows = (row for result in results if isinstance(result, Mapping) for row in result.get("masters") or ())
    return [{key: row.get(key) for key in KEPT} for row in rows if row.get("outcome") != "unchanged"]


def failure_of(cause: Result) -> str:
    """Why a task has failed; empty if ``cause`` is. Of a loop, Ansible itself says only that an item has failed."""
    failed = [item for item in cause.get("results") or () if item.get("failed") or item.get("unreachable")] or [cause]
    return " ".join(str(item.get("msg") or "It is not known why.") for item in failed) if cause else ""


def verdict(seen: Result) -> dict[str, Any]:
    """What a run comes to.

    Args:
        seen: ``role``; ``results`` (of the module drain); ``recorded`` and ``recorded_results`` (moves and results that the history has already);
            ``failure``; ``check_mode``;
            ``asked_for`` and ``all_masters`` (a plan without that limit), of a drain; ``is_open_ended`` (a module gave no result);
            ``hosts``, ``done`` and ``visits`` (of a rolling maintenance);
            ``summary``, ``steps``, ``changed``, ``has_plan``, ``is_unfinished`` and ``is_one_way`` (of the replacement of a host);
            ``sentinels``, ``waivers`` and ``rewrite_config``, for the way back.
    """
    failure = str(seen.get("failure") or "")
    new = moves_of(seen.get("results") or ())
    if not seen.get("check_mode"):
        # A plan that was not carried out.
        new = [_not_begun(move) if move["outcome"] == "planned" else move for move in new]
    moves = [
        *({key: row.get(key) for key in KEPT} for row in seen.get("recorded") or ()),
        *moves_of(seen.get("recorded_results") or ()),
        *new,
    ]
    whole_run = seen.get("summary") or _hosts(seen)
    headline = " ".join(filter(None, (_loss(moves), whole_run, _count(moves, failure), *_cost(moves), _stays(seen))))
    outcome = _outcome(moves, seen, failure)
    whole = [] if new and not whole_run else [{"outcome": outcome, "changed": seen.get("changed", outcome in TOUCHED)}]
    return {
        "role": seen.get("role"),
        "outcome": outcome,
        "headline": headline,
        "failure": failure,
        "moves": moves,
        "visits": _visits(seen),
        "steps": list(seen.get("steps") or ()),
        "way_back": "" if seen.get("is_one_way") else way_back(moves, seen),
        "history": [*new, *whole],
    }


def _not_begun(move: Result) -> dict[str, Any]:
    return {**move, "outcome": "not_begun", "changed": False, "msg": "The run ended before this master was moved."}


def _outcome(moves: Sequence[Result], seen: Result, failure: str) -> str:
    """``done``, ``planned`` or ``unchanged``; after a failure ``stopped``, or ``refused`` if nothing was touched."""
    touched = (
        seen.get("visits") or seen.get("changed") or any(it["changed"] and it["outcome"] != "planned" for it in moves)
    )
    if failure:
        return "stopped" if touched or seen.get("is_open_ended") else "refused"
    if seen.get("check_mode"):
        return "planned" if moves or seen.get("hosts") or seen.get("has_plan") else "unchanged"
    if seen.get("is_unfinished"):
        return "stopped"
    return "done" if touched else "unchanged"


def _loss(moves: Sequence[Result]) -> str:
    names = dict.fromkeys(str(move["name"]) for move in moves if may_have_lost(move["outcome"], move["lossless"]))
    return f"Acknowledged writes may be lost: {', '.join(names)}." if names else ""


def _hosts(seen: Result) -> str:
    hosts, done = seen.get("hosts") or (), seen.get("done") or ()
    if not hosts:
        return ""
    if set(hosts) <= set(done):
        return f"Every host is done: {', '.join(done)}."
    return f"{len(done)} of {len(hosts)} hosts are done."


def _count(moves: Sequence[Result], failure: str) -> str:
    counts = Counter(str(move["outcome"]) for move in moves)
    moved, planned = counts.pop("switched", 0), counts.pop("planned", 0)
    parts = [
        f"{number} move{'s' * (number != 1)}{how}" for number, how in ((moved, ""), (planned, " planned")) if number
    ]
    parts += [f"{number} {outcome.replace('_', ' ')}" for outcome, number in sorted(counts.items())]
    if not parts:
        return "No move is known." if failure else "No master was moved."
    return f"{', '.join(parts)}."


def _cost(moves: Sequence[Result]) -> list[str]:
    """The sentences on what the moves have cost the clients. They cover only what is known."""
    moved = [move for move in moves if move["outcome"] == "switched"]
    gaps_ms = [move["write_gap_ms"] for move in moves if move["write_gap_ms"] is not None]
    unproved = any(move["outcome"] in ("unknown", "incomplete") and not move["lossless"] for move in moves)
    kept = f"No acknowledged write was lost{' where the master was switched' if unproved else ''}."
    return [
        kept if moved and not _loss(moves) else "",
        f"The longest write pause was {max(gaps_ms):g} ms." if gaps_ms else "",
    ]


def _stays(seen: Result) -> str:
    hosts_have = moves_of([seen.get("all_masters")])
    stays = [str(move["name"]) for move in hosts_have if move["name"] not in (seen.get("asked_for") or ())]
    return f"These masters were not asked for, and stay on the hosts: {', '.join(stays)}." if stays else ""


def _visits(seen: Result) -> list[dict[str, Any]]:
    """The hosts in the order in which they were taken away, and then those that are left."""
    visits = [dict(visit) for visit in seen.get("visits") or ()]
    begun = {host for visit in visits for host in visit["hosts"]}
    done = set(seen.get("done") or ())
    others = [host for host in seen.get("hosts") or () if host not in begun]
    return [*visits, *({"hosts": [host], "outcome": "done" if host in done else "not begun"} for host in others)]


def way_back(moves: Sequence[Result], seen: Result) -> str:
    """The command that moves each master to where it was before its first move; empty if none is elsewhere."""
    was: dict[str, str] = {}
    now: dict[str, str] = {}
    for move in moves:
        if move["outcome"] in ("switched", "incomplete") and move["old_master"] and move["new_master"]:
            was.setdefault(move["name"], move["old_master"])
            now[move["name"]] = move["new_master"]
    targets = {name: target for name, target in was.items() if now[name] != target}
    # Nobody could run a command in which Ansible has masked a part.
    if not targets or is_masked(json.dumps(targets)):
        return ""
    options = {
        "sentinels": ",".join(map(str, addresses.sentinels(seen.get("sentinels") or "", tls=True))),
        "waivers": ",".join(seen.get("waivers") or ()),
        "rewrite_config": "" if seen.get("rewrite_config", True) else "false",
    }
    words = [f"{name}={value}" for name, value in options.items() if value]
    if all(_PLAIN_WORD.fullmatch(name) for name in targets):
        words.append("move_back_targets=" + ",".join(f"{name}={target}" for name, target in targets.items()))
    else:
        words.append(json.dumps({"move_back_targets": targets}))
    return " ".join(["ansible-playbook redis_ha.sentinel.move_back", *(f"-e {shlex.quote(word)}" for word in words)])


def end(summed: Result, files: Mapping[str, str], report: Result, history: Result, folder: str) -> dict[str, Any]:
    """The last lines of a run, and the message with which it fails; that is empty if all is well.

    Args:
        summed: What :func:`verdict` returned.
        files: The files of the report.
        report: The result of the task that could not write the report; empty if none failed.
        history: The result of the task that writes the history.
        folder: ``report_directory``.
    """
    no_report = f"The report could not be written: {report.get('msg')}" if report else ""
    # A play that never asked for a report does not fail for the lack of one.
    is_asked_for = folder not in ("", DEFAULT_FOLDER)
    unwritten = [text for text in (no_report if is_asked_for else "", history.get("unwritten")) if text]
    facts = [
        *(("note", text) for text in (*notes(summed["moves"]), "" if is_asked_for else no_report)),
        ("way back", summed["way_back"]),
        *(("report", path) for path in files.values()),
    ]
    rows = [line for move in summed["moves"] for line in master_lines(move)] if summed["role"] != "drain" else []
    said = [summed["failure"] or summed["headline"], *unwritten] if summed["failure"] or unwritten else []
    return {
        "lines": [*rows, summed["headline"], *(f"{label:<9} {text}" for label, text in facts if text)],
        "failure": "\n".join(said),
    }


def notes(moves: Sequence[Result]) -> list[str]:
    """The notes of the moves. One that several masters share stands once."""
    names: dict[str, dict[str, None]] = {}
    for move in moves:
        for note in move.get("notes") or ():
            names.setdefault(str(note), {})[str(move["name"])] = None
    return [f"{', '.join(them)}: {note}" for note, them in names.items()]
