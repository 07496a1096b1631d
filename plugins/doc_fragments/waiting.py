# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of what the modules that wait share. It must match WAITING in module_utils/_ansible/argspec.py."""

from __future__ import annotations


class ModuleDocFragment:
    """The options that say how long to wait."""

    DOCUMENTATION = r"""
attributes:
  action:
    description: Waits and shows the progress on the controller. Each poll is a run of the module on the host of the task.
    support: full
options:
  max_lag_bytes:
    description:
      - How far behind the master a replica may be, in bytes. At least 0.
    type: int
    default: 10485760
  timeout:
    description:
      - How many seconds to wait in all. From 5 to 86400.
    type: float
    default: 3600.0
  stall_timeout:
    description:
      - How many seconds to wait without any progress, for example because a server is down. From 1 to 86400.
      - A replica shows no progress while it empties a large data set before loading the new one.
    type: float
    default: 300.0
  poll_interval:
    description:
      - How many seconds lie between two polls. From 0.2 to 60.
    type: float
    default: 2.0
"""
