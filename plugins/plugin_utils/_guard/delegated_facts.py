# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads from the user's hook files which facts they set host by host.

The variables alone cannot show that: ``false`` set to ``false`` is no change. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.parsing.splitter import parse_kv

_INCLUDES = ("include_tasks", "import_tasks")
_SECTIONS = ("block", "rescue", "always")


def delegated_facts(loader: Any, paths: Iterable[str]) -> set[str]:
    """Return the facts that these task files set only with ``delegate_facts``.

    A name or an included file that comes from a template is missed, and so is an included role.
    """
    facts = [fact for path in paths for fact in _facts_in_file(loader, (path,), False)]
    return {name for name, _is_delegated in facts} - {name for name, is_delegated in facts if not is_delegated}


def _facts_in_file(loader: Any, files: tuple[str, ...], is_delegated: bool) -> list[tuple[str, bool]]:
    """List the facts of the last of ``files``, which the others include, and whether each is delegated."""
    if files[-1] in files[:-1] or not os.path.isfile(files[-1]):
        return []
    try:
        return list(_facts_in_tasks(loader, files, loader.load_from_file(files[-1]), is_delegated))
    except AnsibleError:
        # Ansible reports a malformed hook when it runs it.
        return []


def _facts_in_tasks(loader: Any, files: tuple[str, ...], tasks: Any, inherited: bool) -> Iterator[tuple[str, bool]]:
    for task in [it for it in tasks if isinstance(it, Mapping)] if isinstance(tasks, list) else ():
        is_delegated = boolean(str(task.get("delegate_facts", inherited)), strict=False)
        for key, value in task.items():
            action = str(key).rpartition(".")[2]
            if action == "set_fact":
                names = value if isinstance(value, Mapping) else parse_kv(str(value))
                yield from ((str(name), is_delegated) for name in names)
            elif action in _SECTIONS:
                yield from _facts_in_tasks(loader, files, value, is_delegated)
            elif action in _INCLUDES:
                name = value.get("file") if isinstance(value, Mapping) else value
                path = os.path.realpath(os.path.join(os.path.dirname(files[-1]), str(name)))
                yield from _facts_in_file(loader, (*files, path), is_delegated)
