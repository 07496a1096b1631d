# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""All checks, in their order. Each is declared on its function, in the file of its subject (see ``spec.py``).

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection

from .._model.finding import WARNING, Check, critical
from .._model.snapshot import Snapshot
from . import (
    announced_name,
    certificates,
    clocks,
    config_files,
    failover_in_progress,
    fit_replicas,
    holds,
    interrupted_run,
    master,
    membership,
    min_replicas,
    move_possible,
    nodes_reachable,
    permissions,
    persistence,
    quorum,
    refused_clients,
    replica_follows,
    replicas,
    replication_login,
    sentinel_commands,
    sentinel_links,
    sentinel_placement,
    sentinel_votes,
    sentinels,
    since_baseline,
    tilt,
    write_pause,
)
from .context import AFTER, CheckContext
from .spec import DECLARED, Declared, Required
from .takeover import replica_comparison as takeover

SUBJECTS = (
    announced_name,
    certificates,
    clocks,
    config_files,
    failover_in_progress,
    fit_replicas,
    holds,
    interrupted_run,
    master,
    membership,
    min_replicas,
    move_possible,
    nodes_reachable,
    permissions,
    persistence,
    quorum,
    refused_clients,
    replica_follows,
    replicas,
    replication_login,
    sentinel_commands,
    sentinel_links,
    sentinel_placement,
    sentinel_votes,
    sentinels,
    since_baseline,
    takeover,
    tilt,
    write_pause,
)
"""The files that declare checks. They are imported by name, because Ansible ships only imported files to a host."""

CHECKS = {name: declared.spec for name, declared in sorted(DECLARED.items())}
"""Every check, by name."""
_OF_HOSTS = ("host_login", "dir_writable", "sentinel_acl", "broken_config")
WAIVABLE = frozenset({*CHECKS, "marker", "master_settled", "replica_in_sync", "sentinel_agrees", *_OF_HOSTS})
"""The names that a waiver may have: those of the checks, of what postcheck waits for, and of what rolling looks at."""


def in_phase(phase: str) -> list[Declared]:
    """Return the checks that run "before" or "after" a switchover, in the order in which they are reported."""
    places = {name: spec.after if phase == AFTER else spec.before for name, spec in CHECKS.items()}
    return [DECLARED[name] for name in sorted(places, key=places.__getitem__) if places[name]]


def unmet(snapshot: Snapshot, *required: Required) -> list[Check]:
    """Check the preconditions of a switchover, and return the critical findings.

    ``required`` selects the groups of checks, such as those for every run, or those for a run that moves the master.
    Each finding is named by its error code. The order is the one in which a refused switchover reports them.
    """
    context = CheckContext(snapshot)
    in_order = sorted(DECLARED.values(), key=lambda declared: declared.spec.refuses_at or declared.spec.before)
    return critical(
        check
        for kind in required
        for spec, function in in_order
        if spec.required is kind
        for check in function(context)
    )


def warnings_for_move(snapshot: Snapshot, waivers: Collection[str]) -> list[Check]:
    """Return the health warnings that a switchover reports itself, since the user may not have run ``health_check``.

    ``waivers`` names the checks that the user has chosen to ignore.
    """
    context = CheckContext(snapshot)
    functions = (function for spec, function in DECLARED.values() if spec.warns_in_move and spec.name not in waivers)
    return [check for function in functions for check in function(context) if check.status == WARNING]
