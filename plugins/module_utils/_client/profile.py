# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads a node's profile: its settings, ACL users, modules and clients. Secrets are replaced by salted hashes.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import os
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._model.profile import (
    Profile,
    has_only_failed_rewrites,
    parse_clients,
    parse_commands,
    parse_search_writes,
    parse_users,
)
from .._model.settings_table import HIDDEN, canonical_name, may_be_secret
from .connection import Client

UNFLAGGED_WATCH_S = 0.5
"""How long a master that has ever run an unflagged write is watched for another one."""

MAX_CHANNELS_LISTED = 50_000
"""A master with more channels is not asked for them, because the reply could exceed what the client reads."""

_SALT = os.urandom(32)
"""Makes the hash of a secret useless outside this process, even if it is ever printed."""


def profile_questions(is_master: bool) -> list[tuple[object, ...]]:
    """Return the commands that read a node's settings, and a master's clients and command statistics."""
    in_use: list[tuple[object, ...]] = [("CLIENT", "ID"), ("CLIENT", "LIST"), ("INFO", "commandstats")]
    return [("CONFIG", "GET", "*"), *(in_use if is_master else [])]


def profile_of(replies: Sequence[Any], modules: Any, users: list[str] | None) -> Profile:
    """Build a ``Profile`` from ``users`` and the replies to ``profile_questions`` and ``MODULE LIST``, errors too."""
    settings, own_id, clients, commands = (*replies, None, None, None)[:4]
    return Profile(
        settings=_settings(settings) if isinstance(settings, list) else None,
        users=None if users is None else parse_users(users, _fingerprint),
        roles=parse_users(users or (), _fingerprint, "role"),
        modules=_modules(modules) if isinstance(modules, list) else None,
        clients=parse_clients(clients, own_id) if isinstance(clients, str) else None,
        commands=parse_commands(commands) if isinstance(commands, str) else frozenset(),
        has_only_failed_rewrites=isinstance(commands, str) and has_only_failed_rewrites(commands),
    )


def unflagged_writes(client: Client, statistics: object, profile: Profile | None) -> dict[str, int]:
    """Return the calls of the commands in a reply to ``INFO commandstats`` that write without the flag ``write``.

    The node is asked for the flags only if it has run a suspect command. If it does not tell, they count as missing,
    unless ``profile`` shows a version of the module that has them.

    Raises:
        LinkError: The node cannot be asked.
    """
    calls = parse_search_writes(statistics) if isinstance(statistics, str) else {}
    if not calls:
        return {}
    # On Redis 8, FT.X calls _FT.X, which has the same flags but is hidden from COMMAND INFO.
    (reply,) = client.query_many([("COMMAND", "INFO", *(name.lstrip("_") for name in calls))], keep_errors=True)
    if not isinstance(reply, list) and profile is not None and profile.has_flagged_search_writes:
        return {}
    rows = reply if isinstance(reply, list) else []
    flagged = {name for name, row in zip(calls, rows) if row and "write" in row[2]}
    return {name: count for name, count in calls.items() if name not in flagged}


def with_unflagged_writes(client: Client, statistics: object, profile: Profile) -> Profile:
    """Add to a master's profile its unflagged writes, and which of them a client is sending now.

    Raises:
        LinkError: The node cannot be asked.
    """
    if not (before := unflagged_writes(client, statistics, profile)):
        return profile
    time.sleep(UNFLAGGED_WATCH_S)
    now = unflagged_writes(client, client.query("INFO", "commandstats"), profile)
    rising = tuple(sorted(name.upper() for name, calls in now.items() if calls > before.get(name, 0)))
    return replace(profile, unflagged_writes=now, rising_writes=rising)


def with_keyspace_channels(client: Client, info: Mapping[str, str], profile: Profile) -> Profile:
    """Add to a master's profile the keyspace channels that have subscribers, if it sends such events.

    Raises:
        LinkError: The node cannot be asked.
    """
    count = info.get("pubsub_channels", "")
    is_listable = count.isdecimal() and int(count) <= MAX_CHANNELS_LISTED
    if not (is_listable and (profile.settings or {}).get("notify-keyspace-events")):
        return profile
    (reply,) = client.query_many([("PUBSUB", "CHANNELS", "__key?????@*__:*")], keep_errors=True)
    return replace(profile, keyspace_channels=tuple(map(str, reply))) if isinstance(reply, list) else profile


def _fingerprint(secret: str) -> str:
    return HIDDEN + hashlib.sha256(_SALT + secret.encode(errors="replace")).hexdigest()


def _settings(reply: list[Any]) -> dict[str, str]:
    values = {canonical_name(str(name)): str(value or "") for name, value in zip(reply[::2], reply[1::2])}
    return {name: _fingerprint(value) if may_be_secret(name, value) else value for name, value in values.items()}


def _modules(reply: list[Any]) -> dict[str, str]:
    rows = (dict(zip(module[::2], module[1::2])) for module in reply)
    return {str(row.get("name", "")).lower(): str(row.get("ver", "")) for row in rows}
