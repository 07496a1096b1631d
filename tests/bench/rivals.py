# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.rivals`: an operator fails over in the middle of many moves, while the servers stutter (with PYTHONPATH=tests).

Two leaders do harm to each other only if their orders cross. On a quiet machine that hardly ever happens. So the servers are stopped again and
again, for a moment each. The program prints how the moves ended, and exits with 1 if one of them went wrong.
"""

from __future__ import annotations

import argparse
import random
import sys
import threading
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from typing import Any

from lab import Deployment, Process
from lab.disturbed_run import fail_over_by_hand, run_with
from lab.recorder import Recorder

MOMENTS = ("demoted", "triggered", "promoted", "announced")
LONGEST_STOPS_S = (0.05, 0.15, 0.4)
LONGEST_BETWEEN_STOPS_S = 0.25
TIMEOUT_S = 45
"""The `timeout` of a run. Nothing here takes that long, so a run that uses it up has waited in vain."""
WRONG = "WRONG"


def stutter(server: Process, longest_s: float, over: threading.Event) -> None:
    """Stop a server again and again, for up to `longest_s` seconds each time, until `over` is set."""
    while not over.wait(random.uniform(0, LONGEST_BETWEEN_STOPS_S)):
        server.pause()
        time.sleep(random.uniform(0, longest_s))
        server.resume()


def disturbed_move(deployment: Deployment) -> tuple[dict[str, Any], bool]:
    """Move the master. The operator comes at a random moment, and the servers stutter from then on.

    Returns:
        The result, and whether the run came to that moment. It skips some steps if Sentinel promotes.
    """
    servers = [*deployment.sentinels, *random.choice(([], deployment.nodes()))]
    longest_s, over = random.choice(LONGEST_STOPS_S), threading.Event()
    with ThreadPoolExecutor(len(servers)) as pool:
        stutters = []

        def disturb(_run: object) -> None:
            fail_over_by_hand(deployment.sentinels[-1].address, "mymaster")
            stutters.extend([pool.submit(stutter, server, longest_s, over) for server in servers])

        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "timeout": TIMEOUT_S}
        try:
            return run_with({random.choice(MOMENTS): disturb}, options), bool(stutters)
        finally:
            over.set()
            for ended in stutters:
                ended.result()


def what_is_wrong(deployment: Deployment, recorder: Recorder, result: Mapping[str, Any]) -> str:
    """What the servers show against a result, right after the run. Empty if nothing does."""
    if result["timeline"][-1]["at_ms"] >= 1000 * TIMEOUT_S:
        return "it waited for its whole timeout"
    if result["outcome"] not in ("switched", "incomplete"):
        return "it did not finish the move"
    masters = [node for node in deployment.nodes() if node.command("ROLE")[0] == "master"]
    if [node.port for node in masters] != [result["new_master"]["port"]]:
        return f"the masters are {[node.address for node in masters]}"
    return "writes are lost" if result["lossless"] and recorder.finish(masters[0].address).writes_lost else ""


def trial(_number: int) -> str:
    """Disturb one move on a deployment of its own, and return how it ended. If it went wrong, the text begins with `WRONG`."""
    with Deployment(down_after_ms=2000, failover_timeout_ms=10_000) as deployment:
        deployment.ask_every_second()
        nodes = [node.address for node in deployment.nodes()]
        with Recorder(
            deployment.sentinel_addresses, "mymaster", nodes=nodes, pause_ms=40, backoff_ms=100, max_s=4 * TIMEOUT_S
        ) as recorder:
            recorder.wait_until_all_write()
            result, disturbed = disturbed_move(deployment)
            wrong = what_is_wrong(deployment, recorder, result)
    ended = f"{result['outcome']}, error {result['error']}, lossless {result['lossless']}"
    ended += "" if disturbed else ", not disturbed"
    return f"{WRONG}: {wrong}: {ended}: {result.get('msg')} {result['notes']}" if wrong else ended


def main(words: Sequence[str]) -> int:
    """Run the trials, and print how many ended in each way. Return 0 if none went wrong."""
    parser = argparse.ArgumentParser(prog="bench.rivals", description="An operator fails over in the middle of moves.")
    parser.add_argument("--moves", type=int, default=400, help="(%(default)s)")
    parser.add_argument("--at-once", type=int, default=12, choices=range(1, 65), metavar="1..64", help="(%(default)s)")
    options = parser.parse_args(words)
    if options.moves < 1:
        parser.error("--moves must be 1 or more")
    with ProcessPoolExecutor(options.at_once) as pool:
        ends = Counter(pool.map(trial, range(options.moves)))
    for end, count in ends.most_common():
        print(f"{count:5} {end}")
    return int(any(end.startswith(WRONG) for end in ends))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
