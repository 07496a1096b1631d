# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the commands that the collection prints for a person to paste: ad-hoc calls and playbook runs.

A value reaches Ansible unchanged, whatever the shell or Ansible would make of its characters. Pure. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

import base64
import json
import re
import shlex
from collections.abc import Mapping, Sequence

COLLECTION = "redis_ha.sentinel"
_PLAIN = re.compile(r"[\w.:/@+,=~\[\]-]*")
"""Text that Ansible reads unchanged as the value of ``name=value``."""
_TEMPLATE = re.compile(r"\{[{%#]")
_MODULE_COMMAND = re.compile(rf" ?(ansible localhost -m {re.escape(COLLECTION)}\.\w+ -a '[^']*') ?")


class Expression(str):
    """A Jinja expression in braces. Unlike other text, Ansible is meant to evaluate it."""


def module_command(module: str, options: Mapping[str, object]) -> str:
    """An ad-hoc call of a module of this collection."""
    words = " ".join(f"{name}={_ad_hoc(value)}" for name, value in options.items())
    return f"ansible localhost -m {COLLECTION}.{module} -a {shlex.quote(words)}"


def split_at_commands(text: str) -> list[tuple[str, bool]]:
    """The parts of a text, and for each whether :func:`module_command` has built it."""
    return [(part, bool(number % 2)) for number, part in enumerate(_MODULE_COMMAND.split(text)) if part]


def playbook_command(playbook: str, variables: Mapping[str, object], arguments: Sequence[str] = ()) -> str:
    """A run of a playbook.

    Args:
        playbook: The full name of the playbook, or its file.
        variables: The extra variables. They come last, so they override those of a file.
        arguments: Further words of the command line.
    """
    extra = [word for name, value in variables.items() for word in ("-e", _extra_variable(name, value))]
    return shlex.join(["ansible-playbook", playbook, *arguments, *extra])


def _flat(value: object) -> str:
    """A value as the text that the modules and roles read as this value."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Mapping):
        return ",".join(f"{key}={_flat(part)}" for key, part in value.items())
    return ",".join(map(_flat, value)) if isinstance(value, (list, tuple)) else str(value)


def _is_plain(text: str) -> bool:
    # Ansible up to 2.18 takes text that begins with a bracket for a list.
    return bool(_PLAIN.fullmatch(text)) and not re.fullmatch(r"\[.*\]", text)


def _ad_hoc(value: object) -> str:
    """A value for ``-a``. Ansible would cut it at a space, remove its quotes and backslashes, and evaluate its braces."""
    text = _flat(value)
    if _is_plain(text):
        return text
    encoded = base64.b64encode(text.encode(errors="surrogateescape")).decode()
    return '{{ "' + encoded + '" | b64decode | string }}'


def _extra_variable(name: str, value: object) -> str:
    if isinstance(value, (Mapping, list, tuple)) or not _is_plain(_flat(value)):
        return _yaml({name: value})
    return f"{name}={_flat(value)}"


def _yaml(value: object) -> str:
    """A value as JSON. Text that looks like a template gets the tag that keeps Ansible from evaluating it, which makes the whole YAML."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{_yaml(str(key))}: {_yaml(part)}" for key, part in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(map(_yaml, value)) + "]"
    is_unsafe = isinstance(value, str) and not isinstance(value, Expression) and _TEMPLATE.search(value)
    return ("!unsafe " if is_unsafe else "") + json.dumps(value, ensure_ascii=False, default=str)
