# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Says who the clients of the old master are, and what they will see.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from .._model.libraries import ACTIVE_S, Closed, library_name, library_of
from .._model.release import Release
from .._model.replies import ClientRow
from .._model.snapshot import NodeView

MOST_GROUPS = 50
"""The table has at most this many rows, and one for the rest."""
LONGEST_NAME = 80
OTHER_HOSTS = "other hosts"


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


def client_groups(rows: Iterable[ClientRow], release: Release | None) -> tuple[ClientGroup, ...]:
    """The table of who is connected, the largest group first. Without ``release`` the move has no fence, and nothing is forecast."""
    grouped: dict[tuple[str, str, str], list[ClientRow]] = {}
    for row in rows:
        library = f"{library_name(row)} {row.library_version}".strip()
        grouped.setdefault((row.host, row.user[:LONGEST_NAME], library[:LONGEST_NAME]), []).append(row)
    ranked = sorted(grouped.items(), key=lambda item: (-len(item[1]), item[0]))
    groups = [_group(*key, its, _effect(its, release) if release else "") for key, its in ranked[:MOST_GROUPS]]
    if rest := [row for _key, its in ranked[MOST_GROUPS:] for row in its]:
        groups.append(_group(OTHER_HOSTS, "", "", rest, ""))
    return tuple(groups)


def _group(host: str, user: str, library: str, rows: Sequence[ClientRow], effect: str) -> ClientGroup:
    blocked, subscribed = sum(row.is_blocked for row in rows), sum(row.is_subscriber for row in rows)
    return ClientGroup(host, user, library, len(rows), blocked, subscribed, effect)


def _effect(rows: Sequence[ClientRow], release: Release) -> str:
    library = library_of(rows[0])
    others = [row for row in rows if not row.is_blocked and not row.is_subscriber]
    is_closed_early = release.closes_resenders and not release.resenders_left and library.closed != Closed.LAST
    in_use = any(row.idle_s <= ACTIVE_S for row in others)
    sees = "usually no error outside transactions: the library resends" if is_closed_early else library.sees
    blocked = "blocking reads are closed" if release.closes_blocked else "blocking reads fail with UNBLOCKED"
    if release.workers_left:
        blocked = "too many to close: most blocking reads fail with UNBLOCKED"
    effects = (
        (sees if in_use else f"idle; if it writes during the move: {library.sees}", others),
        (blocked, any(row.is_blocked for row in rows)),
        ("subscribers are closed and may miss messages", any(row.is_subscriber for row in rows)),
    )
    return "; ".join(text for text, applies in effects if applies)


def with_arrivals(groups: Iterable[ClientGroup], hosts: Collection[str]) -> tuple[ClientGroup, ...]:
    """The table after the move. ``hosts`` have a connection to the new master."""
    return tuple(it if it.host == OTHER_HOSTS else replace(it, reached_new_master=it.host in hosts) for it in groups)


def celery_notes(rows: Sequence[ClientRow]) -> list[str]:
    """A note if a host looks like a Celery worker's: it pops with ``BRPOP``, and subscribes to a pattern for remote control."""
    python = [row for row in rows if library_name(row) in ("", "redis-py")]
    popping = {row.host for row in python if row.command == "brpop"}
    hosts = sorted(popping & {row.host for row in python if row.is_subscriber and row.command != "subscribe"})
    if not hosts:
        return []
    more = f" and {len(hosts) - 3} more" if len(hosts) > 3 else ""
    return [
        f"Celery workers seem to run on {', '.join(hosts[:3])}{more}. A worker can lose a task that it fetches as writes stop:"
        " pause the consumers during the move (docs/clients.md)"
    ]
