# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the modules: argument specs, constraints, environment fallbacks, and their conversion.

The groups CONNECTION and MOVE are documented in ``plugins/doc_fragments``. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any, Callable, TypeVar

from .._checks.names import CHECK_NAMES
from .._client.connection import Access, ConnectionOptions, Tls
from .._client.tls import unusable_file
from .._input import addresses as read_addresses
from .._input.lists import InputError, is_blank, is_sequence, require_entries, trimmed, words
from .._input.secrets import Mask, shown
from .._input.times import deadline_s, in_utc
from .._model.address import Address
from .._model.errors import RefusedError
from .._model.hello import PROGRAM, SENTINEL
from .._model.request import AUTO, COORDINATED, FENCED, PLAIN, Request
from .connection_options import CONNECTION as CONNECTION
from .connection_options import CONNECTION_CONSTRAINTS as CONNECTION_CONSTRAINTS
from .connection_options import CONNECTION_RANGES

Value = TypeVar("Value")
FindServer = Callable[[str, str], Address]
"""Takes the name of a master and a host."""


MOVE: dict[str, dict[str, Any]] = {
    "prefer": {"type": "list", "elements": "str", "default": []},
    "min_sentinels": {"type": "int"},
    "strategy": {"type": "str", "choices": [AUTO, FENCED, COORDINATED, PLAIN], "default": AUTO},
    "promotion": {"type": "str", "choices": [AUTO, PROGRAM, SENTINEL], "default": AUTO},
    "accept_loss": {"type": "bool", "default": False},
    "not_after": {"type": "str"},
    "max_lag_bytes": {"type": "int", "default": 10 * 1024 * 1024},
    "catch_up_timeout": {"type": "float", "default": 1.0},
    "timeout": {"type": "float", "default": 120.0},
    "waivers": {"type": "list", "elements": "str", "default": []},
    "rewrite_config": {"type": "bool", "default": True},
}
"""The options that doc_fragments/move.py documents."""

FAILOVER: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "target": {"type": "str"},
    "avoid": {"type": "list", "elements": "str", "default": []},
    "expected_master": {"type": "str"},
    "align": {"type": "bool", "default": True},
    **MOVE,
}
"""The options of ``failover`` alone."""

DRAIN: dict[str, dict[str, Any]] = {
    "hosts": {"type": "list", "elements": "str", "required": True},
    "avoid": {"type": "list", "elements": "str", "default": []},
    "master_names": {"type": "list", "elements": "str", "default": []},
    "targets": {"type": "dict", "default": {}},
    "max_parallel": {"type": "int", "default": 4},
    "stop_on_failure": {"type": "bool", "default": False},
    **MOVE,
}
"""The options of ``drain`` alone."""

CORDON: dict[str, dict[str, Any]] = {
    "hosts": {"type": "list", "elements": "str", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "master_name": {"type": "str"},
    "rewrite_config": {"type": "bool", "default": True},
    "timeout": {"type": "float", "default": 60.0},
}
"""The options of ``cordon`` alone."""

WAIT: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "max_lag_bytes": {"type": "int", "default": 10 * 1024 * 1024},
    "excused": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "float", "default": 3600.0},
    "stall_timeout": {"type": "float", "default": 300.0},
    "poll_interval": {"type": "float", "default": 2.0},
}
"""The options of ``wait_for_replicas`` alone."""

MARKER: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "key_prefix": {"type": "str", "default": "redis_ha.sentinel:marker:", "no_log": False},
    "ttl": {"type": "int", "default": 60},
    "excused": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "float", "default": 10.0},
}
"""The options of ``replication_marker`` alone."""

TOPOLOGY: dict[str, dict[str, Any]] = {"master_name": {"type": "str"}}
"""The options of ``topology_info`` alone."""

SERVERS: dict[str, dict[str, Any]] = {
    "expected": {"type": "dict", "default": {}},
    "demote": {"type": "bool", "default": False},
    "rewrite_config": {"type": "bool", "default": True},
    "max_lag_bytes": {"type": "int", "default": 10 * 1024 * 1024},
    "timeout": {"type": "float", "default": 3600.0},
    "stall_timeout": {"type": "float", "default": 300.0},
    "poll_interval": {"type": "float", "default": 2.0},
}
"""The options of ``wait_for_servers`` alone."""

WATCH: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "expected_master": {"type": "str"},
    "stop_timeout": {"type": "float", "default": 60.0},
    "timeout": {"type": "float", "default": 300.0},
    "ready_file": {"type": "path"},
}
"""The options of ``watch_failover`` alone."""

HEALTH: dict[str, dict[str, Any]] = {
    "master_name": {"type": "str", "required": True},
    "phase": {"type": "str", "choices": ["before", "after"], "default": "before"},
    "min_sentinels": {"type": "int"},
    "min_fit_replicas": {"type": "int", "default": 1},
    "max_lag_bytes": {"type": "int", "default": 10 * 1024 * 1024},
    "max_info_age": {"type": "float", "default": 30.0},
    "max_link_silence": {"type": "float", "default": 30.0},
    "baseline": {"type": "dict"},
    "check_config_writable": {"type": "bool", "default": False},
    "patience": {"type": "float", "default": 3.0},
}
"""The options of ``health_check`` alone."""

RANGES: dict[str, tuple[float, float]] = {
    **CONNECTION_RANGES,
    "min_sentinels": (1, 1000),
    "max_parallel": (1, 32),
    "max_lag_bytes": (0, 2**53),
    "catch_up_timeout": (0.05, 60),
    "timeout": (5, 86400),
    "stall_timeout": (1, 86400),
    "stop_timeout": (1, 3600),
    "poll_interval": (0.2, 60),
    "ttl": (1, 3600),
    "min_fit_replicas": (0, 1000),
    "max_info_age": (1, 3600),
    "max_link_silence": (1, 86400),
    "patience": (0, 600),
}
"""The smallest and the largest value of each option that has a range."""


WAIVABLE = frozenset({*CHECK_NAMES, "marker", "master_settled", "replica_in_sync", "sentinel_agrees"})
"""The names that a waiver may have: those of the checks, and of what the role postcheck waits for."""

GUARDS = ("target", "avoid", "expected_master", "not_after", "master_names")
"""Options that limit what a run may do. A blank one limits nothing, and often comes from a variable that is not set."""

ADDRESS_OPTIONS = (
    "sentinels",
    "target",
    "avoid",
    "prefer",
    "expected_master",
    "hosts",
    "targets",
    "excused",
    "address_map",
)
"""Options into which somebody may paste a URL with a password."""


def invalid(message: str) -> RefusedError:
    return RefusedError(
        "option_invalid",
        message,
        "Correct this option; the documentation of the module has its form and range.",
        "options",
    )


def check_ranges(params: Mapping[str, Any]) -> None:
    """Check every number against its range.

    Raises:
        RefusedError: A number is out of its range.
    """
    for name, (least, most) in RANGES.items():
        value = params.get(name)
        if value is not None and not least <= value <= most:
            raise invalid(f"{name}={value} is out of range: it must be from {least:g} to {most:g}")


def read(option: str, reader: Callable[..., Value], value: Any, *more: Any) -> Value:
    """Read the value of an option with a function of the package ``_input``.

    Raises:
        RefusedError: The value cannot be used.
    """
    try:
        return reader(value, *more)
    except InputError as error:
        raise invalid(f"{option}={shown(value)}: {error}") from None


def blank_guards(params: Mapping[str, Any]) -> list[str]:
    """A warning for each guard that was given, but is blank."""
    given = {name: params[name] for name in GUARDS if params.get(name) not in (None, [])}
    return [
        f"{name} is blank, so it limits nothing. If it comes from a variable, see that the variable is set."
        for name, value in given.items()
        if (len(value) == 1 and is_blank(value[0]) if is_sequence(value) else is_blank(value))
    ]


def mask_of(params: Mapping[str, Any]) -> Mask:
    """The mask for the secrets among the options of the group CONNECTION."""
    passwords = [str(params.get(name) or "") for name in ("sentinel_password", "redis_password")]
    return Mask(passwords, [trimmed(called) for called in (params.get("renamed_commands") or {}).values()])


def connection_options(params: Mapping[str, Any]) -> ConnectionOptions:
    """Convert the options of the group CONNECTION.

    Raises:
        RefusedError: A value cannot be used.
    """
    check_ranges(params)
    sentinel_tls = params["tls"] if params["sentinel_tls"] is None else params["sentinel_tls"]
    about = trimmed(params.get("master_name"))
    sentinels = read("sentinels", read_addresses.sentinels, params["sentinels"], sentinel_tls, about)
    if not sentinels:
        raise invalid("sentinels is empty: name at least one Sentinel as host:port")
    tls = Tls(
        validate_certs=params["validate_certs"],
        ca_certs=params["ca_certs"],
        client_cert_file=params["client_cert_file"],
        client_key_file=params["client_key_file"],
    )
    return ConnectionOptions(
        sentinels=sentinels,
        sentinel_access=Access(
            params["sentinel_username"] or None, params["sentinel_password"] or None, tls if sentinel_tls else None
        ),
        node_access=Access(
            params["redis_username"] or None, params["redis_password"] or None, tls if params["tls"] else None
        ),
        connect_timeout_s=params["connect_timeout"],
        address_map=_address_map(params["address_map"]),
        renamed_commands=_renamed_commands(params["renamed_commands"]),
    )


def _address_map(pairs: Mapping[Any, Any]) -> dict[str, str]:
    """Convert the option ``address_map``. Both sides may be a host without a port.

    Raises:
        RefusedError: A side is no address.
    """
    found = {}
    for pair in pairs.items():
        announced, reached = (read("address_map", read_addresses.one, side) for side in pair)
        if announced is None or reached is None:
            raise invalid(f"address_map has a blank side in {shown(pair)}: each side is host or host:port")
        is_bare_ipv6 = reached.port is None and ":" in reached.host
        found[str(announced)] = f"[{reached}]" if is_bare_ipv6 else str(reached)
    return found


def _renamed_commands(names: Mapping[str, Any]) -> dict[str, str]:
    """Convert the option ``renamed_commands``. The usual names become capitals.

    Raises:
        RefusedError: A command, or its new name, is not one word.
    """
    for name, called in names.items():
        for word in (name, called):
            if len(str(word).split()) != 1:
                raise invalid(
                    f"renamed_commands: {name!r}: a command and its new name are one word each, as in CONFIG: ADMINCONFIG"
                )
    return {str(name).strip().upper(): str(called).strip() for name, called in names.items()}


def check_tls_files(options: ConnectionOptions) -> None:
    """Check that the certificate files for TLS can be used.

    Raises:
        RefusedError: One of them cannot be used.
    """
    tls = options.sentinel_access.tls or options.node_access.tls
    wrong = unusable_file(tls.ca_certs, tls.client_cert_file, tls.client_key_file) if tls else ""
    if wrong:
        raise invalid(wrong)


def master_name(params: Mapping[str, Any]) -> str:
    """The name of the master.

    Raises:
        RefusedError: The name is empty.
    """
    name = trimmed(params["master_name"])
    if not name:
        raise invalid("master_name is empty: name the master as Sentinel does")
    return name


def addresses(option: str, texts: Iterable[str]) -> tuple[Address, ...]:
    """Read an option that is a list of ``host:port``.

    Raises:
        RefusedError: One of them is not an address.
    """
    return read(option, read_addresses.servers, [text for text in texts if not is_blank(text)])


def checks(value: Any) -> tuple[str, ...]:
    """Read a list of the names of checks.

    Raises:
        InputError: It has no entry, although it is not blank.
    """
    found = words(value)
    require_entries(value, found)
    return found


def failover_request(params: Mapping[str, Any], now_s: float = 0.0, find: FindServer | None = None) -> Request:
    """Convert the options of the group FAILOVER.

    Args:
        params: The parameters of the module.
        now_s: The wall clock, in seconds since 1970.
        find: As for :func:`target_of`. It is called only when every other option is right.

    Raises:
        RefusedError: A value cannot be used.
    """
    check_ranges(params)
    request = replace(
        move_request(params, now_s),
        master_name=master_name(params),
        avoid=read("avoid", read_addresses.hosts, params["avoid"]),
        expected_master=read("expected_master", read_addresses.server, params["expected_master"]),
    )
    return replace(request, target=target_of("target", params["target"], request.master_name, find))


def target_of(option: str, value: Any, name: str, find: FindServer | None) -> Address | None:
    """Read the replica to promote; ``None`` if the value is blank.

    Args:
        option: The name of the option.
        value: Its value.
        name: The name of the master.
        find: Finds the server on a host, if the value has no port. Without it, a port is required.

    Raises:
        RefusedError: The value is no address, or its host does not lead to one server.
    """
    entry = read(option, read_addresses.one, value)
    if entry is not None and entry.port is None and find is not None:
        return find(name, entry.host)
    return read(option, read_addresses.server, value)


def move_request(params: Mapping[str, Any], now_s: float) -> Request:
    """Convert the options of the group MOVE.

    Args:
        params: The parameters of the module.
        now_s: The wall clock, in seconds since 1970.

    Raises:
        RefusedError: A value cannot be used.
    """
    waivers = read("waivers", checks, params["waivers"])
    if unknown := [name for name in waivers if name not in WAIVABLE]:
        raise invalid(f"waivers: {shown(unknown)} is not the name of a check: write it as health_check does")
    not_after_s = read("not_after", deadline_s, params["not_after"], now_s)
    return Request(
        master_name="",
        min_sentinels=params["min_sentinels"],
        strategy=params["strategy"],
        promotion=params["promotion"],
        accept_loss=params["accept_loss"],
        not_after="" if not_after_s is None else in_utc(not_after_s),
        not_after_s=not_after_s,
        is_late=not_after_s is not None and not_after_s <= now_s,
        max_lag_bytes=params["max_lag_bytes"],
        catch_up_timeout_s=params["catch_up_timeout"],
        timeout_s=params["timeout"],
        waivers=waivers,
        prefer=read("prefer", read_addresses.hosts, params["prefer"]),
        rewrite_config=params["rewrite_config"],
    )
