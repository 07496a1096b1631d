# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps Sentinel from replacing a master that it has seen as a replica for too long, and that this run promotes.

Sentinel sees a promotion up to 10 s late. If it fails over meanwhile, all writes since the promotion are lost.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.reconfig_scripts import wait_for_scripts
from ..._model.address import Address
from ..._model.errors import failure
from ..._model.hello import Route, detour_warning, routes_to
from ..._plan.who_promotes import scripted_sentinels
from ..commands.hello import announce_anew
from ..context import Run
from ..queries.nodes import roles_of_all
from ..queries.sentinels import poll_sentinels
from ..values import SentinelPoll


def is_overdue(run: Run, poll: SentinelPoll) -> bool:
    """Return whether a quorum may call the master down before the Sentinels would see a promotion that is sent now.

    A Sentinel that does not answer counts towards that quorum.
    """
    entries, age_ms = [reply.entry for reply in poll.replies.values()], 1000 * (run.clock.now_s() - poll.sent_at_s)
    calm = sum(not entry.may_soon_be_down(age_ms) for entry in entries)
    return any(entry.may_soon_be_down(age_ms) and 1 + entry.known_peers - calm >= entry.quorum for entry in entries)


def reset_role_timers(run: Run, master: Address, poll: SentinelPoll) -> int:
    """Make the Sentinels forget for how long ``master`` has been a replica, which only a change of master does.

    So announce a node that takes no writes, and then ``master`` again. Return the epoch that ``master`` has then. If a
    failover begins first, nothing is announced, so the caller must poll again.

    Raises:
        UnknownOutcomeError: The Sentinels may still replace ``master``, or have promoted another node.
    """
    epoch = max(reply.entry.config_epoch for reply in poll.replies.values())
    doubting = [sentinel for sentinel, reply in poll.replies.items() if reply.entry.role_reported == "slave"]
    roles = roles_of_all(run, master, [run.record.old_master or master])
    harmless = [
        node
        for wanted in ("replica", None)
        for node, node_role in roles.items()
        if node_role == wanted and node != master
    ]
    listed = (
        node for node in harmless if any(isinstance(way, Route) for way in routes_to(run.snapshot, node).values())
    )
    if (detour := next(listed, None)) is not None and announce_anew(run, detour, epoch)[1]:
        run.note(detour_warning(doubting, master, detour))
        if late := wait_for_scripts(run.pool, run.clock, scripted_sentinels(run.snapshot)):
            run.note(late)
        epoch, accepted = announce_anew(run, master, epoch + 1)
        if not accepted:
            raise failure("promotion_in_doubt", f"no Sentinel confirmed the repeated announcement of {master}")
        # A leader accepts a hello even after it has ordered a promotion.
        if promoted := [
            node for node, node_role in roles_of_all(run, master).items() if node_role == "master" and node in harmless
        ]:
            raise failure("promotion_in_doubt", f"{promoted[0]} has become a master meanwhile")
    poll = poll_sentinels(run)
    if is_overdue(run, poll) and not poll.in_progress():
        raise failure(
            "promotion_in_doubt",
            f"Sentinel may be about to replace {master}, and this run could not prevent that with an announcement",
            remedy="Wait for Sentinel's failover. If it promotes no replica within a minute, run recover.",
        )
    return epoch
