# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of recover: runs the module, and shows its progress."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action.live import LiveAction
from ..plugin_utils._records.move import read_move


class ActionModule(LiveAction):
    """Runs the module recover, which restores a single master after an outage, and prints the nodes and each step."""

    module_name = "redis_ha.sentinel.recover"
    moves_masters = True

    def ended(self, result: dict[str, Any]) -> str:
        """Return the module's message without its long remedy, which the end of the run prints."""
        return read_move(result).problem or super().ended(result)
