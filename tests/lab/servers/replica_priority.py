# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The `replica-priority` of nodes, as they have it and as the Sentinels show it."""

from __future__ import annotations

from lab.servers.deployment import Deployment
from lab.servers.process import Process


def priority(node: Process) -> int:
    """The setting of a node. A master has it, too."""
    with node.client() as client:
        return int(client.config_get("replica-priority")["replica-priority"])


def priorities_seen_by_sentinels(deployment: Deployment, node: Process) -> set[int]:
    """What the running Sentinels show for a replica."""
    shown = set()
    for sentinel in (it for it in deployment.sentinels if it.alive):
        with sentinel.client() as client:
            rows = [row for name in deployment.master_names for row in client.sentinel_slaves(name)]
        shown |= {int(row["slave-priority"]) for row in rows if (row["ip"], row["port"]) == (node.host, node.port)}
    return shown


def reset_priorities(deployment: Deployment) -> None:
    """Give every node the default, also in its file, and wait until the deployment is ready and the Sentinels show it."""
    for name in deployment.master_names:
        for node in deployment.nodes(name):
            node.command("CONFIG", "SET", "replica-priority", 100)
            node.command("CONFIG", "REWRITE")
    deployment.wait_ready()
    replicas = [node for name in deployment.master_names for node in deployment.replicas(name)]
    deployment.wait_for(
        lambda: all(priorities_seen_by_sentinels(deployment, node) == {100} for node in replicas),
        30,
        "the default priorities",
    )
