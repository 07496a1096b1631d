# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Detects a Sentinel failover that follows this switchover, and makes sure that only one master remains.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, failure
from ..._model.replies import MasterEntry
from ..context import Run
from ..queries.crashes import has_crashed
from ..queries.nodes import role
from ..queries.sentinels import SENTINEL_POLL_S, poll_sentinels
from ..values import SentinelPoll
from .concurrent_failover import HELLO_WAIT_S, demote_if_replaced
from .no_master import restore_reported_master


def moved_on_error(run: Run, master: Address, now_master: Address, epoch: int) -> FailoverError:
    """Build the error for when Sentinel fails over again, from the just promoted ``master`` to ``now_master``.

    Record that writes may be lost. If the switchover demoted the old master before promoting (strategy ``fenced``),
    also try to correct the roles so that exactly one master remains.
    """
    wrong = ""
    if run.record.demoted_first:
        now_master, epoch = _leave_one_master(run, master, now_master, epoch)
        wrong = _wrong_roles(run, master, now_master)
    run.record.deny_lossless(
        f"after the switchover to {master}, another failover has chosen {now_master} (epoch {epoch}): the last writes"
        f" that {master} acknowledged may be lost"
    )
    run.left(wrong or f"the master is {now_master} by now")
    run.record.master_is(now_master)
    run.timeline.add(EntryKind.MOVED_ON, now_master, f"another failover has chosen {now_master} (epoch {epoch})")
    moved = f"the master was moved to {master}, and another failover has since chosen {now_master} (epoch {epoch})"
    return failure("moved_on", f"{moved}; {wrong}" if wrong else moved, master=master)


def _leave_one_master(run: Run, replaced: Address, named: Address, epoch: int) -> tuple[Address, int]:
    """Try to make ``named`` the only master, after a Sentinel failover in ``epoch`` chose it to succeed ``replaced``.

    Return ``named`` and ``epoch``, or the master and epoch of an even newer failover.

    ``replaced`` may still accept writes, or the Sentinel that ran our switchover may have turned ``named`` back into a
    replica. Fixing either needs reachable servers and Sentinels that agree, so this retries for a few seconds.
    """
    for wait in run.polling_loop(SENTINEL_POLL_S):
        poll = poll_sentinels(run)
        for reply in poll.replies.values():
            if reply.reported is not None and reply.entry.config_epoch > epoch:
                named, epoch = reply.reported, reply.entry.config_epoch
        tried = restore_reported_master(run, poll, named) or demote_if_replaced(run, replaced, poll)
        agreed = all(run.same_now(reply.reported, named) for reply in poll.replies.values())
        if tried or wait.waited_s >= HELLO_WAIT_S or (agreed and not _wrong_roles(run, replaced, named)):
            break
    return named, epoch


def _wrong_roles(run: Run, replaced: Address, named: Address) -> str:
    """Explain why ``named``, which the Sentinels report in place of ``replaced``, may not be the one and only master.

    Return an empty string if it certainly is.
    """
    of_named = role(run, named)
    if of_named is None:
        return f"{named} did not report whether it is a master"
    if of_named == "replica":
        return f"{named} is a replica, so clients that a Sentinel sends there cannot write"
    of_replaced = role(run, replaced)
    if run.same_now(replaced, named) or of_replaced == "replica":
        return ""
    if of_replaced is None:
        return "" if has_crashed(run, replaced) else f"{replaced} does not answer, and may still be a master"
    return f"{replaced} is still a master, too, and what is written there will be lost when it is demoted"


def epoch_of_move(run: Run, poll: SentinelPoll, master: Address, epoch: int) -> int:
    """Return the configuration epoch of this switchover. Any higher epoch belongs to a later failover.

    It is the highest of ``epoch``, the epochs at the start of the run, and those of the Sentinels that report
    ``master``.
    """
    before = [view.master.config_epoch for view in run.snapshot.monitoring_sentinels if view.master]
    ours = [entry.config_epoch for entry in _entries_at_rest(poll) if run.same_now(entry.address, master)]
    return max(epoch, *before, *ours, 0)


def _entries_at_rest(poll: SentinelPoll) -> list[MasterEntry]:
    """Return the ``SENTINEL MASTER`` replies of the Sentinels that are not leading a failover.

    A leader's reply is misleading: until its failover ends, it shows the old master with the new epoch.
    """
    return [reply.entry for reply in poll.replies.values() if not reply.entry.failover_in_progress]


def later_failover(run: Run, poll: SentinelPoll, master: Address, epoch: int) -> tuple[Address, int] | None:
    """Return the master and epoch of a failover newer than our switchover to ``master`` in ``epoch``, or ``None``.

    A Sentinel that has not heard of our switchover also reports another master, but its epoch is older.
    """
    later = [
        (entry.config_epoch, entry.address)
        for entry in _entries_at_rest(poll)
        if not run.same_now(entry.address, master) and entry.config_epoch > epoch
    ]
    if not later:
        return None
    later_epoch, address = max(later, key=lambda found: found[0])
    return address, later_epoch


def moved_on_since(run: Run, master: Address) -> FailoverError | None:
    """Check once whether another failover has replaced our new ``master``.

    If so, handle it and return the error to raise. Otherwise return ``None``.
    """
    replies = poll_sentinels(run).replies.values()
    before = [view.master.config_epoch for view in run.snapshot.monitoring_sentinels if view.master]
    ours = max([*before, *(reply.entry.config_epoch for reply in replies if run.same_now(reply.reported, master))])
    later = [
        (reply.entry.config_epoch, reply.reported)
        for reply in replies
        if reply.reported and reply.entry.config_epoch > ours
    ]
    if not later:
        return None
    epoch, now_master = max(later, key=lambda found: found[0])
    return moved_on_error(run, master, now_master, epoch)
