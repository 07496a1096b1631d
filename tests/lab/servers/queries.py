# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks a node or a Sentinel for its state, without the code under test."""

from __future__ import annotations

from typing import Any

from lab.servers.process import Process

NAME = "mymaster"


def info(node: Process) -> dict[str, Any]:
    answer: dict[str, Any] = node.command("INFO")
    return answer


def sentinel_master_entry(sentinel: Process) -> dict[str, str]:
    row = sentinel.command("SENTINEL", "MASTER", NAME)
    return dict(zip(row[::2], row[1::2], strict=True))


def reported_master(sentinel: Process) -> str:
    return ":".join(sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME))


def keys_of(node: Process) -> set[str]:
    return set(node.command("KEYS", "*"))


def config_get(node: Process, name: str) -> str:
    return str(node.command("CONFIG", "GET", name)[1])
