# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Formats names, addresses and server replies for safe display.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
import unicodedata
from typing import Any

from ...module_utils._input.lists import names

MAX_TEXT_LENGTH = 600
_MAX_LENGTH_WITH_COMMAND = 20_000
_COMMAND = re.compile(r"(?:ansible-playbook|-m) redis_ha\.sentinel\.|redis-cli -h ")


def listed(value: Any) -> tuple[str, ...]:
    """Return the non-empty entries of a list, or of a delimited string such as the survey answer "a, b"."""
    return names(value or ())


def address(node: Any) -> str:
    """Format a ``{"host": ..., "port": ...}`` dictionary as ``host:port``. A string is kept; ``None`` gives ""."""
    if not node or isinstance(node, str):
        return str(node or "")
    host = str(node["host"])
    return f"[{host}]:{node['port']}" if ":" in host else f"{host}:{node['port']}"


def address_parts(text: str) -> dict[str, Any]:
    """Split ``host:port`` into the ``{"host": ..., "port": ...}`` dictionary that module results use."""
    host, _colon, port = text.rpartition(":")
    return {"host": host.strip("[]"), "port": int(port)}


def escaped(text: str) -> str:
    """Replace unprintable characters, such as newlines and terminal control codes, with backslash escapes."""
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in text)


def clean(value: object, longest: int = MAX_TEXT_LENGTH) -> str:
    """Return a string or number as one printable line of at most ``longest`` characters; "" for other types.

    Characters that change the text direction are removed. Text with a command to paste gets a much higher limit, unless
    ``longest`` is below the default.
    """
    if value is None or not isinstance(value, (str, int, float)):
        return ""
    if longest >= MAX_TEXT_LENGTH and _COMMAND.search(str(value)):
        # A truncated command could still run, but without safety options such as expected_master.
        longest = _MAX_LENGTH_WITH_COMMAND
    text = str(value)[: longest * 4]
    visible = text if text.isprintable() else "".join(map(_visible, text))
    line = " ".join(visible.split())
    return line if len(line) <= longest else line[: longest - 1] + "…"


def inert(text: str) -> str:
    """Break up Jinja delimiters with a space, so that the text cannot be evaluated as a template.

    Parts of it come from servers, and later AWX jobs receive it as a variable.
    """
    return re.sub(r"\{(?=[{%#])", "{ ", text)


def _visible(character: str) -> str:
    category = unicodedata.category(character)
    if category in {"Cc", "Zl", "Zp", "Zs"}:
        return " "
    return "" if category in {"Cf", "Cs", "Co", "Cn"} else character
