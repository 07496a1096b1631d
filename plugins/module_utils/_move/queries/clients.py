# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out which clients have reached the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.client_list import other_connections
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._model.libraries import with_libraries
from ..._model.refusals import writers
from ..._plan.clients import with_arrivals
from ..context import Run
from .nodes import FAST_ANSWER_S


def notice_arrivals(run: Run, old_master: Address, master: Address) -> None:
    """Record which of the old master's clients have connected to the new one by now, and which are still refused."""
    if not run.record.clients or run.refused_clients is None:
        return
    try:
        own_id, rows = other_connections(run.pool.node(master), FAST_ANSWER_S)
        stayed = other_connections(run.pool.node(old_master), FAST_ANSWER_S)[1]
    except ServerError as error:
        run.note(f"it is not known which clients have reached {master}: {error}")
        return
    # The ids of connections grow, and the run's own is as old as the run at most.
    arrived = [row for row in rows if row.id > own_id]
    refused = [*run.refused_clients, *writers(stayed)]
    named = (with_libraries(found, run.request.client_libraries) for found in (arrived, stayed, refused))
    run.record.clients_seen(with_arrivals(run.record.clients, *named))
