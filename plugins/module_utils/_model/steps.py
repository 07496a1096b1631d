# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps of a run, in one table.

The plan, the documentation, the report and the surveys take their words for a step from it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Step:
    """The description of one step of a switchover, for results and for the manual.

    Attributes:
        name: Its name in results, messages and pages.
        purpose: What the step is for.
        effect: How the step affects clients.
        if_killed: What happens if the module is killed during this step.
    """

    name: str
    purpose: str
    effect: str
    if_killed: str


_NONE = "none"
_NOTHING_CHANGED = "nothing has changed"

DISCOVER = Step(
    "discover", "Query every Sentinel and node, and subscribe to the Sentinels' events.", _NONE, _NOTHING_CHANGED
)
PLAN = Step(
    "plan", "Check the requirements, and choose the replica to promote and the strategy.", _NONE, _NOTHING_CHANGED
)
LOCK = Step("lock", "Lock out concurrent runs of the module.", _NONE, "the lock ends with the connection")
REPAIR = Step(
    "repair",
    "Restore leftover temporary settings, and point stray replicas at the master.",
    "blocking reads on repointed replicas fail",
    "the next run restores the rest",
)
PROBE = Step(
    "probe",
    "Verify that the replicas that may be promoted reach the master's current offset.",
    _NONE,
    _NOTHING_CHANGED,
)
STEER = Step(
    "steer",
    "Raise replica-priority on the other replicas to rank them last, and wait until Sentinel sees the change.",
    _NONE,
    "the next run restores it",
)
RECHECK = Step(
    "recheck",
    "Verify again that the master has kept its role, promotable replicas and Sentinels answer, no Sentinel is in "
    "TILT mode, and no other failover or run has begun.",
    _NONE,
    "the next run restores priorities",
)
RESERVE_EPOCH = Step(
    "teach",
    "Announce the next failover epoch to the Sentinels that will not lead.",
    _NONE,
    "an epoch stays unused, which is harmless",
)
FENCE = Step(
    "fence",
    "Stop writes on the old master and read its offset at that instant.",
    "writes wait or fail",
    "a pause expires with its lease; a fence by min-replicas-to-write stays until a run repairs it",
)
CATCH_UP = Step(
    "catch_up",
    "Wait until the replicas that may be promoted have every acknowledged write, and poll the Sentinels.",
    FENCE.effect,
    "as in fence",
)
DEMOTE = Step(
    "demote",
    "Make the old master a replica of the new one, and read the last offset that it acknowledged.",
    "blocking reads are closed; writes are refused with READONLY, or keep waiting",
    "no write is lost; the next run promotes at once; otherwise writes are refused until Sentinel fails over",
)
TRIGGER = Step(
    "trigger",
    "Send SENTINEL FAILOVER to one Sentinel, which becomes the leader.",
    "writes are refused",
    "the leading Sentinel finishes alone, within about 2 s",
)
ANNOUNCE = Step(
    "announce",
    "Announce the new master to the leading Sentinel, so that this Sentinel ends its failover.",
    "writes are refused",
    "as in demote",
)
PROMOTE = Step(
    "promote",
    "Promote the replica, close the connections that it had as a replica, and tell the other Sentinels.",
    "writes go to the new master; its readers reconnect",
    "a Sentinel that has heard tells the others, within about 2 s",
)
AGREE = Step(
    "agree",
    "Wait until every Sentinel reports the new master.",
    "clients that ask a Sentinel get the new master",
    "the Sentinels finish by themselves",
)
FOLLOW = Step(
    "follow",
    "Let the other replicas follow the new master, and save the new roles unless rewrite_config is false.",
    "blocking reads on those replicas are closed",
    "Sentinel only repoints the replicas, failover-timeout later (default 180 s)",
)
DISCONNECT = Step(
    "disconnect",
    "Close the connections of clients that still read or subscribe at the old master, and any that the new master "
    "still has from its time as a replica.",
    "these clients look for the master again",
    "these clients stay where they are until they reconnect",
)
SETTLE = Step(
    "settle",
    "Restore the priorities, and wait until every replica follows and every Sentinel reports the new master.",
    "writers at the old master are disconnected",
    "the next run restores what is left",
)
JOIN = Step(
    "join",
    "Wait for a failover that is already in progress.",
    "depends on that failover",
    "that failover goes on",
)
FINISH = Step(
    "finish",
    "Resume where an interrupted run stopped.",
    "writes are refused until the new master is known",
    "the next run resumes here",
)

STEPS: tuple[Step, ...] = (
    DISCOVER,
    PLAN,
    LOCK,
    REPAIR,
    JOIN,
    FINISH,
    PROBE,
    STEER,
    RECHECK,
    RESERVE_EPOCH,
    FENCE,
    CATCH_UP,
    DEMOTE,
    TRIGGER,
    ANNOUNCE,
    PROMOTE,
    AGREE,
    FOLLOW,
    DISCONNECT,
    SETTLE,
)
"""Every step, in the order in which a run can come to them."""

RAISE_PRIORITY = "raise replica-priority"
RESTORE_PRIORITIES = "restore the priorities"
REFUSE_WRITES = "refuse writes"
UNUSUAL_STEPS = (RAISE_PRIORITY, RESTORE_PRIORITIES, REFUSE_WRITES)
"""How the steps begin that a plan for a fenced switchover shows even without -v, besides its repairs."""

REPORTED_WAIT = "wait"
"""The step in which ``recover`` says by itself why it waits and for how long, so that no "still running" is needed."""

ALWAYS_TIMED = (AGREE.name, STEER.name)
"""The steps that ``phases_ms`` has even if they did not run, then with 0."""
