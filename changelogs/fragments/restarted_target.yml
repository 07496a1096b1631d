# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    failover, drain - if every Sentinel refuses the failover because the target has just restarted as an empty master,
    the run rolls back. It used to leave the old master following that node, which erased the data.
  - >-
    failover - a resumed switchover no longer says that the old master still has its data if it has already resynced
    from a restarted node.
