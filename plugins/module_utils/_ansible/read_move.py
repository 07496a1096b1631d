# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the options of a move into a request.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Callable

from .._checks.registry import WAIVABLE
from .._input import addresses as read_addresses
from .._input.secrets import shown
from .._input.times import deadline_s, in_utc
from .._model.address import Address
from .._model.move_options import REQUEST_FIELDS
from .._model.request import Request
from .ranges import check_ranges
from .read_options import checks, invalid, library_entries, master_name, read

FindServer = Callable[[str, str], Address]
"""A function that takes a master name and a host, and returns the address of that master's node on the host."""


def failover_request(params: Mapping[str, Any], now_s: float = 0.0, find: FindServer | None = None) -> Request:
    """Validate the parameters of the module ``failover``, and return them as a ``Request``.

    Args:
        params: The parameters of the module.
        now_s: The wall clock, in seconds since 1970.
        find: Looks up the server on a host if ``target`` has no port. Called only once all other options are valid.

    Raises:
        RefusedError: A value cannot be used.
    """
    check_ranges(params)
    request = replace(
        move_request(params, now_s),
        master_name=master_name(params),
        avoid=read("avoid", read_addresses.hosts, params["avoid"]),
        expected_master=read("expected_master", read_addresses.server, params["expected_master"]),
        save_roles=params["save_roles"],
    )
    return replace(request, target=target_of("target", params["target"], request.master_name, find))


def target_of(option: str, value: Any, name: str, find: FindServer | None) -> Address | None:
    """Parse an option that names the replica to promote. Return its address, or ``None`` if the value is blank.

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


def waivers_of(params: Mapping[str, Any]) -> tuple[str, ...]:
    """Validate and return the option ``waivers``: the names of the checks whose failure the operator accepts.

    Raises:
        RefusedError: It names something that is no check.
    """
    waivers = read("waivers", checks, params["waivers"])
    if unknown := [name for name in waivers if name not in WAIVABLE]:
        verb = "is not the name of a check" if len(unknown) == 1 else "are not names of checks"
        raise invalid(f"waivers: {shown(unknown)} {verb}: docs/reference/checks.md lists the names")
    return waivers


def move_request(params: Mapping[str, Any], now_s: float) -> Request:
    """Validate the options that ``failover`` and ``drain`` share. Return a ``Request`` with no master name yet.

    Args:
        params: The parameters of the module.
        now_s: The wall clock, in seconds since 1970.

    Raises:
        RefusedError: A value cannot be used.
    """
    waivers = waivers_of(params)
    not_after_s = read("not_after", deadline_s, params["not_after"], now_s)
    return replace(
        Request(master_name="", **{field: params[name] for name, field in REQUEST_FIELDS.items()}),
        not_after="" if not_after_s is None else in_utc(not_after_s),
        not_after_s=not_after_s,
        is_late=not_after_s is not None and not_after_s <= now_s,
        waivers=waivers,
        client_libraries=read("client_libraries", library_entries, params["client_libraries"]),
        prefer=read("prefer", read_addresses.hosts, params["prefer"]),
    )
