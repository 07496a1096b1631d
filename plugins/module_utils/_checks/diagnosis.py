# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the root cause behind several failed checks, so that it is reported first and with a single remedy.

For example, a dead master shows up as a missing Sentinel, a lost link and an unreachable node. The usual remedy for an
unreachable node is to start it, but here the replicas would then resync from its outdated data.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.condition import Condition
from .._model.errors import FailoverError, RefusedError
from .._model.finding import CRITICAL, OK, Check
from .._model.hints import GO_UNCHECKED
from .._model.hold import is_held, is_held_as_diverged
from .._model.identity import holds_data, own_nodes
from .._model.request import Request
from .._model.snapshot import Snapshot
from .._model.wording import counted, joined, joined_by_fault, with_verb
from .._state.access import access_check, is_outside_network, node_check, outside_network_check
from .._state.deployment_state import DeploymentState, Situation, deployment_state
from .._state.eligibility import assess_replicas
from .._state.lost_master import why_replicas_may_be_older
from .._state.next_commands import failover_command, recover_command
from .._state.node_remedies import FIX_THE_DISK, has_own_writes, hold_before_demotion, hold_remedy, node_remedy
from .._state.node_state import NodeState, has_never_reached_master, is_loading, key_count, node_state, why_cannot_save
from .._state.outage import Outage, Step, assess_outage
from .._state.outage_advice import outage_remedy
from .._state.restarted_master import replicas_to_be_overwritten
from .._state.stuck_leader import stuck_leader_in
from .master import has_restarted_as_replica
from .sentinel_links import has_never_answered, locked_out, master_login_failure, never_answered, refused_certificate

_OF_SENTINELS = {
    *("sentinels_missing", "sentinel_unreachable", "sentinels_disagree", "sentinels_apart", "no_quorum"),
    *("sentinels_reachable", "sentinels_agree", "known_sentinels", "quorum"),
}
_OF_NODES = {
    *("node_unreachable", "master_is_replica", "master_loading", "master_not_down", "master_unstable", "two_masters"),
    *("no_replica", "no_suitable_replica", "no_lossless_way", "master_silent"),
    *("master_seen", "master_role", "one_master", "nodes_reachable", "move_possible"),
    *("fit_replicas", "replica", "known_replicas", "replica_follows"),
}
_WITHOUT_ONE_MASTER = frozenset(_OF_SENTINELS | _OF_NODES)
"""The error codes and checks that are symptoms of having no master, or the wrong one."""
_WITHOUT_LOGIN = frozenset(
    {
        *("sentinel_links", "master_seen", "no_quorum", "quorum", "move_possible", "no_lossless_way"),
        *("no_replica", "no_suitable_replica", "target_down", "fit_replicas", "replica", "known_replicas"),
    }
)
"""The error codes and checks that are symptoms of Sentinels being unable to log in to the nodes."""


class Diagnosis(NamedTuple):
    """What is wrong with a deployment as a whole.

    Attributes:
        headline: Its state, without a full stop.
        remedy: The one thing to do; empty if each finding has the right remedy itself.
        symptoms: The error codes and checks that this root cause explains.
    """

    headline: str
    remedy: str = ""
    symptoms: frozenset[str] = _WITHOUT_ONE_MASTER

    def explains(self, name: str) -> bool:
        return bool(self.remedy) and name in self.symptoms

    def before(self, text: str) -> str:
        """Return the message ``text`` prefixed with this diagnosis's headline, without repeating a shared sentence."""
        headline = self.headline.lower()
        if text.lower() in headline:
            return self.headline
        first, stop, rest = text.partition(". ")
        if self.headline.endswith(first):
            return f"{self.headline}{stop}{rest}"
        return text if text.lower().startswith(headline) else f"{self.headline}; {text}"


def diagnose(snapshot: Snapshot, request: Request | None = None) -> Diagnosis | None:
    """Return the root cause and remedy if the deployment as a whole is unhealthy, otherwise ``None``.

    The result is also ``None`` during an ordinary failover, or if we are merely denied access, because the individual
    findings explain those cases. A suggested command repeats the options of ``request``.
    """
    state = deployment_state(snapshot)
    if state.situation == Situation.UNKNOWN:
        return None
    if state.situation == Situation.FAILING_OVER:
        return _if_failing_over(snapshot, state)
    if state.situation == Situation.WORKING:
        master = state.masters[0]
        found = _if_restarted(snapshot, master) or _if_locked_out(snapshot, master) or _if_unverified(snapshot)
    else:
        found = _if_not_working(snapshot, state, request or Request(snapshot.master_name))
    return _if_never_answered(snapshot, found) if has_never_answered(snapshot) else found


def _if_failing_over(snapshot: Snapshot, state: DeploymentState) -> Diagnosis | None:
    """Advise starting the master if no replica is current. Sentinel keeps holding elections even if it has none."""
    outage = assess_outage(snapshot)
    if outage is None or outage.step != Step.START_MASTER:
        return None
    headline = f"The master {outage.master.address} does not answer, and {state.headline}"
    return Diagnosis(headline, outage_remedy(snapshot, outage))


def _if_restarted(snapshot: Snapshot, address: Address) -> Diagnosis | None:
    master = snapshot.node(address)
    if master is None or not (replicas := replicas_to_be_overwritten(snapshot, master)):
        return None
    fullest = max(replicas, key=key_count)
    return Diagnosis(
        f"The master {address} has restarted, and may lack writes: it has {counted(key_count(master), 'key')},"
        f" and its replica {fullest.address} has {key_count(fullest)}. The restart was {master.uptime_s} s ago",
        Remedy(
            "This is urgent: the replicas are about to resync from the restarted master. To keep their data, run at"
            " once:",
            recover_command(snapshot),
        ),
        frozenset(_OF_NODES),
    )


def _if_unverified(snapshot: Snapshot) -> Diagnosis | None:
    check = refused_certificate(snapshot)
    return Diagnosis(check.detail, check.remedy, _WITHOUT_LOGIN | {"known_sentinels"}) if check else None


def _if_locked_out(snapshot: Snapshot, master: Address) -> Diagnosis | None:
    if not locked_out(snapshot, master):
        return None
    check = master_login_failure(snapshot)
    return Diagnosis(check.detail, check.remedy, _WITHOUT_LOGIN)


def _if_never_answered(snapshot: Snapshot, found: Diagnosis | None) -> Diagnosis:
    """Return the diagnosis ``found``, if any, extended to say that no Sentinel has ever reached the master.

    The remedy of ``found`` is kept as an alternative: the master may have worked before, and the Sentinels may merely
    have forgotten that when they lost their configuration files.
    """
    never = never_answered(snapshot)
    if len(snapshot.sentinels) == 1 and deployment_state(snapshot).situation == Situation.MASTER_DEAD:
        # Sentinels meet through the master, so one with a wrong address cannot lead us to the others.
        return Diagnosis(
            f"Sentinel {snapshot.sentinels[0].address} seems to be misconfigured: it monitors {snapshot.master_address},"
            " has had no answer from there, and knows no replica and no other Sentinel",
            f"Stop it, correct the address in its line sentinel monitor {snapshot.master_name}, and start it. To learn"
            f" the address, add another Sentinel to the option sentinels. {never.remedy} If the address is right, see"
            " docs/runbooks/master-down.md.",
            _WITHOUT_ONE_MASTER | _WITHOUT_LOGIN,
        )
    reach_it = "Fix the network between the Sentinels and the master, or the address in sentinel monitor."
    otherwise = (found.remedy if found else "") or reach_it
    return Diagnosis(
        f"{found.headline}. {never.detail}" if found else never.detail,
        Remedy(never.remedy, "Otherwise:", otherwise),
        _WITHOUT_ONE_MASTER | _WITHOUT_LOGIN,
    )


def _if_not_working(snapshot: Snapshot, state: DeploymentState, request: Request) -> Diagnosis | None:
    if held := [node.address for node in snapshot.nodes if is_held(node) and not is_held_as_diverged(node)]:
        return Diagnosis(
            f"{state.headline}. Held by recover (replication blocked): {joined(held)}", hold_remedy(snapshot)
        )
    if state.situation == Situation.REFUSING_WRITES:
        # With min-replicas-to-write, a restarted master refuses writes until the replicas have copied it.
        return _if_restarted(snapshot, state.masters[0]) or Diagnosis(
            state.headline, _if_refusing(snapshot, request), frozenset({"master_seen", "master_writable"})
        )
    if state.situation == Situation.TWO_MASTERS:
        return Diagnosis(
            state.headline, _if_two_masters(snapshot, state), _WITHOUT_ONE_MASTER | {"foreign_node", "foreign_nodes"}
        )
    if state.situation == Situation.MASTER_UNREACHABLE:
        return _if_unreachable(snapshot, state)
    return Diagnosis(state.headline, _without_master(snapshot, state, request))


def _if_unreachable(snapshot: Snapshot, state: DeploymentState) -> Diagnosis | None:
    if is_outside_network(snapshot):
        check = outside_network_check(snapshot)
        symptoms = {"node_unreachable", "nodes_reachable", "no_lossless_way", "move_possible"}
        symptoms |= {"master_role", "one_master", "fit_replicas", "replica", "replica_follows"}
        if all(view.reachable or view.error_code == "unreachable" for view in snapshot.sentinels):
            symptoms |= {"sentinels_missing", "sentinel_unreachable", "sentinels_reachable"}
        return Diagnosis(check.detail, check.remedy, frozenset(symptoms))
    denied = any(node_state(snapshot, address).condition == Condition.NO_ACCESS for address in state.reported)
    return None if denied else Diagnosis(state.headline)


def diagnosed(snapshot: Snapshot, error: FailoverError, request: Request | None = None) -> FailoverError:
    """Rewrite an error so that its message begins with the root cause, if there is one.

    The error code, and the individual reasons recorded in ``error.seen``, do not change.
    """
    found = diagnose(snapshot, request)
    if found is None or (request is not None and stuck_leader_in(snapshot)):
        # A switchover reports a stuck failover in its own result, even if it gets stuck after this point.
        return error
    message, remedy = error.message, error.remedy
    reasons = error.seen.get("reasons") or [{"detail": message, "servers": ()}]
    if found.explains(error.code):
        message = reasons[0]["detail"]
        go_unchecked = GO_UNCHECKED if GO_UNCHECKED in remedy else ""
        remedy = Remedy(found.remedy, go_unchecked)
    servers = reasons[0]["servers"] if message == reasons[0]["detail"] else ()
    return RefusedError(error.code, _with_headline(snapshot, found, message, servers), remedy, error.phase, error.seen)


def _with_headline(snapshot: Snapshot, found: Diagnosis, detail: str, servers: Sequence[Address | str]) -> str:
    """Return a finding's message, ``detail``, prefixed with the root cause that ``found`` describes.

    ``servers`` are the servers that the finding is about. If that is only the unreachable master, and the root cause
    already says so, return the root cause alone.
    """
    state = deployment_state(snapshot)
    master = snapshot.node(state.reported[0]) if state.reported else None
    is_lost = state.situation in (Situation.MASTER_DEAD, Situation.MASTER_UNREACHABLE)
    if is_lost and master is not None and not master.reachable and list(map(str, servers)) == [str(master.address)]:
        return found.headline
    # From outside, the other Sentinels fail just as the nodes do, and the remedy maps them too.
    if master is not None and is_outside_network(snapshot) and str(master.error) in detail:
        return found.headline
    return found.before(detail)


def diagnosed_checks(snapshot: Snapshot, checks: Sequence[Check]) -> list[Check]:
    """Prefix the first critical finding with the root cause, and give all symptoms the root cause's remedy."""
    found = diagnose(snapshot)
    if found is None:
        return _once_per_unqueried_node(snapshot, checks)
    first = next((check for check in checks if check.status == CRITICAL), None)
    # Only a finding that carries the remedy can stand in for the others on the terminal.
    cause = first.name if first is not None and found.explains(first.name) else ""

    def explained(check: Check) -> Check:
        if check.status != OK and found.explains(check.name):
            return replace(check, remedy=found.remedy, caused_by=cause or check.caused_by)
        return check

    return [
        replace(explained(check), detail=_with_headline(snapshot, found, check.detail, check.servers), caused_by="")
        if check is first
        else explained(check)
        for check in checks
    ]


def _once_per_unqueried_node(snapshot: Snapshot, checks: Sequence[Check]) -> list[Check]:
    """Mark the findings that only repeat why some nodes could not be queried, with the same remedy, as symptoms.

    The first finding about a node that denies us access also names the other nodes that do so with the same error.
    """
    marked = list(checks)
    told: dict[tuple[Address, str], str] = {}
    for index, check in sorted(enumerate(checks), key=lambda numbered: numbered[1].status != CRITICAL):
        nodes = [node for node in map(snapshot.node, check.servers) if node is not None and not node.reachable]
        if check.status == OK or not nodes or len(nodes) < len(check.servers):
            continue
        if all((node.address, check.remedy) in told for node in nodes):
            marked[index] = replace(check, caused_by=told[nodes[0].address, check.remedy])
            continue
        alike = [node for node in snapshot.nodes if node.error == nodes[0].error]
        says_no_more = len(alike) == len(snapshot.nodes) or check.detail == access_check(nodes[0]).detail
        if (
            nodes[0].error_code != "unreachable"
            and says_no_more
            and check.remedy == node_check(snapshot, nodes[0]).remedy
        ):
            nodes = alike
            marked[index] = replace(check, detail=joined_by_fault(access_check(node).detail for node in nodes))
        told.update({(node.address, check.remedy): check.name for node in nodes})
    return marked


def _if_refusing(snapshot: Snapshot, request: Request) -> str:
    master = snapshot.node(snapshot.master_address)
    if master is None or not why_cannot_save(master):
        return ""
    if not _has_eligible_replica(snapshot, request):
        return FIX_THE_DISK
    return Remedy(f"{FIX_THE_DISK} Or move the master away:", failover_command(snapshot, request))


def _if_two_masters(snapshot: Snapshot, state: DeploymentState) -> str:
    choose = Remedy("To see what each node has and to choose the master, run:", recover_command(snapshot))
    others = [
        snapshot.node(address) for address in state.masters if not snapshot.same(address, snapshot.master_address)
    ]
    named = snapshot.node(snapshot.master_address)
    if named is None or not named.is_master:
        epochs = {view.master.config_epoch for view in snapshot.monitoring_sentinels if view.master}
        is_split = len(state.reported) > 1 and len(epochs) == 1
        split = "The Sentinels report different masters with the same config-epoch, so they never converge."
        return Remedy(split, choose) if is_split else choose
    if written := [node.address for node in others if node is not None and has_own_writes(snapshot, node)]:
        return hold_before_demotion(snapshot, written)
    second = next(node for node in others if node is not None)
    return node_remedy(snapshot, NodeState(second.address, Condition.SECOND_MASTER, ""))


def _without_master(snapshot: Snapshot, state: DeploymentState, request: Request) -> str:
    outage = assess_outage(snapshot)
    if outage and (state.situation == Situation.MASTER_DEAD or _would_recover_refuse(snapshot, state, outage)):
        return _if_dead(snapshot, outage, request)
    if state.situation == Situation.MASTER_LOADING:
        return _if_loading(snapshot)
    if stuck := stuck_leader_in(snapshot):
        return stuck.remedy
    if _is_half_moved(snapshot):
        return ""
    if state.situation == Situation.NO_MASTER:
        return Remedy(
            "Do not make any node a master by hand: the other nodes would resync from it, even if their data are"
            " newer. To promote the node with the newest data, run:",
            recover_command(snapshot),
        )
    return _if_sentinels_are_wrong(snapshot, state)


def _if_loading(snapshot: Snapshot) -> str:
    if not any((holds_data(node) or is_loading(node)) and not node.is_master for node in own_nodes(snapshot)):
        return "Wait until the master has loaded its data."
    master = snapshot.node(snapshot.master_address)
    if master is not None and master.config.get("appendonly") == "yes":
        return Remedy(
            "Wait: the master is loading its append-only file, and then the replicas resync from it. They lose any"
            " last writes that a host crash has cut off. If the file may lack most of the data, run at once:",
            recover_command(snapshot),
        )
    return Remedy(
        "This is urgent: once the master has loaded its files, the replicas resync from it, even if their data are"
        " newer. Promote no replica by hand. Run at once:",
        recover_command(snapshot),
    )


def _if_sentinels_are_wrong(snapshot: Snapshot, state: DeploymentState) -> str:
    right = [
        sentinel for sentinel in snapshot.monitoring_sentinels if snapshot.same(sentinel.current, state.masters[0])
    ]
    if right and (entry := right[0].master):
        wrong = [sentinel for sentinel in snapshot.monitoring_sentinels if sentinel not in right]
        if not all(map(has_never_reached_master, wrong)):
            # Why some Sentinels differ from the others is the finding of ``sentinels_agree``.
            return ""
        master = snapshot.for_other_hosts(entry.address)
        return (
            f"{with_verb([sentinel.address for sentinel in wrong], 'is', 'are', 'Sentinel')} misconfigured:"
            " the monitored address"
            f" has never answered. Stop {'each' if wrong[1:] else 'it'}, correct the line in its file to `sentinel"
            f" monitor {entry.name} {master.host} {master.port} {entry.quorum}`, and start it."
        )
    named = node_state(snapshot, state.reported[0])
    dead = (
        f"Do not start {named.address} yet: it may start as a second master. "
        if named.condition == Condition.DEAD
        else ""
    )
    return Remedy(f"{dead}To point the Sentinels to {state.masters[0]}, run:", recover_command(snapshot))


def _is_half_moved(snapshot: Snapshot) -> bool:
    """Return whether a switchover appears to have stopped after demoting the master that Sentinel reports.

    That node then follows a listed node which is either a master or still its replica. The ``failover`` module can
    finish such a switchover.
    """
    named = snapshot.node(snapshot.master_address)
    followed = snapshot.node(named.role.master) if named is not None and named.role is not None else None
    if named is None or followed is None or followed.role is None or has_restarted_as_replica(snapshot, named):
        return False
    return followed.is_master or (followed is not named and snapshot.same(followed.role.master, named.address))


def _would_recover_refuse(snapshot: Snapshot, state: DeploymentState, outage: Outage) -> bool:
    """Return whether the outage rule keeps ``recover`` from going on without an unreachable master."""
    has_taken_over = any(snapshot.same(master, reported) for master in state.masters for reported in state.reported)
    return outage.step in (Step.START_MASTER, Step.REPAIR_NETWORK) and not has_taken_over


def _if_dead(snapshot: Snapshot, outage: Outage, request: Request) -> str:
    """Return the outage rule's advice, and offer a plain failover where that only saves the wait for Sentinel."""
    remedy = outage_remedy(snapshot, outage)
    is_safe = outage.step == Step.WAIT_FOR_SENTINEL and not (outage.why_not_gone or outage.why_stale_successor)
    is_accepted = snapshot.master_address is not None and not why_replicas_may_be_older(snapshot, request)
    if not (is_safe and is_accepted and _has_eligible_replica(snapshot, request)):
        return remedy
    return Remedy(
        remedy,
        "Only if the master will stay down, use this to promote a replica at once. The master's unreplicated writes"
        " are lost, and so are those that it takes if it returns:",
        failover_command(snapshot, request, "plain"),
    )


def _has_eligible_replica(snapshot: Snapshot, request: Request) -> bool:
    return any(
        replica.eligible and node_state(snapshot, replica.address).condition != Condition.DEAD
        for replica in assess_replicas(snapshot, request.max_lag_bytes)
    )


def state_result(snapshot: Snapshot) -> dict[str, str]:
    """Return the deployment's state for a module result. ``detail`` is empty unless ``diagnose`` finds a fault."""
    found = diagnose(snapshot)
    return {
        "name": str(deployment_state(snapshot).situation),
        "detail": found.headline if found else "",
        "remedy": found.remedy if found else "",
    }
