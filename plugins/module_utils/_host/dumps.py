# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Copies a node's dump file to where neither its resync nor the removal of its container can reach it.

This module is private to the collection redis_ha.sentinel.
"""

import contextlib
import os
import shutil
from typing import Dict

from .containers import inspect
from .machine import Machine

_SAVE_ENDS_WITHIN_S = 60
"""A node notes the time of a save only when the disk has taken all of it."""


def keep_dump(machine: Machine, container: str, pid: str, file: str, saved_s: int, name: str) -> Dict[str, str]:
    """Copy ``file`` into the user's home folder, as ``name``. Return the path of the ``copy``, or the ``fault``."""
    found = inspect(machine, *container.split("/", 1)) if container else None
    if container and not found:
        # ``pid`` is from inside the container, so on the host it may lead to another node's dump.
        return {"fault": f"the container {container} cannot be inspected"}
    # A container or a unit may have its own view of the files.
    source = f"/proc/{found[0]['State']['Pid'] if found else pid}/root{file}"
    home = os.path.expanduser("~")
    try:
        saved = os.stat(source)
        if saved.st_mtime < saved_s - _SAVE_ENDS_WITHIN_S:
            return {"fault": f"{file} on the host is older than its save"}
        if shutil.disk_usage(home).free < 2 * saved.st_size:
            return {"fault": f"a copy would take over half of the free space in {home}"}
        _copy(source, os.path.join(home, name))
    except OSError as error:
        return {"fault": f"{file} cannot be copied to {home}: {error.strerror}"}
    return {"copy": os.path.join(home, name)}


def _copy(source: str, path: str) -> None:
    """Write a new file that only its owner can read. It is on the disk afterwards, or does not exist."""
    with open(source, "rb") as dump, open(
        os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb"
    ) as copy, contextlib.ExitStack() as on_failure:
        on_failure.callback(os.unlink, path)
        shutil.copyfileobj(dump, copy)
        copy.flush()
        os.fsync(copy.fileno())
        on_failure.pop_all()
