# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out whether an earlier run holds the lock.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.connection import Client
from ..._client.lock import earlier_holder
from ..._model.errors import failure
from ..._model.replies import ClientRow, parse_client_list
from ..._model.rolling_lock import maintained_nodes
from ..._plan.plan import Action
from ..._state.eligibility import IN_MAINTENANCE, is_among
from ..context import Run


def check_lock(run: Run, client: Client) -> tuple[ClientRow, ...]:
    """Check that no earlier run of this module holds the lock on a node, and return the node's ``CLIENT LIST``.

    The lock is a connection with a reserved client name.

    Raises:
        RefusedError: An earlier run holds the lock, or the replica to promote has come under maintenance.
        ServerError: The node cannot be queried.
    """
    # The id is asked each time: after a lost connection the new one has the same name and another id.
    own = int(client.query("CLIENT", "ID"))
    rows = parse_client_list(client.query("CLIENT", "LIST"))
    if other := earlier_holder(rows, own):
        is_unfinished = run.record.plan is not None and run.record.plan.action == Action.FINISH
        urgent = (
            ". A switchover is unfinished, so writes may be failing: find out at once whether that run is still alive"
        )
        raise failure(
            "another_run",
            f"another run of the module holds the lock on {run.request.master_name}: its connection to"
            f" {client.address} comes from {other.address} and is {other.age_s} s old{urgent if is_unfinished else ''}",
            connection=other.id,
            node=client.address,
        )
    plan = run.record.plan
    if plan is not None and plan.action == Action.MOVE and not run.snapshot.master_is_down:
        target = plan.replica_to_promote
        if is_among(run.snapshot, target, maintained_nodes(rows)):
            raise failure(IN_MAINTENANCE, f"a rolling maintenance has just begun to work on the host of {target}")
    return rows
