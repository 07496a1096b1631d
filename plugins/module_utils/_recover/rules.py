# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The data-safety rules of ``recover``: when to do nothing, which nodes to hold, and which node to recommend.

A held node cannot resync, so it keeps its data. But it gets no new writes, and normally cannot be promoted.

Rule 1: do not interfere when Redis and Sentinel will repair the deployment (:func:`healing`). An old master returns
after a failover, and no client writes to it. Sentinel will make it a replica, so the run changes nothing.

Rule 2: leave a node held after the run only if there is evidence that it has writes which the master lacks
(:func:`has_evidence`). The master restarts empty. Without a hold, both replicas resync from it, and the data is gone. A
different replication id alone is no evidence, because an ordinary restart also causes that.

Rule 3: do not silently take away the last replica that Sentinel could promote (:func:`lasting_holds` and
:func:`has_strong_evidence`). If the only replica is held and the master dies later, there is no failover. So that
replica stays held only on strong evidence or with ``keep_diverged``, and the message states the consequence.

Rule 4: when refusing, recommend one next command if possible (:func:`targets_to_offer`). The master has 3 keys after a
restart, and a replica has a million. The operator gets the command that promotes that replica. Several commands are
offered only if nothing favours one node.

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
from .settings import original_priority


def healing(evidence: Evidence, keeps_all: bool = False) -> dict[Address, str]:
    """Return the out-of-sync nodes that Redis and Sentinel will repair unaided, each with an explanation.

    The result is empty if all nodes are in sync, or if any node needs a recovery.

    ``keeps_all`` is the option ``keep_diverged``. With it, a node that shows signs of writes which the master lacks is
    never left to resync, even if the master needs it as a replica.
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
    """Describe the routine event that makes it safe for ``node`` to resync from ``master`` without comparing keys.

    The events are a resync in progress, a master's restart from its append-only file, and an old master's return after
    a failover. Return an empty string if none applies.
    """
    follows = evidence.master_of(node) is master
    if follows and evidence.is_resyncing(node):
        return "is resynchronizing"
    if master is not evidence.agreed_master or is_emptied(master, node) or has_taken_writes(node):
        return ""
    if follows and _has_restarted_from_its_append_only_file(evidence, master, node):
        return "should resync from the master, which has an append-only file"
    was_demoted = follows and has_run(node, ROLE_COMMANDS) and has_had_no_link(node)
    has_returned = was_demoted or (node.is_master and not was_promoted(node))
    # A node that was promoted straight after its own restart may have data of any age.
    was_in_step = was_promoted(master) and not has_had_no_link(master)
    if has_returned and was_in_step and _has_failed_over_from(evidence, node):
        return "seems to have returned after a failover, and should resync from the master as its replica"
    return ""


def _has_restarted_from_its_append_only_file(evidence: Evidence, master: NodeView, replica: NodeView) -> bool:
    if master.config.get("appendonly") != "yes" or was_promoted(master):
        return False
    # If the replica was connected after this master started, it may have replicated from a second master.
    may_have_strayed = has_run(replica, ROLE_COMMANDS) or evidence.histories.are_related(master, replica)
    return not may_have_strayed or (master.uptime_s or 0) <= link_down_s(replica) + CLOCK_SLACK_S


def _has_failed_over_from(evidence: Evidence, node: NodeView) -> bool:
    """Return whether a Sentinel has seen a failover and lists this node as a replica, and so will demote it."""
    rows = evidence.snapshot.rows(node.address)
    return any(view.master is not None and view.master.config_epoch > 0 for view, _row in rows)


def _why_it_is_harmless(evidence: Evidence, master: NodeView, node: NodeView, keeps_all: bool) -> str:
    """Explain why ``node`` may resync from ``master`` although comparing their keys did not prove them equal.

    Either nothing suggests that the node has extra writes, or the evidence is weak and the master needs the replica.
    ``keeps_all`` (the option ``keep_diverged``) rules out the second reason. Return an empty string if neither applies.
    """
    is_led = evidence.master_of(node) is master or (node.is_master and _has_failed_over_from(evidence, node))
    is_unproved = {master.address, node.address} <= evidence.compared.before.keys() and not evidence.covers(
        master, node
    )
    if not (is_led and is_unproved):
        return ""
    if not has_evidence(evidence, master, node):
        return "should resync from the master; nothing shows that it has writes which the master lacks"
    if keeps_all or _may_stay_held(evidence, master, node, ()):
        return ""
    return (
        "is left to resync from the master, which needs it as a replica; their data may differ, but there is no strong"
        " sign that the replica has newer data"
    )


def has_evidence(evidence: Evidence, master: NodeView, node: NodeView) -> bool:
    """Return whether there is positive evidence that ``node`` has writes which ``master`` lacks.

    For example, the master restarted empty while the node still has keys. Being unable to compare the two does not
    count as evidence.
    """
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


def has_strong_evidence(evidence: Evidence, master: NodeView, node: NodeView) -> bool:
    """Return whether there is strong evidence that resyncing ``node`` from ``master`` would lose writes.

    Either the node accepted writes as a second master, or the master came back empty or with old data. This justifies
    blocking the resync even if ``node`` is the master's last replica.
    """
    if has_taken_writes(node) or is_emptied(master, node) or evidence.is_ahead(node, master):
        return True
    has_outlived = evidence.has_outlived_snapshot(node, master)
    if is_loading(master):
        # Keep the hold until a later run can inspect the loaded master. Otherwise the replica is overwritten first.
        return has_outlived
    if _has_restarted_without_files(evidence, master, node):
        return True
    found = evidence.compared.comparison.between(master.address, node.address)
    if found is None or not (has_outlived or (was_promoted(master) and has_had_no_link(master))):
        return False
    lacks_keys = bool(found.only_there) and not may_have_removed_keys(master)
    return lacks_keys or found.only_there + found.different > changed_key_count(master)


def _may_stay_held(evidence: Evidence, master: NodeView, node: NodeView, also: Sequence[NodeView]) -> bool:
    """Return whether ``node`` may stay blocked from resyncing after the run ends, to protect its data.

    That is allowed if there is strong evidence that a resync would lose writes, or if ``master`` still has enough
    replicas. Nodes that earlier runs blocked do not count as replicas, nor do those in ``also``, which this run leaves
    blocked.
    """
    held = [
        other.address for other in evidence.nodes if other is node or other in also or evidence.was_held_before(other)
    ]
    return evidence.can_spare(master, held) or has_strong_evidence(evidence, master, node)


def _has_restarted_without_files(evidence: Evidence, master: NodeView, node: NodeView) -> bool:
    """Return whether ``master`` started empty after ``node`` received its data.

    Key names cannot show this, because clients may have written the same keys again.
    """
    has_started_empty = has_loaded_nothing(master) and not was_promoted(master)
    has_earlier_history = replication_of(node).offset > 1 and not evidence.histories.are_related(master, node)
    return has_started_empty and (has_earlier_history or (master.uptime_s or 0) <= link_down_s(node) + CLOCK_SLACK_S)


def _possible_sync_sources(evidence: Evidence, node: NodeView) -> list[NodeView]:
    """Return the reachable masters that ``node`` might resync from: its own, and any that Sentinel may assign."""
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
    """Return the nodes to keep from resyncing while the run waits or compares keys.

    If no master is up, the best replica is left out so that Sentinel can promote it. The best replica is the master
    proposed by ``choice`` or, if there is no clear proposal, the node with the most keys.
    """
    best = _best(choice) or max(evidence.loaded, key=key_count, default=None)
    return _at_risk_despite_promotion(evidence, best)


def _best(choice: Choice | None) -> NodeView | None:
    return choice.master if choice is not None and choice.certainty != "unknown" else None


def _at_risk_despite_promotion(evidence: Evidence, best: NodeView | None) -> list[NodeView]:
    """Return the nodes that could lose writes in a full resync, even if Sentinel promotes the replica ``best``.

    If ``best`` is ``None`` or a master, return all nodes at risk.
    """
    return [
        node
        for node in endangered(evidence)
        if best is None
        or best.is_master
        or not evidence.covers(best, node)
        or not all(evidence.covers(master, node) for master in _possible_sync_sources(evidence, node))
    ]


def left_for_sentinel(evidence: Evidence, choice: Choice | None) -> list[NodeView]:
    """Return the best replica of an unreachable master, as a list; empty if there is no such replica.

    The run normally does not block this replica's resyncs, so that Sentinel can promote it. Its data is therefore at
    risk: if the master restarts empty before the failover, the replica resyncs and loses everything.
    """
    others = _at_risk_despite_promotion(evidence, _best(choice))
    return [
        node
        for node in endangered(evidence)
        if node not in others and not node.is_master and not _possible_sync_sources(evidence, node)
    ]


def lasting_holds(evidence: Evidence, choice: Choice | None, keeps_all: bool) -> list[NodeView]:
    """Return the nodes to keep from resyncing after a run that ends without a recovery.

    Sentinel cannot promote a node that is blocked in this way, so few are chosen. If the master restarts empty and two
    replicas have the same data, only one replica is blocked. And a replica is blocked only if a master is up that could
    overwrite it. ``keeps_all`` (the option ``keep_diverged``) lifts these limits.
    """

    def is_worth_holding(node: NodeView) -> bool:
        masters = _possible_sync_sources(evidence, node)
        if not masters and _may_be_sentinels_choice(evidence, node):
            return False
        rivals = masters or [other for other in evidence.loaded if other is not node]
        return any(has_evidence(evidence, rival, node) for rival in rivals) or (has_taken_writes(node) and not masters)

    nodes = list(filter(is_worth_holding, _at_risk_despite_promotion(evidence, _best(choice))))
    if keeps_all:
        return nodes
    nodes = [node for node in nodes if node.is_master or _possible_sync_sources(evidence, node)]
    nodes, master = (
        fewest_nodes_with_all_writes(evidence, nodes, choice.master if choice else None),
        evidence.agreed_master,
    )
    if master is None:
        return nodes
    held: list[NodeView] = []
    for node in sorted(nodes, key=lambda node: not has_strong_evidence(evidence, master, node)):
        if _may_stay_held(evidence, master, node, held):
            held.append(node)
    return held


def stale_successors(evidence: Evidence, choice: Choice | None, is_lasting: bool) -> list[NodeView]:
    """Return the replicas that Sentinel must not promote in place of a master that was started as a held replica.

    The operator starts it that way to save its writes. But Sentinel replaces a master that keeps reporting itself a
    replica, and loading may take longer than that. With ``is_lasting``, return those that stay held after the run: only
    while that master still loads, or if it has the best data.
    """
    started = next((node for node in evidence.nodes if is_reported(evidence.snapshot, node)), None)
    if started is None or not evidence.was_held_before(started) or any(node.is_master for node in evidence.nodes):
        return []
    if is_lasting and not (is_loading(started) or started is _best(choice)):
        return []
    return [node for node in evidence.nodes if original_priority(node) and not evidence.covers(node, started)]


def master_to_return_to(evidence: Evidence, former: Address) -> Address | None:
    """Return the master that a replica should follow after an aborted recovery disconnected it from ``former``.

    This is the master that all Sentinels report. Failing that, it is ``former`` if that node is unreachable, since it
    may return and accept writes. The fallback does not apply during a failover, because Sentinel may be promoting the
    replica. ``None`` means that the replica stays disconnected.
    """
    if evidence.agreed_master is not None:
        return evidence.agreed_master.address
    answers = any(evidence.snapshot.same(node.address, former) for node in evidence.nodes)
    return None if answers or why_failing_over(evidence.snapshot) else former


def targets_to_offer(evidence: Evidence, choice: Choice) -> list[NodeView]:
    """Return the nodes to suggest as ``target`` after the run has refused to promote a node by itself.

    This is a single node if the evidence favours one. Otherwise it is every master and one node for each distinct
    dataset, with the current master first.
    """
    if choice.certainty != "unknown":
        return [choice.master]
    if (master := evidence.agreed_master) and not is_loading(master) and not is_contested_by_evidence(evidence, master):
        return [master]
    able = candidates(evidence)
    different = fewest_nodes_with_all_writes(evidence, able, choice.master)
    offered = [node for node in able if node.is_master or node in different]
    return sorted(offered, key=lambda node: (not node.is_master, not is_reported(evidence.snapshot, node)))


def is_contested_by_evidence(evidence: Evidence, master: NodeView) -> bool:
    """Return whether the command suggested for promoting ``master`` should preserve the other nodes' data.

    If so, the command gets ``keep_diverged`` instead of ``accept_loss``. The result is false only if ``master`` is
    already the master, and no other node is loading, shows signs of extra writes, or was blocked from resyncing by an
    earlier run.
    """
    return master is not evidence.agreed_master or any(
        has_evidence(evidence, master, node) or is_loading(node) or evidence.was_held_before(node)
        for node in evidence.nodes
        if node is not master
    )
