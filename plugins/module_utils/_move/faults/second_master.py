# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Notices a node that was a second master, and demotes an old master that has come back as a master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._plan.plan import Plan
from ..commands.disconnect_clients import close_connections
from ..commands.replicaof import repoint_if_safe
from ..context import Run
from ..queries.nodes import role
from ..queries.sentinels import is_third_master
from ..record import why_two_masters
from ..values import SentinelPoll


def notice_second_master(run: Run, master: Address, poll: SentinelPoll) -> None:
    """Set ``lossless`` to false if another node besides ``master`` was also a master during the switchover.

    This may happen between two polls. The events of the Sentinels still show it.
    """
    record = run.record
    if not record.lossless:
        return
    # If this run finishes an interrupted one, writes had stopped before this run received its first event.
    since_s = record.fenced_at_s or 0.0
    named = [reply.reported for reply in poll.replies.values()]
    # If another failover ends a leader's own, that leader never reports as done the promotion that it has ordered.
    for channel in ("+failover-state-wait-promotion", "+promoted-slave", "+switch-master"):
        events = run.timeline.events(since_s, channel, run.request.master_name)
        never_promoted = run.announced_not_promoted if channel == "+switch-master" else None
        named += [event.instance for _sentinel, event in events if not run.same_now(event.instance, never_promoted)]
    others = [node for node in named if is_third_master(run, node, master)]
    # Sentinel converts only a node that was a second master. The old master may be such a node, too.
    converted = run.timeline.events(since_s, "+convert-to-slave", run.request.master_name)
    others += [event.instance for _sentinel, event in converted]
    other = next(filter(None, others), None)
    if other is not None:
        record.deny_lossless(why_two_masters(other))


def demote_again(run: Run, plan: Plan, master: Address) -> None:
    """Make the old master a replica of ``master`` after it has regained the master role, and disconnect its clients.

    Leave the old master alone if it may have the last copy of the data.
    """
    old_master = plan.old_master
    if not repoint_if_safe(run, plan, old_master, master) or role(run, old_master) != "replica":
        return
    try:
        close_connections(run, run.pool.node(old_master))
    except ServerError as error:
        run.left(f"{old_master} did not confirm that its client connections are closed: {error.message}")
        return
    run.timeline.add(EntryKind.DISCONNECTED, old_master, f"the connections of {old_master} were closed")
    run.record.now_disconnected(old_master)
