# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Host names that the servers can resolve and the controller cannot, as in a container network."""

from __future__ import annotations

import os
from dataclasses import replace
from pathlib import Path

from lab.servers.binaries import Server


def with_hosts_file(server: Server, hosts: Path) -> Server:
    """The same server, but in a mount namespace of its own, where `hosts` takes the place of /etc/hosts."""
    script = 'mount --bind "$0" /etc/hosts && exec "$@"'
    in_own_namespace = ("unshare", *(() if os.geteuid() == 0 else ("--map-root-user",)), "--mount")
    return replace(server, argv=(*in_own_namespace, "sh", "-c", script, str(hosts), *server.argv))
