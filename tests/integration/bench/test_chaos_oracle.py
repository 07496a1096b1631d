# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On real servers the campaign finds what a reckless module does, although that module says that all is well."""

from __future__ import annotations

from pathlib import Path

from bench.chaos.oracle import FALSE_LOSSLESS, LEFT_OVER, LOST, TWO_MASTERS, UNTRUE
from bench.chaos.plans import Fault, Plan
from bench.chaos.trial import try_plan
from lab import find_server
from lab.runners.modules import MODULES

RECKLESS = '''
"""Promotes the target beside the master until both have taken writes, and then makes it a replica again."""
import json, sys, time, redis

if __name__ == "__main__":
    options = json.load(open(sys.argv[1]))["ANSIBLE_MODULE_ARGS"]
    proxies, target = options["address_map"], options["target"]
    master = next(iter(proxies))
    old, new = (redis.from_url(f"redis://{proxies[node]}?protocol=2") for node in (master, target))
    old.execute_command("CLIENT", "PAUSE", "1")
    new.execute_command("REPLICAOF", "NO", "ONE")
    for node in (new, old, new, old):
        wanted = node.scard("writes") + 10
        while node.scard("writes") < wanted:
            time.sleep(0.02)
    new.execute_command("REPLICAOF", *master.split(":"))
    while new.info("replication")["master_link_status"] != "up":
        time.sleep(0.02)
    host, port = target.split(":")
    print(json.dumps({"outcome": "switched", "lossless": True, "new_master": {"host": host, "port": int(port)}}))
'''


def test_chaos_run_detects_data_loss_and_split_brain_of_faulty_module_and_keeps_logs(tmp_path: Path) -> None:
    folder = tmp_path.joinpath("collections", *MODULES.split("."))
    folder.mkdir(parents=True)
    (folder / "failover.py").write_text(RECKLESS)
    fault = Fault("delay", "REPLICAOF NO ONE", seconds=0.01)
    plan = Plan("reckless", find_server().name, (fault,), down_after_ms=60_000, tilt=False)

    verdict = try_plan(plan, tmp_path / "collections", tmp_path)

    assert {finding.kind for finding in verdict.findings} == {LOST, TWO_MASTERS, UNTRUE, FALSE_LOSSLESS, LEFT_OVER}
    (fired,) = verdict.fired
    assert fired.endswith("to <target> (REPLICAOF NO ONE)")
    assert "<target> takes writes" in (tmp_path / "reckless" / "messages.txt").read_text()
    assert (tmp_path / "reckless" / "sentinel-0.log").exists()
