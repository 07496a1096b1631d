# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps secrets and terminal escapes out of what is printed or written.

Ansible masks ``no_log`` values in a module's result only up to ansible-core 2.21, and never in a file. This module is
private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from .._model.no_log import MASKS

MASK = MASKS[0]
LONGEST_SHOWN = 200
_CREDENTIALS = re.compile(r"[@=?]|['\"]?(password|passwd|auth)['\"]?\s*:", re.IGNORECASE)
_CONTROLS = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")
"""What can move the cursor, change colours or turn the direction of text. Tabs and line feeds are not among them."""

PROSE = frozenset({"msg", "remedy", "notes", "detail", "reason", "lossless_reason", "understood", "repaired"})
"""The keys of a result whose texts are for people.

Under other keys a name stays as the server has it, because programs pass it on.
"""


def has_credentials(value: object) -> bool:
    """Return whether an address option may contain a password, in a URL, a connection string or a mapping."""
    text = str(value)
    # A host may be called auth, and then a port follows the colon.
    return _CREDENTIALS.search(re.sub(r"(?i)auth:(?=[0-9]+\b)", "", text)) is not None


def shown(value: object) -> str:
    """Quote and truncate a value for an error message. Return only asterisks if it may contain a password."""
    if has_credentials(value):
        return MASK
    text = repr(",".join(map(str, value)) if isinstance(value, (list, tuple)) else str(value))
    return text if len(text) <= LONGEST_SHOWN else text[:LONGEST_SHOWN] + "..."


def printable(text: str) -> str:
    """Replace terminal control characters in a string with question marks."""
    return _CONTROLS.sub("?", text)


class Mask:
    """Replaces secrets in plain data.

    Args:
        exact: Passwords.
        any_case: Renamed commands. A server quotes them in lower case.
    """

    def __init__(self, exact: Collection[str] = (), any_case: Collection[str] = ()) -> None:
        patterns = {secret: re.escape(secret) for secret in exact if secret}
        patterns.update({secret: f"(?i:{re.escape(secret)})" for secret in any_case if secret})
        longest_first = [patterns[secret] for secret in sorted(patterns, key=len, reverse=True)]
        self._pattern = re.compile("|".join(longest_first)) if patterns else None

    def __call__(self, value: Any, is_prose: bool = False) -> Any:
        """Return a copy of a value with its secrets masked. As in Ansible, dictionary keys are not masked.

        In text meant for people (``is_prose``, or under a key in ``PROSE``), control characters are replaced too.
        """
        if isinstance(value, str):
            text = self._pattern.sub(MASK, value) if self._pattern else str(value)
            return printable(text) if is_prose else text
        if isinstance(value, Mapping):
            return {key: self(part, key in PROSE) for key, part in value.items()}
        if isinstance(value, (list, tuple)):
            return [self(part, is_prose) for part in value]
        return value
