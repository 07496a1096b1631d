# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of the variables that the collection sets: role results, inventory variables and AWX artifacts.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

CHECK_ROLES = ("precheck", "postcheck")
"""The roles that only check."""

JOINED_OPTIONS = ("avoid", "hosts", "servers")
"""The options that name hosts or servers to take out of service. They are merged across a deployment's hosts."""

GUARD = "__redis_ha_guard"
"""The variable in which all tasks of a role, and of the roles that it imports, find the result of its first task."""

ROLE_RESULTS = frozenset(
    {
        *("precheck_result", "postcheck_result", "postcheck_wait", "postcheck_marker_result"),
        *("failover_plan", "failover_result", "failover_failure"),
        *("report_files", "report_headline"),
        *("drill_result", "rolling_plan", "rolling_result", "move_back_result"),
        *("drain_plan", "drain_result", "cordon_result", "forget_result"),
        *("fleet_result", "replace_host_plan", "recover_result"),
    }
)
"""Variables in which the roles leave their results.

Extra variables of these names are refused, because they would hide the results.
"""

INVENTORY_VARIABLES = frozenset(
    {
        *(
            "redis_ha_servers",
            "redis_ha_deployments",
            "redis_ha_master_of",
            "redis_ha_replica_of",
            "redis_ha_sentinel_of",
        ),
        *("redis_ha_endpoint", "redis_ha_port", "redis_ha_role", "redis_ha_product", "redis_ha_version"),
        "redis_ha_lag_bytes",
    }
)
"""Variables that the inventory plugin gives to hosts."""

ARTIFACTS = frozenset(
    {
        *("redis_ha_failover", "redis_ha_precheck", "redis_ha_status", "redis_ha_recover", "redis_ha_report"),
        *("redis_ha_drain", "redis_ha_drill", "redis_ha_rolling", "redis_ha_move_back", "redis_ha_replace_host"),
        *("redis_ha_cordon", "redis_ha_forget"),
    }
)
"""Variables in which one job exports its results. The next job gets them among its extra variables."""

DEPLOYMENT_ARTIFACT_PREFIX = "redis_ha_fleet_of_"
"""The prefix of the variable in which one deployment of a fleet exports its result."""

REQUIRED_VARIABLES = "redis_ha_required_variables"
"""The variable in which a printed command names the extra variables that it has left out, and that its run needs."""


def with_names(variables: Mapping[Any, Any]) -> dict[str, Any]:
    """Return the variables without the keys that are no text. YAML also allows a number or a boolean as a key."""
    return {name: value for name, value in variables.items() if isinstance(name, str)}
