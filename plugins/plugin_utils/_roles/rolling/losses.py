# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of what the maintenance of a host must not take away from the deployment.

A server that has lost one of these passes the post-check, so nothing else keeps the same change from reaching every
host. module_utils/_client/abilities.py reads what the servers have.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ipaddress
import math
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Callable, NamedTuple

from ....module_utils._model.abridged import abridged
from ....module_utils._model.failover_commands import FAILOVER_COMMANDS
from ..file_answers import Answer
from .groups import Node


@dataclass(frozen=True)
class Stock:
    """What the deployment has at one moment.

    Attributes:
        abilities: Address of a server -> kind of ability -> the names that it has. A kind is missing if it is not known.
        calls: Master -> command -> how often the nodes on the other hosts have run it.
    """

    abilities: Mapping[str, Mapping[str, tuple[str, ...]]] = field(default_factory=dict)
    calls: Mapping[str, Mapping[str, int]] = field(default_factory=dict)


class Change(NamedTuple):
    """One server's abilities before and after its host's turn, and the commands that clients have called meanwhile."""

    before: Mapping[str, tuple[str, ...]]
    now: Mapping[str, tuple[str, ...]]
    called: Collection[str]

    def ever(self, kind: str) -> set[str]:
        """Return the names that the server had before the turn, or has now."""
        return {*self.before.get(kind, ()), *self.now.get(kind, ())}

    def lost(self, kind: str) -> list[str]:
        return [name for name in self.before.get(kind, ()) if kind in self.now and name not in self.now[kind]]

    def keeps_sentinel_user(self, name: str) -> bool:
        return name in self.now["sentinel_users"]

    def has_lost_a_used_address(self, _name: str) -> bool:
        """Return whether the node no longer listens in a network in which it or its master has clients."""
        return any(_has_lost(self.before["bind"], self.now["bind"], address) for address in self.ever("used_addresses"))


class Row(NamedTuple):
    """One comparison. The run stops if a server has lost a name of this ``kind`` that ``matters``.

    ``message`` gets the ``servers`` and the lost ``names``. Each of the ``waivers`` consents, and the first is shown.
    """

    kind: str
    waivers: tuple[str, ...]
    message: str
    matters: Callable[[Change, str], bool] = lambda _change, _name: True

    def lost(self, change: Change) -> list[str]:
        return [name for name in change.lost(self.kind) if self.matters(change, name)]


_NO_SAVING = (
    "{names} was on before, and is now off on {servers}. If it was set only with CONFIG SET, which a restart drops, put "
    "it into the configuration file of every node."
)
_SAVE_USERS = "If it was set only with ACL SETUSER, which a restart drops, set it again, and save it on every"
_SAVE_ON_SENTINELS = f"{_SAVE_USERS} Sentinel: with ACL SAVE if that has an aclfile, or else with SENTINEL FLUSHCONFIG."
_SETTINGS, _ACL = "takeover_settings", "sentinel_acl"
PERSISTENCE = (
    Row("appendonly", (_SETTINGS, "persistence"), _NO_SAVING),
    # An append-only file has all that a snapshot would have.
    Row("save", (_SETTINGS, "persistence"), _NO_SAVING, lambda change, _name: not change.now["appendonly"]),
)
TABLE = (
    *PERSISTENCE,
    Row(
        "dir",
        ("dir_writable",),
        "the dir of {servers} is no longer writable, so saves and full resyncs would fail. Check the folder's owner, and "
        "ReadWritePaths in the node's unit. If you change the unit, send the node CONFIG SET save '' before you resume, "
        "because it refuses to stop while it cannot save.",
    ),
    Row(
        "rewrite",
        ("node_config_writable",),
        "{servers} may no longer replace its redis.conf, so it would forget its role at a restart after a failover. "
        "Let it write to the file's folder again.",
    ),
    Row(
        "config_file",
        ("config_file",),
        "{servers} now runs without a configuration file, so it would forget its role at a restart after a failover. "
        "Start it with its redis.conf again.",
    ),
    Row(
        "writes_after_failover",
        ("min_replicas",),
        "{servers} would refuse writes if it replaced a dead master, because its min-replicas-to-write now asks for more "
        "replicas than would be left. Lower that setting.",
    ),
    Row(
        "commands",
        ("sentinel_commands",),
        "{servers} no longer knows {names}, which replication or a failover needs. Remove that rename-command from the "
        "file of every node.",
        lambda _change, name: name in FAILOVER_COMMANDS,
    ),
    Row(
        "commands",
        (_SETTINGS,),
        "{servers} no longer knows {names}, which clients have called during this host's turn. Check its rename-command "
        "and loadmodule lines.",
        lambda change, name: name in change.called,
    ),
    # The check takeover_users judges the master's other users, and all passwords and rules.
    Row(
        "users",
        ("takeover_users",),
        f"{{servers}} has lost the user {{names}}, with which clients are logged in. {_SAVE_USERS} node: with ACL SAVE "
        "if that has an aclfile, or else with CONFIG REWRITE.",
        lambda change, name: name in change.ever("connected_users"),
    ),
    Row(
        "unixsocket",
        (_SETTINGS,),
        "{servers} no longer listens on {names}, and clients use a Unix socket. Restore the setting unixsocket.",
        lambda change, _name: bool(change.ever("socket_users")),
    ),
    Row(
        "bind",
        (_SETTINGS,),
        "{servers} no longer listens on {names}, and clients use such an address. Restore the setting bind.",
        Change.has_lost_a_used_address,
    ),
    # Clients connect to a Sentinel only for a moment, so any of its users may be in use.
    Row("sentinel_users", (_ACL,), f"Sentinel {{servers}} has lost the user {{names}}. {_SAVE_ON_SENTINELS}"),
    Row(
        "sentinel_passwords",
        (_ACL,),
        f"Sentinel {{servers}} no longer has the other Sentinels' password for the user {{names}}. {_SAVE_ON_SENTINELS}",
        Change.keeps_sentinel_user,
    ),
    Row(
        "sentinel_rights",
        (_ACL,),
        "Sentinel {servers} no longer lets the user {names} ask for a master. Restore that user's rules.",
        Change.keeps_sentinel_user,
    ),
    *(
        Row(
            script,
            ("sentinel_settings",),
            f"Sentinel {{servers}} has lost the {script} of {{names}}. Restore it in its file.",
        )
        for script in ("client-reconfig-script", "notification-script")
    ),
    Row(
        "quorum",
        ("sentinel_settings",),
        "Sentinel {servers} now has a quorum for {names} that needs every Sentinel, so it would start no failover while "
        "one of them is down. Lower the quorum.",
    ),
    Row(
        "timeouts",
        ("sentinel_settings",),
        "Sentinel {servers} now has timeouts for {names} with which a failover would come needlessly, too late or never. "
        "Set down-after-milliseconds between 100 and 300000, and failover-timeout to at least 1000.",
    ),
)

_WILDCARDS = {"*": "0.0.0.0", "::*": "::"}
_OPTIONAL = {
    "appendonly": {"users": "ACL LIST on the nodes", "commands": "COMMAND INFO on the nodes"},
    "quorum": {"sentinel_users": "ACL LIST on the Sentinels"},
}
"""A kind that every node or every Sentinel tells -> the kinds that it may refuse to tell, with their commands."""


def _has_lost(before: Collection[str], now: Collection[str], used: str) -> bool:
    """Return whether ``bind`` has lost its address for clients that use the address ``used`` of some node.

    The address for those clients is the one that shares the longest prefix with ``used``.
    Any address of the same kind can replace a wildcard.
    """
    try:
        wanted = ipaddress.ip_address(used)
        old, new = (
            [ipaddress.ip_address(_WILDCARDS.get(address, address)) for address in addresses]
            for addresses in (before, now)
        )
    except ValueError:
        # A host name, or a Unix socket.
        return False
    kind = (wanted.version, wanted.is_loopback)
    distances = [
        [int(address) ^ int(wanted) for address in addresses if (address.version, address.is_loopback) == kind]
        for addresses in (old, new)
    ]
    had_all, has_all = (
        any(address.is_unspecified and address.version == wanted.version for address in addresses)
        for addresses in (old, new)
    )
    old_bits, new_bits = (min(map(int.bit_length, of_bind), default=math.inf) for of_bind in distances)
    return not has_all and (new_bits == math.inf if had_all else new_bits > old_bits)


def changes_between(before: Stock, now: Stock, master_of: Mapping[str, str]) -> dict[str, Change]:
    """Return the change of each server that ``now`` knows. ``master_of`` has the name of each node's master."""
    return {
        server: Change(before.abilities.get(server, {}), has, _called(before, now, master_of.get(server, "")))
        for server, has in now.abilities.items()
    }


def losses(changes: Mapping[str, Change], waivers: Collection[str]) -> list[str]:
    """Return a message for each row of the table that stops the run."""
    found = []
    for row in (row for row in TABLE if not any(waiver in waivers for waiver in row.waivers)):
        lost = [(server, name) for server, change in changes.items() for name in row.lost(change)]
        if lost:
            servers, names = (dict.fromkeys(column) for column in zip(*lost))
            listed = abridged(name.upper() if row.kind == "commands" else name for name in names)
            cause = row.message.format(servers=abridged(servers), names=listed)
            found.append(f"{cause} If you meant that, add {row.waivers[0]} to waivers.")
    return found


def _called(before: Stock, now: Stock, master: str) -> set[str]:
    """Return the commands whose counts have risen. One old call of KEYS is no reason to keep that command."""
    counts = before.calls.get(master)
    return {
        name for name, count in now.calls.get(master, {}).items() if counts is not None and count > counts.get(name, 0)
    }


def refused_questions(stock: Stock) -> list[str]:
    """Return the commands that a server has refused, so that their rows cannot be compared."""
    kinds = ((has, optional) for has in stock.abilities.values() for sure, optional in _OPTIONAL.items() if sure in has)
    return sorted({command for has, optional in kinds for kind, command in optional.items() if kind not in has})


def stock_before(stored: Stock, now: Stock, by_plan: Mapping[str, Iterable[str]]) -> Stock:
    """Return what to compare with after a host's turn.

    Args:
        stored: What an earlier attempt at the same hosts has noted. That attempt may have done harm since.
        now: What the servers have now.
        by_plan: For each node on the hosts, the abilities that the plan has seen from its host.
    """
    servers = {**now.abilities, **stored.abilities}
    planned = {node: {**servers.get(node, {}), **{kind: (kind,) for kind in names}} for node, names in by_plan.items()}
    return replace(now, abilities={**servers, **planned}, calls={**now.calls, **stored.calls})


def seen_by_plan(
    stored: Mapping[str, tuple[str, ...]], now: Stock, begun: Collection[str]
) -> dict[str, tuple[str, ...]]:
    """Return what each node's host shows before its maintenance. For the ``begun`` nodes, only the state file knows."""
    found = {
        node: tuple(kind for kind, names in abilities.items() if names) for node, abilities in now.abilities.items()
    }
    found |= {node: stored.get(node, ()) for node in begun}
    return {node: kinds for node, kinds in found.items() if kinds}


def seen_from_hosts(nodes: Iterable[Node], answers: Iterable[Answer]) -> Stock:
    """Return whether each node may write to its ``dir``, and ``rewrite`` its file, from a look at its host."""
    files: dict[tuple[str, str], dict[str, tuple[str, ...]]] = {}
    for answer in answers:
        for file in (*answer.files.can_save, *answer.files.cannot_save):
            files[answer.item.host, file] = {
                "dir": ("dir",) if file in answer.files.can_save else (),
                "rewrite": () if file in answer.files.read_only else ("rewrite",),
            }
    return Stock({node.address: files[key] for node in nodes if (key := (node.host, node.config_file)) in files})
