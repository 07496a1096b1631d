# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Entry points that render the report on one failover, and the report on a fleet.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import PurePath
from typing import Any

from .._common.text import clean
from .._terminal.host_names import NO_NAMES, HostNames
from . import fleet as _fleet
from .drill import read_drill
from .parse import ParsedRun, read_run
from .render import Pages, fill, render
from .wording import GOOD, NEUTRAL


def report(
    result: Any,
    before: Any = None,
    after: Any = None,
    master_name: str = "",
    failure: str = "",
    title: str = "",
    made_at: str = "",
    operator: str = "",
    job: str = "",
    drill: Any = None,
    names: HostNames = NO_NAMES,
) -> dict[str, str]:
    """Render the report on one switchover or drill. Return ``html``, ``markdown``, ``headline`` and ``master_name``.

    ``result`` comes from the module failover, and ``before`` and ``after`` from health_check.

    Args:
        drill: The result of the role drill, which stops a master to time Sentinel's failover; empty without a drill. If
            given, the report is about that failover, and ``result`` is the switchover shown for comparison.
    """
    run = read_run(result, before, after, master_name, failure, operator, job)
    pages = _pages(run, drill, clean(title, 200), clean(made_at, 60), names)
    return {"master_name": run.name, **asdict(pages)}


def _pages(run: ParsedRun, drill: Any, title: str, made_at: str, names: HostNames) -> Pages:
    if not isinstance(drill, Mapping) or not drill:
        return render(run, title, made_at, names)
    page = read_drill(drill, run)
    title = title or f"Drill of {run.name or 'a master'}"
    return fill("drill", page.headline, {"page": page, "run": run, "title": title, "made_at": made_at}, names)


def fleet_report(
    entries: Sequence[Any],
    expected: Sequence[str] = (),
    title: str = "",
    made_at: str = "",
    operator: str = "",
    job: str = "",
    names: HostNames = NO_NAMES,
) -> dict[str, Any]:
    """Render the report on a fleet run.

    The result has ``html``, ``markdown``, ``headline``, the terminal ``lines``, and ``done``, which is true if no
    deployment needs attention.

    Args:
        entries: The entry that each deployment exported.
        expected: The names of all deployments of the run. One without an entry is shown with no result.
    """
    deployments = _fleet.read(entries, expected)
    summary = _fleet.summarize(deployments)
    about = (("Run by", clean(operator, 120)), ("Job", clean(job, 200)))
    context = {
        "deployments": deployments,
        "page": summary,
        "title": clean(title, 200) or "Fleet under Sentinel",
        "made_at": clean(made_at, 60),
        "about": [(label, value) for label, value in about if value],
        # All reports are in one folder. A link has only the name of the file, so it cannot lead anywhere else.
        "links": {deployment.name: PurePath(deployment.report).name for deployment in deployments if deployment.report},
    }
    pages = fill("fleet", summary.headline, context, names)
    return {
        **asdict(pages),
        "done": summary.tone in (GOOD, NEUTRAL),
        "lines": _fleet.lines(deployments),
    }
