# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the master can be demoted, and whether there is only one."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_remedies import hold_before_demotion
from unit.builders import OM, R, S, master_entry, master_node
from unit.situations import (
    BASELINE,
    Case,
    after,
    before,
    case_after,
    follower,
    nodes,
    nodes_after,
    unreachable,
    views,
)

LEADING = master_entry(flags=frozenset({"master", "failover_in_progress"}), failover_state="wait_promotion")


TOOK_OVER = master_node(link={"replid": "b" * 40, "replid2": "a" * 40, "second_offset": 901})


HOLD_IT = hold_before_demotion(before().snapshot, [S])

WITHOUT_LOGIN = [unreachable(it, "auth", "it asks for a password") for it in (OM, R, S)]
CASES = [
    Case("it saves", "master_writable", before(), "ok", ("10.0.0.1:6379 has no failed save that blocks writes",), ""),
    Case(
        "it cannot save",
        "master_writable",
        before(nodes=nodes(master_node(info={"rdb_last_bgsave_status": "err"}))),
        "critical",
        ("the master 10.0.0.1:6379 refuses writes: its last BGSAVE has failed",),
    ),
    Case(
        "it is loading",
        "master_role",
        before(nodes=nodes(master_node(info={"loading": "1"}))),
        "critical",
        ("the master 10.0.0.1:6379 has restarted and is loading its data",),
    ),
    Case("a master", "master_role", before(), "ok", ("10.0.0.1:6379 is a master",), ""),
    Case(
        "it does not answer",
        "master_role",
        before(nodes=nodes(unreachable(OM))),
        "critical",
        ("node 10.0.0.1:6379: Connection refused",),
        "Check its bind and firewall. Behind NAT, set address_map. If it is dead, do not start it yet: the replicas could resync from it, "
        "and lose any write that it had not saved. Sentinel normally replaces a dead master some seconds after down-after-milliseconds. "
        "If no failover follows, "
        "docs/runbooks/master-down.md says "
        "what to do.",
    ),
    Case(
        "it does not answer while a failover goes on",
        "master_role",
        before([replace(views()[0], master=LEADING), *views()[1:]], nodes(unreachable(OM))),
        "warning",
        ("node 10.0.0.1:6379: Connection refused (this may prevent a later switchover)",),
    ),
    Case(
        "two masters",
        "master_role",
        before(nodes=nodes(master_node(S))),
        "critical",
        ("10.0.0.3:6379 is a second master",),
        "Wait: Sentinel normally demotes 10.0.0.3:6379 within about 20 s. That node shows no writes of its own so far; any that it takes until then are lost.",
    ),
    Case(
        "the old master came back, and wrote nothing",
        "master_role",
        before(nodes=nodes(TOOK_OVER, master_node(S, link={"offset": 900}))),
        "critical",
        ("10.0.0.3:6379 is a second master",),
        "Wait: Sentinel normally demotes 10.0.0.3:6379 within about 20 s. That node shows no writes of its own so far; any that it takes until then are lost.",
    ),
    Case(
        "the old master was cut off, and wrote",
        "master_role",
        before(nodes=nodes(TOOK_OVER, master_node(S, link={"offset": 950}))),
        "critical",
        ("10.0.0.3:6379 is a second master, with 50 bytes of replication history that 10.0.0.1:6379 lacks",),
        HOLD_IT,
    ),
    Case(
        "a second master of the same history, with data",
        "master_role",
        before(nodes=nodes(master_node(S, info={"loading": "0", "db0": "keys=1"}))),
        "critical",
        ("10.0.0.3:6379 is a second master",),
        HOLD_IT,
    ),
    Case(
        "it would stay writable",
        "master_role",
        before(nodes=nodes(master_node(config={"replica-read-only": "no"}))),
        "critical",
        ("10.0.0.1:6379 has replica-read-only no: once demoted, it would still accept writes, which are then lost",),
        "On every node: CONFIG SET replica-read-only yes, and CONFIG REWRITE.",
    ),
    case_after(
        id="one",
        name="one_master",
        context=after(),
        status="ok",
        details=("10.0.0.2:6379 is the only master among 3 reachable nodes",),
    ),
    *(
        case_after(
            id=f"no login, {status}",
            name="one_master",
            context=after(nodes=WITHOUT_LOGIN, baseline=baseline),
            status=status,
            details=("The master 10.0.0.2:6379 cannot be queried: it asks for a password",),
        )
        for status, baseline in (
            ("warning", replace(BASELINE, nodes=tuple(replace(it, reachable=False) for it in BASELINE.nodes))),
            ("critical", BASELINE),
        )
    ),
    case_after(
        id="two",
        name="one_master",
        context=after(nodes=nodes_after(master_node(S))),
        status="critical",
        details=("Two nodes are masters: 10.0.0.2:6379, 10.0.0.3:6379. The Sentinels report 10.0.0.2:6379",),
        remedy="Check again in ten seconds. If it persists, run redis_ha.sentinel.failover again: it finishes an interrupted switchover.",
    ),
    case_after(
        id="none",
        name="one_master",
        context=after(nodes=nodes_after(follower(R))),
        status="critical",
        details=("No master was found: the Sentinels report 10.0.0.2:6379, which is a replica of 10.0.0.2:6379",),
        remedy="Check again in ten seconds. If it persists, run redis_ha.sentinel.failover again: it finishes an interrupted switchover.",
    ),
    case_after(
        id="another one",
        name="one_master",
        context=after(nodes=nodes_after(follower(R), master_node(S))),
        status="critical",
        details=("10.0.0.3:6379 is a master, but the Sentinels report 10.0.0.2:6379",),
        remedy="Check again in ten seconds. If it persists, run redis_ha.sentinel.failover again: it finishes an interrupted switchover.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_require_exactly_one_reachable_writable_master(case: Case) -> None:
    case.verify()
