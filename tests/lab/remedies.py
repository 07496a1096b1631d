# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Follows the commands in a remedy, as an operator would."""

from __future__ import annotations

import re

from lab.process import Process

_COMMAND = re.compile(r"CONFIG SET \S+ [^\s,]+|CONFIG REWRITE|SENTINEL SET \S+ \S+ \d+")


def follow(remedy: str, *servers: Process) -> None:
    """Send each server the `CONFIG SET`, `CONFIG REWRITE` and `SENTINEL SET` commands of a text."""
    commands = _COMMAND.findall(remedy)
    assert commands, f"no command in {remedy!r}"
    for server in servers:
        for command in commands:
            server.command(*command.split())
