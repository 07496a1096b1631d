# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Host names that only chosen processes can resolve, such as the servers in a container network."""

from __future__ import annotations

import os
from dataclasses import replace
from pathlib import Path

from lab.servers.binaries import Server


def in_namespace_with(hosts: Path) -> tuple[str, ...]:
    """The words before a command that run it in a mount namespace, where `hosts` takes the place of /etc/hosts."""
    script = 'mount --bind "$0" /etc/hosts && exec "$@"'
    in_own_namespace = ("unshare", *(() if os.geteuid() == 0 else ("--map-root-user",)), "--mount")
    return (*in_own_namespace, "sh", "-c", script, str(hosts))


def with_hosts_file(server: Server, hosts: Path) -> Server:
    """The same server, but with `hosts` in the place of /etc/hosts."""
    return replace(server, argv=(*in_namespace_with(hosts), *server.argv))
