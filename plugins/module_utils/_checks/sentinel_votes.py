# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that the Sentinels' ACLs let them ask each other for votes.

A switchover needs no votes, so the problem would otherwise stay hidden until the master dies.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined
from .quorum import votes_needed
from .spec import CheckSpec


@CheckSpec(
    "sentinel_votes",
    "Sentinels [may ask](permissions.md#when-a-permission-is-missing) each other for votes.",
    before=65,
    after=65,
    statuses=(WARNING,),
    warns_in_move=True,
).of_snapshot
def check_sentinel_votes(snapshot: Snapshot) -> list[Check]:
    views = snapshot.monitoring_sentinels
    if len(views) < 2:
        return []
    if refusing := _refusing(snapshot):
        effect = ", so Sentinel cannot replace a dead master" if prevents_failover(snapshot) else ""
        return [finding(WARNING, f"{refused_votes(snapshot)}{effect}", _remedy(refusing))]
    if any(view.refused_voter is None for view in views):
        return [not_known("whether the Sentinels may ask each other for votes (ACL DRYRUN from Redis 7.0 on)")]
    return [ok("the Sentinels may ask each other for votes")]


def refused_votes(snapshot: Snapshot) -> str:
    """Return a message naming the Sentinels that deny their peers' requests for votes in a failover election.

    Return an empty string if no such Sentinel is known.
    """
    refusing = _refusing(snapshot)
    where = joined(view.address for view in refusing)
    return where and f"the Sentinels' user {joined(_users(refusing))} may not ask Sentinel {where} for votes"


def prevents_failover(snapshot: Snapshot) -> bool:
    """Return whether so many Sentinels deny requests for votes that no leader can be elected.

    A Sentinel that denies them can still vote for itself.
    """
    views, refusing = snapshot.monitoring_sentinels, _refusing(snapshot)
    return bool(refusing) and len(views) - len(refusing) + 1 < votes_needed(snapshot)


def _remedy(refusing: list[SentinelView]) -> str:
    # A Sentinel whose login fails goes on as the user default.
    if meant := {view.sentinel_user for view in refusing if view.refused_voter == "default"} - {"", "default"}:
        return (
            f"They should be the user {joined(sorted(meant))} to each other, so most likely their sentinel-pass is "
            "outdated. Send SENTINEL CONFIG SET sentinel-pass PASSWORD to every Sentinel, with that user's password. "
            "Then restart them one at a time."
        )
    rules = joined(f"ACL SETUSER {user} +sentinel|is-master-down-by-addr" for user in _users(refusing))
    return f"Send {rules} to these Sentinels, and save it with SENTINEL FLUSHCONFIG or ACL SAVE."


def _refusing(snapshot: Snapshot) -> list[SentinelView]:
    return [view for view in snapshot.monitoring_sentinels if view.refused_voter and view.peers]


def _users(views: list[SentinelView]) -> list[str]:
    return sorted({view.refused_voter for view in views if view.refused_voter})
