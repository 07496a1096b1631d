# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether writes can be paused safely, and for long enough."""

from __future__ import annotations

import pytest
from unit.builders import master_entry, master_node
from unit.situations import Case, before, nodes, views

CASES = [
    Case("no module", "modules", before(), "ok", ("no module that may write in the background was found",), ""),
    Case(
        "modules that write when told to",
        "modules",
        before(nodes=nodes(master_node(modules=("vectorset", "ReJSON", "lua")))),
        "ok",
        ("no module that may write in the background was found",),
    ),
    Case(
        "a module of which nothing is known",
        "modules",
        before(nodes=nodes(master_node(modules=("rg", "vectorset")))),
        "warning",
        ("loaded modules that may write in the background: rg on 10.0.0.1:6379",),
        "Make sure that each module writes only when a client asks it to. Most versions of the server abort if a"
        " module writes from a timer or a thread while writes "
        "are paused.",
    ),
    Case(
        "modules may not be listed",
        "modules",
        before(nodes=nodes(master_node(modules=None))),
        "ok",
        ("not known: MODULE LIST could not be read on 10.0.0.1:6379",),
    ),
    Case(
        "enough time",
        "pause_budget",
        before(),
        "ok",
        ("down-after-milliseconds leaves the replicas up to 2500 ms to catch up in a switchover",),
        "",
    ),
    Case(
        "little time",
        "pause_budget",
        before(views(master=master_entry(down_after_ms=1000))),
        "warning",
        ("down-after-milliseconds is 1000: a switchover is aborted if the replicas need more than 500 ms to catch up",),
        "Raise down-after-milliseconds to 2000 or more (SENTINEL SET on every Sentinel): under load, a replica may need longer.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_warn_of_unknown_modules_and_short_down_after_milliseconds(case: Case) -> None:
    case.verify()
