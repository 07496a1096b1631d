# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of drain: runs the module, shows each move when it has ended, and keeps the long result off the terminal."""

from __future__ import annotations

from ..plugin_utils._action.move import MoveAction
from ..plugin_utils._action.progress import DrainFormatter


class ActionModule(MoveAction):
    """Shows the moves of a drain."""

    module_name = "redis_ha.sentinel.drain"

    def formatter(self) -> DrainFormatter:
        """The object that turns the entries of the module into lines."""
        return DrainFormatter()
