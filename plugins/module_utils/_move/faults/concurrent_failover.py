# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Yields to a failover that Sentinel has made right before the demotion, or while this run stalled.

Sentinel leaves a master that it has replaced writable for about ten seconds. All that this master acknowledges
meanwhile is lost.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._client.clients import point_to
from ..._model.address import Address
from ..._model.errors import FailoverError, ReplyError, ServerError, failure
from ..._state.commands import is_reachable
from ..._state.saving import how_to_rewrite
from ..commands.config_files import rewrite
from ..commands.disconnect_clients import close_connections
from ..context import Run
from ..queries.crashes import has_restarted, has_sentinel_crashed
from ..queries.nodes import role
from ..queries.sentinels import concurrent_failovers, is_reported, poll_sentinels, sentinels_in_words
from ..values import SentinelPoll

DECISION_WAIT_S = 12.0
"""A Sentinel gives up an election after 10 s (``SENTINEL_ELECTION_TIMEOUT``).

One that has won sees its promotion within about a second.
"""
DECISION_POLL_S = 0.02
HELLO_WAIT_S = 3.0
"""A Sentinel hears of a new master by the next hello.

Each Sentinel sends one every two seconds (``SENTINEL_PUBLISH_PERIOD``).
"""


def poll_until_decided(run: Run, master: Address) -> SentinelPoll:
    """Poll the Sentinels until every running failover of ``master`` has promoted a replica or ended.

    Return the last poll, also if the time is over.

    A Sentinel that falls silent in the middle of its failover is waited for, too, unless it has crashed.
    """
    leaders: list[Address] = []
    for wait in run.polling_loop(DECISION_POLL_S, DECISION_WAIT_S):
        poll = poll_sentinels(run)
        silent = [leader for leader in leaders if leader in poll.unreachable and not has_sentinel_crashed(run, leader)]
        leaders = [*poll.undecided(), *silent]
        if not leaders or successor(run, master, poll) is not None:
            break
        wait.pending = f"a Sentinel has begun a failover of {master}, and reports no promotion yet"
    return poll


def successor(run: Run, master: Address, poll: SentinelPoll) -> Address | None:
    """Return the node that has replaced ``master``, according to all Sentinels with the highest epoch.

    Return ``None`` if ``master`` was not replaced, those Sentinels disagree, or a failover may still promote another
    node.
    """
    epoch = max((reply.entry.config_epoch for reply in poll.replies.values()), default=0)
    names = [reply.reported for reply in poll.replies.values() if reply.entry.config_epoch == epoch]
    if not names or poll.undecided() or run.same_now(names[0], master):
        return None
    return names[0] if all(run.same_now(names[0], name) for name in names) else None


def demote_if_replaced(run: Run, master: Address, poll: SentinelPoll) -> bool:
    """Demote ``master`` if a Sentinel failover has replaced it with another node, its successor.

    This is skipped if the successor has restarted: it may be empty, and a resync would then erase the data on
    ``master``.

    Returns:
        ``True`` if there were two masters and the caller need not retry: ``master`` was demoted, it rejected
        ``REPLICAOF``, or its successor has restarted. A note for the user says which.
    """
    other = successor(run, master, poll)
    if other is None or role(run, master) != "master" or role(run, other) != "master":
        return False
    restarted = has_restarted(run, other)
    if restarted is None and is_reachable(run.snapshot, other):
        return False
    if restarted:
        run.note(
            f"{other} has restarted, perhaps without its data, so {master} was not told to follow it. "
            f"Save the data of {master} now: Sentinel can make it a replica within seconds, and a resync would"
            " overwrite that data"
        )
        return True
    try:
        point_to(run.pool.node(master), run.snapshot.address_to_send(other), is_master=True)
    except ServerError as error:
        # Perhaps only the answer is lost.
        if role(run, master) != "replica":
            run.note(f"{master} was a second master, and did not confirm that it follows {other} ({error.message})")
            return isinstance(error, ReplyError)
    run.note(f"{master} was a second master; this run made it follow {other}")
    _save_role_and_disconnect(run, master)
    return True


def _keep_trying_to_demote(run: Run, master: Address, poll: SentinelPoll) -> None:
    """Demote ``master`` if Sentinel has replaced it, retrying for a few seconds while a node is unreachable.

    Any write that the replaced master accepts in the meantime is lost.
    """
    for wait in run.polling_loop(DECISION_POLL_S, HELLO_WAIT_S):
        poll = poll_sentinels(run) if wait.is_retry else poll
        if (
            successor(run, master, poll) is None
            or demote_if_replaced(run, master, poll)
            or role(run, master) == "replica"
        ):
            return


def _save_role_and_disconnect(run: Run, demoted: Address) -> None:
    """Run ``CONFIG REWRITE`` on a demoted master, and disconnect its clients.

    Sentinel does both only for a master that it demotes itself.
    """
    client = run.pool.node(demoted)
    try:
        rewrite(run, client)
        _wait_until_not_reported(run, demoted)
        close_connections(run, client)
    except ServerError as error:
        saving = f"{how_to_rewrite(run.snapshot.node(demoted))}, " if run.request.rewrite_config else ""
        run.left(
            f"{demoted}: send {saving}CLIENT KILL TYPE normal and CLIENT KILL TYPE pubsub, because the node did not"
            f" confirm all of these commands after its demotion ({error.message})"
        )


def _wait_until_not_reported(run: Run, demoted: Address) -> None:
    """Wait a few seconds at most until no Sentinel reports ``demoted`` as the master.

    A client that is disconnected earlier could ask such a Sentinel, and reconnect to the same node.
    """
    for wait in run.polling_loop(DECISION_POLL_S, HELLO_WAIT_S, strict=True):
        if not is_reported(run, poll_sentinels(run), demoted):
            return
        wait.pending = f"a Sentinel still reports {demoted} as the master, so this run waits to disconnect clients"


def yield_if_replaced(run: Run, master: Address) -> None:
    """Check whether Sentinel failed over while writes on ``master`` were stopped. If so, demote ``master`` and fail.

    Call this after writes have resumed. Otherwise a replaced master would keep accepting writes that it later loses.

    Raises:
        UnknownOutcomeError: A Sentinel has made a failover, or has not ended one.
    """
    poll = poll_until_decided(run, master)
    if found := concurrent_failovers(run, poll, master):
        run.record.may_have_lost(
            f"this run gave up its attempt and left {master} a master, but {sentinels_in_words(found)}; the last"
            f" writes to {master} may be lost"
        )
        _keep_trying_to_demote(run, master, poll)
        raise failure("promotion_in_doubt", run.record.loss)


def yield_to_concurrent_failover(run: Run, master: Address, begun: str) -> FailoverError:
    """Wait for a failover that somebody else has begun, and demote ``master`` if another node gets promoted.

    Return the error with which the run ends.

    Args:
        run: The run.
        master: The master that this run was about to demote. It takes writes.
        begun: Who has begun the failover, in words.
    """
    poll = poll_until_decided(run, master)
    other = successor(run, master, poll)
    if other is None:
        return failure("rival_failover", begun)
    _keep_trying_to_demote(run, master, poll)
    run.record.master_is(other)
    run.record.may_have_lost(
        f"another failover has replaced {master}, which was still writable: the last writes to that node may be lost"
    )
    return failure(
        "rival_won", f"{begun}; that failover has promoted {other}, and the last writes to {master} may be lost"
    )
