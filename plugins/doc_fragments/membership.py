# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""What the modules forget and replica have in common."""

from __future__ import annotations


class ModuleDocFragment:
    """Attributes and results of the modules that change the membership."""

    DOCUMENTATION = r"""
options: {}
attributes:
  action:
    description: Shows progress while the module runs on the controller. On another host, the progress is returned in
      RV(progress).
    support: full
  check_mode:
    details: Queries the servers, checks the permissions, and refuses what a real run would refuse. It cannot tell
      whether a file is writable.
  diff_mode:
    details: Shows the roles, priorities and Sentinel entries that change.
    support: full
notes:
  - A run can be interrupted at any time. The next run completes it.
  - While Sentinels are reset, the affected masters are locked, so M(redis_ha.sentinel.failover) refuses to move them.
"""
