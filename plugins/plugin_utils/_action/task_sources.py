# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds what a user's task file reads on the controller: further task files, templates, files to copy, and roles.

In doubt a file counts, because a needless restart does less harm than a host that keeps a wrong file.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import glob
import os
import shlex
import sys
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import jinja2
from ansible import constants, template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.mod_args import ModuleArgsParser

from .._guard.variables import evaluate
from .._roles.task_syntax import SECTIONS, SOURCE_FOLDERS, is_of_the_collection

Tasks = Sequence[Mapping[str, Any]]
"""A task, after the blocks and includes around it. Their loops and variables apply to it."""
_FOLDERS = {**SOURCE_FOLDERS, "unarchive": "files", "include_tasks": "tasks", "import_tasks": "tasks"}
_FIXED = ("inventory_hostname", "inventory_hostname_short", "inventory_dir", "playbook_dir")
"""The variables that no task can change."""
# From ansible-core 2.19 on, a template is evaluated only if it was loaded as one.
_TRUSTED = {"trusted_as_template": True} if hasattr(template, "trust_as_template") else {}


class Sources:
    """Follows the names in task files, as far as the ``variables`` tell before any task has run."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        self._templar, self._variables = templar, variables
        self._followed: set[tuple[str, str]] = set()
        self._role_folders = list(constants.DEFAULT_ROLES_PATH)

    def of_file(self, file: str, folders: Sequence[str], around: Tasks = ()) -> Iterator[str]:
        """Yield a task file and all that it names. ``folders`` are those of the files and roles that include it."""
        tasks = _load(file) or []
        # A pattern such as *.yml also matches inventories and playbooks.
        if isinstance(tasks, list) and not any(isinstance(task, dict) and "hosts" in task for task in tasks):
            yield file
            yield from self._of_tasks(tasks, [os.path.dirname(file), *folders], around)

    def _of_tasks(self, tasks: Any, folders: Sequence[str], around: Tasks) -> Iterator[str]:
        for task in tasks or ():
            # The plan reports a malformed task.
            with contextlib.suppress(AnsibleError, AttributeError, LookupError, TypeError, ValueError):
                for section in SECTIONS:
                    yield from self._of_tasks(task.get(section), folders, [*around, task])
                yield from () if "block" in task else self._of_task([*around, task], folders)

    def _of_task(self, tasks: Tasks, folders: Sequence[str]) -> Iterator[str]:
        module, given, _delegate = ModuleArgsParser(tasks[-1]).parse(skip_action_validation=True)
        action = module.removeprefix("ansible.builtin.").removeprefix("ansible.legacy.")
        name = next((given[key] for key in ("src", "file", "dir", "cmd", "_raw_params") if key in given), "")
        if action in ("include_role", "import_role"):
            yield from self._of_role(given.get("name") or given["role"], tasks, folders)
        elif action in _FOLDERS and name and not given.get("remote_src"):
            names, pattern = self._evaluated(name, tasks), self._pattern(name)
            if action == "script":
                names, pattern = [shlex.split(command)[0] for command in names], shlex.split(pattern)[0]
            inner = [os.path.join(folder, _FOLDERS[action]) for folder in folders]
            if _FOLDERS[action] == "tasks":
                inner.append("tasks")
            # A task may change a variable, so the pattern counts even if the names were found.
            found = [*_find(names, pattern, inner, folders), *_find([], pattern, inner, [])]
            for path in self._new(found, tasks):
                yield from self.of_file(path, folders, tasks) if _FOLDERS[action] == "tasks" else [path]

    def _of_role(self, name: str, tasks: Tasks, folders: Sequence[str]) -> Iterator[str]:
        names, collections = self._evaluated(name, tasks), getattr(sys.modules["ansible_collections"], "__path__", ())
        parts = [full_name.split(".") for full_name in names if full_name.count(".") == 2]
        names += [os.path.join(root, *part[:2], "roles", part[2]) for part in parts for root in collections]
        found = _find(names, self._pattern(name), self._role_folders, [os.curdir])
        for role in filter(os.path.isdir, self._new(found, tasks)):
            yield role
            # Ansible also looks for a dependency beside the role that has it.
            self._role_folders.append(os.path.dirname(role))
            for meta in map(_load, _matches(["meta/main.y*ml"], [role])):
                needed = (
                    dependency if isinstance(dependency, dict) else {"role": dependency}
                    for dependency in (meta or {}).get("dependencies") or ()
                )
                yield from self._of_tasks(
                    ({"import_role": dependency} for dependency in needed), [role, *folders], tasks
                )
            for file in _matches(["tasks/**/*.y*ml", "handlers/**/*.y*ml"], [role]):
                yield from self.of_file(file, [role, *folders], tasks)

    def _new(self, paths: Sequence[str], tasks: Tasks) -> Iterator[str]:
        """Yield each path once for each task that names it, because files may include each other."""
        for path in paths:
            if (key := (path, repr(tasks[-1]))) not in self._followed:
                self._followed.add(key)
                yield path

    def _evaluated(self, name: str, tasks: Tasks) -> list[str]:
        """Return the evaluated name for each item of the loops; nothing if the name needs a fact or a result."""

        def value(raw: Any, scope: Mapping[str, Any]) -> Any:
            return evaluate(self._templar.copy_with_new_env(available_variables={**self._variables, **scope}), raw)

        if "{" not in name:
            return [name]
        scopes: list[dict[str, Any]] = [{}]
        for task in tasks:
            scopes = [{**scope, **(task.get("vars") or {})} for scope in scopes]
            loop_var = (task.get("loop_control") or {}).get("loop_var", "item")
            # The patterns of with_fileglob become items, and are matched later.
            for loop in (task[key] for key in task if key == "loop" or key.startswith("with_")):
                with contextlib.suppress(AnsibleError):
                    scopes = [{**scope, loop_var: item} for scope in scopes for item in _flat(value(loop, scope))]
        with contextlib.suppress(AnsibleError):
            return sorted({str(value(name, scope) or "") for scope in scopes} - {"", "/"})
        return []

    def _pattern(self, name: str) -> str:
        """Return the name with a star for each part that may vary."""
        with contextlib.suppress(jinja2.TemplateSyntaxError):
            parts = (part for node in jinja2.Environment().parse(name).body for part in getattr(node, "nodes", [node]))
            fixed = {key: self._variables.get(key) for key in _FIXED}
            return "".join(getattr(part, "data", "") or fixed.get(getattr(part, "name", "")) or "*" for part in parts)
        return "*"


def _find(names: Sequence[str], pattern: str, inner: Sequence[str], outer: Sequence[str]) -> list[str]:
    """Return what has one of the ``names``, or else what matches the ``pattern``.

    A mere star counts only in the ``inner`` folders, such as files/. The ``outer`` ones may have the run's state and logs.
    """
    if found := _matches(names, [*inner, *outer]):
        return found
    if not pattern.strip("*/."):
        return _matches(["*"], inner)
    # A pattern such as /opt/* must not stand for whole trees.
    return [
        path for path in _matches([pattern], [*inner, *outer]) if os.path.isfile(path) or not os.path.isabs(pattern)
    ]


def _matches(patterns: Sequence[str], folders: Sequence[str]) -> list[str]:
    places = (
        os.path.join(folder, os.path.expanduser(pattern)).replace("[", "[[]")
        for pattern in patterns
        for folder in folders
    )
    found = (os.path.abspath(path) for place in places for path in sorted(glob.glob(place, recursive="/**/" in place)))
    return [path for path in found if not is_of_the_collection(path)]


def _flat(items: Any) -> list[Any]:
    return [leaf for part in items for leaf in _flat(part)] if isinstance(items, list) else [items]


def _load(file: str) -> Any:
    """Return the content of a YAML file; ``None`` if it is malformed or encrypted."""
    with contextlib.suppress(AnsibleError, OSError):
        return DataLoader().load_from_file(file, **_TRUSTED)
    return None
