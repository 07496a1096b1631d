# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that the Sentinels can log in to the nodes.

A Sentinel logs in only when it connects, so an outdated password may not show until the next switchover.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

from .._model.address import Address
from .._model.finding import CRITICAL, WARNING, Check, finding, ok, refusal
from .._model.replies import MasterEntry
from .._model.snapshot import Snapshot
from .._model.wording import with_verb
from .._state.node_state import CALLED_DOWN, has_never_reached_master, why_cannot_save
from .context import AFTER, CheckContext
from .spec import CheckSpec, Required

FIRST_TO_RECONNECT = (7, 0, 0)
"""Older Sentinels keep the connections that have failed to log in, even when they get another password."""
FIRST_TO_VERIFY_NAMES = (8, 12, 0)


@CheckSpec(
    "sentinel_links",
    "The Sentinels can log in to the nodes. An outdated `auth-pass` only shows when they reconnect, for example after "
    "a switchover.",
    before=25,
    after=25,
    codes=("master_seen",),
    required=Required.FOR_NO_LOSS,
    warns_in_move=True,
    may_recover=True,
)
def check_sentinel_links(context: CheckContext) -> list[Check]:
    snapshot, master = context.snapshot, context.snapshot.master_address
    checks = [master_login_failure(snapshot)] if master and locked_out(snapshot, master) else []
    if not checks and master is not None and context.phase == AFTER:
        # The check ``master_seen`` names the Sentinels that see the master down.
        entries = _entries(snapshot, master)
        waiting = {
            at: entry for at, entry in entries.items() if not entry.has_answered and not entry.flags & CALLED_DOWN
        }
        checks = [unanswered(snapshot, master, waiting)] if waiting else []
    return (
        checks
        or [
            finding(WARNING, _cannot_log_in(sentinels, f"replica {node.address}"), login_remedy(snapshot))
            for node in context.nodes
            if not snapshot.same(node.address, master) and (sentinels := locked_out(snapshot, node.address))
        ]
        or [ok("no node was seen to refuse a Sentinel's login")]
    )


def locked_out(snapshot: Snapshot, address: Address) -> list[Address]:
    """Return the Sentinels that apparently cannot log in to a node: it answers us, but rejects their pings.

    A node whose save to disk has failed rejects every ping with ``-MISCONF``, so the list is empty for such a node.
    """
    node = snapshot.node(address)
    if node is None or not node.reachable or why_cannot_save(node):
        return []
    as_master = [sentinel for sentinel, entry in _entries(snapshot, address).items() if entry.is_ping_refused]
    return as_master + [view.address for view, row in snapshot.rows(address) if row.is_ping_refused]


def master_login_failure(snapshot: Snapshot) -> Check:
    """Return the critical finding that names the Sentinels which cannot log in to the master."""
    master = snapshot.master_address
    sentinels = locked_out(snapshot, master) if master else []
    return refusal("master_seen", _cannot_log_in(sentinels, f"the master {master}"), login_remedy(snapshot))


def unanswered(snapshot: Snapshot, master: Address, entries: Mapping[Address, MasterEntry]) -> Check:
    """Return the critical finding, with the likely cause, for Sentinels that have no valid reply from a new master.

    ``entries`` maps each of these Sentinels to its ``SENTINEL MASTER`` reply.
    """
    if refused := [sentinel for sentinel, entry in entries.items() if entry.is_ping_refused]:
        return finding(CRITICAL, _cannot_log_in(refused, f"the master {master}"), login_remedy(snapshot))
    return finding(
        CRITICAL,
        f"{with_verb(entries, 'has', 'have', 'Sentinel')} had no answer from the master {master}",
        f"Check that each named Sentinel can open a connection to {master}: the firewall, the node's bind, and "
        "the certificates of both.",
    )


def login_remedy(snapshot: Snapshot) -> str:
    """Explain how to give the Sentinels the password that the nodes accept."""
    name = snapshot.master_name
    is_old = any(view.version < FIRST_TO_RECONNECT for view in snapshot.monitoring_sentinels)
    reconnect = " Then restart them one at a time: before Redis 7.0 they do not log in again." if is_old else ""
    return (
        f"Most likely Sentinel's password is missing or outdated. Send SENTINEL SET {name} auth-pass PASSWORD to "
        f"every Sentinel, with the password that the nodes accept now.{reconnect} With an ACL user, also check "
        "auth-user, and that this user may send PING."
    )


def refused_certificate(snapshot: Snapshot) -> Check | None:
    """Return a finding if Sentinels that verify host names have no connection to a master that answers us."""
    # Unless the user has turned that off, this run has just verified the same name itself.
    if {"tls_check_hostname", "validate_certs", "address_map"}.isdisjoint(snapshot.connection):
        return None
    sentinels = [
        view.address
        for view in snapshot.monitoring_sentinels
        if view.certificate and view.product == "redis" and view.version >= FIRST_TO_VERIFY_NAMES
        if view.master and {"disconnected", "s_down"} <= view.master.flags
    ]
    if not sentinels:
        return None
    return finding(
        CRITICAL,
        f"{with_verb(sentinels, 'has', 'have', 'Sentinel')} no connection to the master, possibly because its"
        " certificate does not name its address. Sentinel demands that from Redis 8.12 on",
        "If that Sentinel's log has -tls-identity-mismatch, add each server's address to its certificate. Or put"
        " `sentinel tls-verify-hostnames no` into sentinel.conf, and restart that Sentinel. Otherwise check its network.",
    )


def has_never_answered(snapshot: Snapshot) -> bool:
    """Return whether the master may never have existed, like the example in a packaged sentinel.conf."""
    views = snapshot.monitoring_sentinels
    return bool(views) and all(map(has_never_reached_master, views))


def never_answered(snapshot: Snapshot) -> Check:
    """Return the critical finding for a master that has never answered."""
    name = snapshot.master_name
    return finding(
        CRITICAL,
        f"No reachable Sentinel reports any answer from {snapshot.master_address}, or knows a replica of it",
        f"If no applications use {name}, as with the example in a package's sentinel.conf, send SENTINEL REMOVE "
        f"{name} to every Sentinel.",
    )


def why_not_monitored(snapshot: Snapshot) -> list[Check]:
    """Return critical findings if Sentinels cannot log in to the master, or have never reached it.

    Promoting another node would fix neither problem.
    """
    master = snapshot.master_address
    return [
        *([master_login_failure(snapshot)] if master and locked_out(snapshot, master) else []),
        *([never_answered(snapshot)] if has_never_answered(snapshot) else []),
    ]


def _entries(snapshot: Snapshot, master: Address) -> dict[Address, MasterEntry]:
    views = snapshot.monitoring_sentinels
    return {view.address: view.master for view in views if view.master and snapshot.same(view.master.address, master)}


def _cannot_log_in(sentinels: list[Address], node: str) -> str:
    who = with_verb(sentinels, "gets", "get", "Sentinel")
    return f"{who} PING errors, and so probably cannot log in to {node}"
