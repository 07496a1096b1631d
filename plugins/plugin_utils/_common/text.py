# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Names, addresses and what servers have said, as text for a person.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
import unicodedata
from typing import Any

from ...module_utils._input.lists import names

LONGEST_TEXT = 600
_LONGEST_WITH_COMMAND = 20_000
_COMMAND = re.compile(r"(?:ansible-playbook|-m) redis_ha\.sentinel\.|redis-cli -h ")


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
    """``host:port`` as a node of a result."""
    host, _colon, port = text.rpartition(":")
    return {"host": host.strip("[]"), "port": int(port)}


def escaped(text: str) -> str:
    """The text with an escape for each character that could control a terminal or begin a line."""
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in text)


def clean(value: object, longest: int = LONGEST_TEXT) -> str:
    """The value as one line of visible characters, cut after `longest`. Characters that could change the direction of the text are removed."""
    if value is None or not isinstance(value, (str, int, float)):
        return ""
    if longest >= LONGEST_TEXT and _COMMAND.search(str(value)):
        # Half of a command would run without its guards.
        longest = _LONGEST_WITH_COMMAND
    text = str(value)[: longest * 4]
    visible = text if text.isprintable() else "".join(map(_visible, text))
    line = " ".join(visible.split())
    return line if len(line) <= longest else line[: longest - 1] + "…"


def inert(text: str) -> str:
    """The text in a form that a later job cannot evaluate as a template. Part of it comes from servers, and that job gets it as a variable."""
    return re.sub(r"\{(?=[{%#])", "{ ", text)


def _visible(character: str) -> str:
    category = unicodedata.category(character)
    if category in {"Cc", "Zl", "Zp", "Zs"}:
        return " "
    return "" if category in {"Cf", "Cs", "Co", "Cn"} else character
