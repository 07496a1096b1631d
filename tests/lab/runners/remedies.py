# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Follows the commands in a remedy, as an operator would."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from lab.servers.process import Process

_COMMAND = re.compile(r"CONFIG SET \S+ [^\s,]+|CONFIG REWRITE|SENTINEL SET \S+ \S+ \d+")
_SLOW_SAVE = re.compile(
    r"(warning|\[WARNING\]): a Sentinel needed at least \d+ ms to save its file, [^.]*\. Put the configuration files on a faster disk"
)


def follow(remedy: str, *servers: Process) -> None:
    """Send each server the `CONFIG SET`, `CONFIG REWRITE` and `SENTINEL SET` commands of a text."""
    commands = _COMMAND.findall(remedy)
    assert commands, f"no command in {remedy!r}"
    for server in servers:
        for command in commands:
            server.command(*command.split())


def unexpected(checks: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """The checks of `health_check` that are not ok. The lab's nodes save nothing on purpose, so that warning does not count."""
    return [it for it in checks if it["status"] != "ok" and it["name"] != "persistence"]


def without_slow_saves(text: str) -> str:
    """The text as one line, without the warning that a Sentinel was slow to save. A busy machine can cause that in any move."""
    return _SLOW_SAVE.sub("", " ".join(text.split())).strip()
