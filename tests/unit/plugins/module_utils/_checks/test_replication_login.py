# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the nodes could log in to a new master."""

from __future__ import annotations

import pytest
from unit.builders import OM, R, S, replica_node
from unit.situations import Case, before, nodes

CASES = [
    Case(
        "everybody can log in",
        "replication_login",
        before(),
        "ok",
        ("each tested node can log in, as a replica, to the replicas that may be promoted",),
        "",
    ),
    Case(
        "the master has no masterauth",
        "replication_login",
        before(logins={(OM, R): "it refuses the login: Authentication required.", (OM, S): "", (R, S): "", (S, R): ""}),
        "critical",
        (
            "10.0.0.1:6379 (the master) would fail to replicate from a new master because it has no masterauth (10.0.0.2:6379: it refuses the login: "
            "Authentication required.)",
        ),
        "On every node, including the master, CONFIG SET masterauth (and masteruser) to the login that the nodes accept for replication, and CONFIG REWRITE.",
    ),
    Case(
        "a replica has a wrong masterauth",
        "replication_login",
        before(
            nodes=nodes(replica_node(S, master_auth_set=True)),
            logins={(OM, R): "", (S, R): "it refuses the login: invalid username-password pair or user is disabled."},
        ),
        "critical",
        (
            "10.0.0.3:6379 (a replica) would fail to replicate from a new master with its own masteruser and masterauth"
            " (10.0.0.2:6379: it refuses the login: invalid "
            "username-password pair or user is disabled.)",
        ),
    ),
    Case(
        "masterauth cannot be read",
        "replication_login",
        before(logins={(OM, R): None, (OM, S): None, (S, R): ""}),
        "ok",
        ("not known: masterauth of 10.0.0.1:6379 cannot be read, or the test login was inconclusive",),
    ),
    Case(
        "nobody to try",
        "replication_login",
        before(logins={}),
        "ok",
        ("not known: there was no promotable replica on which to test a login",),
    ),
    Case(
        "two channels",
        "replication_login",
        before(full_sync_refused={R: ("copy",)}),
        "warning",
        (
            f"on {R} the user copy may not send SYNC: with dual-channel-replication-enabled, a full synchronization from that node would fail",
        ),
        "On every node: ACL SETUSER copy +sync, and save it.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_reports_nodes_unable_to_authenticate_to_future_master(case: Case) -> None:
    case.verify()
