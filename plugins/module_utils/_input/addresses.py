# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads hosts and addresses as people paste them. Nothing is guessed: what could mean two things is refused.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from .._model.address import DEFAULT_SENTINEL_PORT, Address, parse_address
from .lists import InputError, is_sequence, require_entries, structure, trimmed, words
from .secrets import MASK, has_credentials

_URL = re.compile(r"(?:(?P<scheme>[A-Za-z+-]+)://)?(?P<place>[^/#]*)(?P<path>[/#].*)?", re.DOTALL)
_SCHEME = re.compile(r"(?:(?:redis|valkey)(?P<tls>s?)(?:[+-]sentinel)?|sentinel(?P<own_tls>s?)|tcp|(?P<only_tls>tls))")
_HOST = re.compile(r"[\w][\w.-]*")
_COMMENT = re.compile(r"(?:\A|[\s,;])#")
_NUMBER = re.compile(r"[0-9]+")


@dataclass(frozen=True)
class Entry:
    """One server as the user wrote it in an option: a host with an optional port, or a URL.

    Attributes:
        port: ``None`` if none was given.
        scheme: That of its URL, in lower case; empty if it was no URL.
        master_name: The master that its URL names; empty if it names none.
    """

    host: str
    port: int | None = None
    scheme: str = ""
    master_name: str = ""

    @property
    def wants_tls(self) -> bool:
        """Return whether the entry's URL scheme asks for TLS, as ``rediss://`` does."""
        found = _SCHEME.fullmatch(self.scheme)
        return found is not None and any(found.groups())

    def __str__(self) -> str:
        return self.host if self.port is None else str(Address(self.host, self.port))


def entries(value: Any) -> tuple[Entry, ...]:
    """Parse a list of servers.

    Each may be ``host``, ``host:port``, ``host port``, a URL, a pair, or a mapping with ``host`` and ``port``.

    Raises:
        InputError: An entry is no address, has a password, or could mean two things.
    """
    _refuse_comment(structure(value))
    if has_credentials(value):
        raise InputError(
            "it seems to contain a user, a password or URL parameters: write host:port alone, and give the login in "
            "sentinel_username and sentinel_password, or in redis_username and redis_password"
        )
    found: list[Entry] = []
    for word in _words(structure(value)):
        if _NUMBER.fullmatch(word):
            found[-1:] = [_with_port(found, word)]
        else:
            found.append(_entry(word))
    require_entries(value, tuple(found))
    return tuple(found)


def _refuse_comment(value: Any) -> None:
    for part in value if is_sequence(value) else [value]:
        if isinstance(part, str) and _COMMENT.search(part):
            raise InputError(
                "it has a comment, which begins with #. In an INI inventory, a comment after a value is part of that "
                "value: put it on a line of its own"
            )


def _words(value: Any) -> Iterator[str]:
    if isinstance(value, Mapping):
        fields = {trimmed(key).lower(): trimmed(part) for key, part in value.items()}
        host, port = fields.pop("host", "") or fields.pop("ip", ""), fields.pop("port", "")
        if not host or fields:
            raise InputError("a mapping describes one server: it needs a host, and takes only the keys host and port")
        if not port:
            yield host
        elif _is_ipv6(host):
            yield f"[{host}]:{port}"
        else:
            yield f"{host}:{port}"
    elif is_sequence(value):
        for part in value:
            yield from _words(part if isinstance(part, str) and not part.startswith("{") else structure(part))
    else:
        yield from words(value)


def _with_port(before: list[Entry], number: str) -> Entry:
    """Return the last entry of ``before`` with ``number`` as its port, for input of the form ``host port``.

    Raise ``InputError`` if it is not clear to which host the port belongs.
    """
    if not before or before[-1].port is not None:
        raise InputError(
            f"the number {number} looks like a port, but belongs to no host: write each server as host:port"
        )
    if any(entry.port is None for entry in before[:-1]):
        raise InputError(f"it is not clear which hosts have the port {number}: write each server as host:port")
    last = before[-1]
    host = f"[{last.host}]" if ":" in last.host else last.host
    return replace(last, port=_address(f"{host}:{number}").port)


def _entry(word: str) -> Entry:
    url = _URL.fullmatch(word)
    scheme, place, path = (url["scheme"] or "", url["place"], url["path"] or "") if url else ("", word, "")
    if scheme and not _SCHEME.fullmatch(scheme.lower()):
        raise InputError(f"{scheme}:// is not a URL scheme of Redis or Valkey: write host:port")
    # A number in the path is a database. Without a scheme, it may as well be the length of a network's prefix.
    named = [part for part in re.split("[/#]", path) if part and not _NUMBER.fullmatch(part)]
    master_name = named[0] if named else ""
    if _is_ipv6(place):
        return Entry(place, None, scheme.lower(), master_name)
    address = _address(place, 1)
    # A role hands on addresses of results, in which a part that looks like a password is masked.
    if not (_HOST.fullmatch(address.host.replace(MASK, "x")) or _is_ipv6(address.host)) or _NUMBER.fullmatch(
        address.host
    ):
        raise InputError(f"{address.host!r} is not the name or the address of a host: write host:port")
    has_port = re.search(r":\d+\Z", place) is not None
    return Entry(address.host, address.port if has_port else None, scheme.lower(), master_name)


def _address(text: str, default_port: int | None = None) -> Address:
    try:
        return parse_address(text, default_port)
    except ValueError as error:
        raise InputError(str(error)) from error


def _is_ipv6(text: str) -> bool:
    try:
        ipaddress.IPv6Address(text)
    except ValueError:
        return False
    return True


def _refuse_paths(value: Any, found: tuple[Entry, ...]) -> None:
    """Raise ``InputError`` if an address has a slash but is not a URL, such as ``192.0.2.0/24``.

    ``value`` is the option as the user gave it, and ``found`` has the entries parsed from it.
    """
    if not any(entry.scheme for entry in found) and re.search("[/#]", " ".join(_words(structure(value)))):
        raise InputError("it has a / or a #, but is not a URL: name each host separately, as host or host:port")


def sentinels(value: Any, tls: bool = False, master_name: str = "") -> tuple[Address, ...]:
    """Parse the option ``sentinels`` into addresses, without duplicates.

    Args:
        value: The list.
        tls: Whether TLS is spoken to the Sentinels.
        master_name: The master that the run is about; empty if it is about all.

    Raises:
        InputError: An entry cannot be used, or its URL contradicts another option.
    """
    found = entries(value)
    _refuse_paths(value, found)
    for entry in found:
        if entry.port is None and ":" in entry.host and f"[{entry.host}]" not in str(value):
            raise InputError(f"the end of {entry.host} may be a port: an IPv6 address is written [address]:port")
        if entry.port is None and entry.scheme and "sentinel" not in entry.scheme:
            raise InputError(f"the URL of {entry.host} has no port: write host:port")
        if entry.wants_tls and not tls:
            raise InputError(
                f"{entry.scheme}:// asks for TLS: set tls=true, or sentinel_tls=true for the Sentinels alone"
            )
        if entry.master_name and master_name and entry.master_name != master_name:
            raise InputError(
                f"the URL names the master {entry.master_name!r}, but master_name is {master_name!r}: correct one, or "
                "write host:port"
            )
    return tuple(dict.fromkeys(Address(entry.host, entry.port or DEFAULT_SENTINEL_PORT) for entry in found))


def hosts(value: Any) -> tuple[str, ...]:
    """Parse a list of hosts, and return them without ports and duplicates.

    Raises:
        InputError: An entry is no host.
    """
    found = entries(value)
    _refuse_paths(value, found)
    return tuple(dict.fromkeys(entry.host for entry in found))


def servers(value: Any) -> tuple[Address, ...]:
    """Read a list of servers, each with its port.

    Raises:
        InputError: An entry is no address, or has no port.
    """
    found = entries(value)
    _refuse_paths(value, found)
    return tuple(_require_port(entry) for entry in found)


def servers_or_hosts(value: Any) -> tuple[Entry, ...]:
    """Read a list of servers, each with or without its port.

    Raises:
        InputError: An entry is no address.
    """
    found = entries(value)
    _refuse_paths(value, found)
    return found


def _require_port(entry: Entry) -> Address:
    if entry.port is None:
        raise InputError(f"{entry.host!r} has no port: write host:port")
    return Address(entry.host, entry.port)


def one(value: Any) -> Entry | None:
    """Read one server, with or without its port; ``None`` if the value is blank.

    Raises:
        InputError: The value is no address, or more than one.
    """
    found = tuple(dict.fromkeys(entries(value)))
    _refuse_paths(value, found)
    if len(found) > 1:
        raise InputError(f"it names {len(found)} servers: write one, as host:port")
    return found[0] if found else None


def server(value: Any) -> Address | None:
    """Read one server with its port; ``None`` if the value is blank.

    Raises:
        InputError: The value is no address, is more than one, or has no port.
    """
    entry = one(value)
    return _require_port(entry) if entry else None
