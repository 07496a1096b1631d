# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parse a result into a dataclass.

Each field takes the key of its name, and its annotation says how the value is read.

Results come from killed modules, stored files and users' variables. So a value that is missing or of another type
becomes empty, never an error. What our own YAML writes goes through :func:`require_keys` first.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import math
import re
import sys
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Callable, TypeVar

from .._common.results import Result, unless_skipped
from .._common.text import address, listed

HostPort = str
"""A server. A result gives it as ``host:port``, or as a dictionary with ``host`` and ``port``."""
Message = str
"""The ``msg`` of a task. A user's task may return a list or a dictionary there."""
Names = tuple[str, ...]
"""A list of names, which may be given as one text with commas."""

_DataclassT = TypeVar("_DataclassT")
_TextSanitizer = Callable[[str], str]
_FieldConverter = Callable[[Any, _TextSanitizer], Any]


def parse(kind: type[_DataclassT], result: object, sanitize: _TextSanitizer = str, /, **known: Any) -> _DataclassT:
    """Build a dataclass from a result dictionary.

    A nested result of a skipped task counts as empty; a field named ``raw`` gets the whole dictionary.

    Args:
        kind: The dataclass.
        result: The result.
        sanitize: Is applied to every text, at any depth.
        known: Values for fields that are not to be read from the result.
    """
    source = _mapping_or_empty(result)
    values = {
        name: source if name == "raw" else read(source.get(name), sanitize)
        for name, read in _field_converters(kind).items()
        if name not in known
    }
    return kind(**values, **known)


def require_keys(given: Result, needed: Collection[str], optional: Collection[str] = ()) -> Result:
    """Return a dictionary that one of our own roles has written. Raise ``ValueError`` if it has other keys than these."""
    faults = [f"lacks the key {key}" for key in needed if key not in given]
    faults += [f"has the unknown key {key}" for key in given if key not in needed and key not in optional]
    if faults:
        raise ValueError(f"This is a bug in redis_ha.sentinel: a dictionary of the role {' and '.join(faults)}.")
    return given


def parse_lines(kind: type[_DataclassT], output: str) -> _DataclassT:
    """Build a dataclass from the output of a script. Each field takes the lines ``WORD VALUE`` with its name as the word.

    A ``bool`` says whether there is such a line, a tuple has all values, and a mapping splits each at its first space.
    """
    lines = [line.partition(" ") for line in output.splitlines()]
    found: dict[str, object] = {}
    for name, annotation in kind.__annotations__.items():
        values = [value for word, _space, value in lines if word == name]
        shapes = {"bool": bool(values), "tuple": values, "Mapping": dict(value.partition(" ")[::2] for value in values)}
        found[name] = shapes.get(annotation.partition("[")[0], next(iter(values), None))
    return parse(kind, found)


def read_number(value: object) -> float | None:
    """Return the value as a number; ``None`` if it is not a finite one."""
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        return None
    return float(value) if math.isfinite(value) else None


def _str_or_empty(value: object) -> str:
    return str(value) if isinstance(value, (str, int, float)) else ""


def _host_port_or_empty(value: object) -> str:
    if not isinstance(value, Mapping):
        return _str_or_empty(value)
    return address(value) if _str_or_empty(value.get("host")) and _str_or_empty(value.get("port")) else ""


def _int_or_none(value: object) -> int | None:
    """Return the value as an integer, or ``None``.

    Strings of digits count, because Ansible up to 2.18 turns a templated number into a string.
    """
    return int(str(value)) if re.fullmatch(r"-?\d{1,30}", _str_or_empty(value)) else None


def _mapping_or_empty(value: object) -> Result:
    return value if isinstance(value, Mapping) else {}


def _sequence_or_empty(value: object) -> Sequence[Any]:
    return value if isinstance(value, Sequence) and not isinstance(value, (str, bytes)) else ()


_STRING_CONVERTER_BY_ANNOTATION: Mapping[str, Callable[[Any], str]] = {
    "str": _str_or_empty,
    "HostPort": _host_port_or_empty,
    "Message": lambda value: str(value or ""),
}
_NON_STRING_CONVERTER_BY_ANNOTATION: Mapping[str, Callable[[Any], Any]] = {
    "bool": lambda value: value is True,
    "bool | None": lambda value: value if isinstance(value, bool) else None,
    "int": lambda value: _int_or_none(value) or 0,
    "int | None": _int_or_none,
    "float": lambda value: read_number(value) or 0.0,
    "float | None": read_number,
    "Names": listed,
    "Result": _mapping_or_empty,
    "object": lambda value: value,
}


def _field_converters(kind: type) -> dict[str, _FieldConverter]:
    return {
        name: _converter_for(annotation, base.__module__)
        for base in reversed(kind.__mro__[:-1])
        for name, annotation in base.__annotations__.items()
    }


@functools.cache
def _converter_for(annotation: str, module: str) -> _FieldConverter:
    """Return the function that converts a value to the type of a field.

    Annotations are matched as strings: Python 3.9 cannot evaluate ``bool | None``.
    """
    if annotation in _STRING_CONVERTER_BY_ANNOTATION:
        return lambda value, sanitize: sanitize(_STRING_CONVERTER_BY_ANNOTATION[annotation](value))
    if annotation in _NON_STRING_CONVERTER_BY_ANNOTATION:
        return lambda value, _sanitize: _NON_STRING_CONVERTER_BY_ANNOTATION[annotation](value)
    if match := re.fullmatch(r"tuple\[(.+), \.\.\.\]", annotation):
        read = _converter_for(match[1], module)
        return lambda rows, sanitize: tuple(
            filter(None, (read(row, sanitize) for row in _sequence_or_empty(rows) if row))
        )
    if match := re.fullmatch(r"Mapping\[str, (.+)\]", annotation):
        read = _converter_for(match[1], module)
        return lambda rows, sanitize: {
            sanitize(str(key)): read(row, sanitize) for key, row in _mapping_or_empty(rows).items()
        }
    kind = getattr(sys.modules[module], annotation)
    return lambda value, sanitize: parse(kind, unless_skipped(value), sanitize)
