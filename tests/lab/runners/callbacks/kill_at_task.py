# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A callback plugin that kills Ansible before a task, as a power cut on the controller would."""

from __future__ import annotations

import os
import signal
from typing import Any

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    """Counts the tasks whose name begins with LAB_KILL_AT, and kills the process at number LAB_KILL_COUNT."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "kill_at_task"
    _seen = 0

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        del is_conditional
        self._seen += str(task.name).startswith(os.environ["LAB_KILL_AT"])
        if self._seen == int(os.environ["LAB_KILL_COUNT"]):
            os.kill(os.getpid(), signal.SIGKILL)
