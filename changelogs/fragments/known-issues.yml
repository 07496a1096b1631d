# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
known_issues:
  - >-
    failover - the write pause is longer where Sentinel has to promote, for example with a single Sentinel, without the permission ``PUBLISH``, or
    with a ``client-reconfig-script``.
  - failover - Sentinel's log and the event ``+config-update-from`` show another Sentinel as the source of the module's hello.
  - >-
    failover - on Redis 6.0 to 6.2.5, and on a master with vector sets, a run that is killed during the write pause leaves writes refused until
    the next run.
  - failover, drain - while ioredis or Lettuce is in use, writes pause for 50 ms longer.
  - failover, drain - one refused command can stop a stream listener of Spring, a lock of Redisson or a busy job worker. See ``docs/clients.md``.
