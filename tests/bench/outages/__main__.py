# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make outages`: plays the outages of many seeds in parallel, each also without `recover`, and fails if one contradicts the promise."""

from __future__ import annotations

import argparse
import os
import statistics
import sys
from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from functools import partial
from pathlib import Path

from bench.campaign import add_options, in_parallel
from bench.measure import collections_folder
from bench.outages.oracle import KINDS, SLACK_WRITES, Verdict, beside_control
from bench.outages.plans import ARRIVAL, OPERATORS, SERVERS, Plan, plan_of
from bench.outages.trial import try_plan
from bench.tables import markdown, seconds
from lab import LabError, find_server


def main(words: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="bench.outages", description=__doc__)
    add_options(parser, seeds="1-100", servers=SERVERS, jobs=24, out=Path(".cache/outages"))
    parser.add_argument("--against", metavar="COMMIT", help="try the recover of this commit")
    options = parser.parse_args(words)
    verdicts: dict[bool, dict[Plan, Verdict]] = {False: {}, True: {}}
    trials = [(plan_of(seed, options.servers), is_control) for seed in options.seeds for is_control in verdicts]
    try:
        for server in options.servers:
            find_server(server)
        with (
            collections_folder(options.against) if options.against else nullcontext((None, "")) as (collections, _name)
        ):
            for plan, is_control, verdict in in_parallel(partial(_try, options.out, collections), trials, options.jobs):
                verdicts[is_control][plan] = verdict
                if plan in verdicts[not is_control]:
                    print(_compared(plan, verdicts[False][plan], verdicts[True][plan]), flush=True)
    except LabError as error:
        print(f"outages: {error}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
    columns = {
        f"{operator}: control" if is_control else operator: figures(chosen)
        for operator in OPERATORS
        for is_control, group in verdicts.items()
        if (chosen := [verdict for plan, verdict in group.items() if plan.operator == operator])
    }
    rows = [[name, *(column[name] for column in columns.values())] for name in next(iter(columns.values()))]
    print("", *markdown(("the operator", *columns), rows, left=1), sep="\n")
    print(f"\n{green_losses(verdicts[False], verdicts[True])}")
    print(f"\nResults and logs: {options.out}")
    return int(any(verdict.findings for group in verdicts.values() for verdict in group.values()))


def green_losses(verdicts: Mapping[Plan, Verdict], controls: Mapping[Plan, Verdict]) -> str:
    """State the main figure: how many runs reported success, unasked to give anything up, and lost more than doing nothing."""
    broken = [plan for plan in verdicts if "broken trial" in dict([*verdicts[plan].findings, *controls[plan].findings])]
    extra = {
        plan.seed: it.lost - controls[plan].lost for plan, it in verdicts.items() if it.is_green and plan not in broken
    }
    worse = sum(count > SLACK_WRITES for count in extra.values())
    seeds = ", ".join(f"seed {seed}: {count}" for seed, count in sorted(extra.items()) if count > 0)
    return (
        f"Runs with exit 0, without target or accept_loss, that lose more than their control: {worse} of {len(extra)}\n"
        f"    Up to {SLACK_WRITES} more lost writes count as a difference in timing. All extra losses: {seeds or 'none'}\n"
        f"    Broken trials, which are not counted: {len(broken)}"
    )


def _compared(plan: Plan, verdict: Verdict, control: Verdict) -> str:
    if "broken trial" not in dict([*verdict.findings, *control.findings]):
        verdict.findings.extend(beside_control(verdict, control))
    return f"{said(plan, verdict)}\n    control: {said(plan, control).partition(': ')[2]}"


def _try(out: Path, collections: Path | None, trial: tuple[Plan, bool]) -> tuple[Plan, bool, Verdict]:
    plan, is_control = trial
    if os.getsid(0) != os.getpid():
        # Linux shares the processors by session, and each server has its own. In a common one, all operators together would get one share.
        os.setsid()
    return (
        plan,
        is_control,
        try_plan(plan, out / f"{plan.seed}{'-control' * is_control}", is_control=is_control, collections=collections),
    )


def said(plan: Plan, verdict: Verdict) -> str:
    """A line on one outage. If something was found, further lines say what, and after which steps."""
    losses = f"lost {verdict.lost}, early {verdict.lost_early}, on held nodes {verdict.on_held}"
    lines = [f"{plan}: {', '.join(verdict.answers) or 'nobody acts'}; {losses}; down {verdict.downtime_s:.0f} s"]
    if verdict.findings:
        lines += [
            ", ".join(map(str, (*plan.steps, ARRIVAL, *plan.meanwhile))),
            *(f"{kind.upper()}: {text}" for kind, text in verdict.findings),
        ]
    return "\n    ".join(lines)


def figures(verdicts: Sequence[Verdict]) -> dict[str, str]:
    def total(name: str) -> str:
        counts = [getattr(verdict, name) for verdict in verdicts]
        return f"{sum(counts)} in {sum(map(bool, counts))} seeds"

    downtimes_s = [verdict.downtime_s for verdict in verdicts]
    return {
        "seeds": str(len(verdicts)),
        "writes that the serving master lacks": total("lost"),
        "of these, acknowledged before the operator came": total("lost_early"),
        "writes that only held nodes have": total("on_held"),
        "seeds with a second command": str(sum(len(verdict.answers) > 1 for verdict in verdicts)),
        "seeds with a master at the end": str(sum(verdict.is_restored for verdict in verdicts)),
        "time without writes, median": seconds(statistics.median(downtimes_s), 1),
        "time without writes, mean": seconds(statistics.mean(downtimes_s), 1),
        **{f"finding: {kind}": str(sum(kind in dict(verdict.findings) for verdict in verdicts)) for kind in KINDS},
    }


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
