# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the master can be demoted, and whether there is only one.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.identity import NO_REPLID, holds_data, own_nodes, written_apart
from .._model.snapshot import NodeView, Snapshot
from .access import CONNECTIONS_TO_A_NODE, access_check, node_check
from .context import CheckContext
from .node_state import node_state
from .result import CRITICAL, Check, counted, finding, joined, ok, refusal
from .spec import CheckSpec

MINIMUM_SERVER = (6, 0, 0)


@CheckSpec(
    "master_role",
    "The master answers, is the only one, runs 6.0 or later, is in no `FAILOVER`, and would be read-only once demoted. No other node has"
    " data that it may lack.",
    before=150,
    codes=("last_copy", "master_is_replica"),
    may_recover=True,
    disturbed_by_failover=True,
    only_for_fence=True,
).of_snapshot
def check_master_role(snapshot: Snapshot) -> list[Check]:
    return check_last_copies(snapshot) or check_master_node(snapshot)


def check_master_node(snapshot: Snapshot) -> list[Check]:
    """The master itself can be asked, is a master, and can be demoted."""
    address = snapshot.master_address
    node = snapshot.node(address)
    if address is None or node is None:
        return []
    if not node.reachable:
        return [node_check(snapshot, address, node.error, node.error_code)]
    checks = []
    replication = node.replication
    if node.role is None or replication is None or not node.is_master:
        following = f" of {node.role.master}" if node.role and node.role.master else ""
        detail = f"the Sentinels report {address}, but it says it is a replica{following}"
        remedy = (
            "Look at it with topology_info. If a failover was interrupted, run redis_ha.sentinel.failover as soon as "
            "the node that it follows can be asked: the run finishes that failover."
        )
        if has_restarted_as_replica(snapshot, node):
            detail += ". It has restarted, and may have come back without its data"
            remedy = (
                "Do not make it a master again: the others would copy its data. To promote one of the others at once, run with strategy=plain and "
                "accept_loss=true. If none of them can be promoted any more, send REPLICAOF NO ONE to the one with the greatest offset, and run again. "
                "If nobody does anything, Sentinel promotes one 20 to 30 s after down-after-milliseconds, if that is at least 4000."
            )
        checks.append(refusal("master_is_replica", detail, remedy))
        return checks
    if node.compatible_version < MINIMUM_SERVER:
        checks.append(
            refusal(
                "server_too_old",
                f"{address} runs {'.'.join(map(str, node.version))}, 6.0 is the oldest that can be moved without loss",
                "Upgrade it.",
            )
        )
    if replication.failover_state != "no-failover":
        checks.append(
            refusal(
                "node_failover_in_progress",
                f"{address} is in a FAILOVER of its own: {replication.failover_state}",
                "Wait for it to end, or end it with FAILOVER ABORT on that node.",
            )
        )
    if node.config.get("replica-read-only", "yes") != "yes":
        checks.append(
            refusal(
                "replica_writable",
                f"{address} has replica-read-only no: once demoted, it would go on accepting writes, which are then lost",
                "CONFIG SET replica-read-only yes on it.",
            )
        )
    checks += check_second_masters(snapshot, node)
    return checks or [ok(f"{address} is a master")]


def has_restarted_as_replica(snapshot: Snapshot, master: NodeView) -> bool:
    """Whether the node that the Sentinels report was a master, and came back as a replica of one of its own replicas.

    That happens if its configuration file or its command line names that replica as its master. It may have come back without its data. A master that
    an interrupted run has demoted has run for longer than the link of that replica has been down.
    """
    followed = snapshot.node(master.role.master) if master.role is not None else None
    if followed is None or followed.is_master or followed.replication is None:
        return False
    if master.uptime_s is None or followed.uptime_s is None:
        return False
    down_s = followed.replication.link_down_s
    # A replica that has restarted, too, has had no link yet. Then servers tell a nonsensical time. The whole seconds of two servers may differ by one.
    return master.uptime_s <= down_s + 1 <= followed.uptime_s + 1


def check_second_masters(snapshot: Snapshot, master: NodeView) -> list[Check]:
    """The failed check for each further master of this deployment. A master of another deployment fails ``foreign_node`` instead."""
    checks = []
    for other in own_nodes(snapshot):
        if not other.is_master or other.replication is None or snapshot.same(other.address, master.address):
            continue
        text = f"the Sentinels report {master.address}, but {other.address} says it is a master, too"
        apart = written_apart(master.replication, other.replication)
        if apart == 0:
            text += f"; it has the same history, and has taken no write since {master.address} took over"
            remedy = "It came back as a master. Sentinel makes it a replica within about 20 s, and nothing is lost: wait, and look again with topology_info."
        elif apart is not None:
            text += f"; it has the same history, and {apart} bytes were written to it since {master.address} took over"
            remedy = (
                "It came back, or was cut off. Sentinel makes it a replica within about 20 s, and then the writes that only it has are lost. If they may "
                "matter, stop it now and save its data, before anything else."
            )
        elif other.replication.attached or holds_data(other):
            text += "; it may hold writes that the other master lacks"
            remedy = (
                "Sentinel makes it a replica within about 20 s, and then the writes that only it has are lost. If they may matter, stop it now and save its "
                "data, before anything else. Then look again with topology_info."
            )
        else:
            text += "; it holds no data"
            remedy = (
                "It was started without replicaof, and holds no data. Sentinel makes it a replica within about 20 s: wait, and look again with "
                "topology_info."
            )
        checks.append(refusal("two_masters", text, remedy))
    return checks


def check_promoted_replicas(snapshot: Snapshot) -> list[Check]:
    """The failed check for each replica that somebody has promoted, and that has data. A move would discard the writes that it has taken since."""
    others = [it for it in own_nodes(snapshot) if not snapshot.same(it.address, snapshot.master_address)]
    named = snapshot.node(snapshot.master_address)
    continued = {it.replication.replid2 for it in (*others, named) if it is not None and it.replication is not None}
    return [
        refusal("two_masters", f"{it.address} {node_state(snapshot, it.address).cause}")
        for it in others
        if it.replication and it.is_master and holds_data(it)
        if it.replication.replid2 != NO_REPLID and it.replication.replid not in continued
    ]


def last_copies(snapshot: Snapshot) -> list[Address]:
    """Nodes that follow themselves, and have data that the master may lack. An earlier run has kept them from copying a replica that had restarted."""
    master = snapshot.node(snapshot.master_address)
    if master is None or master.replication is None or not master.is_master:
        return []
    return [
        node.address
        for node in snapshot.nodes
        if node.replication is not None
        and snapshot.same(node.replication.master, node.address)
        and not master.replication.holds(node.replication.position)
    ]


def check_last_copies(snapshot: Snapshot) -> list[Check]:
    """The failed check for each node that may have the last copy of the data. A move would overwrite it."""
    master = snapshot.master_address
    return [
        refusal(
            "last_copy",
            f"{address} follows itself, and has data that the master {master} may lack",
            f"Send SAVE to {address} at once, and copy its dump file to another folder: after failover-timeout, Sentinel makes it copy {master}. "
            f"Then every write that only {address} has is lost. If the data of {master} are complete, make {address} follow it with REPLICAOF.",
        )
        for address in last_copies(snapshot)
    ]


def check_connections(node: NodeView, part: str) -> list[Check]:
    """A node has room for the connections that a run needs beside the open one. No check if the node does not tell (before 6.2)."""
    limit, used = (node.info.get(name, "") for name in ("maxclients", "connected_clients"))
    if not (limit.isdigit() and used.isdigit()) or int(limit) - int(used) >= CONNECTIONS_TO_A_NODE - 1:
        return []
    left = max(0, int(limit) - int(used))
    return [
        access_check("node", node.address, f"{part} has {left} of {limit} connections left (maxclients)", "clients")
    ]


def expected_mismatch(text: str, expected: Address | None, remedy: str = "") -> Check:
    """The failed check for a master that is not the one that the caller expects.

    Args:
        text: Which node is the master, as part of a sentence.
        expected: The master that the caller expects.
        remedy: What the caller can do besides looking at the deployment.
    """
    return refusal(
        "expected_master_mismatch",
        f"{text}, not {expected} as expected",
        f"Somebody moved the master: look at the deployment again before you go on. {remedy}".strip(),
    )


@CheckSpec(
    "one_master",
    "Exactly one node is a master, and the Sentinels report it.",
    after=160,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_one_master(context: CheckContext) -> list[Check]:
    masters = [node.address for node in context.nodes if node.is_master]
    named = context.snapshot.master_address
    if len(masters) == 1 and context.snapshot.same(masters[0], named):
        return [ok(f"{masters[0]} is the only master among {counted(len(context.nodes), 'node')}")]
    if not masters:
        return [
            finding(
                CRITICAL,
                f"no node says that it is a master; the Sentinels report {named or 'different ones'}",
                "Run redis_ha.sentinel.failover again: it finishes what was interrupted. Sentinel itself takes much longer.",
            )
        ]
    if len(masters) == 1:
        return [
            finding(
                CRITICAL,
                f"{masters[0]} says that it is the master; the Sentinels report {named or 'different ones'}",
                "Wait ten seconds and look again. If they still differ, run redis_ha.sentinel.failover with expected_master.",
            )
        ]
    return [
        finding(
            CRITICAL,
            f"{joined(masters)} all say that they are masters; the Sentinels report {named or 'different ones'}",
            "Sentinel demotes those that it does not name within about 20 s: wait and look again. What is written to them meanwhile is lost.",
        )
    ]
