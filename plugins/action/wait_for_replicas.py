# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of wait_for_replicas: runs the module again and again, and shows on the controller what it sees."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..module_utils._ansible.argspec import WAIT
from ..module_utils._wait.replicas import ReplicasWait, gave_up
from ..plugin_utils._action.polling import PollingAction
from ..plugin_utils._common.display import kept


class ActionModule(PollingAction):
    """Repeats the module wait_for_replicas until the replicas have caught up, or the wait times out or stalls."""

    module_name = "redis_ha.sentinel.wait_for_replicas"
    options = WAIT
    wait = ReplicasWait
    gave_up = staticmethod(gave_up)

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Wait. In the role postcheck, replicas that stay out of sync fail no task: it reports them with the rest."""
        result = super().run(tmp, task_vars)
        # With failed_when in the role, Ansible would give that expression as the cause of any other failure.
        if "unsettled" in result and (task_vars or {}).get("role_name") == "postcheck" and self.is_collection_task():
            return kept(result)
        return result

    def is_end(self, seen: Mapping[str, Any], first: bool) -> bool:
        """Return whether to stop polling, because the first poll failed or the module could not poll at all.

        Sentinels that become unreachable later may come back. There is no progress until then, so ``stall_timeout``
        limits the wait.
        """
        return "mark" not in seen or (first and bool(seen.get("failed")))
