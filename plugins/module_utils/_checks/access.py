# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks for servers that cannot be reached, or that refuse a login or a command.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from .._model.address import Address
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .result import CRITICAL, OK, Check

IS_A_DATA_NODE = "this is a data node, not a Sentinel"

_UNREACHABLE_REMEDIES = {
    "auth": "Set {user} and {password} to a user that this server accepts, or leave them out if it requires no login.",
    "tls": "Check tls, ca_certs, client_cert_file and client_key_file; the certificate must name the host that Sentinel announces, or the one that "
    "address_map leads to (docs/connecting.md).",
    "not_permitted": "Give the collection's user the permissions of docs/permissions.md.",
    "clients": "Raise maxclients on it (CONFIG SET maxclients, CONFIG REWRITE), or end connections that nobody needs: a run holds up to {connections} "
    "at a time "
    "to each node.",
    "unreachable": "Start it, or open the way to it; behind NAT or a container network set address_map.",
}

PROTECTED_MODE = (
    "It is in protected mode, and so serves only its own host. Give it a password (requirepass), and set {password}. Or, if its network is closed "
    "to strangers, set protected-mode no on it. Or run the module on that host."
)

DEAD_MASTER = (
    "If it is dead, do not start it yet: the replicas would copy what it had saved, and lose every newer write. Sentinel itself moves a dead master, some "
    "seconds after down-after-milliseconds. If it does not, docs/troubleshooting.md says what to do."
)
"""What to do about a master that does not answer. It would come back as a master, with old data or none."""

RESET = "SENTINEL RESET on one Sentinel after the other, at least 30 s apart, never during a failover"
FORGET_REPLACED = f"Let the Sentinels forget the old run ids of those that came back: {RESET}."

FOR_COORDINATED = ", which strategy coordinated needs"

CONNECTIONS_TO_A_NODE = 3
"""A run needs one connection for questions and orders, one for its lock, and one to try a login."""


def access_check(kind: str, address: Address, error: str, error_code: str) -> Check:
    """The failed check for one server that could not be asked.

    Args:
        kind: ``sentinel`` or ``node``.
        address: Its address.
        error: Why it could not be asked.
        error_code: ``auth``, ``tls``, ``not_permitted``, ``clients`` or ``unreachable``.
    """
    remedy = _UNREACHABLE_REMEDIES.get(error_code, _UNREACHABLE_REMEDIES["unreachable"])
    if IS_A_DATA_NODE in error:
        remedy = "Name a Sentinel in sentinels, not a data node. A Sentinel usually listens on port 26379."
    if "protected mode" in error:
        remedy = PROTECTED_MODE
    prefix = "sentinel" if kind == "sentinel" else "redis"
    noun = "Sentinel" if kind == "sentinel" else "node"
    code = error_code if error_code in _UNREACHABLE_REMEDIES else "unreachable"
    return Check(
        f"{kind}_{code}",
        CRITICAL,
        f"{noun} {address}: {error}",
        remedy.format(user=f"{prefix}_username", password=f"{prefix}_password", connections=CONNECTIONS_TO_A_NODE),
    )


def may_be_master(snapshot: Snapshot, address: Address) -> bool:
    """Whether a node that does not answer may be the master: the Sentinels name it, or do not name one master."""
    return snapshot.master_address is None or snapshot.same(address, snapshot.master_address)


def node_check(snapshot: Snapshot, address: Address, error: str, error_code: str) -> Check:
    """The failed check for a node that could not be asked. A dead master must not be started as another node may be."""
    check = access_check("node", address, error, error_code)
    if check.name != "node_unreachable" or "protected mode" in error or not may_be_master(snapshot, address):
        return check
    return replace(
        check, remedy=f"Open the way to it; behind NAT or a container network set address_map. {DEAD_MASTER}"
    )


def check_failover_permitted(snapshot: Snapshot, leaders: Iterable[SentinelView]) -> list[Check]:
    """The collection's user may send SENTINEL FAILOVER to at least one Sentinel that could lead."""
    views = list(leaders)
    refused = [view for view in views if view.failover_refused]
    if views and len(refused) == len(views):
        return [
            Check(
                "sentinel_not_permitted",
                CRITICAL,
                "; ".join(
                    f"Sentinel {view.address} refuses SENTINEL FAILOVER: {view.failover_refused}" for view in refused
                ),
                "Give the collection's user +sentinel|failover on the Sentinels (docs/permissions.md).",
            )
        ]
    return [Check("failover_permitted", OK, "SENTINEL FAILOVER is permitted")]


def sentinel_user_check(address: Address, user: str, refused: Sequence[str], when: str = "") -> Check:
    """The failed check for commands that Sentinel's user may not send to a node. ``when`` says in which failovers it needs them, if not in all."""
    rules = " ".join(f"+{command.lower().replace(' ', '|')}" for command in refused)
    return Check(
        "sentinel_user",
        CRITICAL,
        f"on {address} the user {user} of the Sentinels may not send {', '.join(refused)}{when}",
        f"ACL SETUSER {user} {rules} on every node, and save it. Sentinel itself does not show what it was refused.",
    )


def by_certificate(follower: NodeView | None, leader: NodeView | None) -> bool:
    """Whether a node would log in to another one with its certificate alone. Nobody else has its key, so that login cannot be tried."""
    if follower is None or leader is None or follower.master_auth_set is not False:
        return False
    return follower.setting("tls-replication") == "yes" and leader.setting("tls-auth-clients-user") not in ("", "off")


def failed_logins(snapshot: Snapshot, logins: Mapping[tuple[Address, Address], str | None]) -> list[Check]:
    """The failed check ``replication_login`` for each node that could not log in to a node that it may have to follow.

    A replica notices a wrong ``masterauth`` only when it connects anew.
    """
    failed: dict[Address, dict[Address, str]] = {}
    for (follower, leader), text in logins.items():
        if text and not by_certificate(snapshot.node(follower), snapshot.node(leader)):
            failed.setdefault(follower, {})[leader] = text
    return [_login_check(snapshot, follower, texts) for follower, texts in failed.items()]


def _login_check(snapshot: Snapshot, follower: Address, texts: Mapping[Address, str]) -> Check:
    node = snapshot.node(follower)
    part = "the master" if snapshot.same(follower, snapshot.master_address) else "a replica"
    without = node is not None and node.master_auth_set is False
    lacks = "it has no masterauth" if without else "with its masteruser and masterauth"
    said = "; ".join(f"{leader}: {text}" for leader, text in texts.items())
    return Check(
        "replication_login",
        "critical",
        f"{follower} ({part}) could not follow a new master, {lacks} ({said})",
        "CONFIG SET masterauth (and masteruser) to what a replica needs, on every node, the master too, and CONFIG REWRITE.",
    )
