# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Remedies, and the commands that the collection prints for a person to paste.

A module does not know how Ansible was started. It writes each command as an ad-hoc call on localhost, and returns it as
data too, so that its action plugin can rewrite it for the run. A value reaches Ansible unchanged, whatever the shell or
Ansible would make of its characters. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

COLLECTION = "redis_ha.sentinel"
COMMANDS = "_commands"
"""The result key in which a module passes its suggested commands, as data, to its action plugin."""
SECRET_OPTIONS = ("redis_password", "sentinel_password", "renamed_commands")

_UNQUOTED_VALUE_REGEX = re.compile(r"""[^\s'"\\{}]*""")
"""Text that Ansible reads unchanged as the value of ``name=value``."""
_JINJA_OPENING_REGEX = re.compile(r"\{[{%#]")


class Expression(str):
    """A Jinja expression in braces. Unlike other text, Ansible is meant to evaluate it."""


class Shell:
    """A shell command to suggest to the operator, built from a list of arguments or from an already quoted line."""

    def __init__(self, words: str | Sequence[object]) -> None:
        self.line = words if isinstance(words, str) else shlex.join(map(str, words))

    def __str__(self) -> str:
        return self.line


class Command(Shell):
    """An ad-hoc ``ansible`` command that calls a module of this collection.

    Empty options are left out. Secret options are never printed: only their names are kept, to remind the operator.
    """

    def __init__(self, module: str, options: Mapping[str, object], is_failback: bool = False) -> None:
        self.module, self.is_failback = module, is_failback
        self.secrets = [name for name in options if name in SECRET_OPTIONS]
        given = {name: _format_option_value(value) for name, value in options.items() if value is not None}
        self.options = {name: value for name, value in given.items() if value and name not in SECRET_OPTIONS}
        super().__init__(module_command(module, self.options))

    def __str__(self) -> str:
        # The result has a key for the failback alone, which programs run as it is.
        return self.line if self.is_failback else with_reminder(self.line, self.secrets)


class Remedy(str):
    """A string of advice for the operator. The shell commands in it are also listed in the attribute ``commands``.

    Nest remedies to combine them. An f-string gives a plain string, and loses that list.
    """

    commands: list[Shell]

    def __new__(cls, *steps: str | Shell | None) -> Remedy:
        remedy = super().__new__(cls, "".join(f"{step}{_gap_after(step)}" for step in steps if step)[:-1])
        remedy.commands = list(_find_shell_commands(steps))
        return remedy


def _gap_after(step: str | Shell) -> str:
    """Return a line break after advice that ends with a value to fill in, since a full stop would be copied with it."""
    return "\n" if str(step).endswith("=HOST:PORT") else " "


def with_reminder(line: str, missing: Iterable[str]) -> str:
    """Append to a command line a reminder of the options, such as passwords, that the operator must add."""
    names = " and ".join(missing)
    return f"{line} Give that command the same {names} as this run." if names else line


def with_commands(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return a module's result with an added list of the shell commands that its messages suggest.

    The action plugin on the controller uses that list to adapt the commands before the operator sees them.
    """
    commands = {command.line: vars(command) for command in _find_shell_commands(result)}
    return {**result, COMMANDS: list(commands.values())} if commands else dict(result)


def _find_shell_commands(value: object) -> Iterator[Shell]:
    if isinstance(value, Shell):
        yield value
    elif isinstance(value, Remedy):
        yield from value.commands
    elif isinstance(value, (dict, list, tuple)):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _find_shell_commands(part)


def module_command(
    module: str, options: Mapping[str, str], host: str = "localhost", arguments: Sequence[str] = ()
) -> str:
    """Return the ad-hoc ``ansible`` command line for a module of this collection.

    The options are written as JSON if Ansible would misread one of them as ``name=value``.
    """
    if all(isinstance(value, Expression) or _is_safe_without_quotes(value) for value in options.values()):
        words = " ".join(f"{name}={value}" for name, value in options.items())
    else:
        marked = {
            name: {"__ansible_unsafe": value} if _needs_unsafe_tag(value) else value for name, value in options.items()
        }
        words = json.dumps(marked, ensure_ascii=False)
    return shlex.join(["ansible", host, *arguments, "-m", f"{COLLECTION}.{module}", "-a", words])


def playbook_command(playbook: str, variables: Mapping[str, object], arguments: Sequence[str] = ()) -> str:
    """Return the ``ansible-playbook`` command line that runs a playbook with these extra variables.

    Args:
        playbook: The full name of the playbook, or its file.
        variables: The extra variables. They come last, so they override those of a file.
        arguments: Further words of the command line.
    """
    return shlex.join(["ansible-playbook", playbook, *arguments, *extra_variables(variables)])


def extra_variables(variables: Mapping[str, object]) -> Iterator[str]:
    """Yield the ``-e`` arguments that set these variables."""
    for name, value in variables.items():
        is_word = not isinstance(value, (Mapping, list, tuple, type(None))) and _is_safe_without_quotes(
            _format_option_value(value)
        )
        yield from ("-e", f"{name}={_format_option_value(value)}" if is_word else _inline_yaml({name: value}))


def _format_option_value(value: object) -> str:
    """Format a value for ``name=value``: booleans in lower case, lists and dictionaries separated by commas."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Mapping):
        return ",".join(f"{key}={_format_option_value(part)}" for key, part in value.items())
    return ",".join(map(_format_option_value, value)) if isinstance(value, (list, tuple)) else str(value)


def _is_safe_without_quotes(text: str) -> bool:
    # Ansible up to 2.18 takes text that begins with a bracket for a list.
    return bool(_UNQUOTED_VALUE_REGEX.fullmatch(text)) and text.isprintable() and not re.fullmatch(r"\[.*\]", text)


def _needs_unsafe_tag(value: object) -> bool:
    """Return whether a value is literal text with Jinja delimiters, which Ansible must be told not to evaluate."""
    return isinstance(value, str) and not isinstance(value, Expression) and bool(_JINJA_OPENING_REGEX.search(value))


def _inline_yaml(value: object) -> str:
    """Format a value as inline YAML: JSON, with ``!unsafe`` before strings that Ansible must not template."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{_inline_yaml(str(key))}: {_inline_yaml(part)}" for key, part in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(map(_inline_yaml, value)) + "]"
    return ("!unsafe " if _needs_unsafe_tag(value) else "") + json.dumps(value, ensure_ascii=False, default=str)


def steps_of(remedy: str, commands: Sequence[str]) -> list[tuple[str, bool]]:
    """Split the text of a remedy into prose and commands. Return pairs of a part and whether it is a command."""
    longest_first = "|".join(map(re.escape, sorted(commands, key=len, reverse=True)))
    parts = re.split(f" ?({longest_first}) ?|\n" if commands else "\n", remedy)
    return [(part, part in commands) for part in parts if part]
