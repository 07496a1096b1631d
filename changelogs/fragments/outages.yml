# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - health_check, status_info, topology_info - show the nodes that ``recover`` holds, with the command that ends the hold (check ``no_hold``).
    Modules that would promote or change such a node refuse with ``node_held``.
bugfixes:
  - failover - ``plain`` needs ``accept_loss`` if the master only stalls or loads an append-only file, or if the replica has had no link since
    it started. No remedy advises it then, and none adds ``accept_loss`` to ``recover`` before the loss was shown.
  - status_info - a deployment in which no node takes writes is critical, also if a rerun of ``failover`` would repair it.
  - recover - takes its epoch from the clock, so a Sentinel that returns cannot undo a later recovery.
  - recover - leads Sentinels away and back only to stop a failover, and then waits for their ``client-reconfig-script``.
