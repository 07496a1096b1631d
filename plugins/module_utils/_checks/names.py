# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of all checks. A waiver names a check by the same name.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

DATA = "takeover_data"
USERS = "takeover_users"
REPLICATION = "takeover_replication"
MODULES = "takeover_modules"
SETTINGS = "takeover_settings"

TAKEOVER_CHECKS = (DATA, USERS, REPLICATION, MODULES, SETTINGS)
"""The checks that compare a replica with the master. Only these can be waived in a move, too. Each name is also the code of its refusal."""

CHECK_NAMES = (
    "baseline_read",
    "clocks",
    "config_file",
    "fit_replicas",
    "foreign_nodes",
    "hidden_replicas",
    "history_kept",
    "known_replicas",
    "known_sentinels",
    "master_moved",
    "master_role",
    "master_seen",
    "min_replicas",
    "modules",
    "move_possible",
    "no_chain",
    "no_failover",
    "no_fence",
    "no_pause",
    "no_steering",
    "no_tilt",
    "node_config_writable",
    "node_permissions",
    "nodes_reachable",
    "old_master",
    "one_address",
    "one_master",
    "other_names",
    "pause_budget",
    "priorities_restored",
    "quorum",
    "refused_clients",
    "replica",
    "replica_follows",
    "replication_login",
    "resynchronised",
    "sentinel_config_writable",
    "sentinel_ids",
    "sentinel_permissions",
    "sentinel_settings",
    "sentinel_user",
    "sentinels_agree",
    "sentinels_reachable",
    *TAKEOVER_CHECKS,
)
"""The names of all checks of ``health_check``."""
