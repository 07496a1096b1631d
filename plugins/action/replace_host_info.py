# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin of replace_host_info: lets its options name hosts of the inventory."""

from __future__ import annotations

from ..plugin_utils._action.installed import PlainAction


class ActionModule(PlainAction):
    """Runs the module replace_host_info, which reports the work that remains to replace a host."""
