# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The input of the checks: the snapshot, the results of probes, and the thresholds.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import wraps
from typing import Any, Callable, NamedTuple, TypeVar

from .._model.address import Address
from .._model.finding import Check
from .._model.identity import own_nodes
from .._model.move_options import AUTO
from .._model.refusals import Refusals
from .._model.replies import ClientRow, Replication
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.strategy import Strategy
from .baseline import Baseline, NodeBefore

BEFORE = "before"
AFTER = "after"

Found = TypeVar("Found")


@dataclass(frozen=True)
class ProbeResults:
    """The results of the extra queries that ``health_check`` makes after taking a snapshot.

    A missing key means that the probe did not run, and ``None`` that it was inconclusive.

    Attributes:
        held: For each node: the evidence that its writes are paused; empty if they are not.
        logins: For each follower and the node to follow: why the follower could not log in; empty if it could.
        sentinel_refused: For each node: the users as which Sentinels log in there, each with the commands that it may
            not send.
        config_saves: For each Sentinel: why it could not save its configuration; empty if it could.
        role_saves: For each node whose role may change or has changed: why CONFIG REWRITE failed; empty if it did not.
        clients: For each node: its connections.
        refusals: For each node: its counts of rejected commands at the last sample. Only after a switchover, and for
            the status.
        later: A later sample of the replication of each node.
        write_rate_bytes_s: How fast the master's offset grew between the first and the last sample.
        coordination_refused: For each node and user of the Sentinels: the commands of a coordinated failover that it
            may not send.
        full_sync_refused: For each node: the users of replicas that could not get a full resync from it.
        slaveof: For each node: whether Sentinel's command for a change of role is ``known``, ``renamed`` or ``disabled``.
    """

    held: Mapping[Address, str | None] = field(default_factory=dict)
    logins: Mapping[tuple[Address, Address], str | None] = field(default_factory=dict)
    sentinel_refused: Mapping[Address, Mapping[str, tuple[str, ...]] | None] = field(default_factory=dict)
    config_saves: Mapping[Address, str] = field(default_factory=dict)
    role_saves: Mapping[Address, str] = field(default_factory=dict)
    clients: Mapping[Address, tuple[ClientRow, ...] | None] = field(default_factory=dict)
    refusals: Mapping[Address, Refusals] = field(default_factory=dict)
    later: Mapping[Address, Replication] = field(default_factory=dict)
    write_rate_bytes_s: float | None = None
    coordination_refused: Mapping[tuple[Address, str], tuple[str, ...]] = field(default_factory=dict)
    full_sync_refused: Mapping[Address, tuple[str, ...]] = field(default_factory=dict)
    slaveof: Mapping[Address, str | None] = field(default_factory=dict)


@dataclass(frozen=True)
class Thresholds:
    """The limits that the checks apply, and the strategy that they assume: options of ``health_check``."""

    min_sentinels: int | None = None
    min_fit_replicas: int = 1
    max_lag_bytes: int = 10 * 1024 * 1024
    max_info_age_s: float = 30.0
    max_link_silence_s: float = 30.0
    strategy: str = AUTO


class Forecast(NamedTuple):
    """A prediction of what the ``failover`` module would do with the given strategy, and otherwise its defaults.

    Attributes:
        would: The action, to end the sentence "the module would"; empty if it would refuse.
        strategy: The strategy of the switchover, if there is one.
        reasons: Why it would refuse. Each has ``name``, ``detail``, ``remedy`` and ``servers``.
        stopped_by_probes: Whether it would plan that switchover, and then refuse it because a test login failed or
            Sentinel's user lacks a permission.
        is_preliminary: Whether it would only repair, wait or resume, so that a new switchover was not examined.
    """

    would: str = ""
    strategy: Strategy | None = None
    reasons: Sequence[Mapping[str, Any]] = ()
    stopped_by_probes: bool = False
    is_preliminary: bool = False


@dataclass(frozen=True)
class CheckContext:
    """The input of a check function.

    Attributes:
        snapshot: What every server replied.
        probes: The results of further queries.
        thresholds: The caller's limits.
        baseline: An earlier snapshot, if the caller gave one.
        phase: ``before`` or ``after``.
        forecast: What a switchover would do. Only before a switchover.
        earlier: The findings of the checks that have run so far.
    """

    snapshot: Snapshot
    probes: ProbeResults = field(default_factory=ProbeResults)
    thresholds: Thresholds = field(default_factory=Thresholds)
    baseline: Baseline | None = None
    phase: str = BEFORE
    forecast: Forecast = field(default_factory=Forecast)
    earlier: Sequence[Check] = ()

    @property
    def master(self) -> NodeView | None:
        """The master that all Sentinels report, or ``None`` if they disagree or it is unreachable."""
        return self._asked(self.snapshot.master_address)

    @property
    def nodes(self) -> tuple[NodeView, ...]:
        """The reachable nodes of this deployment."""
        return tuple(node for node in own_nodes(self.snapshot) if node.reachable)

    @property
    def never_had_access(self) -> bool:
        """Whether no node could be queried, neither now nor in the baseline, as with access to the Sentinels only."""
        return not self.nodes and self.baseline is not None and not any(node.reachable for node in self.baseline.nodes)

    @property
    def failover_leaders(self) -> list[SentinelView]:
        """Sentinels that lead a failover now."""
        return [view for view in self.snapshot.monitoring_sentinels if view.master and view.master.failover_in_progress]

    @property
    def old_master(self) -> Address | None:
        """The master in the user's earlier snapshot (the baseline), or ``None`` if that node is still the master.

        The address is in the form that the current snapshot uses for the node.
        """
        before = self.baseline.master if self.baseline else None
        if before is None or self.snapshot.same(before, self.snapshot.master_address):
            return None
        node = self.snapshot.node(before)
        return node.address if node else before

    def before(self, address: Address) -> NodeBefore | None:
        """Return a node's state in the user's earlier snapshot (the baseline), or ``None`` if it is not recorded."""
        nodes = self.baseline.nodes if self.baseline else ()
        return next((node for node in nodes if self.snapshot.same(node.address, address)), None)

    def _asked(self, address: Address | None) -> NodeView | None:
        node = self.snapshot.node(address)
        return node if node is not None and node.reachable else None


def once_per_context(find: Callable[[CheckContext], Found]) -> Callable[[CheckContext], Found]:
    """Decorate a function so that its result is cached on the context, and several checks can share it."""

    @wraps(find)
    def kept(context: CheckContext) -> Found:
        cache: dict[str, Found] = vars(context)
        if find.__qualname__ not in cache:
            cache[find.__qualname__] = find(context)
        return cache[find.__qualname__]

    return kept
