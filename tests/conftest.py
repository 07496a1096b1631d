# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Set-up for all tests: make the checkout importable as a collection, and skip tests that this machine cannot run.

A test that needs something unavailable is skipped with the reason. With CI=true it fails instead.
"""

from __future__ import annotations

import contextlib
import importlib
import os
import sys
from collections.abc import Generator
from pathlib import Path

import pytest

# pyproject.toml puts this folder on the path, but ansible-test does not read pyproject.toml.
sys.path.insert(0, str(Path(__file__).parent))

from lab.checkout import CHECKOUT, COLLECTIONS
from lab.errors import NotAvailableError, may_skip


def link_collection() -> None:
    """Make the checkout importable as ansible_collections.redis_ha.sentinel, whatever its folder is called."""
    link = COLLECTIONS / "ansible_collections" / "redis_ha" / "sentinel"
    link.parent.mkdir(parents=True, exist_ok=True)
    with contextlib.suppress(FileExistsError):
        link.symlink_to(os.path.relpath(CHECKOUT, link.parent.resolve()))
    # Python may have noted already that the folder did not exist.
    importlib.invalidate_caches()


def export_search_paths() -> None:
    """Let the programs that tests start find this checkout and its tools, as they do under make."""
    for variable, folders in (
        ("PATH", [Path(sys.executable).parent]),
        ("PYTHONPATH", [CHECKOUT / "tests", COLLECTIONS]),
        ("ANSIBLE_COLLECTIONS_PATH", [COLLECTIONS]),
    ):
        present = [entry for entry in os.environ.get(variable, "").split(os.pathsep) if entry]
        missing = [str(folder) for folder in folders if str(folder) not in present]
        os.environ[variable] = os.pathsep.join([*missing, *present])
    os.environ.setdefault("ANSIBLE_HOME", str(CHECKOUT / ".cache" / "ansible"))


# This cannot wait for a hook, because the conftest files below import the collection.
# ansible-test brings its own loader for collections, as a plugin of pytest.
if "ansible_pytest_collections" not in sys.modules:
    link_collection()
    export_search_paths()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup() -> Generator[None, object, object]:
    try:
        return (yield)
    except NotAvailableError as missing:
        if may_skip(missing):
            pytest.skip(str(missing))
        raise


pytest_runtest_call = pytest_runtest_setup
