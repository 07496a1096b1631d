# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads a list as people paste it: from a terminal, a survey, a YAML file or the configuration of an application.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, KeysView, Mapping
from typing import Any

_INVISIBLE = "\ufeff\u200b"
"""A byte order mark and a zero-width space. They come along with pasted text, and ``str.strip`` leaves them."""
_SEPARATORS = re.compile(rf"[,;\s{_INVISIBLE}]+")
_EDGES = re.compile(rf"\A[\s{_INVISIBLE}]+|[\s{_INVISIBLE}]+\Z")
_BULLET = re.compile(r"^[ \t]*[-*][ \t]+", re.MULTILINE)
_QUOTES = "'\"`\u2018\u2019\u201c\u201d"
_IPV6 = re.compile(r"\[[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f.:]*(?:%[\w.-]+)?\]")
_BRACKETS = re.compile(rf"({_IPV6.pattern})|[\[\]()]")


class InputError(ValueError):
    """A value cannot be used. The message has the cause and an accepted form, but not the name of the option."""


def trimmed(value: object) -> str:
    """Return a value as a string without surrounding whitespace. ``None`` gives an empty string."""
    return "" if value is None else _EDGES.sub("", str(value))


def is_blank(value: object) -> bool:
    """Return whether a value is ``None`` or only whitespace, like a skipped survey answer or unset shell variable."""
    return value is None or (isinstance(value, str) and not trimmed(value))


def is_sequence(value: object) -> bool:
    """Return whether a value is a list, a tuple, a set or the keys of a dictionary."""
    return isinstance(value, (list, tuple, set, frozenset, KeysView))


def structure(value: Any) -> Any:
    """Parse a string that holds a JSON or Python list or mapping. Return any other value unchanged.

    Ansible splits a string at its commas if the option is a list, so a list of strings is joined again first.
    """
    parts = value if is_sequence(value) else [value]
    if not all(isinstance(part, str) for part in parts):
        return value
    text = trimmed(",".join(parts))
    if not text.startswith(("[", "{", "(")) or "\\" in text:
        return value
    try:
        return ast.literal_eval(text)
    except (ValueError, SyntaxError, TypeError, RecursionError, MemoryError):
        return value


def words(value: Any) -> tuple[str, ...]:
    """Split a string, or a list of strings, into single words such as hosts or check names.

    Commas, semicolons and whitespace are separators. Quotes, brackets and bullets around the words are removed.

    Raises:
        InputError: The value is a mapping.
    """
    if isinstance(value, Mapping):
        raise InputError("a mapping is not a list: separate the entries with commas")
    if is_sequence(value):
        return tuple(word for part in value for word in words(part))
    text = _BRACKETS.sub(lambda found: found[1] or " ", _BULLET.sub("", trimmed(value)))
    return _filled(part.strip(_QUOTES) for part in _SEPARATORS.split(text))


def names(value: Any) -> tuple[str, ...]:
    """Return the names in a string or list. A string is split at commas, semicolons and whitespace.

    The entries of a list are not split, because a name may contain a space.
    """
    return _filled(map(trimmed, value)) if is_sequence(value) else words(value)


def _filled(texts: Iterable[str]) -> tuple[str, ...]:
    return tuple(text for text in texts if text)


def require_entries(value: Any, entries: tuple[Any, ...]) -> None:
    """Fail if ``value`` is not blank, but parsing it gave no ``entries``.

    For example, ``avoid=$A,$B`` with both variables unset must not be taken to mean that no host is to be avoided.

    Raises:
        InputError: The value has separators alone.
    """
    parts = list(value) if is_sequence(value) else [value]
    if not entries and (len(parts) > 1 or any(not is_blank(part) and trimmed(part) != "[]" for part in parts)):
        raise InputError("it has separators but no entry: separate the entries with commas, or leave the option out")
