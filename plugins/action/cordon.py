# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of cordon: lets its options name hosts of the inventory."""

from __future__ import annotations

from ..plugin_utils._action.installed import PlainAction


class ActionModule(PlainAction):
    """Runs the module cordon, which marks the nodes on some hosts to avoid their promotion, or removes that mark."""
