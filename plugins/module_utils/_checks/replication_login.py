# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether the nodes could log in to a new master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._model.address import Address
from .._model.finding import WARNING, Check, finding, not_known, ok, refusal
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined, joined_by_fault
from .._state.commands import DeniedCommands
from .._state.saving import how_to_save
from .context import CheckContext
from .spec import CheckSpec


@CheckSpec(
    "replication_login",
    "Every node can log in to each replica that may be promoted, with its own `masteruser` and `masterauth`. A "
    "warning if the user lacks `+sync` for Valkey's dual-channel replication.",
    before=310,
    codes=("masterauth_missing",),
)
def check_replication_login(context: CheckContext) -> list[Check]:
    logins = context.probes.logins
    if failed := failed_logins(context.snapshot, logins):
        return failed
    if refused := context.probes.full_sync_refused:
        return [_full_sync_check(address, users) for address, users in refused.items()]
    certified = sorted({pair[0] for pair in logins if by_certificate(*map(context.snapshot.node, pair))})
    if certified:
        return [not_known(f"the login of {joined(certified)} by certificate cannot be tried")]
    unknown = sorted({follower for (follower, _leader), text in logins.items() if text is None})
    if unknown or not logins:
        reason = (
            f"masterauth of {joined(unknown)} cannot be read, or the test login was inconclusive"
            if unknown
            else "there was no promotable replica on which to test a login"
        )
        return [not_known(reason)]
    return [ok("each tested node can log in, as a replica, to the replicas that may be promoted")]


def _full_sync_check(address: Address, users: Sequence[str]) -> Check:
    return finding(
        WARNING,
        f"on {address} the user {joined(users)} may not send SYNC: with dual-channel-replication-enabled, a full "
        "synchronization from that node would fail",
        f"On every node: {'; '.join(f'ACL SETUSER {user} +sync' for user in users)}, and save it.",
    )


def by_certificate(follower: NodeView | None, leader: NodeView | None) -> bool:
    """Return whether ``follower``, as a replica of ``leader``, would log in with only its TLS certificate.

    We cannot test such a login, because we do not have the node's private key.
    """
    if follower is None or leader is None or follower.master_auth_set is not False:
        return False
    return follower.setting("tls-replication") == "yes" and leader.setting("tls-auth-clients-user") not in ("", "off")


def failed_logins(snapshot: Snapshot, logins: Mapping[tuple[Address, Address], str | None]) -> list[Check]:
    """Return a critical finding for each node whose test login to a possible new master failed.

    A wrong ``masterauth`` would otherwise go unnoticed until the replica reconnects.

    ``logins`` maps (replica, possible master) to the login error, which is empty on success and ``None`` if the test
    was inconclusive.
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
    lacks = "because it has no masterauth" if without else "with its own masteruser and masterauth"
    errors = joined_by_fault(f"{leader}: {text}" for leader, text in texts.items())
    detail = f"{follower} ({part}) would fail to replicate from a new master {lacks} ({errors})"
    remedy = (
        "On every node, including the master, CONFIG SET masterauth (and masteruser) to the login that the nodes"
        f" accept for replication, and {how_to_save(*snapshot.nodes)}."
    )
    if any(isinstance(text, DeniedCommands) for text in texts.values()):
        remedy += " Where a command is denied, allow it with ACL SETUSER."
    return refusal("replication_login", detail, remedy)
