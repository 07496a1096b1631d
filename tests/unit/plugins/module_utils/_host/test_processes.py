# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which of a process and its child is the server."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Machine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.processes import Processes

NODE = ("redis-server", "redis-server *:6379\0\0")


@pytest.mark.parametrize(
    ("parent", "child", "pids"),
    [
        (NODE, ("redis-server", "redis-rdb-bgsave *:6379"), "1"),
        (("redis-server", "cache\0\0.\0"), ("redis-server", "cache\0"), "1"),
        (("redis-server", "redis-server\0--logfile\0/log/redis-server.log"), ("sh", "sh"), "1"),
        (("redis-sentinel-", "/bin/sh\0/opt/redis-sentinel-wrapper\0"), ("redis-sentinel", "redis-sentinel"), "2"),
        (("redis-server", "/bin/sh\0-e\0/usr/local/bin/redis-server\0"), NODE, "2"),
        (NODE, ("redis-sentinel", "redis-sentinel *:26379 [sentinel]"), "12"),
    ],
    ids=["saving child", "own title", "no title", "script with a long name", "script with the server's name", "both"],
)
def test_server_is_told_from_its_child_and_from_a_script_that_starts_it(parent, child, pids):
    files = {}
    for pid, (name, command_line) in enumerate((parent, child), 1):
        files[f"/proc/{pid}/status"] = f"Name:\t{name}\nPPid:\t{pid - 1}\n"
        files[f"/proc/{pid}/cmdline"] = command_line
    machine = Machine(None)
    machine.find, machine.read = lambda _pattern: ["/proc/1", "/proc/2"], lambda path: files.get(path, "")

    assert list(Processes(machine).servers) == list(pids)
