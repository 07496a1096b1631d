# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rule for an unreachable master: what is shown about it and its replicas, and what to do next.

Without the operator's consent, such a master is replaced only if both of these are shown:

1. A replica is current: it has reached the offset at which Sentinel last saw the master, and it got traffic from the
   master until the master last answered Sentinel.
2. The master is gone: its port is closed, or Sentinel would replace it too.

What is merely not seen proves neither. For example, a master whose name no longer resolves may still take writes.
``status``, the pre-check, ``failover`` and ``recover`` all take their advice from :func:`assess_outage`.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .._model.address import Address
from .._model.condition import Condition
from .._model.errors import ErrorKind
from .._model.hold import is_held_as_diverged
from .._model.identity import own_nodes
from .._model.snapshot import NodeView, Snapshot
from .._model.text_enum import TextEnum
from .._model.wording import joined, with_verb
from .election import blocking_tilt, can_elect_leader, lacks_votes, refused_votes
from .eligibility import assess_replicas
from .lost_master import (
    closed_link_s,
    entries_seen_down,
    had_append_only_file,
    master_silent_ms,
    missed_s,
    missing_bytes,
    presumed_gap_s,
    why_behind,
)
from .node_history import has_had_no_link, replication_of
from .node_state import DEFAULT_MAX_LAG_BYTES, is_stopped, node_state, sentinel_behind_firewall, was_last_seen_loading
from .stuck_leader import stuck_leader_in

OVERDUE_MS = 10_000
"""A failover is overdue once the master has been down this long. An election normally takes about two seconds."""


class Step(TextEnum):
    """What to do next about an unreachable master."""

    REACH_MASTER = "reach_master"
    """It is alive: it denies us access, or another server still reaches it."""
    START_MASTER = "start_master"
    """It may have writes that no replica has, so it should come back."""
    WAIT_FOR_SENTINEL = "wait_for_sentinel"
    REPAIR_NETWORK = "repair_network"
    """Sentinel will not replace it, and nothing shows that it has stopped."""
    PROMOTE = "promote"
    """Both conditions are shown, and Sentinel will not act."""


@dataclass(frozen=True)
class Outage:
    """What is known while the master that Sentinel reports is unreachable.

    Attributes:
        master: That master.
        is_alive: Whether it denies us access, or another server still reaches it.
        why_not_gone: Why it may still take writes; empty if it is shown to be gone.
        why_stale: Why no replica is shown to be current; empty if one is.
        missed_s: How many of the master's last seconds even the best replica may lack; 0 if none or unknown.
        missing_bytes: How far even the best replica is known to be behind; 0 if it is not.
        has_aof: Whether Sentinel last saw it with a complete append-only file; ``None`` if that is unknown.
        can_elect: Whether the Sentinels can elect a leader, at the latest when none is in TILT.
        tilt: Which Sentinels are in TILT, if that alone prevents a failover; otherwise empty.
        successors: The replicas among which Sentinel would choose; empty if it cannot fail over.
        why_stale_successor: Why none of those is shown to be current; empty if one is.
        why_not_replaced: Why Sentinel will not replace the master, as a sentence; empty if it still may.
    """

    master: NodeView
    is_alive: bool
    why_not_gone: str
    why_stale: str
    missed_s: int
    missing_bytes: int
    has_aof: bool | None
    can_elect: bool
    tilt: str
    successors: tuple[Address, ...]
    why_stale_successor: str
    why_not_replaced: str

    @property
    def may_be_replaced_soon(self) -> bool:
        """Whether Sentinel may still fail over, if only after its TILT."""
        return bool(self.tilt) or not self.why_not_replaced

    @property
    def step(self) -> Step:
        if self.is_alive:
            return Step.REACH_MASTER
        if self.why_stale:
            return Step.START_MASTER
        if not self.why_not_replaced:
            return Step.WAIT_FOR_SENTINEL
        return Step.REPAIR_NETWORK if self.why_not_gone else Step.PROMOTE


def unreachable_master(snapshot: Snapshot) -> NodeView | None:
    """Return a master that a Sentinel reports and that we cannot query, or ``None``."""
    reported = (snapshot.node(view.current) for view in snapshot.monitoring_sentinels)
    return next((node for node in filter(None, reported) if not node.reachable), None)


def assess_outage(snapshot: Snapshot, survivors: Sequence[NodeView] | None = None) -> Outage | None:
    """Apply the rule to a snapshot. Return ``None`` if every master that the Sentinels report answers.

    ``survivors`` are the nodes whose writes a new master would have. By default those are all nodes that answer.
    """
    master = unreachable_master(snapshot)
    if master is None:
        return None
    if survivors is None:
        survivors = [node for node in own_nodes(snapshot) if node.reachable and not is_held_as_diverged(node)]
    successors = _successors(snapshot)
    known_successors = [
        node
        for node in snapshot.nodes
        if node.reachable and any(snapshot.same(node.address, successor) for successor in successors)
    ]
    why_stale = _why_stale(snapshot, master, survivors) if survivors else _why_no_survivor(snapshot)
    if snapshot.info_cache.is_unreadable and not why_stale:
        why_stale = f"{snapshot.info_cache.malformed}, so the replicas may be behind"
    return Outage(
        master,
        is_alive=node_state(snapshot, master.address).condition in (Condition.UNREACHABLE, Condition.NO_ACCESS),
        why_not_gone=_why_not_gone(snapshot, master, successors),
        why_stale=why_stale,
        missed_s=_least_missed_s(snapshot, master, survivors) if why_stale else 0,
        missing_bytes=min((missing_bytes(snapshot, master.address, survivor) for survivor in survivors), default=0),
        has_aof=had_append_only_file(snapshot, master.address),
        can_elect=can_elect_leader(snapshot),
        tilt=blocking_tilt(snapshot),
        successors=successors,
        why_stale_successor=_why_stale(snapshot, master, known_successors) if known_successors else "",
        why_not_replaced=_why_not_replaced(snapshot, successors),
    )


# ---- 1. the replica is current ---------------------------------------------------------------------------------------


def _is_current(snapshot: Snapshot, master: NodeView, node: NodeView) -> bool:
    own = replication_of(node)
    if has_had_no_link(node):
        return False
    if node.is_master:
        # Whoever promoted this node has made the decision. As a master, the node has no link to judge by.
        return own.second_offset > 0
    if missing_bytes(snapshot, master.address, node):
        return False
    if master_silent_ms(snapshot, master.address, node) is None:
        # The replica may have lost its link long before the master stopped.
        return False
    has_had_link = own.link_up or closed_link_s(node) is not None
    return has_had_link and not missed_s(snapshot, master.address, node)


def _least_missed_s(snapshot: Snapshot, master: NodeView, nodes: Sequence[NodeView]) -> int:
    return min(filter(None, (missed_s(snapshot, master.address, node) for node in nodes)), default=0)


def _why_stale(snapshot: Snapshot, master: NodeView, nodes: Sequence[NodeView]) -> str:
    """Explain why none of ``nodes`` is shown to be current. Return an empty string if one is."""
    if any(_is_current(snapshot, master, node) for node in nodes):
        return ""
    if behind := why_behind(snapshot, master.address, nodes):
        seconds = min(missed_s(snapshot, master.address, node) for node in nodes)
        return behind + (f", and may lack its last {seconds} s of writes" if seconds else "")
    return _why_in_doubt(
        snapshot, master, [node for node in nodes if not missing_bytes(snapshot, master.address, node)]
    )


def _why_in_doubt(snapshot: Snapshot, master: NodeView, nodes: Sequence[NodeView]) -> str:
    """Explain what the links of ``nodes`` suggest, where their offsets show no gap."""
    who = with_verb([node.address for node in nodes], "has", "have")
    lacking = with_verb([node.address for node in nodes], "lacks", "lack")
    seconds = _least_missed_s(snapshot, master, nodes)
    if master_silent_ms(snapshot, master.address, nodes[0]) is None and not all(map(has_had_no_link, nodes)):
        return f"no reachable Sentinel knows when the master stopped, so it may have writes that {lacking}"
    if not seconds:
        since = " since starting" if all(map(has_had_no_link, nodes)) else ""
        return f"{who} had no link to the master{since}, so newer data may be on {master.address}"
    if any(presumed_gap_s(snapshot, master.address, node) == seconds for node in nodes):
        return f"{who} lost the link, possibly by repl-timeout, and may lack the master's last {seconds} s of writes"
    if was_last_seen_loading(snapshot, master.address):
        return f"the master was last seen loading, and may have writes that {lacking}"
    return f"{who} lost the master before Sentinel did, and may lack its last {seconds} s of writes"


def _why_no_survivor(snapshot: Snapshot) -> str:
    """Name the replicas if all of them are dead. One that runs, or that Sentinel does not list, may be current."""
    replicas = [replica.address for replica in assess_replicas(snapshot, DEFAULT_MAX_LAG_BYTES)]
    are_dead = replicas and all(node_state(snapshot, replica).condition == Condition.DEAD for replica in replicas)
    return f"there is no answer from {joined(replicas)} either" if are_dead else ""


# ---- 2. the master is gone -------------------------------------------------------------------------------------------


def _why_not_gone(snapshot: Snapshot, master: NodeView, successors: Sequence[Address]) -> str:
    seen_down = entries_seen_down(snapshot, master.address)
    has_quorum = any(entry.objectively_down or len(seen_down) >= entry.quorum for entry in seen_down)
    if is_stopped(snapshot, master) or (has_quorum and successors):
        return ""
    neighbour = sentinel_behind_firewall(snapshot, master) if master.error_kind == ErrorKind.REFUSED else None
    if neighbour:
        return f"its host seems firewalled (Sentinel {neighbour.address} there refuses connections, but is running)"
    return "it may only be stalled or cut off"


def _successors(snapshot: Snapshot) -> tuple[Address, ...]:
    """Return the replicas with the best priority that Sentinel could promote. Sentinel then chooses by offset."""
    if not can_elect_leader(snapshot) or blocking_tilt(snapshot) or stuck_leader_in(snapshot):
        return ()
    electable = [replica for replica in assess_replicas(snapshot, DEFAULT_MAX_LAG_BYTES) if replica.electable]
    best = min((replica.current_priority for replica in electable), default=None)
    return tuple(replica.address for replica in electable if replica.current_priority == best)


def _why_not_replaced(snapshot: Snapshot, successors: Sequence[Address]) -> str:
    if lacks_votes(snapshot):
        return f"Sentinel cannot replace the master: {refused_votes(snapshot)}"
    if tilt := blocking_tilt(snapshot):
        return (
            f"Sentinel cannot replace the master while {tilt}, which lasts until 30 s after the last stall or clock"
            " jump"
        )
    if not successors:
        can_elect = can_elect_leader(snapshot) and not stuck_leader_in(snapshot)
        why = (
            "it lists no replica that it would promote"
            if can_elect
            else "the Sentinels that answer cannot elect a leader"
        )
        return f"Sentinel is not expected to replace the master: {why}"
    down_ms = min(view.master.down_for_ms for view in snapshot.monitoring_sentinels if view.master and not view.tilt)
    if down_ms < OVERDUE_MS:
        return ""
    return (
        f"Sentinel's failover is overdue: it has seen the master down for {down_ms // 1000} s. An election may have"
        " failed, or an ACL may deny the Sentinels' requests for votes (ACL LOG)"
    )
