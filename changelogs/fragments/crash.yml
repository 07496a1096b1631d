# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    failover, drain - if the replica restarted while Sentinel promoted it, the run could demote that replica and still
    take it for the new master, which left no master for a minute. The run now rolls back to the old master.
