# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the files that a local node's ``redis.conf`` includes, which no Redis command shows.

Only file names are returned, never their contents.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Mapping

_INCLUDE = re.compile(r"""^[ \t]*include[ \t]+["']?(.+?)["']?[ \t]*$""", re.IGNORECASE | re.MULTILINE)
_NOT_REPEATABLE = {
    name: re.compile(rf"^[ \t]*{name}[ \t]", re.IGNORECASE | re.MULTILINE) for name in ("user", "loadmodule")
}
"""CONFIG REWRITE copies these directives into the main file, and a node does not start with the same one twice."""


def included_directives(info: Mapping[str, str]) -> dict[str, tuple[str, ...]]:
    """Return the included configuration files that have ``user`` or ``loadmodule`` lines, by directive.

    ``CONFIG REWRITE`` would duplicate those lines, and the node would not restart. ``info`` is the ``INFO`` of a node
    on this host. Unreadable files are skipped.
    """
    main, process = info.get("config_file", ""), f"/proc/{info.get('process_id')}"
    title = _read(f"{process}/cmdline")
    # A node in a container has its own process ids and its own files.
    if not main or not (f":{info.get('tcp_port')}" in title or main in title):
        return {}
    texts: dict[str, str] = {}
    waiting = [main]
    while waiting:
        path = waiting.pop()
        if path not in texts:
            texts[path] = _read(path)
            patterns = (os.path.join(process, "cwd", pattern) for pattern in _INCLUDE.findall(texts[path]))
            waiting += [os.path.realpath(found) for pattern in patterns for found in glob.glob(pattern)]
    del texts[main]
    return {
        name: files
        for name, line in _NOT_REPEATABLE.items()
        if (files := tuple(sorted(path for path, text in texts.items() if line.search(text))))
    }


def _read(path: str) -> str:
    """Return the text of a regular file, or an empty string if it cannot be read."""
    try:
        if not os.path.isfile(path):
            return ""
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""
