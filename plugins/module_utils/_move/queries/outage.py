# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that the new master accepts writes, which it may not do even when all Sentinels report it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.address import Address
from ..._model.replies import Replication
from ..._state.markers import wanted_replicas
from ..._state.stuck_leader import stuck_leader, stuck_leader_in
from ..context import Run
from ..record import Outage
from ..values import SentinelPoll
from .nodes import FAST_ANSWER_S, replications


def notice_refusal(run: Run, master: Address, answer: Replication) -> None:
    """Record whether ``min-replicas-to-write`` makes the new master reject writes, or when it accepted them again.

    ``answer`` is the new master's ``INFO replication``.
    """
    record, known = run.record, run.snapshot.node(master)
    wanted = wanted_replicas(known) if known is not None else 0
    if not answer.is_master:
        return
    if answer.good_replicas is not None and answer.good_replicas < wanted:
        outage = Outage(
            f"The new master {master} refuses every write:"
            f" {answer.good_replicas} of the {wanted} replicas that its min-replicas-to-write demands"
            " are in sync",
            f"Writes resume when enough replicas follow{_why_none_follow(master, answer)}."
            " To take writes without them, send CONFIG SET"
            f" min-replicas-to-write {answer.good_replicas} to {master}, and set it back to {wanted} afterwards.",
        )
        record.writes_refused(outage)
    else:
        record.writes_accepted(run.clock.now_s())


def _why_none_follow(master: Address, answer: Replication) -> str:
    if answer.attached:
        return ": look in their logs for the reason why they do not"
    return (
        f". None is connected: check that no firewall keeps them from the new master's port {master.port}, and read"
        " their logs"
    )


def ask_if_writable(run: Run, master: Address) -> None:
    """Query and record whether the new master accepts writes. Do nothing unless it has ``min-replicas-to-write``."""
    known = run.snapshot.node(master)
    if known is not None and known.reachable and wanted_replicas(known):
        answer = replications(run, (master,), FAST_ANSWER_S)[master]
        if isinstance(answer, Replication):
            notice_refusal(run, master, answer)


def notice_stuck_leader(run: Run, poll: SentinelPoll | None = None) -> bool:
    """Record and return whether a Sentinel's failover is stuck because the new master has died.

    If ``poll`` is ``None``, use the snapshot from the start of the run.
    """
    replies = {address: (reply.entry, reply.reported) for address, reply in poll.replies.items()} if poll else None
    check = stuck_leader_in(run.snapshot) if replies is None else stuck_leader(run.snapshot, replies)
    run.record.leader_stuck(Outage(check.detail, check.remedy) if check else None)
    return check is not None


def ask_again_if_refusing(run: Run, master: Address) -> None:
    if run.record.refusal is not None:
        ask_if_writable(run, master)
