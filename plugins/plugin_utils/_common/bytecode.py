# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keep the bytecode of the private packages from one process on the controller to the next.

The cache is in Ansible's home folder, because the collection may be read-only, and ansible-galaxy takes a new file in
it for a modification.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
import marshal
import os
import stat
import sys
from collections.abc import Iterator, Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import MAGIC_NUMBER, cache_from_source, source_hash, spec_from_file_location
from types import CodeType
from typing import cast

FOLDER = "redis_ha_bytecode"
_HASH_BYTES = 8
_CHECKED_HASH = b"\3\0\0\0"
"""The flags of a file that ``compileall --invalidation-mode checked-hash`` has written; see PEP 552."""


@contextlib.contextmanager
def _trusted(folder: str) -> Iterator[int]:
    """Open a folder that only this user or root can write. The descriptor stays with the folder after a rename."""
    descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        found = os.fstat(descriptor)
        if found.st_uid not in (0, os.geteuid()) or found.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
            raise PermissionError(folder)
        yield descriptor
    finally:
        os.close(descriptor)


def _read(folder: str, name: str) -> bytes:
    with _trusted(folder) as at, open(name, "rb", opener=functools.partial(os.open, dir_fd=at)) as file:
        return file.read()


def _write(folder: str, name: str, data: bytes) -> None:
    home = os.path.dirname(folder)
    # With become, root may have the user's HOME, and must leave nothing there that the user cannot delete.
    if os.stat(home).st_uid != os.geteuid():
        return
    os.makedirs(folder, 0o700, exist_ok=True)
    # A reader may see half of the file, or a mix of two writers. Its hash then shows that.
    with _trusted(folder) as at, open(name, "wb", opener=functools.partial(os.open, mode=0o600, dir_fd=at)) as file:
        file.write(data)


def _installed(path: str, source: bytes) -> CodeType | None:
    """Return the code in ``__pycache__``, if it was compiled from this source when it was installed, as in AWX's image."""
    header = MAGIC_NUMBER + _CHECKED_HASH + source_hash(source)
    with contextlib.suppress(EOFError, OSError, TypeError, ValueError):
        data = _read(*os.path.split(cache_from_source(path)))
        if data.startswith(header) and isinstance(code := marshal.loads(data[len(header) :]), CodeType):
            return code
    return None


class _Loader(SourceFileLoader):
    """Loads one file. Its entry in the cache is a hash of its path, its source and its bytecode, and then the bytecode."""

    def get_code(self, fullname: str) -> CodeType:
        folder = os.path.join(os.path.expanduser(os.environ.get("ANSIBLE_HOME") or "~/.ansible"), FOLDER)
        # One entry for each module and Python, so that upgrades do not make the cache grow.
        name = f"{fullname.partition('.plugins.')[2]}.{sys.implementation.cache_tag}-{sys.flags.optimize}"
        source = self.get_data(self.path)
        origin = os.fsencode(self.path) + source
        with contextlib.suppress(OSError):
            entry = _read(folder, name)
            if entry[:_HASH_BYTES] == source_hash(origin + entry[_HASH_BYTES:]):
                return cast(CodeType, marshal.loads(entry[_HASH_BYTES:]))
        code = _installed(self.path, source) or self.source_to_code(source, self.path)
        if not sys.flags.dont_write_bytecode:
            bytecode = marshal.dumps(code)
            with contextlib.suppress(OSError):
                _write(folder, name, source_hash(origin + bytecode) + bytecode)
        return code


class _Finder:
    """Finds the files of the private packages, and leaves every other import to Python."""

    def __init__(self, plugins: str) -> None:
        self._prefixes = (f"{plugins}.module_utils.", f"{plugins}.plugin_utils.")

    def find_spec(self, fullname: str, path: Sequence[str] | None, _target: object = None) -> ModuleSpec | None:
        if fullname.startswith(self._prefixes):
            for folder in path or ():
                if os.path.isfile(file := os.path.join(folder, f"{fullname.rpartition('.')[2]}.py")):
                    return spec_from_file_location(fullname, file, loader=_Loader(fullname, file))
        return None


@functools.cache
def keep_bytecode(plugins: str) -> None:
    """From now on, load the private packages of ``plugins`` through the cache. No plugin may call this as it is imported."""
    sys.meta_path.insert(0, _Finder(plugins))
