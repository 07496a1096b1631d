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
SHORTEST_COUNT_S = 1.0
"""Messages must be counted for this long before a publisher stands out among the hellos."""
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
    """Return how many hellos the Sentinels publish on a responsive node at most, allowing each to repeat one."""
    return sentinels * (2 + int(within_s // HELLO_PERIOD_S))


def may_hide_publishers(snapshot: Snapshot, old_master: Address, counters: Refusals) -> bool:
    """Return whether applications subscribe, and the old master shows signs of a proxy or of frequent messages."""
    node = snapshot.node(old_master)
    # The Sentinels use one channel.
    has_subscribers = any(
        view.info.get("pubsub_channels", "0") not in ("0", "1")
        or {view.info.get("pubsub_patterns", "0"), view.info.get("pubsubshard_channels", "0")} != {"0"}
        for view in snapshot.nodes
    )
    # While the node was a replica, it also counted the hellos of its master.
    hellos = 2 * most_hellos(len(snapshot.sentinels), (node.uptime_s or 0) if node else 0)
    return has_subscribers and (counters.quits > 0 or counters.messages > hellos)


class Publishers:
    """Asks the new master about the publishers of the old one. It gives up once a query to either fails.

    Args:
        master: The new master.
        sentinels: How many Sentinels publish their hellos on the nodes.
        expected: How many connections were seen to publish on the old master.
    """

    def __init__(self, master: Address, sentinels: int, expected: int) -> None:
        self.master = master
        self._sentinels, self._expected = sentinels, expected
        self._first_of_master: Refusals | None = None
        self._first_of_replica: Refusals | None = None
        self._began_s, self._excesses, self._has_failed = 0.0, 0, False

    def count_anew(self) -> None:
        """Forget the messages so far, because they are accounted for."""
        self._first_of_master = self._first_of_replica = None

    def are_at_replica(self, replica: Client, master: Client, now_s: float) -> bool:
        """Return whether ``replica`` has again got more messages than its master and Sentinel explain.

        One excess proves nothing: a Sentinel repeats its hello ten times a second while a node stalls.
        """
        try:
            if self._has_failed or self._unexplained_messages(replica, master, now_s) <= 0:
                return False
        except ServerError:
            self._has_failed = True
            return False
        self.count_anew()
        self._excesses += 1
        return self._excesses > 1

    def _unexplained_messages(self, replica: Client, master: Client, now_s: float) -> int:
        # The master is read first and last, so that its count has every message that was replicated in between.
        if self._first_of_master is None or self._first_of_replica is None:
            self._begin_count(read_refusals(master)[0], read_refusals(replica)[0], now_s)
            return 0
        of_replica = read_refusals(replica)[0]
        replicated = read_refusals(master)[0].since(self._first_of_master).messages
        hellos = most_hellos(self._sentinels, now_s - self._began_s)
        return of_replica.since(self._first_of_replica).messages - replicated - hellos

    def _begin_count(self, of_master: Refusals, of_replica: Refusals, now_s: float) -> None:
        """Count from the latest reading of the master that the replica has reached, if there is one yet."""
        if self._first_of_master is None or of_replica.offset >= of_master.offset:
            self._first_of_master = of_master
        self._first_of_replica = of_replica if of_replica.offset >= self._first_of_master.offset else None
        self._began_s = now_s

    def may_be_missing(self, master: Client, now_s: float) -> bool:
        """Return whether the counters leave a doubt, or the new master lists fewer publishers than the old one had."""
        if self._has_failed:
            return False
        if self._excesses or now_s - self._began_s < SHORTEST_COUNT_S:
            return True
        try:
            rows = other_connections(master, ANSWER_S)[1] if self._expected else []
        except ServerError:
            self._has_failed = True
            return False
        return len(senders(rows, PUBLISHING)) < self._expected
