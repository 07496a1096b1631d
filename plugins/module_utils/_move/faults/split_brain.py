# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Detects and resolves a split brain in which Sentinels report different masters for the same epoch.

Two Sentinels that are told to fail over at the same moment draw the same epoch, without a vote (``SENTINEL FAILOVER``
in ``sentinel.c``). If they choose two replicas, every Sentinel keeps the master that it heard of first. It accepts no
hello of an epoch that it has, only of a higher one.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, failure
from ..._model.hello import routes_to
from ..commands.config_files import save_role
from ..commands.hello import publish_hello, reserve_on_all
from ..context import Run
from ..queries.nodes import role, roles_of_all
from ..queries.sentinels import dissenting_sentinels, is_third_master, poll_until_fresh
from ..values import SentinelPoll
from .no_master import make_master_again

RESOLVE_FOR_S = 5.0
"""How long the module tries to make the Sentinels agree. A failover of somebody else is usually over by then."""
SPREAD_S = 2.5
"""How long to wait for a Sentinel to learn of the master from its peers.

They publish a hello every two seconds (``SENTINEL_PUBLISH_PERIOD``).
"""
SPREAD_POLL_S = 0.1


@dataclass(frozen=True)
class SplitBrain:
    """Some Sentinels report the new master, and some report another node, all with the same epoch.

    Attributes:
        master: The new master.
        epoch: The configuration epoch of all these Sentinels.
        others: The Sentinels that report another node, each with that node.
    """

    master: Address
    epoch: int
    others: Mapping[Address, Address]

    def __str__(self) -> str:
        apart = ", ".join(f"Sentinel {sentinel} reports {named}" for sentinel, named in self.others.items())
        return f"{apart}, while others report {self.master}, all with epoch {self.epoch}"


@dataclass(frozen=True)
class Resolution:
    """The result of an attempt to make the Sentinels agree.

    Attributes:
        master: The master that all Sentinels report now. ``None`` if they do not agree.
        why_not: Why they do not agree.
        should_be: The node that should be the master, if that is known.
    """

    master: Address | None
    why_not: str = ""
    should_be: Address | None = None


def find_split(run: Run, poll: SentinelPoll, master: Address, epoch: int) -> SplitBrain | None:
    """Detect a split brain: for the same ``epoch``, some Sentinels report ``master`` and others a different new master.

    Return ``None`` if there is none.
    """
    of_epoch = {
        sentinel: reply.reported
        for sentinel, reply in poll.replies.items()
        if reply.reported is not None and reply.entry.config_epoch == epoch
    }
    others = {sentinel: named for sentinel, named in of_epoch.items() if is_third_master(run, named, master)}
    named = any(run.same_now(reported, master) for reported in of_epoch.values())
    return SplitBrain(master, epoch, others) if named and others else None


def record_split(run: Run, split: SplitBrain) -> None:
    """Record a split brain in the timeline, and that clients may have written to the wrong master."""
    for sentinel, named in split.others.items():
        detail = f"reports {named} with epoch {split.epoch}, while others report {split.master} with the same epoch"
        run.timeline.add(EntryKind.CONCURRENT_FAILOVER_SEEN, sentinel, detail)
    if run.record.demoted_first:
        # Otherwise ``lossless`` is false already, for a reason that costs more writes.
        why = (
            "split brain: Sentinels reported two masters with the same epoch, so writes to one of these nodes may be"
            " lost"
        )
        run.record.deny_lossless(why)


def resolve_split(run: Run, split: SplitBrain) -> Resolution:
    """End a split brain by announcing one of the two reported masters to all Sentinels, with the next epoch.

    This is done only if the old master was demoted before any promotion. Otherwise it is unknown which node has more
    writes. The Sentinels are first told that the epoch is in use, so that any new failover gets a higher one, and are
    then checked for failovers that began earlier.
    """
    if not run.record.demoted_first:
        return Resolution(
            None, "this run did not make the Sentinels agree: it is not known which of the two nodes has more writes"
        )
    epoch = split.epoch + 1
    if not reserve_on_all(run, routes_to(run.snapshot, split.master), epoch):
        return Resolution(
            None,
            f"this run could not make the Sentinels agree: that needs the new epoch {epoch}, which not every Sentinel"
            " has confirmed",
        )
    kept, why_none = _node_to_keep(run, split)
    if kept is None:
        return Resolution(None, f"this run could not make the Sentinels agree: {why_none}")
    if obstacle := poll_until_fresh(run, lambda poll: _why_unsafe_to_resolve(split, poll), run.clock.now_s()):
        return Resolution(None, f"this run could not make the Sentinels agree: {obstacle}", kept)
    return _announce(run, split, kept, epoch)


def split_error(run: Run, split: SplitBrain, resolution: Resolution) -> FailoverError:
    """Return the error that says that Sentinels still report two masters."""
    hint = f" (it should be {resolution.should_be})" if resolution.should_be else ""
    return failure("sentinels_split", f"{split}; {resolution.why_not}", name=run.request.master_name, hint=hint)


def _node_to_keep(run: Run, split: SplitBrain) -> tuple[Address | None, str]:
    """Choose the master that survives a split brain.

    Return ``(node, "")``, or ``(None, reason)`` if no choice is safe.

    Our new master is kept if it has the master role, or if no node has: two leaders may have made two replicas follow
    each other. The other reported node is kept if it is the only master. If ours is not seen as a master and a reported
    node is unreachable, none is chosen, because that node may be a master.
    """
    if role(run, split.master) == "master":
        return split.master, ""
    roles = roles_of_all(run, split.master, list(split.others.values()))
    silent = [
        address for address, node_role in roles.items() if node_role is None and _is_reported(run, split, address)
    ]
    masters = [address for address, node_role in roles.items() if node_role == "master"]
    if silent:
        return None, f"{silent[0]} did not report its role"
    if not masters:
        return split.master, ""
    if len(masters) == 1 and _is_reported(run, split, masters[0]):
        return masters[0], ""
    return None, f"{split.master} is a replica, and these nodes are masters: {', '.join(map(str, masters))}"


def _is_reported(run: Run, split: SplitBrain, address: Address) -> bool:
    return any(run.same_now(address, named) for named in (split.master, *split.others.values()))


def _why_unsafe_to_resolve(split: SplitBrain, poll: SentinelPoll) -> str:
    """Explain why it is unsafe to resolve the split brain now, or return an empty string if it is safe.

    It is unsafe if a Sentinel is unreachable, may be about to promote a replica, or has a newer epoch. A failover that
    has already promoted its replica is no obstacle, because announcing a master with a higher epoch ends it.
    """
    words = [f"Sentinel {sentinel} does not answer" for sentinel in poll.unreachable]
    words += [
        f"Sentinel {leader} leads a failover ({poll.replies[leader].entry.failover_state})"
        for leader in poll.undecided()
    ]
    for sentinel, reply in poll.replies.items():
        if reply.entry.config_epoch > split.epoch:
            words.append(f"Sentinel {sentinel} already has the newer epoch {reply.entry.config_epoch}")
    return "; ".join(words)


def _announce(run: Run, split: SplitBrain, kept: Address, epoch: int) -> Resolution:
    """Tell every Sentinel that ``kept`` is the master, and make it a master again if it is a replica.

    The Sentinels that report the other node are told first, so that they stop making replicas follow that node.
    """
    routes = routes_to(run.snapshot, kept)
    now = {sentinel: split.others.get(sentinel, split.master) for sentinel in routes}
    apart = {sentinel: route for sentinel, route in routes.items() if not run.same_now(now[sentinel], kept)}
    accepted = publish_hello(run, apart, epoch, kept)
    again = role(run, kept) == "replica"
    if again and (why_not := make_master_again(run, kept)):
        return Resolution(None, why_not, kept)
    accepted += publish_hello(
        run, {sentinel: route for sentinel, route in routes.items() if sentinel not in apart}, epoch, kept
    )
    if again:
        save_role(run, kept)
    dissenting = _wait_for_the_others(run, kept, [sentinel for sentinel in run.sentinels if sentinel not in accepted])
    if dissenting:
        who = ", ".join(map(str, dissenting))
        return Resolution(
            None,
            f"this run announced {kept} as the master with epoch {epoch}, but not every Sentinel has confirmed"
            f" that (missing: {who})",
            kept,
        )
    run.record.split_resolved()
    run.note(
        f"{split}; this run announced one master with epoch {epoch}, and now all reachable Sentinels report {kept}"
    )
    return Resolution(kept)


def _wait_for_the_others(run: Run, master: Address, sentinels: list[Address]) -> list[Address]:
    """Wait briefly for these Sentinels to learn of ``master`` from their peers. Return those that have not."""
    for _waited_s in run.polling_loop(SPREAD_POLL_S, SPREAD_S):
        sentinels = list(dissenting_sentinels(run, master, sentinels))
        if not sentinels:
            break
    return sentinels
