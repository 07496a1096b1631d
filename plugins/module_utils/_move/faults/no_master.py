# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Promotes the reported master again if two failovers have left no master at all.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._state.commands import is_reachable
from ..commands.config_files import save_role
from ..commands.make_master import make_master
from ..context import Run
from ..queries.crashes import has_restarted
from ..queries.nodes import FAST_ANSWER_S, replication, roles_of_all
from ..queries.sentinels import concurrent_failovers, poll_sentinels
from ..values import SentinelPoll
from .overdue_master import is_overdue, reset_role_timers

NO_MASTER = "no reachable node was a master"


def restore_reported_master(run: Run, poll: SentinelPoll, named: Address, why: str = NO_MASTER) -> bool:
    """Promote ``named`` again if every Sentinel reports it as master, but all nodes are in fact replicas.

    Otherwise no node would take writes for half a minute. A node that has restarted stays a replica: the others would
    copy its data, which may be old.

    Args:
        run: The run.
        poll: The last poll of all Sentinels.
        named: The node.
        why: What has happened to the node, for the timeline.

    Returns:
        Whether ``named`` was promoted. If the command failed, a note tells the user why.
    """
    agreed = all(run.same_now(reply.reported, named) for reply in poll.replies.values())
    at_rest = agreed and not poll.unreachable and not poll.undecided()
    if not (run.record.demoted_first and at_rest and _no_node_is_master(run, named)):
        return False
    if has_restarted(run, named) is not False:
        return False
    if why_not := make_master_again(run, named, why):
        run.note(why_not)
        return False
    run.record.agreed(run.clock.now_s())
    save_role(run, named)
    return True


def make_master_again(run: Run, address: Address, why: str = NO_MASTER) -> str:
    """Promote a node that a competing failover has demoted, and add that to the timeline.

    Args:
        run: The run.
        address: The node.
        why: What has happened to the node, for the timeline.

    Returns:
        An error message, or an empty string on success.
    """
    if is_overdue(run, poll := poll_sentinels(run)):
        reset_role_timers(run, address, poll)
        if concurrent_failovers(run, poll_sentinels(run), address):
            return f"{why}, and {address} stays a replica, because a Sentinel has begun to replace it"
    try:
        make_master(run, address)
    except ServerError as error:
        return f"{why}, and {address} did not confirm that it is a master again ({error.message})"
    run.timeline.add(EntryKind.PROMOTED, address, f"{why}; {address} is a master again")
    return ""


def _no_node_is_master(run: Run, named: Address) -> bool:
    """Return whether ``named`` is a replica and no other node can be a master.

    An unreachable node counts as a possible master, unless it was already unreachable when the run began and ``named``
    does not replicate from it.
    """
    try:
        followed = replication(run, named, FAST_ANSWER_S).master
    except ServerError:
        return False
    if followed is None:
        return False
    roles = roles_of_all(run, named, [followed])
    silent = [address for address, node_role in roles.items() if node_role is None]
    may_be_one = any(is_reachable(run.snapshot, address) or run.same_now(address, followed) for address in silent)
    return "master" not in roles.values() and not may_be_one
