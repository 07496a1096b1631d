# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the operator's task files as Ansible will, but runs and evaluates nothing in them.

Ansible loads a file only when it includes it, and a malformed one then ends the whole run without a summary.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator, Mapping, Sequence
from itertools import accumulate
from pathlib import Path
from typing import Any, NamedTuple

from ansible import constants
from ansible.errors import AnsibleError, AnsibleFileNotFound
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.mod_args import ModuleArgsParser
from ansible.playbook.block import Block
from ansible.playbook.role_include import IncludeRole
from ansible.playbook.task import Task
from ansible.playbook.task_include import TaskInclude
from ansible.plugins.loader import lookup_loader

SECTIONS = ("block", "rescue", "always")
_INCLUDES = ("include_tasks", "import_tasks")
_ROLE_INCLUDES = ("include_role", "import_role")
# Up to ansible-core 2.18, an import_playbook fails as soon as the file is loaded.
_OF_A_PLAYBOOK = {"hosts", "import_playbook", "ansible.builtin.import_playbook"}
SOURCE_FOLDERS = {"template": "templates", "copy": "files", "script": "files", "include_vars": "vars"}
_COLLECTION = Path(__file__).resolve().parents[3]


class Fault(NamedTuple):
    """Why Ansible would reject a task file, and what to do about it.

    Attributes:
        is_lack: Whether a module, a lookup or a file is missing, which earlier tasks could still provide.
        is_reached: Whether Ansible is sure to meet the fault if it runs the file. It may skip an ``include_tasks``.
        can_load: Whether the file can still be loaded, and fails only when it runs.
        needs_handler: Whether it is a ``notify``, which is no fault if the play has the handler.
    """

    cause: str
    remedy: str = "Correct that file"
    is_lack: bool = False
    is_reached: bool = True
    can_load: bool = False
    needs_handler: bool = False


class TaskReader:
    """Finds the faults of one task file, and of the files that it names without a template.

    Args:
        role: The role of this collection that includes the file.
        search_path: The ``ansible_search_path`` of its play, which ends with the folder of the playbook.
    """

    def __init__(self, role: str, search_path: Sequence[str]) -> None:
        self._role, self._loader = str(_COLLECTION / "roles" / role), DataLoader()
        self._loader.set_basedir(search_path[-1] if search_path else os.curdir)
        self._own_folders = [folder for folder in search_path if not is_of_the_collection(folder)]
        self._names: dict[str, str] = {}
        # A play of the user may know more short names of modules. Only the role rolling never runs in one.
        self._has_more_modules, self._has_role = role != "rolling", False
        self.may_have_handlers = role != "rolling"
        """Whether the play may have handlers: its own, or those of a role that the tasks read so far may include."""

    def faults(self, *files: str) -> Iterator[Fault]:
        """Yield the faults of the last of ``files``, which the others include."""
        path = files[-1]
        try:
            # A filter does not have the passwords of the vault.
            is_encrypted = Path(path).read_bytes().startswith(b"$ANSIBLE_VAULT")
            self.may_have_handlers |= is_encrypted
            tasks = None if is_encrypted else DataLoader().load_from_file(path)
        except OSError as error:
            yield Fault(f"{path} cannot be read ({error.strerror})", "Correct its permissions")
        except AnsibleError:
            # Ansible's message may quote a line with a secret.
            yield Fault(f"{path} is not valid YAML", "Correct that file; yamllint shows the line")
        else:
            # Ansible imports an empty mapping, although it does not include one.
            yield from self._in_tasks(files, tasks if len(files) == 1 else tasks or None)

    def _in_tasks(self, files: Sequence[str], tasks: Any) -> Iterator[Fault]:
        if not isinstance(tasks, (list, type(None))) or not all(
            task is None or isinstance(task, dict) for task in tasks or ()
        ):
            yield Fault(f"{files[-1]} has something other than a list of tasks", "Begin each task with a dash")
            return
        for task in (task for task in tasks or () if task is not None):
            try:
                # The groups in module_defaults can be resolved only within a play.
                yield from self._in_task(files, {key: value for key, value in task.items() if key != "module_defaults"})
            except AnsibleError as error:
                fault = self._unless_of_a_lookup(task, Fault(_rejection(files[-1], task, error)))
                yield _playbook(files[-1]) if _OF_A_PLAYBOOK & set(task) else fault
            except (AttributeError, TypeError, ValueError):
                # Ansible's classes are not made for use outside a play, so this proves nothing about the task.
                continue

    def _in_task(self, files: Sequence[str], task: dict[str, Any]) -> Iterator[Fault]:
        yield from _of_notify(files[-1], task)
        if Block.is_block(task):
            yield from self._in_block(files, task)
            return
        full_name, arguments, _delegate = ModuleArgsParser(task).parse(skip_action_validation=True)
        action = str(full_name).removeprefix("ansible.builtin.").removeprefix("ansible.legacy.")
        included_file = _included_file(action, arguments)
        self._note_additions(task, action, included_file)
        if action == "import_playbook":
            yield _playbook(files[-1])._replace(is_reached="when" not in task, can_load=True)
        elif action in _ROLE_INCLUDES:
            IncludeRole.load(task)
            yield from self._of_role(files[-1], arguments.get("name") or arguments.get("role"))
        elif action in _INCLUDES:
            TaskInclude.load(task)
            is_import = action == "import_tasks"
            for fault in self._in_named(files, included_file, is_import=is_import):
                yield fault._replace(is_reached=fault.is_reached and is_import)
        else:
            yield from self._in_module_task(files[-1], task, str(full_name))
            if action in SOURCE_FOLDERS and not arguments.get("remote_src"):
                yield from self._of_source(files[-1], action, arguments)

    def _in_block(self, files: Sequence[str], block: dict[str, Any]) -> Iterator[Fault]:
        keywords = {key: value for key, value in block.items() if key not in SECTIONS}
        Block.load(keywords | {"block": []})
        if "collections" in block:
            self._has_more_modules = True
        for section in SECTIONS:
            yield from self._in_tasks(files, block.get(section))

    def _note_additions(self, task: Mapping[str, Any], action: str, included_file: str) -> None:
        """Remember whether this task may add a role, modules or handlers to the play."""
        imports_tasks = action == "import_tasks"
        # A file whose name is a template is not read, so that file may bring any role.
        is_file_unread = "{" in included_file
        if action == "import_role" or (imports_tasks and is_file_unread):
            self._has_role = True
        # A role brings its modules and lookups along.
        if self._has_role or (imports_tasks and "collections" in task):
            self._has_more_modules = True
        if action in _ROLE_INCLUDES or is_file_unread:
            self.may_have_handlers = True

    def _of_source(self, path: str, action: str, arguments: Mapping[str, Any]) -> Iterator[Fault]:
        name = next((arguments[key] for key in ("src", "file", "cmd", "_raw_params") if key in arguments), None)
        # A value of the vault is no str, and cannot be decrypted here.
        if not isinstance(name, str) or not name.strip() or "{" in name:
            return
        name = shlex.split(name)[0] if action == "script" else name
        below, own = SOURCE_FOLDERS[action], [os.path.dirname(path), *self._own_folders]
        try:
            found = self._loader.path_dwim_relative_stack([self._role, *own], below, name)
        except AnsibleFileNotFound:
            yield _not_found(path, name, [place for folder in own for place in (os.path.join(folder, below), folder)])
        else:
            yield from _hidden(path, name, found)

    def _of_role(self, path: str, name: Any) -> Iterator[Fault]:
        # A template, or the full name of a collection's role.
        if not isinstance(name, str) or "{" in name or (name.count(".") > 1 and "/" not in name):
            return
        playbook = self._loader.get_basedir()
        folders = [os.path.join(playbook, "roles"), *constants.DEFAULT_ROLES_PATH, playbook, os.getcwd()]
        found = [place for folder in folders if os.path.exists(place := os.path.join(folder, os.path.expanduser(name)))]
        # A hook may well mean a role of this collection by its short name.
        if (ours := _COLLECTION / "roles" / name).is_dir():
            yield from _hidden(path, name, str(ours)) if found or os.path.isdir(f"roles/{name}") else ()
        elif not found:
            yield _not_found(path, name, folders)._replace(cause=f"{path} needs the role {name}, which was not found")

    def _in_module_task(self, path: str, task: dict[str, Any], module: str) -> Iterator[Fault]:
        try:
            Task.load(task)
        except AnsibleError as error:
            is_builtin = module.startswith("ansible.builtin.")
            is_short = "." not in module.removeprefix("ansible.legacy.")
            remedy = "Correct that task" if is_builtin else "Correct that task, or install its collection"
            is_reached = not (is_short and self._has_more_modules)
            yield self._unless_of_a_lookup(
                task, Fault(_rejection(path, task, error), remedy, not is_builtin, is_reached)
            )

    def _unless_of_a_lookup(self, task: dict[str, Any], fault: Fault) -> Fault:
        """Soften ``fault`` if the task loops over an unknown lookup, which a role or earlier tasks may bring."""
        if any(key.startswith("with_") and key.removeprefix("with_") not in lookup_loader for key in map(str, task)):
            return fault._replace(is_lack=True, is_reached=fault.is_reached and not self._has_role)
        return fault

    def _in_named(self, files: Sequence[str], name: str, is_import: bool) -> Iterator[Fault]:
        if "{" in name:
            return
        # Ansible goes outwards through the including files, by the names that they were included with.
        written = (os.path.dirname(self._names.get(file, file)) for file in reversed(files))
        outwards = accumulate(written, lambda inner, outer: os.path.join(outer, inner))
        folders = [*(os.path.join(self._role, "tasks", subfolder) for subfolder in outwards), *self._own_folders]
        folders.insert(len(folders) if is_import else 0, self._role)
        places = (self._loader.path_dwim_relative(folder, "tasks", name, is_role=not is_import) for folder in folders)
        found = next(map(os.path.abspath, filter(os.path.isfile, places)), "")
        if not found:
            yield _not_found(files[-1], name, [os.path.abspath("tasks"), os.path.dirname(files[0]), *self._own_folders])
        elif is_of_the_collection(found):
            yield from _hidden(files[-1], name, found)
        elif os.path.realpath(found) not in map(os.path.realpath, files):
            self._names[found] = name
            yield from self.faults(*files, found)


def is_of_the_collection(path: str) -> bool:
    """Return whether ``path`` is among the roles or playbooks of this collection."""
    return any(Path(path).resolve().is_relative_to(_COLLECTION / part) for part in ("roles", "playbooks"))


def _included_file(action: str, arguments: Mapping[str, Any]) -> str:
    """Return the file name that an ``include_tasks`` or ``import_tasks`` gives; empty for any other action."""
    if action not in _INCLUDES:
        return ""
    return str(arguments.get("_raw_params") or arguments.get("file"))


def _of_notify(path: str, task: Mapping[str, Any]) -> Iterator[Fault]:
    if task.get("notify"):
        yield Fault(
            f"{path} has a notify, but the playbook has no handlers, not even those of your earlier plays",
            "Put the task and its handler into a role, and include that role. Or make the handler an ordinary task",
            is_reached=bool(constants.ERROR_ON_MISSING_HANDLER),
            can_load=True,
            needs_handler=True,
        )


def _hidden(path: str, name: str, found: str) -> Iterator[Fault]:
    if is_of_the_collection(found) and not os.path.isabs(name):
        cause = f"{path} names {name}, for which Ansible takes the collection's {found}"
        yield Fault(cause, "Rename yours, or give its full path", is_reached=False)


def _not_found(path: str, name: str, folders: Sequence[str]) -> Fault:
    # This fault is never sure, because Ansible may know of further folders.
    own = ", ".join(dict.fromkeys(folder for folder in folders if not is_of_the_collection(folder)))
    remedy = f"Ansible looks in {own}. Put it there, or give its full path"
    remedy = "Correct that path" if os.path.isabs(os.path.expanduser(name)) else remedy
    return Fault(f"{path} needs {name}, which was not found", remedy, is_lack=True, is_reached=False)


def _playbook(path: str) -> Fault:
    return Fault(f"{path} is a playbook", "Name a file that has only the list of its tasks")


def _rejection(path: str, task: Mapping[str, Any], error: AnsibleError) -> str:
    """Return the first sentence of Ansible's message. The rest may quote the file."""
    said = str(error.message).strip().partition("\n")[0].partition(". ")[0].rstrip(".")
    which = f"the task '{task['name']}'" if task.get("name") else "a task"
    return f"Ansible rejects {which} in {path} ({said})"
