# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of recover: runs the module, and shows its progress."""

from __future__ import annotations

from ..plugin_utils._action.live import LiveAction


class ActionModule(LiveAction):
    """Shows the table of nodes and the steps of recover."""

    module_name = "redis_ha.sentinel.recover"
