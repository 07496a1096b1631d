# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that the Sentinels' ACLs let them ask each other for votes.

A switchover needs no votes, so the problem would otherwise stay hidden until the master dies.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok
from .._model.replies import HELLO_CHANNEL
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined
from .._state.election import lacks_votes, refused_users, refused_votes, refusing_sentinels
from .spec import CheckSpec


@CheckSpec(
    "sentinel_votes",
    "Sentinels [may ask](permissions.md#when-a-permission-is-missing) each other for votes. Those of the newest Valkey may "
    "also send each other hellos.",
    before=65,
    after=65,
    statuses=(WARNING,),
    warns_in_move=True,
).of_snapshot
def check_sentinel_votes(snapshot: Snapshot) -> list[Check]:
    views = snapshot.monitoring_sentinels
    if len(views) < 2:
        return []
    if refusing_sentinels(snapshot):
        effect = ", so Sentinel cannot replace a dead master" if lacks_votes(snapshot) else ""
        return [finding(WARNING, f"{refused_votes(snapshot)}{effect}", _remedy(snapshot))]
    if deaf := [view for view in views if view.refused_announcer]:
        return [_without_hellos(deaf)]
    if any(view.refused_voter is None for view in views):
        return [
            not_known(
                "whether the Sentinels may ask each other for votes (the test needs ACL DRYRUN, from Redis 7.0 on)"
            )
        ]
    return [ok("the reachable Sentinels may ask each other for votes")]


def _without_hellos(views: list[SentinelView]) -> Check:
    users = sorted({view.refused_announcer for view in views})
    rules = joined(f"ACL SETUSER {user} +publish &{HELLO_CHANNEL}" for user in users)
    return finding(
        WARNING,
        f"the Sentinels' user {joined(users)} may not publish to {HELLO_CHANNEL} on Sentinel"
        f" {joined(view.address for view in views)}, so writes can pause 10 s longer whenever Sentinel promotes",
        f"Send {rules} to these Sentinels, and save it with SENTINEL FLUSHCONFIG or ACL SAVE.",
    )


def _remedy(snapshot: Snapshot) -> str:
    refusing = refusing_sentinels(snapshot)
    # A Sentinel whose login fails goes on as the user default.
    if meant := {view.sentinel_user for view in refusing if view.refused_voter == "default"} - {"", "default"}:
        return (
            f"The Sentinels should log in to each other as {joined(sorted(meant))}, but count as the user default, so"
            " most likely their sentinel-pass is outdated. Send SENTINEL CONFIG SET sentinel-pass PASSWORD to every"
            " Sentinel, with that user's password. Then restart them one at a time."
        )
    rules = joined(f"ACL SETUSER {user} +sentinel|is-master-down-by-addr" for user in refused_users(snapshot))
    return f"Send {rules} to these Sentinels, and save it with SENTINEL FLUSHCONFIG or ACL SAVE."
