# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.restarts`: seeded restarts of a node that cannot keep its role, under write load (with PYTHONPATH=tests).

Each seed restarts one replica as a master, between the calls of `wait_for_servers` that a rolling maintenance makes.
The node loads data of every type, and a reader keeps trying its address.
One writer asks Sentinel, and one is behind HAProxy. In some seeds a third writes to the node's own address.
With `--control` nothing watches, and the node is demoted a second after its start, as if a task had just ended.
"""

from __future__ import annotations

import argparse
import itertools
import json
import random
import sys
import time
from collections import Counter
from contextlib import ExitStack, suppress
from dataclasses import asdict, dataclass, replace

import redis

from bench.campaign import add_options, in_parallel
from lab import Deployment
from lab.background import BackgroundThread
from lab.checkout import CHECKOUT
from lab.clients.haproxy import AS_ADVISED, Haproxy
from lab.clients.writers import Writer
from lab.runners.modules import run_module
from lab.servers.process import Process
from lab.servers.sample_data import READS, fill
from lab.sites.watched_restart import Watch, forget_role, watcher_pids

SERVERS = ("redis-6.0", "redis-6.2.6", "redis-7.0", "redis-8.2", "valkey-9.1")
DATA = ("empty", "snapshot", "append-only file")
NO_THIRD, FIXED, WAIVED = "Sentinel, HAProxy", "also a fixed address", "also a fixed address, waived"
ROUNDS = 3000


@dataclass(frozen=True)
class Restart:
    """One trial. `lost` counts the acknowledged writes that are neither on the master nor on a held node."""

    seed: int
    server: str
    data: str
    clients: str
    is_control: bool
    outcome: str = ""
    acknowledged: int = 0
    lost: int = 0
    kept: int = 0
    leftovers: int = 0

    @property
    def is_wrong(self) -> bool:
        """Whether a write is lost, something is left behind, or the run has stopped or gone on for no reason."""
        expected = {NO_THIRD: ["demoted"], FIXED: ["refused"], WAIVED: ["held" if self.kept else "demoted"]}
        # Redis 6.0 does not count refused writes, so the run may not see a client that connects for each.
        expected[FIXED] += expected[WAIVED] * (self.server == "redis-6.0")
        return bool(self.lost or self.leftovers) or self.outcome not in expected[self.clients]


class Reader(BackgroundThread):
    """Reads from a node's own address, whatever its role."""

    def __init__(self, node: Process) -> None:
        super().__init__()
        self._node = node

    def work(self) -> None:
        with self._node.client() as client:
            for command in itertools.cycle(READS):
                with suppress(redis.RedisError):
                    client.execute_command(*command)
                if self.over.wait(0.005):
                    return


def plan(seed: int, servers: list[str], is_control: bool) -> Restart:
    """Every 60 seeds have each combination, with five servers."""
    clients = (NO_THIRD, WAIVED, NO_THIRD, FIXED)[seed % 4]
    return Restart(seed, servers[seed % len(servers)], DATA[seed % len(DATA)], clients, is_control)


def _restart(trial: Restart, node: Process) -> None:
    node.stop()
    forget_role(node, keeps_data=trial.data != "empty")
    time.sleep(random.Random(trial.seed).uniform(0, 1.5))
    node.start()
    time.sleep(1)


def _maintain(trial: Restart, deployment: Deployment, node: Process) -> Restart:
    if trial.is_control:
        _restart(trial, node)
        expected = {"mymaster": {"nodes": [node.address]}}
        run_module("wait_for_servers", sentinels=deployment.sentinel_addresses, expected=expected, demote=True)
        return replace(trial, outcome="demoted")
    with Watch(deployment, node, is_gated=trial.clients != WAIVED, rewrite_config=False) as watch:
        if watch.started.get("endangered"):
            return replace(trial, outcome="refused")
        _restart(trial, node)
        result = watch.verify()
        if result["settled"]:
            deployment.wait_for(lambda: not watcher_pids(watch.file), 10, "the watcher to end")
    with node.client() as client:
        is_fenced = client.config_get("min-replicas-to-write") != {"min-replicas-to-write": "0"}
    return replace(trial, outcome=result["returns"][node.address], leftovers=is_fenced)


def play(trial: Restart) -> Restart:
    """Make one restart on a new deployment."""
    config = {"empty": [], "snapshot": ["save 3600 1"], "append-only file": ["appendonly yes"]}[trial.data]
    with Deployment(trial.server, node_config=config, down_after_ms=20_000) as deployment:
        master, node = deployment.master(), deployment.replicas()[0]
        if trial.data != "empty":
            fill(master, ROUNDS)
        # As after a switchover, the node has been told its role since its start.
        node.command("REPLICAOF", master.host, master.port)
        with ExitStack() as stack:
            proxy = stack.enter_context(Haproxy(deployment, AS_ADVISED))
            writers = [Writer.asking(deployment.sentinel_addresses), Writer.at(proxy.address)]
            writers += [] if trial.clients == NO_THIRD else [Writer.at(node.address, every_s=0.002)]
            for client in (*writers, Reader(node)):
                stack.enter_context(client)
            trial = _maintain(trial, deployment, node)
        holders = [master.address, *([node.address] if trial.outcome == "held" else [])]
        lost = sum(it.missing_on(*holders) for it in writers)
        kept = sum(it.missing_on(master.address) for it in writers) - lost
        return replace(trial, acknowledged=sum(len(it.acknowledged) for it in writers), lost=lost, kept=kept)


def main() -> int:
    """Print a row for each kind of clients, and each restart that went wrong. Fail if there is one."""
    parser = argparse.ArgumentParser(description=__doc__)
    add_options(parser, seeds="1-60", servers=SERVERS, jobs=3, out=CHECKOUT / ".cache/restarts")
    parser.add_argument("--control", action="store_true", help="restart without a watcher")
    options = parser.parse_args()
    trials = [plan(seed, options.servers, options.control) for seed in options.seeds]
    done = sorted(in_parallel(play, trials, options.jobs), key=lambda it: it.seed)
    options.out.mkdir(parents=True, exist_ok=True)
    (options.out / "verdicts.json").write_text(json.dumps(list(map(asdict, done)), indent=1))
    print("| clients | restarts | outcomes | restarts that lost a write | lost writes | writes kept by a hold |")
    print("|---|---:|---|---:|---:|---:|")
    for clients in (NO_THIRD, FIXED, WAIVED):
        them = [it for it in done if it.clients == clients]
        outcomes = ", ".join(f"{count} {name}" for name, count in Counter(it.outcome for it in them).most_common())
        losses = (sum(it.lost > 0 for it in them), sum(it.lost for it in them), sum(it.kept for it in them))
        print(f"| {clients} | {len(them)} | {outcomes} | {' | '.join(map(str, losses))} |")
    wrong = [it for it in done if it.is_wrong and not it.is_control]
    print(*wrong, sep="\n")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
