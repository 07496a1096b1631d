# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.status`: how `status` grows with the masters, and `topology_info` and `failover` with the replicas (with PYTHONPATH=tests).

Every node is a server process of its own. The whole command is measured, including the start of Ansible or Python.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import statistics
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from bench.scale import LIGHT, Taken
from lab import Deployment
from lab.checkout import COLLECTIONS
from lab.errors import LabError
from lab.runners.modules import MODULES
from lab.runners.playbooks import Workspace

USAGE = Path(__file__).with_name("usage.py")
OF_REPLICAS: dict[str, tuple[str, dict[str, Any]]] = {
    "topology_info": ("topology_info", {}),
    "failover --check": ("failover", {"_ansible_check_mode": True}),
    "failover": ("failover", {}),
}


def measure(command: Sequence[str], environment: Mapping[str, str]) -> Taken:
    """Run a command to its end. The processor time includes that of the processes which it starts."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    ran = subprocess.run(
        [sys.executable, "-IS", str(USAGE), *command],
        env={**os.environ, **environment},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=True,
    )
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    output, _newline, usage = ran.stdout.removesuffix("\n").rpartition("\n")
    seconds, peak_mb = map(float, usage.split())
    return Taken(seconds, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, peak_mb, output)


@contextmanager
def running(server: str, masters: int, replicas: int) -> Iterator[Deployment]:
    """A deployment with three Sentinels."""
    deployment = Deployment(
        server,
        masters=[f"cache-{number:03}" for number in range(masters)],
        replicas=replicas,
        down_after_ms=30000,
        parallel_syncs=replicas,
        node_config=LIGHT,
    )
    deployment.start(timeout_s=300.0)
    try:
        # While hundreds of servers start, a Sentinel may stand still for long enough to go into TILT.
        deployment.wait_for(
            lambda: not any(it.command("INFO", "sentinel")["sentinel_tilt"] for it in deployment.sentinels),
            60,
            "the end of TILT",
        )
        yield deployment
    finally:
        deployment.stop()


def status(deployment: Deployment, workspace: Workspace) -> Taken:
    """Measure the playbook for all masters."""
    playbook = [str(Path(sys.executable).parent / "ansible-playbook"), "redis_ha.sentinel.status"]
    taken = measure([*playbook, "-e", f"sentinels={deployment.sentinel_addresses[0]}"], workspace.environment())
    if " failed=0 " not in taken.output or not all(name in taken.output for name in deployment.master_names):
        raise LabError(f"status has failed: {taken.output[-2000:]}")
    return taken


def module(deployment: Deployment, workspace: Workspace, label: str) -> Taken:
    """Measure a module for the only master."""
    name, options = OF_REPLICAS[label]
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": deployment.master_names[0], **options}
    file = workspace.folder / "arguments.json"
    file.write_text(json.dumps({"ANSIBLE_MODULE_ARGS": asked}))
    taken = measure([sys.executable, "-m", f"{MODULES}.{name}", str(file)], {"PYTHONPATH": str(COLLECTIONS)})
    if (result := json.loads(taken.output)).get("failed"):
        raise LabError(f"{label} has failed: {result['msg']}")
    return taken


def median(runs: Sequence[Taken]) -> Taken:
    """The median of each figure, with the longest output."""
    figures = (statistics.median(getattr(it, name) for it in runs) for name in ("seconds", "cpu_s", "peak_mb"))
    seconds, cpu_s, peak_mb = figures
    return Taken(seconds, cpu_s, peak_mb, max((it.output for it in runs), key=len))


def line(label: str, taken: Taken, first: Taken) -> str:
    """The figures, each with its ratio to that of the first size."""
    return (
        f"{label}: {taken.seconds:.2f} s ({taken.seconds / first.seconds:.2f} x), "
        f"{taken.cpu_s:.2f} s of a processor ({taken.cpu_s / first.cpu_s:.2f} x), "
        f"{taken.peak_mb:.0f} MB ({taken.peak_mb / first.peak_mb:.2f} x)"
    )


def main(words: Sequence[str]) -> int:
    """Start the servers of each size, measure, and print a line for each command."""
    parser = argparse.ArgumentParser(prog="bench.status", description="How the commands grow with the deployment.")
    parser.add_argument("--server", default="redis-7.0", help="as in `python -m lab servers` (%(default)s)")
    parser.add_argument("--masters", type=int, nargs="*", default=[1, 20, 200], help="with one replica (%(default)s)")
    parser.add_argument("--replicas", type=int, nargs="*", default=[20, 200], help="of one master (%(default)s)")
    parser.add_argument("--runs", type=int, default=3, help="the median counts; a real move is made once (%(default)s)")
    options = parser.parse_args(words)
    first: dict[str, Taken] = {}
    with Workspace(pipelining=False) as workspace:
        for count in options.masters:
            with running(options.server, count, 1) as deployment:
                taken = median([status(deployment, workspace) for _run in range(options.runs)])
            said = line(f"status, {count} masters", taken, first.setdefault("status", taken))
            print(f"{said}, {count} + {len(taken.output.split(chr(10))) - count} lines", flush=True)
        for count in options.replicas:
            with running(options.server, 1, count) as deployment:
                for label in OF_REPLICAS:
                    runs = 1 if label == "failover" else options.runs
                    taken = median([module(deployment, workspace, label) for _run in range(runs)])
                    print(line(f"{label}, {count} replicas", taken, first.setdefault(label, taken)), flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
