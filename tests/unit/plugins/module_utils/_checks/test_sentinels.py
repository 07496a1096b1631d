# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the Sentinels answer, agree, see the master and know each other."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.sentinels import (
    check_sentinels_reachable,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import SentinelView, Snapshot
from unit.builders import (
    L0,
    L1,
    L2,
    R,
    master_entry,
    peer_entry,
    snapshot,
)
from unit.situations import (
    GONE,
    Case,
    before,
    codes,
    dead,
    views,
    with_view,
)

HEALTHY = snapshot()

TWO_OF_THREE = snapshot([*views()[:2], dead(views()[2])])

LOCKED_OUT = [replace(dead(view), error="it refuses the login", error_code="auth") for view in views()]


L2_DOWN = frozenset({"sentinel", "s_down"})

LEADING = master_entry(flags=frozenset({"master", "failover_in_progress"}), failover_state="reconf_slaves")


def peers_without_l2() -> list[SentinelView]:
    """Two Sentinels see the third one down, and it does not answer."""
    down = peer_entry(L2, flags=L2_DOWN, last_hello_ms=90_000)
    known = views()
    return [
        replace(known[0], peers=(peer_entry(L1), down)),
        replace(known[1], peers=(peer_entry(L0), down)),
        dead(known[2]),
    ]


CUT_OFF = Case(
    "one Sentinel is cut off",
    "master_seen",
    before(with_view(1, master=master_entry(flags=frozenset({"master", "s_down", "disconnected"})))),
    "critical",
    ("Sentinel 10.0.0.2:26379 sees the master 10.0.0.1:6379 as disconnected, s_down",),
    "At least one Sentinel does not see the master down. If that persists, check each named Sentinel's network, and"
    " its auth-user and auth-pass (SENTINEL SET).",
)


CASES = [
    Case("all answer", "sentinels_reachable", before(), "ok", ("all 3 Sentinels answer",), ""),
    Case(
        "only the others reach one, all are wanted",
        "sentinels_reachable",
        before([*views()[:2], dead(views()[2])]),
        "critical",
        ("2 of the 3 known Sentinels answer, 3 are required; Sentinel 10.0.0.3:26379: Connection refused",),
        "Check its bind and firewall. Behind NAT, set address_map. To accept that fewer answer, set min_sentinels=2.",
    ),
    Case(
        "one is down, two are enough",
        "sentinels_reachable",
        before([*views()[:2], dead(views()[2])], thresholds={"min_sentinels": 2}),
        "warning",
        ("Sentinel 10.0.0.3:26379: Connection refused",),
        "Check the address and port: Sentinels usually use 26379. If they are right, check that it is running, and its bind.",
    ),
    Case(
        "one wants a password",
        "sentinels_reachable",
        before(
            [
                *views()[:2],
                replace(dead(views()[2]), error="it refuses the login: Authentication required.", error_code="auth"),
            ]
        ),
        "critical",
        ("Sentinel 10.0.0.3:26379: it refuses the login: Authentication required.",),
        "Correct REDIS_SENTINEL_PASSWORD or sentinel_password. For an ACL user, also check sentinel_username.",
    ),
    Case(
        "of one mind",
        "sentinels_agree",
        before(),
        "ok",
        ("all Sentinels that answer report 10.0.0.1:6379, configuration epoch 1",),
        "",
    ),
    Case(
        "another address, of one epoch",
        "sentinels_agree",
        before(with_view(2, current=R, master=master_entry(address=R, run_id="2" * 40))),
        "critical",
        (
            "the Sentinels disagree: 10.0.0.1:26379 reports 10.0.0.1:6379 with epoch 1; 10.0.0.2:26379 reports 10.0.0.1:6379 with epoch 1; "
            "10.0.0.3:26379 reports 10.0.0.2:6379 with epoch 1",
        ),
        "Sentinels that disagree within one epoch never converge: perhaps they were set up with different masters,"
        " or two failovers began at once. Find out, with topology_info, which of these nodes is the master. Stop every"
        " Sentinel that reports another node. In the file of each, put the master's address into the `sentinel monitor`"
        " line of mymaster, and delete that master's `sentinel known-replica` lines. Only then start them.",
    ),
    Case(
        "another address of one server",
        "sentinels_agree",
        before(with_view(2, current=GONE, master=master_entry(address=GONE))),
        "critical",
        (
            "the Sentinels disagree: 10.0.0.1:26379 reports 10.0.0.1:6379 with epoch 1; 10.0.0.2:26379 reports 10.0.0.1:6379 with epoch 1; "
            "10.0.0.3:26379 reports 10.0.0.9:6379 with epoch 1",
        ),
        "These are several addresses of one server (one run id). For each Sentinel that does not report 10.0.0.1:6379,"
        " one at a time: stop it, put 10.0.0.1 6379 into the `sentinel monitor` line of mymaster in its file, delete"
        " that master's `sentinel known-replica` lines, and start it. If it cannot reach that address, map its own to"
        " 10.0.0.1:6379 in address_map instead.",
    ),
    Case(
        "another epoch",
        "sentinels_agree",
        before(with_view(1, master=master_entry(config_epoch=7))),
        "critical",
        (
            "the Sentinels disagree: 10.0.0.1:26379 reports 10.0.0.1:6379 with epoch 1; 10.0.0.2:26379 reports 10.0.0.1:6379 with epoch 7; "
            "10.0.0.3:26379 reports 10.0.0.1:6379 with epoch 1",
        ),
        "Wait ten seconds and check again with topology_info: Sentinels normally learn of a failover within seconds. If"
        " they still disagree, one Sentinel may be cut off from the others: check its network first.",
    ),
    Case(
        "one does not know the master",
        "sentinels_agree",
        before(with_view(1, master=None, current=None)),
        "critical",
        ("Sentinel 10.0.0.2:26379 knows no master named 'mymaster', the others do",),
        "Add the master there (SENTINEL MONITOR). Or leave that Sentinel out of the option sentinels, and run"
        " redis_ha.sentinel.forget for it if the others still list it. If separate sets of"
        " Sentinels monitor the masters of one host, drain that host once with each set"
        " (docs/guides/deployments.md#several-masters).",
    ),
    Case(
        "disagreement while a failover goes on",
        "sentinels_agree",
        before(with_view(2, current=R, master=replace(LEADING, config_epoch=2))),
        "warning",
        (
            "the Sentinels disagree: 10.0.0.1:26379 reports 10.0.0.1:6379 with epoch 1; 10.0.0.2:26379 reports 10.0.0.1:6379 with epoch 1; "
            "10.0.0.3:26379 reports 10.0.0.2:6379 with epoch 2 (a failover is in progress)",
        ),
    ),
    Case("the master is seen", "master_seen", before(), "ok", ("no Sentinel reports that the master is down",), ""),
    CUT_OFF,
    Case(
        "the master is down",
        "master_seen",
        before(views(master=master_entry(flags=frozenset({"master", "s_down", "o_down"})))),
        "critical",
        (
            "Sentinel 10.0.0.1:26379 sees the master 10.0.0.1:6379 as o_down, s_down; Sentinel 10.0.0.2:26379 sees the master 10.0.0.1:6379 as o_down, "
            "s_down; Sentinel 10.0.0.3:26379 sees the master 10.0.0.1:6379 as o_down, s_down",
        ),
        "If the master runs, check that it answers PING, and that the Sentinels can reach it."
        " If it is dead, do not start it yet: the replicas could resync from it, "
        "and lose any write that it had not saved. Sentinel normally replaces a dead master some seconds after down-after-milliseconds. "
        "If no failover follows, "
        "docs/runbooks/master-down.md says "
        "what to do.",
    ),
    Case(
        "the same settings",
        "sentinel_settings",
        before(),
        "ok",
        ("the compared Sentinels have the same quorum, timeouts and parallel-syncs",),
        "",
    ),
    Case(
        "other settings",
        "sentinel_settings",
        before(with_view(2, master=master_entry(down_after_ms=30000, quorum=1))),
        "warning",
        (
            "the Sentinels are configured differently: quorum is 2 at 10.0.0.1:26379, 2 at 10.0.0.2:26379, 1 at 10.0.0.3:26379; down-after-milliseconds is "
            "5000 at 10.0.0.1:26379, 5000 at 10.0.0.2:26379, 30000 at 10.0.0.3:26379",
        ),
        "Send SENTINEL SET mymaster OPTION VALUE to those that differ. Sentinels do not share their settings.",
    ),
    Case(
        "they know each other",
        "known_sentinels",
        before(),
        "ok",
        ("3 reachable Sentinels, each knows and reaches the others",),
        "",
    ),
    Case(
        "what Valkey 9.1 goes on showing after an automatic failover is nothing bad",
        "known_sentinels",
        before(with_view(0, peers=(peer_entry(L1, flags=frozenset({"sentinel", "master_down"})), peer_entry(L2)))),
        "ok",
        ("3 reachable Sentinels, each knows and reaches the others",),
    ),
    Case(
        "one does not know another",
        "known_sentinels",
        before(with_view(0, peers=(peer_entry(L1),))),
        "critical",
        ("Sentinel 10.0.0.1:26379 does not know Sentinel 10.0.0.3:26379",),
        "They find each other through the nodes in seconds. If they do not: fix the network between both Sentinels"
        " and the nodes, and check that their auth-user may "
        "PUBLISH and SUBSCRIBE there.",
    ),
    Case(
        "a Sentinel of Redis 6.0 under another of its addresses is not unknown",
        "known_sentinels",
        before([replace(views(run_id="")[0], address=GONE), *views(run_id="")[1:]]),
        "ok",
        ("3 reachable Sentinels, each knows and reaches the others",),
    ),
    Case(
        "one does not reach another",
        "known_sentinels",
        before(with_view(0, peers=(peer_entry(L1), peer_entry(L2, flags=L2_DOWN)))),
        "critical",
        ("Sentinel 10.0.0.1:26379 does not reach Sentinel 10.0.0.3:26379 (s_down), although this run can reach both",),
        "Check the network between the two, and their passwords (sentinel-user, sentinel-pass).",
    ),
    Case(
        "one hears no hello",
        "known_sentinels",
        before(with_view(0, peers=(peer_entry(L1), peer_entry(L2, last_hello_ms=12_345)))),
        "critical",
        ("Sentinel 10.0.0.1:26379 has had no hello message from Sentinel 10.0.0.3:26379 for 12345 ms",),
        "If Sentinel 10.0.0.3:26379 was started just now, wait some seconds. Otherwise check the network and the"
        " logins of both (auth-user, auth-pass, sentinel-user, sentinel-pass).",
    ),
    Case(
        "a ghost",
        "known_sentinels",
        before(peers_without_l2()),
        "warning",
        (
            "Sentinel 10.0.0.3:26379 (at least one Sentinel has not heard from it for 90 s) does not answer, and"
            " still counts in elections: the majority is 2 of 3",
        ),
        "Start each such Sentinel, or make it reachable. If one is gone for good, let the others forget it: run"
        " redis_ha.sentinel.forget with -e forget_servers=HOST:PORT.",
    ),
    Case(
        "a copied configuration",
        "sentinel_ids",
        before(with_view(1, run_id=f"sentinel-{L0}")),
        "critical",
        ("Sentinels 10.0.0.1:26379, 10.0.0.2:26379 have the same run id (sentinel...)",),
    ),
    Case("an id each", "sentinel_ids", before(), "ok", ("no two Sentinels were seen to share a run id",)),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_report_unreachable_disagreeing_or_misconfigured_sentinels(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize(
    ("seen", "wanted", "expected"),
    [
        (HEALTHY, None, []),
        (TWO_OF_THREE, None, ["sentinels_missing"]),
        (TWO_OF_THREE, 2, []),
        (TWO_OF_THREE, 3, ["sentinels_missing"]),
        (snapshot([dead(view) for view in views()]), None, ["sentinel_unreachable"] * 3),
        (snapshot(LOCKED_OUT), 1, ["sentinel_auth"] * 3),
        (snapshot([*views()[:2], LOCKED_OUT[2]]), None, ["sentinel_auth"]),
    ],
    ids=["all", "one missing", "enough", "not enough", "none", "locked out of all", "locked out of one"],
)
def test_reachability_check_fails_when_too_few_sentinels_answer(
    seen: Snapshot, wanted: int | None, expected: list[str]
) -> None:
    assert codes(check_sentinels_reachable(seen, wanted)) == expected


@pytest.mark.parametrize("seen", [HEALTHY, TWO_OF_THREE], ids=["all answer", "one does not"])
def test_min_sentinels_above_known_sentinel_count_is_critical(seen: Snapshot) -> None:
    (check,) = check_sentinels_reachable(seen, 4)
    assert (check.name, check.status) == ("sentinels_missing", "critical")
    assert check.detail == "min_sentinels is 4, and only 3 Sentinels are known"
    assert check.remedy.startswith("Set min_sentinels to 3 or less. ")
