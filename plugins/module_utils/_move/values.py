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
    """What one Sentinel said in a poll.

    ``reported`` is the master that it reports to clients. The leader reports the new master as soon as it has seen the
    promotion. Its ``entry`` shows the old master until its failover is over.
    """

    entry: MasterEntry
    reported: Address | None
    tilt: bool = False


@dataclass(frozen=True)
class SentinelPoll:
    """What every Sentinel said at about one moment.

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
        return [it for it in self.in_progress() if self.replies[it].entry.failover_state not in HAS_PROMOTED]


@dataclass(frozen=True)
class Demotion:
    """The state after the demotion: the old master is a replica of the replica to promote.

    Attributes:
        final: The last replication position that the old master reached as a master.
        caught_up: Replicas that were seen to have every acknowledged write. Whichever of them is promoted, nothing is
            lost.
        proof: Why no acknowledged write can be missing there, in words.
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
        sent_at_s: When the order to fail over was sent to it, in monotonic seconds.
        ours: Whether it is certain that this order began the failover. If not, somebody else may have begun it.
        hello_epoch: The epoch of the hello that this run has sent to it. ``None`` if it has sent none.
        accepted: Whether it has answered that it has accepted this hello.
    """

    leader: Address
    sent_at_s: float
    ours: bool = True
    hello_epoch: int | None = None
    accepted: bool = False


@dataclass(frozen=True)
class Promotion:
    """A completed promotion: the new master, who promoted it, and which Sentinels know.

    Attributes:
        master: Its address.
        by: Who promoted it.
        leader: The Sentinel that led the failover. ``None`` if no Sentinel did.
        epoch: The configuration epoch of the hello that the module published.
        reported_by: The Sentinels that were seen to report the new master.
        second_master: A replica that was a master already when the run began, if a Sentinel then chose another one.
        for_leader: Whether the leader failed to promote its choice, and the module did it instead.
    """

    master: Address
    by: PromotedBy
    leader: Address | None
    epoch: int | None = None
    reported_by: tuple[Address, ...] = ()
    second_master: Address | None = None
    for_leader: bool = False


@dataclass(frozen=True)
class EarlyRelease:
    """The connections that the demotion's transaction closes, and whether writes stay paused after it.

    Attributes:
        commands: The commands that close connections. They come first.
        closed: How many connections they close.
        workers_left: How many blocked connections they leave to ``-UNBLOCKED``, although the plan was to close them.
        holds_pause: Whether the pause outlasts the transaction.
    """

    commands: tuple[tuple[object, ...], ...] = ()
    closed: int = 0
    workers_left: int = 0
    holds_pause: bool = False
