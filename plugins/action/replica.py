# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Action plugin of replica: runs the module, and shows its progress."""

from __future__ import annotations

from ..plugin_utils._action.live import LiveAction


class ActionModule(LiveAction):
    """Runs the module replica, which attaches or removes a replica, and prints its progress."""

    module_name = "redis_ha.sentinel.replica"
