# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the commands in a remedy, and follows them as an operator would."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from lab.servers.process import Process

_COMMAND = re.compile(r"CONFIG SET \S+ [^\s,]+|CONFIG REWRITE|SENTINEL SET \S+ \S+ \d+")
_SLOW_SAVE = re.compile(
    r"(warning|\[WARNING\]): a Sentinel took an extra \d+ ms for [^.]*\. If the disk is slow, put the configuration files on a faster disk"
)


def follow_remedy(remedy: str, *servers: Process) -> None:
    """Send each server the `CONFIG SET`, `CONFIG REWRITE` and `SENTINEL SET` commands of a text."""
    commands = _COMMAND.findall(remedy)
    assert commands, f"no command in {remedy!r}"
    for server in servers:
        for command in commands:
            server.command(*command.split())


def repoint_sentinel(remedy: str, sentinel: Process) -> None:
    """Stop a Sentinel, edit the master's address in its file as a text says, and start it."""
    ((address, name),) = re.findall(r"put (\S+ \d+) into the `sentinel monitor` line of (\S+)", remedy)
    sentinel.stop()
    text = re.sub(rf"(?m)^sentinel known-replica {name} .*\n", "", sentinel.config_path.read_text())
    sentinel.config_path.write_text(re.sub(rf"(?m)^(sentinel monitor {name}) \S+ \d+", rf"\1 {address}", text))
    sentinel.start()


def unexpected_checks(checks: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """The checks of `health_check` that are not ok. The lab's nodes save nothing on purpose, so that warning does not count."""
    return [it for it in checks if it["status"] != "ok" and it["name"] != "persistence"]


def strip_slow_save_warnings(text: str) -> str:
    """The text as one line, without the warning that a Sentinel was slow to save. A busy machine can cause that in any move."""
    return _SLOW_SAVE.sub("", " ".join(text.split())).strip()


def printed_commands(remedy: str) -> list[tuple[str, dict[str, str]]]:
    """The module and the options of each command in a remedy."""
    found = re.findall(r"ansible localhost -m redis_ha\.sentinel\.(\w+) -a ('[^']*')", remedy)
    return [(module, dict(word.split("=", 1) for word in shlex.split(text)[0].split())) for module, text in found]


def offers_accept_loss_without_warning(message: str) -> bool:
    """Whether a command in a message has `accept_loss`, and the sentence before it does not say what that gives up."""
    parts = re.split(r"ansible localhost -m \S+ -a ('[^']*')", message)
    pairs = zip(parts[::2], parts[1::2], strict=False)
    return any("accept_loss" in options and not warns_of_data_loss(text) for text, options in pairs)


def warns_of_data_loss(text: str) -> bool:
    """Whether the sentence before the first command of a text says that writes are given up or overwritten."""
    label = text.partition("ansible localhost")[0].rpartition(". ")[2]
    return bool(re.search(r"giv(e|ing) up|overwrite", label))


def first_printed_command(remedy: str) -> tuple[str, dict[str, str]]:
    """The first command in a remedy."""
    found = printed_commands(remedy)
    assert found, remedy
    return found[0]


def message_words_without_commands(result: Mapping[str, Any]) -> list[str]:
    """The words of a result's `msg` that are no part of a printed command."""
    return re.sub(r"ansible localhost -m \S+ -a '[^']*'|redis-cli .*?(BGSAVE|-write \d+)", "", result["msg"]).split()
