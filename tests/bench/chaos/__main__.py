# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make chaos`: makes the trials of many seeds in parallel, and fails if one of them contradicts the promise."""

from __future__ import annotations

import argparse
import json
import signal
import sys
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict
from functools import partial
from pathlib import Path

from bench.campaign import add_options, in_parallel
from bench.chaos.oracle import KINDS, NEVER_EXCUSED
from bench.chaos.plans import FAULTS, SERVERS, Plan, kills, plan_of
from bench.chaos.trial import Verdict, try_plan
from bench.measure import collections_folder
from bench.tables import markdown
from lab import LabError, find_server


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
    with (out / "trials.jsonl").open("w") as file:
        for verdict in in_parallel(partial(_try, collections, out), plans, jobs):
            verdicts.append(verdict)
            print(json.dumps(asdict(verdict)), file=file, flush=True)
            print(f"[{len(verdicts)}/{len(plans)}] {said(verdict)}", file=sys.stderr, flush=True)
    return verdicts


def _try(collections: Path, out: Path, plan: Plan) -> Verdict:
    return try_plan(plan, collections, out)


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


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="bench.chaos",
        description="Fires faults into real switchovers, and holds the outcome against the promise. Every third seed goes beyond one fault.",
        epilog="Faults: " + "; ".join(f"{name}: {what}" for name, what in FAULTS.items()),
    )
    add_options(parser, seeds="1-300", servers=SERVERS, jobs=12, out=Path(".cache/chaos"))
    parser.add_argument("--kills", action="store_true", help="no seeds: kill the module before and after each order")
    parser.add_argument("--fault", choices=FAULTS, metavar="NAME", help="only the trials that have this fault")
    parser.add_argument("--commit", help="try the plugins of this commit (default: the working tree)")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
