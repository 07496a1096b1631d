# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the hello messages that make a Sentinel switch to the new master.

A hello with a higher config epoch changes the master's address, and leaves the Sentinel's other settings as they are.
Sentinel does not document that, so this file also has the remedy for Sentinels that ignore the message.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Mapping

from .._model.address import Address
from .._model.hello import Route
from .._model.identity import listed_addresses
from .._model.replies import MasterEntry, PeerEntry
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.wording import joined

EPOCH_LEAD = 1000
"""The minimum by which the new config epoch exceeds the highest one seen.

Epochs come from the clock, and this host's may be behind the one that an earlier recovery used.
"""


class IgnoredHello(str):
    """The message for a Sentinel that has ignored or refused a hello, and still reports another master."""


def next_epoch(snapshot: Snapshot, wall_s: float) -> int:
    """Return the new master's config epoch: the Unix time in ms, but at least ``EPOCH_LEAD`` above any known epoch.

    A timestamp also exceeds the unknown epochs of Sentinels that are down. A timestamp in seconds could fall behind:
    each failover of any master adds one to the epoch, and draining a host causes many failovers per second.
    """
    seen = max(view.master.config_epoch for view in snapshot.monitoring_sentinels if view.master)
    return max(seen + EPOCH_LEAD, int(1000 * wall_s))


def needs_detour(entry: MasterEntry) -> bool:
    """Return whether a Sentinel that already monitors the new master's address is about to fail it over.

    Only a change of address resets that state, so the Sentinel needs a detour: a switch to another node and back.
    """
    return entry.failover_in_progress or "s_down" in entry.flags or entry.may_soon_be_down()


def detour_address(snapshot: Snapshot, master: Address) -> Address | None:
    """Return the replica to announce briefly as the master, to reset the Sentinels' down state of the real one.

    All Sentinels get the same address, since they gossip. ``None`` if they list no other node.
    """
    rows = [
        row for view in snapshot.monitoring_sentinels for row in view.replicas if not snapshot.same(row.address, master)
    ]
    return min(rows, key=lambda row: (row.down, row.priority == 0, row.address)).address if rows else None


def hello_sender(snapshot: Snapshot, view: SentinelView) -> PeerEntry | None:
    """Return the Sentinel to name as the sender when we publish a hello message to the Sentinel ``view``.

    Sentinels learn of a new master from each other's hello messages. The sender is a peer that ``view`` lists, or else
    any other reachable Sentinel. Return ``None`` if there is neither.
    """
    listed = [peer for peer in view.peers if peer.run_id and peer.run_id != view.run_id and peer.address.port]
    others = [
        PeerEntry(snapshot.listed(other) or snapshot.identity(other.address), other.run_id, frozenset(), 0)
        for other in snapshot.monitoring_sentinels
        if other.run_id and other.run_id != view.run_id
    ]
    return next(iter([*sorted(listed, key=lambda peer: peer.down), *others]), None)


def resets_sentinel(snapshot: Snapshot, master: NodeView) -> bool:
    """Return whether announcing ``master`` takes a ``SENTINEL RESET``, which makes a Sentinel forget its replicas.

    That is needed for a Sentinel without peers, and for one with a second row of ``master``.
    """
    is_lone = any(hello_sender(snapshot, view) is None for view in snapshot.monitoring_sentinels)
    return is_lone or bool(second_rows(snapshot, master))


def second_rows(snapshot: Snapshot, master: NodeView) -> dict[Address, set[Address]]:
    """Return the addresses at which each Sentinel would still list ``master`` as a replica after the announcement.

    Sentinel sees that "replica" report the role master, and within 20 s tells it to follow the master: itself.
    """
    return {
        view.address: others
        for view in snapshot.monitoring_sentinels
        if (others := listed_addresses(snapshot, view, master) - {_spelling(snapshot, view, master.address)})
    }


def is_listed_twice(snapshot: Snapshot, master: NodeView) -> bool:
    """Return whether a Sentinel lists the master as a replica too, so that it will not stay the master."""
    return any(len(listed_addresses(snapshot, view, master)) > 1 for view in snapshot.monitoring_sentinels)


def _spelling(snapshot: Snapshot, view: SentinelView, master: Address) -> Address:
    """Return the address to announce to a Sentinel: one that it has, if that also works for the peers that it tells."""
    listed = [address for address in view.listed_nodes if snapshot.same(address, master)]
    return snapshot.address_to_send(master if master in listed or not listed else listed[0])


def hello_commands(snapshot: Snapshot, view: SentinelView, master: Address, epoch: int) -> list[tuple[object, ...]]:
    """Return the ``PUBLISH`` commands that announce ``master``, with config epoch ``epoch``, to the Sentinel ``view``.

    A hello message must name another Sentinel as its sender. If there is no other, a sender is made up, and
    ``SENTINEL RESET`` must follow so that ``view`` forgets the made-up peer.
    """
    if view.master is None:
        return []
    speaker = hello_sender(snapshot, view) or PeerEntry(
        snapshot.identity(view.address), view.process_id, frozenset(), 0
    )
    spelled = _spelling(snapshot, view, master)
    route = Route(view.address, speaker, view.master.address, view.master.config_epoch, spelled)
    return [route.new_master_hello(snapshot.master_name, epoch)]


def steps_without_hellos(snapshot: Snapshot, ignoring: Collection[Address], master: Address) -> Iterator[str]:
    """Yield the sentences that say how to make the Sentinels in ``ignoring`` monitor ``master`` by documented means.

    All of them must forget the old master before any monitors the new one. That one begins at config epoch 0, so a
    Sentinel that still had the old address, or returned with it, would win.

    ``SENTINEL FAILOVER`` is no way out: it may promote a replica of ``master``, which goes on taking writes.
    """
    views, master = snapshot.monitoring_sentinels, snapshot.for_other_hosts(master)
    entries = {view.address: view.master for view in views if view.master and view.address in ignoring}
    edit = (
        f"put {master.host} {master.port} into the `sentinel monitor` line of {snapshot.master_name},"
        " and delete its `sentinel known-replica` lines"
    )
    yield f"Act now: applications may not find {master}, and Sentinel may undo its promotion."
    if len(entries) < len(views):
        yield f"Check that {joined(entries)} can reach {master}, and rerun."
        yield "Take the following steps only if that does not help."
    # By default SENTINEL SET refuses scripts. Before Redis 7.0 it takes a password, but does not log in with it.
    has_scripts = any(entry.client_reconfig_script or entry.notification_script for entry in entries.values())
    if has_scripts or any(view.version < (7, 0, 0) for view in views if view.address in entries):
        yield f"To keep their settings, stop all of {joined(entries)}. In each sentinel.conf, {edit}. Then start them."
    else:
        yield from _steps_to_monitor_anew(shlex.quote(snapshot.master_name), entries, master)
    if absent := [view.address for view in snapshot.sentinels if not view.reachable]:
        yield f"Before Sentinel {joined(absent)} returns, edit its sentinel.conf: {edit}."
    yield (
        f"The Sentinels then forget every node that is down. Add `replicaof {master.host} {master.port}` to the"
        " configuration of such a node before it starts."
    )


def _steps_to_monitor_anew(name: str, entries: Mapping[Address, MasterEntry], master: Address) -> Iterator[str]:
    """Yield the commands that replace a monitored master. No command shows a login, so the operator must copy that."""
    yield f"From each sentinel.conf, copy any auth-user, auth-pass, rename-command and master-reboot lines of {name}."
    yield f"Send `SENTINEL REMOVE {name}` to all of {joined(entries)}; they give applications no master until the next step."
    by_commands: dict[str, list[Address]] = {}
    for address, entry in entries.items():
        commands = (
            f"`SENTINEL MONITOR {name} {master.host} {master.port} {entry.quorum}` and `SENTINEL SET {name}"
            f" down-after-milliseconds {entry.down_after_ms} failover-timeout {entry.failover_timeout_ms}"
            f" parallel-syncs {entry.parallel_syncs}`"
        )
        by_commands.setdefault(commands, []).append(address)
    yield from (f"Then send {commands} to {joined(addresses)}." for commands, addresses in by_commands.items())
    yield f"Restore each copied line at once, with SENTINEL SET {name} OPTION VALUE."
