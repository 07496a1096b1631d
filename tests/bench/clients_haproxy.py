# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long an application behind HAProxy cannot write: `python -m bench.clients_haproxy --moves 20`.

HAProxy checks once a second and closes no connection. The application connects anew only when its connection closes, not after `-READONLY`.
The exit status is 1 if a pause is longer than the limit, or a write is lost.
"""

from __future__ import annotations

import argparse
import math
import random
import statistics
import sys
import time
from collections.abc import Sequence

from lab import Deployment, LabError
from lab.clients.haproxy import AS_IN_CHARTS, Haproxy, PersistentClient
from lab.runners.modules import run_in_subprocess

LIMIT_S = 2.5
WATCHED_S = 15.0
"""A client that has not written for so long after the run counts as stranded."""


def measure(server: str | None = None, moves: int = 20, check: str = AS_IN_CHARTS) -> list[float]:
    """Move the master several times. Return the write pause of each move in seconds, or infinity if the application stayed at the old master.

    Raises:
        LabError: A move failed, or an acknowledged write is missing.
    """
    with Deployment(server) as deployment, Haproxy(deployment, check) as proxy:
        deployment.ask_every_second()
        return [_pause_s(deployment, proxy) for _move in range(moves)]


def _pause_s(deployment: Deployment, proxy: Haproxy) -> float:
    deployment.wait_ready()
    proxy.wait_ready()
    with PersistentClient(proxy.host, proxy.port) as client:
        deployment.wait_for(lambda: client.succeeded_s, 30, "the first write")
        # The pause depends on where in HAProxy's cycle of two seconds the move falls.
        time.sleep(random.uniform(0, 2))
        began_s = time.monotonic()
        result = run_in_subprocess("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        if result["outcome"] != "switched":
            raise LabError(f"the move failed: {result['msg']}")
        ended_s = time.monotonic()
        while not client.succeeded_since(ended_s):
            if time.monotonic() > ended_s + WATCHED_S:
                return math.inf
            time.sleep(0.05)
    if int(deployment.master().command("GET", client.key)) < len(client.succeeded_s):
        raise LabError("an acknowledged write is missing")
    return client.longest_pause_s(began_s)


def main(argv: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m bench.clients_haproxy", description=__doc__)
    parser.add_argument("--moves", type=int, default=20)
    parser.add_argument("--server", help="for example redis-7.0 or valkey-9.1")
    parser.add_argument("--check", default=AS_IN_CHARTS, help="the options of each server line (default: %(default)s)")
    asked = parser.parse_args(argv)
    if asked.moves < 1:
        parser.error("--moves must be at least 1")
    pauses_s = measure(asked.server, asked.moves, asked.check)
    in_time = sum(pause_s <= LIMIT_S for pause_s in pauses_s)
    print("pauses in s:", " ".join(f"{pause_s:.2f}" for pause_s in pauses_s))
    print(
        f"{asked.check}: the application wrote again within {LIMIT_S} s in {in_time} of {asked.moves} moves;"
        f" median {statistics.median(pauses_s):.2f} s, longest {max(pauses_s):.2f} s"
    )
    return int(in_time < asked.moves)


if __name__ == "__main__":
    sys.exit(main())
