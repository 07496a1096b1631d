# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make chaos`: makes the trials of many seeds in parallel, and fails if one of them contradicts the promise."""

from __future__ import annotations

import argparse
import json
import multiprocessing
import re
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path

from bench.chaos.oracle import KINDS, NEVER_EXCUSED
from bench.chaos.plans import FAULTS, SERVERS, Plan, kills, plan_of
from bench.chaos.trial import Verdict, try_plan
from bench.measure import collections_folder
from bench.tables import markdown
from lab import LabError, find_server

_STAGGER_S = 0.7
_worker: tuple[Path, Path]


def main(words: Sequence[str]) -> int:
    """Make the trials, and sum them up."""
    options = _parser().parse_args(words)
    plans = kills(options.servers) if options.kills else [plan_of(seed, options.servers) for seed in options.seeds]
    plans = [plan for plan in plans if options.fault in (None, *(fault.name for fault in plan.faults))]
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if not plans:
            raise LabError(f"none of these trials has the fault {options.fault}; give more --seeds")
        for server in {plan.server for plan in plans}:
            find_server(server)
        with collections_folder(options.commit) as (collections, version):
            verdicts = _try_all(plans, collections, options.out, options.jobs)
    except LabError as error:
        print(f"chaos: {error}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print(f"chaos: interrupted; the trials so far are in {options.out}", file=sys.stderr)
        return 130
    print("\n".join(["", f"Version {version}", "", *summary(verdicts), ""]))
    failed = [verdict for verdict in verdicts if verdict.findings]
    for verdict in failed:
        print(f"{said(verdict)}\n    messages, results and logs: {options.out / verdict.plan.name}")
    return int(bool(failed))


def _try_all(plans: Sequence[Plan], collections: Path, out: Path, jobs: int) -> list[Verdict]:
    out.mkdir(parents=True, exist_ok=True)
    verdicts = []
    with (
        tempfile.TemporaryDirectory(prefix="redis-ha-chaos-", ignore_cleanup_errors=True) as temporary,
        multiprocessing.get_context("fork").Pool(min(jobs, len(plans)), _begin, (collections, out, temporary)) as pool,
        (out / "trials.jsonl").open("w") as file,
    ):
        for verdict in pool.imap_unordered(_try, _staggered(plans, jobs)):
            verdicts.append(verdict)
            print(json.dumps(asdict(verdict)), file=file, flush=True)
            print(f"[{len(verdicts)}/{len(plans)}] {said(verdict)}", file=sys.stderr, flush=True)
    return verdicts


def _staggered(plans: Sequence[Plan], jobs: int) -> Iterator[Plan]:
    """Let the first trials begin one after the other. Together they would be so slow that Sentinel promotes in all of them."""
    for number, plan in enumerate(plans):
        time.sleep(_STAGGER_S * (0 < number < jobs))
        yield plan


def _begin(collections: Path, out: Path, temporary: str) -> None:
    """Set a worker up. When it is ended, its servers die with it, and the parent removes their files."""
    global _worker
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    tempfile.tempdir = temporary
    _worker = collections, out


def _try(plan: Plan) -> Verdict:
    return try_plan(plan, *_worker)


def said(verdict: Verdict) -> str:
    """Return a line on a trial. If something was found, further lines say what, and after which faults."""
    lines = [f"{verdict.plan}: {', '.join(verdict.outcomes)}; longest pause {verdict.longest_pause_s:.2f} s"]
    if verdict.findings:
        lines += [*verdict.fired, *(f"{kind.upper()}: {detail}" for kind, detail in verdict.findings)]
    return "\n    ".join(lines)


def summary(verdicts: Sequence[Verdict]) -> list[str]:
    """Return a table of how many trials had each kind of finding."""
    rows, promoters = [], Counter(verdict.promotion for verdict in verdicts)
    for name, single in (("one fault", True), ("beyond one fault", False)):
        group = [verdict for verdict in verdicts if verdict.single == single]
        cells = [name, str(len(group)), f"{sum(verdict.acknowledged for verdict in group):,}"]
        for kind in KINDS:
            count = sum(any(finding.kind == kind for finding in verdict.seen) for verdict in group)
            cells.append(str(count) if single or kind in NEVER_EXCUSED else f"({count})")
        rows.append(cells)
    return [
        *markdown(("", "trials", "writes", *KINDS), rows, left=1),
        "",
        "Figures in brackets are outside the promise. A master that restarts before it could save its role counts as beyond one fault.",
        f"Of the first runs that name who promoted, {promoters['program']} name the module and {promoters['sentinel']} Sentinel.",
        f"Writes that only a dying master had, and that are gone: {sum(verdict.died_with_a_master for verdict in verdicts)}.",
    ]


def _seeds(text: str) -> list[int]:
    rows = [re.fullmatch(r"(\d+)(?:-(\d+))?", part) for part in text.split(",")]
    seeds = [seed for row in rows if row for seed in range(int(row[1]), int(row[2] or row[1]) + 1)]
    if not all(rows) or not seeds:
        raise argparse.ArgumentTypeError("give numbers and rising ranges, such as 7,20-40")
    return list(dict.fromkeys(seeds))


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="bench.chaos",
        description="Fires faults into real switchovers, and holds the outcome against the promise.",
        epilog="Faults: " + "; ".join(f"{name}: {what}" for name, what in FAULTS.items()),
    )
    parser.add_argument("--seeds", type=_seeds, default="1-300", help="every third goes beyond one fault (%(default)s)")
    parser.add_argument("--kills", action="store_true", help="no seeds: kill the module before and after each order")
    parser.add_argument("--fault", choices=FAULTS, metavar="NAME", help="only the trials that have this fault")
    parser.add_argument("--servers", type=lambda text: text.split(","), default=",".join(SERVERS), help="(%(default)s)")
    parser.add_argument(
        "--jobs", type=int, choices=range(1, 65), metavar="1..64", default=12, help="trials in parallel (%(default)s)"
    )
    parser.add_argument("--commit", help="try the plugins of this commit (default: the working tree)")
    parser.add_argument(
        "--out", type=Path, default=Path(".cache/chaos"), help="for verdicts and evidence (%(default)s)"
    )
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
