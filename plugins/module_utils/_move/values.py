# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values that the steps of a move return to the strategy, and get from it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from .._model.address import Address
from .._model.replies import (
    MasterEntry,
    Position,
)
from .._model.strategy import PromotedBy

HAS_PROMOTED = frozenset({"reconf_slaves", "update_config"})
"""The failover states in which the leader has seen the promotion and adopted the new epoch.

See ``sentinelRefreshInstanceInfo``.
"""

FenceSettings = tuple[tuple[str, int], ...]
"""The settings that a fence changes, each with the value to restore."""


@dataclass(frozen=True)
class SentinelReply:
    """One Sentinel's view of the master: its ``SENTINEL MASTER`` reply (``entry``), and the address it gives clients.

    The two differ on a Sentinel that runs a failover. The address (``reported``) changes as soon as that Sentinel sees
    the promotion, while ``entry`` shows the old master until the failover is over.
    """

    entry: MasterEntry
    reported: Address | None
    tilt: bool = False


@dataclass(frozen=True)
class SentinelPoll:
    """The replies from asking all Sentinels in parallel for the master's address and failover state.

    Attributes:
        sent_at_s: When the questions were sent, in monotonic seconds. The answers show every failover that had begun by
            then.
        replies: The answer of each Sentinel that answered.
        unreachable: For each other Sentinel, why it did not answer.
    """

    sent_at_s: float
    replies: Mapping[Address, SentinelReply]
    unreachable: Mapping[Address, str]

    def in_progress(self) -> list[Address]:
        """Return the Sentinels that are leading a failover."""
        return [address for address, reply in self.replies.items() if reply.entry.failover_in_progress]

    def undecided(self) -> list[Address]:
        """Return the Sentinels that are leading a failover and have not seen a replica promoted yet.

        Only these can still change the master. After the promotion, a leader just repoints the other replicas.
        """
        return [
            leader for leader in self.in_progress() if self.replies[leader].entry.failover_state not in HAS_PROMOTED
        ]


@dataclass(frozen=True)
class Demotion:
    """The state after the demotion: the old master is a replica of the replica to promote.

    Attributes:
        final: The old master's last replication id and offset as a master.
        caught_up: Replicas that were seen to have every acknowledged write. Whichever of them is promoted, nothing is
            lost.
        proof: The explanation, for the user, of why those replicas have every acknowledged write.
        poll: The last poll of the Sentinels before the demotion.
        candidate_is_master: Whether the replica to promote is a master already. Perhaps no Sentinel knows it.
    """

    final: Position
    caught_up: tuple[Address, ...]
    proof: str
    poll: SentinelPoll
    candidate_is_master: bool = False


@dataclass(frozen=True)
class ReservedEpoch:
    """An epoch (Sentinel's failover counter) announced as taken to all Sentinels but the one leading the failover.

    A failover that one of them begins from now on gets a higher epoch.

    Attributes:
        leader: The Sentinel that was not told.
        epoch: The epoch that is taken.
    """

    leader: Address
    epoch: int


@dataclass(frozen=True)
class LedFailover:
    """A failover in progress, and the Sentinel that leads it.

    Attributes:
        leader: The Sentinel.
        sent_at_s: When ``SENTINEL FAILOVER`` was sent, in monotonic seconds.
        ours: Whether that command certainly began the failover. If not, somebody else may have begun it.
        hello_epoch: The epoch with which this run announced the new master to ``leader``, or ``None`` if it has not.
        accepted: Whether ``leader`` has confirmed that announcement.
        stand_in: The replica that the announcement names, if that is not the planned one.
    """

    leader: Address
    sent_at_s: float
    ours: bool = True
    hello_epoch: int | None = None
    accepted: bool = False
    stand_in: Address | None = None


@dataclass
class TriggerChecks:
    """The results of the safety checks that run while ``SENTINEL FAILOVER`` and the hello are in flight.

    Attributes:
        poll: The state of all Sentinels except the one that got the command.
        ineligible: Why the chosen replica must not be promoted. Empty if it is reachable and has not restarted.
        must_stop_leader: Whether that replica seems to have crashed, and only the hello can keep the leader from
            promoting it.
        has_rival: Whether another Sentinel was seen to begin a failover after ``poll``.
    """

    poll: SentinelPoll
    ineligible: str = ""
    must_stop_leader: bool = False
    has_rival: bool = False


@dataclass(frozen=True)
class Promotion:
    """A completed promotion: the new master, who promoted it, and which Sentinels know.

    Attributes:
        master: Its address.
        by: Who promoted it.
        leader: The Sentinel that led the failover. ``None`` if no Sentinel did.
        epoch: The configuration epoch with which the module announced the new master to the Sentinels.
        reported_by: The Sentinels that were seen to report the new master.
        for_leader: Whether the leader failed to promote its choice, and the module did it instead.
    """

    master: Address
    by: PromotedBy
    leader: Address | None
    epoch: int | None = None
    reported_by: tuple[Address, ...] = ()
    for_leader: bool = False


@dataclass(frozen=True)
class EarlyRelease:
    """The client connections to close in the same ``MULTI``/``EXEC`` that demotes the old master.

    Attributes:
        commands: The ``CLIENT KILL`` commands, which run before ``REPLICAOF``.
        closed: How many connections they close.
        workers_left: How many clients in a blocking read could not be closed as planned, and get ``-UNBLOCKED``.
        holds_pause: Whether ``CLIENT PAUSE`` stays in effect after the transaction.
    """

    commands: tuple[tuple[object, ...], ...] = ()
    closed: int = 0
    workers_left: int = 0
    holds_pause: bool = False
