# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A dry run and the result tell what a switchover takes away: the failback, the next failover, or a client."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import Any

import redis

from lab import Deployment, find_server
from lab.background import BackgroundThread
from lab.runners.modules import run_module

SMALL = {"replicas": 1, "sentinels": 1, "down_after_ms": 30_000}


def ask(deployment: Deployment, module: str = "failover", **options: Any) -> dict[str, Any]:
    return run_module(module, sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def planned_and_done(deployment: Deployment, **options: Any) -> list[dict[str, Any]]:
    deployment.wait_ready(60)
    results = [ask(deployment, check_mode=it, **options) for it in (True, False)]
    assert [it["outcome"] for it in results] == ["planned", "switched"], results[-1]["msg"]
    return results


def test_last_step_of_a_migration_warns_that_no_node_can_replace_the_new_master() -> None:
    with Deployment(**SMALL) as deployment:
        old, new = deployment.nodes()
        old.command("CONFIG", "SET", "replica-priority", 0)
        for result in planned_and_done(deployment):
            notes = "\n".join(result["notes"])
            assert f"warning: no node can replace {new.address} if it fails" in notes
            assert f"no failback is offered, because {old.address} has replica-priority 0" in notes
            assert result["way_back"] is None


def test_writer_on_the_unix_socket_is_told_to_stay_behind(tmp_path: Path) -> None:
    with Deployment(node_config=lambda it: [f"unixsocket {tmp_path}/{it.index}"], **SMALL) as deployment:
        with redis.Redis(unix_socket_path=f"{tmp_path}/0") as local:
            local.info()
            assert "Unix socket" not in str(ask(deployment, check_mode=True)["notes"]), "an exporter belongs there"
            local.set("key", 1)
            planned = ask(deployment, check_mode=True)
        assert "has clients on its Unix socket (1 connection from" in str(planned["notes"])
        assert [it["effect"].partition(",")[0] for it in planned["clients"]] == ["stays on the old master"]


class Writer(BackgroundThread):
    def __init__(self, deployment: Deployment) -> None:
        super().__init__()
        sentinels = redis.Sentinel([(it.host, it.port) for it in deployment.sentinels], protocol=2)
        self._client = sentinels.master_for("mymaster")
        self._client.incr("count")

    def work(self) -> None:
        while not self.over.wait(0.01):
            with suppress(redis.RedisError):
                self._client.incr("count")


def test_switchover_from_redis_7_to_valkey_says_why_there_is_no_failback_and_sees_the_writer_arrive() -> None:
    with Deployment("redis-7.0", **SMALL) as deployment:
        old, new = deployment.nodes()
        new.restart(find_server("valkey-9.1"))
        deployment.wait_ready(60)
        (replica,) = (it for it in ask(deployment, "health_check")["checks"] if it["name"] == "replica")
        assert "which cannot load this replica's data in a full resync" in replica["detail"]
        with Writer(deployment):
            planned, done = planned_and_done(deployment)
        why = f"no failback is offered, because {old.address} runs Redis 7.0.15, which cannot load the data of Valkey"
        assert (why in str(planned["notes"]), why in str(done["notes"]), done["way_back"]) == (True, True, None)
        assert [it["reached_new_master"] for it in done["clients"]] == [True]


def test_valkey_that_follows_a_newer_redis_is_not_called_older() -> None:
    with Deployment("redis-8.2", **SMALL) as deployment:
        replica = deployment.nodes()[1]
        replica.stop()
        replica.server = find_server("valkey-9.1")
        replica.config_path.write_text(replica.config_path.read_text() + "\nrdb-version-check relaxed\n")
        replica.come_back_empty()
        deployment.wait_ready(60)
        (check,) = (it for it in ask(deployment, "health_check")["checks"] if it["name"] == "replica")
        assert (check["status"], "Redis and Valkey have diverged" in check["remedy"]) == ("warning", True)
        planned, done = planned_and_done(deployment)
        assert ("may lack writes" in str(planned["notes"]), done["lossless"]) == (True, False)
        said = str([check, planned["notes"], done["notes"], done["msg"], done["lossless_reason"]]).lower()
        assert ("older" in said, "upgrade" in said) == (False, False), said
