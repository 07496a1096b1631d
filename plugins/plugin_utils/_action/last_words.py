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
import json
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.utils.display import Display

from ...module_utils._input.times import in_utc
from .._common.display import show
from .._common.files import replace_file
from .._roles import history_file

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


def leave_records(key: Sequence[str], history: str, records: Sequence[Mapping[str, Any]]) -> None:
    """Have ``records`` appended to the history file at the end. One without an end gets the time of then."""
    with contextlib.suppress(OSError):
        replace_file(_path(key).with_suffix(".json"), json.dumps([history, records]), 0o600)


def withdraw(key: Sequence[str]) -> None:
    """Take back what was left under this ``key``, if anything."""
    for path in (_path(key), _path(key).with_suffix(".json")):
        with contextlib.suppress(OSError):
            path.unlink()


# Ansible loads an action plugin in its main process before it forks for the task, and the forks run no exit handlers.
# Its own handler, which removes the folder, is older and so runs later.
@atexit.register
def _print_what_is_left() -> None:
    for path in sorted(Path(constants.DEFAULT_LOCAL_TMP).glob(f"{_PREFIX}{'?' * 64}")):
        show(Display(), path.read_text(encoding="utf-8"))
    for path in Path(constants.DEFAULT_LOCAL_TMP).glob(f"{_PREFIX}*.json"):
        history, records = json.loads(path.read_text(encoding="utf-8"))
        with contextlib.suppress(OSError):
            history_file.append(
                history, [{**record, "ended_at": record["ended_at"] or in_utc(time.time())} for record in records]
            )
