# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - >-
    failover, drain, health_check - each replica is compared with the master in data, users, modules and settings, and is skipped if applications
    would not work on it. If none is left, the move is refused with a ``takeover_*`` error. ``waivers`` overrides that, except for a known loss,
    which needs ``accept_loss``. Comparing users needs the permission ``+acl|list``.
minor_changes:
  - wait_for_servers - ``demote`` demotes a node that has started as a second master. Rolling maintenance uses it.
bugfixes:
  - failover - a Redis 8 with vector sets is no longer paused, which could crash it, but fenced by ``min-replicas-to-write``.
  - failover - a master above ``maxmemory`` is reported as ``node_out_of_memory``, not ``command_unavailable``.
  - failover, health_check - nodes that authenticate to each other by certificate (``tls-auth-clients-user``) are accepted.
  - failover, health_check - a server in protected mode gets the right remedy.
  - health_check - finds missing permissions for the strategy ``coordinated`` and for ``dual-channel-replication-enabled``.
  - health_check - warns if RediSearch is in use.
