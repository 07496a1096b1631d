# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether the Sentinels can elect the leader of a failover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined, with_verb


def votes_needed(snapshot: Snapshot) -> int:
    """Return how many Sentinels a failover needs: the quorum, and a majority of all."""
    quorum = min((view.master.quorum for view in snapshot.monitoring_sentinels if view.master), default=0)
    return max(quorum, len(snapshot.sentinels) // 2 + 1)


def can_elect_leader(snapshot: Snapshot) -> bool:
    """Return whether enough Sentinels answer, reach each other and vote for each other to authorize a failover."""
    views = snapshot.monitoring_sentinels
    return _has_quorum(views) and 2 * len(views) > len(snapshot.sentinels) and not lacks_votes(snapshot)


def blocking_tilt(snapshot: Snapshot) -> str:
    """Name the Sentinels in TILT if that alone prevents a failover for now. Otherwise return an empty string.

    In TILT a Sentinel sees no master down, so it does not count for the quorum. It still votes for a leader.
    """
    views = snapshot.monitoring_sentinels
    alert = [view for view in views if not view.tilt]
    if _has_quorum(alert) or not can_elect_leader(snapshot):
        return ""
    return f"{with_verb([view.address for view in views if view.tilt], 'is', 'are', 'Sentinel')} in TILT"


def _has_quorum(views: Sequence[SentinelView]) -> bool:
    return any(view.quorum_ok and view.master and view.master.quorum <= len(views) for view in views)


def refusing_sentinels(snapshot: Snapshot) -> list[SentinelView]:
    """Return the Sentinels whose ACLs deny their peers' requests for votes."""
    return [view for view in snapshot.monitoring_sentinels if view.refused_voter and view.peers]


def refused_users(snapshot: Snapshot) -> list[str]:
    """Return the ACL users whose requests for votes are denied."""
    return sorted({view.refused_voter for view in refusing_sentinels(snapshot) if view.refused_voter})


def refused_votes(snapshot: Snapshot) -> str:
    """Return a message naming the Sentinels that deny their peers' requests for votes; empty if none is known."""
    where = joined(view.address for view in refusing_sentinels(snapshot))
    return where and f"the Sentinels' user {joined(refused_users(snapshot))} may not ask Sentinel {where} for votes"


def lacks_votes(snapshot: Snapshot) -> bool:
    """Return whether so many Sentinels deny requests for votes that no leader can be elected.

    A Sentinel that denies them can still vote for itself.
    """
    views, refusing = snapshot.monitoring_sentinels, refusing_sentinels(snapshot)
    return bool(refusing) and len(views) - len(refusing) + 1 < votes_needed(snapshot)
