# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that there are replicas, and that Sentinel shows them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .._model.identity import unlisted_replicas
from .._model.snapshot import Snapshot
from .eligibility import Eligibility, assess_replicas
from .result import CRITICAL, OK, Check, joined

_SHOW_IT = (
    "CONFIG SET replica-announced yes and CONFIG REWRITE on the replica to promote, and wait until Sentinel lists it, at most ten seconds. A new replica is "
    "listed within the same time. A Sentinel promotes replicas that say replica-announced no, but shows them to nobody."
)


def check_hidden_replicas(snapshot: Snapshot, max_lag_bytes: int) -> list[Check]:
    """No hidden replica that Sentinel could promote is behind the master. Nobody could see whether Sentinel has noticed a raised priority."""
    behind = [it for it in assess_replicas(snapshot, max_lag_bytes) if it.hidden and it.electable and not it.in_step]
    if not behind:
        return [
            Check(
                "hidden_replica",
                OK,
                "every replica that Sentinel does not show has everything, or cannot be promoted",
            )
        ]
    return [hidden_check(behind, "may lack writes, and Sentinel could promote it although it does not show it")]


def hidden_check(replicas: Iterable[Eligibility], what: str) -> Check:
    """The failed check for replicas that Sentinel does not show (``replica-announced no``, or new)."""
    listed = list(replicas)
    return Check(
        "hidden_replica",
        CRITICAL,
        "; ".join(f"{it.address} {what}" + (f" ({it.why_not})" if it.why_not else "") for it in listed),
        "Sentinel lists a new replica within ten seconds: wait. If it does not, CONFIG SET replica-announced yes on the replica, and wait until every Sentinel "
        "lists it (at most ten seconds). Or CONFIG SET replica-priority 0 on it, so that Sentinel never promotes it, and wait ten seconds. Then run again.",
    )


def check_replicas_exist(snapshot: Snapshot) -> list[Check]:
    """The master has a replica."""
    if any(view.replicas for view in snapshot.informed_sentinels):
        return [Check("has_replica", OK, "there are replicas")]
    unlisted = unlisted_replicas(snapshot)
    if unlisted:
        return [
            Check(
                "no_replica",
                CRITICAL,
                f"no Sentinel lists a replica of {snapshot.master_name}, but these are attached to the master: "
                + joined(node.address for node in unlisted),
                _SHOW_IT,
            )
        ]
    return [
        Check(
            "no_replica",
            CRITICAL,
            f"no Sentinel knows a replica of {snapshot.master_name}: there is nothing to promote",
            "Attach a replica (an empty server, with replicaof in its configuration) and wait until Sentinel lists it, at most ten seconds.",
        )
    ]
