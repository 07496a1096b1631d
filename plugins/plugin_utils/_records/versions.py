# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares nodes by the key ``server_versions`` of a result.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...module_utils._model.replies import parse_version
from ...module_utils._model.versions import is_older


@dataclass(frozen=True)
class _Program:
    """A node's product and version, in the form that ``is_older`` needs. ``info`` is empty, as results lack INFO."""

    product: str
    version: tuple[int, int, int]
    info: Mapping[str, str] = field(default_factory=dict)


def is_known_as_older(server_versions: Mapping[str, str], node: str, other: str) -> bool:
    """Return whether a node runs an older version than another one; false if one of the versions is not known."""
    one, two = (_program(server_versions.get(address, "")) for address in (node, other))
    return any(one.version) and any(two.version) and is_older(one, two)


def _program(text: str) -> _Program:
    product, _space, version = text.partition(" ")
    return _Program(product, parse_version(version))
