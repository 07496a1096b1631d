# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The results of topology_info and health_check. The modules document each field.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils._model.finding import NOT_KNOWN
from ...module_utils._model.versions import version_text
from .._common.results import Result, effective_waivers
from .task import TaskResult

OK = "ok"
WARNING = "warning"
CRITICAL = "critical"
DIFFERENCE_COLUMNS = ("setting", "master", "replica", "consequence")


@dataclass(frozen=True)
class Replication:
    """The replication settings of a node."""

    priority: int | None
    master: str


@dataclass(frozen=True)
class NodeRow:
    """The state of one Redis master or replica, as topology_info and health_check report it."""

    address: str
    role: str
    run_id: str
    state: str
    in_sync: bool
    cordoned: bool
    foreign: bool
    replication: Replication
    config_file: str
    process_id: int
    min_replicas_to_write: int
    min_replicas_max_lag_s: int
    product: str
    version: str
    aof_rewriting: bool = False
    aof_rewrite_time_s: int | None = None
    aof_last_rewrite_status: str = ""
    uptime_s: int = 0
    full_resyncs: int = 0
    build_id: str = ""
    rdb_last_save_status: str = ""


@dataclass(frozen=True)
class SentinelRow:
    """The state of one Sentinel in a module's result. ``sentinels`` lists the peers that this Sentinel knows."""

    address: str
    error: str
    quorum: int
    down_after_ms: int
    sentinels: tuple[object, ...]
    process_run_id: str
    process_id: int
    version: str
    build_id: str
    config_file: str


@dataclass(frozen=True)
class MasterView:
    """The nodes and Sentinels of one master name. ``master`` is the master's address; empty if Sentinels disagree."""

    raw: Result
    master: str
    nodes: tuple[NodeRow, ...]
    sentinels: tuple[SentinelRow, ...]

    @property
    def server_versions(self) -> dict[str, str]:
        """Product and version of each node that has answered, as the module failover returns them."""
        return {node.address: version_text(node.product, node.version) for node in self.nodes if node.version}


@dataclass(frozen=True)
class Topology(TaskResult):
    """The result of topology_info."""

    masters: Mapping[str, MasterView]

    @property
    def running(self) -> Result:
        """What the servers run, by address, if the module was asked for that."""
        found: Result = self.raw.get("_running") or {}
        return found


@dataclass(frozen=True)
class Check:
    """One check of health_check, or one reason for a refusal.

    Each row of ``differences`` has setting, master, replica and consequence.
    """

    name: str
    status: str
    detail: str
    remedy: str
    differences: tuple[Mapping[str, str], ...]
    remedy_commands: tuple[str, ...] = ()
    servers: tuple[str, ...] = ()
    caused_by: str = ""

    @property
    def headline(self) -> str:
        """The check's message, shortened if a table of differing settings is printed below it."""
        return f"{self.servers[0]} differs from the master" if self.differences and self.servers else self.detail

    @property
    def is_unchecked(self) -> bool:
        """Whether its status is ``ok`` only because it lacked information."""
        return self.status == OK and self.detail.startswith(NOT_KNOWN)

    @property
    def is_passed(self) -> bool:
        """Whether it was made, and has found nothing to show."""
        return self.status == OK and not (self.is_unchecked or self.differences)

    @property
    def difference_rows(self) -> list[list[str]]:
        return [[row.get(column, "") for column in DIFFERENCE_COLUMNS] for row in self.differences]


def root_causes(findings: Sequence[Check]) -> list[Check]:
    """Return the findings that are not merely symptoms of another one among them.

    Leave out the checks that the user has waived, so that their consequences count as problems in their own right.
    """
    causes = {(check.name, check.status) for check in findings if not check.caused_by}
    return [
        check for check in findings if causes.isdisjoint({(check.caused_by, CRITICAL), (check.caused_by, check.status)})
    ]


@dataclass(frozen=True)
class Health(TaskResult):
    """The result of health_check."""

    checks: tuple[Check, ...]
    snapshot: MasterView
    clients: tuple[Result, ...]
    failback_waivers: tuple[str, ...] = ()

    def of_status(self, *statuses: str) -> tuple[Check, ...]:
        return tuple(check for check in self.checks if check.status in statuses)

    def unwaived(self, waivers: Collection[str]) -> list[Check]:
        """Return the checks that failed and are not waived."""
        waived = effective_waivers(self.raw.get("checks") or (), waivers)
        return [check for check in self.problems if check.name not in waived]

    @property
    def passed(self) -> int:
        """The number of checks that passed. A check that runs for each replica counts once."""
        return len({check.name for check in self.of_status(OK) if not check.is_unchecked})

    @property
    def unchecked(self) -> int:
        """The number of checks that lacked information."""
        return len({check.name for check in self.checks if check.is_unchecked})

    @property
    def problems(self) -> tuple[Check, ...]:
        """The checks that failed."""
        return self.of_status(CRITICAL)

    @property
    def why_unchecked(self) -> str:
        """The error message if health_check ran but returned no checks; otherwise empty."""
        return (self.msg or "no checks were returned") if self and not self.checks else ""
