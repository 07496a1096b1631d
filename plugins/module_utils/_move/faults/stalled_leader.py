# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes over when the Sentinel that leads the failover is stuck.

It may be unreachable, have restarted, be in TILT, lack a permission, or be waiting for a crashed replica.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.errors import ServerError
from ..._model.hello import NoRoute, epoch_of, routes_to
from ..._plan.plan import Plan
from ..commands.hello import other_sentinels, poll_objections, publish_hello, reserve_epoch, reserve_on_all
from ..commands.make_master import make_master
from ..context import Run
from ..queries.crashes import has_crashed, has_restarted, has_sentinel_crashed, refuses_connection
from ..queries.nodes import replica_roles, role
from ..queries.sentinels import chosen_replica, poll_sentinels
from ..values import Demotion, LedFailover, SentinelPoll
from .crash import make_leader_give_up

PROMOTING = ("send_slaveof_noone", "wait_promotion")
"""The states of a failover whose leader has chosen a replica, and has not seen it as a master yet."""


def end_for_crashed_replica(
    run: Run, plan: Plan, led: LedFailover, poll: SentinelPoll, demotion: Demotion | None
) -> bool:
    """Make the leading Sentinel abort its failover if the chosen replica has crashed. Return whether it aborted."""
    reply = poll.replies.get(led.leader)
    if demotion is None or reply is None or reply.entry.failover_state not in PROMOTING:
        return False
    replica = chosen_replica(run, led) or plan.replica_to_promote
    if not has_crashed(run, replica):
        return False
    if reply.entry.failover_state == "wait_promotion" and not run.record.loss:
        # The order has gone out. The replica may have been a master between two questions of this run.
        run.record.may_have_lost(
            f"{replica} seems to have crashed during its promotion: if it took writes as a master, they may be lost"
        )
    return make_leader_give_up(run, plan, replica, led.leader, reply.entry.failover_timeout_ms)


def has_forgotten_failover(run: Run, plan: Plan, led: LedFailover, poll: SentinelPoll) -> bool:
    """Return whether the leading Sentinel has dropped its failover, for example because it restarted.

    It is then reachable, shows no failover, still reports the old master, and will never announce a promotion.
    """
    reply = poll.replies.get(led.leader)
    return reply is not None and not reply.entry.failover_in_progress and run.same_now(reply.reported, plan.old_master)


def announce_for_leader(run: Run, plan: Plan, led: LedFailover) -> None:
    """Announce the promoted replica to the other Sentinels, because the leading Sentinel can no longer do so.

    Otherwise they would start their own failover after half a minute. Do nothing if there is no new master yet, if the
    leader has chosen or may still choose another replica, or if another Sentinel is unreachable or shows a competing
    failover.
    """
    masters = [address for address, node_role in replica_roles(run, plan).items() if node_role == "master"]
    epoch = epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)
    chosen = chosen_replica(run, led)
    # A leader says which replica it has chosen, one tick before it orders its promotion.
    if len(masters) != 1 or epoch is None:
        return
    (master,) = masters
    if not run.same_now(chosen, master) and (chosen is not None or not has_sentinel_crashed(run, led.leader)):
        return
    routes = other_sentinels(routes_to(run.snapshot, master, led.leader), led.leader)
    if reserve_on_all(run, routes, epoch) and not poll_objections(
        run, plan, None, epoch, poll_sentinels(run, of=routes)
    ):
        accepted = publish_hello(run, routes, epoch, master)
        run.note(
            f"Sentinel {led.leader} led the failover and then dropped it or stopped responding; this run announced the"
            f" new master {master}, which {', '.join(map(str, accepted)) or 'no other Sentinel'} confirmed"
        )


def promote_for_leader(run: Run, plan: Plan, led: LedFailover, poll: SentinelPoll, demotion: Demotion | None) -> bool:
    """Promote the replica that a Sentinel chose but failed to promote, if the replica has every acknowledged write.

    A Sentinel that lacks an ACL permission does not notice that its ``REPLICAOF NO ONE`` was rejected, and would wait
    for ``failover-timeout``. It continues once the replica is a master, whoever promoted it
    (``sentinelRefreshInstanceInfo``).

    Returns:
        Whether the replica was promoted.
    """
    reply = poll.replies.get(led.leader)
    chosen = chosen_replica(run, led)
    if reply is None or reply.entry.failover_state != "wait_promotion" or chosen is None:
        return False
    caught_up = demotion.caught_up if demotion is not None else ()
    if not any(run.same_now(chosen, replica) for replica in caught_up) or role(run, chosen) != "replica":
        return False
    if has_restarted(run, chosen) is not False:
        return False  # It may have lost its data.
    if role(run, plan.old_master) != "replica" and not refuses_connection(run.pool.node(plan.old_master)):
        return False  # Somebody may have made it a master again.
    try:
        make_master(run, chosen)
    except ServerError as error:
        run.record.note_failed_promotion(
            f"Sentinel {led.leader} did not promote {chosen} in time, and this run's own REPLICAOF NO ONE was not"
            f" confirmed ({error.message})"
        )
        return False
    run.note(
        f"Sentinel {led.leader} did not promote {chosen} in time, so this run did. Check that the Sentinels can reach"
        " that node, and that their user has the permissions to promote it"
    )
    return True


def end_failover_in_tilt(run: Run, plan: Plan, led: LedFailover, poll: SentinelPoll) -> int | None:
    """End the failover of a leading Sentinel that is in TILT mode, by announcing the planned master to it.

    In TILT it would do nothing for 30 s, but it still processes hello messages. Return the announced epoch, or ``None``
    if nothing was sent.
    """
    if led.leader not in poll.undecided() or not poll.replies[led.leader].tilt:
        return None
    epoch = epoch_of(run.timeline.events_of(led.leader, led.sent_at_s), run.request.master_name)
    routes = routes_to(run.snapshot, plan.replica_to_promote, led.leader)
    if epoch is None or any(isinstance(route, NoRoute) for route in routes.values()):
        return None
    if poll_objections(run, plan, led.leader, epoch, reserve_epoch(run, other_sentinels(routes, led.leader), epoch)):
        return None
    run.record.note_failed_promotion(
        f"Sentinel {led.leader} went into TILT while it led the failover; this run tried to take over"
    )
    publish_hello(run, {led.leader: routes[led.leader]}, epoch, plan.replica_to_promote)
    return epoch
