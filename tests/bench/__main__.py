# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make bench`: measures the figures of docs/internals/benchmarks.md in one run."""

from __future__ import annotations

import argparse
import json
import shlex
import signal
import sys
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path

from bench import clients_haproxy
from bench.busy import busy
from bench.cases import CASES, schedule
from bench.measure import Move, collections_folder, moves, session
from bench.report import BEGIN, END, Record, aims, filled_in, tables
from lab import LabError

_HAPROXY, _HAPROXY_MOVES = "haproxy", 20
_NAMES = (*(case.name for case in CASES), _HAPROXY)


def main(words: Sequence[str]) -> int:
    """Measure, and print the tables. Return 0 unless a move has failed or the module has lost a write."""
    parser = _parser()
    options = parser.parse_args(words)
    if options.page and not (options.page.is_file() and all(mark in options.page.read_text() for mark in (BEGIN, END))):
        parser.error(f"--page needs a file with the lines {BEGIN} and {END}")
    if options.commit and _HAPROXY in options.cases:
        parser.error("the case haproxy measures the working tree: with --commit, name the other --cases")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        record = _measure(options, ["make", "bench", *[f"BENCH_ARGS={shlex.quote(shlex.join(words))}"] * bool(words)])
    except LabError as error:
        print(f"bench: {error}", file=sys.stderr)
        return 2
    print(tables(record))
    if ratios := aims(record):
        print("\nRatios that the developers aim for. They vary with the machine, and a miss does not fail the run:")
        print("\n".join(ratios))
    if options.page:
        options.page.write_text(filled_in(options.page.read_text(), record))
    return int(bool(record.failures) or any(move.lost for move in record.moves if move.turn.case.strategy == "fenced"))


def _measure(options: argparse.Namespace, command: Sequence[str]) -> Record:
    cases = [
        replace(case, runs=options.runs or case.runs, server=options.server or case.server)
        for case in CASES
        if case.name in options.cases
    ]
    has_baseline = options.baseline is not None
    turns = [turn for turn in schedule(cases) if has_baseline or not turn.baseline]
    options.out.parent.mkdir(parents=True, exist_ok=True)
    made: list[Move] = []
    with (
        collections_folder(options.commit) as (collections, version),
        collections_folder(options.baseline or None) as (baseline, baseline_version),
        options.out.open("w") as out,
        busy(options.load),
    ):
        for move in moves(turns, collections, baseline):
            made.append(move)
            print(json.dumps(asdict(move)), file=out, flush=True)
            what = move.turn.case.name + " (baseline)" * move.turn.baseline
            said = move.failure or f"{1000 * (move.pause_s or 0):.1f} ms, {move.lost} lost"
            print(f"[{len(made)}/{len(turns)}] {what}: {said}", file=sys.stderr, flush=True)
        record = Record(session(version, command), baseline_version if has_baseline else "", made)
        return _with_haproxy(record, options.runs or _HAPROXY_MOVES) if _HAPROXY in options.cases else record


def _with_haproxy(record: Record, count: int) -> Record:
    print(f"{_HAPROXY}: {count} moves", file=sys.stderr, flush=True)
    try:
        return replace(record, haproxy_s=clients_haproxy.measure("redis-7.0", count))
    except LabError as error:
        return replace(record, haproxy_failure=str(error))


def _cases(text: str) -> list[str]:
    if unknown := set(text.split(",")) - set(_NAMES):
        raise argparse.ArgumentTypeError(f"no case {', '.join(sorted(unknown))}; there are {', '.join(_NAMES)}")
    return text.split(",")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="bench", description="Moves masters under load, and measures the write pause."
    )
    parser.add_argument(
        "--cases", type=_cases, default=_NAMES, metavar="NAME,...", help=f"of {', '.join(_NAMES)} (all)"
    )
    parser.add_argument(
        "--runs",
        type=int,
        choices=range(1, 1001),
        metavar="1..1000",
        help="moves of each case (each has its own number)",
    )
    parser.add_argument("--server", help="for all cases but haproxy (each has its own)")
    parser.add_argument("--load", type=int, default=0, help="processes that keep the machine busy meanwhile (0)")
    parser.add_argument("--commit", help="measure the plugins of this commit (the working tree)")
    parser.add_argument("--baseline", help="compare with this commit; if empty, with the working tree (no comparison)")
    parser.add_argument("--page", type=Path, help="write the tables into this page, without the baseline")
    parser.add_argument(
        "--out", type=Path, default=Path(".cache/bench.jsonl"), help="a line for each move (%(default)s)"
    )
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
