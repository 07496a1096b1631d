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
from bench.outages.network import require_namespaces
from bench.outages.oracle import KINDS, SLACK_WRITES, Verdict, beside_control, loses_more, waits_longer
from bench.outages.plans import ARRIVAL, OPERATORS, SERVERS, Plan, plan_of
from bench.outages.trial import try_plan
from bench.tables import markdown, seconds
from lab import LabError, find_server


def main(words: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="bench.outages", description=__doc__)
    add_options(parser, seeds="1-190", servers=SERVERS, jobs=24, out=Path(".cache/outages"))
    parser.add_argument("--against", metavar="COMMIT", help="try the recover and the status of this commit")
    parser.add_argument("--in-doubt", action="store_true", help="only the seeds with lost links or a living master")
    options = parser.parse_args(words)
    plans = [plan_of(seed, options.servers) for seed in options.seeds]
    plans = [plan for plan in plans if plan.is_in_doubt or not options.in_doubt]
    if not plans:
        parser.error("none of these seeds has lost links or a living master; give more seeds, or omit --in-doubt")
    verdicts: dict[bool, dict[Plan, Verdict]] = {False: {}, True: {}}
    trials = [(plan, is_control) for plan in plans for is_control in verdicts]
    try:
        _require_tools(plans)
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
    print(extra_losses(verdicts[False], verdicts[True]))
    print(worse_than_nothing(verdicts[False], verdicts[True]))
    print(f"\nResults and logs: {options.out}")
    return int(any(verdict.findings for group in verdicts.values() for verdict in group.values()))


def _require_tools(plans: Sequence[Plan]) -> None:
    for server in {plan.server for plan in plans}:
        find_server(server)
    if any(plan.hosts for plan in plans):
        require_namespaces()


def _is_broken(verdict: Verdict, control: Verdict) -> bool:
    return "broken trial" in dict([*verdict.findings, *control.findings])


def extra_losses(verdicts: Mapping[Plan, Verdict], controls: Mapping[Plan, Verdict]) -> str:
    """State how many runs lost more than their control, whatever their exit status. Only a loss that was named is excused."""
    counted = sorted(
        (plan for plan in verdicts if not _is_broken(verdicts[plan], controls[plan])), key=lambda it: it.seed
    )
    worse = [plan for plan in counted if loses_more(verdicts[plan], controls[plan])]
    named = [plan for plan in worse if verdicts[plan].is_loss_named]
    unnamed = [plan for plan in worse if plan not in named]

    def listed(plans: Sequence[Plan]) -> str:
        rows = ((plan, verdicts[plan].lost - controls[plan].lost, verdicts[plan].on_held) for plan in plans)
        return "".join(f"\n        {plan}: {extra} more, {held} on held nodes" for plan, extra, held in rows)

    in_doubt = " of ".join(str(sum(plan.is_in_doubt for plan in plans)) for plans in (unnamed, counted))
    return (
        f"Runs that lose more than their control: {len(unnamed)} of {len(counted)}\n"
        f"    With lost links or a living master: {in_doubt}{listed(unnamed)}\n"
        f"    Not counted, because a pasted command had named the loss: {len(named)}{listed(named)}"
    )


def worse_than_nothing(verdicts: Mapping[Plan, Verdict], controls: Mapping[Plan, Verdict]) -> str:
    """State how often following the status did harm where Sentinel needed no help. A single lost write counts."""
    pairs = [(it, controls[plan]) for plan, it in verdicts.items() if plan.needs_no_help]
    harms = [
        (it.lost > control.lost, waits_longer(it, control)) for it, control in pairs if not _is_broken(it, control)
    ]
    return (
        f"Runs that are worse than doing nothing, where Sentinel needs no help: {sum(map(any, harms))} of {len(harms)}\n"
        f"    They lose more: {sum(loses for loses, _ in harms)}; they wait longer: {sum(waits for _, waits in harms)}"
    )


def green_losses(verdicts: Mapping[Plan, Verdict], controls: Mapping[Plan, Verdict]) -> str:
    """State the main figure: how many runs reported success, unasked to give anything up, and lost more than doing nothing."""
    broken = [plan for plan in verdicts if _is_broken(verdicts[plan], controls[plan])]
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
    if not _is_broken(verdict, control):
        verdict.findings.extend(beside_control(verdict, control, is_in_doubt=plan.is_in_doubt))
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
    losses += "; refused needlessly" * verdict.is_refused_needlessly
    lines = [f"{plan}: {', '.join(verdict.answers) or 'no command'}; {losses}; down {verdict.downtime_s:.0f} s"]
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
        "seeds with a needless refusal": str(sum(verdict.is_refused_needlessly for verdict in verdicts)),
        "seeds with a master at the end": str(sum(verdict.is_restored for verdict in verdicts)),
        "time without writes, median": seconds(statistics.median(downtimes_s), 1),
        "time without writes, mean": seconds(statistics.mean(downtimes_s), 1),
        **{f"finding: {kind}": str(sum(kind in dict(verdict.findings) for verdict in verdicts)) for kind in KINDS},
    }


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
