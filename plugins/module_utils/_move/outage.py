# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the new master takes writes. That all Sentinels name it is not enough.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.min_replicas import wanted_replicas
from .._model.address import Address
from .._model.replies import Replication
from .context import Run
from .queries import FAST_ANSWER_S, Look, applied, role
from .result import Outage


def notice_refusal(run: Run, master: Address, answer: Replication) -> None:
    """Record whether the new master has the replicas that its ``min-replicas-to-write`` demands, and since when."""
    record, known = run.record, run.snapshot.node(master)
    wanted = wanted_replicas(known) if known is not None else 0
    if not answer.is_master:
        return
    if answer.good_replicas is not None and answer.good_replicas < wanted:
        record.refusal = Outage(
            f"The new master {master} refuses every write: {answer.good_replicas} of the {wanted} replicas that its min-replicas-to-write demands"
            " are in sync",
            f"Writes go on when enough replicas follow: look in their logs why they do not. To take writes without them, send CONFIG SET"
            f" min-replicas-to-write {answer.good_replicas} to {master}, and set it back afterwards.",
        )
    elif record.refusal is not None:
        record.refusal, record.writable_at_s = None, run.clock.now_s()


def ask_if_writable(run: Run, master: Address) -> None:
    """Ask a new master whether it takes writes, if it needs replicas for that."""
    known = run.snapshot.node(master)
    if known is not None and known.reachable and wanted_replicas(known):
        answer = applied(run, (master,), FAST_ANSWER_S)[master]
        if isinstance(answer, Replication):
            notice_refusal(run, master, answer)


def stuck_leader(run: Run, poll: Look) -> Outage | None:
    """The outage if a Sentinel waits for replicas to follow a promoted node that has died. ``None`` if none does.

    That Sentinel still watches the old master, so it does not help to declare the new one down (``sentinelFailoverDetectEnd``).
    """
    for leader in poll.in_progress():
        master = poll.said[leader].named
        if poll.said[leader].entry.failover_state != "reconf_slaves" or master is None:
            continue
        others = [
            address
            for address, reply in poll.said.items()
            if run.same_now(reply.entry.address, master) and "s_down" in reply.entry.flags
        ]
        if others and len(others) < poll.said[others[0]].entry.quorum and role(run, master) is None:
            return Outage(
                f"No node takes writes: the new master {master} is down, and Sentinel {leader} stays in the state reconf_slaves until it is back."
                " Without this Sentinel the others have no quorum to replace it",
                f"Waiting does not help. Start {master} again if it has its data. Otherwise send SENTINEL FAILOVER {run.request.master_name} to"
                f" Sentinel {others[0]}: it promotes another replica, and writes that only {master} had are lost.",
            )
    return None
