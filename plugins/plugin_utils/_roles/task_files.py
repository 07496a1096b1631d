# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the operator's own task files. Ansible would look for them in the collection, where the playbooks are.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from .._common.results import Result

READY_MADE = ("restart", "reboot", "upgrade")
"""The kinds of maintenance that come with the role rolling."""
_COLLECTION = Path(__file__).resolve().parents[3]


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
    own = [folder for folder in map(str, search_path) if not _is_of_the_collection(folder)]
    beside = [os.path.dirname(os.path.abspath(path)) for path in playbooks if os.path.isfile(path)]
    folders = [*(os.path.join(folder, below) for folder in own for below in ("tasks", "")), os.getcwd(), *beside]
    folders = [folder for folder in dict.fromkeys(map(os.path.normpath, folders)) if os.path.isdir(folder)]
    missing = {name: "" for name in options if name.endswith("_tasks")}
    files = {}
    for option in missing:
        asked = str(options[option] or "")
        if not asked or (option == "maintenance_tasks" and asked in READY_MADE):
            files[option] = asked and f"maintenance_{asked}.yml"
            continue
        places = list(
            dict.fromkeys(os.path.abspath(os.path.join(folder, os.path.expanduser(asked))) for folder in folders)
        )
        files[option] = next(filter(os.path.isfile, places), places[0])
        if not os.path.isfile(files[option]):
            missing[option] = f"{role}_{option}: the file {asked} was not found. Searched: {', '.join(places)}."
    return {"files": files, "missing": missing}


def _is_of_the_collection(folder: str) -> bool:
    return any(Path(folder).resolve().is_relative_to(_COLLECTION / part) for part in ("roles", "playbooks"))
