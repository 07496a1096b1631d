# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has changed since the baseline: the master, its history of writes, the old master's role, the priorities."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import parse_replication
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_remedies import full_resync_advice
from unit.builders import OM, R, S, master_entry, master_node
from unit.situations import (
    BASELINE,
    Case,
    after,
    case_after,
    follower,
    new_master,
    nodes_after,
    unreachable,
    views_after,
)

CASES = [
    case_after(
        id="all of it", name="baseline_read", context=after(), status="ok", details=("the baseline can be read",)
    ),
    case_after(
        id="some of it is masked",
        name="baseline_read",
        context=after(baseline=replace(BASELINE, unread=("a node with port 6379",))),
        status="warning",
        details=(
            "Ansible has masked text in the baseline that looks like a password, so a node with port 6379 cannot be identified",
        ),
    ),
    case_after(
        id="the master is not known",
        name="master_moved",
        context=after(baseline=replace(BASELINE, master=None)),
        status="ok",
        details=("not known: the baseline does not show which node was the master",),
    ),
    case_after(
        id="moved",
        name="master_moved",
        context=after(),
        status="ok",
        details=(
            "the master has changed from 10.0.0.1:6379 to 10.0.0.2:6379, and the configuration epoch from 1 to 2",
        ),
    ),
    case_after(
        id="not moved",
        name="master_moved",
        context=after(views_after(current=OM, master=master_entry()), nodes_after(master_node(OM), follower(R))),
        status="warning",
        details=("10.0.0.1:6379 was the master in the baseline, too (configuration epoch 1, now 1)",),
        remedy="If it should have moved, the result of redis_ha.sentinel.failover says why it did not.",
    ),
    case_after(
        id="moved without Sentinel",
        name="master_moved",
        context=after(views_after(master=master_entry(address=R, config_epoch=1))),
        status="critical",
        details=(
            "the master has changed from 10.0.0.1:6379 to 10.0.0.2:6379, but the configuration epoch has not risen"
            " as in a failover (it was 1, and is 1)",
        ),
        remedy="Perhaps the Sentinels were reconfigured by hand, or one was restored from an old file. Check them with topology_info.",
    ),
    case_after(
        id="kept",
        name="history_kept",
        context=after(),
        status="ok",
        details=("10.0.0.2:6379 took over at offset 1200, and 10.0.0.1:6379 was at 1000 in the baseline",),
    ),
    case_after(
        id="lost",
        name="history_kept",
        context=after(nodes=nodes_after(new_master(link={"second_offset": 901}))),
        status="critical",
        details=(
            "10.0.0.2:6379 took over at offset 900, but 10.0.0.1:6379 was already at 1000 in the baseline: the new master lacks any writes in between",
        ),
        remedy="If the old master does not follow the new one yet, send it SAVE at once and copy its dump file: once it"
        " has resynced, the writes that only the old master had are lost.",
    ),
    case_after(
        id="another history",
        name="history_kept",
        context=after(nodes=nodes_after(new_master(link={"replid2": "c" * 40}))),
        status="ok",
        details=(
            "not known: 10.0.0.2:6379 does not report the replication id that 10.0.0.1:6379 had in the baseline;"
            " perhaps the master has moved twice, or a node has restarted",
        ),
    ),
    case_after(
        id="a replica that can be asked to save",
        name="old_master",
        context=after(nodes=nodes_after(follower(OM, info={"loading": "0", "config_file": "redis.conf"}))),
        status="ok",
        details=(
            "10.0.0.1:6379 is a replica; it is not known whether its configuration file says so (set check_config_writable to rewrite the file)",
        ),
    ),
    case_after(
        id="a replica that has saved",
        name="old_master",
        context=after(role_saves={OM: ""}),
        status="ok",
        details=("10.0.0.1:6379 is a replica, and its configuration file says so",),
    ),
    case_after(
        id="a replica that cannot save",
        name="old_master",
        context=after(role_saves={OM: "ERR Rewriting config file: Permission denied"}),
        status="critical",
        details=(
            "the old master 10.0.0.1:6379 did not confirm that it can save its role: ERR Rewriting config file: Permission denied",
        ),
        remedy=(
            "Check that its disk is not full, and that it may write its configuration file and directory. Until"
            " it can save, a restart may make it a master."
        ),
    ),
    case_after(
        id="a replica without a file",
        name="old_master",
        context=after(nodes=nodes_after(follower(OM, info={"loading": "0", "config_file": ""}))),
        status="warning",
        details=(
            "the old master 10.0.0.1:6379 is a replica, but was started without a configuration file: a restart may make it a master again",
        ),
        remedy="Start it with a file that it can write to. Otherwise Sentinel needs about 20 s after each restart to make it a replica again.",
    ),
    case_after(
        id="still a master",
        name="old_master",
        context=after(nodes=nodes_after(master_node(OM))),
        status="critical",
        details=("the old master 10.0.0.1:6379 still reports the role master",),
        remedy="Sentinel normally demotes it within about 20 s. Otherwise send it REPLICAOF with the new master's"
        " host and port, then CONFIG REWRITE. What is written to it meanwhile "
        "is lost.",
    ),
    case_after(
        id="down",
        name="old_master",
        context=after(nodes=nodes_after(unreachable(OM))),
        status="critical",
        details=("the old master cannot be queried: node 10.0.0.1:6379: Connection refused",),
    ),
    case_after(
        id="forgotten",
        name="old_master",
        context=after(nodes=nodes_after()[1:]),
        status="critical",
        details=("the old master cannot be queried: node 10.0.0.1:6379: no Sentinel lists it",),
    ),
    case_after(
        id="partial",
        name="resynchronised",
        context=after(),
        status="ok",
        details=("since the baseline 10.0.0.2:6379 served 2 partial and 0 full synchronizations",),
    ),
    case_after(
        id="full",
        name="resynchronised",
        context=after(nodes=nodes_after(new_master(info={"sync_full": "1", "sync_partial_ok": "1"}))),
        status="warning",
        details=("since the baseline 10.0.0.2:6379 served 1 partial and 1 full synchronizations",),
        remedy=(
            "Possible causes: the old master's offset ended ahead of the new master's, or a replica restarted or was far behind."
            " The backlog still has everything since the promotion."
        ),
    ),
    case_after(
        id="restarted",
        name="resynchronised",
        context=after(nodes=nodes_after(new_master(run_id="f" * 40))),
        status="ok",
        details=(
            "not known: 10.0.0.2:6379 has restarted since the baseline, or the baseline lacks its run id or resync counts",
        ),
    ),
    case_after(
        id="restored",
        name="priorities_restored",
        context=after(),
        status="ok",
        details=("no replica-priority was seen to differ from the baseline, apart from cordons and temporary values",),
    ),
    case_after(
        id="changed",
        name="priorities_restored",
        context=after(nodes=nodes_after(follower(S, link={"priority": 1}))),
        status="warning",
        details=("10.0.0.3:6379 has replica-priority 1, in the baseline it had 100",),
        remedy="If that was not intended, send it CONFIG SET replica-priority 100, and CONFIG REWRITE.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_post_checks_compare_master_offsets_and_priorities_with_baseline(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize(
    "name", ["master_moved", "history_kept", "old_master", "resynchronised", "priorities_restored"]
)
def test_comparison_checks_are_skipped_without_baseline(name: str) -> None:
    assert Case("", name, after(baseline=None), "", (), phase="after").found() == []


@pytest.mark.parametrize(("first_offset", "is_advised"), [("1000", False), ("1001", True)])
def test_larger_backlog_is_advised_only_if_it_has_overflowed_since_the_promotion(
    first_offset: str, is_advised: bool
) -> None:
    info = {"role": "master", "repl_backlog_active": "1", "second_repl_offset": "1000"}
    master = parse_replication({**info, "repl_backlog_first_byte_offset": first_offset})
    assert ("repl-backlog-size" in full_resync_advice(master)) == is_advised


def test_larger_backlog_is_not_advised_if_the_master_has_dropped_the_old_history() -> None:
    info = {"role": "master", "repl_backlog_active": "1", "second_repl_offset": "-1"}
    master = parse_replication({**info, "repl_backlog_first_byte_offset": "63"})
    assert "repl-backlog-size" not in full_resync_advice(master)
