# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the clients that are still trying to write or publish to a replica.

A server counts the commands that it refuses, and lists the last command of each connection. It does not say whom it has
refused. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field

from .libraries import ACTIVE_S
from .replies import ClientRow
from .wording import counted

REFUSED_CLIENTS = "refused_clients"
"""The name of the check that reports such clients."""

_WRITES = re.compile(
    r"set(nx|ex|bit|range)?|[mp]set(nx|ex)?|get(set|del|ex)|append|(incr|decr)(by|byfloat)?"
    r"|del|unlink|rename(nx)?|copy|p?expire(at)?|persist"
    r"|h(m?set(nx|ex)?|del|incrby(float)?|p?expire(at)?)|[lr]pushx?|b?[lr]pop(lpush)?"
    r"|b?l(move|mpop)|l(set|rem|trim|insert)|s(add|rem|pop|move)"
    r"|z(add|incrby|rem(rangeby\w+)?)|b?z(popmin|popmax|mpop)"
    r"|x(add|del|trim|ack|readgroup|claim|autoclaim)|pf(add|merge)|geoadd|\w+store"
)
"""The common commands that write. The server's counts show the others, from Redis 6.2 on."""
MAY_WRITE = frozenset({"exec", "eval", "evalsha", "fcall"})
"""Commands that fail if a command inside them is refused."""
PUBLISHING = frozenset({"publish", "spublish"})
"""A replica accepts these commands, but the subscribers of its master never get the message."""


@dataclass(frozen=True)
class Refusals:
    """A node's counts of rejected commands, connections and messages, since its start or between two readings.

    Attributes:
        writes: How many commands it has answered with ``-READONLY``. ``None`` before Redis 6.2, which does not count
            them.
        commands: How often it has refused each command, for whatever reason.
        connections: How many connections it has accepted.
        quits: How many connections were ended with ``QUIT``, as the health checks of proxies do. Counted from Redis 7.0
            on.
        messages: How many messages were published on it, including those that it got from its master.
        offset: Its replication offset.
    """

    writes: int | None = None
    commands: Mapping[str, int] = field(default_factory=dict)
    connections: int = 0
    quits: int = 0
    messages: int = 0
    offset: int = 0

    def since(self, earlier: Refusals) -> Refusals:
        """Return how much each counter has grown since an earlier reading."""
        return Refusals(
            None if self.writes is None else max(0, self.writes - (earlier.writes or 0)),
            Counter(self.commands) - Counter(earlier.commands),
            self.connections - earlier.connections,
            self.quits - earlier.quits,
            self.messages - earlier.messages,
            self.offset - earlier.offset,
        )


REFUSAL_QUESTIONS: list[tuple[object, ...]] = [("INFO", "stats"), ("INFO", "errorstats"), ("INFO", "commandstats")]


def parse_refusals(info: Mapping[str, str]) -> Refusals:
    """Read the sections ``stats``, ``errorstats``, ``commandstats`` and ``replication`` of a parsed ``INFO``."""
    commands = {}
    for key, value in info.items():
        name = key.removeprefix("cmdstat_")
        if name != key:
            commands[name] = _count(value, "rejected_calls")
            if name in MAY_WRITE:
                commands[name] += _count(value, "failed_calls")
    accepted, offset = info.get("total_connections_received", ""), info.get("master_repl_offset", "")
    return Refusals(
        writes=_count(info.get("errorstat_READONLY", ""), "count") if "total_error_replies" in info else None,
        commands=commands,
        connections=int(accepted) if accepted.isdecimal() else 0,
        quits=_count(info.get("cmdstat_quit", ""), "calls"),
        messages=sum(_count(info.get(f"cmdstat_{name}", ""), "calls") for name in PUBLISHING),
        offset=int(offset) if offset.isdecimal() else 0,
    )


def _count(value: str, name: str) -> int:
    found = re.search(rf"(?:^|,){name}=([0-9]{{1,20}})", value)
    return int(found[1]) if found else 0


def is_write(command: str) -> bool:
    """Return whether a command, in lower case, is one of the common writes."""
    return _WRITES.fullmatch(command) is not None


def may_write(row: ClientRow) -> bool:
    """Return whether a connection is an application's, and not a subscriber."""
    return row.is_application and not row.is_subscriber


def writers(rows: Iterable[ClientRow], refused: Collection[str] = ()) -> list[ClientRow]:
    """Return the application connections whose last command was a write, or one of the commands in ``refused``."""
    return [row for row in rows if may_write(row) and (row.command in refused or is_write(row.command))]


def senders(rows: Collection[ClientRow], commands: Collection[str]) -> list[ClientRow]:
    """Return the application connections in a whole ``CLIENT LIST`` whose last command was one of ``commands``.

    Sentinels publish their hellos on every node. If they may not name their connections, each one shows only as an
    anonymous connection beside a subscriber with the same host and user. Such connections are then left out.
    """
    found = [row for row in rows if row.command in commands and row.is_application]
    if not found or any(row.is_sentinel for row in rows):
        return found
    subscribers = {(row.host, row.user) for row in rows if row.is_subscriber}
    return [row for row in found if row.name or row.library or (row.host, row.user) not in subscribers]


def active_clients(rows: Iterable[ClientRow]) -> list[ClientRow]:
    """Return the application connections that have just sent a command, and are not subscribers."""
    return [row for row in rows if may_write(row) and row.idle_s <= ACTIVE_S]


def clients_in_words(rows: Collection[ClientRow]) -> str:
    """Name clients by their hosts, for example ``2 connections from 192.0.2.5 (shop)``.

    Behind a proxy the host is that of the proxy.
    """
    places = Counter(row.host + (f" ({row.name[:60]})" if row.name else "") for row in rows)
    named = [f"{counted(count, 'connection')} from {place}" for place, count in places.most_common(5)]
    rest = sum(count for _place, count in places.most_common()[5:])
    return ", ".join(named) + (f" and {counted(rest, 'more connection')}" if rest else "")
