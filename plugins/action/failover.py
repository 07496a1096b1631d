# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of failover: runs the module, and shows each step as it begins."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._action.move import MoveOnceAction
from ..plugin_utils._action.progress import MoveFormatter
from ..plugin_utils._common.text import address


class ActionModule(MoveOnceAction):
    """Shows the steps of a move."""

    module_name = "redis_ha.sentinel.failover"

    def formatter(self) -> MoveFormatter:
        """The object that turns the entries of the module into lines."""
        return MoveFormatter(boolean(self._task.args.get("brief", False), strict=False), self.shows_every_step)

    def ended(self, result: dict[str, Any]) -> str:
        """The outcome, with the new master or with what went wrong."""
        said = result.get("msg") or f"the master is {address(result.get('new_master'))}"
        return f"{result.get('outcome', 'with an unknown outcome')}: {said}"
