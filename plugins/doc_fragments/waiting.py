# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of what the modules that wait share. It must match WAITING in module_utils/_ansible/argspec.py."""

from __future__ import annotations


class ModuleDocFragment:
    """The options that say how long to wait."""

    DOCUMENTATION = r"""
attributes:
  action:
    description: Waits and shows the progress on the controller. Each poll is a run of the module on the host of the
      task.
    support: full
options:
  max_lag_bytes:
    description:
      - Maximum replication lag in bytes. At least 0.
    type: int
    default: 10485760
  timeout:
    description:
      - Total timeout in seconds. From 5 to 86400.
    type: float
    default: 3600.0
  stall_timeout:
    description:
      - Fail if there is no progress for this many seconds, for example because a server is down. From 1 to 86400.
      - A replica shows no progress while it empties a large data set before loading the new one.
      - Full resyncs that keep starting over are no progress. One that is still advancing is not cut short.
    type: float
    default: 300.0
  poll_interval:
    description:
      - Polling interval in seconds. From 0.2 to 60.
    type: float
    default: 2.0
"""
