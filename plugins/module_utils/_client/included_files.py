# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the files that a local node's ``redis.conf`` includes or loads as modules, which no Redis command shows.

Only file names are returned, never their contents.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import glob
import os
import re
import time
from collections.abc import Mapping

_INCLUDE = re.compile(r"""^[ \t]*include[ \t]+["']?(.+?)["']?[ \t]*$""", re.IGNORECASE | re.MULTILINE)
_MODULE = re.compile(r"""^[ \t]*loadmodule[ \t]+(?:"(.+?)"|'(.+?)'|(\S+))""", re.IGNORECASE | re.MULTILINE)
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
    if not _has_file_here(info):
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


def modules_in_file(info: Mapping[str, str]) -> tuple[str, ...] | None:
    """Return the paths of the modules that a node on this host loaded from its configuration file when it started.

    Return ``None`` if that is unknown: the file cannot be read, includes others, or has changed since the start.
    """
    text = _read(info["config_file"]) if _has_file_here(info) else ""
    if not text or _INCLUDE.search(text) or not _is_older_than_process(info["config_file"], info["process_id"]):
        return None
    return tuple("".join(spellings) for spellings in _MODULE.findall(text))


def _has_file_here(info: Mapping[str, str]) -> bool:
    """Return whether a node's configuration file is on this host. A container has its own process ids and files."""
    main, title = info.get("config_file", ""), _read(f"/proc/{info.get('process_id')}/cmdline")
    return bool(main) and (f":{info.get('tcp_port')}" in title or main in title)


def _is_older_than_process(path: str, process_id: str) -> bool:
    try:
        # Field 22 of proc_pid_stat(5) is the start, in clock ticks since the boot, rounded down.
        ticks = int(_read(f"/proc/{process_id}/stat").rpartition(")")[2].split()[19]) + 1
        booted_s = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
        return os.stat(path).st_ctime <= booted_s + ticks / os.sysconf("SC_CLK_TCK")
    except (OSError, IndexError):
        return False


def _read(path: str) -> str:
    """Return the text of a regular file, or an empty string if it cannot be read."""
    try:
        if not os.path.isfile(path):
            return ""
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""
