# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that our user and Sentinel's user may send the commands of a switchover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from .._model.address import Address
from .._model.finding import CRITICAL, WARNING, Check, critical, finding, not_known, ok, refusal
from .._model.snapshot import SentinelView, Snapshot
from .._model.strategy import Strategy
from .._model.wording import joined
from .._state.commands import (
    OLD_MASTER_COMMANDS,
    PAUSE_COMMANDS,
    RENAMED_REMEDY,
    SETTING_COMMANDS,
    is_out_of_memory,
    out_of_memory,
)
from .context import CheckContext
from .spec import CheckSpec

FOR_COORDINATED = ", which strategy coordinated needs"


@CheckSpec(
    "sentinel_permissions",
    "The collection's user [may send](permissions.md) `SENTINEL FAILOVER`. Critical if no Sentinel permits it.",
    before=100,
)
def check_sentinel_permissions(context: CheckContext) -> list[Check]:
    return [_failover_permission(context.snapshot.monitoring_sentinels)]


def check_failover_permitted(snapshot: Snapshot, leaders: Iterable[SentinelView]) -> list[Check]:
    """Return a critical finding if every Sentinel in ``leaders`` denies SENTINEL FAILOVER to our user.

    ``leaders`` are the Sentinels that could be asked to run the failover.
    """
    return critical([_failover_permission(list(leaders))])


def _failover_permission(views: Sequence[SentinelView]) -> Check:
    refused = [view for view in views if view.failover_refused]
    if not refused:
        return ok("no Sentinel was seen to refuse SENTINEL FAILOVER")
    check = refusal(
        "sentinel_not_permitted",
        "; ".join(f"Sentinel {view.address} refuses SENTINEL FAILOVER: {view.failover_refused}" for view in refused),
        "Give the collection's user +sentinel|failover on the Sentinels (docs/reference/permissions.md).",
    )
    return check if len(refused) == len(views) else replace(check, status=WARNING)


@CheckSpec(
    "node_permissions",
    "The collection's user may fence and demote the master (critical), and configure replicas. Up to Redis 7.2, a "
    "master above `maxmemory` with `noeviction` refuses every transaction.",
    before=330,
    codes=("node_not_permitted", "command_unavailable", "node_out_of_memory"),
    only_for_fence=True,
)
def check_node_permissions(context: CheckContext) -> list[Check]:
    checks = []
    for node in context.nodes:
        is_master = context.snapshot.same(node.address, context.snapshot.master_address)
        fence = PAUSE_COMMANDS if node.may_be_paused else SETTING_COMMANDS
        needed = (*OLD_MASTER_COMMANDS, *fence) if is_master else SETTING_COMMANDS
        refused = {name: text for name, text in node.refused.items() if name in needed or name == "MULTI"}
        if is_out_of_memory(refused.values()):
            full = out_of_memory(node, "the master" if is_master else "a replica")
            checks.append(replace(full, status=CRITICAL if is_master else WARNING))
        elif refused:
            denied = any(text.startswith("NOPERM") for text in refused.values())
            why = "; ".join(f"{name}: {text}" for name, text in refused.items())
            if is_master:
                noun = "the master"
            elif node.is_master:
                noun = "node"
            else:
                noun = "replica"
            checks.append(
                finding(
                    CRITICAL if is_master else WARNING,
                    f"{noun} {node.address} refuses {joined(refused)} ({why})",
                    "Give the collection's user these permissions on every node (docs/reference/permissions.md)."
                    if denied
                    else RENAMED_REMEDY,
                )
            )
    return checks or [
        ok(
            "the master was not seen to refuse the commands that block its writes and demote it, nor any replica to"
            " refuse CONFIG GET, SET or REWRITE"
        )
    ]


@CheckSpec(
    "sentinel_user",
    "Sentinel's user may monitor each node and change its role. A warning if only"
    " `coordinated` needs it, and the move would not use that.",
    before=340,
)
def check_sentinel_user(context: CheckContext) -> list[Check]:
    found = context.probes.sentinel_refused
    checks = [
        sentinel_user_check(address, user, refused)
        for address, users in found.items()
        for user, refused in (users or {}).items()
        if refused
    ] or _coordination_checks(context)
    if checks:
        return checks
    unseen = sorted(address for address, users in found.items() if not users)
    if unseen or not found:
        return [
            not_known(
                f"the permissions of Sentinel's user on {joined(unseen) or 'the nodes'} cannot be read (that needs a"
                " connected Sentinel, CLIENT LIST and ACL DRYRUN, from Redis 7.0 on)",
            )
        ]
    users = sorted({user for known in found.values() for user in known or ()})
    return [ok(f"Sentinel's user ({joined(users)}) may change the role of every reachable node")]


def _coordination_checks(context: CheckContext) -> list[Check]:
    """Report the permissions that Sentinel's user lacks on the nodes for ``SENTINEL FAILOVER ... COORDINATED``.

    The findings are critical if the ``failover`` module would choose the ``coordinated`` strategy by default, and
    warnings otherwise.
    """
    status = CRITICAL if context.forecast.strategy == Strategy.COORDINATED else WARNING
    return [
        replace(sentinel_user_check(*where, commands, FOR_COORDINATED), status=status)
        for where, commands in context.probes.coordination_refused.items()
    ]


def sentinel_user_check(address: Address, user: str, refused: Sequence[str], when: str = "") -> Check:
    """Return the critical finding for commands that Sentinel's user may not send to a node.

    ``when`` is appended to the message if only some failovers need these commands.
    """
    rules = " ".join(f"+{command.lower().replace(' ', '|')}" for command in refused)
    channel = " The user also needs the channel __sentinel__:hello." if {"PUBLISH", "SUBSCRIBE"} & set(refused) else ""
    return refusal(
        "sentinel_user",
        f"on {address} the user {user} of the Sentinels may not send {', '.join(refused)}{when}",
        f"ACL SETUSER {user} {rules} on every node, and save it.{channel} Sentinel does not report such errors itself.",
    )
