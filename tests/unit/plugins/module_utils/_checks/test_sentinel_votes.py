# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the Sentinels may ask each other for votes."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.diagnosis import state_result
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.votes import refused_voter
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import CORDON_PRIORITY
from unit.builders import OM, R, S, replica_node, snapshot
from unit.plugins.module_utils._state.test_deployment_state import SILENT
from unit.situations import Case, before, nodes, unreachable, views, with_view

CASES = [
    Case(
        "permitted",
        "sentinel_votes",
        before(views(refused_voter="")),
        "ok",
        ("the reachable Sentinels may ask each other for votes",),
    ),
    Case(
        "one refuses",
        "sentinel_votes",
        before(with_view(1, refused_voter="peer")),
        "warning",
        ("the Sentinels' user peer may not ask Sentinel 10.0.0.2:26379 for votes",),
    ),
    Case(
        "all refuse",
        "sentinel_votes",
        before(views(refused_voter="peer")),
        "warning",
        (
            "the Sentinels' user peer may not ask Sentinel 10.0.0.1:26379, 10.0.0.2:26379, 10.0.0.3:26379 for votes, so Sentinel cannot replace"
            " a dead master",
        ),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_warns_if_acl_denies_vote_requests_between_sentinels(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize(
    ("down_for_ms", "voter", "said", "module"),
    [
        (9_000, None, "Sentinel should replace the master", "failover"),
        (10_000, None, "failover is overdue", "recover"),
        (0, "peer", "Sentinel cannot replace the master: the Sentinels' user peer", "recover"),
    ],
)
def test_remedy_advises_recover_when_sentinel_failover_is_overdue_or_impossible(
    down_for_ms: int, voter: str | None, said: str, module: str
) -> None:
    seen = views(master=replace(SILENT, down_for_ms=down_for_ms), refused_voter=voter)
    remedy = state_result(snapshot(seen, nodes(unreachable(OM))))["remedy"]
    assert said in remedy
    assert f"redis_ha.sentinel.{module} " in remedy


def test_remedy_leaves_dead_master_to_sentinel_when_all_replicas_are_cordoned() -> None:
    priority = CORDON_PRIORITY + 100
    cordoned = [
        replica_node(it, link={"priority": priority}, config={"replica-priority": str(priority)}) for it in (R, S)
    ]
    seen = views(master=replace(SILENT, down_for_ms=9_000))
    remedy = state_result(snapshot(seen, nodes(unreachable(OM), *cordoned)))["remedy"]
    assert "Sentinel should replace the master" in remedy
    assert "redis_ha.sentinel.failover " not in remedy, "it would refuse a cordoned replica"


DENIED = ReplyError("10.0.0.1:26379", "NOPERM", "no permissions")
OF_A_PEER = "id=1 name=sentinel-0123abcd-cmd user=peer"


class Sentinel:
    def __init__(self, dry_run: Any, clients: str = f"{OF_A_PEER}\nid=2 name= user=application") -> None:
        self._dry_run, self._clients = dry_run, clients

    def query(self, *_command: object) -> str:
        return self._clients

    def query_many(self, commands: list[tuple[object, ...]]) -> list[Any]:
        if isinstance(self._dry_run, ReplyError):
            raise self._dry_run
        return [self._dry_run] * len(commands)


def logged(command: str, age_s: str, client: str = OF_A_PEER) -> list[list[str]]:
    return [["object", command, "username", "peer", "age-seconds", age_s, "client-info", client]]


@pytest.mark.parametrize(
    ("log", "setting", "dry_run", "found"),
    [
        (DENIED, DENIED, DENIED, None),
        ([], ["sentinel-user", ""], "no permissions", "peer"),
        ([], DENIED, "no permissions", "peer"),
        (logged("sentinel|is-master-down-by-addr", "0.5"), ["sentinel-user", "peer"], "OK", ""),
        (logged("sentinel|is-master-down-by-addr", "0.5"), DENIED, DENIED, "peer"),
        (logged("sentinel|is-master-down-by-addr", "60.5"), DENIED, DENIED, None),
        (logged("sentinel", "0.5"), DENIED, DENIED, "peer"),
        (logged("sentinel", "0.5", "id=2 name="), DENIED, DENIED, None),
        ([7, ["object"]], DENIED, DENIED, None),
    ],
)
def test_denied_vote_request_is_detected_by_acl_dryrun_or_recent_acl_log(
    log: Any, setting: Any, dry_run: Any, found: str | None
) -> None:
    client: Any = Sentinel(dry_run)
    assert refused_voter(client, log, setting) == found


@pytest.mark.parametrize(
    ("clients", "judged"),
    [
        ("id=1 name=sentinel-0123abcd-cmd user=default", "default"),
        ("id=1 name= cmd=ping user=default", "default"),
        ("id=1 name= cmd=ping user=default\nid=2 name= cmd=publish user=peer", "peer"),
        (f"id=3 name= cmd=ping user=default\n{OF_A_PEER}", "peer"),
        ("id=1 name= cmd=sentinel|masters user=default", "peer"),
    ],
)
def test_vote_permission_is_checked_for_user_that_peers_connect_as(clients: str, judged: str) -> None:
    client: Any = Sentinel("no permissions", clients)
    assert refused_voter(client, [], ["sentinel-user", "peer"]) == judged
