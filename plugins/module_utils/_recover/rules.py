# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rules of ``recover``: what it leaves alone, which nodes it holds, and which node it recommends.

1. What heals by itself is left alone: :func:`healing`.
2. A hold that outlasts the run needs evidence: :func:`has_evidence`.
3. A hold never costs the next failover unseen: :func:`lasting_holds` and :func:`has_direct_sign`.
4. A refusal has one way on: :func:`targets_to_offer`.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.address import Address
from .._model.hold import is_held_as_diverged
from .._model.snapshot import NodeView
from .._state.markers import own_priority
from .._state.node_history import (
    ROLE_COMMANDS,
    changed_key_count,
    has_had_no_link,
    has_loaded_nothing,
    has_run,
    has_taken_writes,
    may_have_removed_keys,
    replication_of,
    was_promoted,
)
from .._state.node_state import CLOCK_SLACK_S, is_loading, key_count, link_down_s
from .._state.restarted_master import is_emptied
from .choice import Choice, candidates, endangered, fewest_nodes_with_all_writes
from .evidence import Evidence
from .members import is_downstream_of, is_reported
from .plan import why_failing_over


def healing(evidence: Evidence, keeps_all: bool = False) -> dict[Address, str]:
    """What will happen to each node that is out of step, if Redis and Sentinel need no help. Otherwise empty.

    With ``keeps_all``, the operator wants every node held for which there is evidence, whatever that costs.
    """
    master, found = evidence.agreed_master, {}
    # A failover that only waits for a node which this run holds goes on when the hold ends.
    if master is None or why_failing_over(evidence.snapshot) or evidence.was_held_before(master):
        return {}
    for node in evidence.nodes:
        is_in_step = is_downstream_of(evidence.snapshot, master, node) and evidence.covers(master, node)
        if node is master or (is_held_as_diverged(node) and own_priority(node) == 0):
            continue
        if evidence.was_held_before(node):
            return {}
        if why := _why_it_heals(evidence, master, node) or _why_it_is_harmless(evidence, master, node, keeps_all):
            found[node.address] = why
        elif not is_in_step:
            return {}
    return found


def _why_it_heals(evidence: Evidence, master: NodeView, node: NodeView) -> str:
    """The ordinary event after which ``node`` is to copy ``master``, whatever their data are. Empty if there was none."""
    follows = evidence.master_of(node) is master
    if follows and evidence.is_resyncing(node):
        return "is resynchronizing"
    if master is not evidence.agreed_master or is_emptied(master, node) or has_taken_writes(node):
        return ""
    if follows and _has_restarted_from_its_append_only_file(evidence, master, node):
        return "will copy the master, which has its data from its append-only file"
    was_demoted = follows and has_run(node, ROLE_COMMANDS) and has_had_no_link(node)
    has_returned = was_demoted or (node.is_master and not was_promoted(node))
    # A node that was promoted straight after its own restart may have data of any age.
    was_in_step = was_promoted(master) and not has_had_no_link(master)
    if has_returned and was_in_step and _has_failed_over_from(evidence, node):
        return "has returned after a failover, and Sentinel makes it copy the master"
    return ""


def _has_restarted_from_its_append_only_file(evidence: Evidence, master: NodeView, replica: NodeView) -> bool:
    if master.config.get("appendonly") != "yes" or was_promoted(master):
        return False
    # A replica that has had a link since the master's start may have had it to a second master.
    may_have_strayed = has_run(replica, ROLE_COMMANDS) or evidence.histories.are_related(master, replica)
    return not may_have_strayed or (master.uptime_s or 0) <= link_down_s(replica) + CLOCK_SLACK_S


def _has_failed_over_from(evidence: Evidence, node: NodeView) -> bool:
    """Whether the Sentinels have changed the master at some time, and list this node, so that they will demote it."""
    rows = evidence.snapshot.rows(node.address)
    return any(view.master is not None and view.master.config_epoch > 0 for view, _row in rows)


def _why_it_is_harmless(evidence: Evidence, master: NodeView, node: NodeView, keeps_all: bool) -> str:
    """Say that a node is to copy the master, if the comparison has found nothing against that."""
    is_led = evidence.master_of(node) is master or (node.is_master and _has_failed_over_from(evidence, node))
    is_unproved = {master.address, node.address} <= evidence.compared.before.keys() and not evidence.covers(
        master, node
    )
    if not (is_led and is_unproved):
        return ""
    if not has_evidence(evidence, master, node):
        return "will copy the master; nothing shows that it has other writes"
    if keeps_all or _may_stay_held(evidence, master, node, ()):
        return ""
    return "will copy the master, which needs it as a replica; their data may differ, but nothing shows that it has newer ones"


def has_evidence(evidence: Evidence, master: NodeView, node: NodeView) -> bool:
    """Whether something shows that ``node`` has writes which ``master`` lacks. That they cannot be compared shows nothing."""
    if evidence.covers(master, node) or _why_it_heals(evidence, master, node):
        return False
    if is_emptied(master, node) or evidence.has_unsaved_deletions(node, master):
        return True
    found = evidence.compared.comparison.between(master.address, node.address)
    is_in_use = any(map(has_taken_writes, (other for other in evidence.nodes if other.is_master)))
    has_nothing_else = found and not (found.only_there or found.different or found.unknown)
    if has_nothing_else and is_in_use and evidence.compared.comparison.is_complete and not may_have_removed_keys(node):
        return False
    if has_taken_writes(node) or evidence.is_ahead(node, master) or evidence.has_outlived_snapshot(node, master):
        return True
    if found and is_in_use and not _has_restarted_without_files(evidence, master, node):
        return bool(found.only_there) and not may_have_removed_keys(master)
    return bool(found and (found.only_here or found.only_there or found.different))


def has_direct_sign(evidence: Evidence, master: NodeView, node: NodeView) -> bool:
    """Whether ``node`` took writes as a second master, or ``master`` has come back emptied or with old data."""
    if has_taken_writes(node) or is_emptied(master, node) or evidence.is_ahead(node, master):
        return True
    has_outlived = evidence.has_outlived_snapshot(node, master)
    if is_loading(master):
        # The next run decides. If this one let go now, nothing would be left to decide.
        return has_outlived
    if _has_restarted_without_files(evidence, master, node):
        return True
    found = evidence.compared.comparison.between(master.address, node.address)
    if found is None or not (has_outlived or (was_promoted(master) and has_had_no_link(master))):
        return False
    lacks_keys = bool(found.only_there) and not may_have_removed_keys(master)
    return lacks_keys or found.only_there + found.different > changed_key_count(master)


def _may_stay_held(evidence: Evidence, master: NodeView, node: NodeView, also: Sequence[NodeView]) -> bool:
    """Whether a hold on ``node``, beside those on ``also`` and of earlier runs, is harmless or has a direct sign."""
    held = [it.address for it in evidence.nodes if it is node or it in also or evidence.was_held_before(it)]
    return evidence.can_spare(master, held) or has_direct_sign(evidence, master, node)


def _has_restarted_without_files(evidence: Evidence, master: NodeView, node: NodeView) -> bool:
    """Whether a master has started empty since ``node`` got its data. Clients may have written the same keys anew."""
    has_started_empty = has_loaded_nothing(master) and not was_promoted(master)
    has_earlier_history = replication_of(node).offset > 1 and not evidence.histories.are_related(master, node)
    return has_started_empty and (has_earlier_history or (master.uptime_s or 0) <= link_down_s(node) + CLOCK_SLACK_S)


def _masters_to_copy(evidence: Evidence, node: NodeView) -> list[NodeView]:
    """The answering masters whose data may replace those of ``node``, by its own link or by Sentinel's order."""
    snapshot = evidence.snapshot
    return [
        master
        for master in evidence.nodes
        if master.is_master and master is not node
        if is_reported(snapshot, master)
        or master is evidence.master_of(node)
        or not snapshot.monitoring_sentinels
        or _may_be_sentinels_choice(evidence, master)
    ]


def _may_be_sentinels_choice(evidence: Evidence, node: NodeView) -> bool:
    views = evidence.snapshot.sentinels
    return was_promoted(node) and any(view.master and view.master.failover_in_progress for view in views)


def momentary_holds(evidence: Evidence, choice: Choice | None) -> list[NodeView]:
    """The nodes to hold while the run waits or compares. Without a master, the fullest node is left for Sentinel to promote."""
    best = _best(choice) or max(evidence.loaded, key=key_count, default=None)
    return _endangered_beside(evidence, best)


def _best(choice: Choice | None) -> NodeView | None:
    return choice.master if choice is not None and choice.certainty != "unknown" else None


def _endangered_beside(evidence: Evidence, best: NodeView | None) -> list[NodeView]:
    """The nodes that a full sync could overwrite, except those that are safe if Sentinel promotes the replica ``best``."""
    return [
        node
        for node in endangered(evidence)
        if best is None
        or best.is_master
        or not evidence.covers(best, node)
        or not all(evidence.covers(master, node) for master in _masters_to_copy(evidence, node))
    ]


def left_for_sentinel(evidence: Evidence, choice: Choice | None) -> list[NodeView]:
    """The best replica of a silent master. It is safe if Sentinel promotes it, but not if that master returns empty first."""
    others = _endangered_beside(evidence, _best(choice))
    return [
        node
        for node in endangered(evidence)
        if node not in others and not node.is_master and not _masters_to_copy(evidence, node)
    ]


def lasting_holds(evidence: Evidence, choice: Choice | None, keeps_all: bool) -> list[NodeView]:
    """The nodes that stay held when the run ends without a recovery.

    Unless the operator ``keeps_all``, Sentinel must still be able to fail over. So of several equal nodes one is enough,
    and a replica stays only beside a master that it could be made to copy.
    """

    def is_worth_holding(node: NodeView) -> bool:
        masters = _masters_to_copy(evidence, node)
        if not masters and _may_be_sentinels_choice(evidence, node):
            return False
        rivals = masters or [other for other in evidence.loaded if other is not node]
        return any(has_evidence(evidence, rival, node) for rival in rivals) or (has_taken_writes(node) and not masters)

    nodes = list(filter(is_worth_holding, _endangered_beside(evidence, _best(choice))))
    if keeps_all:
        return nodes
    nodes = [node for node in nodes if node.is_master or _masters_to_copy(evidence, node)]
    nodes, master = (
        fewest_nodes_with_all_writes(evidence, nodes, choice.master if choice else None),
        evidence.agreed_master,
    )
    if master is None:
        return nodes
    held: list[NodeView] = []
    for node in sorted(nodes, key=lambda node: not has_direct_sign(evidence, master, node)):
        held += [node] * _may_stay_held(evidence, master, node, held)
    return held


def master_to_return_to(evidence: Evidence, former: Address) -> Address | None:
    """Whom a detached replica follows after a rollback: the Sentinels' master, or else its ``former`` one if that is silent.

    A silent master may return and take writes. ``None`` while Sentinel may be promoting that replica.
    """
    if evidence.agreed_master is not None:
        return evidence.agreed_master.address
    answers = any(evidence.snapshot.same(node.address, former) for node in evidence.nodes)
    return None if answers or why_failing_over(evidence.snapshot) else former


def targets_to_offer(evidence: Evidence, choice: Choice) -> list[NodeView]:
    """The nodes to offer as ``target``: the one that something speaks for, or else every different one, the working master first."""
    if choice.certainty != "unknown":
        return [choice.master]
    if (master := evidence.agreed_master) and not is_loading(master) and not is_contested_by_evidence(evidence, master):
        return [master]
    able = candidates(evidence)
    different = fewest_nodes_with_all_writes(evidence, able, choice.master)
    offered = [node for node in able if node.is_master or node in different]
    return sorted(offered, key=lambda node: (not node.is_master, not is_reported(evidence.snapshot, node)))


def is_contested_by_evidence(evidence: Evidence, master: NodeView) -> bool:
    """Whether to offer ``keep_diverged`` with this target. Only the working master goes without, if nothing speaks against it."""
    return master is not evidence.agreed_master or any(
        has_evidence(evidence, master, node) or is_loading(node) or evidence.was_held_before(node)
        for node in evidence.nodes
        if node is not master
    )
