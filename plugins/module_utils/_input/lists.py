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
    """A value as text, without the blanks and line ends around it. ``None`` is empty."""
    return "" if value is None else _EDGES.sub("", str(value))


def is_blank(value: object) -> bool:
    """Whether a value says nothing, as an unanswered question of a survey or an unset variable of a shell does."""
    return value is None or (isinstance(value, str) and not trimmed(value))


def is_sequence(value: object) -> bool:
    """Whether a value has entries of its own, and is neither text nor a mapping."""
    return isinstance(value, (list, tuple, set, frozenset, KeysView))


def structure(value: Any) -> Any:
    """The lists and mappings that a text spells in JSON or Python; any other value as it is.

    Ansible cuts a text at its commas if an option is a list, so a list of texts is put together again first.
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
    """The entries of a list whose entries have no blanks, such as hosts or checks.

    Commas, semicolons, blanks and line ends separate. Quotes, brackets and bullets around the entries are left out.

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
    """The entries of a list of names. A text is read as by :func:`words`. An entry of a real list stays whole, because a name may have a blank."""
    return _filled(map(trimmed, value)) if is_sequence(value) else words(value)


def _filled(texts: Iterable[str]) -> tuple[str, ...]:
    return tuple(text for text in texts if text)


def require_entries(value: Any, entries: tuple[Any, ...]) -> None:
    """Require that a list has an entry if anything but blanks was given. ``$A,$B`` with both unset must not pass for no guard at all.

    Raises:
        InputError: The value has separators alone.
    """
    parts = list(value) if is_sequence(value) else [value]
    if not entries and (len(parts) > 1 or any(not is_blank(part) and trimmed(part) != "[]" for part in parts)):
        raise InputError("it has separators but no entry: separate the entries with commas, or leave the option out")
