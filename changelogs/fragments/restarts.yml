# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    The check ``module_arguments`` warns if a node gets ``--loadmodule`` on its command line, as in the official Redis 8
    image. Such a node cannot start again once a switchover or a failover has rewritten its file. The warning does not
    trigger ``fail_on``.
  - topology_info - ``aof_rewriting`` says whether a node is writing its append-only file anew.
bugfixes:
  - >-
    rolling - waits until a node has written its append-only file before it restarts or promotes that node, and stops
    before the host after ``rolling_timeout``. After a full resync, such a node ignores the signal to stop.
  - >-
    A switchover prefers a replica that is not rewriting its append-only file, and warns if it promotes one that is. A
    crash of that replica could lose earlier writes.
  - >-
    Older replicas are no longer assumed to read the data of Redis 8.10, which has a new RDB format. A master that is
    newer than Redis 8.10 or Valkey 9.1 gets a warning if a replica runs an older version.
  - The ACL roles of Valkey 9.2 are compared as roles. They were read as disabled users.
  - The example ``configure.yml`` refuses a misspelled setting on Redis 8 too. The node could not start with it.
  - master lookup - a list of Sentinels no longer causes deprecation warnings on ansible-core 2.22.
