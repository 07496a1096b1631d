# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether there are replicas, and whether the Sentinels list them."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.replicas import how_to_resolve
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica
from unit.builders import R, S, master_node, replica_entry, replica_node, snapshot
from unit.situations import (
    GONE,
    Case,
    before,
    nodes,
    unreachable,
    views,
    with_view,
)

CASES = [
    Case("the same replicas", "known_replicas", before(), "ok", ("the reachable Sentinels list 2 replicas",), ""),
    Case(
        "one does not list a replica",
        "known_replicas",
        before(with_view(2, replicas=(replica_entry(R),))),
        "warning",
        ("Sentinel 10.0.0.3:26379 does not know replica 10.0.0.3:6379, others do",),
        "Wait ten seconds: Sentinel discovers replicas from the master's INFO. If that does not help, check that the"
        " replica is attached to the master, and that each named Sentinel reaches the master.",
    ),
    Case(
        "a ghost among the replicas",
        "known_replicas",
        before(
            views(
                replicas=(replica_entry(R), replica_entry(S), replica_entry(GONE, flags=frozenset({"slave", "s_down"})))
            ),
            nodes(unreachable(GONE)),
        ),
        "warning",
        ("replica 10.0.0.9:6379 does not answer, and the Sentinels still list it",),
        "Start it. If it is gone for good, let the Sentinels forget it: run redis_ha.sentinel.forget with -e forget_servers=HOST:PORT.",
    ),
    Case(
        "a replica that nobody lists",
        "known_replicas",
        before(
            nodes=nodes(
                master_node(
                    link={"attached": (AttachedReplica(R, "online", 1000, 0), AttachedReplica(GONE, "online", 1000, 0))}
                )
            )
        ),
        "warning",
        ("10.0.0.9:6379 is attached to the master, and no Sentinel lists it",),
        "If it is new, wait ten seconds. Otherwise check it for replica-announced no: Sentinel does not list such a replica, but could still promote it.",
    ),
    Case(
        "a program that reads the stream of changes is no replica",
        "known_replicas",
        before(
            nodes=nodes(master_node(link={"attached": (AttachedReplica(replace(GONE, port=0), "online", 1000, 0),)}))
        ),
        "ok",
        ("the reachable Sentinels list 2 replicas",),
    ),
    Case(
        "one that hides and lags",
        "hidden_replicas",
        before(
            nodes=nodes(
                master_node(link={"attached": (AttachedReplica(GONE, "online", 1000, 0),)}),
                unreachable(GONE),
            )
        ),
        "critical",
        (
            "10.0.0.9:6379 may lack writes, and Sentinel could promote it although SENTINEL REPLICAS omits it (it cannot be queried: Connection refused)",
        ),
    ),
    Case(
        "nobody hides",
        "hidden_replicas",
        before(),
        "ok",
        ("no lagging replica was seen that Sentinel could promote but does not list",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_report_replicas_that_are_dead_or_unlisted_by_sentinel(case: Case) -> None:
    case.verify()


NAMED = Address("db4", 6379)
SETTING, HIDDEN = "SENTINEL CONFIG SET resolve-hostnames yes", "replica-announced no"


@pytest.mark.parametrize(
    ("node", "version", "said"),
    [
        (replica_node(NAMED), (6, 2, 0), ["resolve db4", SETTING]),
        (replica_node(NAMED), (6, 0, 16), ["resolve db4"]),
        (replica_node(NAMED, info={"replica_announced": "0"}), (7, 0, 15), ["resolve db4", SETTING, HIDDEN]),
        (unreachable(NAMED), (7, 0, 15), ["resolve db4", SETTING, HIDDEN]),
        (replica_node(NAMED, watchers={"0123abcd": 1}), (7, 0, 15), []),
        (replica_node(GONE), (7, 0, 15), []),
    ],
    ids=["name", "old Sentinel", "also hidden", "not queried", "Sentinel is connected", "IP address"],
)
def test_resolve_hostnames_is_advised_only_where_it_can_help(node, version, said) -> None:
    master = master_node(
        link={"attached": tuple(AttachedReplica(it, "online", 1000, 0) for it in (R, S, node.address))}
    )
    seen = snapshot(views(version=version), nodes(master, node))
    remedy = how_to_resolve(seen, [node.address])
    assert [text for text in ("resolve db4", SETTING, HIDDEN) if text in remedy] == said
    assert how_to_resolve(seen, [R]) == ""
