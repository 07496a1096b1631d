# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Servers that belong to another deployment, or stand under two names or addresses."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.builders import R, S, master_entry, master_node, replica_entry, replica_node
from unit.situations import (
    GONE,
    Case,
    before,
    nodes,
    views,
    with_view,
)

STRANGER = replica_node(
    GONE, link={"replid": "f" * 40, "master": Address("10.0.9.9", 6379)}, info={"loading": "0", "db0": "keys=1"}
)


CASES = [
    Case(
        "another name",
        "other_names",
        before(with_view(1, masters=(master_entry(), master_entry(name="other", run_id="1" * 40)))),
        "critical",
        ("10.0.0.1:6379 is watched by Sentinel 10.0.0.2:26379 as other",),
    ),
    Case(
        "a replica of somebody else",
        "foreign_nodes",
        before(views(replicas=(replica_entry(R), replica_entry(S), replica_entry(GONE))), nodes(STRANGER)),
        "critical",
        (
            "the Sentinels list nodes under mymaster (master 10.0.0.1:6379, replication id aaaaaaaa...) that seem to"
            " belong to another deployment: 10.0.0.9:6379 follows "
            "10.0.9.9:6379, with a different replication id (ffffffff...)",
        ),
    ),
    Case(
        "an old master with a history that nobody knows",
        "foreign_nodes",
        before(nodes=nodes(master_node(S, link={"replid": "f" * 40}, info={"db0": "keys=1"}))),
        "critical",
        (
            f"{S} has the role master beside the master 10.0.0.1:6379: it may have restarted from its own files, or may belong to another deployment",
        ),
    ),
    Case(
        "one server at two addresses",
        "one_address",
        before(
            views(replicas=(replica_entry(R), replica_entry(S), replica_entry(GONE, run_id="3" * 40))),
            nodes(replica_node(GONE)),
        ),
        "critical",
        ("10.0.0.3:6379, 10.0.0.9:6379 are one server, but Sentinel lists it several times",),
    ),
    Case(
        "one name",
        "other_names",
        before(),
        "ok",
        ("no Sentinel was seen to monitor these servers under a name other than mymaster",),
    ),
    Case("all ours", "foreign_nodes", before(), "ok", ("no listed node was seen to belong to another deployment",)),
    Case(
        "one address each", "one_address", before(), "ok", ("no server was seen to be listed under several addresses",)
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_detect_foreign_nodes_and_duplicate_names_or_addresses(case: Case) -> None:
    case.verify()
