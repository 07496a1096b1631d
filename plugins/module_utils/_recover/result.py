# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of nodes, and the other parts of the result of ``recover``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._checks.node_state import is_loading
from .._model.address import Address
from .._model.outcome import Outcome
from .._model.snapshot import NodeView
from .choice import Choice
from .history import key_count, replication_of
from .members import Members, followed

FACTS = ("follows", "replid", "replid2", "offset", "second_offset", "key_count", "uptime_s")


def nothing_found() -> dict[str, Any]:
    """The keys that only ``recover`` returns, before anything is known."""
    unknown = dict.fromkeys(("old_master", "new_master", "lossless", "lossless_reason"))
    return {"outcome": str(Outcome.REFUSED), "nodes": [], "discarded": [], "silent": [], **unknown}


def rows_of(choice: Choice, members: Members) -> list[dict[str, Any]]:
    """A row for each node of the deployment."""
    silent = [
        {"address": str(it.address), "role": "silent", **dict.fromkeys((*FACTS, "covered")), "detail": it.error}
        for it in members.silent
    ]
    return [*(_row(choice, node) for node in choice.nodes), *silent]


def _row(choice: Choice, node: NodeView) -> dict[str, Any]:
    it, master = replication_of(node), followed(node)
    has_second = it.second_offset > 0
    second = (it.replid2, it.offset, it.second_offset) if has_second else (None, it.offset, None)
    facts = (str(master) if master else None, it.replid, *second, key_count(node), node.uptime_s)
    covered, detail = True, f"{choice.master.address} has all its writes"
    if node is choice.master:
        detail = "is the best choice"
    elif node.address in choice.lacking:
        covered, detail = False, choice.lacking[node.address]
    elif node.address in choice.given_up:
        covered, detail = False, "counts as lost"
    role = "loading" if is_loading(node) else it.role
    return {"address": str(node.address), "role": role, **dict(zip(FACTS, facts)), "covered": covered, "detail": detail}


def line_of(row: Mapping[str, Any]) -> str:
    """A row as one line, with the ids cut short."""
    if row["replid"] is None:
        return f"{row['address']}  silent   {row['detail']}"
    earlier = f" (until {row['second_offset'] - 1}: {row['replid2'][:8]})" if row["replid2"] else ""
    facts = f"id {row['replid'][:8]}{earlier}, offset {row['offset']}, {row['key_count']} keys, up {row['uptime_s']} s"
    return f"{row['address']}  {row['role']:<7}  {facts}: {row['detail']}"


def silent_rows(members: Members, master: Address) -> list[dict[str, str]]:
    """The nodes that could return as masters. No server shows what its file says, so that is every silent one."""
    advice = f"Before it starts, put `replicaof {master.host} {master.port}` into its configuration file, or it may return as a second master."
    return [{"address": str(node.address), "advice": advice} for node in members.silent]
