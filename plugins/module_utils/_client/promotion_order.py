# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a replica a master, and closes the connections that it had as a replica, as Sentinel does.

Nothing else promotes.

They are closed by id. Closing by type would also hit the Sentinels' links, this run's lock, and clients that have just
followed the hello. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from .._model.errors import ReplyError, ServerError
from .._model.release import NO_CONNECTIONS, ClosingCost
from .._model.replica_clients import batch_size, closed_after_promotion, closed_with_promotion
from .._model.replies import ClientRow, parse_client_list
from .._model.snapshot import NodeView
from .._state.commands import CLOSING_COMMANDS, may, unclosed_warning, why_cannot_close
from .clients import CLIENT_LIST_TIMEOUT_S, kill_commands
from .connection import Client, Reply, raise_first_error


@dataclass(frozen=True)
class PromotionOrder:
    """A prepared promotion of one replica, with the client connections to close during and after it.

    Attributes:
        client: The connection to the node.
        with_it: The client connections to close in the same transaction as ``REPLICAOF NO ONE``.
        afterwards: The ids of those that ``close_the_rest`` closes.
        cost: The estimated time to close connections on this node.
        why_unclosed: Why the node does not let its connections be closed. Empty if it does.
    """

    client: Client
    with_it: tuple[ClientRow, ...] = ()
    afterwards: frozenset[int] = frozenset()
    cost: ClosingCost = NO_CONNECTIONS
    why_unclosed: str = ""

    @property
    def commands(self) -> list[tuple[object, ...]]:
        """Return ``REPLICAOF NO ONE``, in a transaction with ``CLIENT KILL`` if there are clients to disconnect.

        Send them in one write. Without the transaction, a client could reconnect while the node is still a replica, or
        lose the reply to a write.
        """
        promotion: tuple[object, ...] = ("REPLICAOF", "NO", "ONE")
        if not self.with_it:
            return [promotion]
        return [("MULTI",), promotion, *kill_commands(self.with_it, self.cost.in_one_command), ("EXEC",)]

    def confirm(self, replies: Sequence[Reply]) -> None:
        """Raise ``ReplyError`` if the replies to ``commands`` show that ``REPLICAOF NO ONE`` failed inside EXEC."""
        if self.with_it:
            raise_first_error(replies[len(self.commands) - 1][:1])

    def send(self, timeout_s: float | None = None) -> PromotionOrder:
        """Promote the node, and return the ``PromotionOrder`` that was actually executed.

        If the server rejects the transaction that both promotes and closes client connections, only promote, and leave
        the connections to ``close_the_rest``. Nothing is resent after a lost connection.

        Raises:
            ServerError: The promotion has failed, or no reply arrived and the node may or may not be promoted.
        """
        try:
            self.confirm(self.client.execute_many_once(self.commands, timeout_s))
        except ReplyError:
            if not self.with_it:
                raise
            # A permission may have been withdrawn since the run began. That must not leave the deployment without a
            # master.
            return replace(self, with_it=(), afterwards=self.afterwards | {row.id for row in self.with_it}).send(
                timeout_s
            )
        return self

    def close_the_rest(self) -> str:
        """Disconnect the new master's remaining clients from before its promotion, a few at a time to avoid a stall.

        Returns:
            A warning if connections may have stayed open, or else an empty text.
        """
        why = self.why_unclosed
        try:
            listing = self.client.query("CLIENT", "LIST", timeout_s=CLIENT_LIST_TIMEOUT_S) if self.afterwards else ""
            rows, size = closed_after_promotion(parse_client_list(listing), self.afterwards), batch_size(self.cost)
            for first in range(0, len(rows), size):
                self.client.query_many(kill_commands(rows[first : first + size], self.cost.in_one_command))
        except ServerError as error:
            why = error.message
        return unclosed_warning(self.client.address, why) if why else ""


def prepare_promotion(
    client: Client, node: NodeView | None, is_late: bool = False, rows: Sequence[ClientRow] | None = None
) -> PromotionOrder:
    """Prepare a replica's promotion: list its clients, and decide which to disconnect with it and which afterwards.

    Args:
        client: The connection to the replica. It is not reopened if lost, so that the promotion reaches the process
            that the caller has checked, and not a restarted one.
        node: What the node said when the run began, if it did.
        is_late: Whether all clients are disconnected only after the promotion.
        rows: The node's connections, if there is no time to list them.

    Raises:
        LinkError: The node cannot be asked.
    """
    if why := why_cannot_close(node):
        return PromotionOrder(client, why_unclosed=why)
    if rows is None:
        try:
            own_id, listing = client.execute_many_once([("CLIENT", "ID"), ("CLIENT", "LIST")], CLIENT_LIST_TIMEOUT_S)
        except ReplyError as error:
            return PromotionOrder(client, why_unclosed=error.message)
        rows = [row for row in parse_client_list(listing) if row.id != own_id]
    applications = [row for row in rows if row.is_application]
    cost = ClosingCost(len(rows), node is not None and node.kills_many_ids)
    # Above its maxmemory, a node refuses every transaction.
    is_late = is_late or not may(node, CLOSING_COMMANDS)
    with_it = () if is_late else tuple(closed_with_promotion(applications, batch_size(cost)))
    return PromotionOrder(
        client, with_it, frozenset(row.id for row in applications) - {row.id for row in with_it}, cost
    )
