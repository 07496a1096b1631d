# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks for the leftovers of an interrupted run: blocked writes, raised priorities and a write pause.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.finding import CRITICAL, WARNING, Check, Status, finding, not_known, ok
from .._model.wording import joined
from .._state.markers import fenced_nodes, overridden_nodes
from .._state.saving import how_to_rewrite, lacks_config_file
from .context import BEFORE, CheckContext
from .spec import CheckSpec


def _status(context: CheckContext) -> Status:
    """Return the severity of finding temporary settings that an interrupted run left on a node.

    Before a switchover this is a warning, because the switchover restores the settings. Afterwards it is critical.
    """
    return WARNING if context.phase == BEFORE else CRITICAL


def _then_rewrite(context: CheckContext, address: Address) -> str:
    node = context.snapshot.node(address)
    return "" if lacks_config_file(node) else f", then {how_to_rewrite(node)}"


def _who_restores(context: CheckContext, action: str) -> str:
    if context.phase == BEFORE:
        return f"The next run of redis_ha.sentinel.failover {action}."
    return f"Run redis_ha.sentinel.failover with the current master as target: the run {action}."


@CheckSpec(
    "no_fence",
    "No interrupted run has left writes blocked. Before a switchover this is only a warning, because the switchover "
    "unblocks them.",
    before=400,
    after=400,
)
def check_no_fence(context: CheckContext) -> list[Check]:
    fenced = fenced_nodes(context.snapshot)
    if not fenced:
        unread = [node.address for node in context.nodes if node.number("min-replicas-to-write") is None]
        if unread:
            return [not_known(f"CONFIG GET min-replicas-to-write gave no value on {joined(unread)}")]
        return [ok("no reachable node refuses writes because of an interrupted run")]
    return [
        finding(
            _status(context),
            f"{address} refuses writes, because a run has raised min-replicas-to-write, and was interrupted or is"
            " still going",
            f"{_who_restores(context, 'restores min-replicas-to-write')} Or, if no run is in progress, send the node"
            f" CONFIG SET min-replicas-max-lag {lag} and CONFIG SET min-replicas-to-write {count}"
            f"{_then_rewrite(context, address)}.",
        ).about(address)
        for address, (count, lag) in fenced.items()
    ]


@CheckSpec(
    "no_steering",
    "No interrupted run has left a temporary `replica-priority` behind. Before a switchover this is only a warning, "
    "because the switchover restores it.",
    before=410,
    after=410,
)
def check_no_steering(context: CheckContext) -> list[Check]:
    overridden = overridden_nodes(context.snapshot)
    if not overridden:
        return [ok("no temporary replica-priority from an interrupted run was seen")]
    return [
        finding(
            _status(context),
            f"{address} has a temporary replica-priority from a run that was interrupted or is still going",
            f"{_who_restores(context, 'restores the priority')} Or, if no run is in progress, send the node"
            f" CONFIG SET replica-priority {priority}{_then_rewrite(context, address)}.",
        ).about(address)
        for address, priority in overridden.items()
    ]


@CheckSpec(
    "no_pause",
    "No node has its writes paused. Before a switchover this is only a warning.",
    before=420,
    after=420,
    may_recover=True,
)
def check_no_pause(context: CheckContext) -> list[Check]:
    held = context.probes.held
    paused = {address: text for address, text in held.items() if text}
    if paused:
        return [
            finding(
                _status(context),
                f"writes are paused on {address}: {text}",
                "Another run may be in progress: wait two seconds and check again. If the pause is still there, send"
                " CLIENT UNPAUSE to this node.",
            )
            for address, text in paused.items()
        ]
    unknown = [address for address, text in held.items() if text is None]
    if unknown:
        return [not_known(f"neither PFCOUNT nor CLIENT LIST showed whether writes are paused on {joined(unknown)}")]
    return [ok("writes are not paused on any reachable node")]
