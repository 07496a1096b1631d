# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides what rolling maintenance does about replicas that are in sync but cannot take over.

For example, the maintenance sets a ``maxmemory`` below the size of the data. A replica ignores that limit and passes
the post-check, but it would evict keys as a master. The run must stop before every replica has the setting, and a
corrected run must be allowed to repair it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ....module_utils._host.pending_or_unsaved import PENDING, UNKNOWN, UNSAVED, is_of_user
from ....module_utils._model.abridged import abridged
from ..._records.health import Health
from ..._records.parser import parse
from ..file_answers import FileDifference
from .groups import MasterGroup
from .state_file import Record

FIT_REPLICAS = "fit_replicas"
_USERS = "takeover_users"
_SETTINGS_BEHIND = {
    **dict.fromkeys(("target_too_small", "used memory"), ("maxmemory", "maxmemory-policy")),
    "keys": ("replica-ignore-maxmemory", "replica-read-only"),
    "target_refuses_writes": ("stop-writes-on-bgsave-error", "save"),
    "min_replicas": ("min-replicas-to-write", "min-replicas-max-lag"),
}
"""The error of a blocker, or a difference that is not named after a setting -> the settings that can cause it."""


@dataclass(frozen=True)
class Blocker:
    """A reason why one replica cannot be promoted, from ``promotion_blockers`` in the result of health_check."""

    address: str
    error: str
    detail: str
    remedy: str
    waived_by: str = ""


@dataclass(frozen=True)
class Repair:
    """A plan to maintain some ``hosts`` first, in the hope that this makes their replicas promotable again.

    ``checks`` names the health checks that are allowed to fail until then.
    """

    group: MasterGroup
    hosts: tuple[str, ...]
    checks: tuple[str, ...]
    warning: str


def read_blockers(health: Iterable[Health], waivers: Collection[str]) -> list[Blocker]:
    """Return the reasons why replicas cannot be promoted, from pre-check results. Waived ones are left out."""
    rows = (parse(Blocker, row) for result in health for row in result.raw.get("promotion_blockers") or ())
    return [row for row in rows if row.error not in waivers and row.waived_by not in waivers]


def hidden_losses(
    groups: Sequence[MasterGroup], health: Iterable[Health], waivers: Collection[str], hosts: Sequence[str]
) -> list[str]:
    """Return a refusal for each replica on ``hosts`` that has skipped writes, because a restart would hide that."""
    nodes = {node.address for group in groups for node in group.on(hosts)}
    rows = (parse(Blocker, row) for result in health for row in result.raw.get("skipped_writes") or ())
    return [_describe([blocker]) for blocker in rows if blocker.address in nodes and blocker.error not in waivers]


def plan_repairs(
    groups: Sequence[MasterGroup], health: Iterable[Health], waivers: Collection[str], hosts: Sequence[str]
) -> list[Repair]:
    """Find the masters whose pre-check fails because of unpromotable replicas that maintaining ``hosts`` may fix.

    Replicas on the master's own host do not count.
    """
    repairs, by_name = [], {result.item: result for result in health}
    for group in (group for group in groups if group.name in by_name):
        nodes = {node.address: node.host for node in group.on(hosts) if not group.master_on([node.host])}
        blockers = [blocker for blocker in read_blockers([by_name[group.name]], waivers) if blocker.address in nodes]
        checks = (FIT_REPLICAS, *(blocker.error for blocker in blockers))
        if blockers and any(check.name in checks for check in by_name[group.name].unwaived(waivers)):
            warning = (
                f"Warning: no replica of {group.name} can take over: {_describe(blockers)} The hosts of these "
                "replicas are maintained first, and the master moves only if a replica can take over by then."
            )
            repairs.append(Repair(group, tuple(nodes[blocker.address] for blocker in blockers), checks, warning))
    return repairs


def reopen_hosts(record: Record, repairs: Sequence[Repair]) -> Record:
    """Return the maintenance state with the hosts of unpromotable replicas marked as not done, to be maintained again.

    If an earlier run stopped because the master could not leave its host, that host is no longer marked as in progress,
    so that the replicas' hosts go first.
    """
    done = tuple(host for host in record.done if not any(host in repair.hosts for repair in repairs))
    is_untouched = not (record.is_drained or record.pending)
    must_wait = is_untouched and any(repair.group.master_on(record.in_hand) for repair in repairs)
    return replace(record, done=done, in_hand=() if must_wait else record.in_hand)


def judge_batch(
    groups: Sequence[MasterGroup],
    blockers: Sequence[Blocker],
    batch: Sequence[str],
    later_hosts: Sequence[str],
    tolerated: Collection[str],
    first_masters: Collection[str] = (),
    dropping: Collection[str] = (),
) -> tuple[str, list[str]]:
    """Decide whether unpromotable replicas on the hosts just maintained (``batch``) must stop the rolling maintenance.

    Return (error message or "", warnings). ``blockers`` says which replicas cannot be promoted. The run stops if the
    same change on ``later_hosts`` would leave no replica to promote. The replica addresses in ``tolerated`` only cause
    a warning. So do the ``first_masters`` if no switchover is left, because nobody has seen them as replicas before.
    The nodes in ``dropping`` may have lost unsaved values, which nobody has meant. They stop the run unless they are
    ``tolerated``.
    """
    blocked = {blocker.address for blocker in blockers}
    failures, warnings = [], []
    for group in groups:
        own = [blocker for node in group.on(batch) for blocker in blockers if blocker.address == node.address]
        if not own:
            continue
        text = f"a replica of {group.name} cannot take over: {_describe(own)}"
        has_spare = any(node.address not in (*blocked, group.master) for node in group.candidates(later_hosts))
        excused = (*tolerated, *(() if group.master_on(later_hosts) else first_masters))
        if any(blocker.address in dropping and blocker.address not in tolerated for blocker in own):
            failures.append(f"{text} Its restart may have dropped unsaved values, which each node needs in its files.")
        elif has_spare or all(blocker.address in excused for blocker in own):
            warnings.append(f"Warning: {text}")
        else:
            failures.append(text)
    advice = (
        "If the maintenance caused this and does the same to the other replicas, none can replace the master. If the "
        f"change is meant for this host only, add {FIT_REPLICAS} to waivers."
    )
    return " ".join([*failures, advice]) if failures else "", warnings


def dropping_nodes(
    blockers: Iterable[Blocker], health: Iterable[Health], differences: Mapping[str, Sequence[FileDifference]]
) -> list[str]:
    """Return the replicas that are blocked by a setting or user of which their restart may have dropped an unsaved value."""
    critical = {node: names for result in health for node, names in result.raw.get("blocking_settings", {}).items()}
    found = []
    for blocker in blockers:
        dropped = {row.name for row in differences.get(blocker.address, ()) if row.kind in (UNSAVED, UNKNOWN)}
        causes = (blocker.error, *critical.get(blocker.address, ()))
        blocking = {name for cause in causes for name in _SETTINGS_BEHIND.get(cause, [cause])}
        if dropped & blocking or (blocker.error == _USERS and any(map(is_of_user, dropped))):
            found.append(blocker.address)
    return found


def with_edited_users(blocker: Blocker, differences: Iterable[FileDifference]) -> Blocker:
    """Replace the advice to copy the master's users if only an edit has changed the users. A copy would undo the edit."""
    if blocker.error != _USERS or {difference.kind for difference in differences if is_of_user(difference.name)} != {
        PENDING
    }:
        return blocker
    remedy = f"The restart has applied an edit of the users. If you meant it, add {_USERS} to waivers; if not, undo it."
    return replace(blocker, remedy=remedy)


def without_priority(address: str) -> Blocker:
    """Return the blocker of a replica that its maintenance has excluded from promotion."""
    detail = f"{address} now has replica-priority 0, so Sentinel never promotes it"
    return Blocker(address, "replica_priority", detail, "Give it its old priority again.")


def other_settings(health: Iterable[Health], nodes: Collection[str], edited: Collection[str]) -> list[str]:
    """Warn if the ``nodes`` differ from their masters, which have not restarted yet. ``edited`` settings do not count."""
    checks = (check for result in health for check in result.checks if check.name == "takeover_settings")
    found = [check for check in checks if set(check.servers) & set(nodes)]
    rows = (row for check in found for row in check.differences if row["setting"] not in edited)
    settings = dict.fromkeys(f"{row['setting']} {row['replica']} instead of {row['master']}" for row in rows)
    warning = (
        f"Warning: unlike the master, {abridged(check.servers[0] for check in found)} now has {', '.join(settings)}. If the "
        "master's value was set only with CONFIG SET, every node loses it at its restart."
    )
    return [warning] if settings else []


def _describe(blockers: Sequence[Blocker]) -> str:
    details = "; ".join(blocker.detail for blocker in blockers)
    return " ".join([f"{details}.", *dict.fromkeys(blocker.remedy for blocker in blockers)])
