# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every module shows a node that `recover` holds, with the command that ends the hold. None of them ends it, or promotes the node."""

from __future__ import annotations

from typing import Any

import pytest

from lab import Deployment, Process
from lab.faults.broken_deployments import deployment_with_passive_sentinels, start_as_master_or_replica, write_keys
from lab.faults.node_faults import allow_sentinel_role_changes
from lab.runners.modules import run_module
from lab.runners.remedies import first_printed_command
from lab.servers.files import delete_snapshot
from lab.servers.queries import NAME, keys_of


def run(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    named = {} if module == "wait_for_servers" else {"master_name": NAME}
    return run_module(module, sentinels=deployment.sentinel_addresses, **named, **options)


def remedy_of_all_modules(deployment: Deployment, node: Process, status: str) -> str:
    (row,) = (row for row in run(deployment, "topology_info")["masters"][NAME]["nodes"] if row["held"])
    assert (row["address"], row["state"], row["foreign"]) == (node.address, "held", False)
    (replica,) = (row for row in run(deployment, "wait_for_replicas")["replicas"] if row["state"] == "held")
    (missing,) = (row for row in run(deployment, "wait_for_servers")["missing"] if row["server"] == node.address)
    findings = run(deployment, "status_info")["masters"][NAME]["findings"]
    findings += run(deployment, "health_check", phase="after", patience=0)["checks"]
    assert [check["status"] for check in findings if check["name"] == "no_hold"] == [status] * 2
    about_it = [check for check in findings if check["remedy"] and node.address in check["detail"]]
    refusals = [
        run(deployment, "failover", target=node.address),
        run(deployment, "failover", target=node.address, strategy="plain", accept_loss=True),
        run(deployment, "cordon", hosts=[node.host]),
        run(deployment, "replica", address=node.address, accept_loss=True),
        run(deployment, "replica", address=node.address, state="absent"),
        run(deployment, "forget", servers=[node.address]),
    ]
    assert [(result["error"], result["changed"]) for result in refusals] == [("node_held", False)] * len(refusals)
    assert [said for said in (replica, missing, *about_it, *refusals) if row["hold_remedy"] not in said["remedy"]] == []
    return str(row["hold_remedy"])


@pytest.mark.timeout(300)
@pytest.mark.parametrize("server", ["redis-6.0", "redis-7.0", "redis-8.2", "valkey-9.1"])
@pytest.mark.ci
def test_node_held_against_resync_is_reported_by_modules_and_released_only_by_recover(server: str) -> None:
    with deployment_with_passive_sentinels(server) as deployment:
        deployment.ask_every_second()
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "common", [b, c])
        b.kill()
        delete_snapshot(b)
        start_as_master_or_replica(b, None)
        own = write_keys(deployment, b, "own")
        assert run(deployment, "recover", nodes=[b.address])["held"] == [b.address]

        module, options = first_printed_command(remedy_of_all_modules(deployment, b, "critical"))
        assert run(deployment, "failover", target=c.address)["error"] == "node_held"
        assert run_module(module, **options, target=a.address, keep_diverged=True)["kept"] == [b.address]
        # If Sentinel is faster than the move, its failover waits this long for the held node.
        allow_sentinel_role_changes(deployment, "failover-timeout", 15_000)

        def is_known() -> bool:
            rows = [row for sentinel in deployment.sentinels for row in sentinel.client().sentinel_slaves(NAME)]
            return all(
                row["slave-priority"] == 0 and not row["is_disconnected"] for row in rows if row["port"] == b.port
            )

        deployment.wait_for(is_known, 60, "the Sentinels to see the priority")
        moved = run(deployment, "failover")
        assert (moved["outcome"], moved["lossless"], deployment.master()) == ("switched", True, c), moved["msg"]
        deployment.wait_for(lambda: run(deployment, "wait_for_replicas")["settled"], 60, "the move to settle")
        deployment.wait_for(is_known, 60, "the Sentinels to reconnect")
        module, options = first_printed_command(remedy_of_all_modules(deployment, b, "warning"))
        assert keys_of(b) == own

        assert run_module(module, **options)["held"] == []
        assert keys_of(b) == keys
