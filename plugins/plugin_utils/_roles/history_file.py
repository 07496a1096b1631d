# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The file of the history, on the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any


def full_path(given: str) -> str:
    """Resolve ``~`` and symlinks in a path. A relative path starts at the folder in which Ansible was started."""
    return os.path.realpath(os.path.expanduser(given))


def read_text(given: str) -> str:
    """Read the history file as UTF-8. Invalid bytes are replaced, so they damage only their own line.

    Raises:
        ValueError: No file is named, or it cannot be read.
    """
    if not given.strip():
        raise ValueError(
            "no file is named. Give the history_file that your switchovers use, for example -e "
            "history_file=~/moves.jsonl."
        )
    path = full_path(given)
    try:
        return Path(path).read_text("utf-8-sig", "replace")
    except FileNotFoundError as error:
        raise ValueError(f"there is no file {path}. The first switchover with this history_file creates it.") from error
    except OSError as error:
        raise ValueError(f"{path} cannot be read: {error.strerror}. Set history_file to a readable file.") from error


def append(given: str, records: Sequence[Mapping[str, Any]]) -> None:
    """Append records to the history file in one write, so that parallel runs do not lose each other's lines.

    They start on a new line, even if the last line is truncated.

    A record whose ``id`` the file has already is left out.

    Raises:
        OSError: The file cannot be written.
    """
    path = full_path(given)
    known = _ids(path) if any(record.get("id") for record in records) else set()
    lines = "".join(json.dumps(record) + "\n" for record in records if record.get("id") not in known)
    if lines:
        start = "" if _last_byte(path) in (b"", b"\n") else "\n"
        try:
            with open(path, "ab") as file:
                file.write((start + lines).encode())
        except OSError as error:
            raise OSError(error.errno, error.strerror, path) from error


def _ids(path: str) -> set[str]:
    """Return the ids of the complete records in the history file; none if it is unreadable or a pipe."""
    try:
        content = Path(path).read_bytes() if os.path.isfile(path) else b""
    except OSError:
        return set()
    return {found.decode() for found in re.findall(rb'"id": "(\w+)"[^{}\n]*\}', content)}


def _last_byte(path: str) -> bytes:
    """Return the last byte of a file, or ``b""`` if it is empty or unreadable.

    The write that follows reports errors.
    """
    try:
        with open(path, "rb", opener=lambda name, flags: os.open(name, flags | os.O_NONBLOCK)) as file:
            file.seek(-1, os.SEEK_END)
            return file.read(1)
    except OSError:
        return b""
