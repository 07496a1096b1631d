# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - A successful run repeats less. A dry run lists the clients once, says that it could not test ``redis.conf``, and
    leaves the usual steps to ``-v`` and the report.
  - failover, drain - a note says why Sentinel promotes the replica, for example because of a ``client-reconfig-script``.
  - A run warns if ``-e`` has another word for an option, such as ``new_master`` for ``target``, or if an ad-hoc command
    has an option outside ``-a``.
bugfixes:
  - The remedies for ``replica-read-only no``, missing permissions and disabled commands now say to fix every node. After
    a fix of the master alone, the failback was refused.
