# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover - a run that moves nothing warns if a node cannot save its role, and does not fail.
  - failover, health_check, status_info, wait_for_replicas, wait_for_servers - if the deployment is not one working master, the message begins
    with its state, and the remedy has the complete next command. ``health_check`` and ``status_info`` return it as ``state``.
  - health_check, status_info - the check ``master_writable`` is critical for a master that cannot save. A move away from it is allowed.
  - failover - refuses a master that has restarted and is loading with ``master_loading``, and replaces it with ``strategy=plain``.
  - failover - a replica that only the controller cannot reach is left to Sentinel, with a note.
  - topology_info - returns each node's ``state`` and ``in_sync``.
