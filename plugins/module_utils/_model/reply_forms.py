# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validates the shape of replies before they are parsed.

Another program may be listening at an address, or a proxy may garble a reply.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any, Callable

_HIGHEST_PORT = 65535
_NO_NUMBER_IN_INFO = re.compile(
    r"\n(master_port|master_last_io_seconds_ago|sync_full|sync_partial_ok|sentinel_total_tilt):"
    r"(?!-?[0-9]{1,20}(?:\r?\n|$))"
)
_NO_NUMBER_IN_CACHE = re.compile(r"(master_repl_offset):(?!-?[0-9]{1,20}$)")
_OTHER_FORM = "has an unexpected format"


def is_port(value: object) -> bool:
    """Return whether a value in a reply is a valid TCP port. 0 is accepted: servers report it for an unknown port."""
    text = str(value)
    return text.isascii() and text.isdigit() and len(text) <= 5 and int(text) <= _HIGHEST_PORT


def why_garbled(command: Sequence[object], reply: Any) -> str:
    """Return why a reply has the wrong shape for its command, or an empty string if it looks valid.

    Error replies, and ``QUEUED`` inside a transaction, always count as valid.
    """
    name = str(command[0]).upper()
    if name not in _FORMS and len(command) > 1:
        name = f"{name} {str(command[1]).upper()}"
    if name not in _FORMS or reply == "QUEUED" or isinstance(reply, Exception):
        return ""
    why = _FORMS[name](reply)
    return f"its reply to {name} {why}" if why else ""


def _of_type(kind: type) -> Callable[[Any], str]:
    return lambda reply: "" if isinstance(reply, kind) else _OTHER_FORM


def _list_of(element: Callable[[Any], str]) -> Callable[[Any], str]:
    return lambda reply: next(filter(None, map(element, reply)), "") if isinstance(reply, list) else _OTHER_FORM


def _port(value: object) -> str:
    return "" if is_port(value) else f"has {ascii(value)[:40]} for a port"


def _info(reply: Any) -> str:
    if not isinstance(reply, str):
        return _OTHER_FORM
    found = _NO_NUMBER_IN_INFO.search(reply)
    return f"has no number for {found[1]}" if found else ""


def _info_cache(reply: Any) -> str:
    """Expect ``[name, [[age, INFO or nil], ...]]`` with the master first, or nothing for an unknown name."""
    if reply == []:
        return ""
    rows = reply[1] if isinstance(reply, list) and len(reply) == 2 else None
    first = rows[0] if isinstance(rows, list) and rows else None
    age_ms, text = first if isinstance(first, list) and len(first) == 2 else (None, None)
    if not (isinstance(age_ms, int) and isinstance(text or "", str)):
        return _OTHER_FORM
    found = next(filter(None, map(_NO_NUMBER_IN_CACHE.match, (text or "").splitlines())), None)
    return f"has no number for {found[1]}" if found else ""


def _pairs(reply: Any) -> str:
    is_map = isinstance(reply, list) and len(reply) % 2 == 0 and all(isinstance(key, str) for key in reply[::2])
    return "" if is_map else _OTHER_FORM


def _server(reply: Any) -> str:
    return _pairs(reply) or _port(dict(zip(reply[::2], reply[1::2])).get("port"))


def _address(reply: Any) -> str:
    if reply is None:
        return ""
    return _port(reply[1]) if isinstance(reply, list) and len(reply) == 2 and isinstance(reply[0], str) else _OTHER_FORM


def _role(reply: Any) -> str:
    if not isinstance(reply, list) or len(reply) < 2:
        return _OTHER_FORM
    if reply[0] == "slave":
        return _address(reply[1:3]) if len(reply) >= 5 and isinstance(reply[4], int) else _OTHER_FORM
    return "" if reply[0] == "sentinel" or (reply[0] == "master" and isinstance(reply[1], int)) else _OTHER_FORM


def _user(reply: Any) -> str:
    if reply is None:
        return ""
    return _pairs(reply) or ("" if {"flags", "passwords", "commands", "keys"} <= set(reply[::2]) else _OTHER_FORM)


_FORMS: dict[str, Callable[[Any], str]] = {
    "INFO": _info,
    "ROLE": _role,
    "EXEC": _of_type(list),
    "ACL GETUSER": _user,
    "CLIENT HELP": _list_of(_of_type(str)),
    "CLIENT ID": _of_type(int),
    "CLIENT LIST": _of_type(str),
    "CONFIG GET": _pairs,
    "MODULE LIST": _list_of(_pairs),
    "SENTINEL GET-MASTER-ADDR-BY-NAME": _address,
    "SENTINEL INFO-CACHE": _info_cache,
    "SENTINEL MASTER": _server,
    "SENTINEL MASTERS": _list_of(_server),
    "SENTINEL REPLICAS": _list_of(_server),
    "SENTINEL SENTINELS": _list_of(_server),
}
