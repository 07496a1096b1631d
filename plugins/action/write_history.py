# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin write_history: adds a line for each move to the history, on the controller."""

from __future__ import annotations

import os
import time
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils._input.times import in_utc
from ..plugin_utils._roles.history import record
from ..plugin_utils._roles.history_file import append

OPTIONS = {
    "file": {"type": "str", "required": True},
    "moves": {"type": "list", "elements": "dict", "required": True},
    "role": {"type": "str", "required": True},
    "deployment": {"type": "str", "default": ""},
    "report_files": {"type": "dict", "default": {}},
}


class ActionModule(ActionBase):
    """Writes as the user who has started Ansible, whatever the inventory says of ``become``."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Append the lines. If that fails, the result says why, and the task does not fail."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        _checked, given = self.validate_argument_spec(OPTIONS)
        variables = task_vars or {}
        run = {
            **{name: given[name] for name in ("role", "deployment", "report_files")},
            "by": variables.get("awx_user_name") or variables.get("tower_user_name") or os.environ.get("USER"),
            "job": variables.get("awx_job_id") or variables.get("tower_job_id"),
            "now": in_utc(time.time()),
        }
        try:
            append(given["file"], [record(move, move.get("name"), run) for move in given["moves"]])
        except OSError as error:
            return {
                **result,
                "changed": False,
                "unwritten": f"The history has no line on it: {error.filename}: {error.strerror}.",
            }
        return {**result, "changed": False, "unwritten": ""}
