# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Says who the clients of the old master are, and what they will see.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from .._model.libraries import ACTIVE_S, Closed, Library, library_name, library_of, parse_library_rules
from .._model.notes import warning
from .._model.refusals import may_write
from .._model.release import Release
from .._model.replies import ClientRow
from .._model.snapshot import NodeView

MOST_GROUPS = 50
"""The table has at most this many rows, and one for the rest."""
LONGEST_NAME = 80
OTHER_HOSTS = "other hosts"
_UNNAMED = Library("depends on the library: name it with client_libraries")
_RESENDS = "usually no error outside transactions: resends after a reconnect delay that adds to the pause"
_REFUSED = "every write can fail until the move is over, with NOREPLICAS or READONLY"
_NOT_YET_AT_WORK = frozenset({"NULL", "auth", "ping", "info", "role", "replconf", "psync", "quit"})
"""The last commands of what may be a health check, or a Sentinel or a replica that is connecting."""
_OF_REDISSONS_LOCK = frozenset({"hexists", "hincrby", "pexpire", "wait"})
"""The commands of its scripts, and the one that follows each. Redisson does not tell its name."""


@dataclass(frozen=True)
class ClientGroup:
    """The connections of one host, user and library. ``library`` is empty if the client or the server does not tell it."""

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
    """The connections of applications to a master. None if it does not tell."""
    clients = master.profile.clients if master is not None and master.profile is not None else None
    return clients.rows if clients is not None else ()


def group_key(row: ClientRow) -> tuple[str, str, str]:
    """The host, user and library under which the table lists a connection."""
    return row.host, row.user[:LONGEST_NAME], f"{library_name(row)} {row.library_version}".strip()[:LONGEST_NAME]


def client_groups(
    rows: Iterable[ClientRow], release: Release | None, fence_refuses: bool = False
) -> tuple[ClientGroup, ...]:
    """The table of who is connected, the largest group first. Without ``release`` the move has no fence, and nothing is forecast.

    ``fence_refuses`` is for a fence by settings: no write waits, so no library bounds the number of errors.
    """
    grouped: dict[tuple[str, str, str], list[ClientRow]] = {}
    for row in rows:
        grouped.setdefault(group_key(row), []).append(row)
    ranked = sorted(grouped.items(), key=lambda item: (-len(item[1]), item[0]))
    groups = [
        _group(*key, members, _effect(members, release, fence_refuses) if release else "")
        for key, members in ranked[:MOST_GROUPS]
    ]
    if rest := [row for _key, its in ranked[MOST_GROUPS:] for row in its]:
        groups.append(_group(OTHER_HOSTS, "", "", rest, ""))
    return tuple(groups)


def _group(host: str, user: str, library: str, rows: Sequence[ClientRow], effect: str) -> ClientGroup:
    blocked, subscribed = sum(row.is_blocked for row in rows), sum(row.is_subscriber for row in rows)
    return ClientGroup(host, user, library, len(rows), blocked, subscribed, effect)


def _effect(rows: Sequence[ClientRow], release: Release, fence_refuses: bool) -> str:
    library = library_of(rows[0]) if rows[0].library else _UNNAMED
    if fence_refuses:
        library = replace(library, sees=_REFUSED)
    others = [row for row in rows if not row.is_blocked and not row.is_subscriber]
    is_closed_early = release.closes_resenders and not release.resenders_left and library.closed != Closed.LAST
    in_use = any(row.idle_s <= ACTIVE_S for row in others)
    sees = _RESENDS if is_closed_early else library.sees
    blocked = "blocking reads are closed" if release.closes_blocked else "blocking reads fail with UNBLOCKED"
    if release.workers_left:
        blocked = "too many to close: most blocking reads fail with UNBLOCKED"
    effects = (
        (sees if in_use else f"idle; if it writes during the move: {library.sees}", others),
        (library.stays_if, library.stays_if and others),
        (blocked, any(row.is_blocked for row in rows)),
        ("subscribers are closed and may miss messages", any(row.is_subscriber for row in rows)),
    )
    return "; ".join(text for text, applies in effects if applies)


def with_arrivals(
    groups: Iterable[ClientGroup],
    arrived: Iterable[ClientRow],
    stayed: Iterable[ClientRow],
    refused: Iterable[ClientRow],
) -> tuple[ClientGroup, ...]:
    """The table after the move.

    Args:
        groups: The table before the move.
        arrived: The new connections of the new master. An older one may only read, as it did from the replica.
        stayed: The connections of the old master. Their groups may read from replicas, or be refused with their next write.
        refused: The connections whose writes the old master still refuses.
    """
    reached: dict[tuple[str, str, str], bool | None] = {
        **{group_key(row): True for row in arrived if row.is_application and row.command not in _NOT_YET_AT_WORK},
        **{group_key(row): None for row in stayed if may_write(row)},
        **{group_key(row): False for row in refused},
    }
    return tuple(
        replace(group, reached_new_master=reached.get((group.host, group.user, group.library))) for group in groups
    )


def unmatched_entry_warnings(master: NodeView | None, entries: Sequence[str]) -> Iterator[str]:
    """A warning for each ``host:`` or ``user:`` entry of ``client_libraries`` that matches no listed connection."""
    connected = {(row.host, row.user) for row in rows_of(master)}
    for position, entry in enumerate(entries, 1):
        (rule,) = parse_library_rules([entry])
        if not rule.is_default and not any(rule.matches(host, user) for host, user in connected):
            yield warning(
                f"entry {position} of client_libraries matches no listed connection of the master."
                " Check its host or user: a client that is taken for another library can apply a write twice"
            )


def framework_notes(master: NodeView | None, rows: Sequence[ClientRow]) -> Iterator[str]:
    """A note for each framework that seems to be in use, and that one refused write harms. ``rows`` have the libraries that the caller names."""
    has_run = master.profile.commands if master is not None and master.profile is not None else frozenset()
    if hosts := _celery_hosts(rows):
        yield (
            f"Celery workers seem to run on {_some(hosts)}. A worker can lose a task that it fetches as writes stop:"
            " pause the consumers during the move (docs/clients.md)"
        )
    if hosts := _stream_listener_hosts(rows, has_run):
        yield warning(
            f"if a Spring stream listener runs on {_some(hosts)}, one refused read ends its subscription for good."
            " Register it with cancelOnError(e -> false), or restart it after the move (docs/clients.md)"
        )
    hosts = {row.host for row in rows_of(master) if library_name(row).lower() in ("", "redisson")}
    if hosts and has_run >= _OF_REDISSONS_LOCK:
        yield warning(
            f"if Redisson runs on {_some(hosts)}, a lock that is taken or released during the move can stay locked."
            " Release it as docs/clients.md shows, or pause that work for the move"
        )


def _celery_hosts(rows: Sequence[ClientRow]) -> set[str]:
    """A Celery worker pops with ``BRPOP``, and subscribes to a pattern for remote control."""
    python = [row for row in rows if library_name(row) in ("", "redis-py")]
    popping = {row.host for row in python if row.command == "brpop"}
    return popping & {row.host for row in python if row.is_subscriber and row.command != "subscribe"}


def _stream_listener_hosts(rows: Sequence[ClientRow], has_run: Collection[str]) -> set[str]:
    """A listener has no connection between two polls. If none reads a group now, any host with a library of Spring may have one."""
    reading = [row for row in rows if row.command == "xreadgroup"] or (rows if "xreadgroup" in has_run else ())
    return {row.host for row in reading if library_name(row).lower() in ("", "lettuce", "jedis")}


def _some(hosts: Collection[str]) -> str:
    return ", ".join(sorted(hosts)[:3]) + (f" and {len(hosts) - 3} more" if len(hosts) > 3 else "")
