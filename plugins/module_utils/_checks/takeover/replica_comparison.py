# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares a replica's data, users, replication, modules and settings with the master's, to see if it can take over.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import partial
from typing import Callable, NamedTuple

from ..._model.address import Address
from ..._model.finding import CRITICAL, WARNING, Check, not_known, ok
from ..._model.hints import ACCEPT_LOSS, WAIVE
from ..._model.hold import is_held
from ..._model.snapshot import NodeView, Snapshot, cannot_load, runs_older_version
from ..._state.eligibility import assess_replicas
from ..._state.markers import own_priority
from ..._state.next_commands import instead_of_announcing
from ..clocks import compare_clocks, early_expiry
from ..context import CheckContext, once_per_context
from ..replica_difference import Pair, ReplicaDifference, Weight, as_check, described
from ..spec import CheckSpec
from .commands import compare_commands
from .data import DATA, compare_data
from .modules import MODULES, compare_modules
from .replication import REPLICATION, compare_replication
from .settings import SETTINGS, compare_settings
from .users import USERS, compare_users

NO_FAILBACK = "no failback is offered, because"


class Aspect(NamedTuple):
    """The definition of one ``takeover_*`` check.

    Attributes:
        compare: Finds the differences.
        text: What docs/reference/checks.md says of the check.
        alike: The message if there is no difference.
        needs: The field of ``Profile`` that the check reads, and the Redis command that fills it. ``None`` if the
            check needs no optional permission.
    """

    compare: Callable[[Pair], Iterable[ReplicaDifference]]
    text: str
    alike: str
    needs: tuple[str, str] | None = None


ASPECTS = {
    DATA: Aspect(
        compare_data,
        "Each replica has [the master's data](#the-comparison-with-the-master), would keep them as the master, also "
        "within its `maxmemory`, and has no keys of its own. A warning if the master has more loaded scripts.",
        "no difference was found between the data of the compared replicas and the master",
    ),
    USERS: Aspect(
        compare_users,
        "Each replica has the master's users, passwords and rules. `ACL SETUSER` is not replicated.",
        "no difference was found between the ACL users of the compared replicas and the master",
        ("users", "ACL LIST"),
    ),
    REPLICATION: Aspect(
        compare_replication,
        "The master could follow each replica: `tls-replication` fits its port, and before Redis 7.0 neither has "
        "`replica-serve-stale-data no` (on 6.0 a warning). A warning if the old master would be listed at a second "
        "address (`replica-announce-ip`, `replica-announce-port`). Host names are not compared.",
        "no setting was found that would keep the master from following a replica after a switchover",
    ),
    MODULES: Aspect(
        compare_modules,
        "Each replica has the master's modules. Critical for one seen in use.",
        "no relevant difference was found between the modules of the compared replicas and the master",
        ("modules", "MODULE LIST"),
    ),
    SETTINGS: Aspect(
        compare_settings,
        "Each replica has the master's settings. Critical if only the master saves its data, if the replica lacks a "
        "port, a command or keyspace events that clients use, if the master's load exceeds its `maxclients`, "
        "`databases` or `client-query-buffer-limit`, or if it is nearly full and only it evicts.",
        "no relevant difference was found between the settings of the compared replicas and the master",
        ("settings", "CONFIG GET"),
    ),
}
"""The ``takeover_*`` checks by name. The name is also the error code if the check blocks a switchover."""


class ReplicaComparison(NamedTuple):
    """The result of comparing one replica with the master.

    Attributes:
        address: The replica.
        differences: The differences, the most severe first.
        unread: For each check that could not compare: why not.
        made: Whether both nodes could be queried. If not, nothing is known.
        early_expiry: Why it would delete keys too early as the master; empty if it would not.
    """

    address: Address
    differences: tuple[ReplicaDifference, ...] = ()
    unread: tuple[tuple[str, str], ...] = ()
    made: bool = False
    early_expiry: str = ""

    def at_least(self, weight: Weight) -> list[ReplicaDifference]:
        return [difference for difference in self.differences if difference.weight >= weight]

    @property
    def harm(self) -> tuple[int, ...]:
        """A sort key that puts the replica with the fewest serious differences first.

        Slight differences are ignored.
        """
        return tuple(len(self.at_least(weight)) for weight in (Weight.LOSS, Weight.CRITICAL, Weight.HARMFUL))

    @property
    def loss(self) -> str:
        """The reason why promoting this replica loses data, or an empty string if none is known."""
        lost = self.at_least(Weight.LOSS)
        return f"{self.address} differed from the old master in {described(lost)}" if lost else self.early_expiry

    def obstacles(self, waivers: Collection[str] = (), accept_loss: bool = False) -> list[Check]:
        """Return the critical findings that block this replica's promotion.

        Missing data can only be overridden with ``accept_loss``, never with a waiver.
        """
        standing = [
            difference
            for difference in self.at_least(Weight.CRITICAL)
            if not (
                accept_loss
                if difference.weight == Weight.LOSS
                else difference.check in waivers or difference.waived_by in waivers
            )
        ]
        return [as_check(self.address, rows, CRITICAL, how_to_override(rows)) for rows in by_check(standing)]


def by_check(differences: Collection[ReplicaDifference]) -> list[list[ReplicaDifference]]:
    """Group differences by the ``takeover_*`` check that reports them, omitting empty groups."""
    return [
        rows for name in ASPECTS if (rows := [difference for difference in differences if difference.check == name])
    ]


def how_to_override(differences: list[ReplicaDifference]) -> str:
    """Tell the user which option allows a switchover despite these critical differences of one check."""
    if differences[0].weight == Weight.LOSS:
        return ACCEPT_LOSS
    return WAIVE.format(check=differences[0].check)


def compare(snapshot: Snapshot, address: Address) -> ReplicaComparison:
    """Compare a replica with the master.

    The comparison is empty if the master is down, because promoting any replica is then better than having no master.
    """
    master, replica = snapshot.node(snapshot.master_address), snapshot.node(address)
    if master is None or replica is None or master.profile is None or replica.profile is None:
        return ReplicaComparison(address)
    if not master.is_master or replica.is_master or snapshot.master_is_down:
        return ReplicaComparison(address)
    return _compare(
        Pair(master, replica, master.profile, replica.profile, instead_of_announcing(snapshot, master.address))
    )


class Failback(NamedTuple):
    """What the failback will need because of differences that the old master has before the switchover.

    Attributes:
        waivers: The checks that it must waive.
        obstacle: A note that says why none is offered; empty if one is.
    """

    waivers: tuple[str, ...] = ()
    obstacle: str = ""


def foresee_failback(snapshot: Snapshot, old_master: Address | None, new_master: Address) -> Failback:
    """Compare two nodes as they will be after a switchover, when the data and the clients are on ``new_master``."""
    old, new = snapshot.node(old_master), snapshot.node(new_master)
    if old is None or new is None:
        return Failback()
    why = _why_one_way(snapshot, old, new)
    if old.profile is None or new.profile is None:
        return Failback((), why and f"{NO_FAILBACK} {why}")
    own = new.profile
    profile = replace(old.profile, settings=own.settings, users=own.users, roles=own.roles, modules=own.modules)
    found = _compare(Pair(replace(new, info=old.info), old, profile, old.profile))
    if not why and (lost := described(found.at_least(Weight.LOSS))):
        why = f"it would need accept_loss: {old.address} would differ in {lost}"
    return Failback(
        tuple(
            rows[0].check
            for rows in by_check(
                [difference for difference in found.differences if difference.weight == Weight.CRITICAL]
            )
        ),
        why and f"{NO_FAILBACK} {why}",
    )


def _why_one_way(snapshot: Snapshot, old: NodeView, new: NodeView) -> str:
    if runs_older_version(snapshot, old.address, new.address):
        effect = "cannot load the data of" if cannot_load(old, new) else "skips any command that it does not know from"
        when = " in a full resync" if cannot_load(old, new) else ""
        return f"{old.address} runs {old.program}, which {effect} {new.program}{when}"
    if old.profile and (old.profile.settings or {}).get("replica-announced") == "no":
        return f"{old.address} has replica-announced no"
    return f"{old.address} has replica-priority 0" if own_priority(old) == 0 else ""


def _compare(pair: Pair) -> ReplicaComparison:
    comparisons = (*(aspect.compare for aspect in ASPECTS.values()), compare_commands, compare_clocks)
    found = sorted((row for find in comparisons for row in find(pair)), key=lambda row: -row.weight)
    # If two comparisons report the same setting, keep the more severe difference.
    heaviest: dict[str, ReplicaDifference] = {}
    for difference in found:
        heaviest.setdefault(difference.setting, difference)
    return ReplicaComparison(
        pair.replica.address, tuple(heaviest.values()), tuple(_unread(pair)), True, early_expiry(pair)
    )


def _unread(pair: Pair) -> Iterable[tuple[str, str]]:
    for name, (part, command) in ((name, aspect.needs) for name, aspect in ASPECTS.items() if aspect.needs):
        if getattr(pair.of_master, part) is None or getattr(pair.of_replica, part) is None:
            yield name, f"not all {part} were compared, because {command} is refused (docs/reference/permissions.md)"


@once_per_context
def _compare_all(context: CheckContext) -> tuple[list[ReplicaComparison], list[Check]]:
    """Compare the replicas with the master, and return the completed comparisons and their findings.

    Only the best eligible replica can get critical findings, so the checks fail only if no replica could take over.
    """
    replicas = [
        replica
        for replica in assess_replicas(context.snapshot, context.thresholds.max_lag_bytes)
        if replica.priority != 0 and not is_held(context.snapshot.node(replica.address))
    ]
    compared = {replica.address: compare(context.snapshot, replica.address) for replica in replicas}
    best = min(
        (compared[replica.address] for replica in replicas if replica.eligible),
        key=lambda comparison: comparison.harm,
        default=None,
    )
    found = [check for comparison in compared.values() for check in _checks(comparison, comparison is best)]
    return [comparison for comparison in compared.values() if comparison.made], found


def _checks(comparison: ReplicaComparison, is_best: bool) -> list[Check]:
    return [
        as_check(comparison.address, rows, CRITICAL, how_to_override(rows))
        if is_best and rows[0].weight >= Weight.CRITICAL
        else _as_warning(comparison.address, rows)
        for rows in by_check(comparison.differences)
    ]


def _as_warning(replica: Address, differences: list[ReplicaDifference]) -> Check:
    """No command shows which of two values is the new one, so the remedy must not undo an edit on a finished host."""
    check = as_check(replica, differences, WARNING)
    proviso = "If you are rolling out this change, finish the rollout. Otherwise: "
    return replace(check, remedy=proviso + check.remedy) if check.name in (SETTINGS, USERS) else check


def _check_aspect(name: str, context: CheckContext) -> list[Check]:
    made, found = _compare_all(context)
    if own := [check for check in found if check.name == name]:
        return own
    if not made:
        return [not_known("no replica could be compared with the master")]
    unread = next((why for comparison in made for check, why in comparison.unread if check == name), "")
    return [not_known(unread) if unread else ok(ASPECTS[name].alike)]


def _declare_aspects() -> None:
    # If one of these checks is critical, their findings already explain why no replica can be promoted.
    codes = (*ASPECTS, "no_suitable_replica")
    for place, (name, aspect) in enumerate(ASPECTS.items(), 250):
        spec = CheckSpec(
            name, aspect.text, before=place, codes=codes, waivable_in_move=True, disturbed_by_failover=True
        )
        spec(partial(_check_aspect, name))


_declare_aspects()
