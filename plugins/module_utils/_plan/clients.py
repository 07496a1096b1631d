# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the table of the old master's clients, and forecasts the errors that each will see in a switchover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from .._model.abridged import abridged
from .._model.address import Address
from .._model.identity import own_nodes
from .._model.libraries import ACTIVE_S, PROXY_DELAY, Closed, Library, library_name, library_of, parse_library_rules
from .._model.notes import warning
from .._model.refusals import clients_in_words, may_write
from .._model.release import Release
from .._model.replies import ClientRow
from .._model.snapshot import NodeView, Snapshot

MAX_GROUPS = 50
"""The maximum number of rows in the table of clients. One more row sums up the rest."""
LONGEST_NAME = 80
OTHER_HOSTS = "other hosts"
_UNKNOWN_LIBRARY_BEHAVIOR = Library(
    "depends on the library: some take seconds to retry. For a forecast, set client_libraries"
)
_CLIENT_RESENDS_MESSAGE = "usually no error outside transactions: the library resends writes after its reconnect delay"
_WRITES_REFUSED_MESSAGE = "every write can fail until the switchover is over, with NOREPLICAS or READONLY"
HANDSHAKE_COMMANDS = frozenset({"NULL", "auth", "ping", "info", "role", "replconf", "psync", "quit"})
"""Values of ``cmd`` in ``CLIENT LIST`` that do not prove an application's traffic.

Health checks send them too, as do Sentinels and replicas while connecting.
"""
_MONITORING = frozenset({"client", "cluster", "command", "config", "dbsize", "hello", "latency", "memory", "slowlog"})
_STAYS_ON_SOCKET = (
    "stays on the old master, where every write fails, unless it is a proxy whose clients follow the master"
)
_REDISSON_LOCK_COMMANDS = frozenset({"hexists", "hincrby", "pexpire", "wait"})
"""The commands that Redisson's locks run. Redisson sets no ``lib-name``, so it is detected by these."""
_REDISSON_POOL = 24
"""By default Redisson keeps at least this many connections to the master."""


@dataclass(frozen=True)
class ClientGroup:
    """The connections of one host, user and library.

    ``library`` is empty if the client or the server does not tell it.
    """

    host: str
    user: str
    library: str
    connections: int
    blocked: int
    subscribed: int
    effect: str
    reached_new_master: bool | None = None

    def as_result(self) -> dict[str, Any]:
        return dict(vars(self))


def rows_of(master: NodeView | None) -> tuple[ClientRow, ...]:
    """Return the applications' connections in a master's ``CLIENT LIST``.

    The result is empty if that could not be read.
    """
    clients = master.profile.clients if master is not None and master.profile is not None else None
    return clients.rows if clients is not None else ()


def may_have_proxy(master: NodeView | None) -> bool:
    """Return whether a master has run ``QUIT``, with which the health checks of proxies end. Shown from Redis 7.0 on."""
    return master is not None and master.profile is not None and "quit" in master.profile.commands


def group_key(row: ClientRow) -> tuple[str, str, str]:
    """Return the host, user and library of a ``CLIENT LIST`` row, by which connections are grouped for the user."""
    return row.host, row.user[:LONGEST_NAME], f"{library_name(row)} {row.library_version}".strip()[:LONGEST_NAME]


def client_groups(
    rows: Iterable[ClientRow], release: Release | None, fence_refuses: bool = False, has_proxy: bool = False
) -> tuple[ClientGroup, ...]:
    """Group connections by host, user and library, largest first, and predict the errors that each group will see.

    ``release`` says when and how clients are disconnected. It is ``None`` if the module does not stop writes, and then
    nothing is predicted. ``fence_refuses`` says that ``min-replicas-to-write`` rejects writes instead of pausing them,
    so every write can fail, whatever the library. ``has_proxy`` says that clients may come through a proxy.
    """
    grouped: dict[tuple[str, str, str], list[ClientRow]] = {}
    for row in rows:
        grouped.setdefault(group_key(row), []).append(row)
    ranked = sorted(grouped.items(), key=lambda key_and_rows: (-len(key_and_rows[1]), key_and_rows[0]))
    groups = [
        _client_group(*key, members, _expected_errors(members, release, fence_refuses, has_proxy) if release else "")
        for key, members in ranked[:MAX_GROUPS]
    ]
    if rest := [row for _key, members in ranked[MAX_GROUPS:] for row in members]:
        groups.append(_client_group(OTHER_HOSTS, "", "", rest, ""))
    return tuple(groups)


def _client_group(host: str, user: str, library: str, rows: Sequence[ClientRow], effect: str) -> ClientGroup:
    blocked, subscribed = sum(row.is_blocked for row in rows), sum(row.is_subscriber for row in rows)
    return ClientGroup(host, user, library, len(rows), blocked, subscribed, effect)


def _expected_errors(rows: Sequence[ClientRow], release: Release, fence_refuses: bool, has_proxy: bool) -> str:
    if "U" in rows[0].flags:
        return _STAYS_ON_SOCKET
    library = library_of(rows[0]) if rows[0].library else _UNKNOWN_LIBRARY_BEHAVIOR
    if fence_refuses:
        library = replace(library, sees=_WRITES_REFUSED_MESSAGE)
    others = [row for row in rows if not row.is_blocked and not row.is_subscriber]
    is_closed_early = release.closes_resenders and not release.resenders_left and library.closed != Closed.LAST
    in_use = any(row.idle_s <= ACTIVE_S for row in others)
    sees = _CLIENT_RESENDS_MESSAGE if is_closed_early else library.sees
    blocked = "blocking reads are closed" if release.closes_blocked else "blocking reads fail with UNBLOCKED"
    if release.workers_left:
        blocked = "blocking reads may fail with UNBLOCKED: there are too many to close them all in time"
    effects = (
        (sees if in_use else f"idle; if it writes during the switchover: {library.sees}", others),
        (library.stays_if, library.stays_if and others),
        (PROXY_DELAY, has_proxy and others),
        (blocked, any(row.is_blocked for row in rows)),
        ("subscribers are closed and may miss messages", any(row.is_subscriber for row in rows)),
    )
    return "; ".join(text for text, applies in effects if applies)


def with_arrivals(
    groups: Iterable[ClientGroup],
    arrived: Iterable[ClientRow],
    stayed: Iterable[ClientRow],
    refused: Iterable[ClientRow],
    by_library: bool = True,
) -> tuple[ClientGroup, ...]:
    """Set ``reached_new_master`` for each group of clients, from the connections seen after the switchover.

    Args:
        groups: The old master's clients before the switchover, grouped by host, user and library.
        arrived: The connections opened to the new master during the run. Older ones may just be replica readers.
        stayed: The connections still open on the old master. They may be replica readers, or fail on their next write.
        refused: The connections whose writes the old master still refuses.
        by_library: Whether both masters show a connection's library, or neither does.
    """
    width = 3 if by_library else 2
    seen = {group_key(row)[:width] for row in arrived if row.is_application and row.command not in HANDSHAKE_COMMANDS}
    keys = {group: (group.host, group.user, group.library) for group in groups}
    reached: dict[tuple[str, str, str], bool | None] = {
        **{key: True for key in keys.values() if key[:width] in seen},
        **{group_key(row): None for row in stayed if may_write(row)},
        **{group_key(row): False for row in refused},
    }
    return tuple(replace(group, reached_new_master=reached.get(key)) for group, key in keys.items())


def unmatched_entry_warnings(master: NodeView | None, entries: Sequence[str]) -> Iterator[str]:
    """Yield a warning for each ``host:`` or ``user:`` entry of ``client_libraries`` that matches no connection."""
    connected = {(row.host, row.user) for row in rows_of(master)}
    for position, entry in enumerate(entries, 1):
        (rule,) = parse_library_rules([entry])
        if not rule.is_default and not any(rule.matches(host, user) for host, user in connected):
            yield warning(
                f"entry {position} of client_libraries matches no listed connection of the master. Check its host or"
                " user: a client whose library is misidentified can apply a write twice"
            )


def framework_notes(master: NodeView | None, rows: Sequence[ClientRow]) -> Iterator[str]:
    """Yield warnings if Celery, Spring stream listeners or Redisson seem to be in use: one rejected command harms them.

    ``rows`` is the master's ``CLIENT LIST``, with library names filled in from the ``client_libraries`` option.
    """
    has_run = master.profile.commands if master is not None and master.profile is not None else frozenset()
    if hosts := _celery_hosts(rows):
        yield (
            f"Celery workers seem to run on {_truncated_host_list(hosts)}. A worker can lose a task that it fetches as"
            " writes stop: pause the consumers during the switchover (docs/reference/clients.md)"
        )
    if hosts := _stream_listener_hosts(rows, has_run):
        yield warning(
            f"if a Spring stream listener runs on {_truncated_host_list(hosts)}, one refused read ends its"
            " subscription for good. Register it with cancelOnError(e -> false), or restart it after the switchover"
            " (docs/reference/clients.md)"
        )
    hosts = {row.host for row in rows_of(master) if library_name(row).lower() in ("", "redisson")}
    if hosts and has_run >= _REDISSON_LOCK_COMMANDS:
        yield warning(
            f"if Redisson runs on {_truncated_host_list(hosts)}, a lock that is taken or released during the"
            " switchover can stay locked. Release locks as docs/reference/clients.md shows, or pause the jobs that use"
            " locks during the switchover"
        )
    if hosts := _redisson_consumer_hosts(rows):
        yield warning(
            f"if Redisson runs on {_truncated_host_list(hosts)}, a thread that waits in take() can throw, or wait for"
            " ever. Use poll() with a timeout in a loop, or restart the consumers after the switchover"
            " (docs/reference/clients.md)"
        )


def duplicate_write_warnings(rows: Sequence[ClientRow]) -> Iterator[str]:
    """Warn of node-redis, which resends a whole pipeline even if the old master has run a part of it."""
    if hosts := {row.host for row in rows if library_name(row).lower() == "node-redis" and not row.is_subscriber}:
        yield warning(
            f"node-redis on {_truncated_host_list(hosts)} can apply pipelined writes twice, above all with large"
            " pipelines on a slow link. Make those writes idempotent, or pause them during the switchover"
            " (docs/reference/clients.md)"
        )


def socket_warnings(master: Address, rows: Sequence[ClientRow]) -> Iterator[str]:
    """Warn of applications on the master's Unix socket. An exporter belongs there, and only monitors."""
    harmless = HANDSHAKE_COMMANDS | _MONITORING
    if local := [row for row in rows if "U" in row.flags and row.command.partition("|")[0] not in harmless]:
        yield warning(
            f"{master} has clients on its Unix socket ({clients_in_words(local)}). They stay on that node, so their"
            " writes will fail after the switchover, unless they are a proxy whose clients follow the master.",
            "Let each application that writes find the master through Sentinel.",
        )


def backup_warnings(snapshot: Snapshot) -> Iterator[str]:
    """Warn of clients that are fetching a snapshot. Every node drops its replicas in a switchover, and so these too."""
    for node in own_nodes(snapshot):
        attached = node.replication.attached if node.replication else ()
        # Unlike a replica, such a client announces no port. Once it is online, it has the snapshot.
        if hosts := {
            replica.address.host for replica in attached if not replica.address.port and replica.state != "online"
        }:
            yield warning(
                f"a client on {_truncated_host_list(hosts)} is copying the data of {node.address}, as redis-cli --rdb"
                " does, and a switchover aborts such a copy.",
                "Let the backup finish first, or repeat it afterwards.",
            )


def _redisson_consumer_hosts(rows: Sequence[ClientRow]) -> set[str]:
    """Return the hosts that seem to run a Redisson queue consumer.

    Such a host waits in ``BLPOP``, and its connections are either labelled Redisson, or have no library name and are at
    least as many as Redisson's default pool.
    """
    unnamed = Counter(row.host for row in rows if not row.library)
    return {
        row.host
        for row in rows
        if row.command == "blpop"
        and (library_name(row).lower() == "redisson" or (not row.library and unnamed[row.host] >= _REDISSON_POOL))
    }


def _celery_hosts(rows: Sequence[ClientRow]) -> set[str]:
    """Return the hosts that seem to run a Celery worker.

    A worker uses ``BRPOP``, and subscribes to a pattern for remote control.
    """
    python = [row for row in rows if library_name(row) in ("", "redis-py")]
    popping = {row.host for row in python if row.command == "brpop"}
    return popping & {row.host for row in python if row.is_subscriber and row.command != "subscribe"}


def _stream_listener_hosts(rows: Sequence[ClientRow], has_run: Collection[str]) -> set[str]:
    """Return the hosts that may run a Spring stream listener, which polls with ``XREADGROUP``.

    A listener disconnects between polls. So if only the command statistics show that command, every host with Lettuce,
    Jedis or an unnamed library counts.
    """
    reading = [row for row in rows if row.command == "xreadgroup"] or (rows if "xreadgroup" in has_run else ())
    return {row.host for row in reading if library_name(row).lower() in ("", "lettuce", "jedis")}


def _truncated_host_list(hosts: Collection[str]) -> str:
    return abridged(sorted(hosts), 3)
