# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Boots real hosts to try a set-up of your own: `python -m lab.hosts up [N]`, as root and with PYTHONPATH=tests."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence

from lab.errors import LabError
from lab.hosts.image import IMAGES, USER
from lab.hosts.network import Network
from lab.signals import install_signal_handlers, wait_for_stop_signal

_MOST_HOSTS = 20


def describe(network: Network) -> str:
    """Say how to reach the hosts."""
    return "\n".join(
        [
            "Hosts with the servers as their packages leave them, and an upgrade. Those for containers have instead",
            "/srv/server.tar, which `docker import` or `podman import` turns into an image with redis-server and sh.",
            *(f"  {host.name}  {host.address}  root shell: {host.shell_command}" for host in network.hosts),
            f"This machine is {network.own_address}. The user is {USER}, with sudo, and the key is {network.key}:",
            f"  ssh -F {network.ssh_config} -i {network.key} {USER}@{network.hosts[0].address}",
            "Ctrl-C ends the hosts, and their files are gone.",
        ]
    )


def main(words: Sequence[str]) -> int:
    """Boot the hosts, and keep them until a signal comes."""
    parser = argparse.ArgumentParser(prog="python -m lab.hosts", description="Real hosts with systemd, SSH and sudo.")
    up = parser.add_subparsers(required=True).add_parser("up", help="boot hosts, and keep them until Ctrl-C")
    up.add_argument(
        "count", metavar="N", nargs="?", type=int, default=3, choices=range(1, _MOST_HOSTS + 1), help="3 by default"
    )
    up.add_argument("--kind", choices=IMAGES, default="debian", help="debian by default")
    asked = parser.parse_args(words)
    try:
        with Network(IMAGES[asked.kind]) as network:
            install_signal_handlers()
            network.boot(*(f"redis-{number}" for number in range(1, asked.count + 1)))
            print(describe(network), flush=True)
            wait_for_stop_signal()
    except LabError as error:
        print(f"lab.hosts: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
