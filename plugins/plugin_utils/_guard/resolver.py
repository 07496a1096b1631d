# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resolves variables that have both a full name (``failover_target``) and a short name (``target``).

The first task of each role and the lookups all use it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple, Protocol

from ...module_utils._ansible.connection_options import CONNECTION, OPTIONS
from ...module_utils._input.lists import is_blank
from . import catalog

ALL_SENTINELS = "__redis_ha_all_sentinels"
"""The variable by which a playbook replaces the Sentinels that the operator has named with all that it has found."""


class OptionError(Exception):
    """A variable cannot be used. The message names it."""


class Source(Protocol):
    """The interface for reading a task's variables, implemented by ``variables.Variables``."""

    all: Mapping[str, Any]
    extra: frozenset[str]
    blank: frozenset[str]

    def raw(self, name: str) -> Any:
        """Return a variable with its templates unevaluated, or ``None`` if the operator has not set it."""

    def in_inventory(self, name: str) -> Any:
        """Return a variable's unevaluated value from the inventory, ignoring play and role variables."""

    def value(self, name: str) -> Any:
        """Return a variable with its templates evaluated, or ``None`` if the operator has not set it."""

    def is_set_by_the_play(self, name: str) -> bool:
        """Return whether the play sets a variable."""

    def module_default(self, module: str, option: str) -> Any:
        """Return the evaluated value of a module's option in ``module_defaults``, or ``None`` if it is not set."""


class Found(NamedTuple):
    """An option's value and the name of the variable that supplied it. The value is ``None`` if the option is unset."""

    name: str
    value: Any


@dataclass(frozen=True)
class Resolver:
    """Finds the values of variables.

    Each method raises :class:`OptionError` for a variable that is set but cannot be evaluated.

    Attributes:
        variables: The variables of the task.
        playbook: The playbook of this collection that runs; empty in any other play, where no short name counts.
    """

    variables: Source
    playbook: str = ""

    def names(self, variable: str) -> tuple[str, ...]:
        """Return a variable's full name and its short name, if any, in order of precedence.

        The short name (``target``) wins, unless the full name (``failover_target``) is an extra variable.
        """
        short = catalog.short_names(self.playbook).get(variable) if self.playbook else None
        if not short:
            return (variable,)
        return (variable, short) if variable in self.variables.extra else (short, variable)

    def find(self, variable: str) -> Found:
        """Return the first non-blank value among a variable's full and short names, with the name that supplied it.

        The value is ``None`` if both are blank. A name of lower precedence is evaluated only if needed.
        """
        for name in self.names(variable):
            if not is_blank(value := self.variables.value(name)):
                return Found(name, value)
        return Found(variable, None)

    def is_extra(self, variable: str) -> bool:
        """Return whether a variable is an extra variable (``-e`` or a survey), under its full or its short name."""
        return any(name in self.variables.extra for name in self.names(variable))

    def is_explicit(self, name: str) -> bool:
        """Return whether ``name`` is an extra or play variable, as opposed to an inventory variable.

        In the inventory, the same name may be meant for something else.
        """
        return name in self.variables.extra or self.variables.is_set_by_the_play(name)

    def or_default(self, variable: str, environment: Mapping[str, str]) -> Any:
        """Return a variable's value, or its default if it is not set.

        A connection option that cannot be empty, such as ``tls``, first falls back on the controller's ``environment``.
        """
        if (value := self.find(variable).value) is not None:
            return value
        option = OPTIONS.get(variable.removeprefix("redis_ha_"))
        if option and not option.can_be_empty and environment.get(option.environment):
            return environment[option.environment]
        if option and option.follows:
            return self.or_default(f"redis_ha_{option.follows}", environment)
        return catalog.defaults()[variable]

    def connection(self, environment: Mapping[str, str]) -> dict[str, Any]:
        """Return the connection options to pass to a module. The module reads omitted ones from its environment."""
        found = {}
        for name, option in OPTIONS.items():
            variable = f"redis_ha_{name}"
            value = self.or_default(variable, environment) if self.playbook else self.find(variable).value
            if value or not (value is None or option.can_be_empty):
                # YAML reads a password such as 4711 or 2024-01-31 as a number or a date.
                found[name] = str(value) if option.type in ("str", "path") else value
        return {**found, "sentinels": everyone} if (everyone := self.variables.value(ALL_SENTINELS)) else found


def secrets_of(connection: Mapping[str, Any], environment: Mapping[str, str]) -> list[str]:
    """Return the strings to mask in output: the passwords, and the secret names of renamed Redis commands."""
    passwords = (
        value
        for name, option in OPTIONS.items()
        if name.endswith("_password")
        for value in (connection.get(name), environment.get(option.environment))
    )
    renamed = connection.get("renamed_commands")
    return [str(value) for value in (*passwords, *(renamed.values() if isinstance(renamed, Mapping) else ())) if value]


def resolver_of(variables: Source) -> Resolver:
    """Create a :class:`Resolver` for the current play. It accepts short names only in the collection's playbooks."""
    playbook = variables.value("redis_ha_playbook")
    return Resolver(variables, playbook if isinstance(playbook, str) and playbook in catalog.PLAYBOOKS else "")


def is_secret(name: str) -> bool:
    """Return whether the value of a variable must not be shown."""
    return bool(CONNECTION.get(name.removeprefix("redis_ha_"), {}).get("no_log"))
