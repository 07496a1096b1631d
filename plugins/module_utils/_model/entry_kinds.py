# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The kinds of entries that the module adds to the timeline of a run, and what each means.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .text_enum import TextEnum

WHO_MODULE = "program"
"""The ``who`` of an entry that the module has added."""


class EntryKind(TextEnum):
    """What the module did or observed in a timeline entry: the values of the result key ``timeline[].kind``."""

    STEP_BEGINS = "step_begins"
    REPAIRED = "repaired"
    PRIORITY_RAISED = "priority_raised"
    PRIORITY_RESTORED = "priority_restored"
    SLOW_DISK = "slow_disk"
    FENCE_RAISED = "fence_raised"
    FENCE_LIFTED = "fence_lifted"
    LATE_WRITES = "late_writes"
    DEMOTED = "demoted"
    DEMOTION_IN_DOUBT = "demotion_in_doubt"
    ROLLED_BACK = "rolled_back"
    TRIGGERED = "triggered"
    TRIGGER_REFUSED = "trigger_refused"
    TRIGGER_IN_DOUBT = "trigger_in_doubt"
    TRIGGER_NOT_REACHED = "trigger_not_reached"
    CONCURRENT_FAILOVER_SEEN = "rival_seen"
    PROMOTED = "promoted"
    ANNOUNCED = "announced"
    ANNOUNCE_FAILED = "announce_failed"
    STRAY_DEMOTED = "stray_demoted"
    AGREED = "agreed"
    FOLLOWING = "following"
    DISCONNECTED = "disconnected"
    SETTLED = "settled"
    NOT_SETTLED = "not_settled"
    MOVED_ON = "moved_on"
    GOES_ON = "goes_on"
    EVENTS_LOST = "events_lost"
    WAITING = "waiting"


ENTRY_KINDS: dict[str, str] = {
    EntryKind.STEP_BEGINS: "a step of the run begins",
    EntryKind.REPAIRED: "temporary settings on {subject} were restored, or it was pointed to the master",
    EntryKind.PRIORITY_RAISED: "the replica-priority of {subject} was raised, to rank it last for promotion",
    EntryKind.PRIORITY_RESTORED: "the replica-priority of {subject} was restored",
    EntryKind.SLOW_DISK: "a Sentinel was slow to answer, so the write pause may be longer than planned",
    EntryKind.FENCE_RAISED: "{subject} acknowledges no more writes",
    EntryKind.FENCE_LIFTED: "{subject} takes writes again; nothing was moved",
    EntryKind.LATE_WRITES: "{subject} had acknowledged more than a candidate has",
    EntryKind.DEMOTED: "{subject} became a replica of the candidate",
    EntryKind.DEMOTION_IN_DOUBT: "{subject} has not confirmed its demotion",
    EntryKind.ROLLED_BACK: "{subject} was made the master again",
    EntryKind.TRIGGERED: "{subject}, a Sentinel, leads the failover",
    EntryKind.TRIGGER_REFUSED: "{subject}, a Sentinel, refused to fail over",
    EntryKind.TRIGGER_IN_DOUBT: "it is not known whether {subject}, a Sentinel, received SENTINEL FAILOVER",
    EntryKind.TRIGGER_NOT_REACHED: "{subject}, a Sentinel, never received SENTINEL FAILOVER",
    EntryKind.CONCURRENT_FAILOVER_SEEN: "{subject}, a Sentinel, shows another failover or reports another master",
    EntryKind.PROMOTED: "{subject} became a master",
    EntryKind.ANNOUNCED: "{subject}, a Sentinel, was told and reports the new master",
    EntryKind.ANNOUNCE_FAILED: "{subject}, a Sentinel, has not confirmed the new master",
    EntryKind.STRAY_DEMOTED: "{subject}, a master that no Sentinel reports, was made a replica",
    EntryKind.AGREED: "every Sentinel reports {subject}",
    EntryKind.FOLLOWING: "{subject} was told to follow the new master",
    EntryKind.DISCONNECTED: "the connections of clients to {subject} were closed",
    EntryKind.SETTLED: "every required replica follows {subject}",
    EntryKind.NOT_SETTLED: "something is left to do",
    EntryKind.MOVED_ON: "Sentinel has failed over to {subject}",
    EntryKind.GOES_ON: "{subject} became the master, but another node was asked for: the run moves the master again",
    EntryKind.EVENTS_LOST: "the events of {subject}, a Sentinel, cannot be received",
    EntryKind.WAITING: "the run has waited for more than two seconds; the detail says for what",
}
"""Kind of a timeline entry of the module -> what it means. ``{subject}`` stands for the entry's server.

An entry for an event of a Sentinel has the event's channel as its kind, for example ``+switch-master``.
"""
