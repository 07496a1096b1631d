# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Explains a failed connection by what only the controller knows: where the module ran, and why a setting did not reach it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Callable

from ...module_utils._ansible.connection_options import OPTIONS
from .._common.text import abridged

_NEEDED = {"sentinel_unreachable": "sentinels", "sentinel_auth": "sentinel_password", "node_auth": "redis_password"}
"""Error code -> the option whose absence causes it."""


@dataclass(frozen=True)
class Place:
    """Where a module ran, and with what.

    Attributes:
        reads_variables: Whether a role or playbook has passed the ``redis_ha_`` variables as options.
        given: The options of the module.
        exported: The controller's environment variables.
        variables: The variables of the task.
        owners: Returns the groups that set one of some variables.
    """

    host: str
    is_remote: bool
    becomes: bool
    reads_variables: bool
    given: Collection[str]
    exported: Collection[str]
    variables: Collection[str]
    owners: Callable[[Collection[str]], Sequence[str]]


def hints(result: Mapping[str, Any], place: Place) -> list[str]:
    """Sentences that explain why a module could not reach the servers or log in; none if it could."""
    codes = _failures(result)
    missing = [option for code, option in _NEEDED.items() if code in codes and option not in place.given]
    found = list(filter(None, (_why_missing(option, place) for option in missing)))
    if found or "sentinel_unreachable" not in codes or not place.reads_variables:
        return found
    if place.is_remote:
        return [f"The module ran on {place.host} (redis_ha_delegate_to), which must reach every Sentinel and node."]
    return [
        "The module ran on the controller. If that cannot reach the servers, set redis_ha_delegate_to to their group."
    ]


def with_hints(result: dict[str, Any], sentences: Sequence[str]) -> dict[str, Any]:
    """A failed result with the sentences at the end of its message."""
    if not sentences or not result.get("failed"):
        return result
    return {**result, "msg": " ".join([f"{str(result.get('msg', '')).rstrip('.')}.", *sentences])}


def _failures(result: Mapping[str, Any]) -> set[str]:
    """The code of a result, and those of its servers. One silent Sentinel among others that answer is no fault of the set-up."""
    masters = result.get("masters")
    parts = [result, *(masters.values() if isinstance(masters, Mapping) else ())]
    views = [part.get("snapshot") or (part.get("details") or {}).get("topology") or part for part in parts]
    servers = [
        (kind, server) for view in views for kind in ("node", "sentinel") for server in _rows(view.get(f"{kind}s"))
    ]
    codes = {str(result.get("error")), *(f"{kind}_{server.get('error_code')}" for kind, server in servers)}
    has_answer = any(view.get("master") or view.get("old_master") for view in views)
    return codes - {"sentinel_unreachable"} if has_answer else codes


def _rows(value: Any) -> list[Mapping[str, Any]]:
    """Some modules return a count or addresses under the same key."""
    return [row for row in value if isinstance(row, Mapping)] if isinstance(value, list) else []


def _why_missing(option: str, place: Place) -> str:
    variable, exported = f"redis_ha_{option}", OPTIONS[option].environment
    if exported in place.exported:
        if not place.is_remote and not place.becomes:
            return ""
        where = f"on {place.host}" if place.is_remote else "under become"
        return (
            f"{exported} is set on the controller, but does not reach a module that runs {where}. "
            f"Set {variable if place.reads_variables else option} in a vault, or with the lookup ansible.builtin.env."
        )
    if not place.reads_variables:
        name = next((name for name in (variable, option) if name in place.variables), "")
        return (
            name
            and f"{name} is set, but a module reads no variables. Pass it as a template in the option {option}, or use a playbook."
        )
    groups = [group for group in place.owners((variable, option)) if group != "all"]
    return (
        f"{variable} is set for the hosts of {abridged(groups)}, but not for this run. Select them, as with --limit {groups[0]}."
        if groups
        else ""
    )
