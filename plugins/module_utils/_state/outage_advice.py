# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Puts the next step of an outage into words. ``status`` and ``recover`` print the same sentences.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.hold import hold_config_lines
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .eligibility import assess_replicas
from .next_commands import recover_command
from .node_history import has_append_only_file
from .node_state import DEFAULT_MAX_LAG_BYTES, was_last_seen_loading
from .outage import Outage, Step

DO_NOT_START = (
    "Do not start it yet, nor its host: the replicas could resync from it, and lose any write that it had not saved."
)
_KEEP_DOWN = "If it is down, do not start it yet, nor its host."
REPAIR_NETWORK = "Repair the network, if it is broken. Replace the master only after making sure that it is down."


def outage_remedy(snapshot: Snapshot, outage: Outage) -> str:
    """Return the next step for an operator who has not run ``recover`` yet, followed by that command."""
    recover = recover_command(snapshot)
    if outage.step == Step.START_MASTER:
        hurry = "Hurry, because Sentinel may promote a replica." if outage.may_be_replaced_soon else ""
        start = how_to_start_master(snapshot, outage)
        then = (
            "Then run this at once, before Sentinel can promote a stale replica:" if outage.can_elect else "Then run:"
        )
        return Remedy(f"Promote no replica yet: {outage.why_stale}.", hurry, f"{start}.", then, recover)
    if outage.step == Step.REPAIR_NETWORK:
        return Remedy(
            f"Promote no replica yet: the master may still take writes, because {outage.why_not_gone}.",
            f"{outage.why_not_replaced}. {REPAIR_NETWORK} To see what each node has, and get the command that replaces"
            " the master, run:",
            recover,
        )
    if outage.step == Step.PROMOTE:
        return Remedy(_before_promotion(snapshot, outage), recover)
    return Remedy(
        _before_failover(snapshot, outage), "This command waits for Sentinel, and steps in if it does not act:", recover
    )


def _without_usable_aof(snapshot: Snapshot, outage: Outage) -> str:
    """Say whether to start a master whose files may be older than a replica that seems current."""
    if not any(info.is_rewriting_aof for info in snapshot.cached_infos(outage.master.address)[:1]):
        return DO_NOT_START
    return (
        "The master was last seen rewriting its append-only file, so that file may be recent or unusable. To keep"
        f" the newest data either way: {how_to_start_master(snapshot, outage)}."
    )


def _before_failover(snapshot: Snapshot, outage: Outage) -> str:
    """Say what to do about a master that Sentinel is going to replace.

    Sentinel takes ``-LOADING`` for an answer, so a start calls off the failover, and the replicas then resync from the
    master's files. That is worth it only if Sentinel would promote a stale replica.
    """
    due = f"Sentinel should replace the master after {snapshot.down_after_ms // 1000} s without an answer."
    stale = outage.why_stale_successor and f" Sentinel may promote a stale replica: {outage.why_stale_successor}."
    if outage.why_not_gone:
        return f"Wait: {due} The master may still take writes, because {outage.why_not_gone}. {_KEEP_DOWN}{stale}"
    if not stale:
        return f"Wait: {due} {DO_NOT_START}"
    if not outage.has_aof:
        return f"{_without_usable_aof(snapshot, outage)} {due}{stale}"
    return f"{due}{stale} Starting the master prevents that, but only until then. {_start_as_it_is(outage)}."


def _before_promotion(snapshot: Snapshot, outage: Outage) -> str:
    """Say what a promotion gives up. No server shows what the master took after Sentinel's last ``INFO``."""
    first = _without_usable_aof(snapshot, outage)
    if outage.has_aof or _can_start_as_it_is(snapshot, outage):
        first = (
            "If the master's host has crashed, leave the master down: its file may lack writes that the replicas have."
            " Otherwise, if you can wait for it to load, try to save its unreplicated writes."
            f" {how_to_start_master(snapshot, outage)}."
        )
    last = "To promote the most up-to-date node that answers, and give up the master's unreplicated writes, run:"
    return " ".join(filter(None, (first, f"{outage.why_not_replaced}.", firewall_caution(outage), last)))


def firewall_caution(outage: Outage) -> str:
    """Return a sentence of caution if only its closed port shows that a master which is to be replaced is gone."""
    is_needed = outage.step == Step.PROMOTE and not outage.successors
    return "Rule out a firewall: one that rejects connections makes a running master look stopped." if is_needed else ""


def how_to_start_master(snapshot: Snapshot, outage: Outage) -> str:
    """Say how to start a master that may have writes which no replica has, as a sentence without a full stop.

    An append-only file usually lacks at most the last second or two, so the node may start as a master. It then needs
    a hold only if a replica may be promoted first.
    """
    nodes = own_nodes(snapshot)
    answering = [node for node in nodes if node.reachable]
    start = how_to_start_safely(snapshot, [node.address for node in nodes if not node.reachable], answering)
    if _can_start_as_it_is(snapshot, outage):
        start = _start_as_it_is(outage)
    elif _may_have_aof(snapshot, outage) and not any(node.is_master for node in answering):
        start += " (only if redis.conf has appendonly yes and the append-only file exists, omit replicaof)"
    if was_last_seen_loading(snapshot, outage.master.address):
        start = f"If you can make loading succeed: {start}"
    return f"If the master runs, repair the network. Otherwise: {start}" if outage.why_not_gone else start


def _start_as_it_is(outage: Outage) -> str:
    # Sentinel cannot know of a lost disk, nor of a CONFIG SET that was never saved. The check comes first, because an
    # operator in a hurry acts on the first instruction.
    master = outage.master.address
    return (
        f"CHECK FIRST that {master} has its append-only file, and appendonly yes in redis.conf (CONFIG SET is not"
        " enough). Otherwise starting it can lose data: see docs/runbooks/master-down.md."
        f" If it has both, start {master} as it is"
    )


def _can_start_as_it_is(snapshot: Snapshot, outage: Outage) -> bool:
    return _may_have_aof(snapshot, outage) and not _may_be_replaced(snapshot, outage)


def _may_have_aof(snapshot: Snapshot, outage: Outage) -> bool:
    """Return whether the master has an append-only file. If Sentinel does not know, the replicas' files are a hint."""
    answering = [node for node in own_nodes(snapshot) if node.reachable]
    return bool(answering) and (all(map(has_append_only_file, answering)) if outage.has_aof is None else outage.has_aof)


def _may_be_replaced(snapshot: Snapshot, outage: Outage) -> bool:
    """Return whether another master may exist by the time that this one has started.

    A replica that Sentinel passes over for the moment, such as one that has just restarted, may be promoted soon.
    """
    has_majority = 2 * len(snapshot.monitoring_sentinels) > len(snapshot.present_sentinels)
    may_be_promoted = any(
        not {"target_link_down", "target_never_promoted"} & dict(replica.reasons).keys()
        for replica in assess_replicas(snapshot, DEFAULT_MAX_LAG_BYTES)
    )
    has_master = any(node.is_master for node in own_nodes(snapshot))
    return has_master or not has_majority or (outage.can_elect and may_be_promoted)


def how_to_start_safely(snapshot: Snapshot, stopped: Sequence[Address], answering: Sequence[NodeView]) -> str:
    """Say how to start nodes so that no full resync overwrites their data or that of the ``answering`` nodes.

    A hold protects the node itself. ``replicaof`` keeps it from starting as a master, whose snapshot the replicas would
    copy however old it is.
    """
    if not answering:
        return f"Start {joined(stopped)} safely, as docs/runbooks/master-down.md shows"
    first = min(answering, key=lambda node: not node.is_master)
    address = snapshot.for_other_hosts(first.address)
    follow = f"`replicaof {address.host} {address.port}`"
    return f"Start {joined(stopped)} with {follow}, {hold_config_lines(first)} in the configuration"
