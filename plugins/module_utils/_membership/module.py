# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""The frame of the modules that change which servers belong to a master.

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
    """A job with the module's options that passes its progress to the controller."""
    params = module.params
    with EntriesFile(os.environ.get(ENTRIES_FILE), mask_of(params)) as entries:
        yield Job(pool, Clock(), module.check_mode, params["timeout"], params.get("rewrite_config", True), entries.put)


def run_job(module: AnsibleModule, pool: ConnectionPool, work: Callable[[Job], str]) -> dict[str, Any]:
    """Do the work, and return the result."""
    with job_of(module, pool) as job:
        return job.result_of(lambda: work(job))


def selection_of(pool: ConnectionPool, entries: tuple[Entry, ...], dead_for_s: float | None = None) -> Selection:
    """The servers that these entries stand for. One without a port stands for its whole host."""
    servers = [Address(entry.host, entry.port) for entry in entries if entry.port is not None]
    hosts = tuple(entry.host for entry in entries if entry.port is None)
    return Selection(frozenset([*servers, *map(pool.endpoint, servers)]), hosts, dead_for_s)
