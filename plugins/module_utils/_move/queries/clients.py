# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out which clients have reached the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.client_list import other_connections
from ..._model.address import Address
from ..._model.errors import ServerError
from ..._plan.clients import with_arrivals
from ..context import Run
from .nodes import FAST_ANSWER_S


def notice_arrivals(run: Run, master: Address) -> None:
    """Record which of the old master's client hosts have a connection to the new one by now."""
    if not run.record.clients:
        return
    try:
        _own, rows = other_connections(run.pool.node(master), FAST_ANSWER_S)
    except ServerError as error:
        run.note(f"it is not known which clients have reached {master}: {error.message}")
        return
    hosts = {row.host for row in rows if row.is_application}
    run.record.clients_seen(with_arrivals(run.record.clients, hosts))
