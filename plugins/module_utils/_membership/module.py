# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Shared setup for the modules that add or remove a master's servers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Callable

from ansible.module_utils.basic import AnsibleModule

from .._ansible.read_connection import mask_of
from .._client.clock import Clock
from .._client.job import Job
from .._client.pool import ConnectionPool
from .._client.progress_file import ENTRIES_FILE, EntriesFile
from .._input.addresses import Entry
from .._model.address import Address
from .stale_entries import Selection


@contextmanager
def job_of(module: AnsibleModule, pool: ConnectionPool) -> Iterator[Job]:
    """Yield a ``Job`` built from the module's options, which reports its progress to the Ansible controller."""
    params = module.params
    with EntriesFile(os.environ.get(ENTRIES_FILE), mask_of(params)) as entries:
        yield Job(pool, Clock(), module.check_mode, params["timeout"], params.get("rewrite_config", True), entries.put)


def run_job(module: AnsibleModule, pool: ConnectionPool, work: Callable[[Job], str]) -> dict[str, Any]:
    """Call ``work`` with a new ``Job``, and return the module's result. ``work`` returns the text for ``msg``."""
    with job_of(module, pool) as job:
        return job.result_of(lambda: work(job))


def selection_of(pool: ConnectionPool, entries: tuple[Entry, ...], dead_for_s: float | None = None) -> Selection:
    """Convert the user's host and host:port entries to a ``Selection``. A bare host selects all its servers."""
    servers = [Address(entry.host, entry.port) for entry in entries if entry.port is not None]
    hosts = tuple(entry.host for entry in entries if entry.port is None)
    return Selection(frozenset([*servers, *map(pool.endpoint, servers)]), hosts, dead_for_s)
