# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin say: shows lines as they are, and fails with a message if there is one."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible.release import __version__

from ..module_utils._input.secrets import printable
from ..plugin_utils._action import last_words
from ..plugin_utils._action.terminal import Terminal
from ..plugin_utils._common.display import quiet
from ..plugin_utils._common.results import DEFERRED

_FAILS_AS_JSON = tuple(map(int, __version__.split(".")[:2])) < (2, 19)
"""Whether Ansible prints a failure only as one line of JSON, from which no command can be copied."""


class ActionModule(ActionBase):
    """Prints plain text instead of the JSON of debug and assert, so that commands can be pasted from it."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _VALID_ARGS = frozenset({"lines", "warning", "failure", "error", "remedy", "defer_remedy"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Print the task's ``lines`` and ``warning``, then fail the task if ``failure`` has a message."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        lines = [printable(str(line)) for line in self._task.args.get("lines") or ()]
        last_words.withdraw(lines)
        failure = printable(str(self._task.args.get("failure") or ""))
        if failure and self._task.args.get("defer_remedy"):
            failure = DEFERRED
        if _FAILS_AS_JSON and "\n" in failure:
            lines += failure.splitlines()
        if lines:
            Terminal(self._display, self._task, self._templar, task_vars or {}).show_lines(lines)
        if warning := printable(str(self._task.args.get("warning") or "")):
            self._display.warning(warning)
        if failure:
            keys = ("error",) if failure == DEFERRED else ("error", "remedy")
            cause = {key: self._task.args[key] for key in keys if key in self._task.args}
            return {**result, **cause, "changed": False, "failed": True, "msg": failure}
        return quiet({**result, "changed": False, "msg": lines}, self._display.verbosity)
