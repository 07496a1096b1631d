# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A short way to write an answer of the module ask_host in a table of cases: one line `FIELD VALUE` for each fact."""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.containers import Container
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Facts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.why import Seen


def answered(lines: str) -> dict[str, Any]:
    """The fields of a `Look` for these facts. The line `container NAME` begins the fields of a container."""
    own, *parts = re.split(r"^(?=container )", lines, flags=re.M)
    return {
        "has_answered": True,
        "facts": {**_fields(Facts, own), "container": [_fields(Container, it) for it in parts]},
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
