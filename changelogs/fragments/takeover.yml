# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - >-
    failover, drain, health_check - each replica is compared with the master in data, users, modules and every setting. One on which applications
    would not work is passed over. If none will do, the move is refused with ``takeover_data``, ``takeover_users``, ``takeover_replication``,
    ``takeover_modules`` or ``takeover_settings``. ``waivers`` overrules these, except a known loss, which needs ``accept_loss`` and is never
    ``lossless``. Users are compared only with the permission ``+acl|list``.
bugfixes:
  - failover - a Redis 8 that has run ``VADD`` is fenced by ``min-replicas-to-write``, because a pause of writes could crash it.
  - failover - a master above ``maxmemory`` that refuses transactions is named with ``node_out_of_memory``, not with ``command_unavailable``.
  - failover, health_check - nodes that log in to each other by certificate (``tls-auth-clients-user``) are no longer refused.
  - failover, health_check - a server in protected mode gets a remedy of its own.
  - >-
    health_check - finds what Sentinel's user lacks for the strategy ``coordinated``, and what the replicas' user lacks for
    ``dual-channel-replication-enabled``.
  - health_check - warns of RediSearch if it is in use, because a temporary index is dropped from a timer.
minor_changes:
  - wait_for_servers - with ``demote``, a node that has started as a second master is made a replica as soon as it is seen. Rolling maintenance does so.
