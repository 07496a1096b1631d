# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures what real applications see while the master moves: `python -m bench.clients`, or `make clients`.

If a library cannot be installed on this machine, it is skipped, and the output says why.
"""

from __future__ import annotations

import argparse
import json
import signal
import sys
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

import redis
import yaml

from bench.clients_table import Line, harm, report
from bench.measure import collections_folder
from bench.strategies import DOWN_AFTER_MS, MASTER, SWITCHED, wait_ready
from lab import Deployment, LabError, find_server
from lab.clients.application import Application, WorkloadFailure
from lab.clients.libraries import AT_THEIR_DEFAULTS, LIBRARIES, USUAL_WORKS, WORKS, Library, find_library
from lab.clients.runtimes import ensure_runtime_installed
from lab.clients.works import WorkloadIntensity
from lab.errors import NotAvailableError
from lab.runners.modules import run_in_subprocess

_READY_S = 90.0
_AFTER_A_JOB_S = 0.3
_START_OF_THE_MODULE_S = 0.5
"""The applications work for about this long before the module moves, so the control waits, too."""
_OF_THE_MOVE = ("outcome", "msg", "promotion", "write_gap_ms", "notes", "clients", "timeline")
CONTROL = "sentinel"
"""The baseline that is no commit: the master is moved by a bare `SENTINEL FAILOVER`."""
_interrupted = threading.Event()


@dataclass(frozen=True)
class Code:
    """A version of the collection, and the further options that its module gets. Without `collections`, Sentinel alone moves the master."""

    name: str
    collections: Path | None
    options: Mapping[str, Any]
    is_baseline: bool = False


@dataclass(frozen=True)
class _Move:
    code: Code
    began_s: float
    result: Mapping[str, Any]
    troubles: Sequence[Mapping[str, WorkloadFailure]]
    """Of each application."""


def main(words: Sequence[str]) -> int:
    """Measure, and print the tables. Return 1 if something could not be measured, an acknowledged write was lost or an idle worker ended."""
    options = _parser().parse_args(words)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        lines = _measure_all(options)
    except LabError as error:
        print(f"clients: {error}", file=sys.stderr)
        return 2
    print("\n".join(report(lines, texts=options.errors)))
    return int(harm(lines))


def _measure_all(options: argparse.Namespace) -> list[Line]:
    groups = [[it for it in group if _can_run(it, options.works)] for group in options.only]
    groups = [[it for group in groups for it in group]] if options.together else groups
    if not any(groups):
        raise LabError("none of these libraries is available and does this work")
    for server in options.servers:
        find_server(server)
    options.out.parent.mkdir(parents=True, exist_ok=True)
    lines: list[Line] = []
    with ExitStack() as stack:
        collections, name = stack.enter_context(collections_folder(options.commit))
        codes = [Code(name, collections, dict(options.option))]
        if options.baseline == CONTROL:
            codes.append(Code("SENTINEL FAILOVER", None, {}, is_baseline=True))
        elif options.baseline:
            collections, name = stack.enter_context(collections_folder(options.baseline))
            codes.append(Code(name, collections, {}, is_baseline=True))
        out = stack.enter_context(options.out.open("w"))
        pool = stack.enter_context(ThreadPoolExecutor(options.jobs))
        stack.callback(_interrupted.set)
        series = [(server, group) for server in options.servers for group in groups if group]
        for measured in pool.map(lambda it: _series(*it, codes, options), series):
            lines += measured
            print(*map(json.dumps, measured), sep="\n", file=out, flush=True)
    return lines


def _can_run(library: Library, works: Sequence[str]) -> bool:
    if set(works).isdisjoint(library.works):
        return False
    try:
        ensure_runtime_installed(library.runtime)
    except NotAvailableError as error:
        print(f"clients: {library.name} is skipped: {error}", file=sys.stderr)
        return False
    return True


def in_turn(codes: Sequence[Code], moves: int) -> list[Code]:
    """Return the code of each move. Two versions take turns in coming first, so that neither always moves to the same node."""
    return [code for number in range(moves) for code in (codes[::-1] if number % 2 else codes)]


def _series(server: str, group: Sequence[Library], codes: Sequence[Code], options: argparse.Namespace) -> list[Line]:
    """Make all moves of one deployment. Its applications are started once."""
    names = "+".join(library.name for library in group)
    pace = WorkloadIntensity(options.pause_ms, options.pipeline_writes)
    try:
        with Deployment(server, down_after_ms=DOWN_AFTER_MS) as deployment, ExitStack() as stack:
            applications, shown = [], []
            for library in group:
                before = _connected(deployment)
                works = [work for work in library.works if work in options.works]
                applications.append(stack.enter_context(Application(library, deployment, works, pace)))
                shown.append(sorted({name for key, name in _connected(deployment).items() if key not in before}))
            moves = []
            for code in in_turn(codes, options.moves):
                moves.append(move := _move(deployment, applications, code, options.patience_s))
                said = f"{move.result['outcome']}, write pause {move.result.get('write_gap_ms')} ms"
                print(f"{server} {names} [{len(moves)}] {code.name}: {said}", file=sys.stderr, flush=True)
            return [
                {"server": server, "shown": shown[index], **line}
                for index, application in enumerate(applications)
                for line in _lines(application, index, moves, options.patience_s)
            ]
    except (LabError, redis.RedisError) as error:
        return [{"server": server, "library": names, "failure": str(error)}]


def _connected(deployment: Deployment) -> dict[str, str]:
    """What each client of the master says about its library, by its id."""
    clients = deployment.master().command("CLIENT LIST", "TYPE", "normal")
    own = [it for it in clients if not it["name"].startswith("sentinel-") and not it["cmd"].startswith("client|list")]
    return {it["id"]: f"{it.get('lib-name', '')} {it.get('lib-ver', '')}".strip() for it in own}


def _move(deployment: Deployment, applications: Sequence[Application], code: Code, patience_s: float) -> _Move:
    if _interrupted.is_set():
        raise LabError("interrupted")
    wait_ready(deployment, _READY_S)
    # A job that was recorded has not been finished yet.
    time.sleep(_AFTER_A_JOB_S * any(work.is_idle for it in applications for work in it.works))
    began_s = time.time()
    for application in applications:
        application.go()
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": MASTER, **code.options}
    result = (
        run_in_subprocess("failover", collections=code.collections, **asked)
        if code.collections
        else _sentinel_failover(deployment)
    )
    if result.get("outcome") != SWITCHED and not result.get("changed"):
        raise LabError(f"{code.name} did not move the master: {result.get('msg')}")
    ended_s = time.time()
    with ThreadPoolExecutor(len(applications)) as pool:
        troubles = list(pool.map(lambda application: application.troubles(ended_s, patience_s), applications))
    for application, found in zip(applications, troubles, strict=True):
        if found:
            application.restart(list(found))
    return _Move(code, began_s, {key: result.get(key) for key in _OF_THE_MOVE}, troubles)


def _sentinel_failover(deployment: Deployment) -> dict[str, Any]:
    """Send `SENTINEL FAILOVER`, and wait until Sentinel has made the old master a replica, some ten seconds later."""
    old_master = deployment.master()
    time.sleep(_START_OF_THE_MODULE_S)
    deployment.sentinels[0].command("SENTINEL", "FAILOVER", MASTER)
    deployment.wait_for(lambda: deployment.master() is not old_master, _READY_S, "the demotion of the old master")
    return {"outcome": SWITCHED}


def _lines(application: Application, index: int, moves: Sequence[_Move], patience_s: float) -> Iterator[Line]:
    """Yield a line for each kind of work and move."""
    for work, tallies in application.tallies([move.began_s for move in moves], patience_s).items():
        for move, tally in zip(moves, tallies, strict=True):
            trouble = move.troubles[index].get(work)
            yield {
                "library": application.library.name,
                "version": application.version,
                "work": work,
                "code": move.code.name,
                "baseline": move.code.is_baseline,
                "trouble": trouble and asdict(trouble),
                **asdict(tally),
                "move": move.result,
            }


def _groups(text: str) -> list[list[Library]]:
    try:
        return [[find_library(name) for name in dict.fromkeys(group.split("+"))] for group in text.split(",")]
    except LabError as error:
        raise argparse.ArgumentTypeError(str(error)) from error


def _works(text: str) -> list[str]:
    if unknown := set(text.split(",")) - set(WORKS):
        raise argparse.ArgumentTypeError(f"no work {', '.join(sorted(unknown))}; there are {', '.join(WORKS)}")
    return text.split(",")


def _option(text: str) -> tuple[str, Any]:
    key, equals, value = text.partition("=")
    if not equals:
        raise argparse.ArgumentTypeError(f"{text!r} is not KEY=VALUE")
    return key, yaml.safe_load(value)


def _count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text!r} is not a number from 1 on")
    return int(text)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="bench.clients",
        description="Moves a master while real applications use it, and counts what they see.",
        epilog=f"The libraries: {', '.join(library.name for library in LIBRARIES)}.",
    )
    add = parser.add_argument
    add(
        "--only",
        type=_groups,
        default=[[library] for library in AT_THEIR_DEFAULTS],
        metavar="A,B+C",
        help="these libraries, each on a deployment of its own; B+C share one (all, at their defaults)",
    )
    add("--together", action="store_true", help="all libraries share one deployment")
    add(
        "--works",
        type=_works,
        default=USUAL_WORKS,
        metavar="WORK,...",
        help=f"of {', '.join(WORKS)} (all but the last)",
    )
    add("--servers", type=lambda text: text.split(","), default=["redis-8.2"], metavar="NAME,...", help="(redis-8.2)")
    add("--moves", type=_count, default=3, help="with each version of the collection (%(default)s)")
    add("--commit", help="measure the plugins of this commit (the working tree)")
    add(
        "--baseline",
        default=CONTROL,
        metavar="COMMIT",
        help=f"compare with this commit, in alternating moves; `{CONTROL}` for SENTINEL FAILOVER, empty for none (%(default)s)",
    )
    add(
        "--option",
        type=_option,
        action="append",
        default=[],
        metavar="KEY=VALUE",
        help="for the module, but not the baseline's",
    )
    add("--pause-ms", type=_count, default=WorkloadIntensity.pause_ms, help="between two calls (%(default)s)")
    add(
        "--pipeline-writes",
        type=_count,
        default=WorkloadIntensity.pipeline_writes,
        help="in each pipeline (%(default)s)",
    )
    add("--patience-s", type=_count, default=10, help="a work that takes longer to come back hangs (%(default)s)")
    add("--jobs", type=_count, default=1, help="deployments that are measured at once (%(default)s)")
    add("--errors", action="store_true", help="also print the texts of the errors")
    add("--out", type=Path, default=Path(".cache/clients.jsonl"), help="a line for each work and move (%(default)s)")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
