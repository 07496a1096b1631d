# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replies of SENTINEL, INFO and ROLE, and events of Sentinel, as frozen dataclasses.

Pure. What the servers call ``slave`` is called ``replica`` from here on. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from .address import Address
from .reply_forms import is_port

NEVER_MS = 2**53
"""The age in milliseconds that stands for never."""

_SAME_MOMENT_MS = 5
"""Sentinel reads its clock anew for each age that it sets or prints. So the ages of one moment differ a little."""
_CERTAINLY_LATER_MS = 100
_SAFE_AS_REPLICA_MS = 7_000
"""Sentinel's ``INFO`` period, less three seconds for the promotion and for an ``INFO`` that is sent late."""

HELLO_CHANNEL = "__sentinel__:hello"
HELLO_PROBE = ("PUBLISH", HELLO_CHANNEL, "x")
"""A harmless command that tests whether a Sentinel lets us publish hello messages.

The Sentinel answers 1 and discards the message, because a real hello has eight fields (seen on Redis 6.0, 7.0 and
Valkey 9.1).
"""


def _map(reply: Sequence[Any]) -> dict[str, str]:
    return {str(key): str(value) for key, value in zip(reply[::2], reply[1::2])}


def _number(fields: Mapping[str, str], name: str, default: int = 0) -> int:
    try:
        return int(fields.get(name, default))
    except ValueError:
        return default


def _port(fields: Mapping[str, str], name: str) -> int:
    """Return a field as a TCP port, or 0 if it is not a valid one. A replica may announce any number."""
    return int(fields[name]) if is_port(fields.get(name)) else 0


def _is_ping_refused(fields: Mapping[str, str]) -> bool:
    """Return whether a node answers a Sentinel's pings with errors.

    The sign is a reply that is newer than the oldest ping which still lacks a valid answer.
    """
    sent_ms = _number(fields, "last-ping-sent")
    return _number(fields, "last-ping-reply", sent_ms) + _SAME_MOMENT_MS < sent_ms


def _info_age_ms(fields: Mapping[str, str]) -> int:
    """Return the age of the last INFO that a Sentinel received from a node.

    Since Redis 6.2, 0 means never, or that the INFO arrived in this very millisecond. In the second case the run id is
    known. Redis 6.0 prints the whole Unix time for never.
    """
    age_ms = _number(fields, "info-refresh")
    never = age_ms > 10**12 or (age_ms == 0 and not fields.get("runid"))
    return NEVER_MS if never else age_ms


@dataclass(frozen=True)
class MasterEntry:
    """``SENTINEL MASTER``: what a Sentinel knows of the master."""

    name: str
    address: Address
    run_id: str
    flags: frozenset[str]
    config_epoch: int
    quorum: int
    down_after_ms: int
    failover_timeout_ms: int
    parallel_syncs: int
    known_replicas: int
    known_peers: int
    failover_state: str
    info_age_ms: int
    role_reported: str
    last_ok_ping_ms: int = 0
    client_reconfig_script: bool = False
    """Whether this Sentinel calls a script when it changes the master."""
    last_ping_sent_ms: int = 0
    """How long ago the oldest ping was sent that has no answer yet. 0 if there is none."""
    down_for_ms: int = 0
    """For how long this Sentinel has seen the master as down (``s-down-time``)."""
    role_reported_ms: int = 0
    """For how long this Sentinel has seen the master in ``role_reported``."""
    is_ping_refused: bool = False
    notification_script: bool = False

    @property
    def has_answered(self) -> bool:
        """Return whether this Sentinel has had a valid reply from the master since it began monitoring that node.

        Monitoring begins when the Sentinel starts, and after each failover. It then clears the run id and resets both
        ping timers. The flag ``disconnected`` is not enough, because it flickers when the login fails.
        """
        is_answered_now = self.last_ping_sent_ms == 0 and "disconnected" not in self.flags
        was_answered = self.last_ok_ping_ms - self.last_ping_sent_ms > _CERTAINLY_LATER_MS
        return bool(self.run_id) or is_answered_now or was_answered

    @property
    def failover_in_progress(self) -> bool:
        return "failover_in_progress" in self.flags

    @property
    def link_down_limit_ms(self) -> int:
        """Return how long a replica's link may be down before Sentinel won't promote it (``sentinelSelectSlave``)."""
        return 10 * self.down_after_ms + self.down_for_ms

    @property
    def coordinated(self) -> bool:
        """Return whether the failover in progress is ``COORDINATED``, in which the nodes swap roles (Valkey 9)."""
        return "coordinated_failover" in self.flags

    @property
    def objectively_down(self) -> bool:
        return "o_down" in self.flags

    def may_soon_be_down(self, age_ms: float = 0) -> bool:
        """Return whether this Sentinel may call its master down for being a replica, before it asks for the role again.

        It does so two ``INFO`` periods after down-after has passed (``sentinelCheckSubjectivelyDown``), and sees a
        promotion up to one period late. ``age_ms`` is the age of this reply.
        """
        return (
            self.role_reported == "slave" and self.role_reported_ms + age_ms > self.down_after_ms + _SAFE_AS_REPLICA_MS
        )


def parse_master_entry(reply: Sequence[Any]) -> MasterEntry:
    """Read the reply of ``SENTINEL MASTER name`` (RESP2)."""
    fields = _map(reply)
    return MasterEntry(
        name=fields.get("name", ""),
        address=Address(fields.get("ip", ""), _port(fields, "port")),
        run_id=fields.get("runid", ""),
        flags=frozenset(fields.get("flags", "").split(",")),
        config_epoch=_number(fields, "config-epoch"),
        quorum=_number(fields, "quorum"),
        down_after_ms=_number(fields, "down-after-milliseconds"),
        failover_timeout_ms=_number(fields, "failover-timeout"),
        parallel_syncs=_number(fields, "parallel-syncs", 1),
        known_replicas=_number(fields, "num-slaves"),
        known_peers=_number(fields, "num-other-sentinels"),
        failover_state=fields.get("failover-state", ""),
        info_age_ms=_info_age_ms(fields),
        role_reported=fields.get("role-reported", ""),
        last_ok_ping_ms=_number(fields, "last-ok-ping-reply"),
        client_reconfig_script=bool(fields.get("client-reconfig-script")),
        notification_script=bool(fields.get("notification-script")),
        last_ping_sent_ms=_number(fields, "last-ping-sent"),
        down_for_ms=_number(fields, "s-down-time"),
        role_reported_ms=_number(fields, "role-reported-time"),
        is_ping_refused=_is_ping_refused(fields),
    )


@dataclass(frozen=True)
class ReplicaEntry:
    """One row of ``SENTINEL REPLICAS``: what a Sentinel knows of a replica."""

    address: Address
    run_id: str
    flags: frozenset[str]
    link_up: bool
    link_down_ms: int
    master: Address
    priority: int
    offset: int
    info_age_ms: int
    last_ok_ping_ms: int
    announced: bool
    role_reported: str = "slave"
    is_ping_refused: bool = False

    @property
    def down(self) -> bool:
        return bool(self.flags & {"s_down", "o_down", "disconnected"})

    @property
    def is_linked(self) -> bool:
        """Return whether the Sentinel can reach the replica, and last saw its replication link up."""
        return self.link_up and not self.down


def parse_replica_entries(reply: Sequence[Sequence[Any]]) -> tuple[ReplicaEntry, ...]:
    """Read the reply of ``SENTINEL REPLICAS name`` (``SLAVES`` on 5.0), RESP2."""
    entries = []
    for row in reply:
        fields = _map(row)
        if _port(fields, "port") == 0:
            # Somebody copied the data of the master, for example with redis-cli --rdb. Sentinel lists such a client
            # until SENTINEL RESET.
            continue
        entries.append(
            ReplicaEntry(
                address=Address(fields.get("ip", ""), _port(fields, "port")),
                run_id=fields.get("runid", ""),
                flags=frozenset(fields.get("flags", "").split(",")),
                link_up=fields.get("master-link-status") == "ok",
                link_down_ms=_number(fields, "master-link-down-time"),
                master=Address(fields.get("master-host", ""), _port(fields, "master-port")),
                priority=_number(fields, "slave-priority", 100),
                offset=_number(fields, "slave-repl-offset"),
                info_age_ms=_info_age_ms(fields),
                last_ok_ping_ms=_number(fields, "last-ok-ping-reply"),
                announced=fields.get("replica-announced", "1") != "0",
                role_reported=fields.get("role-reported", "slave"),
                is_ping_refused=_is_ping_refused(fields),
            )
        )
    return tuple(sorted(entries, key=lambda entry: entry.address))


@dataclass(frozen=True)
class PeerEntry:
    """One row of ``SENTINEL SENTINELS``: what a Sentinel knows of another Sentinel."""

    address: Address
    run_id: str
    flags: frozenset[str]
    last_hello_ms: int
    last_ok_ping_ms: int = 0

    @property
    def down(self) -> bool:
        return bool(self.flags & {"s_down", "o_down", "disconnected"})


def parse_peer_entries(reply: Sequence[Sequence[Any]]) -> tuple[PeerEntry, ...]:
    """Read the reply of ``SENTINEL SENTINELS name`` (RESP2)."""
    entries = []
    for row in reply:
        fields = _map(row)
        entries.append(
            PeerEntry(
                address=Address(fields.get("ip", ""), _port(fields, "port")),
                run_id=fields.get("runid", ""),
                flags=frozenset(fields.get("flags", "").split(",")),
                last_hello_ms=_number(fields, "last-hello-message"),
                last_ok_ping_ms=_number(fields, "last-ok-ping-reply"),
            )
        )
    return tuple(sorted(entries, key=lambda entry: entry.address))


def parse_info(text: str) -> dict[str, str]:
    """Read the reply of ``INFO``: every ``name:value`` line of every section."""
    fields = {}
    for line in text.splitlines():
        name, colon, value = line.partition(":")
        if colon and not line.startswith("#"):
            fields[name] = value
    return fields


def parse_version(text: str) -> tuple[int, int, int]:
    """Read a version such as ``7.0.15`` or ``7.0.0-rc1``; (0, 0, 0) if the text has none."""
    found = re.match(r"(\d+)\.(\d+)(?:\.(\d+))?", text)
    return (int(found[1]), int(found[2]), int(found[3] or 0)) if found else (0, 0, 0)


@dataclass(frozen=True)
class AttachedReplica:
    """One ``slaveN:`` line of a node's ``INFO replication``."""

    address: Address
    state: str
    offset: int
    lag_s: int


@dataclass(frozen=True)
class Position:
    """A place in the replication stream that ``replid`` names. Offsets of different replids cannot be compared."""

    replid: str
    offset: int

    def __str__(self) -> str:
        return str(self.offset)


@dataclass(frozen=True)
class Replication:
    """``INFO replication`` of a data node."""

    role: str
    replid: str
    replid2: str
    offset: int
    applied_offset: int
    second_offset: int
    master: Address | None
    link_up: bool
    link_down_s: int
    sync_in_progress: bool
    sync_read_bytes: int
    sync_left_bytes: int
    sync_total_bytes: int
    read_only: bool
    priority: int
    failover_state: str
    backlog_active: bool
    backlog_size: int
    backlog_first_offset: int
    backlog_bytes: int
    attached: tuple[AttachedReplica, ...]
    good_replicas: int | None = None
    """How many replicas count for ``min-replicas-to-write``. ``None`` if that setting is off."""

    @property
    def position(self) -> Position:
        return Position(self.replid, self.offset)

    def has_applied(self, wanted: Position) -> bool:
        """Return whether this replica has applied all writes up to the replication id and offset in ``wanted``."""
        return self.replid == wanted.replid and self.applied_offset >= wanted.offset

    def continues(self, wanted: Position) -> bool:
        """Return whether the node had reached the offset in ``wanted`` under its previous replication id."""
        return self.replid2 == wanted.replid and self.second_offset > wanted.offset

    def holds(self, wanted: Position) -> bool:
        """Return whether the node has all writes up to ``wanted``, under its current or previous replication id."""
        return self.has_applied(wanted) or self.continues(wanted)

    @property
    def began_at_offset(self) -> int:
        """Return the offset at which the node got its current replication id, for example by being promoted.

        If the node does not report that, return its current offset as an upper bound.
        """
        return self.second_offset - 1 if self.second_offset > 0 else self.offset

    def began_behind(self, other: Replication) -> bool:
        """Return whether this node's replication id differs from ``other``'s, and began at an offset below ``other``'s.

        For example, a replica that was promoted at offset 900 lacks the last writes of a master that reached 1000.
        """
        return self.replid != other.replid and self.began_at_offset < other.offset

    def has_broken_with(self, old_master: Replication) -> bool:
        """Return whether this master may have lost the old master's data by a restart.

        For example, a replica is promoted, crashes, and comes back empty or with an old dump file. A full resync from a
        node that restarted counts too.

        A server remembers only two replication ids. Offsets, however, continue across all promotions, and only drop in
        a restart.

        Args:
            old_master: What the old master said earlier. It may have been a replica by then.
        """
        if self.second_offset > 0 and self.replid2 in (old_master.replid, old_master.replid2):
            # From Redis 7.0 on, a master that loads a dump file goes on with the replid of that file. A replica that
            # only lags keeps its backlog.
            ended_at = old_master.offset if self.replid2 == old_master.replid else old_master.began_at_offset
            has_new_backlog = not self.backlog_active or self.backlog_first_offset == self.second_offset
            return not old_master.is_master and has_new_backlog and self.began_at_offset < ended_at
        if self.second_offset <= 1 and (not old_master.is_master or self.replid != old_master.replid):
            # It has taken over nothing from another node. Its offset shows nothing: its own writes count there, and the
            # old master may have copied it. Two promotions at offset 0 look the same, and a master can hold data at
            # offset 0. So that case is in doubt, too.
            return True
        return self.began_behind(old_master)

    def why_link_is_stale(self, master: Replication) -> str:
        """Return why this replica's link may be dead although reported as up, or an empty string if it looks fine.

        A node disconnects its replicas when it is promoted. If the network is cut just then, a replica does not notice.
        A replica that has really reconnected has the same replication id as ``master``.
        """
        if master.is_master and self.replid != master.replid:
            return "its replication id differs from the master's, so the link may be dead"
        return ""

    @property
    def is_master(self) -> bool:
        return self.role == "master"


def _link_down_s(fields: Mapping[str, str]) -> int:
    """Return how many seconds a replica's link has been down, or -1 if it is up or has never been up.

    Up to Redis 6.0, a link that has never been up is reported as down since 1970.
    """
    seconds = _number(fields, "master_link_down_since_seconds", -1)
    return seconds if seconds < 10**9 else -1


def parse_replication(fields: Mapping[str, str]) -> Replication:
    """Read the replication section of a parsed ``INFO``."""
    attached = []
    for name, value in fields.items():
        if name.startswith("slave") and name[5:].isdigit():
            parts = dict(part.split("=", 1) for part in value.split(",") if "=" in part)
            attached.append(
                AttachedReplica(
                    address=Address(parts.get("ip", ""), _port(parts, "port")),
                    state=parts.get("state", ""),
                    offset=_number(parts, "offset"),
                    lag_s=_number(parts, "lag"),
                )
            )
    is_replica = "master_host" in fields
    return Replication(
        role="replica" if fields.get("role") == "slave" else fields.get("role", ""),
        replid=fields.get("master_replid", ""),
        replid2=fields.get("master_replid2", ""),
        offset=_number(fields, "master_repl_offset"),
        applied_offset=_number(fields, "slave_repl_offset", -1),
        second_offset=_number(fields, "second_repl_offset", -1),
        master=Address(fields["master_host"], _port(fields, "master_port")) if is_replica else None,
        link_up=fields.get("master_link_status") == "up",
        link_down_s=_link_down_s(fields),
        sync_in_progress=fields.get("master_sync_in_progress") == "1",
        sync_read_bytes=_number(fields, "master_sync_read_bytes"),
        sync_left_bytes=_number(fields, "master_sync_left_bytes", -1),
        sync_total_bytes=_number(fields, "master_sync_total_bytes", -1),
        read_only=fields.get("slave_read_only", "1") == "1",
        priority=_number(fields, "slave_priority", -1),
        failover_state=fields.get("master_failover_state", "no-failover"),
        backlog_active=fields.get("repl_backlog_active") == "1",
        backlog_size=_number(fields, "repl_backlog_size"),
        backlog_first_offset=_number(fields, "repl_backlog_first_byte_offset"),
        backlog_bytes=_number(fields, "repl_backlog_histlen"),
        attached=tuple(attached),
        good_replicas=_number(fields, "min_slaves_good_slaves") if "min_slaves_good_slaves" in fields else None,
    )


@dataclass(frozen=True)
class Role:
    """``ROLE`` of a data node.

    ``link`` is the state of a replica's link to its master; ``connected`` means that it works.
    """

    role: str
    offset: int
    master: Address | None = None
    link: str = ""

    @property
    def is_master(self) -> bool:
        return self.role == "master"


def parse_role(reply: Sequence[Any]) -> Role:
    """Read the reply of ``ROLE``."""
    if reply[0] == "slave":
        return Role("replica", int(reply[4]), Address(str(reply[1]), int(reply[2])), str(reply[3]))
    return Role(str(reply[0]), int(reply[1]) if reply[0] == "master" else 0)


BLOCKING_READS = frozenset(
    {"blpop", "brpop", "brpoplpush", "blmove", "blmpop", "bzpopmin", "bzpopmax", "bzmpop", "xread", "xreadgroup"}
)
"""The commands in which workers wait for a job.

``WAIT`` blocks too, but follows a write that a library may resend with it.
"""
OWN_NAME_PREFIX = "redis_ha.sentinel:"
"""How the names of this collection's connections begin."""
_SENTINEL_NAME = re.compile(r"sentinel-[0-9a-f]{8}-(cmd|pubsub)")
_CLIENT_FIELD = re.compile(r" (id|addr|laddr|name|age|idle|flags|db|qbuf|obl|oll|cmd|user|lib-name|lib-ver)=(\S*)")


class ClientRow(NamedTuple):
    """One line of ``CLIENT LIST``.

    Attributes:
        flags: ``b`` marks a connection whose command waits, ``x`` one inside ``MULTI``, and ``M`` the link to the
            master.
        command: The command that waits, or else the last one.
        library: What the client calls its library. Before Redis 7.2 it is seldom known.
        has_input: Whether it has sent more than the server has run.
        has_output: Whether the server has replies for it that are not sent yet. Closing the connection discards them.
        local_port: The server's port that it has connected to, at ``local_host``. Empty before Redis 6.2.
    """

    id: int
    name: str
    address: str
    user: str = ""
    flags: str = ""
    command: str = ""
    age_s: int = 10**9
    idle_s: int = 10**9
    database: int = 0
    library: str = ""
    library_version: str = ""
    has_input: bool = False
    has_output: bool = False
    local_port: str = ""
    local_host: str = ""

    @property
    def host(self) -> str:
        """Return the client's IP address without the port. Behind a proxy, that is the proxy's address."""
        return self.address.rpartition(":")[0].strip("[]")

    @property
    def is_ordinary(self) -> bool:
        """Return whether the client is neither a replica, nor a master, nor a subscriber."""
        return self.flags == "N"

    @property
    def is_sentinel(self) -> bool:
        """Return whether the connection is a Sentinel's, judging by its client name.

        Each Sentinel reconnects to an old master once it learns that the node is a replica.
        """
        return _SENTINEL_NAME.fullmatch(self.name) is not None

    @property
    def is_application(self) -> bool:
        """Return whether the client is an application: no replica, master, monitor, Sentinel or this collection."""
        return set(self.flags).isdisjoint("SMO") and not self.is_sentinel and not self.name.startswith(OWN_NAME_PREFIX)

    @property
    def is_subscriber(self) -> bool:
        return "P" in self.flags

    @property
    def is_waiting(self) -> bool:
        """Return whether the client is blocked, either in a blocking command or by ``CLIENT PAUSE``."""
        return "b" in self.flags

    @property
    def is_in_transaction(self) -> bool:
        return "x" in self.flags

    @property
    def is_blocked(self) -> bool:
        """Return whether the client is waiting in a blocking read such as ``BLPOP``. Nothing blocks in ``MULTI``."""
        return self.is_waiting and self.command in BLOCKING_READS and not self.is_in_transaction


def parse_client_list(text: str) -> tuple[ClientRow, ...]:
    """Read the reply of ``CLIENT LIST``."""
    return tuple(map(_client_row, text.splitlines()))


_LIBRARY_IN_NAME = re.compile(r"\((SE\.Redis)-v([0-9.]+)\)$")
"""Matches StackExchange.Redis' default client name, which reveals the library even before Redis 7.2."""


# While writes wait, most lines are the same as in the listing before the fence.
@functools.lru_cache(maxsize=8192)
def _client_row(line: str) -> ClientRow:
    fields = dict(_CLIENT_FIELD.findall(f" {line}"))
    library, version = fields.get("lib-name", ""), fields.get("lib-ver", "")
    if not library and (named := _LIBRARY_IN_NAME.search(fields.get("name", ""))):
        library, version = named.groups()
    return ClientRow(
        _number(fields, "id"),
        fields.get("name", ""),
        fields.get("addr", ""),
        fields.get("user", ""),
        fields.get("flags", ""),
        fields.get("cmd", ""),
        _number(fields, "age", 10**9),
        _number(fields, "idle", 10**9),
        _number(fields, "db"),
        library,
        version,
        fields.get("qbuf", "0") != "0",
        fields.get("obl", "0") != "0" or fields.get("oll", "0") != "0",
        fields.get("laddr", "").rpartition(":")[2],
        fields.get("laddr", "").rpartition(":")[0].strip("[]"),
    )


SENTINEL_SUBSCRIBER = re.compile(r"sentinel-([0-9a-f]{8})-pubsub")
"""The name of the connection on which a Sentinel hears the others (``sentinelSetClientName``).

It contains the beginning of the run id.
"""


def parse_watchers(text: str) -> dict[str, int]:
    """Count each Sentinel's pub/sub connections in a ``CLIENT LIST`` reply, by the first eight digits of its run id."""
    found = (SENTINEL_SUBSCRIBER.fullmatch(row.name) for row in parse_client_list(text))
    return dict(Counter(match[1] for match in found if match))


@dataclass(frozen=True, order=True)
class Hello:
    """What a Sentinel says of itself and of one of its masters on ``__sentinel__:hello``."""

    sentinel: Address
    run_id: str
    master_name: str
    master: Address


def parse_hello(text: str) -> Hello | None:
    """Parse a Sentinel hello message, or return ``None`` if the text is not one.

    The format is ``ip,port,runid,current_epoch,name,master_ip,master_port,master_config_epoch``.
    """
    words = text.split(",")
    if len(words) != 8 or not (is_port(words[1]) and is_port(words[6])):
        return None
    return Hello(Address(words[0], int(words[1])), words[2], words[4], Address(words[5], int(words[6])))


@dataclass(frozen=True)
class Event:
    """One pub/sub event of a Sentinel, such as ``+sdown``: channel, payload, and the master and server concerned."""

    channel: str
    payload: str
    master_name: str
    instance: Address | None


def parse_event(channel: str, payload: str) -> Event:
    """Parse a pub/sub event of a Sentinel. The payload formats are those of ``sentinelEvent`` in Sentinel's source."""
    words = payload.split()
    name = ""
    instance = None
    if channel == "+switch-master" and len(words) >= 5:
        name, instance = words[0], _event_address(words[3], words[4])
    elif words and words[0] == "master" and len(words) >= 4:
        name, instance = words[1], _event_address(words[2], words[3])
    elif words and words[0] in {"slave", "sentinel"} and len(words) >= 4:
        instance = _event_address(words[2], words[3])
        if len(words) >= 6 and words[4] == "@":
            name = words[5]
    # Before 6.2 the text ends with the value that was set, which may be a password.
    shown = " ".join(words[:5]) if channel == "+set" else payload
    return Event(channel, shown, name, instance)


def _event_address(host: str, port: str) -> Address | None:
    return Address(host.strip("[]"), int(port)) if is_port(port) else None
