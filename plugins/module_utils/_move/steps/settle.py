# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The end of a run: wait until every server has settled, or report what is left to do.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import math
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..._checks.commands import is_asked
from ..._checks.sentinels import unresolved
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import FailoverError, ServerError
from ..._model.identity import is_name
from ..._model.replies import MasterEntry, Replication, parse_info
from ..._model.steps import SETTLE
from ..._model.strategy import PromotedBy, Strategy
from ..._plan.plan import Action, Plan
from ..._plan.strategies import DEAD_AFTER_MS
from ..config_files import NOT_REWRITTEN, save_other_roles
from ..context import Run, Wait, each
from ..disconnect import send_away_if_due, wait_until_clients_left, watch_old_master
from ..faults.crash import why_data_are_in_doubt
from ..outage import notice_refusal, notice_stuck_leader
from ..queries import Look, has_restarted, is_named, look, replicas_shown, replication
from ..result import second_master
from .agree import DEAD_SERVER_WAIT_S, STAYS_WAIT_S, moved_on_error, stays
from .follow import demote_again, let_follow_anew, why_not_following
from .heal_split import (
    HEAL_FOR_S,
    Healed,
    Split,
    find_split,
    heal,
    names_a_third,
    record_split,
    restore_named_master,
    split_error,
)
from .priorities import Raised
from .trigger import LOOK_AROUND_S

HEAL_WITHIN_S = STAYS_WAIT_S + HEAL_FOR_S
"""How long the program tries to make Sentinels agree that name two masters. After that it gives up."""
SETTLE_POLL_S = 0.01
LONGEST_SETTLE_POLL_S = 0.1
POLL_PART_OF_WAIT = 0.05
"""The pause between two looks is this part of the time that was waited, within the two limits above.
A full synchronisation may take minutes, and each look asks every server."""

MOST_ORDERS = 3
"""How often a node is told to follow, while it does not. An order may be lost."""

JUST_TAKEN_UP_MS = 10
"""The age of an answer to a ping from which on it is certainly one, and not the moment at which a Sentinel took up the master."""


@dataclass
class Waiting:
    """What a run knows while it waits until every server has settled.

    Attributes:
        wanted: The nodes that should follow the new master.
        asked: The new master, and the wanted nodes that can be asked.
        ignored: The wanted nodes that were down before the run. They are not waited for.
        syncing: Nodes that were seen in the middle of a full synchronisation.
        states: For each node what is missing, or an empty text if it follows.
        dead: Nodes that did not answer the last time, and unasked nodes that the Sentinels see down.
        behind: Nodes that follow another node than the new master.
        told: How often each node was told once more to follow.
        unasked: Nodes that cannot be asked from here, in a move that Sentinel makes. What the Sentinels show of them counts.
        demoted: The answer of the new master, if it says that it is a replica.
        silent_since_s: Since when the new master does not answer, in monotonic seconds. ``None`` if it answers.
        heard_of: Whether a Sentinel has heard the new master since.
        masters: Nodes that say that they are masters.
        promoted_again: Whether the new master was made a master once more.
        split: The split of the Sentinels, if the last look showed one: some name another master with the epoch of this move.
        split_since_s: Since when there is a split, in monotonic seconds.
        heal_at_s: When to try next to make the Sentinels agree, in monotonic seconds.
        gave_up: Whether the wait has ended with something left to do.
        healed: The result of the last attempt.
    """

    wanted: tuple[Address, ...]
    asked: tuple[Address, ...]
    ignored: tuple[Address, ...]
    syncing: set[Address] = field(default_factory=set)
    states: dict[Address, str] = field(default_factory=dict)
    dead: set[Address] = field(default_factory=set)
    unasked: tuple[Address, ...] = ()
    behind: set[Address] = field(default_factory=set)
    told: Counter[Address] = field(default_factory=Counter)
    demoted: Replication | None = None
    silent_since_s: float | None = None
    heard_of: bool = False
    masters: set[Address] = field(default_factory=set)
    promoted_again: bool = False
    split: Split | None = None
    split_since_s: float = 0.0
    heal_at_s: float = 0.0
    gave_up: bool = False
    healed: Healed = field(
        default_factory=lambda: Healed(None, "the Sentinels were not corrected: there was no time for it")
    )

    def unsettled(self, master: Address) -> dict[Address, str]:
        """What is still missing at each node, including the new master."""
        lacking = {address: text for address, text in self.states.items() if text and address not in self.ignored}
        if self.silent_since_s is not None and not self.heard_of:
            return {master: "it does not answer, and no Sentinel has heard it since", **lacking}
        return lacking if self.demoted is None else {master: f"it is a replica of {self.demoted.master}", **lacking}


def settle(run: Run, plan: Plan, raised: Raised | None = None, deadline_s: float | None = None) -> None:
    """Put the priorities back. Wait until no failover is in progress, every replica follows, and every Sentinel names the new master.

    Args:
        run: The run.
        plan: The plan of the run.
        raised: The priorities to put back.
        deadline_s: When to give up, in monotonic seconds. ``None`` means: the option ``timeout``, counted from now.

    Raises:
        IncompleteError: Sentinel has moved the master on meanwhile.
        UnknownOutcomeError: Sentinels still name two masters.
    """
    master = run.record.new_master or plan.replica_to_promote
    with run.step(SETTLE):
        if raised is not None:
            raised.lower()
        latest_s = run.clock.now_s() + run.request.timeout_s if deadline_s is None else deadline_s
        while True:
            waiting, full_before = _waiting(run, plan, master), _full_syncs(run, master)
            ended = _wait_for_servers_and_clients(run, plan, master, waiting, latest_s)
            if not isinstance(ended, Address):
                break
            master = ended
            run.record.new_master, run.record.promotion = master, PromotedBy.SENTINEL
        if raised is not None:
            raised.rewrite()
        if ended is None:
            _save_roles(run, plan, master, waiting)
        _report_replicas(run, master, waiting, full_before)
        _notice_restart(run, plan, master, waiting)
        if ended is not None:
            raise ended
        run.timeline.add(
            EntryKind.NOT_SETTLED if run.record.left else EntryKind.SETTLED, master, "; ".join(run.record.left)
        )


def _save_roles(run: Run, plan: Plan, master: Address, waiting: Waiting) -> None:
    """Save the roles that somebody else has changed: an interrupted run, or a failover that was joined."""
    if not run.request.rewrite_config:
        run.note(NOT_REWRITTEN)
    elif plan.action == Action.JOIN or run.record.demoted_first:
        following = [it for it in waiting.wanted if waiting.states.get(it) == ""]
        save_other_roles(run, [*(waiting.masters & {master}), *following])


def _wait_for_servers_and_clients(
    run: Run, plan: Plan, master: Address, waiting: Waiting, deadline_s: float
) -> FailoverError | Address | None:
    """Wait until every server has settled, and until no client comes back to the old master. It returns what ``_wait_settled`` does."""
    ended = _wait_settled(run, plan, master, waiting, deadline_s)
    if ended is None and waiting.states.get(plan.old_master) == "":
        watch_old_master(run, plan.old_master)
    while ended is None and wait_until_clients_left(run) and not waiting.gave_up:
        # Seconds have passed, and the result must be true when the run ends.
        ended = _wait_settled(run, plan, master, waiting, max(deadline_s, run.clock.now_s() + DEAD_SERVER_WAIT_S))
    return ended


def _waiting(run: Run, plan: Plan, master: Address) -> Waiting:
    wanted = tuple(
        dict.fromkeys(
            address
            for address in (*plan.others, plan.old_master, plan.new_master)
            if address and not run.snapshot.same(address, master)
        )
    )
    asked = tuple(it for it in (master, *wanted) if plan.strategy == Strategy.FENCED or is_asked(run.snapshot, it))
    return Waiting(
        wanted,
        asked,
        ignored=tuple(address for address in wanted if _was_down(run, address)),
        unasked=tuple(address for address in wanted if address not in asked),
    )


def _wait_settled(
    run: Run, plan: Plan, master: Address, waiting: Waiting, deadline_s: float
) -> FailoverError | Address | None:
    """Wait until every server has settled, or the time is over.

    Returns:
        An error, if the Sentinels do not come to name this master. An address, if they had named two masters and now all name the other one.
    """
    began_s = counted_from_s = run.clock.now_s()
    epoch = 0
    wait = Wait(run)
    while True:
        kept = _bring_together(run, waiting)
        if kept is not None and not run.same_now(kept, master):
            return kept
        _ask_nodes(run, master, waiting)
        seen = look(run)
        _notice_silence(run, master, waiting, seen)
        _look_for_a_second_master(run, master, seen)
        epoch = _epoch_of_ours(run, seen, master, epoch)
        moved_on = _moved_on(run, seen, master, epoch)
        if moved_on is not None:
            return moved_on_error(run, master, *moved_on)
        _notice_split(run, master, waiting, seen, epoch)
        _promote_again(run, master, waiting, seen)
        _tell_unled_replicas(run, plan, master, waiting, seen)
        send_away_if_due(run)
        sentinels = _unsettled_sentinels(run, seen, master, epoch)
        nodes = waiting.unsettled(master)
        if not sentinels and waiting.demoted is None and run.record.agreed_at_s is None:
            run.record.agreed_at_s = run.clock.now_s()
        if not nodes and not sentinels and run.record.refusal is None:
            return None
        patience_s = 0.0 if notice_stuck_leader(run, seen) else _patience_s(run, waiting, seen, epoch, nodes, sentinels)
        now_s = run.clock.now_s()
        if math.isinf(patience_s) and run.record.refusal is not None:
            # A replica counts for the master a little later than it calls its link up.
            counted_from_s = now_s
        if now_s >= min(deadline_s, counted_from_s + patience_s):
            waiting.gave_up = True
            _leave(run, master, nodes, sentinels)
            return None if waiting.split is None else split_error(run, waiting.split, waiting.healed)
        wait.tell(functools.partial(_late_ones, nodes, sentinels))
        run.clock.sleep(min(max(SETTLE_POLL_S, POLL_PART_OF_WAIT * (now_s - began_s)), LONGEST_SETTLE_POLL_S))


def _patience_s(
    run: Run, waiting: Waiting, seen: Look, epoch: int, nodes: Mapping[Address, str], sentinels: Mapping[Address, str]
) -> float:
    """How long to wait in all for these nodes and Sentinels. There is no limit as long as one of them may settle by itself."""
    staying = {address for address, said in seen.said.items() if stays(run, said.entry, epoch)}
    if waiting.split is not None:
        too_late = run.clock.now_s() > waiting.split_since_s + HEAL_WITHIN_S
        given_up = too_late or not run.record.demoted_first
        staying = staying | set(waiting.split.others) if given_up else staying - set(waiting.split.others)
    if not (set(nodes) <= waiting.dead and set(sentinels) <= {*seen.silent, *staying}):
        return math.inf
    only_staying = not nodes and set(sentinels) <= staying and run.record.refusal is None
    return STAYS_WAIT_S if only_staying else DEAD_SERVER_WAIT_S


def _notice_silence(run: Run, master: Address, waiting: Waiting, seen: Look) -> None:
    """Note whether a Sentinel has heard a new master that does not answer this program. Otherwise it may have died, and nobody takes writes."""
    if waiting.silent_since_s is None:
        return
    waiting.dead.add(master)
    silent_ms = 1000 * (seen.sent_at_s - waiting.silent_since_s)
    # While a Sentinel leads a failover, its row is still about the old master.
    rows = [said.entry for said in seen.said.values() if run.same_now(said.entry.address, master)]
    # When a Sentinel takes up a new master, its count begins at 0, although it has heard nothing yet.
    waiting.heard_of = waiting.heard_of or any(
        row.last_ping_sent_ms == 0 and JUST_TAKEN_UP_MS < row.last_ok_ping_ms < silent_ms for row in rows
    )


def _promote_again(run: Run, master: Address, waiting: Waiting, seen: Look) -> None:
    """Make the new master a master again, once, if another failover at the same time has left no master at all.

    Two leaders that chose two replicas may make each of them follow the other. Then every Sentinel names a master that is a replica. No node would
    take writes until the next failover of the Sentinels, half a minute later.
    """
    if waiting.demoted is None:
        return
    if not waiting.promoted_again and has_restarted(run, master):
        why = f"{master} has restarted, as a replica of {waiting.demoted.master}"
        run.record.deny_lossless(f"{why}: writes that it had acknowledged before that may be lost")
        return
    demoted = f"another failover has made {master} a replica of {waiting.demoted.master}"
    run.record.deny_lossless(f"{demoted}: writes that {master} had acknowledged before that may be lost")
    waiting.promoted_again = waiting.promoted_again or restore_named_master(run, seen, master, demoted)


def _notice_split(run: Run, master: Address, waiting: Waiting, seen: Look, epoch: int) -> None:
    """Record whether Sentinels of one epoch name two masters, and since when."""
    split = find_split(run, seen, master, epoch)
    if split is not None and waiting.split is None:
        waiting.split_since_s = run.clock.now_s()
        waiting.heal_at_s = waiting.split_since_s + STAYS_WAIT_S
        record_split(run, split)
    waiting.split = split


def _bring_together(run: Run, waiting: Waiting) -> Address | None:
    """Make the Sentinels agree, if they have named two masters for a while. Return the master that all name now, or ``None``."""
    now_s = run.clock.now_s()
    if waiting.split is None or not waiting.heal_at_s <= now_s <= waiting.split_since_s + HEAL_WITHIN_S:
        return None
    waiting.heal_at_s = now_s + LOOK_AROUND_S
    waiting.healed = heal(run, waiting.split)
    if waiting.healed.master is not None:
        run.record.agreed_at_s = run.clock.now_s()
    return waiting.healed.master


def _look_for_a_second_master(run: Run, master: Address, seen: Look) -> None:
    """Deny ``lossless`` if another node was a master for a while, too.

    This may happen between two looks. The events of the Sentinels still show it.
    """
    record = run.record
    if not record.lossless:
        return
    # If this run finishes an interrupted one, writes had stopped before this run received its first event.
    since_s = record.fenced_at_s or 0.0
    named = [said.named for said in seen.said.values()]
    # A leader whose failover another one ends has ordered a promotion, and never reports it as done.
    for channel in ("+failover-state-wait-promotion", "+promoted-slave", "+switch-master"):
        events = run.timeline.events(since_s, channel, run.request.master_name)
        in_vain = run.named_in_vain if channel == "+switch-master" else None
        named += [event.instance for _sentinel, event in events if not run.same_now(event.instance, in_vain)]
    others = [it for it in named if names_a_third(run, it, master)]
    # Sentinel does this only to a node that was a master beside the one that it names. That may be the old master, too.
    converted = run.timeline.events(since_s, "+convert-to-slave", run.request.master_name)
    others += [event.instance for _sentinel, event in converted]
    other = next(filter(None, others), None)
    if other is not None:
        record.deny_lossless(second_master(other))


def _leave(run: Run, master: Address, nodes: Mapping[Address, str], sentinels: Mapping[Address, str]) -> None:
    """Record what is left to do."""
    if run.record.refusal is not None:
        run.left(f"{master}: it needs more replicas")
    run.record.left += [f"{address}: {text}" for address, text in nodes.items()]
    run.record.left += [f"Sentinel {address}: {text}" for address, text in sentinels.items()]


def _tell_unled_replicas(run: Run, plan: Plan, master: Address, waiting: Waiting, seen: Look) -> None:
    """Tell nodes to follow the new master if Sentinel would do so only after failover-timeout.

    There are four such cases. If the program promoted, no Sentinel led the failover to its end, and a replica that could not be told before may
    answer now. If a failover was joined, Sentinel told only the replicas in its table, and a master that an interrupted run had demoted is not among
    them. If Sentinel promoted another replica than was planned, the demoted master still follows the planned one. If Sentinels were made to agree,
    their failovers ended before they had told any replica or second master.

    No node is told while another failover may still replace the new master.
    """
    nobody_leads = (plan.action == Action.JOIN or run.record.demoted_first) and not seen.in_progress()
    stays_master = is_named(run, seen, master) and waiting.split is None and waiting.demoted is None
    if stays_master and (run.record.promotion == PromotedBy.MODULE or nobody_leads):
        strays = waiting.masters - {master} if run.record.healed else set()
        for address in waiting.behind | strays:
            if waiting.told[address] < MOST_ORDERS:
                waiting.told[address] += 1
                let_follow_anew(run, plan, address, master)
    is_back = {master, plan.old_master} <= waiting.masters and not run.same_now(master, plan.old_master)
    if stays_master and is_back and run.record.demoted_first and not seen.undecided():
        # Sentinel would let it take writes for another eight seconds or more.
        _demote_again(run, plan, master, waiting)


def _demote_again(run: Run, plan: Plan, master: Address, waiting: Waiting) -> None:
    if waiting.told[plan.old_master] < MOST_ORDERS:
        waiting.told[plan.old_master] += 1
        demote_again(run, plan, master)


def _late_ones(nodes: Mapping[Address, str], sentinels: Mapping[Address, str]) -> str:
    return "; ".join(filter(None, (each(nodes), each(sentinels, "Sentinel "))))


def _ask_nodes(run: Run, master: Address, waiting: Waiting) -> None:
    answers = run.pool.gather(waiting.asked, lambda address: replication(run, address, timeout_s=1.0))
    waiting.masters = {address for address, it in answers.items() if isinstance(it, Replication) and it.is_master}
    new = answers.pop(master, None)
    _notice_new_master(run, master, waiting, new)
    waiting.dead.clear()
    waiting.behind.clear()
    _ask_sentinels_about_nodes(run, master, waiting)
    for address, answer in answers.items():
        if isinstance(answer, ServerError):
            waiting.states[address] = f"it cannot be asked: {answer.message}"
            waiting.dead.add(address)
            continue
        if answer.sync_in_progress:
            waiting.syncing.add(address)
        stale = answer.why_link_is_stale(new) if isinstance(new, Replication) else ""
        waiting.states[address] = why_not_following(run, answer, master) or stale
        if answer.is_master:
            _deny_if_given_back(run, address)
        elif not run.same_now(answer.master, master):
            waiting.behind.add(address)


def _notice_new_master(run: Run, master: Address, waiting: Waiting, new: Replication | ServerError | None) -> None:
    if not isinstance(new, ServerError):
        waiting.silent_since_s, waiting.heard_of = None, False
    elif waiting.silent_since_s is None:
        waiting.silent_since_s = run.clock.now_s()
    # If the new master cannot be asked, the Sentinels are believed, once one of them has heard it since: they name it as the master.
    waiting.demoted = new if isinstance(new, Replication) and not new.is_master else None
    if isinstance(new, Replication):
        notice_refusal(run, master, new)


def _notice_restart(run: Run, plan: Plan, master: Address, waiting: Waiting) -> None:
    """Record whether the new master may have lost its data in a restart."""
    # A master that was away when the run began may answer now. If no node answered, this host cannot reach them.
    can_ask = master in waiting.asked or plan.old_master in waiting.asked
    if can_ask and (why := why_data_are_in_doubt(run, plan, master)):
        run.record.restarted = True
        run.record.deny_lossless(why)


def _deny_if_given_back(run: Run, address: Address) -> None:
    """Deny ``lossless`` if the old master is a master again. What it has acknowledged since its demotion is lost once it follows."""
    if run.record.lossless and run.same_now(address, run.record.old_master):
        run.record.deny_lossless(second_master(address))


def _ask_sentinels_about_nodes(run: Run, master: Address, waiting: Waiting) -> None:
    """Note what the Sentinels show of the nodes that cannot be asked from here. Sentinel asks a node for its role every ten seconds."""
    if not waiting.unasked:
        return
    table = [row for rows in replicas_shown(run, run.sentinels).values() for row in rows]
    for address in waiting.unasked:
        rows = [row for row in table if run.same_now(address, row.address)]
        if any(row.link_up and not row.down and run.same_now(row.master, master) for row in rows):
            waiting.states[address] = ""
        elif rows and all("s_down" in row.flags for row in rows):
            waiting.states[address] = "it cannot be asked from here, and the Sentinels see it down"
            waiting.dead.add(address)
        else:
            waiting.states[address] = "it cannot be asked from here, and no Sentinel shows that it follows"


def _epoch_of_ours(run: Run, seen: Look, master: Address, epoch: int) -> int:
    """The highest epoch that is not later than this move."""
    before = [view.master.config_epoch for view in run.snapshot.informed_sentinels if view.master]
    ours = [it.config_epoch for it in _entries_at_rest(seen) if run.same_now(it.address, master)]
    return max(epoch, *before, *ours, 0)


def _entries_at_rest(seen: Look) -> list[MasterEntry]:
    """The rows of the Sentinels that lead no failover. The row of a leader shows the old master with the new epoch until its failover is over."""
    return [said.entry for said in seen.said.values() if not said.entry.failover_in_progress]


def _moved_on(run: Run, seen: Look, master: Address, epoch: int) -> tuple[Address, int] | None:
    """The master of a failover that came after this move, and its epoch. ``None`` if there was none.

    A Sentinel that is late also names another master, but with an epoch before this move.
    """
    later = [
        (it.config_epoch, it.address)
        for it in _entries_at_rest(seen)
        if not run.same_now(it.address, master) and it.config_epoch > epoch
    ]
    if not later:
        return None
    later_epoch, address = max(later, key=lambda found: found[0])
    return address, later_epoch


def moved_on_since(run: Run, master: Address) -> FailoverError | None:
    """Look once whether somebody has moved the master on after the move to ``master``. If so, record it, and return the error to raise."""
    said = look(run).said.values()
    before = [view.master.config_epoch for view in run.snapshot.informed_sentinels if view.master]
    ours = max([*before, *(it.entry.config_epoch for it in said if run.same_now(it.named, master))])
    later = [(it.entry.config_epoch, it.named) for it in said if it.named and it.entry.config_epoch > ours]
    if not later:
        return None
    epoch, now_master = max(later, key=lambda found: found[0])
    return moved_on_error(run, master, now_master, epoch)


def _unsettled_sentinels(run: Run, seen: Look, master: Address, epoch: int) -> dict[Address, str]:
    """The Sentinels that do not name the new master yet or still lead a failover, each with the reason."""
    found = dict(seen.silent)
    for address, said in seen.said.items():
        if said.entry.failover_in_progress:
            stuck = said.entry.failover_state == "update_config" and is_name(master)
            why = f"; its host cannot resolve {master.host}, and it goes on trying" if stuck else ""
            found[address] = f"its failover is not over ({said.entry.failover_state}){why}"
        elif not run.same_now(said.entry.address, master):
            found[address] = f"it names {said.entry.address}{_why_it_stays(run, said.entry, master, epoch)}"
    return found


def _why_it_stays(run: Run, entry: MasterEntry, master: Address, epoch: int) -> str:
    """Why a Sentinel knows the epoch of this move and still names another master: it adopts the epoch first, and then cannot resolve the host."""
    if not stays(run, entry, epoch) or not is_name(master):
        return ""
    return f", though it has heard of epoch {epoch}: {unresolved(master.host)}"


def _was_down(run: Run, address: Address) -> bool:
    """Whether a node was down before the run: it did not answer this program, and a Sentinel saw it down."""
    snapshot = run.snapshot
    node = snapshot.node(address)
    if node is not None and node.reachable:
        return False
    views = snapshot.informed_sentinels
    rows = [entry.down for view in views for entry in view.replicas if snapshot.same(entry.address, address)]
    masters = [
        bool(view.master.flags & {"s_down", "o_down"}) or view.master.last_ok_ping_ms >= DEAD_AFTER_MS
        for view in views
        if view.master and snapshot.same(view.master.address, address)
    ]
    return any((*rows, *masters))


def _full_syncs(run: Run, master: Address) -> int:
    node = run.snapshot.node(master)
    return node.sync_counters[0] if node is not None and node.reachable else 0


def _report_replicas(run: Run, master: Address, waiting: Waiting, full_before: int) -> None:
    full: int | None = None
    try:
        info = parse_info(run.pool.node(master).query("INFO", "stats"))
        full = int(info.get("sync_full", 0)) - full_before
    except ServerError as error:
        run.note(f"it is not known how the replicas resynchronised: {error}")
    for address in waiting.ignored:
        if waiting.states.get(address):
            run.note(f"{address} was down before and is not waited for")
    partial = full is not None and full <= len(waiting.syncing)
    for address in waiting.wanted:
        missing = waiting.states.get(address, "")
        resync = "full" if address in waiting.syncing else "partial" if partial else "unknown"
        run.record.replicas.append(
            {
                **address.as_result(),
                "following": not missing,
                "detail": missing or f"follows {master}",
                "resync": "unknown" if missing else resync,
                "excused": address in waiting.ignored,
            }
        )
