# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether it is safe to ignore a safety option such as ``-e avoid=...`` in a user's own play.

Only the collection's playbooks accept such short names. A role ignores them, and they may belong to the play itself.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from typing import Any, Callable

from ...module_utils._input.inventory_names import entries_in
from ...module_utils._input.lists import InputError
from ...module_utils._input.times import deadline_s

Servers = Sequence[Mapping[str, Any]]
"""The key ``servers`` of the module ``locate_hosts``."""


def would_be_broken(
    short: str, value: Any, options: Mapping[str, Any], began_s: float, locate: Callable[[Sequence[str]], Servers]
) -> str:
    """Describe how the run could violate a safety option that the role ignores; return "" if it cannot.

    For example, the operator passes ``-e avoid=db2``, but the role reads only ``failover_avoid`` and could promote the
    replica on db2.

    ``short`` is ``avoid``, ``expected_master`` or ``not_after``, and ``value`` is its value. ``options`` are the role's
    options, ``began_s`` is the current Unix time, and ``locate`` returns the servers on given hosts.
    """
    if short == "not_after":
        return "that time has passed" if _has_passed(value, began_s) else ""
    entries = entries_in(value)
    servers = locate([entry.host for entry in entries])
    if short == "expected_master":
        ports = {entry.port for entry in entries}
        is_master = any(server["role"] == "master" and ports & {None, server["port"]} for server in servers)
        return "" if is_master else "no master was found at that address"
    replicas = [server for server in servers if server["role"] == "replica"]
    if replicas and options.get("target"):
        targets = locate([entry.host for entry in entries_in(options["target"])])
        replicas = [replica for replica in replicas if replica in targets]
    if replicas and options.get("hosts"):
        left = locate(options["hosts"])
        replicas = [replica for replica in replicas if replica not in left]
    return f"a master could be moved to {replicas[0]['host']}" if replicas else ""


def _has_passed(value: Any, now_s: float) -> bool:
    with contextlib.suppress(InputError):
        return (deadline_s(value, now_s) or now_s) < now_s
    return False
