# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After the promotion: see every Sentinel name the new master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping, Sequence
from dataclasses import replace

from ..._checks.eligibility import skipped_writes
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, failure
from ..._model.replies import MasterEntry, Replication
from ..._model.snapshot import runs_older_version
from ..._model.steps import AGREE
from ..._model.strategy import PromotedBy
from ..context import Run, Wait, each
from ..faults.concurrent_failover import HELLO_WAIT_S, demote_if_replaced
from ..faults.crash import has_ended
from ..queries import FAST_ANSWER_S, Look, applied, has_restarted, look, names_everywhere, role
from .announce import Promotion
from .demote import Demotion
from .heal_split import (
    HEAL_FOR_S,
    Healed,
    find_split,
    heal,
    names_a_third,
    record_split,
    restore_named_master,
    split_error,
)
from .trigger import LOOK_AROUND_S

AGREE_POLL_S = 0.004
MOST_AGREE_WAIT_S = 30.0
DEAD_SERVER_WAIT_S = 5.0
"""How long to wait if only servers that no longer answer are missing. Others are waited for longer."""
STAYS_WAIT_S = 0.5
"""How long to wait if a Sentinel knows the epoch of this move and names another master. It keeps that master for ever."""


def record_promotion(run: Run, promotion: Promotion, demotion: Demotion | None) -> None:
    """Record which node is the master now, and whether it has every acknowledged write."""
    record = run.record
    if not run.same_now(promotion.master, record.new_master):
        run.note(f"Sentinel promoted {promotion.master} instead of {record.new_master}")
    record.new_master, record.leader, record.promotion = promotion.master, promotion.leader, promotion.by
    record.moved = True
    if demotion is None:
        return
    record.demoted_first = True
    if runs_older_version(run.snapshot, promotion.master, record.old_master):
        record.deny_lossless(
            f"{promotion.master} runs an older version than {record.old_master}: a replica skips commands that it does not know, and nobody is told"
        )
    elif skipped := skipped_writes(run.snapshot.node(promotion.master)):
        record.deny_lossless(f"{promotion.master} may lack writes: as a replica {skipped}")
    elif promotion.by == PromotedBy.SENTINEL and (source := _restarted_source(run, promotion.master, demotion)):
        record.deny_lossless(f"{promotion.master} may have copied what {source} had after a restart")
    elif any(run.same_now(promotion.master, holder) for holder in demotion.holders):
        record.lossless = True
        record.lossless_reason = demotion.proof
    else:
        chosen = (
            f"Sentinel chose {promotion.master}, which"
            if promotion.by == PromotedBy.SENTINEL
            else str(promotion.master)
        )
        record.deny_lossless(f"{chosen} was not seen to have everything that the old master acknowledged")
    record.beside = promotion.beside


def _restarted_source(run: Run, master: Address, demotion: Demotion) -> Address | None:
    """A restarted node whose data the new master may have copied before its promotion. The old master passes on what it gets from that node."""
    said = applied(run, (master,), FAST_ANSWER_S)[master]
    if isinstance(said, Replication) and said.continues(demotion.final):
        return None
    return next((it for it in demotion.holders if not run.same_now(it, master) and has_restarted(run, it)), None)


def agree(run: Run, promotion: Promotion) -> Promotion:
    """Wait until every Sentinel names the new master. The end of the run decides whether a late one is left to do.

    Returns:
        The promotion. If the Sentinels named two masters and now all name the other one, that one is its master.

    Raises:
        UnknownOutcomeError: Sentinels of one epoch still name two masters.
        IncompleteError: Sentinel has moved the master on meanwhile.
    """
    behind = [address for address in run.sentinels if address not in promotion.named_by]
    said: dict[Address, str] = {}
    if behind:
        with run.step(AGREE):
            said = _wait_agreed(run, promotion, behind)
            kept = _bring_together(run, promotion, said) if said else None
            if kept is not None:
                promotion = _with_master(run, promotion, kept)
                said = names_everywhere(run, kept, run.sentinels)
    if not said:
        run.record.agreed_at_s = run.clock.now_s()
        run.timeline.add(EntryKind.AGREED, promotion.master, f"every Sentinel names {promotion.master}")
    for address, text in said.items():
        run.note(f"Sentinel {address} did not name {promotion.master} in time: {text}")
    return promotion


def _with_master(run: Run, promotion: Promotion, kept: Address) -> Promotion:
    """The promotion with ``kept`` as its master. The record changes, too, if that is another node."""
    if run.same_now(kept, promotion.master):
        return promotion
    run.record.new_master, run.record.promotion = kept, PromotedBy.SENTINEL
    return replace(promotion, master=kept, by=PromotedBy.SENTINEL)


def _wait_agreed(run: Run, promotion: Promotion, behind: Sequence[Address]) -> dict[Address, str]:
    began_s = run.clock.now_s()
    deadline_s = began_s + min(run.request.timeout_s, MOST_AGREE_WAIT_S)
    wait = Wait(run)
    while True:
        said = names_everywhere(run, promotion.master, behind)
        behind = list(said)
        now_s = run.clock.now_s()
        if not said or now_s >= deadline_s or _is_in_vain(run, promotion, said, now_s - began_s):
            return said
        wait.tell(functools.partial(each, said, "Sentinel "))
        run.clock.sleep(AGREE_POLL_S)


def _is_in_vain(run: Run, promotion: Promotion, said: Mapping[Address, str], waited_s: float) -> bool:
    """Whether waiting is useless: for long enough, each of these Sentinels has not answered, or keeps the master that it names."""
    naming = [address for address, text in said.items() if text.startswith("it names")]
    if waited_s < (STAYS_WAIT_S if len(naming) == len(said) else DEAD_SERVER_WAIT_S):
        return False
    if not naming:
        return True
    seen = look(run)
    if _has_moved_on(run, promotion, seen):
        return True
    split = find_split(run, seen, promotion.master, _epoch_of(run, promotion, seen))
    apart = split.others if split else {}
    answers = {address: seen.said[address] for address in naming if address in seen.said}
    return all(address in apart or stays(run, it.entry, promotion.epoch) for address, it in answers.items())


def _has_moved_on(run: Run, promotion: Promotion, seen: Look) -> bool:
    """Whether every Sentinel names a third node, neither the old nor the new master, and none is about to promote another one."""
    at_rest = not seen.silent and not seen.undecided()
    return at_rest and all(names_a_third(run, said.named, promotion.master) for said in seen.said.values())


def _epoch_of(run: Run, promotion: Promotion, seen: Look) -> int:
    """The epoch of the Sentinels that name the new master."""
    ours = [it.entry.config_epoch for it in seen.said.values() if run.same_now(it.named, promotion.master)]
    return max(ours, default=promotion.epoch or 0)


def _bring_together(run: Run, promotion: Promotion, said: Mapping[Address, str]) -> Address | None:
    """If Sentinels of one epoch name two masters, make all of them name one.

    A Sentinel that names another master of a later epoch is right, and is left as it is.

    Returns:
        The master that all Sentinels name now. ``None`` if they had not named two.

    Raises:
        UnknownOutcomeError: They still name two masters.
        IncompleteError: Sentinel has moved the master on meanwhile.
    """
    deadline_s = run.clock.now_s() + HEAL_FOR_S
    tried: Healed | None = None
    while True:
        seen = look(run)
        ours = _epoch_of(run, promotion, seen)
        _raise_if_moved_on(run, promotion.master, ours, seen, said)
        split = find_split(run, seen, promotion.master, ours)
        if split is None:
            return None if tried is None else tried.should_be or promotion.master
        if tried is None:
            record_split(run, split)
        tried = heal(run, split)
        if tried.master is not None:
            return tried.master
        if run.clock.now_s() >= deadline_s or not run.record.demoted_first:
            raise split_error(run, split, tried)
        run.clock.sleep(LOOK_AROUND_S)


def _raise_if_moved_on(run: Run, master: Address, epoch: int, seen: Look, said: Mapping[Address, str]) -> None:
    for address, it in seen.said.items():
        # While a Sentinel leads a failover, its row shows the old address together with the new epoch.
        later = address in said and it.entry.config_epoch > epoch and not it.entry.failover_in_progress
        if later and it.named is not None and names_a_third(run, it.named, master):
            raise moved_on_error(run, master, it.named, it.entry.config_epoch)


def stays(run: Run, entry: MasterEntry, epoch: int | None) -> bool:
    """Whether a Sentinel that names another master will keep it. A Sentinel accepts no other master for an epoch that it already has."""
    before = max((view.master.config_epoch for view in run.snapshot.informed_sentinels if view.master), default=0)
    heard = epoch is not None and entry.config_epoch >= epoch and entry.config_epoch > before
    return heard and not entry.failover_in_progress


def moved_on_error(run: Run, master: Address, now_master: Address, epoch: int) -> FailoverError:
    """Record that Sentinel has moved the master on after this move, and see that one master is left. Return the error to raise."""
    wrong = ""
    if run.record.demoted_first:
        now_master, epoch = _leave_one_master(run, master, now_master, epoch)
        wrong = _wrong_roles(run, master, now_master)
    run.record.deny_lossless(
        f"after the move to {master}, Sentinel has failed over to {now_master} (epoch {epoch}): the last writes that {master} "
        "acknowledged may be lost"
    )
    run.left(wrong or f"the master is {now_master} by now")
    run.record.new_master = now_master
    run.timeline.add(EntryKind.MOVED_ON, now_master, f"Sentinel has failed over to {now_master} (epoch {epoch})")
    moved = f"the master was moved to {master}, and Sentinel has failed over from there to {now_master} (epoch {epoch})"
    return failure("moved_on", f"{moved}; {wrong}" if wrong else moved, master=master)


def _leave_one_master(run: Run, replaced: Address, named: Address, epoch: int) -> tuple[Address, int]:
    """Make the node that a later failover has promoted the only master. Return that node and its epoch, or those of a still later failover.

    Two things can be wrong: the replaced master still takes writes, or the leader of this move has made the promoted node a replica again.
    The program can mend them only if the servers answer and the Sentinels agree. So it looks again for some seconds.
    """
    deadline_s = run.clock.now_s() + HELLO_WAIT_S
    while True:
        seen = look(run)
        for said in seen.said.values():
            if said.named is not None and said.entry.config_epoch > epoch:
                named, epoch = said.named, said.entry.config_epoch
        tried = restore_named_master(run, seen, named) or demote_if_replaced(run, replaced, seen)
        agreed = all(run.same_now(said.named, named) for said in seen.said.values())
        if tried or run.clock.now_s() >= deadline_s or (agreed and not _wrong_roles(run, replaced, named)):
            return named, epoch
        run.clock.sleep(LOOK_AROUND_S)


def _wrong_roles(run: Run, replaced: Address, named: Address) -> str:
    """Why the node that the Sentinels name is not known to be the only master. Empty if it is."""
    of_named = role(run, named)
    if of_named is None:
        return f"{named} does not say whether it is a master"
    if of_named == "replica":
        return f"{named} is a replica, so clients that a Sentinel sends there cannot write"
    of_replaced = role(run, replaced)
    if run.same_now(replaced, named) or of_replaced == "replica":
        return ""
    if of_replaced is None:
        return "" if has_ended(run, replaced) else f"{replaced} does not answer, and may still be a master"
    return f"{replaced} is still a master, too, and what is written there will be lost"
