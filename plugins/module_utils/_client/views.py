# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks one Sentinel or one node, and returns its view. ``snapshots.py`` decides whom to ask.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from .._model.address import Address
from .._model.aof import is_routine_rewrite
from .._model.errors import ErrorKind, LinkError, ReplyError, ServerError
from .._model.profile import Profile
from .._model.replies import (
    HELLO_PROBE,
    MasterEntry,
    parse_client_list,
    parse_info,
    parse_master_entry,
    parse_peer_entries,
    parse_replica_entries,
    parse_replication,
    parse_role,
    parse_version,
    parse_watchers,
)
from .._model.snapshot import NodeView, SentinelView, is_loopback
from .._model.versions import needs_direct_hellos, rewrites_without_escaping
from .._state.node_state import is_loading
from .._state.saving import lacks_config_file, needs_escaping
from .bounded_reads import MAX_ELEMENTS
from .connection import Client
from .included_files import included_directives, modules_in_file
from .profile import profile_of, profile_questions, with_keyspace_channels, with_unflagged_writes
from .users import read_users
from .votes import VOTE_QUESTIONS, refused_announcer, refused_voter, sentinel_user

QUESTIONS = ("MASTER", "GET-MASTER-ADDR-BY-NAME", "REPLICAS", "SENTINELS", "CKQUORUM")
"""The subcommands of SENTINEL that are asked about each master."""

CONFIG_READ = (
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "replica-priority",
    "replica-read-only",
    "maxmemory",
    "save",
    "aof-use-rdb-preamble",
    "stop-writes-on-bgsave-error",
    "masteruser",
)
"""The settings whose values are part of a snapshot. None of them is a secret."""
_KEY_PASSWORDS = ("tls-key-file-pass", "tls-client-key-file-pass")

NO_SUCH_MASTER = "redis_ha.sentinel:no-such-master"
"""A master name that no deployment has.

A failover of it does nothing, and its error shows what the Sentinel permits and knows.
"""

PROBES: list[tuple[object, ...]] = [
    ("SENTINEL", "FAILOVER", NO_SUCH_MASTER),
    ("SENTINEL", "FAILOVER", NO_SUCH_MASTER, "COORDINATED"),
    HELLO_PROBE,
]
"""Harmless commands.

Their replies show whether a Sentinel permits a failover and a hello, and whether it knows COORDINATED.
"""

MASTERS_AT_ONCE = 50
"""How many masters one exchange with a Sentinel covers.

A Sentinel does nothing else during an exchange, so each is kept short.
"""

MAX_MASTERS_LISTED = MAX_ELEMENTS // 50
"""``SENTINEL MASTERS`` has up to 50 elements for each master.

A longer list is not asked for: hellos show a second name, too.
"""


def error_fields(error: ServerError) -> tuple[str, str, ErrorKind]:
    """Return ``error``, ``error_code`` and ``error_kind`` for the view of a server whose query has failed."""
    if isinstance(error, ReplyError):
        return (
            f"{error.prefix} {error.message}",
            "not_permitted" if error.prefix == "NOPERM" else "error_reply",
            error.kind,
        )
    return error.message, error.code if isinstance(error, LinkError) else LinkError.code, error.kind


def not_a_sentinel(address: Address) -> LinkError:
    """Return the error for an address that was given as a Sentinel's, but belongs to a data node."""
    return LinkError(str(address), "this is a data node, not a Sentinel", kind=ErrorKind.NOT_A_SENTINEL)


def ask_sentinel(
    client: Client, master_names: Sequence[str], probe: bool = False, other_masters: bool = False
) -> dict[str, SentinelView]:
    """Query one Sentinel, and return its view of each master by name. With one master this takes one round trip.

    Args:
        client: The Sentinel's client.
        master_names: The names of the masters.
        probe: Also send ``PROBES`` and ``VOTE_QUESTIONS``, to find out what the Sentinel permits and knows.
        other_masters: Also list all masters that it monitors, if these are several.

    Raises:
        LinkError: The Sentinel cannot be asked.
        ReplyError: The Sentinel does not permit the questions.
    """
    first = _questions(master_names[:MASTERS_AT_ONCE])
    info_reply, my_id, *rest = client.query_many(
        [("INFO",), ("SENTINEL", "MYID"), *first, *([*PROBES, *VOTE_QUESTIONS] if probe else [])], keep_errors=True
    )
    answered_ms = round(1000 * time.monotonic())
    info = _sentinel_info(client.address, info_reply)
    about = _about_each(rest[: len(first)])
    for start in range(MASTERS_AT_ONCE, len(master_names), MASTERS_AT_ONCE):
        questions = _questions(master_names[start : start + MASTERS_AT_ONCE])
        about += _about_each(client.query_many(questions, keep_errors=True))
    is_misnamed = not any(fields["master"] for fields in about) and 0 < master_count(info) <= MAX_MASTERS_LISTED
    product, version = _program(info)
    own = SentinelView(
        address=client.address,
        product=product,
        version=version,
        run_id="" if isinstance(my_id, ReplyError) else str(my_id),
        process_id=info.get("run_id", ""),
        pid=int(info.get("process_id", 0)) or None,
        build_id=info.get("redis_build_id", ""),
        config_file=info.get("config_file", ""),
        uptime_s=int(info["uptime_in_seconds"]) if "uptime_in_seconds" in info else None,
        tilt=info.get("sentinel_tilt", "0") != "0",
        tilt_total=int(info.get("sentinel_total_tilt", -1)),
        masters=_masters(client) if other_masters and 1 < master_count(info) <= MAX_MASTERS_LISTED else (),
        known_names=tuple(entry.name for entry in _masters(client)) if is_misnamed else (),
        answered_ms=answered_ms,
        certificate=client.certificate,
        **_permitted(client, rest[len(first) :], needs_direct_hellos(product, version)),
    )
    return {name: replace(own, **fields) for name, fields in zip(master_names, about)}


def _program(info: Mapping[str, str]) -> tuple[str, tuple[int, int, int]]:
    product = "valkey" if "valkey_version" in info else "redis"
    return product, parse_version(info.get(f"{product}_version", ""))


def master_count(info: Mapping[str, str]) -> int:
    """Return how many masters a Sentinel monitors, from its INFO; 0 if it does not say."""
    count = info.get("sentinel_masters", "")
    return int(count) if count.isdecimal() else 0


def _questions(master_names: Sequence[str]) -> list[tuple[object, ...]]:
    return [("SENTINEL", question, name) for name in master_names for question in QUESTIONS]


def _about_each(replies: Sequence[Any]) -> list[dict[str, Any]]:
    return [_about_master(replies[start : start + len(QUESTIONS)]) for start in range(0, len(replies), len(QUESTIONS))]


def _masters(client: Client) -> tuple[MasterEntry, ...]:
    (rows,) = client.query_many([("SENTINEL", "MASTERS")], keep_errors=True)
    return () if isinstance(rows, ReplyError) else tuple(parse_master_entry(row) for row in rows)


def _permitted(client: Client, probes: Sequence[Any], needs_hellos: bool) -> dict[str, Any]:
    """Return the ``SentinelView`` fields that say which commands the Sentinel permits and supports.

    ``probes`` are its replies to ``PROBES`` and ``VOTE_QUESTIONS``. If these were not sent, the result is empty.
    """
    if not probes:
        return {}
    failover, coordinated, hello, log, setting = probes
    return {
        "refused_voter": refused_voter(client, log, setting),
        "refused_announcer": refused_announcer(client, log, setting) if needs_hellos else "",
        "sentinel_user": sentinel_user(setting),
        "failover_refused": _probe_refusal(failover),
        "hello_refused": _probe_refusal(hello),
        "coordinated": isinstance(coordinated, ReplyError) and "No such master" in coordinated.message,
    }


def _sentinel_info(address: Address, info_reply: Any) -> dict[str, str]:
    """Return the parsed INFO of a Sentinel.

    Raises:
        LinkError: The server is a data node, not a Sentinel.
        ReplyError: The Sentinel does not permit INFO.
    """
    if isinstance(info_reply, ReplyError):
        raise info_reply
    info = parse_info(info_reply)
    if "sentinel_masters" not in info:
        raise not_a_sentinel(address)
    return info


def _about_master(replies: Sequence[Any]) -> dict[str, Any]:
    """Parse the replies to ``SENTINEL MASTER``, ``REPLICAS`` and the other ``QUESTIONS`` into ``SentinelView`` fields.

    Raises:
        ReplyError: One of the questions is not permitted.
    """
    for reply in replies:
        expected = isinstance(reply, ReplyError) and (reply.prefix == "NOQUORUM" or "No such master" in reply.message)
        if isinstance(reply, ReplyError) and not expected:
            raise reply
    master, current, replicas, peers, quorum = replies
    known = not isinstance(master, ReplyError)
    return {
        "master": parse_master_entry(master) if known else None,
        "current": Address(str(current[0]), int(current[1])) if known and current else None,
        "replicas": () if isinstance(replicas, ReplyError) else parse_replica_entries(replicas),
        "peers": () if isinstance(peers, ReplyError) else parse_peer_entries(peers),
        "quorum_ok": known and not isinstance(quorum, ReplyError),
        "quorum_detail": quorum.message if isinstance(quorum, ReplyError) else str(quorum),
    }


def _probe_refusal(answer: Any) -> str:
    if isinstance(answer, ReplyError) and "No such master" not in answer.message:
        return f"{answer.prefix} {answer.message}"
    return ""


def ask_node(client: Client) -> NodeView:
    """Send INFO and ROLE to a data node, and return its role, version and replication state.

    Raises:
        LinkError: The node cannot be asked.
        ReplyError: The node does not permit INFO or ROLE.
    """
    asked_ms = round(1000 * time.monotonic())
    info_reply, role = client.query_many([("INFO",), ("ROLE",)], keep_errors=True)
    answered_ms = round(1000 * time.monotonic())
    for reply in (info_reply, role):
        if isinstance(reply, ReplyError):
            raise reply
    info = parse_info(info_reply)
    if "sentinel_masters" in info:
        raise LinkError(str(client.address), "this is a Sentinel, not a data node", kind=ErrorKind.OTHER_SERVICE)
    node = replace(node_of(client.address, info, role), answered_ms=answered_ms, certificate=client.certificate)
    time_us = info.get("server_time_usec", "")
    if not time_us.isdecimal():
        return node
    time_ms = int(time_us[:20]) // 1000
    return replace(node, clock_offset_ms=(time_ms - answered_ms, time_ms - asked_ms))


def ask_node_and_hold(client: Client, is_reported: bool) -> NodeView:
    """Send INFO and ROLE to a node, and also read its ``masteruser`` and ``appendonly``.

    ``masteruser`` shows whether ``recover`` has blocked the node's replication. Such a node may have a different
    replication history, and would otherwise be mistaken for a node of another deployment.

    The settings are skipped for a working replica, and for a working master that ``is_reported`` by the Sentinels.
    """
    node = ask_node(client)
    if (
        node.replication is None
        or node.replication.link_up
        or (is_reported and node.is_master and not is_loading(node))
    ):
        return node
    with suppress(ServerError):
        replies = client.query_many([("CONFIG", "GET", "masteruser"), ("CONFIG", "GET", "appendonly")])
        return replace(node, config={reply[0]: reply[1] or "" for reply in replies if reply})
    return node


def node_of(address: Address, info: Mapping[str, str], role: Any) -> NodeView:
    """Return the ``NodeView`` of a data node, from INFO and the reply to ROLE."""
    own_role, link = parse_role(role), parse_replication(info)
    master = None if link.link_up or is_loopback(address.host) else link.master
    if master is not None and master.port == address.port and is_loopback(master.host):
        # The node follows itself, whatever that address means on this host or to a Sentinel.
        own_role, link = replace(own_role, master=address), replace(link, master=address)
    product, version = _program(info)
    return NodeView(
        address=address,
        product=product,
        version=version,
        compatible_version=parse_version(info.get("redis_version", "")),
        run_id=info.get("run_id", ""),
        role=own_role,
        replication=link,
        info=info,
    )


def ask_settings(client: Client, view: NodeView, probe: Mapping[str, tuple[object, ...]] | None = None) -> NodeView:
    """Read a node's settings, Sentinel connections and permitted commands, and return ``view`` with them added.

    Call this only for nodes of this deployment.

    Args:
        client: The node's client.
        view: What the node has said so far.
        probe: Commands to try in MULTI without running them, by the name under which a refusal is reported. If given, a
            move may follow, so the profile of the node is read, too.

    Raises:
        LinkError: The node cannot be asked.
    """
    if view.info.get("loading", "0") != "0":
        # A node that loads its data refuses most other commands, and redis-py then closes the connection.
        return view
    questions: list[tuple[object, ...]] = [
        ("CLIENT", "HELP"),
        ("MODULE", "LIST"),
        ("CLIENT", "LIST", "TYPE", "PUBSUB"),
        ("CONFIG", "GET", "masterauth"),
        ("CONFIG", "GET", "requirepass"),
    ]
    questions += [("CONFIG", "GET", name) for name in CONFIG_READ]
    for_profile = profile_questions(view.is_master) if probe else []
    replies = client.query_many(questions + for_profile, keep_errors=True)
    client_help, modules, subscribers, master_auth, own_password, *settings = replies[: len(questions)]
    has_module_list = not isinstance(modules, ReplyError)
    module_paths = _module_paths(modules) if has_module_list else ()
    profile = _ask_profile(client, view, replies[len(questions) :], modules) if probe else None
    needs_clock_offset = bool(probe) and view.compatible_version < (6, 2, 0)
    is_rewriting_replica = view.is_rewriting_aof and not view.is_master
    return replace(
        view,
        config=_config_values(settings),
        master_auth_set=_is_set(master_auth),
        password_set=_is_set(own_password),
        modules=tuple(_module_name(module) for module in modules) if has_module_list else None,
        refused=_refused(client, probe) if probe else {},
        write_pause=_has_write_pause(client_help, view.compatible_version),
        watchers=None if isinstance(subscribers, ReplyError) else parse_watchers(subscribers),
        profile=profile,
        included=included_directives(view.info) if client.is_local else {},
        module_paths=module_paths,
        modules_in_file=_modules_in_file(client, view) if module_paths and client.is_local else None,
        spoiled_by_rewrite=_spoiled_by_rewrite(client, view, [master_auth, own_password, *settings]),
        clock_offset_ms=_clock_offset_ms(client) if needs_clock_offset else view.clock_offset_ms,
        is_rewrite_routine=is_rewriting_replica and _is_rewrite_routine(client),
    )


def _ask_profile(client: Client, view: NodeView, replies: Sequence[Any], modules: Any) -> Profile:
    """Build a node's profile from its ``replies`` to ``profile_questions``, and ask the node for the rest."""
    profile = profile_of(replies, modules, read_users(client, view))
    if not view.is_master:
        return profile
    profile = with_unflagged_writes(client, replies[-1], profile)
    return with_keyspace_channels(client, view.info, profile)


def _config_values(replies: Sequence[Any]) -> dict[str, str]:
    """Map each setting of ``CONFIG_READ`` to the value in its reply, unless the node refuses or lacks that setting."""
    return {
        name: str(reply[1])
        for name, reply in zip(CONFIG_READ, replies)
        if not isinstance(reply, ReplyError) and len(reply) == 2
    }


def ask_node_and_settings(client: Client) -> NodeView:
    """Query a node's role, replication state and settings.

    Raises:
        ServerError: The node cannot be queried.
    """
    return ask_settings(client, ask_node(client))


def _modules_in_file(client: Client, view: NodeView) -> tuple[str, ...] | None:
    """Return the modules in a local node's file, unless ``MODULE LOAD`` may have loaded others."""
    (reply,) = client.query_many([("CONFIG", "GET", "enable-module-command")], keep_errors=True)
    return modules_in_file(view.info) if reply == ["enable-module-command", "no"] else None


def _spoiled_by_rewrite(client: Client, view: NodeView, settings: Sequence[Any]) -> tuple[str, ...]:
    """Return the names of the settings that a rewrite would spoil. ``settings`` are replies to ``CONFIG GET``."""
    if lacks_config_file(view) or not rewrites_without_escaping(view):
        return ()
    if any(listener.startswith("name=tls,") for listener in view.info.values()):
        questions: list[tuple[object, ...]] = [("CONFIG", "GET", name) for name in _KEY_PASSWORDS]
        settings = [*settings, *client.query_many(questions, keep_errors=True)]
    return tuple(name for name, value in filter(_is_set, settings) if needs_escaping(name, value))


def _clock_offset_ms(client: Client) -> tuple[int, int] | None:
    """Ask a node for its time, which ``INFO`` lacks before Redis 6.2."""
    asked_ms = round(1000 * time.monotonic())
    (reply,) = client.query_many([("TIME",)], keep_errors=True)
    if isinstance(reply, ReplyError):
        return None
    time_ms = 1000 * int(reply[0]) + int(reply[1]) // 1000
    return time_ms - round(1000 * time.monotonic()), time_ms - asked_ms


def _is_rewrite_routine(client: Client) -> bool:
    """Ask a replica for the ages of its link and of its rewrite, in one exchange so that they can be compared."""
    links, info = client.query_many([("CLIENT", "LIST", "TYPE", "MASTER"), ("INFO",)], keep_errors=True)
    if isinstance(links, ReplyError) or isinstance(info, ReplyError):
        return False
    return any(is_routine_rewrite(parse_info(info), link.age_s) for link in parse_client_list(links))


def _is_set(setting: Any) -> bool | None:
    """Return whether a ``CONFIG GET`` reply has a non-empty value, or ``None`` if the node rejected the command.

    This is used for passwords, whose values are not kept.
    """
    return None if isinstance(setting, ReplyError) else bool(len(setting) == 2 and setting[1])


def _module_name(module: Any) -> str:
    fields = dict(zip(module[::2], module[1::2]))
    return str(fields.get("name", ""))


def _module_paths(modules: Any) -> tuple[str, ...]:
    """Return the files in a reply to ``MODULE LIST``. A built-in module has an empty path, or only its name."""
    paths = (str(dict(zip(module[::2], module[1::2])).get("path", "")) for module in modules)
    return tuple(sorted(path for path in paths if "/" in path))


def _has_write_pause(client_help: Any, version: tuple[int, int, int]) -> bool:
    """Return whether ``CLIENT PAUSE ms WRITE`` and ``CLIENT UNPAUSE`` can be trusted.

    Version 6.0 has neither command. Versions 6.2.0 to 6.2.5 do not reset the end of a pause, so after a FAILOVER the
    next pause never ends (redis issue 9467). For other versions the help text of CLIENT decides, so that unknown
    versions are judged by what they can do.
    """
    if (6, 2, 0) <= version < (6, 2, 6):
        return False
    if isinstance(client_help, ReplyError):
        return version >= (6, 2, 6)
    return any("UNPAUSE" in str(line).upper() for line in client_help)


def _refused(client: Client, probe: Mapping[str, tuple[object, ...]]) -> dict[str, str]:
    return {name: f"{refusal.prefix} {refusal.message}" for name, refusal in client.refusals(probe).items()}
