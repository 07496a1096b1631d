# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a Sentinel or a node is in the middle of a failover."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from unit.builders import R, S, master_entry, replica_node
from unit.plugins.module_utils._checks import test_membership, test_quorum, test_replicas, test_sentinels
from unit.situations import (
    Case,
    after,
    before,
    case_after,
    views_after,
    with_view,
)

LEADING = master_entry(flags=frozenset({"master", "failover_in_progress"}), failover_state="reconf_slaves")


def in_failover(context: CheckContext) -> CheckContext:
    """The same situation while a Sentinel leads a failover."""
    first, *others = context.snapshot.sentinels
    assert first.master is not None
    leading = replace(first, master=replace(first.master, flags=first.master.flags | {"failover_in_progress"}))
    return replace(context, snapshot=replace(context.snapshot, sentinels=(leading, *others)))


def while_it_lasts(case: Case) -> tuple[str, ...]:
    return tuple(f"{detail} (a failover is in progress)" for detail in case.details)


DISTURBED = [
    case
    for subject in (test_membership, test_quorum, test_replicas, test_sentinels)
    for case in subject.CASES
    if (case.status, case.phase) == ("critical", "before") and CHECKS[case.name].disturbed_by_failover
]

CASES = [
    Case("no failover", "no_failover", before(), "ok", ("no Sentinel reports a failover in progress",), ""),
    Case(
        "a failover, before",
        "no_failover",
        before(with_view(1, master=LEADING)),
        "warning",
        ("Sentinel 10.0.0.2:26379 leads a failover (reconf_slaves)",),
        "redis_ha.sentinel.failover waits for this failover. Or check again once the failover has finished.",
    ),
    case_after(
        id="a failover, after",
        name="no_failover",
        context=after(
            [replace(views_after()[0], master=replace(LEADING, address=R, config_epoch=2)), *views_after()[1:]]
        ),
        status="critical",
        details=("Sentinel 10.0.0.1:26379 leads a failover (reconf_slaves)",),
        remedy="Wait until the failover has finished. Sentinel ends it once the replicas follow the new master, or when a step exceeds failover-timeout.",
    ),
    case_after(
        id="a FAILOVER of a node's own, after",
        name="no_failover",
        context=after(
            nodes=[*after().snapshot.nodes[:2], replica_node(S, link={"failover_state": "waiting-for-sync"})]
        ),
        status="critical",
        details=("10.0.0.3:6379 is running the command FAILOVER: waiting-for-sync",),
    ),
    *(
        Case(
            f"{case.id}, while a failover goes on",
            case.name,
            in_failover(case.context),
            "warning",
            while_it_lasts(case),
        )
        for case in DISTURBED
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_running_failover_is_warning_in_pre_check_and_critical_in_post_check(case: Case) -> None:
    case.verify()


def test_cases_cover_checks_downgraded_to_warning_during_failover() -> None:
    named = {"sentinel_ids", "other_names", "foreign_nodes", "one_address", "hidden_replicas", "quorum", "master_seen"}
    assert named <= {case.name for case in DISTURBED}
