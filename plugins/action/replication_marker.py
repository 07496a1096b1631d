# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of replication_marker: lets its options name hosts of the inventory."""

from __future__ import annotations

from ..plugin_utils._action.installed import PlainAction


class ActionModule(PlainAction):
    """Runs the module replication_marker, which checks that a test write reaches the replicas."""
