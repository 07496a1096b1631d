# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - clients that return to the old master through a proxy or a virtual address are disconnected again, for up to 15 s.
  - health_check - the check ``refused_clients`` names clients that still write to a replica after a move.
  - failover, health_check - report a Sentinel that is stuck waiting for a dead new master, with the remedy.
bugfixes:
  - failover - ``agree_ms``, ``timeline[].what`` and all earlier keys of ``phases_ms`` are returned again.
  - failover - ``write_gap_ms`` includes the wait for the replicas that ``min-replicas-to-write`` requires.
  - failover - after ``refused`` and ``aborted``, ``new_master`` is no longer the planned replica.
  - failover - an old master that restarts as master during the run is demoted at once, unless it may have the last copy of the data.
  - failover - a rerun saves the roles that an interrupted run did not save.
  - failover - after joining a failover, no address of ``address_map`` reaches ``REPLICAOF``, ``new_master`` or ``way_back``.
  - failover role - fails if a node cannot write its configuration file, as the module does.
  - All modules - a slow, endless or garbled reply fails within ``connect_timeout``.
