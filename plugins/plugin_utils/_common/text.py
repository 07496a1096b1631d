# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Names and addresses as text for a person.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from ...module_utils._input.lists import names


def listed(value: Any) -> tuple[str, ...]:
    """The entries of a list, or of a text as a survey gives it. Empty entries are left out."""
    return names(value or ())


def address(node: Any) -> str:
    """A node of a result as ``host:port``; empty if there is none."""
    if not node or isinstance(node, str):
        return str(node or "")
    host = str(node["host"])
    return f"[{host}]:{node['port']}" if ":" in host else f"{host}:{node['port']}"


def address_parts(text: str) -> dict[str, Any]:
    host, _colon, port = text.rpartition(":")
    return {"host": host.strip("[]"), "port": int(port)}
