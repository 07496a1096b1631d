# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A short way to write an answer of the module ask_host in a table of cases: one line `FIELD VALUE` for each fact."""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.containers import Container
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Facts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.why import Seen

OF_A_SERVER = re.compile(r"^(within|own|owner|by_hand|stale|current) (\d+) ?(.*)", re.M)
"""These lines fill the record of the server with that PID."""


def answered(lines: str) -> dict[str, Any]:
    """The fields of a `Look` for these facts. The line `container NAME` begins the fields of a container."""
    own, *parts = re.split(r"^(?=container )", lines, flags=re.M)
    facts = _fields(Facts, OF_A_SERVER.sub("", own))
    servers = {it["pid"]: it for it in facts.get("process", ())}
    for word, pid, name in OF_A_SERVER.findall(own):
        fields = {"within": {"unit": name}, "own": {"has_own_unit": True}, "owner": {"package": name}}
        fields |= {"by_hand": {"is_by_hand": True}, "stale": {"is_stale": True}, "current": {"is_stale": False}}
        servers.setdefault(pid, {"pid": pid, "own_pid": pid}).update(fields[word])
    return {
        "has_answered": True,
        "facts": {**facts, "process": list(servers.values()), "container": [_fields(Container, it) for it in parts]},
    }


def seen(lines: str) -> dict[str, Any]:
    """What the host shows about one server that is not back."""
    return _fields(Seen, lines)


def _fields(kind: type, lines: str) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for field, _space, value in (line.partition(" ") for line in lines.splitlines() if line):
        annotation, (first, *rest) = kind.__annotations__[field], value.split(" ")
        records = {
            "tuple[Process, ...]": {"pid": first, "own_pid": "".join(rest[:1]), "ports": rest[1:]},
            "tuple[Published, ...]": dict(zip(("inner", "outer", "address"), value.split(), strict=False)),
        }
        if annotation.startswith("Mapping"):
            found.setdefault(field, {})[first] = rest if "tuple" in annotation else " ".join(rest)
        elif annotation.startswith("tuple"):
            found.setdefault(field, []).append(records.get(annotation, value))
        else:
            found[field] = annotation == "bool" or value
    return found
