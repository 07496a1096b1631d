# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A message names only a cause that was seen, and gives no advice that cannot help."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.error_table import ERRORS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import (
    FENCE_MAX_LAG,
    FENCE_MIN_REPLICAS,
    OVERRIDE_PRIORITY,
)

from lab import Deployment, find_server
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.modules import run_module
from lab.servers.files import edit_config_file

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


def ask(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    return run_module(module, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def findings(deployment: Deployment, **options: Any) -> list[dict[str, Any]]:
    return ask(deployment, "status_info", **options)["masters"]["mymaster"]["findings"]


def test_repair_of_a_chain_names_it_and_claims_no_interruption() -> None:
    with Deployment("redis-7.0", sentinels=1) as deployment:
        first, second = deployment.replicas()
        second.command("REPLICAOF", first.host, first.port)
        deployment.wait_for(lambda: second.command("ROLE")[3] == "connected", 30, "the chain")
        result = ask(deployment, "failover")
        assert second.command("ROLE")[2] == deployment.master().port
    assert f"{second.address} follows the replica {first.address}. Possible causes:" in " ".join(result["notes"])
    assert not [
        text for text in (result["msg"], *result["notes"]) if "interrupted run" in text or "earlier run" in text
    ]


def test_remedy_of_no_fence_unblocks_writes_and_leaves_the_master_in_place() -> None:
    with Deployment("redis-7.0", sentinels=1, replicas=1) as deployment:
        master = deployment.master()
        master.command(
            "CONFIG", "SET", "min-replicas-to-write", FENCE_MIN_REPLICAS, "min-replicas-max-lag", FENCE_MAX_LAG + 10
        )
        checks = ask(deployment, "health_check", phase="after", patience=0)["checks"]
        assert ["current master as target" in it["remedy"] for it in checks if it["name"] == "no_fence"] == [True]
        assert ask(deployment, "failover", target=master.address)["outcome"] == "unchanged"
        assert master.command("SET", "key", "value")


def test_refused_masterauth_of_a_replica_is_not_advised_for_the_master() -> None:
    with Deployment("redis-7.0", sentinels=1) as deployment:
        master, replica, _other = deployment.nodes()
        replica.command("CONFIG", "SET", "masterauth", "wrong")
        replica.command("CLIENT", "KILL", "TYPE", "master")
        (remedy,) = (it["remedy"] for it in findings(deployment) if it["name"] == "takeover_settings")
        assert remedy.startswith(
            "If you are rolling out this change, finish the rollout. Otherwise: "
            "Either value may be wrong. CONFIG SET masterauth on both nodes"
        )
        for node in (master, replica):
            node.command("CONFIG", "SET", "masterauth", "")
        deployment.wait_ready()
        assert not {"takeover_settings", "replication_login"} & {it["name"] for it in findings(deployment)}


def test_remedy_for_a_sentinel_that_has_dropped_the_master_works_if_the_others_list_it() -> None:
    with Deployment("redis-7.0") as deployment:
        first, _second, third = deployment.sentinels
        third.command("SENTINEL", "REMOVE", "mymaster")
        assert "redis_ha.sentinel.forget" in ask(deployment, "failover", sentinels=[first.address])["remedy"]
        forgotten = ask(deployment, "forget", sentinels=[first.address], servers=[third.address])
        assert not forgotten.get("failed"), forgotten
        assert ask(deployment, "failover", sentinels=[first.address])["outcome"] == "switched"


def test_pending_repair_does_not_make_an_obstacle_look_harmless() -> None:
    with Deployment("redis-7.0", sentinels=1) as deployment:
        master, replica, _other = deployment.nodes()
        master.command("CONFIG", "SET", "replica-read-only", "no")
        replica.command("CONFIG", "SET", "replica-priority", OVERRIDE_PRIORITY + 100)
        details = " ".join(it["detail"] for it in findings(deployment))
    assert ("may prevent a later switchover" in details, "does not prevent" in details) == (True, False)


def test_status_with_a_short_down_after_has_one_limit_for_the_pause() -> None:
    with Deployment("redis-7.0", sentinels=1, replicas=1, down_after_ms=1500) as deployment:
        (detail,) = (it["detail"] for it in findings(deployment) if it["name"] == "pause_budget")
    assert "750 ms to catch up" in detail
    assert "pause" not in detail


def test_full_resync_of_an_old_master_that_ended_ahead_gets_no_backlog_advice() -> None:
    with Deployment("redis-6.0", sentinels=1, replicas=1) as deployment:
        old, (new,) = deployment.master(), deployment.replicas()
        baseline = ask(deployment, "health_check")["snapshot"]

        def get_ahead(_run: object) -> None:
            # Like a ping, a message moves the offset and is no write. The replica must not come back for it.
            # Its login fails, because a refused PSYNC would make it forget its offset.
            new.command("CONFIG", "SET", "masterauth", "wrong")
            old.command("CLIENT", "KILL", "TYPE", "replica")
            old.command("PUBLISH", "channel", "text")

        result = run_failover_with_hooks(
            {"demote": get_ahead}, {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        )
        assert deployment.master() is new, result
        new.command("CONFIG", "SET", "masterauth", "")
        checks = ask(deployment, "health_check", phase="after", baseline=baseline)["checks"]
    (note,) = (it for it in result["notes"] if "needed a full resync" in it)
    (remedy,) = (it["remedy"] for it in checks if it["name"] == "resynchronised")
    assert [("ended ahead" in it, "repl-backlog-size" in it) for it in (note, remedy)] == [(True, False)] * 2


@pytest.mark.parametrize("setting", ["bind-source-addr", "replica-announce-ip"])
def test_remedy_works_for_an_upgraded_replica_that_connects_from_another_address(setting: str) -> None:
    with Deployment("redis-6.0", sentinel_server="redis-7.0", host=HOSTS, sentinels=1) as deployment:
        deployment.ask_every_second()
        node = deployment.replicas()[0]
        wrong = f"127.0.0.1:{node.port}"
        node.restart(find_server("redis-7.0"))
        deployment.wait_for(
            lambda: wrong in str(deployment.sentinels[0].command("SENTINEL", "REPLICAS", "mymaster")), 30, "the address"
        )
        assert any(wrong in it["detail"] for it in findings(deployment))
        assert setting in ERRORS["node_unreachable"].rare

        node.command("CONFIG", "SET", setting, node.host)
        node.command("CLIENT", "KILL", "TYPE", "master")
        deployment.wait_for(lambda: node.command("ROLE")[3] == "connected", 30, "the link")
        forgotten = ask(deployment, "forget", servers=[wrong])
        assert forgotten["changed"], forgotten
        assert wrong not in str(findings(deployment))


def test_remedy_works_for_an_upgraded_sentinel_that_connects_from_another_address() -> None:
    with Deployment("redis-6.0", host=HOSTS, replicas=1) as deployment:
        sentinel = deployment.sentinels[2]
        sentinel.restart(find_server("redis-7.0"))
        deployment.wait_for(lambda: "bind-source-addr" in str(findings(deployment)), 30, "the remedy")
        assert "bind-source-addr" in str(findings(deployment, sentinels=deployment.sentinel_addresses[:1]))

        edit_config_file(sentinel, add=[f"bind-source-addr {sentinel.host}"])
        sentinel.restart()
        deployment.wait_for(lambda: not findings(deployment), 30, "a clean status")
