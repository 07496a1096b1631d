# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the ``CONFIG SET`` commands with which a recovery fences, marks and holds a node, and undoes that.

Each changed value encodes the original one, so a later run can restore it without a state file.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.hold import PLACEHOLDER_AUTH, Hold, current_or_new_hold, hold_of
from .._model.snapshot import NodeView
from .._state.markers import FENCE_MAX_LAG, FENCE_MIN_REPLICAS, OVERRIDE_PRIORITY, own_priority, without_override

RedisCommand = tuple[object, ...]
REWRITE = ("CONFIG", "REWRITE")
MIN_REPLICAS, MAX_LAG, PRIORITY = "min-replicas-to-write", "min-replicas-max-lag", "replica-priority"
DISKLESS, SYNC_DELAY = "repl-diskless-sync", "repl-diskless-sync-delay"
SETTINGS = (
    MIN_REPLICAS,
    MAX_LAG,
    PRIORITY,
    DISKLESS,
    SYNC_DELAY,
    "masteruser",
    "appendonly",
    "aof-use-rdb-preamble",
    "replica-read-only",
    "save",
)
"""The settings that a recovery reads from every node, including those that are loading."""
POSTPONED_S = 1_000_000_000
"""Added to a master's ``repl-diskless-sync-delay`` to postpone full syncs indefinitely.

It is added twice to record that ``repl-diskless-sync`` was off.
"""


def _config_set(name: str, value: object) -> RedisCommand:
    return ("CONFIG", "SET", name, value)


def _original_min_replicas_settings(node: NodeView) -> tuple[tuple[str, int], ...]:
    """Return a node's ``min-replicas-*`` settings from before they were raised to block writes; empty if unknown."""
    count, lag = node.number(MIN_REPLICAS), node.number(MAX_LAG)
    if count is None or lag is None:
        return ()
    return ((MIN_REPLICAS, count % FENCE_MIN_REPLICAS), (MAX_LAG, lag % FENCE_MAX_LAG))


def replicas_needed(node: NodeView) -> int:
    """Return a node's original ``min-replicas-to-write``; 0 if ``min-replicas-max-lag`` turns that check off."""
    usual = dict(_original_min_replicas_settings(node))
    return usual[MIN_REPLICAS] if usual.get(MAX_LAG) else 0


def original_priority(node: NodeView) -> int | None:
    """Return a node's ``replica-priority`` from before a run temporarily changed it; ``None`` if unknown."""
    hold, priority = hold_of(node), own_priority(node)
    if hold is not None and hold.priority is not None:
        return hold.priority
    return None if priority is None else without_override(priority)


def is_fenced(node: NodeView) -> bool:
    return any(node.number(name) != value for name, value in _original_min_replicas_settings(node))


def _has_replica_priority_override(node: NodeView) -> bool:
    priority = own_priority(node) or 0
    return priority != without_override(priority)


def is_marked_for_overwrite(node: NodeView) -> bool:
    """Return whether a recovery has marked this node as safe to overwrite.

    The mark is stored in the node's settings, so that it survives a killed run: both ``min-replicas-to-write`` and
    ``replica-priority`` are raised. A switchover never raises both on the same node.
    """
    return is_fenced(node) and _has_replica_priority_override(node)


def postpones_syncs(node: NodeView) -> bool:
    return (node.number(SYNC_DELAY) or 0) >= POSTPONED_S


def has_leftovers(node: NodeView) -> bool:
    """Return whether a node still has blocked writes or a raised ``replica-priority`` from an unfinished run."""
    return is_fenced(node) or _has_replica_priority_override(node)


def fence_commands(node: NodeView) -> list[RedisCommand]:
    """Return the commands that make a master refuse writes, by raising ``min-replicas-to-write``.

    ``CLIENT PAUSE`` is not used: if the run were killed, the pause would expire and the nodes would diverge further.
    """
    added = {MIN_REPLICAS: FENCE_MIN_REPLICAS, MAX_LAG: FENCE_MAX_LAG}
    return [_config_set(name, value + added[name]) for name, value in _original_min_replicas_settings(node)]


def unfence_commands(node: NodeView) -> list[RedisCommand]:
    return [_config_set(name, value) for name, value in _original_min_replicas_settings(node)]


def mark_commands(node: NodeView) -> list[RedisCommand]:
    """Return the commands that record in a node's settings that a later run may overwrite its data.

    The record includes a raised ``replica-priority``. So the list is empty for a node that has priority 0, or whose
    priority the ``cordon`` module has already raised.
    """
    priority = original_priority(node) or 0
    return (
        [*fence_commands(node), _config_set(PRIORITY, priority + OVERRIDE_PRIORITY)]
        if 0 < priority < OVERRIDE_PRIORITY
        else []
    )


def restore_commands(node: NodeView) -> list[RedisCommand]:
    """Return the commands that restore a node's original ``min-replicas-*`` settings and ``replica-priority``."""
    priority = own_priority(node)
    return [*unfence_commands(node), *([_config_set(PRIORITY, without_override(priority))] if priority else [])]


def hold_commands(node: NodeView, is_promotable: bool = False) -> list[RedisCommand]:
    """Return the commands that keep a node from authenticating to any master, so that it cannot resync.

    An existing ``masterauth`` is never changed. The node's data will go stale, so it also gets ``replica-priority 0``,
    unless ``is_promotable`` says that it is meant to become the master.
    """
    hold = current_or_new_hold(node)
    barring = [] if is_promotable else prevent_promotion_commands(node, not hold.is_held_as_diverged)
    placeholder = [_config_set("masterauth", PLACEHOLDER_AUTH)] if node.master_auth_set is False else []
    return [*(barring or [_config_set("masteruser", hold.marker)]), *placeholder]


def prevent_promotion_commands(node: NodeView, is_undecided: bool = False) -> list[RedisCommand]:
    """Return the commands that set ``replica-priority 0`` on a node whose resyncs are blocked, as its data goes stale.

    The original priority is encoded in the invalid ``masteruser`` that blocks the resyncs, so that a later run can
    restore it without a state file. ``is_undecided`` also records there that no master has been chosen yet, so the
    node's data still count in a later choice.
    """
    return [
        _config_set("masteruser", Hold(current_or_new_hold(node).user, original_priority(node), is_undecided).marker),
        _config_set(PRIORITY, 0),
    ]


def release_commands(node: NodeView, has_placeholder: bool) -> list[RedisCommand]:
    """Return the commands that restore the settings with which ``recover`` blocked a node's resyncs.

    ``has_placeholder`` says that the node was given a dummy ``masterauth``, which must be cleared. ``masteruser``
    identifies a blocked node, so it is restored last: if this run is killed halfway, the next can finish the job.
    """
    hold = current_or_new_hold(node)
    return [
        *(_resume_sync_commands(node) if postpones_syncs(node) else []),
        *([_config_set(PRIORITY, hold.priority)] if hold.priority is not None else []),
        *([_config_set("masterauth", "")] if has_placeholder else []),
        _config_set("masteruser", hold.user),
    ]


def postpone_sync_commands(master: NodeView) -> list[RedisCommand]:
    """Return the commands that make a master postpone full syncs, by setting a huge ``repl-diskless-sync-delay``.

    Writes and connected replicas are not affected. :func:`release_commands` undoes the change.
    """
    delay_s = master.number(SYNC_DELAY) or 0
    if not postpones_syncs(master):
        delay_s += POSTPONED_S * (1 if master.config.get(DISKLESS) == "yes" else 2)
    return [_config_set(SYNC_DELAY, delay_s), _config_set(DISKLESS, "yes")]


def _resume_sync_commands(master: NodeView) -> list[RedisCommand]:
    times, delay_s = divmod(master.number(SYNC_DELAY) or 0, POSTPONED_S)
    return [_config_set(DISKLESS, "yes" if times == 1 else "no"), _config_set(SYNC_DELAY, delay_s)]
