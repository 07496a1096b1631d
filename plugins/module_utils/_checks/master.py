# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether the master can be demoted, and whether there is only one.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._model.address import Address
from .._model.condition import Condition
from .._model.finding import CRITICAL, WARNING, Check, finding, ok, refusal
from .._model.hold import is_held
from .._model.identity import NO_REPLID, holds_data, is_own_replica, own_nodes
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import counted
from .._state.access import CONNECTIONS_TO_A_NODE, access_check, node_check
from .._state.deployment_state import Situation, deployment_state, who_takes_writes
from .._state.node_remedies import FIX_THE_DISK, node_remedy
from .._state.node_state import is_loading, node_state, why_cannot_save
from .._state.saving import how_to_save
from .context import CheckContext
from .spec import CheckSpec

MINIMUM_SERVER = (6, 0, 0)
FIRST_TO_CRASH_ON_DISK_ERRORS = (7, 0, 0)


@CheckSpec(
    "master_role",
    "There is exactly one master. It is reachable, runs 6.0 or later, is neither loading nor running `FAILOVER`, and "
    "would be read-only as a replica. No node that was made a replica of itself has data that the master may lack.",
    before=150,
    codes=("last_copy", "master_is_replica", "master_loading", "two_masters"),
    may_recover=True,
    disturbed_by_failover=True,
    only_for_fence=True,
).of_snapshot
def check_master_role(snapshot: Snapshot) -> list[Check]:
    return check_last_copies(snapshot) or check_master_node(snapshot)


def check_master_node(snapshot: Snapshot) -> list[Check]:
    """Check that the reported master is reachable, is the only master, and can be demoted safely."""
    address = snapshot.master_address
    node = snapshot.node(address)
    if address is None or node is None:
        return []
    if not node.reachable:
        return [node_check(snapshot, node)]
    checks = []
    replication = node.replication
    if replication is None or not node.is_master or is_loading(node):
        return [_not_a_working_master(snapshot, address, node)]
    if node.compatible_version < MINIMUM_SERVER:
        checks.append(
            refusal(
                "server_too_old",
                f"{address} runs {'.'.join(map(str, node.version))}, but a lossless move requires 6.0 or later",
            )
        )
    if replication.failover_state != "no-failover":
        checks.append(
            refusal(
                "node_failover_in_progress",
                f"{address} is running the command FAILOVER: {replication.failover_state}",
                "Wait for it to end, or end it with FAILOVER ABORT on that node.",
            )
        )
    if node.config.get("replica-read-only", "yes") != "yes":
        checks.append(
            refusal(
                "replica_writable",
                f"{address} has replica-read-only no: once demoted, it would still accept writes, which are then lost",
                f"On every node: CONFIG SET replica-read-only yes, and {how_to_save(*own_nodes(snapshot))}.",
            )
        )
    checks += check_second_masters(snapshot, node)
    return checks or [ok(f"{address} is a master")]


def _not_a_working_master(snapshot: Snapshot, address: Address, node: NodeView) -> Check:
    if node.is_master:
        state = node_state(snapshot, address)
        return refusal(
            "master_loading", f"the master {address} has restarted and {state.cause}", node_remedy(snapshot, state)
        )
    followed = node.role.master if node.role else None
    detail = f"the Sentinels report the master at {address}, which is a replica of {followed}"
    if has_restarted_as_replica(snapshot, node):
        detail += f". {address} seems to have restarted, and may have come back without its data"
    return refusal("master_is_replica", detail, f"If a switchover was interrupted, rerun it once {followed} answers.")


def has_restarted_as_replica(snapshot: Snapshot, master: NodeView) -> bool:
    """Return whether the reported master has restarted as a replica of one of its own replicas.

    This happens if its configuration file or command line has an outdated ``replicaof``, and it may have lost its data.
    An interrupted switchover looks similar, but there the master's uptime exceeds the downtime of the replica's link.
    """
    followed = snapshot.node(master.role.master) if master.role is not None else None
    if followed is None or followed.is_master or followed.replication is None:
        return False
    if master.uptime_s is None or followed.uptime_s is None:
        return False
    down_s = followed.replication.link_down_s
    # A replica that has restarted, too, has had no link yet. It then reports a meaningless downtime. Allow one second
    # for rounding.
    return master.uptime_s <= down_s + 1 <= followed.uptime_s + 1


def check_second_masters(snapshot: Snapshot, master: NodeView) -> list[Check]:
    """Return a critical finding for each additional master of this deployment (split brain).

    A master of another deployment is reported as ``foreign_node`` instead.
    """
    states = (
        node_state(snapshot, node.address)
        for node in own_nodes(snapshot)
        if node.is_master and not snapshot.same(node.address, master.address)
    )
    # A master that is loading becomes a second one in a moment.
    return [
        refusal(
            "two_masters",
            f"{state.address} {'is a second master, and ' if state.condition == Condition.LOADING else ''}{state.cause}",
            node_remedy(snapshot, replace(state, condition=Condition.SECOND_MASTER)),
        )
        for state in states
    ]


def check_promoted_replicas(snapshot: Snapshot) -> list[Check]:
    """Return a critical finding for each replica with data that someone else has promoted.

    For example, an operator sent it ``REPLICAOF NO ONE``, and clients have written to it since. A switchover would make
    it a replica again and discard those writes.
    """
    others = [node for node in own_nodes(snapshot) if not snapshot.same(node.address, snapshot.master_address)]
    named = snapshot.node(snapshot.master_address)
    continued = {
        node.replication.replid2 for node in (*others, named) if node is not None and node.replication is not None
    }
    return [
        refusal("two_masters", f"{node.address} {node_state(snapshot, node.address).cause}")
        for node in others
        if node.replication and node.is_master and holds_data(node)
        if node.replication.replid2 != NO_REPLID and node.replication.replid not in continued
    ]


def last_copies(snapshot: Snapshot) -> list[Address]:
    """Return the nodes that are replicas of themselves and have data that the master may lack.

    An earlier run leaves a node like this on purpose. The node was about to resync from a server that had restarted,
    perhaps empty, and pointing it at itself preserved its data.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or master.replication is None or not master.is_master:
        return []
    return [
        node.address
        for node in snapshot.nodes
        if node.replication is not None
        and not is_held(node)
        and is_own_replica(snapshot, node.address, node.replication.master)
        and not master.replication.holds(node.replication.position)
    ]


def check_last_copies(snapshot: Snapshot) -> list[Check]:
    """Return a critical finding for each node that may have the last copy of data that a switchover would overwrite."""
    master = snapshot.master_address
    return [
        refusal(
            "last_copy",
            f"{address} follows itself, and has data that the master {master} may lack",
            f"Send SAVE to {address} at once, and copy its dump file to another folder: after failover-timeout,"
            f" Sentinel makes the node do a full resync from {master}. Then every write that only {address} has is"
            f" lost. If the data of {master} are complete, make {address} follow it with REPLICAOF.",
        )
        for address in last_copies(snapshot)
    ]


def check_connections(node: NodeView, part: str) -> list[Check]:
    """Return a critical finding if a node is too close to ``maxclients`` for the connections that a run opens.

    ``part`` names the node's role in the message. Servers before 6.2 do not report the limit, and always pass.
    """
    limit, used = (node.info.get(name, "") for name in ("maxclients", "connected_clients"))
    if not (limit.isdigit() and used.isdigit()) or int(limit) - int(used) >= CONNECTIONS_TO_A_NODE - 1:
        return []
    left = max(0, int(limit) - int(used))
    return [
        access_check(NodeView(node.address, f"{part} has {left} of {limit} connections left (maxclients)", "clients"))
    ]


def expected_mismatch(text: str, expected: Address | None, remedy: str = "") -> Check:
    """Return the critical finding for a master that is not the one that the caller expects.

    Args:
        text: Which node is the master, as part of a sentence.
        expected: The master that the caller expects.
        remedy: What the caller can do besides looking at the deployment.
    """
    return refusal(
        "expected_master_mismatch",
        f"{text}, not {expected} as expected",
        f"Find out what moved the master, or whether expected_master is wrong, before you continue. {remedy}".strip(),
    )


@CheckSpec(
    "one_master",
    "Apart from `foreign_nodes`, exactly one node is a master, and the Sentinels report it. Only a warning if no node "
    "could be queried in the baseline either, and the Sentinels reach their master.",
    after=160,
    may_recover=True,
)
def check_one_master(context: CheckContext) -> list[Check]:
    state = deployment_state(context.snapshot)
    masters, named = state.masters, context.snapshot.master_address
    if len(masters) == 1 and context.snapshot.same(masters[0], named):
        return [ok(f"{masters[0]} is the only master among {counted(len(context.nodes), 'reachable node')}")]
    if state.situation == Situation.FAILING_OVER:
        return [
            finding(CRITICAL, f"{who_takes_writes(masters)}. {state.headline}", "Wait until the failover has finished.")
        ]
    remedy = (
        "Check again in ten seconds. If it persists, run redis_ha.sentinel.failover again: it finishes an "
        "interrupted switchover."
    )
    if state.situation == Situation.MASTER_UNREACHABLE and (node := context.snapshot.node(named)) and node.error:
        status = WARNING if context.never_had_access else CRITICAL
        return [replace(node_check(context.snapshot, node), detail=state.headline, status=status)]
    return [finding(CRITICAL, state.headline, remedy)]


@CheckSpec(
    "master_writable",
    "The master is not refusing writes after a failed save (`-MISCONF`). You can still switch over to get away from "
    "such a master.",
    before=155,
    after=165,
    statuses=(CRITICAL,),
)
def check_master_writable(context: CheckContext) -> list[Check]:
    master = context.master
    if master is None or not master.is_master:
        return []
    if why := why_cannot_save(master):
        return [finding(CRITICAL, f"the master {master.address} refuses writes: {why}", FIX_THE_DISK)]
    return [ok(f"{master.address} has no failed save that blocks writes")]


def crash_after_demotion(snapshot: Snapshot) -> str:
    """Return a warning if the master cannot save to disk and would crash once demoted, or else an empty string."""
    master = snapshot.node(snapshot.master_address)
    if master is None or not why_cannot_save(master) or master.compatible_version < FIRST_TO_CRASH_ON_DISK_ERRORS:
        return ""
    if master.setting("replica-ignore-disk-write-errors") == "yes":
        return ""
    return (
        f"{master.address} cannot save, so as a replica it will crash on the first replicated write. To prevent that, "
        "fix its disk, or send it CONFIG SET replica-ignore-disk-write-errors yes"
    )
