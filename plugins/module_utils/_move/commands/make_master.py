# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Promotes a node and closes its old client connections. ``_client/promotion_order.py`` builds the commands.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..._client.promotion_order import PromotionOrder, prepare_promotion
from ..._model.address import Address
from ..._model.move_options import LATE
from ..._model.replies import ClientRow
from ..context import Run


def order_for(run: Run, address: Address, listed: Sequence[ClientRow] | None = None) -> PromotionOrder:
    """Prepare, without sending them, the commands that promote a node and disconnect its existing clients.

    This runs ``CLIENT LIST``, unless an earlier reply is passed as ``listed``. Such a reply may be stale, so all of its
    connections are closed after the promotion instead of together with it.

    Raises:
        LinkError: The node cannot be queried.
    """
    is_late = run.request.disconnect_clients == LATE or listed is not None
    return prepare_promotion(run.pool.node(address), run.snapshot.node(address), is_late, listed)


def make_master(run: Run, address: Address, timeout_s: float | None = None) -> None:
    """Promote a node, and close the connections that it had as a replica.

    Raises:
        ServerError: The promotion failed, or got no reply and so may or may not have run.
    """
    send(run, order_for(run, address), timeout_s)
    close_the_rest(run, address)


def send(run: Run, order: PromotionOrder, timeout_s: float | None = None) -> None:
    """Send the prepared promotion commands, and remember them so that ``close_the_rest`` can disconnect clients.

    They are remembered even if no reply comes, because they may still have run.

    Raises:
        ServerError: The promotion failed, or got no reply and so may or may not have run.
    """
    run.sent_order = order
    run.sent_order = order.send(timeout_s)


def close_the_rest(run: Run, master: Address) -> None:
    """Close the remaining client connections that ``master`` had before this run promoted it. Warn if that fails."""
    order, run.sent_order = run.sent_order, None
    if order is not None and run.same_now(order.client.address, master) and (warning := order.close_the_rest()):
        run.note(warning)
