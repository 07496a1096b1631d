# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks the Sentinels what they remember of masters that do not answer.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import replace

from .._model.address import Address
from .._model.errors import ErrorKind, ReplyError, ServerError
from .._model.info_cache import CachedInfo, InfoCache, parse_cached_info
from .._model.replies import MasterEntry
from .._model.snapshot import Snapshot
from .connection import Client
from .pool import ConnectionPool
from .views import MASTERS_AT_ONCE


def with_info_caches(pool: ConnectionPool, snapshots: Mapping[str, Snapshot]) -> dict[str, Snapshot]:
    """Return the snapshots with ``info_cache`` filled in. Nothing is sent about a master that answers."""
    lost: dict[Address, dict[str, MasterEntry]] = {}
    for name, snapshot in snapshots.items():
        for view in snapshot.sentinels:
            if view.master and (node := snapshot.node(view.master.address)) and not node.reachable:
                lost.setdefault(view.address, {})[name] = view.master
    found = dict(snapshots)
    if not lost:
        return found
    for sentinel, answer in pool.gather(lost, lambda address: _ask(pool.sentinel(address), lost[address])).items():
        for name in lost[sentinel]:
            said = answer if isinstance(answer, ServerError) else answer[name]
            found[name] = replace(found[name], info_cache=_with_answer(found[name].info_cache, sentinel, said))
    return found


def _ask(client: Client, entries: Mapping[str, MasterEntry]) -> dict[str, CachedInfo | None]:
    """Send one command for each master, because a reply also has the ``INFO`` of all its replicas."""
    found, names = {}, list(entries)
    for start in range(0, len(names), MASTERS_AT_ONCE):
        batch = names[start : start + MASTERS_AT_ONCE]
        replies = client.query_many([("SENTINEL", "INFO-CACHE", name) for name in batch])
        answered_ms = round(1000 * time.monotonic())
        for name, reply in zip(batch, replies):
            found[name] = parse_cached_info(reply, entries[name], answered_ms)
    return found


def _with_answer(cache: InfoCache, sentinel: Address, answer: CachedInfo | ServerError | None) -> InfoCache:
    if isinstance(answer, CachedInfo):
        return replace(cache, infos=(*cache.infos, answer))
    if isinstance(answer, ReplyError):
        return replace(cache, is_denied=cache.is_denied or answer.prefix == "NOPERM")
    if answer is not None and answer.kind == ErrorKind.OTHER_SERVICE:
        return replace(cache, malformed=f"the INFO-CACHE of Sentinel {sentinel} cannot be read ({answer.message})")
    return cache
