# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every module begins with the state of the deployment, and gives the same remedy."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.diagnosis import Diagnosis, diagnose
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.tls import Tls
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.finding import critical
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warnings_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.replicas import replication_progress
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.servers import everything, missing
from unit.builders import (
    L0,
    L1,
    L2,
    NAME,
    OM,
    R,
    S,
    master_node,
    peer_entry,
    replica_entry,
    replica_node,
    snapshot,
    snapshot_with,
)
from unit.plugins.module_utils._state.test_deployment_state import DEMOTED, SILENT, SITUATIONS
from unit.situations import before, dead, nodes, unreachable, views

ALL = f"sentinels={L0},{L1},{L2} master_name=mymaster"
RECOVER = "ansible localhost -m redis_ha.sentinel.recover -a"


def dead_master(dead_sentinels: int = 0, **changes: object) -> Snapshot:
    peers = tuple(peer_entry(it, last_hello_ms=SILENT.last_ok_ping_ms) for it in (L0, L1, L2))
    seen = [
        replace(view, peers=tuple(it for it in peers if it.address != view.address))
        for view in views(master=SILENT, **changes)
    ]
    return snapshot([*map(dead, seen[:dead_sentinels]), *seen[dead_sentinels:]], nodes(unreachable(OM)))


SICK: dict[str, tuple[Snapshot, str]] = {
    "dead with its Sentinel": (
        dead_master(1),
        f"failover -a 'sentinels={L1},{L2} master_name=mymaster expected_master={OM} strategy=plain min_sentinels=2'",
    ),
    "dead with two Sentinels": (
        dead_master(2),
        f"{RECOVER} 'sentinels={L2} master_name=mymaster'",
    ),
    "no replica is listed": (
        snapshot(views(master=SILENT, replicas=()), [unreachable(OM)]),
        f"{RECOVER} '{ALL}' The Sentinels list no replica, so add nodes=",
    ),
    "links down for too long": (
        dead_master(replicas=tuple(replica_entry(it, link_down_ms=10**6) for it in (R, S))),
        f"{RECOVER} '{ALL}'",
    ),
    "loading": (SITUATIONS["loading"][0], f"Run at once: {RECOVER} '{ALL}'"),
    "Sentinels reset": (SITUATIONS["Sentinels reset"][0], f"{RECOVER} '{ALL}'"),
    "promoted by hand": (SITUATIONS["promoted by hand"][0], f"Do not start {OM} yet"),
    "split": (
        SITUATIONS["split"][0],
        f"run at once: {RECOVER}",
    ),
    "power cut": (SITUATIONS["power cut"][0], RECOVER),
    "an empty second master": (snapshot_with(master_node(S)), "any that it takes until then are lost."),
    "all follow a dead node": (
        snapshot(
            views(replicas=()),
            [replace(DEMOTED, replication=replica_node(OM, link={"master": R, "link_up": False}).replication)],
        ),
        "Do not make any node a master by hand",
    ),
}


@pytest.mark.parametrize("name", SICK)
def test_plan_checks_and_waits_report_same_diagnosis_and_remedy(name: str) -> None:
    seen, advice = SICK[name]
    found = diagnose(seen)
    assert found is not None
    assert advice in found.remedy
    with pytest.raises(RefusedError) as refused:
        decide(seen, Request(NAME))
    context = before(seen.sentinels, seen.nodes)
    checks = [critical(examine(context, phase))[0] for phase in ("before", "after")]
    rows = [*checks, replication_progress(seen, 0).unsettled[0], missing(seen, everything(seen), 0)[0]]
    told = [(refused.value.message, refused.value.remedy), *((it.detail, it.remedy) for it in rows)]
    assert {(text[: len(found.headline)], remedy) for text, remedy in told} == {(found.headline, found.remedy)}


def test_suggested_command_keeps_requested_options() -> None:
    request = Request(NAME, target=S, avoid=(OM.host,), waivers=("takeover_users",), rewrite_config=False)
    with pytest.raises(RefusedError) as refused:
        decide(dead_master(1), request)
    assert refused.value.remedy.endswith(f"target={S} avoid={OM.host} waivers=takeover_users rewrite_config=false'")


def test_suggested_command_includes_connection_options_but_no_password() -> None:
    tls = Tls(validate_certs=False, ca_certs="/etc/ca.pem")
    options = ConnectionOptions((L0,), Access(), Access("ops", "hunter2", tls), address_map={"a:1": "b:2", "c": "d"})
    found = diagnose(replace(dead_master(replicas=()), connection=options.as_options()))
    assert found is not None
    assert (
        f"'{ALL} redis_username=ops tls=true sentinel_tls=false validate_certs=false ca_certs=/etc/ca.pem address_map=a:1=b:2,c=d'"
        " Give that command the same redis_password as this run."
    ) in found.remedy
    assert "hunter2" not in found.remedy


def test_expected_master_mismatch_keeps_own_remedy_when_master_is_dead() -> None:
    with pytest.raises(RefusedError) as refused:
        decide(dead_master(), Request(NAME, expected_master=R))
    assert refused.value.message.startswith("No node takes writes")
    assert refused.value.remedy.startswith("Find out what moved the master")


@pytest.mark.parametrize("name", ["cut off", "demoted", "one Sentinel wrong", "too few replicas"])
def test_recover_is_not_advised_where_it_would_refuse_or_is_not_needed(name: str) -> None:
    found = diagnose(SITUATIONS[name][0])
    assert found is not None
    assert found.remedy == ""


def test_a_master_that_is_loading_is_replaced_by_plain_without_accept_loss() -> None:
    assert decide(SITUATIONS["loading"][0], Request(NAME, strategy="plain")).strategy == "plain"


def test_a_master_that_is_loading_is_waited_for_if_no_replica_has_data() -> None:
    found = diagnose(snapshot_with(master_node(info={"loading": "1"})))
    assert found is not None
    assert found.remedy == "Wait until the master has loaded its data."


def test_no_op_plan_still_warns_of_split_brain() -> None:
    (text,) = warnings_of({"notes": decide(SITUATIONS["split"][0], Request(NAME, target=OM)).notes})
    assert text.startswith("Two nodes are masters")


@pytest.mark.parametrize(("version", "warns"), [((6, 2, 9), False), ((7, 0, 15), True)])
def test_switchover_is_advised_and_allowed_for_master_with_failed_bgsave(
    version: tuple[int, int, int], warns: bool
) -> None:
    seen = snapshot_with(master_node(info={"rdb_last_bgsave_status": "err"}, compatible_version=version))
    found, plan = diagnose(seen), decide(seen, Request(NAME))
    assert found is not None
    assert found.remedy.endswith(f"failover -a '{ALL} expected_master={OM}'")
    assert plan.strategy == "fenced"
    assert ["will crash" in text for text in warnings_of({"notes": plan.notes})] == [True] * warns


def test_suggested_command_quotes_path_containing_space() -> None:
    found = diagnose(replace(dead_master(), connection={"ca_certs": "/my ca"}))
    assert found is not None
    assert found.remedy.endswith(""" "ca_certs": "/my ca"}'""")


def test_split_brain_remedy_names_every_extra_master_with_own_writes():
    second = SITUATIONS["split"][0].node(R)
    third = replace(master_node(S), replication=second.replication, info=second.info)
    found = diagnose(snapshot_with(second, third))
    assert found.headline.startswith("3 nodes are masters")
    assert f"each of {R}, {S} a replica" in found.remedy


def test_message_does_not_repeat_cause_shared_by_diagnosis_and_finding():
    found = Diagnosis("No node takes writes: A is a replica")
    assert found.before("A is a replica. It has restarted") == "No node takes writes: A is a replica. It has restarted"


def restarted(keys, master=None, appendonly="no", uptime_s=5, replica_uptime_s=900, syncs=0, **link):
    """A master with a new history, and a replica of 100 keys whose link has been down for 6 s."""
    new = master_node(
        link={"replid": "b" * 40, **(master or {})},
        info={"uptime_in_seconds": str(uptime_s), "db0": f"keys={keys},expires=0", "sync_full": str(syncs)},
        config={"appendonly": appendonly},
    )
    info = {"uptime_in_seconds": str(replica_uptime_s), "db0": "keys=100,expires=0"}
    return snapshot_with(new, replica_node(R, link={"link_up": False, "link_down_s": 6, **link}, info=info))


NEVER_LINKED = {"link_down_s": -1, "backlog_active": False, "replica_uptime_s": 1}
RESTARTS = {
    "empty": (restarted(0), True),
    "from a snapshot": (restarted(90), True),
    "from an older snapshot of this history": (restarted(90, {"replid2": "a" * 40, "second_offset": 900}), True),
    "from a snapshot with every write": (restarted(100, {"replid2": "a" * 40, "second_offset": 1001}), False),
    "from an append-only file": (restarted(90, appendonly="yes"), False),
    "from an append-only file that was lost": (restarted(3, appendonly="yes"), True),
    "not at all": (restarted(3, uptime_s=900, syncs=1), False),
    "before the replica's last link": (restarted(3, replid="b" * 40), False),
    "empty, with the replica": (restarted(0, **NEVER_LINKED), True),
    "not at all, and has deleted keys while the replica was down": (restarted(3, syncs=1, **NEVER_LINKED), False),
    "from a snapshot, with the replica": (restarted(90, **NEVER_LINKED), False),
}


@pytest.mark.parametrize("name", RESTARTS)
def test_recover_is_advised_when_restarted_master_has_less_data_than_replica(name):
    seen, is_urgent = RESTARTS[name]
    found = diagnose(seen)
    assert bool(found) is is_urgent
    if found:
        assert (f"its replica {R} has 100" in found.headline, RECOVER in found.remedy) == (True, True)
