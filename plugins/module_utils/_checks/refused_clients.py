# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks for clients that still write or publish to a node that is now a replica.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._model.address import Address
from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.refusals import MAY_WRITE, PUBLISHING, REFUSED_CLIENTS, clients_in_words, parse_refusals, senders, writers
from .._model.snapshot import NodeView
from .._model.wording import joined
from .context import CheckContext
from .spec import CheckSpec

MAX_IDLE_S = 10
"""Connections that have been idle for longer than this are not reported."""


@CheckSpec(
    REFUSED_CLIENTS,
    "No client [still writes or publishes to a read-only replica](clients.md#clients-that-stay-at-the-old-master)."
    " The status reports such writes, too. This warning does not trigger `fail_on`.",
    after=250,
    statuses=(WARNING,),
    is_advisory=True,
)
def check_refused_clients(context: CheckContext) -> list[Check]:
    replicas = _read_only_replicas(context)
    checks = [
        _warning(node, seen)
        for node in replicas
        for seen in (_refused_writes(context, node), _published_messages(context, node))
        if seen
    ]
    unasked = [node.address for node in replicas if context.probes.clients.get(node.address) is None]
    if checks or not unasked:
        return checks or [ok("no client was seen to write to a replica")]
    return [not_known(f"CLIENT LIST could not be read on {joined(unasked)}")]


def refused_write_warnings(context: CheckContext) -> list[Check]:
    """Return only the warnings about writes, for the status. A client may publish on a replica on purpose."""
    found = ((node, _refused_writes(context, node)) for node in _read_only_replicas(context))
    return [replace(_warning(node, seen), name=REFUSED_CLIENTS) for node, seen in found if seen]


def replicas_that_have_refused(context: CheckContext) -> list[Address]:
    """Return the replicas whose counters show a refused write, however long ago."""
    return [node.address for node in _read_only_replicas(context) if parse_refusals(node.info).writes]


def _read_only_replicas(context: CheckContext) -> list[NodeView]:
    return [node for node in context.nodes if node.replication and not node.is_master and node.replication.read_only]


def _warning(replica: NodeView, seen: str) -> Check:
    return finding(
        WARNING,
        f"the replica {replica.address} {seen}",
        "Point these clients to the master. If they come through a proxy that has switched by now, send "
        f"CLIENT KILL TYPE normal to {replica.address}. docs/reference/clients.md has settings for libraries and for "
        "HAProxy.",
    )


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
