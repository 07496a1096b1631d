# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the Sentinel hello messages with which the module announces a new master to the Sentinels.

A Sentinel that has promoted a replica publishes a hello with a higher configuration epoch to the others, and they
change their master at once (``sentinelProcessHelloMessage`` in ``sentinel.c``). The module sends the very message that
the leading Sentinel would send later.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Union

from .address import Address
from .notes import warning
from .replies import HELLO_CHANNEL, Event, PeerEntry
from .snapshot import SentinelView, Snapshot
from .wording import with_verb

FIRST_ORDER_MS = 104
"""The shortest time from the start of a Sentinel's failover until it promotes a replica.

It does so on its third timer tick, and ticks are at least 52 ms apart (``sentinelTimer``).
"""
LATEST_HELLO_MS = FIRST_ORDER_MS - 4.0
"""How long after the trigger the hello may be sent. Both take the same way, so it arrives before the leader's order."""
POLL_FRESH_MS = FIRST_ORDER_MS - 44.0
"""How old a poll of all Sentinels may be when the module acts on it.

A failover that begins after the poll orders no promotion before ``FIRST_ORDER_MS``. The module must be done by then, so
a good part of that time is kept for the action.
"""


@dataclass(frozen=True)
class Route:
    """The values for a hello, the pub/sub message by which Sentinels tell each other of a new master.

    Attributes:
        receiver: The Sentinel that gets the message.
        speaker: The peer that the message names as its sender, exactly as the receiver lists it. The receiver would
            enter an unknown one as a new Sentinel, and count it for ever.
        old_master: The master, exactly as the receiver names it.
        old_epoch: The configuration epoch that the receiver has for the old master.
        candidate: The replica to promote, as the receiver spells it unless that is its own host's loopback.
    """

    receiver: Address
    speaker: PeerEntry
    old_master: Address
    old_epoch: int
    candidate: Address

    def new_master_hello(self, master_name: str, epoch: int) -> tuple[str, str, str]:
        """Return the ``PUBLISH`` command that tells a Sentinel that the chosen replica is master in ``epoch``."""
        return self._hello(epoch, master_name, self.candidate, epoch)

    def epoch_hello(self, master_name: str, epoch: int) -> tuple[str, str, str]:
        """Return the ``PUBLISH`` command that raises the receiver's current epoch without changing its master.

        Any failover that the receiver begins afterwards gets a higher epoch. Sentinels that report two masters in one
        epoch never agree by themselves.
        """
        return self._hello(epoch, master_name, self.old_master, self.old_epoch)

    def _hello(self, epoch: int, master_name: str, master: Address, config_epoch: int) -> tuple[str, str, str]:
        speaker = self.speaker
        words = (
            *(speaker.address.host, speaker.address.port, speaker.run_id, epoch),
            *(master_name, master.host, master.port, config_epoch),
        )
        return ("PUBLISH", HELLO_CHANNEL, ",".join(map(str, words)))


@dataclass(frozen=True)
class NoRoute:
    """The reason why the module cannot announce the new master to a Sentinel by publishing a hello message."""

    message: str


Routes = Mapping[Address, Union[Route, NoRoute]]
"""Maps a Sentinel's address to the values for its hello message, or to the reason why none can be sent."""


def route_to(
    snapshot: Snapshot, view: SentinelView, candidate: Address, leader: Address | None = None
) -> Route | NoRoute:
    """Return the values for a hello message that announces a new master to one Sentinel.

    If the Sentinel would not accept such a message, return a ``NoRoute`` with the reason.

    Args:
        snapshot: What all Sentinels and nodes say.
        view: The Sentinel.
        candidate: The replica to promote.
        leader: The Sentinel that leads the failover, which the message names as its sender. Any peer is named instead
            if the message goes to the leader itself, or if the leader is not known yet.
    """
    if view.hello_refused:
        return NoRoute(f"Sentinel {view.address} refuses PUBLISH to {HELLO_CHANNEL}: {view.hello_refused}")
    listed_as = _listed_address(snapshot, view, candidate)
    if view.current is None or view.master is None or listed_as is None:
        return NoRoute(f"Sentinel {view.address} does not list {candidate}")
    speaker = _choose_speaker(snapshot, view, leader)
    if isinstance(speaker, NoRoute):
        return speaker
    # The receiver passes the address on to the other Sentinels.
    spelled = snapshot.address_to_send(listed_as)
    return Route(view.address, speaker, view.current, view.master.config_epoch, spelled)


def _listed_address(snapshot: Snapshot, view: SentinelView, candidate: Address) -> Address | None:
    """Return the address at which a Sentinel lists the candidate, as a replica or as the master; otherwise ``None``."""
    row = view.replica(snapshot.aliases(candidate))
    if row:
        return row.address
    if snapshot.same(view.current, candidate):
        return view.current
    return None


def _choose_speaker(snapshot: Snapshot, view: SentinelView, leader: Address | None) -> PeerEntry | NoRoute:
    """Return the peer that a hello message to this Sentinel names as its sender, or why there is no such peer."""
    peers = [peer for peer in view.peers if peer.run_id and peer.run_id != view.run_id]
    if not peers:
        return NoRoute(
            f"Sentinel {view.address} knows no other Sentinel, and an announcement must name one as its sender"
        )
    if leader is None or leader == view.address:
        live_peers = [peer for peer in peers if not peer.down]
        return live_peers[0] if live_peers else peers[0]
    for peer in peers:
        if snapshot.same(peer.address, leader):
            return peer
    return NoRoute(f"Sentinel {view.address} does not list Sentinel {leader}")


def lists_at_own_loopback(snapshot: Snapshot, view: SentinelView, replica: Address) -> bool:
    """Return whether a Sentinel lists a replica at a loopback address that the other hosts cannot use."""
    rows = (row.address for row in view.replicas if snapshot.same(row.address, replica))
    return any(snapshot.address_to_send(address) != address for address in rows)


def routes_to(snapshot: Snapshot, candidate: Address, leader: Address | None = None) -> Routes:
    """Return, per Sentinel, the values for a hello message that announces the replica ``candidate`` as the new master.

    A Sentinel that would not accept the message gets a ``NoRoute`` with the reason. Only reachable Sentinels that
    monitor this master are included. ``leader`` is the Sentinel that runs the failover, if known.
    """
    return {view.address: route_to(snapshot, view, candidate, leader) for view in snapshot.monitoring_sentinels}


def detour_warning(sentinels: Sequence[Address], master: Address, detour: Address) -> str:
    """Return the warning that a run announces ``detour`` for a moment, so that ``sentinels`` forget their doubts."""
    return warning(
        f"{with_verb(sentinels, 'was', 'were', 'Sentinel')} likely to fail over {master}. To prevent that, the run"
        f" briefly announces {detour} as the master: scripts and subscribers of +switch-master may see both addresses"
    )


def epoch_of(events: Sequence[Event], master_name: str) -> int | None:
    """Return the epoch of the failover that a Sentinel has started, or ``None`` if its events do not show it.

    It is read from the ``+new-epoch`` event directly before this master's ``+try-failover``.

    The Sentinel publishes both events while it runs the command. Its masters share the epoch, so a later ``+new-epoch``
    may belong to another master.

    Args:
        events: What this Sentinel has published since it was told to fail over, in the order of publication.
        master_name: The name of the master.
    """
    for before, event in zip(events, events[1:]):
        if event.channel == "+try-failover" and event.master_name == master_name and before.channel == "+new-epoch":
            return int(before.payload) if before.payload.isdigit() else None
    return None
