# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests of the commands on the pages that take minutes, or need containers that reach the package mirrors. `make slow` runs them."""

from __future__ import annotations

import contextlib
import os
import secrets
from collections.abc import Iterator

import pytest

from lab.containers.engine import engine_is_running, missing_docker_requirement, private_engine
from lab.containers.leftovers import clean_up_run
from lab.errors import NotAvailableError


@pytest.fixture(scope="session")
def docker_host() -> Iterator[str]:
    """The address of an engine. Containers with `--network host` share the loopback interface with the tests."""
    if missing := missing_docker_requirement():
        raise NotAvailableError(missing)
    address = os.environ.get("DOCKER_HOST", "unix:///var/run/docker.sock")
    with contextlib.ExitStack() as stack, pytest.MonkeyPatch.context() as patch:
        if not engine_is_running(address):
            address, _inside = stack.enter_context(private_engine(isolated=False))
        patch.setenv("DOCKER_HOST", address)
        yield address


@pytest.fixture
def run_name(docker_host: str) -> Iterator[str]:
    """A name for what a test makes. Containers that have it as their `RUN_LABEL` are removed after the test."""
    name = f"rhs-{secrets.token_hex(3)}"
    yield name
    assert clean_up_run(docker_host, name).remaining == []
