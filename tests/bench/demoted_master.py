# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A master that has become a replica while the Sentinels still report it, and what becomes of the writes after that."""

from __future__ import annotations

import itertools
import time

from bench.chaos.wire import answer
from bench.chaos.writers import KEY, held_by
from lab import Deployment, Process
from lab.background import BackgroundThread

WRITE_EVERY_S = 0.25


class LightWriter(BackgroundThread):
    """Asks the Sentinels in turn before each write. It costs so little that dozens of deployments can each have one."""

    def __init__(self, deployment: Deployment) -> None:
        super().__init__()
        self._sentinels = itertools.cycle(deployment.sentinel_addresses)
        self._numbers = itertools.count()
        self.acknowledged: list[int] = []

    def write(self) -> None:
        named, number = answer(next(self._sentinels), "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"), next(self._numbers)
        if named and answer(":".join(named), f"SADD {KEY} {number}"):
            self.acknowledged.append(number)

    def work(self) -> None:
        while not self.over.wait(WRITE_EVERY_S):
            self.write()

    def missing_on(self, *nodes: Process) -> int:
        """Return how many acknowledged writes none of these nodes has."""
        return len(set(self.acknowledged).difference(*(held_by(node.address) or () for node in nodes)))


def demote(deployment: Deployment, followed: Process, writer: LightWriter) -> None:
    """Make the master follow a node, once its replicas have a write. A run that is killed after its demotion leaves that."""
    master = deployment.master()
    # A younger master would look as if it had started as a replica.
    time.sleep(max(0, 4 - master.command("INFO", "server")["uptime_in_seconds"]))
    writer.write()
    with master.client(10) as client:
        # WAIT counts only what its own connection has written.
        client.set("before the demotion", 1)
        client.wait(2, 5000)
        client.replicaof(followed.host, followed.port)


def master_rows(deployment: Deployment) -> list[dict[str, str]]:
    """Return each Sentinel's `SENTINEL MASTER`."""
    rows = (answer(it, "SENTINEL MASTER mymaster") for it in deployment.sentinel_addresses)
    return [dict(zip(row[::2], row[1::2], strict=True)) for row in rows]


def lasting_master(deployment: Deployment) -> Process | None:
    """Return the only master, once every Sentinel has seen it in that role. From then on, none has cause to replace it."""
    rows = master_rows(deployment)
    named = {f"{row['ip']}:{row['port']}" for row in rows}
    # A Sentinel assumes the role of a master that it has just taken up. It has the run id only from the node itself.
    if not all((row["flags"], row["role-reported"]) == ("master", "master") and row["runid"] for row in rows):
        return None
    masters = [node for node in deployment.nodes() if (answer(node.address, "ROLE") or [""])[0] == "master"]
    return masters[0] if len(masters) == 1 and named == {masters[0].address} else None
