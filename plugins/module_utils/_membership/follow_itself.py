# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Detaches a replica without promoting it. As a replica of itself, it keeps its data and refuses writes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from contextlib import suppress

from .._client.job import Job
from .._model.address import CLOSED_PORT, Address
from .._model.errors import LinkError
from .._model.replies import Role, parse_role


def follows_itself(address: Address, role: Role | None) -> bool:
    """Return whether a node is detached: a replica of its own address, or of a closed port on its host.

    This collection detaches nodes that way because ``REPLICAOF NO ONE`` would create a second writable master.
    """
    return role is not None and role.master in (address, Address(address.host, CLOSED_PORT))


def follow_itself(job: Job, address: Address, again: bool = False) -> None:
    """Detach a node by making it a replica of its own address, and save its configuration.

    ``REPLICAOF NO ONE`` would make it a second master, which accepts writes that no other node gets.

    Args:
        job: The job.
        address: The node, as the Sentinels list it.
        again: Act only if Sentinel has reattached the node, and ignore a node that has stopped meanwhile.

    Raises:
        ServerError: The node cannot be asked, or refuses.
    """
    client = job.pool.node(address)
    with suppress(*([LinkError] if again else [])):
        if again and ((role := parse_role(client.query("ROLE"))).is_master or follows_itself(address, role)):
            return
        uses_tls = "yes" in client.query("CONFIG", "GET", "tls-replication")
        client.query("REPLICAOF", address.host, CLOSED_PORT if uses_tls else address.port)
        job.save(address)
