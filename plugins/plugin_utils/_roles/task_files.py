# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds and reads the operator's own task files. Ansible would look for them in the collection, where the playbooks are.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from typing import Any

from .._common.results import Result
from .._common.text import inert
from .kinds import READY_MADE
from .task_syntax import Fault, TaskReader, is_of_the_collection

_IN_ORDER = ("before_tasks", "maintenance_tasks", "stop_sentinel_tasks", "after_tasks", "failure_tasks")


def find(options: Result, role: str, search_path: Sequence[str], playbooks: Sequence[str] = ()) -> dict[str, Any]:
    """Find the file of each option that ends in ``_tasks``.

    Args:
        options: The options of a role.
        role: Its name.
        search_path: The folders in which Ansible looks for the files of the task.
        playbooks: The playbooks on the command line.

    Returns:
        ``files``: option -> the file to include, empty if the option is. ``missing``: option -> a sentence if the file
        does not exist, else empty.
    """
    own = [folder for folder in map(str, search_path) if not is_of_the_collection(folder)]
    folders = [*(os.path.join(folder, below) for folder in own for below in ("tasks", "")), *_beside(playbooks)]
    folders = [folder for folder in dict.fromkeys(map(os.path.normpath, folders)) if os.path.isdir(folder)]
    missing = {name: "" for name in options if name.endswith("_tasks")}
    files = {}
    for option in missing:
        asked = str(options[option] or "")
        if not asked or (option == "maintenance_tasks" and asked in READY_MADE):
            files[option] = asked and READY_MADE[asked].file
            continue
        places = list(
            dict.fromkeys(os.path.abspath(os.path.join(folder, os.path.expanduser(asked))) for folder in folders)
        )
        files[option] = next(filter(os.path.isfile, places), places[0])
        if not os.path.isfile(files[option]):
            missing[option] = f"{role}_{option}: the file {asked} was not found. Searched: {', '.join(places)}."
    return {"files": files, "missing": missing}


def examine(options: Result, role: str, search_path: Sequence[str], playbooks: Sequence[str] = ()) -> dict[str, Any]:
    """Find the task files like :func:`find`, and read them.

    Returns:
        Also ``rejected``: option -> cause and remedy if Ansible is sure to fail on that file, else empty. And
        ``warnings`` about the faults that may do no harm.
    """
    found = find(options, role, search_path, playbooks)
    rejected, warnings = dict.fromkeys(found["files"], ""), []
    own = [name for name in _IN_ORDER if os.path.isabs(found["files"].get(name, ""))]
    may_have_handlers = False
    for option in own:
        reader = TaskReader(role, list(map(str, search_path)))
        faults = [] if found["missing"][option] else list(dict.fromkeys(reader.faults(found["files"][option])))
        # A role leaves its handlers in the play, also for the later files.
        may_have_handlers |= reader.may_have_handlers or bool(found["missing"][option])
        faults = [fault for fault in faults if not (fault.needs_handler and may_have_handlers)]
        # The tasks of an earlier file may install what a later one lacks.
        sure = [fault for fault in faults if fault.is_reached and (option == own[0] or not fault.is_lack)]
        # The role failover loads its failure tasks in every run, but a good run does not run them.
        sure = [fault for fault in sure if not (fault.can_load and option == "failure_tasks")]
        if sure:
            rejected[option] = _sentences(f"{role}_{option}", sure[0])
        else:
            warnings += [_sentences(f"{role}_{option} may fail", fault) for fault in faults]
    return {**found, "rejected": rejected, "warnings": warnings}


def _sentences(subject: str, fault: Fault) -> str:
    # The cause may quote a template, which Ansible up to 2.18 would evaluate in the result of a filter.
    return inert(f"{subject}: {fault.cause}. {fault.remedy}.")


def _beside(playbooks: Sequence[str]) -> list[str]:
    """Return the folder in which Ansible was started, and those of the playbooks on its command line."""
    return [os.getcwd(), *(os.path.dirname(os.path.abspath(path)) for path in playbooks if os.path.isfile(path))]
