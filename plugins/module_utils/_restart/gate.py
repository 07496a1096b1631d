# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the clients that would write to a replica at once if it restarted as a master.

A watcher can come too late for them, so a rolling maintenance stops before it restarts such a node.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from .._client.clock import Clock
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._model.address import Address
from .._model.errors import ServerError
from .._model.profile import has_only_failed_rewrites
from .._model.refusals import MAY_WRITE, clients_in_words, parse_refusals, senders, writers
from .._model.replies import ClientRow, parse_client_list, parse_info
from .._model.role_changes import parse_role_changes

STEP_S, PATIENCE_S = 2, 15
"""A client counts if it shows in every step for this long. A proxy or a DNS name may still be following the master."""


class Reading(NamedTuple):
    """A node's ``INFO all`` and ``CLIENT LIST`` at one moment."""

    info: str
    rows: Sequence[ClientRow]

    def count(self, pattern: str) -> int:
        return sum(map(int, re.findall(rf"^{pattern}([0-9]+)", self.info, re.M)))


def may_return_as_master(reading: Reading, is_unsaved: bool, is_roleless: bool) -> bool:
    """Return whether a replica may forget its role.

    One that has never changed it starts as a replica again, unless its file ``is_roleless``: it now names no master.
    """
    is_doubtful = is_roleless or parse_role_changes(reading.info).has_changed
    is_replica = parse_info(reading.info).get("role") == "slave"
    return is_replica and is_doubtful and (is_unsaved or has_only_failed_rewrites(reading.info))


def eager_clients(before: Reading, now: Reading) -> str:
    """Describe the clients that have tried to write to a replica between two readings, or have looked for a master."""

    def growth(pattern: str) -> int:
        return now.count(pattern) - before.count(pattern)

    rows = [row for row in now.rows if row.idle_s <= STEP_S]
    refused = parse_refusals(parse_info(now.info)).since(parse_refusals(parse_info(before.info))).writes
    found = writers(rows, MAY_WRITE if refused else ())
    # Redis 6.0 does not count refused writes.
    if refused or (refused is None and found):
        return f"keeps refusing the writes of {clients_in_words(found) or 'clients that CLIENT LIST does not show'}"
    # Our own modules send INFO with each ROLE. A client that has asked Sentinel for a replica goes on to read.
    if growth("cmdstat_role:calls=") > growth("cmdstat_info:calls=") and not growth("keyspace_(?:hits|misses):"):
        asking = clients_in_words(senders(rows, ["role"])) or "clients that CLIENT LIST does not show"
        return f"keeps being asked for its ROLE by {asking}"
    return ""


def endangered(
    pool: ConnectionPool, nodes: Iterable[Address], unsaved: Collection[Address], roleless: Collection[Address]
) -> dict[Address, str]:
    """Return those ``nodes`` that may restart as masters and that clients keep trying, each with these clients.

    ``unsaved`` has the nodes that are known not to save their roles. Other nodes cost no wait.
    """

    def ask(node: Address) -> Reading:
        info, rows = pool.node(node).query_many([("INFO", "all"), ("CLIENT", "LIST")], keep_errors=True)
        return Reading(str(info), parse_client_list(rows) if isinstance(rows, str) else ())

    found = dict.fromkeys(nodes, "")
    before: dict[Address, Reading] = {}
    for _waited_s in polling_loop(Clock(), STEP_S, PATIENCE_S):
        now = {
            node: reading for node, reading in pool.gather(found, ask).items() if not isinstance(reading, ServerError)
        }
        if before:
            found = {node: text for node, reading in now.items() if (text := eager_clients(before[node], reading))}
        else:
            found = {
                node: ""
                for node, reading in now.items()
                if may_return_as_master(reading, node in unsaved, node in roleless)
            }
        if not found:
            break
        before = now
    return found
