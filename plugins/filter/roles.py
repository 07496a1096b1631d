# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that decide for the roles. Each has its documentation in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ..plugin_utils._roles import drain, drill, fleet, move_back, window
from ..plugin_utils._roles.failover import conclusion
from ..plugin_utils._roles.failover import flow as failover
from ..plugin_utils._roles.rolling import flow as rolling
from ..plugin_utils._roles.rolling import plan


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """The filters by their names."""
        return {
            "drain_course": drain.flow,
            "drill_course": drill.flow,
            "failover_course": failover.flow,
            "failover_summary": conclusion.artifact,
            "fleet_entry": fleet.fleet_entry,
            "move_back_way": move_back.way_back,
            "rolling_course": rolling.flow,
            "rolling_end": rolling.end,
            "rolling_file": rolling.maintenance_file,
            "rolling_plan": plan.plan,
            "window_end": window.end,
            "window_failure": window.failure_of,
            "window_verdict": window.verdict,
        }
