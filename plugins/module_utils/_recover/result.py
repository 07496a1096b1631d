# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of nodes, and the other parts of the result of ``recover``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._model.hold import hold_config_lines, is_held
from .._model.outcome import Outcome
from .._model.snapshot import NodeView, Snapshot
from .._state.node_history import has_data, replication_of, write_count
from .._state.node_state import is_loading, key_count
from .advice import Advice
from .choice import Choice
from .evidence import Evidence
from .members import Members, is_loading_full_sync, master_address_of

_FIELDS_UNKNOWN_FOR_UNREACHABLE_NODE = (
    *("follows", "replid", "replid2", "offset", "second_offset", "key_count", "uptime_s"),
    *("covered", "held", "save_command", "write_count"),
)
_CHOSEN_MASTER_TEXT_BY_CERTAINTY = {
    "proved": "is the best choice",
    "likely": "is likely the best choice",
    "unknown": "is the node that the others are compared with",
}


def empty_result() -> dict[str, Any]:
    """Return the result keys that are specific to ``recover``, with their initial values."""
    unknown = ("old_master", "new_master", "lossless", "lossless_reason", "certainty", "suggested_target", "comparison")
    lists = ("nodes", "table", "discarded", "silent", "held", "kept", "endangered", "growing")
    return {"outcome": str(Outcome.REFUSED), **{key: [] for key in lists}, **dict.fromkeys(unknown)}


def node_rows(advice: Advice, choice: Choice | None) -> list[dict[str, Any]]:
    """Return the result key ``nodes``: a row for each node of the deployment."""
    silent = [
        {
            "address": str(node.address),
            "role": "silent",
            **dict.fromkeys(_FIELDS_UNKNOWN_FOR_UNREACHABLE_NODE),
            "detail": node.error,
        }
        for node in advice.members.silent
    ]
    return [*(_node_row(advice, choice, node) for node in advice.evidence.nodes), *silent]


def _node_row(advice: Advice, choice: Choice | None, node: NodeView) -> dict[str, Any]:
    own, master = replication_of(node), master_address_of(node)
    covered, detail = _check_master_has_writes_of(advice.evidence, choice, node) if choice else (None, "was not ranked")
    if choice and node.address == advice.request.target:
        detail = "is the target"
    return {
        "address": str(node.address),
        "role": "loading" if is_loading(node) else own.role,
        "follows": str(master) if master else None,
        "replid": own.replid,
        "replid2": own.replid2 if own.second_offset > 0 else None,
        "offset": own.offset,
        "second_offset": own.second_offset if own.second_offset > 0 else None,
        "key_count": key_count(node),
        "write_count": write_count(node),
        "uptime_s": node.uptime_s,
        "covered": covered,
        "held": is_held(node),
        "save_command": advice.redis_cli(node.address, "BGSAVE").line,
        "detail": detail,
    }


def _check_master_has_writes_of(evidence: Evidence, choice: Choice, node: NodeView) -> tuple[bool, str]:
    """Return whether the chosen master has every write of ``node``, and the explanation for the table of nodes."""
    if node is choice.master:
        return True, _CHOSEN_MASTER_TEXT_BY_CERTAINTY[choice.reported_certainty] + (
            choice.likely and f": {choice.likely}"
        )
    if node.address in choice.lacking:
        return False, choice.lacking[node.address]
    if node.address in choice.unproved:
        return (
            False,
            f"was chosen for overwriting by an interrupted run, and may have writes that {choice.master.address} lacks",
        )
    if node.address in choice.given_up and is_loading(node):
        return False, "can be compared only once it has loaded its data"
    if evidence.is_resyncing(node):
        return True, "is replacing its data with those of its master" if is_loading_full_sync(
            node
        ) else "is resynchronizing"
    return True, f"{choice.master.address} has all its writes" if has_data(node) else "has neither keys nor functions"


def node_line(row: Mapping[str, Any]) -> str:
    """Format a node's result row as one line, with abbreviated replication ids."""
    if row["replid"] is None:
        return f"{row['address']}  unreachable  {row['detail']}"
    earlier = f" (was {row['replid2'][:8]} until offset {row['second_offset'] - 1})" if row["replid2"] else ""
    facts = f"id {row['replid'][:8]}{earlier}, offset {row['offset']}, {row['key_count']} keys, up {row['uptime_s']} s"
    return f"{row['address']}  {row['role']:<7}  {facts}{', held' if row['held'] else ''}: {row['detail']}"


def silent_rows(snapshot: Snapshot, members: Members, master: NodeView) -> list[dict[str, str]]:
    """Build the result key ``silent``: how to keep each unreachable node from restarting as a second master.

    Every unreachable node is listed, because we cannot see which role its configuration file gives it.
    """
    address = snapshot.for_other_hosts(master.address)
    advice = (
        f"Before it starts, put `replicaof {address.host} {address.port}` into its configuration file,"
        " or it may return as a second master."
        " To keep writes that only it has, block its resync with a deliberately invalid login:"
        f" also append {hold_config_lines(master)}."
    )
    return [{"address": str(node.address), "advice": advice} for node in members.silent]
