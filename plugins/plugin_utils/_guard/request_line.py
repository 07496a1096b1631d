# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Formats the line "Options for ...", which shows a role's effective options before any server is contacted.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._common.text import listed

NOT_OF_THE_REQUEST = ("_tasks", "set_stats", "history_file")
"""The endings of options that do not change what is done to the servers."""


def understood(request: Mapping[str, Any], defaults: Mapping[str, Any]) -> str:
    """Return the line "Options for ...", which shows the operator the options of a switchover or a drain.

    It has the options in ``request`` that select hosts, and the others that differ from ``defaults``.
    """
    is_drain = "hosts" in request
    always = ("hosts",) if is_drain else ("target", "avoid", "expected_master")
    unusual = [
        name
        for name, value in request.items()
        if name not in ("master_name", *always)
        and not name.endswith(NOT_OF_THE_REQUEST)
        and _text(value) != _text(defaults.get(name))
    ]
    said = "; ".join(f"{name} {_text(request.get(name)) or 'not set'}" for name in (*always, *unusual))
    return f"Options for {'the drain' if is_drain else request.get('master_name', '')}: {said}"


def _text(value: Any) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, (int, float)):
        return f"{value:g}" if value < 1e6 else str(int(value))
    if isinstance(value, Mapping):
        return ", ".join(f"{key}={value[key]}" for key in value)
    return ", ".join(listed(value)) if isinstance(value, (list, tuple)) else str(value or "")
