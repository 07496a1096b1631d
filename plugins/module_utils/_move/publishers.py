# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the publishers that a demoted master's ``CLIENT LIST`` does not show, by comparing it with the new master.

That list has only each connection's last command, and lacks the clients that have not reconnected yet. This module is
private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._client.clients import other_connections
from .._client.connection import Client
from .._model.address import Address
from .._model.errors import ServerError
from .._model.refusals import PUBLISHING, REFUSAL_QUESTIONS, Refusals, parse_refusals, senders
from .._model.replies import parse_info
from .._model.snapshot import Snapshot

ANSWER_S = 1.0
HELLO_PERIOD_S = 2
"""Each Sentinel publishes a hello on each node this often."""


def read_refusals(client: Client) -> tuple[Refusals, bool]:
    """Query a node's counters of rejected commands and of messages. Return them, and whether the node is a master.

    Raises:
        ServerError: The node cannot be queried.
    """
    info = parse_info("\n".join(client.query_many([*REFUSAL_QUESTIONS, ("INFO", "replication")], timeout_s=ANSWER_S)))
    return parse_refusals(info), info.get("role") == "master"


def most_hellos(sentinels: int, within_s: float) -> int:
    """Return how many hellos the Sentinels publish on a node at most, allowing each to repeat one."""
    return sentinels * (2 + int(within_s // HELLO_PERIOD_S))


def may_hide_publishers(snapshot: Snapshot, old_master: Address, counters: Refusals) -> bool:
    """Return whether applications subscribe, and the old master shows signs of a proxy or of frequent messages."""
    node = snapshot.node(old_master)
    # The Sentinels use one channel.
    has_subscribers = any(
        it.info.get("pubsub_channels", "0") not in ("0", "1")
        or {it.info.get("pubsub_patterns", "0"), it.info.get("pubsubshard_channels", "0")} != {"0"}
        for it in snapshot.nodes
    )
    # While the node was a replica, it also counted the hellos of its master.
    hellos = 2 * most_hellos(len(snapshot.sentinels), (node.uptime_s or 0) if node else 0)
    return has_subscribers and (counters.quits > 0 or counters.messages > hellos)


class Publishers:
    """Asks the new master about the publishers of the old one. Once it fails to answer, it is not asked again.

    Args:
        master: The new master.
        sentinels: How many Sentinels publish their hellos on the nodes.
        expected: How many connections were seen to publish on the old master.
    """

    def __init__(self, master: Address, sentinels: int, expected: int) -> None:
        self.master = master
        self._sentinels, self._expected = sentinels, expected
        self._first: tuple[float, Refusals, Refusals] | None = None
        self._has_failed = False

    def count_anew(self) -> None:
        """Forget the messages so far, because their senders have been disconnected."""
        self._first = None

    def use_replica(self, replica: Client, master: Client, now_s: float) -> bool:
        """Return whether ``replica`` has got more messages since the first call than its master and Sentinel explain."""
        try:
            return not self._has_failed and self._unexplained_messages(replica, master, now_s) > 0
        except ServerError:
            self._has_failed = True
            return False

    def _unexplained_messages(self, replica: Client, master: Client, now_s: float) -> int:
        # The master is read first and last, so that its count has every message that was replicated in between.
        if self._first is None:
            of_master, of_replica = read_refusals(master)[0], read_refusals(replica)[0]
            self._first = (now_s, of_master, of_replica) if of_replica.offset >= of_master.offset else None
            return 0
        began_s, of_master, of_replica = self._first
        received, replicated = read_refusals(replica)[0].since(of_replica), read_refusals(master)[0].since(of_master)
        hellos = most_hellos(self._sentinels, now_s - began_s)
        # A client that connects for each message needs no help.
        return received.messages - replicated.messages - hellos - received.connections

    def are_missing(self, master: Client) -> bool:
        """Return whether the new master lists fewer publishers than the old one had."""
        if self._has_failed or not self._expected:
            return False
        try:
            return len(senders(other_connections(master, ANSWER_S)[1], PUBLISHING)) < self._expected
        except ServerError:
            self._has_failed = True
            return False
