# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files of a report: their names, and how they are written.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from datetime import datetime
from pathlib import Path

from .._common.files import replace_file

ENDINGS = {"html": "html", "markdown": "md"}
"""Format of a file -> its extension."""

LONGEST_NAME = 120
LONGEST_PART = 48
_MODE = 0o644
_FOLDER_MODE = 0o755


def distinct(name: str) -> str:
    """Make a master or host name safe for use in a file name.

    A name that has to be altered gets a hash suffix, so that ``a/b`` and ``a:b`` do not overwrite each other's report.
    """
    plain = re.sub(r"[^A-Za-z0-9._-]+", "_", name)
    if plain == name and len(name) <= LONGEST_PART:
        return name
    return f"{plain[: LONGEST_PART - 9]}_{hashlib.sha256(name.encode(errors='replace')).hexdigest()[:8]}"


def file_name(wanted: str, master_name: str, made_at: datetime) -> str:
    """Return the report's file name without extension: ``wanted``, or else the master's name and a timestamp.

    Characters that could lead out of the folder, such as slashes and leading dots, are replaced or removed.
    """
    name = wanted or f"{master_name or 'master'}-{made_at:%Y%m%dT%H%M%SZ}"
    return re.sub(r"^[._-]+", "", re.sub(r"[^A-Za-z0-9._-]+", "_", name))[:LONGEST_NAME] or "report"


def write(folder: Path, name: str, texts: Mapping[str, str]) -> dict[str, str]:
    """Write a file for each format, and return the path of each file by its format.

    The folder is made if it is missing.

    An existing file is replaced as a whole, so nobody ever reads half of one.

    Raises:
        OSError: The folder or a file cannot be written.
    """
    if not folder.is_dir():
        # The report of another host may make the folder at the same time.
        folder.mkdir(parents=True, exist_ok=True)
        folder.chmod(_FOLDER_MODE)
    files = {}
    for wanted, text in texts.items():
        path = folder / f"{name}.{ENDINGS[wanted]}"
        replace_file(path, text, _MODE)
        files[wanted] = str(path)
    return files
