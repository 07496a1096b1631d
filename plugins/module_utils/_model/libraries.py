# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How each client library behaves in a switchover, and which library a connection uses.

docs/reference/clients.md has the measurements.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network

from .replies import ClientRow
from .text_enum import TextEnum

ACTIVE_S = 1
"""A connection counts as active if its ``idle`` in ``CLIENT LIST`` is at most this."""
OTHER = "other"
"""What ``client_libraries`` calls a library that is not known here."""
_LIBRARY_RULE_SYNTAX_TEXT = "host:ADDRESS=LIBRARY or user:NAME=LIBRARY"
_CLIENT_LIST_COMMAND_NAMES = ("client|list", "client")
"""The ``cmd`` that ``CLIENT LIST`` shows for the module's own connection, since Redis 7.0 and before.

That connection must not be taken for an application's, and closed.
"""


class Closed(TextEnum):
    """At which point of a switchover a library's clients are disconnected.

    Clients in a blocking read are disconnected when the master is demoted, whatever their library.
    """

    WITH_DEMOTION = "with_demotion"
    IF_WAITING = "if_waiting"
    LAST = "last"


@dataclass(frozen=True)
class Library:
    """How a client library with default settings behaves during a switchover.

    Attributes:
        sees: What the application sees if its connections are closed last, once the Sentinels report the new master.
        closed: When its connections are closed. A library that resends unanswered commands, and that keeps a connection
            after ``-READONLY``, sees no error if it is closed earlier. ``IF_WAITING`` is for one that resends a
            transaction without its ``MULTI``: a connection whose command waits cannot begin one.
        may_wait: Whether its writes may wait until the Sentinels report the new master. A library that closes busy
            connections itself on that news would resend a pipeline of which a part has run.
        reconnects_if_refused: Whether it asks Sentinel again after ``-READONLY``. A fast switchover is over by then, so
            extending the write pause would only delay the client.
        stays_if: With which setting it reconnects to the old master without asking Sentinel, and what it sees then. No
            server shows the setting.
        remembers_role: Whether it stays connected to every node, and takes a promoted one for a replica until that
            connection is closed.
        asks_slowly: Whether it can take over a second to find the new master through Sentinel, although it reconnects
            to a single address at once.
    """

    sees: str
    closed: Closed = Closed.LAST
    may_wait: bool = False
    reconnects_if_refused: bool = False
    stays_if: str = ""
    remembers_role: bool = False
    asks_slowly: bool = False


PROXY_DELAY = "if clients connect through a proxy, errors go on until the proxy finds the new master"
_ERRORS_UNTIL_DISCONNECT_MESSAGE = "errors until its connections are closed"
_ONE_ERROR_PER_CONNECTION_MESSAGE = "about one error for each connection in use"
_FEW_ERRORS_PER_CONNECTION_MESSAGE = "a few errors for each connection in use"
_LIBRARY_RETRIES_MESSAGE = "usually no error for single commands: the library retries"
UNKNOWN = Library("depends on the library: see docs/reference/clients.md")
LIBRARIES = {
    "ioredis": Library(_ERRORS_UNTIL_DISCONNECT_MESSAGE, Closed.WITH_DEMOTION, may_wait=True),
    "lettuce": Library(
        _ERRORS_UNTIL_DISCONNECT_MESSAGE,
        Closed.IF_WAITING,
        may_wait=True,
        stays_if="if it uses MasterReplica or Spring's read-from, about 5 s of errors",
    ),
    "redis-py": Library(_ONE_ERROR_PER_CONNECTION_MESSAGE, may_wait=True, reconnects_if_refused=True),
    "valkey-py": Library(_ONE_ERROR_PER_CONNECTION_MESSAGE, may_wait=True, reconnects_if_refused=True),
    "jedis": Library(_FEW_ERRORS_PER_CONNECTION_MESSAGE, may_wait=True),
    "go-redis": Library(_LIBRARY_RETRIES_MESSAGE),
    "node-redis": Library(_LIBRARY_RETRIES_MESSAGE, asks_slowly=True),
    "redisson": Library("usually no error for single commands: the library retries after 1 to 2 s"),
    "rueidis": Library("errors until the Sentinels report the new master"),
    "se.redis": Library(
        f"{_ERRORS_UNTIL_DISCONNECT_MESSAGE}; if it uses serviceName and a small thread pool, writes can stall for "
        "seconds",
        remembers_role=True,
    ),
    "vertx-redis-client": Library("errors for up to a second, because the library caches the master's address"),
}
"""The known client libraries, by their ``lib-name`` in ``CLIENT LIST``, in lower case."""
_GLIDE = Library(
    "the library does not ask Sentinel: with the nodes' own addresses, writes fail until a new client is created"
)


def library_name(row: ClientRow) -> str:
    """Return the name of a connection's client library, without the suffix that a framework adds in parentheses."""
    return row.library.partition("(")[0]


def library_of(row: ClientRow) -> Library:
    """Return how a connection's library behaves. It may be one that ``client_libraries`` has no name for."""
    name = library_name(row).lower()
    if name.startswith("glide"):  # GlidePy, GlideJava and so on have one core.
        return _GLIDE
    # valkey-go is a fork of rueidis.
    return LIBRARIES.get("rueidis" if name == "valkey" else name, UNKNOWN)


@dataclass(frozen=True)
class LibraryRule:
    """One entry of the option ``client_libraries``: the library that clients from a network or of an ACL user use.

    Without ``network`` and ``user``, the rule applies to every connection.
    """

    library: str
    network: IPv4Network | IPv6Network | None = None
    user: str | None = None

    @property
    def is_default(self) -> bool:
        return self.network is None and self.user is None

    def matches(self, host: str, user: str) -> bool:
        if self.network is None:
            return self.user in (None, user)
        try:
            return ip_address(host) in self.network
        except ValueError:
            return False  # A Unix socket has a path.


def parse_library_rules(entries: Iterable[str]) -> list[LibraryRule]:
    """Parse the option ``client_libraries``, which says which clients use which library. A catch-all rule comes last.

    Raises:
        ValueError: An entry is malformed, or names an unknown library. The message has the remedy.
    """
    parsed = (_parse_library_rule(entry, position) for position, entry in enumerate(entries, 1))
    rules = sorted(dict.fromkeys(parsed), key=lambda rule: rule.is_default)
    if len({(rule.network, rule.user) for rule in rules}) < len(rules):
        raise ValueError(
            f"two libraries are named for the same connections. Tell them apart with {_LIBRARY_RULE_SYNTAX_TEXT}"
        )
    return rules


def _parse_library_rule(entry: str, position: int) -> LibraryRule:
    selector, equals, name = (part.strip() for part in entry.rpartition("="))
    kind, _colon, value = selector.partition(":")
    library = name.lower()
    if library not in (*LIBRARIES, OTHER):
        known = ", ".join(sorted(LIBRARIES))
        raise ValueError(f"entry {position} names no known library. Use one of {known}, or '{OTHER}' for any other")
    if not equals:
        return LibraryRule(library)
    if kind == "user" and value:
        return LibraryRule(library, user=value)
    if kind == "host":
        with contextlib.suppress(ValueError):
            return LibraryRule(library, network=ip_network(value.strip("[]"), strict=False))
    raise ValueError(
        f"entry {position} is malformed. Write LIBRARY, {_LIBRARY_RULE_SYNTAX_TEXT}; ADDRESS is an IP address or a "
        "network"
    )


def with_libraries(rows: Sequence[ClientRow], entries: Sequence[str]) -> Sequence[ClientRow]:
    """Fill in the library of each connection that has no ``lib-name``, from the option ``client_libraries``."""
    if not entries:
        return rows
    rules = parse_library_rules(entries)

    @functools.cache
    def named(host: str, user: str) -> str:
        return next((rule.library for rule in rules if rule.matches(host, user)), "")

    return [
        row
        if row.library or not row.user or row.command in _CLIENT_LIST_COMMAND_NAMES
        else row._replace(library=named(row.host, row.user))
        for row in rows
    ]
