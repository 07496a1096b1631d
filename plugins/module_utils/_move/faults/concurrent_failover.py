# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives way to a failover that Sentinel has made right before the demotion, or while this run stood still.

Sentinel leaves a master that it has replaced writable for about ten seconds. All that this master acknowledges meanwhile is lost.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._checks.commands import is_asked
from ..._model.address import Address
from ..._model.errors import FailoverError, ReplyError, ServerError, failure
from ..commands.close_connections import close_connections
from ..commands.config_files import rewrite
from ..context import Run
from ..queries.crashes import has_restarted, has_sentinel_ended
from ..queries.nodes import role
from ..queries.sentinels import is_named, look, rivals, sentinels_in_words
from ..values import Look

DECISION_WAIT_S = 12.0
"""A Sentinel gives up an election after 10 s (``SENTINEL_ELECTION_TIMEOUT``). One that has won sees its promotion within about a second."""
DECISION_POLL_S = 0.02
HELLO_WAIT_S = 3.0
"""A Sentinel hears of a new master by the next hello. Each Sentinel sends one every two seconds (``SENTINEL_PUBLISH_PERIOD``)."""


def decided_look(run: Run, master: Address) -> Look:
    """Look at the Sentinels until each failover of this master has promoted a replica or has ended. Return the last look, also if the time is over.

    A Sentinel that falls silent in the middle of its failover is waited for, too, unless its process has ended.
    """
    leaders: list[Address] = []
    for wait in run.polling_loop(DECISION_POLL_S, DECISION_WAIT_S):
        seen = look(run)
        silent = [leader for leader in leaders if leader in seen.silent and not has_sentinel_ended(run, leader)]
        leaders = [*seen.undecided(), *silent]
        if not leaders or successor(run, master, seen) is not None:
            break
        wait.pending = f"a Sentinel has begun a failover of {master}, and has promoted no replica yet"
    return seen


def successor(run: Run, master: Address, seen: Look) -> Address | None:
    """The node that all Sentinels of the highest epoch name in place of this master. ``None`` if there is none, or if that may still change."""
    epoch = max((said.entry.config_epoch for said in seen.said.values()), default=0)
    names = [said.named for said in seen.said.values() if said.entry.config_epoch == epoch]
    if not names or seen.undecided() or run.same_now(names[0], master):
        return None
    return names[0] if all(run.same_now(names[0], name) for name in names) else None


def demote_if_replaced(run: Run, master: Address, seen: Look) -> bool:
    """Make a master follow its successor, unless the successor has restarted.

    Returns:
        ``True`` if both were masters and there is no use in trying again: the master was demoted, it has refused, or its successor has restarted.
        A note then says which.
    """
    other = successor(run, master, seen)
    if other is None or role(run, master) != "master" or role(run, other) != "master":
        return False
    restarted = has_restarted(run, other)
    if restarted is None and is_asked(run.snapshot, other):
        return False
    if restarted:
        run.note(
            f"{other} has restarted, perhaps without its data, so {master} was not told to follow it. "
            f"Save the data of {master} now: Sentinel will soon make it a replica"
        )
        return True
    try:
        run.pool.node(master).execute_once("REPLICAOF", other.host, other.port)
    except ServerError as error:
        # Perhaps only the answer is lost.
        if role(run, master) != "replica":
            run.note(f"{master} was a second master, and could not be told to follow {other} ({error.message})")
            return isinstance(error, ReplyError)
    run.note(f"{master} was a second master; this run made it follow {other}")
    _retire(run, master)
    return True


def _keep_trying_to_demote(run: Run, master: Address, seen: Look) -> None:
    """As :func:`demote_if_replaced`, and again for some seconds if a node does not answer. What a replaced master takes meanwhile is lost."""
    for wait in run.polling_loop(DECISION_POLL_S, HELLO_WAIT_S):
        seen = look(run) if wait.is_retry else seen
        if (
            successor(run, master, seen) is None
            or demote_if_replaced(run, master, seen)
            or role(run, master) == "replica"
        ):
            return


def _retire(run: Run, demoted: Address) -> None:
    """Write the new role to the file, and send the clients away. Sentinel does both only for a master that it demotes itself."""
    client = run.pool.node(demoted)
    try:
        rewrite(run, client)
        _wait_until_not_named(run, demoted)
        close_connections(run, client)
    except ServerError as error:
        run.left(
            f"{demoted}: send CONFIG REWRITE, CLIENT KILL TYPE normal and CLIENT KILL TYPE pubsub ({error.message})"
        )


def _wait_until_not_named(run: Run, demoted: Address) -> None:
    """Wait until no Sentinel names a demoted master, or the time is over. A client that is sent away earlier asks a Sentinel that leads it back."""
    for wait in run.polling_loop(DECISION_POLL_S, HELLO_WAIT_S, strict=True):
        if not is_named(run, look(run), demoted):
            return
        wait.pending = f"a Sentinel still names {demoted}, so its clients are not sent away yet"


def give_way(run: Run, master: Address) -> None:
    """After this run has let a master take writes again, see that Sentinel has not replaced it meanwhile. Otherwise demote it.

    Raises:
        UnknownOutcomeError: A Sentinel has made a failover, or has not ended one.
    """
    seen = decided_look(run, master)
    if found := rivals(run, seen, master):
        run.record.may_have_lost(
            f"{master} took writes again, but {sentinels_in_words(found)}; the last writes to {master} may be lost"
        )
        _keep_trying_to_demote(run, master, seen)
        raise failure("promotion_in_doubt", run.record.loss)


def give_way_to_rival(run: Run, master: Address, begun: str) -> FailoverError:
    """Wait for a failover that somebody else has begun, and demote the master if that replaces it. Return the error with which the run ends.

    Args:
        run: The run.
        master: The master that this run was about to demote. It takes writes.
        begun: Who has begun the failover, in words.
    """
    seen = decided_look(run, master)
    other = successor(run, master, seen)
    if other is None:
        return failure("rival_failover", begun)
    _keep_trying_to_demote(run, master, seen)
    run.record.master_is(other)
    run.record.may_have_lost(
        f"another failover has replaced {master} without a fence: the last writes to it may be lost"
    )
    return failure(
        "rival_won", f"{begun}; that failover has promoted {other}, and the last writes to {master} may be lost"
    )
