# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out whether a Sentinel's ACLs let its peers request votes and send hellos. This needs optional permissions.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from .._model.errors import ReplyError
from .._model.replies import HELLO_PROBE, ClientRow, parse_client_list
from .connection import Client

VOTE_QUESTIONS: list[tuple[object, ...]] = [("ACL", "LOG"), ("SENTINEL", "CONFIG", "GET", "sentinel-user")]

_REQUEST = ("SENTINEL", "IS-MASTER-DOWN-BY-ADDR", "192.0.2.1", 6379, 0, "*")
"""Only for ``ACL DRYRUN``, which does not run it."""
_COMMANDS_OF_PEERS = ("ping", "publish", "sentinel|is-master-down-by-addr")
_RECENT_S = 5.0
"""A Sentinel that sees the master down asks each second. An older refusal may have been mended."""


def refused_voter(client: Client, log: Any, setting: Any) -> str | None:
    """Return the ACL user of peer Sentinels whose failover vote requests this Sentinel denies.

    Return an empty string if it permits them, and ``None`` if that is unknown. ``log`` and ``setting`` are its replies
    to ``ACL LOG`` and ``SENTINEL CONFIG GET sentinel-user``.

    Raises:
        LinkError: The Sentinel cannot be asked.
    """
    with suppress(ReplyError):
        if users := _users_of_peers(client, log, setting):
            answers = client.query_many([("ACL", "DRYRUN", user, *_REQUEST) for user in users])
            return next((user for user, answer in zip(users, answers) if answer != "OK"), "")
    entries = map(_fields, log) if isinstance(log, list) else ()
    return next((entry.get("username") for entry in entries if _is_recent_refusal(entry)), None)


def refused_announcer(client: Client, log: Any, setting: Any) -> str:
    """Return the ACL user of peer Sentinels whose hellos this Sentinel denies; empty if none is known.

    Raises:
        LinkError: The Sentinel cannot be asked.
    """
    users = _users_of_peers(client, log, setting)
    questions: list[tuple[object, ...]] = [("ACL", "DRYRUN", user, *HELLO_PROBE) for user in users]
    answers = client.query_many(questions, keep_errors=True) if users else []
    return next((user for user, answer in zip(users, answers) if isinstance(answer, str) and answer != "OK"), "")


def sentinel_user(setting: Any) -> str:
    """Return the user with which a Sentinel logs in to its peers, or an empty string if that is unknown.

    ``setting`` is its reply to ``SENTINEL CONFIG GET sentinel-user``.
    """
    return (_fields(setting).get("sentinel-user") or "default") if isinstance(setting, list) else ""


def _users_of_peers(client: Client, log: Any, setting: Any) -> list[str]:
    """Return the ACL users with which the other Sentinels are logged in to this one.

    If ``CLIENT LIST`` does not show them, assume that they have the same ``sentinel-user`` as this Sentinel.
    """
    meant = sentinel_user(setting)
    if not meant and isinstance(log, ReplyError):
        return []
    rows: tuple[ClientRow, ...] = ()
    with suppress(ReplyError):
        rows = parse_client_list(client.query("CLIENT", "LIST", "TYPE", "normal"))
    if named := {row.user for row in rows if row.is_sentinel and row.user}:
        return sorted(named)
    # A Sentinel whose login has failed is the user default, who may not be allowed to name a connection.
    unnamed = {row.user for row in rows if row.command in _COMMANDS_OF_PEERS}
    if not meant:
        return []
    return ["default" if unnamed == {"default"} else meant]


def _is_recent_refusal(entry: dict[str, str]) -> bool:
    """Return whether an ``ACL LOG`` entry is a peer Sentinel's vote request that was denied in the last seconds.

    Redis 6.2 has no ``ACL DRYRUN`` and logs no subcommand, so there the client name identifies the request.
    """
    command, age_s = entry.get("object"), entry.get("age-seconds", "").partition(".")[0]
    is_of_peer = command == "sentinel" and any(
        row.is_sentinel for row in parse_client_list(entry.get("client-info", ""))
    )
    is_request = is_of_peer or command == "sentinel|is-master-down-by-addr"
    return is_request and age_s.isdecimal() and int(age_s) < _RECENT_S


def _fields(reply: Any) -> dict[str, str]:
    return (
        {str(name): str(value or "") for name, value in zip(reply[::2], reply[1::2])} if isinstance(reply, list) else {}
    )
