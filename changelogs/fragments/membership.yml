# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - replica - refuses before any change if a node cannot write its configuration file (``config_not_writable``), or if the new server lacks a
    database that the master uses.
  - forget - names the servers that are down for less than ``dead_for``.
  - health_check - warns if a failover needs every Sentinel, and if the old master would be listed at a second address. A healthy replica with
    priority 0 is ``ok``.
  - An address in ``sentinels`` that does not answer and that no Sentinel lists is a warning, and does not count for ``min_sentinels``.
  - Valkey 9 counts as newer than every Redis, so a move from Valkey 9 to Redis is not reported as lossless.
