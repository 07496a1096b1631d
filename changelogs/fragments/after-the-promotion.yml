# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - close the connections of clients that come back to the old master through a proxy or a virtual address and stay there, for 15 s at most.
  - health_check - the check ``refused_clients`` names clients that still send writes to a replica after a move.
  - failover, health_check - name a Sentinel that waits for a promoted node that has died, and the way out.
bugfixes:
  - >-
    failover - the results ``agree_ms`` and ``timeline[].what``, and the keys ``agree``, ``align``, ``await_tick``, ``release`` and ``steer`` of
    ``phases_ms`` are back.
  - failover - ``write_gap_ms`` ends when the new master has the replicas that ``min-replicas-to-write`` demands. If it never has, the message says that first.
  - failover - after ``refused`` and ``aborted``, ``new_master`` is no longer the planned replica.
  - failover - an old master that restarts as a master during the run is demoted at once, unless it may have the last copy of the data.
  - failover - a run that repairs, joins a failover or moves nothing saves the roles that an earlier run has not saved.
  - failover - a joined failover no longer puts an address of ``address_map`` into ``REPLICAOF``, ``new_master`` or ``way_back``.
  - failover role - fails as the module does if a node cannot write its configuration file.
  - all modules - a reply that drips, never ends or is garbled is refused within ``connect_timeout``, with its cause.
