# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings that a recovery changes on a node, and the commands that set and restore them. Each changed value carries the usual one.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.markers import FENCE_MAX_LAG, FENCE_MIN_REPLICAS, OVERRIDE_PRIORITY, own_priority, without_override
from .._model.hold import PLACEHOLDER_AUTH, Hold, hold_of
from .._model.snapshot import NodeView

Order = tuple[object, ...]
REWRITE = ("CONFIG", "REWRITE")
MIN_REPLICAS, MAX_LAG, PRIORITY = "min-replicas-to-write", "min-replicas-max-lag", "replica-priority"
DISKLESS, SYNC_DELAY = "repl-diskless-sync", "repl-diskless-sync-delay"
SETTINGS = (MIN_REPLICAS, MAX_LAG, PRIORITY, DISKLESS, SYNC_DELAY, "masteruser", "appendonly", "replica-read-only")
"""What a recovery reads of every node, also of one that loads."""
POSTPONED_S = 1_000_000_000
"""Added to ``repl-diskless-sync-delay`` of a master that must serve no full synchronization; twice if ``repl-diskless-sync`` was off."""


def _set(name: str, value: object) -> Order:
    return ("CONFIG", "SET", name, value)


def _without_fence(node: NodeView) -> tuple[tuple[str, int], ...]:
    count, lag = node.number(MIN_REPLICAS), node.number(MAX_LAG)
    if count is None or lag is None:
        return ()
    return ((MIN_REPLICAS, count % FENCE_MIN_REPLICAS), (MAX_LAG, lag % FENCE_MAX_LAG))


def replicas_needed(node: NodeView) -> int:
    """How many replicas a node needs to take writes, without our fence."""
    usual = dict(_without_fence(node))
    return usual[MIN_REPLICAS] if usual.get(MAX_LAG) else 0


def usual_priority(node: NodeView) -> int | None:
    """The ``replica-priority`` of a node without what a run has done to it; ``None`` if it is not known."""
    hold, priority = hold_of(node), own_priority(node)
    if hold is not None and hold.priority is not None:
        return hold.priority
    return None if priority is None else without_override(priority)


def is_fenced(node: NodeView) -> bool:
    return any(node.number(name) != value for name, value in _without_fence(node))


def _has_raised_priority(node: NodeView) -> bool:
    priority = own_priority(node) or 0
    return priority != without_override(priority)


def is_marked(node: NodeView) -> bool:
    """Whether a recovery has given a node up: it is fenced and has a raised priority, which no switchover does to one node."""
    return is_fenced(node) and _has_raised_priority(node)


def postpones_syncs(node: NodeView) -> bool:
    return (node.number(SYNC_DELAY) or 0) >= POSTPONED_S


def has_leftovers(node: NodeView) -> bool:
    """Whether an interrupted run has left a fence or a raised priority on a node."""
    return is_fenced(node) or _has_raised_priority(node)


def fencing(node: NodeView) -> list[Order]:
    """Make a master refuse writes. A pause would expire after a kill, and the next run would find new writes."""
    added = {MIN_REPLICAS: FENCE_MIN_REPLICAS, MAX_LAG: FENCE_MAX_LAG}
    return [_set(name, value + added[name]) for name, value in _without_fence(node)]


def unfencing(node: NodeView) -> list[Order]:
    return [_set(name, value) for name, value in _without_fence(node)]


def marking(node: NodeView) -> list[Order]:
    """See :func:`is_marked`. A node with priority 0 or a cordon takes no mark."""
    priority = own_priority(node) or 0
    return [*fencing(node), _set(PRIORITY, priority + OVERRIDE_PRIORITY)] if 0 < priority < OVERRIDE_PRIORITY else []


def restoring(node: NodeView) -> list[Order]:
    """Remove a fence and a mark."""
    priority = own_priority(node)
    return [*unfencing(node), *([_set(PRIORITY, without_override(priority))] if priority else [])]


def own_hold(node: NodeView) -> Hold:
    """The hold that a node has, or would get."""
    return hold_of(node) or Hold(node.config.get("masteruser", ""))


def holding(node: NodeView) -> list[Order]:
    """Keep a node from logging in to any master. Its own ``masterauth`` is never overwritten."""
    placeholder = [_set("masterauth", PLACEHOLDER_AUTH)] if node.master_auth_set is False else []
    return [_set("masteruser", own_hold(node).marker), *placeholder]


def keeping(node: NodeView, is_undecided: bool = False) -> list[Order]:
    """Keep Sentinel from promoting a held node."""
    return [_set("masteruser", Hold(own_hold(node).user, usual_priority(node), is_undecided).marker), _set(PRIORITY, 0)]


def releasing(node: NodeView, has_placeholder: bool) -> list[Order]:
    """End a hold. The marker goes last, so that nothing is left without it."""
    hold = own_hold(node)
    return [
        *(_serving_syncs(node) if postpones_syncs(node) else []),
        *([_set(PRIORITY, hold.priority)] if hold.priority is not None else []),
        *([_set("masterauth", "")] if has_placeholder else []),
        _set("masteruser", hold.user),
    ]


def postponing_syncs(master: NodeView) -> list[Order]:
    """Let replicas wait for a full synchronization until the master's own hold ends. Its writes and its links go on."""
    delay_s = master.number(SYNC_DELAY) or 0
    if not postpones_syncs(master):
        delay_s += POSTPONED_S * (1 if master.config.get(DISKLESS) == "yes" else 2)
    return [_set(SYNC_DELAY, delay_s), _set(DISKLESS, "yes")]


def _serving_syncs(master: NodeView) -> list[Order]:
    times, delay_s = divmod(master.number(SYNC_DELAY) or 0, POSTPONED_S)
    return [_set(DISKLESS, "yes" if times == 1 else "no"), _set(SYNC_DELAY, delay_s)]
