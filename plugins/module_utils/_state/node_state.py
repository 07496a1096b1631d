# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Classifies one node: its condition, the cause, and the progress of any resync.

Checks, plans and waits all use this classification instead of judging nodes themselves.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from .._model.address import Address
from .._model.condition import DENIES_ACCESS, OUT_OF_REACH, Condition
from .._model.errors import ErrorKind
from .._model.hold import is_held, is_held_as_diverged
from .._model.identity import is_foreign, is_unresolved, may_follow_our_node, written_apart
from .._model.profile import keys_by_database
from .._model.replies import AttachedReplica, Replication
from .._model.snapshot import NodeView, SentinelView, Snapshot, cannot_load, lag_bytes, once_per_snapshot

DEFAULT_MAX_LAG_BYTES = 10 * 1024 * 1024
DEAD_AFTER_MS = 3_000
"""After this long without a reply (three of its pings), a Sentinel no longer counts as reaching a node."""
_PING_OVERDUE_MS = 1_500
"""If the last answer is this old, a ping is unanswered."""
HELLO_OVERDUE_MS = 5_000
"""A Sentinel says hello to the others every two seconds. After this long without one, they no longer hear it."""
CLOCK_SLACK_S = 2
"""The tolerance for comparing durations that two nodes report in whole seconds."""
REPLICATION_PING_S = 10
"""An idle master sends its replicas a ping this often (``repl-ping-replica-period``)."""

CALLED_DOWN = frozenset({"s_down", "o_down"})
"""The flags with which a Sentinel marks a server as down.

``disconnected`` is not one of them: it also appears while Sentinel reconnects after each failover.
"""

SILENT = frozenset({Condition.NO_ACCESS, Condition.UNREACHABLE, Condition.DEAD})
"""The conditions of a node that could not be queried."""
WITHOUT_LINK = frozenset(
    {Condition.CONNECTING, Condition.LINK_DOWN, Condition.CANNOT_LOG_IN, Condition.CANNOT_READ_FORMAT}
)


@dataclass(frozen=True)
class NodeState:
    """The state of one node. A number is ``None`` if no server reports it.

    Attributes:
        address: The address of the node.
        condition: Its classification.
        cause: The condition in words, to be printed after the address, for example ``is loading its data``.
        in_sync: Whether it follows the master directly, with its link up and little lag.
        is_linked: Whether it receives the writes of the node that it follows, however late.
        lag_bytes: How far it is behind the master.
        received_bytes: How much of a full resync it has received or loaded.
        total_bytes: The total size of that transfer.
        activity: A text that changes when the node makes progress that the byte counts do not show.
    """

    address: Address
    condition: Condition
    cause: str
    in_sync: bool = False
    is_linked: bool = False
    lag_bytes: int | None = None
    received_bytes: int | None = None
    total_bytes: int | None = None
    activity: str = ""

    @property
    def progress(self) -> str:
        """A value that callers compare between polls to see whether the node is making progress.

        Elapsed time, connection attempts and the lag of a node that is in sync do not change it.
        """
        if self.in_sync or self.condition in WITHOUT_LINK:
            return str(self.in_sync)
        return f"{self.condition} {self.lag_bytes} {self.received_bytes} {self.activity}"


def node_state(
    snapshot: Snapshot, address: Address, max_lag_bytes: int = DEFAULT_MAX_LAG_BYTES, later: Replication | None = None
) -> NodeState:
    """Return the state of the node at an address.

    Args:
        snapshot: What all Sentinels and nodes say.
        address: Any address of the node.
        max_lag_bytes: How far behind the master a replica may be and still be in sync.
        later: A later sample of its replication. It shows whether a replica stands still.
    """
    node = snapshot.node(address) or NodeView(address, error="it was not queried", error_code="unreachable")
    if is_foreign(snapshot, address):
        return NodeState(node.address, Condition.FOREIGN, _why_foreign(snapshot, node))
    if node.replication is None:
        return _unreachable_state(snapshot, node, max_lag_bytes)
    if (
        state := _state_if_held(snapshot, node)
        or _state_if_incompatible(snapshot, node, node.replication)
        or _state_if_loading(node)
    ):
        return state
    if snapshot.same(address, snapshot.master_address):
        return _reported_master_state(node, node.replication)
    if node.replication.is_master:
        return _second_master(snapshot, node, node.replication)
    return _replica(snapshot, node, node.replication, max_lag_bytes, later)


def _why_foreign(snapshot: Snapshot, node: NodeView) -> str:
    if node.replication is not None and may_follow_our_node(snapshot, node):
        return (
            f"cannot be identified: its replication id is not the master's, and it follows {node.replication.master},"
            " which this host cannot resolve"
        )
    if node.is_master and node.was_never_followed:
        return "has restarted from its own files, or belongs to another deployment"
    return "seems to belong to another deployment"


def is_loading(node: NodeView) -> bool:
    """Return whether a node is loading its data. It refuses most commands until it has finished."""
    return node.info.get("loading", "0") != "0"


def is_unlinked_since_start(node: NodeView) -> bool:
    """Return whether a node has had no replication link since it started. Its data may be of any age."""
    own = node.replication
    if own is None:
        return False
    has_new_backlog = not own.backlog_active or own.backlog_first_offset == own.second_offset
    has_had_link = own.link_up or 0 <= own.link_down_s <= (node.uptime_s or 0)
    return node.was_never_followed and has_new_backlog and not has_had_link


def key_count(node: NodeView) -> int:
    """Return how many keys a node has in all its databases."""
    return sum(keys_by_database(node.info).values())


def link_down_s(replica: NodeView) -> int:
    """Return how many seconds a replica's link has been down, capped at the replica's uptime."""
    down_s, uptime_s = replica.replication.link_down_s if replica.replication else -1, replica.uptime_s or 0
    return min(down_s, uptime_s) if down_s >= 0 else uptime_s


def is_above_maxmemory(node: NodeView) -> bool:
    """Return whether a node uses more than ``maxmemory``. A replica ignores that limit until it is promoted."""
    limit, used, exempt = (
        _number(node, field) or 0 for field in ("maxmemory", "used_memory", "mem_not_counted_for_evict")
    )
    return 0 < limit < used - exempt


def is_memory_full(node: NodeView) -> bool:
    """Return whether a node is above ``maxmemory``, and has no key that its policy lets it evict."""
    policy = node.info.get("maxmemory_policy", "")
    has_expiries = any(",expires=0," not in value for value in node.info.values() if value.startswith("keys="))
    return is_above_maxmemory(node) and (policy == "noeviction" or (policy.startswith("volatile") and not has_expiries))


def why_cannot_save(node: NodeView) -> str:
    """Describe the failed save that blocks a node's writes, or return an empty string if there is none.

    Such a node answers writes and PING with ``-MISCONF``, or would do so as a master.
    """
    if node.info.get("aof_enabled") == "1" and node.info.get("aof_last_write_status", "ok") != "ok":
        return "it cannot write its append-only file"
    stops = node.config.get("save", "by default") != "" and node.config.get("stop-writes-on-bgsave-error") != "no"
    failed = node.info.get("rdb_last_bgsave_status", "ok") != "ok"
    return "its last BGSAVE has failed" if stops and failed else ""


# ---- a node that does not answer
# ---------------------------------------------------------------------------------------


def silence_ms(snapshot: Snapshot, address: Address) -> int | None:
    """Return the time since any Sentinel last got a valid reply from a node, or ``None`` if no Sentinel lists it."""
    return min((age_ms for _sentinel, age_ms, _flags in _pings(snapshot, address)), default=None)


def was_last_seen_loading(snapshot: Snapshot, master: Address) -> bool:
    """Return whether an unreachable master was loading its data at Sentinel's last ``INFO``."""
    return any(info.is_loading for info in snapshot.cached_infos(master)[:1])


@dataclass(frozen=True)
class Witness:
    """A server that still reaches a node: a Sentinel, the node that it replicates from, or one of its replicas."""

    name: str
    is_sentinel: bool = False
    is_upstream: bool = False


def heard_by(snapshot: Snapshot, address: Address) -> Witness | None:
    """Return a server that still reaches this node, or ``None`` if none does."""
    for sentinel, age_ms, flags in _pings(snapshot, address):
        if age_ms < DEAD_AFTER_MS and not flags & {"s_down", "o_down", "disconnected"}:
            return Witness(f"Sentinel {sentinel}", is_sentinel=True)
    return _heard_by_nodes(snapshot).get(snapshot.identity(address))


def is_heard_since(snapshot: Snapshot, sentinel: Address, silent_ms: int) -> bool:
    """Return whether a Sentinel still says hello to the others, although a server has been silent for ``silent_ms``.

    The hello must be clearly later than that server's last answer. Otherwise both may just have stopped together.
    """
    rows = (row for view in snapshot.monitoring_sentinels for row in view.peers if snapshot.same(row.address, sentinel))
    return any(row.last_hello_ms < min(HELLO_OVERDUE_MS, silent_ms - _PING_OVERDUE_MS) for row in rows)


def sentinel_behind_firewall(snapshot: Snapshot, node: NodeView) -> SentinelView | None:
    """Return a Sentinel on this node's host that refuses our connections although it runs, or ``None``."""
    silent_ms = silence_ms(snapshot, node.address) or 0
    neighbours = (view for view in snapshot.sentinels if snapshot.on_host(view.address, (node.address.host,)))
    refusing = (view for view in neighbours if view.error_kind == ErrorKind.REFUSED)
    return next((view for view in refusing if is_heard_since(snapshot, view.address, silent_ms)), None)


def has_never_reached_master(view: SentinelView) -> bool:
    """Return whether a Sentinel has had no reply from its master, knows no replica of it, and has seen no failover."""
    entry = view.master
    if entry is None or view.replicas or entry.config_epoch or entry.has_answered:
        return False
    return entry.last_ping_sent_ms >= DEAD_AFTER_MS


def is_stopped(snapshot: Snapshot, node: NodeView) -> bool:
    """Return whether a node's port is closed. Any other connection error, such as a timeout, shows nothing."""
    return node.error_kind == ErrorKind.REFUSED and sentinel_behind_firewall(snapshot, node) is None


@once_per_snapshot
def _heard_by_nodes(snapshot: Snapshot) -> dict[Address, Witness]:
    """Map each node with a live replication link to the node at the other end."""
    found = {}
    for node in snapshot.nodes:
        link = node.replication
        if link is None:
            continue
        for line in link.attached:
            if line.state == "online" and 1000 * line.lag_s < DEAD_AFTER_MS:
                found[snapshot.identity(line.address)] = Witness(f"node {node.address}", is_upstream=True)
        if link.master is not None and _hears_its_master(node, silence_ms(snapshot, link.master)):
            found[snapshot.identity(link.master)] = Witness(f"replica {node.address}")
    return found


def _pings(snapshot: Snapshot, address: Address) -> list[tuple[Address, int, frozenset[str]]]:
    """Return (Sentinel, ms since the last valid ping reply, flags) for each Sentinel that lists this node."""
    as_master = [
        (view.address, view.master.last_ok_ping_ms, view.master.flags)
        for view in snapshot.monitoring_sentinels
        if view.master is not None and snapshot.same(view.master.address, address)
    ]
    return as_master + [(view.address, row.last_ok_ping_ms, row.flags) for view, row in snapshot.rows(address)]


def _hears_its_master(node: NodeView, sentinels_silence_ms: int | None) -> bool:
    """Return whether a replica has recent traffic from its master, newer than the master's last reply to Sentinel.

    The link status is not enough: if packets are dropped, the link stays up until ``repl-timeout``.
    """
    seconds = node.info.get("master_last_io_seconds_ago", "")
    if node.replication is None or not node.replication.link_up or not seconds.isdecimal():
        return False
    is_later = sentinels_silence_ms is None or 1000 * int(seconds) + DEAD_AFTER_MS < sentinels_silence_ms
    return is_later and int(seconds) <= REPLICATION_PING_S


def _attached(snapshot: Snapshot, master: NodeView | None, address: Address) -> AttachedReplica | None:
    """Return a replica's entry in the master's ``INFO replication``, or ``None`` unless it is listed as online."""
    lines = master.replication.attached if master is not None and master.replication is not None else ()
    return next((line for line in lines if line.state == "online" and snapshot.same(line.address, address)), None)


def _describe_last_contact(snapshot: Snapshot, node: NodeView, witness: Witness) -> str:
    """Describe the last contact between ``witness`` and a node that we cannot reach.

    The witness was queried first, so its information is some seconds old if our own attempt timed out.
    """
    since_ms = silence_ms(snapshot, node.address) or 0
    if witness.is_sentinel and since_ms >= _PING_OVERDUE_MS:
        silence = f"{since_ms // 1000} s or more"
        return f"and {witness.name} has had no answer from it for {silence}, but does not see it down yet"
    has_timed_out = node.error_kind in (ErrorKind.NO_CONTACT, ErrorKind.NO_REPLY)
    if witness.is_upstream:
        # The replica has opened that connection, which does not show that it accepts any.
        return f"but it {'was just replicating' if has_timed_out else 'replicates'} from {witness.name}"
    return f"but {witness.name} {'reached it just before' if has_timed_out else 'reaches it'}"


def _unreachable_state(snapshot: Snapshot, node: NodeView, max_lag_bytes: int) -> NodeState:
    witness = heard_by(snapshot, node.address)
    if node.error_kind == ErrorKind.HANDSHAKE_CLOSED and not witness:
        # A forwarded port accepts connections, and closes them when it finds that the server is gone.
        node = replace(node, error="the connection is closed before the TLS handshake ends", error_code="unreachable")
    if node.error_code not in ("", "unreachable") or node.error_kind == ErrorKind.PROTECTED_MODE:
        return NodeState(node.address, Condition.NO_ACCESS, f"{DENIES_ACCESS}{node.error}")
    loading = "; it was last seen loading its data" if was_last_seen_loading(snapshot, node.address) else ""
    if not witness:
        since_ms = silence_ms(snapshot, node.address) or 0
        since = f", and no Sentinel that answers has reached it for {since_ms // 1000} s" if since_ms >= 1000 else ""
        return NodeState(node.address, Condition.DEAD, f"does not answer ({node.error}){since}{loading}")
    cause = f"{OUT_OF_REACH} ({node.error}), {_describe_last_contact(snapshot, node, witness)}{loading}"
    state = NodeState(node.address, Condition.UNREACHABLE, cause)
    master = snapshot.node(snapshot.master_address)
    attached = _attached(snapshot, master, node.address)
    if attached is None or master is None or master.replication is None:
        return state
    lag = max(0, master.replication.offset - attached.offset)
    # A replica that froze a moment ago looks the same. So we trust the other servers' view only for a replica that can
    # never be promoted.
    rows = [row for _view, row in snapshot.rows(node.address)]
    is_trusted = bool(rows) and all(row.priority == 0 and not row.down for row in rows)
    return replace(state, lag_bytes=lag, in_sync=is_trusted and lag <= max_lag_bytes)


# ---- a node that answers
# -----------------------------------------------------------------------------------------------


def hold_cause(node: NodeView) -> str:
    """Explain why ``recover`` keeps a node from replicating, as the rest of a sentence that begins with its address."""
    why = "to keep data that the master may lack" if is_held_as_diverged(node) else "until a recovery has finished"
    return f"is held {why}, so its replication is blocked"


def _state_if_held(snapshot: Snapshot, node: NodeView) -> NodeState | None:
    if not is_held(node) or snapshot.same(node.address, snapshot.master_address):
        return None
    return NodeState(node.address, Condition.HELD, hold_cause(node))


def _state_if_incompatible(snapshot: Snapshot, node: NodeView, replication: Replication) -> NodeState | None:
    """Return the state of a replica that cannot read its master's RDB format, or ``None`` for any other node.

    Such a replica repeats the full resync forever, which must not be mistaken for progress.
    """
    master = snapshot.node(replication.master)
    is_reported = snapshot.same(replication.master, snapshot.master_address)
    if master is None or not (is_reported and master.is_master) or is_loading(master):
        return None
    if not cannot_load(node, master):
        return None
    if replication.link_up or (is_loading(node) and not replication.sync_in_progress):
        return None
    versions = f"{node.product} {node.dotted_version} cannot read the data of {master.product} {master.dotted_version}"
    return NodeState(node.address, Condition.CANNOT_READ_FORMAT, f"has no link to {replication.master}: {versions}")


def _state_if_loading(node: NodeView) -> NodeState | None:
    if not is_loading(node) and node.info.get("async_loading") != "1":
        return None
    loaded, total = (_number(node, name) for name in ("loading_loaded_bytes", "loading_total_bytes"))
    cause = "is loading its data" + ("" if loaded is None else f": {_amount(loaded, total)}")
    return NodeState(node.address, Condition.LOADING, cause, received_bytes=loaded, total_bytes=total)


def _reported_master_state(node: NodeView, replication: Replication) -> NodeState:
    if not replication.is_master:
        return NodeState(
            node.address, Condition.DEMOTED, f"is reported as master but is a replica of {replication.master}"
        )
    if why := why_cannot_save(node):
        return NodeState(node.address, Condition.CANNOT_SAVE, f"cannot save: {why}")
    return NodeState(node.address, Condition.MASTER, "is the master")


def _second_master(snapshot: Snapshot, node: NodeView, replication: Replication) -> NodeState:
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.is_master:
        is_reported = any(snapshot.same(view.current, node.address) for view in snapshot.monitoring_sentinels)
        who = "not every Sentinel" if is_reported else "no Sentinel that answers"
        return NodeState(node.address, Condition.SECOND_MASTER, f"is a master, but {who} reports it as one")
    apart = written_apart(master.replication, replication)
    since = f", with {apart:,} bytes of replication history that {master.address} lacks" if apart else ""
    return NodeState(node.address, Condition.SECOND_MASTER, f"is a second master{since}")


def _replica(
    snapshot: Snapshot, node: NodeView, replication: Replication, max_lag_bytes: int, later: Replication | None
) -> NodeState:
    followed = snapshot.node(replication.master)
    state = link_fault(snapshot, node, replication, followed) or replace(
        _linked(snapshot, node, replication, followed, max_lag_bytes, later), is_linked=True
    )
    if snapshot.master_address is not None and not snapshot.same(replication.master, snapshot.master_address):
        # Keep the byte counts: a resync from the wrong node still counts as progress.
        whom = "itself" if snapshot.same(replication.master, node.address) else replication.master
        which = "which this host cannot resolve" if is_unresolved(snapshot, replication.master) else "not the master"
        cause = f"follows {whom}, {which}" + ("" if state.in_sync else f", and {state.cause}")
        return replace(state, condition=Condition.FOLLOWS_ANOTHER, cause=cause, in_sync=False)
    if state.in_sync and (why := why_cannot_save(node)):
        return replace(state, condition=Condition.CANNOT_SAVE, cause=f"cannot save: {why}")
    return state


def link_fault(
    snapshot: Snapshot, node: NodeView, replication: Replication, master: NodeView | None
) -> NodeState | None:
    """Return the state of a replica whose link is down, stale or resyncing, or ``None`` if the link works.

    ``replication`` is the replica's ``INFO replication``. It and ``master`` are separate arguments so that a switchover
    can pass replies that are newer than ``snapshot``.
    """
    if replication.sync_in_progress or not replication.link_up:
        return _unlinked(snapshot, node, replication, master)
    if master is None:
        return None
    if master.replication is not None:
        stale = replication.why_link_is_stale(master.replication)
    else:
        is_dead = master.error_code == "unreachable" and not heard_by(snapshot, master.address)
        stale = "that node does not answer" if is_dead else ""
    cause = f"reports its link to {replication.master} as up, but {stale}"
    return NodeState(node.address, Condition.LINK_DOWN, cause) if stale else None


def _linked(
    snapshot: Snapshot,
    node: NodeView,
    replication: Replication,
    master: NodeView | None,
    max_lag_bytes: int,
    later: Replication | None,
) -> NodeState:
    address = node.address
    if master is None or master.replication is None:
        return NodeState(address, Condition.IN_SYNC, f"follows {replication.master}", in_sync=True)
    lag = lag_bytes(snapshot, replication)
    if why := _why_behind(snapshot, node, replication, master.replication, later):
        return NodeState(address, Condition.BEHIND, why, lag_bytes=lag)
    if lag is not None and lag > max_lag_bytes:
        cause = f"is {lag} bytes behind the master, {max_lag_bytes} are allowed"
        return NodeState(address, Condition.BEHIND, cause, lag_bytes=lag)
    behind = "" if lag is None else f", {lag} bytes behind"
    return NodeState(address, Condition.IN_SYNC, f"follows {replication.master}{behind}", in_sync=True, lag_bytes=lag)


def _why_behind(
    snapshot: Snapshot, node: NodeView, replica: Replication, master: Replication, later: Replication | None
) -> str:
    """Return a phrase such as "is stuck at offset N" if a replica is not keeping up, or else an empty string.

    ``replica`` and ``master`` are the two nodes' ``INFO replication``. ``later`` is a later sample from the replica.
    """
    if later is not None and later.applied_offset < master.offset and later.applied_offset <= replica.applied_offset:
        return f"is stuck at offset {later.applied_offset}, the master was at {master.offset}"
    seen = (text for address, text in snapshot.stuck.items() if snapshot.same(address, node.address))
    return next((f"does not keep up ({text})" for text in seen), "")


def _unlinked(snapshot: Snapshot, node: NodeView, replication: Replication, master: NodeView | None) -> NodeState:
    address, no_link = node.address, f"has no link to {replication.master}"
    if replication.sync_in_progress:
        return _syncing(snapshot, node, replication, master)
    needs_password = master is not None and master.is_master and master.password_set
    if needs_password and node.master_auth_set is False and node.setting("tls-replication") != "yes":
        return NodeState(
            address,
            Condition.CANNOT_LOG_IN,
            f"{no_link}: the master needs a password, and the replica has no masterauth",
        )
    if node.role is not None and node.role.link in ("connecting", "handshake", "sync"):
        return NodeState(address, Condition.CONNECTING, f"{no_link}, and is connecting ({node.role.link})")
    since = f" for {replication.link_down_s} s" if replication.link_down_s >= 0 else ""
    return NodeState(address, Condition.LINK_DOWN, f"{no_link}{since}")


def _syncing(snapshot: Snapshot, node: NodeView, replication: Replication, master: NodeView | None) -> NodeState:
    if master is None or not _is_saving_for(snapshot, master, node):
        return _receiving(node, replication, saved_keys="")
    saved_keys = _saved_keys(master)
    # In a diskless synchronization the master sends while it saves, and shows ``wait_bgsave`` until all is sent.
    if replication.sync_read_bytes > 0:
        return _receiving(node, replication, saved_keys)
    cause = "waits until the master has saved its data"
    if saved_keys:
        cause += f": {saved_keys}"
    # Some servers report only the duration of a save, so a running save always counts as progress.
    activity = f"{saved_keys}/{master.info.get('rdb_current_bgsave_time_sec', '')}"
    return NodeState(node.address, Condition.WAITING_FOR_SNAPSHOT, cause, activity=activity)


def _is_saving_for(snapshot: Snapshot, master: NodeView, replica: NodeView) -> bool:
    """Return whether the master lists this replica as waiting for a save of the master's data."""
    if master.replication is None:
        return False
    lines = master.replication.attached
    return any(line.state == "wait_bgsave" and snapshot.same(line.address, replica.address) for line in lines)


def _receiving(node: NodeView, replication: Replication, saved_keys: str) -> NodeState:
    """Return the state of a replica that receives a full copy. ``saved_keys`` is the master's progress, if known."""
    # In a diskless synchronization nobody knows the size beforehand. The server then says 0.
    total = replication.sync_total_bytes if replication.sync_total_bytes > 0 else None
    is_received_known = total is not None or replication.sync_read_bytes > 0
    received = replication.sync_read_bytes if is_received_known else None
    if received is None and replication.sync_left_bytes > 0:
        left = f"{replication.sync_left_bytes:,} bytes left"
        return NodeState(node.address, Condition.SYNCING, f"is in a full synchronization: {left}", activity=left)
    cause = f"is in a full synchronization: {_amount(received, total)} received"
    if saved_keys and total is None:
        cause += f", {saved_keys}"
    return NodeState(node.address, Condition.SYNCING, cause, received_bytes=received, total_bytes=total)


def _saved_keys(master: NodeView) -> str:
    done, total = (_number(master, f"current_save_keys_{name}") or 0 for name in ("processed", "total"))
    return f"{done:,} of {total:,} keys ({100 * done // total} %)" if total else ""


def _number(node: NodeView, name: str) -> int | None:
    value = node.info.get(name, "")
    return int(value) if value.isdecimal() else None


def _amount(received: int | None, total: int | None) -> str:
    if received is None:
        return "0 bytes"
    return (
        f"{received:,} of {total:,} bytes ({min(100, 100 * received // total)} %)" if total else f"{received:,} bytes"
    )
