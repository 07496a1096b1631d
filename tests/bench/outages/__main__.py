# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make outages`: plays the outages of many seeds in parallel, each also without `recover`, and fails if one contradicts the promise."""

from __future__ import annotations

import argparse
import os
import statistics
import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from bench.campaign import add_options, in_parallel
from bench.outages.oracle import KINDS, Verdict
from bench.outages.plans import SERVERS, Plan, plan_of
from bench.outages.trial import try_plan
from bench.tables import markdown, seconds
from lab import LabError, find_server


def main(words: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="bench.outages", description=__doc__)
    add_options(parser, seeds="1-100", servers=SERVERS, jobs=24, out=Path(".cache/outages"))
    parser.add_argument("--no-control", action="store_true", help="leave out the runs without recover")
    options = parser.parse_args(words)
    verdicts: dict[bool, list[Verdict]] = {False: []} if options.no_control else {False: [], True: []}
    trials = [(plan_of(seed, options.servers), is_control) for seed in options.seeds for is_control in verdicts]
    try:
        for server in options.servers:
            find_server(server)
        for plan, is_control, verdict in in_parallel(partial(_try, options.out), trials, options.jobs):
            verdicts[is_control].append(verdict)
            print(said(plan, verdict), flush=True)
    except LabError as error:
        print(f"outages: {error}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
    columns = [figures(group) for group in verdicts.values()]
    rows = [[name, *(column[name] for column in columns)] for name in columns[0]]
    print("", *markdown(("", "with recover", "control")[: 1 + len(columns)], rows, left=1), sep="\n")
    print(f"\nResults and logs: {options.out}")
    return int(any(verdict.findings for group in verdicts.values() for verdict in group))


def _try(out: Path, trial: tuple[Plan, bool]) -> tuple[Plan, bool, Verdict]:
    plan, is_control = trial
    if os.getsid(0) != os.getpid():
        # Linux shares the processors by session, and each server has its own. In a common one, all operators together would get one share.
        os.setsid()
    return plan, is_control, try_plan(plan, out / f"{plan.seed}{'-control' * is_control}", is_control=is_control)


def said(plan: Plan, verdict: Verdict) -> str:
    """A line on one outage. If something was found, further lines say what, and after which steps."""
    losses = f"lost {verdict.lost}, unstoppable {verdict.unstoppable}, later {verdict.lost_later}"
    lines = [f"{plan}: {', '.join(verdict.answers) or 'nobody acts'}; {losses}; down {verdict.downtime_s:.0f} s"]
    if verdict.findings:
        lines += [", ".join(map(str, plan.steps)), *(f"{kind.upper()}: {text}" for kind, text in verdict.findings)]
    return "\n    ".join(lines)


def figures(verdicts: Sequence[Verdict]) -> dict[str, str]:
    def total(name: str) -> str:
        counts = [getattr(verdict, name) for verdict in verdicts]
        return f"{sum(counts)} in {sum(map(bool, counts))} seeds"

    downtimes_s = [verdict.downtime_s for verdict in verdicts]
    return {
        "seeds": str(len(verdicts)),
        "writes lost that a node had at first": total("lost"),
        "overwritten before anybody could act": total("unstoppable"),
        "overwritten with accept_loss": total("accepted"),
        "writes lost that were acknowledged later": total("lost_later"),
        "refusals": total("refusals"),
        "suggested targets": total("suggestions"),
        "seeds that take writes at the end": str(sum(verdict.is_restored for verdict in verdicts)),
        "downtime in the first 40 s, median": seconds(statistics.median(downtimes_s), 1),
        "downtime in the first 40 s, mean": seconds(statistics.mean(downtimes_s), 1),
        **{f"finding: {kind}": str(sum(kind in dict(verdict.findings) for verdict in verdicts)) for kind in KINDS},
    }


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
