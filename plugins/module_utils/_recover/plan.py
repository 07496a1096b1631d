# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a recovery is needed, its preconditions, and whether it can be reported as lossless.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection

from .._checks.sentinels import check_master_known, check_sentinels_reachable
from .._model.address import Address
from .._model.command_line import Remedy
from .._model.condition import Condition
from .._model.errors import ErrorKind, FailoverError, failure
from .._model.finding import critical, refuse
from .._model.hold import hold_of, is_held, is_held_as_diverged
from .._model.snapshot import NodeView, Snapshot, is_loopback
from .._model.wording import joined, with_verb
from .._state.access import access_check, node_check, successor_of_busy
from .._state.commands import command_checks, is_out_of_memory
from .._state.deployment_state import Situation, deployment_state
from .._state.lost_master import may_still_take_writes
from .._state.markers import own_priority
from .._state.node_history import has_had_no_link, replication_of, was_promoted
from .._state.node_state import heard_by, is_loading, node_state
from .._state.outage import Outage
from .choice import Choice, RecoverRequest
from .hellos import is_listed_twice
from .members import Members, is_agreed_master, is_downstream_of, is_linked, is_reported, master_address_of
from .settings import has_leftovers

COMMANDS = (
    *("INFO", "ROLE", "REPLICAOF", "CONFIG GET", "CONFIG SET"),
    *("CLIENT SETNAME", "CLIENT ID", "CLIENT LIST", "CLIENT KILL"),
)
"""What a recovery may send to any node, besides ``CONFIG REWRITE``."""


def is_recovery_needed(snapshot: Snapshot, choice: Choice, request: RecoverRequest) -> bool:
    """Return whether any node or Sentinel must be changed to make the chosen node the only master.

    A diverged node that an earlier run set aside with ``keep_diverged`` needs no change.
    """
    master = choice.master
    staying = [] if request.overwrites else [node for node in choice.others if node.address in choice.lacking]
    return (
        not is_agreed_master(snapshot, master)
        or is_listed_twice(snapshot, master)
        or not all(is_downstream_of(snapshot, master, node) for node in choice.others)
        or any(map(has_leftovers, choice.nodes))
        or not all(is_held_as_diverged(node) and own_priority(node) == 0 for node in staying)
        or any(is_held(node) or node.address in choice.lacking for node in choice.nodes if node not in staying)
    )


def no_sentinel(snapshot: Snapshot) -> FailoverError:
    """Return the error for when no reachable Sentinel monitors the master."""
    error = refuse(critical([*check_sentinels_reachable(snapshot, 1), *check_master_known(snapshot)]))
    if error.code != "sentinel_unreachable":
        return error
    warning = (
        "If the Sentinels are down, start no server yet: first rerun with nodes=HOST:PORT,... naming every data node,"
        " to protect them from a resync."
    )
    return FailoverError(error.code, error.message, Remedy(error.remedy, warning))


def why_failing_over(snapshot: Snapshot) -> str:
    """Return a message that names the Sentinel whose failover is in progress; empty if there is none.

    A stuck failover does not count: one whose promoted node is gone, or that waits for a replica which ``recover`` has
    blocked from resyncing.
    """
    if deployment_state(snapshot).situation != Situation.FAILING_OVER:
        return ""
    for view in snapshot.monitoring_sentinels:
        if view.master is not None and view.master.failover_in_progress:
            promoted = snapshot.node(view.current)
            is_alive = promoted is not None and promoted.is_master and not is_loading(promoted)
            is_blocked = any(is_held(node) and not node.is_master for node in snapshot.nodes)
            if (is_alive and not is_blocked) or view.master.failover_state != "reconf_slaves":
                return f"Sentinel {view.address} leads a failover ({view.master.failover_state})"
    return ""


def why_still_alive(snapshot: Snapshot, members: Members) -> str:
    """Describe each master that the module cannot reach but other servers can; an empty string if there is none."""
    found = []
    for node in members.silent:
        is_master = (
            is_reported(snapshot, node)
            or any(row.role_reported == "master" for _view, row in snapshot.rows(node.address))
            or any(
                is_linked(other) and snapshot.same(master_address_of(other), node.address)
                for other in members.answering
            )
        )
        state = node_state(snapshot, node.address)
        if is_master and state.condition == Condition.UNREACHABLE:
            found.append(f"the master {node.address} {state.cause}")
    return "; ".join(found)


def why_stalled(snapshot: Snapshot, members: Members, request: RecoverRequest) -> str:
    """Return a message if the master is unreachable but no Sentinel sees it down, or else an empty string.

    Such a master may be stalled or partitioned, and still accept writes. The check is skipped if ``accept_loss`` is set
    and no node has had a replication link since it started, as after a power cut. It is also skipped if a firewall
    turns us away while other servers reach the master, because waiting does not change that.
    """
    if request.accept_loss and all(map(has_had_no_link, members.answering)):
        return ""
    for node in members.silent:
        is_rejected = node.error_kind == ErrorKind.NO_ROUTE and heard_by(snapshot, node.address)
        if is_reported(snapshot, node) and may_still_take_writes(snapshot, node.address) and not is_rejected:
            return (
                f"the master {node.address} is unreachable, but may still take writes:"
                " no reachable Sentinel sees it down"
            )
    return ""


def require_inspectable_nodes(snapshot: Snapshot, members: Members) -> None:
    """Fail if a running node cannot be inspected.

    That is a node that denies us access, a master that only other servers can reach, or a node whose resyncs a newer
    release of this collection has blocked with settings that this release cannot decode.
    """
    if alive := [
        node for node in members.silent if node_state(snapshot, node.address).condition == Condition.NO_ACCESS
    ]:
        raise refuse(
            [node_check(snapshot, node) if successor_of_busy(snapshot, node) else access_check(node) for node in alive]
        )
    if heard := why_still_alive(snapshot, members):
        raise failure("master_heard", heard)
    if later := [node.address for node in members.answering if is_held(node) and hold_of(node) is None]:
        raise failure(
            "node_held",
            f"replication on {joined(later)} is blocked by a masteruser that this release cannot decode, probably set"
            " by a later release",
            remedy="Upgrade the collection.",
        )


def require_own_nodes(snapshot: Snapshot, members: Members) -> None:
    """Fail if no node of this deployment answers, or the master that the Sentinels report belongs to another one."""
    if not snapshot.monitoring_sentinels and not members.answering:
        raise no_sentinel(snapshot)
    if members.strangers and not members.answering:
        reasons = "; ".join(
            f"{address} is left alone, because {stranger.why}" for address, stranger in members.strangers.items()
        )
        raise failure("no_node", f"no node of {snapshot.master_name} answers: {reasons}")
    for node in snapshot.nodes:
        if node.address in members.strangers and node.reachable and is_reported(snapshot, node):
            text = f"the Sentinels report {node.address}, but {members.strangers[node.address].why}"
            raise failure("other_names", text)


def require_no_rival(members: Members, snapshot: Snapshot) -> None:
    """Fail if the master has no replicas, and ``nodes`` names another master that different Sentinels monitor.

    That happens when each host was set up separately, as a master with its own Sentinel.
    """
    rivals = [
        node.address
        for node in snapshot.nodes
        if node.is_master
        and node.address in members.strangers
        and members.strangers[node.address].has_unknown_sentinels
    ]
    if rivals and len(members.answering) == 1 and not members.silent:
        who = with_verb(rivals, "is a master", "are masters")
        text = f"the master has no replica, and {who} that other Sentinels monitor"
        raise failure(
            "foreign_node",
            text,
            remedy=(
                "If such a master belongs to this deployment, add its Sentinels to the option sentinels. Otherwise"
                " remove it from the option nodes."
            ),
        )


def require_reachable(snapshot: Snapshot, master: NodeView) -> None:
    """Fail if the chosen master is known only by a loopback address, while the Sentinels use real ones."""
    reported = [view.current for view in snapshot.monitoring_sentinels if view.current]
    if is_loopback(snapshot.address_to_send(master.address).host) and not any(
        is_loopback(address.host) for address in reported
    ):
        raise failure(
            "option_invalid",
            f"other hosts cannot reach the master at {master.address}, which is a loopback address",
            remedy="In nodes, give the addresses at which the Sentinels reach the nodes.",
        )


def require_commands(choice: Choice, rewrite_config: bool) -> None:
    """Fail if a node denies a command that the recovery needs.

    A node above ``maxmemory`` is skipped: permissions are probed inside ``MULTI``, where it rejects every command.
    """
    wanted = (*COMMANDS, *(["CONFIG REWRITE"] if rewrite_config else []))
    tried = [node for node in choice.nodes if not is_loading(node) and not is_out_of_memory(node.refused.values())]
    if failed := [check for node in tried for check in command_checks(node, wanted)]:
        raise refuse(failed)


def why_diverged(overwritten: Collection[Address], unproved: Collection[Address], kept: Collection[Address]) -> str:
    """Describe what happens to the data of nodes that may have diverged; an empty string if there are none.

    The ``overwritten`` nodes lose their data because of ``accept_loss``, and the ``unproved`` ones because an
    interrupted run decided so. The ``kept`` nodes keep theirs.
    """
    fates = [f"the data of {joined(overwritten)} are overwritten, as accept_loss permits"] if overwritten else []
    if unproved:
        fates.append(
            f"the data of {joined(unproved)} are overwritten, as an interrupted run decided,"
            " and any writes that the master lacks are lost"
        )
    return "; ".join(fates + ([f"writes that the master lacks may be on {joined(kept)}"] if kept else []))


def why_not_lossless(snapshot: Snapshot, members: Members, choice: Choice, outage: Outage | None) -> str:
    """Explain why the recovery may lose acknowledged writes even if no node has diverged.

    Return an empty string only if the recovery merely tells the Sentinels of a switchover that the nodes have
    completed. In every other case a master has died, restarted or been overwritten, and no server shows which writes
    that master acknowledged last.
    """
    master = choice.master
    if restarted := sorted(
        node.address for node in choice.nodes if node.address in choice.given_up and is_loading(node)
    ):
        who = with_verb(
            restarted, "has restarted or was replaced, and its", "have restarted or were replaced, and their"
        )
        return f"{who} last writes may be lost"
    if members.silent:
        silent = [node.address for node in members.silent]
        owner = "it has" if len(silent) == 1 else "they have"
        lag = _how_current(master, outage) if outage else ""
        return (
            f"{with_verb(silent, 'does', 'do')} not answer, and any writes that only {owner} are lost"
            f" unless you rescue them before a resync{lag}"
        )
    if len(snapshot.monitoring_sentinels) <= len(snapshot.present_sentinels) // 2:
        return "at least half of the Sentinels did not report on this master, and may know a different one"
    if _was_clean_switchover(snapshot, choice):
        return ""
    return (
        f"{master.address} has every write that the nodes still had, but an earlier restart or full resync may have"
        " erased others"
    )


def _how_current(master: NodeView, outage: Outage) -> str:
    """Return a suffix that says what the new ``master`` may have missed of the unreachable one; empty if nothing."""
    gaps = []
    if outage.missing_bytes:
        gaps.append(f"was at least {outage.missing_bytes:,} bytes behind")
    if outage.missed_s:
        gaps.append(f"may have lost its link up to {outage.missed_s} s before the old master's last answer")
    return f"; {master.address} {', and '.join(gaps)}" if gaps else ""


def _was_clean_switchover(snapshot: Snapshot, choice: Choice) -> bool:
    """Return whether all other nodes, including the old master, already replicate from the chosen master.

    They must have switched to it without a restart or a full resync.
    """
    master = replication_of(choice.master)
    have_continued = all(
        own.link_up
        and (own.replid, own.replid2) == (master.replid, master.replid2)
        and own.backlog_first_offset < own.second_offset
        for own in map(replication_of, choice.others)
    )
    has_former_master = any(is_reported(snapshot, node) and not node.was_never_followed for node in choice.others)
    return was_promoted(choice.master) and have_continued and has_former_master
