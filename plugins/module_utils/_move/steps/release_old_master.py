# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``disconnect``: repoints the old master, saves its role, and closes old connections on both masters.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.steps import DISCONNECT
from ..._plan.plan import Plan
from ..commands.config_files import save_role
from ..commands.disconnect_clients import close_connections
from ..commands.make_master import close_the_rest
from ..commands.replicaof import reconnect_at_once, repoint_if_safe
from ..context import Run
from ..queries.nodes import replication
from ..queries.outage import ask_again_if_refusing


def disconnect_clients(run: Run, plan: Plan, master: Address) -> None:
    """Disconnect the old master's remaining readers and subscribers, as Sentinel does. No write is pending by now.

    First make sure that it replicates from ``master``, and save its role. Finally close the connections that ``master``
    still has from its time as a replica.
    """
    with run.step(DISCONNECT):
        old_master = plan.old_master
        try:
            now = replication(run, old_master)
            if now.is_master or not run.same_now(now.master, master):
                repoint_if_safe(run, plan, old_master, master)
            else:
                reconnect_at_once(run, old_master, now)
            save_role(run, old_master)
            ask_again_if_refusing(run, master)
            close_connections(run, run.pool.node(old_master))
            run.timeline.add(EntryKind.DISCONNECTED, old_master, f"the connections of {old_master} were closed")
        except ServerError as error:
            run.record.not_disconnected(old_master, error.message)
        close_the_rest(run, master)
