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
"""The key under which a module hands the commands in its result to its action plugin."""
SECRET_OPTIONS = ("redis_password", "sentinel_password", "renamed_commands")

_PLAIN = re.compile(r"""[^\s'"\\{}]*""")
"""Text that Ansible reads unchanged as the value of ``name=value``."""
_TEMPLATE = re.compile(r"\{[{%#]")


class Expression(str):
    """A Jinja expression in braces. Unlike other text, Ansible is meant to evaluate it."""


class Shell:
    """A command of another program, as its words or as a finished line."""

    def __init__(self, words: str | Sequence[object]) -> None:
        self.line = words if isinstance(words, str) else shlex.join(map(str, words))

    def __str__(self) -> str:
        return self.line


class Command(Shell):
    """A call of a module of this collection. Empty options are left out, and of a secret only the name is kept."""

    def __init__(self, module: str, options: Mapping[str, object], is_failback: bool = False) -> None:
        self.module, self.is_failback = module, is_failback
        self.secrets = [name for name in options if name in SECRET_OPTIONS]
        given = {name: _flat(value) for name, value in options.items() if value is not None}
        self.options = {name: value for name, value in given.items() if value and name not in SECRET_OPTIONS}
        super().__init__(module_command(module, self.options))

    def __str__(self) -> str:
        # The result has a key for the failback alone, which programs run as it is.
        return self.line if self.is_failback else with_reminder(self.line, self.secrets)


class Remedy(str):
    """What to do, as steps: sentences, commands and other remedies. Formatting it into another text drops ``commands``."""

    commands: list[Shell]

    def __new__(cls, *steps: str | Shell | None) -> Remedy:
        remedy = super().__new__(cls, " ".join(str(step) for step in steps if step))
        remedy.commands = list(_commands_in(steps))
        return remedy


def with_reminder(line: str, missing: Iterable[str]) -> str:
    """A command, followed by a sentence that names what the operator must add to it."""
    names = " and ".join(missing)
    return f"{line} Give it {names} as for this run." if names else line


def with_commands(result: Mapping[str, Any]) -> dict[str, Any]:
    """The result of a module, with the attributes of each command that occurs in it."""
    commands = {command.line: vars(command) for command in _commands_in(result)}
    return {**result, COMMANDS: list(commands.values())} if commands else dict(result)


def _commands_in(value: object) -> Iterator[Shell]:
    if isinstance(value, Shell):
        yield value
    elif isinstance(value, Remedy):
        yield from value.commands
    elif isinstance(value, (dict, list, tuple)):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _commands_in(part)


def module_command(
    module: str, options: Mapping[str, str], host: str = "localhost", arguments: Sequence[str] = ()
) -> str:
    """An ad-hoc call of a module of this collection. Its options are JSON if ``name=value`` would change one of them."""
    if all(isinstance(value, Expression) or _is_plain(value) for value in options.values()):
        words = " ".join(f"{name}={value}" for name, value in options.items())
    else:
        marked = {name: {"__ansible_unsafe": value} if _is_unsafe(value) else value for name, value in options.items()}
        words = json.dumps(marked, ensure_ascii=False)
    return shlex.join(["ansible", host, *arguments, "-m", f"{COLLECTION}.{module}", "-a", words])


def playbook_command(playbook: str, variables: Mapping[str, object], arguments: Sequence[str] = ()) -> str:
    """A run of a playbook.

    Args:
        playbook: The full name of the playbook, or its file.
        variables: The extra variables. They come last, so they override those of a file.
        arguments: Further words of the command line.
    """
    return shlex.join(["ansible-playbook", playbook, *arguments, *extra_variables(variables)])


def extra_variables(variables: Mapping[str, object]) -> Iterator[str]:
    """The words of a command line that set these variables."""
    for name, value in variables.items():
        is_word = not isinstance(value, (Mapping, list, tuple, type(None))) and _is_plain(_flat(value))
        yield from ("-e", f"{name}={_flat(value)}" if is_word else _yaml({name: value}))


def _flat(value: object) -> str:
    """A value as the text that the modules and roles read as this value."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Mapping):
        return ",".join(f"{key}={_flat(part)}" for key, part in value.items())
    return ",".join(map(_flat, value)) if isinstance(value, (list, tuple)) else str(value)


def _is_plain(text: str) -> bool:
    # Ansible up to 2.18 takes text that begins with a bracket for a list.
    return bool(_PLAIN.fullmatch(text)) and text.isprintable() and not re.fullmatch(r"\[.*\]", text)


def _is_unsafe(value: object) -> bool:
    """Whether a text looks like a template, although Ansible must not evaluate it."""
    return isinstance(value, str) and not isinstance(value, Expression) and bool(_TEMPLATE.search(value))


def _yaml(value: object) -> str:
    """A value as JSON. The tag of an unsafe text makes the whole YAML."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{_yaml(str(key))}: {_yaml(part)}" for key, part in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(map(_yaml, value)) + "]"
    return ("!unsafe " if _is_unsafe(value) else "") + json.dumps(value, ensure_ascii=False, default=str)


def steps_of(remedy: str, commands: Sequence[str]) -> list[tuple[str, bool]]:
    """The parts of a remedy, and for each whether it is one of ``commands``."""
    longest_first = "|".join(map(re.escape, sorted(commands, key=len, reverse=True)))
    parts = re.split(f" ?({longest_first}) ?", remedy) if commands else [remedy]
    return [(part, part in commands) for part in parts if part]
