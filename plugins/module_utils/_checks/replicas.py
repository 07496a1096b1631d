# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether there are replicas, and whether the Sentinels list them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from .._model.address import Address
from .._model.condition import Condition
from .._model.finding import WARNING, Check, finding, ok, refusal
from .._model.identity import is_name, unlisted_replicas
from .._model.replies import ReplicaEntry
from .._model.snapshot import Snapshot, once_per_snapshot
from .._model.wording import counted, joined, with_verb
from .._state.eligibility import Eligibility, assess_replicas
from .._state.node_remedies import node_remedy
from .._state.node_state import node_state
from .._state.saving import how_to_save
from .context import CheckContext
from .name_resolution import FIRST_WITH_RESOLVE_HOSTNAMES, resolve_first
from .spec import CheckSpec

_SHOW_IT = (
    "If the replica to promote is new, wait ten seconds. Otherwise it may have replica-announced no, which keeps it off"
    " Sentinel's list: send it CONFIG SET replica-announced yes, and {save}. Then wait until Sentinel lists it, at"
    " most ten seconds."
)
_LET_IT_DISCOVER = (
    "Wait ten seconds: Sentinel discovers replicas from the master's INFO. If that does not help, check that the replica"
    " is attached to the master, and that each named Sentinel reaches the master."
)


def how_to_resolve(snapshot: Snapshot, replicas: Collection[Address]) -> str:
    """Return the remedy if Sentinel may be ignoring some of ``replicas`` for their host names, or an empty string."""
    unlisted = [node for node in unlisted_replicas(snapshot) if node.address in replicas]
    # Sentinel does connect to a replica that is merely hidden by ``replica-announced no``.
    named = [node for node in unlisted if is_name(node.address) and not node.watchers]
    if not named:
        return ""
    has_setting = any(view.version >= FIRST_WITH_RESOLVE_HOSTNAMES for view in snapshot.monitoring_sentinels)
    send = ", and send every Sentinel SENTINEL CONFIG SET resolve-hostnames yes" if has_setting else ""
    may_hide = any(not node.reachable or node.info.get("replica_announced") == "0" for node in unlisted)
    remedy = (
        "Sentinel ignores a replica that announces a host name, unless it resolves that name. Check that the Sentinels'"
        f" hosts can resolve {joined(dict.fromkeys(node.address.host for node in named))}{send}. Then wait ten seconds."
    )
    if may_hide:
        remedy += " It also hides a replica that has replica-announced no."
    return remedy


def check_replicas_exist(snapshot: Snapshot) -> list[Check]:
    """Check that the Sentinels list at least one replica."""
    if any(view.replicas for view in snapshot.monitoring_sentinels):
        return [ok("there are replicas")]
    unlisted = unlisted_replicas(snapshot)
    if unlisted:
        return [
            refusal(
                "no_replica",
                f"no Sentinel lists a replica of {snapshot.master_name}, but these are attached to the master: "
                + joined(node.address for node in unlisted),
                how_to_resolve(snapshot, [node.address for node in unlisted])
                or _SHOW_IT.format(save=how_to_save(*unlisted)),
            )
        ]
    return [
        refusal(
            "no_replica",
            f"no reachable Sentinel knows a replica of {snapshot.master_name}: there is nothing to promote",
            "Attach a replica (an empty server, with replicaof in its configuration) and wait until Sentinel lists "
            "it, at most ten seconds.",
        )
    ]


@CheckSpec(
    "known_replicas",
    "All Sentinels list the same replicas: each that is attached, and none that is dead.",
    before=220,
    after=220,
    statuses=(WARNING,),
    may_recover=True,
)
def check_known_replicas(context: CheckContext) -> list[Check]:
    snapshot = context.snapshot
    entries = replica_entries(snapshot)
    checks = []
    for identity, rows in entries.items():
        shown = next(iter(rows.values())).address
        if snapshot.same(identity, snapshot.master_address):
            continue
        missing = [view for view in snapshot.monitoring_sentinels if view.address not in rows]
        if missing and not context.failover_leaders:
            checks.append(
                finding(
                    WARNING,
                    f"{with_verb([sentinel.address for sentinel in missing], 'does', 'do', 'Sentinel')}"
                    f" not know replica {shown},"
                    " others do",
                    resolve_first(missing, [shown], _LET_IT_DISCOVER),
                )
            )
        state = node_state(snapshot, shown)
        if state.condition == Condition.DEAD and all(entry.down for entry in rows.values()):
            detail = f"replica {shown} does not answer, and the Sentinels still list it"
            checks.append(finding(WARNING, detail, node_remedy(snapshot, state)).about(shown))
    checks += _unlisted(context, entries)
    count = sum(not snapshot.same(identity, snapshot.master_address) for identity in entries)
    return checks or [ok(f"the reachable Sentinels list {counted(count, 'replica')}")]


@once_per_snapshot
def replica_entries(snapshot: Snapshot) -> dict[Address, dict[Address, ReplicaEntry]]:
    """Return the rows of ``SENTINEL REPLICAS``, indexed by the replica's canonical address and then by Sentinel."""
    entries: dict[Address, dict[Address, ReplicaEntry]] = {}
    for view in snapshot.monitoring_sentinels:
        for entry in view.replicas:
            entries.setdefault(snapshot.identity(entry.address), {})[view.address] = entry
    return entries


def _unlisted(context: CheckContext, entries: Mapping[Address, object]) -> list[Check]:
    master = context.master
    if master is None or master.replication is None or context.failover_leaders:
        return []
    hidden = {node.address for node in unlisted_replicas(context.snapshot)}
    return [
        finding(
            WARNING,
            f"{attached.address} is attached to the master, and no Sentinel lists it",
            how_to_resolve(context.snapshot, [attached.address])
            or "If it is new, wait ten seconds. Otherwise check it for replica-announced no: Sentinel does not list"
            " such a replica, but could still promote it.",
        )
        for attached in master.replication.attached
        # A program that only reads the stream of changes attaches with port 0.
        if attached.address.port and context.snapshot.identity(attached.address) not in entries
        # Sentinel may list the replica by the address of a name that does not resolve here.
        if attached.address in hidden or not is_name(context.snapshot.identity(attached.address))
    ]


@CheckSpec(
    "hidden_replicas",
    "A replica that no Sentinel lists (`replica-announced no`, from Redis 6.2.2 on) is caught up or has priority 0."
    " Sentinel may promote it, too. A disconnected one is not seen.",
    before=300,
    may_recover=True,
    disturbed_by_failover=True,
)
def _check_hidden(context: CheckContext) -> list[Check]:
    return check_hidden_replicas(context.snapshot, context.thresholds.max_lag_bytes)


def check_hidden_replicas(snapshot: Snapshot, max_lag_bytes: int) -> list[Check]:
    """Check that every replica which Sentinel could promote, but does not list, is in sync.

    Sentinel omits a replica with ``replica-announced no`` from its replies. If it promoted such a replica while that
    lags, writes would be lost. Changing the replica's priority is not a safe way to prevent that, because we cannot see
    whether Sentinel has noticed the change.
    """
    behind = [
        replica
        for replica in assess_replicas(snapshot, max_lag_bytes)
        if replica.hidden and replica.electable and not replica.in_sync
    ]
    if not behind:
        return [
            ok(
                "no lagging replica was seen that Sentinel could promote but does not list",
            )
        ]
    what = "may lack writes, and Sentinel could promote it although SENTINEL REPLICAS omits it"
    return [hidden_check(snapshot, behind, what)]


def hidden_check(snapshot: Snapshot, replicas: Iterable[Eligibility], what: str) -> Check:
    """Return the critical finding for replicas that Sentinel does not list, being new or ``replica-announced no``.

    ``what`` describes the problem, and follows each replica's address in the message.
    """
    listed = list(replicas)
    return refusal(
        "hidden_replica",
        "; ".join(
            f"{replica.address} {what}" + (f" ({replica.why_not})" if replica.why_not else "") for replica in listed
        ),
        how_to_resolve(snapshot, [replica.address for replica in listed])
        or "Check that the replica is reachable. If Sentinel does not list it within ten seconds, send it CONFIG SET "
        "replica-announced yes, or CONFIG SET replica-priority 0 so that it is never promoted. Then wait ten "
        "seconds, and run again.",
    )
