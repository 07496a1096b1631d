# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The words of the checks that compare replicas with the master, and of those for permissions that only Valkey needs."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from unit.builders import OM, R, S, master_node, replica_node
from unit.plugins.module_utils._checks.test_takeover import APP, DENIED, Node, told
from unit.situations import Case, before, unreachable, views


def situation(master: Node, first: Node, second: Node) -> CheckContext:
    return before(
        nodes=[told(master_node(), **master), told(replica_node(R), **first), told(replica_node(S), **second)]
    )


def cases(name: str, alike: str, master: Node, replica: Node, differs: str, remedy: str) -> Iterator[Case]:
    """No replica differs, one does, and the only one that may be promoted does."""
    detail = f"{R} differs in {differs}"
    never = {**master, "replication": replica_node(S, link={"priority": 0}).replication}
    override = f"To move all the same, add {name} to waivers."
    if name == "takeover_data":
        override = "Only if these data do not matter, set accept_loss to true."
    yield Case("alike", name, situation(master, master, master), "ok", (alike,))
    yield Case("another will do", name, situation(master, replica, master), "warning", (detail,), remedy)
    yield Case("none will do", name, situation(master, replica, never), "critical", (detail,), f"{remedy} {override}")


NOT_COORDINATED = {(OM, "watcher"): ("FAILOVER", "CLIENT PAUSE")}
LACKS = (
    f"on {OM} the user watcher of the Sentinels may not send FAILOVER, CLIENT PAUSE, which strategy coordinated needs"
)

CASES = [
    *cases(
        "takeover_data",
        "nothing shows that a replica has other data than the master",
        {"info": {"db0": "keys=5"}},
        {"info": {"db0": "keys=3"}},
        "keys (master: 5, replica: 3): it has the offset of the master, and what it lacks would be lost",
        f"Look at the log of {R}. Then let it copy everything: stop it, remove its data files, start it as a replica.",
    ),
    *cases(
        "takeover_users",
        "the replicas have the users of the master",
        {"users": ["user app on #a"], "clients": APP},
        {},
        "user app (master: on, replica: missing): it could not log in, and it is connected to the master",
        f"On {R}: ACL SETUSER app reset, followed by the rules that ACL LIST shows for it on the master; then ACL SAVE or CONFIG REWRITE.",
    ),
    *cases(
        "takeover_replication",
        "the master could follow each replica",
        {"settings": {"port": "6379", "tls-port": "6380", "tls-replication": "no"}},
        {"settings": {"port": "6380", "tls-port": "6379", "tls-replication": "yes"}},
        "tls-replication (master: no, replica: yes): the old master could not follow it, because its port 6379 speaks only TLS",
        f"On {OM}: CONFIG SET tls-replication yes, and CONFIG REWRITE.",
    ),
    *cases(
        "takeover_modules",
        "the replicas have the modules of the master",
        {"modules": {"bf": 2}, "ran": ["BF.ADD"]},
        {},
        "module bf (master: version 2, replica: missing): its commands would be unknown, and the master has run some",
        f"Load the same modules on {R} as on the master (loadmodule).",
    ),
    *cases(
        "takeover_settings",
        "the replicas have the settings of the master",
        {"settings": {"maxclients": "500"}, "info": {"connected_clients": "200"}},
        {"settings": {"maxclients": "100"}},
        "maxclients (master: 500, replica: 100): fewer clients could connect, and the master has 200 connections",
        f"On {R}: CONFIG SET maxclients 500, and CONFIG REWRITE.",
    ),
    Case(
        "not permitted",
        "takeover_users",
        situation({"users": DENIED}, {}, {}),
        "ok",
        ("not known: the users were not compared, because ACL LIST is refused (docs/permissions.md)",),
    ),
    Case(
        "no replica answers",
        "takeover_data",
        before(nodes=[told(master_node()), unreachable(R), unreachable(S)]),
        "ok",
        ("not known: no replica could be compared with the master",),
    ),
    Case("the move is fenced", "sentinel_user", before(coordination_refused=NOT_COORDINATED), "warning", (LACKS,)),
    Case(
        "the move is coordinated",
        "sentinel_user",
        before(
            views(coordinated=True),
            [replace(master_node(), refused={"CLIENT PAUSE": "NOPERM no"}), replica_node(R), replica_node(S)],
            coordination_refused=NOT_COORDINATED,
        ),
        "critical",
        (LACKS,),
    ),
    Case(
        "two channels",
        "replication_login",
        before(full_sync_refused={R: ("copy",)}),
        "warning",
        (
            f"on {R} the user copy may not send SYNC: with dual-channel-replication-enabled, a full synchronisation with it would fail",
        ),
        "On every node: ACL SETUSER copy +sync, and save it.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.name}: {case.id}")
def test_finding(case: Case) -> None:
    case.verify()
