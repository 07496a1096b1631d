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
    description: Shows the progress while the module runs on the controller. From another host, RV(progress) has it at the end.
    support: full
  check_mode:
    details: Asks the servers, tries the permissions, and refuses what a real run would refuse.
  diff_mode:
    details: Shows the roles, priorities and entries of Sentinels that change.
    support: full
notes:
  - A run may be killed at any moment. The next one does what is left.
  - While Sentinels are reset, the masters concerned are locked, so M(redis_ha.sentinel.failover) refuses to move them.
"""
