# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``lock``: keeps two runs from moving one master at the same time.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..._client.lock import LOCK_NAME
from ..._model.address import Address
from ..._model.errors import ServerError, failure
from ..._model.replies import ClientRow, Replication
from ..._model.steps import LOCK
from ..._plan.plan import Action, Plan
from ..._state.commands import is_reachable
from ..._state.markers import is_cordon, is_cordoned
from ..context import Run
from ..queries.nodes import FAST_ANSWER_S, replications
from ..queries.other_runs import check_lock


def lock(run: Run, plan: Plan) -> None:
    """Lock the old master against concurrent runs of this module, by holding a connection with a reserved name.

    Raises:
        RefusedError: Another run holds the lock, or the node cannot be queried.
    """
    with run.step(LOCK):
        client = run.pool.lock(plan.old_master)
        try:
            client.set_name(LOCK_NAME)
            rows = check_lock(run, client)
        except ServerError as error:
            raise failure("node_unreachable", str(error)) from error
        if plan.action != Action.JOIN:
            _note_pause(run, plan.old_master, rows)
        if plan.action == Action.MOVE and run.request.in_drain and run.shared.snapshot is not None:
            _refuse_new_cordon(run, plan)


def _refuse_new_cordon(run: Run, plan: Plan) -> None:
    """Refuse the switchover if a replica was cordoned (barred from promotion) after the drain took its snapshot.

    Otherwise the run could promote that replica, or erase the cordon when it restores ``replica-priority``.
    """
    replicas = [
        replica
        for replica in (plan.replica_to_promote, *plan.other_candidates, *plan.lagging)
        if is_reachable(run.snapshot, replica)
    ]
    for address, reply in replications(run, replicas, FAST_ANSWER_S).items():
        if isinstance(reply, Replication) and is_cordon(reply.priority) and not is_cordoned(run.snapshot, address):
            raise failure(
                "target_cordoned",
                f"{address} was cordoned after the drain had begun",
                remedy="Run the drain again, so that it plans with this cordon.",
            )


def _note_pause(run: Run, master: Address, rows: Sequence[ClientRow]) -> None:
    """Add a note if another client has paused writes on the master, because the demotion will end that pause.

    Newer servers report a pause in ``INFO``. On older ones, the sign is a blocked ``PUBLISH`` in ``rows``, the master's
    ``CLIENT LIST``: Sentinel publishes every two seconds, and a write pause blocks that command.
    """
    node = run.snapshot.node(master)
    paused = node.info.get("paused_actions", "none") if node is not None else "none"
    if paused != "none" or any("b" in row.flags and row.command == "publish" for row in rows):
        run.note(
            f"writes on {master} seem to be paused already, perhaps by another client's CLIENT PAUSE; a switchover can"
            " end that pause"
        )


def lock_new_master(run: Run, master: Address) -> None:
    """Lock the new master against concurrent runs of this module. A failure only adds a note.

    Another run would mistake this run's temporary settings for leftovers of an interrupted run.
    """
    if not is_reachable(run.snapshot, master):
        return
    try:
        run.pool.lock(master).set_name(LOCK_NAME)
    except ServerError as error:
        run.note(
            f"the lock that keeps other runs away from the new master {master} was not confirmed ({error.message})"
        )
