# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.comparison`: time and memory of the comparison of data in `recover`, and its longest command (with the PYTHONPATH of the Makefile)."""

from __future__ import annotations

import argparse
import multiprocessing
import resource
import time
from contextlib import closing

from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.compare import BUDGET_S, compare

from bench.tables import markdown, seconds
from lab import Deployment

ONE_HASH = "for field = 1, 1000000 do redis.call('HSET', 'large', field, field) end"
DATA: dict[str, tuple[str | int, ...]] = {
    **{f"{count:,} keys": ("DEBUG", "POPULATE", count) for count in (100_000, 500_000, 5_000_000)},
    "one hash of 1,000,000 fields": ("EVAL", ONE_HASH, 0),
}


def measure(addresses: list[Address]) -> list[str]:
    """Compare two nodes. It needs a process of its own, because the peak of memory never falls."""
    began_s = time.monotonic()
    with closing(ConnectionPool(ConnectionOptions(()))) as pool:
        found = compare(pool, Clock(), addresses)
    took_s, peak_mib = time.monotonic() - began_s, resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    proved = "yes" if found.proves_equal(*addresses) else "no"
    return [seconds(took_s), f"{took_s / BUDGET_S:.2f}", f"{found.covered_percent} %", proved, f"{peak_mib:.1f} MiB"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="redis-7.0")
    server, rows = parser.parse_args().server, []
    logging = ["slowlog-log-slower-than 1000", "slowlog-max-len 100000"]
    for name, fill in DATA.items():
        with Deployment(server, masters=("a", "b"), replicas=0, sentinels=0, node_config=logging) as deployment:
            for node in deployment.processes:
                node.command(*fill, timeout_s=600)
                node.command("SLOWLOG", "RESET")
            with multiprocessing.get_context("fork").Pool(1) as worker:
                cells = worker.apply(measure, ([Address(node.host, node.port) for node in deployment.processes],))
            longest_us = max(
                (entry[2] for entry in deployment.processes[0].command("SLOWLOG", "GET", 100_000)), default=0
            )
            rows.append([name, *cells, f"{longest_us / 1000:.0f} ms"])
    head = ("data", "time", "of the budget", "covered", "proved", "peak memory", "longest command")
    print(*markdown(head, rows, left=1), sep="\n")


if __name__ == "__main__":
    main()
