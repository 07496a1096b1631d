# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The file of the history, on the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import codecs
import json
import os
import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any


def full_path(given: str) -> str:
    """A relative path begins in the folder in which Ansible was started."""
    return os.path.realpath(os.path.expanduser(given))


def read_text(given: str) -> str:
    """The text of the file. Bytes that are no text spoil only their own line.

    Raises:
        ValueError: No file is named, or it cannot be read.
    """
    if not given.strip():
        raise ValueError("no file is named. Name it as for the moves, for example -e history_file=~/moves.jsonl.")
    path = full_path(given)
    try:
        with open(path, "rb") as file:
            content = file.read()
    except FileNotFoundError as error:
        raise ValueError(f"there is no file {path}. The first move with this history_file creates it.") from error
    except OSError as error:
        raise ValueError(f"{path} cannot be read: {error.strerror}. Name the file of the history.") from error
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        raise ValueError(f"{path} is in UTF-16, and moves are added to it in UTF-8. Save it as UTF-8.")
    return content.decode(errors="replace")


def append(given: str, records: Sequence[Mapping[str, Any]]) -> None:
    """Add records in one write, so that two runs in parallel do not lose each other's lines. They begin on a new line, even after a torn one.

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
    """The ids of the whole lines of the file. It has none if it cannot be read, or is a pipe."""
    try:
        content = Path(path).read_bytes() if os.path.isfile(path) else b""
    except OSError:
        return set()
    return {found.decode() for found in re.findall(rb'"id": "(\w+)"[^{}\n]*\}', content)}


def _last_byte(path: str) -> bytes:
    """The last byte of the file. It is empty if the file is, or if it cannot be read: then the attempt to write tells what is wrong."""
    try:
        with open(path, "rb", opener=lambda name, flags: os.open(name, flags | os.O_NONBLOCK)) as file:
            file.seek(-1, os.SEEK_END)
            return file.read(1)
    except OSError:
        return b""
