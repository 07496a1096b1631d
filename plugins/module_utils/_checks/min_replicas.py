# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether ``min-replicas-to-write`` lets a master take writes, now and after a switchover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from .._model.address import Address
from .._model.finding import WARNING, Check, finding, not_known, ok, refusal
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import counted, joined, with_verb
from .._state.eligibility import assess_replicas
from .._state.markers import wanted_replicas
from .._state.node_state import node_state
from .._state.saving import how_to_save
from .context import AFTER, CheckContext
from .spec import CheckSpec


@CheckSpec(
    "min_replicas",
    "`min-replicas-to-write` is met, and would be met after a promotion. A warning if only some replicas could not "
    "meet it.",
    before=320,
    after=320,
    codes=("min_replicas",),
    may_recover=True,
    disturbed_by_failover=True,
)
def check_min_replicas(context: CheckContext) -> list[Check]:
    checks = _check_writes_now(context.master)
    if context.phase == AFTER:
        return (
            []
            if context.master is None
            else checks or [_passing_finding([context.master], "min-replicas-to-write is met")]
        )
    candidates = [
        replica for replica in assess_replicas(context.snapshot, context.thresholds.max_lag_bytes) if replica.electable
    ]
    if short := [text for replica in candidates if (text := too_few_after(context.snapshot, replica.address))]:
        unmet = would_refuse_writes(context.snapshot, short)
        checks.append(unmet if len(short) == len(candidates) else replace(unmet, status=WARNING))
    nodes = [context.master, *(context.snapshot.node(replica.address) for replica in candidates)]
    return checks or [
        _passing_finding(nodes, "no problem was found with min-replicas-to-write, now or after a switchover")
    ]


def _passing_finding(nodes: Iterable[NodeView | None], detail: str) -> Check:
    """Return an ``ok`` finding with the message ``detail``, for a ``min-replicas-to-write`` check that found no fault.

    If that setting could not be read on one of ``nodes``, the finding says "not known" instead.
    """
    unread = [str(node.address) for node in nodes if node and node.number("min-replicas-to-write") is None]
    return not_known(f"min-replicas-to-write could not be read on {joined(unread)}") if unread else ok(detail)


def check_writes_after(snapshot: Snapshot, target: Address) -> list[Check]:
    """Return critical findings if ``min-replicas-to-write`` is unmet now, or would be once ``target`` is promoted."""
    checks = _check_writes_now(snapshot.node(snapshot.master_address))
    short = too_few_after(snapshot, target)
    return [*checks, would_refuse_writes(snapshot, [short])] if short else checks


def _check_writes_now(master: NodeView | None) -> list[Check]:
    if master is None or not master.reachable:
        return []
    good, wanted = master.info.get("min_slaves_good_slaves", ""), wanted_replicas(master)
    if not good.isdigit() or int(good) >= wanted:
        return []
    return [
        refusal(
            "min_replicas",
            f"the master {master.address} refuses writes: {good} of the {wanted} replicas that min-replicas-to-write "
            "demands are in sync",
            f"Fix or attach replicas, or send the master CONFIG SET min-replicas-to-write {good}.",
        )
    ]


def too_few_after(snapshot: Snapshot, promoted: Address) -> str:
    """Return a message if ``promoted``, as the master, would have too few replicas for its ``min-replicas-to-write``.

    Return an empty string if it would have enough.
    """
    node = snapshot.node(promoted)
    if node is None or not node.reachable or not wanted_replicas(node):
        return ""
    wanted, followers = wanted_replicas(node), len(followers_after(snapshot, node))
    return (
        f"{node.address} demands {counted(wanted, 'replica')} and would have {followers}" if followers < wanted else ""
    )


def check_writes_without(snapshot: Snapshot, promoted: Address, hosts: Sequence[str]) -> list[Check]:
    """Return a warning if a promoted node would refuse writes once these hosts are taken down."""
    node = snapshot.node(promoted)
    if node is None or not hosts:
        return []
    left = sum(not snapshot.on_host(follower.address, hosts) for follower in followers_after(snapshot, node))
    if left >= wanted_replicas(node):
        return []
    return [
        finding(
            WARNING,
            f"while {with_verb(hosts, 'is', 'are')} down, {node.address} would refuse writes:"
            f" its min-replicas-to-write is {wanted_replicas(node)},"
            f" and it would have {counted(left, 'connected replica')} elsewhere",
            f"Lower that setting to {left} for the maintenance (docs/guides/deployments.md#one-replica).",
        )
    ]


def followers_after(snapshot: Snapshot, promoted: NodeView) -> list[NodeView]:
    """Return the nodes that would follow a promoted replica: the master, and every replica whose link is up."""
    return [
        other
        for other in own_nodes(snapshot)
        if other is not promoted and (other.is_master or node_state(snapshot, other.address).is_linked)
    ]


def would_refuse_writes(snapshot: Snapshot, short: Iterable[str]) -> Check:
    """Return the critical finding for replicas that, once promoted, could not meet their ``min-replicas-to-write``.

    ``short`` has one message for each such replica.
    """
    return refusal(
        "min_replicas",
        "if promoted, each replica named here would refuse writes because of its min-replicas-to-write:"
        f" {'; '.join(short)}",
        "Fix or attach replicas, or on every node CONFIG SET min-replicas-to-write to the number of replicas that the"
        f" new master would have, and {how_to_save(*snapshot.nodes)}.",
    )
