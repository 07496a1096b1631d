# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads from the user's hook files which facts they set host by host.

The variables alone cannot show that: ``false`` set to ``false`` is no change. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.parsing.splitter import parse_kv

_INCLUDES = ("include_tasks", "import_tasks")
_SECTIONS = ("block", "rescue", "always")
_KEYWORDS = ("delegate_to", "delegate_facts")
_OWN_HOST = re.compile(r"(\{\{ *inventory_hostname *\}\})?")

Facts = Iterator[tuple[str, bool]]
"""The name of each variable that a task sets, and whether the task delegates it."""


def delegated_facts(loader: Any, paths: Iterable[str]) -> set[str]:
    """Return the facts that these task files set only with ``delegate_facts``.

    A name or an included file that comes from a template is missed, and so is an included role.
    """
    facts = [fact for path in paths for fact in _facts_in_file(loader, (path,), {})]
    return {name for name, _is_delegated in facts} - {name for name, is_delegated in facts if not is_delegated}


def _facts_in_file(loader: Any, files: tuple[str, ...], inherited: Mapping[str, str]) -> Facts:
    """Yield the facts of the last of ``files``, which the others include."""
    if files[-1] not in files[:-1] and os.path.isfile(files[-1]):
        # Ansible reports a malformed hook when it runs it.
        with suppress(AnsibleError):
            yield from _facts_in_tasks(loader, files, loader.load_from_file(files[-1]), inherited)


def _facts_in_tasks(loader: Any, files: tuple[str, ...], tasks: Any, inherited: Mapping[str, str]) -> Facts:
    for task in [it for it in tasks if isinstance(it, Mapping)] if isinstance(tasks, list) else ():
        keywords = {**inherited, **{name: str(task[name]) for name in _KEYWORDS if name in task}}
        for key, value in task.items():
            action = str(key).rpartition(".")[2]
            if action == "set_fact":
                names = value if isinstance(value, Mapping) else parse_kv(str(value))
                yield from ((str(name), _delegates_facts(keywords)) for name in names)
            elif action == "register":
                yield str(value), False
            elif action in _SECTIONS:
                yield from _facts_in_tasks(loader, files, value, keywords)
            elif action in _INCLUDES:
                name = value.get("file") if isinstance(value, Mapping) else value
                path = os.path.realpath(os.path.join(os.path.dirname(files[-1]), str(name)))
                yield from _facts_in_file(loader, (*files, path), keywords)


def _delegates_facts(keywords: Mapping[str, str]) -> bool:
    is_elsewhere = not _OWN_HOST.fullmatch(keywords.get("delegate_to", ""))
    return is_elsewhere and bool(boolean(keywords.get("delegate_facts", "no"), strict=False))
