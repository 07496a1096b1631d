# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out whether a server has crashed or restarted since the run began, and whether that may have cost data.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.connection import Client
from ..._model.address import Address
from ..._model.errors import ErrorKind, LinkError, ReplyError, ServerError, failure
from ..._model.replies import (
    Replication,
    parse_info,
    parse_replication,
)
from ..._plan.plan import Plan
from ..._state.commands import is_reachable
from ..context import Run
from .nodes import FAST_ANSWER_S, replications


def has_restarted(run: Run, address: Address) -> bool | None:
    """Return whether a node has restarted, and so may have lost data. Return ``None`` if that cannot be determined.

    Its ``run_id`` is compared with the one that it had when it caught up, or else when this run began.
    """
    known = run.run_id_of(address)
    try:
        info = parse_info(run.pool.node(address).query("INFO", "server", timeout_s=FAST_ANSWER_S))
    except ServerError:
        return None
    return info.get("run_id") != known if known else None


def record_restart(run: Run, master: Address) -> str:
    """Record that the old ``master`` has restarted during the run, and return an error message that says so."""
    return run.record.may_have_lost(f"{master} has restarted, perhaps without its last writes")


def checked_master(run: Run, master: Address) -> Replication:
    """Return the master's ``INFO replication``, after checking that it is still a master and has not restarted.

    Raises:
        RefusedError: The node cannot be queried, has restarted, or is no longer a master.
    """
    try:
        server, state = run.pool.node(master).query_many([("INFO", "server"), ("INFO", "replication")])
    except ServerError as error:
        raise failure("node_unreachable", str(error)) from error
    if run.run_id_of(master) not in ("", parse_info(server).get("run_id")):
        raise failure("master_changed", record_restart(run, master))
    answer = parse_replication(parse_info(state))
    if not answer.is_master:
        raise failure("master_changed", f"{master} is no longer a master")
    return answer


def has_crashed(run: Run, replica: Address) -> bool:
    """Return whether a replica refuses connections or has restarted during the run, perhaps without its data."""
    return refuses_connection(run.pool.node(replica)) or has_restarted(run, replica) is True


def has_sentinel_crashed(run: Run, sentinel: Address) -> bool:
    """Return whether a Sentinel refuses connections, which means that it has crashed.

    A failover that it led has ended with it, and does not continue after a restart.
    """
    return refuses_connection(run.pool.sentinel(sentinel))


def refuses_connection(client: Client) -> bool:
    """Return whether connecting to a server fails with "connection refused". A timeout does not count."""
    try:
        client.query("ROLE", timeout_s=FAST_ANSWER_S)
    except LinkError as error:
        return error.kind == ErrorKind.REFUSED
    except ReplyError:
        pass
    return False


def why_data_are_in_doubt(run: Run, plan: Plan, master: Address) -> str:
    """Explain why the new master may have lost its data in a restart, or return an empty string if nothing suggests so.

    The string is also empty if ``master`` has become a replica again, because no node will then resync from it.
    """
    new = replications(run, (master,), FAST_ANSWER_S)[master]
    if isinstance(new, Replication) and not new.is_master:
        return ""
    if has_restarted(run, master):
        return f"the new master {master} has restarted during this run, perhaps without its data"
    old = run.snapshot.node(plan.old_master)
    if not isinstance(new, Replication) or old is None or old.replication is None:
        return ""
    if plan.epoch is not None and new.replid == old.replication.replid:
        # Only a Sentinel had missed this move. It may be so long ago that the master has forgotten the replid before
        # it.
        return ""
    if new.has_broken_with(old.replication):
        return (
            f"the new master {master} does not continue the replication history of {plan.old_master}: it may have"
            " restarted without its data, or have done a full resync from a node that did"
        )
    if not is_reachable(run.snapshot, master) and new.began_behind(old.replication):
        return (
            f"the new master {master} was unreachable when this run began, and lacks earlier writes: it may have"
            " restarted with old data"
        )
    return ""
