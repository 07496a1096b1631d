# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Prints a run's summary when Ansible exits, if the task that shows it was never reached.

No task runs after a host has become unreachable, after an included file has been rejected, or after Ctrl-C. So a task
leaves the lines in Ansible's temporary folder beforehand, and the task that ends the run withdraws them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import atexit
import contextlib
import hashlib
from collections.abc import Sequence
from pathlib import Path

from ansible import constants
from ansible.utils.display import Display

from .._common.display import show
from .._common.files import replace_file

_PREFIX = "redis_ha_last_words_"


def _path(key: Sequence[str]) -> Path:
    digest = hashlib.sha256("\n".join(key).encode(errors="replace")).hexdigest()
    return Path(constants.DEFAULT_LOCAL_TMP, _PREFIX + digest)


def leave(key: Sequence[str], text: str) -> None:
    """Have ``text`` printed at the end, in place of what was left under this ``key`` before."""
    # A full disk is no reason to stop a maintenance. But an outdated summary must not stay.
    try:
        replace_file(_path(key), text, 0o600)
    except OSError:
        withdraw(key)


def withdraw(key: Sequence[str]) -> None:
    """Take back what was left under this ``key``, if anything."""
    with contextlib.suppress(OSError):
        _path(key).unlink()


# Ansible loads an action plugin in its main process before it forks for the task, and the forks run no exit handlers.
# Its own handler, which removes the folder, is older and so runs later.
@atexit.register
def _print_what_is_left() -> None:
    for path in sorted(Path(constants.DEFAULT_LOCAL_TMP).glob(f"{_PREFIX}{'?' * 64}")):
        show(Display(), path.read_text(encoding="utf-8"))
