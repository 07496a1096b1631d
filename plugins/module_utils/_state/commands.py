# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that a switchover sends to data nodes, and which of them a node refuses.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from .._model.address import Address
from .._model.finding import Check, refusal
from .._model.notes import warning
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import NODE
from .saving import is_broken_by_rewrite, lacks_config_file

RENAMED_REMEDY = (
    "These commands are probably renamed or disabled on it (rename-command). If they are renamed, set their new names"
    " in renamed_commands, and check that each Sentinel knows them, too (sentinel rename-command). If they are"
    " disabled, enable them on every node: the run needs them."
)
"""What to do if a server does not know commands that a switchover needs."""

PROBED_COMMANDS: dict[str, tuple[object, ...]] = {
    "INFO": ("INFO", "replication"),
    "ROLE": ("ROLE",),
    "CLIENT SETNAME": ("CLIENT", "SETNAME", "probe"),
    "CLIENT ID": ("CLIENT", "ID"),
    "CLIENT LIST": ("CLIENT", "LIST"),
    "CLIENT PAUSE": ("CLIENT", "PAUSE", "1", "WRITE"),
    "CLIENT UNPAUSE": ("CLIENT", "UNPAUSE"),
    "CLIENT KILL": ("CLIENT", "KILL", "TYPE", "pubsub"),
    "REPLICAOF": ("REPLICAOF", "NO", "ONE"),
    "CONFIG GET": ("CONFIG", "GET", "replica-priority"),
    "CONFIG SET": ("CONFIG", "SET", "replica-priority", "100"),
    "CONFIG REWRITE": ("CONFIG", "REWRITE"),
}
"""Commands that the fenced strategy sends to nodes.

The probe queues them in MULTI and discards them, so none of them runs.
"""

OLD_MASTER_COMMANDS = (
    "CONFIG GET",
    "INFO",
    "ROLE",
    "CLIENT SETNAME",
    "CLIENT ID",
    "CLIENT LIST",
    "CLIENT KILL",
    "REPLICAOF",
    "CONFIG REWRITE",
)
NEW_MASTER_COMMANDS = ("INFO", "ROLE", "REPLICAOF", "CONFIG REWRITE")
CLOSING_COMMANDS = ("CLIENT ID", "CLIENT LIST", "CLIENT KILL")
TRANSACTION_COMMANDS = ("MULTI", "EXEC", "DISCARD")
PAUSE_COMMANDS = ("CLIENT PAUSE", "CLIENT UNPAUSE")
SETTING_COMMANDS = ("CONFIG GET", "CONFIG SET", "CONFIG REWRITE")


def is_reachable(snapshot: Snapshot, address: Address) -> bool:
    """Return whether the node at this address was queried successfully."""
    node = snapshot.node(address)
    return node is not None and node.reachable


def may(node: NodeView | None, commands: Sequence[str]) -> bool:
    """Return whether a node is reachable, and permits these commands as well as MULTI, EXEC and DISCARD."""
    return node is not None and node.reachable and not refusals(node, commands)


def may_rewrite(node: NodeView | None) -> bool:
    """Return whether a node has a configuration file, permits CONFIG REWRITE, and would still start after it."""
    return not lacks_config_file(node) and not is_broken_by_rewrite(node) and may(node, ("CONFIG REWRITE",))


def refusals(node: NodeView, commands: Sequence[str]) -> dict[str, str]:
    """Return the node's error reply for each refused command among ``commands``, MULTI, EXEC and DISCARD."""
    wanted = {*commands, *TRANSACTION_COMMANDS}
    return {name: text for name, text in node.refused.items() if name in wanted}


def why_cannot_close(node: NodeView | None) -> str:
    """Explain why we cannot disconnect a node's clients. Return an empty string if no obstacle is known."""
    refused = [name for name in CLOSING_COMMANDS if node is not None and name in node.refused]
    if node is None or not refused or is_out_of_memory(node.refused.values()):
        return ""
    return f"it refuses {', '.join(refused)}; see docs/reference/permissions.md"


def unclosed_warning(address: Address, why: str) -> str:
    """Return the warning that a promoted node keeps the client connections that it had as a replica.

    ``why`` is the reason that the connections could not be closed.
    """
    return warning(
        f"the connections that {address} had as a replica may stay open ({why}). StackExchange.Redis may then be"
        " unable to write for up to a minute, and clients that want a replica may keep reading from the new master. To"
        " end that, send CLIENT KILL TYPE normal to the node once it is the master"
    )


def is_out_of_memory(refusals: Iterable[str]) -> bool:
    """Return whether any of these error replies says that the node is above ``maxmemory``.

    Up to Redis 7.2, such a node refuses every command that is queued in MULTI.
    """
    return any("used memory > 'maxmemory'" in text for text in refusals)


def out_of_memory(node: NodeView, part: str) -> Check:
    """Return the critical finding for a node that refuses transactions because it is out of memory.

    ``part`` names the node's role in the message, for example "the master".
    """
    used = node.info.get("used_memory", "")
    enough = f"{int(used) * 5 // 4}" if used.isdecimal() else "<more than it uses>"
    return refusal(
        "node_out_of_memory",
        f"{node.address} ({part}) is above its maxmemory, so it refuses the transactions (MULTI)"
        " that a switchover needs",
        f"Delete keys, or raise the limit: CONFIG SET maxmemory {enough}. The master and the replica to promote must"
        " both be below their maxmemory.",
    )


class DeniedCommands(str):
    """Why a node could not replicate, if its login works and its user lacks only permissions."""


def command_checks(node: NodeView, commands: Sequence[str], part: str = "") -> list[Check]:
    """Return a critical finding if the node refuses any of these commands, otherwise an empty list.

    ``part`` names the node's role in the message, for example "the master". Without it, nodes can share a sentence.
    """
    refused = refusals(node, commands)
    if not refused:
        return []
    if is_out_of_memory(refused.values()):
        return [out_of_memory(node, part)]
    errors = "; ".join(f"{name}: {text}" for name, text in refused.items())
    subject = f"{node.address} ({part})" if part else f"{NODE} {node.address}: it"
    permission = any("NOPERM" in text for text in refused.values())
    return [
        refusal(
            "node_not_permitted" if permission else "command_unavailable",
            f"{subject} refuses {', '.join(refused)} ({errors})",
            "Give the collection's user these permissions on every node (docs/reference/permissions.md)."
            if permission
            else RENAMED_REMEDY,
        )
    ]
