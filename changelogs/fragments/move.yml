# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    failover - if Sentinel promotes a replica that was down when the run began and came back empty, the old master now keeps its data even if the new
    master's own writes have already passed its offset. The run ends with ``new_master_restarted``.
  - >-
    failover, drain - a replica that restarts quickly while Sentinel promotes it is now noticed at the next poll. From then on the old master
    does not copy it, and it refuses writes that the rollback would lose.
  - failover, drain - a move back to the old master is no longer refused with ``target_down`` in the second after a switchover.
  - failover, health_check - a promoted node that answers is no longer called down because a Sentinel that lags behind has flagged it for its role.
minor_changes:
  - >-
    failover - some messages, notes and lines of the plan have other words, for example ``restore on`` for ``put back on``. Codes and keys are the same.
