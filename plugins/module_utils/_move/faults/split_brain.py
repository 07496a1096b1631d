# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds Sentinels of one epoch that name two masters, and makes them name one master again.

Two Sentinels that are told to fail over at the same moment draw the same epoch, without a vote (``SENTINEL FAILOVER`` in ``sentinel.c``). If
they choose two replicas, every Sentinel keeps the master that it heard of first. It accepts no news of an epoch that it has, only of a higher one.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, failure
from ..._model.hello import routes
from ..commands.config_files import save_role
from ..commands.hello import teach_all, tell_all
from ..context import Run
from ..queries.nodes import role, roles_of_all
from ..queries.sentinels import look_around, names_a_third, names_everywhere
from ..values import Look
from .no_master import make_master_again

HEAL_FOR_S = 5.0
"""How long the program tries to make the Sentinels agree. A failover of somebody else is usually over by then."""
SPREAD_S = 2.5
"""A Sentinel that was not told hears the news from the others, which publish it every two seconds (``SENTINEL_PUBLISH_PERIOD``)."""
SPREAD_POLL_S = 0.1


@dataclass(frozen=True)
class Split:
    """Some Sentinels name the new master, and some name another node, all with the same epoch.

    Attributes:
        master: The new master.
        epoch: The configuration epoch of all these Sentinels.
        others: The Sentinels that name another node, each with that node.
    """

    master: Address
    epoch: int
    others: Mapping[Address, Address]

    def __str__(self) -> str:
        apart = ", ".join(f"Sentinel {sentinel} names {named}" for sentinel, named in self.others.items())
        return f"{apart}, the others name {self.master}, all of epoch {self.epoch}"


@dataclass(frozen=True)
class Healed:
    """The result of an attempt to make the Sentinels agree.

    Attributes:
        master: The master that all Sentinels name now. ``None`` if they do not agree.
        why_not: Why they do not agree.
        should_be: The node that should be the master, if that is known.
    """

    master: Address | None
    why_not: str = ""
    should_be: Address | None = None


def find_split(run: Run, seen: Look, master: Address, epoch: int) -> Split | None:
    """The split, if with the epoch of this move some Sentinels name the new master and some a third node. Else ``None``."""
    of_epoch = {
        sentinel: said.named
        for sentinel, said in seen.said.items()
        if said.named is not None and said.entry.config_epoch == epoch
    }
    others = {sentinel: named for sentinel, named in of_epoch.items() if names_a_third(run, named, master)}
    named = any(run.same_now(it, master) for it in of_epoch.values())
    return Split(master, epoch, others) if named and others else None


def record_split(run: Run, split: Split) -> None:
    """Record a split. Clients may have asked one of the other Sentinels, and have written to another node."""
    for sentinel, named in split.others.items():
        detail = f"names {named} of epoch {split.epoch}, of which others name {split.master}"
        run.timeline.add(EntryKind.CONCURRENT_FAILOVER_SEEN, sentinel, detail)
    if run.record.demoted_first:
        # Otherwise ``lossless`` is false already, for a reason that costs more writes.
        why = "Sentinels of one epoch named two masters: what clients of the other one wrote may be lost"
        run.record.deny_lossless(why)


def heal(run: Run, split: Split) -> Healed:
    """Make the Sentinels agree: tell all of them that one of the two nodes is the master, with the next epoch.

    This is only done if the old master was demoted before any replica was promoted. Otherwise one of the nodes may lack more writes than the other.
    As in a move, all Sentinels are first told that the epoch is taken. Then comes a look at all Sentinels. It shows every failover that began before,
    and a failover that begins later gets a higher epoch.
    """
    if not run.record.demoted_first:
        return Healed(None, "the Sentinels were not corrected: it is not known which of the two nodes has more writes")
    epoch = split.epoch + 1
    if not teach_all(run, routes(run.snapshot, split.master), epoch):
        return Healed(
            None, f"the Sentinels were not corrected: not every Sentinel has read that epoch {epoch} is taken"
        )
    kept = _node_to_keep(run, split)
    if isinstance(kept, str):
        return Healed(None, f"the Sentinels were not corrected: {kept}")
    if obstacle := look_around(run, lambda seen: _disturbance(split, seen), run.clock.now_s()):
        return Healed(None, f"the Sentinels were not corrected: {obstacle}", kept)
    return _tell(run, split, kept, epoch)


def split_error(run: Run, split: Split, healed: Healed) -> FailoverError:
    """The error that says that Sentinels still name two masters."""
    hint = f": {healed.should_be} should be" if healed.should_be else ""
    return failure("sentinels_split", f"{split}; {healed.why_not}", name=run.request.master_name, hint=hint)


def _node_to_keep(run: Run, split: Split) -> Address | str:
    """The node that stays the master, or a text that says why none can be chosen.

    It is the new master, if that is a master, or if no node is: two leaders may have made each of two replicas follow the other. It is the other
    node, if that is the only master. If the new master is a replica and one of the others does not answer, none is chosen: it may be a master.
    """
    if role(run, split.master) == "master":
        return split.master
    roles = roles_of_all(run, split.master, list(split.others.values()))
    silent = [address for address, it in roles.items() if it is None and _is_named(run, split, address)]
    masters = [address for address, it in roles.items() if it == "master"]
    if silent:
        return f"{silent[0]} does not say what it is"
    if not masters:
        return split.master
    if len(masters) == 1 and _is_named(run, split, masters[0]):
        return masters[0]
    return f"{split.master} is a replica, and these nodes are masters: {', '.join(map(str, masters))}"


def _is_named(run: Run, split: Split, address: Address) -> bool:
    return any(run.same_now(address, named) for named in (split.master, *split.others.values()))


def _disturbance(split: Split, seen: Look) -> str:
    """Why the Sentinels may not be told now: one is silent, may be about to promote a replica, or has a later epoch. Empty if they may.

    A leader that has already promoted a replica gives in to the news.
    """
    words = [f"Sentinel {sentinel} does not answer" for sentinel in seen.silent]
    words += [f"Sentinel {it} leads a failover ({seen.said[it].entry.failover_state})" for it in seen.undecided()]
    for sentinel, said in seen.said.items():
        if said.entry.config_epoch > split.epoch:
            words.append(f"Sentinel {sentinel} has epoch {said.entry.config_epoch} by now")
    return "; ".join(words)


def _tell(run: Run, split: Split, kept: Address, epoch: int) -> Healed:
    """Tell every Sentinel that ``kept`` is the master, and make it a master again if it is a replica.

    The Sentinels that name the other node are told first, so that they stop making replicas follow that node.
    """
    ways = routes(run.snapshot, kept)
    now = {sentinel: split.others.get(sentinel, split.master) for sentinel in ways}
    apart = {sentinel: way for sentinel, way in ways.items() if not run.same_now(now[sentinel], kept)}
    told = tell_all(run, apart, epoch, kept)
    again = role(run, kept) == "replica"
    if again and (why_not := make_master_again(run, kept)):
        return Healed(None, why_not, kept)
    told += tell_all(run, {sentinel: way for sentinel, way in ways.items() if sentinel not in apart}, epoch, kept)
    if again:
        save_role(run, kept)
    deaf = _wait_for_the_others(run, kept, [sentinel for sentinel in run.sentinels if sentinel not in told])
    if deaf:
        who = ", ".join(map(str, deaf))
        return Healed(None, f"this run told them of epoch {epoch}, but Sentinel {who} does not name {kept}", kept)
    run.record.split_resolved()
    run.note(f"{split}; this run told them of epoch {epoch}, and now all of them name {kept}")
    return Healed(kept)


def _wait_for_the_others(run: Run, master: Address, sentinels: list[Address]) -> list[Address]:
    """Wait until these Sentinels hear the news from the others. Return those that still do not name ``master``."""
    for _ in run.polling_loop(SPREAD_POLL_S, SPREAD_S):
        sentinels = list(names_everywhere(run, master, sentinels))
        if not sentinels:
            break
    return sentinels
