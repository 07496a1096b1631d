# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out what each node and each Sentinel still lacks after a move, and how the replicas have resynchronized.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from ..._checks.sentinels import unresolved
from ..._model.address import Address
from ..._model.condition import Condition
from ..._model.errors import ServerError
from ..._model.identity import is_name
from ..._model.replies import MasterEntry, Replication, parse_info
from ..._model.snapshot import NodeView, cannot_load
from ..._state.node_remedies import full_resync_advice, when_repointed
from ..._state.node_state import DEAD_AFTER_MS, heard_by, is_loading, node_state
from ..context import Run
from ..record import why_two_masters
from ..values import SentinelPoll
from .nodes import replication, why_not_following
from .outage import notice_refusal
from .sentinels import replicas_shown, stays

JUST_TAKEN_UP_MS = 10
"""The ``last-ok-ping-reply`` above which a Sentinel has really had a reply from the new master.

A lower value may only mean that the Sentinel has just switched masters, which resets the counter.
"""


@dataclass
class NodeStates:
    """The latest state of each node, while the run waits for all of them to replicate from the new master.

    Attributes:
        wanted: The nodes that should follow the new master.
        asked: The new master, and the wanted nodes that can be asked.
        ignored: The wanted nodes that were down before the run. They are not waited for.
        syncing: Nodes that were seen in the middle of a full resync.
        states: For each node, why it is not replicating from the new master yet, or an empty string if it is.
        dead: Nodes that did not answer the last time, and unasked nodes that the Sentinels see down.
        behind: Nodes that follow another node than the new master.
        unasked: Nodes that this host cannot query. Their state is taken from ``SENTINEL REPLICAS``.
        demoted: The answer of the new master, if it says that it is a replica.
        silent_since_s: Since when the new master does not answer, in monotonic seconds. ``None`` if it answers.
        heard_of: Whether a Sentinel has reached the new master since ``silent_since_s``.
        masters: Nodes that say that they are masters.
        left_to_sentinel: Unasked nodes that nobody has told to follow. They are not waited for.
        locked_out_since_s: Since when the new master refuses writes and has no replica, although one tries to connect,
            in monotonic seconds. ``None`` if that is not so.
        of_master: The last answer of the new master, if there was one.
    """

    wanted: tuple[Address, ...]
    asked: tuple[Address, ...]
    ignored: tuple[Address, ...]
    syncing: set[Address] = field(default_factory=set)
    states: dict[Address, str] = field(default_factory=dict)
    dead: set[Address] = field(default_factory=set)
    unasked: tuple[Address, ...] = ()
    behind: set[Address] = field(default_factory=set)
    demoted: Replication | None = None
    silent_since_s: float | None = None
    heard_of: bool = False
    masters: set[Address] = field(default_factory=set)
    left_to_sentinel: tuple[Address, ...] = ()
    locked_out_since_s: float | None = None
    of_master: Replication | None = None

    @property
    def excused(self) -> tuple[Address, ...]:
        return (*self.ignored, *self.left_to_sentinel)

    def unsettled(self, master: Address) -> dict[Address, str]:
        """Return the nodes that the run is still waiting for, possibly including ``master``, each with its problem."""
        lacking = {address: text for address, text in self.states.items() if text and address not in self.excused}
        if self.silent_since_s is not None and not self.heard_of:
            return {
                master: "it does not answer, and no Sentinel was seen to reach it since it stopped answering",
                **lacking,
            }
        return lacking if self.demoted is None else {master: f"it is a replica of {self.demoted.master}", **lacking}


def poll_nodes(run: Run, master: Address, waiting: NodeStates) -> None:
    """Query the new master and its intended replicas, and update their replication states in ``waiting``."""
    answers = run.pool.gather(waiting.asked, lambda address: replication(run, address, timeout_s=1.0))
    waiting.masters = {
        address for address, reply in answers.items() if isinstance(reply, Replication) and reply.is_master
    }
    new = answers.pop(master, None)
    _notice_new_master(run, master, waiting, new)
    of_master = waiting.of_master = new if isinstance(new, Replication) else None
    waiting.dead.clear()
    waiting.behind.clear()
    _ask_sentinels_about_nodes(run, master, waiting)
    for address, answer in answers.items():
        if isinstance(answer, ServerError):
            waiting.states[address] = f"it cannot be queried: {answer.message}"
            waiting.dead.add(address)
            continue
        if answer.sync_in_progress:
            waiting.syncing.add(address)
        waiting.states[address] = why_not_following(run, address, answer, master, of_master)
        if answer.is_master:
            _deny_lossless_if_old_master(run, address)
        elif not run.same_now(answer.master, master):
            waiting.behind.add(address)
    tries = any(
        isinstance(reply, Replication) and not reply.sync_in_progress and run.same_now(reply.master, master)
        for reply in answers.values()
    )
    _notice_lockout(run, waiting, tries and of_master is not None and not of_master.attached)


def _notice_lockout(run: Run, waiting: NodeStates, cannot_connect: bool) -> None:
    """Record in ``waiting`` since when the new master refuses writes because its replicas ``cannot_connect``."""
    # A node that this host cannot query may be about to connect.
    if not cannot_connect or run.record.refusal is None or set(waiting.unasked) - waiting.dead:
        waiting.locked_out_since_s = None
    elif waiting.locked_out_since_s is None:
        waiting.locked_out_since_s = run.clock.now_s()


def _notice_new_master(run: Run, master: Address, waiting: NodeStates, new: Replication | ServerError | None) -> None:
    if not isinstance(new, ServerError):
        waiting.silent_since_s, waiting.heard_of = None, False
    elif waiting.silent_since_s is None:
        waiting.silent_since_s = run.clock.now_s()
    # If the new master cannot be asked, the Sentinels are believed, once one of them has heard it since: they report it
    # as the master.
    waiting.demoted = new if isinstance(new, Replication) and not new.is_master else None
    if isinstance(new, Replication):
        notice_refusal(run, master, new)


def _deny_lossless_if_old_master(run: Run, address: Address) -> None:
    """Set ``lossless`` to false if ``address``, which reports the master role, is the old master.

    Any write that it has accepted since its demotion is lost when it resyncs from the new master.
    """
    if run.record.lossless and run.same_now(address, run.record.old_master):
        run.record.deny_lossless(why_two_masters(address))


def _ask_sentinels_about_nodes(run: Run, master: Address, waiting: NodeStates) -> None:
    """Update ``waiting`` from ``SENTINEL REPLICAS`` for the nodes that this host cannot query.

    Sentinel asks a node for its role every ten seconds.
    """
    if not waiting.unasked:
        return
    table = [row for rows in replicas_shown(run, run.sentinels).values() for row in rows]
    for address in waiting.unasked:
        rows = [row for row in table if run.same_now(address, row.address)]
        if any(row.is_linked and run.same_now(row.master, master) for row in rows):
            waiting.states[address] = ""
        elif rows and all("s_down" in row.flags for row in rows):
            waiting.states[address] = "it cannot be queried from here, and the Sentinels see it down"
            waiting.dead.add(address)
        else:
            waiting.states[address] = (
                "it cannot be queried from here, and no Sentinel shows that it follows the new master"
            )


def notice_silence(run: Run, master: Address, waiting: NodeStates, poll: SentinelPoll) -> None:
    """Record in ``waiting`` whether any Sentinel can still reach a new master that has stopped answering this host.

    If none can, the master may have died, and no node accepts writes.
    """
    if waiting.silent_since_s is None:
        return
    waiting.dead.add(master)
    silent_ms = 1000 * (poll.sent_at_s - waiting.silent_since_s)
    # While a Sentinel leads a failover, its row is still about the old master.
    rows = [reply.entry for reply in poll.replies.values() if run.same_now(reply.entry.address, master)]
    # When a Sentinel takes up a new master, its count begins at 0, although it has heard nothing yet.
    waiting.heard_of = waiting.heard_of or any(
        row.last_ping_sent_ms == 0 and JUST_TAKEN_UP_MS < row.last_ok_ping_ms < silent_ms for row in rows
    )


def unsettled_sentinels(run: Run, poll: SentinelPoll, master: Address, epoch: int) -> dict[Address, str]:
    """Return the Sentinels that do not report the new master yet or still lead a failover, each with the reason."""
    found = dict(poll.unreachable)
    for address, reply in poll.replies.items():
        if reply.entry.failover_in_progress:
            stuck = reply.entry.failover_state == "update_config" and is_name(master)
            why = f"; its host probably cannot resolve {master.host}, and it keeps trying" if stuck else ""
            found[address] = f"its failover has not finished ({reply.entry.failover_state}){why}"
        elif not run.same_now(reply.entry.address, master):
            found[address] = f"it reports {reply.entry.address}{_why_it_stays(run, reply.entry, master, epoch)}"
        elif reply.entry.may_soon_be_down():
            found[address] = f"it last saw {master} as a replica, and may fail over before it sees the new role"
    return found


def _why_it_stays(run: Run, entry: MasterEntry, master: Address, epoch: int) -> str:
    """Return a hint if a Sentinel seems unable to resolve the new master's host name, or else an empty string.

    The sign is a Sentinel that has the new epoch but another master: it adopts the epoch before it resolves the name.
    """
    if not stays(run, entry, epoch) or not is_name(master):
        return ""
    return f", though it has heard of epoch {epoch}, in which the master changed: {unresolved(entry.name, master)}"


def is_out_of_reach(run: Run, address: Address) -> bool:
    """Return whether a replica was unreachable from this host when the run began, but Sentinel saw it replicating."""
    is_linked = any(row.is_linked for _view, row in run.snapshot.rows(address))
    return is_linked and node_state(run.snapshot, address).condition == Condition.UNREACHABLE


def is_loading_now(run: Run, address: Address) -> bool:
    """Return whether a node says that it is loading its data."""
    try:
        info = parse_info(run.pool.node(address).query("INFO", timeout_s=1.0))
    except ServerError:
        return False
    return is_loading(NodeView(address, info=info))


def was_down(run: Run, address: Address) -> bool:
    """Return whether a node was down before the run: it did not answer the module, and a Sentinel saw it down."""
    snapshot = run.snapshot
    node = snapshot.node(address)
    if node is not None and node.reachable:
        return False
    views = snapshot.monitoring_sentinels
    rows = [entry.down for view in views for entry in view.replicas if snapshot.same(entry.address, address)]
    masters = [
        bool(view.master.flags & {"s_down", "o_down"}) or view.master.last_ok_ping_ms >= DEAD_AFTER_MS
        for view in views
        if view.master and snapshot.same(view.master.address, address)
    ]
    return any((*rows, *masters))


def _full_resync_advice(run: Run, master: Address, waiting: NodeStates) -> str:
    new_master, replicas = run.snapshot.node(master), filter(None, map(run.snapshot.node, waiting.wanted))
    if new_master and (unable := [str(replica.address) for replica in replicas if cannot_load(replica, new_master)]):
        return f"{', '.join(unable)} cannot read the new master's data. Run {new_master.program} there"
    return full_resync_advice(waiting.of_master)


def record_replicas(run: Run, master: Address, waiting: NodeStates) -> None:
    """Record for each replica whether it replicates from ``master``, and whether its resync was partial or full."""
    full: int | None = None
    try:
        info = parse_info(run.pool.node(master).query("INFO", "stats"))
        full = int(info.get("sync_full", 0)) - _full_syncs(run, master)
    except ServerError as error:
        run.note(f"it is not known how the replicas resynchronized: {error}")
    for address in filter(waiting.states.get, waiting.ignored):
        run.note(
            f"{address} is running, but could not be told to follow {master}, and is not waited for. Check its bind"
            " and firewall"
            if heard_by(run.snapshot, address)
            else f"{address} was down before the switchover and is not waited for"
        )
    for address in waiting.left_to_sentinel:
        if waiting.states.get(address):
            run.note(
                f"{address} cannot be reached from here and is not waited for."
                f" Sentinel should repoint it {when_repointed(run.snapshot)}"
            )
    if count := max(full or 0, len(waiting.syncing)):
        named = f" ({', '.join(sorted(map(str, waiting.syncing)))})" if waiting.syncing else ""
        # The master counts syncs, not replicas. One that cannot load the data asks again and again.
        is_repeated = count > max(1, len(waiting.syncing))
        what = (
            f"the replicas asked for {count} full resyncs"
            if is_repeated
            else f"{count} of the replicas needed a full resync"
        )
        run.note(f"{what}{named}. {_full_resync_advice(run, master, waiting)}")
    partial = full is not None and full <= len(waiting.syncing)
    for address in waiting.wanted:
        missing = waiting.states.get(address, "")
        resync = "partial" if partial else "unknown"
        if address in waiting.syncing:
            resync = "full"
        run.record.add_replica(
            {
                **address.as_result(),
                "following": not missing,
                "detail": missing or f"follows {master}",
                "resync": "unknown" if missing else resync,
                "excused": address in waiting.excused,
            }
        )


def _full_syncs(run: Run, master: Address) -> int:
    node = run.snapshot.node(master)
    return node.sync_counters[0] if node is not None and node.reachable else 0
