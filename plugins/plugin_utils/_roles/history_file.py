# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The file of the history, on the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import codecs
import os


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
        raise ValueError(f"there is no file {path}. The first move with this history_file makes it.") from error
    except OSError as error:
        raise ValueError(f"{path} cannot be read: {error.strerror}. Name the file of the history.") from error
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        raise ValueError(f"{path} is in UTF-16, and moves are added to it in UTF-8. Save it as UTF-8.")
    return content.decode(errors="replace")


def last_byte(given: str) -> bytes:
    """The last byte of the file. It is empty if the file is, or if it cannot be read: then the attempt to write tells what is wrong."""
    try:
        with open(full_path(given), "rb", opener=lambda path, flags: os.open(path, flags | os.O_NONBLOCK)) as file:
            file.seek(-1, os.SEEK_END)
            return file.read(1)
    except OSError:
        return b""
