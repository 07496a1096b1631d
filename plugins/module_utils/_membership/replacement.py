# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Plans the replacement of a host: which new server stands in for which old one, and where the masters may go.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from .._checks.persistence import PERSISTENCE, saves_data
from .._model.address import Address
from .._model.condition import Condition
from .._model.errors import failure
from .._model.hints import TO_WAIVERS
from .._model.identity import own_nodes
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined
from .._state.deployment_state import Situation, deployment_state
from .._state.node_state import SILENT, node_state
from .._state.saving import how_to_save


class ReplaceRequest(NamedTuple):
    """The options of ``replace_host_info``. ``ports`` maps a master name to its port on the new host, if different."""

    old_host: str
    new_host: str
    ports: Mapping[str, int]
    accept_loss: bool = False
    waivers: tuple[str, ...] = ()
    compare: bool = False


class Pair(NamedTuple):
    """A node on the host that is being replaced, and the server on the new host that takes its place."""

    old: Address
    new: Address


def pairs_of(snapshot: Snapshot, request: ReplaceRequest) -> list[Pair]:
    """Pair each of this master's nodes on the old host, running or not, with its replacement on the new host."""
    old = [node.address for node in snapshot.nodes if snapshot.on_host(node.address, [request.old_host])]
    return [
        Pair(address, Address(request.new_host, request.ports.get(snapshot.master_name, address.port)))
        for address in old
    ]


def sentinels_on(snapshot: Snapshot, host: str) -> list[SentinelView]:
    """Return this master's Sentinels on ``host``, including stopped ones that the other Sentinels still list."""
    known = [(view, snapshot.listed(view)) for view in snapshot.sentinels]
    return [
        view for view, listed in known if (listed or view.master) and snapshot.on_host(listed or view.address, [host])
    ]


def require_quorum_without(snapshot: Snapshot, host: str) -> None:
    """Fail if stopping the Sentinels on ``host`` would leave too few for the quorum or the majority.

    Stopped Sentinels count towards the size of the majority until they are forgotten.

    Raises:
        RefusedError: Too few Sentinels would be left.
    """
    leaving = sentinels_on(snapshot, host)
    staying = len([view for view in snapshot.monitoring_sentinels if view not in leaving])
    quorum = max(view.master.quorum for view in snapshot.sentinels if view.master)
    # If they are already down, require no majority: forgetting them can only improve matters.
    majority = (staying + len(leaving)) // 2 + 1 if any(view.master for view in leaving) else 1
    if leaving and staying < max(quorum, majority):
        raise failure(
            "too_few_sentinels",
            f"without {joined(view.address for view in leaving)}, {snapshot.master_name} would have {staying} of the"
            f" {max(quorum, majority)} Sentinels that a failover needs for quorum and majority (counting only those"
            " that answer)",
        )


def require_majority_despite_silent(snapshot: Snapshot, host: str) -> None:
    """Fail if stopping the Sentinels on ``host`` would lose the majority, because others are already down.

    Raises:
        RefusedError: Too few Sentinels would be left.
    """
    running = snapshot.monitoring_sentinels
    leaving = [view for view in sentinels_on(snapshot, host) if view.master]
    staying = [view for view in running if view not in leaving]
    majority = max((1 + len(view.peers) for view in staying), default=0) // 2 + 1
    if leaving and len(staying) < majority:
        silent = [view.address for view in snapshot.sentinels if view not in running and snapshot.listed(view)]
        raise failure(
            "server_away",
            f"without {joined(view.address for view in leaving)}, {snapshot.master_name} would have {len(staying)} of"
            f" the {majority} Sentinels that a majority needs. The Sentinels' list of voters still includes"
            f" {joined(silent) or 'another Sentinel'}, which could not be queried or did not know this master",
        )


def require_a_node_that_saves(snapshot: Snapshot, pairs: Sequence[Pair]) -> None:
    """Fail if only nodes that are to be replaced save the data. ``snapshot`` has the new servers, too.

    Raises:
        RefusedError: No node would save the data afterwards.
    """
    leaving = [node for pair in pairs if (node := snapshot.node(pair.old)) is not None]
    new = [node for pair in pairs if (node := snapshot.node(pair.new)) is not None]
    staying = [node for node in (*own_nodes(snapshot), *new) if node not in leaving and node.reachable]
    saving = [node for node in leaving if saves_data(node)]
    if saving and all(saves_data(node) is False for node in staying):
        setting = "appendonly yes" if saving[0].info.get("aof_enabled") == "1" else f"save '{saving[0].config['save']}'"
        raise failure(
            PERSISTENCE,
            f"only {joined(node.address for node in saving)} saves the data of {snapshot.master_name}, and no node"
            " would after the replacement",
            remedy=f"On {joined(pair.new for pair in pairs)}: CONFIG SET {setting}, and {how_to_save(*new)}."
            f" If you can afford to lose the data, add {PERSISTENCE}{TO_WAIVERS}",
        )


def has_unfinished_move(snapshot: Snapshot, pairs: Sequence[Pair]) -> bool:
    """Return whether an earlier host replacement attached the new server, but was interrupted in the switchover.

    False if the master is unreachable.
    """
    deployment = deployment_state(snapshot)
    is_master_silent = any(node_state(snapshot, address).condition in SILENT for address in deployment.reported)
    if not pairs or not all(snapshot.node(pair.new) for pair in pairs) or is_master_silent:
        return False
    if snapshot.master_address is None or deployment.situation in (Situation.FAILING_OVER, Situation.FAILOVER_STUCK):
        return True
    old = {snapshot.identity(pair.old) for pair in pairs}
    staying = [node.address for node in own_nodes(snapshot) if snapshot.identity(node.address) not in old]
    astray = (Condition.DEMOTED, Condition.SECOND_MASTER, Condition.FOLLOWS_ANOTHER)
    return any(node_state(snapshot, address).condition in astray for address in (snapshot.master_address, *staying))


def too_new_for_a_master(snapshot: Snapshot, old_host: str) -> list[str]:
    """Return the hosts whose nodes must not be promoted, because another node is too old to replicate from them.

    Nodes on ``old_host``, which is being replaced, are ignored.
    """
    staying = [
        node for node in own_nodes(snapshot) if node.reachable and not snapshot.on_host(node.address, [old_host])
    ]
    return sorted({node.address.host for node in staying if any(other.older_than(node) for other in staying)})
