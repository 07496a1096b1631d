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
_LOOPS = ("loop", "with_")
_KEYWORDS = ("delegate_to", "delegate_facts", *_LOOPS)
_OWN_HOST = re.compile(r"(\{\{ *inventory_hostname *\}\})?")

NOT_DELEGATED, ANY_HOST, IN_A_LOOP = "", "<any host>", "<in a loop>"
Targets = Mapping[str, set[str]]
"""For whom tasks set each variable: the name of a host, or one of the three values above."""
Facts = Iterator[tuple[str, str]]


def fact_targets(loader: Any, paths: Iterable[str]) -> Targets:
    """Return for whom these task files set each variable.

    A name or an included file that comes from a template is missed, and so is an included role.
    """
    facts = [fact for path in paths for fact in _facts_in_file(loader, (path,), {})]
    return {name: {target for other, target in facts if other == name} for name in dict(facts)}


def delegated_facts(targets: Targets, leader: str) -> set[str]:
    """Return the facts that the files may set on ``leader``, the host that runs them, but only by delegating to it."""
    return {
        name for name, hosts in targets.items() if NOT_DELEGATED not in hosts and hosts & {leader, ANY_HOST, IN_A_LOOP}
    }


def _facts_in_file(loader: Any, files: tuple[str, ...], inherited: Mapping[str, str]) -> Facts:
    """Yield the facts of the last of ``files``, which the others include."""
    if files[-1] not in files[:-1] and os.path.isfile(files[-1]):
        # Ansible reports a malformed hook when it runs it.
        with suppress(AnsibleError):
            yield from _facts_in_tasks(loader, files, loader.load_from_file(files[-1]), inherited)


def _facts_in_tasks(loader: Any, files: tuple[str, ...], tasks: Any, inherited: Mapping[str, str]) -> Facts:
    for task in [candidate for candidate in tasks if isinstance(candidate, Mapping)] if isinstance(tasks, list) else ():
        keywords = {
            **inherited,
            **{key: str(setting) for key, setting in task.items() if str(key).startswith(_KEYWORDS)},
        }
        for key, value in task.items():
            action = str(key).rpartition(".")[2]
            if action == "set_fact":
                names = value if isinstance(value, Mapping) else parse_kv(str(value))
                yield from ((str(name), _target(keywords)) for name in names)
            elif action == "register":
                yield str(value), NOT_DELEGATED
            elif action in _SECTIONS:
                yield from _facts_in_tasks(loader, files, value, keywords)
            elif action in _INCLUDES:
                name = value.get("file") if isinstance(value, Mapping) else value
                path = os.path.realpath(os.path.join(os.path.dirname(files[-1]), str(name)))
                yield from _facts_in_file(loader, (*files, path), keywords)


def _target(keywords: Mapping[str, str]) -> str:
    host = keywords.get("delegate_to", "")
    if _OWN_HOST.fullmatch(host) or not boolean(keywords.get("delegate_facts", "no"), strict=False):
        return NOT_DELEGATED
    if "{" not in host:
        return host
    return IN_A_LOOP if any(key.startswith(_LOOPS) for key in keywords) else ANY_HOST
