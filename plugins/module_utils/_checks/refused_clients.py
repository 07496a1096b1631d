# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks for clients that still write or publish to a node that is now a replica.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.refusals import MAY_WRITE, PUBLISHING, clients_in_words, parse_refusals, senders, writers
from .._model.snapshot import NodeView
from .._model.wording import joined
from .context import CheckContext
from .spec import CheckSpec

MAX_IDLE_S = 10
"""Connections that have been idle for longer than this are not reported."""


@CheckSpec(
    "refused_clients",
    "No client [still writes or publishes to a read-only replica](clients.md#clients-that-stay-at-the-old-master).",
    after=250,
    statuses=(WARNING,),
)
def check_refused_clients(context: CheckContext) -> list[Check]:
    replicas = [
        node for node in context.nodes if node.replication and not node.is_master and node.replication.read_only
    ]
    checks = [
        finding(
            WARNING,
            f"the replica {node.address} {seen}",
            "Point these clients to the master. If they come through a proxy that has switched by now, send "
            f"CLIENT KILL TYPE normal to {node.address}. docs/reference/clients.md has settings for libraries and for "
            "HAProxy.",
        )
        for node in replicas
        for seen in (_refused_writes(context, node), _published_messages(context, node))
        if seen
    ]
    unasked = [node.address for node in replicas if context.probes.clients.get(node.address) is None]
    if checks or not unasked:
        return checks or [ok("no client was seen to write to a replica")]
    return [not_known(f"CLIENT LIST could not be read on {joined(unasked)}")]


def _refused_writes(context: CheckContext, replica: NodeView) -> str:
    """Describe the clients whose writes a replica is refusing. Return an empty string if there is no sign of any."""
    now = context.probes.refusals.get(replica.address)
    count = now.since(parse_refusals(replica.info)).writes if now is not None else None
    rows = [row for row in context.probes.clients.get(replica.address) or () if row.idle_s <= MAX_IDLE_S]
    if found := writers(rows, MAY_WRITE if count else ()):
        return f"refuses writes, and a write, script or EXEC was the last command of {clients_in_words(found)}"
    return (
        f"refuses writes ({count} during this check), but CLIENT LIST does not show which clients sent them"
        if count
        else ""
    )


def _published_messages(context: CheckContext, replica: NodeView) -> str:
    """Describe the clients that publish on a replica. Return an empty string if there is no sign of any."""
    publishers = senders(context.probes.clients.get(replica.address) or (), PUBLISHING)
    if found := [row for row in publishers if row.idle_s <= MAX_IDLE_S]:
        return f"gets messages that the master's subscribers miss, published by {clients_in_words(found)}"
    return ""
