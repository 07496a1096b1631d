# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a server runs without a configuration file."""

import subprocess
from pathlib import Path

import redis

from lab.hosts.commands import wait_until
from lab.servers.binaries import Server, server_environment


def settings_without_file(server: Server, folder: Path) -> dict[str, str]:
    """Return the server's reply to `CONFIG GET *`. It is asked on a Unix socket, so that it takes no fixed port."""
    socket = folder / "socket"
    words = [*server.argv, "--port", "0", "--unixsocket", str(socket)]
    with subprocess.Popen(words, cwd=folder, env=server_environment(), stdout=subprocess.PIPE) as process:
        try:
            wait_until(socket.exists, "the server's socket")
            with redis.Redis(unix_socket_path=str(socket), decode_responses=True, protocol=2) as client:
                settings = client.config_get("*")
        finally:
            process.kill()
    # A server lowers maxclients to what this machine allows.
    return {**settings, "port": "6379", "unixsocket": "", "maxclients": "10000"}
