# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the options that many modules have, and refuses a value that cannot be used.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Callable, TypeVar

from .._input import addresses as read_addresses
from .._input.lists import InputError, is_blank, is_sequence, require_entries, trimmed, words
from .._input.secrets import shown
from .._model.address import Address
from .._model.errors import RefusedError
from .._model.libraries import parse_library_rules

Value = TypeVar("Value")


GUARDS = ("target", "avoid", "expected_master", "not_after", "master_names")
"""Options that limit what a run may do. A blank one limits nothing, and often comes from a variable that is not set."""


def invalid(message: str, remedy: str = "Correct this option; ansible-doc shows its format and range.") -> RefusedError:
    return RefusedError("option_invalid", message, remedy, "options")


def read(option: str, reader: Callable[..., Value], value: Any, *more: Any) -> Value:
    """Return ``reader(value, *more)``, and turn an ``InputError`` into a module error that names the option.

    Raises:
        RefusedError: The value cannot be used.
    """
    try:
        return reader(value, *more)
    except InputError as error:
        raise invalid(f"{option}={shown(value)}: {error}") from None


def blank_guards(params: Mapping[str, Any]) -> list[str]:
    """Return a warning for each option that restricts the run, such as ``target`` or ``avoid``, but was given blank."""
    given = {name: params[name] for name in GUARDS if params.get(name) not in (None, [])}
    return [
        f"{name} is blank. If it comes from a variable, check that the variable is set."
        for name, value in given.items()
        if (len(value) == 1 and is_blank(value[0]) if is_sequence(value) else is_blank(value))
    ]


def master_name(params: Mapping[str, Any]) -> str:
    """Return the value of the module option ``master_name``.

    Raises:
        RefusedError: The name is empty.
    """
    name = trimmed(params["master_name"])
    if not name:
        raise invalid("master_name is empty: set it to the name that the Sentinels monitor, such as mymaster")
    return name


def addresses(option: str, texts: Iterable[str]) -> tuple[Address, ...]:
    """Read an option that is a list of ``host:port``.

    Raises:
        RefusedError: One of them is not an address.
    """
    return read(option, read_addresses.servers, [text for text in texts if not is_blank(text)])


def checks(value: Any) -> tuple[str, ...]:
    """Parse a list of check names, such as the option ``waivers``.

    Raises:
        InputError: It has no entry, although it is not blank.
    """
    found = words(value)
    require_entries(value, found)
    return found


def library_entries(value: Any) -> tuple[str, ...]:
    """Split the option ``client_libraries`` into its entries. Raise ``InputError`` if one is invalid."""
    entries = words(value)
    try:
        parse_library_rules(entries)
    except ValueError as error:
        raise InputError(str(error)) from None
    return entries
