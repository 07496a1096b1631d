# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables and files that a user's maintenance tasks are given, and a digest from which a resumed run sees a change.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import glob
import hashlib
import json
import os
import re
import secrets
import zlib
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from .._guard.catalog import all_names
from .._guard.inventory import Inventory
from .._guard.resolver import OptionError
from .._guard.variables import Variables
from .task_sources import Sources

_OF_THE_RUN = re.compile(
    r"(ansible|awx|tower|redis_ha|inventory|role)_.*|__.*|groups|hostvars|vars|omit|play_hosts|playbook_dir|environment"
)
"""What says how the run logs in or was started. Mending that must not repeat a finished host."""
_VARYING = re.compile(r"\bnow\(|\bpipe\W+date\b|\|\s*[\w.]*(strftime|random|shuffle|union|intersect|difference)\b")
"""What makes a template give another value in each run. The filters for sets return their items in any order."""
_FURTHER_FILE = re.compile(
    rb"""(?:\{%[-+]?\s*(?:include|import|from|extends)|\(\s*['"][\w.]*(?:file|template|unvault)['"]\s*,)"""
    rb"""\s*(?:\w+\s*[~+]\s*)?['"]([^'"\0]+)(?:['"]\s*([~+]))?"""
    rb"|(?<![\w./-])([\w./-]+\.j2)\b"
)
"""A file that a template includes or that a lookup reads, or a template whose folder is a variable.

If a variable is appended to the name, that is only its beginning.
"""
_MOST_TEXT_BYTES = 2**20
"""A larger file is a package or an archive, and names no variable."""
_ROUNDS = 600_000
"""A variable may be a password, so guessing it from the state file must be slow."""


def given_to_tasks(variables: Variables, templar: Any, task_file: str) -> dict[str, Any]:
    """Return the extra variables, those of the inventory or the play that the tasks name, and their files' checksums.

    Facts and results are left out, because they change with the maintenance itself. So are the collection's options.
    If the files use ``hostvars``, the named variables of every host count. The ``task_file`` has a checksum of its own
    in the state file.
    """
    inventory, own = Inventory(variables.all), variables.all["inventory_hostname"]
    # Only the resumed run may find facts in a cache, and both runs must look at the same files.
    facts = {f"{prefix}{fact}" for fact in variables.all.get("ansible_facts", ()) for prefix in ("", "ansible_")}
    unsteady = {"ansible_facts", *facts, *inventory.set_by_tasks(own)} - variables.extra
    steady = {name: value for name, value in variables.all.items() if name not in unsteady}
    sources = list(dict.fromkeys(Sources(templar, steady).of_file(task_file, [])))
    named: set[str] = set()
    checksums = []
    for content in contents(sources, variables.all["ansible_search_path"]):
        checksums.append(zlib.crc32(content))
        named.update(map(bytes.decode, re.findall(rb"\w+", content) if len(content) < _MOST_TEXT_BYTES else ()))
    counted = _counted(inventory, own, variables.all.keys())
    values = steady_values(variables, counted & (variables.extra | named), counted)
    for host in variables.all["groups"]["all"] if "hostvars" in named else ():
        # Another environment may have a vault whose password this run lacks.
        with contextlib.suppress(AnsibleError):
            raw = inventory.variables(host)
            names = sorted(_counted(inventory, host, raw.keys() & named))
            values |= {f"{name} of {host}": json.dumps(raw[name], skipkeys=True, default=str) for name in names}
    return values | {f"file {number}": checksum for number, checksum in enumerate(checksums[1:])}


def contents(sources: Sequence[str], search_path: Sequence[str]) -> Iterator[bytes]:
    """Yield the content of each file in the ``sources``, and of the files that these read on the controller."""
    files = [
        path
        for source in map(Path, sources)
        for path in [source, *sorted(source.rglob("*"))]
        if ".git" not in path.parts
    ]
    for file in (path for path in files if os.path.isfile(path) and os.access(path, os.R_OK)):
        yield (content := file.read_bytes())
        for begin, operator, other in _FURTHER_FILE.findall(content) if len(content) < _MOST_TEXT_BYTES else ():
            name = glob.escape(os.fsdecode(begin + other)) + ("*" if operator and begin.strip(b"./") else "")
            folders = [
                Path(folder, below)
                for folder in (str(file.parent), *search_path)
                for below in ("", "files", "templates")
            ]
            patterns = (
                os.path.join(glob.escape(str(folder)), end) for folder in folders for end in (name, name.lstrip("/"))
            )
            places = (Path(os.path.abspath(match)) for pattern in patterns for match in sorted(glob.glob(pattern)))
            files += [place for place in dict.fromkeys(places) if place not in files]


def _counted(inventory: Inventory, host: str, names: Set[str]) -> set[str]:
    results = inventory.set_by_tasks(host).keys() - inventory.extra.keys()
    given = names - results - (all_names() - {"rolling_packages"})
    return {name for name in given if not _OF_THE_RUN.fullmatch(name)}


def steady_values(variables: Variables, names: Iterable[str], counted: Set[str]) -> dict[str, Any]:
    """Return the values of these variables, in a form that is the same in each run unless the user has changed them.

    A variable that varies by itself is given by its template, and by the ``counted`` variables that it is made of.
    """

    def template(name: str) -> str:
        text = json.dumps(variables.raw(name), skipkeys=True, default=lambda _encrypted: "")
        return text if re.search("{[{%]", text) else ""

    def parts(name: str) -> list[str]:
        found = [name]
        for part in found:
            found += set(re.findall(r"\w+", template(part))).intersection(counted).difference(found)
        return found

    def varies(name: str) -> bool:
        return any(_VARYING.search(template(part)) for part in parts(name))

    wanted = {part for name in names for part in (parts(name) if varies(name) else [name])}
    return {name: variables.raw(name) if varies(name) else _value(variables, name) for name in wanted}


def digest(given: Mapping[str, Any], earlier: str) -> str:
    """Return a salt and the hash of these variables. The salt is that of an ``earlier`` digest, if there is one."""
    salt = earlier.partition(":")[0] or secrets.token_hex(16)
    text = json.dumps(sorted(given.items()), default=str)
    return f"{salt}:{hashlib.pbkdf2_hmac('sha256', text.encode(), salt.encode(), _ROUNDS if given else 1).hex()}"


def _value(variables: Variables, name: str) -> Any:
    try:
        return variables.value(name)
    except OptionError:
        # It may need a fact that the tasks gather.
        return variables.raw(name)
