# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A test that needs something which this machine cannot get is skipped, and pytest says why. Where CI=true, the test fails."""

from __future__ import annotations

import sys
from collections.abc import Generator
from pathlib import Path

import pytest

# pyproject.toml puts this folder on the path, but ansible-test does not read pyproject.toml.
sys.path.insert(0, str(Path(__file__).parent))

from lab.errors import NotAvailableError, may_skip


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup() -> Generator[None, object, object]:
    try:
        return (yield)
    except NotAvailableError as missing:
        if may_skip(missing):
            pytest.skip(str(missing))
        raise


pytest_runtest_call = pytest_runtest_setup
